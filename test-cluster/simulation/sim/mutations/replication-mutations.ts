import { at, mayReadOnLoop, type Mutation, testIn } from './mutation.ts'

const epochEnds = at('replication/src/epoch-ends.ts')
const follower = at('replication/src/follower/follower-state.ts')
const followerSide = at('replication/src/follower/follower-side.ts')
const fetcher = at('replication/src/follower/fetcher.ts')
const leader = at('replication/src/leader/leader-state.ts')
const leaderSide = at('replication/src/leader/leader-side.ts')
const produce = at('replication/src/leader/produce.ts')
const replicaFetch = at('replication/src/leader/replica-fetch.ts')
const deleteRecords = at('replication/src/leader/delete-records.ts')
const isrChanges = at('replication/src/leader/isr-changes.ts')
const table = at('replication/src/partition-table.ts')
const reads = at('replication/src/consumer/consumer-reads.ts')
const fetchSource = at('replication/src/consumer/fetch-source.ts')
const lookups = at('replication/src/consumer/list-offsets.ts')
const manager = at('replication/src/replica-manager.ts')
const flusher = at('replication/src/flusher.ts')
const partition = at('replication/src/partition.ts')
const syncPolicy = at('replication/src/leader/sync-policy.ts')

const leaderTest = testIn('replication/test/leader.test.ts')
const managerTest = testIn('replication/test/manager.test.ts')
const fsyncTest = testIn('replication/test/fsync.test.ts')
const syncPolicyTest = testIn('replication/test/sync-policy.test.ts')
const truncationTest = testIn('replication/test/truncation.test.ts')
const alterPartitionTest = testIn('controller/test/alter-partition.test.ts')
const readsTest = testIn('replication/test/reads.test.ts')
const flusherTest = testIn('replication/test/flusher.test.ts')

