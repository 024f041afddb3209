import { Settings } from '@trimaran/metadata'

/** The active controller applies its own values of these keys to the cluster. None is secret. */
export const controllerKeys: readonly string[] = [
  'auto.leader.rebalance.enable',
  'broker.session.timeout.ms',
  'controller.quota.window.num',
  'controller.quota.window.size.seconds',
  'default.replication.factor',
  'delegation.token.expiry.check.interval.ms',
  'delete.topic.enable',
  'leader.imbalance.check.interval.seconds',
  'num.partitions',
  'unclean.leader.election.enable',
]

export type ControllerSettings = readonly { readonly key: string; readonly value: string }[]

/** Nodes exchange these when they connect. Defaults are included. */
export function readControllerSettings(
  properties: ReadonlyMap<string, string>,
): ControllerSettings {
  const settings = new Settings(properties)
  return controllerKeys.map(key => ({ key, value: settings.text(key) ?? '' }))
}
