/** Bugs of consumer groups (KIP-848) and share groups (KIP-932). */
import { at, type Edit, type Mutation, testIn } from './mutation.ts'

const group = at('coordinator/src/reconciliation/reconciling-group.ts')
const reconcile = at('coordinator/src/reconciliation/reconcile.ts')
const offsetValidator = at('coordinator/src/reconciliation/offset-validator.ts')
const membership = at('coordinator/src/reconciliation/membership.ts')
const heartbeat = at('coordinator/src/reconciliation/heartbeat-steps.ts')
const targets = at('coordinator/src/reconciliation/targets.ts')
const shareState = at('coordinator/src/share-state/decisions.ts')
const sharePartition = at('broker/src/share/share-partition.ts')
const archiver = at('broker/src/dead-letters/archiver.ts')
const window = at('broker/src/share/window.ts')

const heartbeatTest = testIn('coordinator/test/consumer/heartbeat.test.ts')
const fetchTest = testIn('broker/test/share/share-fetch.test.ts')
const deadLetterTest = testIn('broker/test/share/dead-letters.ci.test.ts')
const windowTest = testIn('broker/test/share/window.test.ts')

const bug = (rule: string, ...edits: Edit[]): Mutation => ({
  row: null,
  rule,
  edits,
  focus: 'groups',
})

export const newGroupMutations = {
  revokingIsFree: bug(
    'a partition is assigned to the next member while it is still being revoked',
    group('    forEachOwned(current.revoking, index)\n', ''),
  ),
  epochBeforeRevocation: bug(
    'a member gets the target epoch before it finishes revoking (KAFKA-19974)',
    reconcile(
      "{ ...current, state: 'unrevoked',",
      "{ ...current, epoch: targetEpoch, state: 'unrevoked',",
    ),
  ),
  omittedPartitionsRevoked: bug(
    'a heartbeat that lists no partitions counts as a revocation',
    reconcile(
      'if (mayOwnAny(member.reported, current.revoking))',
      'if (mayOwnAny(member.reported ?? [], current.revoking))',
    ),
  ),
  oldEpochCommitsAll: bug(
    'a member can commit with an old epoch to partitions that have since been reassigned',
    offsetValidator('return since !== undefined && since <= epoch', 'return true'),
  ),
  oldEpochCommitsNothing: bug(
    'a commit that races with a heartbeat also fails for retained partitions (node-rdkafka#1146)',
    offsetValidator('return since !== undefined && since <= epoch', 'return false'),
  ),
  lostResponseFences: bug(
    'a member that has lost a response is fenced (KAFKA-19222)',
    heartbeat('  if (hasMissedResponse) return null\n', ''),
  ),
  loadForgetsRevocations: {
    ...bug(
      'a new coordinator gives no deadline to a member that has to revoke',
      membership("if (group.currentAssignmentOf(memberId).state === 'unrevoked')", 'if (classic)'),
    ),
    test: heartbeatTest(
      'an unresponsive member and one that does not revoke are removed (after a failover: %s)',
    ),
  },
  hashStays: bug(
    'a consumer group does not notice new partitions',
    targets('  bumpEpochIfTopicsChanged(builder)\n', ''),
  ),
  targetWithoutEpoch: bug(
    'target assignments are written without their epoch',
    targets('  builder.writeTargetEpoch({ epoch, timestampMs: context.wallMs() })\n', ''),
  ),
  awayIsGone: bug(
    'a static member that leaves temporarily is removed',
    heartbeat('if (memberEpoch === leaveEpoch) {', 'if (memberEpoch <= leaveEpoch) {'),
  ),
  lockOutlivesWrite: {
    ...bug(
      'a lock that expires during a write is never released (KAFKA-19476)',
      sharePartition(
        '.expire(clock.monotonicMs())',
        '.expire(clock.monotonicMs(), !leadership.active.writer.isIdle)',
      ),
      window(
        '  expire(nowMs: number): number {\n',
        `  expire(nowMs, isWriting) {
    const kept = run => (run.lockedUntilMs <= nowMs ? { ...run, lockedUntilMs: Infinity } : run)
    if (isWriting) this.#set(this.#runs.map(kept))\n`,
      ),
    ),
    test: fetchTest('a lock that expires during a failing write is still released (KAFKA-19476)'),
  },
  startPassesLocks: bug(
    'the start offset of a share partition moves over records that are locked',
    window(
      'runs.findIndex(run => !isTerminal(run))',
      'runs.findIndex(run => run.state === available)',
    ),
  ),
  anyoneAcknowledges: {
    ...bug(
      'a member acknowledges records that another one has locked',
      window('const isHeldByMember = run.memberId === memberId', 'const isHeldByMember = true'),
    ),
    test: windowTest('nothing applies if one offset is held by another member'),
  },
  releasesAllLocks: bug(
    'a session that ends releases the locks of other members too (KAFKA-19953)',
    window(
      'this.#releaseWhere(run => run.state === acquired && run.memberId === memberId)',
      'this.#releaseWhere(run => run.state === acquired)',
    ),
  ),
  confirmsBeforeStored: bug(
    'an acknowledgement is confirmed before it is stored',
    sharePartition(
      'const errorCode = await active.writer.whenPersisted()',
      'const errorCode = errorCodes.NONE',
    ),
  ),
  readLeavesEpoch: bug(
    'a new leader reads the state of a share partition without storing its epoch, so the old one is not fenced',
    shareState(
      'return applyUpdate(state, { ...operation, startOffset: -1, batches: [] }, context)',
      'return unchanged',
    ),
    shareState(' || leaderEpoch > value.leaderEpoch', ''),
  ),
  archivingNotResumed: {
    ...bug(
      'a new leader archives the records that wait for the dead-letter queue',
      window(
        '({ ...run, state, deliveryCount, deliverySize })',
        '({ ...run, state: Math.min(state, archived), deliveryCount, deliverySize })',
      ),
    ),
    focus: 'deadLetters',
    test: deadLetterTest('Q6: the next leader resumes without any member, and knows the cause'),
  },
  deadLetterFailureIgnored: {
    ...bug(
      'a record is archived although its dead-letter write has failed',
      archiver('this.#fail(written.problem)', 'this.#finish(runs, Infinity)'),
    ),
    focus: 'deadLetters',
    test: deadLetterTest('stops deliveries at the lock limit, until it is removed'),
  },
  misconfiguredQueueDrops: {
    ...bug(
      'a record is archived because its dead-letter topic is misconfigured',
      archiver(
        'const isOwnQueue =',
        'if (configProblem(this.#context, settings.topicName) !== null) return this.#finish(runs, Infinity)\n    const isOwnQueue =',
      ),
    ),
    focus: 'deadLetters',
    test: deadLetterTest(
      'discards the waiting records if the operator removes it, and logs their offsets',
    ),
  },
  deadLetterBeforeState: {
    ...bug(
      'a dead-letter record is written before the archiving state is committed',
      archiver('writer.whenPersisted()', 'errorCodes.NONE'),
    ),
    focus: 'deadLetters',
  },
} as const satisfies Record<string, Mutation>
