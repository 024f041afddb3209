/**
 * The client and the admin operations use the process's timers and clocks. A run is one synchronous
 * loop, so it can replace them without affecting other code.
 */
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { SimClock } from '../ports.ts'
import type { World } from '../world.ts'

class VirtualTimeout {
  readonly cancel: () => void

  /** The timer belongs to the process that is running, so it dies and pauses with it. */
  constructor(world: World, run: () => void, delayMs = 1) {
    this.cancel = world.after(Math.ceil(Math.max(1, delayMs) * 1000), world.current, run)
  }

  unref(): this {
    return this
  }
}

export function installVirtualTimers(world: World): Disposable {
  const clock = new SimClock(world, world.outside)
  const sleep = (delayMs: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      setTimeout(() => resolve(value), delayMs)
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
    })
  const restore = new DisposableStack()
  const replace = <T extends object>(object: T, key: keyof T, value: unknown): void => {
    const original = object[key]
    Reflect.set(object, key, value)
    restore.defer(() => (object[key] = original))
  }
  restore.defer(syncBuiltinESMExports)
  replace(
    globalThis,
    'setTimeout',
    (run: () => void, ms?: number) => new VirtualTimeout(world, run, ms),
  )
  replace(globalThis, 'clearTimeout', (timeout?: VirtualTimeout) => timeout?.cancel())
  replace(timers, 'setTimeout', sleep)
  replace(timers, 'setImmediate', (value: unknown) => sleep(0, value))
  replace(performance, 'now', () => clock.monotonicMs())
  replace(Date, 'now', () => clock.wallMs())
  syncBuiltinESMExports()
  return restore
}
