import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasApacheKafka, apacheOutcome } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, isolatedEnvironment, run, runOk } from '../../support/run.ts'

/**
 * Each call prints the same as Kafka's script, except for the order of lines, which comes from
 * Java's maps.
 */
const calls = [
  'kafka-broker-api-versions',
  'kafka-cluster cluster-id',
  'kafka-configs --describe --topic orders --all',
  'kafka-configs --describe --entity-type brokers',
  'kafka-consumer-groups --list --state --type',
  'kafka-consumer-groups --describe --group billing --offsets --verbose',
  'kafka-consumer-groups --describe --group nosuch',
  'kafka-consumer-groups --reset-offsets --group billing --topic orders --to-offset 3 --dry-run',
  'kafka-consumer-groups --delete --group nosuch',
  'kafka-features describe',
  'kafka-get-offsets --topic-partitions orders:0-2,.*s:1',
  'kafka-groups --list',
  'kafka-log-dirs --describe --topic-list orders',
  'kafka-metadata-quorum describe --status',
  'kafka-topics --describe --exclude-internal',
  'kafka-topics --create --topic orders',
] as const

describe.skipIf(!hasApacheKafka)("Kafka's scripts", { timeout: 120_000 }, () => {
  let cluster: CliCluster
  beforeAll(async () => {
    cluster = await CliCluster.up({ port: await allocatePorts() })
    await cluster.createTopic('orders', 3, { 'retention.ms': '1000000', 'segment.ms': '100000' })
    const produce = [cliMain, 'produce', 'orders', '-b', cluster.bootstrapServers]
    await runOk(process.execPath, produce, { input: 'a\nb\nc\nd\ne\n' })
    await cluster.trimaran('consume', 'orders', '--group', 'billing', '--from-beginning', '-n', '4')
  })
  afterAll(async () => cluster?.down())

  const sorted = (text: string): string[] =>
    text
      .split('\n')
      // This value differs from call to call.
      .filter(line => !line.startsWith('MaxFollowerLag'))
      .map(line => (line.startsWith('{') ? [...line].toSorted().join('') : line))
      .toSorted()

  test.each(calls)('%s prints what Kafka prints', async call => {
    const [name = '', ...args] = call.split(' ')
    const server = ['--bootstrap-server', cluster.bootstrapServers]
    // kafka-cluster takes its options after the subcommand, all other tools before it.
    const all = name === 'kafka-cluster' ? [...args, ...server] : [...server, ...args]
    const kafka = await apacheOutcome(name, all)
    const ours = await run(process.execPath, [cliMain, 'script', `${name}.sh`, ...all], {
      env: isolatedEnvironment(),
    })
    expect(sorted(ours.stdout)).toEqual(sorted(kafka.stdout))
    expect(ours.code).toBe(kafka.code)
  })
})
