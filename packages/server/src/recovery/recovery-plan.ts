/** Plans and carries out `trimaran quorum recover` for the directories of one node. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { consumerOffsetsTopic, shareGroupStateTopic, transactionStateTopic } from '@trimaran/broker'
import { ClusterError, type Offset, type Voter } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { compareLogs, continues, prevails, unnamedHistory } from '@trimaran/raft'
import { type DirectoryIdentity, storedIdentity } from '@trimaran/config/data-directory'
import type { ServerConfig } from '@trimaran/config/server-config'
import { readQuorumCheckpoint } from '../node/quorum-checkpoint.ts'
import { newHistoryName } from '../node/raft-config.ts'
import { systemClock } from '@trimaran/runtime/clock'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { systemRandom } from '@trimaran/runtime/random'
import {
  giveToOwnerOf,
  readStore,
  replaceStore,
  storedPartitions,
} from '@trimaran/storage/quorum-store/survivor-files'
import { recoverQuorum, type Survivor, survivorOf, withStoredPartitions } from './recover-quorum.ts'
import { mayBeSecured, withLockdown } from './recovery-lockdown.ts'
import { beginLineage } from '../relocation/location-file.ts'

export type RecoveryPlace = Pick<
  ServerConfig,
  'dataDirectory' | 'metadataDirectory' | 'nodeAdvertised' | 'properties'
>

export interface RecoveryPlan {
  readonly place: RecoveryPlace
  readonly identity: DirectoryIdentity
  /** The metadata that the quorum goes on with. */
  readonly survivor: Survivor
  /** Why the store cannot be read to its end; null if it can. */
  readonly problem: string | null
  /** The node has once known the metadata up to here. It is beyond the survivor's end if the store has lost some. */
  readonly knownOffset: Offset
  /** Topics that are made, or get more partitions, from the folders on this node. */
  readonly rebuiltTopics: readonly string[]
  readonly otherVoters: readonly Voter[]
}

/**
 * Changes nothing. `from` is the data directory or metadata directory of another node, whose log is taken instead.
 * @throws ClusterError WRONG_DIRECTORY
 */
export async function planRecovery(place: RecoveryPlace, from?: string): Promise<RecoveryPlan> {
  const { dataDirectory } = place
  const identity = storedIdentity(dataDirectory)
  if (identity === null) {
    throw wrong(`${dataDirectory} is not the data directory of a node: it has no meta.properties`)
  }
  const source = from === undefined ? place.metadataDirectory : storeIn(from, identity)
  const { durable, problem } = await readStore(source)
  const read = survivorOf(durable)
  const recorded = readQuorumCheckpoint(new NodeDisk(dataDirectory), {
    ...identity,
    logDirectory: '.',
  })
  const [own, history] = [recorded?.history ?? null, read.history]
  if (
    own !== null &&
    history !== null &&
    own !== history &&
    !continues(history, own) &&
    !continues(own, history)
  ) {
    throw wrong(
      `the partitions in ${dataDirectory} belong to the history ${own}, and ${source} to ${history}; recover on a node of the same history`,
    )
  }
  const knownOffset = recorded?.committedOffset ?? 0
  const isBehind = problem !== null || read.lastEpoch === 0 || read.endOffset < knownOffset
  const stored = isBehind ? storedPartitions(dataDirectory) : []
  const image =
    stored.length === 0
      ? read.image
      : withStoredPartitions(read.image, {
          brokerId: identity.nodeId,
          stored,
          internalCounts: internalCountsOf(new Settings(place.properties)),
          // No cluster hands out a thousand ids a second.
          nextProducerId: systemClock.wallMs(),
        })
  const sizeBefore = (name: string) => read.image.topicsByName.get(name)?.partitions.length ?? 0
  const { voters, lost } = read.voters
  return {
    place,
    identity,
    survivor: {
      ...read,
      image: isBehind && mayBeSecured(image, place.properties) ? withLockdown(image) : image,
      epoch: Math.max(read.epoch, recorded?.epoch ?? 0),
      // The other nodes follow only a recovery of the latest history that they know.
      history: own !== null && (history === null || continues(own, history)) ? own : history,
    },
    problem,
    knownOffset,
    rebuiltTopics: [...image.topicsByName.values()]
      .filter(({ name, partitions }) => partitions.length > sizeBefore(name))
      .map(({ name }) => name)
      .toSorted(),
    otherVoters: [...voters, ...lost].filter(({ nodeId }) => nodeId !== identity.nodeId),
  }
}

/** Sorts the better survivor first: the one with metadata, of the history that prevails, with the later log. */
export function compareSurvivors(
  { survivor: a }: RecoveryPlan,
  { survivor: b }: RecoveryPlan,
): number {
  const hasLog = Number(b.lastEpoch > 0) - Number(a.lastEpoch > 0)
  const [first, second] = [a.history ?? unnamedHistory, b.history ?? unnamedHistory]
  if (hasLog !== 0) return hasLog
  if (first === second)
    return compareLogs(b, a) || b.image.topicsById.size - a.image.topicsById.size
  return continues(first, second) || prevails(first, second) ? -1 : 1
}

/**
 * Returns the folder that has the former store now; null if there was none.
 * @throws ClusterError WRONG_DIRECTORY if the node runs
 */
export async function carryOut({
  place,
  identity,
  survivor,
}: RecoveryPlan): Promise<string | null> {
  const { nodeId, directoryId } = identity
  const broker = survivor.image.brokers.get(nodeId)
  const { host, port } =
    survivor.voters.voters.find(voter => voter.nodeId === nodeId) ??
    (broker === undefined ? place.nodeAdvertised : { host: broker.nodeHost, port: broker.nodePort })
  const name = newHistoryName({ clock: systemClock, random: systemRandom() })
  const write = recoverQuorum(survivor, { voter: { nodeId, directoryId, host, port }, name })
  const former = await replaceStore(place.metadataDirectory, write, name)
  await beginLineage(place.metadataDirectory, name)
  giveToOwnerOf(join(place.dataDirectory, 'meta.properties'), place.metadataDirectory)
  return former
}

function storeIn(from: string, own: DirectoryIdentity): string {
  const theirs = storedIdentity(from)
  if (theirs !== null && theirs.clusterId !== own.clusterId) {
    throw wrong(`${from} is of cluster ${theirs.clusterId}, and this node of ${own.clusterId}`)
  }
  const store = [from, join(from, 'quorum')].find(path => existsSync(join(path, 'level')))
  if (store === undefined) throw wrong(`${from} has no log of a metadata quorum`)
  return store
}

const internalCountsOf = (settings: Settings): ReadonlyMap<string, number> =>
  new Map([
    [consumerOffsetsTopic, settings.number('offsets.topic.num.partitions')],
    [transactionStateTopic, settings.number('transaction.state.log.num.partitions')],
    [shareGroupStateTopic, settings.number('share.coordinator.state.topic.num.partitions')],
  ])

const wrong = (message: string): ClusterError => new ClusterError('WRONG_DIRECTORY', message)
