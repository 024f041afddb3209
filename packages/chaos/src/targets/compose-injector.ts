import type { ComposeCluster } from '@trimaran/local-cluster/containers/compose-cluster'
import { CliError } from '@trimaran/common/tool'
import { faults, mechanismOf, faultRoutes, type Action, type Fault } from '../faults.ts'
import type { Injector } from './remote-target.ts'

/** Injects faults into the containers of a compose project. */
export function composeInjector(cluster: ComposeCluster): Injector {
  const supportedMechanisms = {
    signal: true,
    proxy: false,
    files: false,
    logDirs: false,
    store: false,
    route: cluster.hasFaultRoutes,
  }
  // Docker can disconnect a container from its network, but cannot block individual links.
  const isSupported = (fault: Fault): boolean =>
    fault === 'unplug' || supportedMechanisms[mechanismOf(fault)]
  return {
    bootstrapServers: cluster.bootstrapServers,
    nodes: cluster.nodes.map(({ id }) => id),
    supportedFaults: new Set(faults.filter(isSupported)),
    applyAction: (action, node) => applyAction(cluster, action, node),
  }
}

async function applyAction(cluster: ComposeCluster, action: Action, node: number): Promise<void> {
  switch (action) {
    case 'kill':
    case 'stop':
    case 'pause':
    case 'resume':
      return cluster.applyAction(action, node)
    case 'start':
      return cluster.start(node)
    case 'unplug':
      return cluster.disconnectNetwork(node)
    case 'reconnect':
      return cluster.reconnect(node)
    case 'slow-disk':
    case 'repair-disk':
    case 'fill-disk':
      return cluster.post(node, faultRoutes[action])
    case 'cut-power':
      // The node dies before it responds.
      await cluster.post(node, faultRoutes[action]).catch(() => {})
      return cluster.waitUntilExited(node)
    default:
      throw new CliError(
        `The fault ${action} is not supported for containers. Use a temporary cluster instead.`,
      )
  }
}
