/**
 * Pretty-prints JSON without parsing it, to preserve number precision, escapes and duplicate keys.
 */
import type { Step } from '@trimaran/console/records/filter-parser'

export interface JsonToken {
  readonly text: string
  readonly kind: 'name' | 'number' | 'plain'
  /** True if the token is at or below one of the highlighted paths. */
  readonly isMarked: boolean
}

const token = /"(?:[^"\\]|\\.)*(?:"|\\?$)|[[\]{},:]|[^\s"[\]{},:]+/gs
/** Matches a short array or object without nested containers, which stays on one line. */
const shortContainer = /\{[^{}[\]]{0,36}\}|\[[^{}[\]]{0,36}\]/y
const indentMax = 16

function unquoteName(quoted: string): string {
  try {
    return JSON.parse(quoted) as string
  } catch {
    return quoted
  }
}

/** Splits JSON into indented tokens. The input may be truncated. */
export function* layOutJson(
  json: string,
  highlightedPaths: readonly (readonly Step[])[] = [],
): Generator<JsonToken> {
  /**
   * The current index of each open array and the current key of each open object (null before the
   * key).
   */
  const path: (string | number | null)[] = []
  let inlineDepth = Infinity
  const gap = (): string =>
    path.length >= inlineDepth ? ' ' : `\n${'  '.repeat(Math.min(indentMax, path.length))}`
  const isMarked = (): boolean =>
    highlightedPaths.some(
      steps =>
        steps.length <= path.length &&
        steps.every((step, at) => step === null || String(step) === String(path[at])),
    )
  const plain = (text: string): JsonToken => ({ text, kind: 'plain', isMarked: false })
  let previous = ''
  for (const { 0: text, index } of json.matchAll(token)) {
    const isClosing = text === '}' || text === ']'
    const isFirst = previous === '{' || previous === '['
    if (isFirst && !isClosing) yield plain(gap())
    previous = text
    if (text === '{' || text === '[') {
      shortContainer.lastIndex = index
      path.push(text === '[' ? 0 : null)
      if (path.length > 1 && shortContainer.test(json))
        inlineDepth = Math.min(inlineDepth, path.length)
      yield plain(text)
    } else if (isClosing) {
      const wasInline = path.length >= inlineDepth
      path.pop()
      if (path.length < inlineDepth) inlineDepth = Infinity
      yield plain(`${isFirst ? '' : wasInline ? ' ' : gap()}${text}`)
    } else if (text === ',') {
      const last = path.pop()
      path.push(typeof last === 'number' ? last + 1 : null)
      yield plain(`,${gap()}`)
    } else if (text === ':') {
      yield { text: ': ', kind: 'name', isMarked: false }
    } else if (path.at(-1) === null) {
      path[path.length - 1] = unquoteName(text)
      yield { text, kind: 'name', isMarked: false }
    } else {
      yield { text, kind: text.startsWith('"') ? 'plain' : 'number', isMarked: isMarked() }
    }
  }
}

/** Formats a hex dump with eight bytes per line, which fits next to the record list. */
export function hexLines(bytes: Uint8Array): string {
  const lines: string[] = []
  for (let at = 0; at < bytes.length; at += 8) {
    const lineBytes = [...bytes.subarray(at, at + 8)]
    const digits = lineBytes.map(byte => byte.toString(16).padStart(2, '0')).join(' ')
    const letters = lineBytes.map(byte =>
      byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.',
    )
    lines.push(`${at.toString(16).padStart(4, '0')}  ${digits.padEnd(23)}  ${letters.join('')}`)
  }
  return lines.join('\n')
}

export const decodeBase64 = (base64: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(base64), letter => letter.charCodeAt(0))
