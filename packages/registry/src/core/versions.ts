import type { Version } from './content.ts'
import { RegistryError, subjectNotFound } from './errors.ts'
import type { RegistryState } from './state.ts'

export type VersionSelector = number | 'latest'

export function requireVersions(
  state: RegistryState,
  subject: string,
  includesDeleted: boolean,
): Version[] {
  const versions = state.versions(subject, includesDeleted)
  if (versions.length === 0) throw subjectNotFound(subject)
  return versions
}

export function selectVersion(versions: readonly Version[], selector: VersionSelector): Version {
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
}: Pick<Version, 'subject' | 'version'>): string => `version ${version} of subject '${subject}'`
