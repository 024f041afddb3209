import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { postToNode } from '@trimaran/local-cluster/processes/node-control'
import { decodeTextFile } from '@trimaran/common/text-file'
import { pauseUnsupportedReason, sendSignal } from '@trimaran/runtime/platform/process-control'
import { spawnNode, stopNodes, waitUntilExited } from '@trimaran/local-cluster/processes/processes'
import { waitUntilReady } from '@trimaran/local-cluster/processes/startup'
import { nodeDirectory, readPid, requireNode } from '@trimaran/local-cluster/processes/state'
import { CliError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import type { ProcessCluster } from '@trimaran/local-cluster/processes/process-cluster'
import { untilRecovered, type PendingCondition } from '@trimaran/local-cluster/processes/wait-until'
import type { LinkNetwork } from '../network/link-network.ts'
import { faults, mechanismOf, faultRoutes, type Action, type Fault } from '../faults.ts'
import type { NodeFiles } from './node-files.ts'
import type { NodeLogDirs } from './node-log-dirs.ts'
import { pendingQuorumCondition } from './quorum-recovery.ts'
import type { Leaders, Target } from './target.ts'

/** How long to wait for a killed process to exit. */
const exitTimeoutMs = 5000
/**
 * Simulated power loss truncates every unsynced file before exiting, which is slow on a busy disk.
 */
const powerCutTimeoutMs = 60_000
/**
 * How long recovery may make no progress. Log recovery and rejoining the ISR are slow on a busy
 * machine.
 */
const recoveryStallTimeoutMs = 60_000
/**
 * The total time limit for recovery. A replica corrupted by power loss is fetched again from the
 * start.
 */
const recoveryTimeoutMs = 600_000

/** Injects the faults of a chaos run into a cluster of local processes. */
export class LocalTarget implements Target {
  readonly nodes: readonly number[]
  readonly supportedFaults: ReadonlySet<Fault>
  readonly electionTimeoutMs = 30_000
  readonly #cluster: ProcessCluster
  /**
   * `currentLeaders` covers the first topic. `awaitRecovery` waits for the partitions of all
   * topics.
   */
  readonly #topics: readonly string[]
  /** Null if the nodes connect without proxies, in which case network faults are unavailable. */
  readonly #network: LinkNetwork | null
  /** Null unless the run is allowed to destroy the cluster's files. */
  readonly #files: NodeFiles | null
  /** Null unless the cluster is temporary and has several log directories per node. */
  readonly #logDirs: NodeLogDirs | null

  constructor(
    cluster: ProcessCluster,
    topics: readonly string[],
    network: LinkNetwork | null,
    files: NodeFiles | null = null,
    logDirs: NodeLogDirs | null = null,
  ) {
    this.#logDirs = logDirs
    this.#files = files
    this.#cluster = cluster
    this.#topics = topics
    this.#network = network
    this.nodes = cluster.nodeIds
    const isEnabled = (key: string): boolean =>
      this.nodes.every(node => isEnabledOn(cluster.directory, node, key))
    // `route` faults are triggered through the node's HTTP fault injection routes.
    const route = isEnabled('test.faults')
    const supportedMechanisms = {
      signal: true,
      proxy: network !== null,
      route,
      files: files !== null,
      logDirs: route && logDirs !== null,
      store: route && isEnabled('remote.log.storage.system.enable'),
    }
    const canPause = pauseUnsupportedReason() === null
    this.supportedFaults = new Set(
      faults.filter(fault =>
        fault === 'pause' ? canPause : supportedMechanisms[mechanismOf(fault)],
      ),
    )
  }

  async applyAction(action: Action, node: number): Promise<void> {
    switch (action) {
      case 'kill':
        sendSignal(this.#cluster.pid(node), 'SIGKILL')
        return this.#requireExit(node, action, exitTimeoutMs)
      case 'pause':
        return sendSignal(this.#cluster.pid(node), 'SIGSTOP')
      case 'resume':
        return sendSignal(this.#cluster.pid(node), 'SIGCONT')
      case 'stop':
        return this.#stop(node)
      case 'start':
        return this.#start(node)
      case 'cut':
      case 'unplug':
      case 'mute':
      case 'deafen':
      case 'slow-links':
        return this.#network?.inject(node, action)
      case 'reconnect':
        return this.#network?.reconnect(node)
      case 'slow-disk':
      case 'repair-disk':
      case 'fill-disk':
      case 'fail-store':
      case 'hang-store':
      case 'flaky-store':
      case 'repair-store':
        return this.#post(node, faultRoutes[action])
      case 'cut-power':
        // The node dies before it responds.
        await this.#post(node, faultRoutes[action]).catch(() => {})
        return this.#requireExit(node, action, powerCutTimeoutMs)
      case 'fail-log-dir':
      case 'lose-log-dir':
        return this.#requireLogDirs(action).fail(node, { isLost: action === 'lose-log-dir' })
      case 'repair-log-dir':
      case 'replace-log-dir':
        // This throws if the node has exited, which a failed directory must not cause.
        this.#cluster.pid(node)
        await this.#stop(node)
        if (action === 'replace-log-dir') await this.#requireLogDirs(action).replaceLost(node)
        return this.#start(node)
      case 'kill-during-move':
      case 'cut-power-during-move':
        return this.#requireLogDirs(action).crashDuringMoves(node, () =>
          this.applyAction(action === 'kill-during-move' ? 'kill' : 'cut-power', node),
        )
      default:
        if (this.#files === null)
          throw new CliError(
            `${action} requires a temporary cluster and a scenario that lists a file fault in its needs.`,
          )
        return action === 'back-up'
          ? this.#files.backUp(node)
          : this.#files.applyFault(action, node)
    }
  }

  #requireLogDirs(action: Action): NodeLogDirs {
    if (this.#logDirs !== null) return this.#logDirs
    throw new CliError(`${action} requires a temporary cluster with --log-dirs 2 or more.`)
  }

  async awaitRecovery(onWait?: (awaited: string) => void): Promise<void> {
    const problem = async (): Promise<string | null> => {
      const pending =
        (await this.#pendingCondition()) ?? (await this.#logDirs?.pendingCondition()) ?? null
      if (pending !== null) onWait?.(pending.awaited)
      return pending?.detail ?? null
    }
    do await untilRecovered(problem, recoveryStallTimeoutMs, recoveryTimeoutMs)
    while (await this.#files?.restoreZeroedRanges())
  }

  async #pendingCondition(): Promise<PendingCondition | null> {
    const cluster = this.#cluster
    if ((this.#files ?? this.#logDirs) === null)
      return cluster.pendingCondition({ topics: this.#topics })
    // File and directory faults also affect the internal topics and the quorum.
    return (
      (await cluster.pendingCondition()) ??
      pendingQuorumCondition(cluster.bootstrapServers, this.nodes)
    )
  }

  async currentLeaders(): Promise<Leaders> {
    const [newest] = await this.#cluster.statuses()
    if (newest === undefined) return { leaders: [], controller: -1 }
    const leaders: number[] = []
    for (const { topic, partition, leader } of newest.partitions) {
      if (topic === this.#topics[0]) leaders[partition] = leader
    }
    return { leaders, controller: newest.controllerId }
  }

  async #stop(node: number): Promise<void> {
    const killed = await stopNodes(this.#cluster.directory, [node])
    if (killed.length > 0)
      throw new CliError(`Node ${node} did not shut down and was killed; see its node.log.`)
  }

  async #start(node: number): Promise<void> {
    const { directory, state } = this.#cluster
    if (readPid(directory, node) !== null) return
    spawnNode(directory, state, node)
    await waitUntilReady(directory, { ...state, nodes: [requireNode(state, node)] })
  }

  async #requireExit(node: number, action: Action, timeoutMs: number): Promise<void> {
    if (await waitUntilExited(this.#cluster.directory, node, timeoutMs)) return
    throw new CliError(
      `Node ${node} is still running ${formatDuration(timeoutMs)} after ${action}.`,
    )
  }

  #post(node: number, path: string): Promise<void> {
    return postToNode(this.#cluster.directory, requireNode(this.#cluster.state, node), path)
  }
}

/** Returns true if the node's config file enables the key, as `cluster up --override` does. */
function isEnabledOn(directory: string, node: number, key: string): boolean {
  const file = join(nodeDirectory(directory, node), 'server.properties')
  if (!existsSync(file)) return false
  const text = decodeTextFile(readFileSync(file), file, message => new CliError(message))
  const lines = text.matchAll(/^\s*([\w.]+)\s*[=:]\s*true\s*$/gm)
  return [...lines].some(([, name]) => name === key)
}
