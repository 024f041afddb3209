import { expect, test } from 'vitest'
import { withRegistry } from '../src/processes/registry-ports.ts'
import { newCluster } from '../src/processes/startup.ts'
import { registryUrlsOf } from '../src/processes/state.ts'

test.each([
  [9092, [], []],
  [9092, [{ registry: true }], [8081, 8082]],
  [19_092, [{ registry: true }], [18_081, 18_082]],
  [9092, [{ registryPort: 7000 }, {}, { registry: true }], [7000, 7001]],
  [9092, [{ registry: true }, { registry: false }], []],
])('a cluster at port %i started with %j has the registry ports %j', (port, starts, ports) => {
  const state = starts.reduce(withRegistry, newCluster(2, port))
  expect(registryUrlsOf(state)).toEqual(ports.map(each => `http://127.0.0.1:${each}`))
})

test.each([
  [{ registryPort: 65_535 }, 'node 2 cannot use port 65536'],
  [{ registryPort: 9091 }, 'node 2 cannot use port 9092'],
  [{ registryPort: 7000, registry: false }, 'cannot be combined'],
])('the options %j are rejected', (options, message) => {
  expect(() => withRegistry(newCluster(2, 9092), options)).toThrow(message)
})
