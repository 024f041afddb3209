import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { join } from 'node:path'
import { runOk } from '../../support/run.ts'

const root = join(import.meta.dirname, '../../..')

/** A shallow clone or an extracted archive lacks the commits of earlier releases. */
export function hasRelease(commit: string): boolean {
  const hasCommit =
    spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0
  if (!hasCommit) {
    process.stdout.write(
      `skipped: the upgrade from ${commit}; this is no clone that has that commit (git fetch --unshallow)\n`,
    )
  }
  return hasCommit
}

/**
 * Extracts a release, builds it unless its commit holds the build, and returns the file that Node
 * runs as its `trimaran` command. Libraries and build tools come from this workspace.
 */
export async function extractRelease(commit: string, directory: string): Promise<string> {
  const archive = join(directory, 'release.tar')
  const cwd = join(directory, 'release')
  mkdirSync(cwd)
  await runOk('git', ['-C', root, 'archive', '--output', archive, commit])
  await runOk('tar', ['-xf', archive], { cwd })
  // Workspace packages are left out, so that the build cannot pick up today's sources.
  mkdirSync(join(cwd, 'node_modules'))
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name !== '@trimaran')
      symlinkSync(join(root, 'node_modules', name), join(cwd, 'node_modules', name))
  }
  const main = join(cwd, 'generated/main.js')
  if (existsSync(main)) return main
  if (!existsSync(join(cwd, 'scripts/package/main.ts'))) return linkSources(cwd)
  await buildRelease(commit, cwd)
  return main
}

/** Several tests need each release, so its build is cached until the libraries change. */
async function buildRelease(commit: string, cwd: string): Promise<void> {
  const libraries = createHash('sha256').update(readFileSync(join(root, 'pnpm-lock.yaml')))
  const cache = join(root, 'node_modules/.cache/releases')
  const cached = join(cache, `${commit}-${libraries.digest('hex').slice(0, 12)}`)
  const generated = join(cwd, 'generated')
  const options = { recursive: true, verbatimSymlinks: true }
  if (existsSync(cached)) return cpSync(cached, generated, options)
  await runOk(process.execPath, ['scripts/package/main.ts'], { cwd, timeoutMs: 300_000 })
  mkdirSync(cache, { recursive: true })
  // The rename keeps a concurrent test from seeing a partial copy.
  const copy = mkdtempSync(`${cached}.`)
  cpSync(generated, copy, options)
  try {
    renameSync(copy, cached)
  } catch (error) {
    rmSync(copy, { recursive: true })
    // Another test may have stored the same build first.
    if (!existsSync(cached)) throw error
  }
}

/** The first release has no build step, and runs from its sources. */
function linkSources(release: string): string {
  const scope = join(release, 'node_modules/@trimaran')
  mkdirSync(scope)
  for (const name of readdirSync(join(release, 'packages')))
    symlinkSync(join(release, 'packages', name), join(scope, name))
  return join(release, 'packages/cli/src/main.ts')
}
