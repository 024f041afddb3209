/** Reads the settings of the HTTP server from a JMX exporter's YAML file. */
import { readFileSync, statSync } from 'node:fs'
import { parse, YAMLError } from 'yaml'
import { decodeTextFile } from '@trimaran/common/text-file'

export interface ExporterFile {
  readonly hasTls: boolean
  /** Passwords, a plugin or client certificates. */
  readonly hasAuthentication: boolean
  readonly metricsPath: string
  /** Why the file cannot be read. It may then require anything, so both flags are set. */
  readonly problem?: string
}

/** Published rule files have a few tens of kilobytes. */
const sizeBytesMax = 4 * 1024 * 1024

export function readExporterFile(path: string): ExporterFile {
  const unknown = { hasTls: true, hasAuthentication: true, metricsPath: '/metrics' }
  try {
    const stats = statSync(path)
    if (!stats.isFile()) return { ...unknown, problem: 'not a regular file' }
    if (stats.size > sizeBytesMax) return { ...unknown, problem: 'larger than 4 MiB' }
    return parseExporterFile(decodeTextFile(readFileSync(path)))
  } catch (error) {
    // The library's message quotes the file, which may contain a password.
    if (error instanceof YAMLError)
      return { ...unknown, problem: `invalid YAML in line ${error.linePos?.[0].line}` }
    return {
      ...unknown,
      problem: (error as NodeJS.ErrnoException).code ?? (error as Error).message,
    }
  }
}

function parseExporterFile(text: string): ExporterFile {
  // As in the agent's parser, `<<` merges mappings, and the last of two equal keys applies.
  const document: unknown = parse(text, { merge: true, uniqueKeys: false, logLevel: 'error' })
  // The top-level `ssl` key is for remote JMX.
  const server = toMapping(toMapping(document, 'the file')['httpServer'], 'httpServer')
  const { mutualTLS = false } = toMapping(server['ssl'], 'httpServer.ssl')
  const { path } = toMapping(server['metrics'], 'httpServer.metrics')
  return {
    hasTls: 'ssl' in server,
    hasAuthentication: 'authentication' in server || mutualTLS !== false,
    metricsPath: typeof path === 'string' ? path : '/metrics',
  }
}

function toMapping(value: unknown, name: string): Readonly<Record<string, unknown>> {
  if (value === null || value === undefined) return {}
  if (Object.getPrototypeOf(value) !== Object.prototype) throw new Error(`${name} is not a mapping`)
  return value as Record<string, unknown>
}
