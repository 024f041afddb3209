/**
 * The six guided lessons of `trimaran lab`, an interactive cluster for learning about failures. The
 * user runs the steps one at a time and watches partition 0 of the topic.
 */
import type { LoadSettings } from '@trimaran/console/lab'
import type { Action } from '../faults.ts'

/** The operations available to a lesson step. Each call resolves when its effect is visible. */
export interface LessonContext {
  /** The node that led partition 0 when the lesson began, and the other two. */
  readonly leader: number
  readonly followers: readonly [number, number]
  applyAction(action: Action, node: number): Promise<void>
  configure(settings: Readonly<Record<string, string>>): Promise<void>
  setAcks(acks: LoadSettings['acks']): Promise<void>
  untilLeaderIsNot(node: number): Promise<void>
  untilOutOfSync(node: number): Promise<void>
  untilQuorumIsLost(): Promise<void>
  /** Lets the load run for a moment. */
  letWorkloadRun(): Promise<void>
}

export interface Step {
  /** The explanation shown before the step, and the label of its button. */
  readonly text: string
  readonly button: string
  readonly run: (context: LessonContext) => Promise<unknown>
}

export interface Lesson {
  readonly title: string
  readonly steps: (nodes: Pick<LessonContext, 'leader' | 'followers'>) => readonly Step[]
  /**
   * The lesson's conclusion. The lab prefixes it with the counts of lost and duplicated records.
   */
  readonly conclusion: string
}

const leaderFailover: Lesson = {
  title: 'Leader failover',
  steps: ({ leader }) => [
    {
      text: `Node ${leader} leads partition 0. With acks=all, a record is acknowledged once every in-sync replica (ISR) has it, and the high watermark moves past it.`,
      button: `Kill node ${leader}`,
      run: async context => {
        await context.applyAction('kill', leader)
        await context.untilLeaderIsNot(leader)
      },
    },
    {
      text: `Another replica from the ISR is now the leader, in a new leader epoch. Node ${leader} has left the ISR, and its log has stopped growing.`,
      button: `Start node ${leader}`,
      run: context => context.applyAction('start', leader),
    },
  ],
  conclusion:
    'Only an in-sync replica can be elected leader, and it has every acknowledged record.',
}

const tooFewInSync: Lesson = {
  title: 'Too few in-sync replicas',
  steps: ({ followers: [follower] }) => [
    {
      text: 'min.insync.replicas is the number of in-sync replicas required to accept a write with acks=all. It is 2, so one node can fail.',
      button: 'Require 3',
      run: context => context.configure({ 'min.insync.replicas': '3' }),
    },
    {
      text: 'Every write now needs all three replicas, so the partition cannot tolerate a failure.',
      button: `Kill node ${follower}`,
      run: async context => {
        await context.applyAction('kill', follower)
        await context.untilOutOfSync(follower)
        await context.letWorkloadRun()
      },
    },
    {
      text: 'The leader is running but rejects every write, so the count of acknowledged records has stopped rising. Consumers can still read.',
      button: `Start node ${follower}`,
      run: context => context.applyAction('start', follower),
    },
  ],
  conclusion:
    'A partition with too few in-sync replicas rejects writes instead of weakening their durability.',
}

const isolate = (leader: number, text: string): Step => ({
  text,
  button: `Isolate node ${leader}`,
  run: async context => {
    await context.applyAction('cut', leader)
    await context.untilLeaderIsNot(leader)
  },
})

const reconnect = (leader: number, text: string): Step => ({
  text,
  button: `Reconnect node ${leader}`,
  run: context => context.applyAction('reconnect', leader),
})

const twoLeaders: Lesson = {
  title: 'Two leaders',
  steps: ({ leader }) => [
    isolate(
      leader,
      `Clients will still reach node ${leader}, but the other nodes will not. The controller waits for the broker session to time out before it elects a new leader.`,
    ),
    reconnect(
      leader,
      `Another node is now the leader, but node ${leader} does not know that. The records at the end of its log were not replicated, so they were never acknowledged.`,
    ),
  ],
  conclusion:
    'A deposed leader cannot commit without its followers. When it rejoins, it uses leader epochs to find where its log diverges, and truncates it there.',
}

const noQuorum: Lesson = {
  title: 'No quorum',
  steps: ({ leader, followers: [follower, remainingNode] }) => [
    {
      text: 'The controller elects partition leaders. Each of its decisions needs a majority of the three voters.',
      button: `Kill node ${follower}`,
      run: async context => {
        await context.applyAction('kill', follower)
        await context.untilOutOfSync(follower)
      },
    },
    {
      text: 'Two of three voters are a majority, so everything works.',
      button: `Kill node ${leader}`,
      run: async context => {
        await context.applyAction('kill', leader)
        await context.untilQuorumIsLost()
      },
    },
    {
      text: `Node ${remainingNode} has every record, but there is no controller to elect it leader. It cannot distinguish two failed nodes from a network partition.`,
      button: 'Start both',
      run: context =>
        Promise.all([context.applyAction('start', leader), context.applyAction('start', follower)]),
    },
  ],
  conclusion:
    'Metadata cannot change without a majority, so two sides of a network partition never make conflicting decisions.',
}

const acksOneDataLoss: Lesson = {
  title: 'Data loss with acks=1',
  steps: ({ leader }) => [
    {
      text: 'With acks=1 in Kafka, the leader responds as soon as it has written a record, without waiting for replication. The lab sets acks.one.wait.for.followers=false to do the same.',
      button: 'Produce with acks=1',
      run: context => context.setAcks('1'),
    },
    isolate(
      leader,
      `Node ${leader} will continue to acknowledge records that no follower can fetch.`,
    ),
    reconnect(
      leader,
      `The new leader writes different records at the same offsets. The records that node ${leader} acknowledged while isolated exist only in its own log.`,
    ),
  ],
  conclusion:
    'In Kafka, acks=1 guarantees only that the leader has the record, so a failover can lose it. Use acks=all for records that matter.',
}

const uncleanElection: Lesson = {
  title: 'Unclean leader election',
  steps: ({ leader, followers }) => [
    {
      text: 'Two settings trade durability for availability. min.insync.replicas=1 accepts writes with a single replica, and unclean.leader.election.enable lets an out-of-sync replica become leader.',
      button: 'Allow both',
      run: context =>
        context.configure({ 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }),
    },
    {
      text: `When its followers stop, node ${leader} is the only member of the ISR, so acks=all waits for just one replica.`,
      button: `Stop nodes ${followers.join(' and ')}`,
      run: async context => {
        // Stop them sequentially, so that each leaves the ISR while a controller can still record
        // the change.
        for (const node of followers) await context.applyAction('stop', node)
        await context.letWorkloadRun()
      },
    },
    {
      text: `Only node ${leader} has the newest records, and it has acknowledged them.`,
      button: `Kill node ${leader}, start the others`,
      run: async context => {
        await context.applyAction('kill', leader)
        await Promise.all(followers.map(node => context.applyAction('start', node)))
        await context.untilLeaderIsNot(leader)
      },
    },
    {
      text: `A replica without those records is now the leader. When node ${leader} restarts, it must truncate its log to match.`,
      button: `Start node ${leader}`,
      run: context => context.applyAction('start', leader),
    },
  ],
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
