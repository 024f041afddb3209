import type { LogEvent, NodeId } from '@trimaran/common'
import {
  brokerConfigLayers,
  cordonKey,
  dynamicSecurityProblem,
  type Image,
  noConfigs,
  ownConfigs,
} from '@trimaran/metadata'
import { inertKind } from '../config/inert-keys.ts'

function isIgnored(key: string, value: string): boolean {
  // This key is ignored only in the static configuration.
  if (key === cordonKey) return false
  if (ownConfigs.has(key) || inertKind(key, value) !== null) return true
  // A cluster without secured listeners stores the security keys that a secured one rejects.
  return dynamicSecurityProblem(key, { isForAllBrokers: false, isSecured: true }) !== null
}

/** Warns once for each value of a dynamic broker config that has no effect on this node. */
export class IgnoredUpdates {
  readonly #nodeId: NodeId
  readonly #logEvent: LogEvent
  #checked: ReadonlyMap<string, string> = noConfigs

  constructor(nodeId: NodeId, logEvent: LogEvent) {
    this.#nodeId = nodeId
    this.#logEvent = logEvent
  }

  check(image: Image): void {
    const layers = brokerConfigLayers(image, noConfigs, this.#nodeId)
    const dynamic = new Map(layers.toReversed().flatMap(({ values }) => [...values]))
    const keys = [...dynamic]
      .filter(([key, value]) => this.#checked.get(key) !== value && isIgnored(key, value))
      .map(([key]) => key)
    this.#checked = dynamic
    if (keys.length > 0) this.#logEvent('warn', 'dynamic broker configs have no effect', { keys })
  }
}
