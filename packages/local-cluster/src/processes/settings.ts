/**
 * Manages the config overrides of a local cluster, whose nodes are processes started by `trimaran
 * cluster up`.
 */
import { join, resolve, sep } from 'node:path'
import { UsageError, parseOverrides } from '@trimaran/common/tool'
import { parseValue } from '@trimaran/security/properties-file'
import { createPrivateDirectory } from '@trimaran/runtime/platform/private-files'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import { type LocalClusterState, type LocalNode, readPid } from './state.ts'

/** Overrides of `server.properties`. Values are saved with the escapes of a properties file. */
export type Settings = Readonly<Record<string, string>>

/** Returns the unescaped settings of the cluster, overridden by those of the node. */
export const mergeNodeSettings = (
  state: LocalClusterState,
  node: LocalNode,
): ReadonlyMap<string, string> =>
  new Map(
    Object.entries({ ...state.settings, ...node.settings }).map(([key, text]) => [
      key,
      parseValue(text),
    ]),
  )

/**
 * Applies `--override` arguments to every node: `key=value` sets a key, and `key` alone removes its
 * override.
 */
export function withOverrides(
  state: LocalClusterState,
  overrides: readonly string[],
): LocalClusterState {
  const given = parseOverrides(overrides.filter(text => text.includes('=')))
  const removed = overrides.filter(text => !text.includes('='))
  for (const key of removed) requireSetting(state, key)
  const changed = new Set([...given.keys(), ...removed])
  const without = (settings: Settings = {}): Settings =>
    Object.fromEntries(Object.entries(settings).filter(([key]) => !changed.has(key)))
  return {
    ...state,
    nodes: state.nodes.map(node =>
      node.settings === undefined ? node : { ...node, settings: without(node.settings) },
    ),
    settings: { ...without(state.settings), ...Object.fromEntries(given) },
  }
}

/** Creates the directory of `--tiered-storage`, and returns the overrides that select it. */
export function prepareTieredStorage(
  state: LocalClusterState,
  { dir, tieredStorage }: { readonly dir: string; readonly tieredStorage?: string },
): string[] {
  if (tieredStorage === undefined) return []
  if (tieredStorage === '' || /^\w+:\/\//.test(tieredStorage))
    throw new UsageError('--tiered-storage expects a directory. Configure S3 with --override.')
  const key = 'rsm.config.storage.root'
  const root = resolve(tieredStorage)
  if (join(root, sep).startsWith(join(resolve(dir), sep)))
    throw new UsageError(
      `--tiered-storage must be outside ${dir}, so that it outlives the cluster.`,
    )
  const current = state.settings?.[key]
  if (current === undefined) {
    if (state.nodes.some(({ id }) => readPid(dir, id) !== null))
      throw new UsageError('To enable tiered storage, stop the cluster first.')
    createPrivateDirectory(root)
  } else if (resolve(parseValue(current)) !== root) {
    throw new UsageError(
      `The cluster's tiered storage is in ${parseValue(current)}. If you have moved that ` +
        `directory, use --override ${key}=${quoteArgument(root)}`,
    )
  }
  return ['remote.log.storage.system.enable=true', `${key}=${root.replaceAll('\\', '\\\\')}`]
}

function requireSetting({ settings, nodes }: LocalClusterState, key: string): void {
  const overriddenKeys = [settings, ...nodes.map(node => node.settings)].flatMap(each =>
    Object.keys(each ?? {}),
  )
  if (overriddenKeys.includes(key)) return
  const current = overriddenKeys.length === 0 ? 'none' : [...new Set(overriddenKeys)].join(', ')
  throw new UsageError(
    `--override expects key=value, got "${key}". A key without a value removes an existing override. Current overrides: ${current}.`,
  )
}

/** Returns the settings for display, with secret values hidden. */
export async function redactSettings(settings: Settings = {}): Promise<Settings> {
  const entries = Object.entries(settings)
  // Most clusters have no overrides, so avoid loading the config definitions.
  if (entries.length === 0) return {}
  const { isSafeToDisplay } = await import('@trimaran/config/known-keys')
  return Object.fromEntries(
    entries.map(([key, value]) => [key, isSafeToDisplay(key) ? value : '[hidden]']),
  )
}
