export type Timers = Pick<
  typeof globalThis,
  'setTimeout' | 'clearTimeout' | 'setImmediate' | 'clearImmediate'
> & { readonly performance: { now(): number } }

/**
 * The timers as they were at load time, for nodes that run inside a test process. Uninstalling fake
 * timers discards their pending callbacks, which would stall a node permanently. Fake timers that
 * are already installed, which have a `clock` property, must not be kept for the same reason.
 */
export const realTimers: Timers =
  'clock' in setTimeout || 'clock' in setImmediate
    ? globalThis
    : { performance, setTimeout, clearTimeout, setImmediate, clearImmediate }
