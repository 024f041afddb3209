/**
 * Connects to both clusters. The source's settings come only from the `--source` options, and never
 * from a context, `--command-config` or KAFKA_OPTS, so that neither side gets the other's secrets.
 */
import {
  ClientError,
  type ClientSecurity,
  ClusterClient,
  type KafkaConnection,
  parseBootstrap,
} from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, type ExitCode, exitCodes, UsageError } from '@trimaran/common/tool'
import type { MirrorContext, MirrorEvent } from '@trimaran/mirror/context'
import { apis } from '@trimaran/protocol'
import { systemClock } from '@trimaran/runtime/clock'
import {
  type ClientProperties,
  loadClientSecurity,
  warnAboutSecurity,
} from '@trimaran/terminal/client-properties'
import { printNotice, printWarning } from '@trimaran/terminal/output'
import { stopSignal } from '@trimaran/terminal/stop-signal'
import { commandLineProperties } from '../../program/command-line-properties.ts'
import type { SourceOptions } from '../../program/mirror-options.ts'
import type { ClientCommandOptions } from '../../program/options.ts'
import { ProgressLine } from '../progress-line.ts'
import { awaitOutage } from './source-watch.ts'
import { runTokenCommand } from './token-command.ts'

const clientId = 'trimaran-mirror'
/** Longer than the client's default, because the source may be in another region. */
const sourceQueryTimeoutMs = 10_000

/** A properties file that is a pipe can be read only once. */
const propertiesByOptions = new WeakMap<Partial<SourceOptions>, ClientProperties>()

export function sourceProperties(options: Partial<SourceOptions>): ClientProperties {
  const { sourceConfig: commandConfig } = options
  if (commandConfig === undefined) return new Map()
  const properties = propertiesByOptions.get(options) ?? commandLineProperties({ commandConfig })
  propertiesByOptions.set(options, properties)
  return properties
}

async function loadSourceSecurity(options: SourceOptions): Promise<ClientSecurity> {
  const { sourceTokenCommand: command } = options
  const properties = sourceProperties(options)
  if (command === undefined) return loadClientSecurity(properties, {})
  const { readSecurity } = await import('@trimaran/client/security-properties')
  const withDefaults = new Map([['security.protocol', 'SASL_SSL'], ...properties])
  if (!properties.has('sasl.mechanism') && !properties.has('sasl.mechanisms'))
    withDefaults.set('sasl.mechanism', 'OAUTHBEARER')
  const security = await readSecurity(withDefaults, {}, () => runTokenCommand(command))
  if (security.sasl?.mechanism !== 'OAUTHBEARER')
    throw new UsageError(
      '--source-token-command requires a SASL security.protocol and sasl.mechanism=OAUTHBEARER in --source-config.',
    )
  warnAboutSecurity(withDefaults, security)
  return security
}

/** Records its connection errors, whose usual advice would name the target's options. */
class SourceClient extends ClusterClient {
  readonly errors = new WeakSet<ClientError>()

  override async retry<T>(attempt: () => Promise<T>): Promise<T> {
    return super.retry(attempt).catch((error: unknown) => {
      if (error instanceof ClientError && connectionProblems.has(error.problem.kind))
        this.errors.add(error)
      throw error
    })
  }
}

const connectionProblems = new Set([
  'unreachable',
  'notABroker',
  'securityProtocol',
  'authentication',
])

/** The command cannot connect to the source. The target may still be available. */
export class SourceError extends CliError {
  constructor(reason: string, exitCode: ExitCode) {
    super(`Cannot connect to the source. ${reason} Check --source and --source-config.`, exitCode)
  }
}

/** Abandons `work` if the source stops responding. Closing the client then ends its requests. */
async function untilOutage<T>(source: ClusterClient, servers: string, work: () => Promise<T>) {
  const ended = new AbortController()
  const addresses = parseBootstrap(servers)
  const outage = awaitOutage(source, {
    addresses,
    timeoutMs: sourceQueryTimeoutMs,
    signal: ended.signal,
  })
  const failure = outage.then(reason =>
    Promise.reject(new SourceError(reason, exitCodes.unreachable)),
  )
  return Promise.race([work(), failure]).finally(() => ended.abort())
}

