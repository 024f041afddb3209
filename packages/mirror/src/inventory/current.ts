/** Brings the recorded inventory up to date in memory, for commands that can reach the source. */
import { mergeSections, type Sections } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '../context.ts'
import { isCopying } from '../plan/selection.ts'
import { failureMessage } from '../requests.ts'
import { compareAccess } from './access.ts'
import { type Checks, withChecks } from './items.ts'
import { readInventories, recordedSelection, withoutPromoted } from './store.ts'
import { compareTopics, readListing } from './topics.ts'

/**
 * Compares the topics and the access rules, as a copier does. Groups and subjects are compared
 * while they are copied, so their recorded sections remain. `patterns` replace the selected topics.
 * With `checksAllTopics`, and without patterns, only the exclusions limit the compared topics.
 */
export async function takeInventory(
  context: MirrorContext,
  patterns: readonly string[] = [],
  { checksAllTopics = false } = {},
): Promise<Sections> {
  const checkedAtMs = context.clock.wallMs()
  const listing = await readListing(context)
  const mirrors = listing.mirrors.filter(each => each.sourceClusterId === listing.sourceClusterId)
  if (!mirrors.some(isCopying)) return {}
  const inventories = await readInventories(context.target, mirrors)
  const recorded = recordedSelection(inventories, mirrors)
  const selection = patterns.length === 0 ? recorded : { ...recorded, topics: patterns }
  const { topic: stored, group, subject } = mergeSections(inventories)
  // Only a copier has tried to start the mirrors, and knows why that has failed.
  const causes = new Map(stored?.differences.map(({ name, reason }) => [name, reason]))
  const all = checksAllTopics && patterns.length === 0 ? ['*'] : []
  const compared = { ...selection, topics: [...selection.topics, ...all] }
  const topic = await compareTopics(context, listing, compared, causes).catch(failureMessage)
  const access = await compareAccess(context, withoutPromoted(selection, mirrors)).then(
    ({ checks }) => checks,
    (error: unknown): Checks => {
      const problem = failureMessage(error)
      return { user: problem, acl: problem, quota: problem }
    },
  )
  const copied = { ...(group && { group }), ...(subject && { subject }) }
  return withChecks(copied, { topic, ...access }, checkedAtMs)
}
