import { ClusterError } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { ProducerIds } from '../src/produce/producer-ids.ts'
import { StandInController } from '@trimaran/test-support/replication/stand-in-controller'

function given() {
  const controller = new StandInController()
  const options = { controller, brokerId: 1, brokerEpoch: () => 5, image: () => controller.image }
  return { controller, ids: new ProducerIds(options) }
}

test('no producer id is given twice, across blocks', async () => {
  const { controller, ids } = given()
  const seen = new Set<number>()
  for (let at = 0; at < 2500; at++) {
    const next = await ids.next()
    if (next.kind === 'assigned') seen.add(next.producerId)
  }
  expect(seen.size).toBe(2500)
  expect(controller.count('allocateProducerIds')).toBe(3)
})

test('all producers that wait for the first block share one request', async () => {
  const { controller, ids } = given()
  const all = await Promise.all(Array.from({ length: 50 }, () => ids.next()))
  expect(new Set(all.map(next => (next.kind === 'assigned' ? next.producerId : -1))).size).toBe(50)
  expect(controller.count('allocateProducerIds')).toBe(1)
})

test('the next block is prefetched before the current one is used up', async () => {
  const { controller, ids } = given()
  for (let at = 0; at < 910; at++) await ids.next()
  expect(controller.count('allocateProducerIds')).toBe(2)
})

test('without a controller the client gets a retriable error', async () => {
  const { controller, ids } = given()
  controller.failure = new ClusterError('RPC_TIMEOUT', 'nobody there')
  expect(await ids.next()).toEqual({
    kind: 'unavailable',
    errorCode: errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  })
  controller.failure = null
  expect((await ids.next()).kind).toBe('assigned')
})

test('an empty block counts as a failure', async () => {
  const { controller, ids } = given()
  controller.overrides.allocateProducerIds = () => ({
    errorCode: errorCodes.NONE,
    errorMessage: null,
    firstProducerId: 0,
    count: 0,
  })
  expect((await ids.next()).kind).toBe('unavailable')
})
