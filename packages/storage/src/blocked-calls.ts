/**
 * Reports a synchronous file system call that does not return. The blocked thread cannot log, so a
 * worker counts the time and writes to standard error. Unlike `TimedFs`, this interrupts no call,
 * and adds no thread switch to the thousands that log recovery makes.
 */
import { Worker } from 'node:worker_threads'
import { countWatchedCalls } from './watched-fs.ts'

/** The timeout counts whole waits of this length, so that a process pause is not disk time. */
const waitSliceMs = 100

/** Inline, because loading a module file can need the main thread, which is blocked. */
const workerSource = `
const { writeSync } = require('node:fs')
const { workerData: { counter, intervalMs, message, path, suffix } } = require('node:worker_threads')
const pathText = () => Buffer.from(path.subarray(0, path.indexOf(0))).toString()
for (let blockedMs = 0; ; ) {
  const before = Atomics.load(counter, 0)
  Atomics.wait(counter, 0, before, ${waitSliceMs})
  blockedMs = before % 2 !== 0 && Atomics.load(counter, 0) === before ? blockedMs + ${waitSliceMs} : 0
  if (blockedMs < intervalMs) continue
  blockedMs = 0
  writeSync(2, path === undefined ? message : message + pathText() + suffix)
}`

/** Runs `work`, and prints `message` at the interval while one of its `watchedFs` calls blocks. */
export function reportBlockedCalls<T>(work: () => T, message: string, intervalMs: number): T {
  const shared = new Int32Array(new SharedArrayBuffer(4))
  const worker = startWatchdog({ counter: shared, intervalMs, message })
  countWatchedCalls(shared)
  try {
    return work()
  } finally {
    countWatchedCalls(null)
    void worker?.terminate()
  }
}

interface WatchdogData {
  /** Incremented before and after each call, so it is odd during one. */
  readonly counter: Int32Array
  readonly intervalMs: number
  readonly message: string
  /** Shared memory with the call's path up to a zero byte. It and `suffix` follow the message. */
  readonly path?: Uint8Array
  readonly suffix?: string
}

/** Returns null, after a warning, if no thread can be started. */
export function startWatchdog(workerData: WatchdogData): Worker | null {
  const warn = (error: unknown): void =>
    process.emitWarning(`a hung disk would not be reported: ${(error as Error).message}`)
  try {
    const options = { eval: true, name: 'startup watchdog', execArgv: [], env: {}, workerData }
    const worker = new Worker(workerSource, options).on('error', warn)
    worker.unref()
    return worker
  } catch (error) {
    warn(error)
    return null
  }
}
