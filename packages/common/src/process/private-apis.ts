/**
 * Decides whether an undocumented API of Node or of a library may be used. Any release can change
 * such an API, so each use is limited to tested versions and has a fallback.
 * docs/reference/runtimes.md lists them. grpc-js needs no version check, because it is pinned and
 * bundled.
 */

export const privateApis = [
  'zlib-handle',
  'grpc-stream',
  'socket-descriptor',
  'socket-onread',
  'tls-parent',
  'tls-context',
  'v8-flags',
  'stdio-blocking',
  'jest-state',
  'kafkajs-runner',
] as const
export type PrivateApi = (typeof privateApis)[number]

/**
 * test-cluster/release/runtimes/ runs on each of these. Add a version only when those tests pass on
 * it.
 */
export const testedNodeMajors: readonly number[] = [26]

/**
 * The environment variable that disables private APIs: `all`, or a comma-separated list of names.
 * Threads and child processes inherit it.
 */
const disableVariable = 'TRIMARAN_DISABLE_PRIVATE_APIS'

interface Runtime {
  readonly versions: Readonly<Record<string, string | undefined>>
  readonly env: Readonly<Record<string, string | undefined>>
  emitWarning(message: string): void
}

/** This package is compiled without Node's types. */
declare const process: Runtime

let lastInvalidValue: string | undefined

/** Reads the environment on each call, so callers on a hot path should keep the result. */
export function canUsePrivateApi(api: PrivateApi, runtime: Runtime = process): boolean {
  if (isDisabled(api, runtime)) return false
  // Bun and Deno report a Node version too, but their internals differ.
  const { node = '', bun, deno } = runtime.versions
  if (bun !== undefined || deno !== undefined) return false
  // These depend on the version of a library instead of Node. Their callers check its layout.
  if (api === 'jest-state' || api === 'kafkajs-runner') return true
  return testedNodeMajors.includes(Number.parseInt(node, 10))
}

function isDisabled(api: PrivateApi, runtime: Runtime): boolean {
  const value = runtime.env[disableVariable]
  const names: readonly string[] = value?.match(/[^\s,]+/g) ?? []
  const validNames = ['all', ...privateApis]
  const unknown = names.find(name => !validNames.includes(name))
  if (unknown === undefined) return names.includes('all') || names.includes(api)
  // A misspelled name disables all private APIs: the user wants to disable one of them, and the
  // fallbacks are always safe.
  if (value !== lastInvalidValue)
    runtime.emitWarning(
      `${disableVariable} has the unknown name ${JSON.stringify(unknown)}, so all private APIs are ` +
        `disabled. Valid names: ${validNames.join(', ')}.`,
    )
  lastInvalidValue = value
  return true
}
