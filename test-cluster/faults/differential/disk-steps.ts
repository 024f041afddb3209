/** Steps on data directories, whose layout both products share. A missing target file throws. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { runOk, until } from '../../support/run.ts'
import { Client, recordsIn } from './client.ts'
import { type Node, stepTimeoutMs } from './cluster.ts'
import { LogDirProbe } from './log-dir-probe.ts'
import {
  expectIsr,
  expectPartition,
  kill,
  perNode,
  restoreLeader,
  sequence,
  start,
  type Step,
  underLoad,
  wait,
} from './steps.ts'
import { topic } from './workload.ts'

const folder = `${topic}-0`

function findFiles({ dataDirectory }: Node, pattern: string): string[] {
  const files = fs.globSync(pattern, { cwd: dataDirectory })
  assert(files.length > 0, `nothing matches ${pattern} in ${dataDirectory}`)
  return files.sort().map(file => join(dataDirectory, file))
}

function segmentOf(node: Node, which: 'oldest' | 'second' | 'active'): string {
  const segments = findFiles(node, `${folder}/*.log`)
  assert(segments.length >= 3, `node ${node.id} has too few segments`)
  return must(segments.at({ oldest: 0, second: 1, active: -1 }[which]), 'a segment')
}

const deleteFiles = (...patterns: string[]) =>
  perNode(node => {
    for (const file of patterns.flatMap(pattern => findFiles(node, pattern)))
      fs.rmSync(file, { recursive: true })
  })

export const replaceDisk = perNode(node => fs.rmSync(node.dataDirectory, { recursive: true }))
export const deletePartitionFolder = deleteFiles(folder)
export const deleteIndexes = deleteFiles(`${folder}/*.index`, `${folder}/*.timeindex`)
export const deleteCheckpoints = deleteFiles('*-checkpoint', `${folder}/leader-epoch-checkpoint`)

/** The operator deletes these records deliberately, so they do not count as lost. */
export const deleteOldestSegment = perNode((node, { workload }) => {
  const segment = segmentOf(node, 'oldest')
  for (const { value } of recordsIn(fs.readFileSync(segment))) workload.expected.delete(value)
  for (const suffix of ['log', 'index', 'timeindex']) fs.rmSync(segment.replace(/log$/, suffix))
})

export const copyPartitionFolder = perNode(async node => {
  await runOk('cp', ['-a', folder, `backup-${folder}`], { cwd: node.dataDirectory })
})

/** Truncates the log in the middle of its last batch. */
export const tearLogTail = perNode(node => {
  const segment = segmentOf(node, 'active')
  const recordCount = (): number => recordsIn(fs.readFileSync(segment)).length
  const before = recordCount()
  fs.truncateSync(segment, fs.statSync(segment).size - 500)
  assert(recordCount() < before, 'the truncation removed no record')
})

export const corruptSegment = perNode(node => {
  const segment = segmentOf(node, 'second')
  fs.writeFileSync(segment, fs.readFileSync(segment).fill('x', 500, 510))
  assert.throws(() => recordsIn(fs.readFileSync(segment)), /corrupt/)
})

const isTriggered = (node: Node): boolean => fs.existsSync(node.faultFiles.FAULT_TRIGGERED)

export const failSegmentReads = perNode(async node => {
  fs.linkSync(segmentOf(node, 'second'), node.faultFiles.FAULT_UNREADABLE)
  using client = new Client(node.host.address)
  await client.readAll(topic).catch(error => console.log(`first read: ${String(error)}`))
  assert(isTriggered(node), 'no read failed with EIO')
})

export const hangDisk = perNode(async node => {
  fs.symlinkSync(fs.realpathSync(node.dataDirectory), node.faultFiles.FAULT_HUNG)
  await until('a write hangs', () => isTriggered(node))
})

/** Fails the leader's second log directory under load, and records its API responses. */
export const failLogDir: Step = async context => {
  const { leader, follower } = context.nodes
  const { id: nodeId, logDirs, host, faultFiles } = leader
  const second = must(logDirs[1], 'a second log directory')
  using client = new Client(host.address)
  const broker = await client.connection()
  const probe = new LogDirProbe({ broker, nodeId, otherNodeId: follower.id, logDirs })
  await probe.createTopics()
  await probe.place(topic, second)
  Object.assign(context.responses, await probe.whileOnline())
  const failWrites: Step = async () => {
    fs.symlinkSync(fs.realpathSync(second), faultFiles.FAULT_UNWRITABLE)
    await until('a write fails with EIO', () => isTriggered(leader))
  }
  // Kafka reports the directories of new replicas to the controller in the background.
  await underLoad('all', wait(3), failWrites, expectIsr('follower', 'controller'))(context)
  Object.assign(context.responses, await probe.afterFailure())
}

/** Kafka needs a session timeout for each failover, so it gets fewer kills. */
const killCounts = { trimaran: 50, kafka: 10 }
/** About a second of the load, which is long enough for a leader to skip a slow follower. */
const recordsPerKill = 80

/** Slows the follower's disk, and repeatedly kills the leader, which returns and leads again. */
export const killLeaderBesideSlowFollower: Step = async context => {
  const { side, nodes, workload, notes } = context
  const { FAULT_SLOW, FAULT_TRIGGERED } = nodes.follower.faultFiles
  const count = Number(process.env['TRIMARAN_LEADER_KILLS'] ?? killCounts[side])
  assert(Number.isInteger(count) && count > 0, 'TRIMARAN_LEADER_KILLS must be a positive integer')
  const failover = expectPartition(({ leaderId }) => {
    assert(leaderId >= 0 && leaderId !== nodes.leader.id, 'the partition has no new leader')
  })
  fs.symlinkSync(fs.realpathSync(nodes.follower.dataDirectory), FAULT_SLOW)
  for (let done = 0; done < count; done++) {
    const goal = workload.expected.size + recordsPerKill
    await until('records are acknowledged', () => workload.expected.size >= goal, stepTimeoutMs)
    assert(isTriggered(nodes.follower), 'no write was slow')
    fs.rmdirSync(FAULT_TRIGGERED)
    await sequence(kill('leader'), failover, start('leader'), restoreLeader)(context)
  }
  fs.rmSync(FAULT_SLOW)
  notes.push(`${count} kills`)
}
