/**
 * Reads a list of topics as Kafka's tools do: `a,b` is `a|b`, and quotes around it are not part of it. It is a regular
 * expression of Java. What has no counterpart here is refused, since another meaning would match other topics.
 */
export function topicPattern(text: string): RegExp {
  const expression = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replaceAll(/^["']+|["']+$/g, '')
  const flags = expression.startsWith('(?i)') ? 'i' : ''
  try {
    // It is compiled by itself first: `a)|(b` would be valid within the parentheses.
    const { source } = new RegExp(translated(expression.replace(/^\(\?i\)/, ''), flags))
    return new RegExp(`^(?:${source})$`, flags)
  } catch (error) {
    throw new Error(`${text} is an invalid regex. ${(error as Error).message}`, { cause: error })
  }
}

/** A topic's name has no other characters, so each class of characters can be written out. */
const alphabet = [...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-']

/** The POSIX classes of Java, within that alphabet. */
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

const quoted = (text: string): string => text.replaceAll(/[^\w]/g, String.raw`\$&`)

function translated(expression: string, flags: string): string {
  // The first entry is the expression, and each further one a class that is open.
  const open = ['']
  const add = (text: string): void => void open.push((open.pop() ?? '') + text)
  // `\s` matches nothing in a name. It keeps a dash beside a nested class from forming a range.
  const addClass = (members: readonly string[]): void =>
    add(open.length > 1 ? `\\s${quoted(members.join(''))}\\s` : `[${quoted(members.join(''))}]`)
  for (const [token, literal] of expression.matchAll(tokenPattern)) {
    if (literal !== undefined) add(quoted(literal))
    else if (token === '[') open.push('')
    else if (token === ']' && open.length > 1) addClass(membersOf(open.pop() ?? '', flags))
    else if (/^\\p./i.test(token)) addClass(membersOfProperty(token, flags))
    else if (Object.hasOwn(otherEscapes, token)) add(otherEscapes[token] ?? '')
    else if (/^\\(?![bBdDsSwWxutnrfk])[a-zA-Z]/.test(token) || (token === '{' && open.length === 1))
      throw new Error(`${token} is not understood here.`)
    else add(token)
  }
  if (open.length > 1) throw new Error('A [ is not closed.')
  return open[0] ?? ''
}

/** Returns the members of what stands between brackets, where `&&` is Java's intersection. */
function membersOf(body: string, flags: string): string[] {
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
