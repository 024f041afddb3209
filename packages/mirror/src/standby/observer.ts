/** One pass of the standby: copies the group offsets, and stores what it saw of the source. */
import { type MirrorObservation, noObservation } from '@trimaran/metadata/mirror-observation'
import type { MirrorContext } from '../context.ts'
import { readPositions, type VerifiedPosition } from '../copy/positions.ts'
import { leaderPair, readRoutes, type Route } from '../copy/routes.ts'
import type { Stop } from '../copy/stops.ts'
import type { CutoverTopic } from '../cutover/details.ts'
import type { Check } from '../inventory/items.ts'
import { failureMessage } from '../requests.ts'
import { MirrorConflictError } from '../target-state.ts'
import { compareGroups, mirrorsByName, storeChanges } from './group-sync.ts'
import { readObservations, writeObservations } from './observations.ts'

export interface CopierFacts {
  /** The copier's stops, by partition. It has ruled out lagging brokers and concurrent copiers. */
  readonly stops: ReadonlyMap<string, Stop>
  /** Null if the copier skips the schemas, and undefined until it has copied them completely. */
  readonly schemasAtMs: number | null | undefined
}

/** Leaves out the unavailable partitions, which the copier reports. */
async function readAvailable(context: MirrorContext, routes: readonly Route[]) {
  const routable = routes.filter(each => each.stop === null && each.problem === null)
  const positions = new Map<string, VerifiedPosition>()
  await Promise.all(
    Array.from(Map.groupBy(routable, leaderPair).values(), async group => {
      const results = await readPositions(context, group, { decidesGap: () => false }).catch(
        failureMessage,
      )
      if (typeof results === 'string') return
      for (const [index, each] of results.entries())
        if (typeof each !== 'string') positions.set(group[index]!.name, each)
    }),
  )
  return positions
}

/** A concurrent append can make a position look stopped, but never truncated. */
function stopKindOf(route: Route, position: VerifiedPosition | undefined, facts: CopierFacts) {
  if (position?.stop?.kind === 'truncated') return position.stop.kind
  const kind = (position?.checkpoint.stop ?? facts.stops.get(route.name))?.kind ?? null
  // Another cluster at the source's address says nothing about the copy.
  return kind === 'other-cluster' ? null : kind
}

function conflictOrMessage(error: unknown): string {
  if (error instanceof MirrorConflictError) throw error
  return failureMessage(error)
}

/**
 * Returns the comparison of the groups. `mirrors` must have been read just before, because their
 * revisions fence all writes of this pass against a promotion.
 * @throws MirrorConflictError
 */
export async function observeSource(
  context: MirrorContext,
  mirrors: readonly CutoverTopic[],
  facts: CopierFacts,
): Promise<Check> {
  const { target, clock, signal } = context
  // A promotion copies the final offsets itself.
  const followed = mirrorsByName(mirrors.filter(each => each.step === undefined))
  const groupOffsetsAtMs = clock.wallMs()
  const groups =
    followed.size === 0
      ? { pairs: [], problems: [], unreadable: [] }
      : await compareGroups(context, followed).catch((error: unknown) => ({
          pairs: [],
          problems: [failureMessage(error)],
          unreadable: [],
        }))
  // The logs are verified after the offsets were read. In a log that was truncated or recreated
  // before that, the same offsets would refer to other records than those on the target.
  const routes = await readRoutes(context, mirrors)
  const observedAtMs = clock.wallMs()
  const positions = await readAvailable(context, routes)
  const observed = routes
    .map(route => ({ route, position: positions.get(route.name) }))
    .map(each => ({ ...each, stop: stopKindOf(each.route, each.position, facts) }))
    .filter(({ route, position, stop }) => position ?? (stop && route.stop))
  const ends = new Map<string, number>()
  for (const { route, position, stop } of observed)
    if (position && stop === null && followed.has(route.topic))
      ends.set(route.name, position.target.highWatermark)
  const stored = await storeChanges(context, followed, groups, ends).catch(conflictOrMessage)
  const isCurrent = ({ name }: Route): boolean =>
    groups.problems.length + groups.unreadable.length === 0 &&
    typeof stored !== 'string' &&
    ends.has(name) &&
    !stored.outdated.has(name)
  // These partitions keep a stored time, because this pass has no newer one.
  const outdated = observed
    .map(each => each.route)
    .filter(route => !isCurrent(route) || facts.schemasAtMs === undefined)
  const previous = await readObservations(target, outdated)
  const previousByName = new Map(outdated.map(({ name }, index) => [name, previous[index]!]))
  const updates = observed.map(({ route, position, stop }) => {
    const observation: MirrorObservation = {
      ...(previousByName.get(route.name) ?? noObservation),
      ...(isCurrent(route) && { groupOffsetsAtMs }),
      ...(facts.schemasAtMs !== undefined && { schemasAtMs: facts.schemasAtMs }),
      stop,
    }
    // The end of a truncated log says nothing about what the copy lacks.
    if (position === undefined || stop === 'truncated') return { route, observation }
    const lag = { sourceEndOffset: position.source.end, copiedOffset: position.offset }
    return { route, observation: { ...observation, ...lag, observedAtMs } }
  })
  signal.throwIfAborted()
  await writeObservations(target, updates)
  if (typeof stored === 'string') return stored
  if (groups.problems.length > 0) return groups.problems.join(' ')
  const copied = groups.pairs.filter(([{ offsets }]) => offsets.some(at => followed.has(at.topic)))
  const count = copied.length + groups.unreadable.length
  return { count, differences: [...groups.unreadable, ...stored.failed] }
}
