/**
 * Derives a broker's connection quotas (`max.connections*` and the connection creation rates) from
 * its static and dynamic configuration.
 */
import { isIP } from 'node:net'
import { type LogEvent, spanSeconds } from '@trimaran/common'
import {
  effectiveBrokerConfig,
  type Image,
  isListenerConnectionLimit,
  parseHostCounts,
} from '@trimaran/metadata'
import { resolveAddresses, normalizeIpAddress } from '@trimaran/runtime/addresses'
import { controllerListenerNames } from '../quorum/quorum-config.ts'
import type { ServerConfig } from '../server-config.ts'

/** Limits on open connections and on the connection creation rate. Infinity means unlimited. */
export interface ConnectionLimit {
  readonly count: number
  readonly perSecond: number
}

export interface ConnectionRules {
  readonly broker: ConnectionLimit
  forListener(name: string): ConnectionLimit
  /** The default for addresses without an entry in `countByIp` or `rateByIp`. */
  readonly defaultPerIp: ConnectionLimit
  readonly countByIp: ReadonlyMap<string, number>
  readonly rateByIp: ReadonlyMap<string, number>
  /**
   * Kafka's protected listener, the inter-broker one. It may exceed the broker-wide connection
   * limit by a few connections, and is exempt from the broker-wide rate limit.
   */
  readonly protectedListener: string
  /**
   * As in Kafka, this many seconds' worth of connections may arrive in a burst, because a client
   * opens several at startup.
   */
  readonly burstSeconds: number
}

/** Kafka's default for all these limits. It means unlimited. */
const intMax = 2 ** 31 - 1

type Config = Pick<ServerConfig, 'nodeId' | 'properties' | 'listeners'>

/** Returns a getter for the current connection limits. Dynamic configs override static ones. */
export function connectionRules(
  config: Config,
  currentImage: () => Image,
  logEvent: LogEvent,
): () => ConnectionRules {
  warnAboutUnknownListeners(config, logEvent)
  let lastImage = currentImage()
  let rules = buildRules(lastImage, config, logEvent, new Map())
  return () => {
    const image = currentImage()
    if (image.configs !== lastImage.configs || image.clientQuotas !== lastImage.clientQuotas) {
      lastImage = image
      rules = buildRules(image, config, logEvent, rules.addresses)
    }
    return rules
  }
}

function warnAboutUnknownListeners({ properties, listeners }: Config, logEvent: LogEvent): void {
  const names = [...listeners.map(({ name }) => name), ...controllerListenerNames(properties)]
  const keys = [...properties.keys()].filter(
    key =>
      isListenerConnectionLimit(key) &&
      !names.some(name => key.startsWith(`listener.name.${name.toLowerCase()}.max.`)),
  )
  if (keys.length > 0)
    logEvent('warn', 'configuration keys without effect: this node has no such listener', { keys })
}

interface Rules extends ConnectionRules {
  /**
   * Resolved addresses of the host names in the limits. They are cached so that the limits stay in
   * force while another config change is applied.
   */
  readonly addresses: Map<string, readonly string[]>
}

/**
 * The result's closures retain the arguments. Passing the previous rules would therefore chain all
 * earlier rules, each with its metadata image.
 */
function buildRules(
  image: Image,
  config: Config,
  logEvent: LogEvent,
  knownAddresses: Rules['addresses'],
): Rules {
  const { nodeId, properties, listeners } = config
  const text = (key: string): string => effectiveBrokerConfig(image, properties, nodeId, key) ?? ''
  const limit = (key: string): number =>
    Number(text(key)) >= intMax ? Infinity : Number(text(key))
  const readConnectionLimit = (prefix: string): ConnectionLimit => ({
    count: limit(`${prefix}max.connections`),
    perSecond: limit(`${prefix}max.connection.creation.rate`),
  })
  const addresses = new Map<string, readonly string[]>()
  const byAddress = (byHost: Iterable<readonly [string, number]>): Map<string, number> => {
    const values = new Map<string, number>()
    for (const [host, value] of byHost) {
      const applyAddresses = (found: readonly string[]): void => {
        addresses.set(host, found)
        for (const address of found) values.set(normalizeIpAddress(address), value)
      }
      const cached = isIP(host) === 0 ? knownAddresses.get(host) : [host]
      if (cached !== undefined) applyAddresses(cached)
      else void resolveHost(host, logEvent).then(found => found !== null && applyAddresses(found))
    }
    return values
  }
  const rates = new Map<string | null, number>()
  for (const { entity, values } of image.clientQuotas.values()) {
    const rate = values.get('connection_creation_rate')
    if (entity.ip !== undefined && rate !== undefined) rates.set(entity.ip, rate)
  }
  const ratesByHost = [...rates].filter((entry): entry is [string, number] => entry[0] !== null)
  const byListener = new Map<string, ConnectionLimit>()
  const interBrokerName = text('inter.broker.listener.name').trim().toUpperCase()
  return {
    addresses,
    broker: readConnectionLimit(''),
    forListener: name => {
      const cached =
        byListener.get(name) ?? readConnectionLimit(`listener.name.${name.toLowerCase()}.`)
      byListener.set(name, cached)
      return cached
    },
    defaultPerIp: {
      count: limit('max.connections.per.ip'),
      perSecond: rates.get(null) ?? Infinity,
    },
    countByIp: byAddress(parseHostCounts(text('max.connections.per.ip.overrides')) ?? []),
    rateByIp: byAddress(ratesByHost),
    protectedListener: new Set(listeners.map(({ name }) => name)).size > 1 ? interBrokerName : '',
    burstSeconds: spanSeconds(limit('quota.window.num'), limit('quota.window.size.seconds')),
  }
}

async function resolveHost(host: string, logEvent: LogEvent): Promise<readonly string[] | null> {
  const found = await resolveAddresses(host)
  if (found[0] !== host) return found
  const hint = 'the connection limit for this host applies to no client; use an IP address instead'
  logEvent('warn', 'cannot resolve host name', { host, hint })
  return null
}
