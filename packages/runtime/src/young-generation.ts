import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/** A semi-space doubles until it exceeds this size, so the two of them end at 8 MiB each. */
const growthLimitBytes = 6 * 1024 * 1024

/** Observes garbage collections while growth is allowed. */
let observer: PerformanceObserver | null = null

/**
 * Lets the young generation grow to 16 MiB, or stops its growth. V8 shrinks it to 2 MiB in an idle
 * process. Under load, that would mean a scavenge every few dozen requests, each of which copies
 * all requests in flight. V8's own maximum is too large and cannot be changed at run time.
 *
 * The limit is checked between event loop iterations. A single task that spans several scavenges
 * while growth is allowed can therefore exceed it, up to V8's maximum.
 */
export function allowYoungGenerationGrowth(isAllowed: boolean): void {
  const shouldGrow = isAllowed && semiSpaceBytes() < growthLimitBytes
  if (shouldGrow === (observer !== null)) return
  setFlagsFromString(`--semi-space-growth-factor=${shouldGrow ? 2 : 1}`)
  observer?.disconnect()
  observer = shouldGrow ? new PerformanceObserver(() => allowYoungGenerationGrowth(true)) : null
  observer?.observe({ type: 'gc' })
}

function semiSpaceBytes(): number {
  const space = getHeapSpaceStatistics().find(each => each.space_name === 'new_space')
  return space === undefined ? Infinity : space.space_used_size + space.space_available_size
}
