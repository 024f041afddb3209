import { expect, onTestFinished, test, vi } from 'vitest'
import { apis } from '@trimaran/protocol'
import { KafkaClient } from './clients/kafka-client.ts'
import { Simulation } from './simulation.ts'
import { createRandomStreams, type Swarm } from './swarm.ts'
import { selectSwarm } from './swarm-selection.ts'

const options = { nodes: 3, seconds: 1, plan: [], operators: false, groups: false }

/** Runs a healthy cluster that never receives these requests, and returns the failure message. */
async function runWithout(blocked: readonly unknown[], isSuitable: (swarm: Swarm) => unknown) {
  let seed = 1
  while (!isSuitable(selectSwarm(createRandomStreams(seed), options))) seed++
  const { call } = KafkaClient.prototype
  const spy = vi.spyOn(KafkaClient.prototype, 'call')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(function (this: KafkaClient, nodeId, api, ...rest) {
    return call.call(this, blocked.includes(api) ? -1 : nodeId, api, ...rest)
  })
  const trims = ['compaction', 'allButOnePartition', 'plainProducers', 'admin'] as const
  const { failure } = await new Simulation({ ...options, seed, trims }).run()
  expect(failure?.message).toMatch(/^W1: /)
  return failure?.message.split('\n')[0]
}

const slow = { timeout: 120_000 }

test('a run fails if producers never get a producer ID (W1)', slow, async () => {
  const message = await runWithout(
    [apis.initProducerId],
    swarm => swarm.transactions && swarm.consumers > 0 && !swarm.tiering && !swarm.hasReassignments,
  )
  expect(message).toContain('no acknowledged write by producer-0')
  expect(message).toContain('no transaction by writer-0')
  expect(message).not.toContain('consumer-0')
})

test('a run fails if consumers, groups or administrators complete nothing (W1)', slow, async () => {
  const message = await runWithout(
    [apis.fetch, apis.offsetCommit, apis.alterPartitionReassignments, apis.alterReplicaLogDirs],
    swarm => swarm.members && swarm.consumers && swarm.hasReassignments && swarm.logDirs,
  )
  expect(message).toContain('no fetch by consumer-0')
  expect(message).toContain('no offset commit by member-0 or member-1')
  expect(message).toContain('no admin request by reassigner')
  expect(message).toContain('no admin request by mover-1')
  expect(message).not.toContain('producer-0')
})
