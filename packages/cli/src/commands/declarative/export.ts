import { writeFileSync } from 'node:fs'
import { exportCluster, formatClusterFile } from '@trimaran/admin/declarative/export'
import { printable, printableJson } from '@trimaran/common/printable'
import { CliError, formatCount, UsageError } from '@trimaran/common/tool'
import { printNotice, printWarning, writeStdout } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../../program/options.ts'

interface ExportOptions extends ClientCommandOptions {
  readonly output?: string
  readonly only?: string
  readonly schema?: boolean
}

const allKinds = ['topics', 'acls', 'quotas', 'users'] as const

function parseKinds(text = allKinds.join()) {
  const words = text.split(',').map(word => word.trim().toLowerCase())
  const unknown = words.find(word => !allKinds.some(kind => kind === word))
  if (unknown !== undefined)
    throw new UsageError(`--only accepts ${allKinds.join(', ')}, but not "${unknown}".`)
  return allKinds.filter(kind => words.includes(kind))
}

const formatJson = (value: unknown): string => `${printableJson(JSON.stringify(value, null, 2))}\n`

async function write(text: string, file: string | undefined): Promise<void> {
  if (file === undefined) return void (await writeStdout(text))
  try {
    writeFileSync(file, text)
  } catch (error) {
    throw new CliError(`${file} cannot be written: ${(error as Error).message}`)
  }
}

export async function exportFile(options: ExportOptions): Promise<void> {
  if (options.schema === true) {
    const { buildJsonSchema } = await import('@trimaran/admin/declarative/json-schema')
    return write(formatJson(buildJsonSchema()), options.output)
  }
  const kinds = parseKinds(options.only)
  const { file, state, warnings } = await withClient(options, client =>
    exportCluster(client, kinds),
  )
  await write(options.json === true ? formatJson(file) : formatClusterFile(file), options.output)
  for (const warning of warnings) printWarning(printable(warning))
  const nouns = { topics: 'topic', acls: 'ACL', quotas: 'quota', users: 'user' }
  printNotice(
    `Exported ${kinds.map(kind => formatCount(state[kind].length, nouns[kind])).join(', ')}.`,
  )
  if (state.users.length > 0)
    printNotice(
      'Passwords cannot be exported. The file names one environment variable per user, which apply reads when it creates that user.',
    )
}
