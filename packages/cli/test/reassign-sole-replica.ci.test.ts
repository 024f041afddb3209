import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'

test('with min.insync.replicas=2, a sole replica accepts acks=all while it is moved', async () => {
  await using cluster = await startCluster({ config: { 'min.insync.replicas': 2 } })
  const run = (line, input = '') => command(`${line} -b ${cluster.bootstrapServers}`, input)
  await run('topics create orders --replica-assignment 1')
  // The reassignment cannot complete while its target is down.
  await cluster.stop(2)
  expect(await run('reassign orders --partition 0 --replicas 2 --no-wait')).toMatchObject({
    code: 0,
  })
  expect((await run('topics describe orders --json')).stdout).toMatch(/"replicas":\s*\[\s*2,\s*1/)

  expect(await run('produce orders --acks all', 'during the move\n')).toMatchObject({ code: 0 })

  expect((await run('consume orders --from-beginning -e')).stdout).toBe('during the move\n')
})
