import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { startApacheCluster } from '../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, isolatedEnvironment, run } from '../../support/run.ts'

/** A directory with `wirediff.ts`, which compares responses field by field. */
const tool = process.env['TRIMARAN_WIREDIFF'] ?? ''
if (tool === '') {
  process.stdout.write(
    'skipped: responses compared with those of Kafka; TRIMARAN_WIREDIFF names the folder of wirediff\n',
  )
}

/**
 * Cases of requests that are not served, and one that ends early because it begins with such a
 * request.
 */
const notServed = ['^admin/telemetry', '^configs/list', '^frames/cut/GetTelemetrySubscriptions']
/** With fewer comparisons, most of the cases were missing or did not run. */
const comparisonsMin = 8000
const timeoutMs = 400_000
/** The cases write records with old timestamps, which Kafka would delete 30 s after its start. */
const retentionDelayMs = '3600000'

async function wirediff(...args: string[]): Promise<string> {
  const skipped = notServed.flatMap(id => ['--skip', id])
  const { code, stdout, stderr } = await run(
    process.execPath,
    [join(tool, 'wirediff.ts'), ...args, ...skipped],
    { env: isolatedEnvironment(), timeoutMs },
  )
  expect(code, `${stdout}\n${stderr}`).toBe(0)
  return stdout
}

describe.skipIf(tool === '' || !hasApacheKafka)(`responses and Kafka ${kafkaVersion}'s`, () => {
  let cluster: CliCluster
  let directory: string
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-wire-'))
  })
  afterAll(async () => {
    rmSync(directory, { recursive: true, force: true })
    await cluster?.down()
  })

  test('differ only where wire-differences.txt says why', { timeout: 3 * timeoutMs }, async () => {
    const accepted = join(directory, 'accepted.txt')
    const own = readFileSync(join(import.meta.dirname, 'wire-differences.txt'), 'utf8')
    writeFileSync(accepted, `${own}\n${readFileSync(join(tool, 'kafka-quirks.txt'), 'utf8')}`)
    // One cluster works at a time, because some cases depend on response times.
    const recording = join(directory, 'kafka.json')
    const kafka = await startApacheCluster(3, [
      `log.initial.task.delay.ms=${retentionDelayMs}`,
      // This is the default. A local cluster always sets it, and DescribeConfigs shows the source.
      'group.streams.initial.rebalance.delay.ms=3000',
    ])
    await wirediff('--reference', kafka.bootstrapServers, '--record', recording)
    await kafka.stop()
    // These are Kafka's defaults.
    const settings = {
      'group.initial.rebalance.delay.ms': '3000',
      'group.streams.initial.rebalance.delay.ms': '3000',
      'min.insync.replicas': '1',
      'default.replication.factor': '1',
    }
    cluster = await CliCluster.up({ port: await allocatePorts(), settings })
    const subject = ['--subject', cluster.bootstrapServers, '--jobs', '16']
    const stdout = await wirediff('--golden', recording, '--accept', accepted, ...subject)
    const summary = /^(\d+) comparisons in .*$/m.exec(stdout)
    expect(Number(summary?.[1])).toBeGreaterThan(comparisonsMin)
    measured(summary?.[0] ?? stdout)
  })
})
