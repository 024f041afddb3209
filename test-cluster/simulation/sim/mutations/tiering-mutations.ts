import { at, type Edit, type Mutation } from './mutation.ts'

const controller = at('controller/src/tier/tier.ts')
const localRetention = at('replication/src/tier/local-retention.ts')
const bootstrap = at('replication/src/tier/replica-bootstrap.ts')
const upload = at('tiering/src/upload/segment-upload.ts')
const retention = at('tiering/src/upload/remote-retention.ts')
const sweep = at('tiering/src/cleanup/sweep.ts')
const timeSearch = at('tiering/src/read/time-search.ts')
const plan = at('tiering/src/restore/find-remote-log.ts')

const inTiering = (rule: string, ...edits: Edit[]): Mutation => ({
  row: null,
  rule,
  edits,
  focus: 'tiering',
})

export const tieringMutations = {
  ignoresFailedPut: inTiering(
    'an upload is committed although one of its objects was not stored',
    upload('await Promise.all(calls)', ''),
  ),
  deletesBeforeUpload: inTiering(
    'local retention deletes segments that are not uploaded',
    localRetention(
      'Math.min(deletableOffset(remote), partition.highWatermark)',
      'partition.highWatermark',
    ),
    localRetention('Math.min(expiredEnd, startOffset)', 'expiredEnd'),
    localRetention('startOffset: remote.startOffset', 'startOffset: Infinity'),
  ),
  deposedLeaderCommits: inTiering(
    'the controller commits the manifest of a deposed leader',
    controller('current.leaderEpoch !== leaderEpoch', 'false'),
    controller('current.leader !== brokerId', 'false'),
  ),
  lookupIgnoresTier: inTiering(
    'a lookup by time skips the tier if a local record matches',
    timeSearch(
      'isClamped || this.#isBetter(startOffset, retentionTimestampMs)',
      'this.#best === null',
    ),
  ),
  electionReadsStore: inTiering(
    'every new leader waits for the producer snapshot in the object store',
    bootstrap(
      'const offset = deletableOffset(remote)',
      'if (hasRemoteRecords(remote) && !this.planRestart(partition, 0)) return false; const offset = deletableOffset(remote)',
    ),
  ),
  sweepsUnknownKeys: inTiering(
    'the sweeper deletes objects that Trimaran did not write',
    sweep(
      'if (parsed === null) ports.reportUnknown(key)',
      "if (parsed === null) yield [key, { kind: 'control' }]",
    ),
  ),
  keepsOrphans: inTiering(
    'the sweeper deletes no segments',
    sweep('null : garbage.segment(key)', 'null : null'),
  ),
  expiresTooMuch: inTiering(
    'retention by size deletes a remote segment that is needed to reach retention.bytes',
    retention(' && expiry.excessBytes >= entry.sizeBytes', ''),
  ),
  restoresOldManifest: inTiering(
    'a restore ignores the uploads since the last metadata backup',
    plan('isNewer ? await this.#inspect(manifest) : null', 'null'),
  ),
} as const satisfies Record<string, Mutation>
