/** Java's clients decompress each block on its own, into a buffer of the frame's block size. */
import { expect, test } from 'vitest'
import { lz4BlocksError } from '../src/records/lz4-header.ts'
import { decompressLz4Frame } from '../src/records/lz4.ts'

const headers = { independent: '04224d18604082', linked: '04224d184040c0' }

function block(hex: string, flags = 0): string {
  const size = Buffer.alloc(4)
  size.writeUInt32LE(flags + hex.length / 2)
  return size.toString('hex') + hex
}
const uncompressed = (hex: string) => block(hex, 0x80000000)
const frameOf = (blocks: string[], header = headers.independent) =>
  Buffer.from([header, ...blocks, block('')].join(''), 'hex')
const decode = (frame: Buffer) => Buffer.from(decompressLz4Frame(frame, 1 << 20)).toString()
const lastLiterals = `c0${'7a'.repeat(12)}`

test('a match may refer to an earlier block only if the blocks are linked', () => {
  const blocks = [uncompressed('61626364'), block(`000400${lastLiterals}`)]
  expect(decode(frameOf(blocks, headers.linked))).toMatch(/^abcdabcdz+$/)
  expect(() => decode(frameOf(blocks))).toThrow('match before the start')
})

test('a block may not decompress to more than the block size of its frame', () => {
  const run = (lastLengthByte: string) =>
    block(`1f610100${'ff'.repeat(256)}${lastLengthByte}${lastLiterals}`)
  expect(decode(frameOf([run('e0'), run('e0')]))).toHaveLength(2 * 65_536)
  expect(() => decode(frameOf([run('e1')]))).toThrow('larger than its frame allows')
})

test('no data may follow an empty uncompressed block, where Java ends the frame', () => {
  const [data, empty] = [uncompressed('61'), uncompressed('')]
  expect(lz4BlocksError(frameOf([data, empty]))).toBeNull()
  expect(lz4BlocksError(frameOf([empty, data]))).toContain('empty block')
})
