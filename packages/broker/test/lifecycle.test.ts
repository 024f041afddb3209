import { ClusterError, Prng, zeroUuid } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { ControllerChannel } from '../../replication/src/channels.ts'
import { BrokerLifecycle, type LifecycleState } from '../src/lifecycle/lifecycle.ts'
import { StandInController } from '@trimaran/test-support/replication/stand-in-controller'

const registration = {
  brokerId: 1,
  clusterId: 'cluster',
  endpoints: [],
  nodeHost: 'node1',
  nodePort: 9093,
  rack: null,
  logDirs: [zeroUuid],
}
const caughtUp = { errorCode: errorCodes.NONE, errorMessage: null, isCaughtUp: true }

function given() {
  const clock = new SimClock()
  const controller = new StandInController()
  const fatal: ClusterError[] = []
  const states: LifecycleState[] = []
  const registered: number[] = []
  const lifecycle = new BrokerLifecycle(
    {
      clock,
      random: new Prng(1),
      controller,
      registration,
      previousBrokerEpoch: -1,
      heartbeatIntervalMs: 2000,
      sessionTimeoutMs: 9000,
      logEvent: (_level, phrase, fields) => {
        if (phrase === 'broker state changed') states.push(fields?.['to'] as LifecycleState)
      },
      onRegistered: brokerEpoch => registered.push(brokerEpoch),
      onFatal: error => fatal.push(error),
    },
    'incarnationAAAAAAAAAAA',
  )
  controller.publishers.push({ onMetadata: (_delta, image) => lifecycle.onMetadata(image) })
  return { clock, controller, fatal, states, registered, lifecycle }
}

async function started() {
  const parts = given()
  parts.lifecycle.start()
  await parts.clock.run(0)
  return parts
}

test('a broker registers, catches up and runs without waiting for an interval', async () => {
  const { controller, states, registered, lifecycle } = await started()
  expect(registered).toEqual([0])
  expect(lifecycle.state).toBe('running')
  expect(states).toEqual(['starting', 'running'])
  expect(lifecycle.isFenced).toBe(false)
  expect(lifecycle.brokerEpoch).toBe(0)
  expect(controller.image.brokers.get(1)?.fenced).toBe(false)
})

test('a broker sends a heartbeat to a new controller immediately', async () => {
  const { clock, controller, lifecycle } = given()
  lifecycle.onActiveControllerChange()
  lifecycle.start()
  await clock.run(0)
  const before = controller.count('heartbeat')
  lifecycle.onActiveControllerChange()
  await clock.run(0)
  expect(controller.count('heartbeat')).toBe(before + 1)
})

test('a broker that has caught up but is still fenced is in recovery', async () => {
  const { clock, controller, states, lifecycle } = given()
  let isFenced = true
  controller.overrides.heartbeat = () => ({ ...caughtUp, isFenced, shouldShutDown: false })
  lifecycle.start()
  await clock.run(0)
  expect(lifecycle.state).toBe('recovery')
  isFenced = false
  await clock.run(2000)
  expect(states).toEqual(['starting', 'recovery', 'running'])
})

test('heartbeats are sent every interval, one at a time', async () => {
  const { clock, controller } = await started()
  const before = controller.count('heartbeat')
  await clock.run(10_000)
  expect(controller.count('heartbeat') - before).toBe(5)
})

test('a fenced broker sends a heartbeat immediately', async () => {
  const { clock, controller, lifecycle } = given()
  lifecycle.start()
  await clock.run(100)
  controller.commit([
    { kind: 'brokerChange', brokerId: 1, brokerEpoch: 0, fenced: true, inControlledShutdown: null },
  ])
  await clock.run(0)
  expect(controller.image.brokers.get(1)?.fenced).toBe(false)
})

test('without a controller a broker retries with backoff, at least every two seconds', async () => {
  const { clock, controller, lifecycle } = given()
  controller.failure = new ClusterError('NOT_CONTROLLER', 'election under way')
  lifecycle.start()
  await clock.run(20_000)
  const requestCount = controller.count('registerBroker')
  expect(requestCount).toBeGreaterThan(10)
  expect(requestCount).toBeLessThan(60)
  controller.failure = null
  await clock.run(2000)
  expect(lifecycle.state).toBe('running')
})

test('a displaced broker registers again with the same incarnation', async () => {
  const { clock, controller, lifecycle } = await started()
  controller.commit([{ kind: 'unregisterBroker', brokerId: 1, brokerEpoch: 0 }])
  controller.overrides.heartbeat = () => ({
    errorCode: errorCodes.BROKER_ID_NOT_REGISTERED,
    errorMessage: null,
    isCaughtUp: false,
    isFenced: true,
    shouldShutDown: false,
  })
  await clock.run(2000)
  delete controller.overrides.heartbeat
  await clock.run(2000)
  expect(lifecycle.state).toBe('running')
  expect(lifecycle.brokerEpoch).toBeGreaterThan(0)
  const incarnations = controller.log
    .filter(entry => entry.kind === 'registerBroker')
    .map(entry => (entry.request as { incarnationId: string }).incarnationId)
  expect(new Set(incarnations).size).toBe(1)
})

