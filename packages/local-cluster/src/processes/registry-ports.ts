/**
 * Assigns the schema registry ports of a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import { UsageError } from '@trimaran/common/tool'
import type { LocalClusterState } from './state.ts'

/**
 * The offset of a node's registry port from its client port, so that 9092 gives the usual 8081 and
 * `--port` shifts both.
 */
const registryPortOffset = 8081 - 9092

export interface RegistryOptions {
  readonly registry?: boolean
  readonly registryPort?: number
}

/** Applies the registry options of `cluster up`. Without any, the nodes keep their ports. */
export function withRegistry(
  state: LocalClusterState,
  options: RegistryOptions,
): LocalClusterState {
  const { registryPort: firstPort, registry = firstPort === undefined ? undefined : true } = options
  if (registry === undefined) return state
  if (!registry) {
    if (firstPort !== undefined)
      throw new UsageError('--registry-port cannot be combined with --no-registry.')
    return { ...state, nodes: state.nodes.map(({ registryPort: _, ...node }) => node) }
  }
  const assigned = state.nodes.flatMap(node => [node.port, node.nodePort, node.httpPort])
  const nodes = state.nodes.map((node, index) => {
    const defaultPort = node.registryPort ?? node.port + registryPortOffset
    const registryPort = firstPort === undefined ? defaultPort : firstPort + index
    if (registryPort >= 1 && registryPort <= 65_535 && !assigned.includes(registryPort))
      return { ...node, registryPort }
    throw new UsageError(
      `The schema registry of node ${node.id} cannot use port ${registryPort}, which is out of range or assigned to another listener. Choose another with --registry-port.`,
    )
  })
  return { ...state, nodes }
}
