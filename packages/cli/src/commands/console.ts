/**
 * `trimaran console`: prints a login link for a node's web console, or runs a standalone console.
 */
import { existsSync } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Command } from 'commander'
import { UsageError } from '@trimaran/common/tool'
import type { Account } from '@trimaran/console/environment'
import type { ServedConsole } from '@trimaran/console/serve'
import { bold, dim, printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import {
  isContainerService,
  readConsoleLocation,
  writeHealthAddress,
} from '@trimaran/container/image/health'
import { readContexts } from '../program/context-file.ts'
import type { ClientCommandOptions } from '../program/options.ts'
import {
  bootstrapServerEnvVar,
  clusterDirEnvVar,
  contextEnvVar,
} from '../program/cluster-selection.ts'
import { type ConsoleLink, findConsoleLink, consoleLinkFromConfig } from './console-link.ts'

interface Options extends ClientCommandOptions {
  readonly config?: string
  readonly dir?: string
  readonly url?: string
  readonly port?: number
  readonly host?: string
  readonly allowedHost: readonly string[]
  readonly login?: boolean
  readonly readOnly?: boolean
  readonly alwaysOn?: boolean
  readonly schemaRegistryUrl?: string
  readonly schemaDir?: string
}

/** The default port of CMAK (Kafka Manager), which this console can replace. */
const defaultPort = 9000
/**
 * The options that apply when printing a login link for an existing console. Any other option
 * starts a standalone console instead.
 */
const linkOptions = new Set(['config', 'dir', 'url', 'json'])

export async function openConsole(options: Options, command: Command): Promise<void> {
  const url =
    options.url === undefined ? undefined : validateUrl('--url', options.url).replace(/\/+$/, '')
  const isOnCommandLine = (name: string): boolean => command.getOptionValueSource(name) === 'cli'
  // --dir also sets bootstrapServer with the source `cli`, which must not count here.
  const serverOptions = command.options
    .map(option => option.attributeName())
    .filter(name => isOnCommandLine(name) && !linkOptions.has(name))
    .filter(name => name !== 'bootstrapServer' || options.dir === undefined)
  if (options.config !== undefined) {
    if (serverOptions.length > 0 || options.dir !== undefined)
      throw new UsageError(
        '--config only prints a login link and can only be combined with --url and --json.',
      )
    return printLink(await consoleLinkFromConfig(options.config, url), options)
  }
  const printsLinkOnly =
    serverOptions.length === 0 && (options.dir !== undefined || !targetsRemoteCluster())
  const consoleLink = printsLinkOnly
    ? await findConsoleLink(options.dir ?? process.env[clusterDirEnvVar], url)
    : null
  return consoleLink === null
    ? serve(options, url, isOnCommandLine('bootstrapServer') || isOnCommandLine('context'))
    : printLink(consoleLink, options)
}

/**
 * Returns true if client commands would connect to a cluster other than the local one. Inside a
 * node's container, the bootstrap variable points at the local cluster.
 */
function targetsRemoteCluster(): boolean {
  const { env } = process
  if (isContainerService() || env['KAFKA_BROKERS']) return true
  if (readConsoleLocation() !== null) return false
  return (
    Boolean(env[bootstrapServerEnvVar] || env[contextEnvVar]) ||
    typeof readContexts().current === 'string'
  )
}

function validateUrl(option: string, text: string): string {
  if (/^https?:$/.test(URL.parse(text)?.protocol ?? '')) return text
  throw new UsageError(`${option} must begin with http:// or https://.`)
}

/** A link has a URL fragment only if it carries a one-time login code. */
const linkAdvice = ({ link }: ConsoleLink): string =>
  link.includes('#')
    ? 'The link can be used once and expires in 12 hours.'
    : 'Log in with a username and password.'

function printLink(consoleLink: ConsoleLink, { json }: Options): void {
  if (json === true) return printJson(consoleLink)
  printLine(consoleLink.link)
  process.stderr.write(`${dim(linkAdvice(consoleLink))}\n`)
}

/** Reads the authentication variables used by CMAK images. */
function readCmakAccount({ login }: Options): Account | undefined {
  const { env } = process
  const [user = '', password = ''] = [env['KAFKA_MANAGER_USERNAME'], env['KAFKA_MANAGER_PASSWORD']]
  const isEnabled = /^(?:true|yes|on|1)$/i.test(
    env['KAFKA_MANAGER_AUTH_ENABLED']?.replaceAll(/["']/g, '') ?? '',
  )
  if (!isEnabled || login === true) {
    const when = login === true ? 'with --login' : 'without KAFKA_MANAGER_AUTH_ENABLED=true'
    if (`${user}${password}` !== '')
      printWarning(`KAFKA_MANAGER_USERNAME and KAFKA_MANAGER_PASSWORD have no effect ${when}.`)
    return undefined
  }
  if (password === '')
    throw new UsageError(
      'KAFKA_MANAGER_AUTH_ENABLED needs KAFKA_MANAGER_PASSWORD; there is no default.',
    )
  return { user: user || 'admin', password }
}

function resolveBrokers({ bootstrapServer, security }: Options, areExplicit: boolean) {
  const brokersFromEnv = process.env['KAFKA_BROKERS']?.trim() ?? ''
  // Never send the credentials of a context or local cluster to brokers specified elsewhere.
  const brokers =
    areExplicit || brokersFromEnv === ''
      ? { bootstrapServers: bootstrapServer, security }
      : { bootstrapServers: brokersFromEnv }
  if (isContainerService() && /^(?:localhost|127\.)/.test(brokers.bootstrapServers)) {
    printWarning(
      `${brokers.bootstrapServers} refers to this container unless it uses host networking. Set the brokers in KAFKA_BROKERS; ZK_HOSTS is ignored.`,
    )
  }
  return brokers
}

async function serve(
  options: Options,
  url: string | undefined,
  areBrokersExplicit: boolean,
): Promise<void> {
  const {
    port = defaultPort,
    host = isContainerService() ? '0.0.0.0' : '127.0.0.1',
    schemaRegistryUrl,
    schemaDir,
  } = options
  if (port > 65_535) throw new UsageError(`--port must be at most 65535, not ${port}.`)
  if (schemaDir !== undefined && !existsSync(schemaDir))
    throw new UsageError(`--schema-dir: ${schemaDir} does not exist.`)
  const account = readCmakAccount(options)
  const brokers = resolveBrokers(options, areBrokersExplicit)
  const [{ serveConsole }, { assets }] = await Promise.all([
    import('@trimaran/console/serve'),
    import('@trimaran/console/assets'),
  ])
  const stop = stopSignal()
  const served = await serveConsole({
    ...brokers,
    host,
    port,
    account,
    assets,
    hasSasl: options.login,
    allowedHosts: [...options.allowedHost, ...(url === undefined ? [] : [new URL(url).hostname])],
    settings: {
      isReadOnly: options.readOnly === true,
      isAlwaysOn: options.alwaysOn === true,
      schemaRegistryUrl:
        schemaRegistryUrl === undefined
          ? null
          : validateUrl('--schema-registry-url', schemaRegistryUrl),
      schemaDir: schemaDir ?? null,
    },
  })
  if (isContainerService())
    writeHealthAddress({ host, port: Number(new URL(served.url).port || 80) })
  const stopPrompt = printConsoleLink(
    served,
    { ...options, bootstrapServer: brokers.bootstrapServers },
    url,
    account,
  )
  await stop.race(new Promise(() => {}))
  stopPrompt()
  await served.close()
}

/** Returns a function that stops reading the terminal. */
function printConsoleLink(
  served: ServedConsole,
  options: Options,
  externalUrl: string | undefined,
  account: Account | undefined,
): () => void {
  const url = externalUrl ?? served.url
  // If a password is set, omit the login code, so that access to the container's log does not
  // bypass it.
  const buildConsoleLink = (): ConsoleLink => ({
    url,
    link: account === undefined ? served.link().replace(served.url, () => url) : `${url}/`,
  })
  const first = buildConsoleLink()
  if (options.json === true) {
    printJson(first)
    return () => {}
  }
  const isInteractive = process.stdin.isTTY && first.link.includes('#')
  printLine(`The console of ${options.bootstrapServer} is at\n\n  ${bold(first.link)}\n`)
  printLine(
    dim(
      `${linkAdvice(first)}${isInteractive ? ' Press Enter for a new link.' : ''} Ctrl-C stops the console.`,
    ),
  )
  if (!isInteractive) return () => {}
  const lines = createInterface({ input: process.stdin }).on('line', () =>
    printLine(`  ${bold(buildConsoleLink().link)}`),
  )
  return () => lines.close()
}
