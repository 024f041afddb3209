/**
 * Applies a schema plan. Only the subjects that receive versions are put in IMPORT mode, never the
 * registry. The mode itself then marks unfinished work, so any later pass can restore it. On
 * the way back, the source's owner may have set the mode, so a pass ends only what it began.
 */
import { nullIfNotFound, type RegistryClient } from '@trimaran/registry/rest-client'
import { rejectIfBlocked } from '../rejection.ts'
import { forEachSubject, registryErrorCode } from './inventory.ts'
import { inImportMode, planSchemas, type SchemaCopy, type SchemaPlan } from './schema-plan.ts'

/** A concurrent pass has ended IMPORT mode, or has not yet deleted a referring version. */
const concurrentErrorCodes = new Set<unknown>([42_205, 42_206])
const attemptsMax = 3

/**
 * Runs one pass, and returns the plan that it applied.
 * @throws Rejection before any change, if the registries conflict in a way that is not skipped
 */
export async function copySchemas(copy: SchemaCopy): Promise<SchemaPlan> {
  for (let attempt = 1; ; attempt++) {
    const plan = await planSchemas(copy)
    rejectIfBlocked(plan.issues)
    try {
      const rejected = await applyPlan(copy, plan)
      const skipped = Array.from(rejected, ([name, reason]) => ({ name, reason }))
      return { ...plan, skipped: [...plan.skipped, ...skipped] }
    } catch (error) {
      if (attempt === attemptsMax || !concurrentErrorCodes.has(registryErrorCode(error)))
        throw error
    }
  }
}

/** Runs a change of one subject, or of the whole registry. */
type ChangeSubject = (subject: string | null, change: () => Promise<unknown>) => Promise<void>

/** The registry has rejected the schema or the setting itself, so other subjects can succeed. */
function isOwnFault(error: unknown): error is Error {
  const code = registryErrorCode(error)
  return /^4(?:04|09|22)/.test(String(code)) && !concurrentErrorCodes.has(code)
}

/** With `skipsConflicts`, returns why the destination has rejected each subject that it skipped. */
async function applyPlan(copy: SchemaCopy, plan: SchemaPlan): Promise<Map<string, string>> {
  const rejected = new Map<string, string>()
  const changeSubject: ChangeSubject = async (subject, change) => {
    if (subject !== null && rejected.has(subject)) return
    await change().catch((error: unknown) => {
      if (subject === null || copy.skipsConflicts !== true || !isOwnFault(error)) throw error
      rejected.set(subject, `The target's registry rejects it: ${error.message}.`)
    })
  }
  const { to, isAddOnly, beforeWrite, afterWrites } = copy
  const importing = new Set(isAddOnly === true ? [] : inImportMode(plan.modes))
  if (importing.size > 0) await beforeWrite?.()
  try {
    await importVersions(copy, plan, importing, changeSubject)
    for (const { subject, version } of plan.softDeletes) {
      await beforeWrite?.()
      await changeSubject(subject, () => to.delete(subject, { version }).catch(nullIfNotFound))
    }
    for (const [subject, config] of plan.configs) {
      // An update is merged with the stored settings, so it cannot remove one.
      const current = await to.config(subject)
      await beforeWrite?.()
      if (Object.keys(current ?? {}).some(key => !(key in config)))
        await to.deleteSetting('compatibility', subject)
      if (Object.keys(config).length > 0)
        await changeSubject(subject, () => to.setConfig(subject, config))
    }
  } finally {
    if (importing.size === 0) await afterWrites?.()
  }
  return rejected
}

/** `importing` has the subjects whose IMPORT mode this pass has yet to end. */
async function importVersions(
  { to, onProgress, beforeWrite }: SchemaCopy,
  { imports, modes }: SchemaPlan,
  importing: Set<string>,
  changeSubject: ChangeSubject,
): Promise<void> {
  try {
    for (const [index, version] of imports.entries()) {
      const { subject } = version
      onProgress(`Copied ${index} of ${imports.length} schema versions.`)
      if (!importing.has(subject) && modes.get(subject) !== 'IMPORT') {
        await beforeWrite?.(subject)
        importing.add(subject)
        // Without `force`, Confluent's registry permanently deletes soft-deleted versions.
        await to.setSetting('mode', subject, 'IMPORT', { force: true })
      }
      await beforeWrite?.()
      await changeSubject(subject, () => to.importVersion(version))
    }
  } finally {
    for (const subject of importing) {
      await (modes.get(subject) === 'READWRITE'
        ? to.setSetting('mode', subject, 'READWRITE', { force: false })
        : to.deleteSetting('mode', subject))
      importing.delete(subject)
    }
  }
}

/**
 * Ends the IMPORT modes of an interrupted pass without its source. A registry does not list a
 * subject before its first version, so the caller must name those in `unlisted`.
 */
export async function endImports(registry: RegistryClient, unlisted: readonly string[]) {
  const subjects = new Set([...(await registry.subjects({ deleted: true })), ...unlisted])
  await forEachSubject([...subjects], async subject => {
    if ((await registry.setting('mode', subject)) === 'IMPORT')
      await registry.deleteSetting('mode', subject)
  })
}
