import { Command, CommanderError } from 'commander'
import { CliError, exitCodes } from '@trimaran/common/tool'
import { buildVersion } from './build-version.ts'

/** The parser, before any command is added. */
export const emptyProgram = (): Command =>
  new Command('trimaran')
    .version(buildVersion())
    .showHelpAfterError('(add --help for usage)')
    .exitOverride()

/** Returns the exit code of an action, which may also set `process.exitCode`. Prints its error. */
export async function execute(action: () => Promise<unknown>): Promise<number> {
  try {
    const result = await action()
    if (typeof result === 'number') return result
    return typeof process.exitCode === 'number' ? process.exitCode : exitCodes.done
  } catch (error) {
    if (error instanceof CommanderError)
      return error.exitCode === 0 ? exitCodes.done : exitCodes.usage
    const { formatErrorMessage, printStack, red } = await import('@trimaran/terminal/output')
    process.stderr.write(`${red('error:')} ${formatErrorMessage(error)}\n`)
    printStack(error)
    return error instanceof CliError ? error.exitCode : exitCodes.failed
  }
}
