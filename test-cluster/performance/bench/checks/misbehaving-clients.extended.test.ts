import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { must } from '@trimaran/common'
import { fetchText } from '@trimaran/local-cluster/processes/node-status'
import { apis, encodeRequest, errorCodes } from '@trimaran/protocol'
import { runEndToEnd, runProduce } from 'trimaran/perf'
import { expect, onTestFinished, test } from 'vitest'
import { measured } from '../../../support/run.ts'
import {
  type Address,
  createTopic,
  describeTopic,
  prepareBatch,
  withConnection,
} from '../client.ts'
import { createLoadTopic, type TrimaranCluster } from '../cluster.ts'
import { peakMegabytes, resetPeakMemory, residentMegabytes, sum } from '../processes.ts'
import { launchCluster } from './support.ts'

interface Leader {
  readonly address: Address
  readonly topic: string
  readonly partitions: readonly number[]
}

interface Scenario {
  readonly name: string
  /** Matches the series that reveal the client to an operator. */
  readonly metric: RegExp
  readonly increaseMin: number
  /** The allowed RSS growth of all nodes, in addition to `baseGrowthMb`. */
  readonly growthMb: number
  readonly needsRecords?: boolean
  /** Called for each of the three brokers. The load continues until the test ends. */
  start(leader: Leader, index: number): Promise<void>
}

/** Any load grows the young generation and the buffers of three nodes by this much. */
const baseGrowthMb = 100
const unreadBytes = /^kafka_network_socketserver_unreadresponsebytes\b/
const header = { correlationId: 1, clientId: 'misbehaving' }

async function open({ host, port }: Address): Promise<Socket> {
  const socket = connect({ host, port, noDelay: true })
  await once(socket, 'connect')
  onTestFinished(() => void socket.resetAndDestroy())
  // The broker is allowed to disconnect these clients.
  return socket.on('error', () => {})
}

/** Sends the bytes at every interval, unless the broker applies backpressure. */
function sendEvery(intervalMs: number, socket: Socket, bytes: Buffer): void {
  const timer = setInterval(() => {
    if (!socket.destroyed && socket.writableLength < 1 << 20) socket.write(bytes)
  }, intervalMs)
  onTestFinished(() => clearInterval(timer))
}

function produceRequest(name: string, index: number, unknownPartitions = 0): Buffer {
  const partitionData = [
    { index, records: prepareBatch(1, 100) },
    ...Array.from({ length: unknownPartitions }, (_, at) => ({ index: 1000 + at, records: null })),
  ]
  const body = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name, partitionData }],
  }
  return Buffer.concat(encodeRequest(apis.produce, 9, header, body))
}

function fetchRequest({ topic, partitions }: Leader, maxBytes: number): Buffer {
  const position = { fetchOffset: 0, partitionMaxBytes: maxBytes }
  const topics = [{ topic, partitions: partitions.map(partition => ({ partition, ...position })) }]
  const body = {
    replicaId: -1,
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes,
    topics,
    forgottenTopicsData: [],
  }
  return Buffer.concat(encodeRequest(apis.fetch, 12, header, body))
}

