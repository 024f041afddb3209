import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import manifest from '../../../package.json' with { type: 'json' }
import { cachedDirectory } from '../../support/cached-directory.ts'
import { isolatedEnvironment, runOk } from '../../support/run.ts'

const root = join(import.meta.dirname, '../../..')
const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'trimaran/releases')
const buildTimeoutMs = 300_000

const hasGitObject = (name: string): boolean =>
  spawnSync('git', ['-C', root, 'cat-file', '-e', name]).status === 0

/** A shallow clone or an extracted archive lacks the commits of earlier releases. */
export function hasRelease(commit: string): boolean {
  const hasCommit = hasGitObject(`${commit}^{commit}`)
  if (!hasCommit) {
    process.stdout.write(
      `skipped: the upgrade from ${commit}; this clone lacks that commit (git fetch --unshallow)\n`,
    )
  }
  return hasCommit
}

/**
 * Installs a release in `directory`/release, and returns the file that Node runs as its `trimaran`
 * command. It is built with its own locked dependencies. Native codecs come from this workspace.
 */
export async function extractRelease(commit: string, directory: string): Promise<string> {
  const release = join(directory, 'release')
  if (!hasGitObject(`${commit}:scripts/package/main.ts`)) {
    await extract(commit, release, ['package.json', 'packages'])
    linkLibraries(release)
    return linkSources(release)
  }
  if (hasGitObject(`${commit}:generated/main.js`)) {
    await extract(commit, release, ['package.json', 'generated'])
  } else {
    const built = await cachedDirectory(cachePathOf(commit), output => build(commit, output))
    copy(built, release)
  }
  linkLibraries(release)
  return join(release, 'generated/main.js')
}

const copy = (from: string, to: string): void =>
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true })

/** A build also depends on Node and on the steps in this file. */
function cachePathOf(commit: string): string {
  const inputs = createHash('sha256')
    .update(fs.readFileSync(import.meta.filename))
    .update(`${process.version} ${process.platform} ${process.arch}`)
  return join(cache, `${commit}-${inputs.digest('hex').slice(0, 12)}`)
}

async function extract(commit: string, cwd: string, paths: readonly string[]): Promise<void> {
  const archive = join(cwd, 'release.tar')
  fs.mkdirSync(cwd, { recursive: true })
  await runOk('git', ['-C', root, 'archive', '--output', archive, commit, ...paths])
  await runOk('tar', ['-xf', archive], { cwd })
  fs.rmSync(archive)
}

/** Workspace packages are left out, so that a release cannot pick up today's sources. */
function linkLibraries(release: string): void {
  fs.mkdirSync(join(release, 'node_modules'))
  for (const name of fs.readdirSync(join(root, 'node_modules'))) {
    if (name !== '@trimaran')
      fs.symlinkSync(join(root, 'node_modules', name), join(release, 'node_modules', name))
  }
}

async function build(commit: string, output: string): Promise<void> {
  const cwd = fs.mkdtempSync(join(tmpdir(), 'trimaran-build-'))
  try {
    await extract(commit, cwd, [])
    // Only the public package needs declarations, but 0.4.0 emits them for every project.
    if (fs.existsSync(join(cwd, 'packages/trimaran'))) {
      const projects = { files: [], references: [{ path: 'trimaran' }] }
      fs.writeFileSync(join(cwd, 'packages/tsconfig.json'), JSON.stringify(projects))
    }
    // The compiler is written in Go, and by default spends much of its time on garbage collection.
    const env = isolatedEnvironment({ GOGC: '400', GOMEMLIMIT: '1GiB' })
    const options = { cwd, env, timeoutMs: buildTimeoutMs }
    const pnpm = ['exec', '--yes', `--package=pnpm@${manifest.config.pnpm}`, '--', 'pnpm']
    const install = ['install', '--frozen-lockfile', '--ignore-scripts', '--filter', '.']
    await runOk('npm', [...pnpm, ...install], options)
    await runOk(process.execPath, ['scripts/package/main.ts'], options)
    for (const name of ['package.json', 'generated']) copy(join(cwd, name), join(output, name))
  } finally {
    fs.rmSync(cwd, { recursive: true, force: true })
  }
}

/** The first release has no build step, and runs from its sources. */
function linkSources(release: string): string {
  const scope = join(release, 'node_modules/@trimaran')
  fs.mkdirSync(scope)
  for (const name of fs.readdirSync(join(release, 'packages')))
    fs.symlinkSync(join(release, 'packages', name), join(scope, name))
  return join(release, 'packages/cli/src/main.ts')
}
