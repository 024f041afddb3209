/**
 * Fetches /status and /metrics over HTTP from a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { HttpClient } from '@trimaran/security/http-client'
import { readBody } from '@trimaran/security/read-body'
import type { NodeStatus } from '@trimaran/server'
import type { StatusPath } from './managed-cluster.ts'
import { type LocalNode, nodeDirectory } from './state.ts'

/** Short, so that an unresponsive node does not hang the command. */
const statusTimeoutMs = 500
/** Limits a response that keeps arriving. */
const transferTimeoutMs = 60_000
/** Fits the status or the metrics of a node with 100,000 partitions, at 2 KiB each. */
export const nodeResponseBytesMax = 256 * 1024 * 1024

/** By timeout. Callers use a few constants, and poll over the same connections. */
const clients = new Map<number, HttpClient>()

/** Returns a client for the HTTP ports of local nodes, which a proxy could not reach. */
export function nodeHttpClient(timeoutMs: number): HttpClient {
  const client =
    clients.get(timeoutMs) ?? new HttpClient({ timeoutMs, isDirect: true, keepAlive: true })
  clients.set(timeoutMs, client)
  return client
}

export interface HttpEndpoint {
  readonly httpPort: number
  /** The file with the node's local token. A node that trusts local requests writes none. */
  readonly tokenFile?: string
}

export const endpointOf = (directory: string, { id, httpPort }: LocalNode): HttpEndpoint => ({
  httpPort,
  tokenFile: join(nodeDirectory(directory, id), '.authorization'),
})

/** Returns the URL and headers of a request. The token is reread, because a restart changes it. */
export function nodeRequest({ httpPort, tokenFile }: HttpEndpoint, path: string) {
  const url = `http://127.0.0.1:${httpPort}${path}`
  if (tokenFile === undefined || !existsSync(tokenFile)) return { url }
  const authorization = readFileSync(tokenFile, 'utf8').replace('Authorization:', '').trim()
  return { url, headers: { authorization } }
}

/** The internal topics of Kafka and its tools start with two underscores. */
export const isInternalTopicName = (topic: string): boolean => topic.startsWith('__')

/** Resolves with null if the node does not respond. */
export async function fetchStatus(
  node: HttpEndpoint,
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

/**
 * Resolves with null if the node sends nothing for `idleTimeoutMs`. A large, busy node computes its
 * response in time slices, so the total time does not show whether it is responsive.
 */
export function fetchText(
  node: HttpEndpoint,
  path: StatusPath | '/metrics',
  idleTimeoutMs: number,
): Promise<string | null> {
  const controller = new AbortController()
  const timer = setTimeout(() => controller.abort(), idleTimeoutMs)
  return nodeHttpClient(transferTimeoutMs)
    .stream({ ...nodeRequest(node, path), signal: controller.signal }, async response => {
      const body = await readBody(response, nodeResponseBytesMax, () => timer.refresh())
      return response.statusCode === 200 ? String(body) : null
    })
    .catch(() => null)
    .finally(() => clearTimeout(timer))
}
