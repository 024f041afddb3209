/** Compares two registries, and decides what to change in the destination. Only reads. */
import { isDeepStrictEqual } from 'node:util'
import { formatCount, formatNumber } from '@trimaran/common/tool'
import {
  planError,
  type PlanIssue,
  planNote,
  planWarning,
} from '@trimaran/metadata/migration/plan-issues'
import type { ExportedVersion, RegistryClient } from '@trimaran/registry/rest-client'
import { listNames, Rejection } from '../rejection.ts'
import type { SchemaCheck, SchemaCopyOptions, SchemaCopyResult, SchemaHooks } from '../schemas.ts'
import { findConflicts, withoutSubjects } from './conflicts.ts'
import {
  forEachSubject,
  type Inventory,
  readInventory,
  type RegistryConfig,
  versionName,
} from './inventory.ts'

export interface SchemaCopy extends SchemaHooks, Pick<SchemaCopyOptions, 'skipsConflicts'> {
  readonly from: RegistryClient
  readonly to: RegistryClient
  /** Only adds missing versions. `mirror back` must not delete or reconfigure anything. */
  readonly isAddOnly?: boolean
}

export interface SchemaPlan extends SchemaCheck, SchemaCopyResult {
  /** Referenced versions come first in `imports`, and last in `softDeletes`. */
  readonly imports: readonly ExportedVersion[]
  readonly softDeletes: readonly ExportedVersion[]
  readonly configs: readonly (readonly [subject: string | null, config: RegistryConfig])[]
  /** The destination's own mode of each subject. */
  readonly modes: ReadonlyMap<string | null, string | null>
}

const copiedSettings = new Set([
  'compatibilityLevel',
  'compatibilityPolicy',
  'normalize',
  'validateNewSchemas',
])

const conflictReason =
  'The subject, or one that it references, was recreated on the source, so its IDs differ. If no record needs its old schemas, delete it permanently on the target.'

export async function planSchemas(copy: SchemaCopy): Promise<SchemaPlan> {
  const { from, to, isAddOnly = false, onProgress } = copy
  const existing = await readInventory(to, onProgress)
  const inventory = await readInventory(from, onProgress)
  const scopes = [...inventory.configs.keys()]
  const qualified = scopes.flatMap(subject => /^:(\.[^:]+):/.exec(subject ?? '')?.[1] ?? [])
  const contexts = [...new Set([...(await from.contexts()), ...qualified])].filter(
    each => each !== '.',
  )
  if (contexts.length > 0)
    throw new Rejection(
      `The registry has the contexts ${listNames(contexts)}, whose schema IDs overlap. Trimaran has no contexts, so keep using that registry, and pass --skip-schemas.`,
    )
  const modes = new Map<string | null, string | null>()
  await forEachSubject(scopes, async scope => modes.set(scope, await to.setting('mode', scope)))
  const conflicts = await findConflicts(copy, inventory, existing)
  const copied = withoutSubjects(inventory, conflicts.subjects)
  const skips = copy.skipsConflicts === true && conflicts.isSkippable
  const skipped = skips
    ? Array.from(conflicts.subjects, name => ({ name, reason: conflictReason }))
    : []
  const issues = skips ? [] : conflicts.messages.map(planError)
  const { imports, softDeletes } = planVersions(copied, existing, isAddOnly, issues)
  // A registry that was rebuilt has the default settings, which must not replace the copied ones.
  const isEmptied = inventory.versions.size === 0 && existing.versions.size > 0
  const configs = isAddOnly || isEmptied ? [] : planConfigs(copied, existing, issues)
  const changed = [
    ...[...imports, ...softDeletes].map(each => each.subject),
    ...configs.map(([scope]) => scope),
  ]
  const readOnly = [...new Set([null, ...changed])].filter(scope =>
    modes.get(scope)?.startsWith('READONLY'),
  )
  if (changed.length > 0 && readOnly.length > 0)
    issues.push(
      planError(
        `The destination registry is read-only for ${listNames(readOnly.map(scopeName))}. Set the mode to READWRITE.`,
      ),
    )
  const importing = listNames(inImportMode(modes))
  if (isAddOnly && importing !== '')
    issues.push(
      planWarning(
        `These subjects stay in IMPORT mode on the source, and reject new schemas: ${importing}. If an interrupted mirror back has set that mode, set it to READWRITE.`,
      ),
    )
  const versions = formatCount(inventory.versions.size, 'version')
  const settings = formatCount(configs.length, 'compatibility setting')
  const summary = `Schemas: ${formatNumber(imports.length)} of ${versions} and ${settings} to copy.`
  const result = {
    subjectCount: scopes.length - 1,
    skipped,
    issues: [...issues, planNote(summary)],
  }
  return { imports, softDeletes, configs, modes, ...result }
}

