import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const template = {
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '0@k-0:9093,1@k-1:9093,2@k-2:9093',
  KAFKA_LISTENERS: 'PLAINTEXT://:9092,OUT://:9094,CONTROLLER://:9093',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  KAFKA_ADVERTISED_LISTENERS:
    'PLAINTEXT://k-{ordinal}:9092,OUT://{ordinal:a|b|c|d}.example:{ordinal+30090},CONTROLLER://k-{ordinal}:9093',
}
const pod = more => loadConfig({ environment: { ...template, ...more } })
const warningsOf = ({ notices }) => notices.filter(({ level }) => level === 'warn')

test('one template serves both voter and non-voter pods', () => {
  const [voter, fourth] = ['my-3-kafka-2', 'k-3'].map(name => pod({ KAFKA_NODE_ORDINAL: name }))
  expect(voter).toMatchObject({ nodeId: 2, roles: { broker: true, controller: true } })
  expect(fourth).toMatchObject({
    nodeId: 3,
    clusterId: voter.clusterId,
    roles: { broker: true, controller: false },
    advertised: [
      { host: 'k-3', port: 9092 },
      { host: 'd.example', port: 30_093 },
    ],
    nodeAdvertised: { host: 'k-3', port: 9093 },
  })
  expect(warningsOf(fourth)).toEqual([])
})

test('a node with an explicit id that is not a voter runs as a broker, with a warning', () => {
  const config = pod({ KAFKA_NODE_ID: '3' })
  expect(config.roles).toEqual({ broker: true, controller: false })
  expect(warningsOf(config)).toMatchObject([{ message: expect.stringContaining('broker only') }])
})

test.each([{ KAFKA_NODE_ORDINAL: 'k-1.k.ns.svc' }, { KAFKA_NODE_ID: '101' }])(
  'an offset changes the id but not the addresses: %j',
  own => {
    const config = pod({ ...own, KAFKA_NODE_ID_OFFSET: '100' })
    expect([config.nodeId, config.advertised[0].host]).toEqual([101, 'k-1'])
  },
)

test('braces in other keys stay as they are', () => {
  const { properties } = pod({ KAFKA_NODE_ORDINAL: '0', KAFKA_SUPER_USERS: 'User:{ordinal}' })
  expect(properties.get('super.users')).toBe('User:{ordinal}')
})

test.each([
  [{ KAFKA_NODE_ORDINAL: 'k-7d9f-x2b4q' }, /nor the name of a StatefulSet's pod/],
  [{ KAFKA_NODE_ORDINAL: 'k-1', KAFKA_NODE_ID: '2' }, /make it 1; keep node\.id or node\.ordinal/],
  [{ KAFKA_NODE_ORDINAL: 'k-4' }, /no item for ordinal 4/],
  [{ KAFKA_NODE_ORDINAL: '0', KAFKA_BROKER_RACK: '{ordinal%3}' }, /broker\.rack: .* is not one of/],
  [{ KAFKA_NODE_ORDINAL: '1', KAFKA_NODE_ID_OFFSET: '2147483647' }, /between 0 and 2147483647/],
  [{ KAFKA_NODE_ID_OFFSET: '100' }, /requires node\.ordinal/],
  [{}, /needs node\.ordinal or node\.id/],
  [{ KAFKA_NODE_ID: '0', KAFKA_BROKER_RACK_FILE: '/none' }, /cannot read \/none/],
  [{ KAFKA_NODE_ID: '0', KAFKA_BROKER_RACK_FILE: 'f', KAFKA_BROKER_RACK: 'a' }, /both set/],
])('%j is rejected', (more, words) => {
  expect(() => pod(more)).toThrow(words)
})

test('the rack is read from a file, and an empty file logs a warning', () => {
  const file = join(scratchDirectory(), 'rack')
  const load = text => {
    writeFileSync(file, text)
    return pod({ KAFKA_NODE_ID: '0', KAFKA_BROKER_RACK_FILE: file })
  }
  expect(load('zone-a\n').properties.get('broker.rack')).toBe('zone-a')
  expect(warningsOf(load(''))).toMatchObject([{ message: expect.stringContaining('no rack') }])
})

test('the variables that Kubernetes sets for a service kafka-0 are ignored', () => {
  const environment = {
    KAFKA_0_SERVICE_HOST: '10.0.0.7',
    KAFKA_0_SERVICE_PORT: '9092',
    KAFKA_0_SERVICE_PORT_CLIENTS: '9092',
    KAFKA_0_PORT: 'tcp://10.0.0.7:9092',
    KAFKA_0_PORT_9092_TCP: 'tcp://10.0.0.7:9092',
    KAFKA_0_PORT_9092_TCP_PROTO: 'tcp',
    KAFKA_0_PORT_9092_TCP_PORT: '9092',
    KAFKA_0_PORT_9092_TCP_ADDR: '10.0.0.7',
  }
  expect(loadConfig({ environment }).notices).toEqual([])
})
