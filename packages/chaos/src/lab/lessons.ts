/** The lab's six lessons. A student goes through the steps one by one, and watches partition 0 of the topic. */
import type { Pace } from '@trimaran/console/lab'
import type { Action } from '../faults.ts'

/** What a step can do to the lab. Each call resolves when its effect can be seen. */
export interface Bench {
  /** The node that led partition 0 when the lesson began, and the other two. */
  readonly leader: number
  readonly followers: readonly [number, number]
  act(action: Action, node: number): Promise<void>
  configure(settings: Readonly<Record<string, string>>): Promise<void>
  setAcks(acks: Pace['acks']): Promise<void>
  untilLeaderIsNot(node: number): Promise<void>
  untilOutOfSync(node: number): Promise<void>
  /** Lets the load run for a moment. */
  linger(): Promise<void>
}

export interface Step {
  /** What the student reads before the step, and the words on its button. */
  readonly text: string
  readonly button: string
  readonly run: (bench: Bench) => Promise<unknown>
}

export interface Lesson {
  readonly title: string
  readonly steps: (nodes: Pick<Bench, 'leader' | 'followers'>) => readonly Step[]
  /** The rule behind what happened. The lab adds what it has counted. */
  readonly moral: string
}

const aLeaderDies: Lesson = {
  title: 'A leader dies',
  steps: ({ leader }) => [
    {
      text: `Node ${leader} leads partition 0. A record is acknowledged when every replica in sync has it: that is the high watermark.`,
      button: `Kill node ${leader}`,
      run: async bench => {
        await bench.act('kill', leader)
        await bench.untilLeaderIsNot(leader)
      },
    },
    {
      text: `A replica from the ISR leads now, in a new epoch. Node ${leader} has left the ISR, and its copy stands still.`,
      button: `Start node ${leader}`,
      run: bench => bench.act('start', leader),
    },
  ],
  moral: 'Only a replica that is in sync may lead, and it has every acknowledged record.',
}

const tooFewInSync: Lesson = {
  title: 'Too few in sync',
  steps: ({ followers: [follower] }) => [
    {
      text: 'min.insync.replicas says how many copies a record needs before acks=all is answered. It is 2, so one node may fail.',
      button: 'Require 3',
      run: bench => bench.configure({ 'min.insync.replicas': '3' }),
    },
    {
      text: 'Now every record needs all three copies, and no node may fail.',
      button: `Kill node ${follower}`,
      run: async bench => {
        await bench.act('kill', follower)
        await bench.untilOutOfSync(follower)
        await bench.linger()
      },
    },
    {
      text: 'The leader lives, and refuses every write: the count of acknowledged records stands still. Reading goes on.',
      button: `Start node ${follower}`,
      run: bench => bench.act('start', follower),
    },
  ],
  moral:
    'A partition with too few replicas in sync refuses writes, rather than promise what it cannot keep.',
}

const cutOff = (leader: number, text: string): Step => ({
  text,
  button: `Cut off node ${leader}`,
  run: async bench => {
    await bench.act('cut', leader)
    await bench.untilLeaderIsNot(leader)
  },
})

const reconnect = (leader: number, text: string): Step => ({
  text,
  button: `Reconnect node ${leader}`,
  run: bench => bench.act('reconnect', leader),
})

const twoLeaders: Lesson = {
  title: 'Two leaders',
  steps: ({ leader }) => [
    cutOff(
      leader,
      `Clients will still reach node ${leader}, but the other nodes will not. The controller waits some seconds before it believes the silence.`,
    ),
    reconnect(
      leader,
      `Another node leads, and node ${leader} has not heard of it. The records at the end of its copy are on no other node, so they were never acknowledged.`,
    ),
  ],
  moral:
    'An old leader cannot commit without its followers. When it is back, the epochs show where its copy differs, and it drops that end.',
}

const noQuorum: Lesson = {
  title: 'No quorum',
  steps: ({ leader, followers: [follower, survivor] }) => [
    {
      text: 'The controller chooses leaders, and needs a majority of the three voters for each decision.',
      button: `Kill node ${follower}`,
      run: async bench => {
        await bench.act('kill', follower)
        await bench.untilOutOfSync(follower)
      },
    },
    {
      text: 'Two of three voters are a majority, so everything works.',
      button: `Kill node ${leader}`,
      run: async bench => {
        await bench.act('kill', leader)
        await bench.linger()
      },
    },
    {
      text: `Node ${survivor} has every record, and nobody can make it the leader. It cannot tell two dead nodes from its own cable being cut.`,
      button: 'Start both',
      run: bench => Promise.all([bench.act('start', leader), bench.act('start', follower)]),
    },
  ],
  moral:
    'Without a majority nothing is decided, so two parts of a cluster never decide different things.',
}

const acksOneLoses: Lesson = {
  title: 'acks=1 loses',
  steps: ({ leader }) => [
    {
      text: 'With acks=1 the leader answers as soon as it has a record itself, without waiting for the high watermark.',
      button: 'Produce with acks=1',
      run: bench => bench.setAcks('1'),
    },
    cutOff(leader, `Node ${leader} will go on acknowledging records that no follower can fetch.`),
    reconnect(
      leader,
      `The new leader writes other records at the same offsets. What node ${leader} acknowledged alone is only in its copy.`,
    ),
  ],
  moral:
    'acks=1 promises one copy, and a change of the leader can drop that copy. Use acks=all for records that matter.',
}

const uncleanElection: Lesson = {
  title: 'An unclean election',
  steps: ({ leader, followers }) => [
    {
      text: 'Two settings trade safety for availability: one copy is enough, and a replica that is out of sync may lead.',
      button: 'Allow both',
      run: bench =>
        bench.configure({ 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }),
    },
    {
      text: `When its followers stop, node ${leader} is the whole ISR, and acks=all means one copy.`,
      button: `Stop nodes ${followers.join(' and ')}`,
      run: async bench => {
        // One by one, so that each leaves the ISR while a controller can still record that.
        for (const node of followers) await bench.act('stop', node)
        await bench.linger()
      },
    },
    {
      text: `Node ${leader} alone has the newest records, and has acknowledged them.`,
      button: `Kill node ${leader}, start the others`,
      run: async bench => {
        await bench.act('kill', leader)
        await Promise.all(followers.map(node => bench.act('start', node)))
        await bench.untilLeaderIsNot(leader)
      },
    },
    {
      text: `A replica that lacks those records leads. Node ${leader} will have to make its copy equal to the new leader's.`,
      button: `Start node ${leader}`,
      run: bench => bench.act('start', leader),
    },
  ],
  moral:
    'An unclean election takes back acknowledged records, even with acks=all. Without it the partition would have waited for its last leader.',
}

export const lessons: readonly Lesson[] = [
  aLeaderDies,
  tooFewInSync,
  twoLeaders,
  noQuorum,
  acksOneLoses,
  uncleanElection,
]
