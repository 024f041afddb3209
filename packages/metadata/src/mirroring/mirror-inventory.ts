/**
 * How the target of a mirror differs from its source. `mirror run` stores this on the target, so
 * that nodes can report it, and so that a failover knows it when the source is gone.
 */
import { mirrorGroupId } from './mirror.ts'

/** Each copier stores its inventory in the offset metadata of partition 0 of one of its topics. */
export const inventoryGroupId = `${mirrorGroupId}_inventory`

export const itemKinds = ['topic', 'group', 'subject', 'user', 'acl', 'quota'] as const
export type ItemKind = (typeof itemKinds)[number]

/** An item that the target lacks, or has in another state. ACLs are named by their principal. */
export interface Difference {
  readonly name: string
  /** The cause, and what to do. */
  readonly reason: string
}

/** The result of the last complete comparison of one kind of item. */
export interface Section {
  /** From the copier's wall clock. Null if no comparison has succeeded. */
  readonly checkedAtMs: number | null
  /** The selected items of the source. */
  readonly count: number
  readonly differences: readonly Difference[]
  /** The further differences, which did not fit into the stored inventory. */
  readonly omittedCount: number
  /** Why the latest comparison has failed. */
  readonly problem: string | null
}

/** A kind that the selection does not cover is absent. */
export type Sections = Partial<Record<ItemKind, Section>>

export interface Selection {
  /** Names, or prefixes that end in `*`. */
  readonly topics: readonly string[]
  /** Topics, and other items as `KIND:NAME`. */
  readonly exclude: readonly string[]
  /** The target's names for the source's principals. */
  readonly principalMap?: Readonly<Record<string, string>> | undefined
  /** The principal with which the copier connects to the target, where it needs its own ACLs. */
  readonly copierPrincipal?: string | undefined
  /** The mirror has no recorded selection, so other topics are reported but not copied. */
  readonly isAssumed?: boolean | undefined
}

export interface Inventory {
  readonly selection: Selection
  /** False if the copier exits once it has caught up, so that its inventory is expected to age. */
  readonly isContinuous: boolean
  readonly sections: Sections
}

/** Returns null for missing or unreadable metadata. */
export function decodeInventory(metadata: string | undefined): Inventory | null {
  let stored: Partial<Inventory> | null
  try {
    stored = JSON.parse(metadata ?? '') as Partial<Inventory> | null
  } catch {
    return null
  }
  const { selection, sections } = stored ?? {}
  const isValid =
    Array.isArray(selection?.topics) &&
    Array.isArray(selection.exclude) &&
    Object.values(sections ?? [null]).every(each => Array.isArray(each?.differences))
  return isValid ? (stored as Inventory) : null
}

export const sectionsOf = (sections: Sections): [ItemKind, Section][] =>
  itemKinds.flatMap(kind => (sections[kind] ? [[kind, sections[kind]]] : []))

export const differenceCount = ({ differences, omittedCount }: Section): number =>
  differences.length + omittedCount

/** Far above the interval of the comparisons, which grows with their duration. */
const sectionAgeMaxMs = 600_000

/** True if the items have never been compared, or not for a long time before `nowMs`. */
export const isOutdated = ({ checkedAtMs }: Section, nowMs: number): boolean =>
  checkedAtMs === null || nowMs - checkedAtMs > sectionAgeMaxMs

/**
 * When the copier last reached the source. A section is outdated by then only for its own cause.
 */
export const lastCheckedAtMs = ({ sections }: Inventory): number =>
  Math.max(0, ...sectionsOf(sections).map(([, each]) => each.checkedAtMs ?? 0))

/** Combines the inventories of copiers that divide the topics. The oldest comparison counts. */
export function mergeSections(inventories: readonly Inventory[]): Sections {
  const all = inventories.flatMap(each => sectionsOf(each.sections))
  const merged = Array.from(
    Map.groupBy(all, ([kind]) => kind),
    ([kind, entries]) => {
      const sections = entries.map(([, each]) => each)
      const oldest = sections.toSorted((a, b) => (a.checkedAtMs ?? 0) - (b.checkedAtMs ?? 0))[0]!
      const byName = new Map(sections.flatMap(each => each.differences.map(at => [at.name, at])))
      const counts = sections.map(each => each.count)
      const section: Section = {
        checkedAtMs: oldest.checkedAtMs,
        // Only topics are divided. The copiers count the same groups and users.
        count: kind === 'topic' ? counts.reduce((a, b) => a + b) : Math.max(...counts),
        differences: [...byName.values()],
        omittedCount: sections.reduce((sum, each) => sum + each.omittedCount, 0),
        problem: sections.find(each => each.problem !== null)?.problem ?? null,
      }
      return [kind, section] as const
    },
  )
  return Object.fromEntries(merged)
}
