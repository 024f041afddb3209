/** Injects the faults of the schedule, and undoes them. */
import { statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { requireSuccess } from '@trimaran/admin/client'
import {
  locateReplicas,
  logDirMoveStatus,
  replicaName,
  requestLogDirMoves,
} from '@trimaran/admin/log-dir-moves'
import { queryLogDirs } from '@trimaran/admin/log-dirs'
import { alterReassignments, listReassignments } from '@trimaran/admin/reassignments'
import type { ClusterClient } from '@trimaran/client'
import { must } from '@trimaran/common'
import type { NodeProcess } from '../../support/child-cluster.ts'
import { runOk, until, within } from '../../support/run.ts'
import { logPathOf } from './cluster.ts'
import type { Deployment } from './profiles.ts'
import type { Fault, Restart, SlowStart } from './schedule.ts'

/** Only a defect takes this long, even on a saturated machine. */
export const recoveryTimeoutMs = 120_000

export interface FaultTarget {
  readonly deployment: Deployment
  readonly admin: ClusterClient
  /** Polls until `problem` returns null. */
  waitFor(description: string, problem: () => Promise<string | null>): Promise<void>
  /** Waits for full ISRs and a healthy verdict, as an operator does between restarts. */
  untilHealthy(): Promise<void>
  /** Waits until writes have stopped, and checks that the verdict is unhealthy. */
  checkOutage(): Promise<void>
}

type FaultOf<Kind> = Extract<Fault, { kind: Kind }>

async function startSlowly(deployment: Deployment, node: NodeProcess, slowStart: SlowStart) {
  const { phase, holds } = slowStart
  const logSize = (): number => statSync(logPathOf(node)).size
  const previousLength = node.log().length
  let seenSize = logSize()
  deployment.start(node)
  const hasReachedPhase = (): boolean => {
    if (phase === null || !node.isAlive) return true
    if (logSize() === seenSize) return false
    seenSize = logSize()
    return node.log().includes(`"msg":"${phase}"`, previousLength)
  }
  await until(`node ${node.nodeId} logs "${phase}"`, hasReachedPhase, recoveryTimeoutMs, 3)
  for (const { holdMs, runMs } of holds) {
    node.signal('SIGSTOP')
    await sleep(holdMs)
    node.signal('SIGCONT')
    await sleep(runMs)
  }
}

async function restart({ deployment }: FaultTarget, plan: Restart): Promise<void> {
  const { nodeId, signal, downMs, slowStart } = plan
  const node = deployment.cluster.node(nodeId)
  node.signal(signal)
  const exit = await within(node.exited, recoveryTimeoutMs, `node ${nodeId} does not stop`)
  if (signal === 'SIGTERM' ? exit.code !== 0 : exit.signal !== signal)
    throw new Error(`node ${nodeId} exited with ${exit.code ?? exit.signal} after ${signal}`)
  await sleep(downMs)
  if (slowStart === null) deployment.start(node)
  else await startSlowly(deployment, node, slowStart)
}

async function reassign(target: FaultTarget, fault: FaultOf<'reassignment'>): Promise<void> {
  const { admin, deployment } = target
  const { nodeId, partitions } = fault
  const topic = 'events'
  const others = deployment.cluster.nodeIds.filter(id => id !== nodeId)
  const assign = async (replicas: readonly number[]): Promise<void> => {
    const moves = partitions.map(partition => ({ topic, partition, replicas }))
    for (const outcome of await alterReassignments(admin, moves)) requireSuccess(outcome)
  }
  const untilReassigned = (): Promise<void> =>
    target.waitFor('the reassignment', async () => {
      const active = await listReassignments(admin, null)
      return active.size === 0 ? null : `${[...active.keys()].join()} are still moving`
    })
  await assign(others)
  await untilReassigned()
  const mover = deployment.cluster.node(must(others[0], 'another node'))
  const logDirs = deployment.logDirsOf(mover)
  const { responses } = await queryLogDirs(admin, [mover.nodeId], null)
  const locations = locateReplicas(responses)
  // Each replica moves to the next directory, if there is another.
  const logDirMoves = partitions.map(partition => {
    const replica = { topic, partition, nodeId: mover.nodeId }
    const current = logDirs.indexOf(locations.get(replicaName(replica))?.from ?? '')
    return { ...replica, to: must(logDirs[(current + 1) % logDirs.length], 'a log directory') }
  })
  await requestLogDirMoves(admin, logDirMoves)
  await assign([nodeId, ...others])
  if (fault.restart !== null) await restart(target, fault.restart)
  await untilReassigned()
  const findUnfinishedMoves = async (): Promise<string | null> => {
    const statuses = await logDirMoveStatus(admin, logDirMoves)
    // A kill can cancel a move that has not reached the disk yet.
    if (fault.restart?.nodeId === mover.nodeId) {
      const cancelled = statuses.filter(({ state }) => state === 'elsewhere')
      await requestLogDirMoves(
        admin,
        cancelled.map(each => each.target),
      )
    }
    const unfinished = statuses.filter(({ state }) => state !== 'done')
    return unfinished.map(each => `${replicaName(each.target)}: ${each.state}`).join('; ') || null
  }
  if (logDirs.length > 1)
    await target.waitFor('the log directory moves', () => findUnfinishedMoves().catch(String))
}

/** Other processes keep every core busy, and the nodes are throttled as by a cgroup's CPU quota. */
async function starve({ deployment }: FaultTarget, fault: FaultOf<'cpuStarvation'>): Promise<void> {
  const { durationMs, quotaPercent } = fault
  const busyLoop = `while (performance.now() < ${durationMs});`
  const burners = Array.from({ length: availableParallelism() }, () =>
    runOk(process.execPath, ['--eval', busyLoop]),
  )
  const periodMs = 200
  const runMs = (periodMs * quotaPercent) / 100
  const throttle = async (node: NodeProcess): Promise<void> => {
    for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
      node.signal('SIGSTOP')
      await sleep(periodMs - runMs)
      node.signal('SIGCONT')
      await sleep(runMs)
    }
  }
  await Promise.all([...burners, ...deployment.cluster.nodes.map(throttle)])
}

async function causeOutage(target: FaultTarget, fault: FaultOf<'outage'>): Promise<void> {
  const { deployment } = target
  const nodes = fault.nodeIds.map(id => deployment.cluster.node(id))
  for (const node of nodes) node.signal(fault.signal)
  if (fault.signal === 'SIGKILL') await Promise.all(nodes.map(node => node.exited))
  await target.checkOutage()
  for (const node of nodes) {
    if (fault.signal === 'SIGKILL') deployment.start(node)
    else node.signal('SIGCONT')
  }
}

/** Resolves when every node is running or starting again. */
export async function inject(target: FaultTarget, fault: Fault): Promise<void> {
  if (fault.kind === 'reassignment') return reassign(target, fault)
  if (fault.kind === 'cpuStarvation') return starve(target, fault)
  if (fault.kind === 'outage') return causeOutage(target, fault)
  for (const [at, plan] of fault.restarts.entries()) {
    if (at > 0) await target.untilHealthy()
    await restart(target, plan)
  }
}
