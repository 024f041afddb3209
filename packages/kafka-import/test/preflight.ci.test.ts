import fs from 'node:fs'
import { join } from 'node:path'
import { loadConfig } from '@trimaran/config/server-config'
import { segmentFileName } from '@trimaran/log/directory/file-names'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { importNode } from '../../cli/src/commands/import.ts'
import { planImport } from '@trimaran/kafka-import'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'

const batch = (baseOffset: number, timestampMs = Date.now()) =>
  encodeBatch({ baseOffset, partitionLeaderEpoch: 1, records: [{ value: null, timestampMs }] })
const batchBytes = batch(0).length
const checkpoint = (offset: number): string => `0\n1\norders 0 ${offset}\n`

/** `orders` has two flushed segments of three batches each. */
function createNode({ replicas = [1], records = [], timestampMs = Date.now() } = {}) {
  const root = kafka.temporaryDirectory()
  const source = join(root, 'kafka')
  kafka.formatDirectory(source)
  const values = [...replicas.map(id => kafka.broker(id)), ...kafka.topic('orders', replicas)]
  kafka.writeMetadataLog(source, [{ epoch: 1, values: [...values, ...records] }])
  kafka.writePartition(source, 'orders', [])
  const segment = (base: number) => join(source, 'orders-0', segmentFileName(base, 'log'))
  for (const base of [0, 3])
    fs.writeFileSync(segment(base), Buffer.concat([0, 1, 2].map(n => batch(base + n, timestampMs))))
  kafka.writeFiles(source, {
    'recovery-point-offset-checkpoint': checkpoint(6),
    'orders-0/leader-epoch-checkpoint': '0\n1\n1 0\n',
  })
  const flip = (base: number, position: number, mask = 1): void => {
    const bytes = fs.readFileSync(segment(base))
    bytes[position] ^= mask
    fs.writeFileSync(segment(base), bytes)
  }
  const plan = (settings = {}, options = {}) =>
    planImport(
      [source],
      loadConfig({ overrides: { 'log.dirs': join(root, 'new'), ...settings } }),
      options,
    )
  return { root, source, segment, flip, plan }
}

const clean = { errors: [], warnings: [] }

describe('segment verification', () => {
  test('finds a flipped bit in any byte of a sealed segment', async () => {
    const { flip, plan } = createNode()
    for (let position = 0; position < 3 * batchBytes; position++) {
      flip(0, position, 1 << (position % 8))
      expect((await plan()).errors, `byte ${position}`).toEqual([
        expect.stringContaining('orders-0'),
      ])
      flip(0, position, 1 << (position % 8))
    }
  })

  test('rejects a corrupt only copy, until its records are deleted or the check is skipped', async () => {
    const { source, flip, plan } = createNode()
    flip(0, batchBytes + 30)
    expect((await plan()).errors.join()).toMatch(/checksum mismatch.*\(offset 1\).*before offset 3/)
    expect(await plan({}, { verification: 'never' })).toMatchObject({
      ...clean,
      areSegmentsVerified: false,
    })
    kafka.writeFiles(source, { 'log-start-offset-checkpoint': checkpoint(3) })
    expect(await plan()).toMatchObject({ ...clean, areSegmentsVerified: true })
    flip(3, 2 * batchBytes + 30)
    expect((await plan()).errors.join()).toContain('(offset 5)')
  })

  test('verifies a .swap segment instead of the segments that it replaces', async () => {
    const { segment, flip, plan } = createNode()
    fs.writeFileSync(segment(6), batch(6))
    const compacted = Buffer.concat([batch(1), batch(5)])
    fs.writeFileSync(`${segment(0)}.swap`, compacted)
    for (const base of [0, 3]) flip(base, 30)
    expect(await plan()).toMatchObject(clean)
    for (const base of [0, 3]) flip(base, 30)
    compacted[30] ^= 1
    fs.writeFileSync(`${segment(0)}.swap`, compacted)
    expect((await plan()).errors.join()).toMatch(/checksum mismatch in \S+\.swap/)
  })

  test('only warns if another replica is in sync', async () => {
    const { flip, plan } = createNode({ replicas: [1, 2] })
    flip(0, 30)
    expect(await plan()).toMatchObject({ ...clean, warnings: [expect.stringContaining('rebuilt')] })
  })

  test.each([
    ['a torn write', [batch(6).subarray(0, 40)], []],
    ['preallocated space', [Buffer.alloc(4096)], []],
    ['an offset gap', [batch(9)], []],
    ['a lost page', [Buffer.alloc(4096), batch(7)], [expect.stringContaining('truncated')]],
  ])('accepts %s after the recovery point', async (_, tail, warnings) => {
    const { segment, plan } = createNode()
    fs.appendFileSync(segment(3), Buffer.concat(tail))
    expect(await plan()).toMatchObject({ errors: [], warnings })
  })

  test('reports progress, and tolerates a segment that Kafka deletes meanwhile', async () => {
    const { segment, plan } = createNode()
    const onProgress = vi.fn<() => void>(() => fs.rmSync(segment(3), { force: true }))
    const { errors, placements } = await plan({}, { onProgress })
    expect(errors).toEqual([])
    expect(onProgress).toHaveBeenLastCalledWith(placements[0].sizeBytes, placements[0].sizeBytes)
  })

  test('names the topics whose records retention would delete', async () => {
    const { plan } = createNode({ timestampMs: Date.now() - 30 * 86_400_000 })
    expect((await plan()).warnings.join()).toMatch(/Topic orders .* retention.ms=604800000/)
    expect(await plan({ 'log.retention.hours': '-1' })).toMatchObject(clean)
    expect(await plan({ 'log.cleanup.policy': 'compact' })).toMatchObject(clean)
  })
})

