import { availableParallelism } from 'node:os'
import { performance } from 'node:perf_hooks'
import { type Clock, nextRunMs, tickMs, schedulerOf, type Steps } from '@trimaran/common'
import {
  bean,
  Histogram,
  histogramText,
  Meter,
  type MetricsRegistry,
  sizeBounds,
} from '@trimaran/common/metrics'
import type { KafkaListener } from '@trimaran/listener/kafka-listener'
import { openFileLimit } from '@trimaran/runtime/open-file-limit'
import { processDiskIoBytes, openFileCount } from '@trimaran/runtime/process-files'
import { RecentMax } from './recent-max.ts'

const microsecondsPerSecond = 1e6
const msPerSecond = 1000
/**
 * Sampling interval for event loop delay. A stall of this length is never missed, and a shorter one
 * is sampled with the probability that it would delay a random request. Sampling more often costs
 * noticeable CPU time: 0.7% of a core at 50 per second, against 0.15%.
 */
const sampleIntervalMs = 100
/**
 * Below this utilization, a node without clients has no requests to delay and is sampled only once
 * per second.
 */
const utilizationMin = 0.05
/** The interval at which Kafka updates the rates of its beans. */
const ratesIntervalMs = 5_000
const idleWindowMs = 60_000
/** The buckets are in seconds and range from 1 ms to 16 s. */
const delayBounds = { smallest: 0.001, count: 15 }

interface LoopWatcher {
  /** Called for each sample, so it must be cheap. */
  sample(dueMs: number, nextDueMs: number): void
  hasClients(): boolean
}

/**
 * Measures event loop delay while the process has at least one node. All nodes of a process share
 * one instance, as they share the event loop.
 */
class LoopDelay {
  readonly seconds = new Histogram(delayBounds)
  maxSeconds = 0
  readonly lastMinute = new RecentMax(60)
  /** The fraction of the last minute in which the event loop was idle. */
  idleShare = 1
  #utilization = performance.eventLoopUtilization()
  readonly #watchers = new Set<LoopWatcher>()
  #timer: NodeJS.Timeout | undefined
  #lastMs = 0
  #dueMs = 0

