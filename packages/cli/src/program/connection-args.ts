/** Repeats the options that select a cluster, so that a suggested command can be run as printed. */
import type { Command } from 'commander'

/** A context or directory also selects credentials, which `-b` with its addresses would not. */
const selectorFlags = { context: '--context', dir: '--dir', bootstrapServer: '-b' }

/**
 * Returns the options that the user typed. Environment variables apply to the next command too, and
 * `-X` is omitted because its values can be secrets. It can also have selected `bootstrapServers`.
 */
export function connectionArgsOf(command: Command, bootstrapServers: string): string[] {
  const typed = (key: string, flag: string): string[] =>
    command.getOptionValueSource(key) === 'cli' ? [flag, String(command.getOptionValue(key))] : []
  const selectors = Object.entries(selectorFlags).map(([key, flag]) => typed(key, flag))
  const properties: readonly string[] = command.getOptionValue('commandProperty') ?? []
  const isProperty = properties.some(each => each.trim().startsWith('bootstrap.servers'))
  return [
    ...(selectors.find(each => each.length > 0) ?? (isProperty ? ['-b', bootstrapServers] : [])),
    ...typed('commandConfig', '--command-config'),
  ]
}
