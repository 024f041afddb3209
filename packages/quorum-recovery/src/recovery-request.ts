/**
 * Lets `trimaran quorum recover` work on a running node, because a pod's main process cannot be
 * stopped while a command uses its volume. The command and the node communicate through files in
 * the metadata directory. The command therefore needs the same permissions as for a stopped node,
 * and no network port accepts such a request.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type LogEvent, programmingErrorFields } from '@trimaran/common'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { RaftDriver } from '@trimaran/raft'
import { repeat } from '@trimaran/runtime/clock'
import { removePath, renamePath } from '@trimaran/runtime/platform/busy-files'

interface Request {
  /** Another node's directory, whose metadata log is used instead of this node's (`--from`). */
  readonly from?: string | undefined
  /**
   * Expiry time. A killed command leaves its request behind, which must not be executed during a
   * later election.
   */
  readonly untilMs: number
}

/** `formerLog` is the directory to which the previous metadata log was moved, if there was one. */
export type RecoveryResult = { readonly formerLog: string | null } | { readonly failure: string }

const requestFile = 'recovery-request'
const outcomeFile = 'recovery-outcome'
const pollIntervalMs = 1_000
const acceptTimeoutMs = 4 * pollIntervalMs
/** How long the command waits for an accepted recovery. The node must close all its logs first. */
const completionTimeoutMs = 300_000
const resultPollMs = 50

async function writeAtomically(path: string, value: Request | RecoveryResult): Promise<void> {
  // The command may run as root, so it must not write through a link left by the node's user.
  await removePath(`${path}.tmp`, { force: true })
  await writeFile(`${path}.tmp`, JSON.stringify(value), { flag: 'wx' })
  await renamePath(`${path}.tmp`, path)
}

/** Reads and removes the file. If two processes race, one gets null. */
async function consumeFile<T>(path: string): Promise<T | null> {
  // A slow startup polls before its first election, and must not load Web Crypto for this name.
  const taken = `${path}.${Math.random().toString(36).slice(2)}`
  try {
    await renamePath(path, taken)
    return JSON.parse(await readFile(taken, 'utf8')) as T
  } catch {
    return null
  } finally {
    await removePath(taken, { force: true }).catch(() => {})
  }
}

/**
 * Returns null if the node did not accept the request, because it has a leader or runs an earlier
 * release.
 */
export async function requestRecovery(
  directory: string,
  from?: string,
): Promise<RecoveryResult | null> {
  const [request, response] = [join(directory, requestFile), join(directory, outcomeFile)]
  await removePath(response, { force: true })
  const untilMs = Date.now() + acceptTimeoutMs
  await writeAtomically(request, { from, untilMs })
  while (Date.now() < untilMs + completionTimeoutMs) {
    const outcome = await consumeFile<RecoveryResult>(response)
    if (outcome !== null) return outcome
    if (Date.now() > untilMs && (await consumeFile(request)) !== null) return null
    await sleep(resultPollMs)
  }
  return { failure: 'it accepted the request but did not respond; see its log' }
}

interface QuorumMember {
  readonly raft: Pick<RaftDriver, 'status' | 'isWithdrawn'>
}

export interface RunningNode {
  readonly config: ServerConfig
  readonly logEvent: LogEvent
  readonly node: () => QuorumMember | null
  /** Closes the node, does the work, and opens the node again. */
  readonly runWhileStopped: (work: () => Promise<void>) => Promise<void>
}

/**
 * Polls for requests while the node has no leader. The returned function stops polling and waits
 * for a recovery in progress.
 */
export function serveRecoveryRequests(running: RunningNode): () => Promise<void> {
  let busy: Promise<void> | null = null
  const stopPolling = repeat(pollIntervalMs, () => {
    if (!lacksLeader(running.node())) return
    busy ??= serve(running).finally(() => (busy = null))
  })
  return async () => {
    stopPolling()
    await busy
  }
}

function lacksLeader(node: QuorumMember | null): boolean {
  if (node === null) return false
  const { leaderId, role } = node.raft.status
  return (
    leaderId === null || role === 'prospective' || role === 'candidate' || node.raft.isWithdrawn
  )
}

async function serve({ config, logEvent, runWhileStopped }: RunningNode): Promise<void> {
  const request = await consumeFile<Request>(join(config.metadataDirectory, requestFile))
  if (request === null || !(Date.now() <= request.untilMs)) return
  const response = (outcome: RecoveryResult): Promise<void> =>
    writeAtomically(join(config.metadataDirectory, outcomeFile), outcome).catch((err: unknown) =>
      logEvent('warn', 'cannot write the result of the quorum recovery', { err }),
    )
  if (!config.roles.controller)
    return response({
      failure: 'it does not have the controller role; recover on a controller, with --from',
    })
  const { executeRecovery, planRecovery } = await import('./recovery-plan.ts')
  logEvent('warn', 'restarting the node for a quorum recovery requested by trimaran quorum recover')
  await runWhileStopped(async () => {
    try {
      const formerLog = await executeRecovery(await planRecovery(config, request.from))
      logEvent('warn', 'quorum recovered', { formerLog })
      await response({ formerLog })
    } catch (err) {
      logEvent('error', 'quorum recovery failed', programmingErrorFields('quorum recovery', err))
      await response({ failure: (err as Error).message })
    }
  })
}
