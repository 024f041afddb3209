/**
 * Applies a schema plan. Only the subjects that receive versions are put in IMPORT mode, never the
 * registry. The mode itself then marks unfinished work, so any later pass can restore it. On
 * the way back, the source's owner may have set the mode, so a pass ends only what it began.
 */
import { rejectIfBlocked } from '../rejection.ts'
import { nullIfDeleted, registryErrorCode } from './inventory.ts'
import { inImportMode, planSchemas, type SchemaCopy, type SchemaPlan } from './schema-plan.ts'

/** A concurrent pass has ended IMPORT mode, or has not yet deleted a referring version. */
const concurrentErrorCodes = new Set<unknown>([42_205, 42_206])
const attemptsMax = 3

/**
 * Runs one pass, and returns the plan that it applied.
 * @throws Rejection before any change, if the registries conflict
 */
export async function copySchemas(copy: SchemaCopy): Promise<SchemaPlan> {
  for (let attempt = 1; ; attempt++) {
    const plan = await planSchemas(copy)
    rejectIfBlocked(plan.issues)
    await copy.beforeWrites?.()
    try {
      await applyPlan(copy, plan)
      return plan
    } catch (error) {
      if (attempt === attemptsMax || !concurrentErrorCodes.has(registryErrorCode(error)))
        throw error
    }
  }
}

async function applyPlan(
  { to, isAddOnly, onProgress }: SchemaCopy,
  plan: SchemaPlan,
): Promise<void> {
  const { imports, softDeletes, configs, modes } = plan
  const importing = new Set(isAddOnly === true ? [] : inImportMode(modes))
  try {
    for (const [index, version] of imports.entries()) {
      onProgress(`Copied ${index} of ${imports.length} schema versions.`)
      if (!importing.has(version.subject) && modes.get(version.subject) !== 'IMPORT') {
        importing.add(version.subject)
        // Without `force`, Confluent's registry permanently deletes soft-deleted versions.
        await to.setSetting('mode', version.subject, 'IMPORT', { force: true })
      }
      await to.importVersion(version)
    }
  } finally {
    for (const subject of importing)
      await (modes.get(subject) === 'READWRITE'
        ? to.setSetting('mode', subject, 'READWRITE', { force: false })
        : to.deleteSetting('mode', subject))
  }
  for (const { subject, version } of softDeletes)
    await to.delete(subject, { version }).catch(nullIfDeleted)
  for (const [subject, config] of configs) {
    // An update is merged with the stored settings, so it cannot remove one.
    const current = await to.config(subject)
    if (Object.keys(current ?? {}).some(key => !(key in config)))
      await to.deleteSetting('compatibility', subject)
    if (Object.keys(config).length > 0) await to.setConfig(subject, config)
  }
}
