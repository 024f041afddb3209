/** The equivalents of the ConfigProvider classes that Kafka ships. */
import { readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, isAbsolute, join, sep } from 'node:path'
import { decodeTextFile } from '@trimaran/common/text-file'
import { translateJavaPattern } from './java-pattern.ts'
import { propertyEntries } from './properties-file.ts'

export type Environment = Readonly<Record<string, string | undefined>>

interface Lookup {
  readonly path: string
  readonly key: string
  /** The value of the `allowlistParam`, if it is set. */
  readonly allowlist: string | undefined
  readonly environment: Environment
}

export interface ProviderClass {
  /** The parameter that restricts what the provider may read. */
  readonly allowlistParam: string
  /** Returns the referenced value. Error messages never contain the value. */
  read(lookup: Lookup): string
}

const env: ProviderClass = {
  allowlistParam: 'allowlist.pattern',
  read({ path, key, allowlist = '.*', environment }) {
    if (path !== '') throw new Error('this provider takes neither a path nor a default value')
    if (!new RegExp(`^(?:${translateJavaPattern(allowlist)})$`, 'u').test(key))
      throw new Error('the variable does not match allowlist.pattern')
    const value = environment[key]
    if (typeof value !== 'string') throw new Error('the environment variable is not set')
    return value
  },
}

const file: ProviderClass = {
  allowlistParam: 'allowed.paths',
  read({ path, key, allowlist }) {
    if (path === '') throw new Error('this provider needs a file path and a key')
    const value = new Map(propertyEntries(readAllowedFile(path, allowlist))).get(key)
    if (value === undefined) throw new Error('the file has no such key')
    return value
  },
}

const directory: ProviderClass = {
  allowlistParam: 'allowed.paths',
  read({ path, key, allowlist }) {
    if (path === '' || basename(key) !== key)
      throw new Error('this provider needs a directory and the name of a file in it')
    // The newline that `echo` appends would end a quoted JAAS value.
    return readAllowedFile(join(path, key), allowlist).replace(/\r?\n$/, '')
  },
}

export const kafkaProviderPackage = 'org.apache.kafka.common.config.provider'

export const providerClasses: ReadonlyMap<string, ProviderClass> = new Map([
  [`${kafkaProviderPackage}.EnvVarConfigProvider`, env],
  [`${kafkaProviderPackage}.FileConfigProvider`, file],
  [`${kafkaProviderPackage}.DirectoryConfigProvider`, directory],
  ['io.strimzi.kafka.EnvVarConfigProvider', env],
])

/**
 * The maximum file size, because files are read synchronously. A Kubernetes Secret has the same
 * limit.
 */
const fileBytesMax = 1024 * 1024

function readAllowedFile(path: string, allowlist = ''): string {
  const target = allowlist === '' ? path : allowedRealPath(path, allowlist)
  const stats = statSync(target)
  if (!stats.isFile() || stats.size > fileBytesMax)
    throw new Error('the path is not a regular file of at most 1 MiB')
  return decodeTextFile(readFileSync(target))
}

function allowedRealPath(path: string, allowlist: string): string {
  const roots = allowlist.split(',').map(root => root.trim())
  if (!roots.every(root => isAbsolute(root))) throw new Error('allowed.paths must be absolute')
  const prefixes = roots.map(root => join(realpathSync(root), sep))
  // One message for both cases, so that a client cannot test which files exist.
  const message = 'the file is missing or outside allowed.paths'
  let realPath: string
  try {
    realPath = realpathSync(path)
  } catch (cause) {
    throw new Error(message, { cause })
  }
  if (!prefixes.some(prefix => `${realPath}${sep}`.startsWith(prefix))) throw new Error(message)
  return realPath
}
