import { ClusterClient } from '@trimaran/client'
import { start } from '@trimaran/test-support/testkit/clusters'
import { expect, onTestFinished, test } from 'vitest'
import { diagnose, diagnoseAndConfirm } from '../src/diagnosis.ts'

test('a node that responds late is healthy, and one that stays paused is not', async () => {
  const cluster = await start({ config: { 'broker.session.timeout.ms': 60_000 } })
  const controller = cluster.node(1).raft.status.leaderId
  const slow = [1, 2, 3].find(id => id !== controller)
  const client = new ClusterClient({ bootstrapServers: cluster.brokers[controller - 1] })
  onTestFinished(() => client.close())
  await cluster.pause(slow)
  expect((await diagnoseAndConfirm(client)).verdict.rule).toBe('unanswered')

  const [quick, confirmed] = [diagnose(client), diagnoseAndConfirm(client)]
  expect((await quick).verdict.rule).toBe('unanswered')
  await cluster.resume(slow)
  expect((await confirmed).verdict.rule).toBe('well')
})
