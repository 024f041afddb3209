import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const apachePrograms = 'test-cluster/compatibility/on-top/apache-programs.extended.test.ts'
const needsJars =
  "the script starts Apache's own program, and the first time prints [the command that fetches it](/docs/operate/kafka-scripts.md#run-kafka-connect-mirrormaker-2-and-trogdor)"

/** Writes a file beside the scripts, as the tutorials do. */
function writeJson(kafka: KafkaFolder, name: string, content: unknown): void {
  writeFileSync(join(kafka.home(0), name), JSON.stringify(content))
}

/** Tries each program of Kafka's `bin`, as the overviews list them. */
export const tools: Chapter = {
  title: 'Programs',
  rows: [
    {
      id: 'programs-1',
      what: 'Kafka copied to two more machines, with another `broker.id` there',
      differs:
        'brokers on one machine find each other by `zookeeper.connect`; on several machines that has to name a real ZooKeeper, since `zookeeper-server-start.sh` starts none',
      check: async kafka => {
        const ids = await kafka.ok('zookeeper-shell.sh localhost:2181 ls /brokers/ids')
        expect(ids).toBe('[0, 1, 2]\n')
      },
    },
    {
      id: 'programs-20',
      command: 'zookeeper-shell.sh localhost:2181 get /controller',
      says: /"brokerid":[012]/,
      differs: 'it reads brokers, topics and the controller, and changes nothing',
      check: kafka => kafka.ok('zookeeper-server-stop.sh'),
    },
    {
      id: 'programs-2',
      what: '`bin/connect-standalone.sh config/connect-standalone.properties`, `connect-distributed.sh`',
      differs: needsJars,
      proof: [
        apachePrograms,
        'a standalone worker follows a file',
        'a distributed worker runs as a daemon',
      ],
    },
    {
      id: 'programs-3',
      what: '`kafka-acls.sh --add` and `--list`, on brokers with an authorizer',
      proof: ['test-cluster/features/security/tools.test.ts', 'add and list ACLs alike'],
    },
    {
      id: 'programs-4',
      command: 'kafka-broker-api-versions.sh --bootstrap-server localhost:9092',
      says: /\(id: 0 rack: null.*\n(.*\n)*\tFetch\(1\): 4 to 18 \[usable: 18\]/,
    },
    {
      id: 'programs-5',
      command:
        'kafka-configs.sh --bootstrap-server localhost:9092 --alter --entity-type topics --entity-name tools --add-config retention.ms=3600000',
      given: kafka =>
        kafka.ok(`kafka-topics.sh --create ${bootstrap} --topic tools --replica-assignment 0:1`),
      says: 'Completed updating config for topic tools.',
      check: async kafka => {
        const show = `kafka-configs.sh --describe ${bootstrap} --entity-type topics --entity-name`
        expect(await kafka.ok(`${show} tools`)).toContain('retention.ms=3600000')
      },
    },
    {
      id: 'programs-8',
      command:
        'kafka-producer-perf-test.sh --topic tools --num-records 1000 --record-size 100 --throughput -1 --producer-props bootstrap.servers=localhost:9092',
      says: /1000 records sent, .* records\/sec .* 99\.9th/,
      check: async kafka => {
        const consume = `kafka-consumer-perf-test.sh ${bootstrap} --topic tools --messages 1000`
        expect(await kafka.ok(consume)).toContain('data.consumed.in.MB')
      },
    },
    {
      id: 'programs-6',
      what: '`kafka-console-producer.sh` and `kafka-console-consumer.sh`',
      check: async kafka => {
        const produce = `kafka-console-producer.sh ${bootstrap} --topic tools`
        await kafka.ok(produce, { input: 'one more\n' })
        const consume = `kafka-console-consumer.sh ${bootstrap} --topic tools --from-beginning`
        const read = await kafka.ok(`${consume} --group readers --timeout-ms 3000`)
        expect(read).toContain('one more\n')
      },
    },
    {
      id: 'programs-7',
      command:
        'kafka-consumer-groups.sh --bootstrap-server localhost:9092 --describe --group readers',
      says: /GROUP +TOPIC +PARTITION +CURRENT-OFFSET +LOG-END-OFFSET +LAG +CONSUMER-ID +HOST +CLIENT-ID/,
      proof: [
        'packages/kafka-scripts/test/groups.ci.test.ts',
        'a shift starts at the committed offset',
      ],
    },
    {
      id: 'programs-9',
      what: '`kafka-delegation-tokens.sh --create`, `--renew` and `--expire`, after a login',
      proof: [
        'test-cluster/features/security/tools.test.ts',
        'make and show delegation tokens alike',
      ],
    },
    {
      id: 'programs-10',
      command:
        'kafka-delete-records.sh --bootstrap-server localhost:9092 --offset-json-file delete.json',
      given: kafka =>
        writeJson(kafka, 'delete.json', {
          version: 1,
          partitions: [{ topic: 'tools', partition: 0, offset: 3 }],
        }),
      says: /partition: tools-0\s+low_watermark: 3/,
    },
    {
      id: 'programs-11',
      command:
        'kafka-dump-log.sh --files /tmp/kafka-logs/tools-0/00000000000000000000.log --print-data-log',
      says: /baseOffset: 0 lastOffset: .*\n(.*\n)*.*payload: one more/,
    },
    {
      id: 'programs-12',
      command: 'kafka-log-dirs.sh --bootstrap-server localhost:9092 --describe --topic-list tools',
      says: /"partition":"tools-0","size":\d+,"offsetLag":0,"isFuture":false/,
    },
    {
      id: 'programs-13',
      what: '`kafka-mirror-maker.sh --consumer.config config/consumer.properties --producer.config config/producer.properties --whitelist tools`',
      proof: [
        'packages/kafka-scripts/test/data.ci.test.ts',
        'what is copied to another cluster keeps key',
      ],
    },
    {
      id: 'programs-14',
      command: 'kafka-preferred-replica-election.sh --zookeeper localhost:2181',
      says: 'Successfully started preferred replica election',
      proof: ['packages/controller/test/elections.test.ts', 'the preferred leader is elected on'],
    },
    {
      id: 'programs-15',
      command:
        'kafka-reassign-partitions.sh --bootstrap-server localhost:9092 --topics-to-move-json-file move.json --broker-list 1,2 --generate',
      given: kafka => writeJson(kafka, 'move.json', { version: 1, topics: [{ topic: 'tools' }] }),
      says: /Current partition replica assignment\n.*\n\nProposed partition reassignment configuration\n/,
    },
    {
      id: 'programs-16',
      command:
        'kafka-replica-verification.sh --broker-list localhost:9092 --report-interval-ms 500',
      typed: { ctrlCAfter: 'max lag is 0 for partition' },
    },
    {
      id: 'programs-17',
      command:
        'kafka-streams-application-reset.sh --bootstrap-server localhost:9092 --application-id app --input-topics tools',
      says: 'tools',
    },
    {
      id: 'programs-18',
      command:
        'kafka-verifiable-producer.sh --bootstrap-server localhost:9092 --topic tools --max-messages 5',
      says: /"name":"tool_data".*"acked":5|"acked":5.*"name":"tool_data"/,
      check: async kafka => {
        const consume = `kafka-verifiable-consumer.sh ${bootstrap} --topic tools --group-id checked`
        expect(await kafka.ok(`${consume} --max-messages 5`)).toContain('"name":"records_consumed"')
      },
    },
    {
      id: 'programs-19',
      what: '`bin/trogdor.sh agent --agent.config config/trogdor.conf --node-name node0`',
      differs: needsJars,
      proof: [apachePrograms, 'Trogdor runs a round trip'],
    },
  ],
}
