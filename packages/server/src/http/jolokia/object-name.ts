/**
 * A JMX object name, `domain:key=value,key=value`, or a name pattern. A pattern may use `*` and `?`
 * in the domain and in values, and a trailing `*` to allow additional properties. Values with
 * special characters are quoted.
 */
export interface ObjectName {
  readonly domain: string
  readonly properties: readonly Property[]
  /** The pattern allows further properties. */
  readonly allowsOtherProperties: boolean
  readonly isPattern: boolean
}
export type Property = readonly [key: string, value: string]

export type Parsed =
  | { readonly ok: true; readonly name: ObjectName }
  | { readonly ok: false; readonly reason: string }

const failed = (reason: string): Parsed => ({ ok: false, reason })

export function parseObjectName(text: string): Parsed {
  const colon = text.indexOf(':')
  if (colon === -1) return failed('Domain part must be specified')
  const domain = text.slice(0, colon)
  if (domain.includes('\n')) return failed('Invalid character in the domain')
  const properties = new Map<string, string>()
  let allowsOtherProperties = false
  let position = colon + 1
  while (position <= text.length) {
    if (text[position] === '*' && (position + 1 === text.length || text[position + 1] === ',')) {
      if (allowsOtherProperties) return failed('Cannot have several * in the property list')
      allowsOtherProperties = true
      position += 2
      continue
    }
    const equals = text.indexOf('=', position)
    const key = equals === -1 ? text.slice(position) : text.slice(position, equals)
    if (equals === -1 || key === '' || /[,:*?\n]/.test(key))
      return failed(`Invalid key in '${key}': a property is key=value`)
    if (properties.has(key)) return failed(`Duplicate key ${key}`)
    const value = valueAt(text, equals + 1)
    if (value === null) return failed(`Invalid value of ${key}`)
    properties.set(key, value)
    position = equals + 1 + value.length + 1
  }
  if (properties.size === 0 && !allowsOtherProperties)
    return failed('Key properties cannot be empty')
  const hasWildcards = [domain, ...properties.values()].some(hasWildcard)
  const name = {
    domain,
    properties: [...properties],
    allowsOtherProperties,
    isPattern: allowsOtherProperties || hasWildcards,
  }
  return { ok: true, name }
}

/** Returns the value as written, quotes included; null if it is not valid. */
function valueAt(text: string, start: number): string | null {
  if (text[start] !== '"') {
    const value = /[^,]*/y
    value.lastIndex = start
    const [plain = ''] = value.exec(text) ?? []
    return /[=:"\n]/.test(plain) ? null : plain
  }
  const quoteValue = /"(?:[^"\\\n]|\\["\\*?n])*"(?=,|$)/y
  quoteValue.lastIndex = start
  return quoteValue.exec(text)?.[0] ?? null
}

/** A wildcard after a backslash is a plain character. */
const hasWildcard = (text: string): boolean => /[*?]/.test(text.replaceAll(/\\./g, ''))

/** Quotes a value for use in an object name, if necessary. */
export function quoteValue(value: string): string {
  if (!/[,=:"*?\n\\]/.test(value)) return value
  return `"${value.replaceAll(/["\\*?]/g, String.raw`\$&`).replaceAll('\n', String.raw`\n`)}"`
}

export function nameText(domain: string, properties: readonly Property[]): string {
  return `${domain}:${properties.map(([key, value]) => `${key}=${value}`).join(',')}`
}

/** Sorts properties by key, because their order does not affect name equality. */
export const sortProperties = (properties: readonly Property[]): readonly Property[] =>
  properties.toSorted(([a], [b]) => (a < b ? -1 : 1))

export function matches(
  pattern: ObjectName,
  domain: string,
  properties: readonly Property[],
): boolean {
  if (!pattern.allowsOtherProperties && properties.length !== pattern.properties.length)
    return false
  if (!matchesWildcard(domain, pattern.domain)) return false
  return pattern.properties.every(([key, expected]) => {
    const value = properties.find(([other]) => other === key)?.[1]
    return value !== undefined && matchesWildcard(value, expected)
  })
}

/**
 * Matches text against a pattern with `*` and `?`. It backtracks only to the last asterisk, so the
 * time is bounded by the product of both lengths.
 */
export function matchesWildcard(text: string, pattern: string): boolean {
  let [position, patternIndex, asterisk, resumePosition] = [0, 0, -1, 0]
  while (position < text.length) {
    const expected = pattern[patternIndex]
    // A backslash and the character that it escapes count as one.
    const size = expected === '\\' && patternIndex + 1 < pattern.length ? 2 : 1
    const isEqual =
      pattern.slice(patternIndex, patternIndex + size) === text.slice(position, position + size)
    if (size === 2 && isEqual) {
      position += size
      patternIndex += size
    } else if (expected === '*') {
      asterisk = patternIndex++
      resumePosition = position
    } else if (expected === '?' || (size === 1 && patternIndex < pattern.length && isEqual)) {
      position++
      patternIndex++
    } else if (asterisk >= 0) {
      patternIndex = asterisk + 1
      position = ++resumePosition
    } else return false
  }
  while (pattern[patternIndex] === '*') patternIndex++
  return patternIndex === pattern.length
}
