import { type BrokerId, WeakPairCache } from '@trimaran/common'
import type { Image } from '../image/image-types.ts'
import { type BrokerConfigLayer, brokerConfigLayers } from './config-sources.ts'

type Values = ReadonlyMap<string, string>

interface Defaults<Config> {
  /** The image's config map. While it is the same object, nothing has changed. */
  configs: Image['configs']
  readonly layers: readonly BrokerConfigLayer[]
  readonly config: Config
}

/**
 * Caches resolved topic or group configs, keyed by the identity of the immutable maps that they
 * were resolved from. Entries are held weakly, so they live only as long as those maps.
 */
export class LayeredCache<Config extends object> {
  readonly #resolveDefaults: (layers: readonly BrokerConfigLayer[]) => Config
  readonly #resolve: (
    overrides: Values,
    defaults: Config,
    layers: readonly BrokerConfigLayer[],
  ) => Config
  readonly #defaults = new WeakMap<Values, Map<BrokerId | null, Defaults<Config>>>()
  readonly #overridden = new WeakPairCache<Config, Values, Config>()

  constructor(
    resolveDefaults: (layers: readonly BrokerConfigLayer[]) => Config,
    resolve: (overrides: Values, defaults: Config, layers: readonly BrokerConfigLayer[]) => Config,
  ) {
    this.#resolveDefaults = resolveDefaults
    this.#resolve = resolve
  }

  /** `key` is the resource's key in `image.configs`. */
  get(image: Image, staticConfig: Values, brokerId: BrokerId | null, key: string): Config {
    const { config, layers } = this.#defaultsFor(image, staticConfig, brokerId)
    const overrides = image.configs.get(key)
    if (overrides === undefined) return config
    return this.#overridden.get(config, overrides, () => this.#resolve(overrides, config, layers))
  }

  #defaultsFor(image: Image, staticConfig: Values, brokerId: BrokerId | null): Defaults<Config> {
    let byBroker = this.#defaults.get(staticConfig)
    if (byBroker === undefined) {
      byBroker = new Map()
      this.#defaults.set(staticConfig, byBroker)
    }
    const last = byBroker.get(brokerId)
    if (last?.configs === image.configs) return last
    const layers = brokerConfigLayers(image, staticConfig, brokerId)
    if (last?.layers.every((layer, index) => layer.values === layers[index]?.values) === true) {
      last.configs = image.configs
      return last
    }
    const defaults = { configs: image.configs, layers, config: this.#resolveDefaults(layers) }
    byBroker.set(brokerId, defaults)
    return defaults
  }
}
