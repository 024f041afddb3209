import { expect, test } from 'vitest'
import type { Failure } from '../simulation.ts'
import { budgetOf, judge, type TestFailure, type Trials } from './bank.ts'
import type { Mutation } from './mutation.ts'

const lost: Failure = { kind: 'correctness', message: 'P1: a record is lost', stack: '' }
const crash: Failure = { kind: 'crash', message: 'x is not defined', stack: '' }
const assertion: TestFailure = { kind: 'assertion', message: 'AssertionError: expected 1 to be 2' }
const bug: Mutation = { row: null, rule: 'a rule is broken', edits: [] }
const testedBug: Mutation = { ...bug, test: { file: 'log/test/a.test.ts', title: 'it holds' } }

/** Judges in the seeds 1 to 10. Whatever `trials` leaves out passes. */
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

test('a crash is no notice, and the search goes on behind it', async () => {
  const { notice } = await verdictOf(bug, {
    seed: async (seed, hasBug) => (!hasBug || seed === 4 ? null : seed === 8 ? lost : crash),
  })
  expect(notice).toMatchObject({ seed: 8 })
})

test.for<[string, Mutation, Partial<Trials>, string]>([
  ['every seed passes', bug, {}, 'none of the seeds 1 to 10 notices it'],
  ['every seed crashes', bug, { seed: withBug(crash) }, '4 seeds in a row crash: x is not defined'],
  ['its seed fails anyway', bug, { seed: async () => lost }, 'seed 1 fails without the bug, too'],
  ['its test passes', testedBug, {}, 'passes with the bug'],
  ['its test fails anyway', testedBug, { test: async () => assertion }, 'without the bug, too'],
  [
    'its test does not load',
    testedBug,
    { test: withBug({ kind: 'broken', message: 'SyntaxError' }) },
    'by no assertion',
  ],
  [
    'the simulator of raft crashes',
    bug,
    { raftSeeds: withBug({ seed: 1, failure: crash }) },
    'raft crashes',
  ],
  [
    'its seed of raft fails anyway',
    bug,
    { raftSeeds: async () => ({ seed: 7, failure: lost }) },
    'fails in seed 7 without the bug, too',
  ],
])('a bug is not noticed if %s', async ([, mutation, trials, complaint]) => {
  expect(await verdictOf(mutation, trials)).toEqual({
    notice: null,
    complaints: [expect.stringContaining(complaint)],
  })
})

test('a scripted test gets the credit only where no seed notices the bug', async () => {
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

test('a seed that notices a bug excuses neither its test nor the simulator of raft', async () => {
  const verdict = await verdictOf(testedBug, { seed: withBug(lost), raftSeeds: async () => null })
  expect(verdict).toMatchObject({
    notice: { by: 'simulator' },
    complaints: [
      expect.stringContaining('raft does not notice it'),
      expect.stringContaining('passes with the bug'),
    ],
  })
})

test('a bug that only the seeds can notice gets the most of them', () => {
  expect(budgetOf(bug)).toBeGreaterThan(10 * budgetOf(testedBug))
  expect(budgetOf(testedBug)).toBeGreaterThan(0)
  expect(budgetOf({ ...testedBug, isBeyondSeeds: true })).toBe(0)
})
