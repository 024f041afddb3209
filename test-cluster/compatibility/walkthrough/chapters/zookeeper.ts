import type { Chapter } from '../row.ts'

const nothingToDelete = 'there is no ZooKeeper to change, and nothing that would need it'

export const zookeeper: Chapter = {
  title: 'What was in ZooKeeper',
  rows: [
    {
      id: 'zookeeper-1',
      what: '`zkCli.sh`, and there `ls /brokers/ids`',
      differs: '`zookeeper-shell.sh localhost:2181 ls /brokers/ids` says the same',
      check: async kafka => {
        const ids = await kafka.ok('zookeeper-shell.sh localhost:2181 ls /brokers/ids')
        if (ids !== '[0, 1, 2]\n') throw new Error(ids)
      },
    },
    {
      id: 'zookeeper-2',
      command: 'zookeeper-shell.sh localhost:2181 rmr /brokers',
      says: 'There is no ZooKeeper',
      lacks: nothingToDelete,
    },
    {
      id: 'zookeeper-3',
      command: 'zookeeper-shell.sh localhost:2181 rmr /controller',
      says: 'There is no ZooKeeper',
      lacks: nothingToDelete,
    },
    {
      id: 'zookeeper-4',
      command: 'zkCli.sh -server localhost:2181',
      untried: 'a program of ZooKeeper, which is not needed',
    },
    {
      id: 'zookeeper-5',
      command: 'kafka-metadata-quorum.sh --bootstrap-server localhost:9092 describe --status',
      says: /LeaderId: +[012]\n/,
    },
  ],
}
