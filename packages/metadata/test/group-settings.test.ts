import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseOffsetReset } from '../src/configs/offset-reset.ts'
import {
  Delta,
  describeGroupConfigs,
  emptyImage,
  featureLevelOf,
  formatVersionOf,
  resolveGroupSettings,
  groupSettingsWarnings,
  groupIdsWithConfigs,
  type Image,
  type MetadataRecord,
} from '../src/index.ts'
import { decodeSnapshot, encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'

const none = new Map<string, string>()
const file = (values: Record<string, string>) => new Map(Object.entries(values))

const set = (resourceName: string, key: string, value: string, resourceType = 'group') =>
  ({ kind: 'config', resourceType, resourceName, key, value }) as MetadataRecord

function after(records: readonly MetadataRecord[], base: Image = emptyImage): Image {
  const delta = new Delta(base)
  for (const record of records) delta.replay(record)
  return delta.apply(base.endOffset + 1)
}

test('without any setting a group has the defaults of Kafka', () => {
  const times = { sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 1000 }
  expect(resolveGroupSettings(emptyImage, none, 'g')).toEqual({
    streams: {
      ...times,
      maxSize: 2 ** 31 - 1,
      initialRebalanceDelayMs: 3000,
      standbyReplicas: 0,
      taskOffsetIntervalMs: 60_000,
      acceptableRecoveryLag: 10_000,
      rackAwareTags: [],
    },
    consumer: {
      ...times,
      maxSize: 2 ** 31 - 1,
      assignors: ['uniform', 'range'],
      migrationPolicy: 'bidirectional',
    },
    share: {
      ...times,
      maxSize: 200,
      recordLockDurationMs: 30_000,
      deliveryCountLimit: 5,
      partitionMaxRecordLocks: 2000,
      autoOffsetReset: { kind: 'latest' },
      isolationLevel: 'read_uncommitted',
      renewAcknowledgeEnable: true,
    },
  })
})

test("a group's own value comes before that of the broker, of all brokers and of the file", () => {
  const key = 'group.consumer.assignment.interval.ms'
  const properties = file({ [key]: '1' })
  const image = after([
    set('', key, '2', 'broker'),
    set('7', key, '3', 'broker'),
    set('g', 'consumer.assignment.interval.ms', '4'),
  ])
  const intervalOf = (from: Image, groupId: string, brokerId: number): number =>
    resolveGroupSettings(from, properties, groupId, brokerId).consumer.assignmentIntervalMs
  expect([
    intervalOf(emptyImage, 'g', 7),
    intervalOf(image, 'h', 8),
    intervalOf(image, 'h', 7),
    intervalOf(image, 'g', 7),
  ]).toEqual([1, 2, 3, 4])
  const [described] = describeGroupConfigs(image, properties, 'g', 7)
  expect(described?.synonyms.map(({ value }) => value)).toEqual(['4', '3', '2', '1', '1000'])
})

test("a stored value outside of this broker's bounds is clamped, and the broker's own value widens them", () => {
  const image = after([
    set('g', 'consumer.session.timeout.ms', '1000'),
    set('g', 'share.session.timeout.ms', '10000'),
    set('g', 'share.delivery.count.limit', '25'),
  ])
  expect(
    resolveGroupSettings(image, file({ 'group.share.session.timeout.ms': '6000' }), 'g'),
  ).toMatchObject({
    consumer: { sessionTimeoutMs: 45_000 },
    share: { sessionTimeoutMs: 10_000, deliveryCountLimit: 10 },
  })
})

test('the settings are the same object until a relevant config changes', () => {
  const image = after([set('g', 'share.isolation.level', 'read_committed')])
  const settings = resolveGroupSettings(image, none, 'g')
  const other = after([set('h', 'share.auto.offset.reset', 'earliest')], image)
  expect(resolveGroupSettings(other, none, 'g')).toBe(settings)
  const own = after([set('g', 'share.renew.acknowledge.enable', 'FALSE')], other)
  expect(resolveGroupSettings(own, none, 'g').share).toMatchObject({
    isolationLevel: 'read_committed',
    renewAcknowledgeEnable: false,
  })
})

test('properties with which Kafka would not start are adjusted, with a warning', () => {
  const properties = file({
    'group.consumer.session.timeout.ms': '3000',
    'group.consumer.assignors':
      'com.example.Mine,org.apache.kafka.coordinator.group.assignor.RangeAssignor',
  })
  expect(resolveGroupSettings(emptyImage, properties, 'g').consumer).toMatchObject({
    heartbeatIntervalMs: 1000,
    assignors: ['range'],
  })
  expect(groupSettingsWarnings(properties)).toEqual([
    expect.stringContaining('com.example.Mine is ignored'),
    expect.stringContaining('1000 is used instead'),
  ])
  expect(groupSettingsWarnings(none)).toEqual([])
})

test.for([
  '',
  'none',
  'Earliest',
  'by_duration',
  'by_duration:',
  'by_duration:P',
  'by_duration:P1DT',
  'by_duration:-PT1S',
  'by_duration:PT-1S',
  'by_duration:P1M',
  'by_duration:1h',
])('"%s" is not a valid offset reset strategy', text => expect(parseOffsetReset(text)).toBeNull())

test('a duration is the sum of its parts', async () => {
  const part = fc.nat(100_000)
  const property = fc.property(part, part, part, part, (days, hours, minutes, ms) => {
    expect(parseOffsetReset(`by_duration:P${days}DT${hours}H${minutes}M${ms / 1000}S`)).toEqual({
      kind: 'byDuration',
      durationMs: ((days * 24 + hours) * 60 + minutes) * 60_000 + ms,
    })
  })
  await fc.assert(property, { seed: 39 })
})

test('group configs and feature levels need format 2, and survive a snapshot', () => {
  const records: MetadataRecord[] = [
    set('topic:a:b', 'share.auto.offset.reset', 'earliest'),
    { kind: 'featureLevel', name: 'share.version', level: 0 },
  ]
  expect(records.map(formatVersionOf)).toEqual([2, 2])
  const image = decodeSnapshot(
    encodeSnapshot(after([{ kind: 'formatVersion', version: 2 }, ...records])),
    1,
  )
  expect(groupIdsWithConfigs(image)).toEqual(['topic:a:b'])
  expect([featureLevelOf(image, 'group.version'), featureLevelOf(image, 'share.version')]).toEqual([
    1, 0,
  ])
})
