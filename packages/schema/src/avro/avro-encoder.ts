/** Encodes JSON, in the form that avro-decoder.ts produces, as binary Avro. */
import { formatBytes } from '@trimaran/common/format'
import { SchemaError } from '../format.ts'
import { JsonNumber, type JsonObject, type JsonValue, parseJson } from '../json-text.ts'
import { outputBytesMax, StepBudget, valueDepthMax } from './avro-limits.ts'
import { describeList, describePath, describeValue, type Path, rootPath } from './avro-messages.ts'
import {
  bytesFromCharacters,
  bytesFromJson,
  describeInput,
  floatFromJson,
  integerFromJson,
} from './avro-scalars.ts'
import {
  type AvroType,
  branchName,
  isNamed,
  type RecordType,
  type UnionType,
} from './avro-types.ts'

/**
 * Limits the encoding work. JSON of 2 MB has at most a million values, and each may be tried on a
 * few union branches.
 */
const stepsMax = 4_000_000
/**
 * Text counts toward the step limit by its length, because trying several union branches can
 * convert the same long string many times.
 */
const charactersPerStep = 32
/** Below this, the zigzag encoding of an integer is exact as a double, which is much faster. */
const doubleMagnitudeMax = 2 ** 52

/**
 * The order in which union branches are tried. Types that represent a value exactly come first, and
 * `string` precedes `fixed` and `bytes`, which would read the text as base64.
 */
const branchPreference: readonly AvroType['kind'][] = [
  'null',
  'boolean',
  'int',
  'long',
  'enum',
  'string',
  'fixed',
  'bytes',
  'double',
  'float',
  'array',
  'record',
  'map',
]

interface Position extends Path {
  readonly depth: number
  /**
   * True inside a field's default value. There, Avro writes bytes as one character per byte instead
   * of base64, and a union takes the first branch that matches, in declaration order.
   */
  readonly isDefault: boolean
  /**
   * True if the input has the JSON encoding of Avro's specification. A string then has one
   * character per byte, whatever its logical type, and an object names a union's branch.
   */
  readonly isAvroJson: boolean
}

/** Returned instead of thrown, because mismatches are routine while a union branch is chosen. */
interface Mismatch {
  readonly position: Position
  readonly describe: () => string
}

function rootPosition(type: AvroType, depth: number, isAvroJson = false): Position {
  const { parent, segment } = rootPath(type)
  return { parent, segment, isDefault: false, isAvroJson, depth }
}

const descend = (parent: Position, segment: string, isDefault = parent.isDefault): Position => ({
  parent,
  segment,
  isDefault,
  isAvroJson: parent.isAvroJson,
  depth: parent.depth + 1,
})

function describeExpected(type: AvroType, isAvroJson: boolean): string {
  if (type.kind === 'enum') return `one of ${describeList(type.symbols, describeValue)}`
  if (type.kind !== 'union') return describeInput(type, isAvroJson)
  const describeBranch = (branch: AvroType): string =>
    branch.kind === 'union' ? 'a union' : describeExpected(branch, isAvroJson)
  return `a value of the union [${describeList(type.branches, describeBranch)}]`
}

const wrongValue = (type: AvroType, value: JsonValue, position: Position): Mismatch => ({
  position,
  describe: () =>
    position.isDefault
      ? `is missing, and its default (${describeValue(value)}) is invalid`
      : `must be ${describeExpected(type, position.isAvroJson)}, but is ${describeValue(value)}`,
})

/** Like Confluent's serializers, writes a top-level `bytes` value without a length prefix. */
export function encodeAvro(type: AvroType, json: string, isAvroJson = false): Buffer {
  const value = parseJson(json, { depthMax: valueDepthMax + 1 })
  const writer = new AvroWriter()
  const mismatch = writer.value(type, value, rootPosition(type, 0, isAvroJson))
  if (mismatch === null) return writer.end()
  const { position, describe } = mismatch
  throw new SchemaError(
    `${position.parent === null ? 'the value' : `field ${describePath(position)}`} ${describe()}`,
  )
}

/** Returns the branch that the encoder selects for a plain scalar, if any. */
export const scalarBranchOf = (type: UnionType, json: string): AvroType | undefined => {
  const [writer, value] = [new AvroWriter(), parseJson(json)]
  const position = rootPosition(type, 1)
  return preferredBranches(type).find(
    ([, each]) => writer.value(each, value, position) === null,
  )?.[1]
}

