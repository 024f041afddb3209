import type { ConfirmedState } from '@trimaran/mirror/cutover/recover'
import { commandGroup, defineCommand, repeatable, required, wholeNumber } from './define-command.ts'
import {
  mirrorOptions,
  optionalSourceOptions,
  principalMapOption,
  schemaOptions,
  selectionOptions,
  sourceOptions,
} from './mirror-options.ts'
import { clientOptions, yesOption } from './options.ts'

const topicOption = {
  '-t, --topic <name>': repeatable('a topic, or a prefix that ends in *; without it, all topics'),
}
const cutoverOptions = {
  ...topicOption,
  ...yesOption,
  '--allow-split-groups': 'accept groups that also have offsets for topics that do not move',
}

function ignoredWhenCancelling(cancel: boolean | undefined) {
  const condition = cancel === true && 'with --cancel'
  return {
    allowSplitGroups: condition,
    sourceRegistry: condition,
    registry: condition,
    skipSchemas: condition,
  }
}

export const mirror = commandGroup('mirror', 'copy a running Kafka cluster, keeping its offsets', [
  defineCommand('plan', {
    description: 'check both clusters and show what would be copied; changes nothing',
    options: { ...selectionOptions, ...mirrorOptions, ...schemaOptions },
    examples: [
      'trimaran mirror plan --source old:9092 -b new:9092',
      "trimaran mirror plan --source old:9093 --source-config old.properties --topic 'shop.*'",
    ],
    load: async () => (await import('../commands/mirror/plan.ts')).plan,
  }),
  defineCommand('run', {
    description: 'copy records, group offsets and schemas until the topics are promoted; resumable',
    options: {
      ...selectionOptions,
      '--throttle <bytes/s>': wholeNumber('limit for reading the source, in bytes per second', 1),
      '--until-caught-up': 'exit once the records that the source had at the start are copied',
      '--follow-new-topics':
        'without --topic: select all topics, even if the existing mirror has fewer',
      '--sync-access':
        "keep the target's ACLs and quotas equal to the source's, including deletions",
      '--accept-gap <name[:partition]>': repeatable(
        'continue a topic or partition that has stopped because the source deleted uncopied records',
      ),
      ...mirrorOptions,
      ...schemaOptions,
    },
    examples: [
      'trimaran mirror run --source old:9092 -b new:9092',
      'trimaran mirror run --source old:9092 -b standby:9092 --sync-access',
      'trimaran mirror run --source old:9092 --throttle 50000000 --until-caught-up',
    ],
    load: async () => (await import('../commands/mirror/run.ts')).run,
  }),
  defineCommand('status', {
    description:
      'show the lag and what the target lacks; without --source, what the target has recorded',
    options: { ...topicOption, ...optionalSourceOptions },
    ignoredOptions: ({ source }) => {
      const unused = source === undefined && 'without --source'
      return { sourceConfig: unused, sourceTokenCommand: unused }
    },
    examples: [
      'trimaran mirror status --source old:9092 -b new:9092',
      'trimaran mirror status -b standby:9092',
    ],
    load: async () => (await import('../commands/mirror/status.ts')).status,
  }),
  defineCommand('promote', {
    description: 'fence the source, finish the copy, move the groups and make the topics writable',
    options: {
      ...cutoverOptions,
      '--leave-behind <name>': repeatable(
        'accept that the target lacks a topic, or an item such as user:NAME; may end in *',
      ),
      '--dry-run': 'show what would happen, and change nothing',
      '--allow-running-producers': 'fence the source even if it is still receiving records',
      '--quiet-period <seconds>': wholeNumber(
        'how long the source must receive no records before it is fenced; 5 by default',
        0,
      ),
      '--source-fenced':
        'do not change the source, because you have blocked its producers or, with --cancel, it is down',
      '--cancel': 'abandon an unfinished promotion, and lift its fence',
      '--source-lost':
        'fail over without the source, and lose what was not copied; needs no --source',
      '--allow-stopped': 'with --source-lost: also promote partitions whose copy had stopped',
      ...optionalSourceOptions,
      ...schemaOptions,
    },
    ignoredOptions: ({ cancel, sourceLost, allowRunningProducers }) => {
      const lost = sourceLost === true && 'with --source-lost'
      const unused = cancel === true ? 'with --cancel' : lost
      return {
        ...ignoredWhenCancelling(cancel),
        source: lost,
        sourceFenced: lost,
        sourceRegistry: unused,
        allowStopped: sourceLost !== true && 'without --source-lost',
        leaveBehind: cancel === true && 'with --cancel',
        allowRunningProducers: unused,
        quietPeriod: unused || (allowRunningProducers === true && 'with --allow-running-producers'),
      }
    },
    examples: [
      'trimaran mirror promote --source old:9092 -b new:9092',
      'trimaran mirror promote --source old:9092 -b new:9092 --cancel',
      'trimaran mirror promote --source-lost -b standby:9092 --dry-run',
      'trimaran mirror promote --source-lost -b standby:9092',
    ],
    load: async () => (await import('../commands/mirror/cutover.ts')).promoteTopics,
  }),
  defineCommand('salvage', {
    description: 'after a failover, copy the records that only the returned source has',
    options: {
      '-t, --topic <name>': repeatable(
        'a topic, or a prefix that ends in *; without it, all topics that have failed over',
      ),
      '--dry-run': 'show what would be copied, and change nothing',
      ...yesOption,
      ...mirrorOptions,
      ...schemaOptions,
    },
    examples: ['trimaran mirror salvage --source old:9092 -b standby:9092 --dry-run'],
    load: async () => (await import('../commands/mirror/salvage.ts')).salvageRecords,
  }),
  defineCommand('back', {
    description: 'return promoted topics to the source, with their newer records and group offsets',
    options: {
      ...cutoverOptions,
      '--cancel': 'abandon an unfinished return: fence the source, and make the topics writable',
      '--source-fenced': 'with --cancel: do not contact the source, which is down or blocked',
      '--break-lock': 'confirm that no offset commit of an earlier command can reach the source',
      '--allow-running-producers': 'go back even if the topics are still receiving records',
      '--quiet-period <seconds>': wholeNumber(
        'how long the topics must receive no records; 5 by default',
        0,
      ),
      ...optionalSourceOptions,
      ...schemaOptions,
    },
    ignoredOptions: ({ cancel, allowRunningProducers }) => {
      const unused = cancel === true && 'with --cancel'
      return {
        ...ignoredWhenCancelling(cancel),
        sourceFenced: cancel !== true && 'without --cancel',
        breakLock: unused,
        allowRunningProducers: unused,
        quietPeriod: unused || (allowRunningProducers === true && 'with --allow-running-producers'),
      }
    },
    examples: ['trimaran mirror back --source old:9092 -b new:9092 --topic orders'],
    load: async () => (await import('../commands/mirror/cutover.ts')).returnTopics,
  }),
  defineCommand('finish', {
    description: 'make promoted topics ordinary ones that cannot go back; needs no source',
    options: { ...topicOption, ...yesOption, ...clientOptions },
    examples: ['trimaran mirror finish -b new:9092'],
    load: async () => (await import('../commands/mirror/cutover.ts')).finishTopics,
  }),
  defineCommand('recover', {
    description: 'after quorum recover, confirm the state that the topics had',
    options: {
      '--state <state>': required<ConfirmedState>({
        help: 'the state before the quorum was lost',
        configure: option => option.choices(['mirroring', 'promoted', 'frozen', 'returned']),
      }),
      ...topicOption,
      '--source-fenced': 'with --state promoted: do not check the source, which is down or blocked',
      ...optionalSourceOptions,
    },
    ignoredOptions: ({ state }) => ({
      sourceFenced: state !== 'promoted' && `with --state ${state}`,
    }),
    examples: ['trimaran mirror recover --source old:9092 -b new:9092 --state promoted'],
    load: async () => (await import('../commands/mirror/cutover.ts')).recoverTopics,
  }),
  defineCommand('export-access', {
    description: "print the source's ACLs and quotas as a shell script, for review",
    options: {
      ...sourceOptions,
      ...principalMapOption,
      '--json': 'print JSON instead of a script',
    },
    examples: ['trimaran mirror export-access --source old:9092 --principal-map users.json'],
    load: async () => (await import('../commands/mirror/access.ts')).exportAccess,
  }),
])
