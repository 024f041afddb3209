/** Finds the base of `--changed`, and what differs from it in the working tree. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export class UsageError extends Error {}

export interface Changes {
  /** Names the base in messages. */
  readonly base: string
  /** A rename appears under both of its paths. */
  readonly files: readonly string[]
  /** Returns the added and removed lines of a file. */
  readonly linesOf: (file: string) => string
}

/** Returns null if git fails, as it does for an unknown revision. */
function tryGit(cwd: string, ...args: string[]): string | null {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: Infinity })
  return status === 0 ? stdout.trimEnd() : null
}

function git(cwd: string, ...args: string[]): string {
  const output = tryGit(cwd, ...args)
  if (output === null) throw new Error(`git ${args.join(' ')} failed in ${cwd}`)
  return output
}

const paths = (output: string): string[] => output.split('\0').filter(path => path !== '')

export const listFiles = (cwd: string): string[] =>
  paths(git(cwd, 'ls-files', '-z', '--cached', '--others', '--exclude-standard'))

function changesSince(cwd: string, base: string): Changes | null {
  const commit = tryGit(cwd, 'merge-base', '--end-of-options', base, 'HEAD')
  if (commit === null) return null
  const diff = (...args: string[]) => git(cwd, 'diff', '--no-renames', '--no-ext-diff', ...args)
  const untracked = paths(git(cwd, 'ls-files', '-z', '--others', '--exclude-standard'))
  const tracked = paths(diff('--name-only', '-z', commit, '--'))
  return {
    base: `${base} (${commit.slice(0, 9)})`,
    files: [...new Set([...tracked, ...untracked])].toSorted(),
    linesOf: file =>
      untracked.includes(file)
        ? readFileSync(join(cwd, file), 'utf8')
        : diff('--no-color', '--unified=0', commit, '--', file),
  }
}

/**
 * The default base is the published main branch, so commits on a local `main` count as changes. If
 * nothing differs from it, the last commit is the change. Returns null if there is no base.
 */
export function findChanges(cwd: string, base?: string): Changes | null {
  if (base !== undefined) {
    if (tryGit(cwd, 'rev-parse', '--verify', '--end-of-options', `${base}^{commit}`) === null)
      throw new UsageError(`unknown base "${base}". Name a branch, tag or commit of this clone.`)
    return changesSince(cwd, base)
  }
  const isOnMain = tryGit(cwd, 'branch', '--show-current') === 'main'
  for (const name of ['origin/main', 'origin/HEAD', isOnMain ? '@{upstream}' : 'main']) {
    const changes = changesSince(cwd, name)
    if (changes !== null) return changes.files.length > 0 ? changes : changesSince(cwd, 'HEAD~1')
  }
  return null
}
