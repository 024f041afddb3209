import { X509Certificate } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { secretFiles } from '@trimaran/local-cluster/secure/node-settings'
import { hasSecrets, makeSecrets } from '@trimaran/local-cluster/secure/secrets-directory'
import { defaultUserNames } from '@trimaran/local-cluster/secure/users'
import { CliError, UsageError } from '@trimaran/common/tool'
import { messageOf, printJson, printLine, printWarning } from '@trimaran/terminal/output'

interface SecretsOptions {
  readonly host: readonly string[]
  readonly user: readonly string[]
  readonly json?: boolean
}

/** Makes certificates and users for nodes that something else starts. A second call keeps those of the first. */
export function secrets(directory: string, options: SecretsOptions): void {
  const users = options.user.length === 0 ? defaultUserNames : [...new Set(options.user)]
  // Each name is that of a file, too.
  const unfit = users.find(
    name => !/^\w[\w.@-]*$/.test(name) || `${name}.properties` === secretFiles.users,
  )
  if (unfit !== undefined)
    throw new UsageError(`--user: "${unfit}" cannot name a user's files; choose another name.`)
  const isKept = hasSecrets(directory)
  if (isKept) warnOfOthers(directory, users, options.host)
  else make(directory, users, options.host)
  if (options.json === true) printJson({ directory, made: !isKept })
  else if (isKept) printLine(`${directory} has its certificates and passwords already.`)
  else printLine(`${directory} has new certificates, and logins for ${users.join(', ')}.`)
}

function make(directory: string, users: readonly string[], hosts: readonly string[]): void {
  try {
    if (existsSync(directory) && readdirSync(directory).length > 0)
      throw new Error('it has other files; name a new directory')
    makeSecrets(directory, users, hosts)
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(`--host: ${error.message}.`)
    throw new CliError(`${directory} cannot be made: ${messageOf(error)}.`)
  }
}

function warnOfOthers(directory: string, users: readonly string[], hosts: readonly string[]): void {
  const node = new X509Certificate(readFileSync(join(directory, secretFiles.node)))
  const lacking = [
    ...users.filter(name => !existsSync(join(directory, `${name}.properties`))),
    ...hosts.filter(host => (isIP(host) ? node.checkIP(host) : node.checkHost(host)) === undefined),
  ]
  if (lacking.length > 0)
    printWarning(`${directory} was made without ${lacking.join(', ')}, and stays as it is.`)
}
