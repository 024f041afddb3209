import { UsageError, parseOverrides } from '@trimaran/common/tool'
import { parseValue } from '@trimaran/security/properties-file'
import type { LocalCluster, LocalNode } from './state.ts'

/** Overrides of `server.properties`. Values are saved with the escapes of a properties file. */
export type Settings = Readonly<Record<string, string>>

/** Returns the unescaped settings of the cluster, overridden by those of the node. */
export const mergeNodeSettings = (
  state: LocalCluster,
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
export function withOverrides(state: LocalCluster, overrides: readonly string[]): LocalCluster {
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

function requireSetting({ settings, nodes }: LocalCluster, key: string): void {
  const known = [settings, ...nodes.map(node => node.settings)].flatMap(each =>
    Object.keys(each ?? {}),
  )
  if (known.includes(key)) return
  const current = known.length === 0 ? 'none' : [...new Set(known)].join(', ')
  throw new UsageError(
    `--override expects key=value, got "${key}". A key without a value removes an existing override. Current overrides: ${current}.`,
  )
}

/** Returns the settings for display, with secret values hidden. */
export async function shownSettings(settings: Settings = {}): Promise<Settings> {
  const entries = Object.entries(settings)
  // Most clusters have no overrides, so avoid loading the config definitions.
  if (entries.length === 0) return {}
  const { isPublic } = await import('@trimaran/config/known-keys')
  return Object.fromEntries(
    entries.map(([key, value]) => [key, isPublic(key) ? value : '[hidden]']),
  )
}
