/**
 * The six guided lessons of `trimaran lab`, an interactive cluster for learning about failures. The
 * user runs the steps one at a time and watches partition 0 of the topic.
 */
import type { LoadSettings } from '@trimaran/console/lab'
import type { Action } from '../faults.ts'
import {
  hasController,
  hasLongerLog,
  hasNoController,
  hasUncommittedRecords,
  isrIs,
  leads,
  minInSyncReplicasIs,
  stillActsAsLeader,
  type Claim,
} from './claims.ts'
import type { Replacement } from './ledger.ts'

/** The operations available to a lesson. */
export interface LessonContext {
  /** The preferred leader of partition 0, which leads it when a lesson begins, and the others. */
  readonly leader: number
  readonly followers: readonly [number, number]
  applyAction(action: Action, node: number): Promise<void>
  /** Cuts the node off between two writes, so that no follower gets any part of the next one. */
  isolate(node: number): Promise<void>
  configure(settings: Readonly<Record<string, string>>): Promise<void>
  setAcks(acks: LoadSettings['acks']): void
  /** Makes the producer forget its metadata, and request it from this node. */
  reconnectProducer(node: number): Promise<void>
  /** Resolves with the node that has taken over from `leader`. */
  untilNewLeader(): Promise<number>
  /** Waits until partition 0 has acknowledged a record that was sent after this call. */
  untilAcknowledged(): Promise<void>
  /** Waits until the elected leader has another record in place of one that this lesson wrote. */
  untilReplaced(): Promise<Replacement>
}

export interface Step {
  /** The explanation, and the label of the button that continues the lesson. */
  readonly text: string
  readonly button: string
  /** What the text says about the cluster. The step is shown only while all of it is true. */
  readonly claims: readonly Claim[]
}

export interface Lesson {
  readonly title: string
  /** The number of steps that `run` yields. */
  readonly stepCount: number
  /** Yields each step, and continues when the user presses its button. */
  readonly run: (lab: LessonContext) => AsyncGenerator<Step, void>
  /** Whether the conclusion announces a loss of acknowledged records. */
  readonly losesRecords: boolean
  /** The lab prefixes it with the counts of lost and duplicated records. */
  readonly conclusion: string
}

const healthy = ({ leader, followers }: LessonContext): Claim[] => [
  leads(leader),
  isrIs(leader, ...followers),
]

const leaderFailover: Lesson = {
  title: 'Leader failover',
  stepCount: 2,
  async *run(lab) {
    const { leader, followers } = lab
    yield {
      text: `Node ${leader} leads partition 0. With acks=all, a record is acknowledged once every in-sync replica (ISR) has it, and the high watermark moves past it.`,
      button: `Kill node ${leader}`,
      claims: healthy(lab),
    }
    await lab.applyAction('kill', leader)
    const successor = await lab.untilNewLeader()
    yield {
      text: `Node ${successor}, another replica from the ISR, is now the leader, in a new leader epoch. Node ${leader} has left the ISR, and its log has stopped growing.`,
      button: `Start node ${leader}`,
      claims: [leads(successor), isrIs(...followers)],
    }
    await lab.applyAction('start', leader)
  },
  losesRecords: false,
  conclusion:
    'Only an in-sync replica can be elected leader, and it has every acknowledged record.',
}

const tooFewInSync: Lesson = {
  title: 'Too few in-sync replicas',
  stepCount: 3,
  async *run(lab) {
    const { leader } = lab
    const [follower, remainingNode] = lab.followers
    yield {
      text: 'min.insync.replicas is the number of in-sync replicas required to accept a write with acks=all. It is 2, so one node can fail.',
      button: 'Require 3',
      claims: [...healthy(lab), minInSyncReplicasIs(2, leader)],
    }
    await lab.configure({ 'min.insync.replicas': '3' })
    yield {
      text: 'Every write now needs all three replicas, so the partition cannot tolerate a failure.',
      button: `Kill node ${follower}`,
      claims: [...healthy(lab), minInSyncReplicasIs(3, leader)],
    }
    await lab.applyAction('kill', follower)
    yield {
      text: 'The leader is running but rejects every write, so the count of acknowledged records has stopped rising. Consumers can still read.',
      button: `Start node ${follower}`,
      claims: [leads(leader), isrIs(leader, remainingNode), minInSyncReplicasIs(3, leader)],
    }
    await lab.applyAction('start', follower)
  },
  losesRecords: false,
  conclusion:
    'A partition with too few in-sync replicas rejects writes instead of weakening their durability.',
}

const twoLeaders: Lesson = {
  title: 'Two leaders',
  stepCount: 2,
  async *run(lab) {
    const { leader } = lab
    yield {
      text: `Node ${leader} leads partition 0. Once it is isolated, clients will still reach it, but the other nodes will not. The controller waits for the broker session to time out before it elects a new leader.`,
      button: `Isolate node ${leader}`,
      claims: healthy(lab),
    }
    await lab.isolate(leader)
    const successor = await lab.untilNewLeader()
    yield {
      text: `Node ${successor} is now the leader, but node ${leader} does not know that. The records at the end of its log were not replicated, so they were never acknowledged.`,
      button: `Reconnect node ${leader}`,
      claims: [leads(successor), stillActsAsLeader(leader), hasUncommittedRecords(leader)],
    }
    await lab.applyAction('reconnect', leader)
  },
  losesRecords: false,
  conclusion:
    'A deposed leader cannot commit without its followers. When it rejoins, it uses leader epochs to find where its log diverges, and truncates it there.',
}

