import { UsageError } from '@trimaran/common/tool'
import { actionsHelp, checkedOptions } from './actions.ts'
import { isUnderNohup } from './nohup.ts'
import { flag, optionsHelp, parseOptions } from './options.ts'
import { scripts } from './script-registry.ts'
import { formatErrorMessage, printStack } from '@trimaran/terminal/output'

/** Kafka's tools exit with 1 on every kind of failure. */
const failureExitCode = 1
/** The release whose options and output the scripts follow. */
const kafkaRelease = '4.4.0'

/** Runs one of Kafka's scripts and returns its exit code. */
export async function runScript(scriptName: string, args: readonly string[]): Promise<number> {
  const name = scriptName.replace(/\.(?:sh|bat)$/, '')
  const load = Object.hasOwn(scripts, name) ? scripts[name] : undefined
  if (load === undefined) {
    process.stderr.write(`${scriptName} is not one of Kafka's scripts. Available scripts:\n`)
    process.stderr.write(`${Object.keys(scripts).toSorted().join('\n')}\n`)
    return failureExitCode
  }
  if (isUnderNohup()) process.on('SIGHUP', () => {})
  const script = await load()
  const table = {
    ...script.options,
    help: flag('Print this help.'),
    version: flag('Print the version.'),
  }
  try {
    const options = parseOptions(table, script.skipsParsing === true ? [] : args)
    if (options.has('help')) {
      const parts = [script.purpose, actionsHelp(script).join('\n'), optionsHelp(table)]
      process.stdout.write(`${parts.filter(part => part !== '').join('\n\n')}\n`)
      return 0
    }
    if (options.has('version')) {
      process.stdout.write(`${kafkaRelease} (Trimaran)\n`)
      return 0
    }
    const context = { name, environment: process.env, args, runScript }
    const run = async () => (await script.run(checkedOptions(script, options), context)) ?? 0
    if (script.isOfflineTool !== true) return await run()
    return await (await import('@trimaran/config/offline-tool')).runOfflineTool(run)
  } catch (error) {
    process.stderr.write(`${formatErrorMessage(error)}\n`)
    if (error instanceof UsageError) process.stderr.write(`${name}.sh --help lists the options.\n`)
    printStack(error)
    return failureExitCode
  }
}
