import type { Message } from '@trimaran/raft'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { batchParts } from './bit-flips.ts'
import { harmKinds } from './operators/harm.ts'
import { disasterKinds } from './operators/profile.ts'
import { waitedForMemory } from './small-budgets.ts'
import { faultKinds } from './swarm.ts'
import { requestFaults } from './tiering/object-store.ts'

/**
 * Counts coverage points, because a run proves nothing about situations that it never reached. They
 * come from node logs, quorum messages, client responses and injected faults.
 */
export class CoveragePoints {
  readonly counts: Record<string, number> = {}
  /** The base offset of the last segment that each replica's current cleaner pass has written. */
  readonly #compactedOffsets = new Map<string, number>()

  hit(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1
  }

  logged(nodeId: number, phrase: string, fields: Readonly<Record<string, unknown>>): void {
    const replica = (): string => `${nodeId}/${String(fields['directory'])}`
    if (phrase === 'segment compacted') this.#compacted(replica(), Number(fields['baseOffset']))
    if (phrase === 'log compacted') this.#compactedOffsets.delete(replica())
    const mark = transactionMarks.get(phrase)
    if (mark !== undefined) this.hit(mark)
    const names = namesByPhrase.get(phrase)
    if (names === undefined) return
    if (names.length === 0) this.hit(phrase)
    for (const field of names) {
      const value = fields[field]
      if (typeof value === 'string' || typeof value === 'boolean') this.hit(`${phrase}: ${value}`)
    }
  }

