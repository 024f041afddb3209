/** Stores the inventories of copiers on the target, and reads them without the source. */
import type { ClusterClient } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import {
  decodeInventory,
  type Inventory,
  inventoryGroupId,
  type Selection,
  sectionsOf,
} from '@trimaran/metadata/mirror-inventory'
import { indexPatterns, isCopying, type TopicPatterns } from '../plan/selection.ts'
import { namesOf } from '../rejection.ts'
import { fetchGroupOffsets } from '../requests.ts'
import { commitMirrorOffsets, type Mirror } from '../target-state.ts'

async function readStored(client: ClusterClient, mirrors: readonly Mirror[]) {
  const byName = new Map(mirrors.map(each => [each.name, each]))
  const offsets = await fetchGroupOffsets({ client, side: 'target' }, inventoryGroupId, null)
  return offsets.flatMap(({ topic, metadata }) => {
    const mirror = byName.get(topic)
    return mirror === undefined ? [] : { mirror, inventory: decodeInventory(metadata) }
  })
}

/**
 * Returns the inventories of the mirrors that are being copied. If a promotion of other topics has
 * taken the only inventory with it, and no copier has replaced it, that one is still the latest.
 */
export async function readInventories(
  target: ClusterClient,
  mirrors: readonly Mirror[],
): Promise<Inventory[]> {
  if (!mirrors.some(isCopying)) return []
  const stored = await readStored(target, mirrors)
  const current = stored.filter(each => isCopying(each.mirror))
  return (current.length > 0 ? current : stored).flatMap(each => each.inventory ?? [])
}

/** The limit of an offset's metadata in the record format. */
const inventoryBytesMax = 32_767

/** Halves the longest list of differences until the inventory fits. */
export function encodeInventory(inventory: Inventory): string {
  const text = JSON.stringify(inventory)
  if (Buffer.byteLength(text) <= inventoryBytesMax) return text
  const [longest] = sectionsOf(inventory.sections)
    .filter(([, each]) => each.differences.length > 0)
    .toSorted(([, a], [, b]) => b.differences.length - a.differences.length)
  if (longest === undefined)
    throw new CliError(
      `The selection exceeds ${inventoryBytesMax} bytes. Use prefixes in --exclude, or a shorter --principal-map.`,
    )
  const [kind, section] = longest
  const differences = section.differences.slice(0, section.differences.length >> 1)
  const omittedCount = section.omittedCount + section.differences.length - differences.length
  const sections = { ...inventory.sections, [kind]: { ...section, differences, omittedCount } }
  return encodeInventory({ ...inventory, sections })
}

/**
 * Stores the inventory with the first of the copier's `mirrors`, and deletes those that earlier
 * passes have stored with the others, which would otherwise age and cause an alert.
 * @throws MirrorConflictError
 */
export async function writeInventory(
  target: ClusterClient,
  mirrors: readonly Mirror[],
  { selection, ...rest }: Inventory,
): Promise<void> {
  const store = (mirror: Mirror, offset: number, metadata: string) =>
    commitMirrorOffsets(target, inventoryGroupId, [
      { ...mirror, partitions: [{ partition: 0, offset, metadata }] },
    ])
  // A long list of names would not fit, and `readSelection` restores it.
  const names = new Set(namesOf(mirrors))
  const topics = selection.topics.filter(each => !names.has(each))
  await store(mirrors[0]!, 0, encodeInventory({ selection: { ...selection, topics }, ...rest }))
  for (const { mirror } of await readStored(target, mirrors.slice(1))) await store(mirror, -1, '')
}

/** Returns what the copiers of these mirrors have selected. */
export function recordedSelection(
  inventories: readonly Inventory[],
  mirrors: readonly Mirror[],
): Selection {
  const selections = inventories.map(each => each.selection)
  const copying = namesOf(mirrors.filter(isCopying))
  const isAssumed =
    selections.length === 0 ? copying.length > 0 : selections.some(at => at.isAssumed)
  const patterns = [...(isAssumed ? ['*'] : []), ...selections.flatMap(each => each.topics)]
  const prefixes = indexPatterns(patterns.filter(each => each !== '*'))
  // Copiers that divide the topics exclude each other's patterns.
  const exclude = selections.flatMap(own => {
    const others = indexPatterns(
      selections.flatMap(each => (each === own ? [] : each.topics)).filter(each => each !== '*'),
    )
    return own.exclude.filter(each => !others.contains(each))
  })
  return {
    topics: [...new Set([...patterns, ...copying.filter(name => !prefixes.contains(name))])],
    exclude: [...new Set(exclude)],
    principalMap: selections.find(each => each.principalMap)?.principalMap,
    copierPrincipal: selections.find(each => each.copierPrincipal)?.copierPrincipal,
    ...(isAssumed && { isAssumed }),
  }
}

/** The applications of a promoted topic have moved, so its ACLs may differ from the source's. */
export const withoutPromoted = (selection: Selection, mirrors: readonly Mirror[]): Selection => ({
  ...selection,
  exclude: [...selection.exclude, ...namesOf(mirrors.filter(each => each.state === 'promoted'))],
})

export interface SelectionOptions extends TopicPatterns, Pick<Selection, 'principalMap'> {}

/** Without `topics`, an existing mirror keeps its selection. `mirrors` are those of one source. */
export async function readSelection(
  target: ClusterClient,
  mirrors: readonly Mirror[],
  { topics, exclude = [], principalMap }: SelectionOptions,
): Promise<Selection> {
  const recorded = recordedSelection(await readInventories(target, mirrors), mirrors)
  const access = {
    principalMap: principalMap ?? recorded.principalMap,
    copierPrincipal: recorded.copierPrincipal,
  }
  // A new exclusion must not start the copy of topics that were excluded before.
  if (topics.length === 0 && mirrors.length > 0)
    return { ...recorded, ...access, exclude: [...new Set([...recorded.exclude, ...exclude])] }
  // Other topics are no reason to delete the ACLs that an exclusion protects.
  const kept = exclude.length > 0 ? exclude : recorded.exclude.filter(each => each.includes(':'))
  return { topics: topics.length > 0 ? topics : ['*'], exclude: kept, ...access }
}
