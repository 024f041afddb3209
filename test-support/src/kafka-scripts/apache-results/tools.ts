/**
 * The scripts whose options are compared with Apache's. In a value, `%` is a unique number, and
 * `@name` is a file or other fixture that `setting.ts` creates.
 */
export interface Tool {
  readonly mainClass: string
  /** Every option of Kafka 4.4.0, with a valid value. */
  readonly options: string
  /** Options of other releases or of our own, which Kafka 4.4.0 does not know. */
  readonly others?: string
  /**
   * A command line for each action, without the cluster address. An optional second line is its
   * setup.
   */
  readonly actions: readonly (string | readonly [line: string, before: string])[]
  /** Apache's tool requires the connection options after the subcommand. */
  readonly isCommandFirst?: boolean
  /** Option variants with which the tool would run indefinitely. */
  readonly endless?: string
  /** The script starts threads or joins groups, so it is compared in the extended tests. */
  readonly isSlow?: boolean
}

const java = 'org.apache.kafka.tools'
const cluster = '--bootstrap-server @brokers --command-config @client'
const controller = '--bootstrap-controller @brokers'
const scenarios =
  '--to-offset 1 --to-earliest --to-latest --shift-by 1 --to-datetime 2020-01-01T00:00:00.000 --by-duration PT1H --from-file @offsets'
const text = 'org.apache.kafka.common.serialization.StringDeserializer'
const newTopic = 'kafka-topics --create --topic old%'
const newGroup =
  'kafka-consumer-groups --reset-offsets --group old% --topic orders --to-earliest --execute'
const newShareGroup = newGroup.replace('consumer', 'share')

