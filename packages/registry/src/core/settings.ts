/** Compatibility settings and modes, which a subject inherits from the registry. */
import type { JsonObject } from './content.ts'
import { RegistryError, subjectNotFound } from './errors.ts'
import { settingCountMax } from './limits.ts'
import type { Validation } from './parser.ts'
import { type WritePlan, type Scope, scopeKey, scopeRecord } from './records.ts'
import type { RegistryState } from './state.ts'

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const
export const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const

type Config = JsonObject & { readonly compatibilityLevel: (typeof compatibilityLevels)[number] }

export function effectiveConfig(state: RegistryState, scope: Scope): Config {
  const config = { ...state.configs.get(null), ...state.configs.get(scope) }
  const level = compatibilityLevels.find(each => each === config['compatibilityLevel'])
  return { ...config, compatibilityLevel: level ?? 'BACKWARD' }
}

export const effectiveValidation = (state: RegistryState, subject: string): Validation =>
  effectiveConfig(state, subject)['validateNewSchemas'] === false ? 'lenient' : 'strict'

export function effectiveMode(state: RegistryState, scope: Scope): string {
  const global = state.modes.get(null) ?? 'READWRITE'
  return global === 'READONLY_OVERRIDE' ? global : (state.modes.get(scope) ?? global)
}

const describeScope = (scope: Scope): string =>
  scope === null ? 'The registry' : `Subject '${scope}'`

export function requireWritable(state: RegistryState, scope: Scope): void {
  const mode = effectiveMode(state, scope)
  if (mode === 'READWRITE' || mode === 'IMPORT') return
  const owner = state.modes.get(scope) === mode ? 'its' : 'the global'
  throw new RegistryError(
    'notPermitted',
    `${describeScope(scope)} is in read-only mode (${mode}). Set ${owner} mode to READWRITE first.`,
  )
}

function requireCapacity(settings: ReadonlyMap<Scope, unknown>, scope: Scope): void {
  if (scope === null || settings.has(scope) || settings.size < settingCountMax) return
  throw new RegistryError(
    'tooLarge',
    `At most ${settingCountMax} subjects can override this setting. Delete unused overrides, or set it globally.`,
  )
}

export function updateConfig(
  state: RegistryState,
  scope: Scope,
  changes: JsonObject,
): WritePlan<JsonObject> {
  requireWritable(state, scope)
  requireCapacity(state.configs, scope)
  const { compatibilityLevel: compatibility, ...others } = changes
  const record = scopeRecord('CONFIG', scope, { ...state.configs.get(scope), ...changes })
  return { records: [record], result: { compatibility, ...others } }
}

export function deleteConfig(state: RegistryState, scope: Scope): WritePlan<JsonObject> {
  if (scope !== null && !state.configs.has(scope)) throw subjectNotFound(scope)
  requireWritable(state, scope)
  return {
    records: state.tombstones(scopeKey('CONFIG', scope)),
    result: effectiveConfig(state, scope),
  }
}

export function updateMode(
  state: RegistryState,
  scope: Scope,
  mode: string,
  isForced: boolean,
): WritePlan<JsonObject> {
  requireCapacity(state.modes, scope)
  if (mode === 'IMPORT' && !isForced && effectiveMode(state, scope) !== mode) {
    const subjects = scope === null ? state.subjects() : [scope]
    if (subjects.some(subject => state.versions(subject).length > 0))
      throw new RegistryError(
        'notPermitted',
        `${describeScope(scope)} already has schemas, which imported ones could conflict with. Add ?force=true to import anyway.`,
      )
  }
  return { records: [scopeRecord('MODE', scope, { mode })], result: { mode } }
}

export function deleteMode(state: RegistryState, scope: Scope): WritePlan<JsonObject> {
  if (scope !== null && !state.modes.has(scope)) throw subjectNotFound(scope)
  const mode = state.modes.get(scope) ?? 'READWRITE'
  return { records: state.tombstones(scopeKey('MODE', scope)), result: { mode } }
}
