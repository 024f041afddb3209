import { appendFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { formatKafkaError, withClient, type KafkaConnection } from '@trimaran/client'
import { must, type Prng } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { settingsInFile } from '@trimaran/local-cluster/processes/node-config'
import { postToNode } from '@trimaran/local-cluster/processes/node-control'
import type { ProcessCluster } from '@trimaran/local-cluster/processes/process-cluster'
import {
  formatBootstrapServers,
  logDirsOf,
  nodeDirectory,
  requireNode,
} from '@trimaran/local-cluster/processes/state'
import { until, type PendingCondition } from '@trimaran/local-cluster/processes/wait-until'
import { apis, errorCodes } from '@trimaran/protocol'
import { removePath } from '@trimaran/runtime/platform/busy-files'
import { faultRoutes } from '../faults.ts'

const stepTimeoutMs = 60_000
/**
 * The longest wait for moves to progress before the crash. Late in a long run, half of the moves
 * can take minutes.
 */
const crashDelayMaxMs = 20_000
/** Short, because a small replica moves in the time of a few fsyncs. */
const movePollIntervalMs = 5

const describeLogDirs = async (broker: KafkaConnection) =>
  (await broker.request(apis.describeLogDirs, { topics: null })).results

const replicasIn = (directories: Awaited<ReturnType<typeof describeLogDirs>>) =>
  directories.flatMap(({ logDir, topics }) =>
    topics.flatMap(({ name, partitions }) => partitions.map(each => ({ ...each, name, logDir }))),
  )

const countMoves = async (broker: KafkaConnection): Promise<number> =>
  replicasIn(await describeLogDirs(broker)).filter(({ isFutureKey }) => isFutureKey).length

/** Fails and replaces the log directories of a temporary cluster, and moves their replicas. */
export class NodeLogDirs {
  readonly #cluster: ProcessCluster
  readonly #random: Prng
  readonly #lostPaths = new Set<string>()

  constructor(cluster: ProcessCluster, random: Prng) {
    this.#cluster = cluster
    this.#random = random
  }

  /**
   * Fails a random log directory other than the first, and waits until the node reports it as
   * offline. If `isLost`, a later `replaceLost` discards its data.
   */
  async fail(node: number, { isLost }: { readonly isLost: boolean }): Promise<void> {
    const paths = this.#pathsOf(node)
    const path = this.#random.pick(paths.slice(1))
    const index = paths.indexOf(path)
    if (isLost) this.#lostPaths.add(path)
    const route = `${faultRoutes['fail-log-dir']}?index=${index}`
    await postToNode(this.#cluster.directory, requireNode(this.#cluster.state, node), route)
    await this.#withBroker(node, broker => {
      const isOffline = async (): Promise<boolean> =>
        (await describeLogDirs(broker))[index]?.errorCode === errorCodes.KAFKA_STORAGE_ERROR
      return until(`${path} is offline`, isOffline, stepTimeoutMs)
    })
  }

  /** Replaces the lost directories of a stopped node, as an operator would. */
  async replaceLost(node: number): Promise<void> {
    const { directory } = this.#cluster
    const key = 'replaced.log.dir.ids'
    for (const path of this.#pathsOf(node)) {
      if (!this.#lostPaths.delete(path)) continue
      const identity = await readFile(join(path, 'meta.properties'), 'utf8')
      const id = must(/^directory\.id=(.+)$/m.exec(identity)?.[1], `${path} has no id`)
      const ids = [(await settingsInFile(directory, node)).get(key) ?? [], id].flat()
      await removePath(path, { recursive: true })
      const config = join(nodeDirectory(directory, node), 'server.properties')
      await appendFile(config, `${key}=${ids.join()}\n`)
    }
  }

  /**
   * Starts moving every replica to the node's next log directory, and calls `crash` after up to
   * half of the moves have completed. The moves are not throttled: otherwise nearly every crash
   * would happen while data is copied, and none while a future replica replaces the current one.
   */
  crashDuringMoves(node: number, crash: () => Promise<void>): Promise<void> {
    const paths = this.#pathsOf(node)
    const remainingFraction = this.#random.between(50, 100) / 100
    return this.#withBroker(node, async broker => {
      const replicas = replicasIn(await describeLogDirs(broker)).filter(
        ({ isFutureKey }) => !isFutureKey,
      )
      const dirs = paths.map((path, index) => {
        const moved = replicas.filter(({ logDir }) => logDir === paths.at(index - 1))
        const topics = Array.from(
          Map.groupBy(moved, ({ name }) => name),
          ([name, items]) => ({ name, partitions: items.map(each => each.partitionIndex) }),
        )
        return { path, topics }
      })
      const { results } = await broker.request(apis.alterReplicaLogDirs, { dirs })
      for (const { errorCode } of results.flatMap(({ partitions }) => partitions))
        if (errorCode !== errorCodes.NONE)
          throw new CliError(`Node ${node} rejected a move: ${formatKafkaError(errorCode, null)}`)
      const deadlineMs = performance.now() + crashDelayMaxMs
      const shouldCrashNow = async (): Promise<boolean> =>
        performance.now() > deadlineMs ||
        (await countMoves(broker)) <= Math.ceil(replicas.length * remainingFraction)
      await until(`node ${node} moves replicas`, shouldCrashNow, stepTimeoutMs, movePollIntervalMs)
      await crash()
    })
  }

  /** Returns null if all directories are online and all moves are complete. */
  async pendingCondition(): Promise<PendingCondition | null> {
    for (const node of this.#cluster.nodeIds) {
      const detail = await this.#withBroker(node, async broker => {
        const directories = await describeLogDirs(broker)
        const offline = directories.find(({ errorCode }) => errorCode !== errorCodes.NONE)
        if (offline !== undefined) return `${offline.logDir} is offline`
        const moving = replicasIn(directories).filter(({ isFutureKey }) => isFutureKey)
        if (moving.length === 0) return undefined
        // Include the byte count, because the caller's stall timeout restarts whenever this text
        // changes.
        const copiedBytes = moving.reduce((sum, each) => sum + each.partitionSize, 0)
        return `node ${node} has copied ${copiedBytes} bytes of ${moving.length} moving replicas`
      }).catch((error: Error) => error.message)
      if (detail !== undefined) return { awaited: `node ${node}'s log directories`, detail }
    }
    return null
  }

  #pathsOf(node: number): string[] {
    return logDirsOf(this.#cluster.directory, node, this.#cluster.state.logDirCount)
  }

  #withBroker<T>(node: number, use: (broker: KafkaConnection) => Promise<T>): Promise<T> {
    const bootstrapServer = formatBootstrapServers([requireNode(this.#cluster.state, node)])
    return withClient({ bootstrapServer }, async client => use(await client.anyBroker()))
  }
}
