import { startCluster, type Cluster } from '@trimaran/testkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka, apacheOutcome } from '../../support/apache.ts'
import { cliMain, isolatedEnvironment, run, type Outcome } from '../../support/run.ts'

const timeoutMs = 180_000

const ours = (name: string, args: readonly string[], input?: string): Promise<Outcome> =>
  run(process.execPath, [cliMain, 'script', name, ...args], {
    env: isolatedEnvironment(),
    ...(input === undefined ? {} : { input }),
  })

const settings = (...all: readonly string[]): string[] =>
  all.flatMap(each => ['--formatter-property', each])

const consumers: Readonly<Record<string, readonly string[]>> = {
  'values alone': [],
  'every part': settings(
    ...['timestamp', 'partition', 'offset', 'headers', 'key', 'value'].map(
      part => `print.${part}=true`,
    ),
  ),
  'separators of its own': settings(
    'print.key=true',
    'print.headers=true',
    'key.separator= | ',
    'headers.separator=;',
    'line.separator=#',
    'null.literal=-',
  ),
  'escaped bytes': settings(
    'value.deserializer=org.apache.kafka.common.serialization.BytesDeserializer',
  ),
}

describe.skipIf(!hasApacheKafka)(
  "the console tools compared with Apache's",
  { timeout: timeoutMs },
  () => {
    let cluster: Cluster
    beforeAll(async () => {
      cluster = await startCluster({
        nodes: 1,
        config: { 'group.initial.rebalance.delay.ms': '0' },
      })
    })
    afterAll(async () => cluster?.stop())

    const on = (topic: string): string[] => [
      '--bootstrap-server',
      cluster.bootstrapServers,
      '--topic',
      topic,
    ]
    const all = ['--from-beginning', '--max-messages', '5']

    test('both producers make the same records of the same lines, and both consumers print the same', async () => {
      const lines =
        'h1:v1,h2:v2\tk\tv\nh3:\t\t\nNUL\tNUL\tNUL\nh4:NUL\tk2\tNUL\nü:ö\tä\tß\\x\u0001\n'
      const how = ['parse.key=true', 'parse.headers=true', 'null.marker=NUL'].flatMap(each => [
        '--reader-property',
        each,
      ])
      await apache('kafka-console-producer', [...on('theirs'), ...how], lines)
      expect((await ours('kafka-console-producer', [...on('ours'), ...how], lines)).code).toBe(0)
      const parts = settings('print.key=true', 'print.headers=true', 'print.offset=true')
      const [written, expected] = [
        await ours('kafka-console-consumer', [...on('ours'), ...all, ...parts]),
        await ours('kafka-console-consumer', [...on('theirs'), ...all, ...parts]),
      ]
      expect(written.stdout).toBe(expected.stdout)
      for (const [what, args] of Object.entries(consumers)) {
        const theirs = await apache('kafka-console-consumer', [...on('theirs'), ...all, ...args])
        const mine = await ours('kafka-console-consumer', [...on('theirs'), ...all, ...args])
        expect({ what, stdout: mine.stdout }).toEqual({ what, stdout: theirs.stdout })
        expect(theirs.stderr).toContain(mine.stderr)
      }
    })

    test('committed offsets of a group are the same JSON, and a consumer that times out ends with 0', async () => {
      const group = [...on('theirs'), '--group', 'both', '--from-beginning', '--max-messages', '2']
      await ours('kafka-console-consumer', group)
      const rest = await apacheOutcome('kafka-console-consumer', [
        ...group,
        '--timeout-ms',
        '10000',
      ])
      expect(rest.stdout.split('\n')).toHaveLength(3)
      const internal = [
        ...on('__consumer_offsets'),
        '--from-beginning',
        '--timeout-ms',
        '5000',
        '--formatter',
        'org.apache.kafka.tools.consumer.OffsetsMessageFormatter',
      ]
      const theirs = await apacheOutcome('kafka-console-consumer', internal)
      const mine = await ours('kafka-console-consumer', internal)
      const ofGroup = ({ stdout }: Outcome): string[] =>
        stdout.split('{"key":').filter(each => each.includes('"both"'))
      expect(ofGroup(mine).length).toBeGreaterThan(0)
      expect(ofGroup(mine)).toEqual(ofGroup(theirs))
      expect([mine.code, theirs.code]).toEqual([0, 0])
      for (const { stderr } of [mine, theirs]) expect(stderr).toContain('TimeoutException')
    })
  },
)
