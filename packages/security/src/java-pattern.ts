/**
 * Translates Java regular expressions to JavaScript. Syntax that the two interpret differently is
 * rewritten or rejected.
 */

const lineEnds = String.raw`\n\r\u0085\u2028\u2029`
const blanks = String.raw`\t-\r `
/** `\s`, `.` and `$` use different whitespace and line terminators in JavaScript and Java. */
const outsideClass: ReadonlyMap<string, string> = new Map([
  ['\\s', `[${blanks}]`],
  ['\\S', `[^${blanks}]`],
  ['.', `[^${lineEnds}]`],
  ['$', String.raw`(?=(?:\r\n|[${lineEnds}])?$)`],
  [']', '\\]'],
  ['}', '\\}'],
])
const insideClass: ReadonlyMap<string, string> = new Map([
  ['\\s', blanks],
  ['\\S', String.raw`\0-\x08\x0e-\x1f!-\u{10ffff}`],
])
const tokenPattern = /\\[pP]\{\w*\}|\\.|\(\?(?:[:=!]|<[=!]?)?|(?:[*+?]|\{\d+(?:,\d*)?\})\+?|&&|./gsu
const commonEscape = /^\\(?:[dDwWbBtnrfxuk1-9]|[pP]\{[A-Z][a-z]?\})$/

/**
 * Returns the source for a RegExp with the `u` flag. Throws a SyntaxError that names any
 * unsupported construct.
 */
export function translateJavaPattern(pattern: string): string {
  let isInClass = false
  return pattern.replaceAll(tokenPattern, token => {
    const rewritten = (isInClass ? insideClass : outsideClass).get(token)
    if (rewritten !== undefined) return rewritten
    if (token.startsWith('\\')) return translateEscape(token)
    if (isInClass) {
      if (token === '[' || token === '&&') throw unsupported(`${token} within brackets`)
      isInClass = token !== ']'
    } else if (token === '[') isInClass = true
    else if (token === '(?') throw unsupported('an inline flag or an atomic group')
    else if (token.length > 1 && token.endsWith('+')) throw unsupported(`the possessive ${token}`)
    return token
  })
}

function translateEscape(token: string): string {
  if (commonEscape.test(token)) return token
  if (/^\\(?:[A-Za-z0-9]|$)/.test(token)) throw unsupported(token)
  return `\\u{${token.codePointAt(1)?.toString(16)}}`
}

const unsupported = (construct: string): SyntaxError =>
  new SyntaxError(`${construct} is not supported; write the pattern without it`)
