/**
 * Creates login links for a node's web console. A link's login code is derived from a key file in
 * the node's data directory, so only a user who can read that file can create one.
 */
import { join } from 'node:path'
import { ComposeCluster } from '@trimaran/local-cluster/containers/compose-cluster'
import { docker } from '@trimaran/local-cluster/containers/docker'
import { mergeNodeSettings } from '@trimaran/local-cluster/processes/settings'
import {
  type LocalClusterState,
  nodeDirectory,
  processState,
  readState,
} from '@trimaran/local-cluster/processes/state'
import { isWildcardHost, type HostPort } from '@trimaran/common'
import { CliError, UsageError } from '@trimaran/common/tool'
import { createLoginLink } from '@trimaran/security/login-codes'
import { consoleKeyPath, readConsoleKey } from '@trimaran/server/console/key-file'
import { isRunning, searchCluster } from '../find-cluster.ts'
import { readConsoleLocation } from '@trimaran/container/image/health'

export interface ConsoleLink {
  readonly url: string
  /** Contains a one-time login code, unless users log in with Kafka credentials. */
  readonly link: string
}

const formatConsoleUrl = ({ host, port }: HostPort, scheme = 'http'): string =>
  `${scheme}://${isWildcardHost(host) ? 'localhost' : host.includes(':') ? `[${host}]` : host}:${port}`

async function createConsoleLink(url: string, dataDirectory: string): Promise<ConsoleLink> {
  const key = await readConsoleKey(dataDirectory).catch(({ code }: NodeJS.ErrnoException) => {
    throw new CliError(
      `${consoleKeyPath(dataDirectory)} cannot be read (${code}). Run this command as the user that runs the node.`,
    )
  })
  return { url, link: createLoginLink(url, key) }
}

/** Returns null if no running node has the console enabled. */
export async function localConsoleLink(
  directory: string,
  state: LocalClusterState,
  url?: string,
): Promise<ConsoleLink | null> {
  const node = state.nodes.find(
    each =>
      processState(directory, each.id) === 'running' &&
      mergeNodeSettings(state, each).get('console.enable')?.toLowerCase() !== 'false',
  )
  if (node === undefined) return null
  const nodeUrl = formatConsoleUrl({ host: '127.0.0.1', port: node.httpPort })
  return createConsoleLink(url ?? nodeUrl, join(nodeDirectory(directory, node.id), 'data'))
}

export async function consoleLinkFromConfig(
  file: string,
  url: string | undefined,
): Promise<ConsoleLink> {
  const [{ loadConfig }, { parseConsoleConfig }, { hasHttpTls }, { readText }] = await Promise.all([
    import('@trimaran/config/server-config'),
    import('@trimaran/config/console-config'),
    import('@trimaran/config/http-tls'),
    import('@trimaran/terminal/read-text'),
  ])
  const config = loadConfig({ file: readText(file), environment: process.env })
  const consoleConfig = parseConsoleConfig(config)
  if (consoleConfig === null || config.httpListener === null)
    throw new UsageError(
      `The web console is disabled in ${file}. ` +
        'Set http.listener=HOST:PORT and console.enable=true, then restart the node.',
    )
  const scheme = hasHttpTls(config.properties) ? 'https' : 'http'
  const consoleLink = await createConsoleLink(
    url ?? formatConsoleUrl(config.httpListener, scheme),
    config.dataDirectory,
  )
  // A link carries its login code in the URL fragment. Without one, the key file was missing.
  if (!consoleConfig.hasAccessKey || consoleLink.link.includes('#')) return consoleLink
  throw new CliError(
    `${consoleKeyPath(config.dataDirectory)} does not exist. Start the node first, and run this command in its working directory.`,
  )
}

async function composeLink(
  { nodes }: ComposeCluster,
  url: string | undefined,
): Promise<ConsoleLink | null> {
  const node = nodes.find(({ state }) => state === 'running')
  if (node === undefined) return null
  const args = ['trimaran', 'console', '--json', ...(url === undefined ? [] : ['--url', url])]
  return JSON.parse(await docker(['exec', node.containerId, ...args])) as ConsoleLink
}

/**
 * Tries the node in this container, then `cluster up`, then `docker-compose up`. Returns null if
 * none is running.
 */
export async function findConsoleLink(
  directory: string | undefined,
  url: string | undefined,
): Promise<ConsoleLink | null> {
  const containerConsole = directory === undefined ? readConsoleLocation() : null
  if (containerConsole !== null)
    return createConsoleLink(
      url ?? formatConsoleUrl({ host: '', port: containerConsole.port }),
      containerConsole.dataDirectory,
    )
  const { cluster } = await searchCluster(directory)
  if (cluster === null || !isRunning(cluster)) return null
  if (cluster instanceof ComposeCluster) return composeLink(cluster, url)
  const state = readState(cluster.directory)
  return state && localConsoleLink(cluster.directory, state, url)
}
