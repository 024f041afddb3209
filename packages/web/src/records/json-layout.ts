/** Indents JSON without parsing it, so that every digit, escape and repeated key stays as it is stored. */
import type { Step } from '@trimaran/console/records/filter-parser'

export interface Piece {
  readonly text: string
  readonly kind: 'name' | 'number' | 'plain'
  /** True if the piece lies at one of the marked paths, or within it. */
  readonly isMarked: boolean
}

const token = /"(?:[^"\\]|\\.)*(?:"|\\?$)|[[\]{},:]|[^\s"[\]{},:]+/gs
/** A small list or object without others in it stays on one line. */
const small = /\{[^{}[\]]{0,36}\}|\[[^{}[\]]{0,36}\]/y
const indentMax = 16

function nameOf(quoted: string): string {
  try {
    return JSON.parse(quoted) as string
  } catch {
    return quoted
  }
}

/** The text may be cut off. */
export function* layOut(json: string, marks: readonly (readonly Step[])[] = []): Generator<Piece> {
  /** An index for each open list, and a name for each open object; null before its name. */
  const path: (string | number | null)[] = []
  let inlineDepth = Infinity
  const gap = (): string =>
    path.length >= inlineDepth ? ' ' : `\n${'  '.repeat(Math.min(indentMax, path.length))}`
  const isMarked = (): boolean =>
    marks.some(
      steps =>
        steps.length <= path.length &&
        steps.every((step, at) => step === null || String(step) === String(path[at])),
    )
  const plain = (text: string): Piece => ({ text, kind: 'plain', isMarked: false })
  let previous = ''
  for (const { 0: text, index } of json.matchAll(token)) {
    const isClosing = text === '}' || text === ']'
    const isFirst = previous === '{' || previous === '['
    if (isFirst && !isClosing) yield plain(gap())
    previous = text
    if (text === '{' || text === '[') {
      small.lastIndex = index
      path.push(text === '[' ? 0 : null)
      if (path.length > 1 && small.test(json)) inlineDepth = Math.min(inlineDepth, path.length)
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
      path[path.length - 1] = nameOf(text)
      yield { text, kind: 'name', isMarked: false }
    } else {
      yield { text, kind: text.startsWith('"') ? 'plain' : 'number', isMarked: isMarked() }
    }
  }
}

/** Eight bytes in a line fit beside the list, with their offset and their letters. */
export function hexLines(bytes: Uint8Array): string {
  const lines: string[] = []
  for (let at = 0; at < bytes.length; at += 8) {
    const own = [...bytes.subarray(at, at + 8)]
    const digits = own.map(byte => byte.toString(16).padStart(2, '0')).join(' ')
    const letters = own.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.'))
    lines.push(`${at.toString(16).padStart(4, '0')}  ${digits.padEnd(23)}  ${letters.join('')}`)
  }
  return lines.join('\n')
}

export const bytesOf = (base64: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(base64), letter => letter.charCodeAt(0))
