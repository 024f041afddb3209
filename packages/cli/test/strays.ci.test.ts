/** Tests `trimaran strays` with synthetic stray folders and an in-process cluster. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { Producer } from '@trimaran/client'
import {
  apis,
  decodeBatch,
  encodeBatch,
  encodeMarkerBatch,
  assignOffsetAndEpoch,
} from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { createTopics } from '@trimaran/admin/topics'
import { compareWithPartition } from '../src/strays/comparison.ts'
import { groupQuarantinedLogs } from '../src/strays/quarantined-log.ts'
import { findStrays } from '../src/strays/stray-directories.ts'
import { fetchTargetTopic, TargetReader } from '../src/strays/target-topic.ts'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const { cluster, client } = await sharedCluster(1)
const scratch = scratchDirectory()
const nowMs = Date.now()
const otherId = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** `key=value`, where an empty value is a tombstone. */
function recordOf(text: string) {
  const [key, value] = text.split('=')
  const headers = [{ key: 'from', value: Buffer.from(key) }]
  return {
    key: Buffer.from(key),
    value: value ? Buffer.from(value) : null,
    headers,
    timestampMs: nowMs,
  }
}

const batch = (texts: string, producerId = -1): Uint8Array =>
  encodeBatch({
    records: texts.split(' ').map(recordOf),
    producerId,
    isTransactional: producerId >= 0,
  })

const marker = (producerId: number, isCommit: boolean): Uint8Array =>
  encodeMarkerBatch({ producerId, producerEpoch: 0, coordinatorEpoch: 0, isCommit }, nowMs)

const dataDirectory = (): string => mkdtempSync(join(scratch, 'data-'))

let stamp = 0

/**
 * Writes a stray folder with one segment. Without a reason it has no `stray.json`, as in earlier
 * releases.
 */
function quarantine(directory: string, name: string, batches: Uint8Array[], note = {}): string {
  const { firstOffset = 0, reason } = note
  let endOffset = firstOffset
  for (const bytes of batches) {
    assignOffsetAndEpoch(bytes, 0, endOffset, 0)
    endOffset = decodeBatch(bytes).header.lastOffset + 1
  }
  const path = join(directory, `${name}.${++stamp}-stray`)
  mkdirSync(path)
  writeFileSync(join(path, `${String(firstOffset).padStart(20, '0')}.log`), Buffer.concat(batches))
  const whole = {
    firstOffset,
    endOffset,
    cutToOffset: firstOffset,
    setAsideAtMs: nowMs + stamp,
    ...note,
  }
  if (reason !== undefined) writeFileSync(join(path, 'stray.json'), JSON.stringify(whole))
  return path
}

/**
 * Creates a topic with records, and returns the name prefix of the stray folders of partition 0.
 */
async function topicWith(name: string, texts: string, configs = {}): Promise<string> {
  await createTopics(client, [{ name, partitions: 1, configs: Object.entries(configs) }])
  const producer = new Producer(client, { topic: name, acks: -1 })
  await producer.open()
  for (const text of texts.split(' ')) await producer.send(recordOf(text), 0)
  await producer.flush()
  return `${name}-0.${(await client.topic(name)).topicId}`
}

async function recordsIn(topic: string, partition = 0) {
  const reader = new TargetReader(client, await fetchTargetTopic(client, topic))
  const range = (await reader.ranges([partition]))(partition)
  return (await Array.fromAsync(reader.read(partition, range))).flat()
}

const textOf = ({ key, value }): string => `${Buffer.from(key)}=${Buffer.from(value ?? '')}`
const contentOf = async (topic: string, partition = 0): Promise<string> =>
  (await recordsIn(topic, partition)).map(textOf).join(' ')

const trimaran = (...args: string[]) => command(args)
const restore = (...args: string[]) =>
  trimaran('strays', 'restore', ...args, '--yes', '-b', cluster.bootstrapServers)

