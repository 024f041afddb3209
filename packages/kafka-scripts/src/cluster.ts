/** Connects the Kafka-compatible scripts to a cluster. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeTextFile } from '@trimaran/common/text-file'
import type { ClientSecurity, ClusterClient } from '@trimaran/client'
import { BrokersDownError, isSecurityError } from '@trimaran/client/errors'
import { CliError } from '@trimaran/common/tool'
import {
  readClientProperties,
  readClusterClientProperties,
  loadClientSecurity,
  type ClientProperties,
} from '@trimaran/terminal/client-properties'
import { formatErrorMessage } from '@trimaran/terminal/output'
import {
  findClientPropertiesFile,
  defaultKafkaAddress,
  findRunningBootstrapServers,
} from '@trimaran/local-cluster/processes/local-bootstrap'
import { atMostOneOf } from './actions.ts'
import { hosts, single, type OptionTable, type ScriptOptions } from './options.ts'
import { runningNodes } from './running-nodes.ts'
import type { ScriptContext } from './script.ts'
import { withClient } from '@trimaran/terminal/with-client'

/**
 * The connection options of all Kafka releases. Scripts spread this into their own option table.
 */
export const clusterOptions: OptionTable = {
  'bootstrap-server': hosts('The brokers to connect to, as host:port,host:port.'),
  'broker-list': hosts('The name of --bootstrap-server before Kafka 3.x.'),
  zookeeper: hosts(
    'For Kafka 1.x and 2.x scripts. Connects to the cluster on this machine instead of ZooKeeper.',
  ),
  'command-config': single('A properties file for the client.'),
}

/** For tools that can connect to controllers instead of brokers. */
export const controllerOption: OptionTable = {
  'bootstrap-controller': {
    ...hosts('The controllers to connect to, in place of brokers.'),
    shortName: 'C',
  },
}

/** Normalizes `host:port,…` by removing whitespace and empty items. */
const normalizeHosts = (text: string): string =>
  text
    .split(',')
    .map(each => each.trim())
    .filter(each => each !== '')
    .join(',')

/** The bootstrap servers and security settings for a script's clients. */
export interface ScriptCluster {
  readonly bootstrapServers: string
  readonly security: ClientSecurity
}

/**
 * Returns the cluster that a script connects to. With --zookeeper, it uses the nodes running on
 * this machine, since there is no ZooKeeper to discover brokers from. `settings` holds all of the
 * script's client properties.
 */
export async function resolveScriptCluster(
  options: ScriptOptions,
  context: ScriptContext,
  settings = readCommandConfig(options.value('command-config')),
): Promise<ScriptCluster> {
  const explicitServers = bootstrapServersFromOptions(options) ?? settings.get('bootstrap.servers')
  if (explicitServers !== undefined) return scriptClusterAt(explicitServers, settings)
  const directory = context.environment['TRIMARAN_CLUSTER_DIR']
  const discoveredServers =
    context.environment['TRIMARAN_BOOTSTRAP_SERVER'] ??
    (await runningNodes()).map(({ bootstrapServer }) => bootstrapServer).join(',')
  const local = discoveredServers === '' ? findRunningBootstrapServers(directory) : null
  const bootstrapServers = local ?? (discoveredServers || defaultKafkaAddress)
  if (options.has('zookeeper')) {
    process.stderr.write(
      `notice: there is no ZooKeeper; connecting to ${bootstrapServers}. Use --bootstrap-server for other brokers.\n`,
    )
  }
  // With ZooKeeper, startup scripts could create SCRAM users before starting the broker. Here that
  // would only time out, so explain the alternative.
  const createsUser =
    options.has('zookeeper') && context.args.some(arg => /SCRAM-SHA-\d+=/.test(arg))
  if (createsUser && discoveredServers === '' && local === null)
    process.stderr.write(`notice: ${zookeeperAdvice}\n`)
  const usesExplicitSecurity = local === null || settings.has('security.protocol')
  const inherited = readClusterClientProperties(
    usesExplicitSecurity ? null : findClientPropertiesFile(directory),
  )
  return scriptClusterAt(bootstrapServers, new Map([...inherited, ...settings]))
}

