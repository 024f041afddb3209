import { expect, test } from 'vitest'
import { allFaults } from '../src/checker/faults/catalog.ts'
import { faultTests } from '../src/checker/sweep/under-faults.ts'
import { furtherFaults, selectFaults } from '../src/runners/command/select-faults.ts'

const all = { only: [], runsAll: true }
const faultsOf = options => faultTests(['a', options, () => {}], {}, String).map(each => each.fault)

test('--all-faults leaves out only three input faults and the exceptions of the spec', () => {
  const selected = faultsOf(selectFaults({ except: ['aborted-input', 'tombstone'] }, all))
  const omitted = allFaults().flatMap(({ name }) => (selected.includes(name) ? [] : name))
  expect(omitted.sort()).toEqual([
    'aborted-input',
    'compressed-input',
    'duplicate-input',
    'oversized-record',
    'tombstone',
  ])
})

test('--all-faults names a default fault only if the spec selects it', () => {
  expect(selectFaults({}, all).include).toContain('aborted-input')
  expect(faultsOf(selectFaults({ faults: ['eviction'] }, all))).not.toContain('aborted-input')
})

test('the suggested faults are exactly those that --all-faults adds', () => {
  const options = { include: ['large-record'], except: ['tombstone'] } as const
  const usual = faultsOf(selectFaults(options, { ...all, runsAll: false }))
  const added = faultsOf(selectFaults(options, all)).filter(name => !usual.includes(name))
  expect(added).toContain('malformed-input')
  expect(furtherFaults(options)).toEqual(added)
})
