/**
 * Writes the server.properties files, and preserves the user's edits to them, for a local cluster,
 * whose nodes are processes started by `trimaran cluster up`.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { decodeTextFile } from '@trimaran/common/text-file'
import { CliError } from '@trimaran/common/tool'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import { mergeNodeSettings } from './settings.ts'
import { shellEnvironment } from './shell-environment.ts'
import {
  logDirsOf,
  nodeDirectory,
  registryUrlsOf,
  type LocalClusterState,
  type LocalNode,
} from './state.ts'

const configFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), 'server.properties')
/** A copy of the generated server.properties, used to detect the user's edits. */
const generatedConfigFile = (directory: string, id: number): string =>
  join(nodeDirectory(directory, id), '.server.properties.written')

/** Returns the generated server.properties entries for a node of this cluster. */
export function nodeSettings(state: LocalClusterState, node: LocalNode): Map<string, string> {
  const initialVoters = state.nodes.filter(each => each.joined !== true)
  const voters = initialVoters.map(voter => `${voter.id}@127.0.0.1:${voter.nodePort}`).join(',')
  const servers = state.nodes
    .filter(each => each.id !== node.id)
    .map(each => `127.0.0.1:${each.nodePort}`)
    .join(',')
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
    ...registryUrlsOf(state, [node]).map(url => ['schema.registry.listener', url] as const),
    // Unlike the default, this also applies to topics with two replicas. A cluster that starts
    // smaller may have such topics for lack of nodes, and a restart would block them.
    ...(initialVoters.length >= 3 ? [['min.insync.replicas', '2'] as const] : []),
    ['group.initial.rebalance.delay.ms', '0'],
    ['group.streams.initial.rebalance.delay.ms', '0'],
  ])
}

const escapeValue = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r')

export const propertiesText = (settings: Iterable<readonly [string, string]>): string =>
  [...settings].map(([key, value]) => `${key}=${escapeValue(value)}\n`).join('')

export const serverProperties = (
  state: LocalClusterState,
  node: LocalNode,
  overrides: ReadonlyMap<string, string>,
): string => propertiesText(new Map([...nodeSettings(state, node), ...overrides]))

export function writeNodeConfig(
  directory: string,
  state: LocalClusterState,
  node: LocalNode,
  overrides: ReadonlyMap<string, string>,
): void {
  // Overrides can put passwords into the configuration of any cluster.
  createPrivateDirectory(nodeDirectory(directory, node.id))
  const logDirs = logDirsOf(directory, node.id, state.logDirCount)
  const data = propertiesText([['log.dirs', logDirs.join()]])
  const text = `${fileHeader}${serverProperties(state, node, overrides)}${data}`
  writeFileSync(configFile(directory, node.id), text)
  writeFileSync(generatedConfigFile(directory, node.id), text)
}

const fileHeader = `# Written by trimaran cluster up. A key that you change or add here stays with this node,
# except for its ID, roles, quorum, assigned ports and log.dirs. Comments are not kept.
# For every node: trimaran cluster up --override key=value
`

interface EditedCluster {
  readonly state: LocalClusterState
  readonly edits: readonly string[]
  /** One warning for each discarded edit. */
  readonly warnings: readonly string[]
}

/**
 * Returns the cluster state with the user's edits to the nodes' server.properties files applied.
 */
export async function withUserEdits(
  directory: string,
  state: LocalClusterState,
): Promise<EditedCluster> {
  const edits: string[] = []
  const warnings: string[] = []
  const nodes: LocalNode[] = []
  for (const node of state.nodes) {
    const edited = await readEdits(directory, node.id, state.logDirCount)
    if (edited.length === 0) {
      nodes.push(node)
      continue
    }
    const { isSafeToDisplay } = await import('@trimaran/config/known-keys')
    const nodeOverrides = new Map(Object.entries(node.settings ?? {}))
    const before = mergeNodeSettings(state, node)
    for (const [key, value] of edited) {
      if (value !== undefined && before.get(key) === value) continue
      const problem =
        value === undefined ? removalProblem(state, node, key) : changeProblem(node, key, value)
      if (problem !== null) {
        warnings.push(
          `${configFile(directory, node.id)}: the edit of ${key} is discarded: ${problem}.`,
        )
        continue
      }
      if (value === undefined) nodeOverrides.delete(key)
      else nodeOverrides.set(key, escapeValue(value))
      const displayText = isSafeToDisplay(key) ? `${key}=${value}` : key
      edits.push(`node ${node.id}: ${value === undefined ? `no ${key}` : displayText}`)
    }
    nodes.push({ ...node, settings: Object.fromEntries(nodeOverrides) })
  }
  return { state: { ...state, nodes }, edits, warnings }
}

