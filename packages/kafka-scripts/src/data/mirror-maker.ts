import { ClusterClient, earliest, latest, type ConsumedRecord } from '@trimaran/client'
import { Subscription } from '@trimaran/client/subscription'
import { UsageError } from '@trimaran/common/tool'
import { scriptClusterAt, waitForBroker } from '../cluster.ts'
import { flag, single, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { logOffsetReset } from './consumer-source.ts'
import { logLine } from './log.ts'
import { pollWithRetry } from './poll-retry.ts'
import { maxBlockMsOf, RecordSink } from './record-sink.ts'
import { isReadCommitted, collectProperties } from './settings.ts'
import { stopSignal, type StopSignal } from '@trimaran/terminal/stop-signal'
import { topicLookupByPattern } from './topic-lookup.ts'

const commitIntervalMs = 60_000
const limitationsText =
  'Only records are copied, not partition counts, topic configs, empty topics or group offsets. Use connect-mirror-maker.sh to copy those too.'

/** kafka-mirror-maker.sh copies topics from one cluster to another. Kafka had it until 3.x. */
export const mirrorMaker: Script = {
  purpose: `Copies records from one cluster to another, each at least once. ${limitationsText}`,
  options: {
    'consumer.config': single('A properties file: bootstrap.servers of the source, and group.id.'),
    'producer.config': single('A properties file: bootstrap.servers of the target.'),
    include: single('A regular expression: the topics to copy.'),
    whitelist: single('The name of --include until Kafka 2.x.'),
    'abort.on.send.failure': single('Set to false to continue when the target rejects records.'),
    'offset.commit.interval.ms': single(
      'How often offsets are committed, in milliseconds (default: 60000).',
    ),
    'num.streams': single('Ignored. A single stream copies everything.'),
    'new.consumer': flag('Ignored.'),
    'message.handler': single('Not supported.'),
    'message.handler.args': single('Not supported.'),
    'consumer.rebalance.listener': single('Not supported.'),
    'rebalance.listener.args': single('Not supported.'),
  },
  run: async options => {
    for (const name of ['message.handler', 'consumer.rebalance.listener']) {
      if (options.has(name))
        throw new UsageError(`--${name} is not supported, because Java classes cannot be loaded.`)
    }
    const from = collectProperties(options, { files: ['consumer.config'], lines: [] })
    const to = collectProperties(options, { files: ['producer.config'], lines: [] })
    const source = await createClient(from, 'consumer.config')
    const target = await createClient(to, 'producer.config')
    const stop = stopSignal()
    const subscription = new Subscription(source, {
      findTopics: topicLookupByPattern(source, includePattern(options), false),
      groupId: from.get('group.id') ?? 'mirror-maker',
      readCommitted: isReadCommitted(from.get('isolation.level')),
      autoOffsetReset: from.get('auto.offset.reset') === 'earliest' ? earliest : latest,
      autoCommitMs: options.wholeNumber('offset.commit.interval.ms') ?? commitIntervalMs,
      onOffsetReset: logOffsetReset,
    })
    try {
      const connected = Promise.all([waitForBroker(source), waitForBroker(target)])
      if ((await stop.race(connected)) !== 'stopped') {
        await rejectSameCluster(source, target)
        warnAboutDefaults(from)
        await copyAll(subscription, new TargetCluster(target, to, options), stop)
      }
    } finally {
      await subscription.close()
      await Promise.all([source.close(), target.close()])
    }
    return stop.exitCode
  },
}

/** Kafka's defaults suit continuous mirroring, but produce an incorrect copy in a migration. */
function warnAboutDefaults(from: ReadonlyMap<string, string>): void {
  logLine('WARN', limitationsText)
  const advice = (text: string, setting: string): void =>
    logLine('WARN', `${text}, unless --consumer.config has ${setting}.`)
  if (!isReadCommitted(from.get('isolation.level')))
    advice('Aborted records are copied as regular records', 'isolation.level=read_committed')
  if (!from.has('auto.offset.reset'))
    advice('A new group skips existing records', 'auto.offset.reset=earliest')
}

function includePattern(options: ScriptOptions): string {
  const expression = options.value('include') ?? options.value('whitelist')
  if (expression === undefined)
    throw new UsageError('--include is required. Use .* to copy all topics.')
  return expression
}

async function createClient(
  settings: ReadonlyMap<string, string>,
  option: string,
): Promise<ClusterClient> {
  const servers = settings.get('bootstrap.servers')
  if (servers === undefined)
    throw new UsageError(`--${option} must be a properties file that sets bootstrap.servers.`)
  return new ClusterClient({
    ...(await scriptClusterAt(servers, settings)),
    clientId: settings.get('client.id') ?? 'mirror-maker',
    retryTimeoutMs: maxBlockMsOf(settings),
  })
}

/** Mirroring a cluster to itself would grow its topics without bound. */
async function rejectSameCluster(source: ClusterClient, target: ClusterClient): Promise<void> {
  const [from, to] = await Promise.all([source.metadata([]), target.metadata([])])
  if (from.clusterId !== null && from.clusterId === to.clusterId)
    throw new UsageError(`Source and target are the same cluster, ${from.clusterId}.`)
}

async function copyAll(
  subscription: Subscription,
  target: TargetCluster,
  stop: StopSignal,
): Promise<void> {
  while (!stop.isStopped) {
    const records = await pollWithRetry(() => subscription.poll(), stop)
    if (records === 'stopped') return
    if (records.length === 0) continue
    await target.write(records)
    // Mark the records as processed only once the target has stored them. Otherwise a commit could
    // lose them.
    for (const record of records) subscription.markProcessed(record)
  }
}

class TargetCluster {
  readonly #client: ClusterClient
  readonly #settings: ReadonlyMap<string, string>
  readonly #aborts: boolean
  readonly #sinks = new Map<string, RecordSink>()
  #failure: string | null = null

  constructor(
    client: ClusterClient,
    settings: ReadonlyMap<string, string>,
    options: ScriptOptions,
  ) {
    this.#client = client
    this.#settings = settings
    this.#aborts = options.value('abort.on.send.failure')?.trim() !== 'false'
  }

  /** Resolves when all records are stored. */
  async write(records: readonly ConsumedRecord[]): Promise<void> {
    for (const { topic, key, value, headers, timestampMs } of records)
      await this.#sink(topic).send({ key, value, headers, timestampMs })
    await Promise.all([...this.#sinks.values()].map(sink => sink.flush()))
    if (this.#failure !== null && this.#aborts) throw new Error(this.#failure)
    this.#failure = null
  }

  #sink(topic: string): RecordSink {
    let sink = this.#sinks.get(topic)
    if (sink !== undefined) return sink
    sink = new RecordSink(this.#client, topic, this.#settings, ({ error, records }) => {
      if (error === null) return
      this.#failure = `${records.length} records of ${topic} were not copied: ${error}`
      logLine('ERROR', this.#failure)
    })
    this.#sinks.set(topic, sink)
    return sink
  }
}
