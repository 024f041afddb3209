/** Parses regular expressions. */

/**
 * Kafka specifies RE2 for client patterns, and JSON Schema specifies ECMAScript. The latter dialect
 * also accepts RE2's extensions such as `(?i)`, because schemas written for Java use them.
 */
export type Dialect = 're2' | 'ecmascript'

/**
 * The maximum pattern length: enough for an alternation of a few hundred topic names, which takes a
 * few milliseconds to parse.
 */
const patternLengthMax = 10_000
/** Limits recursion in the parser and in code that walks its result. */
const depthMax = 500
/** The maximum number of distinct character classes. Each takes tens of microseconds to compile. */
const classesMax = 500
/** The maximum count in a repetition such as `{n}`. RE2 has the same limit. */
const repeatCountMax = 1000
/**
 * The maximum number of Unicode classes. A class such as `\pL` has hundreds of ranges, and
 * JavaScript takes up to a millisecond to compile it.
 */
const unicodeClassesMax = 8

export class PatternError extends Error {
  override readonly name = 'PatternError'
}

export type Expression =
  | { readonly kind: 'character'; readonly accepts: (character: string) => boolean }
  /** `regex` is sticky, and consumes no input. */
  | { readonly kind: 'assertion'; readonly regex: RegExp }
  | {
      readonly kind: 'lookaround'
      readonly part: Expression
      readonly isBehind: boolean
      readonly isNegated: boolean
    }
  | { readonly kind: 'sequence' | 'choice'; readonly parts: readonly Expression[] }
  | {
      readonly kind: 'repeat'
      readonly part: Expression
      readonly min: number
      readonly max: number
    }

const assertions = new Map(
  Object.entries({ '^': /^/y, $: /$/y, '\\A': /^/y, '\\z': /$/y, '\\b': /\b/y, '\\B': /\B/y }),
)
const lineAssertions = new Map(Object.entries({ '^': /(?<![^\n])/y, $: /(?![^\n])/y }))
const controlEscapes = new Map(Object.entries({ a: 7, t: 9, n: 10, v: 11, f: 12, r: 13 }))
const posixClasses = new Map(
  Object.entries({
    alnum: '0-9A-Za-z',
    alpha: 'A-Za-z',
    ascii: '\\x00-\\x7f',
    blank: '\\t ',
    cntrl: '\\x00-\\x1f\\x7f',
    digit: '0-9',
    graph: '!-~',
    lower: 'a-z',
    print: ' -~',
    punct: '[!-~]--[0-9A-Za-z]',
    space: '\\t-\\r ',
    upper: 'A-Z',
    word: '\\w',
    xdigit: '0-9A-Fa-f',
  }),
)
/** Braces around a count with a leading zero are plain text. */
const quantifier = /(?:([*+?])|\{(0|[1-9]\d*)(?:,(0|[1-9]\d*|))?\})\??/y

const escaped = (codePoint: number): string => `\\u{${codePoint.toString(16)}}`

/** @throws PatternError */
export function parsePattern(text: string, dialect: Dialect): Expression {
  if (text.length > patternLengthMax)
    throw new PatternError(`it has more than ${patternLengthMax} characters`)
  return new Parser(text, dialect).parse()
}

class Parser {
  readonly #text: string
  readonly #isEcmaScript: boolean
  #position = 0
  #flags: readonly string[] = []
  #depth = 0
  #unicodeClasses = 0
  readonly #classes = new Map<string, RegExp>()

  constructor(text: string, dialect: Dialect) {
    this.#text = text
    this.#isEcmaScript = dialect === 'ecmascript'
  }

  parse(): Expression {
    const expression = this.#choice()
    if (this.#position < this.#text.length) this.#fail('unmatched closing parenthesis')
    return expression
  }

  #fail(problem: string): never {
    throw new PatternError(`${problem} at position ${this.#position}`)
  }

  #consume(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.#position
    const match = token.exec(this.#text)
    if (match !== null) this.#position = token.lastIndex
    return match
  }

