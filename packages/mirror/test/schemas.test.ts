import { RegistryClient } from '@trimaran/registry/rest-client'
import { memoryRegistry } from '@trimaran/test-support/schema/memory-registry'
import { beforeEach, expect, test } from 'vitest'
import { copySchemas } from '../src/schemas/copy-schemas.ts'

let registries
beforeEach(() => void (registries = [memoryRegistry(), memoryRegistry()]))
const [sourceTransport, targetTransport] = [0, 1].map(
  index => request => registries[index].handle(request),
)
const [source, target] = [sourceTransport, targetTransport].map(each => new RegistryClient(each))

const avro = (name, type = 'int', others = {}) => ({
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'f', type }] }),
  ...others,
})
const copy = (options = {}) =>
  copySchemas({ from: source, to: target, onProgress: () => {}, ...options })
const countChanges = plan => plan.imports.length + plan.softDeletes.length + plan.configs.length

async function dump(transport) {
  const get = async url => JSON.parse((await transport({ method: 'GET', url, body: '' })).body)
  const scopes = ['', ...(await get('/subjects?deleted=true'))].map(encodeURIComponent)
  const settings = scopes.flatMap(scope => [`/config/${scope}`, `/mode/${scope}`])
  return Promise.all(['/schemas?deleted=true', ...settings].map(get))
}
const expectEqualRegistries = async () =>
  expect(await dump(targetTransport)).toEqual(await dump(sourceTransport))

/** A deleted subject references a deleted version of a subject that sorts after it. */
async function populate() {
  await source.setConfig(null, { compatibilityLevel: 'NONE' })
  await source.register('z/item', avro('Item'))
  await source.register(
    'z/item',
    avro('Item', 'string', { metadata: { properties: { owner: 'shop' } } }),
  )
  await source.register(
    'order',
    avro('Order', 'Item', { references: [{ name: 'Item', subject: 'z/item', version: 1 }] }),
  )
  await source.delete('order')
  await source.delete('z/item', { version: 1 })
  await source.setConfig('z/item', { compatibilityLevel: 'FULL', normalize: true })
}

async function importAs(registry, subject, id, content) {
  await registry.setSetting('mode', subject, 'IMPORT')
  await registry.importVersion({ subject, version: 1, id, content })
  await registry.deleteSetting('mode', subject)
}

test('the registries become equal, and later passes copy only changes', async () => {
  await populate()
  const methods = new Set()
  const from = new RegistryClient(
    request => methods.add(request.method) && sourceTransport(request),
  )
  await copy({ from })
  expect([...methods]).toEqual(['GET'])
  await expectEqualRegistries()
  expect(countChanges(await copy())).toBe(0)
  await source.deleteSetting('compatibility', 'z/item')
  await source.register('z/item', avro('Item', 'long'))
  await source.delete('z/item', { version: 2 })
  expect(countChanges(await copy())).toBe(3)
  await expectEqualRegistries()
})

test('a copy that is killed after every write completes and restores the modes', async () => {
  await populate()
  let passCount = 0
  for (let isDone = false; !isDone; passCount++) {
    let isKilled = false
    const to = new RegistryClient(async request => {
      if (isKilled) throw new Error('killed')
      isKilled = request.method !== 'GET'
      return targetTransport(request)
    })
    isDone = await copy({ to }).then(
      () => true,
      error => void expect(error.message).toContain('killed'),
    )
  }
  expect(passCount).toBeGreaterThan(8)
  await expectEqualRegistries()
})

test('a copy continues after a concurrent one has ended IMPORT mode', async () => {
  await populate()
  let other
  const to = new RegistryClient(async request => {
    if (request.method === 'POST') await (other ??= copy())
    return targetTransport(request)
  })
  expect(countChanges(await copy({ to }))).toBe(0)
  await expectEqualRegistries()
})

test.each([
  ['also belongs to a different schema', () => importAs(target, 'b', 500, avro('B'))],
  ['has ID 500, but ID 501', () => importAs(target, 'a', 501, avro('A'))],
  ['read-only', () => target.setSetting('mode', null, 'READONLY')],
])('nothing is written after the error "%s"', async (message, prepare) => {
  await importAs(source, 'a', 500, avro('A'))
  await prepare()
  const before = await dump(targetTransport)
  await expect(copy()).rejects.toThrow(message)
  expect(await dump(targetTransport)).toEqual(before)
})

test('a version number that was reused since the last pass is read again', async () => {
  await source.register('a', avro('Earlier'))
  await copy()
  for (const registry of [source, target])
    for (const permanent of [false, true]) await registry.delete('a', { permanent })
  const { id } = await source.register('a', avro('Later'))
  expect((await copy()).imports).toMatchObject([{ version: 1, id }])
})

