import { at, type Mutation, testIn } from './mutation.ts'

const decisions = at('coordinator/src/transaction/decisions.ts')
const activeId = at('coordinator/src/transaction/transaction-state-machine.ts')
const completion = at('coordinator/src/transaction/completion.ts')
const records = at('coordinator/src/transaction/records.ts')
const loader = at('coordinator/src/shard/loader.ts')
const storedGroups = at('coordinator/src/group/stored-groups.ts')
const offsets = at('coordinator/src/group/offsets.ts')
const sender = at('broker/src/transactions/marker-sender.ts')
const transactions = at('broker/src/transactions/transactions.ts')
const verification = at('broker/src/transactions/verification.ts')
const reads = at('replication/src/consumer/fetch-source.ts')
const producers = at('log/src/producers/producer-state.ts')

const completionTest = testIn('coordinator/test/transaction/completion.test.ts')
const senderTest = testIn('broker/test/transactions/marker-sender.test.ts')
const failoverTest = testIn('coordinator/test/transaction/failover.test.ts')
const produceTest = testIn('broker/test/transactional-produce.test.ts')
const apiTest = testIn('broker/test/transactions/coordinator-api.test.ts')

/** These mutations break transactions. Their seeds all run with transactional clients. */
export const transactionMutations = {
  B31: {
    row: 'B31',
    rule: 'a late EndTxn from the previous epoch ends the next transaction (KAFKA-17754)',
    edits: [
      decisions(
        '  const bumpsEpoch =',
        "  if (current?.state === 'Ongoing' && request.producerEpoch === current.producerEpoch - 1) request = { ...request, producerEpoch: current.producerEpoch }\n  const bumpsEpoch =",
      ),
    ],
    focus: 'coordinators',
    test: completionTest(
      'an EndTxn that comes again during the next transaction does not commit it (B31)',
    ),
  },
  markersBeforeDecision: {
    row: 'KAFKA-21349',
    rule: 'markers are sent for a decision that is not below the high watermark yet',
    edits: [
      activeId(
        'let hasTimedOut = false',
        'let hasTimedOut = false\n    if (last !== null && last !== before && isPrepared(last)) this.#enterState(last, 0)',
      ),
    ],
  },
  leaderlessIsDeleted: {
    row: 'KAFKA-20734',
    rule: 'a leaderless partition is treated as deleted and gets no marker',
    edits: [sender('state === undefined) {', 'state === undefined || state.leader < 0) {')],
    test: senderTest('a partition without a leader is not treated as deleted (KAFKA-20734)'),
  },
  loadsNothing: {
    row: 'KAFKA-18137',
    rule: 'a transaction coordinator stops loading early instead of waiting',
    edits: [
      loader(
        'await this.#sleep(backoffMs)',
        "if (this.#options.name.startsWith('transaction')) return this.#loaded()\n      await this.#sleep(backoffMs)",
      ),
    ],
  },
  deposedRejects: {
    row: 'KAFKA-21181',
    rule: 'a coordinator rejects requests based on in-memory state although it may be deposed',
    edits: [
      decisions("({ kind: 'write', next: current, response })", "({ kind: 'respond', response })"),
    ],
    test: failoverTest('a deposed coordinator does not respond to EndTxn with %s (KAFKA-21181)'),
  },
  lateCommitIsFatal: {
    row: 'KAFKA-20785',
    rule: 'a commit that arrives just after the timeout gets INVALID_TXN_STATE',
    edits: [decisions("current.state === 'CompleteAbort' && request.isCommit", 'false')],
  },
  repeatedMarkerRejected: {
    row: 'KAFKA-19999',
    rule: 'a duplicate version 2 marker is rejected because of its epoch',
    edits: [
      producers(
        'if (marker !== null) return checkMarker(',
        "if (marker !== null && options?.markerVersion === 2 && entry?.producerEpoch === header.producerEpoch) return rejected(errorCodes.INVALID_PRODUCER_EPOCH, '')\n    if (marker !== null) return checkMarker(",
      ),
    ],
  },
  B33: {
    row: 'B33',
    rule: 'pending markers are lost on re-election, so the transaction never completes (KAFKA-16352)',
    edits: [
      activeId(
        'resume(loaded: Transaction): void {',
        'resume(loaded: Transaction): void {\n    queueMicrotask(() => this.#completion?.stop())',
      ),
    ],
  },
  B34: {
    row: 'B34',
    rule: 'a timeout abort does not bump the epoch, so the producer is not fenced (KAFKA-6119)',
    edits: [
      decisions(
        "kind: 'write', next, response: undefined,",
        "kind: 'write', next: { ...current, state: 'PrepareAbort', transactionVersion: 0 }, response: undefined,",
      ),
    ],
  },
  epochsRunOut: {
    row: 'KAFKA-20090',
    rule: 'ending a transaction at epoch 32766 does not rotate the producer id',
    edits: [decisions('prepared.producerEpoch < clientEpochMax ? -1 : spareProducerId', '-1')],
  },
  lastEpochNotStored: {
    row: 'KAFKA-20357',
    rule: 'the last producer epoch is lost on failover, so a retrying producer is fenced',
    edits: [records('lastProducerEpoch: value.lastProducerEpoch', 'lastProducerEpoch: -1')],
    test: failoverTest(
      'a retried InitProducerId that rotated the producer id is recognized after a failover (KAFKA-20357)',
    ),
  },
  emptyEndRejected: {
    row: 'KAFKA-18464',
    rule: 'ending an empty transaction is treated as a retry of the previous EndTxn',
    edits: [decisions("!bumpsEpoch && current.state !== 'Ongoing'", "current.state !== 'Ongoing'")],
  },
  rejectionConsumesEpoch: {
    row: 'B35',
    rule: 'an InitProducerId whose write is rejected consumes an epoch (KAFKA-9666)',
    edits: [
      activeId(
        'rejectAll(coordinatorError(errorCode))',
        "rejectAll(coordinatorError(errorCode))\n          if (last?.state === 'Empty' && values.length === 1) this.#shard.stored.replay(records[0])",
      ),
    ],
    focus: 'coordinators',
    test: failoverTest(
      'a producer that restarts repeatedly while the log rejects writes gets the next epoch (KAFKA-9666, T8)',
    ),
  },
  blockedAfterRejection: {
    row: 'KAFKA-5351',
    rule: 'a transactional id stays blocked after the log rejects one of its writes',
    edits: [
      activeId(
        'rejectAll(coordinatorError(errorCode))',
        'rejectAll(coordinatorError(errorCode))\n          this.#isStepScheduled = true',
      ),
    ],
    test: failoverTest(
      'an id recovers after each kind of write has been rejected once (KAFKA-5351)',
    ),
  },
  B32: {
    row: 'B32',
    rule: 'a verification remains valid after its transaction’s marker (KAFKA-14884)',
    edits: [
      verification(
        'if (needsCoordinator)',
        'if (needsCoordinator && (request.addsPartitions || entry?.producerEpoch !== request.producerEpoch))',
      ),
    ],
  },
  secondBatchFirst: {
    row: 'KAFKA-15591',
    rule: 'a partition that rejected a producer’s first batch accepts its second',
    edits: [producers('header.baseSequence <= guard.firstSequenceMax', 'true')],
    focus: 'coordinators',
    test: produceTest('under version 2 a producer begins at 0 (KAFKA-15591)'),
  },
  lateBatchIsFatal: {
    row: 'KAFKA-19690',
    rule: 'a batch after a timeout abort marker gets INVALID_TXN_STATE instead of being fenced',
    edits: [
      producers(
        'checkEpoch(entry, header) ??',
        "(checkEpoch(entry, header) && rejected(errorCodes.INVALID_TXN_STATE, '')) ??",
      ),
    ],
  },
  coordinatorEpochForgotten: {
    row: 'B36',
    rule: 'a partition does not record a marker’s coordinator epoch and accepts an old coordinator (KAFKA-9144)',
    edits: [producers('entry.coordinatorEpoch = marker.coordinatorEpoch', '')],
  },
  clockGoesBack: {
    row: 'KAFKA-8803',
    rule: 'a transactional id hangs if the wall clock jumps to before its last record',
    edits: [
      activeId(
        'const wallMs = this.#shard.wallMs()',
        'const wallMs = this.#shard.wallMs()\n    if (wallMs < stored?.updatedMs) return void (this.#isStepScheduled = true)',
      ),
    ],
  },
  partitionsLeftOver: {
    row: 'KAFKA-5268',
    rule: 'the partitions of the last transaction count as added to the next',
    edits: [
      decisions('  partitions: noPartitions,\n  updatedMs', '  updatedMs'),
      decisions("current?.state === 'Ongoing' &&\n", 'current !== null &&\n'),
    ],
  },
  waitsForDeletedTopic: {
    row: 'KAFKA-5202',
    rule: 'a transaction waits forever for the marker of a deleted topic',
    edits: [sender('this.#complete(delivery, { errorCode: errorCodes.NONE })', '{}')],
  },
  B28: {
    row: 'B28',
    rule: 'compaction removes a marker whose records are still there (KAFKA-13727)',
    edits: [
      at('log/src/compaction/compaction-filter.ts')(
        'if (rules.producersWithData.delete(header.producerId)) return bytes',
        '',
      ),
    ],
  },
  B38: {
    row: 'B38',
    rule: 'offsets take effect in the order of their markers (KAFKA-5247)',
    edits: [storedGroups('else if (isSuperseded)', 'else if (false)')],
  },
  markerPastGroups: {
    row: 'KAFKA-17507',
    rule: 'a marker is acknowledged before its offsets are visible',
    edits: [transactions('hosted.topicName === consumerOffsetsTopic', 'false')],
  },
  addsDeletedTopic: {
    row: 'KAFKA-20077',
    rule: 'adding a partition of a deleted topic returns a retriable error forever',
    edits: [
      at('broker/src/api/24-add-partitions-to-txn.ts')(
        'problems.get(topic)?.get(partition) ?? errorCodes.OPERATION_NOT_ATTEMPTED',
        'errorCodes.CONCURRENT_TRANSACTIONS',
      ),
    ],
    test: apiTest('v%i adds nothing if it names %s %i, and an abort still works (KAFKA-20077)'),
  },
  opensBeforeRecord: {
    row: 'B27',
    rule: 'a partition opens a transaction before the coordinator has stored that (Redpanda)',
    edits: [
      activeId(
        'if (requestBatch.mustWrite || start !== stored) {',
        "if (requestBatch.mustWrite || start !== stored) {\n      if (requestBatch.next?.state === 'Ongoing') this.#respond({ diagnostics: [], responses: requestBatch.responses.splice(0) })",
      ),
    ],
  },
  repeatedEndRejected: {
    row: 'Redpanda 21340',
    rule: 'a retried EndTxn is rejected because no transaction is open',
    edits: [
      decisions("current.state === (isCommit ? 'CompleteCommit' : 'CompleteAbort')", 'false'),
    ],
  },
  B24: {
    row: 'B24',
    rule: 'the last stable offset passes a transaction whose marker is not replicated (Redpanda)',
    edits: [producers('if (lastOffset >= highWatermark)', 'if (false)')],
  },
  abortLeavesOffsets: {
    row: 'Redpanda 6423',
    rule: 'the offsets of an aborted transaction stay unstable',
    edits: [
      storedGroups(
        'let supersededCount = 0',
        'let supersededCount = 0\n    if (!isCommit) return 0',
      ),
    ],
  },
  commitOfAborted: {
    row: 'Redpanda 17921',
    rule: 'a commit is confirmed although the transaction was aborted',
    edits: [
      decisions(
        "current.state === 'CompleteAbort' && request.isCommit) {",
        "current.state === 'CompleteAbort' && request.isCommit) {\n      return confirmByRewrite(current, successResponse(current))",
      ),
    ],
  },
  abortedUnsorted: {
    row: 'franz-go',
    rule: 'a fetch lists aborted transactions in the order of their markers',
    edits: [
      at('log/src/segment/aborted-lookup.ts')('.sort((a, b) => a.firstOffset - b.firstOffset)', ''),
    ],
  },
  emptyAbortListed: {
    row: 'librdkafka',
    rule: 'an aborted transaction without data is listed, and hides other records',
    edits: [
      producers(
        'if (firstOffset < 0) return null',
        'if (firstOffset < 0) return { firstOffset: 0, lastOffset: header.lastOffset, producerId: header.producerId, committed: marker.isCommit }',
      ),
    ],
  },
  unstableIsRead: {
    row: 'Bufstream',
    rule: 'read_committed is served up to the high watermark, so aborted records are read',
    edits: [
      reads(
        "isolation === 'readCommitted' ? partition.lastStableOffset : partition.highWatermark",
        'partition.highWatermark',
      ),
    ],
  },
  timeoutForgotten: {
    row: null,
    rule: 'an abandoned transaction is never aborted',
    edits: [activeId('this.#isTimedOut = true', 'return')],
  },
  timeoutNotLoaded: {
    row: null,
    rule: 'a coordinator ignores the stored transaction timeout when loading an id',
    edits: [records('timeoutMs: value.transactionTimeoutMs', 'timeoutMs: 60_000')],
  },
  zombieCopies: {
    row: null,
    rule: 'a member of an old generation may commit offsets in a transaction (KIP-447)',
    edits: [offsets('  return group.checkGeneration(request)', '  return errorCodes.NONE')],
  },
  identityGivenTwice: {
    row: null,
    rule: 'a new producer gets the epoch of the one that it replaces',
    edits: [
      decisions(
        'issueEpoch(producerId, producerEpoch + 1, -1)',
        'issueEpoch(producerId, producerEpoch + (isNewProducer ? 0 : 1), -1)',
      ),
    ],
  },
  markerKeepsEpoch: {
    row: null,
    rule: 'a partition accepts a marker with an older producer epoch',
    edits: [producers('const stale = checkEpoch(entry, header)', 'const stale = null')],
  },
  completesAtFirstMarker: {
    row: null,
    rule: 'a transaction is complete when the first partition has its marker',
    edits: [
      completion(
        'result })\n        else this.#pendingPartitions.delete(partition)',
        'result })\n        else this.#pendingPartitions.clear()',
      ),
    ],
  },
  abortsStayLocal: {
    row: null,
    rule: 'uploaded chunks omit their aborted transactions (Redpanda 5381)',
    edits: [
      at('tiering/src/upload/segment-upload.ts')(
        'await readAbortedTransactions(log, from, to)',
        '[]',
      ),
    ],
    focus: 'tiering',
  },
} as const satisfies Record<string, Mutation>
