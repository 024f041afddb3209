import { expect, test } from 'vitest'
import { simulate } from './simulation/simulator.ts'

const seeds = 250
const seedsPerTest = 50
const outcomes = new Map<number, ReturnType<typeof simulate>>()

function outcomeOf(seed: number): ReturnType<typeof simulate> {
  if (!outcomes.has(seed)) outcomes.set(seed, run(seed))
  return outcomes.get(seed)
}

test.each(Array.from({ length: seeds / seedsPerTest }, (_, index) => 1 + index * seedsPerTest))(
  `${seedsPerTest} clusters from seed %i keep every invariant and recover after their faults`,
  first => {
    for (let seed = first; seed < first + seedsPerTest; seed++)
      expect(() => outcomeOf(seed)).not.toThrow()
  },
)

test(`the ${seeds} clusters exercise every kind of activity`, () => {
  const total = {
    committed: 0,
    elections: 0,
    crashes: 0,
    wipes: 0,
    voterChanges: 0,
    snapshotsLoaded: 0,
    simulatedMs: 0,
  }
  for (let seed = 1; seed <= seeds; seed++) {
    const outcome = outcomeOf(seed)
    total.committed += outcome.committed
    total.elections += outcome.elections
    total.crashes += outcome.crashes
    total.wipes += outcome.wipes
    total.voterChanges += outcome.voterChanges
    total.snapshotsLoaded += outcome.snapshotsLoaded
    total.simulatedMs += outcome.simulatedMs
  }
  // The runs are useful only if they exercise enough activity.
  expect(total.committed).toBeGreaterThan(50_000)
  expect(total.elections).toBeGreaterThan(1_000)
  expect(total.crashes).toBeGreaterThan(5_000)
  expect(total.wipes).toBeGreaterThan(30)
  expect(total.voterChanges).toBeGreaterThan(500)
  expect(total.snapshotsLoaded).toBeGreaterThan(1_000)
  expect(total.simulatedMs).toBeGreaterThan(3_600_000)
})

test('a seed runs the same way every time', () => {
  for (let seed = 1; seed <= 5; seed++) expect(run(seed)).toEqual(run(seed))
})

function run(seed: number): ReturnType<typeof simulate> {
  try {
    return simulate(seed)
  } catch (error) {
    throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error })
  }
}
