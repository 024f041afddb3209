import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { apis, errorCodes } from '@trimaran/protocol'
import { ClusterClient } from 'trimaran/client'
import { allocatePorts } from '@trimaran/test-support/ports'
import { RawClient, requestBytes } from './support/raw-client.ts'
import { Scene } from './support/scene.ts'

let scene: Scene
let client: ClusterClient
beforeAll(async () => {
  scene = await Scene.open({ port: await allocatePorts() })
  client = new ClusterClient({ bootstrapServers: scene.cluster.bootstrapServers })
})
afterEach(() => scene.expectHealthy())
afterAll(async () => {
  await client.close()
  await scene.close()
})

const directory = 'AAAAAAAAAAAAAAAAAAAAAQ'
const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA'
const place = { name: 'CONTROLLER', host: 'localhost', port: 1 }
const adding = {
  clusterId: null,
  timeoutMs: 1000,
  voterId: 7,
  voterDirectoryId: directory,
  listeners: [place],
  ackWhenCommitted: true,
} as const

async function voters(): Promise<readonly { readonly id: number; readonly directory: string }[]> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const response = await client.request(apis.describeQuorum, { topics })
  return (response.topics[0]?.partitions[0]?.currentVoters ?? [])
    .map(({ replicaId, replicaDirectoryId }) => ({ id: replicaId, directory: replicaDirectoryId }))
    .toSorted((a, b) => a.id - b.id)
}

test.each([
  ['a node that does not exist', {}, errorCodes.REQUEST_TIMED_OUT],
  ['the largest node id', { voterId: 2 ** 31 - 1 }, errorCodes.REQUEST_TIMED_OUT],
  ['a negative node id', { voterId: -(2 ** 31) }, errorCodes.INVALID_REQUEST],
  ['a voter without a directory', { voterDirectoryId: noDirectory }, errorCodes.INVALID_REQUEST],
  ['a voter again, with another disk', { voterId: 2 }, errorCodes.DUPLICATE_VOTER],
  [
    'a voter of another cluster',
    { clusterId: 'x'.repeat(30_000) },
    errorCodes.INCONSISTENT_CLUSTER_ID,
  ],
  ['a voter without listeners', { listeners: [] }, errorCodes.INVALID_REQUEST],
  [
    'a voter with an invalid host name',
    { listeners: [{ ...place, host: '\u0000'.repeat(30_000) }] },
    errorCodes.INVALID_REQUEST,
  ],
  [
    'a voter with a hundred thousand listeners',
    { listeners: Array.from({ length: 100_000 }, (_, at) => ({ ...place, name: `L${at}` })) },
    errorCodes.REQUEST_TIMED_OUT,
  ],
  ['a voter with a negative timeout', { timeoutMs: -(2 ** 31) }, errorCodes.REQUEST_TIMED_OUT],
])('adding %s fails with a clear error', async (_what, changes, errorCode) => {
  const before = await voters()
  const response = await client.request(apis.addRaftVoter, { ...adding, ...changes })
  expect(response).toMatchObject({
    errorCode,
    errorMessage: expect.stringMatching(/\w/) as unknown,
  })
  expect(await voters()).toEqual(before)
})

test.each([
  ['an unknown node', { voterId: 9 }, errorCodes.VOTER_NOT_FOUND],
  ['a negative node id', { voterId: -1 }, errorCodes.INVALID_REQUEST],
  ['a voter by another disk', { voterId: 2 }, errorCodes.VOTER_NOT_FOUND],
  ['a voter by no disk', { voterId: 2, voterDirectoryId: noDirectory }, errorCodes.VOTER_NOT_FOUND],
  ['a voter of another cluster', { voterId: 2, clusterId: '' }, errorCodes.INCONSISTENT_CLUSTER_ID],
])('removing %s fails with a clear error', async (_what, changes, errorCode) => {
  const before = await voters()
  const request = { clusterId: null, voterDirectoryId: directory, ...changes }
  const response = await client.request(apis.removeRaftVoter, request)
  expect(response).toMatchObject({
    errorCode,
    errorMessage: expect.stringMatching(/\w/) as unknown,
  })
  expect(await voters()).toEqual(before)
})

test('a thousand requests at once to remove all voters leave a quorum, and the others can return', async () => {
  const before = await voters()
  const raw = await RawClient.connect(scene.cluster.node(1).ports.client)
  for (let round = 0; round < 334; round++) {
    for (const { id, directory: voterDirectoryId } of before) {
      const request = { clusterId: null, voterId: id, voterDirectoryId }
      raw.send(requestBytes(apis.removeRaftVoter, 0, request))
    }
  }
  for (let responses = 0; responses < 334 * before.length; responses++) {
    expect(await raw.frame()).not.toBeNull()
  }
  raw.socket.destroy()
  const left = await voters()
  expect(left.length).toBeGreaterThan(0)
  // Every removed voter can return with its old disk, since it has lost nothing.
  for (const { id, directory: voterDirectoryId } of before) {
    if ((await voters()).some(voter => voter.id === id)) continue
    const listeners = [{ ...place, host: '127.0.0.1', port: scene.cluster.node(id).ports.node }]
    const request = { ...adding, voterId: id, voterDirectoryId, listeners }
    const rejection = async (): Promise<string | null> => {
      const { errorCode, errorMessage } = await client.request(apis.addRaftVoter, request)
      const isVoter = errorCode === errorCodes.NONE || errorCode === errorCodes.DUPLICATE_VOTER
      return isVoter ? null : (errorMessage ?? `error ${errorCode}`)
    }
    // The node is rejected until it fetches from the present leader, which can take more than a
    // second.
    await expect.poll(rejection, { timeout: 20_000 }).toBeNull()
  }
  expect(await voters()).toEqual(before)
})
