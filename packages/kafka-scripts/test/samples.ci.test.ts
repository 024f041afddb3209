/** Users run the sample configs unchanged, so their values act as defaults. */
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties } from '@trimaran/config/properties-file'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { afterEach, expect, test, vi } from 'vitest'
import { sampleFiles } from '../src/samples.ts'
import { writeScripts } from '../src/write.ts'

const scratch = scratchDirectory()

afterEach(() => vi.unstubAllEnvs())

function install() {
  const home = mkdtempSync(join(scratch, 'Zoë $& Kafka '))
  writeScripts(join(home, 'bin'))
  const read = name => readFileSync(join(home, 'config', name), 'utf8')
  return { home, read }
}

test('the samples keep records and offsets beside the scripts, where a reboot leaves them', () => {
  const { home, read } = install()
  expect(parseProperties(read('server.properties')).get('log.dirs')).toBe(join(home, 'kafka-logs'))
  expect(
    parseProperties(read('connect-standalone.properties')).get('offset.storage.file.filename'),
  ).toBe(join(home, 'connect.offsets'))
})

test('the container image keeps the path at which compose files mount their volumes', () => {
  vi.stubEnv('TRIMARAN_CONTAINER', 'true')
  expect(install().read('server.properties')).toBe(sampleFiles['server.properties'])
})

test('no sample limits a topic to one replica', () => {
  const { home, read } = install()
  const text = readdirSync(join(home, 'config')).map(read).join('\n')
  expect(text).toContain('offset.storage.replication.factor=-1')
  expect(text.match(/^[^#\n]*(?:replication\.factor|min\.isr)=1$/gm)).toBe(null)
})
