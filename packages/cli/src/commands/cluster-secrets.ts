import { X509Certificate } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { secretFiles } from '@trimaran/local-cluster/secure/node-settings'
import { hasSecrets, createSecrets } from '@trimaran/local-cluster/secure/secrets-directory'
import { defaultUserNames } from '@trimaran/local-cluster/secure/users'
import { CliError, UsageError } from '@trimaran/common/tool'
import { formatErrorMessage, printJson, printLine, printWarning } from '@trimaran/terminal/output'

interface SecretsOptions {
  readonly host: readonly string[]
  readonly user: readonly string[]
  readonly json?: boolean
}

/** Generates certificates and users for externally started nodes. Existing secrets are kept. */
export function secrets(directory: string, options: SecretsOptions): void {
  const users = options.user.length === 0 ? defaultUserNames : [...new Set(options.user)]
  // User names are also used as file names.
  const invalidName = users.find(
    name => !/^\w[\w.@-]*$/.test(name) || `${name}.properties` === secretFiles.users,
  )
  if (invalidName !== undefined)
    throw new UsageError(
      `--user: "${invalidName}" cannot be used as a file name. Choose another user name.`,
    )
  const alreadyExists = hasSecrets(directory)
  if (alreadyExists) warnAboutMissing(directory, users, options.host)
  else createInEmptyDirectory(directory, users, options.host)
  if (options.json === true) printJson({ directory, made: !alreadyExists })
  else if (alreadyExists) printLine(`${directory} already contains certificates and passwords.`)
  else printLine(`Created certificates in ${directory}, with credentials for ${users.join(', ')}.`)
}

function createInEmptyDirectory(
  directory: string,
  users: readonly string[],
  hosts: readonly string[],
): void {
  try {
    if (existsSync(directory) && readdirSync(directory).length > 0)
      throw new Error('it is not empty; specify a new directory')
    createSecrets(directory, users, hosts)
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(`--host: ${error.message}.`)
    throw new CliError(`${directory} cannot be created: ${formatErrorMessage(error)}.`)
  }
}

function warnAboutMissing(
  directory: string,
  users: readonly string[],
  hosts: readonly string[],
): void {
  const node = new X509Certificate(readFileSync(join(directory, secretFiles.node)))
  const missing = [
    ...users.filter(name => !existsSync(join(directory, `${name}.properties`))),
    ...hosts.filter(host => (isIP(host) ? node.checkIP(host) : node.checkHost(host)) === undefined),
  ]
  if (missing.length > 0)
    printWarning(`${directory} was created without ${missing.join(', ')} and is left unchanged.`)
}
