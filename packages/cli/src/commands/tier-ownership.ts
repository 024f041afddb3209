/**
 * `trimaran tier fork` and `tier take-over`. A tier is one cluster's prefix in the tiered storage
 * bucket, named after its tier ID. A restored, recovered or cloned cluster also reads the objects
 * of an earlier tier. A fork gives a cloned cluster a tier of its own. A takeover makes the cluster
 * the only owner of the earlier tiers, so that it can delete their objects. `tier confirm-move`
 * lets a cluster that started from copied files keep its tier.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { type KafkaConnection, formatKafkaError } from '@trimaran/client'
import { formatBytes } from '@trimaran/common/format'
import { printable } from '@trimaran/common/printable'
import { CliError, formatCount } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/diagnostics/format'
import { errorCodes, type IncomingResponseOf, privateApis } from '@trimaran/protocol'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import type { ConfirmOptions } from './strays.ts'

type Options = ClientCommandOptions & ConfirmOptions & { readonly force?: boolean }
type Operation = 'confirmMove' | 'fork' | 'takeOver'
type Plan = Pick<
  IncomingResponseOf<typeof privateApis.alterTier>,
  'location' | 'tierId' | 'targets'
> & { readonly needsConfirmation?: boolean }

/** A takeover lists every object of the earlier tiers, which can take minutes. */
const requestTimeoutMs = 30 * 60_000
/** Allows for a timer that fires early. */
const leaseMarginMs = 250
const progressIntervalMs = 10_000

/** With a null `expectedTierId`, only returns the plan. Otherwise performs the operation. */
async function alterTier(
  connection: KafkaConnection,
  operation: Operation,
  expectedTierId: string | null,
  force = false,
): Promise<Plan> {
  if (connection.versionOf(privateApis.alterTier) === null)
    throw new CliError('This command needs a Trimaran cluster that supports tiered storage.')
  const request = { operation, expectedTierId, force }
  const response = await connection.request(privateApis.alterTier, request, requestTimeoutMs)
  const { errorCode, errorMessage, location, tierId, targets } = response
  const { needsConfirmation } = response
  if (errorCode === errorCodes.NONE)
    return { location, tierId, targets, ...(operation === 'confirmMove' && { needsConfirmation }) }
  if (errorMessage === 'The operation must be fork or takeOver.')
    throw new CliError(
      'This broker is too old for this command. Upgrade it, or run trimaran tier fork and then trimaran tier take-over.',
    )
  if (errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED)
    throw new CliError('This command needs ALTER on the cluster.')
  throw new CliError(printable(errorMessage ?? formatKafkaError(errorCode, null)))
}

const describeFork = ({ location, tierId }: Plan): string[] => [
  'A fork gives this cluster a new tier (its own prefix in the bucket) to upload to.',
  `It keeps reading its existing records from ${location}${tierId}/.`,
  'No records are copied or deleted. If another cluster owns that prefix, it can still delete',
  'records that this one reads.',
]

function* describeTarget(target: Plan['targets'][number]): Generator<string> {
  const { ownerAgeMs, forceReason, deletedTopicCount, unknownTopicCount } = target
  if (ownerAgeMs >= 0)
    yield `The cluster that owns it last renewed its lease ${formatDuration(ownerAgeMs)} ago.`
  if (forceReason !== null) yield `The takeover needs --force, because ${forceReason}.`
  if (deletedTopicCount > 0)
    yield `The objects of ${formatCount(deletedTopicCount, 'deleted topic')} will be deleted.`
  if (unknownTopicCount > 0)
    yield `The objects of ${formatCount(unknownTopicCount, 'unknown topic')} will be kept.`
  if (target.deletions.length > 0) yield 'To be deleted:'
  for (const { topic, partitions, recordBytes, backupBytes } of target.deletions) {
    if (recordBytes > 0)
      yield `  ${topic}: ${formatBytes(recordBytes)} of records that this cluster does not contain (partitions: ${partitions.join(', ')})`
    if (backupBytes > 0)
      yield `  ${topic}: ${formatBytes(backupBytes)} of backups, once this cluster has its own`
  }
  for (const id of target.forkIds)
    yield `Tier ${id} also reads it. Nothing is deleted until you delete that prefix.`
}

/** Returns −1 if the broker is too old to check leases, and 0 if only `--force` can help. */
const leaseWaitMs = ({ targets }: Plan): number =>
  targets.some(({ forceReason }) => forceReason !== null)
    ? 0
    : Math.max(...targets.map(({ leaseRemainingMs }) => leaseRemainingMs))

