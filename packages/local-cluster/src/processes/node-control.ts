import { CliError } from '@trimaran/common/tool'
import { httpEndpointOf } from './node-status.ts'
import type { LocalNode } from './state.ts'

const { request } = process.getBuiltinModule('node:http')
const responseTimeoutMs = 5000

/** Sends a request that injects or reverts a fault. The node must run with `test.faults=true`. */
export function postToNode(node: LocalNode, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const context = `Node ${node.id}, POST ${path}`
    const posting = request(
      { ...httpEndpointOf(node), path, method: 'POST', timeout: responseTimeoutMs },
      response => {
        response.resume()
        if (response.statusCode === 200) resolve()
        else reject(new CliError(`${context}: HTTP status ${response.statusCode}.`))
      },
    )
    posting.on('timeout', () => posting.destroy(new Error('request timed out')))
    posting.on('error', error => reject(new CliError(`${context}: ${error.message}.`)))
    posting.end()
  })
}
