import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { dumpLogScript, type DumpLogScriptOptions } from '@trimaran/dump'
import { encodeBatch } from '@trimaran/protocol'
import { readResults, testdata } from './support/apache-dumps.ts'
import { Kept } from './support/dump-streams.ts'

/** Converts `--max-bytes 600 --deep-iteration` to the options that the script passes on. */
function optionsOf(command: string): DumpLogScriptOptions {
  const options: Record<string, unknown> = {}
  for (const [, name, value] of command.matchAll(/--(\S+)(?: (?!--)(\S+))?/g)) {
    const property = name!.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())
    options[property] = value === undefined ? true : /^\d+$/.test(value) ? Number(value) : value
  }
  return { ...options, files: String(options['files']).split(',') }
}

async function dump(options: DumpLogScriptOptions) {
  const [stdout, stderr] = [new Kept(), new Kept()]
  const exitCode = await dumpLogScript(options, { stdout, stderr })
  return { stdout: stdout.text, stderr: stderr.text, exitCode }
}

const home = process.cwd()
beforeAll(() => process.chdir(testdata))
afterAll(() => process.chdir(home))

test.each(readResults())(
  'the output equals that of Kafka: $command',
  async ({ command, ...response }) => {
    // Apache's tool prints the SCRAM salt and keys.
    const stdout = response.stdout.replaceAll(
      /"(salt|storedKey|serverKey)":"[^"]+"/g,
      '"$1":"[hidden]"',
    )
    expect(await dump(optionsOf(command))).toEqual({ ...response, stdout })
  },
)

const first = '00000000000000000000'

test('a file that cannot be dumped fails the script with a one-line error', async () => {
  const wrong: [string, RegExp][] = [
    [`dump/none-0/${first}.log`, /^dump\/none-0\/0+\.log cannot be read: no such file\.\n$/],
    [`dump/torn-0/${first}.index`, /offset 40 to byte 1851 of .*no complete batch/],
  ]
  for (const [path, message] of wrong) {
    const { stderr, exitCode } = await dump({ files: [path] })
    expect(stderr).toMatch(message)
    expect(exitCode).toBe(1)
  }
})

test('an unknown decoder class is rejected before anything is printed', async () => {
  const valueDecoderClass = 'org.example.Decoder'
  const files = [`dump/orders-0/${first}.log`]
  const { stdout, stderr, exitCode } = await dump({ files, valueDecoderClass })
  expect([stdout, exitCode]).toEqual(['', 2])
  expect(stderr).toMatch(/^Unknown decoder org\.example\.Decoder/)
})

test('an encoded surrogate is printed as one replacement character, as in Kafka', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-dump-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const bytes = Buffer.from('41eda080', 'hex')
  const record = {
    key: bytes,
    value: bytes,
    timestampMs: 1,
    headers: [{ key: 'name', value: null }],
  }
  const batch = Buffer.from(encodeBatch({ records: [record] }))
  // The encoder takes only valid header keys. The script also prints a batch with a wrong checksum.
  bytes.copy(batch, batch.lastIndexOf('name'))
  const path = join(directory, `${first}.log`)
  writeFileSync(path, batch)
  const { stdout } = await dump({ files: [path], printDataLog: true })
  expect(stdout).toContain('headerKeys: [A\ufffd] key: A\ufffd payload: A\ufffd\n')
})

test('a dump changes no file', async () => {
  const path = join(testdata, 'dump/orders-0', `${first}.index`)
  const before = readFileSync(path)
  await dump({ files: [path], indexSanityCheck: true })
  expect(readFileSync(path).equals(before)).toBe(true)
})
