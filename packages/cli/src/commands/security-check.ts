/**
 * `trimaran security check`: lists the sockets that a node's configuration would open, and the
 * security problems (findings) of each, without starting the node.
 */
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { checkExposure } from '@trimaran/server/exposure/check'
import type { ExposedSocket } from '@trimaran/server/exposure/exposure'
import type { SecurityFinding } from '@trimaran/server/exposure/protection'
import {
  dim,
  formatErrorMessage,
  printJson,
  printLine,
  red,
  table,
  yellow,
} from '@trimaran/terminal/output'
import { type ConfigOptions, loadCheckedConfig } from './start-check.ts'

interface CheckOptions extends ConfigOptions {
  readonly strict?: boolean
  readonly json?: boolean
}

const severities = ['error', 'warning', 'info'] as const
const colors = { error: red, warning: yellow, info: dim }

export async function check(options: CheckOptions): Promise<void> {
  const { source, sockets, findings } = await loadCheckedConfig(options)
    .then(async ({ config, settings }) => ({ source: settings, ...(await checkExposure(config)) }))
    .catch((error: unknown) => {
      // Scripts must be able to tell an invalid configuration from an exposed one.
      throw new CliError(formatErrorMessage(error), exitCodes.usage)
    })
  const withSeverity = (level: SecurityFinding['severity']): SecurityFinding[] =>
    findings.filter(({ severity }) => severity === level)
  const [errors, warnings] = [withSeverity('error').length, withSeverity('warning').length]
  const passed = errors === 0 && (options.strict !== true || warnings === 0)
  if (!passed) process.exitCode = exitCodes.failed
  const sorted = severities.flatMap(withSeverity)
  if (options.json === true)
    return printJson({ passed, source, sockets: sockets.map(socketJson), findings: sorted })
  printSockets(sockets)
  for (const each of sorted) printFinding(each)
  printLine()
  const counts = `${counted(errors, 'error')}, ${counted(warnings, 'warning')}`
  printLine(`${passed ? 'Passed' : 'Failed'}: ${counts} (${printable(source)})`)
}

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

const socketJson = ({ name, addresses, isLoopback, note, services }: ExposedSocket) => ({
  listener: name,
  addresses,
  isLoopback,
  note: note ?? null,
  services,
})

function printSockets(sockets: readonly ExposedSocket[]): void {
  const head = ['LISTENER', 'ADDRESS', 'SERVICE', 'ENCRYPTION', 'AUTHORIZATION', 'AUTHENTICATION']
  const rows = sockets.flatMap(({ name, addresses, services }) =>
    services.map(({ service, encryption, authentication, methods, authorization }) => [
      printable(name),
      printable(addresses.join(', ')),
      service,
      encryption,
      authorization,
      methods.length === 0 ? authentication : `${authentication}: ${methods.join(', ')}`,
    ]),
  )
  printLine(table(head, rows))
  for (const { addresses, note } of sockets)
    if (note !== undefined) printLine(dim(printable(`${addresses.join(', ')}: ${note}`)))
}

function printFinding({ id, severity, message, details }: SecurityFinding): void {
  printLine()
  printLine(`${colors[severity](`${severity}:`)} ${printable(message)} ${dim(`[${id}]`)}`)
  for (const [key, value] of Object.entries(details))
    printLine(printable(`  ${key}: ${typeof value === 'string' ? value : JSON.stringify(value)}`))
}
