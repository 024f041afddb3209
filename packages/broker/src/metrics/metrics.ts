import {
  bean,
  MetricsRegistry,
  sizeBounds,
  timeBounds,
  type Counter,
  type Histogram,
  type MetricLabels,
  type MetricName,
} from '@trimaran/common/metrics'
import type { privateApis, ResponseOf } from '@trimaran/protocol'
import {
  fetchedBytes,
  type ReplicationMetrics,
  replicationMetrics,
  requestBean,
} from '@trimaran/replication'

type Traffic = NonNullable<ResponseOf<typeof privateApis.describeNode>['traffic']>

export interface RequestMetrics {
  readonly requests: Counter
  readonly requestBytes: Counter
  readonly responseBytes: Counter
  readonly queueTime: Histogram
  readonly totalTime: Histogram
}

/** Counted per topic, and in total over all topics. */
export interface TopicMetrics {
  readonly messagesIn: Counter
  readonly bytesIn: Counter
  readonly bytesOut: Counter
  /** Bytes of batches rejected for exceeding max.message.bytes. */
  readonly bytesRejected: Counter
  readonly produceRequests: Counter
  readonly fetchRequests: Counter
  readonly failedProduceRequests: Counter
  readonly failedFetchRequests: Counter
}

export class BrokerMetrics {
  readonly registry: MetricsRegistry
  readonly allTopics: TopicMetrics
  readonly replication: ReplicationMetrics
  readonly consumerFetchBytes: Histogram
  /** Time of one fsync of a segment. */
  readonly flushTime: Histogram
  /**
   * Requests that closed their connection because of an unknown API key or version, or malformed
   * bytes.
   */
  readonly rejectedRequests: Counter
  readonly #byApi = new Map<number, RequestMetrics>()
  readonly #apiNames = new Map<number, string>()
  readonly #byTopic = new Map<string, TopicMetrics>()

  constructor(registry: MetricsRegistry = new MetricsRegistry()) {
    this.registry = registry
    this.allTopics = topicMetrics(registry, {})
    this.consumerFetchBytes = registry.histogram(fetchedBytes, sizeBounds, { from: 'consumer' })
    this.replication = replicationMetrics(registry)
    this.flushTime = registry.histogram(
      bean('kafka.log', 'LogFlushStats', 'LogFlushRateAndTimeMs', 'Fsync of a segment, ms'),
      timeBounds,
    )
    this.rejectedRequests = registry.counter(
      requestBean('RejectedRequestsPerSec', 'Requests that closed their connection'),
    )
  }

  forApi(apiKey: number, apiName: string): RequestMetrics {
    let metrics = this.#byApi.get(apiKey)
    if (metrics === undefined) {
      const labels = { request: apiName }
      const counter = (name: string, help: string): Counter =>
        this.registry.counter(requestBean(name, help), labels)
      const time = (name: string, help: string): Histogram =>
        this.registry.histogram(requestBean(name, help), timeBounds, labels)
      metrics = {
        requests: counter('RequestsPerSec', 'Requests handled'),
        requestBytes: counter('RequestBytes', 'Bytes of requests'),
        responseBytes: counter('ResponseBytes', 'Bytes of responses'),
        queueTime: time(
          'RequestQueueTimeMs',
          'Time from arrival at the head of the queue until handling starts, ms',
        ),
        totalTime: time(
          'TotalTimeMs',
          'Time from the start of handling until the response, including waits, ms',
        ),
      }
      this.#byApi.set(apiKey, metrics)
      this.#apiNames.set(apiKey, apiName)
    }
    return metrics
  }

  /** Returns an API's throttle time histogram, which is created on its first throttled request. */
  throttleTime(apiKey: number): Histogram {
    const name = requestBean('ThrottleTimeMs', 'Throttle time imposed by quotas, ms')
    return this.registry.histogram(name, timeBounds, { request: this.#apiNames.get(apiKey) ?? '' })
  }

  countError(apiName: string, error: string): void {
    const name = requestBean('ErrorsPerSec', 'Responses with a top-level error')
    this.registry.counter(name, { request: apiName, error }).add()
  }

  /** Call this only for existing topics, so that clients cannot create arbitrary labels. */
  forTopic(topic: string): TopicMetrics {
    let metrics = this.#byTopic.get(topic)
    if (metrics === undefined) {
      metrics = topicMetrics(this.registry, { topic })
      this.#byTopic.set(topic, metrics)
    }
    return metrics
  }

  /**
   * Returns a topic's traffic, or the total if `topic` is null. Returns null for a topic that no
   * client has used on this broker.
   */
  trafficOf(topic: string | null, withRates: boolean): Traffic | null {
    const counters = topic === null ? this.allTopics : this.#byTopic.get(topic)
    if (counters === undefined) return null
    const meter = (key: keyof Traffic): Traffic[keyof Traffic] => {
      const count = counters[key].value
      const rateMeter =
        withRates && count > 0
          ? this.registry.meterOf(topicBeans[key], topic === null ? {} : { topic })
          : null
      const rates =
        rateMeter === null
          ? []
          : [rateMeter.oneMinuteRate, rateMeter.fiveMinuteRate, rateMeter.fifteenMinuteRate]
      return { count, rates }
    }
    return {
      messagesIn: meter('messagesIn'),
      bytesIn: meter('bytesIn'),
      bytesOut: meter('bytesOut'),
      bytesRejected: meter('bytesRejected'),
      failedProduceRequests: meter('failedProduceRequests'),
      failedFetchRequests: meter('failedFetchRequests'),
    }
  }

  topicDeleted(topic: string): void {
    if (!this.#byTopic.delete(topic)) return
    for (const name of Object.values(topicBeans)) this.registry.remove(name, { topic })
  }
}

const topicBean = (name: string, help: string): MetricName =>
  bean('kafka.server', 'BrokerTopicMetrics', name, help)

const topicBeans: Readonly<Record<keyof TopicMetrics, MetricName>> = {
  messagesIn: topicBean('MessagesInPerSec', 'Records appended for clients'),
  bytesIn: topicBean('BytesInPerSec', 'Bytes of batches appended for clients'),
  bytesOut: topicBean('BytesOutPerSec', 'Bytes of batches sent to consumers'),
  bytesRejected: topicBean(
    'BytesRejectedPerSec',
    'Total size of batches rejected for exceeding max.message.bytes',
  ),
  produceRequests: topicBean(
    'TotalProduceRequestsPerSec',
    'Produce requests, counted per partition',
  ),
  fetchRequests: topicBean('TotalFetchRequestsPerSec', 'Fetch requests, counted per partition'),
  failedProduceRequests: topicBean(
    'FailedProduceRequestsPerSec',
    'Failed produces, counted per partition',
  ),
  failedFetchRequests: topicBean(
    'FailedFetchRequestsPerSec',
    'Failed fetches, counted per partition',
  ),
}

function topicMetrics(registry: MetricsRegistry, labels: MetricLabels): TopicMetrics {
  const counter = (key: keyof TopicMetrics): Counter => registry.counter(topicBeans[key], labels)
  return {
    messagesIn: counter('messagesIn'),
    bytesIn: counter('bytesIn'),
    bytesOut: counter('bytesOut'),
    bytesRejected: counter('bytesRejected'),
    produceRequests: counter('produceRequests'),
    fetchRequests: counter('fetchRequests'),
    failedProduceRequests: counter('failedProduceRequests'),
    failedFetchRequests: counter('failedFetchRequests'),
  }
}
