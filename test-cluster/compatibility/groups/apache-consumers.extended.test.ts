import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { hasApacheKafka, startApache } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { type Client, migrate, type Nodes, quickHeartbeats, throughKills, Trial } from './trial.ts'

const start = (tool: string, servers: string, name: string, more: string) =>
  startApache(
    kafkaVersion,
    tool,
    `--bootstrap-server ${servers} --topic ${name} --group-id ${name} ${more}`.split(' '),
  )

const consumer: Client = (servers, name, protocol) =>
  start(
    'kafka-verifiable-consumer',
    servers,
    name,
    `--group-protocol ${protocol} --reset-policy earliest`,
  )

const shareConsumer =
  (mode: string): Client =>
  (servers, name) =>
    start('kafka-verifiable-share-consumer', servers, name, `--acknowledgement-mode ${mode}`)

describe.skipIf(!hasApacheKafka)(
  "Apache's verifiable consumers, while processes are killed",
  { timeout: 400_000 },
  () => {
    let cluster: CliCluster
    let nodes: Nodes
    beforeAll(async () => {
      cluster = await CliCluster.up({ port: await allocatePorts(), settings: quickHeartbeats })
      nodes = {
        bootstrapServers: cluster.bootstrapServers,
        kill: nodeId => cluster.one('kill', nodeId),
        restart: nodeId => cluster.one('restart', nodeId).then(() => cluster.whenHealed()),
      }
    })
    beforeEach(() => cluster.whenHealed())
    afterAll(() => cluster?.down())

    test.for(['classic', 'consumer'] as const)('a %s group reads everything', async protocol => {
      expect(await throughKills(nodes, consumer, protocol)).toEqual([])
    })

    test.for(['auto', 'sync', 'async'])(
      'a share group accepts everything in the mode %s',
      async mode => {
        expect(await throughKills(nodes, shareConsumer(mode), 'share')).toEqual([])
      },
    )

    test('classic members are replaced by KIP-848 members, and back', async () => {
      expect(await migrate(nodes, consumer, consumer)).toEqual([])
    })

    test('a share group outlives each node, and a member that is killed', async () => {
      await using trial = await Trial.begin(nodes, 'share')
      const [victim] = ['auto', 'sync'].map(mode => trial.join(shareConsumer(mode), 'share'))
      await trial.settle()
      for (const nodeId of cluster.nodeIds) await trial.without(nodeId, () => null)
      await trial.kill(victim)
      expect(await trial.finish()).toEqual([])
    })
  },
)
