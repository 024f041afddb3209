import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { DirectWriter } from '../src/socket-writes.ts'

async function openPair() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect(server.address().port, '127.0.0.1')
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  onTestFinished(() => {
    client.destroy()
    socket.destroy()
    server.close()
  })
  return { client, socket, writer: new DirectWriter(socket) }
}

test('responses stay whole and in order when the kernel takes no more of them', async () => {
  const { client, socket, writer } = await openPair()
  const sent = []
  for (let queuedCount = 0; queuedCount < 10; queuedCount += Math.sign(socket.writableLength)) {
    const bytes = Buffer.alloc(3001, sent.length)
    sent.push(bytes)
    const sentBytes = writer.write(bytes)
    if (sentBytes < bytes.length) socket.write(bytes.subarray(sentBytes))
  }
  socket.end()
  expect(Buffer.concat(await client.toArray()).equals(Buffer.concat(sent))).toBe(true)
})

test('a small response bypasses the stream', { tags: 'needs-posix' }, async () => {
  const { writer } = await openPair()
  expect(writer.write(Buffer.alloc(50))).toBe(50)
})

test.for(['end', 'destroy'])('nothing is written to the descriptor after %s', async action => {
  const { socket, writer } = await openPair()
  socket[action]()
  expect(writer.write(Buffer.alloc(50))).toBe(0)
})