test('differently formatted text is not a conflict', async () => {
  await importAs(source, 'a', 600, avro('A'))
  await importAs(target, 'a', 600, { schema: avro('A').schema.replaceAll(',', ', ') })
  expect(countChanges(await copy())).toBe(0)
})

test('contexts are rejected, and a registry without that route is accepted', async () => {
  const responding = response => ({
    from: new RegistryClient(async request =>
      request.url === '/contexts' ? response : sourceTransport(request),
    ),
  })
  await expect(copy(responding({ status: 200, body: '[".",".staging"]' }))).rejects.toThrow(
    'contexts .staging',
  )
  expect((await copy(responding({ status: 404, body: 'Not found' }))).issues).toMatchObject([
    { level: 'info' },
  ])
})

test('the way back adds versions, but deletes and reconfigures nothing', async () => {
  await populate()
  expect((await copy({ isAddOnly: true })).issues).toMatchObject([
    { level: 'warning' },
    { level: 'warning' },
    { level: 'info' },
  ])
  expect(await target.versions('z/item')).toEqual([1, 2])
  expect(await target.setting('compatibility', null)).toBe('BACKWARD')
  expect(countChanges(await copy({ isAddOnly: true }))).toBe(0)
})

test('the way back keeps an IMPORT mode that it did not set, with a warning', async () => {
  for (const subject of ['a', 'b']) await source.register(subject, avro('A'))
  await target.setSetting('mode', 'a', 'IMPORT')
  const { issues } = await copy({ isAddOnly: true })
  expect([await target.setting('mode', 'a'), await target.setting('mode', 'b')]).toEqual([
    'IMPORT',
    null,
  ])
  expect(issues).toMatchObject([
    { level: 'warning', message: expect.stringContaining('IMPORT') },
    { level: 'info' },
  ])
})

test('a standby skips only a recreated subject and those that reference it', async () => {
  const references = [{ name: 'Item', subject: 'item', version: 1 }]
  await source.register('item', avro('Item'))
  await copy()
  const recreate = async registry => {
    await registry.delete('item')
    await registry.delete('item', { permanent: true })
  }
  await recreate(source)
  await source.register('item', avro('Item', 'long'))
  await source.register('order', avro('Order', 'Item', { references }))
  await source.register('other', avro('Other'))
  const before = await target.exportVersion('item', 1)
  const { skipped } = await copy({ skipsConflicts: true })
  expect(skipped).toEqual([
    { name: 'item', reason: expect.stringContaining('delete it permanently on the target') },
    { name: 'order', reason: expect.stringContaining('one that it references') },
  ])
  expect(await target.subjects()).toEqual(['item', 'other'])
  expect(await target.exportVersion('item', 1)).toEqual(before)
  await expect(copy()).rejects.toThrow('delete it permanently')

  await recreate(target)
  expect((await copy({ skipsConflicts: true })).skipped).toEqual([])
  await expectEqualRegistries()
})

test('a standby writes nothing from another registry, in which an ID has another schema', async () => {
  await target.register('orders', avro('Order'))
  await source.setConfig(null, { compatibilityLevel: 'NONE' })
  for (const name of ['A', 'B']) await source.register(`staging-${name}`, avro(name))
  const before = await dump(targetTransport)
  await expect(copy({ skipsConflicts: true })).rejects.toThrow('also belongs to a different schema')
  expect(await dump(targetTransport)).toEqual(before)
})

test('a standby skips only the subject whose schema the target rejects', async () => {
  for (const name of ['A', 'B', 'C']) await source.register(name, avro(name))
  const body = JSON.stringify({ error_code: 42_201, message: 'Invalid schema' })
  const to = new RegistryClient(request =>
    request.method === 'POST' && request.url.startsWith('/subjects/B/versions')
      ? Promise.resolve({ status: 422, body })
      : targetTransport(request),
  )
  const { skipped } = await copy({ to, skipsConflicts: true })
  expect(skipped).toEqual([{ name: 'B', reason: expect.stringContaining('Invalid schema') }])
  expect([await target.subjects(), await target.setting('mode', 'B')]).toEqual([['A', 'C'], null])
  await expect(copy({ to })).rejects.toThrow('Invalid schema')
})

test("a source that returns empty does not reset the target's compatibility level", async () => {
  await source.setConfig(null, { compatibilityLevel: 'FULL' })
  await source.register('orders', avro('Order'))
  await copy()
  registries[0] = memoryRegistry()
  await copy()
  expect(await target.config(null)).toMatchObject({ compatibilityLevel: 'FULL' })
})
