import type { Prng } from '@trimaran/common'
import type { Swarm } from './swarm.ts'

/** With the default settings, no run lasts until the first pass. */
export const withScrubbing = (swarm: Swarm, random: Prng): Swarm => ({
  ...swarm,
  properties: new Map([
    ...swarm.properties,
    ['log.scrub.initial.delay.ms', String(random.pick([0, 500, 2_000]))],
    ['log.scrub.interval.ms', String(random.pick([1_500, 5_000]))],
    ['log.scrub.io.max.bytes.per.second', String(random.pick([8_000_000, 100_000_000]))],
  ]),
})

export const hasScrubbing = ({ properties }: Swarm): boolean =>
  properties.has('log.scrub.interval.ms')
