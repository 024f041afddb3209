import { exec } from 'node:child_process'
import { writeFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test, vi } from 'vitest'
import { GroupMember, Producer, withClient } from '@trimaran/client'
import { formatJavaDouble } from '@trimaran/dump/java-decimal'
import { apis } from '@trimaran/protocol'
import { fill } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { resolveDeserializer } from '../src/data/deserializers.ts'
import { lineReader } from '../src/data/line-reader.ts'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'

const { cluster, client: admin } = await sharedCluster(1)

const script = (name: string, args: readonly string[], input?: string): Promise<Outcome> =>
  startTrimaran(
    ['script', name, '--bootstrap-server', cluster.bootstrapServers, ...args],
    input === undefined ? {} : { input },
  ).ended
const produce = (args: readonly string[], input: string): Promise<Outcome> =>
  script('kafka-console-producer.sh', args, input)
const consume = (...args: readonly string[]): Promise<Outcome> =>
  script('kafka-console-consumer.sh', args)

const properties = (name: string, ...settings: readonly string[]): string[] =>
  settings.flatMap(each => [`--${name}`, each])

describe('kafka-console-producer and kafka-console-consumer', () => {
  test('headers, keys, values and nulls come back as Kafka prints them', async () => {
    const input = 'h1:v1,h2:v2\tk\tv\nh3:\t\t\nNUL\tNUL\tNUL\nh4:NUL\tk2\tNUL\n'
    const how = properties('property', 'parse.key=true', 'parse.headers=true', 'null.marker=NUL')
    expect(await produce(['--topic', 'parts', ...how], input)).toEqual({
      code: 0,
      stdout: '',
      stderr: '',
    })
    const all = ['--topic', 'parts', '--from-beginning', '--max-messages', '4']
    const wanted = ['timestamp', 'partition', 'offset', 'headers', 'key'].map(
      part => `print.${part}=true`,
    )
    const { stdout, stderr } = await consume(...all, ...properties('formatter-property', ...wanted))
    expect(stdout.replaceAll(/CreateTime:\d{13}/g, 'CreateTime:T').split('\n')).toEqual([
      'CreateTime:T\tPartition:0\tOffset:0\th1:v1,h2:v2\tk\tv',
      'CreateTime:T\tPartition:0\tOffset:1\th3:\t\t',
      'CreateTime:T\tPartition:0\tOffset:2\tNO_HEADERS\tnull\tnull',
      'CreateTime:T\tPartition:0\tOffset:3\th4:null\tk2\tnull',
      '',
    ])
    expect(stderr).toBe('Processed a total of 4 messages\n')
    const keysOnly = ['print.value=false', 'print.key=true', 'null.literal=NIL', 'line.separator=;']
    const keys = await consume(...all, ...properties('property', ...keysOnly))
    expect(keys.stdout).toBe('k;;NIL;k2;')
  })

  test('the producer exits with 1 on a line without a separator, after sending the earlier lines', async () => {
    const how = ['--topic', 'halves', ...properties('reader-property', 'parse.key=true')]
    const outcome = await produce(how, 'a\tb\ncd\n')
    expect(outcome).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("No key separator found on line number 2: 'cd'"),
    })
    const read = await consume('--topic', 'halves', '--from-beginning', '--timeout-ms', '200')
    expect(read).toMatchObject({ code: 0, stdout: 'b\n' })
    expect(read.stderr).toContain('TimeoutException')
    expect(read.stderr).toMatch(/Processed a total of 1 messages\n$/)
  })

  test('auto.offset.reset supports by_duration, and rejects unknown values', async () => {
    await cluster.createTopic({ name: 'aged', partitions: 1 })
    const timestampMs = Date.now() - 7_200_000
    await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
      const producer = new Producer(client, { topic: 'aged', acks: -1 })
      await producer.open()
      await producer.send({ key: null, value: Buffer.from('old'), timestampMs })
      await producer.send({ key: null, value: Buffer.from('new') })
      await producer.flush()
    })
    const reset = (policy, ...more) =>
      consume(
        '--topic',
        'aged',
        '--max-messages',
        '1',
        ...more,
        '--command-property',
        `auto.offset.reset=${policy}`,
      )
    const [lastHour, mistyped, none] = await Promise.all([
      reset('by_duration:PT1H', '--property', 'print.epoch=true', '--property', 'print.keys=true'),
      reset('EARLIEST'),
      reset('none', '--group', 'strict'),
    ])
    expect(lastHour.stdout).toBe('Epoch:0\tnew\n')
    expect(lastHour.stderr).toContain('Ignoring unsupported properties: print.keys.')
    expect(mistyped).toMatchObject({ code: 1, stderr: expect.stringContaining('not "EARLIEST"') })
    expect(none).toMatchObject({ code: 1, stderr: expect.stringContaining('no reset policy') })
  })

  test('a consumer offers the assignor that its settings name', async () => {
    await produce(['--topic', 'shared'], 'a\n')
    await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
      const member = new GroupMember(client, 'turns', ['other'], { assignors: ['roundrobin'] })
      await cluster.createTopic({ name: 'other' })
      await member.join()
      const strategy =
        'partition.assignment.strategy=org.apache.kafka.clients.consumer.RoundRobinAssignor'
      const how = ['--group', 'turns', '--from-beginning', '--command-property', strategy]
      const reading = consume('--topic', 'shared', '--max-messages', '1', ...how)
      await vi.waitUntil(() => member.needsRejoin, 20_000)
      await member.join()
      expect((await reading).stdout).toBe('a\n')
      await member.leave()
    })
  })

  test('a group resumes at its committed offset, and a partition can be read from any offset', async () => {
    await produce(['--topic', 'numbers', '--compression-codec'], '0\n1\n2\n3\n')
    const asGroup = ['--topic', 'numbers', '--group', 'readers', '--from-beginning']
    expect((await consume(...asGroup, '--max-messages', '3')).stdout).toBe('0\n1\n2\n')
    expect((await consume(...asGroup, '--max-messages', '1')).stdout).toBe('3\n')
    const partition = ['--topic', 'numbers', '--partition', '0', '--max-messages', '1', '--offset']
    expect((await consume(...partition, '2')).stdout).toBe('2\n')
    expect((await consume(...partition, 'earliest')).stdout).toBe('0\n')
    expect(await consume('--topic', 'numbers', '--offset', '2')).toMatchObject({ code: 1 })
  })

  test('a topic that does not exist yet is waited for, and read from its first record', async () => {
    const topic = ['--bootstrap-server', cluster.bootstrapServers, '--include', 'later.*']
    const requests = vi.spyOn(cluster.node(1), 'serve')
    const named = ['--consumer-property', 'client.id=waiting-consumer']
    const waiting = startTrimaran(['script', 'kafka-console-consumer', ...topic, ...named])
    // A topic that exists at the consumer's first search is read from its end, so wait until the
    // search repeats.
    const sent = () =>
      requests.mock.calls
        .flat()
        .filter(
          each => each instanceof Uint8Array && Buffer.from(each).includes('waiting-consumer'),
        )
    await expect.poll(() => sent().length, { timeout: 10_000 }).toBeGreaterThan(3)
    requests.mockRestore()
    await produce(['--topic', 'later-on', '--sync'], 'here\n')
    await expect.poll(() => waiting.output(), { timeout: 10_000 }).toBe('here\n')
    waiting.child.kill('SIGINT')
    expect(await waiting.ended).toMatchObject({
      code: 130,
      stderr: 'Processed a total of 1 messages\n',
    })
  })

  test('the consumer exits with 1 on a record that cannot be formatted, unless configured to skip it', async () => {
    await produce(['--topic', 'texts'], '12345678\nshort\n')
    const long = 'value.deserializer=org.apache.kafka.common.serialization.LongDeserializer'
    const how = ['--topic', 'texts', '--from-beginning', '--property', long, '--max-messages', '2']
    const failed = await consume(...how)
    expect(failed).toMatchObject({ code: 1, stdout: '3544952156018063160\n' })
    expect(failed.stderr).toContain('Processed a total of 2 messages')
    expect(failed.stderr).toContain('Size of data received by LongDeserializer is not 8')
    expect(await consume(...how, '--skip-message-on-error')).toMatchObject({ code: 0 })
  })

  test('a closed output pipe ends the consumer', async () => {
    await produce(['--topic', 'enough'], 'one\ntwo\nthree\n')
    const main = join(import.meta.dirname, '../../cli/src/main.ts')
    const from = `--bootstrap-server ${cluster.bootstrapServers} --topic enough --from-beginning`
    const command = `"${process.execPath}" "${main}" script kafka-console-consumer ${from} | head -1`
    expect((await promisify(exec)(command)).stdout).toBe('one\n')
  })

  test.for([
    ['native', 'consume'],
    ['script', 'script kafka-console-consumer --topic'],
  ])('unwritable output is a one-line error, and commits nothing: %s', async ([name, tool]) => {
    await cluster.createTopic({ name, partitions: 1 })
    await fill(admin, name, 0, 1)
    const main = join(import.meta.dirname, '../../cli/src/main.ts')
    const from = `--bootstrap-server ${cluster.bootstrapServers} --group ${name} --from-beginning`
    // A read-only descriptor fails like a full disk, and macOS has no /dev/full.
    const command = `"${process.execPath}" "${main}" ${tool} ${name} ${from} 1</dev/null`
    await expect(promisify(exec)(command)).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^error: Cannot write to standard output.*EBADF.*\n$/),
    })
    const coordinator = await admin.coordinator(name)
    const { topics } = await coordinator.requestUpTo(apis.offsetFetch, 7, {
      groupId: name,
      topics: null,
    })
    const offsets = topics.flatMap(each => each.partitions).map(each => each.committedOffset)
    expect(offsets).not.toContain(1)
  })

  test('the consumer survives a deleted topic, and fails for an illegal name', async () => {
    const servers = ['--bootstrap-server', cluster.bootstrapServers]
    const waiting = startTrimaran([
      'script',
      'kafka-console-consumer',
      ...servers,
      '--include',
      'gone|kept',
      '--from-beginning',
    ])
    await produce(['--topic', 'gone'], 'first\n')
    await expect.poll(() => waiting.output(), { timeout: 10_000 }).toBe('first\n')
    await script('kafka-topics', ['--delete', '--topic', 'gone'])
    await produce(['--topic', 'kept'], 'second\n')
    await expect.poll(() => waiting.output(), { timeout: 15_000 }).toBe('first\nsecond\n')
    waiting.child.kill('SIGTERM')
    expect((await waiting.ended).code).toBe(143)
    expect(await consume('--topic', 'no/name')).toMatchObject({ code: 1 })
  }, 40_000)

  test('properties are also read from files, and the command line takes precedence', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-scripts-'))
    const file = join(directory, 'reader.properties')
    writeFileSync(file, 'parse.key=true\nkey.separator=:\n')
    try {
      const dash = properties('property', 'key.separator=-')
      await produce(['--topic', 'files', '--reader-config', file, ...dash], 'a:b-c\n')
      const key = ['--formatter-config', file, ...properties('property', 'print.key=true')]
      const read = await consume('--topic', 'files', '--from-beginning', '--max-messages=1', ...key)
      expect(read.stdout).toBe('a:b:c\n')
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
})

