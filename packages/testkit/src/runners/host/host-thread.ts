/**
 * A worker thread that communicates with the host process, which runs the test clusters. It keeps
 * running while the test's thread is blocked, which lets methods such as `leaderOf` be synchronous.
 */
import { createConnection } from 'node:net'
import { type MessagePort, workerData } from 'node:worker_threads'
import { readFrames, writeFrame } from './frames.ts'

export interface ThreadData {
  readonly path: string
  readonly secret: string
  readonly port: MessagePort
  /** Counts the messages posted to the port. The test's thread waits on it with `Atomics.wait`. */
  readonly signal: Int32Array
}

const { path, secret, port, signal } = workerData as ThreadData

const forward = (message: Uint8Array | null): void => {
  port.postMessage(message)
  Atomics.add(signal, 0, 1)
  Atomics.notify(signal, 0)
}

const socket = createConnection(path)
writeFrame(socket, Buffer.from(secret))
readFrames(socket, forward)
socket.on('error', () => {
  // The `close` event follows and reports the disconnect.
})
socket.on('close', () => forward(null))
port.on('message', (message: Uint8Array | null) => {
  if (message === null) socket.end()
  else writeFrame(socket, message)
})
// Only the connection keeps this thread alive.
port.unref()
