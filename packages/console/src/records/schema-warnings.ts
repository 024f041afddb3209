/** Warns before a record is produced that would break the consumers of schemas. */
import type { OutgoingRecord } from '@trimaran/client'
import { parseFrame } from '@trimaran/schema/wire-format'
import { HttpError } from '../http-error.ts'
import type { RequestContext } from '../route.ts'
import { browseRegistry } from '../schemas/registry-access.ts'

export async function schemaWarnings(
  context: RequestContext,
  topic: string,
  { key, value, headers = [] }: OutgoingRecord,
): Promise<string[]> {
  if (topic === context.settings.schemasTopic)
    return [
      `${topic} stores the schema registry's data. A record that is written directly bypasses the registry's checks, and can replace or delete schemas.`,
    ]
  const record = { key, value, headers }
  const unframedParts = (['key', 'value'] as const).filter(
    part => record[part] !== null && parseFrame(record, part) === null,
  )
  if (unframedParts.length === 0) return []
  try {
    const warnings = await browseRegistry(context, client =>
      Promise.all(
        unframedParts.map(async part => {
          const subject = `${topic}-${part}`
          if ((await client.schema({ by: 'subject', name: subject })) === null) return []
          return `The subject ${subject} has a schema, but this ${part} has no schema ID. Consumers that use the schema registry will fail to deserialize it.`
        }),
      ),
    )
    return warnings?.flat() ?? []
  } catch (error) {
    if (!(error instanceof HttpError)) throw error
    // A user who may not read schemas must not learn which topics have one.
    if (error.status === 403) return []
    return [`The record was not checked against the topic's schemas. ${error.message}`]
  }
}
