/**
 * Brings a log directory online that was hung, unmounted or inaccessible at startup. The node
 * restarts within its process, because only a startup checks a directory against the others, and
 * only a new registration tells the controller which replicas may have lost records.
 */
import { access, constants, open, readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { type ClusterError, type LogEvent, type NodeId, runToCompletion } from '@trimaran/common'
import { identityFile } from '@trimaran/config/data-directory'
import { systemCodeOf } from '@trimaran/log'
import { hasOverdueCall } from '@trimaran/storage/timed-fs'
import type { ClusterNode } from '../node.ts'

/** A directory must be unchanged for this long, so that it is not opened during a copy or chown. */
const probeIntervalMs = 5_000
/**
 * A restart interrupts the node's other directories, so it backs off steeply if the directory fails
 * again although it has passed the probe: 1 minute, 10 minutes, 100 minutes, then 6 hours.
 */
const restartBackoffMs = (restartCount: number): number =>
  Math.min(60_000 * 10 ** (restartCount - 1), 6 * 3_600_000)

/**
 * Shared storage returns on all nodes at once, and simultaneous restarts would cost the quorum.
 * Each broker therefore waits this many probes for every broker with a lower ID, which is enough
 * for that one to restart and rejoin the ISRs.
 */
const probesPerTurn = 6

interface Options {
  readonly nodeId: NodeId
  readonly logDirs: readonly string[]
  readonly logDirTimeoutMs?: number | undefined
  readonly logEvent: LogEvent
  readonly node: () => ClusterNode | null
  /** Shuts the node down gracefully, and starts it again. */
  readonly restart: () => Promise<void>
}

interface Directory {
  readonly id: string
  readonly path: string
}

interface Attempts {
  isProbing: boolean
  /** The result of the last probe, or null if it failed. */
  listing: string | null
  /** The consecutive probes that found the directory unchanged and a restart safe. */
  passedCount: number
  restartCount: number
  nextRestartMs: number
}

/** Returns a function that stops watching, and waits for a restart in progress. */
export function watchLateLogDirs(options: Options): () => Promise<void> {
  const { nodeId, logDirs, logDirTimeoutMs = Infinity, logEvent, node, restart } = options
  const attemptsById = new Map<string, Attempts>()
  let restarting: Promise<void> | null = null
  let isStopped = false

  async function check({ id, path }: Directory, current: ClusterNode): Promise<void> {
    const initial = {
      isProbing: false,
      listing: null,
      passedCount: 0,
      restartCount: 0,
      nextRestartMs: 0,
    }
    const attempts = attemptsById.get(id) ?? initial
    attemptsById.set(id, attempts)
    if (attempts.isProbing || performance.now() < attempts.nextRestartMs) return
    const before = attempts.listing
    attempts.isProbing = true
    attempts.listing = hasOverdueCall(path) ? null : await probe({ id, path }, logDirTimeoutMs)
    attempts.isProbing = false
    const isUnchanged = attempts.listing !== null && attempts.listing === before
    attempts.passedCount = isUnchanged ? attempts.passedCount + 1 : 0
    if (!isUnchanged || isStopped || restarting !== null || node() !== current) return
    const turn = [...current.image.brokers.keys()].filter(other => other < nodeId).length
    // Otherwise all turns would pass while a node is down, and end together when it returns.
    if (!canRestart(current)) attempts.passedCount = 0
    if (attempts.passedCount <= turn * probesPerTurn) return
    logEvent('warn', 'restarting the node to bring a log directory online', { path })
    await (restarting = restart())
    restarting = attempts.listing = null
    attempts.nextRestartMs = performance.now() + restartBackoffMs(++attempts.restartCount)
  }

  const timer = setInterval(() => {
    const current = node()
    if (current === null || restarting !== null) return
    for (const directory of current.logDirs?.startupFailures ?? [])
      if (logDirs.includes(directory.path) && mayBeTransient(directory.failure))
        void check(directory, current)
  }, probeIntervalMs).unref()
  return async () => {
    isStopped = true
    clearInterval(timer)
    await restarting
  }
}

/** The probe cannot tell whether an outdated copy, a full volume or a bad sector has been fixed. */
const mayBeTransient = (failure: ClusterError): boolean =>
  failure.code === 'DISK_FAILED' && systemCodeOf(failure) !== 'EIO'

/**
 * A hung or exhausted directory would make the shutdown unclean, or delay the next startup. One
 * that has failed since startup would return to service before the operator has repaired it. While
 * another node is down, a restart could cost the quorum or take partitions below their minimum ISR.
 */
function canRestart(node: ClusterNode): boolean {
  const { logDirs } = node
  if (logDirs === null || !node.hasBeenAdmitted) return false
  if (node.unreachable.some(({ nodeId }) => nodeId !== null)) return false
  if ([...node.image.brokers.values()].some(({ fenced }) => fenced)) return false
  const offlineAtStartup = new Set(logDirs.startupFailures.map(({ path }) => path))
  return logDirs
    .describeWith(runToCompletion(logDirs.measure()))
    .every(
      ({ path, state }) => state === 'online' || state === 'full' || offlineAtStartup.has(path),
    )
}

/** Returns the names and sizes of the directory's files, or null if it is not usable. */
async function probe({ id, path }: Directory, timeoutMs: number): Promise<string | null> {
  try {
    const startMs = performance.now()
    const identityPath = join(path, identityFile)
    const identity = await readFile(identityPath, 'utf8')
    if (!identity.split(/\r?\n/).includes(`directory.id=${id}`)) return null
    const file = await open(identityPath, 'r+')
    await file.sync().finally(() => file.close())
    // The startup would time out again.
    if (performance.now() - startMs >= timeoutMs) return null
    return await listAccessibleFiles(path, true)
  } catch (error) {
    // The node has already reported the directory as offline.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    return null
  }
}

/** Partition folders have a number in their names. Others, such as lost+found, may be foreign. */
const isOwnFolder = (name: string): boolean => name === '.lock' || /-\d/.test(name)

/** The calls are sequential, so that they occupy only one thread. */
async function listAccessibleFiles(directory: string, isRoot: boolean): Promise<string> {
  let listing = ''
  await access(directory, constants.R_OK | constants.W_OK)
  for (const name of (await readdir(directory)).toSorted()) {
    const path = join(directory, name)
    const stats = await stat(path)
    listing += `${name} ${stats.size}\n`
    if (!stats.isDirectory()) await access(path, constants.R_OK | (isRoot ? 0 : constants.W_OK))
    else if (!isRoot || isOwnFolder(name)) listing += await listAccessibleFiles(path, false)
  }
  return listing
}
