/** Tests the script that obtains Apache Kafka for the comparison tests. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { hasJava } from '../../support/java.ts'
import { run } from '../../support/run.ts'

const script = join(import.meta.dirname, '../../../scripts/apache-kafka/main.ts')
const timeout = 600_000
const launch = (args, env = {}) =>
  run(process.execPath, [script, ...args], { env: { ...process.env, ...env }, timeoutMs: timeout })

test.runIf(hasJava())(`runs a tool of Kafka ${kafkaVersion}`, { timeout }, async () => {
  expect(await launch(['tool', 'kafka-topics', '--version'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(kafkaVersion),
  })
})

test('uses KAFKA_HOME only for the release that it contains', async () => {
  const home = mkdtempSync(join(tmpdir(), 'trimaran-kafka-home-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  mkdirSync(join(home, 'libs'))
  writeFileSync(join(home, `libs/kafka-clients-${kafkaVersion}.jar`), '')
  const env = { KAFKA_HOME: home, XDG_CACHE_HOME: home, PATH: home }
  expect(await launch(['libs'], env)).toMatchObject({ code: 0, stdout: `${home}/libs\n` })
  expect(await launch(['libs'], { ...env, KAFKA_VERSION: '3.9.1' })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('install Maven, or set KAFKA_HOME to Kafka 3.9.1'),
  })
})
