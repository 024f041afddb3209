/**
 * Finds the internal errors that nodes have during a chaos run. Clients retry, so the history may
 * not show them. The journals survive a kill, but are also polled, because some faults erase them.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { describeEvents } from '@trimaran/admin/events'
import { describeNodes } from '@trimaran/admin/nodes'
import { ClusterClient } from '@trimaran/client'
import type { ClusterEvent, EventId, NodeId } from '@trimaran/common'
import { formatNodeList } from '@trimaran/diagnostics/format'
import type { ChaosCluster } from './chaos-cluster.ts'

const pollIntervalMs = 1000
const timeoutMs = 5000
/**
 * A run is inconclusive if its last read fails, so a node that has just restarted gets more time.
 */
const finalReadAttempts = 3
/** The nodes select events by their own clocks, which can be behind in a virtual machine. */
const clockSkewMs = 10 * 60_000

interface InternalErrorSummary {
  readonly node: NodeId
  readonly place: string
  readonly count: number
  /** The last error. It is only the class for a user without ALTER on the cluster. */
  readonly error: string
}

export interface InternalErrorReport {
  readonly internalErrors: readonly InternalErrorSummary[]
  /** Why some nodes could not be checked for internal errors, or null. */
  readonly internalErrorsUnchecked: string | null
}

function summarize(event: ClusterEvent): InternalErrorSummary | null {
  const { node, count = 1 } = event
  const isCrash = event.kind === 'node.died' && event.facts.internalError === true
  if (!isCrash && event.kind !== 'node.internalError') return null
  const { code, error } = event.facts
  const place = 'place' in event.facts ? event.facts.place : 'a crash of the process'
  return { node, place, count, error: error === null ? code : `${code}: ${error}` }
}

export class InternalErrorWatch {
  readonly #connect: () => ClusterClient
  #client: ClusterClient
  readonly #startedMs = Date.now()
  readonly #seen = new Map<EventId, InternalErrorSummary>()
  /** An event absorbs its repeats, so an error during the run may only raise an earlier count. */
  readonly #countsBefore = new Map<EventId, number>()
  /** The nodes whose counts from before the run are known. */
  #baselineNodes: readonly NodeId[] = []
  #timer: NodeJS.Timeout | undefined
  #hasJournals = true

  private constructor({ bootstrapServers, security }: ChaosCluster) {
    const options = { bootstrapServers, security, retryTimeoutMs: timeoutMs }
    this.#connect = () => new ClusterClient({ ...options, clientId: 'chaos-journal' })
    this.#client = this.#connect()
  }

  static async start(cluster: ChaosCluster): Promise<InternalErrorWatch> {
    const watch = new InternalErrorWatch(cluster)
    await watch.#read({ isBeforeRun: true })
    let isPolling = false
    watch.#timer = setInterval(() => {
      if (isPolling) return
      isPolling = true
      void watch.#read().finally(() => (isPolling = false))
    }, pollIntervalMs)
    return watch
  }

  async finish(): Promise<InternalErrorReport> {
    clearInterval(this.#timer)
    let internalErrorsUnchecked: string | null = null
    for (let attempt = 0; attempt < finalReadAttempts; attempt++) {
      // A fault may have left a connection half open.
      await this.#client.close()
      this.#client = this.#connect()
      internalErrorsUnchecked = (await this.#read()) ?? (await this.#missingPermission())
      if (internalErrorsUnchecked === null) break
      await sleep(pollIntervalMs)
    }
    await this.#client.close()
    const internalErrors = [...this.#seen]
      .map(([id, each]) => ({ ...each, count: each.count - (this.#countsBefore.get(id) ?? 0) }))
      .filter(({ count }) => count > 0)
    return { internalErrors, internalErrorsUnchecked }
  }

  /** Returns why some journals could not be read, or null. */
  async #read({ isBeforeRun = false } = {}): Promise<string | null> {
    if (!this.#hasJournals) return null
    const sinceMs = this.#startedMs - clockSkewMs
    try {
      const query = { sinceMs, timeoutMs, streams: ['node'] as const }
      const { events, reportingNodes, unresponsive } = await describeEvents(this.#client, query)
      if (isBeforeRun) this.#baselineNodes = reportingNodes
      // Apache Kafka has no journal.
      if (isBeforeRun) this.#hasJournals = reportingNodes.length + unresponsive.length > 0
      for (const event of events) this.#add(event, isBeforeRun)
      return unresponsive.length === 0 ? null : `no response from ${formatNodeList(unresponsive)}`
    } catch (error) {
      // Faults make polls fail. Only the result of the last read is reported.
      return (error as Error).message
    }
  }

  /** A node does not deny a journal request, but omits the events that the user may not see. */
  async #missingPermission(): Promise<string | null> {
    if (!this.#hasJournals) return null
    try {
      const { nodes } = await describeNodes(this.#client, { topics: [] })
      const isHidden = [...nodes.values()].some(({ node }) => node === null)
      return isHidden ? 'this needs DESCRIBE on the cluster' : null
    } catch (error) {
      return (error as Error).message
    }
  }

  #add(event: ClusterEvent, isBeforeRun: boolean): void {
    const summary = summarize(event)
    if (summary === null) return
    const isOld =
      !this.#baselineNodes.includes(event.node) && (event.lastTime ?? event.time) < this.#startedMs
    if (isBeforeRun || isOld) this.#countsBefore.set(event.id, summary.count)
    // After a kill, a journal may have an older version of the event.
    else if (summary.count > (this.#seen.get(event.id)?.count ?? 0))
      this.#seen.set(event.id, summary)
  }
}
