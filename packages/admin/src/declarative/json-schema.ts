import { toJsonSchema, type ConversionConfig } from '@valibot/to-json-schema'
import * as v from 'valibot'
import { clusterFile } from './file-schema.ts'

const config: ConversionConfig = {
  // A pipe first converts the forms that people type, and then describes the usual one.
  typeMode: 'output',
  ignoreActions: ['transform'],
  overrideSchema({ valibotSchema }) {
    if (valibotSchema.type !== 'map') return undefined
    const { key, value } = valibotSchema as v.MapSchema<
      v.GenericSchema<string>,
      v.GenericSchema,
      undefined
    >
    const { $schema: _, ...record } = toJsonSchema(v.record(key, value), config)
    return record
  },
}

/** Returns the JSON Schema of cluster files, for editors. */
export const buildJsonSchema = (): object => ({
  title: 'Trimaran cluster file',
  ...toJsonSchema(clusterFile, config),
})
