import { JsonNumber, type JsonObject, type JsonValue } from '../json-text.ts'
import type { Draft } from './keywords.ts'

/** A document, or a subschema with its own `$id`. URI fragments are relative to it. */
export interface Resource {
  readonly uri: string
  readonly json: JsonObject | boolean
  readonly draft: Draft
  readonly parent: Resource | null
  /** Whether errors are tolerated, as for `SchemaSource.isRegistered`. */
  readonly isRegistered: boolean
  readonly anchors: Map<string, SchemaNode>
  /** `$recursiveAnchor` has the empty name. */
  readonly dynamicAnchors: Map<string, SchemaNode>
}

export interface Reference {
  readonly uri: string
  /** Null if a registered schema refers to a document that is not available. */
  readonly target: SchemaNode | null
  /** The anchor through which an outer resource can override the target. */
  readonly dynamicAnchor: string | null
}

export type Subschemas = SchemaNode | SchemaNode[] | Map<string, SchemaNode>

const noSchemas: ReadonlyMap<string, SchemaNode> = new Map()

const stringsOf = (value: JsonValue | undefined): string[] =>
  (Array.isArray(value) ? value : [value]).filter(item => typeof item === 'string')

/** A schema or subschema, with accessors that hide the differences between drafts. */
export class SchemaNode {
  readonly json: JsonObject | boolean
  readonly resource: Resource
  /** A JSON Pointer for messages. */
  readonly location: string
  /** Only the valid keywords of the schema's draft. */
  readonly keywords: JsonObject
  readonly subschemas: Record<string, Subschemas> = {}
  readonly references: Reference[] = []
  /** True if the schema has no effect besides its single reference. */
  isAlias = false

  constructor(
    json: JsonObject | boolean,
    keywords: JsonObject,
    resource: Resource,
    location: string,
  ) {
    this.json = json
    this.keywords = keywords
    this.resource = resource
    this.location = location
  }

  number(keyword: string): JsonNumber | undefined {
    const value = this.keywords.get(keyword)
    return value instanceof JsonNumber ? value : undefined
  }

  string(keyword: string): string | undefined {
    const value = this.keywords.get(keyword)
    return typeof value === 'string' ? value : undefined
  }

  strings(keyword: string): string[] {
    return stringsOf(this.keywords.get(keyword))
  }

  schema(keyword: string): SchemaNode | undefined {
    const value = this.subschemas[keyword]
    return value instanceof SchemaNode ? value : undefined
  }

  schemas(keyword: string): readonly SchemaNode[] | undefined {
    const value = this.subschemas[keyword]
    return Array.isArray(value) ? value : undefined
  }

  namedSchemas(keyword: string): ReadonlyMap<string, SchemaNode> {
    const value = this.subschemas[keyword]
    return value instanceof Map ? value : noSchemas
  }

  allowedValues(keyword: 'enum' | 'const'): readonly JsonValue[] | undefined {
    const value = this.keywords.get(keyword)
    if (value === undefined) return undefined
    return keyword === 'enum' && Array.isArray(value) ? value : [value]
  }

  /** The schemas of an array's first items. */
  tuple(): readonly SchemaNode[] {
    return this.schemas('prefixItems') ?? this.schemas('items') ?? []
  }

  /** The schema of the items after the tuple. */
  remainingItems(): SchemaNode | undefined {
    return this.schema(this.schemas('items') === undefined ? 'items' : 'additionalItems')
  }

  /** The properties that are required when a given property is present. */
  dependentRequired(): [name: string, required: string[]][] {
    return ['dependencies', 'dependentRequired'].flatMap(keyword => {
      const value = this.keywords.get(keyword)
      if (!(value instanceof Map)) return []
      return [...value].map(([name, names]): [string, string[]] => [name, stringsOf(names)])
    })
  }

  dependentSchemas(): [name: string, schema: SchemaNode][] {
    return [...this.namedSchemas('dependencies'), ...this.namedSchemas('dependentSchemas')]
  }
}

/** The number of members that a check of one schema may iterate over, for the step budget. */
export function countMembers(node: SchemaNode, keywords: readonly string[]): number {
  let width = 0
  for (const keyword of keywords) {
    const value = node.keywords.get(keyword)
    if (Array.isArray(value)) width += value.length
    else if (value instanceof Map)
      for (const member of value.values()) width += 1 + (Array.isArray(member) ? member.length : 0)
  }
  return width
}
