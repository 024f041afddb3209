import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readSchemaFile } from '../src/schemas/schema-file.ts'

test.each([
  ['{"type":"record","name":"A","fields":[]}', '--type avro'],
  ['{"schema":"{}"}', 'REST request'],
])('the .json file %s is a JSON Schema only with --type', async (text, advice) => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-schema-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'a.json')
  writeFileSync(file, text)
  await expect(readSchemaFile(null, file, { reference: [] })).rejects.toThrow(advice)
  expect((await readSchemaFile(null, file, { reference: [], type: 'json' })).schema).toBe(text)
})
