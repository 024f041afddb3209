/** A file format: a header line with a version and a checksum, followed by JSON. */
import { crc32c } from '@trimaran/protocol'
import { decodeText, encodeText } from '../directory/checkpoints.ts'

const header = (body: Uint8Array): string => `version=0 crc32c=${crc32c(body)}\n`

export function formatCheckedJson(value: object): Uint8Array {
  const body = `${JSON.stringify(value)}\n`
  return encodeText(header(encodeText(body)) + body)
}

/** Returns null if the file is corrupt or has another version. */
export function parseCheckedJson(bytes: Uint8Array): unknown {
  const bodyAt = bytes.indexOf(0x0a) + 1
  const body = bytes.subarray(bodyAt)
  return decodeText(bytes.subarray(0, bodyAt)) === header(body)
    ? JSON.parse(decodeText(body))
    : null
}
