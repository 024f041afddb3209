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
const coverageTest = testIn('log/test/flush-coverage.test.ts')
const producersTest = testIn('log/test/producers.test.ts')
const directoryTest = testIn('log/test/log-directory.test.ts')
const interruptedTest = testIn('log/test/interrupted-truncation.test.ts')

/** These mutations break segments, recovery and idempotence. */
export const logMutations = {
  B16: {
    row: 'B16',
    rule: 'truncation keeps the leader epochs of the removed records (KAFKA-12153)',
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
    rule: 'an fsync that started before a truncation covers records appended after it',
    edits: [
      flusher(
        'for (const flush of this.#inFlightFlushes) flush.end = Math.min(flush.end, logEndOffset)',
        '',
      ),
    ],
    isBeyondSeeds: true,
    test: logTest('a truncation during a flush limits the recovery point that the flush sets'),
  },
  B25: {
    row: 'B25',
    rule: 'a duplicate batch is rejected as out of order',
    edits: [
      producers("if (duplicate !== undefined) return { kind: 'duplicate', batch: duplicate }", ''),
    ],
  },
  B26: {
    row: 'B26',
    rule: 'duplicate detection ignores the producer epoch',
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
    rule: 'producer state expires prematurely when a log is opened (KAFKA-9144)',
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
    rule: 'truncation does not roll back producer state (KAFKA-6003)',
    edits: [truncation('state.producers = plan.producers ?? state.producers', '')],
    test: producersTest('truncation takes the producer state back to what it was'),
  },
  B61: {
    row: 'B61',
    rule: 'an fsync covers records appended while it was in progress',
    edits: [
      flusher(
        'Math.max(this.#recoveryPoint, flush.end)',
        'Math.max(this.#recoveryPoint, this.#logEndOffset)',
      ),
    ],
  },
  syncCoversUnwritten: {
    row: null,
    rule: 'an fsync covers records that were appended but not yet written when it started',
    edits: [flusher('this.#segments.log.writtenEndOffset', 'this.#logEndOffset')],
    focus: 'machines',
    test: testIn('replication/test/fsync.test.ts')(
      'with flush.ms a log is synced when that is due, however long the disk is busy with writes',
    ),
  },
  syncCoversNextSegment: {
    row: null,
    rule: 'the fsync of a segment covers the records of the next one',
    edits: [flusher('segment !== this.#segments.active || ', '')],
    isBeyondSeeds: true,
    test: coverageTest('a flush does not cover a record in a segment that it has not synced (P31)'),
  },
  syncCoversUnsyncedEntry: {
    row: null,
    rule: 'an fsync covers a batch whose header journal entry is not synced',
    edits: [flusher(' || segment.journal.needsSync) return', ') return')],
    isBeyondSeeds: true,
    test: coverageTest(
      'a flush does not cover a record whose journal entry it has not synced (P31)',
    ),
  },
  B62: {
    row: 'B62',
    rule: 'fsync errors are ignored',
    edits: [
      flusher(
        'this.#extend(flush, segment)\n    })',
        'this.#extend(flush, segment)\n    }).catch(() => {})',
      ),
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
        'this.#disk.replaceFile(this.#path, this.#offsets.encode())',
        'const file = this.#disk.open(this.#path, { create: true })\n    file.truncate(0)\n    file.append([this.#offsets.encode()])\n    file.close()',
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
      truncation('context.events.logTruncated(state.log)', ''),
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
      directory('log.isOnDisk ? log.directory : null', 'null'),
      directory(
        "if (this.#disk.exists(path)) renameForRemoval(this.#context, path, log, 'replaced')",
        '',
      ),
      mayReadOnLoop,
    ],
  },
  retainsUncommitted: {
    row: null,
    rule: 'retention deletes uncommitted records',
    edits: [retention('    if (endOffset > highWatermark) break\n', '')],
  },
  retainsTooBriefly: {
    row: null,
    rule: 'segments expire after half of retention.ms',
    edits: [retention('> limits.retentionMs', '> limits.retentionMs / 2')],
  },
} as const satisfies Record<string, Mutation>
