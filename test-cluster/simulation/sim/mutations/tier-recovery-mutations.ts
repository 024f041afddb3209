import { at, type Edit, type Mutation, testIn } from './mutation.ts'

const tiering = (file: string) => at(`tiering/src/${file}.ts`)
const replication = (file: string) => at(`replication/src/tier/${file}.ts`)

const inRecovery = (rule: string, ...edits: Edit[]): Mutation => ({
  row: null,
  rule,
  edits,
  focus: 'tierRecovery',
})

const deletionMutations = {
  deletesOnMetadataAlone: inRecovery(
    'local retention deletes uploaded segments without confirming their copy',
    replication('local-retention')('Math.min(expiredEnd, startOffset)', 'expiredEnd'),
    tiering('deletion/rule')('!isRecent(copy, nowMs)) return false', 'false) return true'),
  ),
  deletesObjectsUnconfirmed: {
    ...inRecovery(
      'a backup is pruned although its replacement is incomplete',
      tiering('backup/pruner')('await check\n', 'await check.catch(() => {})\n'),
    ),
    test: testIn('tiering/test/backups.test.ts')(
      'keeps a backup whose replacement has lost a chunk',
    ),
  },
  confirmationNeverExpires: {
    row: null,
    rule: 'a copy that was confirmed long ago justifies a deletion',
    edits: [tiering('deletion/rule')(' && nowMs - copy.atMs <= confirmationAgeMaxMs', '')],
    test: testIn('tiering/test/deletion-rule.test.ts')('%s may be deleted: %s'),
    isBeyondSeeds: true,
  },
  auditsNoRemoteLogs: inRecovery(
    'lost objects of tiered topics are not uploaded again',
    replication('audits')('void this.#run(partition, schedule, isDue)', 'return'),
  ),
  verifySkipsBucket: {
    row: null,
    rule: 'trimaran verify does not read the objects of tiered topics',
    edits: [replication('audits')('if (partition.config.tiering === undefined) return', 'return')],
    test: testIn('replication/test/tier/lost-objects.heavy.test.ts')(
      'a loss is reported across a failover, until the records are deleted',
    ),
    isBeyondSeeds: true,
  },
  keepsLostBackups: inRecovery(
    'a lost backup is not written again',
    tiering('audit/backup-audit')('current.rewrite()', 'void 0'),
  ),
  disablingKeepsShortestLog: inRecovery(
    'after tiering is disabled, a new replica makes the others delete their older records',
    replication('disabling')('if (replicas.length > 1)', 'if (false)'),
  ),
} satisfies Record<string, Mutation>

const restoreMutations = {
  restoresHalfTransaction: inRecovery(
    'a restore commits the uploaded part of a transaction',
    tiering('restore/partial-transactions')(
      '!log.abortedProducerIds.includes(producerId)',
      'false',
    ),
  ),
  restoresLatestOffsets: inRecovery(
    'a restore keeps group offsets whose output was not uploaded',
    tiering('restore/plan-groups')('offset > stableOffset', 'false'),
  ),
  reusesSchemaIdsAfterRecovery: inRecovery(
    'a recovered cluster assigns the schema IDs that its lost history had assigned',
    at('metadata/src/recovery-margins.ts')('SchemaIdMargin = 1_000_000', 'SchemaIdMargin = 0'),
  ),
  uploadsBeforeSchemas: inRecovery(
    'records are uploaded before their schemas are backed up',
    tiering('backup/schema-barrier')('await this.#wait()', 'return'),
    tiering('backup/backups')('isSchemas && writer.hasChanges', 'false'),
  ),
  revivesRevokedAccess: inRecovery(
    'a restore keeps the initial users and ACLs that the lost cluster had deleted',
    tiering('restore/apply-metadata')(', ...accessRemovals(access)', ''),
  ),
  acknowledgesRevocationEarly: inRecovery(
    'a revocation is acknowledged before it is backed up',
    at('broker/src/admin/change-security.ts')('if (mayRevoke && ', 'if (false && '),
  ),
  offersNoPreviousUpload: inRecovery(
    'an incomplete newest upload costs its whole partition',
    tiering('restore/find-remote-log')('if (newest.problem === undefined) return', 'return'),
  ),
  badPartitionCostsTopic: inRecovery(
    'excluding a partition excludes its whole topic',
    tiering('restore/plan-topics')(
      'if (excludedPartitions.has(name))',
      'if ([...excludedPartitions].some(each => each.startsWith(topic.name)))',
    ),
  ),
  dryRunOmitsAborts: inRecovery(
    'the dry run announces transactions that the restore aborts',
    tiering('restore/job')('remoteLog: _log,', 'remoteLog: _log, abortedTransactions: _aborted,'),
  ),
}

const ownershipMutations = {
  writesToSource: inRecovery(
    'a drill also writes to its read-only source',
    tiering('source-store')(
      'own.put(key, parts)',
      'own.put(key, parts).then(() => source.put(key, parts))',
    ),
  ),
  continuesTrialRestore: inRecovery(
    'a restore prefers a copy that has not taken over the original',
    tiering('restore/source')(
      'if (!isInherited(tierId, all)) return false',
      'return isInherited(tierId, all)',
    ),
  ),
  takesOverLiveOwner: inRecovery(
    'a takeover displaces a running cluster without --force',
    tiering('ownership/takeover')('if (!force)', 'if (false)'),
  ),
  takesOverIncompleteCopy: inRecovery(
    'a moved cluster takes over a tier that was not copied to its bucket',
    tiering('ownership/takeover')('if (context.stores) await', 'if (false) await'),
  ),
  takeoverHidesDeletions: inRecovery(
    'the dry run of a takeover does not list what will be deleted',
    tiering('ownership/takeover')('await listDeletions(context, tierId)', '[]'),
  ),
  sweepsObjectsOfFork: inRecovery(
    'a takeover deletes objects that a fork of the previous owner still reads',
    tiering('ownership/forks')('if (forkId === undefined) return', 'return'),
  ),
  acknowledgesAfterRollback: inRecovery(
    'a cluster accepts writes although it knows that its disks were rolled back',
    tiering('ownership/rollback')('conflict.outdatedPartitions.add(key)', 'continue'),
  ),
  keepsDivergedRecords: inRecovery(
    'quorum recovery does not quarantine the records that differ from the adopted uploads',
    replication('recovered-logs')('await this.#findDifference(partition)', 'null'),
  ),
}

export const tierRecoveryMutations = {
  ...deletionMutations,
  ...restoreMutations,
  ...ownershipMutations,
} satisfies Record<string, Mutation>