const preferredByUnion = new WeakMap<UnionType, [number, AvroType][]>()

function preferredBranches(type: UnionType): readonly [number, AvroType][] {
  const cached = preferredByUnion.get(type)
  if (cached !== undefined) return cached
  const rank = (branch: AvroType): number => branchPreference.indexOf(branch.kind)
  // Try records with fewer fields first, since they need the fewest defaults.
  const size = (branch: AvroType): number => (branch.kind === 'record' ? branch.fields.length : 0)
  const branches = [...type.branches.entries()].sort(
    ([, a], [, b]) => rank(a) - rank(b) || size(a) - size(b),
  )
  preferredByUnion.set(type, branches)
  return branches
}

class AvroWriter {
  readonly #budget = new StepBudget(stepsMax, 'encoding the value')
  // Every byte up to `#length` is written before it is returned.
  #bytes = Buffer.allocUnsafe(256)
  #length = 0

  end(): Buffer {
    return this.#bytes.subarray(0, this.#length)
  }

  value(type: AvroType, value: JsonValue, position: Position): Mismatch | null {
    this.#budget.spend()
    if (position.depth > valueDepthMax)
      throw new SchemaError(`it is nested more than ${valueDepthMax} deep`)
    if (type.kind === 'union') return this.#union(type, value, position)
    if (type.kind === 'record' && value instanceof Map) return this.#record(type, value, position)
    if (type.kind === 'map' && value instanceof Map) return this.#block(type.items, value, position)
    if (type.kind === 'array' && Array.isArray(value))
      return this.#block(type.items, value, position)
    return this.#scalar(type, value, position) ? null : wrongValue(type, value, position)
  }

