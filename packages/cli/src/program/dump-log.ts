import { verb, wholeNumber } from './verb.ts'
import type { DumpLogOptions } from '@trimaran/dump/dump-run'

export const dumpLog = verb('dump-log', {
  description: "print a node's files, and report damage in them; the node may be running",
  arguments: [['<path...>', 'a segment or a file beside it, a partition, or a data directory']],
  options: {
    '--print-data': 'records with keys, values and headers',
    '--deep': 'records with their sizes',
    '--skip-record-metadata': 'records without offsets and timestamps',
    '--from-offset <offset>': wholeNumber('begin there', 0),
    '--max-batches <count>': wholeNumber('stop after so many', 1),
    '--verify-index-only': 'compare the indexes with their logs, and print what differs',
    '--index-sanity-check': 'the short check of indexes that brokers make at their start',
    '--metadata': "the log of the metadata quorum in a node's data directory",
    '--json': 'print one JSON object a line',
  },
  noEffect: ({ metadata, verifyIndexOnly, indexSanityCheck, printData, deep }) => {
    const withMetadata = metadata === true && 'with --metadata'
    const withIndexes = (verifyIndexOnly ?? indexSanityCheck) === true && 'in a check of indexes'
    const withoutRecords = (printData ?? deep) !== true && 'without --print-data or --deep'
    return {
      printData: withMetadata || withIndexes,
      deep: withMetadata || withIndexes,
      skipRecordMetadata: withMetadata || withIndexes || withoutRecords,
      maxBatches: metadata !== true && withIndexes,
      verifyIndexOnly: withMetadata || (indexSanityCheck === true && 'beside --index-sanity-check'),
      indexSanityCheck: withMetadata,
    }
  },
  examples: [
    'trimaran dump-log data/orders-0',
    'trimaran dump-log data/orders-0/00000000000000000000.log --print-data --from-offset 1000',
    'trimaran dump-log data',
    'trimaran dump-log data --metadata --json',
  ],
  load: async () => {
    const dump = await import('@trimaran/dump/dump-log')
    return (paths: string[], options: DumpLogOptions) => dump.dumpLog(paths, options)
  },
})