test('a broker of another cluster stops', async () => {
  const { clock, controller, fatal, lifecycle } = given()
  controller.overrides.registerBroker = () => ({
    errorCode: errorCodes.INCONSISTENT_CLUSTER_ID,
    errorMessage: 'expected cluster X',
    brokerEpoch: -1,
  })
  lifecycle.start()
  await clock.run(0)
  expect(lifecycle.state).toBe('shuttingDown')
  expect(fatal.map(error => error.code)).toEqual(['WRONG_DIRECTORY'])
  await clock.run(60_000)
  expect(controller.count('registerBroker')).toBe(1)
})

test('a controlled shutdown completes when the controller has transferred all leaderships', async () => {
  const { clock, controller, lifecycle } = await started()
  let leads = true
  controller.overrides.heartbeat = () => ({ ...caughtUp, isFenced: false, shouldShutDown: !leads })
  let done = false
  void lifecycle.controlledShutdown().then(() => (done = true))
  await clock.run(500)
  expect(lifecycle.state).toBe('pendingControlledShutdown')
  expect(done).toBe(false)
  leads = false
  await clock.run(100)
  expect(done).toBe(true)
  expect(lifecycle.state).toBe('shuttingDown')
})

test('a controlled shutdown does not wait for a controller forever', async () => {
  const { clock, controller, lifecycle } = await started()
  controller.failure = new ClusterError('RPC_UNAVAILABLE', 'gone')
  let done = false
  void lifecycle.controlledShutdown().then(() => (done = true))
  await clock.run(14_000)
  expect(done).toBe(false)
  await clock.run(1500)
  expect(done).toBe(true)
})

test('a broker that never registered shuts down immediately', async () => {
  const { clock, controller, lifecycle } = given()
  controller.failure = new ClusterError('RPC_UNAVAILABLE', 'gone')
  lifecycle.start()
  await clock.run(0)
  await lifecycle.controlledShutdown()
  expect(lifecycle.state).toBe('shuttingDown')
})

test('a broker reports its metadata offset immediately during the controlled shutdown of another', async () => {
  const { clock, controller } = await started()
  const other = {
    ...registration,
    brokerId: 2,
    incarnationId: 'incarnationBBBBBBBBBBB',
    previousBrokerEpoch: -1,
    nodeHost: 'node2',
  }
  const { brokerEpoch } = await controller.request('registerBroker', other)
  await clock.run(100)
  const change = { kind: 'brokerChange', brokerId: 2, brokerEpoch } as const
  const reportedAfter = async (
    flags: Readonly<Record<'fenced' | 'inControlledShutdown', boolean | null>>,
  ): Promise<number[]> => {
    const before = controller.log.length
    controller.commit([{ ...change, ...flags }])
    await clock.run(0)
    return controller.log
      .slice(before)
      .map(({ request }) => (request as { metadataOffset: number }).metadataOffset)
  }
  expect(await reportedAfter({ fenced: false, inControlledShutdown: false })).toEqual([])
  expect(await reportedAfter({ fenced: null, inControlledShutdown: true })).toEqual([
    controller.image.endOffset,
  ])
  expect(await reportedAfter({ fenced: true, inControlledShutdown: null })).toEqual([])
})

test('a heartbeat whose response is lost is retried before the session expires', async () => {
  const { clock, controller, lifecycle } = given()
  const request = controller.request.bind(controller) as ControllerChannel['request']
  let isLossy = false
  let requestCount = 0
  controller.request = (kind, body, timeoutMs = 30_000) => {
    if (kind !== 'heartbeat' || !isLossy) return request(kind, body)
    requestCount++
    return new Promise((_resolve, reject) => {
      const lost = new ClusterError('RPC_TIMEOUT', 'simulated')
      clock.wakeAt(clock.monotonicMs() + timeoutMs, () => reject(lost))
    })
  }
  lifecycle.start()
  await clock.run(0)
  isLossy = true
  // The session lasts 9 s after the last successful heartbeat.
  await clock.run(8_500)
  expect(requestCount).toBeGreaterThan(1)
})

test('a controlled shutdown times out only after its transfers have stopped', async () => {
  const { clock, controller, lifecycle } = await started()
  controller.overrides.heartbeat = () => ({ ...caughtUp, isFenced: false, shouldShutDown: false })
  const lead = (length: number): void => {
    const partitions = Array.from({ length }, () => ({ leader: 1 }))
    lifecycle.onMetadata({ ...controller.image, topicsById: new Map([['a', { partitions }]]) })
  }
  lead(10)
  const transferred = []
  void lifecycle.controlledShutdown((_activity, done) => transferred.push(done))
  for (const remaining of [9, 8, 7, 6, 6, 6, 6]) {
    await clock.run(4000)
    lead(remaining)
  }
  expect([lifecycle.state, lifecycle.shutdownExtensionMs]).toEqual([
    'pendingControlledShutdown',
    16_000,
  ])
  expect(transferred).toEqual([1, 2, 3, 4])
  await clock.run(3000)
  expect(lifecycle.state).toBe('shuttingDown')
})