  /** Returns a function that removes the watcher. */
  watch(watcher: LoopWatcher): () => void {
    this.#watchers.add(watcher)
    if (this.#timer === undefined) {
      this.#lastMs = performance.now()
      this.#sampleAt(this.#lastMs + sampleIntervalMs)
    }
    return () => {
      this.#watchers.delete(watcher)
      if (this.#watchers.size > 0) return
      clearTimeout(this.#timer)
      this.#timer = undefined
    }
  }

  #sampleAt(dueMs: number): void {
    this.#dueMs = dueMs
    this.#timer = setTimeout(() => this.#sample(), Math.ceil(dueMs - this.#lastMs)).unref()
  }

  #sample(): void {
    const nowMs = performance.now()
    const elapsedMs = nowMs - this.#lastMs
    const lateMs = Math.max(0, nowMs - this.#dueMs)
    this.#lastMs = nowMs
    const utilization = performance.eventLoopUtilization()
    const busy = performance.eventLoopUtilization(utilization, this.#utilization).utilization
    this.#utilization = utilization
    this.idleShare += (1 - Math.exp(-elapsedMs / idleWindowMs)) * (1 - busy - this.idleShare)
    this.seconds.record(lateMs / msPerSecond)
    this.maxSeconds = Math.max(this.maxSeconds, lateMs / msPerSecond)
    this.lastMinute.record(lateMs / msPerSecond, nowMs)
    let isIdle = busy < utilizationMin
    for (const watcher of this.#watchers) isIdle &&= !watcher.hasClients()
    const nextDueMs = nextRunMs(Math.max(nowMs, this.#dueMs), isIdle ? tickMs : sampleIntervalMs)
    for (const watcher of this.#watchers) watcher.sample(this.#dueMs, nextDueMs)
    this.#sampleAt(nextDueMs)
  }
}

const loopDelay = new LoopDelay()

/** Shares the timer that samples the event loop delay. Returns a function that unsubscribes. */
export const onLoopDelaySample = (sample: LoopWatcher['sample']): (() => void) =>
  loopDelay.watch({ sample, hasClients: () => false })

const startSeconds = performance.timeOrigin / msPerSecond

/**
 * Registers the client connection metrics, and samples event loop delay until the returned function
 * is called.
 */
export function startListenerMetrics(
  registry: MetricsRegistry,
  listener: KafkaListener,
): () => void {
  const server = (name: string, help: string) => bean('kafka.network', 'SocketServer', name, help)
  const memoryPoolUsed = server('MemoryPoolUsed', 'Bytes of requests received or being handled')
  const unread = server('UnreadResponseBytes', 'Bytes of responses that clients have not read')
  registry.gauge(memoryPoolUsed, () => listener.requestBytes)
  registry.gauge(unread, () => listener.unreadBytes)
  registry.gauge(
    server(
      'BacklogWaitMs',
      'Delay between requests applied to clients with a constant backlog, in ms',
    ),
    () => listener.backlogDelayMs,
  )
  const socket = (name: string, help: string) =>
    bean('kafka.server', 'socket-server-metrics', name, help)
  registry.gauge(
    socket('connection-count', 'Open client connections'),
    () => listener.connectionCount,
  )
  const accepted = server('ConnectionsPerSec', 'Connections accepted')
  const closed = server('ClosedConnectionsPerSec', 'Connections closed')
  registry.functionCounter(accepted, () => listener.acceptedCount)
  registry.functionCounter(closed, () => listener.acceptedCount - listener.connectionCount)
  registry.gauge(
    socket('connection-creation-rate', 'Connections accepted per second, over a minute'),
    () => registry.meterOf(accepted)?.oneMinuteRate ?? 0,
  )
  registry.gauge(
    socket('connection-close-rate', 'Connections closed per second, over a minute'),
    () => registry.meterOf(closed)?.oneMinuteRate ?? 0,
  )
  registry.functionCounter(
    server('RefusedConnectionsPerSec', 'Connections closed for exceeding a limit'),
    () => listener.rejectedCount,
  )
  listener.sasl?.registerMetrics(registry)
  registry.functionCounter(
    server('DelayedConnectionsPerSec', 'Connections that waited for max.connection.creation.rate'),
    () => listener.delayedCount,
  )
  const inFlight = server('BytesInFlight', 'Bytes buffered for clients, sampled every 100 ms')
  const requests = registry.histogram(inFlight, sizeBounds, { of: 'requests' })
  const responses = registry.histogram(inFlight, sizeBounds, { of: 'unreadResponses' })
  return loopDelay.watch({
    sample() {
      requests.record(listener.requestBytes)
      responses.record(listener.unreadBytes)
    },
    hasClients: () => listener.connectionCount > 0,
  })
}

/** Registers Kafka's process-level beans. All nodes of a process report the same values. */
export function registerProcessGauges(registry: MetricsRegistry): void {
  // Kafka has separate network and request handler threads; here the event loop does both jobs.
  const idle = 'Fraction of the last minute in which the event loop was idle'
  const idleShare = (): number => loopDelay.idleShare
  registry.gauge(
    bean('kafka.network', 'SocketServer', 'NetworkProcessorAvgIdlePercent', idle),
    idleShare,
  )
  registry.gauge(
    bean('kafka.server', 'KafkaRequestHandlerPool', 'RequestHandlerAvgIdlePercent', idle),
    idleShare,
  )
  if (processDiskIoBytes() === null) return
  registry.gauge(
    bean('kafka.server', 'KafkaServer', 'linux-disk-read-bytes', 'Bytes read from disk'),
    () => processDiskIoBytes()?.read ?? Number.NaN,
  )
  registry.gauge(
    bean('kafka.server', 'KafkaServer', 'linux-disk-write-bytes', 'Bytes written to disk'),
    () => processDiskIoBytes()?.written ?? Number.NaN,
  )
}

const cpuMicroseconds = new Meter(0)

/** Returns the process's share of total CPU capacity over the last minute. */
export const cpuLoad = (): number =>
  cpuMicroseconds.oneMinuteRate / microsecondsPerSecond / availableParallelism()

/**
 * Periodically updates the rates and recent values in the registries. Returns a function that stops
 * the updates.
 */
export function startRateUpdates(
  clock: Clock,
  registries: () => readonly MetricsRegistry[],
): () => void {
  let cancel = (): void => {}
  let isStopped = false
  const job = { name: 'metric rates', isCancelled: () => isStopped }
  const update = (): void => schedulerOf(clock).start(job, sample())
  function* sample(): Steps {
    const nowMs = clock.monotonicMs()
    const { user, system } = process.cpuUsage()
    cpuMicroseconds.sample(nowMs, user + system)
    for (const registry of registries()) yield* registry.sampleInSteps(() => clock.monotonicMs())
    cancel = clock.wakeAt(nextRunMs(nowMs, ratesIntervalMs), update)
  }
  update()
  return () => {
    isStopped = true
    cancel()
  }
}

/** Returns the process metrics, under the names that Prometheus client libraries use. */
export function processMetricsText(): string {
  const { rss, heapUsed, external, arrayBuffers } = process.memoryUsage()
  const { user, system } = process.cpuUsage()
  const p99Seconds = Math.min(loopDelay.seconds.percentile(99), loopDelay.maxSeconds)
  const recentSeconds = loopDelay.lastMinute.maxAt(performance.now())
  const gauges: readonly (readonly [name: string, value: number, help: string])[] = [
    ['process_resident_memory_bytes', rss, 'Resident memory of the process'],
    ['nodejs_heap_size_used_bytes', heapUsed, 'JavaScript heap in use'],
    ['nodejs_external_memory_bytes', external, 'Memory of buffers and native code'],
    ['nodejs_array_buffers_bytes', arrayBuffers, 'External memory used by buffers'],
    ['process_uptime_seconds', process.uptime(), 'Time since the process started, in seconds'],
    [
      'process_start_time_seconds',
      startSeconds,
      'Start time of the process, in seconds since the Unix epoch',
    ],
    ['process_open_fds', openFileCount() ?? Number.NaN, 'Open files and sockets'],
    ['process_max_fds', openFileLimit() ?? Number.NaN, 'Limit on open files and sockets'],
    [
      'nodejs_eventloop_lag_p99_seconds',
      p99Seconds,
      '99th percentile of event loop lag, in seconds',
    ],
    [
      'nodejs_eventloop_lag_max_seconds',
      loopDelay.maxSeconds,
      'Maximum event loop lag since startup, in seconds',
    ],
    [
      'nodejs_eventloop_lag_recent_max_seconds',
      recentSeconds,
      'Maximum event loop lag in the last minute, in seconds',
    ],
  ]
  const lines = gauges
    .filter(([, value]) => Number.isFinite(value))
    .map(
      ([name, value, help]) => `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${value}\n`,
    )
  const cpu = 'process_cpu_seconds_total'
  lines.push(`# HELP ${cpu} User and system CPU time\n# TYPE ${cpu} counter\n`)
  lines.push(`${cpu} ${(user + system) / microsecondsPerSecond}\n`)
  lines.push(
    histogramText(
      'nodejs_eventloop_delay_seconds',
      'Event loop delay since startup, measured as the lateness of a 100 ms timer, in seconds',
      loopDelay.seconds,
    ),
  )
  return lines.join('')
}
