/** Reports the inventories that copiers have stored. Only their coordinator can read them. */
import { scanInSteps, type Steps } from '@trimaran/common'
import { labelText, type SeriesLimit, type WriteText } from '@trimaran/common/metrics'
import { type PerItemGauge, writePerItemGauges } from '@trimaran/common/metrics/item-series'
import type { GroupCoordinator } from '@trimaran/coordinator'
import type { TopicImage } from '@trimaran/metadata'
import { unfinishedCommand } from '@trimaran/metadata/mirror-cutover'
import {
  decodeInventory,
  differenceCount,
  type Inventory,
  inventoryGroupId,
  isOutdated,
  lastCheckedAtMs,
  mergeSections,
  type Section,
  sectionsOf,
} from '@trimaran/metadata/mirror-inventory'
import { observationAgeMs } from '@trimaran/metadata/mirror-observation'

type Groups = Pick<GroupCoordinator, 'fetchOffsets'>
type Topic = Pick<TopicImage, 'name' | 'mirror'>

/** A promotion suspends the comparisons, and has a health rule of its own. */
function readInventory(groups: Groups, { name, mirror }: Topic): Inventory | null {
  if (mirror?.state !== 'mirroring' || unfinishedCommand(mirror) !== null) return null
  const { topics } = groups.fetchOffsets({
    groupId: inventoryGroupId,
    topics: [{ name, partitions: [0] }],
    requireStable: false,
  })
  const metadata = topics[0]?.partitions[0]?.metadata
  return metadata ? decodeInventory(metadata) : null
}

/** A kind of item that needs attention. It names none, because ACLs may hide them. */
export interface InventoryFinding {
  readonly kind: string
  readonly differenceCount: number
  readonly isOutdated: boolean
}

/** Returns the findings of the inventory that is stored with this topic. */
export function describeInventory(groups: Groups, topic: Topic, nowMs: number): InventoryFinding[] {
  const inventory = readInventory(groups, topic)
  if (inventory === null) return []
  const dueAtMs = inventory.isContinuous ? nowMs : lastCheckedAtMs(inventory)
  return sectionsOf(inventory.sections)
    .map(([kind, each]) => ({
      kind,
      differenceCount: differenceCount(each),
      isOutdated: isOutdated(each, dueAtMs),
    }))
    .filter(each => each.differenceCount > 0 || each.isOutdated)
}

type KindRow = Section & { readonly kind: string; readonly ageMs: number }

const kindFamilies: readonly PerItemGauge<KindRow>[] = [
  {
    name: 'trimaran_mirror_inventory_age_seconds',
    help: 'Time since the items of this kind were last compared with the source',
    value: each => each.ageMs / 1000,
  },
  {
    name: 'trimaran_mirror_differences',
    help: 'Items of this kind that the target lacks, or has in another state than the source',
    value: differenceCount,
  },
]

const differenceFamily: PerItemGauge<unknown> = {
  name: 'trimaran_mirror_difference',
  help: '1 for each item that the target lacks, or has in another state than the source',
  value: () => 1,
}

export function* writeInventoryMetrics(
  write: WriteText,
  groups: Groups,
  topics: readonly Topic[],
  nowMs: number,
  limit?: SeriesLimit,
): Steps {
  const inventories: Inventory[] = []
  yield* scanInSteps(topics, topic => {
    const inventory = readInventory(groups, topic)
    if (inventory !== null) inventories.push(inventory)
  })
  const rows = sectionsOf(mergeSections(inventories)).map(([kind, each]): KindRow => {
    return { ...each, kind, ageMs: observationAgeMs(each.checkedAtMs, nowMs) ?? Infinity }
  })
  yield* writePerItemGauges(write, kindFamilies, rows, ({ kind }) => labelText({ kind }), limit)
  const items = rows.flatMap(({ kind, differences }) =>
    differences.map(({ name }) => ({ kind, name })),
  )
  yield* writePerItemGauges(write, [differenceFamily], items, labelText, limit)
}
