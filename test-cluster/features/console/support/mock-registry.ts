import { once } from 'node:events'
import { createServer } from 'node:http'

export const registryPassword = 'registry-secret'

const schema = JSON.stringify({
  type: 'record',
  name: 'Parcel',
  fields: [{ name: 'grams', type: 'int' }],
})

/** The ways in which the registry fails. A number is the HTTP status of every response. */
type Fault = number | 'hang' | 'reset' | 'login page'

function respondTo(path: string): object | null {
  if (path === '/subjects') return ['parcels-value']
  if (path === '/subjects/parcels-value/versions') return [1]
  if (path === '/config') return { compatibilityLevel: 'FULL' }
  if (/^\/schemas\/ids\/\d+$/.test(path)) return { schema }
  if (path.startsWith('/subjects/parcels-value/versions/')) return { version: 1, id: 1, schema }
  return null
}

/**
 * Starts an external schema registry with the subject `parcels-value`. Every ID resolves to its
 * schema, so that a test can bypass the console's cache by using another ID.
 */
export async function startMockRegistry() {
  const state: { fault: Fault | null } = { fault: null }
  const server = createServer((request, response) => {
    const send = (status: number, body: object) =>
      void response.writeHead(status).end(JSON.stringify(body))
    const { fault } = state
    const body = respondTo(request.url ?? '')
    if (fault === 'hang') return
    if (fault === 'reset') request.socket.destroy()
    else if (fault === 'login page') response.end('<html>Sign in</html>')
    else if (fault === 404) response.writeHead(404).end('<html>Not Found</html>')
    else if (fault !== null) send(fault, { error_code: fault * 100 + 1, message: 'Mock failure' })
    else if (body === null) send(404, { error_code: 40401, message: 'Subject not found' })
    else send(200, body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return Object.assign(state, {
    url: `http://console:${registryPassword}@127.0.0.1:${server.address().port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  })
}
