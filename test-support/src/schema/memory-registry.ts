import { expect } from 'vitest'
import { dispatch } from '../../../packages/registry/src/api/dispatch.ts'
import { SchemaParser } from '../../../packages/registry/src/core/parser.ts'
import { RegistryState } from '../../../packages/registry/src/core/state.ts'

/** Returns a function that sends `METHOD /path` and resolves to the response's JSON. */
export const caller = handle => async (line: string, body?) => {
  const [method, url] = line.split(' ')
  const text = typeof body === 'string' ? body : JSON.stringify(body ?? {})
  return JSON.parse((await handle({ method, url, body: text })).body)
}

/** The registry's routes and core over an array instead of a topic. */
export function memoryRegistry(initialRecords = [], memoryBytes = Infinity) {
  const state = new RegistryState()
  const catalog = { state, parser: new SchemaParser(state, memoryBytes) }
  const log = []
  const warnings = []
  const append = records => {
    for (const record of records) {
      const warning = state.replay(record, log.push(record) - 1)
      if (warning !== null) warnings.push(warning)
    }
  }
  const write = async decide => {
    const { records, result, hasMore } = decide(catalog)
    append(records)
    if (hasMore) await write(decide)
    return result
  }
  append(initialRecords)
  const handle = request =>
    dispatch(
      {
        catalog,
        write,
        catchUp: async () => {},
        acceptLoss: async () => 0,
        tryCatchUp: async () => {},
      },
      request,
    )
  const call = caller(handle)
  const add = (subject, body) => call(`POST /subjects/${subject}/versions`, body)
  return { state, log, warnings, handle, call, add, write }
}

/** Keeps the last record of each key, and drops tombstones. */
export const compacted = log =>
  log.filter(
    (record, at) =>
      record.value !== null && log.findLastIndex(each => each.key === record.key) === at,
  )

export const avro = (fields, name = 'Order') => ({
  schema: JSON.stringify({ type: 'record', name, fields }),
})
/** Distinct schemas that are all compatible with each other. */
export const nth = n => avro([{ name: `f${n}`, type: 'int', default: 0 }])

export const record = (key, value) => ({
  key: JSON.stringify(key),
  value: value && JSON.stringify(value),
})

/** A version as another registry stores it. */
export const stored = (subject, version, id, fields = {}, keyFields = {}) =>
  record(
    { keytype: 'SCHEMA', subject, version, magic: 1, ...keyFields },
    { subject, version, id, ...nth(id), deleted: false, ...fields },
  )

export const failure = (code, message = /./) => ({
  error_code: code,
  message: expect.stringMatching(message),
})
