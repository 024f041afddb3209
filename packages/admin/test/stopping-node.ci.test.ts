/** `cluster remove --wait` is meant to run while its nodes stop, so they can stop at any step. */
import assert from 'node:assert/strict'
import { ClusterClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { retryForwarding } from '../src/client.ts'

const { cluster } = await sharedCluster(1)
const [first] = cluster.brokers
const run = (line: string) => command(`${line} -b ${first}`)
const succeeded = (text: string) => ({ code: 0, stdout: expect.stringContaining(text) })
await cluster.addNode()
await cluster.stop(2)

beforeEach(async () => {
  await cluster.restart(2)
  const { code, stderr } = await run('cluster remove 2 --drain-only')
  assert.equal(code, 0, stderr)
})

/** Stops the node after the command has read its log directories, and so considers it running. */
async function runWhileStopping(line: string) {
  const { request } = ClusterClient.prototype
  let stopped
  const spy = vi.spyOn(ClusterClient.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (api, ...rest) {
    if (api === apis.listPartitionReassignments) await (stopped ??= cluster.stop(2))
    return request.call(this, api, ...rest)
  })
  const outcome = await run(line)
  expect(stopped).toBeDefined()
  return outcome
}

test('a cordoned node that stops during its removal is unregistered', async () => {
  expect(await runWhileStopping('cluster remove 2 --wait 30')).toMatchObject(
    succeeded('Node 2 is removed from the cluster.'),
  )
})

test('a removal can be cancelled while its node stops', async () => {
  expect(await runWhileStopping('cluster remove 2 --cancel')).toMatchObject(
    succeeded('Node 2 is not cordoned.'),
  )
})

test.each([
  ['describeQuorum', 'NOT_CONTROLLER'],
  ['incrementalAlterConfigs', 'NOT_CONTROLLER'],
  ['incrementalAlterConfigs', 'REQUEST_TIMED_OUT'],
  ['unregisterBroker', 'NOT_CONTROLLER'],
])('a removal retries %s after %s', async (api, error) => {
  await cluster.stop(2)
  const failure = cluster.failNext({ api, error })
  expect(await run('cluster remove 2')).toMatchObject(succeeded('Node 2 is removed'))
  expect(failure.hits).toBe(1)
})

test('the last response is returned if the controller stays unreachable', async () => {
  const client = new ClusterClient({ bootstrapServers: first, retryTimeoutMs: 200 })
  onTestFinished(() => client.close())
  const statuses = [{ errorCode: errorCodes.NOT_CONTROLLER, errorMessage: null }]
  expect(await retryForwarding(client, async () => statuses)).toBe(statuses)
})