describe('durability settings', () => {
  const from = (settings: object) => ({ kafkaProperties: new Map(Object.entries(settings)) })

  test.each([
    ['min.insync.replicas', '2', 'min.insync.replicas changes from 2 to 1 for 1 topic'],
    ['unclean.leader.election.enable', 'TRUE', 'changes from true to false'],
    ['log.flush.interval.messages', '1', 'set log.flush.interval.messages=1'],
    ['log.flush.scheduler.interval.ms', '500', 'flush.ms changes from 500'],
    ['log.retention.hours', '-1', 'retention.ms changes from -1 to 604800000'],
    ['log.retention.hours', '${vault:hours}', 'retention.ms changes from ${vault:hours}'],
    ['log.cleanup.policy', 'compact', 'changes from compact to delete'],
    ['default.replication.factor', '3', 'changes from 3 to 1.'],
    ['offsets.retention.minutes', '43200', 'changes from 43200 to 10080'],
    ['broker.rack', 'a', 'changes from a to unset'],
  ])('a dropped %s=%s is reported', async (key, value, text) => {
    const { warnings } = await createNode().plan({}, from({ [key]: value }))
    expect(warnings).toEqual([expect.stringContaining(text)])
  })

  test('equivalent and overridden values are not changes', async () => {
    const { plan } = createNode({ records: [kafka.config(4, '', 'min.insync.replicas', '2')] })
    const before = from({
      'min.insync.replicas': '3',
      'log.retention.hours': '1',
      'log.cleanup.policy': 'delete, compact',
      'log.flush.interval.messages': '9223372036854775807',
    })
    const after = { 'log.retention.ms': '3600000', 'log.cleanup.policy': 'compact,delete' }
    expect(await plan(after, before)).toMatchObject(clean)
  })

  test('a factor of an internal topic is a change only until the topic exists', async () => {
    const records = kafka.topic('__consumer_offsets', [2])
    const settings = {
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
    }
    const node = createNode({ replicas: [1, 2], records })
    expect((await node.plan(settings, from({}))).settingChanges).toMatchObject([
      { key: 'transaction.state.log.replication.factor', kafka: '3', trimaran: '1' },
    ])
  })

  test('a minimum ISR in the files needs no warning, because the controller stores it', async () => {
    const settings = { 'min.insync.replicas': '2' }
    expect(await createNode({ replicas: [1, 2] }).plan(settings)).toMatchObject({ warnings: [] })
  })

  test("the command compares with Kafka's file, or else with its own without the overrides", async () => {
    const { root, source } = createNode({ records: [kafka.config(2, 'orders', 'flush.ms', '1')] })
    kafka.writeFiles(root, { old: 'log.flush.interval.ms=5', new: 'log.retention.bytes=9' })
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    onTestFinished(() => void vi.restoreAllMocks())
    const changes = async (options: object) => {
      const override = [`log.dirs=${root}/data`, 'log.retention.bytes=-1']
      await importNode([source], {
        config: join(root, 'new'),
        override,
        dryRun: true,
        json: true,
        ...options,
      })
      return JSON.parse(write.mock.lastCall[0]).settingChanges
    }
    expect(await changes({})).toEqual([
      { key: 'retention.bytes', kafka: '9', trimaran: '-1', topics: ['orders'] },
    ])
    expect(await changes({ kafkaConfig: join(root, 'old') })).toMatchObject([
      { key: 'flush.ms', kafka: '5', topics: [] },
    ])
  })
})
