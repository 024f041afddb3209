import { expect, test } from 'vitest'
import { parseBootstrap } from '../src/cluster-client.ts'

test('bootstrap servers are parsed as by Kafka clients', () => {
  expect(parseBootstrap('PLAINTEXT://a:1, MY_LISTENER://[::1]:2,b:3,')).toEqual([
    { host: 'a', port: 1 },
    { host: '::1', port: 2 },
    { host: 'b', port: 3 },
  ])
  for (const text of ['', ',', 'PLAINTEXT://a'])
    expect(() => parseBootstrap(text)).toThrow('host:port')
})