test('truncated tails from two nodes are restored once, after newer records', async () => {
  // The producer has sent d=4 again. The record a=1 is twice in the tail, and once before it.
  const name = await topicWith('moved-on', 'a=1 b=2 x=9 d=4')
  const [one, two] = [dataDirectory(), dataDirectory()]
  const cut = { reason: 'cut', firstOffset: 2 }
  const folder = quarantine(one, name, [batch('a=1 a=1'), batch('d=4 e=5')], cut)
  quarantine(two, name, [batch('a=1 a=1')], cut)
  const dry = await restore(one, two, '--dry-run')
  expect(dry.stdout).toMatch(/moved-on +0 +2 +3 +1\n[^]*new offsets/)
  expect(await contentOf('moved-on')).toBe('a=1 b=2 x=9 d=4')
  expect(await restore(one, two)).toMatchObject({ code: 0, stderr: '' })
  expect((await restore(folder)).stdout).toContain('Restored 0 records.')
  expect(await contentOf('moved-on')).toBe('a=1 b=2 x=9 d=4 a=1 a=1 e=5')
  const last = (await recordsIn('moved-on')).at(-1)
  expect([last.timestampMs, last.headers[0].key]).toEqual([nowMs, 'from'])
  expect((await trimaran('strays', 'list', one)).stdout).toMatch(/2 to 5 .* restored/)
})

test('restore reports the tails that it skips, which may hold acknowledged records', async () => {
  const name = await topicWith('lagging', 'a=1')
  const data = dataDirectory()
  const tail = { reason: 'tail', firstOffset: 1, setAsideAtMs: Date.UTC(2026, 0, 1, 12) }
  const folder = quarantine(data, name, [batch('b=2 c=3'), batch('d=4')], tail)
  const skipped = await restore(data)
  expect(skipped.code).toBe(0)
  expect(skipped.stderr).toContain('Skipped 3 records in 1 directory')
  expect(skipped.stderr).toContain(`${folder}: 3 records, expires 2026-01-08T12:00:00Z`)
  expect(skipped.stderr).toMatch(/may have been acknowledged[^]*again with --all/)
  expect(await contentOf('lagging')).toBe('a=1')

  // The warning also appears with --json, and when other folders are restored.
  quarantine(data, await topicWith('lossy', 'a=1'), [batch('b=2')], {
    reason: 'cut',
    firstOffset: 1,
  })
  const mixed = await restore(data, '--json')
  expect(JSON.parse(mixed.stdout)).toHaveLength(1)
  expect(mixed.stderr).toBe(skipped.stderr)

  expect(await restore(data, '--all')).toMatchObject({ code: 0, stderr: '' })
  expect(await contentOf('lagging')).toBe('a=1 b=2 c=3 d=4')
  expect((await restore(data)).stderr).toBe('')
})

test('aborted transactions are skipped, and open ones keep their folder until explicitly restored', async () => {
  const name = await topicWith('txn', 'a=1')
  const data = dataDirectory()
  // The follower truncated twice, and the markers are in the folder of the first truncation.
  quarantine(data, name, [marker(1, true), marker(2, false), batch('open=1', 2)], {
    reason: 'tail',
    firstOffset: 3,
  })
  quarantine(data, name, [batch('yes=1', 1), batch('no=1', 2)], { reason: 'cut', firstOffset: 1 })
  const first = await restore(data)
  expect(first).toMatchObject({ code: 4, stdout: expect.stringContaining('1 record of aborted') })
  expect(await contentOf('txn')).toBe('a=1 yes=1')
  expect((await restore(data, '--with-open-transactions')).code).toBe(0)
  expect(await contentOf('txn')).toBe('a=1 yes=1 open=1')
})

test('in a compacted topic no old value overwrites a newer one', async () => {
  const name = await topicWith('table', 'a=0 b=0 gone=0 b=new c=2 gone=', {
    'cleanup.policy': 'compact',
  })
  const batches = [batch('a=1 b=1 c=1 gone=1'), batch('a=2 c=2 d=1 d=')]
  const folder = quarantine(dataDirectory(), name, batches, { reason: 'cut', firstOffset: 3 })
  for (let run = 0; run < 2; run++) await restore(folder)
  expect(await contentOf('table')).toBe('a=0 b=0 gone=0 b=new c=2 gone= a=2 d=')
})