const noQuorum: Lesson = {
  title: 'No quorum',
  stepCount: 3,
  async *run(lab) {
    const { leader } = lab
    const [follower, remainingNode] = lab.followers
    yield {
      text: 'The controller elects partition leaders. Each of its decisions needs a majority of the three voters.',
      button: `Kill node ${follower}`,
      claims: [...healthy(lab), hasController],
    }
    await lab.applyAction('kill', follower)
    yield {
      text: `Two of three voters are a majority, so everything works. Node ${leader} leads partition 0.`,
      button: `Kill node ${leader}`,
      claims: [leads(leader), isrIs(leader, remainingNode), hasController],
    }
    await lab.applyAction('kill', leader)
    yield {
      text: `Node ${remainingNode} has every acknowledged record, but there is no controller to elect it leader. It cannot distinguish two failed nodes from a network partition.`,
      button: 'Start both',
      claims: [hasNoController, isrIs(leader, remainingNode)],
    }
    await Promise.all([leader, follower].map(node => lab.applyAction('start', node)))
  },
  losesRecords: false,
  conclusion:
    'Metadata cannot change without a majority, so two sides of a network partition never make conflicting decisions.',
}

const acksOneDataLoss: Lesson = {
  title: 'Data loss with acks=1',
  stepCount: 4,
  async *run(lab) {
    const { leader } = lab
    yield {
      text: 'With acks=1 in Kafka, the leader responds as soon as it has written a record, without waiting for replication. Trimaran waits by default, so the lab sets acks.one.wait.for.followers=false to behave as Kafka does.',
      button: 'Produce with acks=1',
      claims: healthy(lab),
    }
    lab.setAcks('1')
    await lab.untilAcknowledged()
    yield {
      text: `Node ${leader} leads partition 0. Once it is isolated, it will continue to acknowledge records that no follower can fetch.`,
      button: `Isolate node ${leader}`,
      claims: healthy(lab),
    }
    await lab.isolate(leader)
    const successor = await lab.untilNewLeader()
    const twoLeaderClaims = [leads(successor), stillActsAsLeader(leader)]
    yield {
      text: `Node ${successor} is now the leader. The producer gets no errors, so it keeps writing to node ${leader} until it next requests metadata from another node.`,
      button: 'Refresh the producer’s metadata',
      claims: [...twoLeaderClaims, hasLongerLog(leader, successor)],
    }
    await lab.reconnectProducer(successor)
    const { offset, acknowledgedId, foundId } = await lab.untilReplaced()
    yield {
      text: `The logs have diverged. At offset ${offset}, node ${leader} acknowledged order-${acknowledgedId}, but node ${successor} has written order-${foundId}. What node ${leader} acknowledged while isolated exists only in its own log.`,
      button: `Reconnect node ${leader}`,
      claims: twoLeaderClaims,
    }
    await lab.applyAction('reconnect', leader)
  },
  losesRecords: true,
  conclusion:
    'In Kafka, acks=1 guarantees only that the leader has the record, so a failover can lose it. Use acks=all for records that matter.',
}

const uncleanElection: Lesson = {
  title: 'Unclean leader election',
  stepCount: 4,
  async *run(lab) {
    const { leader, followers } = lab
    yield {
      text: 'Two settings trade durability for availability. min.insync.replicas=1 accepts writes with a single replica, and unclean.leader.election.enable lets an out-of-sync replica become leader.',
      button: 'Allow both',
      claims: healthy(lab),
    }
    await lab.configure({ 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' })
    yield {
      text: `When its followers stop, node ${leader} is the only member of the ISR, so acks=all waits for just one replica.`,
      button: `Stop nodes ${followers.join(' and ')}`,
      claims: [...healthy(lab), minInSyncReplicasIs(1, leader)],
    }
    // Stop them sequentially, so that each leaves the ISR while a controller can still record the
    // change.
    for (const node of followers) await lab.applyAction('stop', node)
    await lab.untilAcknowledged()
    yield {
      text: `Only node ${leader} has the newest records, and it has acknowledged them.`,
      button: `Kill node ${leader}, start the others`,
      claims: [leads(leader), isrIs(leader)],
    }
    await lab.applyAction('kill', leader)
    await Promise.all(followers.map(node => lab.applyAction('start', node)))
    const successor = await lab.untilNewLeader()
    const { offset, acknowledgedId, foundId } = await lab.untilReplaced()
    yield {
      text: `Node ${successor}, which lacks those records, is now the leader. It has written order-${foundId} at offset ${offset}, where order-${acknowledgedId} was. When node ${leader} restarts, it must truncate its log to match.`,
      button: `Start node ${leader}`,
      claims: [leads(successor)],
    }
    await lab.applyAction('start', leader)
  },
  losesRecords: true,
  conclusion:
    'An unclean leader election loses acknowledged records, even with acks=all. Without it, the partition would have stayed offline until its last leader returned.',
}

export const lessons: readonly Lesson[] = [
  leaderFailover,
  tooFewInSync,
  twoLeaders,
  noQuorum,
  acksOneDataLoss,
  uncleanElection,
]
