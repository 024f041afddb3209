import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { ClusterError, siblingModuleUrl, transferList } from '@trimaran/common'
import {
  type HostRequest,
  type HostResponse,
  serializeMessage,
  deserializeMessage,
  deserializeError,
} from './host-protocol.ts'
import type { ThreadData } from './host-thread.ts'

/** Captured at load time, because tests may install a fake clock. */
const { performance } = globalThis

/**
 * Synchronous requests only read the host's memory, so exceeding this timeout means that the host
 * is hung.
 */
const syncRequestTimeoutMs = 30_000

/** The cluster method that a test has called. Stack traces of errors start at that call. */
export type Caller = (...args: never[]) => unknown

interface PendingRequest {
  readonly settle: (response: HostResponse) => void
  readonly fail: (error: Error) => void
}

/** The connection to the host process, which runs the clusters of this test run. */
export class HostConnection {
  readonly #port: MessagePort
  readonly #signal = new Int32Array(new SharedArrayBuffer(4))
  readonly #pending = new Map<number, PendingRequest>()
  #lastId = 0
  #isOpen = true

  /** `address` is the host's address, in the form `secret@path`. */
  constructor(address: string) {
    const separatorIndex = address.indexOf('@')
    const { port1, port2 } = new MessageChannel()
    const data: ThreadData = {
      path: address.slice(separatorIndex + 1),
      secret: address.slice(0, separatorIndex),
      port: port2,
      signal: this.#signal,
    }
    const thread = new Worker(new URL(siblingModuleUrl(import.meta, 'host-thread')), {
      workerData: data,
      execArgv: [],
      transferList: transferList(port2),
    })
    thread.unref()
    this.#port = port1
    this.#port.on('message', (message: Uint8Array | null) => this.#onMessage(message))
    this.#port.unref()
  }

  /**
   * Keeps this process alive until the response arrives. Error stacks start at the call to
   * `caller`.
   */
  async request(
    cluster: number,
    method: string,
    args: readonly unknown[],
    caller: Caller = this.request,
  ): Promise<unknown> {
    const callSite = captureCallSite(caller)
    const { promise, resolve, reject } = Promise.withResolvers<HostResponse>()
    this.#send({ cluster, method, args }, { settle: resolve, fail: reject })
    this.#port.ref()
    return unwrapResponse(await promise, callSite)
  }

  /** Blocks this thread until the response arrives. */
  requestSync(
    cluster: number,
    method: string,
    args: readonly unknown[],
    caller: Caller = this.requestSync,
  ): unknown {
    const callSite = captureCallSite(caller)
    const outcomes: (HostResponse | Error)[] = []
    const put = (outcome: HostResponse | Error): void => void outcomes.push(outcome)
    this.#send({ cluster, method, args }, { settle: put, fail: put })
    const deadlineMs = performance.now() + syncRequestTimeoutMs
    while (outcomes.length === 0) {
      const signalValue = Atomics.load(this.#signal, 0)
      const received = receiveMessageOnPort(this.#port)
      if (received !== undefined) this.#onMessage(received.message as Uint8Array | null)
      else if (
        Atomics.wait(this.#signal, 0, signalValue, deadlineMs - performance.now()) === 'timed-out'
      )
        throw new ClusterError(
          'RPC_TIMEOUT',
          `${method}: the cluster host process did not respond within ${syncRequestTimeoutMs} ms`,
        )
    }
    const [outcome] = outcomes
    if (outcome instanceof Error) throw outcome
    return unwrapResponse(outcome as HostResponse, callSite)
  }

  /** Closes the connection, which releases every cluster acquired through it. */
  close(): void {
    if (this.#isOpen) this.#port.postMessage(null)
  }

  #send(call: Omit<HostRequest, 'id'>, pending: PendingRequest): void {
    if (!this.#isOpen) throw hostExited()
    this.#lastId++
    const message = serializeMessage({ id: this.#lastId, ...call })
    this.#pending.set(this.#lastId, pending)
    this.#port.postMessage(message)
  }

  #onMessage(message: Uint8Array | null): void {
    if (message === null) {
      this.#isOpen = false
      for (const { fail } of this.#pending.values()) fail(hostExited())
      this.#pending.clear()
    } else {
      const response = deserializeMessage<HostResponse>(message)
      this.#pending.get(response.id)?.settle(response)
      this.#pending.delete(response.id)
    }
    if (this.#pending.size === 0) this.#port.unref()
  }
}

function captureCallSite(caller: Caller): Error {
  const callSite = new Error()
  Error.captureStackTrace(callSite, caller)
  return callSite
}

const hostExited = (): ClusterError =>
  new ClusterError('RPC_UNAVAILABLE', 'the process that hosts the test clusters has exited')

function unwrapResponse(response: HostResponse, callSite: Error): unknown {
  if ('error' in response) throw deserializeError(response.error, callSite)
  return response.value
}
