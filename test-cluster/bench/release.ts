/** An earlier release to compare with the working tree. It also runs from source, on this Node. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { runOk } from '../support/run.ts'
import { UsageError } from './arguments.ts'
import { commitOf } from './conditions.ts'

/** Node runs this file of a checkout as the `trimaran` command. */
export const mainPath = 'packages/cli/bin/trimaran.mjs'
const installTimeoutMs = 600_000

export interface Release {
  readonly commit: string
  /** The folder of its sources, or null if they have to be taken from git. */
  readonly checkout: string | null
}

/** Finds what --release names: a checkout, or else a commit of this repository. */
export function findRelease(root: string, name: string): Release {
  const checkout = resolve(name)
  if (name !== '' && existsSync(join(checkout, mainPath)))
    return { commit: commitOf(checkout), checkout }
  const args = ['rev-parse', '--verify', '--short', '--end-of-options', `${name}^{commit}`]
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  if (status === 0) return { commit: stdout.trim(), checkout: null }
  throw new UsageError(
    `Invalid --release value "${name}": expected a Trimaran checkout or a commit of ` +
      'this clone. In a shallow clone, run git fetch --unshallow.',
  )
}

/**
 * Installs the release's dependencies and returns its CLI entry point. A commit is extracted into
 * `directory`.
 */
export async function installRelease(
  root: string,
  { commit, checkout }: Release,
  directory: string,
): Promise<string> {
  const cwd = checkout ?? join(directory, 'release')
  if (checkout === null) {
    const archive = join(directory, 'release.tar')
    mkdirSync(cwd)
    await runOk('git', ['archive', '--output', archive, commit], { cwd: root })
    await runOk('tar', ['-xf', archive], { cwd })
  }
  // Every command of a checkout first installs what is missing, and this one does nothing else.
  const install = ['scripts/bootstrap.mjs', 'start', '--help']
  await runOk(process.execPath, install, { cwd, timeoutMs: installTimeoutMs })
  return join(cwd, mainPath)
}
