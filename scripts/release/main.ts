/**
 * Builds the files of a release into release/: the npm tarball, the Helm chart, the SBOM, the
 * license notices and their checksums. It publishes nothing.
 *
 *   --tag vX.Y.Z  also fails unless the tag names this version
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { findCommit } from '../package/commit.ts'
import { generated, root } from '../package/entries.ts'
import { manifestIn } from '../package/manifest.ts'
import { runNpm } from '../package/npm.ts'
import { sbomFileName } from '../package/sbom.ts'
import { releaseProblems } from './preconditions.ts'

const output = join(root, 'release')

/** Helm names its archive as npm does, so the chart is packaged elsewhere and renamed. */
function packageChart(version: string): void {
  const staging = join(output, 'chart')
  cpSync(join(root, 'deploy/helm/trimaran'), staging, { recursive: true })
  cpSync(join(root, 'LICENSE'), join(staging, 'LICENSE'))
  execFileSync('helm', ['package', '.'], { cwd: staging })
  cpSync(join(staging, `trimaran-${version}.tgz`), join(output, `trimaran-chart-${version}.tgz`))
  rmSync(staging, { recursive: true })
}

/** Uses the format of `sha256sum --check`. */
function checksumLine(name: string): string {
  const content = readFileSync(join(output, name))
  return `${createHash('sha256').update(content).digest('hex')}  ${name}\n`
}

function main(): void {
  const { tag } = parseArgs({ options: { tag: { type: 'string' } } }).values
  const { version } = manifestIn(root)
  const problems = releaseProblems(root, tag)
  if (spawnSync('helm', ['version']).status !== 0)
    problems.push('Packaging the chart requires Helm. Install it, and add it to the PATH.')
  if (problems.length > 0) throw new Error(problems.join('\n'))

  // git ignores generated/, so edits and stray files there would go unnoticed.
  for (const directory of [output, generated]) rmSync(directory, { recursive: true, force: true })
  mkdirSync(output)
  execFileSync(process.execPath, [join(root, 'scripts/package/main.ts')], { stdio: 'inherit' })
  if (runNpm(['pack', '--loglevel=error'], root, { npm_config_pack_destination: output }) !== 0)
    throw new Error('npm pack failed; see the output above.')
  packageChart(version)
  cpSync(join(generated, sbomFileName), join(output, `trimaran-${version}.cdx.json`))
  cpSync(join(generated, 'LICENSES.txt'), join(output, 'LICENSES.txt'))
  const checksums = readdirSync(output).toSorted().map(checksumLine).join('')
  writeFileSync(join(output, 'SHA256SUMS'), checksums)
  process.stdout.write(`Built ${version} from ${findCommit(root)} into ${output}:\n${checksums}`)
}

try {
  main()
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  process.exitCode = 1
}
