/**
 * Finds the topics whose traffic is known. A leader that does not respond may still accept writes,
 * so a sum over the other nodes would understate them.
 */
import type { ClusterClient, TopicMetadata } from '@trimaran/client'
import type { NodeId } from '@trimaran/common'
import { hasTraffic, rateSpanMs, type NodeRates } from './rates.ts'
import { seriesStepMs } from './time-series.ts'

/** An idle console samples once per step, so it uses a response one or two steps later. */
const metadataAgeMaxMs = 3 * seriesStepMs

/** A partition without a leader has no traffic, so it needs no report. */
export const haveLeadersReported = (
  topic: TopicMetadata,
  reporting: ReadonlySet<NodeId>,
): boolean => topic.partitions.every(({ leaderId }) => leaderId < 0 || reporting.has(leaderId))

interface NodeReport {
  readonly timeMs: number
  readonly isUnresponsive: boolean
  readonly rates: NodeRates
}

/**
 * Returns the topics whose rates lack the last traffic of a node that has just stopped responding,
 * even if they have new leaders already.
 */
export const topicsWithLostTraffic = (nodes: Iterable<NodeReport>, nowMs: number): Set<string> =>
  new Set(
    [...nodes]
      .filter(({ isUnresponsive, timeMs }) => isUnresponsive && nowMs - timeMs < rateSpanMs)
      .flatMap(({ rates }) => [...rates.topics].filter(([, each]) => hasTraffic(each)))
      .map(([name]) => name),
  )

/** Lists the leaders in the background, so that no sample waits for them during an outage. */
export class LeaderWatch {
  readonly #client: ClusterClient
  #last: { readonly topics: readonly TopicMetadata[]; readonly receivedMs: number } | null = null
  #isPending = false

  constructor(client: ClusterClient) {
    this.#client = client
  }

  /** Returns the names of the topics that are known to have only `reporting` nodes as leaders. */
  reportedTopics(reporting: ReadonlySet<NodeId>): ReadonlySet<string> {
    this.dropIfOutdated()
    if (this.#ageMs >= seriesStepMs && !this.#isPending) void this.#refresh()
    const reported = this.#last?.topics.filter(topic => haveLeadersReported(topic, reporting))
    return new Set(reported?.map(({ name }) => name ?? ''))
  }

  /** The listing has every partition of the cluster, so it is released once it is too old. */
  dropIfOutdated(): void {
    if (this.#ageMs > metadataAgeMaxMs) this.#last = null
  }

  get #ageMs(): number {
    return Date.now() - (this.#last?.receivedMs ?? -Infinity)
  }

  async #refresh(): Promise<void> {
    this.#isPending = true
    // After a failure, the charts of all topics show a gap.
    const metadata = await this.#client.metadata(null).catch(() => null)
    this.#last = { topics: metadata?.topics ?? [], receivedMs: Date.now() }
    this.#isPending = false
  }
}
