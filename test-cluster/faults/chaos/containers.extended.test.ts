import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { GenericContainer, Wait } from 'testcontainers'
import { ClusterClient, commitOffsets, fetchCommitted } from '@trimaran/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { History, type Verdict } from 'trimaran/history'
import {
  buildTimeoutMs,
  ComposeCluster,
  docker,
  hasDocker,
  repositoryRoot,
} from '../../support/docker.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, measured, run, runOk, seconds, until } from '../../support/run.ts'
import { containerFaults } from './container-faults.ts'
import { Numbers, kept, verdict } from './numbers.ts'
import { drain } from './readers.ts'
import { kafkaJsWriter } from './writers.ts'
import { startWorkload } from './workload.ts'

const composePort = await allocatePorts()
const partitions = 6
/** With this seed the first network partition ends before a broker's session does. */
const hookSeed = '3'
const timeout = 180_000

describe.skipIf(!hasDocker)('containers', () => {
  const cluster = new ComposeCluster(composePort, { environment: { TRIMARAN_TEST_FAULTS: 'true' } })
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-containers-'))
  afterAll(() => rmSync(scratch, { recursive: true, force: true }))
  let client: ClusterClient
  beforeAll(async () => {
    await cluster.down('-v')
    const startedMs = performance.now()
    await cluster.build()
    const builtMs = performance.now()
    await cluster.up()
    measured(
      `the image is built in ${seconds(builtMs - startedMs)}, ` +
        `three containers are healthy ${seconds(performance.now() - builtMs)} later`,
    )
    client = new ClusterClient({ bootstrapServers: cluster.brokers.join(',') })
  }, buildTimeoutMs)
  afterAll(async () => {
    await client?.close()
    await cluster.down('-v', '--remove-orphans')
  }, timeout)

  async function createTopic(name: string): Promise<void> {
    const admin = kafkaJs(cluster.brokers).admin()
    await admin.connect()
    await admin.createTopics({
      topics: [{ topic: name, numPartitions: partitions, replicationFactor: 3 }],
    })
    await admin.disconnect()
    await whenHealed(name)
  }

  async function leaderOf(topic: string): Promise<number> {
    return (
      (await client.topic(topic)).partitions.find(one => one.partitionIndex === 0)?.leaderId ?? -1
    )
  }

  async function whenHealed(topic: string): Promise<void> {
    await until(
      'every replica is in sync',
      async () => {
        const described = await client.topic(topic)
        return described.partitions.every(
          ({ leaderId, isrNodes }) => leaderId > 0 && isrNodes.length === 3,
        )
      },
      60_000,
    )
  }

  /** Injects `fault` while two external clients write, then checks every acknowledged record. */
  async function survive(name: string, fault: (leader: string) => Promise<void>): Promise<string> {
    const topics = [`${name}-bundled`, `${name}-kafkajs`] as const
    for (const topic of topics) await createTopic(topic)
    const workload = await startWorkload(cluster.brokers, topics, partitions)
    await sleep(1000)
    await fault(cluster.containerOf(await leaderOf(topics[0])))
    await cluster.whenHealthy()
    for (const topic of topics) await whenHealed(topic)
    await sleep(1000)
    return verdict(await workload.finish())
  }

  test('every node is healthy, and none runs as root', async () => {
    for (const nodeId of cluster.nodeIds) {
      expect(await cluster.health(nodeId)).toBe('healthy')
      const status = await docker('exec', cluster.containerOf(nodeId), 'cat', '/proc/1/status')
      expect(status).toMatch(/^Uid:(\s+1001){4}$/m)
    }
  })

  test(
    'the leader is killed and restarted while external clients continue',
    { timeout },
    async () => {
      const outcome = await survive('docker-kill', async leader => {
        await docker('kill', leader)
        await sleep(3000)
        await docker('start', leader)
      })
      expect(outcome).toBe(kept)
    },
  )

  test(
    'the leader is silently disconnected from the network, and reconnected',
    { timeout },
    async () => {
      const outcome = await survive('unplugged', async leader => {
        const format = '{{range $name, $_ := .NetworkSettings.Networks}}{{$name}}{{end}}'
        const network = await docker('inspect', '--format', format, leader)
        await docker('network', 'disconnect', network, leader)
        await sleep(12_000)
        await docker('network', 'connect', '--alias', leader, network, leader)
      })
      expect(outcome).toBe(kept)
    },
  )

  test('chaos run unplugs the containers through its hooks', { timeout }, async () => {
    const hooks = join(import.meta.dirname, '../../../deploy/chaos-hooks.sh')
    const history = join(scratch, 'hooks.jsonl')
    const { code, stdout, stderr } = await run(
      process.execPath,
      [
        cliMain,
        'chaos',
        'run',
        '--json',
        '--scenario',
        'partition',
        '--hooks',
        hooks,
        '-b',
        cluster.brokers.join(','),
        '--seed',
        hookSeed,
        '--duration',
        '1',
        '--rate',
        '300',
        '--history',
        history,
      ],
      { timeoutMs: 120_000 },
    )
    expect(stderr).toMatch(/unplug node \d/)
    expect(stderr).toMatch(/reconnect node \d/)
    const reported = JSON.parse(stdout) as Verdict
    expect(reported).toMatchObject({ kept: true, lost: 0, duplicated: 0, reordered: 0, doubts: [] })
    expect(code).toBe(0)
    measured(
      `chaos run, docker network disconnect: unavailable for ${seconds(reported.progress.silenceMaxMs)}`,
    )
  })

  test(
    'chaos run injects every fault of the hooks file without that file',
    { timeout },
    async () => {
      const known = await runOk(join(repositoryRoot, 'deploy/chaos-hooks.sh'), ['can'])
      expect(known.stdout.trim().split(/\s+/).toSorted()).toEqual(containerFaults.needs.toSorted())
      const scenario = [
        '--scenario',
        join(import.meta.dirname, 'container-faults.ts'),
        '--duration',
        '1',
      ]
      const load = ['--rate', '300', '--history', join(scratch, 'faults.jsonl')]
      const { code, stdout, stderr } = await cluster.trimaran(
        ['chaos', 'run', '--here', '--json', ...scenario, ...load],
        { timeoutMs: timeout },
      )
      for (const fault of containerFaults.needs) expect(stderr).toContain(`${fault} node`)
      expect(JSON.parse(stdout)).toMatchObject({
        kept: true,
        lost: 0,
        doubts: [],
        cluster: { kind: 'compose' },
      })
      expect(code).toBe(0)
    },
  )

  test('an aborted run leaves no container down, paused or disconnected', { timeout }, async () => {
    const scenario = join(scratch, 'all-at-once.mjs')
    writeFileSync(
      scenario,
      `export default { name: 'all-at-once', words: '', needs: [], async round({ nemesis }) {
        await nemesis.kill(1); await nemesis.pause(2); await nemesis.inject('unplug', 3); process.exit(130)
      } }`,
    )
    const history = ['--history', join(scratch, 'at-once.jsonl')]
    const { code } = await cluster.trimaran([
      'chaos',
      'run',
      '--here',
      '--scenario',
      scenario,
      ...history,
    ])
    expect(code).toBe(130)
    const isWhole = async (): Promise<boolean> =>
      (await cluster.trimaran(['cluster', 'status', '--check'])).code === 0
    await until('the cluster is whole', isWhole, 60_000)
  })

  test('cluster pause, resume, stop and restart act on containers', { timeout }, async () => {
    const say = async (line: string): Promise<string> =>
      (await cluster.trimaran(['cluster', ...line.split(' ')], { timeoutMs: timeout })).stdout
    expect(await say('pause 2')).toBe('Node 2 is paused.\n')
    expect(await say('status')).toMatch(/^ +2 +paused /m)
    expect(await say('resume 2')).toBe('Node 2 is running.\n')
    expect(await say('stop 2')).toBe('Node 2 is down.\n')
    expect(await docker('inspect', '--format', '{{.State.ExitCode}}', 'trimaran-2')).toBe('0')
    expect(await say('restart 2')).toBe('Node 2 is running.\n')
    expect(await say('restart --rolling')).toContain('3/3')
  })

  test(
    'down and up again: records and committed offsets are still there',
    { timeout },
    async () => {
      await createTopic('stored')
      const history = new History()
      const stored = { brokers: cluster.brokers, topic: 'stored', partitions, history }
      const writer = await kafkaJsWriter({ ...stored, numbers: new Numbers() })
      await sleep(1000)
      await writer.stop()
      const at = { topic: 'stored', partition: 3 }
      await commitOffsets(client, 'stored-group', [{ ...at, offset: 42 }], {
        memberId: '',
        generationId: -1,
      })
      await cluster.down()
      const startedMs = performance.now()
      await cluster.up()
      measured(`up again after ${seconds(performance.now() - startedMs)}`)
      expect((await fetchCommitted(client, 'stored-group', [at])).get('stored-3')).toBe(42)
      expect(await drain(stored)).toBe(history.sends.flatMap(send => send.values).length)
      expect(verdict(history)).toBe(kept)
    },
  )

  test(
    'a single container with the settings of another image serves clients',
    { timeout },
    async () => {
      const port = await allocatePorts()
      const container = await new GenericContainer('trimaran:latest')
        .withEnvironment({
          KAFKA_KRAFT_CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk',
          KAFKA_CFG_NODE_ID: '1',
          KAFKA_CFG_PROCESS_ROLES: 'broker,controller',
          KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
          KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
          KAFKA_CFG_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}`,
          KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
          KAFKA_CFG_NUM_PARTITIONS: '4',
          ALLOW_PLAINTEXT_LISTENER: 'yes',
        })
        .withExposedPorts({ container: 9092, host: port })
        .withWaitStrategy(Wait.forHealthCheck())
        .start()
      try {
        const kafka = kafkaJs([`localhost:${port}`])
        const admin = kafka.admin()
        await admin.connect()
        expect((await admin.describeCluster()).clusterId).toBe('MkU3OEVBNTcwNTJENDM2Qk')
        await admin.createTopics({ topics: [{ topic: 'made' }] })
        const [made] = (await admin.fetchTopicMetadata({ topics: ['made'] })).topics
        expect(made?.partitions).toHaveLength(4)
        await admin.disconnect()
        const history = new History()
        const single = { brokers: [`localhost:${port}`], topic: 'made', partitions: 4, history }
        const writer = await kafkaJsWriter({ ...single, numbers: new Numbers() })
        await sleep(500)
        await writer.stop()
        expect(await drain(single)).toBeGreaterThan(0)
        expect(verdict(history)).toBe(kept)
      } finally {
        await container.stop()
      }
    },
  )
})
