import { chmodSync, existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { shellQuote } from '@trimaran/common'
import { formatCount, CliError } from '@trimaran/common/tool'
import { formatJavaProperties } from '@trimaran/local-cluster/secure/credentials'
import { printLine } from '@trimaran/terminal/output'
import { isWindows } from '@trimaran/runtime/platform/system'
import { writeBatchFiles } from './batch-files.ts'
import { nohupProbe } from './nohup.ts'
import { sampleFiles } from './samples.ts'
import { scripts } from './script-registry.ts'

const executable = 0o755

/**
 * Writes Kafka's scripts to a directory, both with `.sh` (Apache) and without (Confluent). If the
 * directory is named `bin`, missing sample configs are written to a sibling `config`.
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
    if (isWindows()) writeBatchFiles(directory, Object.keys(scripts), programPath())
  } catch (error) {
    throw new CliError(`The scripts cannot be written to ${directory}: ${(error as Error).message}`)
  }
  printLine(`${formatCount(Object.keys(scripts).length, 'script')} in ${resolve(directory)}.`)
  if (basename(resolve(directory)) === 'bin')
    writeSamples(join(dirname(resolve(directory)), 'config'))
}

function programPath(): string {
  const program = resolve(process.argv[1] ?? '')
  const exists = statSync(program, { throwIfNoEntry: false })?.isFile() === true
  if (!exists) throw new Error(`${program} does not exist`)
  return program
}

function writeSamples(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true })
    for (const [name, text] of Object.entries(sampleFiles)) {
      const path = join(directory, name)
      if (!existsSync(path)) writeFileSync(path, withDataIn(dirname(directory), text))
    }
  } catch (error) {
    throw new CliError(
      `The sample configs cannot be written to ${directory}: ${(error as Error).message}`,
    )
  }
  printLine(`Sample configs are in ${directory}.`)
}

/**
 * Moves a sample's data from /tmp, which many systems clear at boot, to `home`. The container image
 * keeps Kafka's paths, because compose files mount their volumes there.
 */
function withDataIn(home: string, sample: string): string {
  if (process.env['TRIMARAN_CONTAINER'] === 'true') return sample
  return sample.replaceAll(
    /^(log\.dirs|offset\.storage\.file\.filename)=\/tmp\/(.+)\n/gm,
    (_line, key: string, name: string) => formatJavaProperties({ [key]: join(home, name) }),
  )
}

/**
 * Returns the shell wrapper of a script. It runs the current Node and Trimaran by absolute path,
 * but a Homebrew or nvm upgrade can remove that Node, and `npx` can clear the cache that holds
 * Trimaran. The wrapper then falls back to `node_modules/.bin/trimaran` in an ancestor directory of
 * the script, and finally to the PATH. It never runs npm, which would install whatever package is
 * published as `trimaran`.
 */
function wrapper(name: string): string {
  const program = programPath()
  return `#!/bin/sh
# Kafka's ${name}, implemented by Trimaran.
TRIMARAN_SCRIPT_DIRECTORY=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
export TRIMARAN_SCRIPT_DIRECTORY
${nohupProbe}
node=${shellQuote(process.execPath)}
program=${shellQuote(program)}
[ -x "$node" ] || node=$(command -v node) || {
  echo "${name}: there is no node on the PATH. Install Node.js." >&2
  exit 1
}
ancestor=$TRIMARAN_SCRIPT_DIRECTORY
while [ ! -f "$program" ] && [ -n "$ancestor" ]; do
  [ -f "$ancestor/node_modules/.bin/trimaran" ] && exec "$ancestor/node_modules/.bin/trimaran" script ${name} "$@"
  ancestor=\${ancestor%/*}
done
[ -f "$program" ] && exec "$node" "$program" script ${name} "$@"
command -v trimaran >/dev/null && exec trimaran script ${name} "$@"
printf '%s: %s no longer exists. Install Trimaran, and write the scripts again: trimaran scripts DIRECTORY\\n' ${name} "$program" >&2
exit 1
`
}
