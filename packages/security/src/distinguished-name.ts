/**
 * The subject of a certificate as Java's `X500Principal.getName()` writes it (RFC 2253), since ACLs and mapping rules
 * are written for that text. Node's `subject` has another order and other escapes.
 */

interface Element {
  readonly tag: number
  readonly content: Buffer
  readonly whole: Buffer
}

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

const versionTag = 0xa0
const utf8Tag = 12
const bmpTag = 30
/** PrintableString, T61String, IA5String and GeneralString. */
const latin1Tags: ReadonlySet<number> = new Set([19, 20, 22, 27])
/** The serial number, the algorithm, the issuer and the validity come first. */
const subjectIndex = 4

/** Takes a certificate in DER. Throws a RangeError if it is none. */
export function subjectOf(certificate: Uint8Array): string {
  const bytes = Buffer.from(certificate.buffer, certificate.byteOffset, certificate.length)
  const fields = elementsOf(nth(elementsOf(nth(elementsOf(bytes), 0).content), 0).content)
  const subject = nth(fields, subjectIndex + (nth(fields, 0).tag === versionTag ? 1 : 0))
  return elementsOf(subject.content)
    .map(({ content }) => elementsOf(content).map(attributeText).join('+'))
    .toReversed()
    .join(',')
}

function attributeText({ content }: Element): string {
  const parts = elementsOf(content)
  const [type, value] = [objectIdOf(nth(parts, 0).content), nth(parts, 1)]
  const keyword = keywords.get(type)
  const text = keyword === undefined ? null : textOf(value)
  return `${keyword ?? type}=${text === null ? `#${value.whole.toString('hex')}` : escaped(text)}`
}

function textOf({ tag, content }: Element): string | null {
  if (tag === utf8Tag) return content.toString('utf8')
  if (tag === bmpTag) return Buffer.from(content).swap16().toString('utf16le')
  return latin1Tags.has(tag) ? content.toString('latin1') : null
}

function escaped(text: string): string {
  const inner = text.replaceAll(/[,=+<>#;"\\]/g, '\\$&').replaceAll('\0', '\\00')
  const isBlank = (at: number): boolean => inner[at] === ' ' || inner[at] === '\r'
  let [start, end] = [0, inner.length]
  while (isBlank(start)) start++
  while (end > start && isBlank(end - 1)) end--
  const each = (blanks: string): string => blanks.replaceAll(/[ \r]/g, '\\$&')
  return each(inner.slice(0, start)) + inner.slice(start, end) + each(inner.slice(end))
}

function objectIdOf(bytes: Buffer): string {
  const arcs: bigint[] = []
  let arc = 0n
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    arcs.push(arc)
    arc = 0n
  }
  const [both = 0n, ...others] = arcs
  const first = both < 80n ? both / 40n : 2n
  return [first, both - first * 40n, ...others].join('.')
}

function elementsOf(bytes: Buffer): readonly Element[] {
  const elements: Element[] = []
  for (let at = 0; at < bytes.length;) {
    const short = bytes.readUInt8(at + 1)
    const lengthBytes = short < 0x80 ? 0 : short - 0x80
    const start = at + 2 + lengthBytes
    const end = start + (short < 0x80 ? short : bytes.readUIntBE(at + 2, lengthBytes))
    if (end > bytes.length) throw new RangeError('the certificate is cut short')
    const [content, whole] = [bytes.subarray(start, end), bytes.subarray(at, end)]
    elements.push({ tag: bytes.readUInt8(at), content, whole })
    at = end
  }
  return elements
}

function nth(elements: readonly Element[], index: number): Element {
  const element = elements[index]
  if (element === undefined) throw new RangeError('the certificate lacks a field')
  return element
}
