import { expect, test } from 'vitest'
import { usesVerificationWindow } from '../src/fetch/verifying-clients.ts'

const usesWindow = (software: string | null, properties = {}): boolean => {
  const [name, version] = software?.split(' ') ?? []
  return usesVerificationWindow({
    config: { properties: new Map(Object.entries(properties)) },
    connection: { clientSoftware: software === null ? null : { name, version } },
  })
}

test.for([
  ['apache-kafka-java 4.3.1', true],
  ['kgo 1.22.3', true],
  ['sarama 1.62.0', true],
  ['trimaran 0.4.0', true],
  ['trimaran 0.30.0', true],
  ['trimaran 0.3.0', false],
  ['librdkafka 2.14.0', false],
  ['confluent-kafka-python 2.14.0-rdkafka-2.14.0', false],
  [null, false],
])('by default, %s uses the verification window: %s', ([software, expected]) => {
  expect(usesWindow(software)).toBe(expected)
})

test('an explicit window applies to every client, even if it has the default value', () => {
  expect(usesWindow(null, { 'zero.copy.verify.interval.ms': '60000' })).toBe(true)
})
