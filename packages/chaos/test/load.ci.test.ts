import { expect, test } from 'vitest'
import { keyedContentOf, keyedRecord, parseRecordNumber, plainRecord } from '../src/load/records.ts'
import { singleTopic, topicsWithCompaction } from '../src/load/topics.ts'
import type { OutgoingRecord } from '@trimaran/client'

const numbers = Array.from({ length: 5000 }, (_, at) => at + 1)

const readAs = ({ key, value, headers = [] }: OutgoingRecord, more: object = {}): number =>
  parseRecordNumber({
    topic: 't',
    partition: 0,
    offset: 0,
    timestampMs: 0,
    timestampType: 'createTime' as const,
    key,
    value,
    headers,
    ...more,
  })

test("a record's number can be recovered from it, including for tombstones", () => {
  expect(readAs(plainRecord(7))).toBe(7)
  for (const number of numbers) expect(readAs(keyedRecord(keyedContentOf(number)))).toBe(number)
})

test('a record that the load cannot have written has no number', () => {
  const sent = numbers.map(keyedContentOf)
  const values = sent.filter(({ isTombstone }) => !isTombstone)
  const of = (key: string) => keyedRecord(values.find(one => one.key === key) ?? keyedContentOf(0))
  const record = of('hot-1')
  expect(readAs(record)).toBeGreaterThan(0)
  expect(readAs(record, { key: of('hot-2').key })).toBe(-1)
  expect(readAs(record, { value: record.value?.subarray(0, -1) })).toBe(-1)
  expect(readAs(record, { value: null })).toBe(-1)
  const { number } = sent.find(({ isTombstone }) => isTombstone) ?? keyedContentOf(0)
  const alive = { ...keyedContentOf(number), isTombstone: false }
  expect(readAs(keyedRecord(alive))).toBe(-1)
  expect(readAs(plainRecord(7), { value: Buffer.from('7x') })).toBe(-1)
  expect(readAs(plainRecord(7), { value: null })).toBe(-1)
})

test('hot keys are written often and cold keys rarely, and both get tombstones', () => {
  const keys = Map.groupBy(numbers.map(keyedContentOf), ({ key }) => key)
  const often = [...keys].filter(([key]) => key.startsWith('hot')).map(([, each]) => each.length)
  const seldom = [...keys].filter(([key]) => key.startsWith('cold')).map(([, each]) => each.length)
  expect(often).toHaveLength(8)
  expect(seldom).toHaveLength(128)
  expect(Math.min(...often)).toBeGreaterThan(20 * Math.max(...seldom))
  const deleted = numbers.map(keyedContentOf).filter(({ isTombstone }) => isTombstone)
  expect(deleted.length).toBeGreaterThan(300)
  expect(deleted.length).toBeLessThan(700)
})

test('a third of the topics are compacted, and one of these deletes old records, too', () => {
  const topics = topicsWithCompaction('t', 6, { 'min.insync.replicas': '1' })
  const policies = topics.map(({ configs }) => configs['cleanup.policy'])
  expect(policies.filter(policy => policy !== undefined)).toEqual(['compact', 'compact,delete'])
  expect(topics).toHaveLength(6)
  for (const { configs, compaction } of topics) {
    expect(configs['min.insync.replicas']).toBe('1')
    expect(compaction !== null).toBe(configs['cleanup.policy'] !== undefined)
  }
  expect(singleTopic('t', 6, {})).toEqual([topics[0]].map(topic => ({ ...topic, configs: {} })))
})
