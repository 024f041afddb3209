import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { apis, errorCodes } from '@trimaran/protocol'
import { served, withoutCounterpart } from './published-dashboards.ts'
import type { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { killNodes, nodeWithOrders } from '@trimaran/test-support/server/node-process'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()
const bucket = scratchDirectory()
const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
const names = new Set<string>()
let text = ''
let url = ''

async function scrape(): Promise<void> {
  text = await (await fetch(url)).text()
  for (const { samples } of readPrometheusText(text).values())
    for (const { name } of samples) names.add(name)
}

/** The metrics are updated in time slices, so a scrape can see only a part of the first update. */
async function missingOf(queried: readonly string[]): Promise<string[]> {
  await scrape()
  return queried.filter(name => !names.has(name))
}

beforeAll(async () => {
  const { http, client } = await nodeWithOrders(directory, {
    'remote.log.storage.system.enable': 'true',
    'rsm.config.storage.root': bucket,
  })
  const configs = [{ name: 'remote.storage.enable', configOperation: 0, value: 'true' }]
  const resources = [{ resourceType: 2, resourceName: 'orders', configs }]
  await client.request(apis.incrementalAlterConfigs, 1, { resources, validateOnly: false })
  await client.consume('orders', 0)
  await commit(client, 'orders')
  url = `${http}/metrics`
  // Percentiles appear with the first regular update of the metrics.
  while (!/totaltimems\{request="Fetch",quantile="0.99"\} [\d.]+\n/.test(text)) {
    await sleep(200)
    await scrape()
  }
  client.close()
}, 60_000)
async function commit(client: KafkaClient, name: string): Promise<void> {
  await client.request(apis.findCoordinator, 2, { key: 'billing', keyType: 0 })
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  for (;;) {
    const { topics } = await client.request(apis.offsetCommit, 2, {
      groupId: 'billing',
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name, partitions }],
    })
    if (topics[0]?.partitions[0]?.errorCode === errorCodes.NONE) return
    await sleep(50)
  }
}

afterAll(killNodes)

test.each(served)('a node serves what dashboards query: $source', async ({ names: queried }) => {
  // A single node has no errors yet and waits for no replicas, so these two are missing.
  const rare = ['errorspersec', 'remotetimems'].map(name => `kafka_network_requestmetrics_${name}`)
  await expect.poll(() => missingOf(queried.filter(name => !rare.includes(name)))).toEqual([])
})

test('a series without a counterpart here is not served, and the manual gives the reason', () => {
  const manual = read('docs/reference/metrics.md')
  const isServed = (beginning: string): boolean =>
    [...names].some(name => name.startsWith(beginning))
  expect(withoutCounterpart.filter(isServed)).toEqual([])
  expect(withoutCounterpart.filter(beginning => !manual.includes(`\`${beginning}`))).toEqual([])
})

test('panels find the labels by which they select', () => {
  for (const sample of [
    'kafka_server_brokertopicmetrics_messagesinpersec{topic="orders"} 1',
    'kafka_server_brokertopicmetrics_messagesinpersec_count{topic="orders"} 1',
    'kafka_log_log_logendoffset{topic="orders",partition="0"} 1',
    'kafka_topic_partition_current_offset{topic="orders",partition="0"} 1',
    'kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="0"} 0',
    'kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 0',
    'kafka_server_raftmetrics_current_state{current_state="leader"} 1',
  ]) {
    expect(text).toContain(`${sample}\n`)
  }
  expect(text).toMatch(/requestspersec\{request="FetchConsumer"\} [1-9]/)
})

test('every query of the dashboard in deploy/grafana uses a series that a node serves', async () => {
  const board = JSON.parse(read('deploy/grafana/trimaran.json')) as {
    panels: { title: string; targets?: { expr: string }[] }[]
    templating: { list: { definition?: string }[] }
  }
  const queries = [
    ...board.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr)),
    ...board.templating.list.flatMap(({ definition = '' }) => definition),
  ]
  const queried = queries.flatMap(
    query => query.match(/\b(?:kafka|process|nodejs|trimaran)_\w+/g) ?? [],
  )
  expect(queried.length).toBeGreaterThan(25)
  await expect.poll(() => missingOf(queried)).toEqual([])
})
