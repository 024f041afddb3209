/** Validates the default values of fields. */
import { SchemaError } from '../format.ts'
import { JsonNumber, type JsonValue } from '../json-text.ts'
import { StepBudget, valueDepthMax } from './avro-limits.ts'
import { describeType, describeValue } from './avro-messages.ts'
import { isNonFiniteName, parseInteger } from './avro-scalars.ts'
import type { AvroType, Field, NamedType } from './avro-types.ts'

/**
 * Limits the validation work. A schema of 1 MB has at most 500,000 values, and each may be tried on
 * a few union branches.
 */
const stepsMax = 2_000_000

const isFloatingPoint = ({ kind }: AvroType): boolean => kind === 'float' || kind === 'double'

/** Apache Avro converts a quoted default of a floating-point field to a number. */
export function readDefault(type: AvroType, value: JsonValue | undefined): JsonValue | undefined {
  if (typeof value !== 'string' || !isFloatingPoint(type)) return value
  const number = /^[\d.eE+-]+$/.test(value) ? Number(value) : NaN
  if (!Number.isFinite(number)) return value
  return new JsonNumber(Object.is(number, -0) ? '-0.0' : number.toExponential())
}

export function validateDefaults(types: Iterable<NamedType>): void {
  const validator = new DefaultValidator()
  for (const type of types) {
    if (type.kind !== 'record') continue
    for (const field of type.fields) {
      if (field.default === undefined || validator.hasValidDefault(field, 0)) continue
      const fix = field.default === null ? 'use a union with "null"' : 'change the type'
      throw new SchemaError(
        `the default of field ${type.name}.${field.name} (${describeValue(field.default)}) ` +
          `is not a valid ${describeType(field.type)}; change the default or ${fix}`,
      )
    }
  }
}

class DefaultValidator {
  readonly #budget = new StepBudget(stepsMax, 'validating its defaults')
  /**
   * Memoizes the result for each field. A record's default falls back to the defaults of its
   * fields, so the same field could otherwise be validated exponentially many times.
   */
  readonly #results = new Map<Field, boolean>()

  hasValidDefault(field: Field, depth: number): boolean {
    if (field.default === undefined) return false
    if (isFloatingPoint(field.type) && isNonFiniteName(field.default)) return true
    const cached = this.#results.get(field)
    if (cached !== undefined) return cached
    // Mark the field invalid while it is being checked, so that a default that depends on itself is
    // rejected.
    this.#results.set(field, false)
    const isValid = this.#matches(field.type, field.default, depth)
    this.#results.set(field, isValid)
    return isValid
  }

  #matches(type: AvroType, value: JsonValue, depth: number): boolean {
    this.#budget.spend()
    if (depth > valueDepthMax)
      throw new SchemaError(`a default is nested more than ${valueDepthMax} deep`)
    switch (type.kind) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean'
      case 'int':
      case 'long':
        return value instanceof JsonNumber && parseInteger(value.text, type.kind) !== null
      case 'float':
      case 'double':
        return value instanceof JsonNumber
      // Apache Avro does not check that an enum default is a symbol, or that a fixed default has
      // the right size, and existing schemas depend on that.
      case 'enum':
      case 'fixed':
      case 'string':
      case 'bytes':
        return typeof value === 'string'
      case 'array':
        return (
          Array.isArray(value) && value.every(item => this.#matches(type.items, item, depth + 1))
        )
      case 'map':
        if (!(value instanceof Map)) return false
        for (const item of value.values())
          if (!this.#matches(type.items, item, depth + 1)) return false
        return true
      case 'union':
        return type.branches.some(branch => this.#matches(branch, value, depth + 1))
      case 'record':
        if (!(value instanceof Map)) return false
        return type.fields.every(field => {
          this.#budget.spend()
          const given = value.get(field.name)
          return given === undefined
            ? this.hasValidDefault(field, depth + 1)
            : this.#matches(field.type, given, depth + 1)
        })
    }
  }
}
