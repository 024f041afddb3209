import { CliError } from '@trimaran/common/tool'
import { dumpLogScript } from '@trimaran/dump'
import { flag, one } from '../options.ts'
import type { Script } from '../script.ts'

/** kafka-dump-log.sh prints the files of a log. It only reads them, so the node may run meanwhile. */
export const dumpLog: Script = {
  purpose: 'Prints the segments, indexes and snapshots of a log.',
  options: {
    files: one('The files, with commas between them.'),
    'print-data-log': flag('With the records.'),
    'deep-iteration': flag('Batch by batch and record by record.'),
    'verify-index-only': flag('Only whether the index fits its log.'),
    'index-sanity-check': flag('Only whether the index can be read.'),
    'skip-record-metadata': flag('Records without their offsets and times.'),
    'max-message-size': one('The largest batch that is believed.'),
    'max-bytes': one('How much of each file is read.'),
    'key-decoder-class': one('A decoder of Kafka for keys: string, integer or long.'),
    'value-decoder-class': one('A decoder of Kafka for values.'),
    'offsets-decoder': flag('For segments of __consumer_offsets.'),
    'transaction-log-decoder': flag('For segments of __transaction_state.'),
    'cluster-metadata-decoder': flag('For a metadata log.'),
    'share-group-state-decoder': flag('For segments of __share_group_state.'),
    'remote-log-metadata-decoder': flag('Not supported: nothing is stored remotely.'),
  },
  run: options => {
    if (options.has('remote-log-metadata-decoder'))
      throw new CliError(
        '--remote-log-metadata-decoder is not supported: nothing is stored remotely.',
      )
    const numbers = { maxMessageSize: 'max-message-size', maxBytes: 'max-bytes' } as const
    const limits = Object.entries(numbers).flatMap(([key, name]) => {
      const value = options.wholeNumber(name)
      return value === undefined ? [] : [[key, value] as const]
    })
    const [keyDecoderClass, valueDecoderClass] = [
      options.one('key-decoder-class'),
      options.one('value-decoder-class'),
    ]
    return dumpLogScript({
      files: options.need('files').split(','),
      printDataLog: options.has('print-data-log'),
      deepIteration: options.has('deep-iteration'),
      verifyIndexOnly: options.has('verify-index-only'),
      indexSanityCheck: options.has('index-sanity-check'),
      skipRecordMetadata: options.has('skip-record-metadata'),
      offsetsDecoder: options.has('offsets-decoder'),
      transactionLogDecoder: options.has('transaction-log-decoder'),
      clusterMetadataDecoder: options.has('cluster-metadata-decoder'),
      shareGroupStateDecoder: options.has('share-group-state-decoder'),
      ...Object.fromEntries(limits),
      ...(keyDecoderClass === undefined ? {} : { keyDecoderClass }),
      ...(valueDecoderClass === undefined ? {} : { valueDecoderClass }),
    })
  },
}
