/**
 * Throws from a `nextTick` callback during the read that switches to a target buffer, in a process
 * that survives uncaught exceptions. Prints what the receiver got.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { readSocket } from '../../src/socket-reads.ts'

let received = ''
process.once('uncaughtException', () => {})
const server = createServer(socket => {
  const receive = (bytes: Buffer): void => {
    received += bytes.toString()
    socket.write('.')
    if (received !== 'ab') return
    process.nextTick(() => {
      throw new Error('unrelated failure')
    })
  }
  readSocket(socket, { onChunk: receive, onBorrowed: receive, readTarget: () => Buffer.from('?') })
  socket.on('close', () => server.close(() => console.log(received)))
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
// The server may reset the connection.
client.on('error', () => {})
for (const message of ['a', 'b']) {
  client.write(message)
  await once(client, 'data')
}
client.end('c').resume()
