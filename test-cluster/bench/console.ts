import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, commitOffsets, Producer } from '@trimaran/client'
import { Slots } from '@trimaran/common'
import { runProduce } from 'trimaran/perf'
import { untilHealthy } from './cluster.ts'
import type { Figure } from './figures.ts'
import { bootstrapOf, makeTopic, partitionCount } from './load.ts'
import { createTopics, topicsOf, untilAllLed } from './many-topics.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { OwnCluster } from './own-cluster.ts'

const topicCount = 1000
const partitionsPerTopic = 3
const groupCount = 10_000
const lists = ['overview', 'topics', 'nodes', 'groups', 'why', 'clients', 'transactions', 'moves']
const listMsMax = 1500
/**
 * The console caches its survey of 10,000 groups for 5 s, and each measured request must miss it.
 */
const forgottenMs = 5000

const usualRounds = 4
const orderCount = 500_000
/** Matches no order and cannot be prefiltered by text search, so every value is parsed. */
const filter = 'value.total < 0'
const produceRate = 1000
const warmUpMs = 1000
const durationMs = 5000

/** Measures a node's web console as seen by a local user. */
export const consoleRows: Measurement = {
  name: 'console',
  title: 'produce latency during searches; listing a large cluster with a paused node',
  isOnDemand: true,
  async measure(context) {
    const figures: Figure[] = []
    for (const part of [searchesBesideProduce, listsWithPausedNode]) {
      const cluster = new OwnCluster(context)
      await cluster.launch()
      await untilHealthy(cluster.addresses)
      await part(cluster, context).then(made => figures.push(...made), context.fail)
      await cluster.stop()
    }
    return {
      figures,
      settings: `the console of node 1. Searches: two at a time, without a rest, for \`${filter}\` in ${orderCount.toLocaleString('en-US')} JSON records; beside them ${produceRate.toLocaleString('en-US')} records/s of 200 B, acks=all, ${partitionCount} partitions, for ${durationMs / 1000} s, in turns with the same load alone. Lists: ${topicCount.toLocaleString('en-US')} topics of ${partitionsPerTopic} partitions (RF 3) and ${groupCount.toLocaleString('en-US')} groups that lag in one of them each; before each list a node that is not the controller gets SIGSTOP, so it still counts as alive.`,
    }
  },
}

