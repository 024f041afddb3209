import { rm } from 'node:fs/promises'
import { apis, errorCodes } from '@trimaran/protocol'
import { outcomeText, type ClusterClient } from '@trimaran/client'
import { stopNodes } from '@trimaran/cluster/processes/processes'
import {
  bootstrapServersOf,
  nodeDirectory,
  readPid,
  requireNode,
  writeState,
} from '@trimaran/cluster/processes/state'
import { count, CliError } from '@trimaran/common/tool'
import { requireLocalNodes, securityFor } from '../find-cluster.ts'
import { bold, printJson, printLine } from '@trimaran/terminal/output'
import { currentMoves, evacuate } from '@trimaran/admin/reassign-plan'
import { moveAll } from './reassign.ts'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClusterVerbOptions } from '../program/options.ts'
import { describedQuorum, removeVoter } from '@trimaran/admin/quorum'

interface RemoveOptions extends ClusterVerbOptions {
  readonly fewerCopies?: boolean
}

/**
 * Takes a node out for good: its partitions, its vote, its process, its registration and its data, in this order. A
 * step that is already done changes nothing, so an interrupted command can be given again.
 */
export async function removeNode(id: number, options: RemoveOptions): Promise<void> {
  const local = await requireLocalNodes(
    options.dir,
    () =>
      'Move its partitions with `trimaran reassign`, take its vote with `trimaran quorum remove`, then remove its service from the compose file.',
  )
  const { directory: dir, state } = local
  requireNode(state, id)
  const others = state.nodes.filter(node => node.id !== id)
  if (others.every(node => readPid(dir, node.id) === null)) {
    throw new CliError(
      `No other node runs that could take what node ${id} has. The whole cluster goes with: trimaran cluster down --wipe`,
    )
  }
  const say = (text: string): void => {
    if (options.json !== true) printLine(text)
  }
  let moved = 0
  const security = await securityFor(local)
  await withClient({ bootstrapServer: bootstrapServersOf(others), security }, async client => {
    moved = await moveAway(client, id, options)
    say(`${count(moved, 'partition')} moved to the other nodes.`)
    if (await takeVote(client, id)) say('It is removed from the voters.')
    await stopNodes(dir, [id])
    say('It is stopped.')
    await unregister(client, id)
  })
  writeState(dir, { ...state, nodes: others })
  await rm(nodeDirectory(dir, id), { recursive: true, force: true })
  if (options.json === true) printJson({ removed: id, movedPartitions: moved })
  else {
    const left = others.map(node => node.id).join(', ')
    printLine(`${bold(`Node ${id} is gone`)}, with its data; the cluster has ${left}.`)
  }
}

async function moveAway(
  client: ClusterClient,
  id: number,
  options: RemoveOptions,
): Promise<number> {
  const { topics, brokers } = await client.metadata(null)
  const others = brokers.map(({ nodeId }) => nodeId).filter(nodeId => nodeId !== id)
  const moves = evacuate(currentMoves(topics), id, others, options.fewerCopies === true)
  await moveAll(client, moves)
  return moves.length
}

/** Returns false if the node had no vote. */
async function takeVote(client: ClusterClient, id: number): Promise<boolean> {
  const { voters } = await describedQuorum(client)
  const voter = voters.find(each => each.id === id)
  if (voter === undefined) return false
  await removeVoter(client, id, voter.directoryId)
  return true
}

async function unregister(client: ClusterClient, id: number): Promise<void> {
  const { errorCode, errorMessage } = await client.request(apis.unregisterBroker, { brokerId: id })
  if (errorCode === errorCodes.NONE || errorCode === errorCodes.BROKER_ID_NOT_REGISTERED) return
  throw new CliError(outcomeText(errorCode, errorMessage))
}
