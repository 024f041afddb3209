/**
 * `trimaran tier fork` and `tier take-over`. A tier is one cluster's prefix in the tiered storage
 * bucket, named after its tier ID. A restored, recovered or cloned cluster also reads the objects
 * of an earlier tier. A fork gives a cloned cluster a tier of its own. A takeover makes the cluster
 * the only owner of the earlier tiers, so that it can delete their objects.
 */
import { type ClusterClient, outcomeText } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, formatCount } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/diagnostics/format'
import { errorCodes, type IncomingResponseOf, privateApis } from '@trimaran/protocol'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import type { ConfirmOptions } from './strays.ts'

type Options = ClientCommandOptions & ConfirmOptions
type Operation = 'fork' | 'takeOver'
type Plan = Pick<
  IncomingResponseOf<typeof privateApis.alterTier>,
  'location' | 'tierId' | 'targets'
>

/** Long enough for the broker to report a timeout of the object store. */
const requestTimeoutMs = 180_000

/** With a null `expectedTierId`, only returns the plan. Otherwise performs the operation. */
async function alterTier(
  client: ClusterClient,
  operation: Operation,
  expectedTierId: string | null,
): Promise<Plan> {
  const connection = await client.anyBroker()
  if (connection.versionOf(privateApis.alterTier) === null)
    throw new CliError('This command needs a Trimaran cluster that supports tiered storage.')
  const request = { operation, expectedTierId }
  const response = await connection.request(privateApis.alterTier, request, requestTimeoutMs)
  const { errorCode, errorMessage, location, tierId, targets } = response
  if (errorCode === errorCodes.NONE) return { location, tierId, targets }
  if (errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED)
    throw new CliError('This command needs ALTER on the cluster.')
  throw new CliError(printable(errorMessage ?? outcomeText(errorCode, null)))
}

const describeFork = ({ location, tierId }: Plan): string[] => [
  'A fork gives this cluster a new tier (its own prefix in the bucket) to upload to.',
  `It keeps reading its existing records from ${location}${tierId}/.`,
  'No records are copied or deleted. If another cluster owns that prefix, it can still delete',
  'records that this one reads.',
]

const describeTakeover = ({ location, targets }: Plan): string[] => [
  'A takeover makes this cluster the only owner of these tiers (prefixes in the bucket):',
  ...targets.flatMap(({ tierId, ownerAgeMs, deletedTopicCount, unknownTopicCount }) => [
    `  ${location}${tierId}/`,
    ...(ownerAgeMs < 0
      ? []
      : [`    The cluster that owns it last renewed its lease ${formatDuration(ownerAgeMs)} ago.`]),
    ...(deletedTopicCount === 0
      ? []
      : [`    The objects of ${formatCount(deletedTopicCount, 'deleted topic')} will be deleted.`]),
    ...(unknownTopicCount === 0
      ? []
      : [`    The objects of ${formatCount(unknownTopicCount, 'unknown topic')} will be kept.`]),
  ]),
  'Any other cluster that writes there stops uploading. This cluster will permanently delete old',
  'backups and the records that its partitions do not contain, including those that expired here',
  'and those that another cluster uploaded later.',
]

function run(operation: Operation, options: Options): Promise<void> {
  const report = (isDone: boolean, plan: Plan, lines: readonly string[]): void =>
    options.json === true
      ? printJson({ isDone, ...plan })
      : printLine(lines.map(line => printable(line)).join('\n'))

  return withClient(options, async client => {
    const plan = await alterTier(client, operation, null)
    const isFork = operation === 'fork'
    if (!isFork && plan.targets.length === 0)
      return report(false, plan, ['The cluster already owns all of its tiered data.'])
    const description = isFork ? describeFork(plan) : describeTakeover(plan)
    if (options.dryRun === true) return report(false, plan, description)
    for (const line of description) printNotice(printable(line))
    if (
      options.yes !== true &&
      !(await confirm(isFork ? 'Switch to a new prefix?' : 'Take over these prefixes?'))
    )
      throw new CliError('Nothing was changed.')
    const result = await alterTier(client, operation, plan.tierId)
    const summary = isFork
      ? 'Created a new tier (prefix in the bucket).'
      : `Took over ${formatCount(result.targets.length, 'tier')}.`
    report(true, result, [`${summary} The cluster writes to ${result.location}${result.tierId}/.`])
  })
}

export const fork = (options: Options): Promise<void> => run('fork', options)
export const takeOver = (options: Options): Promise<void> => run('takeOver', options)
