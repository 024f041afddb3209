import { runToCompletion } from '@trimaran/common'
import * as fc from 'fast-check'

export const seeded = {
  seed: Number(process.env.SEED ?? 39),
  numRuns: Number(process.env.RUNS ?? 150),
}

export const member = (memberId: string, topics, target = {}, instanceId = null) => ({
  memberId,
  instanceId,
  topics: topics instanceof Set ? topics : new Set(topics),
  target: new Map(Object.entries(target)),
})

export const upTo = (count: number) => [...Array(count).keys()]

export const assign = (assignor, members, topics) =>
  runToCompletion(assignor(members, new Map(Object.entries(topics))))

export const plain = targets =>
  Object.fromEntries([...targets].map(([id, target]) => [id, Object.fromEntries(target)]))

export const withTargets = (members, targets) =>
  members.map(each => ({ ...each, target: targets.get(each.memberId) ?? new Map() }))

export const keysOf = (target): string[] =>
  [...target].flatMap(([topic, partitions]) => partitions.map(each => `${topic}/${each}`))

export const loadsOf = targets => [...targets.values()].map(target => keysOf(target).length)

export const spreadOf = (loads: number[]) => Math.max(...loads) - Math.min(...loads)

/** Counts the partitions that members lose. */
export const lossOf = (members, targets): number =>
  members.reduce(
    (sum, { memberId, target }) =>
      sum + new Set(keysOf(target)).difference(new Set(keysOf(targets.get(memberId)))).size,
    0,
  )

const names = ['a', 'b', 'c', 'gone']
export const counts = fc.record({ a: fc.nat(12), b: fc.nat(30), c: fc.nat(3) })
const subscription = fc.subarray(names)
/** A partly written target, with deleted topics and partitions, and overlaps with other members. */
const tornTarget = fc.dictionary(fc.constantFrom(...names), fc.subarray(upTo(14), { minLength: 1 }))

const membersOf = topics =>
  fc
    .uniqueArray(fc.tuple(fc.string({ maxLength: 2 }), topics, tornTarget), {
      selector: ([id]) => id,
      minLength: 1,
      maxLength: 12,
    })
    .map(all => all.map(each => member(...each)))

export const equalMembers = subscription.chain(topics => membersOf(fc.constant(topics)))
export const anyMembers = fc.oneof(equalMembers, membersOf(subscription))
