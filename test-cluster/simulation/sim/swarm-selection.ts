/** Selects the optional features of a seed, and applies the run's focus and trims. */
import type { Prng } from '@trimaran/common'
import { withDefaultReplication } from './default-replication.ts'
import { drawFocus, focused, type FocusName } from './focus.ts'
import { isGroupFocus, withGroups, withStreamsGroup } from './group-profile.ts'
import { withLogDirs, withLogDirStress } from './log-dirs/profile.ts'
import { withMachines } from './machines.ts'
import { withMaintenance } from './maintenance.ts'
import { withLinkScenario, withWideAreaLinks } from './network-profiles.ts'
import { withOperators } from './operators/profile.ts'
import { withRejoins } from './rejoins.ts'
import { withScrubbing } from './scrubbing.ts'
import { withSmallBudgets } from './small-budgets.ts'
import {
  drawSwarm,
  type Streams,
  type Swarm,
  withNarrowLinks,
  withoutTimeouts,
  withThreads,
} from './swarm.ts'
import { withTiering, withTieringStress } from './tiering/profile.ts'
import { trimmed, type TrimName } from './trims.ts'

interface SwarmOptions {
  readonly nodes: number
  readonly transactions?: boolean | undefined
  readonly operators?: boolean | undefined
  readonly groups?: boolean | undefined
  readonly focus?: FocusName | undefined
  readonly trims?: readonly TrimName[]
}

/**
 * Gives half of the seeds snapshot loads that take many slices. Independently, half of them
 * interrupt the scheduler's jobs at every step, unless their event loop is too slow for that.
 */
export function drawSlices(swarm: Swarm, { snapshotLoads: random }: Streams): Swarm {
  const snapshotLoadSlices = { steps: random.pick([2, 5, 20]), pauseMs: 3 }
  const stepsPerSlice = Math.max(1, Math.ceil((swarm.compaction?.turnUs ?? 0) / 20))
  return {
    ...swarm,
    ...(random.chance(1, 2) && { snapshotLoadSlices }),
    ...(random.chance(1, 2) && { stepsPerSlice }),
  }
}

/**
 * Draws each feature from its own stream, so that every combination occurs. Tiering and log
 * directories affect all code that reads or repairs a log, so their focuses keep the other features
 * at half the usual rate. Any other focus has only its own feature.
 */
function drawFeatures(streams: Streams, options: SwarmOptions, focus: FocusName | undefined) {
  const isStorageFocus = focus === 'tiering' || focus === 'logDirs'
  const draw = (random: Prng, oneIn: number): boolean =>
    random.chance(1, isStorageFocus ? 2 * oneIn : oneIn) && (isStorageFocus || focus === undefined)
  // These are drawn even if an option overrides them, so that the rest of the stream is the same.
  const groups = draw(streams.groups, 4) || isGroupFocus(focus)
  const operators = draw(streams.operators, 2) || focus === 'operators'
  return {
    groups: options.groups ?? groups,
    operators: options.operators ?? operators,
    logDirs: draw(streams.logDirs, 5) || focus === 'logDirs',
    tiering: draw(streams.tiering, 7) || focus === 'tiering',
    threads: draw(streams.threads, 3),
    smallBudgets: draw(streams.budgets, 5),
    scrubbing: focus === 'corruption' ? streams.scrubber.chance(1, 2) : draw(streams.scrubber, 4),
    // A focus depends on short timeouts and fast links.
    adaptiveTimeouts: draw(streams.timeouts, 4) && focus === undefined,
    narrowLinks: draw(streams.bandwidth, 16) && focus === undefined,
    wideAreaLinks: draw(streams.links, 4) && focus === undefined,
    defaultReplication: draw(streams.defaultReplication, 3) && focus === undefined,
  }
}

/**
 * These features multiply the cost of a batch. Producers slow down where they meet, so that such
 * seeds do not dominate the CPU time of a run.
 */
function limitLoad(swarm: Swarm): Swarm {
  const { logDirs, tiering, groups, compaction, producers, plainProducers } = swarm
  const costly = [logDirs, tiering, groups, compaction, compaction?.segmentBytesMax].filter(Boolean)
  const pauseMaxMs = (producers + plainProducers) * (20 + 30 * costly.length)
  return { ...swarm, pauseMaxMs: Math.max(swarm.pauseMaxMs, pauseMaxMs) }
}

export function selectSwarm(streams: Streams, options: SwarmOptions): Swarm {
  const focus = options.focus ?? (options.operators ? undefined : drawFocus(streams))
  const has = drawFeatures(streams, options, focus)
  let swarm = focused(drawSwarm(streams, options.nodes, options.transactions), focus)
  if (focus === 'tiering') swarm = withTieringStress(swarm, streams.tiering)
  if (has.threads) swarm = withThreads(swarm, streams.threads)
  if (has.adaptiveTimeouts) swarm = withoutTimeouts(swarm)
  if (has.groups) swarm = withGroups(swarm, streams.groups, focus)
  if (has.groups) swarm = withStreamsGroup(swarm, streams.streamsGroup, focus)
  if (has.smallBudgets) swarm = withSmallBudgets(swarm, streams.budgets)
  if (focus === 'logDirs') swarm = withLogDirStress(swarm, streams.logDirs, has.operators)
  else if (has.logDirs) swarm = withLogDirs(swarm, streams.logDirs)
  if (has.operators) swarm = withOperators(swarm, streams.operators, focus !== undefined)
  if (has.scrubbing) swarm = withScrubbing(swarm, streams.scrubber)
  if (has.narrowLinks) swarm = withNarrowLinks(swarm)
  if (focus === 'links') swarm = withLinkScenario(swarm, streams.links)
  else if (focus === 'rejoins') swarm = withRejoins(swarm, streams.links)
  else if (has.wideAreaLinks) swarm = withWideAreaLinks(swarm, streams.links)
  if (focus === 'maintenance') swarm = withMaintenance(swarm, streams.maintenance)
  if (focus === 'machines') swarm = withMachines(swarm, streams.sharedMachines)
  if (has.tiering) swarm = withTiering(swarm, streams.tiering)
  // A broker whose directories have all failed or are cordoned gets no replicas of new topics.
  if (has.defaultReplication && !has.logDirs && swarm.brokerCount >= 3)
    swarm = withDefaultReplication(swarm, streams.defaultReplication)
  if (focus === undefined) swarm = limitLoad(swarm)
  return trimmed(drawSlices(swarm, streams), options.trims ?? [])
}
