import { basename, delimiter, dirname, relative, sep } from 'node:path'
import { printableShellQuote } from '@trimaran/common/printable'
import { isWindows } from '@trimaran/runtime/platform/system'

/** Double quotes work in both cmd.exe and PowerShell, but the latter expands `$` in them. */
function windowsQuote(word: string): string {
  if (/^[\w.:/\\-]+$/.test(word) && !/^-.*\./.test(word)) return word
  return /["$`]|\\$/.test(word) ? `'${word.replaceAll("'", "''")}'` : `"${word}"`
}

/** npm extends the PATH only for its own children, so `trimaran` may be unknown to the shell. */
function launcher(): string[] {
  const [, script = ''] = process.argv
  const isUnderNpm = process.env['npm_execpath'] !== undefined
  const isOnPath = process.env['PATH']?.split(delimiter).includes(dirname(script))
  if (isOnPath && !isUnderNpm) return [basename(script)]
  const isInstalledHere = relative('', script).startsWith(`node_modules${sep}`)
  return isInstalledHere && isUnderNpm ? ['npx', 'trimaran'] : ['node', script]
}

export function rerunCommand(
  args: readonly string[],
  fault: string | null,
  command: readonly string[],
): string {
  const selection = fault === null ? [] : ['--fault', fault]
  return [...launcher(), 'test', ...args, ...selection, '--', ...command]
    .map(isWindows() ? windowsQuote : printableShellQuote)
    .join(' ')
}
