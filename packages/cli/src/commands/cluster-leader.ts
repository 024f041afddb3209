/** `cluster kill --leader-of` kills a partition's leader and reports the failover. */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  hasLiveLeader,
  fetchView,
  type ClusterView,
  type PartitionView,
} from '@trimaran/local-cluster/processes/cluster-view'
import type { ManagedCluster } from '@trimaran/local-cluster/processes/managed-cluster'
import { CliError, formatCount, UsageError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { formatDirFlag, requireCluster } from '../find-cluster.ts'
import { dim, printJson, printLine } from '@trimaran/terminal/output'
import type { ClusterCommandOptions } from '../program/options.ts'

interface PartitionSelector {
  readonly topic: string
  /** Null selects the partition with the most records. */
  readonly partition: number | null
}

/**
 * How long to wait for a new leader. A killed node is normally detected by its refused connections,
 * and at the latest by the 9 s broker session timeout.
 */
const failoverTimeoutMs = 20_000
const pollIntervalMs = 100
/** Print a progress message if the failover takes longer than this. */
const progressDelayMs = 2_000

export async function killLeader(text: string, options: ClusterCommandOptions): Promise<void> {
  const selector = parsePartitionSelector(text)
  const cluster = await requireCluster(options.dir)
  const before = choosePartition(await fetchView(cluster), selector)
  const { topic, partition, leader: id } = before
  const name = `${topic}-${partition}`
  const records = recordCount(before)
  await cluster.applyAction('kill', id)
  if (options.json !== true) {
    const recordsText = records === 0 ? 'no records yet' : formatCount(records, 'record')
    printLine(`Killed node ${id}, the leader of ${name} (${recordsText}).`)
  }
  const next = await waitForFailover(cluster, before)
  if (options.json === true) {
    const newLeader = typeof next === 'string' ? null : next.leader
    printJson({ id, ...(await cluster.stateOf(id)), led: { topic, partition, records, newLeader } })
    return
  }
  printLine(
    typeof next === 'string'
      ? `No new leader was elected: ${next}.`
      : `Node ${next.leader} is the new leader and has ${formatCount(recordCount(next, next.logEndOffset), 'record')}.`,
  )
  printLine(dim(`To restart the node: trimaran cluster restart ${id}${formatDirFlag(options.dir)}`))
}

function parsePartitionSelector(text: string): PartitionSelector {
  const [, topic, partition] = /^([^:]+)(?::(\d+))?$/.exec(text) ?? []
  if (topic === undefined)
    throw new UsageError(
      `--leader-of must be a topic or topic:partition, such as orders:0, not "${text}".`,
    )
  return { topic, partition: partition === undefined ? null : Number(partition) }
}

/**
 * Estimates the record count from the offset range, which also includes transaction markers and
 * records removed by compaction.
 */
const recordCount = (
  { logStartOffset, highWatermark }: PartitionView,
  end = highWatermark,
): number => (end ?? 0) - (logStartOffset ?? 0)

function choosePartition(
  view: ClusterView,
  { topic, partition }: PartitionSelector,
): PartitionView {
  if (view.epoch < 0)
    throw new CliError(
      'No node is responding, so the leader is unknown. See: trimaran cluster status',
    )
  const all = view.topics.find(({ name }) => name === topic)?.partitions
  if (all === undefined)
    throw new CliError(`There is no topic "${topic}". See: trimaran topics list`)
  const candidates = all.filter(each => partition === null || each.partition === partition)
  if (candidates.length === 0) {
    const available = all.length === 1 ? 'only partition 0' : `partitions 0 to ${all.length - 1}`
    throw new CliError(`There is no partition ${partition}; ${topic} has ${available}.`)
  }
  const [largest] = candidates
    .filter(each => hasLiveLeader(each, view.nodes))
    .toSorted((a, b) => recordCount(b) - recordCount(a) || a.partition - b.partition)
  if (largest !== undefined) return largest
  const prefix =
    partition === null ? `No partition of ${topic} has a` : `${topic}-${partition} has no`
  throw new CliError(`${prefix} running leader. For details: trimaran cluster status`)
}

/**
 * Waits for the failover. Returns the partition's new state, or the reason why no leader was
 * elected.
 */
async function waitForFailover(
  cluster: ManagedCluster,
  { topic, partition, leader, isr }: PartitionView,
): Promise<PartitionView | string> {
  if (isr.length === 1) return 'no other replica was in sync'
  const startedMs = performance.now()
  let isAnnounced = false
  for (;;) {
    const { topics, quorum, nodes } = await fetchView(cluster, name => name === topic)
    const current = topics[0]?.partitions.find(each => each.partition === partition)
    if (current !== undefined && current.leader !== leader && current.logEndOffset !== null)
      return current
    const alive = nodes.filter(
      ({ id, state }) => quorum.voters.includes(id) && state !== 'down' && state !== 'paused',
    )
    if (alive.length * 2 <= quorum.voters.length)
      return `an election needs more than ${alive.length} of ${formatCount(quorum.voters.length, 'voter')}`
    const waitedMs = performance.now() - startedMs
    if (waitedMs > failoverTimeoutMs) return `timed out after ${formatDuration(failoverTimeoutMs)}`
    if (waitedMs > progressDelayMs && !isAnnounced) {
      isAnnounced = true
      process.stderr.write(
        'Waiting for the other nodes to detect the failure and elect a leader…\n',
      )
    }
    await sleep(pollIntervalMs)
  }
}