/** These mutations break the rules of leaders, followers, high watermarks and reads. */
export const replicationMutations = {
  B01: {
    row: 'B01',
    rule: 'followers truncate to their high watermark (KIP-101)',
    edits: [
      followerSide(
        'partition.following = follower',
        `if (partition.logEndOffset > partition.highWatermark) partition.log.truncateTo(partition.highWatermark)
        partition.following = follower`,
      ),
      mayReadOnLoop,
    ],
  },
  repeatsAfterTornWrite: {
    row: null,
    rule: 'an append that hit a full disk is retried without truncating its partial write',
    edits: [
      at('server/src/node/disks/retrying-disk.ts')(
        'await this.truncateAsync(sizeBytes)\n      await retryWhenSpaceAvailable(',
        'await retryWhenSpaceAvailable(',
      ),
      at('server/src/node/disks/retrying-disk.ts')(
        'if (isDiskFull(retryError)) await this.truncateAsync(sizeBytes)',
        '',
      ),
    ],
    focus: 'volumes',
  },
  B04: {
    row: 'B04',
    rule: 'a replica joins the ISR below the epoch’s start (KAFKA-7128)',
    edits: [leader('if (replica.logEndOffset < this.epochStartOffset) return', '')],
    focus: 'blackouts',
    test: leaderTest(
      'a replica below the start of the epoch does not join a leader with an old high watermark (B04)',
    ),
  },
  B05: {
    row: 'B05',
    rule: 'a follower adopts the high watermark from a diverging fetch response (KAFKA-14704)',
    edits: [
      followerSide(
        'return this.#perform(',
        `if (action.kind === 'truncate') this.#raiseHighWatermark(partition, follower, result.highWatermark)
        return this.#perform(`,
      ),
    ],
    focus: 'failovers',
    test: managerTest(
      'a follower truncates only what its new leader lacks, and takes no high watermark before that (B01, B05)',
    ),
  },
  B06: {
    row: 'B06',
    rule: 'the high watermark advances while the ISR is below min.insync.replicas (KAFKA-15583)',
    edits: [leader('if (!this.hasEnoughReplicas) return', '')],
  },
  committedIsr: {
    row: null,
    rule: 'the committed ISR bounds the high watermark, not the maximal one',
    edits: [
      leader('const brokerId of this.#maximal', 'const brokerId of this.#state.isr'),
      leader('!this.isAboutToJoin(replica, nowMs)', 'true'),
    ],
    focus: 'failovers',
    test: leaderTest(
      'a replica that catches up joins the ISR only after the controller agrees, and counts from the proposal on',
    ),
  },
  ackBeforeWritten: {
    row: null,
    rule: 'a leader acknowledges records, and counts itself as having them, before they are written',
    edits: [
      partition(
        ': this.log.writtenEndOffset',
        ': this.leading ? this.log.logEndOffset : this.log.writtenEndOffset',
      ),
    ],
  },
  noSyncOnOneMachine: {
    row: null,
    rule: 'acks=all writes are not synced although all in-sync replicas are on one machine',
    edits: [syncPolicy("return isUndecided ? 'undecided' : 'one'", "return 'several'")],
    focus: 'machines',
    test: syncPolicyTest(
      'acknowledged records are synced as soon as the ISR shrinks to one machine',
    ),
  },
  claimBeforeWritten: {
    row: null,
    rule: 'a follower advances its fetch offset past records that are not yet written',
    edits: [
      partition(
        'return this.fsyncsBeforeAck || this.log.hasPendingWrite',
        'return this.fsyncsBeforeAck || (this.leading !== null && this.log.hasPendingWrite)',
      ),
      partition(
        'return this.durableEndOffset >= this.log.logEndOffset',
        'return !this.leading || this.durableEndOffset >= this.log.logEndOffset',
      ),
    ],
    test: fsyncTest(
      'a follower with flush.messages=1 syncs what an earlier process left in the page cache before it claims it',
    ),
  },
  B02: {
    row: 'B02',
    rule: 'a follower checks for divergence only once (KIP-279)',
    edits: [
      follower('  lag = 0\n', '  lag = 0\n  hasTruncated = false\n'),
      follower(
        'lastFetchedEpoch: log.latestEpoch,\n',
        'lastFetchedEpoch: this.hasTruncated ? -1 : log.latestEpoch,\n',
      ),
      follower(
        'if (result.diverging) {',
        'if (result.diverging) {\n      this.hasTruncated = true',
      ),
      epochEnds(
        'Math.min(leader.endOffset, followerEnd.endOffset, log.logEndOffset)',
        'Math.min(leader.endOffset, log.logEndOffset)',
      ),
    ],
    focus: 'failovers',
    test: truncationTest(
      'two fast failovers without a common latest epoch need more than one round (B02)',
    ),
  },
  B03: {
    row: 'B03',
    rule: 'a leader serves and counts fetches of another leader epoch (KIP-320)',
    edits: [
      table(
        'if (currentLeaderEpoch < 0 || currentLeaderEpoch === partition.leaderEpoch) return errorCodes.NONE',
        'if (currentLeaderEpoch < 1e9) return errorCodes.NONE',
      ),
      replicaFetch(
        'position.currentLeaderEpoch !== leader.leaderEpoch',
        'position.fetchOffset < 0',
      ),
      replicaFetch('if (findDivergence(this.#context, partition, position)) return', ''),
    ],
  },
  B09: {
    row: 'B09',
    rule: 'fetches by a follower’s previous incarnation count for the current one (KIP-903)',
    edits: [
      leader('fetch.brokerEpoch < replica.brokerEpoch', 'fetch.brokerEpoch < -1'),
      leader('broker?.epoch === brokerEpoch &&', 'broker !== undefined && brokerEpoch >= 0 &&'),
      {
        file: 'controller/src/partitions/alter-partition.ts',
        find: 'return member.brokerEpoch === broker?.epoch',
        replace: 'return broker !== undefined',
      },
    ],
    isBeyondSeeds: true,
    test: alterPartitionTest(
      'a replica that restarted since the leader saw it cannot join the ISR (KIP-903, B09)',
    ),
  },
  B10: {
    row: 'B10',
    rule: 'an ISR change whose response is lost is never retried (KAFKA-14144)',
    edits: [isrChanges("    return 'afterBackoff'\n  }", '    return new Promise(() => {})\n  }')],
    focus: 'failovers',
    test: managerTest('an ISR change is retried until a controller responds (B10)'),
  },
  B11: {
    row: 'B11',
    rule: 'stale metadata overwrites an ISR that the controller has confirmed (KAFKA-12686)',
    edits: [
      leader('    if (image.partitionEpoch < this.#partitionEpoch) return\n', ''),
      leader(
        'if (image.partitionEpoch > this.#partitionEpoch)',
        'if (image.partitionEpoch !== this.#partitionEpoch)',
      ),
    ],
    isBeyondSeeds: true,
    test: leaderTest(
      'the response before the metadata settles the change, and the same metadata changes nothing (B11)',
    ),
  },
  B12: {
    row: 'B12',
    rule: 'consumers read to the end of the log (KAFKA-9196)',
    edits: [
      fetchSource(
        'partition.lastStableOffset : partition.highWatermark',
        'partition.lastStableOffset : partition.logEndOffset',
      ),
    ],
  },
  B17: {
    row: 'B17',
    rule: 'a stale fetch response stops replication of its partition (KAFKA-7786)',
    edits: [
      followerSide(
        "case 'discard':\n        return 'again'",
        "case 'discard':\n        return 'idle'",
      ),
      // The fetcher filters such responses by session epoch before the follower sees them.
      fetcher('this.#options.applyStale(partition, follower, result)', 'this.#detach(partition)'),
    ],
    focus: 'failovers',
    test: managerTest(
      'a rejection that arrives after the next election does not end the fetching of its partition (B17)',
    ),
  },
  B18: {
    row: 'B18',
    rule: 'an error in one partition stops the whole fetcher (KAFKA-4384)',
    edits: [fetcher('this.#backOffFrom(followed, result.errorCode)', 'this.stop()')],
  },
  B23: {
    row: 'B23',
    rule: 'a resigning leader acknowledges produce requests that are not yet replicated',
    edits: [leaderSide('failProduces(errorCode)', 'failProduces(0)')],
  },
  B29: {
    row: 'B29',
    rule: 'a new leader returns a lower end offset than the previous leader (KIP-207)',
    edits: [
      lookups('partition.highWatermark >= leading.epochStartOffset', 'leading.leaderEpoch >= 0'),
    ],
    isBeyondSeeds: true,
    test: readsTest(
      'a new leader returns no end offset before its high watermark has reached its epoch (KIP-207)',
    ),
  },
  B43: {
    row: 'B43',
    rule: 'a batch larger than the reader’s buffer is never returned, so that loading a group hangs (KAFKA-15910)',
    edits: [reads('minOneBatch: isFirst,', 'minOneBatch: false,')],
  },
  B60: {
    row: 'B60',
    rule: 'logs are treated as orphans before the metadata is fully loaded',
    edits: [
      manager('if (registered === undefined) return', 'if (image.endOffset === 0) return'),
      manager('if (registered !== brokerEpoch()) {', 'if (registered === -2) {'),
    ],
  },
  B71: {
    row: 'B71',
    rule: 'a log that is deleted while it is flushed is flushed again and again (KAFKA-15391)',
    edits: [flusher('if (log.isClosed) return', '')],
    isBeyondSeeds: true,
    test: flusherTest('a log that is deleted while it is flushed is not flushed again, ever (B71)'),
  },
  B75: {
    row: 'B75',
    rule: 'a non-leader responds with an error that producers treat as fatal (KAFKA-14034)',
    edits: [
      produce(
        'if (!leading) return rejectedResult(errorCodes.NOT_LEADER_OR_FOLLOWER, partition.currentLeader)',
        'if (!leading) return rejectedResult(errorCodes.INVALID_PRODUCER_EPOCH, partition.currentLeader)',
      ),
    ],
  },
  produceOvertakesSlices: {
    row: null,
    rule: 'a produce overtakes an earlier one of its connection that is being appended in slices',
    edits: [
      at('broker/src/produce/produce-appends.ts')(
        'if (transactionalId === null) return append(job)',
        `if (transactionalId === null) {
          const appended = append(job)
          if (!(appended instanceof Promise)) return appended
          return { response: appended.then(each => each.response) }
        }`,
      ),
    ],
  },
  wideFetchMissesAppend: {
    row: null,
    rule: 'a wide fetch waits without reading again the partitions that it was not yet watching',
    edits: [
      reads(
        'if (fetch.watch === null && !fetch.mustComplete) yield* this.purgatory.watch(fetch)',
        '',
      ),
      reads(
        'if (results === null && attempt.hasMissedRead',
        'if (fetch.watch === null) yield* this.purgatory.watch(fetch)\n if (results === null && attempt.hasMissedRead',
      ),
    ],
    isBeyondSeeds: true,
    test: testIn('broker/test/sliced-fetch.test.ts')(
      'an append at any step wakes a fetch that has found too few records',
    ),
  },
  acksBelowMinIsr: {
    row: null,
    rule: 'a delayed produce is acknowledged when the ISR becomes too small',
    edits: [
      isrChanges(
        'failUncommitted(errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND)',
        'failUncommitted(0)',
      ),
    ],
  },
  deletionNotAwaited: {
    row: null,
    rule: 'DeleteRecords is acknowledged without waiting for followers',
    edits: [deleteRecords('if (isAlive && !isOffline)', 'if (brokerId < 0)')],
  },
  elrReturns: {
    row: null,
    rule: 'a replica that left the ELR rejoins the ISR based on an earlier fetch',
    edits: [leader('if (!replica.isElectable)', 'if (replica.brokerId < 0)')],
    isBeyondSeeds: true,
    test: leaderTest('a replica that has left the ELR joins only with a later fetch'),
  },
  transferTimedOut: {
    row: null,
    rule: 'a fetch times out during transfer, so a large batch on a slow link is never replicated',
    edits: [
      at('transport/src/rpc/peer-rpc.ts')(
        'isOvertaken ? nowMs : this.transferDeadlineMs(to, call)',
        'nowMs',
      ),
    ],
    focus: 'bandwidth',
  },
} as const satisfies Record<string, Mutation>
