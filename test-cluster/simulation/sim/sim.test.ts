import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { focusNames } from './focus.ts'
import { Tally } from './report.ts'
import { type Outcome, Simulation, type SimulationOptions } from './simulation.ts'
import { Owner, World } from './world.ts'

const simulate = (seed: number, options: Partial<SimulationOptions> = {}): Promise<Outcome> =>
  new Simulation({ seed, nodes: 3, seconds: 6, ...options }).run()

const firstOutcomes = new Map<string, Promise<Outcome>>()

/** Runs a seed only once, because several tests examine the same runs. */
function firstOutcomeOf(seed: number, options: Partial<SimulationOptions> = {}): Promise<Outcome> {
  const key = JSON.stringify([seed, options])
  const outcome = firstOutcomes.get(key) ?? simulate(seed, options)
  firstOutcomes.set(key, outcome)
  return outcome
}

/** A few seeds usually suffice. The rest are a margin, since code changes alter what seeds do. */
const seedsMax = 60
const slow = { timeout: 180_000 }

/**
 * Runs seeds, all of which must pass, until each counter or coverage point reaches its wanted
 * count, because a run in which nothing happens proves nothing. Returns the names that fall short.
 */
async function unmet(
  options: Partial<SimulationOptions>,
  wanted: Readonly<Record<string, number>>,
): Promise<string[]> {
  const tally = new Tally()
  let short = Object.keys(wanted)
  for (let seed = 1; seed <= seedsMax && short.length > 0; seed++) {
    const outcome = await firstOutcomeOf(seed, options)
    expect(outcome.failure, `seed ${seed}`).toBeNull()
    tally.add(outcome)
    const { counts, marks, faults } = tally.summary(0)
    const faultCount = Object.values(faults).reduce((sum, count) => sum + count)
    const met: Record<string, number> = { ...counts, ...marks, faults: faultCount }
    short = short.filter(name => (met[name] ?? 0) < (wanted[name] ?? 0))
  }
  return short
}

test('clusters satisfy every invariant under faults and recover afterward', slow, async () => {
  const wanted = { ackedRecords: 500, faults: 10, 'compaction: several segments in one pass': 1 }
  expect(await unmet({}, wanted)).toEqual([])
})

test.for(
  focusNames.filter(
    name => !['access', 'deadLetters', 'groups', 'tierRecovery', 'mirror'].includes(name),
  ),
)('clusters satisfy every invariant with the focus %s', slow, async focus => {
  const disruptions = focus === 'maintenance' ? { leaderChanges: 10 } : { faults: 3 }
  expect(await unmet({ focus }, { ackedRecords: 50, ...disruptions })).toEqual([])
})

test(
  'partitions are reassigned among five brokers under faults, and every reassignment ends',
  slow,
  async () => {
    const wanted = { reassignmentsBegun: 6, reassignmentsDone: 6, reassignmentsCancelled: 1 }
    expect(await unmet({ nodes: 5 }, { ...wanted, faults: 5 })).toEqual([])
  },
)

test('voters are added and removed among five nodes under faults', slow, async () => {
  const wanted = { votersAdded: 6, votersRemoved: 6, voterChanges: 21, faults: 5 }
  expect(await unmet({ nodes: 5 }, wanted)).toEqual([])
})

test('transactions commit, abort and fail over deterministically', slow, async () => {
  const options = { transactions: true }
  const wanted = {
    transactionsCommitted: 51,
    transactionsAborted: 21,
    'transaction coordinator loaded: Ongoing': 1,
  }
  expect(await unmet(options, wanted)).toEqual([])
  expect((await simulate(1, options)).hash).toBe((await firstOutcomeOf(1, options)).hash)
})

test('consumer, share and streams groups stabilize deterministically', slow, async () => {
  const options = { focus: 'groups', transactions: false, seconds: 3 } as const
  const wanted = {
    'target computed: uniform': 1,
    'target computed: sticky': 1,
    shareConfirmed: 50,
    faults: 1,
  }
  expect(await unmet(options, wanted)).toEqual([])
  const short = { ...options, seconds: 1 }
  expect((await simulate(2, short)).hash).toBe((await simulate(2, short)).hash)
})

test('operator faults and disaster recovery are deterministic', slow, async () => {
  const options = { focus: 'operators' } as const
  const wanted = { 'harm-files: after a kill': 1, 'disaster: lose-majority': 1 }
  expect(await unmet(options, wanted)).toEqual([])
  expect((await simulate(1, options)).hash).toBe((await firstOutcomeOf(1, options)).hash)
})

test('a seed gives the same run in a reused process and in a fresh one', slow, async () => {
  const seed = 1
  const first = await firstOutcomeOf(seed)
  await firstOutcomeOf(seed + 1)
  const again = await simulate(seed)
  expect(again.hash).toBe(first.hash)
  const main = new URL('main.ts', import.meta.url).pathname
  const args = [main, '--seed', String(seed), '--nodes', '3', '--seconds', '6', '--json']
  const { hash } = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as {
    hash: string
  }
  expect(Number.parseInt(hash, 16)).toBe(first.hash)
})

test('events during a pause keep their order, even if the pause is extended', () => {
  const world = new World(new Prng(1))
  const node = new Owner(1)
  const came: string[] = []
  world.at(10, node, () => came.push('first'))
  world.at(36, node, () => came.push('second'))
  world.at(60, node, () => came.push('after'))
  node.pausedUntilUs = 40
  world.at(35, world.outside, () => {
    node.pausedUntilUs = 50
  })
  while (world.step(100));
  expect(came).toEqual(['first', 'second', 'after'])
  expect(world.nowUs).toBe(100)
})