export const tools: Readonly<Record<string, Tool>> = {
  'kafka-acls': {
    mainClass: `${java}.AclCommand`,
    options: `${cluster} ${controller} --list --add --remove --topic orders --group billing --transactional-id till --cluster
      --delegation-token any --user-principal User:ann --resource-pattern-type prefixed --allow-principal User:ann
      --allow-host 10.0.0.1 --deny-principal User:eve --deny-host 10.0.0.2 --operation Describe --producer --consumer
      --idempotent --principal User:ann --force`,
    others: '--authorizer any --authorizer-properties a=b --zk-tls-config-file @client',
    actions: [
      '--list',
      '--add --topic new% --allow-principal User:ann',
      '--add --topic new% --group billing --allow-principal User:ann --consumer',
      '--remove --topic new% --force',
    ],
  },
  'kafka-broker-api-versions': {
    mainClass: `${java}.BrokerApiVersionsCommand`,
    options: cluster,
    actions: [''],
  },
  'kafka-cluster': {
    mainClass: `${java}.ClusterTool`,
    options: `${cluster} ${controller} --config @client --id 7 --include-fenced-brokers`,
    actions: [
      'cluster-id',
      'list-endpoints',
      'unregister --id 7',
      'unregister-controller --id 7',
      'api-versions',
    ],
    isCommandFirst: true,
  },
  'kafka-configs': {
    mainClass: `${java}.ConfigCommand`,
    options: `${cluster} ${controller} --describe --alter --all --entity-type topics --entity-name orders --entity-default
      --topic orders --broker 1 --broker-defaults --broker-logger 1 --user ann --user-defaults --client app --client-defaults
      --ip 127.0.0.1 --ip-defaults --group billing --client-metrics all --add-config retention.ms=100000000
      --add-config-file @settings --delete-config segment.ms`,
    others: '--force --zk-tls-config-file @client',
    actions: [
      '--describe --entity-type topics',
      '--describe --entity-type topics --entity-name orders',
      '--describe --entity-type brokers --entity-default',
      '--describe --topic orders',
      '--alter --entity-type topics --entity-name orders --add-config retention.ms=100000000',
      '--alter --topic orders --delete-config segment.ms',
      '--alter --entity-type brokers --entity-default --add-config message.max.bytes=2000000',
    ],
  },
  'kafka-consumer-groups': {
    mainClass: `${java}.consumer.group.ConsumerGroupCommand`,
    options: `${cluster} --list --describe --delete --reset-offsets --delete-offsets --validate-regex a.* --group billing
      --all-groups --topic orders --all-topics --members --offsets --state Empty --type Classic --verbose ${scenarios}
      --to-current --execute --dry-run --export --timeout 5000`,
    others: '--new-consumer',
    actions: [
      '--list',
      '--validate-regex a.*',
      '--describe --group billing',
      '--reset-offsets --group billing --topic orders --to-earliest --execute',
      '--reset-offsets --group billing --all-topics --shift-by 1',
      '--reset-offsets --group billing --from-file @offsets --dry-run',
      ['--delete --group old%', newGroup],
      ['--delete-offsets --group old% --topic orders', newGroup],
    ],
  },
  'kafka-share-groups': {
    mainClass: `${java}.consumer.group.ShareGroupCommand`,
    options: `${cluster} --list --describe --delete --reset-offsets --delete-offsets --group workers --all-groups --topic orders
      --all-topics --members --offsets --state Empty --verbose --to-earliest --to-latest --to-datetime 2020-01-01T00:00:00.000
      --to-offset 1 --to-current --from-file @offsets --export --execute --dry-run --timeout 5000`,
    actions: [
      '--list',
      '--describe --group workers',
      '--reset-offsets --group workers --topic orders --to-earliest --execute',
      ['--delete --group old%', newShareGroup],
      ['--delete-offsets --group old% --topic orders', newShareGroup],
    ],
  },
  'kafka-streams-groups': {
    mainClass: `${java}.streams.StreamsGroupCommand`,
    options: `${cluster} --list --describe --delete --reset-offsets --delete-offsets --group counter --all-groups
      --input-topic orders --all-input-topics --members --offsets --state Empty --topology --verbose ${scenarios} --to-current
      --export --execute --dry-run --delete-internal-topic counter-sums-changelog --delete-all-internal-topics --timeout 5000`,
    actions: [
      '--list',
      '--describe --group counter',
      '--reset-offsets --group counter --input-topic orders --to-earliest --dry-run',
      ['--delete --group old%', 'streams-group old%'],
      ['--delete-offsets --group old% --input-topic orders', 'streams-group old%'],
    ],
  },
  'kafka-delete-records': {
    mainClass: `${java}.DeleteRecordsCommand`,
    options: `${cluster} --offset-json-file @partitions`,
    actions: ['--offset-json-file @partitions'],
  },
  'kafka-features': {
    mainClass: `${java}.FeatureCommand`,
    options: `${cluster} ${controller} --node-id 1 --feature group.version=1 --metadata 4.3 --release-version 4.3 --unsafe --dry-run`,
    actions: ['describe'],
  },
  'kafka-get-offsets': {
    mainClass: `${java}.GetOffsetShell`,
    options: `${cluster} --topic orders --partitions 0 --topic-partitions orders:0 --time earliest --exclude-internal-topics`,
    others: '--offsets 1 --max-wait-ms 1000',
    actions: ['--topic orders', '--topic-partitions orders:0'],
  },
  'kafka-groups': {
    mainClass: `${java}.GroupsCommand`,
    options: `${cluster} --list --group-type classic --protocol consumer --consumer --share --streams`,
    actions: ['--list', '--list --consumer', '--list --share', '--list --streams'],
  },
  'kafka-leader-election': {
    mainClass: `${java}.LeaderElectionCommand`,
    options: `${cluster} --admin.config @client --election-type preferred --path-to-json-file @partitions --topic orders
      --partition 0 --all-topic-partitions`,
    actions: [
      '--election-type preferred --all-topic-partitions',
      '--election-type preferred --topic orders --partition 0',
      '--election-type unclean --path-to-json-file @partitions',
    ],
  },
  'kafka-log-dirs': {
    mainClass: `${java}.LogDirsCommand`,
    options: `${cluster} --describe --topic-list orders --broker-list 1`,
    actions: ['--describe'],
  },
  'kafka-metadata-quorum': {
    mainClass: `${java}.MetadataQuorumCommand`,
    options: `${cluster} ${controller} --status --replication --human-readable --controller-id 1
      --controller-directory-id @topicId --dry-run --unregister`,
    actions: [
      'describe --status',
      'describe --replication',
      'remove-controller --controller-id 7 --controller-directory-id @topicId --dry-run',
    ],
  },
  'kafka-reassign-partitions': {
    mainClass: `${java}.reassign.ReassignPartitionsCommand`,
    options: `${cluster} ${controller} --generate --execute --verify --cancel --list --reassignment-json-file @plan
      --topics-to-move-json-file @topics --broker-list 1 --disable-rack-aware --disallow-replication-factor-change --additional
      --throttle 1000000 --replica-alter-log-dirs-throttle 1000000 --preserve-throttles --timeout 5000`,
    actions: [
      '--list',
      '--generate --topics-to-move-json-file @topics --broker-list 1',
      '--execute --reassignment-json-file @plan',
      '--verify --reassignment-json-file @plan',
      '--cancel --reassignment-json-file @plan',
    ],
  },
  'kafka-streams-application-reset': {
    mainClass: `${java}.StreamsResetter`,
    options: `${cluster} --config-file @client --application-id billing --input-topics orders --intermediate-topics payments
      --internal-topics billing-sums-changelog ${scenarios} --dry-run --force`,
    others: '--to-current --execute',
    actions: [
      '--application-id billing --input-topics orders --dry-run',
      '--application-id billing --input-topics orders --to-latest --dry-run',
    ],
  },
  'kafka-transactions': {
    mainClass: `${java}.TransactionsCommand`,
    options: `${cluster} --transactional-id till --transactionalId till --duration-filter 1 --transactional-id-pattern t.*
      --topic orders --partition 0 --broker-id 1 --max-transaction-timeout 1 --start-offset 0 --producer-id 900
      --producer-epoch 0 --coordinator-epoch 0`,
    actions: [
      'list',
      'describe --transactional-id till',
      'describe-producers --topic orders --partition 0',
      'find-hanging --broker-id 1',
      'find-hanging --topic orders',
      'abort --topic payments --partition 0 --producer-id 900 --producer-epoch 0 --coordinator-epoch 0',
      'forceTerminateTransaction --transactionalId till',
    ],
  },
  'kafka-storage': {
    mainClass: 'kafka.tools.StorageTool',
    options: `--config @node --cluster-id 4L6g3nShT-eMCtK--X86sw --ignore-formatted --standalone --no-initial-controllers
      --initial-controllers 1@127.0.0.1:9093:4L6g3nShT-eMCtK--X86sw --release-version 4.3 --feature group.version=1
      --add-scram SCRAM-SHA-256=[name=ann,password=example]`,
    actions: [
      'random-uuid',
      'format --config @node --cluster-id 4L6g3nShT-eMCtK--X86sw --standalone --ignore-formatted',
      'info --config @node',
    ],
  },
  'kafka-console-producer': {
    mainClass: `${java}.ConsoleProducer`,
    options: `${cluster} --topic filled --reader-property parse.key=true --property parse.key=true --reader-config @client
      --line-reader ${java}.LineMessageReader --producer-property acks=1 --command-property acks=1 --producer.config @client
      --request-required-acks 1 --compression-codec gzip --sync --batch-size 1000 --max-partition-memory-bytes 1000
      --max-block-ms 1000 --timeout 10 --message-send-max-retries 3 --retry-backoff-ms 10 --request-timeout-ms 1000
      --metadata-expiry-ms 10000 --max-memory-bytes 1000000 --socket-buffer-size 100000`,
    others:
      '--queue-size 1 --queue-enqueuetimeout-ms 1 --key-serializer a --value-serializer a --old-producer',
    actions: ['--topic filled'],
  },
  'kafka-console-consumer': {
    mainClass: `${java}.consumer.ConsoleConsumer`,
    options: `${cluster} --topic filled --include filled --partition 0 --offset 0 --from-beginning --group new% --max-messages 1
      --timeout-ms 500 --isolation-level read_committed --skip-message-on-error --formatter ${java}.consumer.DefaultMessageFormatter
      --formatter-property print.key=true --property print.key=true --formatter-config @client --key-deserializer ${text}
      --value-deserializer ${text} --consumer-property client.id=a --command-property client.id=a --consumer.config @client
      --enable-systest-events`,
    others:
      '--new-consumer --delete-consumer-offsets --csv-reporter-enabled --metrics-dir a --whitelist filled --blacklist a',
    actions: [
      '--topic filled --from-beginning --max-messages 1 --timeout-ms 500',
      '--topic filled --partition 0 --offset 0 --max-messages 1 --timeout-ms 500',
    ],
    isSlow: true,
  },
  'kafka-verifiable-producer': {
    mainClass: `${java}.VerifiableProducer`,
    options: `${cluster} --topic filled --max-messages 1 --throughput 1000 --acks 1 --producer.config @client
      --message-create-time 1000 --value-prefix 1 --repeating-keys 2`,
    actions: ['--topic filled --max-messages 1'],
    endless: 'max-messages! topic=',
  },
  'kafka-verifiable-consumer': {
    mainClass: `${java}.VerifiableConsumer`,
    options: `${cluster} --topic filled --group-id new% --max-messages 1 --verbose --enable-autocommit --reset-policy earliest
      --consumer.config @client --group-instance-id one --group-protocol classic --group-remote-assignor range
      --close-timeout 5000 --session-timeout 10000 --assignment-strategy org.apache.kafka.clients.consumer.RangeAssignor`,
    actions: ['--topic filled --group-id new% --max-messages 1'],
    endless: 'max-messages! topic?',
    isSlow: true,
  },
  'kafka-producer-perf-test': {
    mainClass: `${java}.ProducerPerformance`,
    options: `${cluster} --topic filled --num-records 2 --throughput 1000 --record-size 10 --payload-file @client
      --payload-delimiter , --payload-monotonic --producer-props acks=all --command-property acks=all --producer.config @client
      --warmup-records 1 --reporting-interval 1000 --print-metrics --transactional-id new% --transaction-duration-ms 1000
      --key-distribution none --record-key-range 5 --random-seed 1`,
    actions: ['--topic filled --num-records 2 --throughput 1000 --record-size 10'],
    isSlow: true,
  },
  'kafka-consumer-perf-test': {
    mainClass: `${java}.ConsumerPerformance`,
    options: `${cluster} --topic filled --include filled --num-records 1 --messages 1 --group new% --from-latest --timeout 500
      --fetch-size 100000 --show-detailed-stats --reporting-interval 1000 --hide-header --date-format yyyy --print-metrics
      --consumer.config @client --command-property client.id=a --socket-buffer-size 100000`,
    others: '--threads 1 --num-fetch-threads 1 --new-consumer',
    actions: ['--topic filled --num-records 1 --timeout 500'],
    isSlow: true,
  },
  // This one comes last, since it leaves many topics behind.
  'kafka-topics': {
    mainClass: `${java}.TopicCommand`,
    options: `${cluster} --list --describe --create --alter --delete --topic orders --topic-id @topicId --partitions 2
      --replication-factor 1 --replica-assignment 1,1 --config retention.ms=100000000 --delete-config segment.ms --if-exists
      --if-not-exists --exclude-internal --under-replicated-partitions --unavailable-partitions --under-min-isr-partitions
      --at-min-isr-partitions --topics-with-overrides --partition-size-limit-per-response 100`,
    others: '--force --disable-rack-aware',
    actions: [
      '--list',
      '--describe --topic orders',
      '--describe --topic-id @topicId',
      '--describe --topic orders --under-replicated-partitions',
      '--describe --if-exists --topic orders',
      ['--delete --topic old%', newTopic],
      '--create --topic new%',
      '--create --topic new% --replica-assignment 1',
      ['--alter --topic old% --partitions 2', newTopic],
    ],
  },
}
