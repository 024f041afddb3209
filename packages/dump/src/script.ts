import { basename } from 'node:path'
import type { Writable } from 'node:stream'
import { CliError, exitCodes, type ExitCode } from '@trimaran/common/tool'
import { classDecoder, type RecordDecoder } from './record-decoders.ts'
import {
  dumpIndexAsKafka,
  dumpTimeIndexAsKafka,
  type IndexScriptOptions,
} from './script-indexes.ts'
import { dumpLogAsKafka, type LogScriptOptions } from './script-log.ts'
import { DumpLogErrors } from './script-report.ts'
import { dumpAbortedAsKafka, dumpProducersAsKafka } from './script-state-files.ts'
import { OutputClosedError, TextOutput } from './text-output.ts'

/** The parsed options of `kafka-dump-log.sh`, named in camel case. */
export interface DumpLogScriptOptions {
  /** The paths of `--files a,b`, split at the commas. */
  readonly files: readonly string[]
  readonly printDataLog?: boolean
  readonly deepIteration?: boolean
  readonly verifyIndexOnly?: boolean
  readonly indexSanityCheck?: boolean
  readonly skipRecordMetadata?: boolean
  /** The default is 5 MiB, as in Apache's tool. */
  readonly maxMessageSize?: number
  /** By default, files are read to their ends. */
  readonly maxBytes?: number
  /**
   * A Java class name. The string, integer and long decoders of `org.apache.kafka.tools.api` are
   * supported.
   */
  readonly keyDecoderClass?: string
  readonly valueDecoderClass?: string
  readonly offsetsDecoder?: boolean
  readonly transactionLogDecoder?: boolean
  readonly clusterMetadataDecoder?: boolean
  readonly shareGroupStateDecoder?: boolean
}

export interface ScriptStreams {
  readonly stdout: Writable
  readonly stderr: Writable
}

const maxMessageSizeDefault = 5 * 1024 * 1024
/** The default `--max-bytes` of Kafka's tool, which treats it as unlimited. */
const noLimit = 2 ** 31 - 1

/**
 * Prints the same output as `kafka-dump-log` 4.4.0 and returns the exit code. Differences:
 *
 * - A one-line error replaces each Java stack trace.
 * - No file is modified, whereas Kafka's tool trims the indexes that it reads.
 * - Pre-0.11 message formats and `--remote-log-metadata-decoder` are not supported.
 */
export async function dumpLogScript(
  options: DumpLogScriptOptions,
  { stdout, stderr }: ScriptStreams = process,
): Promise<ExitCode> {
  const output = new TextOutput(stdout)
  const errors = new TextOutput(stderr)
  try {
    const report = new DumpLogErrors()
    const log = await logOptions(options)
    try {
      for (const path of options.files) {
        output.line(`Dumping ${path}`)
        await dumpFile(path, { log, index: indexOptions(options) }, { output, errors, report })
      }
    } finally {
      await output.flush()
    }
    await report.print(errors)
    return exitCodes.done
  } catch (error) {
    if (error instanceof OutputClosedError) return exitCodes.done
    if (!(error instanceof CliError)) throw error
    errors.line(error.message)
    return error.exitCode
  } finally {
    await errors.flush()
  }
}

interface FileOptions {
  readonly log: LogScriptOptions
  readonly index: IndexScriptOptions
}

interface Outputs {
  readonly output: TextOutput
  readonly errors: TextOutput
  readonly report: DumpLogErrors
}

async function dumpFile(
  path: string,
  options: FileOptions,
  { output, errors, report }: Outputs,
): Promise<void> {
  const name = basename(path)
  switch (name.slice(name.lastIndexOf('.'))) {
    case '.log':
    case '.checkpoint':
      return report.gaps(path, await dumpLogAsKafka(path, options.log, output))
    case '.index':
      return dumpIndexAsKafka(path, options.index, output, report)
    case '.timeindex':
      return dumpTimeIndexAsKafka(path, options.index, output, report)
    case '.txnindex':
      return dumpAbortedAsKafka(path, output)
    case '.snapshot':
      return dumpProducersAsKafka(path, output, errors)
    default:
      errors.line(`Ignoring unknown file ${path}`)
  }
}

const indexOptions = (options: DumpLogScriptOptions): IndexScriptOptions => ({
  sanityOnly: options.indexSanityCheck === true,
  verifyOnly: options.verifyIndexOnly === true,
  maxMessageSize: options.maxMessageSize ?? maxMessageSizeDefault,
})

async function logOptions(options: DumpLogScriptOptions): Promise<LogScriptOptions> {
  const { keyDecoderClass, valueDecoderClass, maxBytes = noLimit } = options
  const topicDecoder = await loadTopicDecoder(options)
  const printsContents =
    options.printDataLog === true ||
    topicDecoder !== null ||
    keyDecoderClass !== undefined ||
    valueDecoderClass !== undefined
  return {
    isDeep: options.deepIteration === true || printsContents,
    printsContents,
    skipsMetadata: options.skipRecordMetadata === true,
    maxBytes: maxBytes === noLimit ? Infinity : maxBytes,
    decoder: topicDecoder ?? classDecoder(keyDecoderClass, valueDecoderClass),
  }
}

/** The precedence of the decoders matches Kafka's tool. Their schemas are loaded lazily. */
async function loadTopicDecoder(options: DumpLogScriptOptions): Promise<RecordDecoder | null> {
  const { offsetsDecoder, transactionLogDecoder, clusterMetadataDecoder, shareGroupStateDecoder } =
    options
  const hasTopicDecoder =
    offsetsDecoder || transactionLogDecoder || clusterMetadataDecoder || shareGroupStateDecoder
  if (!hasTopicDecoder) return null
  const decoders = await import('./topic-decoders.ts')
  if (offsetsDecoder) return decoders.offsetsDecoder
  if (transactionLogDecoder) return decoders.transactionLogDecoder
  return clusterMetadataDecoder ? decoders.clusterMetadataDecoder : decoders.shareGroupStateDecoder
}