  #consumeEcmaScript(token: RegExp): RegExpExecArray | null {
    return this.#isEcmaScript ? this.#consume(token) : null
  }

  #unsupported(syntax: string): never {
    this.#fail(`${this.#isEcmaScript ? 'Trimaran' : 'RE2'} does not support ${syntax}`)
  }

  #choice(): Expression {
    const parts = [this.#sequence()]
    while (this.#consume(/\|/y)) parts.push(this.#sequence())
    return { kind: 'choice', parts }
  }

  #sequence(): Expression {
    const parts: Expression[] = []
    let isRepeated = false
    while (!this.#consume(/$|(?=[|)])/y)) {
      const match = this.#consume(quantifier)
      if (match === null) parts.push(...this.#atoms())
      else parts.push(this.#repeat(isRepeated ? undefined : parts.pop(), match))
      isRepeated = match !== null
    }
    return { kind: 'sequence', parts }
  }

  #repeat(part: Expression | undefined, [, sign, from, to = from]: RegExpExecArray): Expression {
    if (part === undefined) this.#fail('there is nothing to repeat')
    if (sign !== undefined)
      return { kind: 'repeat', part, min: sign === '+' ? 1 : 0, max: sign === '?' ? 1 : Infinity }
    const min = Number(from)
    const max = to === '' ? Infinity : Number(to)
    if (min > max || (!this.#isEcmaScript && Math.max(min, Number(to)) > repeatCountMax))
      this.#fail('a repetition count is out of range')
    return { kind: 'repeat', part, min, max }
  }

  /**
   * Returns several atoms for a quoted or plain run of characters, none for a flag change, and one
   * otherwise.
   */
  #atoms(): Expression[] {
    const quoted = this.#consume(/\\Q(.*?)(?:\\E|$)/sy)?.[1]
    if (quoted !== undefined) return Array.from(quoted, each => this.#literal(each))
    const plain = this.#consume(/[\w-]+/y)?.[0]
    if (plain !== undefined) return Array.from(plain, each => this.#literal(each))
    if (this.#consume(/\(/y)) return this.#group()
    if (this.#consume(/\[/y)) return [this.#class()]
    const newlines = this.#isEcmaScript ? '\\n\\r\\u2028\\u2029' : '\\n'
    if (this.#consume(/\./y))
      return [this.#characterClass(this.#flags.includes('s') ? '' : newlines, true)]
    const anchor = this.#consume(/[$^]|\\[AzbB]/y)?.[0] ?? ''
    const regex =
      (this.#flags.includes('m') ? lineAssertions.get(anchor) : undefined) ?? assertions.get(anchor)
    if (regex !== undefined) return [{ kind: 'assertion', regex }]
    const members = this.#escapedClass()
    if (members !== undefined) return [this.#characterClass(members)]
    const codePoint = this.#codePoint()
    if (codePoint > 0x10_ffff) this.#fail('invalid code point')
    return [this.#literal(String.fromCodePoint(codePoint))]
  }

  #group(): Expression[] {
    const outerFlags = this.#flags
    const [, behind, polarity] = this.#consumeEcmaScript(/\?(<?)([=!])/y) ?? []
    const [, on = '', off = '', end] =
      this.#consume(/\?P?<\w+>|\?([imsU]*)(?:-([imsU]+))?([:)])|(?!\?)/y) ??
      this.#unsupported('this group syntax')
    this.#flags = [...new Set([...outerFlags, ...on])].filter(flag => !off.includes(flag))
    if (end === ')') return []
    if (++this.#depth > depthMax) this.#fail(`groups are nested more than ${depthMax} deep`)
    const inner = this.#choice()
    this.#depth--
    if (!this.#consume(/\)/y)) this.#fail('a group is not closed')
    this.#flags = outerFlags
    if (polarity === undefined) return [inner]
    return [
      { kind: 'lookaround', part: inner, isBehind: behind === '<', isNegated: polarity === '!' },
    ]
  }

  #class(): Expression {
    const isNegated = this.#consume(/\^/y) !== null
    if (this.#consumeEcmaScript(/\]/y)) return this.#characterClass('', isNegated)
    let members = ''
    do members += this.#posixClass() ?? this.#escapedClass() ?? this.#range()
    while (!this.#consume(/\]/y))
    return this.#characterClass(members, isNegated)
  }

  #range(): string {
    const first = escaped(this.#codePoint())
    if (this.#consumeEcmaScript(/(?=-\\[dsw])/iy)) return first
    return this.#consume(/-(?!\])/y) ? `${first}-${escaped(this.#codePoint())}` : first
  }

  #posixClass(): string | undefined {
    const [, negation = '', name] = this.#consume(/\[:(\^?)(\w+):\]/y) ?? []
    if (name === undefined) return undefined
    return `[${negation}${posixClasses.get(name) ?? this.#fail(`unknown character class ${name}`)}]`
  }

  #escapedClass(): string | undefined {
    const native = this.#consumeEcmaScript(/\\[sSb]|\\c[A-Za-z]/y)?.[0]
    if (native !== undefined) return native
    if (this.#consume(/\\s/y)) return '[\\t\\n\\f\\r ]'
    if (this.#consume(/\\S/y)) return '[^\\t\\n\\f\\r ]'
    const [, p = '', letter, negation = '', name = letter] =
      this.#consumeEcmaScript(/\\([pP])(?:(\w)|\{(\^?)([\w=]+)\})/y) ??
      this.#consume(/\\([pP])(?:(\w)|\{(\^?)(\w+)\})/y) ??
      []
    if (name === undefined) return this.#consume(/\\[dDwW]/y)?.[0]
    if (++this.#unicodeClasses > unicodeClassesMax)
      this.#fail(`there are more than ${unicodeClassesMax} Unicode classes`)
    const isNativeName = this.#isEcmaScript || /^(?:[CLMNPSZ].?|Any)$/.test(name)
    return `[${negation}\\${p}{${isNativeName ? '' : 'Script='}${name}}]`
  }

  #codePoint(): number {
    const surrogates = this.#consumeEcmaScript(/\\u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})/iy)
    if (surrogates !== null) {
      const units = surrogates.slice(1).map(unit => Number.parseInt(unit, 16))
      return String.fromCharCode(...units).codePointAt(0) ?? this.#fail('invalid code point')
    }
    const [, short, hex = short] =
      this.#consumeEcmaScript(/\\u(?:([\da-fA-F]{4})|\{([\da-fA-F]{1,8})\})/y) ??
      this.#consume(/\\x(?:([\da-fA-F]{2})|\{([\da-fA-F]{1,8})\})/y) ??
      []
    if (hex !== undefined) return Number.parseInt(hex, 16)
    const octal = this.#consume(/\\([0-7]{2,3}|0)/y)?.[1]
    if (octal !== undefined) return Number.parseInt(octal, 8)
    const letter = this.#consume(/\\([\da-zA-Z])/y)?.[1]
    if (letter !== undefined)
      return controlEscapes.get(letter) ?? this.#unsupported(`the escape \\${letter}`)
    const [, plain, character = plain] = this.#consume(/([^\\])|\\(.)/suy) ?? []
    return character?.codePointAt(0) ?? this.#fail('unexpected end of pattern')
  }

  #literal(literal: string): Expression {
    if (!this.#flags.includes('i'))
      return { kind: 'character', accepts: character => character === literal }
    return {
      kind: 'character',
      accepts: character =>
        character === literal ||
        character.toLowerCase() === literal ||
        character.toUpperCase() === literal,
    }
  }

  /**
   * The native engine is safe for a character class, because a single character cannot cause
   * backtracking.
   */
  #compile(members: string): RegExp {
    if (this.#classes.size === classesMax)
      this.#fail(`there are more than ${classesMax} different classes`)
    try {
      return new RegExp(`^[${members}]$`, 'v')
    } catch {
      this.#fail('a class has an invalid range, character or name')
    }
  }

  #characterClass(members: string, isNegated = false): Expression {
    const set = this.#classes.get(members) ?? this.#compile(members)
    this.#classes.set(members, set)
    const ignoresCase = this.#flags.includes('i')
    const has = (character: string) =>
      set.test(character) ||
      (ignoresCase && (set.test(character.toLowerCase()) || set.test(character.toUpperCase())))
    return { kind: 'character', accepts: character => has(character) !== isNegated }
  }
}
