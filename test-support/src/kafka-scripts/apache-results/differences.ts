const unread = 'The value of an option without effect is not looked at.'

/** Where a script differs on purpose, with the reason. */
export const differences: readonly [line: RegExp, why: string][] = [
  [
    /^kafka-acls \| --remove .* \| operation[=?]$/,
    'Kafka drops the option, and removes every ACL.',
  ],
  [
    /^kafka-consumer-groups \| --(list|describe|delete).* \| (to-offset[=?]|shift-by[+=?]|by-duration\+)$/,
    unread,
  ],
  [/^kafka-consumer-groups \| --reset.* \| from-file\+$/, 'Kafka drops the second file.'],
  [
    /^kafka-consumer-groups \| --(reset-offsets|delete) .* \| group=$/,
    'Old clients can commit offsets with an empty group ID, which the tool of Kafka 4.4 cannot reset.',
  ],
  [/^kafka-share-groups \| --(list|describe|delete).* \| to-offset[=?]$/, unread],
  [
    /^kafka-streams-groups \| --(list|describe|delete).* \| (to-offset[=?]|shift-by[+=?]|by-duration\+)$/,
    unread,
  ],
  [
    /^kafka-streams-groups \| --delete-offsets .* \| all-input-topics$/,
    'Kafka drops --input-topic, and deletes the offsets of all input topics.',
  ],
  [
    /^kafka-topics \| --describe --topic-id .* \| (topic\+|partition-size-\S+[+=?])$/,
    'The script checks these values whichever way the topic is named.',
  ],
  [/^kafka-topics \| --alter .* \| delete-config\+$/, 'The option has its effect of Kafka 2.x.'],
  [/^kafka-transactions .* \| transactional(Id|-id)$/, 'Each command takes both spellings.'],
  [/^kafka-storage .* \| (release-version|feature)[=?]$/, unread],
  [
    /^kafka-storage .* \| cluster-id[=?]$/,
    'Older compose files format with a new id at each start.',
  ],
  [/^kafka-storage .* \| standalone!$/, 'The settings of the node say how its quorum begins.'],
  [
    /^kafka-console-producer .* \| (timeout|message-send-max-retries|(retry-backoff|request-timeout|metadata-expiry)-ms|max-memory-bytes|socket-buffer-size)[=?]$/,
    unread,
  ],
  [/^kafka-verifiable-consumer .* \| group-instance-id=$/, unread],
  [
    /^kafka-verifiable-consumer .* \| (topic|assignment-strategy)=$/,
    'Kafka ends with 0 after it has failed.',
  ],
  [/^kafka-producer-perf-test .* \| topic=$/, 'Kafka ends with 0 after it has failed.'],
  [/^kafka-producer-perf-test .* \| throughput!$/, 'There is no limit by default.'],
  [/^kafka-producer-perf-test .* \| random-seed[=?]$/, unread],
  [/^kafka-consumer-perf-test .* \| socket-buffer-size[=?]$/, unread],
  [/^kafka-consumer-perf-test .* \| timeout\?$/, 'Kafka takes a wrong number for its default.'],
  [
    /^kafka-consumer-perf-test .* \| date-format\?$/,
    'Letters without a meaning are printed as they are.',
  ],
]
