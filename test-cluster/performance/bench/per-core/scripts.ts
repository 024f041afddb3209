/** The requests of each kind of client, and the checks of their responses. */
import { must } from '@trimaran/common'
import { apis, encodeBatch, forEachBatch, updateCrc } from '@trimaran/protocol'
import { buildFrame, checkErrorCode, type Script } from './wire.ts'

export const produceVersion = 9
export const commitVersion = 8
const fetchVersion = 12
const baseSequencePosition = 53
/** The tagged fields of the partition, the topic and the request follow the last batch. */
const produceTrailerBytes = 3

export function buildBatch(recordCount: number, valueBytes: number, producerId = -1): Uint8Array {
  const record = { value: Buffer.alloc(valueBytes, 'x'), timestampMs: Date.now() }
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0 }
  return encodeBatch({ records: Array.from({ length: recordCount }, () => record), ...producer })
}

/** Sends one request for each list of partitions in turn. An operation is one batch. */
export function producer(
  topic: string,
  requests: readonly (readonly number[])[],
  batch: Uint8Array,
): Script {
  const frames = requests.map(partitions =>
    buildFrame(apis.produce, produceVersion, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 30_000,
      topicData: [
        { name: topic, partitionData: partitions.map(index => ({ index, records: batch })) },
      ],
    }),
  )
  const lastOffsets = requests.map(() => -1)
  let turn = -1
  return {
    nextFrame: () => frames[(turn = (turn + 1) % frames.length)] as Buffer,
    check(wire) {
      const results = wire.decode(apis.produce, produceVersion).responses[0]?.partitionResponses
      for (const { errorCode } of results ?? []) checkErrorCode(errorCode, apis.produce)
      const baseOffset = results?.[0]?.baseOffset ?? -1
      if (results?.length !== requests[turn]?.length || baseOffset <= (lastOffsets[turn] as number))
        throw new Error('a Produce response lacks a partition, or repeats an offset')
      lastOffsets[turn] = baseOffset
      return results?.length ?? 0
    },
  }
}

/** Like `producer`, with one record in each request and a sequence number for each partition. */
export function idempotentProducer(
  topic: string,
  partitions: readonly number[],
  batch: Uint8Array,
): Script {
  const script = producer(
    topic,
    partitions.map(partition => [partition]),
    batch,
  )
  let sentCount = 0
  return {
    nextFrame() {
      const frame = script.nextFrame()
      const position = frame.length - produceTrailerBytes - batch.length
      const sequence = Math.floor(sentCount++ / partitions.length)
      frame.writeInt32BE(sequence, position + baseSequencePosition)
      updateCrc(frame, position, batch.length)
      return frame
    },
    check: wire => script.check(wire),
  }
}

/** Commits the offset of one partition at a time, as a consumer without group membership. */
export function committer(groupId: string, topic: string, partitionCount: number): Script {
  const frames = Array.from({ length: partitionCount * 10 }, (_, offset) => {
    const partitions = [
      { partitionIndex: offset % partitionCount, committedOffset: offset, committedMetadata: '' },
    ]
    return buildFrame(apis.offsetCommit, commitVersion, {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name: topic, partitions }],
    })
  })
  let turn = -1
  return {
    nextFrame: () => frames[(turn = (turn + 1) % frames.length)] as Buffer,
    check(wire) {
      const { topics } = wire.decode(apis.offsetCommit, commitVersion)
      checkErrorCode(topics[0]?.partitions[0]?.errorCode, apis.offsetCommit)
      return 1
    },
  }
}

/**
 * Reads a partition from its start, without a fetch session. With `rewindOffset`, it starts again
 * from there, and an operation is a megabyte. Otherwise an operation is a response with records.
 */
export function consumer(topic: string, partition: number, rewindOffset = Infinity): Script {
  const placeholder = 0x1234_5678_9abc
  const frame = buildFrame(apis.fetch, fetchVersion, {
    maxWaitMs: 100,
    minBytes: 1,
    maxBytes: 50 * 1024 * 1024,
    isolationLevel: 0,
    topics: [
      { topic, partitions: [{ partition, fetchOffset: placeholder, partitionMaxBytes: 2 ** 20 }] },
    ],
  })
  const offsetPosition = frame.indexOf(placeholder.toString(16), 0, 'hex')
  let offset = 0
  return {
    nextFrame() {
      frame.writeUIntBE(offset, offsetPosition, 6)
      return frame
    },
    check(wire) {
      const result = wire.decode(apis.fetch, fetchVersion).responses[0]?.partitions[0]
      checkErrorCode(result?.errorCode, apis.fetch)
      const records = must(result?.records, 'the records of a Fetch response') as Uint8Array
      const sizeBytes = forEachBatch(records, ({ baseOffset, lastOffset }) => {
        if (baseOffset !== offset) throw new Error(`fetched offset ${baseOffset}, not ${offset}`)
        offset = lastOffset + 1
      })
      if (offset >= rewindOffset) offset = 0
      return rewindOffset === Infinity ? Math.sign(sizeBytes) : sizeBytes / 1e6
    },
  }
}

/** Tells the broker which client library this connection stands for. */
export const introduction = (clientSoftwareName: string): Script => ({
  nextFrame: () =>
    buildFrame(apis.apiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1.0.0' }),
  check(wire) {
    checkErrorCode(wire.decode(apis.apiVersions, 3).errorCode, apis.apiVersions)
    return 0
  },
})
