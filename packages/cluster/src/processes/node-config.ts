import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { textOfFile } from '@trimaran/common/text-file'
import { CliError } from '@trimaran/common/tool'
import { settingsOf } from './settings.ts'
import { nodeDirectory, type LocalCluster, type LocalNode } from './state.ts'

const configFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'server.properties')
/** This is a copy of that file as it was written here. What differs from it was changed by the user. */
const writtenFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), '.server.properties.written')

/** Returns what Kafka's own server.properties would say, with the ports of this cluster. */
export function nodeSettings(state: LocalCluster, node: LocalNode): Map<string, string> {
  const founders = state.nodes.filter(each => each.joined !== true)
  const voters = founders.map(voter => `${voter.id}@127.0.0.1:${voter.nodePort}`).join(',')
  const servers = state.nodes
    .filter(each => each.id !== node.id)
    .map(each => `127.0.0.1:${each.nodePort}`)
    .join(',')
  const replicas = String(Math.min(3, state.nodes.length))
  const inSyncMin = state.nodes.length >= 3 ? '2' : '1'
  const listener = `${state.isSecured === true ? 'SASL_SSL' : 'PLAINTEXT'}://127.0.0.1:${node.port}`
  return new Map([
    ['process.roles', 'broker,controller'],
    ['node.id', String(node.id)],
    node.joined === true
      ? ['controller.quorum.bootstrap.servers', servers]
      : ['controller.quorum.voters', voters],
    ['controller.listener.names', 'CONTROLLER'],
    ['listeners', `${listener},CONTROLLER://127.0.0.1:${node.nodePort}`],
    ['advertised.listeners', listener],
    ['http.listener', `127.0.0.1:${node.httpPort}`],
    ['default.replication.factor', replicas],
    ['offsets.topic.replication.factor', replicas],
    ['transaction.state.log.replication.factor', replicas],
    ['transaction.state.log.min.isr', inSyncMin],
    ['share.coordinator.state.topic.min.isr', inSyncMin],
    // The cluster stores this value at its first start, so nodes that join later cannot change it.
    ...(founders.length >= 3 ? [['min.insync.replicas', '2'] as const] : []),
    ['group.initial.rebalance.delay.ms', '0'],
  ])
}

export const propertiesText = (settings: Iterable<readonly [string, string]>): string =>
  [...settings].map(([key, value]) => `${key}=${value}\n`).join('')

export const serverProperties = (
  state: LocalCluster,
  node: LocalNode,
  overrides: ReadonlyMap<string, string>,
): string => propertiesText(new Map([...nodeSettings(state, node), ...overrides]))

export function writeNodeConfig(
  directory: string,
  state: LocalCluster,
  node: LocalNode,
  overrides: ReadonlyMap<string, string>,
): void {
  // Other users of the machine must not read in the files what the ACLs deny them.
  const mode = state.isSecured === true ? 0o700 : 0o777
  mkdirSync(nodeDirectory(directory, node.id), { recursive: true, mode })
  const data = `log.dirs=${resolve(nodeDirectory(directory, node.id), 'data')}\n`
  const text = `${preface}${serverProperties(state, node, overrides)}${data}`
  writeFileSync(configFile(directory, node.id), text)
  writeFileSync(writtenFile(directory, node.id), text)
}

const preface = `# Written by trimaran cluster up. A key that you change or add here stays with this node;
# for every node: trimaran cluster up --override key=value
`

/** Returns the cluster with the user's changes to the nodes' files since they were written here. */
export async function withEdits(
  directory: string,
  state: LocalCluster,
): Promise<{ readonly state: LocalCluster; readonly edits: readonly string[] }> {
  const edits: string[] = []
  const nodes: LocalNode[] = []
  for (const node of state.nodes) {
    const edited = await editsOf(directory, node.id)
    if (edited.length === 0) {
      nodes.push(node)
      continue
    }
    const { isPublic } = await import('@trimaran/server/config/known-keys')
    const own = new Map(Object.entries(node.settings ?? {}))
    const before = settingsOf(state, node)
    for (const [key, value] of edited) {
      if (before.get(key) === value) continue
      if (value !== undefined) own.set(key, value)
      // Only --override takes back a setting that all nodes have.
      else if (!own.delete(key)) continue
      const shown = isPublic(key) ? `${key}=${value}` : key
      edits.push(`node ${node.id}: ${value === undefined ? `no ${key}` : shown}`)
    }
    nodes.push({ ...node, settings: Object.fromEntries(own) })
  }
  return { state: { ...state, nodes }, edits }
}

/** Returns keys that were changed, added or, without a value, taken out. */
async function editsOf(
  directory: string,
  id: number,
): Promise<readonly (readonly [key: string, value: string | undefined])[]> {
  const [now, written] = [configFile(directory, id), writtenFile(directory, id)].map(textOf)
  if (now === undefined || written === undefined || now === written) return []
  const { parseProperties } = await import('@trimaran/server/config/properties-file')
  const [after, before] = [parseProperties(now), parseProperties(written)]
  return (
    [...new Set([...before.keys(), ...after.keys()])]
      // The cluster decides on these keys, above all on the listeners, so changes in a node's file do not count.
      .filter(key => before.get(key) !== after.get(key) && !ownKeys.has(key))
      .map(key => [key, after.get(key)])
  )
}

/** Returns what the node's server.properties says now, as the node reads it. */
export async function settingsInFile(
  directory: string,
  id: number,
): Promise<ReadonlyMap<string, string>> {
  const { parseProperties } = await import('@trimaran/server/config/properties-file')
  return parseProperties(textOf(configFile(directory, id)) ?? '')
}

/** Throws the error with which the node itself would refuse its file. */
export async function requireUsableConfig(
  directory: string,
  state: LocalCluster,
  id: number,
): Promise<void> {
  const { loadConfig } = await import('@trimaran/server/config/server-config')
  const file = configFile(directory, id)
  try {
    loadConfig({ file: textOf(file) ?? '', environment: { CLUSTER_ID: state.clusterId } })
  } catch (error) {
    const what = error instanceof Error ? error.message : String(error)
    throw new CliError(`${file}: ${what}. The node is left as it is.`)
  }
}

function textOf(file: string): string | undefined {
  try {
    return textOfFile(readFileSync(file))
  } catch {
    return undefined
  }
}

const ownKeys: ReadonlySet<string> = new Set([
  'process.roles',
  'node.id',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.voters',
  'controller.listener.names',
  'listeners',
  'advertised.listeners',
  'http.listener',
  'log.dirs',
])
