/**
 * Changes `cordoned.log.dirs` (KIP-1066) without losing the paths that an operator has cordoned.
 *
 * A broker is normally cordoned with `*`, which cannot be combined with paths. If it already has a
 * dynamic list of paths, all of its directories are appended instead. The paths that appear twice
 * are then the operator's, so a cancellation can restore them without a state file.
 */
import { type ClusterClient, formatKafkaError } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { apis, errorCodes } from '@trimaran/protocol'
import { requireSuccess, retryForwarding } from '../client.ts'
import { alterBrokerConfigs, brokerResource, configSources, describeConfigs } from '../configs.ts'
import { registeredBrokers } from '../query-all-nodes.ts'
import type { BrokerLayout } from './layout.ts'

const cordonedLogDirsKey = 'cordoned.log.dirs'
const appendOperation = 2
const noCordon = { dynamic: null, inFile: [] }
const rejectionCodes: readonly number[] = [errorCodes.INVALID_REQUEST, errorCodes.INVALID_CONFIG]

/**
 * Returns the entries of `cordoned.log.dirs` in the dynamic config and in server.properties.
 * `dynamic` is null if the broker has no dynamic value. Only the broker itself can describe its
 * configs, so the result is null if it has stopped since the layout was read.
 */
async function readCordon(client: ClusterClient, id: number) {
  const results = await client.retry(async () => {
    const brokers = await registeredBrokers(client)
    if (!brokers.some(({ nodeId, isFenced }) => nodeId === id && !isFenced)) return null
    return describeConfigs(await client.broker(id), [brokerResource(`${id}`)], {
      keys: [cordonedLogDirsKey],
      includeSynonyms: true,
    })
  })
  if (results === null) return null
  for (const result of results) requireSuccess(result)
  const synonyms = results.flatMap(({ configs }) => configs.flatMap(each => each.synonyms))
  const entriesOf = (configSource: number): string[] | null =>
    synonyms
      .find(({ source }) => source === configSource)
      ?.value?.split(',')
      .flatMap(entry => entry.trim() || []) ?? null
  return { dynamic: entriesOf(configSources.broker), inFile: entriesOf(configSources.file) ?? [] }
}

/**
 * Sets the brokers' dynamic `cordoned.log.dirs`, or removes it if `entries` is null. Returns the
 * reason if the cluster rejects the change, as Kafka before 4.3 and older Trimaran releases do.
 */
export async function writeCordon(
  client: ClusterClient,
  ids: readonly number[],
  entries: readonly string[] | null,
): Promise<string | null> {
  const responses = await alterBrokerConfigs(client, ids, [
    [cordonedLogDirsKey, entries?.join(',') ?? null],
  ])
  for (const each of responses) if (!rejectionCodes.includes(each.errorCode)) requireSuccess(each)
  const rejected = responses.find(({ errorCode }) => errorCode !== errorCodes.NONE)
  return rejected === undefined
    ? null
    : formatKafkaError(rejected.errorCode, rejected.errorMessage ?? null)
}

const cordonedPaths = ({ logDirs }: BrokerLayout): string[] =>
  logDirs.filter(({ isCordoned }) => isCordoned).map(({ path }) => path)

/** Cordons a running broker. Returns the reason if the cluster does not support that. */
export async function cordonBroker(
  client: ClusterClient,
  broker: BrokerLayout,
): Promise<string | null> {
  const [cordoned, all] = [cordonedPaths(broker), broker.logDirs.map(({ path }) => path)]
  const cordon = cordoned.length === 0 ? noCordon : await readCordon(client, broker.id)
  // The broker has stopped, and `*` could overwrite the operator's paths.
  if (cordon === null) return null
  const { dynamic } = cordon
  if (dynamic === null || dynamic.includes('*')) return writeCordon(client, [broker.id], ['*'])
  return cordoned.length === all.length
    ? null
    : writeCordon(client, [broker.id], [...cordoned, ...all])
}

/**
 * Reverses `cordonBroker`. Returns `kept` if a cordon by path remains, and `unknown` if the broker
 * is down and may have one, in which case nothing changes.
 */
export async function uncordonBroker(
  client: ClusterClient,
  id: number,
  broker: BrokerLayout | undefined,
): Promise<'removed' | 'kept' | 'unknown' | 'unsupported'> {
  const cordoned = broker === undefined ? [] : cordonedPaths(broker)
  const cordon = cordoned.length === 0 ? noCordon : await readCordon(client, id)
  const isDown = broker?.isUp === false || cordon === null
  if (isDown && (await mayHavePathCordon(client, id))) return 'unknown'
  const { dynamic, inFile } = cordon ?? noCordon
  if (dynamic === null || dynamic.includes('*')) {
    if ((await writeCordon(client, [id], null)) !== null) return 'unsupported'
    return inFile.length > 0 ? 'kept' : 'removed'
  }
  const original = dynamic.filter((path, index) => dynamic.indexOf(path) !== index)
  if (original.length === 0 || broker?.isCordoned !== true) return 'kept'
  const existing = original.filter(path => cordoned.includes(path))
  return (await writeCordon(client, [id], existing)) === null ? 'kept' : 'unsupported'
}

/**
 * True if a broker that is down may have specific paths cordoned. Only the broker itself can
 * describe its configs, so this validates appending `*` through another broker. That is rejected if
 * the value already lists paths.
 */
async function mayHavePathCordon(client: ClusterClient, id: number): Promise<boolean> {
  const configs = [{ name: cordonedLogDirsKey, value: '*', configOperation: appendOperation }]
  const request = { resources: [{ ...brokerResource(`${id}`), configs }], validateOnly: true }
  const responses = await retryForwarding(
    client,
    async () => (await client.request(apis.incrementalAlterConfigs, request)).responses,
  )
  for (const each of responses) if (!rejectionCodes.includes(each.errorCode)) requireSuccess(each)
  return responses.some(({ errorCode }) => errorCode !== errorCodes.NONE)
}

/**
 * Cordons or uncordons one directory of a running broker. Returns the reason if the cluster rejects
 * the change.
 */
export async function setLogDirCordon(
  client: ClusterClient,
  broker: BrokerLayout,
  path: string,
  shouldCordon: boolean,
): Promise<string | null> {
  const cordoned = cordonedPaths(broker)
  if (cordoned.includes(path) === shouldCordon) return null
  if (shouldCordon) return writeCordon(client, [broker.id], [...cordoned, path])
  const rest = cordoned.filter(each => each !== path)
  const cordon = await readCordon(client, broker.id)
  if (cordon === null)
    throw new CliError(
      `Node ${broker.id} is down, so ${path} stays cordoned. Start the node and repeat this command.`,
    )
  const matchesFile = cordon.inFile.toSorted().join() === rest.toSorted().join()
  return writeCordon(client, [broker.id], matchesFile ? null : rest)
}
