import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import { afterAll, expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { forEachBatch } from '@trimaran/protocol'
import { dumpLog, dumpLogScript, type DumpLogOptions } from '../src/index.ts'
import { testdata } from './support/apache-dumps.ts'
import { Kept } from './support/dump-streams.ts'

const samples = join(testdata, 'dump')
const first = `${'0'.repeat(20)}`
const orders = join(samples, 'orders-0')
const segmentAt41 = `${'41'.padStart(20, '0')}.log`
const segment = join(orders, `${first}.log`)
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-dump-test-'))
afterAll(() => rmSync(scratch, { recursive: true }))

async function dump(paths: string | readonly string[], options: DumpLogOptions = {}) {
  const stdout = new Kept()
  const error = await dumpLog([paths].flat(), options, stdout).then(
    () => null,
    (thrown: Error) => thrown.message,
  )
  return { lines: stdout.text.trimEnd().split('\n'), error }
}

type Item = Readonly<Record<string, unknown>>
async function items(paths: string | readonly string[], options: DumpLogOptions = {}) {
  const { lines, error } = await dump(paths, { ...options, json: true })
  return { items: lines.filter(line => line !== '').map(line => JSON.parse(line) as Item), error }
}

function stored(bytes: Uint8Array): string {
  const directory = join(scratch, 'corrupt-0')
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, `${first}.log`), bytes)
  return join(directory, `${first}.log`)
}

test('the dump of a partition has the batches of all its segments', async () => {
  const { lines, error } = await dump(orders)
  expect(error).toBeNull()
  expect(lines).toHaveLength(2 * 2 + 12 + 40)
  expect(lines[0]).toMatch(/orders-0[/\\]0+\.log {2}1,929 bytes$/)
  expect(lines[3]).toMatch(
    /^ +193 {2}3 to 6 +4 +163 {2}2026-01-01T00:00:01\.003Z {2}epoch 3, gzip$/,
  )
})

test('records are shown with their contents, from the requested offset', async () => {
  const { lines } = await dump(orders, { printData: true, fromOffset: 31, maxBatches: 1 })
  expect(lines.slice(3).map(line => line.trim())).toEqual([
    '31  2026-01-01T00:00:08.000Z  null = has headers  {trace: a1b2, größe: null}',
    '32  2026-01-01T00:00:07.500Z  only a key = null',
    '33  no timestamp  null = null',
    expect.stringMatching(/^34 /),
  ])
})

test('a segment that ends before the offset is not opened', async () => {
  const { items: found } = await items(orders, { fromOffset: 41, maxBatches: 2 })
  expect(found.map(item => item['baseOffset'] ?? item['kind'])).toEqual(['file', 41, 43])
})

test('records of internal topics are decoded', async () => {
  const { items: found } = await items(join(samples, '__consumer_offsets-0'), { printData: true })
  const record = found.find(item => item['kind'] === 'record')
  expect(record?.['key']).toBe(
    '{"type":"1","data":{"group":"billing","topic":"orders","partition":0}}',
  )
})

test("the log and the snapshots of Kafka's own quorum can be read", async () => {
  const directory = join(testdata, 'dump-of-kafka/__cluster_metadata-0')
  const snapshot = join(directory, `${'45'.padStart(20, '0')}-0000000001.checkpoint`)
  const { lines, error } = await dump([directory, snapshot], { printData: true })
  expect(error).toBeNull()
  expect(lines.filter(line => line.includes('"type":"TOPIC_RECORD"'))).toHaveLength(3)
})

test('every auxiliary log file can be read', async () => {
  const names = [
    `${first}.index`,
    `${first}.timeindex`,
    `${first}.txnindex`,
    `${'41'.padStart(20, '0')}.snapshot`,
    'leader-epoch-checkpoint',
    'partition.metadata',
  ]
  const { items: found, error } = await items(names.map(name => join(orders, name)))
  expect(error).toBeNull()
  const kinds = new Set(found.map(item => item['kind']))
  expect([...kinds].join(' ')).toBe(
    'file indexEntry timeEntry abortedTransaction producer leaderEpoch topicId',
  )
})

