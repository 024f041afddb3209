import { at, type Edit, type Mutation, testIn } from './mutation.ts'

const mirror = (file: string) => at(`mirror/src/${file}.ts`)
const promote = mirror('cutover/promote')
const offsetSync = at('broker/src/mirror/offset-sync.ts')

const inMirror = (rule: string, ...edits: Edit[]): Mutation => ({
  row: null,
  rule,
  edits,
  focus: 'mirror',
})

/** The promotion's own comparison would fail before the checkers see a wrong copy. */
const skipsComparison = promote('await requireSameLogs(', 'void (')

export const mirrorMutations = {
  mirrorCopiesAborted: inMirror(
    'the mirror copies aborted batches',
    at('protocol/src/records/committed-batches.ts')(' || isAborted ||', ' ||'),
    skipsComparison,
  ),
  mirrorSkipsPadding: inMirror(
    'a promoted log ends before the markers of its source',
    promote('pads: true', 'pads: false'),
    skipsComparison,
  ),
  mirrorKeepsDeletedRecords: inMirror(
    'the log start is not copied',
    mirror('copy/transitions')('startOffset > target.logStartOffset', 'false'),
    skipsComparison,
  ),
  mirrorIgnoresTruncation: inMirror(
    'the copy continues after the source has truncated its log',
    mirror('copy/positions')('if (hasDiverged)', 'if (false)'),
  ),
  mirrorIgnoresRecreation: inMirror(
    'a recreated source topic does not stop its partitions',
    mirror('copy/routes')('topic.topicId === mirror.sourceTopicId', 'true'),
  ),
  mirrorAcceptsEveryGap: inMirror(
    'deleted records that a group needed are skipped without consent',
    mirror('copy/partition-copy')('this.#acceptsGap && this.completedOffset < 0', 'true'),
  ),
  mirrorStopsAtEveryGap: inMirror(
    'the deletion of consumed records stops the copy',
    mirror('copy/gaps')('group !== null || !isComplete', 'true'),
  ),
  mirrorDeletesLastCopy: {
    ...inMirror(
      'the target deletes unconsumed records once their group has reset its offset',
      mirror('copy/positions')('stop?.needsConsent ? stop : null', 'null'),
    ),
    test: testIn('mirror/test/copy/gaps.ci.test.ts')(
      'keeps the last copy of unconsumed records until the gap is accepted',
    ),
  },
  mirrorHidesMissedOffsets: inMirror(
    'skipped offsets are not counted',
    mirror('copy/transitions')('Math.max(0, source.start - offset)', '0'),
  ),
  mirrorAcceptsProduce: inMirror(
    'producers can write to a mirror',
    at('replication/src/leader/produce.ts')('reason !== null &&', 'false &&'),
  ),
  mirrorAppendsAnywhere: inMirror(
    'AppendAt ignores the expected log end',
    at('broker/src/mirror/append-at.ts')('expectedEndOffset !== leader.logEndOffset', 'false'),
  ),
  mirrorSyncsAfterPromotion: inMirror(
    'a delayed copy of group offsets overwrites later commits',
    offsetSync("mirror?.revision !== revision || mirror.state !== 'mirroring'", 'false'),
  ),
  mirrorForgetsSourceEpochs: inMirror(
    "a leader epoch of the source ends where the target's epoch of that number does",
    at('broker/src/mirror/source-epochs.ts')('leaderEpoch >= lastEpoch', 'true'),
  ),
  promotesWithoutFence: inMirror(
    'the source stays writable after the promotion',
    mirror('cutover/fence')('Object.entries(fenceConfigs)]', "[['compression.type', 'gzip']]]"),
  ),
  promotesWithoutConsent: inMirror(
    'the source is fenced although the user has declined',
    mirror('cutover/cutover')('!(await confirm(changes))', 'false'),
  ),
  promotesWithoutFinalCheck: inMirror(
    'the source is not checked again before the switch',
    mirror('cutover/procedure')('await requireUnchanged(', 'void ('),
  ),
  promotesThroughStaleBroker: inMirror(
    'the promotion trusts a broker that is partitioned from the source',
    mirror('cluster-logs')('leadershipOf(other) !== leadershipOf(metadata)', 'false'),
  ),
  returnsWithoutReplay: inMirror(
    'back leaves the newer records on the target',
    mirror('cutover/back')('await replay(', 'void ('),
    mirror('cutover/back')('await requireSameEnds(', 'void ('),
  ),
  returnIgnoresLock: inMirror(
    'a suspended back rewinds a group after another has finished',
    mirror('cutover/back')('locked.length === 0 || breakLock', 'true'),
  ),
  failoverKeepsSourceOffsets: inMirror(
    'after a failover, a group stays beyond the copied records',
    mirror('standby/offset-changes')('Math.min(each.offset, end)', 'each.offset'),
    mirror('standby/offset-changes')(
      'logStartOffset), logEndOffset)',
      'logStartOffset), Infinity)',
    ),
  ),
  failoverHidesLag: inMirror(
    'a failover reports the copied offset as the end of the source',
    mirror('standby/observer')('position.source.end', 'position.offset'),
  ),
  failoverIgnoresDivergence: inMirror(
    'a source that returns with other records at the same offsets looks intact',
    mirror('standby/divergence')('Buffer.compare(original!, copied!) !== 0', 'false'),
    mirror('standby/divergence')('copy.done || copy.value.offset > record.offset', 'copy.done'),
  ),
} as const satisfies Record<string, Mutation>
