import { at, type Mutation, testIn } from './mutation.ts'

const appends = at('coordinator/src/shard/append-queue.ts')
const restore = at('coordinator/src/group/restore.ts')
const loader = at('coordinator/src/shard/loader.ts')
const rebalance = at('coordinator/src/group/rebalance.ts')
const membership = at('coordinator/src/group/membership.ts')
const offsets = at('coordinator/src/group/offsets.ts')
const coordinatorLog = at('broker/src/coordinator-log.ts')

const joinTest = testIn('coordinator/test/join.test.ts')
const groupsApiTest = testIn('broker/test/groups-api.test.ts')
const failoverTest = testIn('coordinator/test/failover.test.ts')
const offsetsTest = testIn('coordinator/test/offsets.test.ts')

export const groupMutations = {
  B27: {
    row: 'B27',
    rule: 'a newly elected coordinator does not load its state',
    edits: [
      loader('if (next >= end) return this.#loaded()', 'if (end >= 0) return this.#loaded()'),
    ],
  },
  B35: {
    row: 'B35',
    rule: 'a rejected coordinator write blocks its group forever (KAFKA-7519)',
    edits: [appends('append.onComplete(outcome.errorCode)', 'void outcome.errorCode')],
    isBeyondSeeds: true,
    test: joinTest('no member sees a generation that the log rejected'),
  },
  B41: {
    row: 'B41',
    rule: 'the generation resets on coordinator failover, so generations are reused (KAFKA-16147)',
    edits: [
      restore(
        '  for (const record of metadata.members) {',
        '  Object.assign(metadata, { generation: 0 })\n  for (const record of metadata.members) {',
      ),
    ],
  },
  B42: {
    row: 'B42',
    rule: 'a member that leaves between JoinGroup and SyncGroup keeps the others waiting (KAFKA-12890)',
    edits: [
      rebalance(
        `    case 'Stable':
    case 'CompletingRebalance':
      prepareRebalance(context, group, cause)
      break
    case 'PreparingRebalance':`,
        `    case 'Stable':
      prepareRebalance(context, group, cause)
      break
    case 'CompletingRebalance':
      break
    case 'PreparingRebalance':`,
      ),
      rebalance('context.timers.arm(group.syncTimer, group.rebalanceTimeoutMs)', ''),
    ],
    isBeyondSeeds: true,
    test: joinTest(
      'a client that vanishes between JoinGroup and SyncGroup does not hold the others up',
    ),
  },
  B44: {
    row: 'B44',
    rule: 'a broker remains coordinator after losing leadership (KAFKA-9235)',
    edits: [
      coordinatorLog(
        'if (topicName === this.#topic) coordinator.resigned(partition)',
        'void [topicName, partition]',
      ),
    ],
    isBeyondSeeds: true,
    test: groupsApiTest(
      'a group and its offsets survive a failover to another broker, and members continue',
    ),
  },
  B45: {
    row: 'B45',
    rule: 'the group accepts an assignment from any member, not only the leader (Tansu)',
    edits: [
      membership('if (group.leaderId === member.memberId) storeAssignments', 'storeAssignments'),
    ],
  },
  loadsToHighWatermark: {
    row: null,
    rule: 'a coordinator stops loading at its initial high watermark instead of the log end',
    edits: [loader('end = bounds.logEndOffset', 'end = bounds.highWatermark')],
    isBeyondSeeds: true,
    test: failoverTest(
      'a new coordinator waits for its high watermark: an acknowledged offset is above what it knows at first',
    ),
  },
  generationStays: {
    row: null,
    rule: 'a rebalance does not increment the generation',
    edits: [
      rebalance(
        'const generation = group.generation + 1\n',
        'const generation = Math.max(1, group.generation)\n',
      ),
    ],
  },
  zombieCommits: {
    row: null,
    rule: 'members of earlier generations commit offsets',
    edits: [
      offsets(
        'const errorCode = group.checkGeneration(request)\n  if (errorCode !== errorCodes.NONE) return errorCode\n  // This generation',
        'return errorCodes.NONE\n  // This generation',
      ),
    ],
    isBeyondSeeds: true,
    test: offsetsTest(
      'a late commit of the generation before does not take the offset of the group back (G3)',
    ),
  },
} as const satisfies Record<string, Mutation>
