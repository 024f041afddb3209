import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  encodeGroupMetadataKey,
  encodeOffsetCommitKey,
  encodeVersioned,
  groupMetadataValue,
  offsetCommitValue,
} from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { describe, expect, test } from 'vitest'
import type { ConsumedRecord } from '@trimaran/client'
import { dateText } from '../src/data/consumer-perf-test.ts'
import { formatterFor } from '../src/data/formatters.ts'
import { startTrimaran, type Outcome, type Running } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'

const { cluster } = await sharedCluster(1)

const start = (name: string, args: readonly string[], input = ''): Running =>
  startTrimaran(['script', name, '--bootstrap-server', cluster.bootstrapServers, ...args], {
    input,
  })
const script = (name: string, ...args: readonly string[]): Promise<Outcome> =>
  start(name, args).ended

const events = (stdout: string): object[] =>
  stdout
    .trimEnd()
    .split('\n')
    .map(line => {
      const { timestamp, ...event } = JSON.parse(line) as { readonly timestamp: number }
      expect(timestamp).toBeGreaterThan(0)
      return event
    })

test('the verifiable tools report what they produced, consumed and committed', async () => {
  const limits = ['--topic', 'verified', '--max-messages', '2']
  const wrote = await script('kafka-verifiable-producer', ...limits, '--value-prefix', '7')
  const about = { key: null, topic: 'verified', partition: 0 }
  expect(events(wrote.stdout)).toEqual([
    { name: 'startup_complete' },
    { name: 'producer_send_success', ...about, value: '7.0', offset: 0 },
    { name: 'producer_send_success', ...about, value: '7.1', offset: 1 },
    { name: 'shutdown_complete' },
    expect.objectContaining({ name: 'tool_data', sent: 2, acked: 2, target_throughput: -1 }),
  ])
  const group = ['--group-id', 'verifiers', '--verbose']
  const read = await script('kafka-verifiable-consumer', ...limits, ...group)
  const partitions = [{ topic: 'verified', partition: 0 }]
  expect(events(read.stdout)).toEqual([
    { name: 'startup_complete' },
    { name: 'partitions_assigned', partitions },
    { name: 'record_data', ...about, value: '7.0', offset: 0 },
    { name: 'record_data', ...about, value: '7.1', offset: 1 },
    {
      name: 'records_consumed',
      count: 2,
      partitions: [{ ...partitions[0], count: 2, minOffset: 0, maxOffset: 1 }],
    },
    { name: 'offsets_committed', offsets: [{ ...partitions[0], offset: 2 }], success: true },
    { name: 'partitions_revoked', partitions },
    { name: 'shutdown_complete' },
  ])
})

test('the performance tools print the formats that scripts parse', async () => {
  const settings = ['--producer-props', 'acks=1', 'linger.ms=5', 'buffer.memory=1000000']
  const size = ['--num-records', '2000', '--record-size', '100', '--throughput', '-1']
  const wrote = await script('kafka-producer-perf-test', '--topic', 'load', ...size, ...settings)
  expect(wrote.stderr).toContain('Ignoring unsupported properties: buffer.memory.')
  expect(wrote.stdout).toMatch(
    /^2000 records sent, [\d.]+ records\/sec \([\d.]+ MB\/sec\), [\d.]+ ms avg latency, [\d.]+ ms max latency, \d+ ms 50th, \d+ ms 95th, \d+ ms 99th, \d+ ms 99\.9th\.\n$/,
  )
  const read = await script('kafka-consumer-perf-test', '--topic', 'load', '--messages', '2000')
  const [header = '', line = ''] = read.stdout.split('\n')
  expect(header.split(', ').slice(0, 5)).toEqual([
    'start.time',
    'end.time',
    'data.consumed.in.MB',
    'MB.sec',
    'data.consumed.in.nMsg',
  ])
  expect(line.split(', ')).toHaveLength(header.split(', ').length)
  expect(line.split(', ')[4]).toBe('2000')
  const places = [cluster.bootstrapServers, 'turns', '3', 'all', '10']
  const turns = await startTrimaran(['script', 'kafka-e2e-latency', ...places]).ended
  expect(turns.stdout).toMatch(
    /^Topic "turns" does not exist\. .*\n0\t[\d.]+\nAvg latency: [\d.]+ ms\nPercentiles: 50th = \d+, 99th = \d+, 99\.9th = \d+\n$/,
  )
})

test.each([
  ['many', '10', 'num-records must be a non-negative number, not "many".'],
  ['3', '1k', 'record-size must be a non-negative number, not "1k".'],
])('kafka-e2e-latency rejects %s records of %s bytes', async (count, size, message) => {
  const args = [cluster.bootstrapServers, 'unmeasured', count, 'all', size]
  const { code, stderr } = await startTrimaran(['script', 'kafka-e2e-latency', ...args]).ended
  expect(stderr).toContain(message)
  expect(code).toBe(1)
  expect(cluster.topicNames()).not.toContain('unmeasured')
})

