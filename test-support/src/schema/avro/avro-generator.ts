/**
 * Generates valid Avro schemas. Each choice is a hash of the seed and its position in the schema.
 * A few choices also depend on the version, so two versions of a seed differ by small edits.
 */
import { hash } from 'node:crypto'

/** A string that starts with `#` becomes a number with exactly that spelling. */
const defaults = {
  null: [null],
  boolean: [true, false],
  int: [0, '#-0', -2147483648],
  long: [7, '#9223372036854775807'],
  float: [1, '#1.50', '#1e7'],
  double: ['#-0.0', '#0.00099', '#12345678.9', '#1E+2', '#5e-324'],
  bytes: ['', '\u00ff\u001f'],
  string: ['', 'é😀"\\u001f\n/'],
}
const attributes = [{}, {}, { z: '#1.10', a: { y: null, b: ['#1e-3'] } }, { logicalType: 'date' }]
const kinds = ['record', 'union', 'array', 'map', 'enum', 'fixed', 'reference', 'primitive']

interface Generated {
  readonly schema: unknown
  /** Unique among the branches of a union. */
  readonly branch: string
  /** A valid default, if one is known. */
  readonly value?: unknown
}

export function generateSchema(seed: number, version = 0): string {
  const { schema } = new SchemaGenerator(seed, version).type('', '', 0)
  return JSON.stringify(schema).replaceAll(/"#([^"]+)"/g, '$1')
}

class SchemaGenerator {
  readonly #seed: number
  readonly #version: number
  readonly #defined: string[] = []

  constructor(seed: number, version: number) {
    this.#seed = seed
    this.#version = version
  }

  #pick<T>(position: string, choices: readonly T[]): T {
    const bytes = hash('sha1', `${this.#seed} ${position}`, 'buffer')
    const isEdited = bytes[0] < 9
    return choices[bytes[1 + (isEdited ? this.#version : 0)] % choices.length]
  }

  type(at: string, namespace: string, depth: number): Generated {
    const nested = depth < 4 ? [...kinds, 'record', 'union', 'primitive'] : kinds.slice(4)
    const kind = this.#pick(`${at} kind`, depth === 0 ? ['record', 'record', 'union'] : nested)
    const extra = this.#pick(`${at} attributes`, attributes)
    if (kind === 'union') return this.#union(at, namespace, depth)
    if (kind === 'array' || kind === 'map') {
      const { schema } = this.type(`${at}/items`, namespace, depth + 1)
      const [key, value] = kind === 'map' ? ['values', {}] : ['items', []]
      return { schema: { ...extra, [key]: schema, type: kind }, branch: kind, value }
    }
    if (kind === 'reference' && this.#defined.length > 0)
      return this.#reference(this.#pick(`${at} target`, this.#defined), namespace)
    if (kind === 'record' || kind === 'enum' || kind === 'fixed')
      return this.#named(kind, at, namespace, depth)
    const type = this.#pick(`${at} primitive`, Object.keys(defaults))
    const schema = this.#pick(`${at} spelling`, [type, { ...extra, type, doc: 'dropped' }])
    return { schema, branch: type, value: this.#pick(`${at} value`, defaults[type]) }
  }

  #reference(name: string, namespace: string): Generated {
    // The specification has no way to refer to the null namespace from another one.
    const target = namespace !== '' && !name.includes('.') ? 'null' : name
    return { schema: target, branch: target }
  }

  #union(at: string, namespace: string, depth: number): Generated {
    const branches: Generated[] = []
    for (let index = 0; index < 4; index++) {
      if (this.#pick(`${at} omit ${index}`, [true, false, false])) continue
      const definedBefore = this.#defined.length
      const next = this.type(`${at}/${index}`, namespace, depth + 1)
      if (next.branch === 'union' || branches.some(each => each.branch === next.branch))
        this.#defined.length = definedBefore
      else branches.push(next)
    }
    return {
      schema: branches.map(each => each.schema),
      branch: 'union',
      // Apache Avro throws if it tries a default on a record that it is still parsing.
      value: branches.every(each => each.value !== undefined) ? branches.at(-1)?.value : undefined,
    }
  }

  #named(type: string, at: string, outer: string, depth: number): Generated {
    const name = this.#pick(`${at} name`, ['A', 'B', 'C', 'D'])
    const namespace = this.#pick(`${at} namespace`, [outer, outer, '', 'x', 'y.z'])
    const branch = namespace === '' ? name : `${namespace}.${name}`
    if (this.#defined.includes(branch)) return this.#reference(branch, outer)
    this.#defined.push(branch)
    const common = {
      aliases: this.#pick(`${at} aliases`, [undefined, [], ['D', 'A', 'B'], ['x.B', 'y.z.C', 'C']]),
      ...this.#pick(`${at} attributes`, attributes),
      doc: this.#pick(`${at} doc`, [undefined, null, '', 'text']),
      namespace,
      name: this.#pick(`${at} spelling`, [name, branch]),
      type,
    }
    if (type === 'fixed') {
      const size = this.#pick(`${at} size`, [1, 2])
      return { schema: { size, ...common }, branch, value: 'x'.repeat(size) }
    }
    if (type === 'enum') {
      const symbols = this.#pick(`${at} symbols`, [['P'], ['Q', 'P'], ['P', 'R'], ['P', 'Q', 'R']])
      const fallback = this.#pick(`${at} fallback`, [undefined, 'P'])
      return { schema: { default: fallback, symbols, ...common }, branch, value: 'P' }
    }
    const fields = [0, 1, 2, 3]
      .filter(index => this.#pick(`${at} keep ${index}`, [true, true, false]))
      .map(index => this.#field(`${at}/${index}`, index, namespace, depth + 1))
    const value = fields.every(each => each.default !== undefined) ? {} : undefined
    return { schema: { fields, ...common }, branch, value }
  }

  #field(at: string, index: number, namespace: string, depth: number) {
    const { schema, value } = this.type(at, namespace, depth)
    const names = [`f${index}`, `g${index}`]
    const name = this.#pick(`${at} field`, names)
    return {
      ...this.#pick(`${at} field attributes`, attributes),
      aliases: this.#pick(`${at} field aliases`, [undefined, names.filter(each => each !== name)]),
      order: this.#pick(`${at} order`, [undefined, 'ascending', 'DESCENDING', 'ignore']),
      default: this.#pick(`${at} default`, [undefined, value, value]),
      doc: this.#pick(`${at} field doc`, [undefined, 'text']),
      type: schema,
      name,
    }
  }
}
