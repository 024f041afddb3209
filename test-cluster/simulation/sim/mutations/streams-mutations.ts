/** Bugs of streams groups (KIP-1071). */
import { at, type Edit, type Mutation } from './mutation.ts'

const group = at('coordinator/src/streams/group.ts')
const endpoints = at('coordinator/src/streams/endpoints.ts')
const assignor = at('coordinator/src/streams/sticky-assignor.ts')
const offsetValidator = at('coordinator/src/reconciliation/offset-validator.ts')
const brokerHeartbeat = at('broker/src/streams/heartbeat.ts')

const bug = (rule: string, ...edits: Edit[]): Mutation => ({
  row: null,
  rule,
  edits,
  focus: 'groups',
})

export const streamsMutations = {
  activeTaskShared: bug(
    'a task becomes active in another process before its owner has revoked it',
    group("const isExclusive = wantsActive && role === 'active'", 'const isExclusive = false'),
  ),
  standbyBesideActive: bug(
    'a thread gets a task that another thread of its process still has in another role',
    group('isExclusive || this.members.get(owner)?.processId === processId', 'isExclusive'),
  ),
  formerTaskOwnerCommits: bug(
    'a stream thread can commit with an old epoch for a task that it has revoked',
    offsetValidator(
      '  if (epoch >= current.epoch) return epoch === current.epoch\n',
      "  if (epoch >= current.epoch) return epoch === current.epoch\n  if (group.type === 'streams') return true\n",
    ),
  ),
  endpointsStayCached: bug(
    "a member's endpoint information does not follow its assignment",
    endpoints('cached?.current === current', 'cached !== undefined'),
  ),
  standbyMissing: bug(
    'a stateful task has no standby in the last process that could have one',
    assignor('problem.processCount - 1', 'problem.processCount - 2'),
  ),
  streamsBeforeFormat: bug(
    'a streams group is stored without raising the metadata format',
    brokerHeartbeat('context.image().formatVersion < streamsFormatVersion', 'false'),
  ),
} as const satisfies Record<string, Mutation>
