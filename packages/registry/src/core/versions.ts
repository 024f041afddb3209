import type { SchemaVersion } from './content.ts'
import { RegistryError, subjectNotFound } from './errors.ts'
import type { RegistryState } from './state.ts'

export type VersionSelector = number | 'latest'

export function requireVersions(
  state: RegistryState,
  subject: string,
  includesDeleted: boolean,
): SchemaVersion[] {
  const versions = state.versions(subject, includesDeleted)
  if (versions.length === 0) throw subjectNotFound(subject)
  return versions
}

export function selectVersion(
  versions: readonly SchemaVersion[],
  selector: VersionSelector,
): SchemaVersion {
  const found =
    selector === 'latest'
      ? (versions.findLast(each => !each.isDeleted) ?? versions.at(-1))
      : versions.find(each => each.version === selector)
  if (found === undefined)
    throw new RegistryError('versionNotFound', `Version ${selector} not found.`)
  return found
}

export const describeVersion = ({
  subject,
  version,
}: Pick<SchemaVersion, 'subject' | 'version'>): string =>
  `version ${version} of subject '${subject}'`
