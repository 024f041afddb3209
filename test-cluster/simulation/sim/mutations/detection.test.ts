import { expect, test } from 'vitest'
import type { Failure } from '../failure.ts'
import { seedBudget, judge, type TestFailure, type Trials } from './detection.ts'
import type { Mutation } from './mutation.ts'

const lost: Failure = { kind: 'correctness', message: 'P1: a record is lost', stack: '' }
const crash: Failure = { kind: 'crash', message: 'x is not defined', stack: '' }
const assertion: TestFailure = { kind: 'assertion', message: 'AssertionError: expected 1 to be 2' }
const bug: Mutation = { row: null, rule: 'a rule is broken', edits: [] }
const testedBug: Mutation = { ...bug, test: { file: 'log/test/a.test.ts', title: 'it holds' } }

/** Evaluates a mutation with seeds 1 to 10. Trials that are not given pass. */
const verdictOf = (mutation: Mutation, trials: Partial<Trials>) =>
  judge(
    mutation,
    { first: 1, last: 10 },
    { seed: async () => null, test: async () => null, raftSeeds: null, ...trials },
  )

const withBug =
  <T>(failure: T) =>
  async (_what: unknown, hasBug: boolean) =>
    hasBug ? failure : null

test('the search ends at the first seed that fails with the bug and passes without it', async () => {
  const runs: string[] = []
  const verdict = await verdictOf(bug, {
    seed: async (seed, hasBug) => {
      runs.push(`${seed}${hasBug ? '' : ' without'}`)
      return hasBug && seed >= 3 ? lost : null
    },
  })
  expect(verdict).toEqual({ notice: { by: 'simulator', seed: 3, failure: lost }, complaints: [] })
  expect(runs).toEqual(['1', '2', '3', '3 without'])
})

test('a crash is not a detection, and the search continues', async () => {
  const { notice } = await verdictOf(bug, {
    seed: async (seed, hasBug) => (!hasBug || seed === 4 ? null : seed === 8 ? lost : crash),
  })
  expect(notice).toMatchObject({ seed: 8 })
})

test.for<[string, Mutation, Partial<Trials>, string]>([
  ['every seed passes', bug, {}, 'not detected by seeds 1 to 10'],
  ['every seed crashes', bug, { seed: withBug(crash) }, '4 seeds in a row crash: x is not defined'],
  [
    'its seed fails anyway',
    bug,
    { seed: async () => lost },
    'seed 1 also fails without the mutation',
  ],
  ['its test passes', testedBug, {}, 'passes with the mutation'],
  [
    'its test fails anyway',
    testedBug,
    { test: async () => assertion },
    'also fails without the mutation',
  ],
  [
    'its test does not load',
    testedBug,
    { test: withBug({ kind: 'broken', message: 'SyntaxError' }) },
    'not on an assertion',
  ],
  [
    'the raft simulator crashes',
    bug,
    { raftSeeds: withBug({ seed: 1, failure: crash }) },
    'raft simulator crashes',
  ],
  [
    'its raft simulator seed fails anyway',
    bug,
    { raftSeeds: async () => ({ seed: 7, failure: lost }) },
    'also fails seed 7 without the mutation',
  ],
])('a mutation is not detected if %s', async ([, mutation, trials, complaint]) => {
  expect(await verdictOf(mutation, trials)).toEqual({
    notice: null,
    complaints: [expect.stringContaining(complaint)],
  })
})

test('a scripted test gets the credit only if no seed detects the mutation', async () => {
  const failing = { test: withBug(assertion) }
  expect(await verdictOf(testedBug, failing)).toMatchObject({
    notice: { by: 'test' },
    complaints: [],
  })
  expect(await verdictOf(testedBug, { ...failing, seed: withBug(lost) })).toMatchObject({
    notice: { by: 'simulator' },
    complaints: [],
  })
})

test('the scripted test and the raft simulator must detect a mutation even if a seed does', async () => {
  const verdict = await verdictOf(testedBug, { seed: withBug(lost), raftSeeds: async () => null })
  expect(verdict).toMatchObject({
    notice: { by: 'simulator' },
    complaints: [
      expect.stringContaining('raft simulator does not detect it'),
      expect.stringContaining('passes with the mutation'),
    ],
  })
})

test('a mutation without a scripted test gets the largest seed budget', () => {
  expect(seedBudget(bug)).toBeGreaterThan(10 * seedBudget(testedBug))
  expect(seedBudget(testedBug)).toBeGreaterThan(0)
  expect(seedBudget({ ...testedBug, isBeyondSeeds: true })).toBe(0)
})
