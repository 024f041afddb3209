/**
 * The supported configs whose effect ends at a limit. Nodes report values beyond these limits, and
 * docs/reference/configs.md lists them.
 */
import { configLimits as limits } from '@trimaran/common'
import type { Settings } from '@trimaran/metadata'
import { shortStringBytesMax } from '@trimaran/protocol'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import { dedupeBufferLimit } from '../limits/dedupe-buffer.ts'
import { threadLimit } from '../limits/thread-count.ts'

/** The properties of a node on which limits depend. An unknown quantity is Infinity. */
export interface NodeResources {
  readonly settings: Settings
  readonly coreCount: number
  /** The maximum segment size on the node's smallest volume. */
  readonly segmentBytesMax: number
  readonly objectStore: 's3' | 'directory' | null
}

export interface ConfigCap {
  /** Broker and topic keys. */
  readonly keys: readonly string[]
  readonly kind: 'maximum' | 'minimum'
  readonly limit: (node: NodeResources) => number
  /** The limit in words, for the reference and the log. */
  readonly description: string
  /** Excludes values that have a special meaning. */
  readonly isExempt?: (value: number) => boolean
}

const inMebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`

const internalSegmentKeys = [
  'offsets.topic.segment.bytes',
  'share.coordinator.state.topic.segment.bytes',
  'transaction.state.log.segment.bytes',
]

export const configCaps: readonly ConfigCap[] = [
  {
    keys: ['fetch.max.bytes'],
    kind: 'maximum',
    limit: ({ settings }) => {
      const recordBytes = memoryBudgets(settings).responseBytes * limits.responseRecordShare
      return Math.min(limits.copiedFetchBytesMax, recordBytes * limits.responseGrantShare)
    },
    description:
      `${inMebibytes(limits.copiedFetchBytesMax)} for responses without zero-copy, such as TLS ` +
      'and share fetches, and less under a low memory limit. A larger first batch is still sent.',
  },
  {
    keys: ['replica.fetch.max.bytes', 'replica.fetch.response.max.bytes'],
    kind: 'maximum',
    limit: () => limits.replicaResponseBytesMax,
    description:
      `${limits.replicaResponseBytesMax / 1024} KiB per response, or one larger batch. Followers ` +
      'keep several responses in flight, so neither long links nor large batches need these keys.',
  },
  {
    keys: ['message.max.bytes', 'max.message.bytes'],
    kind: 'maximum',
    limit: ({ settings }) => settings.number('socket.request.max.bytes'),
    description:
      'socket.request.max.bytes, whose default depends on the memory limit. Raise that key too, ' +
      'because a larger request closes the connection.',
  },
  {
    keys: ['message.max.bytes', 'max.message.bytes'],
    kind: 'maximum',
    limit: () => limits.decompressedRequestBytesMax,
    description:
      `${inMebibytes(limits.decompressedRequestBytesMax)} for the compressed batches of a ` +
      'request, after decompression. Send larger batches uncompressed.',
  },
  {
    keys: ['log.segment.bytes', 'segment.bytes', ...internalSegmentKeys],
    kind: 'maximum',
    limit: node => node.segmentBytesMax,
    description:
      `1/${limits.segmentsPerVolumeMin} of the volume, because retention frees space only in ` +
      'whole segments.',
  },
  {
    keys: internalSegmentKeys,
    kind: 'minimum',
    limit: () => limits.segmentBytesMin,
    description: `${inMebibytes(limits.segmentBytesMin)}, as for any other topic.`,
  },
  {
    keys: ['log.cleaner.dedupe.buffer.size'],
    kind: 'maximum',
    limit: ({ settings }) => dedupeBufferLimit(settings),
    description:
      `${inMebibytes(limits.dedupeBufferBytesMax)}. A dynamic value must also fit in the node's ` +
      'memory, unless the static value is at least as large.',
  },
  {
    keys: ['num.io.threads'],
    kind: 'maximum',
    limit: ({ settings, coreCount }) => threadLimit(settings, coreCount),
    description: 'one thread per core, or as many as fit in memory. A single core gets none.',
  },
  {
    keys: ['offset.metadata.max.bytes'],
    kind: 'maximum',
    limit: () => shortStringBytesMax,
    description: `${shortStringBytesMax} bytes, the limit of the record format.`,
  },
  {
    keys: ['queued.max.request.bytes'],
    kind: 'minimum',
    limit: () => limits.queuedRequestBytesMin,
    isExempt: value => value <= 0,
    description: `${inMebibytes(limits.queuedRequestBytesMin)}, because delayed fetches count too.`,
  },
  {
    keys: ['quota.window.num', 'replication.quota.window.num'],
    kind: 'minimum',
    limit: () => limits.quotaWindowsMin,
    description: `${limits.quotaWindowsMin}, because a quota is measured over all samples but one.`,
  },
  {
    keys: ['connections.max.idle.ms', 'log.dir.failure.timeout.ms'],
    kind: 'minimum',
    limit: () => limits.timeoutCheckIntervalMs,
    isExempt: value => value < 0,
    description: `the time until the next check, which runs every ${limits.timeoutCheckIntervalMs} ms.`,
  },
  {
    keys: ['request.timeout.ms'],
    kind: 'maximum',
    limit: () => limits.forwardTimeoutMaxMs,
    description: `${limits.forwardTimeoutMaxMs / 60_000} minutes for requests to the controller.`,
  },
  {
    keys: ['remote.log.manager.copier.thread.pool.size', 'remote.log.reader.threads'],
    kind: 'maximum',
    limit: ({ objectStore }) => {
      if (objectStore === null) return Infinity
      return objectStore === 's3' ? limits.s3CallsMax : limits.directoryStoreCallsMax
    },
    description:
      `${limits.s3CallsMax} concurrent requests to S3, or ${limits.directoryStoreCallsMax} to a ` +
      "directory. Large uploads to S3 are limited by the client's memory instead.",
  },
  {
    keys: ['remote.log.cache.bytes'],
    kind: 'maximum',
    limit: ({ settings }) =>
      (limits.cachedChunksMax * settings.number('remote.log.chunk.bytes')) /
      (1 - limits.catalogCacheFraction),
    description: `${limits.cachedChunksMax} chunks of remote.log.chunk.bytes, plus their indexes.`,
  },
  {
    keys: ['refresh.ms', 'retry.backoff.ms', 'retry.backoff.max.ms'].map(
      suffix => `sasl.oauthbearer.jwks.endpoint.${suffix}`,
    ),
    kind: 'minimum',
    limit: () => limits.jwksIntervalMinMs,
    description: `${limits.jwksIntervalMinMs} ms, to protect the identity provider.`,
  },
]

export const describeCap = ({ kind, description }: ConfigCap): string =>
  `At ${kind === 'maximum' ? 'most' : 'least'} ${description}`
