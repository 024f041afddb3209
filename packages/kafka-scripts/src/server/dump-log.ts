import { CliError } from '@trimaran/common/tool'
import { dumpLogScript } from '@trimaran/dump'
import { flag, single } from '../options.ts'
import type { Script } from '../script.ts'

/** kafka-dump-log.sh prints log files. It only reads, so it is safe on a running node. */
export const dumpLog: Script = {
  isOfflineTool: true,
  purpose: 'Prints the segments, indexes and snapshots of a log.',
  options: {
    files: single('A comma-separated list of files.'),
    'print-data-log': flag('Print the record contents.'),
    'deep-iteration': flag('Print the individual records of each batch.'),
    'verify-index-only': flag('Only verify that the index matches its log.'),
    'index-sanity-check': flag('Only run the index sanity check.'),
    'skip-record-metadata': flag('Omit record metadata such as offsets and timestamps.'),
    'max-message-size': single('The maximum batch size in bytes when verifying an index.'),
    'max-bytes': single('The maximum number of bytes to read from each file.'),
    'key-decoder-class': single("Kafka's string, integer or long decoder class, for keys."),
    'value-decoder-class': single("Kafka's string, integer or long decoder class, for values."),
    'offsets-decoder': flag('Decode segments of __consumer_offsets.'),
    'transaction-log-decoder': flag('Decode segments of __transaction_state.'),
    'cluster-metadata-decoder': flag('Decode a KRaft metadata log.'),
    'share-group-state-decoder': flag('Decode segments of __share_group_state.'),
    'remote-log-metadata-decoder': flag(
      'Not supported: Trimaran has no __remote_log_metadata topic.',
    ),
  },
  run: options => {
    if (options.has('remote-log-metadata-decoder'))
      throw new CliError(
        '--remote-log-metadata-decoder is not supported: Trimaran has no __remote_log_metadata topic.',
      )
    const numbers = { maxMessageSize: 'max-message-size', maxBytes: 'max-bytes' } as const
    const limits = Object.entries(numbers).flatMap(([key, name]) => {
      const value = options.wholeNumber(name)
      return value === undefined ? [] : [[key, value] as const]
    })
    const [keyDecoderClass, valueDecoderClass] = [
      options.value('key-decoder-class'),
      options.value('value-decoder-class'),
    ]
    return dumpLogScript({
      files: options.require('files').split(','),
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
