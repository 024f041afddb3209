import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'

export const bytesOf = text => new TextEncoder().encode(text)
export const textOf = object => object && new TextDecoder().decode(object.bytes)

export async function listAll(store, prefix, options = {}) {
  const keys = []
  let page = null
  do {
    const result = await store.list(prefix, { ...options, page })
    keys.push(...result.keys)
    page = result.nextPage
  } while (page !== null)
  return keys
}

export const putAll = (store, keys) => Promise.all(keys.map(key => store.put(key, [bytesOf(key)])))

/** The contract of `ObjectStore`. The tests use separate keys, so they can share one store. */
export function objectStoreSuite(getStore) {
  test('put concatenates its parts without modifying them, and replaces an object', async () => {
    const store = getStore()
    for (const sizeBytes of [0, 10, 3_000_001, 2 ** 21, 7]) {
      const original = randomBytes(sizeBytes)
      const bytes = Buffer.from(original)
      await store.put('put/a', [bytes.subarray(0, 3), new Uint8Array(), bytes.subarray(3)])
      expect(original.equals(bytes)).toBe(true)
      bytes.fill(0)
      expect(original.equals((await store.get('put/a')).bytes)).toBe(true)
    }
  })

  test('a missing object reads as null, and deleting it succeeds', async () => {
    const store = getStore()
    await putAll(store, ['delete/a/1', 'delete/a/2'])
    for (const key of ['delete/a/1', 'delete/a/1', 'delete/b/1']) {
      await store.delete(key)
      expect(await store.get(key)).toBe(null)
    }
    expect(await listAll(store, 'delete/')).toEqual(['delete/a/2'])
    await store.delete('delete/a/2')
    expect(await listAll(store, 'delete/')).toEqual([])
  })

  test('putIf writes only if the version matches', async () => {
    const store = getStore()
    expect(await store.putIf('if/a', bytesOf('1'), null)).toBe(true)
    expect(await store.putIf('if/a', bytesOf('2'), null)).toBe(false)
    const { version } = await store.get('if/a')
    expect(await store.putIf('if/a', bytesOf('3'), version)).toBe(true)
    expect(await store.putIf('if/a', bytesOf('4'), version)).toBe(false)
    expect(await store.putIf('if/missing', bytesOf('5'), version)).toBe(false)
    expect(textOf(await store.get('if/a'))).toBe('3')
    expect(await store.get('if/missing')).toBe(null)
  })

  test('concurrent conditional writes have one winner', async () => {
    const store = getStore()
    for (let round = 0; round < 3; round++) {
      const version = (await store.get('race/a'))?.version ?? null
      const values = Array.from({ length: 8 }, (_, at) => `${round}-${at}`)
      const won = await Promise.all(
        values.map(text => store.putIf('race/a', bytesOf(text), version)),
      )
      expect(values.filter((_, at) => won[at])).toEqual([textOf(await store.get('race/a'))])
    }
  })

  test('a listing is sorted, and honors its prefix and options', async () => {
    const store = getStore()
    const names = ['-x/1', '1/a', '1/b.0', '1/b.1', '10/a', '2/deep/a', 'B', '_/a', 'a', 'ab']
    const keys = names.map(name => `list/${name}`)
    await putAll(store, [...keys.toReversed(), 'list2/a'])
    for (const prefix of ['list/', 'list/1/', 'list/1/b', 'list/a', 'list/none/'])
      for (const startAfter of [
        undefined,
        'a',
        'list/1/b',
        'list/1/b.0',
        'list/1/',
        'list/10/a',
        'list/a',
        'z',
      ])
        expect([prefix, startAfter, await listAll(store, prefix, { startAfter })]).toEqual([
          prefix,
          startAfter,
          keys.filter(key => key.startsWith(prefix) && key > (startAfter ?? '')),
        ])
    expect(await listAll(store, 'list/', { isShallow: true })).toEqual(
      ['-x/', '1/', '10/', '2/', 'B', '_/', 'a', 'ab'].map(name => `list/${name}`),
    )
    expect(await listAll(store, '', { isShallow: true })).toContain('list2/')
  })
}
