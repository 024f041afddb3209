/** Periodic work of the active controller, which the brokers' heartbeats drive. */
import type { Steps } from '@trimaran/common'
import {
  type BrokerImage,
  type MetadataRecord,
  Settings,
  type SharedSettings,
} from '@trimaran/metadata'
import type { Cluster } from './cluster.ts'
import { sweepDelegationTokens } from './delegation-tokens.lazy.ts'
import type { WriteTrigger } from './events/audit-header-builder.ts'
import { addDefaultReplicas } from './topics/replication-factors.ts'
import {
  controllerSettingsRecords,
  lateSettingsRecords,
  reconcileMinIsr,
} from './configs/stored-settings.ts'
import type { Term } from './term.ts'

export interface MaintenanceContext {
  readonly term: Term
  readonly nowMs: number
  /** Returns the current state, which includes the earlier writes. */
  readonly cluster: () => Cluster
  readonly write: (trigger: WriteTrigger, records: readonly MetadataRecord[]) => void
}

/** A check reads every broker and internal partition, which is too much for each heartbeat. */
const defaultsCheckIntervalMs = 1000

/**
 * Applies the nodes' settings and the replication defaults. A fenced broker's heartbeat always does
 * so: its settings take effect before it is unfenced, and it gets its replicas right afterwards.
 */
export function applyDefaults(
  context: MaintenanceContext,
  broker: BrokerImage,
  settings: SharedSettings | null | undefined,
): void {
  const { term, nowMs, cluster, write } = context
  if (!settings) return
  const late = lateSettingsRecords(broker, settings)
  if (late.length > 0) write({ kind: 'maintenance' }, late)
  else if (nowMs < term.nextDefaultsCheckMs && !broker.fenced) return
  term.nextDefaultsCheckMs = nowMs + defaultsCheckIntervalMs
  // A restore brings back the settings of the lost cluster's controller.
  const own = controllerSettingsRecords(cluster())
  if (own.length > 0) write({ kind: 'maintenance' }, own)
  const records = reconcileMinIsr(cluster())
  if (records.length > 0) write({ kind: 'nodeSettings' }, records)
  term.operations.run(writeDefaultReplicas(context))
}

function* writeDefaultReplicas({ cluster, write }: MaintenanceContext): Steps {
  const records = yield* addDefaultReplicas(cluster())
  if (records.length > 0) write({ kind: 'defaultReplicas' }, records)
}

export function sweepTokens({ term, nowMs, cluster, write }: MaintenanceContext): void {
  if (nowMs < term.nextTokenSweepMs) return
  const current = cluster()
  const settings = new Settings(current.config.staticBrokerConfig)
  term.nextTokenSweepMs = nowMs + settings.number('delegation.token.expiry.check.interval.ms')
  // A cluster without tokens does not load their module.
  if (current.image.delegationTokens.size > 0)
    write({ kind: 'maintenance' }, sweepDelegationTokens(current))
}
