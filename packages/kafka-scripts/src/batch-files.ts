/** Writes Kafka's scripts for cmd.exe and PowerShell. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const launcherName = 'trimaran-script.cjs'

/** Writes `NAME.bat` next to the shell scripts, and in `windows`, where Kafka has it. */
export function writeBatchFiles(
  directory: string,
  names: readonly string[],
  program: string,
): void {
  mkdirSync(join(directory, 'windows'), { recursive: true })
  writeFileSync(join(directory, launcherName), launcher(program))
  for (const name of names) {
    writeFileSync(join(directory, `${name}.bat`), batchFile(name, launcherName))
    writeFileSync(join(directory, 'windows', `${name}.bat`), batchFile(name, `..\\${launcherName}`))
  }
}

/**
 * cmd.exe reads a batch file in the console's code page, so the file must be ASCII. Trimaran's
 * path, which often contains the user's name, is therefore in the launcher.
 */
function batchFile(name: string, launcherPath: string): string {
  const node = /^[ -~]+$/.test(process.execPath) ? process.execPath.replaceAll('%', '%%') : 'node'
  return `@echo off
rem Kafka's ${name}, implemented by Trimaran.
setlocal
set "node=${node}"
if not exist "%node%" set "node=node"
"%node%" "%~dp0${launcherPath}" script ${name} %*
exit /b %errorlevel%
`.replaceAll('\n', '\r\n')
}

/** Like the shell scripts, the launcher falls back to an installation in an ancestor directory. */
const launcher = (program: string): string => `// Runs Trimaran for the batch files.
const original = ${JSON.stringify(program)}
const installed = module.paths.map(path => path + '/trimaran/generated/bin/trimaran')
const program = [original, ...installed].find(require('node:fs').existsSync)
if (program === undefined) {
  console.error(original + ' no longer exists. Install Trimaran, and write the scripts again: trimaran scripts DIRECTORY')
  process.exit(1)
}
process.env.TRIMARAN_SCRIPT_DIRECTORY = __dirname
process.argv[1] = program
import(require('node:url').pathToFileURL(program).href)
`
