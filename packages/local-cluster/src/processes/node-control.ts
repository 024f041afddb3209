import { CliError } from '@trimaran/common/tool'
import { describeHttpError } from '@trimaran/security/http-errors'
import { endpointOf, nodeHttpClient, nodeRequest, nodeResponseBytesMax } from './node-status.ts'
import type { LocalNode } from './state.ts'

const responseTimeoutMs = 5000

/** Sends a request that injects or reverts a fault. The node must run with `test.faults=true`. */
export async function postToNode(directory: string, node: LocalNode, path: string): Promise<void> {
  const context = `Node ${node.id}, POST ${path}`
  const request = nodeRequest(endpointOf(directory, node), path)
  const { status } = await nodeHttpClient(responseTimeoutMs)
    .fetchText({ ...request, method: 'POST' }, nodeResponseBytesMax)
    .catch((error: unknown) => {
      throw new CliError(`${context}: ${describeHttpError(error)}.`)
    })
  if (status !== 200) throw new CliError(`${context}: HTTP status ${status}.`)
}
