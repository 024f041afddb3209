/**
 * Runs random commits, transactions, deletions and failovers against one partition. Whenever the
 * log is idle, the coordinator that wrote it, one that loads it, and one that loads it compacted
 * must all return the offsets that the records imply.
 */
import { must, Prng } from '@trimaran/common'
import { decodeBatch, decodeMarkerBatch, encodeBatch, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { decodeGroupRecord } from '../src/group/records.ts'
import { committing, deletedOrders, marking, transacting } from './requests.ts'
import { World } from './world.ts'

const groupIds = ['g', 'h']
const partitions = [0, 1]

/** Decodes the batches, and marks each with the outcome of its producer's next marker. */
function decodeLog(world: World) {
  const fates = new Map<number, 'committed' | 'aborted'>()
  const backwards = world.log.batches.toReversed().map(({ bytes }) => {
    const { header, records } = decodeBatch(bytes, 0)
    if (header.isControl)
      fates.set(header.producerId, decodeMarkerBatch(bytes)?.isCommit ? 'committed' : 'aborted')
    const fate = header.isTransactional ? (fates.get(header.producerId) ?? 'open') : 'committed'
    const entries = (header.isControl ? [] : records).flatMap(raw => {
      const record = decodeGroupRecord(must(raw.key, 'a key'), raw.value)
      if (record?.kind !== 'offset') return []
      return [
        { raw, fate, key: `${record.groupId}/${record.partition}`, offset: record.value?.offset },
      ]
    })
    return { bytes, header, fate, entries }
  })
  return backwards.toReversed()
}
type Log = ReturnType<typeof decodeLog>

/**
 * A key's last committed record wins. The key is unstable if an open record follows its last
 * tombstone.
 */
function expected(log: Log) {
  const entries = log.flatMap(batch => batch.entries)
  return groupIds.map(groupId => {
    const offsets = partitions.map(partition => {
      const all = entries.filter(({ key }) => key === `${groupId}/${partition}`)
      const living = all.slice(all.findLastIndex(({ offset }) => offset === undefined) + 1)
      return {
        offset: living.findLast(({ fate }) => fate === 'committed')?.offset ?? -1,
        isUnstable: living.some(({ fate }) => fate === 'open'),
      }
    })
    return { exists: offsets.some(each => each.offset >= 0 || each.isUnstable), offsets }
  })
}

function observe({ coordinator }: World) {
  return groupIds.map(groupId => {
    const topics = [{ name: 'orders', partitions }]
    const [committed, stable] = [false, true].map(
      requireStable =>
        coordinator.fetchOffsets({ groupId, topics, requireStable }).topics[0]?.partitions,
    )
    return {
      exists: coordinator.describeGroup(groupId).errorCode === errorCodes.NONE,
      offsets: partitions.map(at => ({
        offset: committed?.[at]?.offset,
        isUnstable: stable?.[at]?.errorCode === errorCodes.UNSTABLE_OFFSET_COMMIT,
      })),
    }
  })
}

/**
 * Compacts up to a random point below the first open transaction. Tombstones and spent markers may
 * stay or go.
 */
function compacted(log: Log, random: Prng): Uint8Array[] {
  const firstOpen = log.findIndex(({ fate }) => fate === 'open')
  const count = Math.max(0, (firstOpen < 0 ? log.length : firstOpen) - random.between(0, 4))
  const committed = log.slice(0, count).filter(({ fate }) => fate === 'committed')
  const newest = new Map(committed.flatMap(batch => batch.entries).map(entry => [entry.key, entry]))
  const withData = new Set<number>()
  return log.flatMap(({ bytes, header, entries }, at) => {
    const { producerId, producerEpoch, isTransactional, isControl } = header
    if (at >= count || (isControl && (withData.delete(producerId) || random.chance(1, 3))))
      return [bytes]
    const records = entries
      .filter(entry => newest.get(entry.key) === entry)
      .filter(({ offset }) => offset !== undefined || random.chance(1, 2))
      .map(({ raw }) => raw)
    if (records.length > 0) withData.add(producerId)
    else if (random.chance(2, 3)) return []
    return [encodeBatch({ records, producerId, producerEpoch, isTransactional, isControl })]
  })
}

async function loadedFrom(batches: readonly Uint8Array[]) {
  const world = new World()
  for (const bytes of batches) world.log.put(bytes.slice())
  world.log.replicate()
  return observe(await world.start())
}

/** Sends one request without waiting for its response. The offset is unique to the step. */
function step(
  world: World,
  random: Prng,
  offset: number,
  producer: { producerId: number; producerEpoch: number },
): void {
  const { coordinator } = world
  const groupId = random.pick(groupIds)
  const partition = random.pick(partitions)
  const topics = [{ name: 'orders', partitions: [partition] }]
  const roll = random.between(0, 99)
  if (roll < 40) void world.sendCommit(transacting(offset, { groupId, partition, ...producer }))
  else if (roll < 65) void coordinator.writeMarker(0, marking(random.chance(2, 3), producer))
  else if (roll < 80) void world.sendCommit(committing(offset, { groupId, partition }))
  else if (roll < 88) producer.producerEpoch++
  else if (roll < 94) void coordinator.deleteOffsets({ groupId, topics })
  else if (roll < 97) void coordinator.deleteGroup(groupId)
  else if (roll < 98) coordinator.topicDeleted(deletedOrders)
  else world.elect(0, { keepTo: world.log.endOffset() - random.between(0, 2) })
}

const seeds = 60

test(`live offsets equal those of a reload, compacted or not (T7, ${seeds} seeds)`, async () => {
  const seen = { ownAborts: 0, overtaken: 0, unstable: 0, compactedAway: 0 }
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new Prng(seed)
    const config = { offsetsRetentionMs: 400, offsetsRetentionCheckIntervalMs: 170 }
    const world = await new World({ config }).start()
    const producers = [1, 2, 3].map(producerId => ({ producerId, producerEpoch: 0 }))
    world.log.faults.reject = () =>
      random.chance(1, 20) ? errorCodes.NOT_ENOUGH_REPLICAS : errorCodes.NONE
    for (let round = 0; round < 12; round++) {
      world.log.faults.delayMs = () => random.between(0, 6)
      for (let each = 0; each < 8; each++) {
        step(world, random, 8 * round + each, random.pick(producers))
        await world.clock.run(random.between(0, 2))
      }
      world.log.faults.delayMs = () => 0
      world.log.replicate()
      await world.clock.run(200)
      const log = decodeLog(world)
      const wanted = expected(log)
      const cleaned = compacted(log, random)
      const where = `seed ${seed}, round ${round}`
      expect(observe(world), `live, ${where}`).toEqual(wanted)
      expect(await loadedFrom(log.map(({ bytes }) => bytes)), `loaded, ${where}`).toEqual(wanted)
      expect(await loadedFrom(cleaned), `compacted, ${where}`).toEqual(wanted)
      seen.unstable += wanted.flatMap(group => group.offsets).filter(each => each.isUnstable).length
      seen.compactedAway += log.length - cleaned.length
    }
    seen.ownAborts += world.log.ownAborts
    seen.overtaken += world.events.filter(({ phrase }) => phrase.endsWith('superseded')).length
  }
  for (const [what, count] of Object.entries(seen))
    expect(count, `cases of ${what}`).toBeGreaterThan(seeds)
})
