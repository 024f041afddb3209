import { defineCommand, wholeNumber } from './define-command.ts'
import type { DumpLogOptions } from '@trimaran/dump/dump-run'

export const dumpLog = defineCommand('dump-log', {
  description: "print a node's log files and report corruption; the node may be running",
  summary: "print a node's log files and report corruption",
  arguments: [
    ['<path...>', 'a segment, index or snapshot file, a partition directory, or a data directory'],
  ],
  options: {
    '--print-data': 'print records with their keys, values and headers',
    '--deep': 'print records with their sizes',
    '--skip-record-metadata': 'omit the offsets and timestamps of records',
    '--from-offset <offset>': wholeNumber('start at this offset', 0),
    '--max-batches <count>': wholeNumber('stop after this many batches', 1),
    '--verify-index-only': 'verify the indexes against their logs and print mismatches',
    '--index-sanity-check': 'run the quick index check that brokers perform at startup',
    '--metadata': "print the metadata log in a node's data directory",
    '--json': 'print one JSON object per line',
  },
  ignoredOptions: ({ metadata, verifyIndexOnly, indexSanityCheck, printData, deep }) => {
    const withMetadata = metadata === true && 'with --metadata'
    const withIndexes = (verifyIndexOnly ?? indexSanityCheck) === true && 'in an index check'
    const withoutRecords = (printData ?? deep) !== true && 'without --print-data or --deep'
    return {
      printData: withMetadata || withIndexes,
      deep: withMetadata || withIndexes,
      skipRecordMetadata: withMetadata || withIndexes || withoutRecords,
      maxBatches: metadata !== true && withIndexes,
      verifyIndexOnly: withMetadata || (indexSanityCheck === true && 'with --index-sanity-check'),
      indexSanityCheck: withMetadata,
    }
  },
  examples: [
    'trimaran dump-log data/orders-0',
    'trimaran dump-log data/orders-0/00000000000000000000.log --print-data --from-offset 1000',
    'trimaran dump-log data',
    'trimaran dump-log data --metadata --json',
  ],
  isOfflineTool: true,
  load: async () => {
    const dump = await import('@trimaran/dump/dump-log')
    return (paths: string[], options: DumpLogOptions) => dump.dumpLog(paths, options)
  },
})
