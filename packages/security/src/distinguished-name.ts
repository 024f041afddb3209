/**
 * Formats a certificate's subject like Java's `X500Principal.getName()` (RFC 2253), because ACLs
 * and mapping rules are written for that format. Node's `subject` uses a different order and
 * different escapes.
 */
import { elementAt, readElements, readSubject, type DerElement } from './der-reader.ts'

const keywords: ReadonlyMap<string, string> = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
])

const utf8Tag = 12
const bmpTag = 30
/** PrintableString, T61String, IA5String and GeneralString. */
const latin1Tags: ReadonlySet<number> = new Set([19, 20, 22, 27])

/** Takes a DER certificate. Throws a RangeError if it is malformed. */
export function readSubjectName(certificate: Uint8Array): string {
  return readElements(readSubject(certificate).content)
    .map(({ content }) => readElements(content).map(attributeText).join('+'))
    .toReversed()
    .join(',')
}

function attributeText({ content }: DerElement): string {
  const parts = readElements(content)
  const [type, value] = [decodeOid(elementAt(parts, 0).content), elementAt(parts, 1)]
  const keyword = keywords.get(type)
  const text = keyword === undefined ? null : decodeString(value)
  return `${keyword ?? type}=${text === null ? `#${value.encoded.toString('hex')}` : escapeValue(text)}`
}

function decodeString({ tag, content }: DerElement): string | null {
  if (tag === utf8Tag) return content.toString('utf8')
  if (tag === bmpTag) return Buffer.from(content).swap16().toString('utf16le')
  return latin1Tags.has(tag) ? content.toString('latin1') : null
}

function escapeValue(text: string): string {
  const inner = text.replaceAll(/[,=+<>#;"\\]/g, '\\$&').replaceAll('\0', '\\00')
  const isBlank = (index: number): boolean => inner[index] === ' ' || inner[index] === '\r'
  let [start, end] = [0, inner.length]
  while (isBlank(start)) start++
  while (end > start && isBlank(end - 1)) end--
  const escapeBlanks = (blanks: string): string => blanks.replaceAll(/[ \r]/g, '\\$&')
  return (
    escapeBlanks(inner.slice(0, start)) + inner.slice(start, end) + escapeBlanks(inner.slice(end))
  )
}

function decodeOid(bytes: Buffer): string {
  const arcs: bigint[] = []
  let arc = 0n
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    arcs.push(arc)
    arc = 0n
  }
  const [firstTwoArcs = 0n, ...others] = arcs
  const first = firstTwoArcs < 80n ? firstTwoArcs / 40n : 2n
  return [first, firstTwoArcs - first * 40n, ...others].join('.')
}
