/** Resolves the `--formatter` class name of the console consumers. */
import { UsageError } from '@trimaran/common/tool'
import { decodeJavaString } from '@trimaran/protocol/java-string'
import { logLine } from './log.ts'
import { messageFormatter, timestampText, type Formatter } from './message-formatter.ts'

type Settings = ReadonlyMap<string, string>

const noOutput = new Uint8Array()

function loggingFormatter(settings: Settings): Formatter {
  const format = messageFormatter(settings)
  return record => {
    const { key, value } = record
    const timestamp = record.timestampMs < 0 ? '' : `${timestampText(record)}, `
    const keyText = key === null ? 'null ' : `${decodeJavaString(key)}, `
    const valueText = value === null ? 'null' : decodeJavaString(value)
    logLine('INFO', `${timestamp}key:${keyText}value:${valueText} (LoggingMessageFormatter)`)
    return format(record)
  }
}

/**
 * Kafka's formatters by class name. The package is left out, since it changed from release to
 * release.
 */
const formatters: Readonly<Record<string, (settings: Settings) => Promise<Formatter>>> = {
  DefaultMessageFormatter: async settings => messageFormatter(settings),
  LoggingMessageFormatter: async settings => loggingFormatter(settings),
  NoOpMessageFormatter: async () => () => noOutput,
  OffsetsMessageFormatter: async () => (await loadInternalFormatters()).jsonFormatter('offsets'),
  GroupMetadataMessageFormatter: async () =>
    (await loadInternalFormatters()).jsonFormatter('groups'),
  TransactionLogMessageFormatter: async () =>
    (await loadInternalFormatters()).jsonFormatter('transactions'),
  GroupMetadataManager$OffsetsMessageFormatter: async () =>
    (await loadInternalFormatters()).textFormatter('offsets'),
  GroupMetadataManager$GroupMetadataMessageFormatter: async () =>
    (await loadInternalFormatters()).textFormatter('groups'),
  TransactionLog$TransactionLogMessageFormatter: async () =>
    (await loadInternalFormatters()).jsonFormatter('transactions'),
}

const loadInternalFormatters = (): Promise<typeof import('./internal-formatters.ts')> =>
  import('./internal-formatters.ts')

/** @throws UsageError for a class that is not one of Kafka's */
export async function formatterFor(className: string, settings: Settings): Promise<Formatter> {
  // Tutorials escape the dollar sign with a backslash, even inside quotes, where the shell keeps
  // it.
  const name = className.replaceAll('\\', '').split('.').at(-1) ?? ''
  const create = Object.hasOwn(formatters, name) ? formatters[name] : undefined
  if (create !== undefined) return create(settings)
  throw new UsageError(
    `Unknown formatter ${className}; Java classes cannot be loaded. Supported formatters: ${Object.keys(formatters).join(', ')}.`,
  )
}
