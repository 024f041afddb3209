import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { productVersion } from '@trimaran/common/tool'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, test } from 'vitest'
import { findCommit } from '../package/commit.ts'
import { releaseProblems, versionPatterns } from '../release/preconditions.ts'

const root = join(import.meta.dirname, '../..')
const scratch = scratchDirectory()
const archiveFile = 'scripts/package/archive-commit.txt'

function newClone() {
  const cwd = mkdtempSync(join(scratch, 'a clone-'))
  const git = (line: string) =>
    execFileSync('git', line.split(' '), { cwd, encoding: 'utf8', stdio: 'pipe' }).trim()
  for (const file of [
    '.gitattributes',
    'package.json',
    archiveFile,
    ...Object.keys(versionPatterns),
  ])
    cpSync(join(root, file), join(cwd, file))
  writeFileSync(join(cwd, 'CHANGELOG.md'), `## ${productVersion}\n`)
  git('init')
  git('add .')
  git('-c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m test')
  return { cwd, git, commit: git('rev-parse HEAD') }
}

test('a clone, a worktree and an archive have a commit, but a copy inside a clone has none', () => {
  const { cwd, git, commit } = newClone()
  git('worktree add linked')
  git('archive --prefix=archive/ --output=a.tar HEAD')
  execFileSync('tar', ['-xf', 'a.tar'], { cwd })
  mkdirSync(join(cwd, 'copy'))
  cpSync(join(cwd, archiveFile), join(cwd, 'copy', archiveFile))
  const found = ['.', 'linked', 'archive', 'copy'].map(name => findCommit(join(cwd, name)))
  expect(found).toEqual([commit, commit, commit, null])
})

test.each(['switch -c a/b', 'pack-refs --all', 'switch --detach'])(
  'after git %s, the references alone identify the commit, as in an image build',
  line => {
    const { cwd, git, commit } = newClone()
    git(line)
    rmSync(join(cwd, '.git/objects'), { recursive: true })
    expect(findCommit(cwd)).toBe(commit)
  },
)

test('a release needs matching versions, a finished changelog and committed sources', () => {
  const { cwd } = newClone()
  expect(releaseProblems(cwd, `v${productVersion}`)).toEqual([])
  appendFileSync(join(cwd, 'deploy/helm/trimaran/Chart.yaml'), 'appVersion: 0.0.1\n')
  appendFileSync(join(cwd, 'CHANGELOG.md'), '## Unreleased\n')
  expect(releaseProblems(cwd, 'v0.0.2').join()).toMatch(
    /Chart.yaml has 0.0.1.*The tag is v0.0.2.*unreleased entries.*Commit or remove/s,
  )
})
