/**
 * Validates a value against a JSON Schema. Existing libraries are unsuitable: they generate code or
 * match patterns with a backtracking regex engine, which is unsafe for untrusted schemas, and they
 * round 64-bit numbers. `format` is not validated, which every draft allows.
 */
import { SchemaError } from '../format.ts'
import { JsonNumber, type JsonObject, type JsonValue } from '../json-text.ts'
import { Budget, stepCosts } from './budget.ts'
import { boundKeywords, isLowerBound } from './keywords.ts'
import { type Reference, type Resource, type SchemaNode, countMembers } from './schema-node.ts'
import {
  compareNumbers,
  excerpt,
  isInteger,
  isMultipleOf,
  propertySegment,
  typeOf,
} from './values.ts'

/**
 * Limits recursion to what fits in the default stack. This allows five nested subschemas for each
 * of a value's 100 levels.
 */
const evaluationDepthMax = 500

/** Ranks violations at the same depth, to choose the alternative that a message describes. */
const causeRelevance = { constant: 0, type: 0.1, other: 0.2 } as const

type Key = string | number

interface Violation {
  /** The path of the invalid value, from the innermost key to the outermost. */
  readonly keys: Key[]
  /** Builds the message lazily, because most violations only rule out an alternative. */
  readonly describe: () => string
  /**
   * Determines the relevance. A wrong type suggests that the value was meant for another
   * alternative, and a wrong constant suggests that even more strongly.
   */
  readonly cause: keyof typeof causeRelevance
}

/** The properties or items that a schema has covered, for the `unevaluated` keywords. */
type Evaluated = Set<Key>

const violation = (describe: () => string, cause: Violation['cause'] = 'other'): Violation => ({
  keys: [],
  describe,
  cause,
})

const relevanceOf = ({ keys, cause }: Violation): number => keys.length + causeRelevance[cause]

export function validate(schema: SchemaNode, value: JsonValue): void {
  const found = new Validator().check(schema, value)
  if (found === null) return
  const segments = found.keys.map(key =>
    typeof key === 'string' ? propertySegment(key) : `[${key}]`,
  )
  const subject = segments.length === 0 ? 'the value' : `$${segments.toReversed().join('')}`
  throw new SchemaError(`${subject} ${found.describe()}`)
}

class Validator {
  readonly #budget = new Budget('validating the value')
  /** The resources with dynamic anchors that evaluation has entered, outermost first. */
  readonly #dynamicScope: Resource[] = []
  #depth = 0

  /** If the value is valid, adds the keys that the schema evaluated to `outer`. */
  check(schema: SchemaNode, value: JsonValue, outer?: Evaluated): Violation | null {
    if (++this.#depth > evaluationDepthMax)
      throw new SchemaError(
        `validating the value needs more than ${evaluationDepthMax} nested subschemas`,
      )
    const scopeLength = this.#dynamicScope.length
    const node = this.#enter(schema)
    const evaluated: Evaluated = new Set()
    const found =
      this.#checkType(node, value) ??
      this.#checkConstants(node, value) ??
      this.#checkBounds(node, value) ??
      this.#checkConjuncts(node, value, evaluated) ??
      this.#checkAlternatives('anyOf', node, value, evaluated) ??
      this.#checkAlternatives('oneOf', node, value, evaluated) ??
      this.#checkContent(node, value, evaluated)
    this.#budget.spend(evaluated.size)
    if (found === null && outer !== undefined) for (const key of evaluated) outer.add(key)
    this.#dynamicScope.length = scopeLength
    this.#depth--
    return found
  }

  /** Follows aliases in a loop, so that a long chain needs no stack. */
  #enter(schema: SchemaNode): SchemaNode {
    for (let node = schema; ;) {
      this.#budget.spend(stepCosts.visit)
      if (node.resource.dynamicAnchors.size > 0) this.#dynamicScope.push(node.resource)
      const [reference] = node.references
      if (!node.isAlias || reference === undefined) return node
      node = this.#targetOf(reference)
    }
  }

