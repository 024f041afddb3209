import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { MemoryObjectStore } from '@trimaran/common/testing/memory-object-store'
import { FaultyObjectStore } from '../src/faults/faulty-object-store.ts'

function faulty(fault) {
  const inner = new MemoryObjectStore()
  const store = new FaultyObjectStore(inner, new Prng(1), 20)
  store.fault = fault
  return { store, objects: inner.objects }
}

const text = bytes => Buffer.from(bytes ?? []).toString()
const many = call => Promise.all(Array.from({ length: 200 }, (_, at) => call(String(at))))

test('a failed store rejects writes until it is repaired', async () => {
  const { store, objects } = faulty('failed')
  await expect(store.put('a', [Buffer.from('1')])).rejects.toMatchObject({ reason: 'unavailable' })
  store.fault = null
  await store.put('b', [Buffer.from('2')])
  expect([...objects.keys()]).toEqual(['b'])
})

test('a write to a hung store takes effect after its timeout, with the original bytes', async () => {
  const { store, objects } = faulty('hung')
  const bytes = Buffer.from('value')
  await expect(store.put('key', [bytes])).rejects.toMatchObject({ reason: 'timeout' })
  expect(objects.size).toBe(0)
  bytes.fill(0)
  await expect.poll(() => text(objects.get('key'))).toBe('value')
})

test('a flaky store throttles some writes and loses the responses of others', async () => {
  const { store, objects } = faulty('flaky')
  const outcomes = await many(async key => {
    const reason = await store.put(key, [Buffer.from('value')]).catch(error => error.reason)
    return `${reason ?? 'acknowledged'}, ${objects.has(key) ? 'stored' : 'absent'}`
  })
  expect(new Set(outcomes)).toEqual(
    new Set(['acknowledged, stored', 'throttled, absent', 'unavailable, stored']),
  )
})

test('a flaky store truncates and corrupts responses, but not the objects', async () => {
  const { store, objects } = faulty('flaky')
  objects.set('key', Buffer.from('value'))
  const responses = await many(() => store.get('key').catch(() => null))
  const texts = responses.filter(object => object !== null).map(({ bytes }) => text(bytes))
  expect(texts).toContain('value')
  expect(texts.some(each => each.length < 5)).toBe(true)
  expect(texts.some(each => each.length === 5 && each !== 'value')).toBe(true)
  expect(text(objects.get('key'))).toBe('value')
})
