/** kafka-metadata-quorum.sh add-controller and remove-controller. */
import type { ClusterClient } from '@trimaran/client'
import { CliError, UsageError } from '@trimaran/common/tool'
import { apis } from '@trimaran/protocol'
import { printLine } from '@trimaran/terminal/output'
import { readCommandConfig } from '../cluster.ts'
import { throwIfError } from '../errors.ts'
import type { ScriptOptions } from '../options.ts'
import { adminTimeoutMs } from '@trimaran/admin/client'
import { describeQuorum, addVoter, removeVoter } from '@trimaran/admin/quorum'

export async function changeVoters(
  client: ClusterClient,
  command: 'add-controller' | 'remove-controller',
  options: ScriptOptions,
): Promise<void> {
  const isDryRun = options.has('dry-run')
  if (command === 'add-controller') return add(client, newVoterId(options), isDryRun)
  const id = options.wholeNumber('controller-id') ?? -1
  const requestedDirectoryId = options.value('controller-directory-id')
  if (requestedDirectoryId !== undefined && !/^[\w-]{22}$/.test(requestedDirectoryId))
    throw new UsageError(
      `Failed to parse --controller-directory-id: "${requestedDirectoryId}" is not an id. Run describe --replication to list the directory ids.`,
    )
  const { voters } = await describeQuorum(client)
  const directoryId = requestedDirectoryId ?? voters.find(each => each.id === id)?.directoryId
  if (directoryId === undefined) throw new CliError(`Controller ${id} is not a voter.`)
  if (!isDryRun) await removeVoter(client, id, directoryId)
  const verb = isDryRun ? 'DRY RUN of removing' : 'Removed'
  printLine(`${verb} KRaft controller ${id} with directory id ${directoryId}`)
  if (!options.has('unregister')) return
  if (!isDryRun) await unregisterController(client, id)
  printLine(`${isDryRun ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${id}`)
}

export async function unregisterController(
  client: ClusterClient,
  controllerId: number,
): Promise<void> {
  throwIfError(await client.request(apis.unregisterController, { controllerId }))
}

/** Kafka's tool takes the id from the configuration file of the new controller. */
function newVoterId(options: ScriptOptions): number {
  const file = options.value('command-config')
  const text = options.value('controller-id') ?? readCommandConfig(file).get('node.id')
  if (text !== undefined && /^\s*\d+\s*$/.test(text)) return Number(text)
  throw new UsageError(
    'You must supply the configuration file of the controller you are adding when using add-controller: --command-config FILE with its node.id, or --controller-id.',
  )
}

async function add(client: ClusterClient, id: number, isDryRun: boolean): Promise<void> {
  const { observers } = await describeQuorum(client)
  const observer = observers.find(each => each.id === id)
  if (observer?.address === undefined || observer.address === null)
    throw new CliError(
      `Node ${id} is not fetching the metadata log. Start it first; it can be added once it has caught up.`,
    )
  if (!isDryRun) await addVoter(client, { ...observer, address: observer.address }, adminTimeoutMs)
  const { host, port } = observer.address
  printLine(
    `${isDryRun ? 'DRY RUN of adding' : 'Added'} controller ${id} with directory id ${observer.directoryId} and endpoints: CONTROLLER://${host}:${port}`,
  )
}