  #compacted(replica: string, baseOffset: number): void {
    if (baseOffset > (this.#compactedOffsets.get(replica) ?? Infinity))
      this.hit('compaction: several segments in one pass')
    this.#compactedOffsets.set(replica, baseOffset)
  }

  sent(message: Message): void {
    switch (message.kind) {
      case 'fetchResponse':
        if (message.outcome !== 'entries') this.hit(`quorum fetch: ${message.outcome}`)
        break
      case 'fetchSnapshotResponse':
        this.hit(`quorum snapshot: ${message.found ? 'sent' : 'gone'}`)
        break
      case 'voteResponse': {
        const what = message.preVote ? 'pre-vote' : 'vote'
        this.hit(`quorum ${what}: ${message.granted ? 'granted' : 'rejected'}`)
        break
      }
      case 'endQuorumEpoch':
      case 'beginQuorumEpoch':
        this.hit(`quorum: ${message.kind}`)
        break
      default:
    }
  }

  /** Counts a response to a client if it is an error. */
  countResponse(api: string, errorCode: number): void {
    if (errorCode !== errorCodes.NONE) this.hit(`${api}: ${errorInfo(errorCode).name}`)
  }
}

const groupPhrases = [
  'target delayed',
  'member waiting for a partition',
  'static member replaced',
  'regex resolved',
  'share coordinator loaded',
  'share lock expired',
  'share partition loaded',
  'share partition fenced',
  'share session evicted',
  'state snapshot written',
  'share state pruned',
  'records archived at delivery limit',
]

const logDirPhrases = [
  'log directory is offline',
  'replica move completed',
  'replica move interrupted',
  'replica move failed',
]

/** The log messages to count, each with the fields whose values are counted separately. */
const namesByPhrase = new Map<string, readonly string[]>([
  ['controller active', []],
  ['controller resigned', []],
  ['controller stalled', []],
  ['metadata snapshot loaded', []],
  ['broker fenced', ['why']],
  ['controlled shutdown finished', ['why']],
  ['peer is gone', []],
  ['follower truncated its log', []],
  ['follower is rebuilding its log', []],
  ['log recovered', ['lostBelowHighWatermark']],
  ['log quarantined', []],
  ['log compacted', []],
  ['log emptied', []],
  ['segment indexes rebuilt', []],
  ['partition offline', []],
  ['replica damaged', []],
  ['log cannot be read', []],
  ['corrupt derived file found', []],
  ['replica is unreadable', ['role']],
  ['replica is readable again', []],
  ['storage error', ['code']],
  ['disk is hung', ['doing']],
  ['disk has resumed', []],
  ['rebuilding corrupt replica', []],
  ['isr change rejected', []],
  ['isr changes are waiting for a controller', []],
  ['disk is full, writes are rejected', []],
  ['disk is full, its reserve is used up', []],
  ['transferring leadership because the disk is full', []],
  ['group is stable', []],
  ['group is empty', []],
  ['group coordinator loaded', []],
  ['group coordinator lost its partition', []],
  ['group member removed', ['reason']],
  ['member fenced', ['reason']],
  ['target computed', ['assignor']],
  ['group converted', ['direction']],
  ...[...groupPhrases, ...logDirPhrases].map(phrase => [phrase, []] as const),
])

/** Transaction coverage points that are visible only in node logs, by log message. */
const transactionMarks: ReadonlyMap<string, string> = new Map([
  ['transaction coordinator loaded', 'transaction coordinator loaded'],
  ['transaction timed out', 'txn: timed out'],
  ['transaction fenced', 'txn: fenced by a new producer'],
  ['request waiting for transaction completion', 'txn: waited for a completion'],
  ['stalled transaction write committed', 'txn: write stalled, then committed'],
  ['marker rejected: old coordinator', 'marker: rejected, old coordinator'],
  ['marker rejected: old producer epoch', 'marker: rejected, old epoch'],
  ['marker rejected: too few replicas', 'marker: too few replicas'],
  ['marker is waiting for a leader', 'marker: waits for a leader'],
  ['verification rejected', 'verification: rejected'],
  ['batch rejected: its transaction has already ended', 'verification: marker came first'],
  ['batch rejected: an earlier sequence is expected', 'verification: later batch held back'],
])

const ofRoles = (kind: string): string[] =>
  ['the controller', 'a leader', 'another'].map(role => `${kind} of ${role}`)

const each = (what: string, cases: readonly string[]): string[] =>
  cases.map(one => `${what}: ${one}`)

const ofNewGroups: readonly string[] = [
  ...groupPhrases,
  ...each('member fenced', ['session', 'revocation', 'join', 'sync']),
  ...each('target computed', ['uniform', 'range', 'simple', 'sticky']),
  ...each('group converted', ['up', 'down', 'empty']),
  ...['consumer', 'share'].flatMap(type =>
    each(`${type} heartbeat`, [
      'UNKNOWN_MEMBER_ID',
      'FENCED_MEMBER_EPOCH',
      'GROUP_MAX_SIZE_REACHED',
    ]),
  ),
  ...each('consumer heartbeat', ['FENCED_INSTANCE_ID', 'UNRELEASED_INSTANCE_ID']),
  ...each('streams heartbeat', [
    'UNKNOWN_MEMBER_ID',
    'FENCED_MEMBER_EPOCH',
    'UNRELEASED_INSTANCE_ID',
  ]),
  ...each('streams', [
    'format upgrade delayed',
    'missing internal topics',
    'assignment delayed',
    'task promoted',
    'task demoted',
  ]),
  ...each('commit', ['STALE_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']),
  ...each('share', [
    'INVALID_RECORD_STATE',
    'SHARE_SESSION_NOT_FOUND',
    'INVALID_SHARE_SESSION_EPOCH',
    'SHARE_SESSION_LIMIT_REACHED',
    'COORDINATOR_NOT_AVAILABLE',
    'leader lost with locks held',
    'locks renewed',
    'offsets altered',
    'offsets deleted',
    'group deleted',
  ]),
  'group coordinator loaded: a member revokes',
  'group coordinator loaded: a stream thread revokes',
  ...['grown', 'deleted', 'remade'].map(what => `topic ${what} under a group`),
]

/** The coverage points that a run of several hundred seeds must reach. */
export const requiredCoveragePoints: readonly string[] = [
  ...faultKinds.filter(kind => kind !== 'blackout').flatMap(ofRoles),
  waitedForMemory,
  'controller active',
  'controller resigned',
  'broker fenced: peerGone',
  'broker fenced: sessionTimeout',
  'broker fenced: silent',
  'acks=1: replaced leader truncated',
  'acks=1: acknowledged before the commit',
  ...each('incomplete replica', [
    'recorded in the ISR',
    'recorded in the ELR',
    'withdrawn',
    'joined the ISR',
    'passed over in an election',
    'waits for the only complete copy',
  ]),
  'broker fenced: controlledShutdown',
  'controlled shutdown finished: all leaderships transferred',
  'follower truncated its log',
  'follower is rebuilding its log',
  'log recovered: true',
  'log recovered: false',
  'isr changes are waiting for a controller',
  'disk is full, writes are rejected',
  'disk is full, its reserve is used up',
  'transferring leadership because the disk is full',
  'produce: KAFKA_STORAGE_ERROR',
  'group is stable',
  'group is empty',
  'group coordinator loaded',
  'group member removed: sessionExpired',
  'quorum fetch: diverging',
  'quorum fetch: snapshot',
  'quorum fetch: notLeader',
  'quorum snapshot: sent',
  'metadata snapshot loaded',
  'quorum pre-vote: granted',
  'quorum pre-vote: rejected',
  'quorum vote: granted',
  'quorum vote: rejected',
  'quorum: endQuorumEpoch',
  'quorum: beginQuorumEpoch',
  'ISR: pendingShrink',
  'ISR: pendingExpand',
  'ISR: too small',
  'high watermark: behind the epoch’s start',
  'elected: from the ELR',
  'elected: from the last known ELR',
  'reassignment: done',
  'reassignment: cancelled',
  'replica is unreadable: leader',
  'log cannot be read',
  'corrupt derived file found',
  'scrubber: unread corruption repaired',
  'storage error: EIO',
  'storage error: EMFILE',
  'disk is hung: write',
  'disk is hung: metadata write',
  'disk has resumed',
  'rot: index',
  'rot: epochs',
  'rot: snapshot',
  'rot: checkpoint',
  'rot: same replica again',
  'rot: another replica again',
  'rot in epochs: digit',
  'rot in checkpoint: digit',
  ...each('rot in segment', batchParts),
  'deleteRecords: done',
  'deleteRecords: OFFSET_OUT_OF_RANGE',
  'retention: batches deleted',
  'log compacted',
  'compaction: segments replaced',
  'compaction: several segments in one pass',
  'compaction: tombstones expired',
  'compaction: policy changed meanwhile',
  'compaction: offsets loaded from what is left',
  'compaction: gaps in a log that is opened',
  'compaction: gaps copied by a follower',
  'compaction: gaps copied under another policy',
  'compaction: killed in the middle',
  'reader: reset to the log start',
  'produce: INVALID_RECORD',
  'produce: NOT_LEADER_OR_FOLLOWER',
  'produce: NOT_ENOUGH_REPLICAS',
  'produce: NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'produce: REQUEST_TIMED_OUT',
  'produce: UNKNOWN_TOPIC_ID',
  'produce: MESSAGE_TOO_LARGE',
  'produce: as large as may be',
  'link: records took longer than a fetch waits',
  'producer: new epoch',
  'fetch: NOT_LEADER_OR_FOLLOWER',
  'fetch: FENCED_LEADER_EPOCH',
  'fetch: UNKNOWN_LEADER_EPOCH',
  'fetch: OFFSET_NOT_AVAILABLE',
  'listOffsets: OFFSET_NOT_AVAILABLE',
  'listOffsets: NOT_LEADER_OR_FOLLOWER',
  'group: NOT_COORDINATOR',
  'group: COORDINATOR_LOAD_IN_PROGRESS',
  'group: REBALANCE_IN_PROGRESS',
  'group: UNKNOWN_MEMBER_ID',
  'group: MEMBER_ID_REQUIRED',
  ...logDirPhrases,
  ...each('log directory', [
    'missing',
    'swapped',
    'added',
    'lost its page cache',
    'replaced',
    'restored',
    'removed',
  ]),
  ...each('fail-startup', ['primary disk fails', 'secondary disk fails', 'secondary disk hangs']),
  ...each('strike-moving', ['copy', 'switch-over', 'commit']),
  ...each('configured', ['cordoned.log.dirs', 'replica.alter.log.dirs.io.max.bytes.per.second']),
  ...each('alterReplicaLogDirs', ['KAFKA_STORAGE_ERROR', 'INVALID_REPLICA_ASSIGNMENT']),
  'describeLogDirs: future replica',
  ...each('store request', requestFaults),
  ...each('tier', [
    'replica bootstrapped',
    'expired by time',
    'expired by size',
    'topic disabled',
    'topic deleted',
    'formerly compacted log uploaded',
    'lookup by time',
    'restored partition read',
    'failover during an outage',
  ]),
  ...ofNewGroups,
  ...transactionMarks.values(),
  'transaction coordinator loaded: PrepareCommit',
  'transaction coordinator loaded: PrepareAbort',
  'transaction coordinator loaded: Ongoing',
  'txn: CONCURRENT_TRANSACTIONS',
  'txn: PRODUCER_FENCED',
  'txn: INVALID_TXN_STATE',
  'txn: producer id rotated',
  'txn: InitProducerId repeated',
  'txn: EndTxn repeated',
  'txn: EndTxn too late',
  'txn: empty end',
  'txn: id expired',
  'marker: repeated',
  'marker: topic deleted',
  'marker: cut off and sent again',
  'LSO: below the high watermark',
  'LSO: held by a marker above it',
  'fetch: aborted data skipped',
  'compaction: marker removed',
  'offsets: pending at failover',
  'offsets: UNSTABLE_OFFSET_COMMIT',
  'offsets: a later plain commit stands',
  'offsets: old generation rejected',
  'retention: open transaction cut',
  'admin: hanging transaction aborted',
  'harm-files: folder copied',
  'harm-files: folder moved to another disk',
  ...harmKinds.map(kind => `harm-files: ${kind}`),
  ...['harm-files', 'remove-quorum', 'restore-quorum'].flatMap(action => [
    `${action}: after a clean stop`,
    `${action}: after a kill`,
  ]),
  ...['harm-files', 'remove-quorum', 'lose-disk'].map(
    action => `outage: ${action}, and first to start`,
  ),
  'lose-disk: the bootstrap voter of a grown quorum',
  'abstains: otherHistory',
  ...disasterKinds.map(kind => `disaster: ${kind}`),
]
