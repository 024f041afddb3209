/** Reads the contents of a registry through the routes that all registries have. */
import { splitIntoChunks } from '@trimaran/admin/request-round'

interface VersionName {
  readonly subject: string
  readonly version: number
}

export interface SchemaVersion extends VersionName {
  readonly id: number
  /** The body of a registration, including any metadata and rules. */
  readonly content: { readonly references: readonly VersionName[] }
}

export type RegistryConfig = Readonly<Record<string, unknown>>

/** The part of `RegistryClient` that the mirror uses. A null subject means the whole registry. */
export interface Registry {
  contexts(): Promise<string[]>
  subjects(options: { deleted: boolean }): Promise<string[]>
  versions(subject: string, options: { deleted: boolean }): Promise<number[]>
  exportVersion(subject: string, version: number): Promise<SchemaVersion>
  importVersion(version: SchemaVersion): Promise<void>
  lookUp(
    subject: string,
    content: object,
    options: { deleted: boolean },
  ): Promise<{ id: number | null } | null>
  delete(subject: string, options: { version: number }): Promise<unknown>
  config(subject: string | null): Promise<RegistryConfig | null>
  setConfig(subject: string | null, config: RegistryConfig): Promise<void>
  setting(setting: 'mode', subject: string | null): Promise<string | null>
  setSetting(
    setting: 'mode',
    subject: string,
    value: string,
    options: { force: boolean },
  ): Promise<void>
  deleteSetting(setting: 'mode' | 'compatibility', subject: string | null): Promise<void>
}

export interface Inventory {
  readonly versions: ReadonlyMap<string, SchemaVersion & { readonly isDeleted: boolean }>
  /** Has an entry for every subject, and for null. */
  readonly configs: ReadonlyMap<string | null, RegistryConfig | null>
}

export const versionName = ({ subject, version }: VersionName): string =>
  `version ${version} of ${subject}`

export const registryErrorCode = (error: unknown): unknown =>
  (error as { errorCode?: unknown } | null)?.errorCode

/** Handles a subject or version that is missing or soft-deleted. */
export function nullIfDeleted(error: unknown): null {
  if (/^404\d\d$/.test(String(registryErrorCode(error)))) return null
  throw error
}

/** Managed registries allow only some dozens of requests per second. */
const concurrentRequestsMax = 4

export async function forEachSubject<T>(
  subjects: readonly T[],
  read: (subject: T) => Promise<unknown>,
): Promise<void> {
  for (const chunk of splitIntoChunks(subjects, concurrentRequestsMax))
    await Promise.all(chunk.map(read))
}

/** Does not fetch the versions in `known` again. */
export async function readInventory(
  registry: Registry,
  known: Inventory['versions'],
  onProgress: (message: string) => void,
): Promise<Inventory> {
  const versions = new Map<string, SchemaVersion & { isDeleted: boolean }>()
  const configs = new Map([[null as string | null, await registry.config(null)]])
  const subjects = await registry.subjects({ deleted: true })
  await forEachSubject(subjects, async subject => {
    // In this order, a version that is registered in between does not appear to be deleted.
    const all = await registry.versions(subject, { deleted: true }).catch(nullIfDeleted)
    const live = new Set(await registry.versions(subject, { deleted: false }).catch(nullIfDeleted))
    for (const version of all ?? []) {
      const name = versionName({ subject, version })
      const found = known.get(name) ?? (await registry.exportVersion(subject, version))
      versions.set(name, { ...found, isDeleted: !live.has(version) })
    }
    configs.set(subject, await registry.config(subject))
    onProgress(`Read ${configs.size - 1} of ${subjects.length} subjects.`)
  })
  return { versions, configs }
}
