/**
 * Splits a schema into shapes, the units that the compatibility rules compare. The results of
 * Confluent's registry depend on this structure: a type list counts as `anyOf`, and a type with an
 * `enum` counts as `allOf` with two parts.
 */
import type { Budget } from './budget.ts'
import { boundKeywords } from './keywords.ts'
import type { SchemaNode } from './schema-node.ts'
import { excerpt } from './values.ts'

export interface Shape {
  /** A type name, a keyword such as `enum` or `oneOf`, `true`, `false`, or a dangling `$ref`. */
  readonly kind: string
  readonly node: SchemaNode
  /** The operands of `allOf`, `anyOf` or `oneOf`. Subschemas are split on first use. */
  readonly parts?: readonly (Shape | SchemaNode)[]
}

/** Without `type`, these keywords and the bounds imply the type that they apply to. */
const contentKeywords: Readonly<Record<string, readonly string[]>> = {
  object: [
    'properties',
    'required',
    'additionalProperties',
    'patternProperties',
    'propertyNames',
    'dependencies',
    'dependentRequired',
    'dependentSchemas',
    'unevaluatedProperties',
  ],
  array: ['items', 'prefixItems', 'additionalItems', 'uniqueItems', 'contains', 'unevaluatedItems'],
  number: ['multipleOf'],
  string: ['pattern'],
}

function typeShapes(node: SchemaNode): Shape[] {
  const parts = node.strings('type').map(kind => ({ kind, node }))
  if (Array.isArray(node.keywords.get('type'))) return [{ kind: 'anyOf', node, parts }]
  if (parts.length > 0) return parts
  const has = (keyword: string): boolean => node.keywords.has(keyword)
  return Object.entries(contentKeywords)
    .filter(([kind, keywords]) => keywords.concat(boundKeywords[kind] ?? []).some(has))
    .map(([kind]) => ({ kind, node }))
}

function splitIntoShape(node: SchemaNode): Shape | SchemaNode {
  if (node.json === false) return { kind: 'false', node }
  const parts: (Shape | SchemaNode)[] = node.references.map(
    ({ uri, target }) => target ?? { kind: `$ref ${excerpt(uri)}`, node },
  )
  if (!node.isAlias) {
    parts.push(...typeShapes(node))
    for (const kind of ['enum', 'const', 'not', 'if'])
      if (node.keywords.has(kind)) parts.push({ kind, node })
    for (const kind of ['allOf', 'anyOf', 'oneOf']) {
      const operands = node.schemas(kind)
      if (operands !== undefined) parts.push({ kind, node, parts: operands })
    }
  }
  return parts.length > 1 ? { kind: 'allOf', node, parts } : (parts[0] ?? { kind: 'true', node })
}

/** Gives each schema one shape, so that pairs can be remembered by identity. */
export class Shapes {
  readonly #budget: Budget
  readonly #shapes = new Map<SchemaNode, Shape>()
  readonly #parts = new Map<Shape, Map<string, Shape>>()

  constructor(budget: Budget) {
    this.#budget = budget
  }

  of(schema: Shape | SchemaNode): Shape {
    const chain = new Set<SchemaNode>()
    let current = schema
    while (!('kind' in current)) {
      const isCycle = chain.has(current)
      chain.add(current)
      current = isCycle
        ? { kind: 'true', node: current }
        : (this.#shapes.get(current) ?? splitIntoShape(current))
    }
    for (const node of chain) this.#shapes.set(node, current)
    return current
  }

  /**
   * Returns the distinct operands. They are keyed by their content, so that an unchanged operand
   * has the same key in the old and the new schema.
   */
  partsOf(shape: Shape): ReadonlyMap<string, Shape> {
    let parts = this.#parts.get(shape)
    if (parts === undefined) {
      parts = new Map((shape.parts ?? [shape]).map(part => [this.#keyOf(part), this.of(part)]))
      this.#parts.set(shape, parts)
    }
    this.#budget.spend(parts.size)
    return parts
  }

  #keyOf(part: Shape | SchemaNode): string {
    if (!('kind' in part)) return this.#budget.keyOf(part.json)
    // A schema can have both a type list and the `anyOf` keyword.
    return part.parts === part.node.schemas(part.kind) ? part.kind : 'type'
  }
}

export function describeShape({ kind, node, parts }: Shape): string {
  if (kind === 'true') return 'any value'
  if (kind === 'false') return 'no value'
  if (parts !== undefined && parts !== node.schemas(kind))
    return parts
      .slice(0, 10)
      .map(part => ('kind' in part ? describeShape(part) : '"$ref"'))
      .join(kind === 'allOf' ? ' with ' : ' or ')
  return node.keywords.has(kind) ? `"${kind}"` : kind
}
