import { apis, errorCodes } from '@trimaran/protocol'
import { lookups } from '../../checkers/tiering/offset-lookups.ts'
import type { Admin } from '../clients/admin.ts'
import { type KafkaClient, type PartitionAddress, responseOrNull } from '../clients/kafka-client.ts'
import { endOffset, Reader } from '../clients/reader.ts'
import { drawTieredConfigs, toConfigs } from './profile.ts'

/** Looks up past offsets and reads from there, because other consumers stay near the log end. */
export async function readHistory(client: KafkaClient, topics: readonly string[]): Promise<void> {
  const { random, shared } = client
  const maxBytes = random.pick([500, 100_000])
  const reader = new Reader(client, { maxWaitMs: 100, maxBytes, fromFollowers: true })
  const startWallMs = client.wallMs
  while (!shared.isDraining) {
    await client.sleep(random.between(50, 400))
    const topic = random.pick(topics)
    await client.refresh([topic])
    const addresses = client.topics.get(topic)?.partitions.filter(({ leader }) => leader >= 0) ?? []
    if (addresses.length === 0) continue
    const address = random.pick(addresses)
    await lookUp(client, topic, address, random.pick(Object.values(lookups)))
    const timestamp = startWallMs + random.between(0, client.wallMs - startWallMs)
    const offset = random.chance(1, 3)
      ? (await endOffset(client, topic, address, -2))?.offset
      : await lookUp(client, topic, address, timestamp)
    if (offset === undefined || offset < 0) continue
    const { topicId, partition } = address
    reader.seek([{ topic, topicId, partition, offset, lastEpoch: -1 }])
    for (let polls = random.between(1, 4); polls > 0; polls--) await reader.poll()
  }
}

async function lookUp(
  client: KafkaClient,
  topic: string,
  { topicId, partition, leader, leaderEpoch }: PartitionAddress,
  timestamp: number,
): Promise<number | undefined> {
  const { oracle, marks } = client.shared
  const check = oracle.looksUp(topicId, partition, leader, timestamp)
  const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp }]
  const request = { replicaId: -1, topics: [{ name: topic, partitions }], timeoutMs: 1_000 }
  const response = await responseOrNull(
    client.call(leader, apis.listOffsets, request as never, { version: 11 }),
  )
  const result = response?.topics[0]?.partitions[0]
  if (result?.errorCode !== errorCodes.NONE) return undefined
  check?.(result)
  if (timestamp >= 0 && result.offset >= 0) marks.hit('tier: lookup by time')
  return result.offset
}

const disabled = toConfigs({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true })
const readOnly = toConfigs({
  'remote.log.copy.disable': true,
  'local.retention.ms': -2,
  'local.retention.bytes': -2,
})
const copying = toConfigs({ 'remote.log.copy.disable': false })

/** Disables tiering or copying and enables both again, also for topics that were compacted. */
export async function changeTiering(
  client: KafkaClient,
  admin: Admin,
  topics: readonly string[],
): Promise<void> {
  const { random, shared } = client
  for (let topic = topics[0] ?? ''; ; topic = random.pick(topics)) {
    await client.sleep(random.between(300, 2_500))
    if (shared.isDraining) return
    await admin.setConfig(client, topic, ...random.pick([disabled, disabled, readOnly]))
    await client.sleep(random.pick([0, 50, 800]))
    if (shared.isDraining) return
    await admin.setConfig(client, topic, ...copying, ...drawTieredConfigs(random))
  }
}
