/**
 * Tests keys, headers, encodings and start offsets of `produce` and `consume`, and
 * `topics truncate`.
 */
import { TransactionalProducer } from '@trimaran/client'
import { describe, expect, test } from 'vitest'
import { createRecordFormatter } from '../src/records/formats.ts'
import { OutputBuffer } from '@trimaran/client/output-buffer'
import { parseStartPosition } from '../src/records/start-position.ts'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const { cluster, client } = await sharedCluster(1, { 'transaction.state.log.num.partitions': 1 })
const run = (line: string, input?: string | Uint8Array) =>
  command(`${line} -b ${cluster.bootstrapServers}`, input)
async function ok(line: string, input?: string | Uint8Array): Promise<string> {
  const { code, stdout, stderr } = await run(line, input)
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  return stdout
}
let topicCount = 0
async function newTopic(options = '-p 1'): Promise<string> {
  const name = `topic${++topicCount}`
  await ok(`topics create ${name} ${options}`)
  return name
}
const all = (topic: string, options = '-f value') =>
  ok(`consume ${topic} -o earliest -e ${options}`)
const jsonLines = (...records: readonly object[]): string =>
  records.map(each => `${JSON.stringify(each)}\n`).join('')
const everyByte = Buffer.from(Array.from({ length: 256 }, (_, at) => 255 - at))

describe('keys, headers and bytes', () => {
  test('a fixed key and headers go with every record', async () => {
    const topic = await newTopic()
    await ok(`produce ${topic} --key k -H a=1=x -H b:2 -H c -H a=`, 'x\nyz\n')
    expect(await all(topic, '-f %k|%h|%v|%K|%S\\n')).toBe(
      'k|a=1=x,b=2,c,a=|x|1|1\nk|a=1=x,b=2,c,a=|yz|1|2\n',
    )
  })

  test('keys and values are written and printed in hex or base64', async () => {
    const topic = await newTopic()
    await ok(`produce ${topic} -k → --key-encoding base64 --value-encoding hex`, '/wA=→0a ff\n')
    expect(await all(topic, '-f key-value --key-encoding hex --value-encoding base64')).toBe(
      'ff00\tCv8=\n',
    )
  })

  test('a whole input is one value, and a pipe gets its bytes back', async () => {
    const topic = await newTopic()
    await ok(`produce ${topic} -f raw`, everyByte)
    expect((await run(`consume ${topic} --tail 1 -f %v`)).bytes).toEqual(everyByte)
  })

  test('a terminal gets no control character of a record', () => {
    const bytes = Buffer.from('a\u001b[2J\tb')
    const record = { key: bytes, value: bytes, headers: [{ key: '\u0007', value: null }] } as never
    const options = { keyEncoding: 'text', valueEncoding: 'text', isTerminal: true } as const
    const output = new OutputBuffer()
    createRecordFormatter({ ...options, format: '%k %v %h' })(record, output)
    expect(String(output.take())).toBe('a\\x1b[2J\tb a\\x1b[2J\tb \\x07')
  })

  test('an empty value is a tombstone only with -Z', async () => {
    const topic = await newTopic()
    await ok(`produce ${topic} -k :`, 'a:\n')
    await ok(`produce ${topic} -k : -Z`, 'a:\nb:1\n')
    expect(await all(topic, '-f %S,')).toBe('0,-1,1,')
  })

  test('what consume prints as JSON, produce writes again without a loss', async () => {
    const [from, to] = [await newTopic('-p 2'), await newTopic('-p 2')]
    const binary = { value: everyByte.toString('base64'), valueEncoding: 'base64' }
    const timestampMs = Date.now() - 5000
    const records = [
      { key: '/w==', keyEncoding: 'base64', ...binary, headers: [{ key: 'h', ...binary }] },
      { key: '', value: null, headers: [{ key: 'h', value: null }] },
      { key: null, value: '\uFEFFü\r\n\u009b\u2028\uFFFD', headers: [] },
    ].map((each, offset) => ({ topic: to, partition: 1, offset, timestampMs, ...each }))
    const keep = '-f json --keep-partitions --keep-timestamps'
    await ok(`produce ${from} ${keep}`, `${jsonLines(...records)}\n`)
    await ok(`produce ${to} ${keep}`, await all(from, '-f json'))
    const lines = (await all(to, '--json')).trimEnd().split('\n')
    expect(lines.map(line => JSON.parse(line))).toEqual(records)
    expect((await run(`consume ${to} -o earliest -n 1 -f %v`)).bytes).toEqual(everyByte)
  })

  test.each([
    ['--value-encoding hex', '00\n0g\n', 'Line 2: "0g" is not hex'],
    ['--value-encoding hex', '00\n123\n', 'Line 2: "123" is not hex'],
    ['--value-encoding base64', 'AA==\nAA==AA==\n', 'Line 2: "AA==AA==" is not base64'],
    ['-f json', '{"value":"a"}\n{"key":"a"}\n', 'Line 2: "value" is missing'],
    ['-f json', '{"value":"a"}\n{"vaule":"a"}\n', 'Line 2: Unknown field "vaule"'],
    ['-f json', '{"value":"a"}\n{"value":1}\n', 'Line 2: "value" must be a string'],
    ['-f json', '{"value":"a"}\nhello\n', 'Line 2: "hello" is not valid JSON'],
    [
      '-f json --keep-partitions',
      '{"value":"a","partition":0}\n{"value":"a","partition":1}\n',
      'has partitions 0 to 0, not 1',
    ],
  ])('produce %s stops at a wrong line, after those before it: %j', async (flags, input, text) => {
    const topic = await newTopic()
    const { code, stderr } = await run(`produce ${topic} ${flags}`, input)
    expect(stderr).toContain(text)
    expect(code).not.toBe(0)
    expect(await all(topic, '-f %o,')).toBe('0,')
  })

  test('produce says that it has created a topic, and creates none with --no-create or wrong options', async () => {
    expect((await run('produce ordres --no-create', 'a\n')).code).toBe(1)
    for (const flags of ['--key a -k :', '--keep-timestamps', '-H =1', '--key-encoding hex'])
      expect((await run(`produce ordres ${flags}`, 'a\n')).code).toBe(2)
    expect(await run('produce ordres', 'a\n')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('Topic "ordres" did not exist and was auto-created'),
    })
  })
})

