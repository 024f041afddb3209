/**
 * The least that a Node.js server has to do for a small write: read the request, append it to a
 * file and respond. It validates nothing, and blocks its event loop while it writes.
 *
 * Usage: floor.ts PORT FILE [sync]
 */
import { fdatasyncSync, openSync, writevSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { requireBytes } from '@trimaran/common'
import { apis, encodeResponse, FrameReader } from '@trimaran/protocol'
import { commitVersion, produceVersion } from './scripts.ts'

const [port, path = '', mode] = process.argv.slice(2)
const file = openSync(path, 'w')

const placeholder = 0x1234_5678_9abc
const partition = { index: 0, errorCode: 0, baseOffset: placeholder, logAppendTimeMs: -1 }
const produced = Buffer.concat(
  requireBytes(
    encodeResponse(apis.produce, produceVersion, 0, {
      responses: [{ name: 'load', partitionResponses: [partition] }],
    }),
  ),
)
const offsetPosition = produced.indexOf(placeholder.toString(16), 0, 'hex')
const committed = Buffer.concat(
  requireBytes(
    encodeResponse(apis.offsetCommit, commitVersion, 0, {
      topics: [{ name: 'load', partitions: [{ partitionIndex: 0, errorCode: 0 }] }],
    }),
  ),
)

/** The requests of this event loop iteration, and the connection of each. */
const requests: Buffer[] = []
const senders: Socket[] = []
let nextOffset = 0

function responseTo(request: Buffer): Buffer {
  const isProduce = request.readInt16BE(0) === apis.produce.key
  const response = Buffer.from(isProduce ? produced : committed)
  response.writeInt32BE(request.readInt32BE(4), 4)
  if (isProduce) response.writeUIntBE(nextOffset++, offsetPosition, 6)
  return response
}

function completeIteration(): void {
  writevSync(file, requests)
  if (mode === 'sync') fdatasyncSync(file)
  requests.forEach((request, index) => senders[index]?.write(responseTo(request)))
  requests.length = senders.length = 0
}

createServer({ noDelay: true }, socket => {
  const frames = new FrameReader()
  socket.on('error', () => socket.destroy())
  socket.on('data', (chunk: Buffer) => {
    frames.add(chunk)
    for (let frame = frames.next(); frame !== null; frame = frames.next()) {
      if (requests.length === 0) setImmediate(completeIteration)
      requests.push(frame)
      senders.push(socket)
    }
  })
}).listen(Number(port), '127.0.0.1')