  #targetOf({ uri, target, dynamicAnchor }: Reference): SchemaNode {
    if (target === null)
      throw new SchemaError(`the schema's $ref ${excerpt(uri)} cannot be resolved`)
    if (dynamicAnchor === null) return target
    this.#budget.spend(this.#dynamicScope.length)
    const outermost = this.#dynamicScope.find(scope => scope.dynamicAnchors.has(dynamicAnchor))
    return outermost?.dynamicAnchors.get(dynamicAnchor) ?? target
  }

  #checkType(node: SchemaNode, value: JsonValue): Violation | null {
    if (node.json === false) return violation(() => 'is not allowed by the schema')
    const types = node.strings('type')
    this.#budget.spend(types.length + (value instanceof JsonNumber ? value.text.length : 0))
    if (types.length === 0 || types.includes(typeOf(value))) return null
    if (value instanceof JsonNumber && types.includes('integer') && isInteger(value)) return null
    return violation(
      () => `must be of type ${types.join(' or ')}, but is ${excerpt(value)}`,
      'type',
    )
  }

  #checkConstants(node: SchemaNode, value: JsonValue): Violation | null {
    const constant = node.keywords.get('const')
    if (constant !== undefined && this.#budget.keyOf(constant) !== this.#budget.keyOf(value))
      return violation(() => `must be ${excerpt(constant)}, but is ${excerpt(value)}`, 'constant')
    const allowed = node.allowedValues('enum')
    if (allowed === undefined) return null
    if (this.#budget.keysOf(allowed).has(this.#budget.keyOf(value))) return null
    return violation(
      () => `must be one of ${excerpt([...allowed])}, but is ${excerpt(value)}`,
      allowed.length === 1 ? 'constant' : 'other',
    )
  }

  #checkBounds(node: SchemaNode, value: JsonValue): Violation | null {
    for (const keyword of boundKeywords[typeOf(value)] ?? []) {
      const bound = node.number(keyword)
      if (bound === undefined) continue
      this.#budget.spend(
        stepCosts.visit + bound.text.length + (typeof value === 'string' ? value.length : 0),
      )
      const actual = value instanceof JsonNumber ? value : new JsonNumber(String(sizeOf(value)))
      const isLower = isLowerBound(keyword)
      const draft4Flag = node.keywords.get(isLower ? 'exclusiveMinimum' : 'exclusiveMaximum')
      const isExclusive =
        keyword.startsWith('exclusive') || (actual === value && draft4Flag === true)
      const margin = compareNumbers(actual, bound) * (isLower ? 1 : -1)
      if (margin > 0 || (margin === 0 && !isExclusive)) continue
      const verb = actual === value ? 'is' : 'has a size of'
      return violation(
        () => `${verb} ${excerpt(actual)}, which violates "${keyword}": ${excerpt(bound)}`,
      )
    }
    return null
  }

  /** Checks the subschemas that must all hold for the value itself. */
  #checkConjuncts(node: SchemaNode, value: JsonValue, evaluated: Evaluated): Violation | null {
    const conjuncts = node.references.map(reference => this.#targetOf(reference))
    for (const conjunct of node.schemas('allOf') ?? []) conjuncts.push(conjunct)
    this.#budget.spend(conjuncts.length)
    const condition = node.schema('if')
    const branch =
      condition && node.schema(this.check(condition, value, evaluated) === null ? 'then' : 'else')
    if (branch !== undefined) conjuncts.push(branch)
    for (const conjunct of conjuncts) {
      const found = this.check(conjunct, value, evaluated)
      if (found !== null) return found
    }
    const excluded = node.schema('not')
    if (excluded === undefined || this.check(excluded, value) !== null) return null
    return violation(() => `must not match ${excerpt(excluded.json)}`)
  }

  #checkAlternatives(
    keyword: 'anyOf' | 'oneOf',
    node: SchemaNode,
    value: JsonValue,
    evaluated: Evaluated,
  ): Violation | null {
    let matches = 0
    let closest: Violation | null = null
    for (const alternative of node.schemas(keyword) ?? []) {
      const found = this.check(alternative, value, evaluated)
      if (found === null) matches++
      else if (closest === null || relevanceOf(found) > relevanceOf(closest)) closest = found
    }
    if (matches > 1 && keyword === 'oneOf')
      return violation(
        () => `must match exactly one alternative of "oneOf", but matches ${matches}`,
      )
    if (matches > 0 || closest === null) return null
    const { describe } = closest
    const note = ' (no other alternative matches either)'
    return { ...closest, describe: () => describe().replace(note, '') + note }
  }

  #checkContent(node: SchemaNode, value: JsonValue, evaluated: Evaluated): Violation | null {
    if (value instanceof Map)
      return (
        this.#checkDependencies(node, value, evaluated) ??
        this.#checkProperties(node, value, evaluated) ??
        checkRequired(node.strings('required'), value)
      )
    if (Array.isArray(value))
      return this.#checkContains(node, value, evaluated) ?? this.#checkItems(node, value, evaluated)
    const pattern = node.string('pattern')
    if (typeof value === 'string' && pattern !== undefined && !this.#budget.matches(pattern, value))
      return violation(() => `must match the pattern ${excerpt(pattern)}, but is ${excerpt(value)}`)
    const divisor = node.number('multipleOf')
    if (!(value instanceof JsonNumber) || divisor === undefined) return null
    this.#budget.spend(stepCosts.visit + divisor.text.length)
    if (isMultipleOf(value, divisor)) return null
    return violation(() => `must be a multiple of ${excerpt(divisor)}, but is ${excerpt(value)}`)
  }

  #checkDependencies(node: SchemaNode, object: JsonObject, evaluated: Evaluated): Violation | null {
    this.#budget.spend(
      stepCosts.visit +
        countMembers(node, ['required', 'dependencies', 'dependentRequired', 'dependentSchemas']),
    )
    for (const [name, schema] of node.dependentSchemas()) {
      const found = object.has(name) ? this.check(schema, object, evaluated) : null
      if (found !== null) return found
    }
    const active = node.dependentRequired().filter(([name]) => object.has(name))
    return checkRequired(
      active.flatMap(([, names]) => names),
      object,
    )
  }

  #checkProperties(node: SchemaNode, object: JsonObject, evaluated: Evaluated): Violation | null {
    this.#budget.spend(object.size)
    const names = node.schema('propertyNames')
    for (const [name, value] of object) {
      const invalid = names === undefined ? null : this.check(names, name)
      if (invalid !== null)
        return { ...violation(() => `has a name that ${invalid.describe()}`), keys: [name] }
      const declared = node.namedSchemas('properties').get(name)
      const schemas = declared === undefined ? [] : [declared]
      for (const [pattern, schema] of node.namedSchemas('patternProperties'))
        if (this.#budget.matches(pattern, name)) schemas.push(schema)
      const fallback =
        node.schema('additionalProperties') ??
        (evaluated.has(name) ? undefined : node.schema('unevaluatedProperties'))
      if (schemas.length === 0 && fallback !== undefined) schemas.push(fallback)
      for (const schema of schemas) {
        const found = this.check(schema, value)
        found?.keys.push(name)
        if (found !== null) return found
        evaluated.add(name)
      }
    }
    return null
  }

  #checkContains(node: SchemaNode, items: JsonValue[], evaluated: Evaluated): Violation | null {
    const schema = node.schema('contains')
    if (schema === undefined) return null
    let count = 0
    for (const [index, item] of items.entries()) {
      if (this.check(schema, item) !== null) continue
      count++
      if (node.resource.draft >= 2020) evaluated.add(index)
    }
    const min = Number(node.number('minContains')?.text ?? 1)
    const max = Number(node.number('maxContains')?.text ?? Infinity)
    if (min <= count && count <= max) return null
    const expected = count < min ? `at least ${min}` : `at most ${max}`
    return violation(() => `has ${count} items that match "contains", but must have ${expected}`)
  }

  #checkItems(node: SchemaNode, items: JsonValue[], evaluated: Evaluated): Violation | null {
    this.#budget.spend(items.length)
    const tuple = node.tuple()
    for (const [index, item] of items.entries()) {
      const schema =
        tuple[index] ??
        node.remainingItems() ??
        (evaluated.has(index) ? undefined : node.schema('unevaluatedItems'))
      if (schema === undefined) continue
      const found = this.check(schema, item)
      found?.keys.push(index)
      if (found !== null) return found
      evaluated.add(index)
    }
    if (node.keywords.get('uniqueItems') !== true) return null
    const distinct = new Set(items.map(item => this.#budget.keyOf(item)))
    return distinct.size === items.length ? null : violation(() => 'must not have duplicate items')
  }
}

function checkRequired(names: readonly string[], object: JsonObject): Violation | null {
  const missing = names.find(name => !object.has(name))
  return missing === undefined ? null : { ...violation(() => 'is required'), keys: [missing] }
}

/** The length of a string is measured in code points. */
function sizeOf(value: JsonValue): number {
  if (typeof value === 'string') return Array.from(value).length
  if (value instanceof Map) return value.size
  return Array.isArray(value) ? value.length : 0
}
