/**
 * Names the path on which an offline tool is blocked. It interrupts nothing, because a tool that
 * abandoned a write could not tell what the disk contains when that write completes later.
 *
 * The tools and their libraries call `node:fs` in many places, so its functions are replaced while
 * a tool runs. A node must not use this.
 */
import fs from 'node:fs'
import module from 'node:module'
import { formatDuration } from '@trimaran/common/duration'
import { startWatchdog } from './blocked-calls.ts'
import { setPathWatcher } from './watch-path.ts'

/** Each exists with a callback and with the suffix `Sync`, and most also in `fs.promises`. */
const callNames = (
  'access appendFile chmod chown close copyFile cp exists fchmod fchown fdatasync fstat fsync ' +
  'ftruncate lchown link lstat mkdir mkdtemp open opendir read readdir readFile readlink readv ' +
  'realpath rename rm rmdir stat statfs truncate unlink utimes write writeFile writev'
).split(' ')
/** The methods of a `FileHandle` do not call the functions above. */
const handleMethodNames = (
  'appendFile chmod chown close datasync read readFile readv stat sync truncate utimes write ' +
  'writeFile writev'
).split(' ')
const callsWithTarget = new Set(['copyFile', 'cp', 'link', 'rename'])
/** Two paths of Linux's maximum length. */
const pathBytesMax = 8300
const checksPerInterval = 10

type Call = (...args: unknown[]) => unknown

interface PendingCall {
  readonly path: string
  /** A large copy can take minutes, so its growing target counts as progress. */
  readonly copyTarget?: string | undefined
  copiedBytes?: number | undefined
}

let isReporting = false

/** Runs `work`, and prints a warning at the interval while its I/O makes no progress. */
export async function reportHungPaths<T>(work: () => Promise<T>, intervalMs: number): Promise<T> {
  if (isReporting) return work()
  const reporter = new HungPathReporter(intervalMs)
  isReporting = true
  setPathWatcher((path, call) => reporter.track({ path }, call))
  try {
    return await work()
  } finally {
    isReporting = false
    setPathWatcher(null)
    reporter.stop()
  }
}

class HungPathReporter {
  readonly #counter = new Int32Array(new SharedArrayBuffer(4))
  readonly #blockedPath = Buffer.from(new SharedArrayBuffer(pathBytesMax + 1))
  readonly #descriptorPaths = new Map<number, string>()
  readonly #pending = new Set<PendingCall>()
  readonly #undo: (() => unknown)[] = []
  readonly #message: readonly [string, string]
  #idleChecks = 0
  #isInSyncCall = false

