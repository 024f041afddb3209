import { at, type Mutation, testIn } from './mutation.ts'

const alterPartition = at('controller/src/partitions/alter-partition.ts')
const reassignments = at('controller/src/reassignments/reassignments.ts')
const controller = at('controller/src/controller.ts')
const brokers = at('controller/src/brokers/brokers.ts')
const quorum = at('raft/src/quorum.ts')
const view = at('raft/src/log-view.ts')
const leading = at('raft/src/replication.ts')
const following = at('raft/src/follower.ts')
const failureDetector = at('raft/src/failure-detector.ts')
const transitions = at('raft/src/transitions.ts')

const alterPartitionTest = testIn('controller/test/alter-partition.test.ts')
const failureDetectorTest = testIn('raft/test/failure-detector.test.ts')
const scenariosTest = testIn('raft/test/scenarios.test.ts')

/** These mutations break the controller and the metadata log. */
export const controlMutations = {
  B08: {
    row: 'B08',
    rule: 'fenced brokers can join an ISR (KIP-841)',
    edits: [
      alterPartition('if (!isBrokerActive(broker)) return false', ''),
      alterPartition(
        'recovering: item.recovering,',
        'recovering: item.recovering, isActive: () => true,',
      ),
    ],
    test: alterPartitionTest(
      'a fenced or stopping replica does not get into the ISR (KIP-841, B08)',
    ),
  },
  reassignsUnsynced: {
    row: null,
    rule: 'the target replicas of a reassignment immediately count as in sync',
    edits: [
      reassignments(
        'assignment: intermediateAssignment(partition, replicas)',
        'assignment: { replicas, addingReplicas: [], removingReplicas: [] }, isr: replicas',
      ),
    ],
  },
  suspectsAfterOwnPause: {
    row: null,
    rule: 'a node’s own pause counts toward the unresponsiveness of its peers',
    edits: [failureDetector('this.#pausedMs += lateMs', '')],
    test: failureDetectorTest(
      'a process that pauses %i ms into a gap suspects nobody because of it',
    ),
    isBeyondSeeds: true,
  },
  suspectsWhenCutOff: {
    row: null,
    rule: 'an isolated controller fences all other brokers',
    edits: [failureDetector('if (this.#isMajorityUnresponsive())', 'if (false)')],
    test: failureDetectorTest(
      'a node that has lost most of its peers suspects none, even while they return one by one',
    ),
    isBeyondSeeds: true,
  },
  B07: {
    row: 'B07',
    rule: 'a broker that lost its last writes keeps its place in ISR and ELR (KIP-966)',
    edits: [
      brokers(
        'request.previousBrokerEpoch === previous.epoch',
        'request.previousBrokerEpoch >= -1',
      ),
    ],
  },
  B15: {
    row: 'B15',
    rule: 'the metadata log prefix is deleted beyond the end of the snapshot (KAFKA-14238)',
    edits: [
      quorum(
        'this.log.dropPrefix(this.snapshot.id)',
        'this.log.dropPrefix({ endOffset: this.log.endOffset, epoch: this.log.lastEpoch })',
      ),
    ],
  },
  B30: {
    row: 'B30',
    rule: 'the metadata log prefix is deleted one entry beyond the snapshot',
    edits: [
      view(
        `this.#entries.splice(0, snapshot.endOffset - this.#startOffset)
    this.#startOffset = snapshot.endOffset`,
        `this.#entries.splice(0, snapshot.endOffset + 1 - this.#startOffset)
    this.#startOffset = snapshot.endOffset + 1`,
      ),
    ],
  },
  B51: {
    row: 'B51',
    rule: 'a controller that loses leadership keeps its uncommitted state (KAFKA-13114)',
    edits: [
      controller(
        '  #term: Term | null = null\n',
        '  #term: Term | null = null\n  kept: Image | null = null\n',
      ),
      controller(
        '    this.#term = null\n    this.#timer?.cancel()',
        '    this.kept = term?.view ?? this.kept\n    this.#term = null\n    this.#timer?.cancel()',
      ),
      controller(
        '      auditHeaders: new',
        '      view: this.kept ?? image,\n      auditHeaders: new',
      ),
    ],
  },
  B53: {
    row: 'B53',
    rule: 'a broker counts as caught up only beyond the log end, so it stays fenced (KAFKA-13959)',
    edits: [
      brokers(
        'const isCaughtUp = request.metadataOffset > broker.epoch',
        'const isCaughtUp = request.metadataOffset > cluster.image.endOffset',
      ),
    ],
  },
  B54: {
    row: 'B54',
    rule: 'a new broker incarnation reuses the previous broker epoch (KAFKA-16952)',
    edits: [
      brokers('if (existing?.incarnationId === incarnationId) {', 'if (existing !== undefined) {'),
    ],
  },
  B64: {
    row: 'B64',
    rule: 'a new quorum leader becomes active before committing an entry in its own epoch',
    edits: [
      transitions(
        "q.append({ epoch: q.epoch, kind: 'leaderChange'",
        "q.outbox.notice({ kind: 'leading', epoch: q.epoch })\nq.append({ epoch: q.epoch, kind: 'leaderChange'",
      ),
      transitions('    isEpochCommitted: false,\n', '    isEpochCommitted: true,\n'),
    ],
  },
  B65: {
    row: 'B65',
    rule: 'a replica whose log ends before the snapshot is not sent the snapshot',
    edits: [leading('    fetchOffset < q.log.startOffset ||\n', '')],
  },
  B66: {
    row: 'B66',
    rule: 'a quorum fetch whose response is lost is never retried',
    edits: [
      following(
        'role.nextFetchAtMs = q.nowMs + fetchRetryMs(q)',
        'role.nextFetchAtMs = Infinity\n  void fetchRetryMs',
      ),
    ],
    isBeyondSeeds: true,
    test: scenariosTest(
      'followers retry a fetch whose response is lost before giving up on their leader (B66)',
    ),
  },
  B74: {
    row: 'B74',
    rule: 'controlled shutdown leaves partitions without a leader (KAFKA-14296)',
    edits: [
      brokers(
        '...changes,\n          brokerChangeRecord(broker, { fenced: null,',
        'brokerChangeRecord(broker, { fenced: null,',
      ),
      brokers('cluster.index.leadershipCount(broker.id) === 0 &&', ''),
    ],
  },
} as const satisfies Record<string, Mutation>
