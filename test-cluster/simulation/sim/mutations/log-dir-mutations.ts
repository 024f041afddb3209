import { at, type Edit, type Mutation, testIn } from './mutation.ts'

const moves = at('log/src/jbod/log-moves.ts')
const futureLog = at('log/src/jbod/future-log.ts')
const placements = at('log/src/jbod/placements.ts')
const relocate = at('log/src/jbod/relocate.ts')
const reporter = at('broker/src/lifecycle/log-dir-reporter.ts')

const inLogDirs = (rule: string, edit: Edit): Mutation => ({
  row: null,
  rule,
  edits: [edit],
  focus: 'logDirs',
})

export const logDirMutations = {
  ackBeforeMoveCommits: inLogDirs(
    'a replica acknowledges records on the target before its move is committed',
    moves('state.writtenOffset.delayWrittenOffsetUntil(committed.promise)', ''),
  ),
  copyNotSynced: inLogDirs(
    'a move is committed although its copy is not synced',
    futureLog('this.#unsynced.set(name, file.sizeBytes)', ''),
  ),
  sourceNotSynced: {
    ...inLogDirs(
      'before a move is committed, a record counts as synced although only its copy is',
      relocate('state.flusher.sourceRecoveryPoint = recoveryPoint', ''),
    ),
    test: testIn('server/test/jbod/uncommitted-moves.ci.test.ts')(
      'a record that only the target has synced is not acknowledged before the commit (S1)',
    ),
  },
  recreatesOffline: inLogDirs(
    'the replicas of a missing directory start empty in another one (KAFKA-16234)',
    placements(
      'of stored?.replicas ?? [])',
      'of stored?.replicas ?? []) if (dirs.find(({ id }) => id === each.directoryId)?.logs !== null)',
    ),
  ),
  failureSpreads: inLogDirs(
    'one offline directory takes the replicas of all directories offline',
    reporter('dir !== null && offline.has(dir)', 'dir !== null'),
  ),
  compactionStaysPaused: inLogDirs(
    'compaction does not resume after a move (KAFKA-16709)',
    moves('state.segments.isMoving = false', ''),
  ),
} as const satisfies Record<string, Mutation>