/** Only a command that changes nothing may pass `failsFast`, because it abandons `work`. */
export async function withSource<T>(
  options: SourceOptions,
  work: (source: ClusterClient) => Promise<T>,
  { failsFast = false } = {},
): Promise<T> {
  const security = await loadSourceSecurity(options).catch((error: unknown) => {
    throw error instanceof ClientError ? new UsageError(`--source-config: ${error.message}`) : error
  })
  const source = new SourceClient({
    bootstrapServers: options.source,
    clientId,
    security,
    queryTimeoutMs: sourceQueryTimeoutMs,
  })
  const run = async (): Promise<T> => {
    await requireOneCluster(source, options.source)
    return work(source)
  }
  try {
    return await (failsFast ? untilOutage(source, options.source, run) : run())
  } catch (error) {
    if (!(error instanceof ClientError && source.errors.has(error))) throw error
    throw new SourceError(error.message, error.exitCode)
  } finally {
    await source.close()
  }
}

/** Otherwise a failover between the bootstrap servers would switch clusters. Some may be down. */
async function requireOneCluster(source: ClusterClient, bootstrapServers: string): Promise<void> {
  const addresses = parseBootstrap(bootstrapServers)
  if (addresses.length === 1) return
  const describe = (broker: KafkaConnection) =>
    broker.request(apis.metadata, { topics: [] }, sourceQueryTimeoutMs)
  const results = await Promise.allSettled(
    addresses.map(each => source.nodeAt(each).then(describe)),
  )
  const ids = new Set(
    results.flatMap(each => (each.status === 'fulfilled' ? (each.value.clusterId ?? []) : [])),
  )
  if (ids.size > 1)
    throw new UsageError(
      `A mirror has one source, but --source lists brokers of the clusters ${[...ids].join(' and ')}. Mirror one at a time.`,
    )
}

function requireSource<O extends Partial<SourceOptions>>(
  options: O,
): asserts options is O & SourceOptions {
  if (options.source === undefined)
    throw new UsageError("Specify the source's bootstrap servers with --source.")
}

/** The source of a command that must not contact it. */
class AbsentSource extends ClusterClient {
  override anyBroker(): never {
    throw new Error('a command that works without the source has tried to contact it')
  }
}

/** Prints the events of `work`. SIGINT and SIGTERM abort the context's signal. */
async function withContext<T>(
  options: ClientCommandOptions,
  source: ClusterClient,
  work: (context: MirrorContext) => Promise<T>,
): Promise<T> {
  const { bootstrapServer: bootstrapServers, security } = options
  const target = new ClusterClient({
    bootstrapServers,
    clientId,
    security,
    avoidsIsolatedBrokers: true,
  })
  const controller = new AbortController()
  const { signal } = controller
  const line = new ProgressLine()
  const onEvent = ({ kind, message }: MirrorEvent): void => {
    if (kind === 'progress') return line.update(printable(message))
    line.clear()
    if (kind === 'warning') printWarning(printable(message))
    else printNotice(printable(message))
  }
  try {
    const result = work({ source, target, clock: systemClock, signal, onEvent })
    if ((await stopSignal().race(result)) === 'stopped')
      controller.abort(new CliError('Interrupted. Run the command again to continue.'))
    return await result
  } finally {
    line.clear()
    await target.close()
  }
}

/** With `skipsSource`, it ignores the source's options, and `work` must not use that client. */
export async function withMirror<T>(
  options: Partial<SourceOptions> & ClientCommandOptions,
  work: (context: MirrorContext) => Promise<T>,
  { skipsSource = false, failsFast = false } = {},
): Promise<T> {
  if (skipsSource) return withContext(options, new AbsentSource({ bootstrapServers: '' }), work)
  requireSource(options)
  return withSource(options, source => withContext(options, source, work), { failsFast })
}
