import { clientOptions, throttleOptions } from './options.ts'
import { defineCommand, wholeNumber } from './define-command.ts'

export const rebalance = defineCommand('rebalance', {
  description:
    'balance replicas and leaders across brokers by size and rack, then across the log directories of each broker; safe to rerun if interrupted',
  summary: 'balance replicas and leaders across brokers and disks',
  options: {
    '--dry-run': 'show the plan without changing anything',
    '--vary-followers':
      'also exchange followers, so that a failover loads all other brokers evenly; can copy most replicas',
    '--log-dirs-only': 'only move replicas between the log directories of each broker',
    '--drain <node:path>': "cordon one log directory and move its replicas to the node's others",
    ...throttleOptions,
    '--cancel':
      'cancel reassignments and moves in progress and remove their throttle; with --drain, also uncordon the directory',
    ...clientOptions,
  },
  ignoredOptions: ({ cancel, unthrottled, drain, logDirsOnly }) => ({
    varyFollowers: cancel
      ? 'with --cancel'
      : logDirsOnly
        ? 'with --log-dirs-only'
        : drain !== undefined && 'with --drain',
    logDirsOnly: drain !== undefined && 'with --drain',
    throttle: cancel ? 'with --cancel' : unthrottled === true && 'with --unthrottled',
    unthrottled: cancel === true && 'with --cancel',
  }),
  examples: [
    'trimaran rebalance --dry-run',
    'trimaran rebalance --throttle 200000000',
    'trimaran rebalance --drain 1:/disk2/trimaran',
    'trimaran rebalance --dry-run --json > plan.json    # a file for reassign --file',
  ],
  load: async () => (await import('../commands/rebalance.ts')).rebalance,
})

export const reassign = defineCommand('reassign', {
  description:
    'reassign partitions to other brokers and wait for completion; plan files use the kafka-reassign-partitions format',
  summary: 'move partitions to specific brokers or log directories',
  arguments: ['[topic...]'],
  options: {
    '-p, --partition <number>': wholeNumber('one partition of the topic', 0),
    '--replicas <ids>': 'the new replica list, such as 2,3,1; the first is the preferred leader',
    '--log-dirs <paths>':
      'the log directory of each of --replicas, such as /disk2/trimaran,any,any',
    '-f, --file <file>':
      'a reassignment plan: {"version":1,"partitions":[{topic,partition,replicas}]}',
    '--execute': 'start the reassignment (the default)',
    '--no-wait': 'return without waiting for completion',
    '--throttle <bytes/s>': wholeNumber(
      'replication limit in bytes per second per broker and direction; without a plan, changes the limit of reassignments in progress',
      1,
    ),
    '--log-dir-throttle <bytes/s>': wholeNumber(
      'like --throttle, for moves between the log directories of a broker',
      1,
    ),
    '--unthrottle': 'remove the throttle from all reassignments',
    '--preserve-throttles':
      'keep the throttle, which waiting, --verify and --cancel otherwise remove when no reassignment remains',
    '--disallow-replication-factor-change':
      'reject a reassignment that changes the replication factor',
    '--verify': 'show the progress of --file or the partition; exit code 4 until complete',
    '--list': 'list the reassignments in progress',
    '--cancel':
      'cancel the reassignments of --file, the given topics or a partition (default: all)',
    '--generate':
      'print a plan that spreads the topics evenly over --brokers, without executing it',
    '--brokers <ids>': 'with --generate: the brokers to use, such as 1,2,3',
    '--replication-factor <number>': wholeNumber('with --generate: the new replication factor', 1),
    ...clientOptions,
  },
  ignoredOptions: ({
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
      logDirs: !verify && withMode,
      logDirThrottle: withMode,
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

export const logDirs = defineCommand('log-dirs', {
  description: "list the brokers' log directories with their state, usage and moves in progress",
  summary: "list the brokers' log directories with their state and usage",
  options: {
    '--node <id>': wholeNumber('only this broker', 0),
    '--replicas': 'also list the replicas in each directory',
    ...clientOptions,
  },
  examples: ['trimaran log-dirs', 'trimaran log-dirs --node 1 --replicas'],
  load: async () => (await import('../commands/log-dirs.ts')).listLogDirs,
})
