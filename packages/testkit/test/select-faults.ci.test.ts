import { expect, onTestFinished, test } from 'vitest'
import { faults } from '../src/checker/faults/catalog.ts'
import { selectFaults } from '../src/checker/sweep/selection.ts'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { testEnvironment } from '../src/support/test-environment.ts'

const all = { only: [], runsAll: true }
const namesOf = list => list.map(each => each.name)
const faultsOf = (options, commandLine) => namesOf(selectFaults(options, commandLine).running)

test('--all-faults leaves out only three input faults and the exceptions of the spec', () => {
  const selected = faultsOf({ except: ['aborted-input', 'tombstone'] }, all)
  expect(
    namesOf(faults)
      .filter(name => !selected.includes(name))
      .sort(),
  ).toEqual([
    'aborted-input',
    'compressed-input',
    'duplicate-input',
    'oversized-record',
    'tombstone',
  ])
})

test('--all-faults requests a default fault only if the spec selects it', () => {
  expect(selectFaults({}, all).requested).toContain('crash-in-flight')
  expect(faultsOf({ faults: ['eviction'] }, all)).not.toContain('crash-in-flight')
})

test('the suggested faults are exactly those that --all-faults adds', () => {
  const options = { include: ['large-record'], except: ['tombstone'] } as const
  const usual = faultsOf(options, { ...all, runsAll: false })
  const added = faultsOf(options, all).filter(name => !usual.includes(name))
  expect(added).toContain('malformed-input')
  expect(namesOf(selectFaults(options, all).further)).toEqual(added)
})

test('a rerun overrides except, and does not make a selected fault stricter', () => {
  const options = { except: ['eviction'], scenarios: ['crash-in-flight/topic a/b, early'] } as const
  const { running, excluded, requested } = selectFaults(options, {
    only: ['eviction'],
    runsAll: false,
  })
  expect([namesOf(running), excluded, requested]).toEqual([
    ['eviction', 'crash-in-flight'],
    [],
    ['eviction'],
  ])
})

test.for([{}, { profile: 'quick' }, { except: ['eviction'], include: ['tombstone'] }])(
  'the shards of %o cover each fault exactly once',
  options => {
    const whole = faultsOf(options)
    for (let count = 1; count <= whole.length; count++) {
      const shards = Array.from({ length: count }, (_, at) =>
        faultsOf({ ...options, shard: `${at + 1}/${count}` }),
      )
      expect(shards.flat().sort()).toEqual(whole.toSorted())
      expect(shards).not.toContainEqual([])
    }
  },
)

const registered = options =>
  faultTests(['a', options, () => {}], {}, String).map(({ fault }) => fault)

test.for(['0/2', '3/2', '1/0', '2', '1/2/3', '1.5/2', '', 1])('the shard %o is invalid', shard => {
  expect(() => registered({ shard })).toThrow('shard')
})

test('an empty shard is an error', () => {
  expect(() => registered({ faults: ['eviction'], shard: '2/2' })).toThrow('shard 2/2 is empty')
})

test('the quick profile lists what it leaves out, and keeps the requested faults', () => {
  const options = { include: ['tombstone', 'slow-failover'] }
  const { running, omission } = selectFaults({ ...options, profile: 'quick' })
  const omitted = /faults: (.*)\./.exec(omission)[1].split(', ')
  expect([...namesOf(running), ...omitted].sort()).toEqual(faultsOf(options).sort())
  expect(namesOf(running)).toEqual(expect.arrayContaining(options.include))
  expect(omitted).toContain('cluster-outage')
})

test("the environment selects a profile and a shard, unless the test's options do", () => {
  const original = testEnvironment.process
  onTestFinished(() => void (testEnvironment.process = original))
  testEnvironment.process = { env: { TRIMARAN_TEST_PROFILE: 'quick', TRIMARAN_TEST_SHARD: '2/3' } }
  expect(registered({})).toEqual([null, ...faultsOf({ profile: 'quick', shard: '2/3' })])
  expect(registered({ profile: 'full', shard: '1/1' })).toEqual([null, ...faultsOf({})])
  testEnvironment.process = { env: { TRIMARAN_TEST_PROFILE: 'qiuck' } }
  expect(() => registered({})).toThrow("'qiuck'")
})
