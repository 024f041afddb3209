import { basename, delimiter, dirname, relative, sep } from 'node:path'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'

/** npm extends the PATH only for its own children, so `trimaran` may be unknown to the shell. */
function launcher(): string[] {
  const [, script = ''] = process.argv
  const isUnderNpm = process.env['npm_execpath'] !== undefined
  const isOnPath = process.env['PATH']?.split(delimiter).includes(dirname(script))
  if (isOnPath && !isUnderNpm) return [basename(script)]
  const isInstalledHere = relative('', script).startsWith(`node_modules${sep}`)
  return isInstalledHere && isUnderNpm ? ['npx', 'trimaran'] : ['node', script]
}

export function rerunCommand(args: readonly string[], command: readonly string[]): string {
  return [...launcher(), 'test', ...args, '--', ...command].map(quoteArgument).join(' ')
}
