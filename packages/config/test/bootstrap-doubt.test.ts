import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { saveFormatArguments } from '../src/directories/format-arguments.ts'
import { loadConfig } from '../src/server-config.ts'

const servers = 'controller.quorum.bootstrap.servers'
const voters = 'controller.quorum.voters'
const directory = scratchDirectory()

function load(overrides: Record<string, string>, formatArguments = '') {
  saveFormatArguments(directory, formatArguments)
  return loadConfig({ overrides: { 'log.dirs': directory, ...overrides } })
}

test.each([
  [{}],
  [{ [servers]: 'localhost:9093' }],
  [{ [servers]: 'a:9093', 'advertised.listeners': 'PLAINTEXT://a:9092,CONTROLLER://a:9093' }],
  [{ [servers]: 'a:9093' }, '--standalone'],
  [{ [servers]: 'a:9093' }, '--initial-controllers 1@a:9093'],
  [{ [voters]: '1@a:9093', 'node.id': '1' }],
  [{ [voters]: '1@localhost:9093' }],
  [{ 'node.ordinal': 'kafka-0' }],
  [{ 'bootstrap.servers': 'a:9092', 'controller.quorum.voter': '' }],
])('%j %s declares the first node', (settings, formatArguments?: string) => {
  const config = load(settings, formatArguments)
  expect(config.voters).toHaveLength(1)
  expect(config.bootstrapDoubt).toBeUndefined()
})

test.each([{ [servers]: 'a:9093' }, { [voters]: '1@a:9093' }])(
  'with %j, the address must be shown to reach the node',
  settings => expect(load(settings).bootstrapDoubt.address).toEqual({ host: 'a', port: 9093 }),
)

test.each([
  [{ 'node.ordinal': 'kafka-1' }, '', 'pod 1'],
  [{ 'zookeeper.connect': 'tcp://a:2181' }, '', 'zookeeper.connect'],
  [{ 'controller.quorum.bootstrap.server': 'a:9093' }, '', `misspelling of ${servers}`],
  [{ 'controller.qourum.voters': '1@a:9093,2@b:9093' }, '', `misspelling of ${voters}`],
  [{ 'zookeper.connect': 'a:2181' }, '', 'misspelling of zookeeper.connect'],
  [{ 'zookeeper.conect': 'a:2181' }, '', 'misspelling of zookeeper.connect'],
  [{}, '--no-initial-controllers', '--no-initial-controllers'],
  [{}, '--initial-controllers 1@a:9093,2@b:9093', '--initial-controllers'],
])('%j %s refers to peers without locating them', (settings, formatArguments, evidence) => {
  expect(load(settings, formatArguments).bootstrapDoubt).toEqual({
    address: null,
    reason: expect.stringContaining(evidence),
    remedy: expect.stringContaining('controller.quorum.voters=1@HOST:9093'),
  })
})

test('a node that is not among its initial controllers joins its only bootstrap server', () => {
  const config = load({ [servers]: 'a:9093' }, '--initial-controllers 2@a:9093')
  expect(config).toMatchObject({ voters: [], bootstrapServers: [{ host: 'a', port: 9093 }] })
})
