/** Checks a group using its members' output. They share one machine and therefore one clock. */

interface Part {
  readonly partition: number
  readonly offsets?: readonly number[]
  /** VerifiableConsumer prints a range instead of individual offsets. */
  readonly minOffset?: number
  readonly maxOffset?: number
}

/**
 * An event of Apache's VerifiableConsumer or VerifiableShareConsumer. The programs of other clients
 * print the same.
 */
export interface MemberEvent {
  readonly member: string
  readonly name: string
  readonly timestamp: number
  readonly success?: boolean
  readonly partitions?: readonly Part[]
  readonly offsets?: readonly { readonly partition: number; readonly offset: number }[]
}

const offsetsOf = ({ offsets, minOffset = 0, maxOffset = -1 }: Part): readonly number[] =>
  offsets ?? Array.from({ length: maxOffset - minOffset + 1 }, (_, at) => minOffset + at)

/** Returns the records of an event as `partition@offset`. */
const recordsOf = ({ partitions = [] }: MemberEvent): string[] =>
  partitions.flatMap(part => offsetsOf(part).map(offset => `${part.partition}@${offset}`))

/** The events are those of one member. */
export function ownedAfter(events: readonly MemberEvent[]): Set<number> {
  const owned = new Set<number>()
  for (const { name, partitions = [] } of events)
    for (const { partition } of partitions) {
      if (name === 'partitions_assigned') owned.add(partition)
      else if (name.startsWith('partitions_')) owned.delete(partition)
    }
  return owned
}

export function unread(events: readonly MemberEvent[], ends: readonly number[]): string[] {
  const read = new Set(events.filter(({ name }) => name === 'records_consumed').flatMap(recordsOf))
  const partitions = ends.map((end, partition) => ({ partition, maxOffset: end - 1 }))
  return recordsOf({ member: '', name: '', timestamp: 0, partitions }).filter(
    each => !read.has(each),
  )
}

/**
 * Events of one millisecond have no known order, so only what happened in an earlier one counts
 * against an event.
 */
export function findViolations(events: readonly MemberEvent[]): string[] {
  const faults: string[] = []
  const owners = new Map<number, Set<string>>()
  const committed = new Map<number, number>()
  // A client may deliver a record fetched from a dead leader after another member has accepted it.
  // That is allowed as long as it cannot be accepted again.
  const accepted = new Set<string>()
  const inOrder = events.toSorted((a, b) => a.timestamp - b.timestamp)
  for (const moment of Map.groupBy(inOrder, ({ timestamp }) => timestamp).values()) {
    for (const event of moment.filter(({ name }) => name === 'records_consumed'))
      for (const record of recordsOf(event)) {
        const [partition = 0, offset = 0] = record.split('@').map(Number)
        if (offset < (committed.get(partition) ?? 0))
          faults.push(`${event.member} got ${record}, which was committed`)
      }
    for (const event of moment) {
      const { member, name, success, partitions = [], offsets = [] } = event
      if (name === 'offsets_acknowledged' && success)
        for (const record of recordsOf(event)) {
          if (accepted.has(record)) faults.push(`${record} was accepted again, by ${member}`)
          accepted.add(record)
        }
      if (name === 'offsets_committed' && success)
        for (const { partition, offset } of offsets)
          committed.set(partition, Math.max(offset, committed.get(partition) ?? 0))
      for (const { partition } of name.startsWith('partitions_') ? partitions : []) {
        const members = owners.get(partition) ?? new Set()
        if (name === 'partitions_assigned') owners.set(partition, members.add(member))
        else members.delete(member)
        if (name === 'partitions_lost') faults.push(`${member} lost partition ${partition}`)
      }
    }
    for (const [partition, members] of owners)
      if (members.size > 1) faults.push(`${[...members].join(' and ')} owned ${partition} at once`)
  }
  return [...new Set(faults)]
}
