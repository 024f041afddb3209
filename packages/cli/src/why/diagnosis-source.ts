/**
 * Collects the events for `trimaran why`. Each node records cluster events, with their causes, in
 * an event journal on disk. Running nodes are queried for it, and the files of stopped nodes are
 * read directly.
 */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { ClusterClient } from '@trimaran/client'
import { composeDirectory, composeProgram } from '@trimaran/local-cluster/containers/compose-file'
import { settingsInFile } from '@trimaran/local-cluster/processes/node-config'
import {
  formatBootstrapServers,
  defaultDirectory,
  nodeDirectory,
  findProcessAsync,
  readState,
} from '@trimaran/local-cluster/processes/state'
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { diagnoseAndConfirm, type Diagnosis } from '@trimaran/admin/diagnosis'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import {
  evaluateStoppedCluster,
  type RemedyContext,
  type HealthVerdict,
} from '@trimaran/diagnostics/verdict'
import type { HealthSnapshot } from '@trimaran/diagnostics/health-snapshot'
import { journalDirectoryName, readJournal } from '@trimaran/server/journal/read-files'
import { composeArgs, searchContainers } from '../find-cluster.ts'
import { clusterDirEnvVar } from '../program/cluster-selection.ts'
import { isUnavailable } from './unavailable.ts'

export interface ClusterReport {
  /** The cluster's current health, with its cause and suggested fixes. */
  readonly verdict: HealthVerdict
  readonly history: EventHistory
  /** This and `responses` are null if only files were read. */
  readonly snapshot: HealthSnapshot | null
  readonly responses: Diagnosis['responses'] | null
  /** The nodes whose journals were read. */
  readonly reportingNodes: readonly NodeId[]
  readonly unresponsive: readonly NodeId[]
  readonly isTruncated: boolean
}

export interface SourceOptions {
  readonly bootstrapServer: string
  readonly context: string | undefined
  readonly commandConfig?: string
  readonly dir?: string
  /** True if `--bootstrap-server` was passed on the command line. */
  readonly hasExplicitBootstrap: boolean
}

const defaultKafkaAddress = 'localhost:9092'

export class DiagnosisSource {
  /** The directory that contains the cluster's files, if known. */
  readonly directory: string | null
  readonly #options: SourceOptions
  #previous: Diagnosis | undefined
  #composeArgs: Promise<readonly string[]> | undefined
  /** The processes of a `cluster up` cluster, as of the last `read`. */
  #processes: readonly { readonly id: NodeId; readonly state: string }[] = []

  constructor(options: SourceOptions) {
    this.#options = options
    const { dir, hasExplicitBootstrap, context, bootstrapServer } = options
    const localDirectory = process.env[clusterDirEnvVar] ?? defaultDirectory
    const nodes =
      hasExplicitBootstrap || context !== undefined || dir !== undefined
        ? undefined
        : readState(localDirectory)?.nodes
    const isLocalCluster =
      nodes !== undefined &&
      [formatBootstrapServers(nodes), defaultKafkaAddress].includes(bootstrapServer)
    this.directory = dir ?? (isLocalCluster ? localDirectory : null)
  }