describe('where consume starts', async () => {
  const topic = await newTopic('-p 3')
  const hourMs = 3_600_000
  const firstMs = Date.now() - 6.5 * hourMs
  const records = [0, 1, 0, 0, 1, 0].map((partition, at) => ({
    partition,
    value: String(at),
    timestampMs: firstMs + at * hourMs,
  }))
  await ok(`produce ${topic} -f json --keep-partitions --keep-timestamps`, jsonLines(...records))

  test.each([
    ['--tail 3', '345'],
    ['--tail 99', '012345'],
    ['--tail 1 -p 1', '4'],
    ['--tail 2 -p 2', ''],
    ['-o -1 -e', '54'],
    ['--offset=-3 -p 1 -e', '14'],
    ['--since 2h -e', '5'],
    [`--since ${firstMs + 3 * hourMs} -e`, '354'],
    [`--since ${new Date(firstMs + 1).toISOString()} -p 0 -e`, '235'],
  ])('%s prints %j', async (flags, values) => {
    expect(await ok(`consume ${topic} ${flags} -f %v`)).toBe(values)
  })

  test('--tail counts records rather than offsets, and --follow continues', async () => {
    const name = await newTopic()
    const producer = await TransactionalProducer.open(client, { transactionalId: name })
    for (const value of ['a', 'b', 'aborted']) {
      await producer.send(name, 0, [{ key: null, value: Buffer.from(value) }])
      await (value === 'aborted' ? producer.abort() : producer.commit())
    }
    await expect.poll(() => cluster.explain().transactions).toEqual([])
    expect(await ok(`consume ${name} --tail 2`)).toBe('b\naborted\n')
    expect(await ok(`consume ${name} --tail 2 --isolation read_committed`)).toBe('a\nb\n')
    const fetching = cluster.failNext({ api: 'fetch', delayMs: 1 })
    const following = ok(`consume ${name} --tail 1 --follow -n 2`)
    await fetching.happened
    await producer.send(name, 0, [{ key: null, value: Buffer.from('c') }])
    expect(await following).toBe('aborted\nc\n')
    await producer.commit()
  })

  test.each([
    ['--offset 1', '--offset requires --partition'],
    ['--offset last', 'not "last"'],
    ['--since 15', 'a duration such as 90s'],
    ['--since 2026-02-31', 'not "2026-02-31"'],
    ['--tail 1 --from-beginning', 'Specify only one of'],
    ['--tail 1 -g billing', 'trimaran groups reset'],
  ])('%s is rejected', async (flags, text) => {
    const outcome = await run(`consume ${topic} ${flags}`)
    expect(outcome).toMatchObject({ code: 2, stderr: expect.stringContaining(text) })
  })

  test('a time is a duration, a date, or seconds or milliseconds since 1970', () => {
    const times = ['1h30m', '500ms', '1970-01-02', '1800000000', '1800000000001']
    expect(times.map(since => parseStartPosition({ since }, 2 * hourMs))).toEqual(
      [hourMs / 2, 2 * hourMs - 500, 24 * hourMs, 18e11, 18e11 + 1].map(value => ({
        kind: 'time',
        value,
      })),
    )
  })

  test('a misspelt format works as released, with a warning', async () => {
    expect(await run(`consume ${topic} --tail 1 -f jsno`)).toMatchObject({
      code: 0,
      stdout: 'jsno',
      stderr: expect.stringContaining('warning: --format "jsno" is not value, key-value or json'),
    })
  })
})

describe('topics truncate', () => {
  test('deletes the records of the partitions that are named, and keeps the topic', async () => {
    const topic = await newTopic('-p 3')
    for (const partition of [0, 1, 2])
      await ok(`produce ${topic} -p ${partition}`, `${partition}\n`)
    expect(await ok(`topics truncate ${topic} --dry-run`)).toContain('would delete 3 records')
    expect((await run(`topics truncate ${topic} missing`)).code).toBe(1)
    expect((await run(`topics truncate ${topic} -p 0 -p 3`)).code).toBe(2)
    for (const flags of ['', ' --json'])
      expect(await run(`topics truncate ${topic}${flags}`)).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/without a terminal[^]*Nothing was deleted.*add --yes/),
      })
    expect(await ok(`topics truncate ${topic} -p 0 -p 2 --yes`)).toBe(
      `Deleted 2 records in 2 partitions of ${topic}.\n`,
    )
    expect(await all(topic)).toBe('1\n')
    cluster.failNext({ api: 'deleteRecords', error: 'NOT_LEADER_OR_FOLLOWER' })
    await ok(`topics empty ${topic} --yes`)
    await ok(`produce ${topic} -p 1`, 'new\n')
    expect(await all(topic, '-f %o=%v')).toBe('1=new')
  })

  test('says why a compacted topic cannot be emptied', async () => {
    const topic = await newTopic('-c cleanup.policy=compact')
    await ok(`produce ${topic} --key k`, 'a\n')
    const outcome = await run(`topics truncate ${topic} --yes`)
    expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining('cleanup.policy') })
  })
})
