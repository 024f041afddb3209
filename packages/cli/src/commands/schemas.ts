import { printable, printableJson } from '@trimaran/common/printable'
import { exitCodes, UsageError } from '@trimaran/common/tool'
import type { RegisteredSchema, SchemaName } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseJson, printJson as formatJson } from '@trimaran/schema/json-text'
import { requireConfirmation } from '@trimaran/terminal/confirm'
import { dim, printJson, printLine, printNotice, table } from '@trimaran/terminal/output'
import type { RegistryOptions } from '../program/options.ts'
import { hasStatus, withRegistry } from '../schemas/registry-connection.ts'
import { readSchemaFile, type SchemaFileOptions } from '../schemas/schema-file.ts'
import {
  latestVersion,
  parseVersion,
  requireFound,
  schemaNameText,
  subjectText,
} from '../schemas/schema-names.ts'

interface SchemasOptions extends RegistryOptions {
  readonly json?: boolean
}

interface ListOptions extends SchemasOptions {
  readonly deleted?: boolean
}

/** The registry's `error_code` for an unknown subject. */
const subjectNotFound = 40401

export async function list(subject: string | undefined, options: ListOptions): Promise<void> {
  if (subject !== undefined) return listVersions(subject, options)
  await withRegistry(options, async registry => {
    const subjects = (await registry.subjects(options)).toSorted()
    if (options.json === true) return printJson(subjects)
    if (subjects.length === 0)
      printNotice('There are no subjects. Add one with: trimaran schemas register SUBJECT FILE')
    for (const each of subjects) printLine(printable(each))
  })
}

async function listVersions(subject: string, options: ListOptions): Promise<void> {
  await withRegistry(options, async registry => {
    const versions = []
    for (const version of await registry.versions(subject, options)) {
      const name = { by: 'subject', name: subject, version } as const
      const { id, schemaType } = requireFound(name, await registry.schema(name, options))
      versions.push({ version, id, schemaType })
    }
    if (options.json === true) return printJson(versions)
    const rows = versions.map(({ version, id, schemaType }) => [version, id ?? '-', schemaType])
    printLine(table(['VERSION', 'ID', 'TYPE'], rows))
  })
}

/** Prints the details to standard error, so that standard output is a valid schema file. */
export async function show(
  subject: string | undefined,
  version: string | undefined,
  options: ListOptions & { readonly id?: number; readonly guid?: string },
): Promise<void> {
  const names: SchemaName[] = []
  if (subject !== undefined)
    names.push({
      by: 'subject',
      name: subject,
      version: parseVersion('The version', version ?? 'latest'),
    })
  if (options.id !== undefined) names.push({ by: 'id', name: String(options.id) })
  if (options.guid !== undefined) names.push({ by: 'guid', name: options.guid })
  const [name] = names
  if (name === undefined || names.length > 1)
    throw new UsageError('Specify exactly one of a subject, --id and --guid.')
  await withRegistry(options, async registry => {
    const schema = requireFound(name, await registry.schema(name, options))
    if (options.json === true) return printJson(schema)
    const label = schemaNameText({ ...name, version: schema.version ?? 'latest' })
    const id = name.by === 'id' || schema.id === null ? '' : `, ID ${schema.id}`
    printNotice(dim(`${schema.schemaType}, ${label}${id}`))
    for (const each of schema.references)
      printNotice(dim(printable(`Reference: ${each.name}=${each.subject}:${each.version}`)))
    printLine(indented(schema))
  })
}

function indented({ schemaType, schema }: RegisteredSchema): string {
  const text = schema.replaceAll('\r\n', '\n').trimEnd()
  if (schemaType === 'PROTOBUF') return text
  try {
    return printableJson(formatJson(parseJson(text), { indent: 2 }))
  } catch (error) {
    // An imported schema can have comments or exceed the parser's limits.
    if (error instanceof SchemaError) return text
    throw error
  }
}

export async function register(
  subject: string,
  file: string,
  options: SchemasOptions & SchemaFileOptions,
): Promise<void> {
  await withRegistry(options, async registry => {
    const content = await readSchemaFile(registry, file, options)
    const { id, version: returned } = await registry.register(subject, content, options)
    // Older registries return only the ID.
    const version = returned ?? (await registry.lookUp(subject, content, options))?.version ?? null
    if (options.json === true) return printJson({ subject, version, id })
    const label = schemaNameText({ by: 'subject', name: subject, version: version ?? 'latest' })
    printLine(`Registered ${label} with ID ${id}.`)
  })
}

export async function check(
  subject: string,
  file: string,
  options: SchemasOptions & SchemaFileOptions & { readonly against?: string },
): Promise<void> {
  const { against, normalize = false } = options
  const version = against === undefined ? undefined : parseVersion('--against', against)
  await withRegistry(options, async registry => {
    const content = await readSchemaFile(registry, file, options)
    // A first version is always compatible, but a misspelled subject should not pass unnoticed.
    const name = { by: 'subject', name: subject, version: version ?? 'latest' } as const
    const existing = await registry.schema(name)
    if (version !== undefined) requireFound(name, existing)
    const isNewSubject = existing === null
    const { isCompatible, messages } = await registry
      .checkCompatibility(subject, content, { version, normalize })
      .catch((error: unknown) => {
        if (isNewSubject && hasStatus(error, 404) && error.errorCode === subjectNotFound)
          return { isCompatible: true, messages: [] }
        throw error
      })
    if (!isCompatible) process.exitCode = exitCodes.partialFailure
    if (options.json === true) return printJson({ subject, isCompatible, isNewSubject, messages })
    if (isCompatible && isNewSubject)
      return printLine(`The schema would be the first version of the new ${subjectText(subject)}.`)
    const label = schemaNameText(name)
    printLine(`The schema is ${isCompatible ? 'compatible' : 'incompatible'} with ${label}.`)
    for (const message of messages) printLine(`  ${printable(message)}`)
  })
}

export async function remove(
  subject: string,
  versionText: string | undefined,
  options: SchemasOptions & { readonly permanent?: boolean; readonly yes?: boolean },
): Promise<void> {
  const { permanent = false } = options
  const requestedVersion =
    versionText === undefined ? undefined : parseVersion('The version', versionText)
  await withRegistry(options, async registry => {
    // Repeating a request for `latest`, for example after a failover, would delete another version.
    const version =
      requestedVersion === 'latest' ? await latestVersion(registry, subject) : requestedVersion
    const label = schemaNameText({ by: 'subject', name: subject, ...(version && { version }) })
    if (permanent) {
      const question = `This permanently deletes ${label}, which can make records undecodable.`
      await requireConfirmation(question, options, 'Nothing was deleted.')
      // The registry requires a soft delete first, and responds with 404 if that is already done.
      await registry.delete(subject, { version }).catch((error: unknown) => {
        if (!hasStatus(error, 404)) throw error
      })
    }
    const versions = await registry.delete(subject, { version, permanent })
    if (options.json === true) printJson({ subject, versions, isPermanent: permanent })
    else printLine(`${permanent ? 'Permanently deleted' : 'Soft-deleted'} ${label}.`)
  })
}
