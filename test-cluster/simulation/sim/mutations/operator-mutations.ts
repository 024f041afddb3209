import { at, type Mutation, testIn } from './mutation.ts'

const history = at('raft/src/history.ts')
const raftConfig = at('server/src/node/quorum/raft-config.ts')
const node = at('server/src/node.ts')
const losses = at('log/src/directory/losses.ts')
const directoryNames = at('log/src/directory/directory-names.ts')
const sealedSegments = at('log/src/recovery/sealed-segments.ts')
const situations = at('replication/src/repair/situations.ts')
const comparedCopies = at('controller/src/partitions/recovery-election.ts')
const cuts = at('replication/src/follower/log-truncator.ts')

/** These mutations reproduce former Trimaran bugs that only operator actions trigger. */
export const operatorMutations = {
  claimsLostFiles: {
    row: null,
    rule: 'a node that lost directories or log tails while down reports its replicas as intact',
    edits: [
      losses('if (endOffset >= previousEndOffset) return null', 'return null'),
      comparedCopies("return 'behind'", 'continue'),
    ],
    focus: 'operators',
  },
  laterEpochWins: {
    row: null,
    rule: 'a recovery election prefers an uncommitted tail because of its later epoch',
    edits: [comparedCopies('if (newer.highWatermark > offset) return', 'return')],
    isBeyondSeeds: true,
    test: testIn('controller/test/recovery-election.test.ts')(
      'a replica with a later epoch than the last ISR member %s',
    ),
  },
  firstWriteOvertakesInventory: {
    row: null,
    rule: 'a log that a power loss has erased is reported as never written',
    edits: [at('log/src/directory/inventory.ts')('disk.inOrder(directory, this.#path)', '')],
    isBeyondSeeds: true,
    test: testIn('storage/test/write-behind-disk.ci.test.ts')(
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
    rule: 'a partition’s only replica stays offline permanently after a page is zeroed',
    edits: [situations('(image.recovering || !gaps.needsUncleanElection)', 'false')],
    focus: 'operators',
  },
  caseCollides: {
    row: null,
    rule: 'topics whose names differ only in case share a directory on a case-insensitive disk',
    edits: [
      directoryNames(
        'return this.#caseVariants.get(name.toLowerCase())?.includes(name) === false',
        'return false',
      ),
    ],
    focus: 'operators',
  },
  historiesMerge: {
    row: null,
    rule: 'all histories share a name, so a quorum bootstrapped on a new disk merges with the original',
    edits: [raftConfig('bootstrapHistoryId: newHistoryId(ports),', "bootstrapHistoryId: 'one',")],
    focus: 'operators',
  },
  emptyVotersBootstrap: {
    row: null,
    rule: 'two empty voters elect each other although the third is reachable and has a quorum',
    edits: [
      history(
        'return isBootstrapping(q) && q.nowMs < q.bootstrapDeadlineMs && !q.peers.every(hasResponded)',
        'return false',
      ),
      history(
        'if (localHistory === null) join(q, peerHistory)',
        "if (localHistory === null) { if (!isBootstrapping(q) || message.kind === 'beginQuorumEpoch' || (message.leaderId ?? null) !== null) join(q, peerHistory) }",
      ),
    ],
    focus: 'operators',
  },
  lostStoreVotes: {
    row: null,
    rule: 'a voter that lost only its quorum store votes as if it were intact',
    edits: [history('if (isBehind) q.renewDirectoryId()', 'if (isBehind);')],
    focus: 'operators',
  },
  twoQuorumsRun: {
    row: null,
    rule: 'new voters with a longer voter list bootstrap a second quorum that keeps running',
    edits: [
      history(
        'if (hasLeader && mustYield(q, from, localHistory, peerHistory, message)) {',
        'if (false) {',
      ),
    ],
    focus: 'operators',
  },
  deniesAtStart: {
    row: null,
    rule: 'a broker serves requests before loading metadata and reports existing topics as unknown',
    edits: [node('!isForController && !this.#startGate.isOpen', 'false')],
    focus: 'operators',
  },
  cutDestroys: {
    row: null,
    rule: 'a follower discards committed records on truncation instead of quarantining them',
    edits: [cuts('quarantine = partition.log.quarantineTail(options)', 'quarantine = null')],
    focus: 'operators',
  },
} as const satisfies Record<string, Mutation>
