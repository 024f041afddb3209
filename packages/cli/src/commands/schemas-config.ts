import { UsageError } from '@trimaran/common/tool'
import type { RegistryClient, Setting } from '@trimaran/registry/rest-client'
import { printJson, printLine, table } from '@trimaran/terminal/output'
import type { RegistryOptions } from '../program/options.ts'
import { compatibilityLevels, registryModes } from '../program/schemas.ts'
import { hasStatus, withRegistry } from '../schemas/registry-connection.ts'

interface ConfigOptions extends RegistryOptions {
  readonly level?: string
  readonly mode?: string
  readonly force?: boolean
  readonly reset?: boolean
  readonly json?: boolean
}

interface EffectiveValue {
  readonly value: string | null
  readonly source: 'subject' | 'global'
}

export async function config(name: string | undefined, options: ConfigOptions): Promise<void> {
  const subject = name ?? null
  const level = parseChoice('--level', options.level, compatibilityLevels)
  const mode = parseChoice('--mode', options.mode, registryModes)
  if (options.reset === true && (subject === null || (level ?? mode) !== null))
    throw new UsageError(
      '--reset requires a subject, and cannot be combined with --level or --mode.',
    )
  await withRegistry(options, async registry => {
    // The compatibility level cannot change while the mode is READONLY, so leave that mode before
    // setting the level, and enter it afterwards.
    if (options.reset === true && subject !== null) {
      await registry.deleteSetting('mode', subject).catch(nullIfUnsupported)
      await registry.deleteSetting('compatibility', subject)
    }
    if (mode !== null && mode !== 'READONLY')
      await registry.setSetting('mode', subject, mode, options)
    if (level !== null) await registry.setSetting('compatibility', subject, level)
    if (mode === 'READONLY') await registry.setSetting('mode', subject, mode)
    const settings = {
      level: await effectiveValue(registry, 'compatibility', subject),
      mode: await effectiveValue(registry, 'mode', subject).catch(nullIfUnsupported),
    }
    if (options.json === true) return printJson({ subject, ...settings })
    const rows = Object.entries(settings).map(([key, each]) => [
      key,
      each?.value ?? '-',
      each?.source ?? 'unsupported',
    ])
    printLine(table(['SETTING', 'VALUE', 'SOURCE'], rows))
  })
}

function parseChoice(
  flag: string,
  text: string | undefined,
  choices: readonly string[],
): string | null {
  if (text === undefined) return null
  if (choices.includes(text.toUpperCase())) return text.toUpperCase()
  throw new UsageError(`${flag} must be one of ${choices.join(', ')}, not "${text}".`)
}

async function effectiveValue(
  registry: RegistryClient,
  setting: Setting,
  subject: string | null,
): Promise<EffectiveValue> {
  const value = subject === null ? null : await registry.setting(setting, subject)
  if (value !== null) return { value, source: 'subject' }
  return { value: await registry.setting(setting, null), source: 'global' }
}

/** Some Confluent-compatible registries do not implement the `/mode` endpoints. */
function nullIfUnsupported(error: unknown): null {
  if (hasStatus(error, 404) || hasStatus(error, 405)) return null
  throw error
}
