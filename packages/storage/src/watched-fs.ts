import * as fs from 'node:fs'
import type { BlockingFs } from './blocking-fs.ts'

/** Incremented before and after each call, so it is odd during one. Null unless it is watched. */
let counter: Int32Array | null = null

function countedCall(shared: Int32Array, name: keyof BlockingFs, args: unknown[]): unknown {
  Atomics.add(shared, 0, 1)
  try {
    return Reflect.apply(fs[name], fs, args)
  } finally {
    Atomics.add(shared, 0, 1)
  }
}

/** The calls of `node:fs`, which blocked-calls.ts can watch. */
export const watchedFs = new Proxy({} as BlockingFs, {
  get: (_, name: keyof BlockingFs) => {
    const shared = counter
    return shared === null ? fs[name] : (...args: unknown[]) => countedCall(shared, name, args)
  },
})

export function countWatchedCalls(into: Int32Array | null): void {
  counter = into
}
