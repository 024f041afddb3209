import { decodeInventory, mergeSections } from '@trimaran/metadata/mirror-inventory'
import { aclPermissions, patternTypes, resourceTypes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { accessScope, withRestrictions } from '../../src/inventory/access-scope.ts'
import {
  checkLeftBehind,
  listRecordedItems,
  parseItemPatterns,
  withChecks,
} from '../../src/inventory/items.ts'
import { encodeInventory, recordedSelection } from '../../src/inventory/store.ts'
import { indexPatterns, matchesAny } from '../../src/plan/selection.ts'

const minutes = count => count * 60_000
const named = (...names) => ({
  count: 9,
  differences: names.map(name => ({ name, reason: 'It is missing.' })),
})
const inventoryOf = (sections, selection = { topics: ['*'], exclude: [] }) => ({
  selection,
  isContinuous: true,
  sections,
})

function rejectionOf(sections, promotion = {}) {
  const items = listRecordedItems([inventoryOf(sections)])
  const context = { onEvent() {} }
  const { rejection } = checkLeftBehind(context, items, { promoted: ['moving'], ...promotion })
  return rejection?.message.split('add ').at(-1) ?? null
}

test.for([
  [{ topic: named('a') }, {}, '--leave-behind=a'],
  [{ topic: named('a') }, { leaveBehind: ['a'] }, null],
  [{ topic: named('a') }, { topics: ['moving'] }, null],
  [{ topic: named('moving'), quota: named('user=a') }, {}, null],
  [{ user: named('a') }, { leaveBehind: ['a', '*', 'u*'] }, '--leave-behind=user:a'],
  [{ user: named('a') }, { topics: ['moving'] }, '--leave-behind=user:a'],
  [{ acl: named('User:a b') }, {}, "--leave-behind='acl:User:a b'"],
  [{ acl: named('User:a') }, { leaveBehind: ['acl:*'] }, null],
  [{ topic: named(), acl: 'It is denied.' }, {}, "--leave-behind='acl:*'"],
  [{ topic: named(), acl: 'It is denied.' }, { leaveBehind: ['acl:U*'] }, "--leave-behind='acl:*'"],
])('with %j and %j, a promotion needs %s', ([checks, promotion, expected]) => {
  expect(rejectionOf(withChecks({}, checks, 1), promotion)).toBe(expected)
})

test('the loss of the source keeps what is known, and is no obstacle of its own', () => {
  const before = withChecks({}, { topic: named('a'), acl: named() }, minutes(1))
  const after = withChecks(before, { topic: 'It is down.', acl: 'It is down.' }, minutes(600))
  expect(rejectionOf(after)).toBe('--leave-behind=a')
})

test('a comparison that has long failed beside successful ones is an obstacle', () => {
  const before = withChecks({}, { topic: named(), acl: named() }, minutes(1))
  const at = time => rejectionOf(withChecks(before, { topic: named(), acl: 'It is denied.' }, time))
  expect([at(minutes(5)), at(minutes(12))]).toEqual([null, "--leave-behind='acl:*'"])
})

test('an inventory that is too large keeps its counts, and only a wildcard accepts the rest', () => {
  const names = Array.from({ length: 10_000 }, (_, index) => `ü${index}`)
  const text = encodeInventory(
    inventoryOf(withChecks({}, { user: named(...names), topic: named('a') }, 1)),
  )
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(32_767)
  const { sections } = decodeInventory(text)
  expect(sections.user.differences.length + sections.user.omittedCount).toBe(names.length)
  expect(rejectionOf(sections, { leaveBehind: ['a', 'user:ü*'] })).toBe("--leave-behind='user:*'")
})

test.for(['', '7', 'null', '{}', '{"selection":{"topics":[],"exclude":[]},"sections":{"acl":1}}'])(
  'the metadata %j is no inventory',
  text => expect(decodeInventory(text)).toBeNull(),
)

test('copiers that divide the topics add their counts, and the oldest comparison counts', () => {
  const at = (time, topic) => inventoryOf(withChecks({}, { topic, user: named('u') }, time))
  expect(mergeSections([at(5, named('a')), at(3, named('b'))])).toMatchObject({
    topic: { checkedAtMs: 3, count: 18, differences: [{ name: 'a' }, { name: 'b' }] },
    user: { count: 9, differences: [{ name: 'u' }] },
  })
})

test('a mirror without a recorded selection is assumed to cover all topics', () => {
  const mirrors = [{ name: 'a', state: 'mirroring' }]
  expect(recordedSelection([], mirrors)).toMatchObject({ topics: ['*', 'a'], isAssumed: true })
  const recorded = inventoryOf({}, { topics: ['b*'], exclude: ['b1'] })
  expect(recordedSelection([recorded], mirrors)).toEqual({ topics: ['b*', 'a'], exclude: ['b1'] })
})

test('the kind of a pattern may have any letter case, and must be known', () => {
  const parse = (...patterns) => parseItemPatterns('--exclude', patterns, ['user', 'acl'])
  expect(parse('a*', 'User:Bob', 'ACL:user:x', 'acl:y', 'acl:*', 'acl:Group:g')).toEqual([
    'a*',
    'user:Bob',
    'acl:User:x',
    'acl:User:y',
    'acl:*',
    'acl:Group:g',
  ])
  for (const each of ['users:bob', 'user:', ':a'])
    expect(() => parse(each)).toThrow('one of user:NAME, acl:NAME')
})

const acl = (user, type, pattern) => ({
  principal: `User:${user}`,
  resourceType: resourceTypes[type],
  resourceName: pattern.replace(/(?<=.)\*$/, ''),
  patternType: patternTypes[/.\*$/.test(pattern) ? 'prefixed' : 'literal'],
})

test('a mirror of some topics covers only the principals that have a rule for them', () => {
  const covered = [
    acl('a', 'topic', 'shop.orders'),
    acl('a', 'group', 'g'),
    acl('b', 'topic', 'sh*'),
    acl('c', 'topic', '*'),
  ]
  const others = [
    acl('a', 'topic', 'other'),
    acl('d', 'topic', 'shop.secret*'),
    acl('d', 'group', 'g'),
    acl('excluded', 'topic', 'shop.orders'),
  ]
  const selection = { topics: ['shop.*'], exclude: ['shop.secret*', 'acl:User:excluded'] }
  const scope = accessScope(selection, { source: covered, target: others })
  expect([...covered, ...others].filter(scope.acl)).toEqual(covered)
  expect(['a', 'd'].map(scope.user)).toEqual([true, false])
  expect([{ user: 'a' }, { 'client-id': 'a' }].map(scope.quota)).toEqual([true, false])
})

test("without the source's ACLs, a mirror of some topics covers all users", () => {
  const scope = accessScope({ topics: ['shop.*'], exclude: [] }, { source: [], target: [] })
  expect(scope.user('anyone')).toBe(true)
})

test('a DENY outside of the selection is copied if a copied ALLOW would otherwise grant more', () => {
  const deny = (...rule) => ({ ...acl(...rule), permissionType: aclPermissions.deny })
  const needed = [
    acl('a', 'topic', '*'),
    acl('*', 'topic', 'shop.orders'),
    acl('*', 'group', '*'),
    deny('a', 'topic', 'secret'),
    deny('*', 'topic', 'private*'),
    deny('b', 'group', 'g'),
  ]
  const source = [...needed, deny('b', 'topic', 'secret'), acl('b', 'topic', 'other')]
  const scope = accessScope({ topics: ['shop.*'], exclude: [] }, { source, target: [] })
  expect(withRestrictions(source, scope.acl)).toEqual(needed)
})

test("one copier's exclusion does not cancel the selection of another", () => {
  const selections = [
    { topics: ['*'], exclude: ['big*', 'secret'] },
    { topics: ['big*'], exclude: [] },
  ]
  const inventories = selections.map(each => inventoryOf({}, each))
  expect(recordedSelection(inventories, []).exclude).toEqual(['secret'])
})

test('the index of patterns agrees with a comparison of every pair', () => {
  const names = ['a', 'b', 'aa', 'ab', 'ba', 'abb']
  const all = [...names, '*', ...names.map(each => `${each}*`)]
  for (const patterns of all.flatMap(first => all.map(second => [first, second, 'bb']))) {
    const { contains, overlaps } = indexPatterns(patterns)
    expect(all.filter(contains)).toEqual(all.filter(other => matchesAny(patterns, other)))
    expect(all.filter(overlaps)).toEqual(
      all.filter(other => contains(other) || patterns.some(each => matchesAny([other], each))),
    )
  }
})