/** Only the absence of renewals shows that an owner has stopped. The broker checks again. */
async function waitForLeases(plan: Plan): Promise<void> {
  const waitMs = leaseWaitMs(plan)
  if (waitMs < 0)
    printNotice('This broker is too old to check that the owner has stopped, or to list deletions.')
  for (let leftMs = waitMs; leftMs > 0; leftMs -= progressIntervalMs) {
    printNotice(`Waiting ${formatDuration(leftMs)} for the previous owner's lease to expire.`)
    await sleep(leftMs > progressIntervalMs ? progressIntervalMs : leftMs + leaseMarginMs)
  }
}

const describeWait = (plan: Plan): string[] =>
  leaseWaitMs(plan) > 0
    ? [
        `The takeover first waits up to ${formatDuration(leaseWaitMs(plan))} for the previous owner's lease to expire.`,
      ]
    : []

const describeTakeover = ({ location, targets }: Plan): string[] => [
  'A takeover makes this cluster the only owner of these tiers (prefixes in the bucket):',
  ...targets.flatMap(target => [
    `  ${location}${target.tierId}/`,
    ...Array.from(describeTarget(target), line => `    ${line}`),
  ]),
  'Any other cluster that writes there stops uploading. This cluster will permanently delete old',
  'backups and the records that its partitions do not contain, including those that expired here',
  'and those that another cluster uploaded later.',
]

const reporterFor =
  (options: Options) =>
  (isDone: boolean, plan: Plan, lines: readonly string[]): void =>
    options.json === true
      ? printJson({ isDone, ...plan })
      : printLine(lines.map(line => printable(line)).join('\n'))

function run(operation: 'fork' | 'takeOver', options: Options): Promise<void> {
  const report = reporterFor(options)
  return withClient(options, async client => {
    const broker = await client.anyBroker()
    const plan = await alterTier(broker, operation, null)
    const isFork = operation === 'fork'
    if (!isFork && plan.targets.length === 0)
      return report(false, plan, ['The cluster already owns all of its tiered data.'])
    const description = isFork
      ? describeFork(plan)
      : [...describeTakeover(plan), ...(options.force === true ? [] : describeWait(plan))]
    if (options.dryRun === true) return report(false, plan, description)
    for (const line of description) printNotice(printable(line))
    await requireConfirmation(
      isFork ? 'Switch to a new prefix?' : 'Take over these prefixes?',
      options,
    )
    if (!isFork && options.force !== true) await waitForLeases(plan)
    // Only this broker has observed the leases since the plan. Its connection may have closed.
    const connection = broker.isOpen ? broker : await client.nodeAt(broker)
    const result = await alterTier(connection, operation, plan.tierId, options.force)
    const summary = isFork
      ? 'Created a new tier (prefix in the bucket).'
      : `Took over ${formatCount(result.targets.length, 'tier')}.`
    report(true, result, [`${summary} The cluster writes to ${result.location}${result.tierId}/.`])
  })
}

const describeMove = ({ location, tierId }: Plan): string[] => [
  'This cluster started from copied files. Confirming the move states that the original cluster',
  `will never start again. Retention and topic deletions then apply to ${location}${tierId}/,`,
  'and permanently delete objects that the original would need.',
]

export function confirmMove(options: Omit<Options, 'force'>): Promise<void> {
  const report = reporterFor(options)
  return withClient(options, async client => {
    const broker = await client.anyBroker()
    const progress = setInterval(
      () => printNotice('Waiting for the broker to check that the original cluster has stopped.'),
      progressIntervalMs,
    )
    const plan = await alterTier(broker, 'confirmMove', null).finally(() => clearInterval(progress))
    if (plan.needsConfirmation !== true)
      return report(false, plan, ['No move needs to be confirmed.'])
    if (options.dryRun === true) return report(false, plan, describeMove(plan))
    for (const line of describeMove(plan)) printNotice(printable(line))
    await requireConfirmation('Is the original cluster gone for good?', options)
    const result = await alterTier(await client.anyBroker(), 'confirmMove', plan.tierId)
    report(true, result, [
      `Confirmed the move. Deletions from ${result.location}${result.tierId}/ resume.`,
    ])
  })
}

export const fork = (options: Omit<Options, 'force'>): Promise<void> => run('fork', options)
export const takeOver = (options: Options): Promise<void> => run('takeOver', options)
