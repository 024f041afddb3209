import { clientOptions, throttleOptions } from './options.ts'
import { verb, wholeNumber } from './verb.ts'

export const rebalance = verb('rebalance', {
  description:
    'spread replicas and leaders over the brokers by size and rack, with few moves. Broken off, it can be given again',
  options: {
    '--dry-run': 'show the plan, and change nothing',
    ...throttleOptions,
    '--cancel': 'cancel the moves under way, and remove their throttle',
    ...clientOptions,
  },
  noEffect: ({ cancel, unthrottled }) => ({
    throttle: cancel ? 'with --cancel' : unthrottled === true && 'with --unthrottled',
    unthrottled: cancel === true && 'with --cancel',
  }),
  examples: [
    'trimaran rebalance --dry-run',
    'trimaran rebalance --throttle 200000000',
    'trimaran rebalance --dry-run --json > plan.json    # a file for reassign --file',
  ],
  load: async () => (await import('../commands/rebalance.ts')).rebalance,
})

export const reassign = verb('reassign', {
  description:
    'move partitions to other brokers; files are those of kafka-reassign-partitions. Waits until they are there',
  arguments: ['[topic...]'],
  options: {
    '-p, --partition <number>': wholeNumber('one partition of the topic', 0),
    '--replicas <ids>': 'its new brokers, as in 2,3,1; the first is the preferred leader',
    '-f, --file <file>': 'many at once: {"version":1,"partitions":[{topic,partition,replicas}]}',
    '--execute': 'move the partitions (the default)',
    '--no-wait': 'start the moves and return',
    '--throttle <bytes>': wholeNumber(
      'bytes per second that each broker may send, and fetch, for the moves; alone, for those under way',
      1,
    ),
    '--unthrottle': 'remove the throttle of all moves',
    '--preserve-throttles':
      'keep the throttle; otherwise waiting, --verify and --cancel remove it once nothing moves',
    '--disallow-replication-factor-change': 'refuse a move that changes the number of replicas',
    '--verify': 'show the progress of --file or the partition; exit code 4 until all have moved',
    '--list': 'show all moves in progress',
    '--cancel': 'cancel the moves of --file, topics or a partition, or all moves',
    '--generate': 'print a file that spreads the topics evenly over --brokers; move nothing',
    '--brokers <ids>': 'for --generate: brokers to use, as in 1,2,3',
    '--replication-factor <number>': wholeNumber('for --generate: a new number of replicas', 1),
    ...clientOptions,
  },
  noEffect: ({
    generate = false,
    list = false,
    cancel = false,
    verify = false,
    unthrottle = false,
  }) => {
    const mode = Object.entries({ generate, list, cancel, verify, unthrottle }).find(
      ([, isOn]) => isOn,
    )?.[0]
    const withMode = mode !== undefined && `with --${mode}`
    return {
      brokers: !generate && 'without --generate',
      replicationFactor: !generate && 'without --generate',
      file: (generate || list || unthrottle) && withMode,
      partition: (generate || list || unthrottle) && withMode,
      replicas: !verify && withMode,
      wait: withMode,
      throttle: withMode,
      preserveThrottles: (generate || list || unthrottle) && withMode,
      disallowReplicationFactorChange: withMode,
    }
  },
  examples: [
    'trimaran reassign orders --partition 0 --replicas 2,3,1',
    'trimaran reassign orders --partition 0 --verify --replicas 2,3,1',
    'trimaran reassign --generate orders payments --brokers 2,3,4 > plan.json',
    'trimaran reassign --file plan.json --throttle 10000000 --no-wait',
    'trimaran reassign --verify --file plan.json',
    'trimaran reassign --list',
    'trimaran reassign --cancel orders',
  ],
  load: async () => (await import('../commands/reassign.ts')).reassign,
})
