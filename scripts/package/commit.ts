/** Records the commit of a build. The image runs this file alone, so it imports no other. */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const readIfPresent = (file: string): string =>
  existsSync(file) ? readFileSync(file, 'utf8').trim() : ''

/** An image build has no git, and its context contains only the references of `.git`. */
function readHead(gitDirectory: string): string | undefined {
  const head = readIfPresent(join(gitDirectory, 'HEAD'))
  if (!head.startsWith('ref: ')) return head
  const branch = head.slice('ref: '.length)
  const packed = readIfPresent(join(gitDirectory, 'packed-refs')).split('\n')
  return (
    readIfPresent(join(gitDirectory, branch)) ||
    packed.find(line => line.endsWith(` ${branch}`))?.split(' ')[0]
  )
}

/** Returns the commit of a clone or an unpacked git archive, or null if it is unknown. */
export function findCommit(root: string): string | null {
  const gitDirectory = join(root, '.git')
  // Without --git-dir, a copy inside another repository would get that repository's commit.
  const git = spawnSync('git', ['--git-dir', gitDirectory, 'rev-parse', 'HEAD'], {
    encoding: 'utf8',
  })
  const candidates = [
    git.status === 0 ? git.stdout.trim() : readHead(gitDirectory),
    readIfPresent(join(root, 'scripts/package/archive-commit.txt')),
  ]
  return candidates.find(each => /^[\da-f]{40,64}$/.test(each ?? '')) ?? null
}

/** The commit is kept out of the bundle, so that a new commit alone needs no rebuild. */
export function writeCommit(root: string): void {
  const file = join(root, 'generated/commit.txt')
  const commit = findCommit(root) ?? ''
  if (existsSync(file) && readIfPresent(file) === commit) return
  mkdirSync(join(root, 'generated'), { recursive: true })
  writeFileSync(file, commit)
}
