/** The read-only routes of the Schemas screen. */
import { tableFilter } from '@trimaran/common/table-filter'
import {
  nullIfNotFound,
  type RegistryClient,
  RegistryClientError,
  type SchemaReference,
} from '@trimaran/registry/rest-client'
import type { SchemaType } from '@trimaran/schema/format'
import { HttpError } from '../http-error.ts'
import { type Input, integer, optional, type Page, paginate, paging, text } from '../input.ts'
import type { Permission } from '../permissions.ts'
import { get, type RequestContext } from '../route.ts'
import { browseRegistry, type RegistryKind } from './registry-access.ts'

export interface SubjectRow {
  readonly subject: string
  /** If null, `problem` explains why. */
  readonly latest: {
    readonly version: number | null
    readonly id: number | null
    readonly type: SchemaType
    readonly referenceCount: number
  } | null
  readonly problem: string | null
}

export interface SchemaVersion {
  readonly version: number
  readonly id: number | null
  readonly type: SchemaType
  readonly schema: string
  readonly references: readonly SchemaReference[]
}

export interface SubjectDetails {
  readonly versions: readonly number[]
  /** The effective compatibility level; null if the registry reports none. */
  readonly level: string | null
  readonly isLevelGlobal: boolean
  readonly selected: SchemaVersion
  readonly compared: SchemaVersion | null
}

/** Limits concurrent registry requests, since each response can contain a schema of 1 MB. */
const concurrentRequestsMax = 10

const listFields = {
  search: optional(text({ mayBeEmpty: true }), ''),
  topic: optional(text()),
  ...paging,
}
const subjectFields = {
  subject: text(),
  version: optional(integer({ min: 1 })),
  compare: optional(integer({ min: 1 })),
}

/**
 * True if a subject is named after the topic. Serializers use `TOPIC-key`, `TOPIC-value` or
 * `TOPIC-full.RecordName`. A record name has no hyphen, so `orders-eu-value` does not belong to
 * `orders`.
 */
const belongsTo = (subject: string, topic: string): boolean =>
  subject.startsWith(`${topic}-`) && /^[A-Za-z_][\w.]*$/.test(subject.slice(topic.length + 1))

async function loadRow(client: RegistryClient, subject: string): Promise<SubjectRow> {
  try {
    const latest = await client.schema({ by: 'subject', name: subject })
    if (latest === null) return { subject, latest, problem: 'the subject has no versions' }
    const { version, id, schemaType: type, references } = latest
    return {
      subject,
      latest: { version, id, type, referenceCount: references.length },
      problem: null,
    }
  } catch (error) {
    // One unreadable subject must not hide the others.
    if (!(error instanceof RegistryClientError) || error.failure === 'unreachable') throw error
    return { subject, latest: null, problem: error.message }
  }
}

async function listSubjects(
  context: RequestContext,
  { search, topic, ...range }: Input<typeof listFields>,
): Promise<Page<SubjectRow> & { readonly registry: RegistryKind | null }> {
  const list = await browseRegistry(context, async (client, registry) => {
    // Only names are matched, because the other columns cost a registry request per subject.
    const matches = tableFilter(search)
    const subjects = (await client.subjects())
      .filter(subject => topic === undefined || belongsTo(subject, topic))
      .filter(subject => matches([subject]))
    const page = paginate(subjects.toSorted(), range)
    const rows: SubjectRow[] = []
    while (rows.length < page.rows.length) {
      const batch = page.rows.slice(rows.length, rows.length + concurrentRequestsMax)
      rows.push(...(await Promise.all(batch.map(subject => loadRow(client, subject)))))
    }
    return { ...page, rows, registry }
  })
  return list ?? { ...paginate([], range), registry: null }
}

async function loadVersion(
  client: RegistryClient,
  subject: string,
  version: number,
): Promise<SchemaVersion> {
  const found = await client.schema({ by: 'subject', name: subject, version })
  if (found === null) throw new HttpError(404, `Subject ${subject} has no version ${version}.`)
  const { id, schemaType: type, schema, references } = found
  return { version, id, type, schema, references }
}

async function describeSubject(
  context: RequestContext,
  { subject, version, compare }: Input<typeof subjectFields>,
): Promise<SubjectDetails> {
  const details = await browseRegistry(context, async client => {
    const listed = (await client.versions(subject).catch(nullIfNotFound)) ?? []
    const versions = listed.toSorted((a, b) => a - b)
    const latest = versions.at(-1)
    if (latest === undefined) throw new HttpError(404, `Subject ${subject} does not exist.`)
    const [subjectLevel, selected, compared] = await Promise.all([
      client.setting('compatibility', subject),
      loadVersion(client, subject, version ?? latest),
      compare === undefined ? null : loadVersion(client, subject, compare),
    ])
    const level = subjectLevel ?? (await client.setting('compatibility', null))
    return { versions, level, isLevelGlobal: subjectLevel === null, selected, compared }
  })
  if (details === null) throw new HttpError(404, 'No schema registry is configured.')
  return details
}

/**
 * Declares READ without a topic name, which lets the router reject guests who may not read records.
 * `browseRegistry` then checks the ACLs of the configured schemas topic.
 */
const permissions = (): Permission[] => [['read', 'topic']]

export const schemaRoutes = {
  schemas: get({ input: listFields, permissions, handle: listSubjects }),
  'schemas/subject': get({ input: subjectFields, permissions, handle: describeSubject }),
}