async function ask(cluster: OwnCluster, path: string, signal?: AbortSignal): Promise<Response> {
  const port = cluster.state.nodes.find(({ id }) => id === 1)?.httpPort
  const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}`, {
    signal: signal ?? null,
  })
  if (!response.ok)
    throw new Error(`${path} returned HTTP ${response.status}: ${await response.text()}`)
  return response
}

/** Searches repeatedly until `stop`, and returns the number of bytes searched. */
async function searchUntil(cluster: OwnCluster, stop: AbortSignal): Promise<number> {
  const query = new URLSearchParams({ topic: 'orders', filter })
  let [before, bytes] = [0, 0]
  try {
    for (; ; before += bytes) {
      bytes = 0
      const { body } = await ask(cluster, `records/search?${query}`, stop)
      for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        if (/"error":|"notices":\["/.test(text)) throw new Error(`search failed: ${text}`)
        bytes = Number([...text.matchAll(/"bytes":(\d+),/g)].at(-1)?.[1] ?? bytes)
      }
    }
  } catch (error) {
    if (!stop.aborted) throw error
    return before + bytes
  }
}

async function searchesBesideProduce(
  cluster: OwnCluster,
  context: BenchContext,
): Promise<Figure[]> {
  const bootstrapServers = bootstrapOf(cluster.addresses)
  await Promise.all(['orders', 'beside'].map(name => makeTopic(cluster.addresses, name)))
  const payloadFile = join(context.directory, 'orders.jsonl')
  const orderOf = (at: number): string =>
    `{"id":${7_314_510_714_175_488_123n + BigInt(at)},"customer":"c-${at * 37}","status":"paid","total":${at}.50,"currency":"EUR","items":[{"sku":"SAIL-${at}","count":1}],"note":"leave it at pier ${at}"}`
  writeFileSync(payloadFile, Array.from({ length: 1000 }, (_, at) => orderOf(at)).join('\n'))
  await runProduce({ bootstrapServers, topic: 'orders', payloadFile, numRecords: orderCount })
  const p99 = async (): Promise<number> => {
    const load = { topic: 'beside', recordSizeBytes: 200, throughput: produceRate, lingerMs: 0 }
    return (await runProduce({ bootstrapServers, ...load, warmUpMs, durationMs })).latency.p99Ms
  }
  // The first request starts the worker, and the first load warms up the nodes.
  await (await ask(cluster, 'records?topic=orders')).text()
  await p99()
  const taken: { alone: number; beside: number; rate: number }[] = []
  for (let at = 1, rounds = context.rounds(usualRounds); at <= rounds; at++) {
    const alone = await p99()
    const stop = new AbortController()
    const startMs = performance.now()
    const [beside, ...bytes] = await Promise.all([
      p99().finally(() => stop.abort()),
      searchUntil(cluster, stop.signal),
      searchUntil(cluster, stop.signal),
    ])
    const rate = (bytes[0] + bytes[1]) / 1000 / (performance.now() - startMs)
    taken.push({ alone, beside, rate })
    context.progress(
      `${at}/${rounds}: p99 ${alone.toFixed(1)} ms baseline, ${beside.toFixed(1)} ms during searches at ${rate.toFixed(0)} MB/s`,
    )
  }
  const group = 'two searches beside produce'
  return [
    {
      group,
      name: 'p99 of produce alone',
      unit: 'ms',
      samples: taken.map(each => each.alone),
      must: [],
    },
    {
      group,
      name: 'p99 beside the searches',
      unit: 'ms',
      samples: taken.map(each => each.beside),
      must: [],
    },
    {
      group,
      name: 'p99 beside the searches, of that alone',
      unit: 'times',
      samples: taken.map(each => each.beside / each.alone),
      must: [{ of: 'median', below: 1.2 }],
    },
    {
      group,
      name: 'searched by both',
      unit: 'MB/s',
      samples: taken.map(each => each.rate),
      must: [],
    },
  ]
}

async function fillWithGroups(cluster: OwnCluster): Promise<void> {
  const names = topicsOf('listed', topicCount)
  await createTopics(cluster.addresses, names, partitionsPerTopic)
  await untilAllLed(cluster.addresses, names)
  const client = new ClusterClient({ bootstrapServers: bootstrapOf(cluster.addresses) })
  const slots = new Slots(64)
  const fill = async (topic: string, first: number): Promise<void> => {
    const producer = new Producer(client, { topic, acks: -1 })
    await producer.open()
    await producer.send({ key: null, value: Buffer.from(topic) })
    await producer.flush()
    const offsets = Array.from({ length: partitionsPerTopic }, (_, partition) => ({
      topic,
      partition,
      offset: 0,
    }))
    for (let at = first; at < groupCount; at += topicCount)
      await commitOffsets(client, `group-${at}`, offsets, { memberId: '', generationId: -1 })
  }
  await Promise.all(names.map((name, at) => slots.run(() => fill(name, at)))).finally(() =>
    client.close(),
  )
}

async function listsWithPausedNode(cluster: OwnCluster, context: BenchContext): Promise<Figure[]> {
  await fillWithGroups(cluster)
  const { total } = (await (await ask(cluster, 'groups')).json()) as { total: number }
  if (total !== groupCount) throw new Error(`the console lists ${total} of ${groupCount} groups`)
  const paused = cluster.pid((await cluster.controllerId()) === 2 ? 3 : 2)
  const figures: Figure[] = []
  for (const list of lists) {
    await sleep(forgottenMs)
    process.kill(paused, 'SIGSTOP')
    const startMs = performance.now()
    await ask(cluster, list)
      .then(response => response.text())
      .finally(() => process.kill(paused, 'SIGCONT'))
    const tookMs = performance.now() - startMs
    context.progress(`${list}: ${Math.round(tookMs)} ms`)
    figures.push({
      group: 'lists with a paused node',
      name: list,
      unit: 'ms',
      samples: [tookMs],
      must: [{ of: 'max', below: listMsMax }],
    })
  }
  return figures
}
