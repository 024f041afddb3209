import { errorCodes } from '@trimaran/protocol'
import { leaderlessLines } from '@trimaran/server/leaderless'
import type { ClusterClient } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { nameOf } from '@trimaran/client/partition-name'
import { confirmed } from '../confirm.ts'
import { printLine, printJson } from '../output.ts'
import { leaderlessOf } from './leaderless.ts'
import { withClient, requireSuccess } from '../admin/client.ts'
import type { ClientVerbOptions } from '../program/options.ts'
import { partitionsOfTopics, electLeaders } from '../admin/partitions.ts'
import { reportOutcomes } from './outcomes.ts'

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
    const { topic, partition } = options
    const partitionsOf = async (name: string) =>
      partition === undefined
        ? partitionsOfTopics([await client.topic(name)])
        : [{ topic: name, partition }]
    const partitions = topic === undefined ? null : await partitionsOf(topic)
    if (options.type === 'unclean' && options.yes !== true && !(await mayLose(client, options))) {
      throw new CliError('Nothing was elected.')
    }
    const response = await electLeaders(client, options.type === 'unclean', partitions)
    requireSuccess(response)
    const items = response.outcomes
      // A partition that already has the requested leader is not a failure.
      .filter(each => each.errorCode !== errorCodes.ELECTION_NOT_NEEDED)
      .map(each => ({ ...each, name: nameOf(each) }))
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
