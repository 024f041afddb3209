import { dirname, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { toUserPrincipal } from '@trimaran/admin/acl-text'
import type { DesiredState, DesiredUser } from '@trimaran/admin/declarative/desired-state'
import { findLockout, loginOf, readCaller } from '@trimaran/admin/declarative/lockout'
import {
  applyPlan,
  describeChange,
  isTopicChange,
  planCluster,
  withoutDeletions,
  type Change,
  type Plan,
} from '@trimaran/admin/declarative/plan'
import { applyTopics, reducesRetention } from '@trimaran/admin/declarative/topics'
import type { ParsedFile } from '@trimaran/admin/declarative/yaml-file'
import { describeOpenResources } from '@trimaran/admin/open-resources'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes, formatCount, UsageError } from '@trimaran/common/tool'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, printWarning } from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../../program/options.ts'
import { abbreviate, printWarnings, readClusterFile } from './cluster-file.ts'
import { changeJson, describeConflicts } from './diff.ts'

interface ApplyOptions extends ClientCommandOptions {
  readonly prune?: boolean
  readonly resetPasswords?: boolean
  readonly caller?: string
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/** Brokers normally learn of a change within milliseconds of the controller's response. */
const visibilityTimeoutMs = 10_000
const progressIntervalMs = 2000

const rejection = (problems: readonly string[]): string =>
  [...abbreviate(problems), 'Nothing was changed.'].join('\n')

function readPassword({ password }: DesiredUser, fileName: string): string {
  const { env, file } = password ?? {}
  const text =
    file === undefined
      ? (process.env[env ?? ''] ?? '')
      : readText(resolve(dirname(fileName), file)).replace(/\r?\n$/, '')
  if (text !== '') return text
  throw new UsageError(
    file === undefined
      ? `The environment variable ${env} is not set, or empty.`
      : `${file} is empty.`,
  )
}

/** Reads only the passwords that the changes need, and reports all that are missing at once. */
function readPasswords(changes: readonly Change[], file: ParsedFile, fileName: string) {
  const needed = new Set(
    changes.flatMap(change =>
      'user' in change && change.kind !== 'removeCredential' ? [change.user] : [],
    ),
  )
  const [passwords, problems] = [new Map<string, string>(), [] as string[]]
  for (const user of file.desired.users.filter(({ name }) => needed.has(name))) {
    try {
      passwords.set(user.name, readPassword(user, fileName))
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      const position = file.locate([...user.path, 'password'])
      problems.push(
        printable(`${position}: The user ${user.name} needs a password. ${error.message}`),
      )
    }
  }
  if (problems.length > 0) throw new UsageError(rejection(problems))
  return passwords
}

async function checkLockout(
  client: ClusterClient,
  { acls, changes }: Plan,
  { topics }: DesiredState,
  passwords: ReadonlyMap<string, string>,
  options: ApplyOptions,
): Promise<void> {
  const login = loginOf(client)
  const keepsPassword = login !== null && passwords.get(login.user) === login.password
  const risky = changes.filter(
    change =>
      'acl' in change ||
      (change.kind === 'resetCredential' && change.user === login?.user && !keepsPassword),
  )
  if (risky.length === 0) return
  const stated = options.caller === undefined ? undefined : toUserPrincipal(options.caller)
  const caller = await readCaller(client, acls ?? [], stated)
  const access = risky.filter(change => !isTopicChange(change))
  const lockout = findLockout(
    caller,
    acls ?? [],
    access,
    topics.map(({ name }) => name),
  )
  if (lockout === null) return
  const advice =
    caller.principal === null
      ? 'Name your own user with --caller.'
      : `${stated === undefined ? 'Change' : 'Check --caller, change'} the file so that your user keeps its access, or apply it as another user.`
  throw new CliError(rejection([`This plan could lock you out: ${lockout}`, advice]))
}

/** Lets the cluster check the topics, so that a mistake in one changes none. */
async function checkTopics(client: ClusterClient, plan: Plan, file: ParsedFile): Promise<void> {
  const changes = plan.changes.filter(isTopicChange)
  const configsOf = new Map(file.desired.topics.map(({ name, configs }) => [name, configs]))
  const rejected = (await applyTopics(client, changes, { validateOnly: true })).map(
    ({ change, message }) => {
      const key = configsOf.get(change.topic)?.find(([name]) => message.includes(name))?.[0]
      const path = ['topics', change.topic, ...(key === undefined ? [] : ['config', key])]
      return printable(`${file.locate(path)}: topic ${change.topic}: ${message}`)
    },
  )
  const problems = [...describeConflicts(plan, file), ...rejected]
  if (problems.length > 0) throw new CliError(rejection(problems))
}

async function warnAboutOpenResources(client: ClusterClient, { acls, changes }: Plan) {
  const aclsOf = (kind: Change['kind']) =>
    changes.flatMap(change => (change.kind === kind && 'acl' in change ? [change.acl] : []))
  const all = [...(acls ?? []), ...aclsOf('addAcl')]
  printWarnings(await describeOpenResources(client, all, aclsOf('removeAcl')))
}

function confirmationText(changes: readonly Change[]): string {
  const sentence = (start: string, isAffected: typeof reducesRetention): string[] => {
    const names = changes
      .filter(isTopicChange)
      .filter(isAffected)
      .map(({ topic }) => topic)
    const list = printable(abbreviate(names).join(', '))
    return names.length === 0 ? [] : [`${start} of ${formatCount(names.length, 'topic')}: ${list}.`]
  }
  return [
    `This makes ${formatCount(changes.length, 'change')}.`,
    ...sentence('It deletes all records', ({ kind }) => kind === 'deleteTopic'),
    ...sentence('The new configs may delete records', reducesRetention),
  ].join('\n')
}

const selectChanges = ({ changes }: Plan, { prune }: ApplyOptions) =>
  prune === true ? { changes, kept: 0 } : withoutDeletions(changes)

/** Waits until the broker shows the changes, so that a following `diff` does not report them. */
async function awaitVisibility(
  client: ClusterClient,
  desired: DesiredState,
  options: ApplyOptions,
) {
  const deadlineMs = performance.now() + visibilityTimeoutMs
  for (;;) {
    const plan = await planCluster(client, desired).catch((error: unknown) => {
      if (!(error instanceof CliError)) throw error
      throw new CliError(
        `All changes were made, but cannot be verified. ${error.message}`,
        exitCodes.partialFailure,
      )
    })
    const [pending] = selectChanges(plan, options).changes
    if (pending === undefined) return
    if (performance.now() > deadlineMs)
      throw new CliError(
        `The cluster accepted all changes, but still differs from the file, for example by "${describeChange(pending)}". Run trimaran diff.`,
        exitCodes.partialFailure,
      )
    await sleep(200)
  }
}

function progressReporter(total: number): () => void {
  let [done, reportedMs] = [0, performance.now()]
  return () => {
    done++
    if (performance.now() - reportedMs < progressIntervalMs) return
    reportedMs = performance.now()
    printNotice(`Applied ${done} of ${total} changes.`)
  }
}

async function run(
  client: ClusterClient,
  file: ParsedFile,
  fileName: string,
  options: ApplyOptions,
) {
  const users = file.desired.users.map(user => ({
    ...user,
    resetsPassword: options.resetPasswords === true,
  }))
  const complete = await planCluster(client, { ...file.desired, users })
  const { changes, kept } = selectChanges(complete, options)
  const plan = { ...complete, changes }
  await checkTopics(client, plan, file)
  const passwords = readPasswords(changes, file, fileName)
  await checkLockout(client, plan, file.desired, passwords, options)
  if (kept > 0)
    printNotice(
      `The scope has ${formatCount(kept, 'item')} that the file does not list. To delete them, add --prune.`,
    )
  if (users.some(({ name, password }) => password !== undefined && !passwords.has(name)))
    printNotice('Existing users keep their passwords. To set them again, add --reset-passwords.')
  if (changes.length === 0) return { changes, failures: [] }
  const print = options.json === true ? printNotice : printLine
  print(`${changes.map(describeChange).join('\n')}\n`)
  await warnAboutOpenResources(client, plan)
  if (options.dryRun === true) return { changes, failures: [] }
  await requireConfirmation(confirmationText(changes), options)
  const failures = await applyPlan(client, changes, {
    passwordOf: user => passwords.get(user) ?? '',
    onApplied: progressReporter(changes.length),
  })
  if (failures.length === 0) await awaitVisibility(client, file.desired, options)
  return { changes, failures }
}

export async function apply(fileName: string, options: ApplyOptions): Promise<void> {
  const file = readClusterFile(fileName)
  if (options.prune === true && Object.values(file.desired.scope).every(each => each.length === 0))
    throw new UsageError(
      `--prune deletes only within the file's scope, and ${fileName} has none. Add one, such as "scope: { topics: 'orders-*' }".`,
    )
  const { changes, failures } = await withClient(options, client =>
    run(client, file, fileName, options),
  )
  const isDryRun = options.dryRun === true
  if (failures.length > 0)
    process.exitCode =
      failures.length < changes.length ? exitCodes.partialFailure : exitCodes.failed
  if (options.json === true) {
    const errors = new Map(failures.map(({ change, message }) => [change, message]))
    const results = changes.map(change => ({
      ...changeJson(change),
      error: errors.get(change) ?? null,
    }))
    return printJson({ isDryRun, changes: results })
  }
  for (const { change, message } of failures)
    printWarning(`Failed to ${describeChange(change)}: ${printable(message)}`)
  const total = formatCount(changes.length, 'change')
  if (changes.length === 0) printLine('Nothing to change.')
  else if (isDryRun) printLine(`Would make ${total}.`)
  else
    printLine(
      `Made ${failures.length === 0 ? '' : `${changes.length - failures.length} of `}${total}.`,
    )
}
