import { at, type Mutation, testIn } from './mutation.ts'

const history = at('raft/src/history.ts')
const raftConfig = at('server/src/node/raft-config.ts')
const node = at('server/src/node.ts')
const directory = at('log/src/directory/log-directory.ts')
const directoryNames = at('log/src/directory/directory-names.ts')
const sealedSegments = at('log/src/recovery/sealed-segments.ts')
const missingRecords = at('broker/src/replication/damage/missing-records.ts')
const comparedCopies = at('controller/src/compared-copies.ts')
const cuts = at('broker/src/replication/follower/log-cuts.ts')

/** These mutations bring back bugs that this product had, and that only what operators do brings out. */
export const operatorMutations = {
  claimsLostFiles: {
    row: null,
    rule: 'a node that has lost folders or the ends of logs while it was down claims to be whole',
    edits: [
      directory('if (endOffset >= formerEndOffset) return', 'return'),
      comparedCopies("return 'behind'", 'continue'),
    ],
    focus: 'operators',
  },
  laterEpochWins: {
    row: null,
    rule: 'a recovery election prefers an uncommitted tail because of its later epoch',
    edits: [comparedCopies('if (newer.highWatermark > offset) return', 'return')],
    isBeyondSeeds: true,
    test: testIn('controller/test/compared-copies.test.ts')(
      'a replica with a later epoch than the last ISR member %s',
    ),
  },
  firstWriteOvertakesInventory: {
    row: null,
    rule: 'a log that a power loss has erased is reported as never written',
    edits: [at('log/src/directory/inventory.ts')('disk.inOrder(directory, this.#path)', '')],
    isBeyondSeeds: true,
    test: testIn('storage/test/write-behind-disk.test.ts')(
      'new logs are listed durably before their first write, and share the syncs',
    ),
  },
  servesGap: {
    row: null,
    rule: 'a sealed segment that was emptied is served as a gap',
    edits: [sealedSegments('if (isShort || problem !== null) {', 'if (problem !== null) {')],
    focus: 'operators',
  },
  onlyCopyStaysOffline: {
    row: null,
    rule: 'the only copy of a partition stays offline for good once a page of it is zeroed',
    edits: [
      missingRecords(
        'return isAlone && (image.recovering || !remains.gaps.needsUncleanElection)',
        'return false',
      ),
    ],
    focus: 'operators',
  },
  caseCollides: {
    row: null,
    rule: 'topics whose names differ only in case share a folder on a disk that ignores case',
    edits: [
      directoryNames(
        'return this.#spellings.get(name.toLowerCase())?.includes(name) === false',
        'return false',
      ),
    ],
    focus: 'operators',
  },
  historiesMerge: {
    row: null,
    rule: 'all histories have one name, so the new quorum of a founder with a new disk merges with the old one',
    edits: [raftConfig('newHistory: newHistoryName(ports),', "newHistory: 'one',")],
    focus: 'operators',
  },
  emptyVotersFound: {
    row: null,
    rule: 'two empty voters elect each other, although the third has a quorum and is in reach',
    edits: [
      history(
        'return isBootstrapping(q) && q.nowMs < q.bootstrapDeadlineMs && !q.peers.every(hasResponded)',
        'return false',
      ),
      history(
        'if (own === null) join(q, theirs)',
        "if (own === null) { if (!isBootstrapping(q) || message.kind === 'beginQuorumEpoch' || (message.leaderId ?? null) !== null) join(q, theirs) }",
      ),
    ],
    focus: 'operators',
  },
  lostStoreVotes: {
    row: null,
    rule: 'a voter that has lost only its store of the quorum votes as if it had everything',
    edits: [history('if (isBehind) q.renewDirectoryId()', 'if (isBehind);')],
    focus: 'operators',
  },
  twoQuorumsRun: {
    row: null,
    rule: 'new voters of a longer list found a second quorum, which runs on beside the first',
    edits: [
      history('if (hasLeader && mustYield(q, from, own, theirs, message)) {', 'if (false) {'),
    ],
    focus: 'operators',
  },
  deniesAtStart: {
    row: null,
    rule: 'a broker answers before it knows the metadata, and says that topics do not exist',
    edits: [node('if (!isAtController && !this.#gate.isOpen) {', 'if (false) {')],
    focus: 'operators',
  },
  cutDestroys: {
    row: null,
    rule: 'a follower destroys the committed records that its leader tells it to cut',
    edits: [cuts('const kept = partition.log.keepTail(terms)', 'const kept = null')],
    focus: 'operators',
  },
} as const satisfies Record<string, Mutation>
