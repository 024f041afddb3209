/** `trimaran perf --profile`: collects CPU profiles from the nodes of a local cluster. */
import { createWriteStream, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { parseBootstrap } from '@trimaran/client'
import {
  endpointOf,
  type HttpEndpoint,
  nodeHttpClient,
  nodeResponseBytesMax,
  nodeRequest,
} from '@trimaran/local-cluster/processes/node-status'
import { readState, type LocalNode } from '@trimaran/local-cluster/processes/state'
import { CliError, UsageError } from '@trimaran/common/tool'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { readBody } from '@trimaran/security/read-body'

/** The time allowed after a profile has ended, for a busy node to serialize and send it. */
const transferTimeoutMs = 120_000
/** The longest CPU profile that a node accepts a request for. */
const profileSecondsMax = 120
/**
 * The profile duration for a load limited by record count, whose duration is not known in advance.
 */
const defaultProfileSeconds = 10

export interface ProfileOptions {
  readonly bootstrapServer: string
  /** The output directory for CPU profiles. Profiling is disabled if unset. */
  readonly profile?: string
  readonly dir: string
  readonly duration?: number
  readonly warmUp?: number
}

/**
 * Runs a load test while profiling every node of the local cluster. Throws if the load test or a
 * profile fails.
 */
export async function withProfiles<T>(options: ProfileOptions, load: () => Promise<T>): Promise<T> {
  const { profile } = options
  if (profile === undefined) return load()
  const nodes = profiledNodes(options)
  mkdirSync(profile, { recursive: true })
  const ended = new AbortController()
  const seconds = Math.min(profileSecondsMax, options.duration ?? defaultProfileSeconds)
  const profiles = Promise.all(
    nodes.map(node =>
      profileNode(node, seconds, (options.warmUp ?? 0) * 1000, profile, ended.signal),
    ),
  )
  // If the load fails, its own error is reported. This prevents an unhandled rejection of the
  // profiles.
  profiles.catch(() => {})
  try {
    const report = await load()
    const files = await profiles
    process.stderr.write(
      `CPU profiles (Chrome DevTools, speedscope): ${files.map(file => resolve(file)).join(' ')}\n`,
    )
    return report
  } finally {
    ended.abort()
    await profiles.catch(() => {})
  }
}

type ProfiledNode = HttpEndpoint & Pick<LocalNode, 'id'>

function profiledNodes({ bootstrapServer, dir }: ProfileOptions): readonly ProfiledNode[] {
  const state = readState(dir)
  const isLocal = parseBootstrap(bootstrapServer).some(
    ({ host, port }) =>
      ['localhost', '127.0.0.1', '::1'].includes(host) &&
      state?.nodes.some(node => node.port === port) === true,
  )
  if (state === null || !isLocal) {
    const problem =
      state === null
        ? 'does not contain one'
        : `contains a cluster that is not at ${bootstrapServer}`
    throw new UsageError(
      `Profiling requires a cluster started by \`trimaran cluster up\`, but ${resolve(dir)} ${problem}. Specify its directory with --dir and its nodes with --bootstrap-server.`,
    )
  }
  return state.nodes.map(node => ({ id: node.id, ...endpointOf(dir, node) }))
}

async function profileNode(
  node: ProfiledNode,
  seconds: number,
  delayMs: number,
  directory: string,
  signal: AbortSignal,
): Promise<string> {
  await new Promise<void>((resolvePromise, reject) => {
    const timer = setTimeout(resolvePromise, delayMs)
    signal.addEventListener('abort', () => {
      clearTimeout(timer)
      reject(new Error('the load has ended'))
    })
  })
  const file = join(directory, `node-${node.id}.cpuprofile`)
  const request = { ...nodeRequest(node, `/profile?seconds=${seconds}`), signal }
  try {
    await nodeHttpClient(seconds * 1000 + transferTimeoutMs).stream(request, async response => {
      if (response.statusCode !== 200)
        throw new Error(String(await readBody(response, nodeResponseBytesMax)).trim())
      await pipeline(response, createWriteStream(file)).catch((error: unknown) => {
        removePathSync(file, { force: true })
        throw error
      })
    })
    return file
  } catch (error) {
    throw new CliError(`Node ${node.id} could not be profiled: ${(error as Error).message}`)
  }
}
