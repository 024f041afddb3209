/** `trimaran contexts`. As in kubectl, a context is a saved, named cluster connection. */
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { parseBootstrap } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import { loadClientSecurity } from '@trimaran/terminal/client-properties'
import { printJson, printLine, printWarning, table } from '@trimaran/terminal/output'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import {
  contextFilePath,
  readContexts,
  requireContext,
  type Context,
  type ContextFile,
} from '../program/context-file.ts'
import { commandLineProperties, type PropertyOptions } from '../program/command-line-properties.ts'
import {
  bootstrapServerEnvVar,
  clusterDirEnvVar,
  contextEnvVar,
} from '../program/cluster-selection.ts'

interface ContextOptions extends PropertyOptions {
  readonly bootstrapServer?: string
}

export async function create(
  name: string,
  options: ContextOptions & { readonly use?: boolean },
): Promise<void> {
  if (!/^[\p{L}\p{N}][\p{L}\p{N}._-]*$/u.test(name)) {
    throw new UsageError(
      `Invalid context name "${printable(name)}". Use letters, digits, ".", "_" and "-", starting with a letter or digit.`,
    )
  }
  const file = readContexts()
  if (Object.hasOwn(file.contexts, name))
    throw new CliError(
      `Context ${name} already exists. To change it: trimaran contexts alter ${name}`,
    )
  write({ ...file, contexts: { ...file.contexts, [name]: await buildContext(options) } })
  printLine(`Created context ${name} in ${contextFilePath()}.`)
  if (options.use === true) use(name, {})
  else
    printLine(
      `Pass --context ${name} to a command, or make it the default: trimaran contexts use ${name}`,
    )
}

export async function alter(name: string, options: ContextOptions): Promise<void> {
  const { bootstrapServer, commandConfig, commandProperty = [] } = options
  const hasProperties = commandConfig !== undefined || commandProperty.length > 0
  if (bootstrapServer === undefined && !hasProperties)
    throw new UsageError('Nothing to change. Specify --bootstrap-server, --command-config or -X.')
  const file = readContexts()
  const before = requireContext(file, name)
  const { clientProperties: _, ...others } = before
  const after = { ...others, ...(await buildContext(options, before)) }
  write({ ...file, contexts: { ...file.contexts, [name]: after } })
  const formatContext = (each: Context): string =>
    hasProperties ? `${each.bootstrapServer} (${securityText(each)})` : each.bootstrapServer
  printLine(
    printable(`Altered context ${name}: ${formatContext(before)} → ${formatContext(after)}`),
  )
}

/**
 * Builds a context from the options. The client properties are copied into it, so the
 * `--command-config` file can be deleted afterwards. Keystores are only referenced by path.
 */
async function buildContext(options: ContextOptions, before?: Context): Promise<Context> {
  const explicit = commandLineProperties(options)
  const existingProperties =
    options.commandConfig === undefined ? (before?.clientProperties ?? {}) : {}
  const properties = new Map([...Object.entries(existingProperties), ...explicit])
  const bootstrapServer =
    options.bootstrapServer ?? explicit.get('bootstrap.servers') ?? before?.bootstrapServer
  if (bootstrapServer === undefined)
    throw new UsageError(
      'A context needs --bootstrap-server, or properties with bootstrap.servers.',
    )
  parseBootstrap(bootstrapServer)
  properties.delete('bootstrap.servers')
  if (explicit.size > 0) await loadClientSecurity(properties)
  return {
    bootstrapServer,
    ...(properties.size > 0 && { clientProperties: Object.fromEntries(properties) }),
  }
}

function securityText({ clientProperties = {} }: Context): string {
  const protocol = (clientProperties['security.protocol'] ?? 'PLAINTEXT').toUpperCase()
  const mechanism = clientProperties['sasl.mechanism'] ?? clientProperties['sasl.mechanisms']
  return protocol.startsWith('SASL') ? `${protocol}, ${mechanism}` : protocol
}

export function use(name: string | undefined, { none }: { readonly none?: boolean }): void {
  if ((name === undefined) !== (none === true))
    throw new UsageError('Specify either a context or --none.')
  const file = readContexts()
  const target =
    name === undefined
      ? 'the cluster in the working directory'
      : `${name} (${requireContext(file, name).bootstrapServer})`
  write({ ...file, current: name ?? null })
  printLine(printable(`Commands now connect to ${target}.`))
  warnAboutOverride()
}

function warnAboutOverride(): void {
  const variable = [bootstrapServerEnvVar, contextEnvVar, clusterDirEnvVar].find(
    each => process.env[each],
  )
  if (variable !== undefined)
    printWarning(`${variable} is set in this shell and takes precedence over the current context.`)
}

export function list({ json }: { readonly json?: boolean }): void {
  const { contexts, current } = readContexts()
  const all = Object.entries(contexts)
    .map(([name, context]) => ({
      name,
      bootstrapServer: context.bootstrapServer,
      isCurrent: name === current,
      ...(context.clientProperties && { security: securityText(context) }),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  if (json === true) return printJson(all)
  if (all.length === 0)
    return printLine(
      'No contexts are defined. Create one with: trimaran contexts create NAME -b HOST:PORT',
    )
  const head = ['', 'CONTEXT', 'BROKERS', ...(all.some(each => each.security) ? ['SECURITY'] : [])]
  const rows = all.map(({ isCurrent, name, bootstrapServer, security = 'PLAINTEXT' }) =>
    [isCurrent ? '*' : ' ', name, bootstrapServer, security].slice(0, head.length),
  )
  printLine(table(head, rows))
  warnAboutOverride()
}

export function remove(name: string): void {
  const file = readContexts()
  const { bootstrapServer } = requireContext(file, name)
  const contexts = Object.fromEntries(Object.entries(file.contexts).filter(([key]) => key !== name))
  const wasCurrent = file.current === name
  write({ ...file, contexts, ...(wasCurrent && { current: null }) })
  printLine(printable(`Deleted context ${name} (${bootstrapServer}).`))
  if (wasCurrent) printLine('Commands now connect to the cluster in the working directory.')
}

/**
 * Replaces the file atomically, following a symlink. Only the owner can read it, since it may
 * contain credentials.
 */
function write(file: ContextFile): void {
  const configuredPath = contextFilePath()
  try {
    const path = existsSync(configuredPath) ? realpathSync(configuredPath) : configuredPath
    const temporaryPath = `${path}.${process.pid}.tmp`
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    writeFileSync(temporaryPath, `${JSON.stringify(file, null, 2)}\n`, { mode: 0o600, flush: true })
    renamePathSync(temporaryPath, path)
  } catch (error) {
    throw new CliError(`${configuredPath} cannot be written: ${(error as Error).message}`)
  }
}
