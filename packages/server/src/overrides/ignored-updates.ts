import type { LogEvent, NodeId } from '@trimaran/common'
import { isStaticAccessControlConfig } from '@trimaran/metadata/configs/static-access-control-configs'
import {
  brokerConfigLayers,
  controllerStatePrefix,
  cordonedLogDirsKey,
  dynamicSecurityProblem,
  type Image,
  noConfigs,
  trimaranConfigs,
  settingDef,
} from '@trimaran/metadata'
import { classifyIneffectiveKey } from '@trimaran/config/ineffective-keys'

function isIgnored(key: string, value: string): boolean {
  // `cordoned.log.dirs` takes effect as a dynamic config.
  if (key === cordonedLogDirsKey) return false
  if (key.startsWith(controllerStatePrefix)) return false
  // Kafka stores unknown keys for its plugins, so the controller accepts a misspelled one.
  if (settingDef(key) === undefined) return true
  if (
    trimaranConfigs.has(key) ||
    isStaticAccessControlConfig(key) ||
    classifyIneffectiveKey(key, value) !== null
  )
    return true
  // A cluster without secured listeners stores the security keys that a secured one rejects.
  return dynamicSecurityProblem(key, { isForAllBrokers: false, isSecured: true }) !== null
}

/** Warns once for each value of a dynamic broker config that has no effect on this node. */
export class IgnoredUpdates {
  readonly #nodeId: NodeId
  readonly #logEvent: LogEvent
  #checked: ReadonlyMap<string, string> = noConfigs
  #hasAccessUpdate = false

  constructor(nodeId: NodeId, logEvent: LogEvent) {
    this.#nodeId = nodeId
    this.#logEvent = logEvent
  }

  check(image: Image, staticConfig: ReadonlyMap<string, string>): void {
    const layers = brokerConfigLayers(image, noConfigs, this.#nodeId)
    const dynamic = new Map(layers.toReversed().flatMap(({ values }) => [...values]))
    const keys = [...dynamic]
      .filter(([key, value]) => this.#checked.get(key) !== value && isIgnored(key, value))
      .map(([key]) => key)
    this.#checked = dynamic
    const isAccessUpdate = (key: string): boolean =>
      isStaticAccessControlConfig(key) &&
      dynamic.get(key) !== (staticConfig.get(key) ?? settingDef(key)?.defaultValue)
    this.#hasAccessUpdate = [...dynamic.keys()].some(isAccessUpdate)
    if (keys.length === 0) return
    const consequence = keys.some(isAccessUpdate) ? ': access has not changed' : ''
    this.#logEvent('warn', `dynamic broker configs have no effect${consequence}`, { keys })
  }

  /** The warning lists no keys, because the health report does not require DESCRIBE_CONFIGS. */
  warnings(): string[] {
    if (!this.#hasAccessUpdate) return []
    return [
      `Node ${this.#nodeId} ignores a dynamic update of its access settings, so access has not ` +
        "changed. Its log names the keys. Set them in the node's configuration and restart it, " +
        "or delete them with 'trimaran configs alter broker'.",
    ]
  }
}
