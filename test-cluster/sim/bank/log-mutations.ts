import { at, mayReadOnLoop, type Mutation, testIn } from './mutation.ts'

const log = at('log/src/partition-log.ts')
const truncation = at('log/src/truncation.ts')
const flusher = at('log/src/flusher.ts')
const recovery = at('log/src/recovery/recovery.ts')
const directory = at('log/src/directory/log-directory.ts')
const producers = at('log/src/producers/producer-state.ts')
const checkpoints = at('log/src/directory/directory-checkpoints.ts')
const retention = at('log/src/retention.ts')

const logTest = testIn('log/test/partition-log.test.ts')
const producersTest = testIn('log/test/producers.test.ts')
const directoryTest = testIn('log/test/log-directory.test.ts')
const interruptedTest = testIn('log/test/interrupted-truncation.test.ts')

/** These mutations break segments, recovery and idempotence. */
export const logMutations = {
  B16: {
    row: 'B16',
    rule: 'a truncation leaves the leader epochs of what it cut (KAFKA-12153)',
    edits: [
      truncation('state.epochs.truncateFromEnd(endOffset)', ''),
      log('      this.#state.epochs.truncateFromEnd(offset)\n', ''),
    ],
    focus: 'failovers',
    test: logTest(
      'truncation inside a batch drops the entire batch, and appends continue at its base offset',
    ),
  },
  B22: {
    row: 'B22',
    rule: 'an fsync that began before a truncation counts for what was appended after it',
    edits: [
      flusher('for (const flush of this.#ends) flush.end = Math.min(flush.end, logEndOffset)', ''),
    ],
    isBeyondSeeds: true,
    test: logTest('a truncation during a flush limits the recovery point that the flush sets'),
  },
  B25: {
    row: 'B25',
    rule: 'a repeated batch is answered as one out of order',
    edits: [
      producers("if (duplicate !== undefined) return { kind: 'duplicate', batch: duplicate }", ''),
    ],
  },
  B26: {
    row: 'B26',
    rule: 'repetitions are found by sequence number alone, whatever the producer epoch',
    edits: [
      producers(
        'entry.producerEpoch !== header.producerEpoch || header.baseSequence < 0',
        'header.baseSequence < 0',
      ),
      producers(
        '      entry.batches = []\n    }\n    entry.lastTimestampMs',
        '    }\n    entry.lastTimestampMs',
      ),
    ],
    test: producersTest(
      'a new epoch starts at sequence zero, and the old one is rejected from then on',
    ),
  },
  B36: {
    row: 'B36',
    rule: 'producers are forgotten when a log is opened, long before their time (KAFKA-9144)',
    edits: [
      recovery(
        'producers.expire(options.context.clock.wallMs(), options.config.producerIdExpirationMs)',
        'for (const _ of [1, 2]) producers.expire(options.context.clock.wallMs(), -1e12)',
      ),
    ],
    focus: 'blackouts',
    test: producersTest(
      'all five batches are known after a clean stop, after a kill and on a follower',
    ),
  },
  B37: {
    row: 'B37',
    rule: 'producers’ state stays as it was when their batches are truncated (KAFKA-6003)',
    edits: [truncation('state.producers = cut.producers ?? state.producers', '')],
    test: producersTest('truncation takes the producer state back to what it was'),
  },
  B61: {
    row: 'B61',
    rule: 'an fsync counts for what was appended while it was under way',
    edits: [
      flusher(
        'Math.max(this.#recoveryPoint, flush.end)',
        'Math.max(this.#recoveryPoint, this.#logEndOffset)',
      ),
    ],
  },
  B62: {
    row: 'B62',
    rule: 'a failed fsync is taken for a good one, and the node goes on',
    edits: [
      flusher('await segment.file.sync()', 'await segment.file.sync().catch(() => undefined)'),
      {
        file: 'storage/src/guarded-disk.ts',
        find: 'if (isFailure && !this.#halted) this.#onFailure(error)',
        replace: 'void isFailure',
      },
    ],
    focus: 'disks',
    test: directoryTest(
      'records whose fsync failed are never reported as durable, since a power loss would drop them (B62)',
    ),
  },
  B68: {
    row: 'B68',
    rule: 'the names of new segments are not made durable (KAFKA-3968)',
    edits: [flusher('      await this.#awaitDirectorySync()\n', '')],
  },
  B69: {
    row: 'B69',
    rule: 'checkpoints are written without an fsync (KAFKA-15046)',
    edits: [
      checkpoints(
        'this.#disk.replaceFile(this.#path, formatOffsets(this.entries()))',
        'const file = this.#disk.open(this.#path, { create: true })\n    file.truncate(0)\n    file.append([formatOffsets(this.entries())])\n    file.close()',
      ),
    ],
    isBeyondSeeds: true,
    test: directoryTest(
      'a checkpoint outlasts a power loss, so deleted records do not come back (B69)',
    ),
  },
  B70: {
    row: 'B70',
    rule: 'a truncation leaves the recovery point ahead of the log (KAFKA-10101)',
    edits: [
      flusher('this.#recoveryPoint = Math.min(this.#recoveryPoint, logEndOffset)', ''),
      truncation('context.events.recoveryPointFell(state.log)', ''),
    ],
    focus: 'disks',
    test: interruptedTest(
      'the recovery point from before an interrupted truncation does not cover later appends',
    ),
  },
  B72: {
    row: 'B72',
    rule: 'a new topic inherits the log of a deleted topic with the same name (KAFKA-12257)',
    edits: [
      directory(
        'const { directory, isOnDisk } = log',
        'const { directory } = log\n    const isOnDisk = false',
      ),
      directory("if (this.#disk.exists(path)) retire(this.#context, path, log, 'replaced')", ''),
      mayReadOnLoop,
    ],
  },
  retainsUncommitted: {
    row: null,
    rule: 'retention deletes what is not committed yet',
    edits: [retention('    if (endOffset > highWatermark) break\n', '')],
  },
  retainsTooBriefly: {
    row: null,
    rule: 'retention takes a segment for expired at half its age',
    edits: [retention('> config.retentionMs', '> config.retentionMs / 2')],
  },
} as const satisfies Record<string, Mutation>