  async #refreshProcesses(): Promise<void> {
    const { directory } = this
    if (directory === null) return
    this.#processes = await Promise.all(
      (readState(directory)?.nodes ?? []).map(async ({ id }) => ({
        id,
        state: (await findProcessAsync(directory, id)).state,
      })),
    )
  }

  get hasRunningNode(): boolean {
    return this.#processes.some(({ state }) => state !== 'down')
  }

  get paused(): NodeId[] {
    return this.#processes.flatMap(({ id, state }) => (state === 'paused' ? [id] : []))
  }

  get isLocal(): boolean {
    return this.directory !== null && (readState(this.directory)?.nodes.length ?? 0) > 0
  }

  /**
   * Returns how the cluster was started and which connection flags select it, so that suggested
   * commands can be run as printed.
   */
  async #remedyContext(isLocalCluster: boolean): Promise<RemedyContext> {
    const { hasExplicitBootstrap, bootstrapServer, context, commandConfig, dir } = this.#options
    const cluster = hasExplicitBootstrap
      ? ['-b', bootstrapServer]
      : context !== undefined
        ? ['--context', context]
        : isLocalCluster && dir !== undefined
          ? ['--dir', dir]
          : []
    const isCompose =
      cluster.length === 0 &&
      composeDirectory() !== null &&
      /^(localhost|127\.)/.test(bootstrapServer)
    if (isCompose && !isLocalCluster) this.#composeArgs ??= findComposeArgs()
    return {
      composeArgs: await this.#composeArgs,
      startedBy: isLocalCluster ? 'cluster up' : isCompose ? 'container' : 'unknown',
      directory: dir,
      connectionArgs: [
        ...cluster,
        ...(commandConfig === undefined ? [] : ['--command-config', commandConfig]),
      ],
    }
  }

  /** Queries the cluster, falling back to its journal files if no node responds. */
  async read(client: ClusterClient, eventsMax: number): Promise<ClusterReport> {
    await this.#refreshProcesses()
    if (this.#options.dir !== undefined && !this.hasRunningNode) return this.#readFiles()
    try {
      return await this.#queryCluster(client, eventsMax)
    } catch (error) {
      if (!isUnavailable(error) || this.directory === null) throw error
      await this.#refreshProcesses()
      return this.#readFiles()
    }
  }

  async #queryCluster(client: ClusterClient, eventsMax: number): Promise<ClusterReport> {
    const processes = this.hasRunningNode ? this.#processes : []
    const nodeIdsInState = (targetState: string): NodeId[] =>
      processes.filter(({ state }) => state === targetState).map(({ id }) => id)
    const stoppedJournals = await Promise.all(
      nodeIdsInState('down').map(async id => readJournal(await this.#dataDirectory(id))),
    )
    const found = await diagnoseAndConfirm(client, {
      ...(await this.#remedyContext(processes.length > 0)),
      paused: this.paused,
      extraEvents: stoppedJournals.flat(),
      eventsMax,
      previous: this.#previous,
    })
    this.#previous = found
    const readFromDisk = nodeIdsInState('down').filter(
      (_, index) => (stoppedJournals[index]?.length ?? 0) > 0,
    )
    return {
      verdict: found.verdict,
      history: found.history,
      snapshot: found.snapshot,
      responses: found.responses,
      isTruncated: found.isTruncated,
      reportingNodes: [...found.reportingNodes, ...readFromDisk],
      unresponsive: found.unresponsive.filter(id => !readFromDisk.includes(id)),
    }
  }

  async #dataDirectory(id: NodeId): Promise<string> {
    const directory = this.directory ?? ''
    const nodePath = nodeDirectory(directory, id)
    // A `cluster bundle` archive contains the journal but no server.properties.
    if (existsSync(join(nodePath, journalDirectoryName))) return nodePath
    // In a copied directory, log.dirs still points to the original location.
    const defaultPath = join(nodePath, 'data')
    if (existsSync(join(defaultPath, journalDirectoryName))) return defaultPath
    return (await settingsInFile(directory, id)).get('log.dirs')?.split(',')[0] ?? defaultPath
  }

  async #readFiles(): Promise<ClusterReport> {
    const directory = this.directory ?? ''
    const processes = this.#processes
    const dataDirectories =
      processes.length > 0
        ? await Promise.all(processes.map(({ id }) => this.#dataDirectory(id)))
        : journalsIn(directory)
    const events: ClusterEvent[] = (
      await Promise.all(dataDirectories.map(each => readJournal(each)))
    ).flat()
    if (events.length === 0) {
      throw new CliError(
        `There is no journal in ${resolve(directory)}. Specify a cluster directory, a node's data directory, or a directory containing several of those.`,
      )
    }
    const nodesWithEvent = (test: (event: ClusterEvent) => boolean): Set<NodeId> =>
      new Set(events.filter(test).flatMap(({ about }) => about.nodes ?? []))
    // Ids that start with `m` belong to replicated metadata events, which every journal has. Only
    // local events show whose journal was read.
    const reportingNodes = new Set(
      events.filter(({ id }) => !id.startsWith('m')).map(({ node }) => node),
    )
    const unregistered = nodesWithEvent(({ kind }) => kind === 'broker.unregistered')
    const { paused } = this
    const context = await this.#remedyContext(processes.length > 0)
    return {
      verdict: evaluateStoppedCluster(events, context, paused),
      history: new EventHistory(events, { paused }),
      snapshot: null,
      responses: null,
      reportingNodes: [...reportingNodes],
      unresponsive: [...nodesWithEvent(({ kind }) => kind === 'broker.registered')].filter(
        id => !reportingNodes.has(id) && !unregistered.has(id),
      ),
      isTruncated: false,
    }
  }
}

/** Without its containers, the project is assumed to be that of the default compose file. */
export async function findComposeArgs(): Promise<readonly string[]> {
  const found = await searchContainers().catch((error: unknown) => {
    // Several projects are running. The cluster was selected otherwise, so it can be diagnosed.
    if (error instanceof CliError) return null
    throw error
  })
  return found?.cluster ? composeArgs(found.cluster) : composeProgram()
}

/**
 * Returns the data directories that have a journal: `directory` itself, or otherwise the node
 * directories in it.
 */
function journalsIn(directory: string): string[] {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) return []
  const withJournal = (path: string): string[] =>
    [path, join(path, 'data')].filter(each => existsSync(join(each, journalDirectoryName)))
  const directJournal = withJournal(directory)
  const found =
    directJournal.length > 0
      ? directJournal
      : readdirSync(directory).flatMap(name => withJournal(join(directory, name)))
  return found.length > 0 ? found : [directory]
}
