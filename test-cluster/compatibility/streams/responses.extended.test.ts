/** Sends the same requests about streams groups to Kafka and to Trimaran. */
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expect, onTestFinished, test } from 'vitest'
import { startApacheCluster } from '../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { hasKcat } from '../../support/kcat.ts'
import { measured } from '../../support/run.ts'
import { compare, runScenarios, settings } from './wire/compare.ts'

const timeout = 900_000

test.skipIf(!hasApacheKafka || !hasKcat)(
  `streams groups respond as in Kafka ${kafkaVersion}, apart from the accepted differences`,
  { timeout },
  async () => {
    const properties = Object.entries(settings).map(([key, value]) => `${key}=${value}`)
    const kafka = await startApacheCluster(1, properties)
    const expected = await runScenarios(kafka.bootstrapServers)
    await kafka.stop()
    const cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1, settings })
    onTestFinished(() => cluster.down())
    const actual = await runScenarios(cluster.bootstrapServers)

    const { reports, unused } = compare(expected, actual)
    measured(`${expected.size} responses compared`)
    expect(reports.length, `\n${reports.join('\n\n')}\n`).toBe(0)
    expect(unused, 'accepted differences that no longer occur').toEqual([])
  },
)
