import { CliError } from '@trimaran/common/tool'
import type { LocalNode } from './state.ts'

const { request } = process.getBuiltinModule('node:http')
const responseTimeoutMs = 5000

/** Sends a request that injects or reverts a fault. The node must run with `test.faults=true`. */
export function postToNode(node: LocalNode, path: string): Promise<void> {
  return new Promise((settle, fail) => {
    const where = `Node ${node.id}, POST ${path}`
    const posting = request(
      { host: '127.0.0.1', port: node.httpPort, path, method: 'POST', timeout: responseTimeoutMs },
      response => {
        response.resume()
        if (response.statusCode === 200) settle()
        else fail(new CliError(`${where}: HTTP status ${response.statusCode}.`))
      },
    )
    posting.on('timeout', () => posting.destroy(new Error('request timed out')))
    posting.on('error', error => fail(new CliError(`${where}: ${error.message}.`)))
    posting.end()
  })
}
