import { expect, test } from 'vitest'
import { Schemas } from '../src/schemas.ts'

test('a schema that exceeds the cache is not cached, and evicts nothing', async () => {
  const schemas = new Schemas(16 << 20)
  const registry = { lookUp: async () => ({ id: 1 }) }
  const parse = async (text: string) =>
    (await schemas.resolve(registry, 'avro', { topic: 'a', part: 'value' }, text)).parse()
  const small = await parse('"int"')
  const large = '"int"'.padEnd(16 << 10)
  expect(await parse(large)).not.toBe(await parse(large))
  expect(await parse('"int"')).toBe(small)
})
