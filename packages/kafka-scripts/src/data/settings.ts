/** Reads the client, formatter and reader properties of the producer and consumer scripts. */
import { UsageError } from '@trimaran/common/tool'
import { isConnectionProperty, formatPropertyKeys } from '@trimaran/terminal/client-properties'
import { readCommandConfig } from '../cluster.ts'
import type { ScriptOptions } from '../options.ts'
import { logLine } from './log.ts'

/** Parses `name=value` verbatim: whitespace and further equals signs are part of the value. */
function parseProperty(text: string): readonly [name: string, value: string] {
  const index = text.indexOf('=')
  if (index === 0) throw new UsageError(`"${text}" is not a property; expected name=value.`)
  return index < 0 ? [text, ''] : [text.slice(0, index), text.slice(index + 1)]
}

/**
 * Collects properties from files and from the command line, which wins. Each Kafka release names
 * the options differently.
 */
export function collectProperties(
  options: ScriptOptions,
  names: { readonly files: readonly string[]; readonly lines: readonly string[] },
): Map<string, string> {
  const fromFiles = names.files.flatMap(name => [...readCommandConfig(options.value(name))])
  const fromCommandLine = names.lines.flatMap(name => options.all(name).map(parseProperty))
  return new Map([...fromFiles, ...fromCommandLine])
}

/** Warns about unsupported properties. Most of them apply only to the Java client. */
export function warnUnsupported(
  settings: ReadonlyMap<string, string>,
  supported: readonly string[],
): void {
  const others = [...settings.keys()].filter(
    name => !supported.includes(name) && !isConnectionProperty(name),
  )
  if (others.length > 0)
    logLine('WARN', `Ignoring unsupported properties: ${formatPropertyKeys(others)}.`)
}

/** Reads a boolean formatter or reader property. As in Kafka, anything but "true" is false. */
export function lenientBooleanSetting(
  settings: ReadonlyMap<string, string>,
  name: string,
  defaultValue = false,
): boolean {
  const word = settings.get(name)?.trim().toLowerCase() ?? String(defaultValue)
  if (word !== 'true' && word !== 'false')
    logLine('WARN', `${name} should be true or false; treating "${word}" as false.`)
  return word === 'true'
}

/** @throws UsageError if the property is set to anything but true or false */
export function booleanSetting(
  settings: ReadonlyMap<string, string>,
  name: string,
): boolean | undefined {
  const word = settings.get(name)?.trim().toLowerCase()
  if (word === undefined) return undefined
  if (word === 'true' || word === 'false') return word === 'true'
  throw new UsageError(`${name} must be true or false, not "${word}".`)
}

/** @throws UsageError if the property is set to anything but a non-negative integer */
export function integerSetting(
  settings: ReadonlyMap<string, string>,
  name: string,
): number | undefined {
  const text = settings.get(name)
  if (text === undefined) return undefined
  if (/^\d{1,15}$/.test(text.trim())) return Number(text)
  throw new UsageError(`${name} must be a whole number, not "${text}".`)
}

/**
 * @throws UsageError for an unknown isolation level, so that a typo cannot expose aborted records
 */
export function isReadCommitted(level = 'read_uncommitted'): boolean {
  const name = level.trim().toLowerCase()
  if (name === 'read_committed' || name === 'read_uncommitted') return name === 'read_committed'
  throw new UsageError(
    `isolation.level must be read_committed or read_uncommitted, not "${level}".`,
  )
}
