import { earliest, latest, listOffsets, PartitionReader } from '@trimaran/client'
import { UsageError } from '@trimaran/common/tool'
import { clusterOptions, withCluster } from '../cluster.ts'
import { flag, repeatable, noEffect, single } from '../options.ts'
import type { Script } from '../script.ts'
import { logOffsetReset } from './consumer-source.ts'
import { formatterFor } from './formatters.ts'
import { collectProperties } from './settings.ts'
import { stopSignal } from '@trimaran/terminal/stop-signal'

/** kafka-simple-consumer-shell.sh reads one partition from any offset. Kafka had it until 1.x. */
export const simpleConsumerShell: Script = {
  purpose: 'Reads one partition of a topic and prints its records.',
  options: {
    ...clusterOptions,
    topic: single('The topic to read.'),
    partition: single('The partition (default: 0).'),
    offset: single('Where to start: an offset, -2 for earliest (default) or -1 for latest.'),
    'max-messages': single('Exit after this many records.'),
    'no-wait-at-logend': flag('Exit at the end of the log.'),
    'print-offsets': flag('Print the next offset before each record.'),
    formatter: single("The class name of one of Kafka's built-in formatters."),
    property: repeatable('A formatter property.'),
    'skip-message-on-error': noEffect(flag('Every record can be printed.')),
    replica: noEffect(single('Records are always fetched from the leader.')),
    clientId: noEffect(single('The client id is fixed.')),
    fetchsize: noEffect(single('It applies only to the Java client.')),
    'max-wait-ms': noEffect(single('It applies only to the Java client.')),
  },
  run: async (options, context) => {
    const topic = options.require('topic')
    const partition = options.wholeNumber('partition') ?? 0
    const format = await formatterFor(
      options.value('formatter') ?? 'DefaultMessageFormatter',
      collectProperties(options, { files: [], lines: ['property'] }),
    )
    let remainingRecords = options.limit('max-messages')
    return withCluster(options, context, async client => {
      const start = options.wholeNumber('offset') ?? earliest
      if (start < earliest) throw new UsageError(`${start} is not an offset.`)
      const nextOffset =
        start >= 0
          ? start
          : ((await listOffsets(client, topic, [partition], start)).get(partition) ?? 0)
      const to = start === latest ? latest : earliest
      const reader = new PartitionReader(client, {
        readCommitted: false,
        // Reset an out-of-range offset, as `auto.offset.reset` does.
        whenGone: { to, tell: logOffsetReset },
      })
      reader.assign([{ topic, partition, nextOffset, highWatermark: -1 }])
      const stop = stopSignal()
      while (remainingRecords > 0) {
        const polled = await stop.race(reader.poll())
        if (polled === 'stopped') break
        const records = polled.slice(0, remainingRecords)
        remainingRecords -= records.length
        for (const record of records) {
          if (options.has('print-offsets'))
            process.stdout.write(`next offset = ${record.offset + 1}\n`)
          process.stdout.write(format(record))
        }
        if (options.has('no-wait-at-logend') && reader.isAtEnd) break
      }
      return stop.exitCode
    })
  },
}
