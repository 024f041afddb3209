import { crc32c, encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { checkChunk } from '../src/audit/check.ts'
import { describeSegment } from '../src/audit/surviving-segments.ts'
import { encodeChunk, encodePackedSnapshot } from '../src/format/chunk.ts'

test.each([0, 2])('a chunk with %i aborted transactions needs no download', async length => {
  const record = { key: null, value: new Uint8Array(70_000), headers: [], timestampMs: 1 }
  const aborted = Array.from({ length }, () => ({ producerId: 1, firstOffset: 0, lastOffset: 1 }))
  const { entry, parts } = encodeChunk(
    { records: encodeBatch({ records: [record] }), aborted },
    0,
    1,
  )
  const bytes = Buffer.concat(parts)
  const store = { location: '', checksum: async () => crc32c(bytes), get: async () => null }
  await expect(checkChunk(store, 'key', entry)).resolves.toBeUndefined()
  bytes[bytes.length - 1] ^= 1
  await expect(checkChunk(store, 'key', entry)).rejects.toMatchObject({ reason: 'missing' })
})

test.each([0, 1])(
  'a packed chunk with %i aborts is verified without its manifest',
  async length => {
    const records = encodeBatch({ records: [{ value: new Uint8Array(1), timestampMs: 1 }] })
    const aborted = Array.from({ length }, () => ({ producerId: 1, firstOffset: 0, lastOffset: 1 }))
    const { entry, parts } = encodeChunk({ records, aborted }, 0, 1)
    const snapshot = encodePackedSnapshot(entry, new Uint8Array(8))
    const bytes = Buffer.concat([...parts, snapshot])
    const store = { location: '', get: async key => (key.endsWith('.chunk') ? { bytes } : null) }
    expect(await describeSegment(store, 'key', 0)).toMatchObject({ baseOffset: 0, endOffset: 1 })
    for (let at = 0; at < bytes.length - snapshot.length; at++) {
      bytes[at] ^= 1
      await expect(describeSegment(store, 'key', 0)).rejects.toMatchObject({ reason: 'corrupt' })
      bytes[at] ^= 1
    }
  },
)
