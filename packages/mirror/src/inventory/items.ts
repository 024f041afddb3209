/** Names the items of an inventory, and decides whether a promotion may leave them behind. */
import { printableShellQuote } from '@trimaran/common/printable'
import { formatCount, UsageError } from '@trimaran/common/tool'
import {
  type Difference,
  type Inventory,
  isOutdated,
  lastCheckedAtMs,
  type ItemKind,
  itemKinds,
  type Section,
  type Sections,
  sectionsOf,
} from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '../context.ts'
import { matchesAny, matchesTopic } from '../plan/selection.ts'
import { Rejection } from '../rejection.ts'

/** The result of one comparison, or the reason why it has failed. */
export type Check = Pick<Section, 'count' | 'differences'> | string
/** Null means that the source has no such items, as when it has no authorizer. */
export type Checks = Partial<Record<ItemKind, Check | null>>

export const pluralOf = (kind: ItemKind): string => (kind === 'acl' ? 'ACLs' : `${kind}s`)

/** A topic's name cannot contain a colon, so it needs no prefix. */
export const itemName = (kind: ItemKind, name: string): string =>
  kind === 'topic' ? name : `${kind}:${name}`

const neverChecked = { checkedAtMs: null, count: 0, differences: [], omittedCount: 0 }

/** A failed comparison keeps the previous result, which then ages. */
export function withChecks(sections: Sections, checks: Checks, checkedAtMs: number): Sections {
  const updated = itemKinds.flatMap((kind): [ItemKind, Section][] => {
    const [check, previous] = [checks[kind], sections[kind]]
    if (check === undefined) return previous ? [[kind, previous]] : []
    if (check === null) return []
    if (typeof check === 'string') return [[kind, { ...neverChecked, ...previous, problem: check }]]
    return [[kind, { ...check, checkedAtMs, omittedCount: 0, problem: null }]]
  })
  return Object.fromEntries(updated)
}

/** Validates the patterns of an option, and writes their kinds in lower case. */
export function parseItemPatterns(
  option: string,
  patterns: readonly string[],
  kinds: readonly ItemKind[],
): string[] {
  return patterns.map(pattern => {
    const [, prefix, name] = /^([^:]*):(.*)$/s.exec(pattern) ?? []
    if (prefix === undefined) return pattern
    const kind = kinds.find(each => each === prefix.toLowerCase())
    // As in `trimaran acls`, a principal without a type is a user.
    if (kind === 'acl' && /^(?:user:|[^:*][^:]*$)/i.test(name!))
      return itemName(kind, `User:${name!.replace(/^user:/i, '')}`)
    if (kind !== undefined && name !== '') return itemName(kind, name!)
    const forms = kinds.filter(each => each !== 'topic').map(each => `${each}:NAME`)
    throw new UsageError(
      `${option} ${pattern} is not valid. Specify a topic, or one of ${forms.join(', ')}. A name may be a prefix that ends in *.`,
    )
  })
}

/** A pattern without a kind, such as `*`, matches only topics. */
const matchesItem = (pattern: string, item: string): boolean =>
  pattern.includes(':') === item.includes(':') && matchesTopic(pattern, item)

export const isListed = (patterns: readonly string[], kind: ItemKind, name: string): boolean =>
  patterns.some(pattern => matchesItem(pattern, itemName(kind, name)))

/** The name `*` stands for items that are unknown, because they were omitted or not compared. */
export interface Item extends Difference {
  readonly kind: ItemKind
}

export const describeItem = ({ kind, name, reason }: Item): string =>
  name === '*' || (kind === 'topic' && reason.startsWith(name))
    ? reason
    : `${itemName(kind, name)}: ${reason}`

/** `isUnknown` decides whether a section whose comparison has failed is too old to rely on. */
export function listItems(sections: Sections, isUnknown: (section: Section) => boolean): Item[] {
  return sectionsOf(sections).flatMap(([kind, section]) => {
    const { differences, omittedCount, problem } = section
    const unknown = [
      omittedCount > 0 &&
        `The inventory omits ${formatCount(omittedCount, 'further difference')} in the ${pluralOf(kind)}.`,
      problem !== null && isUnknown(section) && `Cannot compare the ${pluralOf(kind)}. ${problem}`,
    ].filter(each => each !== false)
    const all = [...differences, ...unknown.map(reason => ({ name: '*', reason }))]
    return all.map(each => ({ kind, ...each }))
  })
}

/** The items of inventories that were recorded earlier, when the source may have been failing. */
export function listRecordedItems(inventories: readonly Inventory[]): Item[] {
  const items = inventories.flatMap(inventory =>
    listItems(inventory.sections, each => isOutdated(each, lastCheckedAtMs(inventory))),
  )
  return [...new Map(items.map(each => [describeItem(each), each])).values()]
}

/** Omits the topics that do not match the patterns of `--topic`, if there are any. */
export const inScope = (items: readonly Item[], patterns: readonly string[]): Item[] =>
  items.filter(
    ({ kind, name }) =>
      kind !== 'topic' || name === '*' || patterns.length === 0 || matchesAny(patterns, name),
  )

interface Promotion {
  /** The topics that are being promoted. */
  readonly promoted: readonly string[]
  /** The patterns of `--topic`. Other topics may stay on the source. */
  readonly topics?: readonly string[] | undefined
  readonly leaveBehind?: readonly string[] | undefined
  /** A rehearsal lists the items itself. */
  readonly dryRun?: boolean | undefined
}

/** More options would not be readable, and a prefix can replace them. */
const suggestedOptionsMax = 20

/**
 * Warns about each item that the operator has named, and returns a rejection for the others. A
 * quota only causes a warning, because without it no record is lost and no user gains access.
 */
export function checkLeftBehind(
  { onEvent }: MirrorContext,
  all: readonly Item[],
  { promoted, topics = [], leaveBehind = [], dryRun }: Promotion,
): { leftBehind: Item[]; rejection: Rejection | null } {
  const warn = (message: string): void => onEvent({ kind: 'warning', message })
  const moving = new Set(promoted)
  const leftBehind = inScope(all, topics)
  // The promotion has exact checks for its own topics.
  const needsConsent = ({ kind, name }: Item): boolean =>
    kind !== 'quota' &&
    !(kind === 'topic' && moving.has(name)) &&
    !isListed(leaveBehind, kind, name)
  for (const each of leftBehind) if (!dryRun && !needsConsent(each)) warn(describeItem(each))
  const unnamed = leftBehind.filter(needsConsent)
  // A script may pass a prefix just in case.
  for (const pattern of leaveBehind.filter(each => unnamed.length > 0 || !each.endsWith('*')))
    if (!leftBehind.some(({ kind, name }) => isListed([pattern], kind, name)))
      warn(`--leave-behind ${pattern} matches nothing that would be left behind.`)
  if (unnamed.length === 0) return { leftBehind, rejection: null }
  const names = new Set(unnamed.map(({ kind, name }) => itemName(kind, name)))
  const options = Array.from(names, name => `--leave-behind=${printableShellQuote(name)}`)
  const advice =
    options.length > suggestedOptionsMax
      ? 'name them with --leave-behind, which accepts prefixes that end in *. --dry-run lists all of them.'
      : `add ${options.join(' ')}`
  const rejection = new Rejection(
    unnamed.map(describeItem),
    `The promotion would leave these items behind. To promote without them, ${advice}`,
  )
  return { leftBehind, rejection }
}
