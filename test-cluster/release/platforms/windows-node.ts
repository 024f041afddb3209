/**
 * Usage: node test-cluster/release/platforms/windows-node.ts ARGUMENT…
 *
 * Runs node.exe under Wine in the current directory, and prints its output when it has exited.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeExe, prepareWine, wine, wineVariables } from './wine.ts'

prepareWine()
const directory = mkdtempSync(join(tmpdir(), 'trimaran-wine-'))
// node.exe cannot use a Unix pipe as a standard stream.
const output = openSync(join(directory, 'output'), 'a')
const { status } = spawnSync(wine, [nodeExe, ...process.argv.slice(2)], {
  env: { ...process.env, ...wineVariables },
  stdio: ['ignore', output, output],
})
process.stdout.write(readFileSync(join(directory, 'output')))
rmSync(directory, { recursive: true })
process.exitCode = status ?? 1
