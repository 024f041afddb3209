/**
 * `trimaran cluster down --wipe`. Quarantined records are those that a node moved to a `*-stray`
 * directory instead of deleting them.
 */
import { join } from 'node:path'
import { endpointOf, fetchStatus } from '@trimaran/local-cluster/processes/node-status'
import { probePort } from '@trimaran/local-cluster/processes/processes'
import { type LocalClusterState, nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { CliError, formatCount } from '@trimaran/common/tool'
import { emptyImage } from '@trimaran/metadata'
import { readStore } from '@trimaran/storage/quorum-store/recovery-files'
import { readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { printWarning } from '@trimaran/terminal/output'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { removedNodeDirectories } from '../strays/stray-directories.ts'
import { listUnrestoredStrays } from '../strays/removed-nodes.ts'
import { formatCountAndNames } from './name-lists.ts'

/** Deletes the data of a stopped local cluster and returns a summary of what was deleted. */
export async function wipe(directory: string, state: LocalClusterState) {
  await requireStopped(directory, state)
  const nodes = state.nodes.map(({ id }) => nodeDirectory(directory, id))
  const all = [...nodes, ...removedNodeDirectories(directory)]
  const deleted = await summarizeData(all).catch((error: Error) => {
    // Corrupt data is a common reason to wipe, so continue.
    printWarning(`The data cannot be read, and is deleted without a summary: ${error.message}`)
    return null
  })
  // Windows may close the files of a process shortly after it has exited.
  for (const path of all) await removePath(path, { recursive: true, force: true, maxRetries: 5 })
  if (state.isSecured === true)
    (await import('@trimaran/local-cluster/processes/secured')).removeSecrets(directory)
  await removePath(join(directory, 'cluster.json'), { force: true })
  if (deleted === null) return { deleted, text: 'Deleted all data.' }
  const { topics, users, aclCount, quarantinedPartitions: quarantined } = deleted
  const items = [
    topics === null ? 'all topics, users and ACLs' : formatCountAndNames(topics, 'topic'),
    quarantined.length > 0 &&
      `quarantined records of ${formatCountAndNames(quarantined, 'partition')}`,
    users.length > 0 && formatCountAndNames(users, 'user'),
    aclCount > 0 && formatCount(aclCount, 'ACL'),
    state.isSecured === true && 'the certificates and passwords',
    'and all group offsets, quotas and settings',
  ]
  return { deleted, text: `Deleted ${items.filter(item => item !== false).join(', ')}.` }
}

/** Allows for a slow response on a busy machine. */
const statusTimeoutMs = 3_000

/**
 * Checks the ports, because a node whose process cannot be identified has not been stopped. Its PID
 * file may be lost, or it may run in another PID namespace.
 */
async function requireStopped(directory: string, state: LocalClusterState): Promise<void> {
  for (const node of state.nodes) {
    const probeBoundPorts = (): Promise<boolean[]> =>
      Promise.all(
        [node.nodePort, node.httpPort].map(async port => (await probePort(port)) === 'EADDRINUSE'),
      )
    if (!(await probeBoundPorts()).includes(true)) continue
    const status = await fetchStatus(endpointOf(directory, node), statusTimeoutMs)
    // Another cluster may use the same ports. Without a response, probe again: a paused node still
    // holds both ports, but one that was exiting has released them.
    const mayBeRunning =
      status === null
        ? !(await probeBoundPorts()).includes(false)
        : status.clusterId === state.clusterId
    if (mayBeRunning)
      throw new CliError(
        `Nothing was deleted: node ${node.id} appears to be running, but ${join(nodeDirectory(directory, node.id), 'node.pid')} does not identify its process. Stop the process that listens on 127.0.0.1:${node.httpPort}, and try again.`,
      )
  }
}

/** `topics` is null if no node has readable metadata. */
async function summarizeData(nodeDirectories: readonly string[]) {
  let image = emptyImage
  for (const path of nodeDirectories) {
    // Replay the node's metadata log, and keep the most recent image of all nodes.
    const stored = readSurvivingMetadata((await readStore(join(path, 'data', 'quorum'))).durable)
    if (stored.endOffset > image.endOffset) ({ image } = stored)
  }
  const strays = nodeDirectories.flatMap(listUnrestoredStrays).map(({ metadata: stray }) => stray)
  return {
    topics: image === emptyImage ? null : [...image.topicsByName.keys()].toSorted(),
    users: [...image.scramCredentials.keys()].toSorted(),
    aclCount: image.acls.size,
    quarantinedPartitions: [...new Set(strays.map(stray => `${stray.topic}-${stray.partition}`))],
  }
}
