/** Reads the contents of a registry through the routes that all registries have. */
import { splitIntoChunks } from '@trimaran/admin/request-round'
import {
  type ExportedVersion,
  nullIfNotFound,
  type RegistryClient,
  RegistryClientError,
} from '@trimaran/registry/rest-client'

export type RegistryConfig = Readonly<Record<string, unknown>>

export interface Inventory {
  readonly versions: ReadonlyMap<string, ExportedVersion & { readonly isDeleted: boolean }>
  /** Has an entry for every subject, and null for the whole registry. */
  readonly configs: ReadonlyMap<string | null, RegistryConfig | null>
}

export const versionName = ({
  subject,
  version,
}: Pick<ExportedVersion, 'subject' | 'version'>): string => `version ${version} of ${subject}`

export const registryErrorCode = (error: unknown): number | null =>
  error instanceof RegistryClientError ? error.errorCode : null

/** Managed registries allow only some dozens of requests per second. */
const concurrentRequestsMax = 4

export async function forEachSubject<T>(
  subjects: readonly T[],
  read: (subject: T) => Promise<unknown>,
): Promise<void> {
  for (const chunk of splitIntoChunks(subjects, concurrentRequestsMax))
    await Promise.all(chunk.map(read))
}

export async function readInventory(
  registry: RegistryClient,
  onProgress: (message: string) => void,
): Promise<Inventory> {
  const versions = new Map<string, ExportedVersion & { isDeleted: boolean }>()
  const configs = new Map([[null as string | null, await registry.config(null)]])
  const subjects = await registry.subjects({ deleted: true })
  await forEachSubject(subjects, async subject => {
    // In this order, a version that is registered in between does not appear to be deleted.
    const all = await registry.versions(subject, { deleted: true }).catch(nullIfNotFound)
    const live = new Set(await registry.versions(subject, { deleted: false }).catch(nullIfNotFound))
    for (const version of all ?? []) {
      const found = await registry.exportVersion(subject, version)
      versions.set(versionName({ subject, version }), { ...found, isDeleted: !live.has(version) })
    }
    configs.set(subject, await registry.config(subject))
    onProgress(`Read ${configs.size - 1} of ${subjects.length} subjects.`)
  })
  return { versions, configs }
}
