/** Many metrics are registered on first use, so they are read from a node that has had traffic. */
import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type PrometheusFamily, readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { apis, encodeBatch, privateApis } from '@trimaran/protocol'
import {
  createCertificateAuthority,
  issueCertificate,
} from '../../packages/security/src/test-certificates.ts'
import { runNode } from '@trimaran/server/run-node'
import { ClusterClient } from 'trimaran/client'

type Scrape = Map<string, PrometheusFamily>

const topic = 'orders'
const mirroredTopic = 'mirrored'
const timeoutMs = 60_000
const quotaBytesPerSecond = 10_000

/** Starts a node that runs until the process exits, and returns its HTTP port. */
function startNode(): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-docs-'))
  process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }))
  const loginModule = 'org.apache.kafka.common.security.plain.PlainLoginModule'
  const jaas = `${loginModule} required user_docs="${randomUUID()}";`
  const { key, certificate } = issueCertificate(createCertificateAuthority(), { subject: 'docs' })
  const overrides = {
    listeners:
      'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': jaas,
    'listener.name.ssl.ssl.keystore.key': key,
    'listener.name.ssl.ssl.keystore.certificate.chain': certificate,
    'http.listener': '127.0.0.1:0',
    'http.trust.loopback': 'true',
    'rest.proxy.listener': 'http://127.0.0.1:0',
    'schema.registry.listener': 'http://127.0.0.1:0',
    'log.dirs': join(directory, 'data'),
    'remote.log.storage.system.enable': 'true',
    'rsm.config.storage.root': directory,
    'log.level': 'error',
    'disk.reserve.bytes': '0',
    'offsets.topic.num.partitions': '1',
  }
  const environment = { KAFKA_CREATE_TOPICS: `${topic}:1:1,${mirroredTopic}:1:1` }
  return new Promise((resolve, reject) => {
    runNode({
      configFile: null,
      overrides,
      environment,
      onHttp: ({ port }) => resolve(port),
    }).catch(reject)
  })
}

/** Returns requests in execution order, each keyed by a metric that shows that it took effect. */
function workload(client: ClusterClient, topicId: string): Record<string, () => Promise<unknown>> {
  return {
    trimaran_tier_pending_bytes() {
      const configs = [{ name: 'remote.storage.enable', configOperation: 0, value: 'true' }]
      const resources = [{ resourceType: 2, resourceName: topic, configs }]
      return client.request(apis.incrementalAlterConfigs, { resources, validateOnly: false })
    },
    async kafka_consumergroup_lag() {
      await client.findCoordinator('group', 'billing')
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
      await client.request(apis.offsetCommit, {
        groupId: 'billing',
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [{ name: topic, topicId, partitions }],
      })
    },
    trimaran_mirror_lag_offsets: () => recordMirrorLag(client),
    kafka_network_requestmetrics_errors_total: () =>
      client.request(apis.heartbeat, { groupId: 'none', generationId: 1, memberId: 'none' }),
    kafka_server_request_request_time() {
      const entity = [{ entityType: 'client-id', entityName: null }]
      const ops = [
        { key: 'producer_byte_rate', value: quotaBytesPerSecond, remove: false },
        { key: 'consumer_byte_rate', value: quotaBytesPerSecond, remove: false },
        { key: 'request_percentage', value: 100, remove: false },
      ]
      return client.request(apis.alterClientQuotas, {
        entries: [{ entity, ops }],
        validateOnly: false,
      })
    },
    async kafka_server_fetch_byte_rate() {
      await produce(client, topicId, 1)
      const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
      await client.request(apis.fetch, {
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1000,
        isolationLevel: 0,
        topics: [{ topic, topicId, partitions }],
      })
    },
    kafka_network_requestmetrics_throttletimems: () =>
      produce(client, topicId, 20 * quotaBytesPerSecond),
  }
}

/** Makes a topic a mirror, and stores an observation and an inventory as a copier would. */
async function recordMirrorLag(client: ClusterClient): Promise<void> {
  const { topicId } = await client.topic(mirroredTopic)
  const mirror = { topicId, sourceClusterId: 'source', sourceTopicId: topicId, details: '' }
  for (const [expectedRevision, state] of ['preparing', 'mirroring'].entries()) {
    const topics = [{ ...mirror, expectedRevision, state }]
    await client.request(privateApis.alterMirrors, { validateOnly: false, topics })
  }
  const section = { checkedAtMs: 0, differences: [{ name: 'a', reason: '' }], omittedCount: 0 }
  const stored = {
    inventory: { selection: { topics: [], exclude: [] }, sections: { topic: section } },
    observations: { sourceEndOffset: 1, copiedOffset: 0 },
  }
  for (const [name, value] of Object.entries(stored)) {
    const partitions = [{ partition: 0, offset: 0, metadata: JSON.stringify(value) }]
    await client.request(privateApis.commitMirrorOffsets, {
      groupId: `__trimaran_mirror_${name}`,
      isShareGroup: false,
      topics: [{ topicId, revision: 2, partitions }],
    })
  }
}

function produce(client: ClusterClient, topicId: string, bytes: number): Promise<unknown> {
  const record = { key: null, value: new Uint8Array(bytes), headers: [], timestampMs: Date.now() }
  const partitionData = [{ index: 0, records: encodeBatch({ records: [record] }) }]
  const topicData = [{ name: topic, topicId, partitionData }]
  return client.request(apis.produce, { transactionalId: null, acks: -1, timeoutMs, topicData })
}

async function scrapeUntil(port: number, metric: string, send?: () => unknown): Promise<Scrape> {
  const deadline = performance.now() + timeoutMs
  while (performance.now() < deadline) {
    await send?.()
    const response = await fetch(`http://127.0.0.1:${port}/metrics`)
    const text = await response.text()
    const scrape = readPrometheusText(response.ok ? text : '')
    if (scrape.get(metric)?.samples.length) return scrape
    await sleep(50)
  }
  throw new Error(`the node did not report ${metric} within ${timeoutMs} ms`)
}

export async function scrapeSampleNode(): Promise<Scrape> {
  const port = await startNode()
  let scrape = await scrapeUntil(port, 'kafka_topic_partition_leader')
  const bootstrapServers = scrape.get('kafka_broker_info')?.samples[0]?.labels.get('address') ?? ''
  const client = new ClusterClient({ bootstrapServers, queryTimeoutMs: timeoutMs })
  const { topicId } = await client.topic(topic)
  for (const [metric, send] of Object.entries(workload(client, topicId)))
    scrape = await scrapeUntil(port, metric, send)
  return scrape
}