function removalProblem(state: LocalClusterState, node: LocalNode, key: string): string | null {
  if (node.settings?.[key] !== undefined) return null
  return state.settings?.[key] === undefined
    ? 'a generated key cannot be removed'
    : 'it is set for all nodes; remove it by passing the key alone to --override'
}

/**
 * Returns why an edited value is rejected, or null. A listener must keep its assigned port on
 * 127.0.0.1, where the other nodes and the `cluster` commands connect to it.
 */
function changeProblem(node: LocalNode, key: string, value: string): string | null {
  if (managedKeys.has(key)) return 'the cluster manages this key'
  const ports = new Map([
    ['listeners', [node.port, node.nodePort]],
    ['http.listener', [node.httpPort]],
    ['schema.registry.listener', node.registryPort === undefined ? [] : [node.registryPort]],
  ]).get(key)
  if (ports === undefined) return null
  const loopback = /(?:^|\/\/)(?:127\.0\.0\.1|localhost|0\.0\.0\.0|\[::\])?:(\d+)\s*(?:,|$)/g
  const bound = new Set([...value.matchAll(loopback)].map(([, port]) => Number(port)))
  const missing = ports.find(port => !bound.has(port))
  return missing === undefined ? null : `the node must remain reachable at 127.0.0.1:${missing}`
}

const isFormatted = (directory: string): boolean => existsSync(join(directory, 'meta.properties'))

/** Returns the keys that were changed, added or removed. A removed key has an undefined value. */
async function readEdits(
  directory: string,
  id: number,
  logDirCount: number | undefined,
): Promise<readonly (readonly [key: string, value: string | undefined])[]> {
  const file = configFile(directory, id)
  const [currentText, generatedText] = [file, generatedConfigFile(directory, id)].map(
    readTextIfExists,
  )
  if (currentText === undefined || generatedText === undefined || currentText === generatedText)
    return []
  const { parseProperties, parseServerProperties } =
    await import('@trimaran/config/properties-file')
  const [after, before] = [parseServerProperties(currentText), parseProperties(generatedText)]
  const expected = logDirsOf(directory, id, logDirCount)
  const expectedValue = expected.join()
  const configured = after.get('log.dirs') ?? expectedValue
  const otherPaths = configured
    .split(',')
    .map(path => resolve(path.trim()))
    .filter(path => !expected.includes(path))
  // If the user has moved the data, discarding this edit would start the node without its records.
  const hasMoved = !expected.every(isFormatted) || otherPaths.some(isFormatted)
  if (configured !== before.get('log.dirs') && otherPaths.length > 0 && hasMoved) {
    throw new CliError(
      `${file}: log.dirs cannot be changed. Set it to ${expectedValue}, which may be a symbolic link.`,
    )
  }
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter(key => before.get(key) !== after.get(key))
    .map(key => [key, after.get(key)])
}

/**
 * Returns the current contents of the node's server.properties, parsed as the node would parse
 * them.
 */
export async function settingsInFile(
  directory: string,
  id: number,
): Promise<ReadonlyMap<string, string>> {
  const { parseProperties } = await import('@trimaran/config/properties-file')
  return parseProperties(readTextIfExists(configFile(directory, id)) ?? '')
}

/** Throws the error that the node would report for its config file, if any. */
export async function requireUsableConfig(
  directory: string,
  state: LocalClusterState,
  id: number,
): Promise<void> {
  const { loadConfig } = await import('@trimaran/config/server-config')
  const file = configFile(directory, id)
  const text = readTextIfExists(file) ?? ''
  try {
    loadConfig({
      file: text,
      environment: { CLUSTER_ID: state.clusterId },
      providerEnvironment: shellEnvironment(),
    })
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new CliError(`${file}: ${reason}. The node was not restarted.`)
  }
}

/** A file that cannot be read must not count as missing, or its edits would be overwritten. */
function readTextIfExists(file: string): string | undefined {
  try {
    return decodeTextFile(readFileSync(file))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw new CliError(`${file} cannot be read: ${(error as Error).message}`)
  }
}

const managedKeys: ReadonlySet<string> = new Set([
  'process.roles',
  'node.id',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.voters',
  'controller.listener.names',
  'log.dirs',
])