  /** Returns whether the value matched the type and was written. */
  #scalar(type: AvroType, value: JsonValue, { isDefault, isAvroJson, depth }: Position): boolean {
    const text = value instanceof JsonNumber ? value.text : value
    if (typeof text === 'string') this.#budget.spend(text.length / charactersPerStep)
    switch (type.kind) {
      case 'null':
        return value === null
      case 'boolean':
        if (typeof value !== 'boolean') return false
        this.#byte(Number(value))
        return true
      case 'int':
      case 'long': {
        const integer = isDefault && typeof value === 'string' ? null : integerFromJson(value, type)
        if (integer === null) return false
        this.#long(integer)
        return true
      }
      case 'float':
      case 'double': {
        const number = floatFromJson(value, type)
        if (number === null) return false
        const offset = this.#reserve(type.kind === 'float' ? 4 : 8)
        if (type.kind === 'float') this.#bytes.writeFloatLE(number, offset)
        else this.#bytes.writeDoubleLE(number, offset)
        return true
      }
      case 'string':
        if (typeof value !== 'string') return false
        this.#string(value)
        return true
      case 'bytes':
      case 'fixed': {
        const hasCharacters = isDefault || (isAvroJson && typeof value === 'string')
        const bytes = hasCharacters ? bytesFromCharacters(value) : bytesFromJson(value, type)
        if (bytes === null || (type.kind === 'fixed' && bytes.length !== type.size)) return false
        if (type.kind === 'bytes' && depth > 0) this.#long(bytes.length)
        const offset = this.#reserve(bytes.length)
        this.#bytes.set(bytes, offset)
        return true
      }
      case 'enum': {
        const index = typeof value === 'string' ? type.indexes.get(value) : undefined
        if (index === undefined) return false
        this.#long(index)
        return true
      }
      case 'record':
      case 'array':
      case 'map':
      case 'union':
        return false
    }
  }

  #record(type: RecordType, value: JsonObject, position: Position): Mismatch | null {
    // Reject unknown fields. Otherwise a misspelled field would silently get its default.
    for (const key of position.isDefault ? [] : value.keys()) {
      this.#budget.spend()
      if (type.fieldsByName.has(key)) continue
      return {
        position: descend(position, `.${key}`),
        describe: () =>
          `is not in the schema, which has [${describeList(type.fields, field => field.name)}]`,
      }
    }
    for (const field of type.fields) {
      const isMissing = !value.has(field.name)
      const item = isMissing ? field.default : value.get(field.name)
      const inner = descend(position, `.${field.name}`, position.isDefault || isMissing)
      if (item === undefined)
        return { position: inner, describe: () => 'is missing and has no default' }
      const mismatch = this.value(field.type, item, inner)
      if (mismatch !== null) return mismatch
    }
    return null
  }

  #block(type: AvroType, items: JsonValue[] | JsonObject, position: Position): Mismatch | null {
    const count = Array.isArray(items) ? items.length : items.size
    if (count > 0) this.#long(count)
    for (const [key, item] of items.entries()) {
      if (typeof key === 'string') this.#string(key)
      const mismatch = this.value(type, item, descend(position, `[${key}]`))
      if (mismatch !== null) return mismatch
    }
    this.#long(0)
    return null
  }

  /**
   * Accepts both a plain value and Avro's JSON encoding of a union, such as `{"string": "a"}`. The
   * plain value is tried first, so that decoder output is never mistaken for the wrapped form.
   * A map or record can match the wrapped form too, so `{"@string": "a"}` precedes both.
   * With `isAvroJson`, the wrapped form is tried first.
   */
  #union(type: UnionType, value: JsonValue, position: Position): Mismatch | null {
    const start = this.#length
    const { parent, segment, isDefault, isAvroJson, depth } = position
    const inner = { parent, segment, isDefault, isAvroJson, depth: depth + 1 }
    const attempt = (index: number, branch: AvroType, item: JsonValue): Mismatch | null => {
      this.#length = start
      this.#long(index)
      return this.value(branch, item, inner)
    }
    const explicit = position.isDefault ? null : unwrap(type, value, '@')
    if (explicit !== null) return attempt(...explicit)
    const named = isAvroJson && !isDefault ? unwrap(type, value) : null
    const namedMismatch = named && attempt(...named)
    if (named !== null && namedMismatch === null) return null
    // The branch that took the most steps to fail is probably the intended one.
    let closest = { mismatch: wrongValue(type, value, position), steps: 0 }
    for (const [index, branch] of position.isDefault
      ? type.branches.entries()
      : preferredBranches(type)) {
      const stepsBefore = this.#budget.spent
      const mismatch = attempt(index, branch, value)
      if (mismatch === null) return null
      const steps = this.#budget.spent - stepsBefore
      if (mismatch.position !== inner && steps > closest.steps) closest = { mismatch, steps }
    }
    if (namedMismatch !== null) return namedMismatch
    const wrapped = position.isDefault ? null : unwrap(type, value)
    return wrapped === null ? closest.mismatch : attempt(...wrapped)
  }

  #string(text: string): void {
    const size = Buffer.byteLength(text)
    this.#long(size)
    const offset = this.#reserve(size)
    this.#bytes.write(text, offset)
  }

  #long(value: bigint | number): void {
    let rest = Number(value)
    if (Math.abs(rest) < doubleMagnitudeMax) rest = rest < 0 ? -2 * rest - 1 : 2 * rest
    else {
      const zigzag = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n)
      // The 50 bits that remain after two bytes fit in a double.
      this.#byte(Number(zigzag & 0x7fn) | 0x80)
      this.#byte(Number((zigzag >> 7n) & 0x7fn) | 0x80)
      rest = Number(zigzag >> 14n)
    }
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) this.#byte((rest & 0x7f) | 0x80)
    this.#byte(rest)
  }

  #byte(byte: number): void {
    const offset = this.#reserve(1)
    this.#bytes[offset] = byte
  }

  /**
   * Reserves `size` bytes and returns their offset. It may replace `#bytes`, so call it before
   * reading that field.
   */
  #reserve(size: number): number {
    this.#budget.spend(size / charactersPerStep)
    const offset = this.#length
    this.#length += size
    if (this.#length > outputBytesMax)
      throw new SchemaError(`it encodes to more than ${formatBytes(outputBytesMax)}`)
    if (this.#length > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * this.#length)
    return offset
  }
}

/** Avro's JSON encoding names the branch, as in `{"string": "a"}`. The namespace is optional. */
function unwrap(
  { branches }: UnionType,
  value: JsonValue,
  prefix = '',
): [index: number, branch: AvroType, item: JsonValue] | null {
  const [entry] = value instanceof Map && value.size === 1 ? value : []
  if (entry === undefined || !entry[0].startsWith(prefix)) return null
  const [name, item] = [entry[0].slice(prefix.length), entry[1]]
  const branch =
    branches.find(each => branchName(each) === name) ??
    branches.find(each => isNamed(each) && each.name === name)
  return branch === undefined ? null : [branches.indexOf(branch), branch, item]
}
