import { Prng } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { loadConfig } from '@trimaran/config/server-config'
import { decodeMetadataRecord } from '@trimaran/dump/messages/metadata-messages'
import { segmentFileName } from '@trimaran/log/directory/file-names'
import { decodeRecords, Delta, snapshotRecords } from '@trimaran/metadata'
import { decodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { ProtocolError } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { readKafkaLog } from '../src/kafka-log.ts'
import { convertLog } from '../src/quorum-log.ts'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'

const { record, idOf } = kafka
const settings = loadConfig({})
const seeds = Array.from({ length: 60 }, (_, seed) => seed + 1)
const inBatches = (values: Uint8Array[]) => values.map(value => ({ epoch: 1, values: [value] }))
const writeLog = (values: Uint8Array[]) =>
  kafka.writeMetadataLog(kafka.temporaryDirectory(), inBatches(values))

/** Loads the converted log as a node does, one entry at a time. */
function load(folder: string) {
  const [{ snapshot }, { append }] = convertLog(
    readKafkaLog(folder),
    kafka.clusterId,
    settings,
  ).writes
  let image = decodeSnapshot(snapshot.state, snapshot.id.endOffset)
  for (const { payload } of append.entries) {
    const delta = new Delta(image)
    for (const each of decodeRecords(payload)) delta.replay(each)
    image = delta.apply(image.endOffset + 1)
  }
  return image
}

/** Returns a random log, and Kafka's snapshot of a random prefix. */
function randomHistory(random: Prng) {
  const log = [kafka.broker(1)]
  const topics = new Map<string, { state: any; configs: Uint8Array[] }>()
  const step = (): void => {
    const name = `topic${random.between(1, 3)}`
    const [topicId, known, choice] = [idOf(name), topics.get(name), random.between(0, 5)]
    if (known === undefined) {
      topics.set(name, { state: { leaderEpoch: 0, partitionEpoch: 0 }, configs: [] })
      log.push(...kafka.topic(name, [1, 2, 3]))
    } else if (choice === 0) {
      topics.delete(name)
      log.push(record('RemoveTopicRecord', { topicId }), kafka.broker(1))
    } else if (choice === 1) {
      const value = ['2000000', '100', null][random.between(0, 2)]
      log.push(kafka.config(2, name, 'segment.bytes', value))
      known.configs = value === null ? [] : log.slice(-1)
    } else {
      const isr = [1, 2, 3].filter(() => random.between(0, 1) === 0)
      const elr = [1, 2, 3].filter(id => !isr.includes(id) && random.between(0, 1) === 0)
      const elects = !isr.includes(known.state.leader ?? 1)
      const change = { isr, eligibleLeaderReplicas: elr, ...(elects && { leader: isr[0] ?? -1 }) }
      log.push(record('PartitionChangeRecord', { topicId, ...change }))
      Object.assign(known.state, change)
      known.state.partitionEpoch++
      known.state.leaderEpoch += Number(elects)
    }
  }
  for (let left = random.between(0, 30); left > 0; left--) step()
  const endOffset = log.length
  const snapshot = [...topics].flatMap(([name, { state, configs }]) => [
    ...kafka.topic(name, [1, 2, 3], state),
    ...configs,
  ])
  for (let left = random.between(0, 10); left > 0; left--) step()
  return { log, endOffset, snapshot: [...snapshot.toReversed(), kafka.broker(1)] }
}

test('nodes get the same metadata at the same offset, whichever snapshot they start from', () => {
  for (const seed of seeds) {
    const { log, endOffset, snapshot } = randomHistory(new Prng(seed))
    const folder = writeLog(log)
    const replayed = load(folder)
    kafka.writeFiles(folder, {
      [kafka.snapshotName(endOffset)]: kafka.encodeKafkaSnapshot(snapshot),
    })
    const restored = load(folder)
    expect(readKafkaLog(folder).batches).toHaveLength(log.length - endOffset)
    expect(restored.endOffset, `seed ${seed}`).toBe(replayed.endOffset)
    expect([...snapshotRecords(restored)], `seed ${seed}`).toEqual([...snapshotRecords(replayed)])
  }
})

test('a torn tail is dropped, and corruption before the last batch is rejected', () => {
  for (const seed of seeds) {
    const random = new Prng(seed)
    const log = [...randomHistory(random).log, record('NoOpRecord')]
    const folder = writeLog(log)
    const { batches } = readKafkaLog(folder)
    const bytes = kafka.encodeSegment(inBatches(log))
    const at = random.between(0, log.length - 2)
    const [start, end] = [at, at + 1].map(
      n => kafka.encodeSegment(inBatches(log.slice(0, n))).length,
    )
    kafka.writeFiles(folder, {
      [kafka.firstSegment]: bytes.subarray(0, random.between(start, end - 1)),
    })
    expect(readKafkaLog(folder).batches, `seed ${seed}`).toEqual(batches.slice(0, at))
    bytes[random.between(start, end - 1)] ^= 0x40
    kafka.writeFiles(folder, { [kafka.firstSegment]: bytes })
    expect(() => readKafkaLog(folder), `seed ${seed}`).toThrow(CliError)
  }
})

test('a truncated snapshot or record is rejected', () => {
  for (const seed of seeds) {
    const random = new Prng(seed)
    const truncate = (bytes: Uint8Array) => bytes.subarray(0, random.between(0, bytes.length - 1))
    const { log, endOffset, snapshot } = randomHistory(random)
    const [folder, name] = [writeLog(log), kafka.snapshotName(endOffset)]
    kafka.writeFiles(folder, { [name]: truncate(kafka.encodeKafkaSnapshot(snapshot)) })
    expect(() => readKafkaLog(folder), `seed ${seed}`).toThrow(`${name} is corrupt`)
    for (const value of log)
      expect(() => decodeMetadataRecord(truncate(value))).toThrow(ProtocolError)
  }
})

test.each([
  [{ leader: 2, isr: [1, 2] }, [2], [1]],
  [{ leader: 3, isr: [3], eligibleLeaderReplicas: [2] }, [3], [2]],
  [{ leader: -1, isr: [2] }, [2], undefined],
  [{ leader: -1, isr: [], eligibleLeaderReplicas: [2, 3], lastKnownElr: [3] }, [3], [2]],
  [{ leader: -1, isr: [], eligibleLeaderReplicas: [2], lastKnownElr: [3] }, [2], undefined],
  [{ leader: -1, isr: [], lastKnownElr: [3] }, [3], [1, 2, 3]],
])('a partition with %j waits for broker %j', (state, isr, lastKnownElr) => {
  const [partition] = load(writeLog(kafka.topic('a', [1, 2, 3], state))).topicsByName.get(
    'a',
  ).partitions
  expect([partition.leader, partition.isr, partition.lastKnownElr]).toEqual([-1, isr, lastKnownElr])
})

test('only completed metadata transactions are applied', () => {
  const begin = (name: string) => [record('BeginTransactionRecord'), ...kafka.topic(name)]
  const log = [
    ...begin('aborted'),
    record('AbortTransactionRecord'),
    ...begin('completed'),
    record('EndTransactionRecord'),
    ...begin('open'),
  ]
  expect([...load(writeLog(log)).topicsByName.keys()]).toEqual(['completed'])
})

test('security metadata and producer IDs are imported, and revocations stay in effect', () => {
  const acl = {
    resourceType: 2,
    resourceName: 'a',
    patternType: 3,
    operation: 3,
    permissionType: 3,
  }
  const entity = (entityName: string) => ({
    entity: [{ entityType: 'user', entityName }],
    key: 'producer_byte_rate',
  })
  const grants = ['alice', 'bob'].flatMap(name => [
    record('AccessControlEntryRecord', {
      ...acl,
      id: idOf(name),
      principal: `User:${name}`,
      host: '*',
    }),
    record('UserScramCredentialRecord', { name, mechanism: 2, iterations: 4096 }),
    record('ClientQuotaRecord', { ...entity(name), value: 5 }),
    record('DelegationTokenRecord', { tokenId: name, expirationTimestamp: 7, maxTimestamp: 9 }),
  ])
  const image = load(
    writeLog([
      ...grants,
      record('RemoveAccessControlEntryRecord', { id: idOf('bob') }),
      record('RemoveUserScramCredentialRecord', { name: 'bob', mechanism: 2 }),
      record('ClientQuotaRecord', { ...entity('bob'), remove: true }),
      record('RemoveDelegationTokenRecord', { tokenId: 'bob' }),
      record('ProducerIdsRecord', { nextProducerId: 3000 }),
    ]),
  )
  expect([...snapshotRecords(image)]).toMatchObject([
    { kind: 'formatVersion', version: 2 },
    { nextProducerId: 3000 },
    { kind: 'initialized', subject: 'scramCredentials' },
    { ...acl, principal: 'User:alice' },
    { user: 'alice', mechanism: 'SCRAM-SHA-512', iterations: 4096 },
    { entity: { user: 'alice' }, value: 5 },
    { tokenId: 'alice', expiryTimestampMs: 7, maxTimestampMs: 9 },
  ])
})

test('a topic inherits configs that precede it, from the log as from a snapshot', () => {
  const log = [kafka.config(2, 'a', 'retention.ms', '5'), ...kafka.topic('a')]
  const folder = writeLog(log)
  const replayed = [...snapshotRecords(load(folder))]
  kafka.writeFiles(folder, { [kafka.snapshotName(log.length)]: kafka.encodeKafkaSnapshot(log) })
  expect([...snapshotRecords(load(folder))]).toEqual(replayed)
  const removal = record('RemoveTopicRecord', { topicId: idOf('a') })
  expect(load(writeLog([...log, removal, ...kafka.topic('a')])).configs.size).toBe(0)
})

test('a missing segment is rejected even if the next one is empty', () => {
  const folder = writeLog(kafka.topic('a'))
  kafka.writeFiles(folder, { [segmentFileName(5, 'log')]: '' })
  expect(() => readKafkaLog(folder)).toThrow('expected offset 2, but found 5')
})
