import { Prng, writeThrough } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { LogDirectory } from '@trimaran/log'
import { defaultLogConfig, SimDisk } from '@trimaran/log/testing'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Broker, brokerConfig, type ControllerChannel } from '../src/index.ts'
import { createHashing } from '../../runtime/src/hashing.ts'

const disk = new SimDisk({ random: new Prng(1) })
const clock = new SimClock()

const open = (): LogDirectory =>
  LogDirectory.open({
    random: new Prng(1),
    disk: writeThrough(disk),
    directory: 'logs',
    clock,
    logEvent: () => {},
    configFor: () => defaultLogConfig,
  })

const neverResolves = (): Promise<never> => new Promise(() => {})

const brokerOn = (logs: LogDirectory, controller: ControllerChannel): Broker =>
  new Broker({
    nodeId: 1,
    clusterId: 'cluster-of-the-test',
    config: brokerConfig(new Map([['log.dirs', '/data']]), {
      endpoints: [],
      nodeHost: 'host',
      nodePort: 9093,
      directoryId: 'directoryAAAAAAAAAAAAA',
    }),
    ports: { clock, random: new Prng(2), hashing: createHashing(new Prng(2)), logEvent: () => {} },
    logs,
    controller,
    peers: { fetch: neverResolves, addOrVerify: neverResolves, writeMarkers: neverResolves },
    onFatal: () => {},
  })

// Otherwise a complete replica counts as unclean, and one that lost records can be elected.
test('stopping before registration keeps the previous clean shutdown marker valid', async () => {
  const first = open()
  const registered = brokerOn(first, {
    request: (() =>
      Promise.resolve({
        errorCode: errorCodes.NONE,
        errorMessage: null,
        brokerEpoch: 7,
      })) as unknown as ControllerChannel['request'],
  })
  registered.start()
  await new Promise(resolve => setImmediate(resolve))
  expect(registered.cleanShutdownEpoch).toBe(7)
  await registered.stop()
  await first.close({ brokerEpoch: registered.cleanShutdownEpoch })

  // Without a controller the broker is never registered. It leads and follows nothing, so its logs
  // stay as they were.
  const second = open()
  const unregistered = brokerOn(second, { request: () => new Promise(() => {}) })
  unregistered.start()
  expect(unregistered.brokerEpoch).toBe(-1)
  await unregistered.stop()
  await second.close({ brokerEpoch: unregistered.cleanShutdownEpoch })

  expect(open().previousBrokerEpoch).toBe(7)
})
