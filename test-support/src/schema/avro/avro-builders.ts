import { parseAvro } from '../../../../packages/schema/src/avro/avro-schema.ts'

export const parseText = (text: string, options = {}) =>
  parseAvro({ text, references: [], ...options })
export const parse = (schema: unknown, options = {}) => parseText(JSON.stringify(schema), options)
export const referencing = (schemas: { name: string }[]) => ({
  references: schemas.map(schema => ({ name: schema.name, text: JSON.stringify(schema) })),
})

export const field = (name: string, type: unknown, more = {}) => ({ name, type, ...more })
export const record = (fields: unknown[], more = {}) => ({
  type: 'record',
  name: 'Order',
  fields,
  ...more,
})
/** A record whose only field is `a`. */
export const single = (type: unknown, more = {}) => record([field('a', type, more)])
export const enumOf = (letters: string, more = {}) => ({
  type: 'enum',
  name: 'E',
  symbols: letters.split(''),
  ...more,
})
export const fixed = (size: number, more = {}) => ({ type: 'fixed', name: 'F', size, ...more })

/** Records `T0`, `T1` and so on, each of which refers to the previous one by name. */
export const chain = (length: number, leaf: unknown) =>
  Array.from({ length }, (_, at) =>
    record([field('a', at === 0 ? leaf : `T${at - 1}`)], { name: `T${at}` }),
  )
