/** Manages the files that `cluster up --secure` adds to a cluster directory. */
import { existsSync, lstatSync, readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { CliError, UsageError } from '@trimaran/common/tool'
import { aclCodeName, aclOperations, resourceTypes } from '@trimaran/protocol'
import { decodeTextFile } from '@trimaran/common/text-file'
import { parseProperties } from '@trimaran/config/properties-file'
import { trySymlink } from '@trimaran/runtime/platform/links'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { writePrivateFile } from '@trimaran/runtime/platform/private-files'
import { secretFiles, securedSettings, defaultAuthentication } from '../secure/node-settings.ts'
import { hasSecrets, createSecrets } from '../secure/secrets-directory.ts'
import { buildAcls, adminUserName, defaultUserNames, defaultUsers } from '../secure/users.ts'
import {
  clientPropertiesFile,
  ignoreInGit,
  type LocalClusterState,
  nodeDirectory,
  secretsDirectoryOf,
} from './state.ts'

const exists = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined
const secretPaths = (directory: string): string[] => [
  clientPropertiesFile(directory),
  secretsDirectoryOf(directory),
]

/** A new cluster must not adopt existing files, because `cluster down --wipe` would delete them. */
export function requireNoSecrets(directory: string): void {
  const existing = secretPaths(directory).find(exists)
  if (existing !== undefined)
    throw new UsageError(
      `--secure needs to create ${existing}, which already exists. Move it, or use a different --dir.`,
    )
}

export function removeSecrets(directory: string): void {
  for (const path of secretPaths(directory)) removePathSync(path, { recursive: true, force: true })
}

/**
 * Returns the security configs for each node. The first call generates the certificates and
 * passwords.
 */
export function prepareSecurity(
  directory: string,
  { nodes }: LocalClusterState,
): Map<string, string> {
  const secrets = resolve(secretsDirectoryOf(directory))
  if (!hasSecrets(secrets)) {
    // A cluster that has already run has stored its users, and would not accept new passwords.
    const hasRun = nodes.some(({ id }) => existsSync(join(nodeDirectory(directory, id), 'data')))
    if (hasRun || exists(secrets)) {
      throw new CliError(
        `${secrets} is missing one of ${Object.values(secretFiles).join(', ')}. Restore the file, or delete the cluster and its data with: trimaran cluster down --wipe --dir ${quoteArgument(directory)}`,
      )
    }
    createSecrets(secrets, defaultUserNames)
  }
  if (!exists(clientPropertiesFile(directory))) createClientProperties(directory)
  const usersFile = join(secrets, secretFiles.users)
  const users = decodeTextFile(readFileSync(usersFile), usersFile, text => new UsageError(text))
  return new Map([
    ...Object.entries(securedSettings(defaultAuthentication.protocol)),
    ['sasl.enabled.mechanisms', defaultAuthentication.mechanism],
    ['ssl.keystore.location', join(secrets, secretFiles.node)],
    ['ssl.truststore.location', join(secrets, secretFiles.authority)],
    ['initial.acls', initialAcls()],
    ...parseProperties(users),
  ])
}

/** Prefers a symlink, which keeps all secrets in one private directory that git ignores. */
function createClientProperties(directory: string): void {
  const target = join(secretsDirectoryOf('.'), `${adminUserName}.properties`)
  const file = clientPropertiesFile(directory)
  if (trySymlink(target, file)) return
  ignoreInGit(directory, basename(file))
  writePrivateFile(file, readFileSync(join(directory, target)), 'wx')
}

/** The default users have only ALLOW ACLs with literal patterns. */
const initialAcls = (): string =>
  Object.entries(defaultUsers)
    .flatMap(([name, user]) => buildAcls(name, user))
    .map(
      ({ principal, operation, resourceType, resourceName }) =>
        `ALLOW ${principal} ${aclCodeName(aclOperations, operation)} ${aclCodeName(resourceTypes, resourceType)}:${resourceName}`,
    )
    .join('; ')
