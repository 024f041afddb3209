import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isCordoned } from '../src/balance/layout.ts'
import { logDirsAfter, planLogDirBalance, planLogDirDrain } from '../src/balance/log-dir-planner.ts'

const gib = 1024 ** 3
const offline = { errorCode: 56, freeBytes: null, totalBytes: null }

/** The replicas belong to a topic that is named after the directory. Sizes are in GiB. */
const dir = (path: string, sizes: number[], rest = {}) => ({
  path,
  errorCode: 0,
  freeBytes: 10_000 * gib,
  totalBytes: 20_000 * gib,
  isCordoned: false,
  replicas: sizes.map((size, partition) => ({
    topic: path,
    partition,
    sizeBytes: size * gib,
    offsetLag: 0,
    isFuture: false,
  })),
  ...rest,
})
const node = (...logDirs) => ({ id: 1, logDirs })
const routes = moves => moves.map(({ from, to, sizeBytes }) => `${from}>${to} ${sizeBytes / gib}`)

test.each([
  ['by size', [dir('a', [1, 1, 1, 3]), dir('b', [])], ['a>b 3']],
  ['empty replicas by count', [dir('a', [0, 0, 0, 0]), dir('b', [])], ['a>b 0', 'a>b 0']],
  ['by capacity', [dir('a', [1, 1]), dir('b', [1, 1], { totalBytes: 60_000 * gib })], ['a>b 1']],
  ['no small difference', [dir('a', [50, 1, 1]), dir('b', [50])], []],
  ['no single large replica', [dir('a', [50]), dir('b', [])], []],
  ['into no full directory', [dir('a', [2, 2]), dir('b', [], { freeBytes: 2 * gib })], []],
  ['into no offline directory', [dir('a', [2, 2]), dir('b', [], offline)], []],
  ['no cordoned directory', [dir('a', [2, 2], { isCordoned: true }), dir('b', [])], []],
])('balances %s', (_name, logDirs, expected) => {
  expect(routes(planLogDirBalance(node(...logDirs)))).toEqual(expected)
})

const withFutures = (logDirs, moves) =>
  logDirs.map(each => ({
    ...each,
    replicas: [
      ...each.replicas,
      ...moves
        .filter(({ to }) => to === each.path)
        .map(move => ({ ...move, sizeBytes: 0, isFuture: true })),
    ],
  }))

test('a second plan adopts the moves in progress and adds none', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(fc.nat(100)), { maxLength: 5 }), sizes => {
      const logDirs = sizes.map((each, at) => dir(`d${at}`, each))
      const moves = planLogDirBalance(node(...logDirs))
      expect(new Set(planLogDirBalance(node(...withFutures(logDirs, moves))))).toEqual(
        new Set(moves),
      )
    }),
  )
})

test('a drain spreads the replicas, and cancels a move into the directory', () => {
  expect(
    routes(planLogDirDrain(node(dir('a', [1, 4, 2]), dir('b', []), dir('c', [])), 'a')),
  ).toEqual(['a>b 4', 'a>c 2', 'a>c 1'])
  const moving = withFutures([dir('a', []), dir('b', [1])], [{ topic: 'b', partition: 0, to: 'a' }])
  expect(routes(planLogDirDrain(node(...moving), 'a'))).toEqual(['b>b 1'])
})

test.each([
  [{ freeBytes: 3 * gib }, 'has space left for a-1'],
  [offline, 'no online, uncordoned log directory'],
])('a drain into a directory with %j is rejected', (state, message) => {
  expect(() => planLogDirDrain(node(dir('a', [2, 2]), dir('b', [], state)), 'a')).toThrow(message)
})

test('a dry run accounts for the replicas that leave and join the node', () => {
  const after = logDirsAfter(node(dir('a', [1]), dir('b', [1])), [
    { topic: 'b', partition: 0, sizeBytes: gib, from: [1], replicas: [2] },
    { topic: 'new', partition: 0, sizeBytes: gib, from: [2], replicas: [1] },
  ])
  expect(after.map(({ replicas }) => replicas.map(({ topic }) => topic))).toEqual([['a'], ['new']])
})

test('a broker is cordoned if all of its online directories are', () => {
  const cordoned = dir('a', [], { isCordoned: true })
  expect(isCordoned([cordoned, dir('b', [], offline)])).toBe(true)
  expect(isCordoned([cordoned, dir('b', [])])).toBe(false)
})
