import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, isolatedEnvironment, run } from '../../support/run.ts'

/**
 * A directory with `wirediff.ts`, which compares responses field by field with Kafka's
 * (`golden.json`).
 */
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
const notServed = [
  '^share/streams-',
  '^admin/telemetry',
  '^configs/list',
  '^frames/cut/GetTelemetrySubscriptions',
]
/** With fewer comparisons, most of the cases were missing or did not run. */
const comparisonsMin = 5000
const timeout = 400_000

describe.skipIf(tool === '')('responses compared with Apache Kafka 4.3.1', { timeout }, () => {
  let cluster: CliCluster
  let directory: string
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-wire-'))
    // The reference cluster had the same settings.
    const settings = {
      'group.initial.rebalance.delay.ms': '3000',
      'min.insync.replicas': '1',
      'default.replication.factor': '1',
    }
    cluster = await CliCluster.up({ port: await allocatePorts(), settings })
  })
  afterAll(async () => {
    rmSync(directory, { recursive: true, force: true })
    await cluster?.down()
  })

  test('differ only where wire-differences.txt says why', async () => {
    const accepted = join(directory, 'accepted.txt')
    const own = readFileSync(join(import.meta.dirname, 'wire-differences.txt'), 'utf8')
    writeFileSync(accepted, `${own}\n${readFileSync(join(tool, 'kafka-quirks.txt'), 'utf8')}`)
    const { code, stdout, stderr } = await run(
      process.execPath,
      [
        join(tool, 'wirediff.ts'),
        '--golden',
        join(tool, 'golden.json'),
        '--subject',
        cluster.bootstrapServers,
        '--accept',
        accepted,
        '--jobs',
        '16',
        ...notServed.flatMap(id => ['--skip', id]),
      ],
      { env: isolatedEnvironment(), timeoutMs: timeout },
    )
    const summary = /^(\d+) comparisons in .*$/m.exec(stdout)
    expect(code, `${stdout}\n${stderr}`).toBe(0)
    expect(Number(summary?.[1])).toBeGreaterThan(comparisonsMin)
    measured(summary?.[0] ?? stdout)
  })
})
