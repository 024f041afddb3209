/** Parses and formats references to registered schemas: by subject and version, ID or GUID. */
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import type { RegistryClient, SchemaName, Version } from '@trimaran/registry/rest-client'

export function parseVersion(
  label: string,
  text: string,
  choices = 'latest or a positive number',
): Version {
  if (text === 'latest') return text
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text)
  throw new UsageError(`${label} must be ${choices}, not "${printable(text)}".`)
}

export const subjectText = (subject: string): string => `subject "${printable(subject)}"`

export function schemaNameText({ by, name, version = 'latest' }: SchemaName): string {
  if (by !== 'subject') return `schema ${by.toUpperCase()} ${printable(name)}`
  return version === 'latest' ? subjectText(name) : `version ${version} of ${subjectText(name)}`
}

export function requireFound<Schema>(name: SchemaName, schema: Schema | null): Schema {
  if (schema !== null) return schema
  throw new CliError(`The registry has no ${schemaNameText(name)}. See: trimaran schemas list`)
}

export async function latestVersion(registry: RegistryClient, subject: string): Promise<number> {
  const name = { by: 'subject', name: subject } as const
  return requireFound(name, (await registry.schema(name))?.version ?? null)
}
