import type { Chapter } from '../row.ts'

const leader = 'packages/replication/test/leader.test.ts'
const brokers = 'packages/controller/test/brokers.test.ts'
const states = 'packages/metadata/test/states.test.ts'
const cluster = 'packages/testkit/test/cluster.ci.test.ts'

export const replication: Chapter = {
  title: 'Replication and the controller',
  rows: [
    {
      id: 'replication-1',
      what: 'one broker is the controller',
      check: async kafka => {
        const controller = await kafka.ok('zookeeper-shell.sh localhost:2181 get /controller')
        const { brokerid } = JSON.parse(controller) as { readonly brokerid: number }
        if (!kafka.brokerIds.includes(brokerid)) throw new Error(`${controller} names no broker`)
      },
    },
    {
      id: 'replication-2',
      what: 'another broker takes over when the controller dies',
      proof: [cluster, 'killing the leader and controller loses no acknowledged record'],
    },
    {
      id: 'replication-3',
      what: 'replicas are in sync (ISR) or not, and records need no majority',
      proof: [leader, 'a replica that is unresponsive for the lag time'],
    },
    {
      id: 'replication-4',
      what: 'the log end offset (LEO) is where the next record goes',
      proof: ['packages/broker/test/offsets-api.test.ts', 'latest and earliest are the ends'],
    },
    {
      id: 'replication-5',
      what: 'the high watermark (HW) is the smallest LEO of the ISR',
      proof: [
        leader,
        'the high watermark moves when the last member of the ISR has fetched past it',
      ],
    },
    {
      id: 'replication-6',
      what: 'clients talk to the leader, or read from a replica in their rack',
      proof: [
        'packages/broker/test/consumer-sessions.test.ts',
        'a consumer that sends its rack is redirected',
      ],
    },
    {
      id: 'replication-7',
      what: 'a follower may lag behind',
      proof: [leader, 'a replica that is always a little behind stays in the ISR'],
    },
    {
      id: 'replication-8',
      what: 'the replicas of a partition are on different brokers',
      proof: ['packages/controller/test/placement.test.ts', 'leaders and replicas are even'],
    },
    {
      id: 'replication-9',
      what: 'the controller knows the replicas of each broker and the leader of each partition',
      proof: [
        'packages/controller/test/invariants.ci.test.ts',
        'the index is always that of the image',
      ],
    },
    {
      id: 'replication-10',
      what: 'seven states of a replica',
      proof: [states, 'the 14 legal and 35 illegal transitions of replicas are those of Kafka'],
    },
    {
      id: 'replication-11',
      what: 'a new topic starts with its preferred leader and all replicas in sync',
      proof: [
        states,
        'a created partition passes through New, replicas on dead brokers end up Offline',
      ],
    },
    {
      id: 'replication-12',
      what: 'a deletion that fails is tried again',
      proof: [
        'packages/controller/test/deletion.test.ts',
        'a broker that is away keeps its deletion',
        'a deletion survives the controller',
      ],
    },
    {
      id: 'replication-13',
      what: 'four states of a partition',
      proof: [states, 'the 8 legal and 8 illegal transitions of partitions are those of Kafka'],
    },
    {
      id: 'replication-14',
      what: 'a partition is offline while no replica can lead',
      proof: [states, 'a broker that goes takes its replicas offline'],
    },
    {
      id: 'replication-15',
      what: 'what a controller does: topics, partitions, reassignments, elections, brokers',
      proof: ['packages/controller/test/invariants.ci.test.ts', 'whatever happens, the rules hold'],
    },
    {
      id: 'replication-16',
      what: 'a broker that is stopped hands over first',
      proof: [brokers, 'controlled shutdown moves leaders first'],
    },
    {
      id: 'replication-17',
      what: 'leadership returns to the preferred leader',
      proof: [
        'packages/controller/test/elections.test.ts',
        'leadership returns to preferred replicas',
      ],
    },
    {
      id: 'replication-18',
      what: 'with three replicas no acknowledged record is lost when a broker is',
      proof: [cluster, 'killing the leader and controller loses no acknowledged record'],
    },
  ],
}
