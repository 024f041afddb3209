/**
 * Parses a topic list as Kafka's tools do: it is a Java regular expression, `a,b` means `a|b`, and
 * surrounding quotes are stripped. Syntax that cannot be translated is rejected, since it could
 * match the wrong topics.
 */
export function topicPattern(text: string): RegExp {
  const expression = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replaceAll(/^["']+|["']+$/g, '')
  const flags = expression.startsWith('(?i)') ? 'i' : ''
  try {
    // Compile it unwrapped first, because `a)|(b` would be valid inside the parentheses.
    const { source } = new RegExp(translateJavaRegex(expression.replace(/^\(\?i\)/, ''), flags))
    return new RegExp(`^(?:${source})$`, flags)
  } catch (error) {
    throw new Error(`${text} is an invalid regex. ${(error as Error).message}`, { cause: error })
  }
}

/** Topic names contain only these characters, so every character class can be enumerated. */
const alphabet = [...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-']

/** Java's POSIX character classes, restricted to that alphabet. */
const posixClasses: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  XDigit: '0-9a-fA-F',
  Punct: '._-',
  Graph: '!-~',
  Print: ' -~',
  Blank: ' ',
  Space: ' ',
  Cntrl: '',
}

const otherEscapes: Readonly<Record<string, string>> = {
  '\\A': '^',
  '\\z': '$',
  '\\Z': '$',
  '\\h': '\\s',
  '\\H': '\\S',
}

const tokenPattern = /\\Q(.*?)(?:\\E|$)|\\[pP](?:\{\w*\}|\w)|\\.|\{\d+\}|./gs

const escapeRegex = (text: string): string => text.replaceAll(/[^\w]/g, String.raw`\$&`)

function translateJavaRegex(expression: string, flags: string): string {
  // A stack: the expression itself, followed by the character classes that are still open.
  const stack = ['']
  const add = (text: string): void => void stack.push((stack.pop() ?? '') + text)
  // `\s` never matches in a topic name. It stops a dash next to a nested class from forming a
  // range.
  const addClass = (members: readonly string[]): void =>
    add(
      stack.length > 1
        ? `\\s${escapeRegex(members.join(''))}\\s`
        : `[${escapeRegex(members.join(''))}]`,
    )
  for (const [token, literal] of expression.matchAll(tokenPattern)) {
    if (literal !== undefined) add(escapeRegex(literal))
    else if (token === '[') stack.push('')
    else if (token === ']' && stack.length > 1)
      addClass(expandCharacterClass(stack.pop() ?? '', flags))
    else if (/^\\p./i.test(token)) addClass(membersOfProperty(token, flags))
    else if (Object.hasOwn(otherEscapes, token)) add(otherEscapes[token] ?? '')
    else if (
      /^\\(?![bBdDsSwWxutnrfk])[a-zA-Z]/.test(token) ||
      (token === '{' && stack.length === 1)
    )
      throw new Error(`${token} is not supported.`)
    else add(token)
  }
  if (stack.length > 1) throw new Error('A [ is not closed.')
  return stack[0] ?? ''
}

/** Expands the body of a character class, including Java's `&&` intersection. */
function expandCharacterClass(body: string, flags: string): string[] {
  const parts = body.replace(/^\^/, '').split('&&')
  const classes = parts.map(part => new RegExp(`[\\s${part}]`, flags))
  return alphabet.filter(each => classes.every(one => one.test(each)) !== body.startsWith('^'))
}

function membersOfProperty(token: string, flags: string): string[] {
  const name = token.slice(2).replaceAll(/^\{(?:Is)?|\}$/g, '')
  const members = Object.hasOwn(posixClasses, name) ? posixClasses[name] : `\\p{${name}}`
  const pattern = new RegExp(`[${members}]`, `u${flags}`)
  return alphabet.filter(each => pattern.test(each) === (token[1] === 'p'))
}
