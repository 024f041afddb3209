import { setTimeout as sleep } from 'node:timers/promises'
import {
  ClusterClient,
  partitionName,
  type AssignedPartition,
  type ConsumedRecord,
} from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { decodeJavaString } from '@trimaran/protocol/java-string'
import { resolveScriptCluster, clusterOptions, waitForBroker } from '../cluster.ts'
import { flag, noEffect, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { groupSettings, parseGroupOptions, parseOffsetResetPolicy } from './consumer-settings.ts'
import { logOffsetReset } from './consumer-source.ts'
import { printEvent } from './events.ts'
import { pollWithRetry } from './poll-retry.ts'
import { isReadCommitted, collectProperties, warnUnsupported } from './settings.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { topicLookupByName } from './topic-lookup.ts'

const autoCommitMs = 5000
/** Options that are aliases for consumer properties. */
const settingOptions = {
  'reset-policy': 'auto.offset.reset',
  'group-protocol': 'group.protocol',
  'group-remote-assignor': 'group.remote.assignor',
  'session-timeout': 'session.timeout.ms',
  'assignment-strategy': 'partition.assignment.strategy',
}

/** kafka-verifiable-consumer.sh consumes in a group and prints every event as JSON. */
export const verifiableConsumer: Script = {
  purpose: 'Consumes a topic in a group and prints one line of JSON per event.',
  lastValueWins: true,
  options: {
    ...clusterOptions,
    topic: single('The topic to read.'),
    'group-id': single('The consumer group.'),
    'max-messages': single('Exit after this many records (default: run until interrupted).'),
    verbose: flag('Print every record.'),
    'enable-autocommit': flag('Commit every five seconds instead of after each fetch.'),
    'reset-policy': single('The offset reset policy: earliest (default), latest or none.'),
    'consumer.config': single('A properties file for the consumer.'),
    'group-instance-id': noEffect(single('Static membership is not supported.')),
    'group-protocol': single('classic (the default) or consumer.'),
    'group-remote-assignor': single('With --group-protocol consumer: uniform or range.'),
    'close-timeout': single(
      'How long to wait for the consumer to close, in milliseconds (default: 30000).',
    ),
    'session-timeout': single('The session timeout in milliseconds.'),
    'assignment-strategy': single("The class name of one of Kafka's built-in assignors."),
  },
  run: async (options, context) => {
    const topic = options.require('topic')
    const groupId = options.require('group-id')
    const closeTimeoutMs = options.wholeNumber('close-timeout') ?? 30_000
    const settings = collectProperties(options, {
      files: ['consumer.config', 'command-config'],
      lines: [],
    })
    for (const [option, name] of Object.entries(settingOptions)) {
      const value = options.value(option)
      if (value !== undefined) settings.set(name, value)
    }
    warnUnsupported(settings, groupSettings)
    const client = new ClusterClient(await resolveScriptCluster(options, context, settings))
    const stop = stopSignal()
    const printPartitions = (name: string) => (partitions: readonly AssignedPartition[]) =>
      printEvent(name, {
        partitions: partitions.map(each => ({ topic: each.topic, partition: each.partition })),
      })
    const subscription = new Subscription(client, {
      findTopics: topicLookupByName(client, [topic]),
      groupId,
      readCommitted: isReadCommitted(settings.get('isolation.level')),
      autoOffsetReset: parseOffsetResetPolicy(settings.get('auto.offset.reset') ?? 'earliest'),
      member: parseGroupOptions(settings),
      autoCommitMs: options.has('enable-autocommit') ? autoCommitMs : null,
      onOffsetReset: logOffsetReset,
      onAssigned: printPartitions('partitions_assigned'),
      onRevoked: printPartitions('partitions_revoked'),
    })
    try {
      printEvent('startup_complete')
      await stop.race(waitForBroker(client, Infinity))
      await consume(subscription, options, stop)
    } finally {
      await Promise.race([subscription.close(), sleep(closeTimeoutMs, null, { ref: false })])
      await client.close()
    }
    printEvent('shutdown_complete')
    return stop.exitCode
  },
}

async function consume(
  subscription: Subscription,
  options: ScriptOptions,
  stop: StopSignal,
): Promise<void> {
  const limit = options.limit('max-messages')
  for (let consumed = 0; consumed < limit && !stop.isStopped;) {
    const polled = await pollWithRetry(() => subscription.poll(), stop)
    if (polled === 'stopped') return
    if (polled.length === 0) continue
    const records = polled.slice(0, limit - consumed)
    consumed += records.length
    if (options.has('verbose')) records.forEach(printRecord)
    printEvent('records_consumed', { count: records.length, partitions: summarizeRecords(records) })
    for (const record of records) subscription.markProcessed(record)
    if (options.has('enable-autocommit')) continue
    const offsets = await subscription.commit()
    printEvent('offsets_committed', { offsets, success: true })
  }
}

const decodeText = (bytes: Uint8Array | null): string | null =>
  bytes === null ? null : decodeJavaString(bytes)

function printRecord({ key, value, topic, partition, offset }: ConsumedRecord): void {
  const texts = { key: decodeText(key), value: decodeText(value) }
  printEvent('record_data', { ...texts, topic, partition, offset })
}

const summarizeRecords = (records: readonly ConsumedRecord[]): object[] =>
  [...Map.groupBy(records, ({ topic, partition }) => partitionName(topic, partition)).values()].map(
    group => {
      const [first, last] = [group[0] as ConsumedRecord, group.at(-1) as ConsumedRecord]
      return {
        topic: first.topic,
        partition: first.partition,
        count: group.length,
        minOffset: first.offset,
        maxOffset: last.offset,
      }
    },
  )
