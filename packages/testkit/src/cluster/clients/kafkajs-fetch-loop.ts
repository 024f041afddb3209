/**
 * Breaks an infinite loop of kafkajs 2. A consumer that loses a node waits for its pending fetches,
 * and then starts new fetchers. If it is stopped during that wait, nothing stops the new ones.
 * Their fetches return at once without I/O, which blocks the event loop and the test's timeout.
 */
import { subscribe } from 'node:diagnostics_channel'
import { createRequire } from 'node:module'
import { canUsePrivateApi } from '@trimaran/common/private-apis'

/** The private class of kafkajs that runs a consumer. */
interface Runner {
  readonly running?: boolean
  readonly fetchManager?: { stop?(): Promise<void> }
  fetch?: (...args: unknown[]) => unknown
}

type ModuleCache = Readonly<Record<string, { exports?: { prototype?: Runner } } | undefined>>

const runnerPath = /[/\\]kafkajs[/\\]src[/\\]consumer[/\\]runner\.js$/
/** Jest has its own modules. scripts/package/static/outside.cjs stores their cache here. */
const sandboxCacheKey = Symbol.for('trimaran.sandboxModules')
const patched = new WeakSet<Runner>()
let isWatching = false

/**
 * Patches every copy of kafkajs in this process, so that it also covers the clients that an
 * application creates itself. A copy may load at any time, but must connect before it fetches.
 */
export function preventKafkajsFetchLoop(): void {
  if (!canUsePrivateApi('kafkajs-runner')) return
  patchLoadedCopies()
  if (!isWatching) subscribe('net.client.socket', patchLoadedCopies)
  isWatching = true
}

function patchLoadedCopies(): void {
  const caches = [createRequire(import.meta.url).cache, Reflect.get(globalThis, sandboxCacheKey)]
  for (const cache of caches as (ModuleCache | undefined)[])
    for (const path in cache) if (runnerPath.test(path)) patch(cache[path]?.exports?.prototype)
}

function patch(prototype: Runner | undefined): void {
  if (typeof prototype?.fetch !== 'function' || patched.has(prototype)) return
  patched.add(prototype)
  const { fetch } = prototype
  prototype.fetch = function (this: Runner, ...args) {
    // This cannot be awaited, because it resolves only after the current fetch.
    if (this.running === false) void this.fetchManager?.stop?.()
    return fetch.apply(this, args)
  }
}

/** Captured at load time, because tests may install fake timers. */
const { setImmediate } = globalThis

/** A healthy consumer never logs this many times in one event loop iteration. */
const callsMax = 1000

interface LogEntry {
  readonly log: { readonly message: string }
}

/**
 * A kafkajs logger that discards all output. It is also the fallback for a copy of kafkajs that
 * cannot be patched, such as a bundled one: throwing from the logger ends the loop, and the
 * stopping consumer ignores the error.
 */
export function silentLogCreator(): (entry: LogEntry) => void {
  let calls = 0
  let isCounting = false
  return ({ log }) => {
    if (log.message !== 'consumer not running, exiting') return
    if (!isCounting) {
      isCounting = true
      setImmediate(() => {
        isCounting = false
        calls = 0
      })
    }
    if (++calls > callsMax) throw new Error('a stopped consumer is still fetching')
  }
}
