/** Reads the settings of the HTTP server from a JMX exporter's YAML file. */
import { readFileSync, statSync } from 'node:fs'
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
    return scanExporterFile(decodeTextFile(readFileSync(path)))
  } catch (error) {
    return { ...unknown, problem: (error as NodeJS.ErrnoException).code ?? String(error) }
  }
}

/**
 * Searches for keys instead of parsing YAML. If the structure is unclear, it searches the whole
 * file, so a mistake can only keep the port closed.
 */
function scanExporterFile(text: string): ExporterFile {
  const server = httpServerSection(text.replaceAll(/^[ \t]*#.*$/gm, ''))
  const hasKey = (names: string): boolean => new RegExp(`\\b(?:${names})["']?\\s*:`).test(server)
  return {
    hasTls: hasKey('ssl'),
    hasAuthentication: hasKey('authentication|mutualTLS'),
    metricsPath: /\bpath["']?\s*:\s*["']?(\/[\w./-]*)/.exec(server)?.[1] ?? '/metrics',
  }
}

/** The top-level `ssl` key is for remote JMX, and rules often mention authentication. */
function httpServerSection(text: string): string {
  const count = text.split('httpServer').length - 1
  if (count === 0) return ''
  const [block] = /^httpServer:[ \t]*(?:#.*)?(?:[\r\n]+[ \t].*)*/m.exec(text) ?? []
  const isPlainBlock = block !== undefined && /\n\s*\w+:/.test(block) && !/[*{]/.test(block)
  return count === 1 && isPlainBlock ? block : text
}
