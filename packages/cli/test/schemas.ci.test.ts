/** Tests `schemas`, and `produce` and `consume` with schemas, against the built-in registry. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { afterAll, describe, expect, test } from 'vitest'
import { closedPort, scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const cluster = await startCluster({ nodes: 1, registry: true })
afterAll(() => cluster.stop())
const directory = scratchDirectory()

function run(line: string, input?: string | Uint8Array) {
  const brokers = line.startsWith('schemas') ? '' : ` -b ${cluster.bootstrapServers}`
  return command(`${line}${brokers} -X schema.registry.url=${cluster.registryUrl}`, input)
}
async function ok(line: string, input?: string | Uint8Array): Promise<string> {
  const { code, stdout, stderr } = await run(line, input)
  expect({ code, stderr }).toMatchObject({ code: 0, stderr: expect.not.stringContaining('error') })
  return stdout
}
const json = async (line: string, input?: string) => JSON.parse(await ok(`${line} --json`, input))
const register = (subject: string, text: string, options = '--type avro') =>
  json(`schemas register ${subject} - ${options}`, text)
const failure = (code: number, text: RegExp) => ({ code, stderr: expect.stringMatching(text) })
const order = (...fields: object[]): string =>
  JSON.stringify(
    { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...fields] },
    null,
    2,
  )
const note = { name: 'note', type: 'string', default: '' }

describe('schemas', () => {
  test.each([
    ['avsc', 'AVRO', order()],
    ['proto', 'PROTOBUF', 'syntax = "proto3";\n// A comment\nmessage A { string a = 1; }\n'],
    ['json', 'JSON', '{\n"type": "string", "title": "é"}'],
  ])(
    'a .%s file is one version with any line ending or a byte order mark, and as show prints it',
    async (name, schemaType, text) => {
      const file = join(directory, `schema.${name}`)
      const windows = `\uFEFF${text.replaceAll('\n', '\r\n')}`
      for (const bytes of [text, windows, text.replaceAll('\n', '\r')]) {
        writeFileSync(file, bytes)
        expect(await ok(`schemas register ${name} ${file}`)).toContain('Registered version 1 ')
      }
      const { id } = await register(name, await ok(`schemas show ${name}`), `--type ${schemaType}`)
      expect(await json(`schemas list ${name}`)).toEqual([{ version: 1, id, schemaType }])
      expect(await json(`schemas show --id ${id}`)).toMatchObject({ id, schemaType })
    },
  )

  test('--normalize ignores the order of keys', async () => {
    const first = await register('a/b', '{"type":"string","title":"a"}', '--type json --normalize')
    expect(
      await register('a/b', '{"title":"a","type":"string"}', '--type json --normalize'),
    ).toEqual(first)
    expect(await json('schemas list')).toContain('a/b')
  })

  test('exit codes distinguish incompatible and invalid schemas from an outage', async () => {
    const check = 'schemas check ci - --type avro'
    expect(await json(check, order())).toMatchObject({ isCompatible: true, isNewSubject: true })
    await register('ci', order())
    expect(await ok(`${check} --against 1`, order(note))).toContain('is compatible with version 1')
    const breaking = order({ name: 'city', type: 'string' })
    expect(await run(check, breaking)).toMatchObject({
      code: 4,
      stdout: expect.stringContaining('city'),
    })
    expect(await run('schemas register ci - --type avro', breaking)).toMatchObject(
      failure(4, /city/),
    )
    expect(await run('schemas register ci - --type avro', '{')).toMatchObject(failure(1, /422/))
    expect(await run(check, '{')).toMatchObject(failure(1, /422/))
    expect(await run('schemas check typo - --type avro', '{')).toMatchObject(failure(1, /422/))
    expect(await run('schemas check typo - --type avro --against latest', order())).toMatchObject(
      failure(1, /typo/),
    )
    const down = `--registry http://127.0.0.1:${await closedPort()}`
    expect(await run(`${check} ${down}`, breaking)).toMatchObject(failure(3, /ECONNREFUSED/))
    expect(await ok(`${check} ${down},${cluster.registryUrl}`, order())).toContain('is compatible')
  })

  test('versions and subjects are deleted softly or permanently', async () => {
    await register('old', order())
    await register('old', order(note))
    expect(await ok('schemas delete old latest')).toBe('Soft-deleted version 2 of subject "old".\n')
    expect(await run('schemas show old 2')).toMatchObject(failure(1, /has no version 2/))
    expect(await json('schemas list old --deleted')).toHaveLength(2)
    expect(await json('schemas delete old 2 --permanent --yes')).toMatchObject({ versions: [2] })
    expect(await json('schemas delete old --permanent --yes')).toMatchObject({ versions: [1] })
    expect(await json('schemas list --deleted')).not.toContain('old')
    expect(await run('schemas delete old --permanent --yes')).toMatchObject(failure(1, /404/))
  })

  test('config sets and resets the level and mode together', async () => {
    const settings = (level: string, mode: string, source: string) => ({
      subject: 's',
      level: { value: level, source },
      mode: { value: mode, source },
    })
    expect(await json('schemas config s --level full --mode readonly')).toEqual(
      settings('FULL', 'READONLY', 'subject'),
    )
    expect(await json('schemas config s --level NONE --mode READWRITE')).toEqual(
      settings('NONE', 'READWRITE', 'subject'),
    )
    await ok('schemas config s --reset')
    expect(await json('schemas config s --reset')).toEqual(
      settings('BACKWARD', 'READWRITE', 'global'),
    )
  })

  test('a schema file is limited to 8 MB', async () => {
    expect(await run('schemas check s - --type avro', Buffer.alloc(8_000_001))).toMatchObject(
      failure(2, /larger than 8 MB/),
    )
  })
})

test.each([
  ['schemas register s -', /Specify --type/],
  ['schemas register s missing.avsc', /cannot be read/],
  ['schemas register s - --type avro -r money', /NAME=SUBJECT/],
  ['schemas show s --id 1', /exactly one/],
  ['schemas delete s 0', /latest or a positive number/],
  ['schemas config --level strict', /BACKWARD/],
  ['schemas config --reset', /requires a subject/],
  ['produce t --value-subject s', /require --value-schema/],
  ['produce t --key-schema latest', /requires --key/],
  ['produce t --value-schema id:1 --value-subject s', /only one/],
  ['consume t --decode-values --value-encoding hex', /only one/],
])('%s is a usage error', async (line, message) => {
  expect(await run(line, '"int"')).toMatchObject(failure(2, message))
})

describe('produce and consume', () => {
  const read = (topic: string, options = '--decode-values') =>
    ok(`consume ${topic} -o earliest -e ${options}`)

  test('Avro keys, large longs and tombstones survive a round trip', async () => {
    await register('avro-key', '"string"')
    await register('avro-value', order())
    await ok(
      'produce avro --key-schema latest --value-schema latest -k | -Z',
      '"a"|{"id":9223372036854775807}\r\n"b"|\r\n',
    )
    expect(await read('avro', '--decode-keys --decode-values -f %k|%v|%S\\n')).toBe(
      '"a"|{"id":9223372036854775807}|26\n"b"||-1\n',
    )
  })

  test('a version, an ID or another subject selects the schema', async () => {
    const { id } = await register('shared', order())
    await register('shared', order(note))
    await ok('produce versions --value-subject shared --value-schema 1', '{"id":1}\n\n')
    await ok(`produce versions --value-schema id:${id} -f raw`, '\uFEFF{\n"id":2}')
    await ok('produce versions --value-subject shared --value-schema latest', '{"id":3,"note":"x"}')
    expect(await read('versions')).toBe('{"id":1}\n{"id":2}\n{"id":3,"note":"x"}\n')
    expect(await read('versions', '-n 1 --value-encoding hex')).toBe(
      `${id.toString(16).padStart(10, '0')}02\n`,
    )
  })

  test('Protobuf works with a reference, a message name and a GUID header', async () => {
    await register(
      'money',
      'syntax = "proto3"; message Money { int32 cents = 1; }',
      '--type protobuf',
    )
    const text = 'syntax = "proto3"; import "money.proto"; message A {} message B { Money m = 1; }'
    const { id } = await register('proto-value', text, '--type protobuf -r money.proto=money')
    await ok('produce proto --value-schema latest --value-message B', '{"m":{"cents":5}}')
    const { guid } = await json('schemas show proto-value')
    const header = {
      key: '__value_schema_id',
      value: `01${guid.replaceAll('-', '')}0202`,
      valueEncoding: 'hex',
    }
    await ok(
      'produce proto -f json',
      JSON.stringify({ value: '0a020806', valueEncoding: 'hex', headers: [header] }),
    )
    const expected = '{"m":{"cents":5}}\n{"m":{"cents":6}}\n'
    expect(await read('proto')).toBe(expected)
    await ok(
      `produce copy -f json --value-schema id:${id} --value-message B`,
      await read('proto', '--decode-values --json'),
    )
    expect(await read('copy')).toBe(expected)
  })

  test.each([
    ['avro', order()],
    ['protobuf', 'syntax = "proto3"; message Order { int32 id = 1; }'],
    ['json', '{"type":"object","properties":{"id":{"type":"integer"}}}'],
  ])(
    'produce names the line and field that do not match a schema of type %s',
    async (type, text) => {
      await register(`bad-${type}-value`, text, `--type ${type}`)
      expect(
        await run(`produce bad-${type} --value-schema latest`, '{"id":1}\n\n{"id":"x"}\n{"id":4}'),
      ).toMatchObject(failure(1, /Line 3: The value does not match version 1 .*\bid\b/))
      expect(await read(`bad-${type}`)).toBe('{"id":1}\n')
    },
  )

  test('a missing subject does not create the topic', async () => {
    expect(await run('produce typo --value-schema latest', '1')).toMatchObject(
      failure(1, /no subject "typo-value"/),
    )
    expect(await ok('topics list')).not.toContain('typo')
  })

  test('an undecodable record is committed only when it is skipped explicitly', async () => {
    await register('mixed-value', '"int"')
    await ok('produce mixed --value-schema latest', '1')
    await ok('produce mixed --value-encoding hex', 'ff\n007fffffff02')
    await ok('produce mixed --value-schema latest', '2')
    const consume = 'consume mixed -g g --from-beginning -e --decode-values'
    const down = `--registry http://127.0.0.1:${await closedPort()}`
    expect(await run(`${consume} --skip-undecodable ${down}`)).toMatchObject({
      code: 3,
      stdout: '',
    })
    const wrongPath = `--registry ${cluster.registryUrl}/wrong`
    expect(await run(`${consume} --skip-undecodable ${wrongPath}`)).toMatchObject(
      failure(1, /registry URL is correct/),
    )
    expect(await run(consume)).toMatchObject({
      ...failure(1, /offset 1 of mixed-0/),
      stdout: '1\n',
    })
    expect(await run(`${consume} --skip-undecodable`)).toMatchObject({
      ...failure(4, /offset 1 .*offset 2 .*ID 2147483647.*Skipped 2/s),
      stdout: '2\n',
    })
    expect(await ok(consume)).toBe('')
  })
})
