/** Typed access to a YAML or JSON document, with the position of every mistake. */
import * as yaml from 'yaml'
import { ClusterError } from '@trimaran/common'
import { formatNumber, UsageError } from '@trimaran/common/tool'
import { findClosestMatch } from '@trimaran/config/known-keys'
import { toDouble } from '../../cluster/records/exact-json.ts'

interface Source {
  readonly file: string
  readonly lines: yaml.LineCounter
  /** The offsets of the `security` section, in which any misplaced text may be a password. */
  readonly secret: readonly [start: number, end: number]
  readonly aliases: Map<unknown, yaml.Node | undefined>
  /** The values that were read so far. Nested aliases multiply them. */
  valueCount: number
  characterCount: number
}

/** Far more than real records need. It also ends an alias that contains itself. */
const depthMax = 100
/** Allows for 100,000 records with 20 fields each. */
const valuesMax = 2_000_000
/** Three nodes keep the records in memory. */
const charactersMax = 100_000_000
const jsonNumber = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
/** Common causes of a syntax error that the parser's message does not reveal. */
const syntaxHints = [
  [/\u00a0/, 'Replace the non-breaking space in this line.'],
  [/^\s*```/, 'Remove the Markdown code fence.'],
  [/(^|\s)\/\//, 'Comments start with #.'],
  [/\$\{/, 'Quote text that contains ${…}.'],
] as const

function mistake({ file, lines }: Source, offset: number, problem: string): UsageError {
  const { line, col } = lines.linePos(offset)
  return new UsageError(`${file}:${Math.max(line, 1)}:${Math.max(col, 1)}: ${problem}`)
}

function findSecurity({ contents }: yaml.Document): Source['secret'] {
  const keys = yaml.isMap(contents)
    ? contents.items.map(({ key }) => key).filter(yaml.isScalar)
    : []
  const at = keys.findIndex(({ value }) => value === 'security')
  return [keys[at]?.range?.[0] ?? Infinity, keys[at + 1]?.range?.[0] ?? Infinity]
}

const isSecretAt = ({ secret: [start, end] }: Source, offset: number): boolean =>
  offset >= start && offset < end

export function describeChoices(given: string, choices: readonly string[]): string {
  const closest = findClosestMatch(given, choices)
  const suggestion = closest === null ? '' : `Did you mean "${closest}"? `
  return `${suggestion}Valid choices: ${choices.join(', ')}.`
}

/** A value in the document. Each accessor throws a `UsageError` if the value has another type. */
export class SpecNode {
  /** The key of this value, or of the list that contains it. */
  readonly name: string
  readonly #source: Source
  readonly #node: unknown
  readonly #offset: number
  readonly #depth: number

  static parse(file: string, text: string): SpecNode {
    const lines = new yaml.LineCounter()
    const normalized = text.replaceAll(/\r\n?/g, '\n')
    // The failsafe schema keeps scalars as text. The others turn 007 into 7, and round long IDs.
    const document = yaml.parseDocument(normalized, {
      schema: 'failsafe',
      resolveKnownTags: false,
      lineCounter: lines,
      prettyErrors: false,
    })
    const source: Source = {
      file,
      lines,
      secret: findSecurity(document),
      aliases: new Map(),
      valueCount: 0,
      characterCount: 0,
    }
    for (const { code, pos, message } of [...document.errors, ...document.warnings]) {
      const detail = isSecretAt(source, pos[0]) ? `${code}. Quote a password with symbols` : message
      const problem = code === 'MULTIPLE_DOCS' ? 'A spec must be a single document' : detail
      const line = normalized.split('\n')[lines.linePos(pos[0]).line - 1] ?? ''
      const hint = syntaxHints.find(([pattern]) => pattern.test(line))?.[1] ?? ''
      throw mistake(source, pos[0], `invalid YAML or JSON: ${problem}. ${hint}`.trim())
    }
    // `Alias.resolve` would search the whole document for each alias.
    const anchors = new Map<string, yaml.Node>()
    yaml.visit(document, {
      Node: (_, node) => {
        if (yaml.isAlias(node)) source.aliases.set(node, anchors.get(node.source))
        else if (node.anchor !== undefined) anchors.set(node.anchor, node)
      },
    })
    return new SpecNode(source, 'the spec', document.contents, document.contents?.range[0] ?? 0, 0)
  }

  private constructor(source: Source, name: string, node: unknown, offset: number, depth: number) {
    this.name = name
    this.#source = source
    this.#node = yaml.isAlias(node) ? source.aliases.get(node) : node
    this.#offset = offset
    this.#depth = depth
    if (yaml.isAlias(node) && this.#node === undefined)
      this.fail(
        `the alias ${this.#conceal(`*${node.source}`, 'here')} has no anchor. Quote text that starts with *.`,
      )
    if (depth > depthMax) this.fail(`values are nested more than ${depthMax} levels deep.`)
    if (++source.valueCount > valuesMax)
      this.fail(`the spec has more than ${formatNumber(valuesMax)} values.`)
    source.characterCount +=
      name.length + (yaml.isScalar<string>(this.#node) ? this.#node.value.length : 0)
    if (source.characterCount > charactersMax)
      this.fail(`the spec expands to more than ${formatNumber(charactersMax)} characters.`)
  }

  /** Only what JSON would accept is a number, so 007, 0x1F and 1_000 are text. */
  get kind(): 'mapping' | 'list' | 'null' | 'boolean' | 'number' | 'text' {
    const node = this.#node
    if (yaml.isMap(node)) return 'mapping'
    if (yaml.isSeq(node)) return 'list'
    if (!yaml.isScalar<string>(node)) return 'null'
    if (node.type !== 'PLAIN' || node.tag !== undefined) return 'text'
    if (/^(|~|null|Null|NULL)$/.test(node.value)) return 'null'
    if (/^(true|True|TRUE|false|False|FALSE)$/.test(node.value)) return 'boolean'
    return jsonNumber.test(node.value) ? 'number' : 'text'
  }

  fail(problem: string): never {
    throw mistake(this.#source, this.#offset, problem)
  }

  /** Runs a validation of the test kit. This position replaces the method in its message. */
  validate<T>(check: () => T): T {
    try {
      return check()
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'BAD_CONFIG') throw error
      return this.fail(`${error.message.replace(/^[\w.]+: /, '')}.`)
    }
  }

  /** Returns a scalar as it was written. */
  text(): string {
    const node = this.#node
    return yaml.isScalar<string>(node) && this.kind !== 'null' ? node.value : this.#mustBe('text')
  }

  nonEmptyText(): string {
    return this.text().trim() === '' ? this.#mustBe('non-empty text') : this.text()
  }

  integer(min: number, max: number): number {
    const value = (this.kind === 'number' ? toDouble(this.text()) : null) ?? Number.NaN
    if (Number.isInteger(value) && value >= min && value <= max) return value
    return this.#mustBe(`a whole number from ${min} to ${max}`)
  }

  boolean(): boolean {
    return this.kind === 'boolean' ? /^t/i.test(this.text()) : this.#mustBe('true or false')
  }

  choice<const Choice extends string>(choices: readonly Choice[]): Choice {
    const text = this.kind === 'null' ? '' : this.text()
    return (
      choices.find(choice => choice === text) ??
      this.fail(`"${text}" is not valid for ${this.name}. ${describeChoices(text, choices)}`)
    )
  }

  items(): SpecNode[] {
    if (!yaml.isSeq(this.#node)) return this.#mustBe('a list')
    return this.#node.items.map(item => this.#child(this.name, item, item))
  }

  /** A single value stands for a list of one. */
  oneOrMore(): SpecNode[] {
    const items = this.kind === 'list' ? this.items() : [this]
    return items.length > 0 ? items : this.fail(`${this.name} must not be empty.`)
  }

  /** Returns the values of a mapping, including those of a merge key (`<<`). */
  entries(): SpecNode[] {
    if (!yaml.isMap(this.#node)) return this.#mustBe('a mapping of keys to values')
    const entries = new Map<string, SpecNode>()
    for (const { key, value } of this.#node.items) {
      if (!yaml.isScalar<string>(key)) return this.#child('', key, key).fail('a key must be text.')
      const entry = this.#child(key.value, value, key)
      // YAML reads {id:1} and {text: a, b} as having a key without a value.
      if (value === null)
        entry.fail(
          `${entry.#conceal(`"${key.value}"`, 'this key')} has no value. Put a space after ":", and quote text with ",".`,
        )
      if (key.value !== '<<' || key.type !== 'PLAIN') entries.set(entry.name, entry)
      else
        for (const merged of entry.oneOrMore().flatMap(each => each.entries()))
          if (!entries.has(merged.name)) entries.set(merged.name, merged)
    }
    return [...entries.values()]
  }

  fields<const Name extends string>(names: readonly Name[]): Partial<Record<Name, SpecNode>> {
    if (this.kind !== 'mapping') this.#mustBe(`a mapping with keys from ${names.join(', ')}`)
    const fields: Partial<Record<Name, SpecNode>> = {}
    for (const entry of this.entries()) {
      const name =
        names.find(each => each === entry.name) ??
        entry.fail(
          `unknown key "${entry.name}" in ${this.name}. ${describeChoices(entry.name, names)}`,
        )
      fields[name] = entry
    }
    return fields
  }

  /** Returns the one field that is present, out of several alternatives. */
  exactlyOne(alternatives: Readonly<Record<string, SpecNode | undefined>>): SpecNode {
    const [first, second] = Object.values(alternatives).filter(each => each !== undefined)
    if (first === undefined)
      return this.fail(`${this.name} needs one of: ${Object.keys(alternatives).join(', ')}.`)
    first.excludes(second)
    return first
  }

  excludes(...others: readonly (SpecNode | undefined)[]): void {
    for (const other of others) other?.fail(`${other.name} cannot be used with ${this.name}.`)
  }

  #child(name: string, node: unknown, at: unknown): SpecNode {
    const offset = (yaml.isNode(at) ? at.range?.[0] : undefined) ?? this.#offset
    return new SpecNode(this.#source, name, node, offset, this.#depth + 1)
  }

  #conceal(text: string, substitute: string): string {
    return isSecretAt(this.#source, this.#offset) ? substitute : text
  }

  #mustBe(expected: string): never {
    const names: Record<string, string> = { mapping: 'a mapping', list: 'a list', null: 'empty' }
    const actual =
      names[this.kind] ??
      this.#conceal(`the ${this.kind} "${this.text().slice(0, 60)}"`, 'a scalar')
    return this.fail(`${this.name} must be ${expected}, but is ${actual}.`)
  }
}
