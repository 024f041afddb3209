/**
 * Fetches /status and /metrics over HTTP from a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import type { RequestOptions } from 'node:http'
import type { NodeStatus } from '@trimaran/server'
import type { StatusPath } from './managed-cluster.ts'
import type { LocalNode } from './state.ts'

/** `fetch`, or an `import` of node:http, would take longer to load than the rest of a command. */
const { Agent, get } = process.getBuiltinModule('node:http')
/** Short, so that an unresponsive node does not hang the command. */
const statusTimeoutMs = 500

let directAgent: InstanceType<typeof Agent> | undefined

/**
 * Returns the options of a request to the node's HTTP port. With `NODE_USE_ENV_PROXY=1`, the global
 * agent would send it to a proxy, which cannot reach this machine's loopback interface.
 */
export function httpEndpointOf({ httpPort }: Pick<LocalNode, 'httpPort'>): RequestOptions {
  // These are the global agent's options.
  directAgent ??= new Agent({ keepAlive: true, timeout: 5000 })
  return { host: '127.0.0.1', port: httpPort, agent: directAgent }
}

/** The internal topics of Kafka and its tools start with two underscores. */
export const isInternalTopicName = (topic: string): boolean => topic.startsWith('__')

/** Resolves with null if the node does not respond. */
export async function fetchStatus(
  node: Pick<LocalNode, 'httpPort'>,
  timeoutMs = statusTimeoutMs,
  path: StatusPath = '/status',
): Promise<NodeStatus | null> {
  const text = await fetchText(node, path, timeoutMs)
  try {
    return text === null ? null : (JSON.parse(text) as NodeStatus)
  } catch {
    return null
  }
}

/** Resolves with null if the node does not respond. */
export function fetchText(
  node: Pick<LocalNode, 'httpPort'>,
  path: StatusPath | '/metrics',
  timeoutMs: number,
): Promise<string | null> {
  return new Promise(resolve => {
    const request = get({ ...httpEndpointOf(node), path, timeout: timeoutMs }, response => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('error', () => resolve(null))
      response.on('end', () => {
        resolve(response.statusCode === 200 ? Buffer.concat(chunks).toString() : null)
      })
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(null))
    request.on('close', () => resolve(null))
  })
}
