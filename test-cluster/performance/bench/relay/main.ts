/**
 * One process of the replication floor: `main.ts FILE [FOLLOWER_PORT…]`, which prints its port. It
 * only checksums and writes what it receives. The leader reads from TCP, and relays gRPC messages
 * on Node's HTTP/2 streams, as a node does. It sends a byte for each message that all have written.
 */
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import * as http2 from 'node:http2'
import { type AddressInfo, createServer, type Server } from 'node:net'
import type { Readable } from 'node:stream'
import { extendCrc32c } from '@trimaran/protocol'
import { acknowledgement, message, messageCrc } from './message.ts'

const windowBytes = 4 * 1024 * 1024
const options = { maxSessionMemory: 1024, settings: { initialWindowSize: windowBytes } }
const grpcHeaders = { 'content-type': 'application/grpc' }
const [path = '', ...followerPorts] = process.argv.slice(2)
const file = await open(path, 'w')

/** Verifies and writes each message without concatenating its chunks. */
function store(
  source: Readable,
  onReceived: (chunks: readonly Buffer[]) => void,
  onWritten: () => void,
): void {
  let chunks: Buffer[] = []
  let sizeBytes = 0
  let position = 0
  source.on('data', (data: Buffer) => {
    for (let rest = data; rest.length > 0;) {
      const chunk = rest.subarray(0, message.length - sizeBytes)
      rest = rest.subarray(chunk.length)
      chunks.push(chunk)
      sizeBytes += chunk.length
      if (sizeBytes < message.length) return
      if (chunks.reduce((crc, each) => extendCrc32c(crc, each), 0) !== messageCrc)
        throw new Error(`the message at position ${position} is corrupt`)
      onReceived(chunks)
      void file.writev(chunks, position).then(onWritten)
      position += sizeBytes
      chunks = []
      sizeBytes = 0
    }
  })
}

function follow(): Server {
  return http2
    .createServer(options)
    .on('session', session => session.setLocalWindowSize(windowBytes))
    .on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.respond(grpcHeaders)
      store(
        stream,
        () => {},
        () => stream.write(acknowledgement),
      )
    })
}

function lead(): Server {
  const headers = { ':method': 'POST', ':path': '/bench.Relay/Append', ...grpcHeaders }
  const followers = followerPorts.map(port => ({
    stream: http2.connect(`http://127.0.0.1:${port}`, options).request(headers),
    responseBytes: 0,
  }))
  return createServer({ noDelay: true }, socket => {
    let writtenCount = 0
    let acknowledgedCount = 0
    const acknowledge = (): void => {
      const counts = followers.map(each => Math.floor(each.responseBytes / acknowledgement.length))
      const count = Math.min(writtenCount, ...counts)
      if (count > acknowledgedCount) socket.write(Buffer.alloc(count - acknowledgedCount))
      acknowledgedCount = count
    }
    for (const follower of followers)
      follower.stream.on('data', (data: Buffer) => {
        follower.responseBytes += data.length
        acknowledge()
      })
    const relay = (chunks: readonly Buffer[]): void => {
      for (const { stream } of followers) {
        stream.cork()
        for (const chunk of chunks) stream.write(chunk)
        stream.uncork()
      }
    }
    store(socket, relay, () => {
      writtenCount++
      acknowledge()
    })
  })
}

const server = (followerPorts.length === 0 ? follow() : lead()).listen(0, '127.0.0.1')
await once(server, 'listening')
process.stdout.write(`${(server.address() as AddressInfo).port}\n`)
// An interrupted benchmark must leave no process behind.
process.stdin.on('end', () => process.exit()).resume()