test.each(['outdated', 'unverified'])('an %s log is restored only by its path', async reason => {
  const name = await topicWith(reason, 'a=1', { 'cleanup.policy': 'compact' })
  const data = dataDirectory()
  const folder = quarantine(data, name, [batch('deleted=1')], { reason, firstOffset: 1 })
  const { stderr } = await restore(data, '--all')
  expect(stderr.includes(folder)).toBe(reason === 'unverified')
  expect(await contentOf(reason)).toBe('a=1')
  expect((await restore(folder)).stderr).toContain('brings back deleted keys')
  expect(await contentOf(reason)).toBe('a=1 deleted=1')
})

test('an unknown topic is created, and internal topics are skipped', async () => {
  const data = dataDirectory()
  quarantine(data, `lost-1.${otherId}`, [batch('a=1 b=2')], { reason: 'unknownTopic' })
  quarantine(data, `__consumer_offsets-3.${otherId}`, [batch('a=1')], { reason: 'unknownTopic' })
  const { code, stdout, stderr } = await restore(data)
  expect(stdout).toContain('lost is created with 2 partitions')
  expect([code, stderr]).toEqual([4, expect.stringContaining('trimaran groups reset')])
  expect(await contentOf('lost', 1)).toBe('a=1 b=2')
  expect(await fetchTargetTopic(client, 'lost')).toMatchObject({ retentionMs: -1 })
})

test('a corrupt folder without stray.json or a topic id restores intact batches, but not deleted records', async () => {
  await topicWith('rotten', 'a=1 b=2')
  const partitions = [{ partitionIndex: 0, offset: 1 }]
  await client.request(apis.deleteRecords, {
    topics: [{ name: 'rotten', partitions }],
    timeoutMs: 5000,
  })
  const data = dataDirectory()
  const folder = quarantine(
    data,
    'rotten-0.unknown',
    ['a=1', 'b=2', 'c=3', 'd=4'].map(each => batch(each)),
  )
  const segment = join(folder, `${'0'.repeat(20)}.log`)
  const bytes = readFileSync(segment)
  writeFileSync(segment, bytes.fill(7, (bytes.length / 4) * 3 - 4, (bytes.length / 4) * 3))
  expect((await restore(data)).stdout).toContain('No stray directory is known to hold')
  expect((await restore(data, '--all')).stdout).toMatch(
    /1 record below the log start[^]*1 corrupt range/,
  )
  expect(await contentOf('rotten')).toBe('b=2 d=4')
  expect(existsSync(join(folder, 'stray.json')), 'it is marked as restored').toBe(false)
  const withDeleted = await restore(folder, '--with-deleted', '--dry-run')
  expect(withDeleted.stdout).toContain('1 record could not be compared')
  await restore(folder, '--to', 'salvage')
  expect(await contentOf('salvage')).toBe('a=1 b=2 d=4')
})

test.each([
  ['tail', 1, 0],
  ['tail', 2, 1],
  ['cut', 2, 1],
])(
  'a %s at offset 1 with the log start at %i has %i records that cannot be compared',
  async (reason, offset, uncompared) => {
    // The producer has resent b=2 and c=3, but only a log start of 1 leaves both readable.
    const topic = `purged-${reason}-${offset}`
    const name = await topicWith(topic, 'a=1 b=2 c=3')
    await client.request(apis.deleteRecords, {
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }],
      timeoutMs: 5000,
    })
    const data = dataDirectory()
    quarantine(data, name, [batch('b=2 c=3')], { reason, firstOffset: 1 })
    const json = await restore(data, '--all', '--dry-run', '--json')
    expect(JSON.parse(json.stdout)).toMatchObject([{ lacking: uncompared, uncompared }])
    const warning = /1 record could not be compared[^]*may create duplicates/
    for (const flags of [['--dry-run'], []]) {
      const { code, stdout } = await restore(data, '--all', ...flags)
      expect([code, warning.test(stdout)]).toEqual([0, uncompared > 0])
    }
    // The quarantined record may be the last copy, so it is restored.
    expect(await contentOf(topic)).toBe(uncompared > 0 ? 'c=3 b=2' : 'b=2 c=3')
  },
)

