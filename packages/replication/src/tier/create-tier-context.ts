/** Creates the config, clock and object store that a broker's tiered storage components share. */
import {
  type Clock,
  sleepFor,
  TokenBucket,
  schedulerUntil,
  withScheduler,
  namedLogger,
} from '@trimaran/common'
import { type ObjectStore, ObjectStoreError } from '@trimaran/common/object-store'
import { effectiveBrokerConfig, type Image, Settings } from '@trimaran/metadata'
import type { TierConfig, TierContext } from '@trimaran/tiering/context'
import { TierMonitor } from '@trimaran/tiering/monitor'
import { withSourceStore } from '@trimaran/tiering/source-store'
import type { Services } from '../services.ts'
import type { TierOptions } from '../types.ts'

export type TierContextServices = Services<
  | 'brokerEpoch'
  | 'brokerId'
  | 'clock'
  | 'controller'
  | 'emit'
  | 'logEvent'
  | 'random'
  | 'table'
  | 'timers'
>

export function createTierContext(
  replication: TierContextServices,
  options: TierOptions,
  isStopped: () => boolean,
): TierContext {
  const { brokerId, random, controller, emit, brokerEpoch, table } = replication
  const logEvent = namedLogger(replication.logEvent, 'tiering')
  const clock = stoppableClock(replication)
  let cached: { readonly configs: Image['configs']; readonly config: TierConfig } | undefined
  const config = (): TierConfig => {
    const { image } = table
    if (cached?.configs !== image.configs)
      cached = { configs: image.configs, config: readTierConfig(image, options, brokerId) }
    return cached.config
  }
  const reject = (): Promise<never> => Promise.reject(noStoreError(brokerId))
  const own = options.store ?? unconfiguredStore(reject)
  const stores = options.sourceStore && { own, source: options.sourceStore }
  return {
    brokerId,
    clusterId: options.clusterId,
    properties: options.properties,
    clock,
    random,
    store: stores ? withSourceStore(stores, () => table.image.tier) : own,
    stores,
    mayBeClone: options.mayBeClone,
    isCopied: options.isCopied,
    observedLeases: new Map(),
    controller: {
      // Creating the tier prevents a rollback, which invalid settings must not do.
      request: (kind, ...args) =>
        kind === 'createTier' && !options.store ? reject() : controller.request(kind, ...args),
    },
    monitor: new TierMonitor({ brokerId, clock, logEvent, emit }),
    logEvent,
    emit,
    image: () => table.image,
    config,
    brokerEpoch,
    isStopped,
    throttleCopy: copyThrottle(clock, config),
  }
}

function readTierConfig(image: Image, { properties }: TierOptions, brokerId: number): TierConfig {
  const settings = new Settings(properties)
  const dynamic = (key: string): number =>
    Number(effectiveBrokerConfig(image, properties, brokerId, key))
  return {
    taskIntervalMs: settings.number('remote.log.manager.task.interval.ms'),
    recoveryPointMs: settings.number('remote.log.recovery.point.ms'),
    deleteDelayMs: settings.number('remote.log.delete.delay.ms'),
    chunkBytes: settings.number('remote.log.chunk.bytes'),
    cacheBytes: settings.number('remote.log.cache.bytes'),
    segmentsPerPage: settings.number('test.remote.log.page.segments'),
    uploadsMax: dynamic('remote.log.manager.copier.thread.pool.size'),
    downloadsMax: dynamic('remote.log.reader.threads'),
    copyBytesPerSecond: dynamic('remote.log.manager.copy.max.bytes.per.second'),
    fetchBytesPerSecond: dynamic('remote.log.manager.fetch.max.bytes.per.second'),
    fetchWaitMaxMs: dynamic('remote.fetch.max.wait.ms'),
    listOffsetsTimeoutMs: dynamic('remote.list.offsets.request.timeout.ms'),
    scrub: {
      isEnabled: settings.boolean('log.scrub.enable'),
      initialDelayMs: settings.number('log.scrub.initial.delay.ms'),
      intervalMs: settings.number('log.scrub.interval.ms'),
      bytesPerSecond: settings.number('log.scrub.io.max.bytes.per.second'),
    },
  }
}

/** Returns a clock whose timers and jobs are cancelled when the replica manager shuts down. */
const stoppableClock = ({ clock, timers }: Services<'clock' | 'timers'>): Clock =>
  withScheduler(
    schedulerUntil(clock, () => timers.isStopped),
    {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      wakeAt(deadlineMs, wake) {
        const timer = timers.scheduleAt(deadlineMs, wake)
        return () => timers.cancel(timer)
      },
    },
  )

/** A throttled upload rechecks the quota this often, so that raising it takes effect. */
const quotaCheckMs = 1_000

function copyThrottle(clock: Clock, config: () => TierConfig): TierContext['throttleCopy'] {
  const bucket = new TokenBucket(1, 0, clock.monotonicMs())
  const acquire = async (sizeBytes: number): Promise<void> => {
    for (;;) {
      const rate = config().copyBytesPerSecond
      if (rate >= Number.MAX_SAFE_INTEGER) return
      bucket.setRate(rate, rate, clock.monotonicMs())
      const waitMs = bucket.waitMs(clock.monotonicMs())
      if (waitMs === 0) return bucket.take(sizeBytes, clock.monotonicMs())
      await sleepFor(clock, Math.min(waitMs, quotaCheckMs))
    }
  }
  // Callers are served in order, so that none starves.
  let queue = Promise.resolve()
  return sizeBytes => (queue = queue.then(() => acquire(sizeBytes)))
}

const noStoreError = (brokerId: number): ObjectStoreError =>
  new ObjectStoreError(
    'misconfigured',
    `The cluster uses tiered storage, but node ${brokerId} has no object store. Set ` +
      'remote.log.storage.system.enable=true and the rsm.config.* keys on that node.',
  )

/**
 * The store of a broker that has none configured although the cluster uses tiered storage. Every
 * call fails, so the broker behaves as during an object store outage, and loses no data.
 */
function unconfiguredStore(reject: () => Promise<never>): ObjectStore {
  const close = (): Promise<void> => Promise.resolve()
  return {
    location: '',
    put: reject,
    putIf: reject,
    get: reject,
    list: reject,
    delete: reject,
    close,
  }
}