describe('bytes of records', () => {
  const printed = (className: string, hex: string): string =>
    Buffer.from(resolveDeserializer(className)?.(Buffer.from(hex, 'hex')) ?? []).toString()
  const serialization = 'org.apache.kafka.common.serialization'

  test('values are printed as Java prints them', () => {
    expect(printed(`${serialization}.IntegerDeserializer`, 'fffffffe')).toBe('-2')
    expect(printed(`${serialization}.LongDeserializer`, '7fffffffffffffff')).toBe(
      '9223372036854775807',
    )
    expect(printed('StringDeserializer', '41eda080')).toBe('A\ufffd')
    expect(printed('FloatDeserializer', '3dcccccd')).toBe('0.1')
    expect(printed('BytesDeserializer', '41005c')).toBe(String.raw`A\x00\x5C`)
    expect([0, 1, 1e7, 12_345_678, 0.0001, 0.5].map(value => formatJavaDouble(value))).toEqual([
      '0.0',
      '1.0',
      '1.0E7',
      '1.2345678E7',
      '1.0E-4',
      '0.5',
    ])
    expect(() => printed('LongDeserializer', '00')).toThrow(
      'Size of data received by LongDeserializer is not 8',
    )
  })

  test('a malformed line becomes a value if errors are to be ignored', () => {
    const read = lineReader(
      new Map([
        ['parse.key', 'true'],
        ['ignore.error', 'true'],
      ]),
    )
    expect(read(Buffer.from('alone'), 1)).toEqual({
      key: null,
      value: Buffer.from('alone'),
      headers: [],
    })
    expect(() => lineReader(new Map([['headers.separator', ':']]))).toThrow(/may not be equal/)
  })
})
