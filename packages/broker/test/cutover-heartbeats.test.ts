import { expect, test } from 'vitest'
import { describeCutover, heartbeatTimeoutMs, recordHeartbeat } from '../src/mirror/cutovers.ts'

const topicIn = (state, step?) => ({
  id: 'orders',
  mirror: { state, details: step ? JSON.stringify({ step }) : '' },
})

function createBroker() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const services = { clock, cutoverHeartbeats: new Map() }
  const isRunning = () => describeCutover(services, topicIn('frozen')).isRunning
  return { clock, services, isRunning }
}

test.each([
  ['mirroring', undefined, undefined],
  ['mirroring', 'promoting', 'promote'],
  ['mirroring', 'cancelling', 'promote --cancel'],
  ['promoted', undefined, undefined],
  ['frozen', undefined, 'back'],
  ['frozen', 'replaying', 'back'],
  ['frozen', 'cancelling', 'back --cancel'],
  ['unconfirmed', 'promoting', undefined],
  ['suspended', 'replaying', undefined],
])('a %s topic with the step %s is continued by %s', (state, step, command) => {
  expect(describeCutover(createBroker().services, topicIn(state, step))?.command).toBe(command)
})

test('a cutover is running until its heartbeats time out', () => {
  const { clock, services, isRunning } = createBroker()
  const connection = { closed: false }
  recordHeartbeat(services, connection, ['other'])
  expect(isRunning()).toBe(false)
  for (let count = 0; count < 3; count++) {
    recordHeartbeat(services, connection, ['orders'])
    clock.nowMs += heartbeatTimeoutMs - 1
    expect(isRunning()).toBe(true)
  }
  clock.nowMs++
  expect([isRunning(), services.cutoverHeartbeats.size]).toEqual([false, 0])
})

test('a cutover is interrupted once the last of its commands has disconnected', () => {
  const { services, isRunning } = createBroker()
  const connections = [{ closed: false }, { closed: false }]
  for (const each of connections) recordHeartbeat(services, each, ['orders'])
  connections[1].closed = true
  expect(isRunning()).toBe(true)
  connections[0].closed = true
  expect([isRunning(), services.cutoverHeartbeats.size]).toEqual([false, 0])
})
