/** S10: restores a new cluster from the bucket, and reads it as a client. */
import { must, type Offset, type Prng } from '@trimaran/common'
import type { RestoredPartition, RestoreReport } from '@trimaran/tiering/restore/report'
import { apis, decodeBatch, errorCodes, forEachBatch, privateApis } from '@trimaran/protocol'
import type { CommittedLog } from '../../checkers/committed-log.ts'
import { checkRestored } from '../../checkers/tiering/restore-plans.ts'
import { violated } from '../../checkers/violation.ts'
import { type KafkaClient, responseOrNull } from '../clients/kafka-client.ts'
import { AbortedFilter } from '../clients/transactions/aborted-filter.ts'
import { parseRecordNumber } from '../clients/values.ts'
import { clusterProblem } from '../liveness.ts'
import type { Stage } from '../operators/stage.ts'
import { requestFaults, type SimObjectStore } from './object-store.ts'

const stepMaxMs = 60_000

interface RestoreOptions {
  readonly store: SimObjectStore
  /** The bucket at the time at which the cluster counts as lost. */
  readonly objects: ReadonlyMap<string, Uint8Array>
  readonly client: KafkaClient
  readonly random: Prng
}

export function restoreCluster(
  stage: Stage,
  { store, objects, client, random }: RestoreOptions,
): void {
  const { nodes, oracle } = stage
  const checker = must(oracle.tier, 'the cluster has tiered storage')
  stage.trace('all nodes lose their disks')
  oracle.replaceCluster()
  for (const node of nodes) node.crash('lose-all')
  for (const node of nodes) node.loseDisk()
  for (const device of nodes.flatMap(({ disks }) => disks.secondaries)) device.format()
  // Requests of the lost cluster may still be in flight.
  stage.runFor(100)
  store.bucket.objects.clear()
  for (const [key, bytes] of objects) store.bucket.objects.set(key, bytes)
  checker.markForeign(objects.keys())
  for (const node of nodes) node.start()
  waitUntilActive(stage, 0)
  const report = stage.finish('S10: the start of the restore', stepMaxMs, beginRestore(client))
  store.faults.add({ nodeId: null, kinds: requestFaults, oneIn: 20 })
  for (let crashes = random.between(0, 2); crashes > 0; crashes--) {
    stage.runFor(random.between(0, 400))
    const victim = random.pick(nodes)
    stage.trace(`kill and start ${victim.id}`)
    victim.crash('process')
    victim.start()
  }
  stage.runFor(400)
  store.faults.clear()
  waitUntilActive(stage, 1)
  for (const { id, name, partitions } of report.topics) {
    for (const planned of partitions) {
      const log = oracle.logs.log(id, planned.partition)
      if (log === undefined || name.startsWith('__') || checker.mayExpire(log)) continue
      const reading = readRestored(client, log, planned)
      const offsets = stage.finish(`S10: reading ${log.name}`, stepMaxMs, reading)
      if (log.compaction !== null) log.compaction.hasUnseen = true
      checkRestored(log, offsets, planned.endOffset)
      if (offsets.size > 0) stage.mark('tier: restored partition read')
    }
  }
}

function waitUntilActive(stage: Stage, inheritedCount: number): void {
  const problem = (): string | null => {
    for (const { node } of stage.nodes) {
      const { image } = must(node, 'all nodes run')
      const isActive =
        image.tier?.state === 'active' && image.tier.inherited.length === inheritedCount
      const found = isActive
        ? clusterProblem(stage.nodes, image)
        : `the tier is ${image.tier?.state}`
      if (found !== null) return found
    }
    return null
  }
  stage.runUntil('S10: restore', stepMaxMs, () => problem() === null, problem)
}

async function beginRestore(client: KafkaClient): Promise<RestoreReport> {
  const nodeId = client.anyNode()
  const call = async (action: string, tierId: string | null) => {
    const options = {
      excludedTopics: [],
      emptyTopicIds: [],
      maxReplicationFactor: 3,
      allowNoAuthorizer: false,
    }
    const request = { action, tierId, ...options }
    const response = await client.call(nodeId, privateApis.restoreCluster, request, {
      timeoutMs: stepMaxMs,
    })
    if (response.errorCode !== errorCodes.NONE)
      violated('S10', `the restore fails to ${action}: ${response.errorMessage}`)
    return JSON.parse(Buffer.from(response.result).toString())
  }
  const { tierId, report } = await call('plan', null)
  await call('begin', tierId)
  return report
}

/** Returns the offsets of the records that are visible to read_committed consumers. */
async function readRestored(
  client: KafkaClient,
  log: CommittedLog,
  { partition, startOffset, endOffset }: RestoredPartition,
): Promise<Set<Offset>> {
  const { topicId, topicName: topic } = log
  const offsets = new Set<Offset>()
  const maxBytes = 1_000_000
  for (let fetchOffset = startOffset; fetchOffset < endOffset; await client.sleep(10)) {
    await client.refresh([topic])
    const leader = client.topics.get(topic)?.partitions[partition]?.leader ?? -1
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: maxBytes }]
    const topics = [{ topic, topicId, partitions }]
    const request = { maxWaitMs: 200, minBytes: 1, maxBytes, isolationLevel: 1, topics, rackId: '' }
    const response = await responseOrNull(client.call(leader, apis.fetch, request as never))
    const result = response?.responses[0]?.partitions[0]
    if (result?.errorCode === errorCodes.OFFSET_OUT_OF_RANGE)
      violated('S10', `the restored ${log.name}@${fetchOffset} is out of range`)
    const bytes = result?.records ?? new Uint8Array(0)
    const filter = new AbortedFilter(result?.abortedTransactions ?? [])
    forEachBatch(bytes, (header, at) => {
      const { records } = decodeBatch(bytes, at)
      fetchOffset = header.lastOffset + 1
      if (!filter.shows(header, records)) return
      for (const record of records) {
        const { offset } = record
        if (offset >= endOffset || parseRecordNumber(record) !== log.values[offset])
          violated('S10', `the restored ${log.name}@${offset} is not in the announced prefix`)
        offsets.add(offset)
      }
    })
  }
  return offsets
}