test('the dump of a data directory has a line for each partition and each corrupt location', async () => {
  const { items: found, error } = await items(samples)
  expect(error).toBe('Found corruption in 2 locations.')
  const verdicts = found.filter(item => item['kind'] === 'partition')
  expect(verdicts.map(item => item['problemCount'])).toEqual([0, 0, 1, 0, 1])
  const problems = found.filter(item => item['kind'] === 'problem')
  expect(problems.map(item => [item['position'], item['problem']])).toEqual([
    [0, 'checksum mismatch in the batch of offsets 0 to 2; 193 bytes are not a valid batch'],
    [1851, 'incomplete batch header; 49 bytes are not a valid batch'],
  ])
})

test('index entries that do not match the log are reported', async () => {
  const { items: found, error } = await items(join(samples, 'flipped-0'), { verifyIndexOnly: true })
  expect(error).toBe('Found corruption in 2 locations.')
  expect(found.flatMap(item => item['problem'] ?? [])).toEqual([
    'offset 18 should be at byte 555 of the log, but the batch there ends at 17',
    'the index has timestamp 1767225602817 for offset 17, but the batch has 1767225603005',
  ])
  expect((await items(orders, { verifyIndexOnly: true })).error).toBeNull()
})

test('a file that is not a log is reported as corrupt at its first byte, and an empty one is valid', async () => {
  const text = stored(
    Buffer.from('This is a letter to the editor, and by no means a log.\n'.repeat(9)),
  )
  const { items: found, error } = await items(text)
  expect(error).toBe('Found corruption in 1 location.')
  expect(found[1]).toMatchObject({ kind: 'problem', position: 0 })
  expect((await dump(stored(new Uint8Array(0)))).error).toBeNull()
})

test('an unreadable path is reported in one line', async () => {
  expect((await dump(join(samples, 'none'))).error).toMatch(/cannot be read: no such file\.$/)
  expect((await dump(mkdtempSync(join(scratch, 'empty-')))).error).toMatch(
    /contains no log\. Specify a segment file, a partition directory/,
  )
  copyFileSync(segment, join(scratch, 'notes.txt'))
  expect((await dump(join(scratch, 'notes.txt'))).error).toMatch(/is not a log file/)
  expect((await dump(orders, { metadata: true })).error).toMatch(/has no metadata log/)
})

test('a file of a directory that cannot be read does not hide the others', async () => {
  const directory = join(scratch, 'mixed-0')
  mkdirSync(join(directory, `${first}.log`), { recursive: true })
  copyFileSync(join(orders, segmentAt41), join(directory, segmentAt41))
  const { items: found, error } = await items(directory)
  expect(error).toBe('Found corruption in 1 location.')
  expect(found.filter(item => item['kind'] === 'batch')).toHaveLength(40)
})

test('a closed output pipe stops the dump without an error', async () => {
  const closed = new Writable({
    write: (_chunk, _encoding, done) => done(Object.assign(new Error(), { code: 'EPIPE' })),
  })
  closed.on('error', () => {})
  await expect(dumpLog([orders], {}, closed)).resolves.toBeUndefined()
})

test('after corrupting any byte, the other batches are still shown and only corruption is reported', async () => {
  const whole = readFileSync(segment)
  const batches: { from: number; to: number }[] = []
  forEachBatch(whole, (header, at) => batches.push({ from: at, to: at + header.sizeBytes }))
  const random = new Prng(7)
  for (let round = 0; round < 150; round++) {
    const bytes = Buffer.from(whole)
    const at = random.between(0, bytes.length - 1)
    bytes[at]! ^= random.between(1, 255)
    const path = stored(bytes)
    const { items: found, error } = await items(path, { printData: true })
    const hit = batches.findIndex(({ from, to }) => at >= from && at < to)
    const shown = new Set(found.map(item => item['kind'] === 'batch' && item['position']))
    const others = batches.filter((_, number) => number !== hit)
    expect(others.every(({ from }) => shown.has(from))).toBe(true)
    expect(error ?? 'No error.').toMatch(/^(No error|Found corruption in \d+ locations?)\.$/)
    const streams = { stdout: new Kept(), stderr: new Kept() }
    expect([0, 1]).toContain(await dumpLogScript({ files: [path], offsetsDecoder: true }, streams))
  }
})
