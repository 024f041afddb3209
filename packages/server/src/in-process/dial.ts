/**
 * The worker thread's side of the in-process Kafka connections of the console and the schema
 * registry. Each connection is a message channel to the main thread (connections.ts).
 */
import { setPriority } from 'node:os'
import { Duplex } from 'node:stream'
import { MessageChannel, type MessagePort, parentPort } from 'node:worker_threads'
import { type HostPort, must, transferableCopy, transferList } from '@trimaran/common'
import type { Identity, Login } from '@trimaran/console/environment'
import { FrameReader } from '@trimaran/protocol'

/**
 * The client on whose behalf a connection sends requests. `ceiling` is an upper bound on its
 * permissions, which applies in addition to the ACLs; null means no bound.
 */
export interface Caller extends Pick<Identity, 'address' | 'ceiling'> {
  /** If null, the connection can be used only to authenticate. */
  readonly principal: string | null
  /** True for the console's background polling, which may only describe resources. */
  readonly isBackgroundPoller: boolean
}

/** Asks the main thread to open a connection to the node at `to`, and to serve it on `port`. */
export interface DialMessage {
  readonly kind: 'dial'
  readonly to: HostPort
  readonly caller: Caller
  readonly port: MessagePort
}

/**
 * A response on a connection's channel. The worker sends requests without the size prefix, each
 * after the previous response.
 */
export interface KafkaResponse {
  readonly frame: Uint8Array
  readonly closeReason: string
  readonly login?: Login
}

/**
 * Lowers this thread's priority so that Kafka clients get the CPU first. Only Linux has per-thread
 * priorities.
 */
export function lowerThreadPriority(): void {
  try {
    if (process.platform === 'linux') setPriority(5)
  } catch {
    // The process already runs at a lower priority.
  }
}

/** Returns a stream that carries Kafka frames to a node, one request at a time. */
export function connect(to: HostPort, caller: Caller, onLogin?: (login: Login) => void): Duplex {
  const { port1: port, port2 } = new MessageChannel()
  const requests = new FrameReader()
  let isWaiting = false
  const sendNext = (): void => {
    const frame = isWaiting ? null : requests.next()
    if (frame === null) return
    isWaiting = true
    const frameCopy = transferableCopy(frame)
    port.postMessage(frameCopy, transferList(frameCopy))
  }
  const stream = new Duplex({
    read() {},
    write(bytes: Buffer, _encoding, done) {
      requests.add(bytes)
      sendNext()
      done()
    },
    destroy(error, done) {
      port.close()
      done(error)
    },
  })
  port.on('message', ({ frame, closeReason, login }: KafkaResponse) => {
    if (closeReason !== '') return void stream.destroy(new Error(closeReason))
    if (login !== undefined) onLogin?.(login)
    isWaiting = false
    if (frame.length > 0) stream.push(frame)
    sendNext()
  })
  port.once('close', () => stream.destroy())
  const parent = must(parentPort, 'only a worker thread can dial its node')
  parent.postMessage(
    { kind: 'dial', to, caller, port: port2 } satisfies DialMessage,
    transferList(port2),
  )
  return stream
}
