import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { shellWord } from '@trimaran/common'
import { count, CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { nohupProbe } from './nohup.ts'
import { sampleFiles } from './samples.ts'
import { scripts } from './table.ts'

const executable = 0o755

/**
 * Writes Kafka's scripts into a directory, with and without `.sh`, as Apache and Confluent name them. A directory `bin`
 * gets a `config` beside it, with the files that tutorials edit, unless they are there.
 */
export function writeScripts(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true })
    for (const name of Object.keys(scripts)) {
      for (const file of [`${name}.sh`, name]) {
        const path = join(directory, file)
        writeFileSync(path, wrapper(file))
        chmodSync(path, executable)
      }
    }
  } catch (error) {
    throw new CliError(`The scripts cannot be written to ${directory}: ${(error as Error).message}`)
  }
  printLine(`${count(Object.keys(scripts).length, 'script')} in ${resolve(directory)}.`)
  if (basename(resolve(directory)) === 'bin')
    writeSamples(join(dirname(resolve(directory)), 'config'))
}

function writeSamples(directory: string): void {
  mkdirSync(directory, { recursive: true })
  for (const [name, text] of Object.entries(sampleFiles)) {
    const path = join(directory, name)
    if (!existsSync(path)) writeFileSync(path, text)
  }
  printLine(`Their settings are in ${directory}.`)
}

/**
 * An upgrade of Homebrew or nvm removes the Node of today, and `npx` may empty the cache that holds the program. The
 * script then looks on the PATH and in the project around it. It never asks npm, which would fetch whatever has our name.
 */
function wrapper(name: string): string {
  const program = resolve(process.argv[1] ?? '')
  const isThere = statSync(program, { throwIfNoEntry: false })?.isFile() === true
  if (!isThere) throw new Error(`${program} is not there`)
  return `#!/bin/sh
# Kafka's ${name}, carried out by Trimaran.
TRIMARAN_SCRIPT_DIRECTORY=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
export TRIMARAN_SCRIPT_DIRECTORY
${nohupProbe}
node=${shellWord(process.execPath)}
program=${shellWord(program)}
[ -x "$node" ] || node=$(command -v node) || {
  echo "${name}: there is no node on the PATH. Install Node.js." >&2
  exit 1
}
above=$TRIMARAN_SCRIPT_DIRECTORY
while [ ! -f "$program" ] && [ -n "$above" ]; do
  [ -f "$above/node_modules/.bin/trimaran" ] && exec "$above/node_modules/.bin/trimaran" script ${name} "$@"
  above=\${above%/*}
done
[ -f "$program" ] && exec "$node" "$program" script ${name} "$@"
command -v trimaran >/dev/null && exec trimaran script ${name} "$@"
printf '%s: %s is gone. Install Trimaran, and write the scripts again: trimaran scripts DIRECTORY\\n' ${name} "$program" >&2
exit 1
`
}