test('what is copied to another cluster keeps key, headers and time, and a graceful restart creates no duplicates', async () => {
  await using target = await startCluster({ nodes: 1 })
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-mirror-'))
  const file = (name: string, ...lines: readonly string[]): string => {
    writeFileSync(join(directory, name), lines.join('\n'))
    return join(directory, name)
  }
  const servers = `bootstrap.servers=${cluster.bootstrapServers}`
  const from = file('from', servers, 'group.id=copier', 'auto.offset.reset=earliest')
  const to = file('to', `bootstrap.servers=${target.bootstrapServers}`)
  const mirror = (producerConfig: string): Running =>
    startTrimaran([
      'script',
      'kafka-mirror-maker',
      '--whitelist',
      'copied.*',
      '--num.streams',
      '2',
      '--consumer.config',
      from,
      '--producer.config',
      producerConfig,
    ])
  const parse = ['parse.key=true', 'parse.headers=true'].flatMap(each => ['--property', each])
  const write = (text: string): Promise<Outcome> =>
    start('kafka-console-producer', ['--topic', 'copied', ...parse], text).ended
  const readFrom = async (bootstrapServers: string, count: number): Promise<string> => {
    const parts = ['key', 'headers', 'timestamp'].flatMap(each => [
      '--property',
      `print.${each}=true`,
    ])
    const limits = ['--from-beginning', '--max-messages', `${count}`, '--timeout-ms', '20000']
    const where = ['--bootstrap-server', bootstrapServers, '--topic', 'copied']
    return (
      await startTrimaran(['script', 'kafka-console-consumer', ...where, ...limits, ...parts]).ended
    ).stdout
  }
  try {
    await write('h:1\ta\tone\n')
    for (const [text, count] of [
      ['h:2\tb\ttwo\n', 2],
      ['h:3\tc\tthree\n', 3],
    ] as const) {
      const running = mirror(to)
      await write(text)
      expect(await readFrom(target.bootstrapServers, count)).toBe(
        await readFrom(cluster.bootstrapServers, count),
      )
      running.child.kill('SIGTERM')
      const { code, stderr } = await running.ended
      expect(code).toBe(143)
      expect(stderr).toMatch(/WARN Only records are copied.*\n.*WARN Aborted records are copied/)
    }
    expect((await mirror(file('itself', servers)).ended).stderr).toContain('the same cluster')
  } finally {
    rmSync(directory, { recursive: true })
  }
}, 60_000)

test('a long-running console consumer is listed as a group', async () => {
  const consumer = start('kafka-console-consumer', ['--topic', 'turns'])
  const groups = async (): Promise<string> =>
    (await script('kafka-consumer-groups', '--list')).stdout
  await expect.poll(groups, { timeout: 20_000 }).toMatch(/^console-consumer-\d+$/m)
  consumer.child.kill('SIGINT')
  await consumer.ended
})

test('replicas that are the same have no lag, and one partition is read without a group', async () => {
  const args = ['--time', '-2', '--report-interval-ms', '100', '--topics-include', 'load']
  const running = start('kafka-replica-verification', args)
  await expect
    .poll(() => running.output(), { timeout: 20_000 })
    .toMatch(/max lag is 0 for partition load-0 at offset 2000 among 1 partitions/)
  running.child.kill('SIGINT')
  await running.ended
  const shell = ['--topic', 'verified', '--no-wait-at-logend', '--print-offsets']
  expect((await script('kafka-simple-consumer-shell', ...shell)).stdout).toBe(
    'next offset = 1\n7.0\nnext offset = 2\n7.1\n',
  )
  expect(await script('kafka-share-consumer-perf-test', '--topic', 'load')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('not supported'),
  })
})

describe('records of internal topics', () => {
  const record = (key: Uint8Array, value: Uint8Array | null): ConsumedRecord => ({
    topic: '__consumer_offsets',
    partition: 0,
    offset: 0,
    key,
    value,
    headers: [],
    timestampMs: 0,
    timestampType: 'createTime',
  })
  const print = async (className: string, each: ConsumedRecord): Promise<string> =>
    Buffer.from((await formatterFor(className, new Map()))(each)).toString()
  const committed = record(
    encodeOffsetCommitKey('g', 't', 1),
    encodeVersioned(offsetCommitValue, 3, { offset: 5, metadata: '', commitTimestamp: 9 }),
  )
  const empty = record(
    encodeGroupMetadataKey('g'),
    encodeVersioned(groupMetadataValue, 3, {
      protocolType: 'consumer',
      generation: 2,
      protocol: null,
      leader: null,
      members: [],
    }),
  )

  test('the formatters of 3.x and earlier print lines, also where a backslash was left', async () => {
    const scala = String.raw`kafka.coordinator.group.GroupMetadataManager\$`
    expect(await print(`${scala}OffsetsMessageFormatter`, committed)).toBe(
      '[g,t,1]::OffsetAndMetadata(offset=5, leaderEpoch=Optional.empty, metadata=, commitTimestamp=9, expireTimestamp=None)\n',
    )
    expect(await print(`${scala}GroupMetadataMessageFormatter`, empty)).toBe(
      'g::GroupMetadata(groupId=g, generation=2, protocolType=Some(consumer), currentState=Empty, members=HashMap())\n',
    )
    expect(await print(`${scala}OffsetsMessageFormatter`, empty)).toBe('')
  })

  test('the formatters of 4.x print JSON', async () => {
    const tools = 'org.apache.kafka.tools.consumer'
    expect(await print(`${tools}.OffsetsMessageFormatter`, committed)).toBe(
      '{"key":{"type":1,"data":{"group":"g","topic":"t","partition":1}},"value":{"version":3,"data":{"offset":5,"leaderEpoch":-1,"metadata":"","commitTimestamp":9}}}',
    )
    expect(await print(`${tools}.GroupMetadataMessageFormatter`, empty)).toBe(
      '{"key":{"type":2,"data":{"group":"g"}},"value":{"version":3,"data":{"protocolType":"consumer","generation":2,"protocol":null,"leader":null,"currentStateTimestamp":-1,"members":[]}}}',
    )
    await expect(formatterFor('com.example.Mine', new Map())).rejects.toThrow(/Java/)
  })
})

test('times follow the Java date format', () => {
  const atMs = new Date(2024, 4, 1, 2, 3, 4, 5).getTime()
  expect(dateText(atMs)).toBe('2024-05-01 02:03:04:005')
  expect(dateText(atMs, 'dd.MM.yy H:mm')).toBe('01.05.24 2:03')
})
