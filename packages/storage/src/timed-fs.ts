/**
 * Synchronous file system calls with a timeout. Startup reads and recovers the logs synchronously,
 * and a thread that is blocked on a hung disk cannot be interrupted. A worker therefore makes each
 * call while the caller waits, and is abandoned if the call does not return.
 */
import * as fs from 'node:fs'
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { transferList } from '@trimaran/common'
import type { BlockingFs } from './blocking-fs.ts'

/** A thread starts in about 30 ms. The rest is a margin for an overloaded machine. */
const threadStartTimeoutMs = 10_000
/** The steps of a normal startup share one thread. A later call starts another. */
const threadLifetimeMs = 2_000
/** The timeout counts whole waits of this length, so that a process pause is not disk time. */
const waitSliceMs = 100
/** Reads go through shared memory of this size, so that they leave no garbage in either thread. */
const readBufferBytes = 1024 * 1024

const [idle, busy] = [0, 1]

/** Inline, because loading a module file can need the main thread, which is blocked. */
const workerSource = `
const fs = require('node:fs')
const { receiveMessageOnPort, workerData: { port, state, readBuffer } } = require('node:worker_threads')
const read = (fd, length, position) => fs.readSync(fd, readBuffer, 0, length, position)
function watch(sliceCount, message) {
  while (Atomics.load(state, 1) === ${busy})
    if (Atomics.wait(state, 1, ${busy}, ${waitSliceMs}) === 'timed-out' && --sliceCount <= 0)
      try { fs.writeSync(2, message) } finally { process.kill(process.pid, 'SIGKILL') }
}
for (;;) {
  Atomics.store(state, 0, ${idle})
  Atomics.notify(state, 0)
  while (Atomics.load(state, 0) === ${idle}) Atomics.wait(state, 0, ${idle})
  const [name, args] = receiveMessageOnPort(port).message
  try {
    let value = ({ read, watch }[name] ?? fs[name])(...args)
    const isBytes = value instanceof Uint8Array
    if (isBytes && value.length < value.buffer.byteLength) value = new Uint8Array(value)
    port.postMessage({ value })
  } catch (error) {
    port.postMessage({ error: { ...error, message: error.message } })
  }
}`

/**
 * A message copies the whole buffer behind a view, such as Node's buffer pool, so each small file
 * would cost up to 64 KiB. The worker trims its results for the same reason.
 */
function trimViews(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(trimViews)
  const isView = value instanceof Uint8Array && value.length < value.buffer.byteLength
  return isView ? new Uint8Array(value) : value
}

interface Reply {
  readonly value?: unknown
  readonly error?: { readonly message: string }
}

class FsThread {
  readonly readBuffer = new Uint8Array(new SharedArrayBuffer(readBufferBytes))
  /** The states of the worker, and of a call that it watches. */
  readonly #state = new Int32Array(new SharedArrayBuffer(8)).fill(busy)
  readonly #channel = new MessageChannel()
  readonly #worker: Worker

