import { apis, errorCodes } from '@trimaran/protocol'
import { leaderlessLines } from '@trimaran/server/leaderless'
import { outcomeText, type ClusterClient } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { confirmed } from '../confirm.ts'
import { printLine, printJson } from '../output.ts'
import { leaderlessOf } from './leaderless.ts'
import { reportOutcomes } from './topics.ts'
import { withClient } from '../admin/client.ts'
import type { ClientVerbOptions } from '../program/options.ts'

interface ElectOptions extends ClientVerbOptions {
  readonly type: 'preferred' | 'unclean'
  readonly topic?: string
  readonly partition?: number
  readonly yes?: boolean
}

export async function elect(options: ElectOptions): Promise<void> {
  if (options.partition !== undefined && options.topic === undefined)
    throw new UsageError('--partition needs --topic.')
  await withClient(options, async client => {
    const { topic } = options
    const partitionsOf = async (name: string): Promise<number[]> =>
      options.partition === undefined
        ? (await client.topic(name)).partitions.map(each => each.partitionIndex)
        : [options.partition]
    const topicPartitions =
      topic === undefined ? null : [{ topic, partitions: await partitionsOf(topic) }]
    if (options.type === 'unclean' && options.yes !== true && !(await mayLose(client, options))) {
      throw new CliError('Nothing was elected.')
    }
    const answer = await client.administer(
      apis.electLeaders,
      {
        electionType: options.type === 'preferred' ? 0 : 1,
        topicPartitions,
        timeoutMs: 30_000,
      },
      ({ errorCode }) => [errorCode],
    )
    if (answer.errorCode !== errorCodes.NONE) throw new CliError(outcomeText(answer.errorCode))
    const items = answer.replicaElectionResults.flatMap(result =>
      result.partitionResult
        // A partition that already has the requested leader is no failure.
        .filter(each => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED)
        .map(each => ({
          name: `${result.topic}-${each.partitionId}`,
          errorCode: each.errorCode,
          errorMessage: each.errorMessage,
        })),
    )
    if (items.length > 0) reportOutcomes(options.json, 'Elected a leader for', items)
    else if (options.json === true) printJson([])
    else printLine('No election was needed.')
  })
}

/** Shows a user at a terminal which records may be lost, and asks. Without a terminal the answer is yes. */
async function mayLose(client: ClusterClient, options: ElectOptions): Promise<boolean> {
  if (process.stdin.isTTY !== true) return true
  const { topics } = await client.metadata(options.topic === undefined ? null : [options.topic])
  const leaderless = (await leaderlessOf(client, topics, null)).filter(
    ({ partition }) => options.partition === undefined || partition === options.partition,
  )
  if (leaderless.length === 0) return true
  process.stderr.write(`${leaderlessLines(leaderless, null).join('\n')}\n\n`)
  return confirmed('This elects a leader for each of them, and what only the others have is lost.')
}
