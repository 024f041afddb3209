import { startCluster } from 'trimaran'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { apache, hasApacheKafka, rows, startApache } from '../../support/apache.ts'
import { until } from '../../support/run.ts'

describe.skipIf(!hasApacheKafka)(
  "Apache's tools for groups, on one node without settings",
  { timeout: 240_000 },
  () => {
    let cluster
    const argsOf = (line: string) =>
      `--bootstrap-server ${cluster.bootstrapServers} ${line}`.split(' ')
    const tool = async (name: string, line: string) => (await apache(name, argsOf(line))).stdout
    const table = async (name: string, line: string) => {
      const [titles = [], ...lines] = rows(await tool(name, line))
      return lines.map(cells => Object.fromEntries(titles.map((title, at) => [title, cells[at]])))
    }

    /** Runs a console consumer until it has printed the records, and `meanwhile` is done. */
    async function reading(name: string, line: string, meanwhile: () => Promise<void>) {
      const running = startApache(kafkaVersion, name, argsOf(`--topic jobs ${line}`))
      try {
        await until(`${name} has read`, () => running.stdout === 'a\nb\nc\n', 60_000)
        await meanwhile()
      } finally {
        running.child.kill('SIGTERM')
        await running.outcome()
      }
      expect(running.stderr).not.toMatch(/ERROR/)
    }

    beforeAll(async () => {
      cluster = await startCluster({ nodes: 1 })
      await cluster.createTopic({
        name: 'jobs',
        records: ['a', 'b', 'c'].map(value => ({ value })),
      })
    })
    afterAll(() => cluster?.stop())

    test('kafka-features shows both protocols as finalized', async () => {
      const features = await tool('kafka-features', 'describe')
      for (const name of ['group', 'share'])
        expect(features).toMatch(new RegExp(`${name}\\.version.*FinalizedVersionLevel: 1\\s`))
    })

    test('a consumer group is read in, listed, described, reset and deleted', async () => {
      const groups = (line: string) => table('kafka-consumer-groups', `--group billing ${line}`)
      const options = '--group billing --from-beginning --command-property group.protocol=consumer'
      await reading('kafka-console-consumer', options, async () => {
        expect(await table('kafka-groups', '--list')).toContainEqual({
          GROUP: 'billing',
          TYPE: 'Consumer',
          PROTOCOL: 'consumer',
        })
        expect(await groups('--describe --members --verbose')).toMatchObject([
          { 'CURRENT-ASSIGNMENT': 'jobs:0', 'TARGET-ASSIGNMENT': 'jobs:0' },
        ])
      })
      expect(await groups('--describe')).toMatchObject([{ 'CURRENT-OFFSET': '3', LAG: '0' }])
      expect(await groups('--reset-offsets --topic jobs --to-offset 1 --execute')).toMatchObject([
        { 'NEW-OFFSET': '1' },
      ])
      expect(await cluster.lagOf('billing', 'jobs')).toBe(2)
      expect(await tool('kafka-consumer-groups', '--group billing --delete')).toContain(
        'successful',
      )
      expect(await cluster.groupIds()).not.toContain('billing')
    })

    test('a share group is configured, read in, listed, described, reset and deleted', async () => {
      const groups = (line: string) => table('kafka-share-groups', `--group workers ${line}`)
      const configs = (line: string) =>
        tool('kafka-configs', `--entity-type groups --entity-name workers ${line}`)
      await configs('--alter --add-config share.auto.offset.reset=earliest')
      expect(await configs('--describe')).toContain('share.auto.offset.reset=earliest')
      await reading('kafka-console-share-consumer', '--group workers', async () => {
        expect(await table('kafka-groups', '--list --share')).toEqual([
          { GROUP: 'workers', TYPE: 'Share', PROTOCOL: 'share' },
        ])
        expect(await groups('--describe --members')).toMatchObject([{ ASSIGNMENT: 'jobs:0' }])
      })
      expect(await groups('--describe')).toMatchObject([{ 'START-OFFSET': '3', LAG: '0' }])
      await groups('--reset-offsets --topic jobs --to-earliest --execute')
      await reading('kafka-console-share-consumer', '--group workers', async () => {})
      expect(await groups('--delete-offsets --topic jobs')).toMatchObject([
        { STATUS: 'Successful' },
      ])
      expect(await tool('kafka-share-groups', '--group workers --delete')).toContain('successful')
      expect(await cluster.groupIds()).not.toContain('workers')
    })
  },
)
