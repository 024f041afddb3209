/** `trimaran users`: manages SCRAM credentials. */
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { checkNewUserName } from '@trimaran/admin/name-checks'
import {
  checkCredential,
  deleteUser,
  describeUsers,
  findDisabledMechanisms,
  isScramMechanism,
  setCredential,
} from '@trimaran/admin/users'
import { printable, printableShellQuote } from '@trimaran/common/printable'
import { decodeTextFile } from '@trimaran/common/text-file'
import { CliError, UsageError } from '@trimaran/common/tool'
import { type ScramMechanism, scramMechanisms } from '@trimaran/protocol'
import { findEntityNameMistake } from '@trimaran/protocol/acl-mistakes'
import { printJson, printLine, printNotice, printWarning, table } from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'

export async function list(options: ClientCommandOptions): Promise<void> {
  const users = await withClient(options, client => describeUsers(client))
  for (const { name } of users) {
    const mistake = findEntityNameMistake(name)
    if (mistake !== null)
      printWarning(printable(`The user "${name}" is probably mistyped: ${mistake}.`))
  }
  if (options.json === true) return printJson(users)
  if (users.length === 0) return printLine('There are no SCRAM users.')
  const rows = users.flatMap(({ name, credentials }) =>
    credentials.map(({ mechanism, iterations }) => [name, mechanism, iterations]),
  )
  printLine(table(['USER', 'MECHANISM', 'ITERATIONS'], rows))
}

interface SetOptions extends ClientCommandOptions {
  readonly passwordFile?: string
  readonly mechanism: 'both' | ScramMechanism
  readonly iterations: number
  readonly replace?: boolean
}

async function passwordIn(file: string): Promise<string> {
  const text =
    file === '-'
      ? decodeTextFile(
          await buffer(process.stdin),
          'Standard input',
          message => new UsageError(message),
        )
      : readText(file)
  return text.replace(/[\r\n]+$/, '')
}

export async function set(name: string, options: SetOptions): Promise<void> {
  const { passwordFile, iterations } = options
  const isGenerated = passwordFile === undefined
  const password = isGenerated ? randomBytes(16).toString('hex') : await passwordIn(passwordFile)
  const all = Object.keys(scramMechanisms).filter(isScramMechanism)
  const mechanisms = options.mechanism === 'both' ? all : [options.mechanism]
  const credentials = mechanisms.map(mechanism => ({ mechanism, password, iterations }))
  for (const each of credentials) checkCredential(each)
  const before = await withClient(options, async client => {
    const [user] = await describeUsers(client, [name])
    if (user !== undefined && isGenerated && options.replace !== true)
      throw new CliError(
        `User ${printable(name)} already exists. Use --replace to generate a new password.`,
      )
    if (user === undefined) checkNewUserName(name)
    const disabled = await findDisabledMechanisms(client, mechanisms)
    // The default sets both mechanisms, and most clusters enable only one.
    if (disabled?.mechanisms.length === mechanisms.length) printWarning(disabled.warning)
    for (const each of credentials) await setCredential(client, name, each)
    return user
  })
  for (const { mechanism } of before?.credentials ?? [])
    if (!mechanisms.some(each => each === mechanism))
      printNotice(`The password for ${mechanism} is unchanged.`)
  if (options.json === true)
    return printJson({ name, mechanisms, ...(isGenerated && { password }) })
  const done = before === undefined ? 'Created user' : 'Changed the password of'
  const text = `${done} ${printable(name)} (${mechanisms.join(', ')}).`
  if (!isGenerated) return printLine(text)
  printNotice(`${text} The password is shown only once:`)
  printLine(password)
}

export async function remove(name: string, options: ClientCommandOptions): Promise<void> {
  await withClient(options, async client => {
    const [user] = await describeUsers(client, [name])
    if (user === undefined)
      throw new CliError(
        `There is no user ${printable(name)}. To see all users: trimaran users list`,
      )
    const mechanisms = user.credentials.map(({ mechanism }) => mechanism)
    await deleteUser(client, name, mechanisms.filter(isScramMechanism))
  })
  if (options.json === true) return printJson({ name })
  printLine(`Deleted user ${printable(name)}.`)
  printNotice(
    `Its ACLs remain, and would apply to a new user of that name. To delete them: trimaran acls delete --user ${printableShellQuote(name)}`,
  )
}