  constructor(intervalMs: number) {
    this.#message = [
      'warning: I/O on ',
      ` has not completed for ${formatDuration(intervalMs)}. The disk is hung or very slow: check its ` +
        'volume. The command continues when the disk responds.\n',
    ]
    const [message, suffix] = this.#message
    const path = this.#blockedPath
    const worker = startWatchdog({ counter: this.#counter, intervalMs, message, path, suffix })
    const timer = setInterval(() => this.#check(), intervalMs / checksPerInterval).unref()
    this.#undo.push(
      () => worker?.terminate(),
      () => clearInterval(timer),
    )
    for (const name of callNames) {
      this.#replace(fs, `${name}Sync`, name, (call, args, { path }) =>
        this.#callSync(call, args, path),
      )
      this.#replace(fs, name, name, (call, args, pending) => this.#callBack(call, args, pending))
      this.#replace(fs.promises, name, name, (call, args, pending) =>
        this.track(pending, call(...args) as Promise<unknown>),
      )
    }
    module.syncBuiltinESMExports?.()
  }

  stop(): void {
    for (const undo of this.#undo) undo()
    module.syncBuiltinESMExports?.()
  }

  track<T>(call: PendingCall, work: Promise<T>): Promise<T> {
    this.#pending.add(call)
    return work.finally(() => this.#complete(call))
  }

  #complete(call: PendingCall): void {
    this.#pending.delete(call)
    this.#idleChecks = 0
  }

  #replace(
    owner: object,
    key: string,
    name: string,
    watch: (call: Call, args: unknown[], pending: PendingCall) => unknown,
  ): void {
    const original = Reflect.get(owner, key) as Call | undefined
    if (typeof original !== 'function') return
    const apply = (_: Call, self: unknown, args: unknown[]): unknown => {
      const source = this.#pathOf(args[0])
      // An unknown descriptor is a terminal or a pipe, which may block for any time.
      if (source === undefined) return Reflect.apply(original, self, args)
      const target = callsWithTarget.has(name) ? this.#pathOf(args[1]) : undefined
      const call = original.bind(self)
      return watch(name === 'open' ? this.#recordingPath(call, source) : call, args, {
        path: target === undefined ? source : `${source} or ${target}`,
        copyTarget: name === 'copyFile' ? target : undefined,
      })
    }
    // A proxy keeps properties such as `realpath.native`, and those that `promisify` reads.
    Reflect.set(owner, key, new Proxy(original, { apply }))
    this.#undo.push(() => Reflect.set(owner, key, original))
  }

  #pathOf(file: unknown): string | undefined {
    if (typeof file === 'number') return this.#descriptorPaths.get(file)
    return typeof file === 'string' ? file : undefined
  }

  /** Wraps any of the three forms of `open`. */
  #recordingPath(open: Call, path: string): Call {
    const record = (file: unknown): unknown => {
      const fd = typeof file === 'number' ? file : (file as fs.promises.FileHandle | undefined)?.fd
      if (fd === undefined) return file
      this.#descriptorPaths.set(fd, path)
      if (typeof file === 'object') this.#watchHandle(file as Record<string, Call>, path)
      return file
    }
    return (...args) => {
      const callback = args.at(-1)
      if (typeof callback === 'function')
        return open(...args.with(-1, (error: unknown, fd: unknown) => callback(error, record(fd))))
      const result = open(...args)
      return result instanceof Promise ? result.then(record) : record(result)
    }
  }

  #watchHandle(handle: Record<string, Call>, path: string): void {
    for (const name of handleMethodNames) {
      const call = handle[name]?.bind(handle)
      if (call !== undefined)
        handle[name] = (...args) => this.track({ path }, Promise.resolve(call(...args)))
    }
  }

  #callSync(call: Call, args: unknown[], path: string): unknown {
    // Node implements some calls with others.
    if (this.#isInSyncCall) return call(...args)
    this.#isInSyncCall = true
    this.#blockedPath[this.#blockedPath.write(path, 0, pathBytesMax)] = 0
    Atomics.add(this.#counter, 0, 1)
    try {
      return call(...args)
    } finally {
      Atomics.add(this.#counter, 0, 1)
      this.#isInSyncCall = false
    }
  }

  #callBack(call: Call, args: unknown[], pending: PendingCall): unknown {
    const callback = args.at(-1)
    if (typeof callback !== 'function') return call(...args)
    const result = call(
      ...args.with(-1, (...outcome: unknown[]) => {
        this.#complete(pending)
        callback(...outcome)
      }),
    )
    this.#pending.add(pending)
    return result
  }

  /**
   * Calls queue for the thread pool, so one is reported only when none makes progress. The oldest
   * is then in a thread. Counting checks keeps a pause of the process from counting as disk time.
   */
  #check(): void {
    for (const call of this.#pending) {
      if (call.copyTarget === undefined) continue
      const copiedBytes = sizeIfReadable(call.copyTarget)
      if (copiedBytes !== call.copiedBytes) this.#idleChecks = 0
      call.copiedBytes = copiedBytes
    }
    const [oldest] = this.#pending
    if (oldest === undefined || ++this.#idleChecks < checksPerInterval) return
    this.#idleChecks = 0
    process.stderr.write(this.#message.join(oldest.path))
  }
}

function sizeIfReadable(path: string): number | undefined {
  try {
    return fs.statSync(path).size
  } catch {
    // The copy has not started, or reports the error itself.
    return undefined
  }
}