export const scriptClusterAt = async (
  servers: string,
  settings: ClientProperties,
): Promise<ScriptCluster> => ({
  bootstrapServers: normalizeHosts(servers),
  security: await loadClientSecurity(settings),
})

function bootstrapServersFromOptions(options: ScriptOptions): string | undefined {
  if (options.isDeclared('bootstrap-controller'))
    atMostOneOf(options, ['bootstrap-server', 'bootstrap-controller'])
  const brokerList = options.value('broker-list')
  // For some scripts, --broker-list is a list of broker ids.
  return (
    options.value('bootstrap-server') ??
    (brokerList?.includes(':') === true ? brokerList : undefined) ??
    (options.isDeclared('bootstrap-controller') ? options.value('bootstrap-controller') : undefined)
  )
}

/** Reads a properties file, as given to --command-config and its older names. */
export const readCommandConfig = (path: string | undefined): ClientProperties =>
  path === undefined ? new Map() : readClientProperties(path)

export function readText(path: string): string {
  try {
    return decodeTextFile(readFileSync(path))
  } catch (error) {
    throw new CliError(`${path} cannot be read: ${(error as Error).message}`)
  }
}

/**
 * How long to wait for a broker. Kafka's clients retry for a minute, and scripts that start a
 * broker and use it immediately rely on that.
 */
const connectWaitMs = 60_000
const backoffMs = 100

/**
 * Waits up to `waitMs` for a broker of the selected cluster, then runs `work` with a client. Health
 * checks pass 0.
 */
export async function withCluster<T>(
  options: ScriptOptions,
  context: ScriptContext,
  work: (client: ClusterClient) => Promise<T>,
  { waitMs, cluster }: { readonly waitMs?: number; readonly cluster?: ScriptCluster } = {},
): Promise<T> {
  const { bootstrapServers, security } = cluster ?? (await resolveScriptCluster(options, context))
  return withClient(
    {
      bootstrapServer: bootstrapServers,
      security,
      ...(waitMs === undefined ? {} : { retryTimeoutMs: waitMs }),
    },
    async client => {
      await waitForBroker(client, waitMs ?? connectWaitMs)
      return work(client)
    },
  ).catch((error: unknown) => {
    if (isSecurityError(error) && expectsZookeeper(options))
      throw new CliError(`${error.message}\n${zookeeperAdvice}`)
    throw error
  })
}

/** With these options Kafka's tools write to ZooKeeper, bypassing the brokers' authentication. */
const expectsZookeeper = (options: ScriptOptions): boolean =>
  ['zookeeper', 'authorizer-properties'].some(name => options.isDeclared(name) && options.has(name))

const zookeeperAdvice =
  'Trimaran stores no metadata in ZooKeeper, so this command needs a running broker, and credentials in --command-config. ' +
  "To create the first users, set initial.scram.credentials (KAFKA_INITIAL_SCRAM_CREDENTIALS) to 'SCRAM-SHA-256=[name=NAME,password=PASSWORD]' " +
  'on the brokers and restart them. initial.acls does the same for ACLs.'

/**
 * Resolves when a broker accepts connections. Fails after `waitMs`, or immediately on an unknown
 * host, an authentication failure or a closed client.
 */
export async function waitForBroker(
  client: ClusterClient,
  waitMs: number = connectWaitMs,
): Promise<void> {
  const deadlineMs = performance.now() + waitMs
  let hasWarned = false
  for (;;) {
    try {
      await client.anyBroker()
      return
    } catch (error) {
      const message = formatErrorMessage(error)
      const mayBeStarting = error instanceof BrokersDownError && !client.isClosed
      if (!mayBeStarting || performance.now() >= deadlineMs) throw error
      if (!hasWarned) process.stderr.write(`WARN ${message} Retrying.\n`)
      hasWarned = true
      await sleep(backoffMs)
    }
  }
}
