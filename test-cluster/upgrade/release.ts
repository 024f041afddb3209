import { spawnSync } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { runOk } from '../support/run.ts'

const root = join(import.meta.dirname, '../..')

/** A shallow clone or an unpacked archive lacks the commits of earlier releases. */
export function hasRelease(commit: string): boolean {
  const isThere =
    spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0
  if (!isThere) {
    process.stdout.write(
      `skipped: the upgrade from ${commit}; this is no clone that has that commit (git fetch --unshallow)\n`,
    )
  }
  return isThere
}

/**
 * Unpacks a release whose commit holds its build, and returns the file that Node runs as its `trimaran` command. The
 * build bundles its libraries, and takes the native codecs from this workspace.
 */
export async function unpackRelease(commit: string, directory: string): Promise<string> {
  const archive = join(directory, 'release.tar')
  await runOk('git', [
    '-C',
    root,
    'archive',
    '--output',
    archive,
    commit,
    'package.json',
    'generated',
  ])
  await runOk('tar', ['-xf', archive, '-C', directory])
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  return join(directory, 'generated/main.js')
}
