/** Selects the schema registry for a command, and the client properties that apply to it. */
import { resolveClientProperties } from '@trimaran/client/provider-references'
import { UsageError } from '@trimaran/common/tool'
import { findRunningBootstrapServers } from '@trimaran/local-cluster/processes/local-bootstrap'
import {
  defaultDirectory,
  registryUrlsOf,
  requireState,
} from '@trimaran/local-cluster/processes/state'
import { parseRegistryUrl } from '@trimaran/registry/rest-client'
import type { ClientProperties } from '@trimaran/terminal/client-properties'
import { printWarning } from '@trimaran/terminal/output'
import type { ExplicitOptions } from '../program/define-command.ts'
import {
  bootstrapServerEnvVar,
  clusterDirEnvVar,
  registryUrlEnvVar,
  selectCluster,
} from '../program/cluster-selection.ts'

export interface SelectedRegistry {
  readonly urls: readonly string[]
  readonly properties: ClientProperties
  /** The registry is part of the selected cluster, so it has the same users and CA. */
  readonly isBuiltIn: boolean
}

type Urls = readonly string[]

const defaultUrl = 'http://localhost:8081'
const urlKey = 'schema.registry.url'

export async function selectRegistry(
  explicit: ExplicitOptions,
  fallbackUrls = defaultUrls,
): Promise<SelectedRegistry> {
  const { registry, bootstrapServer, context, dir } = explicit as Readonly<
    Record<string, string | undefined>
  >
  const { discovered, inheritedProperties, explicitProperties } = await selectCluster(explicit)
  const inherited = inheritedProperties ?? new Map<string, string>()
  const brokers = discovered.value ?? bootstrapServer ?? process.env[bootstrapServerEnvVar]
  const localUrls = discovered.registryUrls?.length
    ? discovered.registryUrls
    : findLocalUrls(dir ?? process.env[clusterDirEnvVar] ?? defaultDirectory, brokers)
  const environmentUrls = parseUrls(registryUrlEnvVar, process.env[registryUrlEnvVar] || undefined)
  const hasExplicitCluster = (context ?? dir) !== undefined
  // TRIMARAN_BOOTSTRAP_SERVER, TRIMARAN_COMMAND_CONFIG and TRIMARAN_REGISTRY_URL are assumed to
  // describe the same cluster.
  const isFromEnvironment = !hasExplicitCluster && process.env[bootstrapServerEnvVar] !== undefined
  const clusterUrls =
    urlsInProperties(inherited) ?? localUrls ?? (isFromEnvironment ? environmentUrls : null)
  const urls =
    parseUrls('--registry', registry) ??
    urlsInProperties(explicitProperties) ??
    (hasExplicitCluster ? clusterUrls : null) ??
    environmentUrls ??
    clusterUrls ??
    fallbackUrls(dir, brokers)
  // Never send the credentials of a context or local cluster to a registry specified elsewhere.
  const properties = new Map([
    ...(areAllIn(urls, clusterUrls) ? inherited : []),
    ...explicitProperties,
  ])
  const builtInUrls = [
    ...(localUrls ?? []),
    ...(environmentUrls ?? []).filter(
      url => isFromEnvironment && isHttpsOnBrokerHost(url, brokers),
    ),
  ]
  return { urls, properties, isBuiltIn: areAllIn(urls, builtInUrls) }
}

/**
 * True if the URL uses HTTPS and names a broker's host. The Kafka credentials may be sent to such a
 * registry, because TLS verifies that it runs on a host that they are meant for.
 */
function isHttpsOnBrokerHost(text: string, brokers: string | undefined): boolean {
  const url = parseRegistryUrl(text)?.url
  const hosts = splitList(brokers).map(address => address.replace(/:\d+$/, ''))
  // The Helm chart's registry URL omits the cluster domain.
  const serviceNames = hosts.map(host => host.replace(/\.svc\..+/, '.svc'))
  return url?.protocol === 'https:' && [...hosts, ...serviceNames].includes(url.hostname)
}

/** Returns null unless the cluster is running, has a registry, and is the one `brokers` names. */
function findLocalUrls(directory: string, brokers: string | undefined): Urls | null {
  const running = findRunningBootstrapServers(directory)?.split(',').map(withLoopbackAddress)
  if (
    running === undefined ||
    splitList(brokers).some(each => !running.includes(withLoopbackAddress(each)))
  )
    return null
  const urls = registryUrlsOf(requireState(directory))
  return urls.length === 0 ? null : urls
}

function defaultUrls(directory: string | undefined, brokers: string | undefined): Urls {
  if (directory !== undefined)
    throw new UsageError(
      `The cluster in ${directory} has no schema registry. Start it with cluster up --registry, or specify --registry URL.`,
    )
  // Warn, because a schema ID means different schemas in different registries, so the local
  // registry is probably the wrong one for a remote cluster.
  if (splitList(brokers).some(each => !/^(?:localhost|127\.0\.0\.1|\[::1\])(?::|$)/.test(each)))
    printWarning(
      `Using the schema registry at ${defaultUrl} with a remote cluster. To select another, set --registry or ${urlKey}.`,
    )
  return [defaultUrl]
}

export function urlsInProperties(properties: ClientProperties): Urls | null {
  const resolved = resolveClientProperties(properties, key => key === urlKey, { isStrict: true })
  return parseUrls(urlKey, resolved.get(urlKey))
}

/** The error does not quote the text, because it may contain a password. */
export function parseUrls(source: string, text: string | undefined): Urls | null {
  if (text === undefined) return null
  const urls = splitList(text)
  if (urls.every(url => parseRegistryUrl(url) !== null)) return urls
  throw new UsageError(
    `${source} must be a comma-separated list of HTTP or HTTPS URLs, such as ${defaultUrl}. Credentials in a URL must be percent-encoded.`,
  )
}

const splitList = (text: string | undefined): string[] =>
  text?.split(',').map(each => each.trim()) ?? []

const withLoopbackAddress = (address: string): string =>
  address.replace(/(?<=^|^https?:\/\/)localhost(?=:)/, '127.0.0.1')

const addressOf = (url: string): string =>
  withLoopbackAddress(parseRegistryUrl(url)?.url.href ?? url).replace(/\/$/, '')

export const areAllIn = (urls: Urls, allowed: Urls | null): boolean =>
  urls.every(url => allowed?.some(each => addressOf(each) === addressOf(url)))