test('records that retention would delete again keep their folder', async () => {
  const name = await topicWith('short', 'a=1', { 'retention.ms': '1' })
  const data = dataDirectory()
  quarantine(data, name, [batch('b=2')], { reason: 'cut', firstOffset: 1 })
  expect(await restore(data)).toMatchObject({
    code: 4,
    stdout: expect.stringContaining('Retention will soon'),
  })
})

test('the folders of another cluster are not written to the default one', async () => {
  const data = dataDirectory()
  writeFileSync(join(data, 'meta.properties'), 'cluster.id=another\n')
  quarantine(data, `foreign-0.${otherId}`, [batch('a=1')], { reason: 'cut' })
  const nodes = [{ id: 1, port: Number(cluster.bootstrapServers.split(':')[1]) }]
  const local = dataDirectory()
  writeFileSync(join(local, 'cluster.json'), JSON.stringify({ clusterId: 'another', nodes }))
  mkdirSync(join(local, 'node-1'))
  symlinkSync(data, join(local, 'node-1/data'))
  const { code, stderr } = await trimaran('strays', 'restore', '--dir', local)
  expect([code, stderr]).toEqual([2, expect.stringContaining('belongs to cluster another')])
})

test('delete removes only the specified folders', async () => {
  const data = dataDirectory()
  const [one, two] = ['one', 'two'].map(topic =>
    quarantine(data, `${topic}-0.${otherId}`, [batch('a=1')], { reason: 'cut' }),
  )
  expect((await trimaran('strays', 'delete', data)).code).toBe(2)
  await trimaran('strays', 'delete', data, '--all', '--dry-run')
  const { stderr } = await trimaran('strays', 'delete', data, '--topic', 'one', '--yes')
  expect(stderr).toContain('1 directory has committed records')
  expect([existsSync(one), existsSync(two)]).toEqual([false, true])
})

test.each([false, true])(
  'a comparison in passes finds what one pass finds (compacted: %s)',
  async isCompacted => {
    const texts = Array.from({ length: 200 }, (_, at) => `k${at % 70}=${at % 90}`)
    const data = dataDirectory()
    quarantine(data, `many-0.${otherId}`, [batch(texts.join(' '))])
    const copies = groupQuarantinedLogs((await findStrays([data], {})).directories)
    const lackingWith = async (recordsPerPass: number): Promise<string[]> => {
      const [verdict] = await compareWithPartition(copies, {
        isCompacted,
        keepsTimestamps: true,
        retainedSinceMs: 0,
        withOpenTransactions: false,
        deletedBelow: () => 0,
        uncomparableBelow: () => 0,
        async *readPartition() {
          yield texts.slice(0, 150).map(recordOf)
        },
        onRecord: () => {},
        recordsPerPass,
      })
      return Array.from(verdict.missingRecords(), textOf)
    }
    expect(await lackingWith(1000)).toEqual(texts.slice(150))
    expect(await lackingWith(30)).toEqual(texts.slice(150))
  },
)

test('a folder that occupied the name of a new partition is restored only by name', async () => {
  const name = await topicWith('occupied', 'a=1')
  const data = dataDirectory()
  const folder = quarantine(data, name, [batch('b=2')], { reason: 'replaced', endOffset: 0 })
  expect((await trimaran('strays', 'list', data)).stdout).toMatch(/occupied +0 +- /)
  expect(await restore(data, '--all')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('It is skipped'),
  })
  expect(await contentOf('occupied')).toBe('a=1')
  expect((await restore(folder)).stderr).toContain('may belong to another partition')
  expect(await contentOf('occupied')).toBe('a=1 b=2')
})
