import { expect, test } from 'vitest'
import { faults } from '../src/checker/faults/catalog.ts'
import { selectFaults } from '../src/checker/sweep/selection.ts'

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