  constructor() {
    const port = this.#channel.port2
    this.#worker = new Worker(workerSource, {
      eval: true,
      name: 'startup I/O',
      execArgv: [],
      env: {},
      workerData: { port, state: this.#state, readBuffer: this.readBuffer },
      transferList: transferList(port),
      // The main thread keeps using the descriptors after the worker has exited.
      trackUnmanagedFds: false,
    })
    this.#worker.on('error', (error: Error) => process.emitWarning(error))
    this.#worker.unref()
  }

  get isBusy(): boolean {
    return Atomics.load(this.#state, 0) === busy
  }

  /** Returns false after the timeout. */
  waitUntilIdle(timeoutMs: number): boolean {
    for (let waitedMs = 0; this.isBusy && waitedMs < timeoutMs;)
      if (Atomics.wait(this.#state, 0, busy, waitSliceMs) === 'timed-out') waitedMs += waitSliceMs
    return !this.isBusy
  }

  /** Returns null after the timeout. */
  call(name: string, args: readonly unknown[], timeoutMs: number): Reply | null {
    this.#post(name, args)
    return this.#receive(timeoutMs)
  }

  /** Runs `work` on this thread. After the timeout, prints `message` and ends the process. */
  watch(work: () => unknown, timeoutMs: number, message: string): unknown {
    Atomics.store(this.#state, 1, busy)
    this.#post('watch', [timeoutMs / waitSliceMs, message])
    try {
      return work()
    } finally {
      Atomics.store(this.#state, 1, idle)
      Atomics.notify(this.#state, 1)
      this.#receive(Infinity)
    }
  }

  #post(name: string, args: readonly unknown[]): void {
    this.#channel.port1.postMessage([name, trimViews(args)], [])
    Atomics.store(this.#state, 0, busy)
    Atomics.notify(this.#state, 0)
  }

  #receive(timeoutMs: number): Reply | null {
    if (!this.waitUntilIdle(timeoutMs)) return null
    return receiveMessageOnPort(this.#channel.port1)?.message as Reply
  }

  stop(): void {
    void this.#worker.terminate()
  }
}

/** Each of Deno's workers has its own file descriptors. */
const areDescriptorsShared = !('deno' in process.versions)
let current: FsThread | null = null
/** The threads that timed out, by directory, so that later steps do not wait for it again. */
const abandoned = new Map<string, FsThread>()
/** The asynchronous calls that timed out and are still in flight, with their directories. */
const overdueCalls = new Map<Promise<unknown>, string>()

/**
 * True while a call that timed out has not returned. It may still change the directory, which must
 * not be opened again until then.
 */
export function hasOverdueCall(directory: string): boolean {
  const thread = abandoned.get(directory)
  if (thread?.isBusy === false) {
    abandoned.delete(directory)
    thread.stop()
  }
  return abandoned.has(directory) || [...overdueCalls.values()].includes(directory)
}

/** Returns null if no thread can be started now. */
function currentThread(directory: string): FsThread | null {
  if (current !== null) return current
  try {
    const thread = new FsThread()
    setTimeout(() => {
      if (current === thread) current = null
      if (![...abandoned.values()].includes(thread)) thread.stop()
    }, threadLifetimeMs).unref()
    if (!thread.waitUntilIdle(threadStartTimeoutMs)) throw new Error('the thread did not start')
    return (current = thread)
  } catch (error) {
    process.emitWarning(`a hang of ${directory} can block startup: ${(error as Error).message}`)
    return null
  }
}

/** Node waits for its workers before it exits, which a hung call would make it do forever. */
function killIfBlocked(): void {
  if ([...abandoned.values()].some(thread => !thread.waitUntilIdle(waitSliceMs)))
    process.kill(process.pid, 'SIGKILL')
}

/** The calls on one directory. After one has timed out, all fail with ETIMEDOUT. */
export class TimedFs {
  readonly calls: BlockingFs
  readonly #directory: string
  readonly #timeoutMs: number
  #hasTimedOut: boolean
  #isEnabled: boolean
  /** False once a thread has failed to start. The next instance tries again. */
  #hasThread = true

  /** With an infinite timeout, the calls are made directly. */
  constructor(directory: string, timeoutMs: number) {
    this.#directory = directory
    this.#timeoutMs = timeoutMs
    this.#isEnabled = Number.isFinite(timeoutMs)
    this.#hasTimedOut = hasOverdueCall(directory)
    this.calls = new Proxy({} as BlockingFs, {
      get: (_, name: keyof BlockingFs) =>
        this.#isEnabled ? (...args: unknown[]) => this.#call(name, args) : fs[name],
    })
  }

  /** Applies the same timeout to asynchronous work. */
  async race<T>(work: () => Promise<T>): Promise<T> {
    this.#throwIfTimedOut()
    if (!this.#isEnabled) return work()
    const { promise: timeout, reject } = Promise.withResolvers<never>()
    const call = work()
    let waitedMs = 0
    const timer = setInterval(() => {
      if ((waitedMs += waitSliceMs) < this.#timeoutMs) return
      this.#hasTimedOut = true
      overdueCalls.set(call, this.#directory)
      void Promise.allSettled([call]).then(() => overdueCalls.delete(call))
      reject(this.#timeoutError())
    }, waitSliceMs)
    return Promise.race([call, timeout]).finally(() => clearInterval(timer))
  }

  /** Makes later calls directly. Returns the error if a call has timed out. */
  disable(): Error | null {
    if (this.#hasTimedOut) return this.#timeoutError()
    this.#isEnabled = false
    return null
  }

  #call(name: keyof BlockingFs, args: unknown[]): unknown {
    this.#throwIfTimedOut()
    const thread = this.#hasThread ? currentThread(this.#directory) : null
    const callDirectly = (): unknown => Reflect.apply(fs[name], fs, args)
    this.#hasThread = thread !== null
    if (thread === null) return callDirectly()
    if (!areDescriptorsShared && (name === 'openSync' || typeof args[0] === 'number'))
      return thread.watch(
        callDirectly,
        this.#timeoutMs,
        `${this.#timeoutMessage}; repair the volume, or remove it from log.dirs\n`,
      )
    if (name === 'readSync') return this.#read(thread, args as Parameters<BlockingFs['readSync']>)
    const value = this.#send(thread, name, args)
    // A Buffer arrives from another thread as a plain Uint8Array.
    return ArrayBuffer.isView(value)
      ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
      : value
  }

  #read(thread: FsThread, args: Parameters<BlockingFs['readSync']>): number {
    const [fd, into, offset, length, position] = args
    let readBytes = 0
    while (readBytes < length) {
      const wantedBytes = Math.min(length - readBytes, readBufferBytes)
      const count = this.#send(thread, 'read', [fd, wantedBytes, position + readBytes]) as number
      into.set(thread.readBuffer.subarray(0, count), offset + readBytes)
      readBytes += count
      if (count < wantedBytes) break
    }
    return readBytes
  }

  #send(thread: FsThread, name: string, args: readonly unknown[]): unknown {
    const reply = thread.call(name, args, this.#timeoutMs)
    if (reply === null) {
      current = null
      if (abandoned.size === 0) process.once('exit', killIfBlocked)
      abandoned.set(this.#directory, thread)
      this.#hasTimedOut = true
      throw this.#timeoutError()
    }
    if (reply.error !== undefined) throw Object.assign(new Error(reply.error.message), reply.error)
    return reply.value
  }

  #throwIfTimedOut(): void {
    if (this.#hasTimedOut) throw this.#timeoutError()
  }

  get #timeoutMessage(): string {
    return (
      `${this.#directory} is hung: a call did not return within ${this.#timeoutMs} ms ` +
      '(replica.lag.time.max.ms)'
    )
  }

  #timeoutError(): Error {
    return Object.assign(new Error(this.#timeoutMessage), { code: 'ETIMEDOUT' })
  }
}
