/** Selects the optional features of a seed, and applies the run's focus and trims. */
import { drawFocus, focused, type FocusName } from './focus.ts'
import { withGroups } from './group-profile.ts'
import { withLogDirs } from './log-dirs/profile.ts'
import { withOperators } from './operators/profile.ts'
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

/** Gives half of the seeds snapshot loads that take many slices. */
export function drawSlicedLoads(swarm: Swarm, { snapshotLoads: random }: Streams): Swarm {
  const snapshotLoadSlices = { steps: random.pick([2, 5, 20]), pauseMs: 3 }
  return random.chance(1, 2) ? { ...swarm, snapshotLoadSlices } : swarm
}

/** Unless a focus is requested, one seed in eight has tiered storage. */
export function selectSwarm(streams: Streams, options: SwarmOptions): Swarm {
  const { focus, trims = [] } = options
  const isFocus = focus === 'tiering'
  const isTiered = isFocus || (focus === undefined && streams.tiering.chance(1, 8))
  const swarm = isFocus ? selectForTiering(streams, options) : selectFeatures(streams, options)
  return trimmed(
    isTiered && !swarm.keepsAcksOne ? withTiering(swarm, streams.tiering) : swarm,
    trims,
  )
}

/** Tiering affects every feature that reads or repairs a log, so its focus includes them. */
function selectForTiering(streams: Streams, options: SwarmOptions): Swarm {
  const random = streams.tiering
  const base = selectFeatures(streams, { ...options, groups: false, operators: false })
  let swarm = withTieringStress(base, random)
  const [hasGroups, hasOperators] = [random.chance(1, 8), random.chance(1, 4)]
  if (options.groups ?? hasGroups) swarm = withGroups(swarm, streams.groups, false)
  if (random.chance(1, 8)) swarm = withSmallBudgets(swarm, streams.budgets)
  if (options.operators ?? hasOperators) return withOperators(swarm, streams.operators, true)
  return random.chance(1, 8) ? withLogDirs(swarm, streams.logDirs) : swarm
}

/**
 * Half of the seeds have operator actions and a quarter the newer group types, unless an option or
 * focus overrides that.
 */
function selectFeatures(streams: Streams, options: SwarmOptions): Swarm {
  const { nodes, transactions, operators } = options
  const focus = options.focus ?? (operators ? undefined : drawFocus(streams))
  const onLoop = focused(drawSwarm(streams, nodes, transactions), focus)
  const hasThreads = focus === undefined && streams.threads.chance(1, 3)
  const timed = hasThreads ? withThreads(onLoop, streams.threads) : onLoop
  const plain =
    focus === undefined && streams.timeouts.chance(1, 4) ? withoutTimeouts(timed) : timed
  const areGroupsDrawn = streams.groups.chance(1, 4)
  const hasGroups = options.groups ?? (focus === undefined ? areGroupsDrawn : focus === 'groups')
  const drawn = hasGroups ? withGroups(plain, streams.groups, focus === 'groups') : plain
  const isSmall = focus === undefined && streams.budgets.chance(1, 5)
  const budgeted = isSmall ? withSmallBudgets(drawn, streams.budgets) : drawn
  const swarm = drawSlicedLoads(budgeted, streams)
  // Operator actions modify the files of only one directory.
  if (focus === 'logDirs') return withLogDirs(swarm, streams.logDirs)
  const isDrawn = streams.operators.chance(1, 2)
  const isFocus = focus === 'operators'
  const hasOperators = operators ?? (focus === undefined ? isDrawn : isFocus)
  if (hasOperators) return withOperators(swarm, streams.operators, isFocus)
  const isNarrow = focus === undefined && streams.bandwidth.chance(1, 8)
  return isNarrow ? withNarrowLinks(swarm) : swarm
}