const scenarios: readonly Scenario[] = [
  {
    name: 'a producer that never reads responses',
    metric: unreadBytes,
    increaseMin: 250_000,
    // Each connection holds 64 requests of 1,000 partitions and 1 MiB of responses.
    growthMb: 50,
    async start({ address, topic, partitions: [first = 0] }) {
      // Errors for unknown partitions make responses large enough to fill the socket buffers.
      sendEvery(30, (await open(address)).pause(), produceRequest(topic, first, 999))
    },
  },
  {
    name: 'consumers that stop reading in the middle of a response',
    metric: unreadBytes,
    increaseMin: 10_000_000,
    // Each of 24 consumers holds a response of 4 MiB, and causes as much garbage.
    growthMb: 24 * 8,
    needsRecords: true,
    async start(leader) {
      // The kernel's socket buffers can hold almost all of the first response.
      const request = fetchRequest(leader, 50 << 20)
      for (let count = 0; count < 8; count++)
        (await open(leader.address)).pause().write(Buffer.concat([request, request]))
    },
  },
  {
    name: '10,000 connections that send one byte',
    metric: /^kafka_server_socket_server_metrics_connection_count\b/,
    increaseMin: 5_000,
    // A connection takes 12 KB and its partial frame.
    growthMb: 160,
    async start({ address }, index) {
      if (index > 0) return
      // Connect in batches that fit in the broker's listen backlog.
      for (let count = 0; count < 10_000; count += 200) {
        const sockets = await Promise.all(Array.from({ length: 200 }, () => open(address)))
        for (const socket of sockets) socket.write(Buffer.alloc(1))
      }
    },
  },
  {
    name: 'batches of one record at 50,000 requests/s',
    metric: /^kafka_network_requestmetrics_totaltimems_count\{.*request="Produce"/,
    increaseMin: 5_000,
    // The log tails, and the requests that wait for replication.
    growthMb: 150,
    async start({ address, topic, partitions }) {
      for (const partition of partitions) {
        const requests = Array.from({ length: 84 }, () => produceRequest(topic, partition))
        sendEvery(10, (await open(address)).resume(), Buffer.concat(requests))
      }
    },
  },
  {
    name: 'fetches with a limit of 1 GB',
    metric: /^kafka_server_fetchstats_fetchedbytes_sum\{.*from="consumer"/,
    increaseMin: 50_000_000,
    // Up to 4 MiB of each response, until it is garbage collected.
    growthMb: 100,
    needsRecords: true,
    async start(leader) {
      sendEvery(150, (await open(leader.address)).resume(), fetchRequest(leader, 1e9))
    },
  },
  {
    name: 'a topic with 10,000 partitions',
    metric: /^kafka_controller_kafkacontroller_globalpartitioncount\b/,
    increaseMin: 10_000,
    // 30,000 replicas of 2 KB, and their metadata records.
    growthMb: 200,
    async start({ address }, index) {
      if (index > 0) return
      const name = 'wide'
      const { results } = await withConnection([address], async admin => {
        // One request can create fewer than 10,000 partitions.
        await createTopic(admin, { name, partitions: 9_000 })
        const topics = [{ name, count: 10_000, assignments: null }]
        return admin.request(apis.createPartitions, {
          topics,
          timeoutMs: 30_000,
          validateOnly: false,
        })
      })
      if (results[0]?.errorCode !== errorCodes.NONE) throw new Error(JSON.stringify(results))
      const request = encodeRequest(apis.metadata, 12, header, { topics: [{ name }] })
      sendEvery(250, (await open(address)).resume(), Buffer.concat(request))
    },
  },
]

async function sumMetric({ state }: TrimaranCluster, metric: RegExp): Promise<number> {
  const pages = await Promise.all(state.nodes.map(node => fetchText(node, '/metrics', 60_000)))
  const lines = pages.flatMap(page => must(page, 'the metrics of a node').split('\n'))
  return sum(lines.filter(line => metric.test(line)).map(line => Number(line.split(' ').at(-1))))
}

test.each(scenarios)(
  '$name: memory is bounded, metrics show it, and other clients are served',
  { timeout: 180_000 },
  async scenario => {
    const cluster = await launchCluster()
    const { bootstrapServers, pids } = cluster
    const topic = await createLoadTopic(cluster)
    // Each broker then leads more than fetch.max.bytes (55 MiB).
    const records = { numRecords: 180_000, recordSizeBytes: 1024, batchBytes: 64 * 1024 }
    if (scenario.needsRecords) await runProduce({ bootstrapServers, topic, ...records })
    const layout = must(
      await withConnection(cluster.addresses, admin => describeTopic(admin, topic)),
      topic,
    )
    const leaders = [...layout.addresses].map(([nodeId, address]) => ({
      address,
      topic,
      partitions: [...layout.leaders.keys()].filter(at => layout.leaders[at] === nodeId),
    }))
    const normalLoad = {
      bootstrapServers,
      topic: await createLoadTopic(cluster),
      throughput: 500,
      recordSizeBytes: 200,
      durationMs: 3_000,
    }
    const baseline = await runEndToEnd({ ...normalLoad, warmUpMs: 3_000 })
    const metricBefore = await sumMetric(cluster, scenario.metric)
    const megabytesBefore = residentMegabytes(pids)
    resetPeakMemory(pids)

    const [disturbed] = await Promise.all([
      runEndToEnd({ ...normalLoad, warmUpMs: 1_000 }),
      ...leaders.map(scenario.start),
    ])

    measured(
      `p99 ${baseline.endToEnd.p99Ms.toFixed(1)} → ${disturbed.endToEnd.p99Ms.toFixed(1)} ms`,
    )
    expect(disturbed.records).toBeGreaterThan(0.9 * baseline.records)
    expect(peakMegabytes(pids) - megabytesBefore).toBeLessThan(baseGrowthMb + scenario.growthMb)
    // A busy node throttles backlogged clients, so a slow machine counts their requests later.
    await expect
      .poll(async () => (await sumMetric(cluster, scenario.metric)) - metricBefore, {
        timeout: 5_000,
      })
      .toBeGreaterThanOrEqual(scenario.increaseMin)
  },
)