export const inImportMode = (modes: SchemaPlan['modes']): string[] =>
  [...modes].flatMap(([subject, mode]) => (subject !== null && mode === 'IMPORT' ? subject : []))

const scopeName = (subject: string | null): string => subject ?? 'all subjects'

/** Returns the names of the versions and of all that they reference, dependencies first. */
function withReferences(
  versions: Inventory['versions'],
  roots: Iterable<ExportedVersion>,
): Set<string> {
  const visited = new Set<string>()
  const ordered = new Set<string>()
  const visit = (name: string): void => {
    if (visited.has(name)) return
    visited.add(name)
    for (const each of versions.get(name)?.content.references ?? []) visit(versionName(each))
    ordered.add(name)
  }
  for (const root of roots) visit(versionName(root))
  return ordered
}

function planVersions(
  { versions }: Inventory,
  existing: Inventory,
  isAddOnly: boolean,
  issues: PlanIssue[],
) {
  const merged = new Map([...existing.versions, ...versions])
  // A registry rejects the deletion of a version that a live one references.
  const needed = withReferences(
    merged,
    [...merged.values()].filter(each => !each.isDeleted),
  )
  const imports: ExportedVersion[] = []
  const softDeletes: ExportedVersion[] = []
  for (const name of withReferences(merged, versions.values())) {
    const version = merged.get(name)
    if (version === undefined) {
      issues.push(
        planError(
          `A schema references ${name}, which the registry does not list. Check that its user may read all subjects, and try again.`,
        ),
      )
      continue
    }
    const current = existing.versions.get(name)
    if (isAddOnly && current !== undefined) continue
    if (current === undefined || (current.isDeleted && !version.isDeleted)) imports.push(version)
    if (!version.isDeleted || current?.isDeleted === true) continue
    if (isAddOnly || needed.has(name))
      issues.push(planWarning(`The soft-deleted ${name} is copied as a live version.`))
    else softDeletes.push(version)
  }
  return { imports, softDeletes: softDeletes.toReversed() }
}

function planConfigs(
  inventory: Inventory,
  existing: Inventory,
  issues: PlanIssue[],
): SchemaPlan['configs'] {
  const own = ({ configs }: Inventory, scope: string | null): RegistryConfig =>
    Object.fromEntries(
      Object.entries(configs.get(scope) ?? {}).filter(
        ([key, value]) => copiedSettings.has(key) && value !== null,
      ),
    )
  // Some registries include the global settings in those of a subject, and others do not.
  const comparable = (side: Inventory, scope: string | null): RegistryConfig | null =>
    Object.keys(own(side, scope)).length === 0 ? null : { ...own(side, null), ...own(side, scope) }
  const dropped = [...inventory.configs].flatMap(([scope, config]) =>
    Object.keys(config ?? {})
      .filter(key => !copiedSettings.has(key) && Boolean(config?.[key]))
      .map(key => `${key} of ${scopeName(scope)}`),
  )
  if (dropped.length > 0)
    issues.push(planWarning(`Unsupported registry settings are not copied: ${listNames(dropped)}.`))
  return [...inventory.configs.keys()]
    .filter(scope => !isDeepStrictEqual(comparable(inventory, scope), comparable(existing, scope)))
    .map(scope => [scope, own(inventory, scope)])
}
