import type { Prng } from '@trimaran/common'

export const taskIntervalMs = 200

export type Settings = ReturnType<typeof drawSettings>

export const drawSettings = (random: Prng) => ({
  nodeCount: random.pick([1, 1, 3]),
  store: { delayMaxUs: random.pick([1_000, 10_000]), keysPerPage: random.pick([5, 1_000]) },
  recoveryPointMs: random.pick([1_000, 2_000]),
  deleteDelayMs: random.pick([300, 1_000]),
  auditIntervalMs: random.pick([1_500, 3_000]),
  chunkBytes: random.pick([300, 4_194_304]),
  pageSegments: random.pick([3, 256]),
  /** The consume-transform-produce client commits its offsets in transactions. */
  isExactlyOnce: random.chance(1, 2),
})

export function clusterProperties(settings: Settings, nodeCount: number): Map<string, string> {
  const properties = {
    'broker.session.timeout.ms': 1_000,
    'broker.heartbeat.interval.ms': 300,
    'controller.quorum.election.timeout.ms': 200,
    'controller.quorum.fetch.timeout.ms': 800,
    'controller.quorum.election.backoff.max.ms': 300,
    'replica.fetch.backoff.ms': 100,
    'request.timeout.ms': 1_500,
    'default.replication.factor': nodeCount,
    'offsets.topic.num.partitions': 1,
    'offsets.topic.replication.factor': nodeCount,
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': nodeCount,
    'transaction.state.log.min.isr': 1,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
    'log.retention.check.interval.ms': 300,
    'log.scrub.initial.delay.ms': 0,
    'log.scrub.interval.ms': settings.auditIntervalMs,
    'log.segment.delete.delay.ms': 0,
    'remote.log.storage.system.enable': true,
    'remote.log.manager.task.interval.ms': taskIntervalMs,
    'remote.log.recovery.point.ms': settings.recoveryPointMs,
    'remote.log.delete.delay.ms': settings.deleteDelayMs,
    'remote.log.chunk.bytes': settings.chunkBytes,
    'test.remote.log.page.segments': settings.pageSegments,
  }
  return new Map(Object.entries(properties).map(([name, value]) => [name, String(value)]))
}

/** How long a confirmation that an object exists may justify the deletion of a local segment. */
export const confirmationMaxMs = 2 * taskIntervalMs
/** The time in which an audit must have read every object. */
export const auditMaxMs = ({ auditIntervalMs }: Settings): number => 2 * auditIntervalMs

/** The time in which unreferenced objects are usually deleted. */
export const sweepMaxMs = ({ deleteDelayMs }: Settings): number =>
  2 * Math.max(deleteDelayMs, 5 * taskIntervalMs) + 2 * taskIntervalMs
