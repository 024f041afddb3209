/** Extends a spec's input with further records that are as valid as its own. */
import { ClusterError, must } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import type { NewRecord } from '../../cluster/records/record.ts'
import { fingerprint, isStruct } from '../../cluster/records/fingerprint.ts'
import { copyInput, hasFinalValues, idField } from './copy-input.ts'
import { isDerived, sizeOf } from './input-scenario.ts'
import type { Input, Spec, Template } from '../spec/spec-types.ts'

const addedRecordsMax = 5000
/** Keeps effects that contain their records well below the limit of a command's output. */
const addedBytesMax = 2_000_000
/** Consecutive copies of a record make a repeated key adjacent. */
const runLength = 4
/** Matches 7 and order-1-7, but not a date or a UUID. */
const numberedId = /^(|[a-z]+(?:[-_][a-z]+)*(?:[-_]\d{1,3})*[-_]?)([1-9]\d{0,8})$/i

/** Records that differ only in a numbered ID show that it may take further numbers. */
function templatesByField(records: readonly NewRecord[], name: string): Map<NewRecord, Template> {
  const numbered = records.flatMap(record => {
    if (!isStruct(record.value)) return []
    const { value } = record
    const id = value[name]
    if (typeof id !== 'string' && typeof id !== 'number') return []
    const [, prefix, digits] = numberedId.exec(String(id)) ?? []
    const withId = (to: unknown): NewRecord => ({ ...record, value: { ...value, [name]: to } })
    const renumber: Template = n => withId(typeof id === 'number' ? n : `${prefix}${n}`)
    return digits === undefined ? [] : [{ record, n: Number(digits), renumber, rest: withId(null) }]
  })
  const highest = numbered.reduce((most, { n }) => Math.max(most, n), 0)
  return new Map(
    [...Map.groupBy(numbered, ({ rest }) => fingerprint(rest)).values()]
      .filter(({ length }) => length > 1)
      .flat()
      .map(({ record, renumber }) => [record, n => renumber(highest + n - records.length)]),
  )
}

function extend(spec: Spec, input: Input, templates: Input['templates']): Spec | string {
  const entries = [...templates]
  const originals = new Map<NewRecord, NewRecord>()
  for (let at = 0, bytes = 0; at < addedRecordsMax && bytes < addedBytesMax; at++) {
    const [original, template] = must(
      entries[Math.floor(at / runLength) % entries.length],
      'no template',
    )
    const record = template(input.records.length + at + 1)
    originals.set(record, original)
    bytes += sizeOf(record)
  }
  const inputs = [{ ...input, records: [...input.records, ...originals.keys()] }]
  const expectations = spec.expectationsFor(inputs)
  const isRoutedAlike = expectations.every(({ items }) => {
    const selected = new Set(items.map(({ source }) => source))
    return [...originals].every(([copy, original]) => selected.has(copy) === selected.has(original))
  })
  return isRoutedAlike ? { ...spec, inputs, expectations } : 'where selects by a numbered field'
}

function addRecords(spec: Spec, input: Input): Spec | string {
  const { records } = input
  const others = spec.expectations.filter(each => !hasFinalValues(each))
  if (!isDerived({ ...spec, expectations: others })) return 'the spec lists its output'
  if (others.length < spec.expectations.length) {
    const bytes = records.reduce((sum, each) => sum + sizeOf(each), 0)
    const count = Math.ceil(Math.min(addedRecordsMax / records.length, addedBytesMax / bytes))
    return copyInput(spec, input, count)
  }
  const { value } = records[0] ?? {}
  const templates =
    input.templates.size > 0
      ? input.templates
      : Object.keys(isStruct(value) ? value : {})
          .filter(name => idField.test(name))
          .map(name => templatesByField(records, name))
          .find(({ size }) => size > 0)
  return templates === undefined ? 'no input record has a count' : extend(spec, input, templates)
}

/** Returns the extended spec, or the reason why there is none. */
export function multiplyInput(spec: Spec): Spec | string {
  const [input, other] = spec.inputs
  // Further records could refer to records that another input lacks.
  if (input === undefined || other !== undefined) return 'it needs exactly one input'
  try {
    return addRecords(spec, input)
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ClusterError)) throw error
    return `further records would be invalid (${error.message})`
  }
}
