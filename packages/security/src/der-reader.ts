/** Reads the parts of an X.509 certificate that Node does not expose as DER. */

export interface DerElement {
  readonly tag: number
  readonly content: Buffer
  /** The tag, the length and the content. */
  readonly encoded: Buffer
}

const versionTag = 0xa0
/**
 * The index of the subject in a certificate without a version field. It follows the serial number,
 * the signature algorithm, the issuer and the validity.
 */
const subjectIndex = 4

/** Returns the subject of a DER certificate. Throws a RangeError if the input is malformed. */
export function readSubject(certificate: Uint8Array): DerElement {
  const bytes = Buffer.from(certificate.buffer, certificate.byteOffset, certificate.length)
  const signed = elementAt(readElements(elementAt(readElements(bytes), 0).content), 0)
  const fields = readElements(signed.content)
  return elementAt(fields, subjectIndex + (elementAt(fields, 0).tag === versionTag ? 1 : 0))
}

export function readElements(bytes: Buffer): readonly DerElement[] {
  const elements: DerElement[] = []
  for (let position = 0; position < bytes.length;) {
    const firstLengthByte = bytes.readUInt8(position + 1)
    const lengthBytes = firstLengthByte < 0x80 ? 0 : firstLengthByte - 0x80
    const start = position + 2 + lengthBytes
    const end =
      start +
      (firstLengthByte < 0x80 ? firstLengthByte : bytes.readUIntBE(position + 2, lengthBytes))
    if (end > bytes.length) throw new RangeError('the certificate is truncated')
    const [content, encoded] = [bytes.subarray(start, end), bytes.subarray(position, end)]
    elements.push({ tag: bytes.readUInt8(position), content, encoded })
    position = end
  }
  return elements
}

export function elementAt(elements: readonly DerElement[], index: number): DerElement {
  const element = elements[index]
  if (element === undefined) throw new RangeError('the certificate lacks a field')
  return element
}
