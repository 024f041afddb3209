import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { selectAffected, toolsFor } from '../ci/affected.ts'
import { Dependencies, isProduct } from '../ci/dependencies.ts'
import { durationsIn } from '../ci/durations.ts'
import { findChanges, listFiles } from '../ci/git.ts'
import { allJobs, costOf, jobName, toShards } from '../ci/jobs.ts'
import { declaredInputs, features, tools } from '../ci/rules.ts'
import { mayImport } from '../layers.ts'
import { root } from '../tiers/projects.ts'
import { restrictToJobs, stagesOf } from '../tiers/selection.ts'
import { emptyTally } from '../tiers/tally.ts'

const files = listFiles(root)
const graph = new Dependencies(root, files)
const all = allJobs()
const testsOf = jobs => jobs.filter(job => job.program === null).map(job => job.file)
const changeTo = (...paths) => ({ base: '', files: paths, linesOf: path => graph.textOf(path) })
const jobsFor = (...paths) => selectAffected(all, graph, changeTo(...paths)).jobs
const matching = pattern => testsOf(all).filter(file => pattern.test(file))
const ciRun = (...args) => spawnSync('bash', [join(root, '.ci/run'), ...args], { encoding: 'utf8' })

function scratch() {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-changed-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

describe('the selection', () => {
  test.each([
    ['packages/registry/src/core/register.ts', /^packages\/server\/test\/registry\//],
    ['packages/console/src/records/scan.ts', /\/console\/records\./],
    ['packages/web/src/style/1-base.css', /\/console\/screens\./],
    ['packages/cli/src/commands/restore.ts', /\/tiering\/quick\/restore\./],
    ['packages/cli/src/commands/import.ts', /\/recipes\/import\./],
    ['packages/storage/src/small-writes/write-worker.ts', /\/hostile\/corruption\./],
    ['packages/log/src/appending.ts', /\/rolling-upgrade\b/],
    ['packages/dump/testdata/dump/orders-0/00000000000000000000.log', /^packages\/dump\//],
    ['packages/log/test/retention.test.ts', /\/mutations\/mutations\./],
    ['docs/operate/monitoring.md', /\/incidents\/monitoring\./],
    ['docs/operate/monitoring.md', /\/recipes\/backup\./],
    ['deploy/helm/trimaran/values.yaml', /\/kubernetes\/chart\./],
    ['deploy/Dockerfile', /\/chaos\/compose\./],
  ])('for %s includes %s', (file, pattern) => {
    expect(matching(pattern)).not.toEqual([])
    expect(testsOf(jobsFor(file))).toEqual(expect.arrayContaining(matching(pattern)))
  })

  test.each([
    'packages/registry/src/registry.ts',
    'packages/console/src/router.ts',
    'packages/cli/src/program.ts',
    'docs/internals/decisions.md',
  ])('for %s costs under a fifth of the complete run, and needs no Docker or Wine', file => {
    const jobs = jobsFor(file)
    expect(costOf(jobs) / costOf(all)).toBeLessThan(0.2)
    expect(toolsFor(jobs, graph).filter(tool => ['docker', 'wine'].includes(tool))).toEqual([])
  })

  test('for a command and its test costs under a fifth too, and has no simulator seeds', () => {
    const jobs = jobsFor(
      'packages/cli/src/commands/transactions.ts',
      'packages/cli/test/transactions.ci.test.ts',
    )
    expect(costOf(jobs) / costOf(all)).toBeLessThan(0.2)
    expect(jobs.map(jobName).filter(name => name.includes('seeds'))).toEqual([])
  })

  test.each(['pnpm-lock.yaml', 'vitest.config.ts', '.ci/run', 'unknown.txt', 'new/folder.ts'])(
    'for %s is everything',
    file => expect(jobsFor('README.md', file)).toEqual(all),
  )

  test('for a deleted file includes the tests that still refer to it', () => {
    const directory = scratch()
    writeFileSync(join(directory, 'a.test.ts'), "import './gone.ts'\n")
    writeFileSync(join(directory, 'b.test.ts'), "import type { T } from './gone.ts'\n")
    const small = new Dependencies(directory, ['a.test.ts', 'b.test.ts', 'gone.ts'])
    expect([...small.dependentsOf(['gone.ts'])]).toEqual(['gone.ts', 'a.test.ts'])
  })
})

describe('the rules', () => {
  const sourcesOf = name => graph.filesIn(`packages/${name}`).filter(isProduct)

  test.each(Object.keys(mayImport))('connect the package %s to its tests', name => {
    const dependents = graph.dependentsOf(sourcesOf(name))
    const own = matching(new RegExp(`^packages/${name}/`))
    expect(own.filter(file => dependents.has(file))).not.toEqual([])
  })

  test('connect every folder of cluster tests to the product', () => {
    const dependents = graph.dependentsOf(files.filter(isProduct))
    const tests = matching(/^(test-cluster|examples)\//)
    const folderOf = file => file.split('/').slice(0, -1).slice(0, 3).join('/')
    const mapped = new Set(tests.filter(file => dependents.has(file)).map(folderOf))
    expect(tests.map(folderOf).filter(folder => !mapped.has(folder))).toEqual([])
  })

  test('find every worker thread and child process of the product', () => {
    const entries = files.filter(file => isProduct(file) && /(worker|-main)\.ts$/.test(file))
    expect(entries).not.toEqual([])
    expect(entries.filter(file => !graph.isLoaded(file))).toEqual([])
  })

  test('name only files, packages and tools that exist', () => {
    const patterns = [
      ...declaredInputs.flatMap(({ readers, inputs }) => [readers, inputs]),
      ...Object.values(features).map(({ tests }) => tests),
    ]
    expect(patterns.filter(pattern => !files.some(file => pattern.test(file)))).toEqual([])
    expect(Object.keys(mayImport)).toEqual(expect.arrayContaining(Object.keys(features)))
    const installed = readFileSync(join(root, '.ci/run'), 'utf8').match(/(?<=(!|if) needs )\w+/g)
    expect(new Set(installed)).toEqual(new Set([...Object.keys(tools), 'actionlint']))
    expect(new Set(toolsFor(all, graph))).toEqual(new Set(installed))
  })
})

describe('the changes', () => {
  function repository() {
    const directory = scratch()
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.org']
    const git = (...args) =>
      execFileSync('git', [...identity, '-c', 'commit.gpgsign=false', ...args], { cwd: directory })
    const write = name => writeFileSync(join(directory, name), `${name} ${performance.now()}\n`)
    const commit = (...names) => {
      for (const name of names) write(name)
      git('add', '.')
      git('commit', '-qm', 'change')
    }
    git('init', '-qb', 'main')
    commit('deleted', 'renamed', 'unstaged', 'untouched')
    commit('last')
    const publish = () => git('update-ref', 'refs/remotes/origin/main', 'HEAD')
    return { git, write, commit, publish, changed: base => findChanges(directory, base)?.files }
  }

  test('on main are all that differs from the published branch', () => {
    const { git, write, commit, publish, changed } = repository()
    publish()
    commit('committed')
    git('rm', '-q', 'deleted')
    git('mv', 'renamed', 'staged')
    write('unstaged')
    write('untracked é')
    const uncommitted = ['deleted', 'renamed', 'staged', 'unstaged', 'untracked é']
    expect(changed()).toEqual(['committed', ...uncommitted])
    expect(changed('HEAD')).toEqual(uncommitted)
  })

  test('of a fresh clone are those of its last commit', () => {
    const { publish, changed } = repository()
    publish()
    expect(changed()).toEqual(['last'])
  })

  test('of a branch exclude later commits on main, which has no base without a remote', () => {
    const { git, commit, changed } = repository()
    git('branch', 'topic')
    commit('later')
    expect(changed()).toBeUndefined()
    git('switch', '-q', 'topic')
    commit('mine')
    expect(changed()).toEqual(['mine'])
  })
})

describe('shards', () => {
  test('have lists that add up to the complete list', { timeout: 120_000 }, () => {
    const list = (...args) =>
      ciRun('--list', ...args)
        .stdout.trimEnd()
        .split('\n')
    const complete = list()
    expect(complete).toEqual(all.map(jobName))
    const shards = ['1/2', '2/2'].flatMap(shard => list('--shard', shard))
    expect(shards.toSorted()).toEqual(complete.toSorted())
  })

  test.each([1, 3, 7, 100])('run every stage and file once if there are %i', count => {
    const namesOf = (tier, stages) =>
      stages.flatMap(({ name, files: paths = [''] }) =>
        paths.map(path => `${tier} ${name} ${path}`),
      )
    const tiers = ['test', 'ci'].map(tier => [tier, stagesOf(tier)])
    const run = toShards(all, count).flatMap(shard => {
      const jobs = new Set(shard.map(jobName))
      return tiers.flatMap(([tier, stages]) => namesOf(tier, restrictToJobs(tier, stages, jobs)))
    })
    expect(run.toSorted()).toEqual(tiers.flatMap(each => namesOf(...each)).toSorted())
  })

  test('are balanced', () => {
    const costs = toShards(all, 3).map(costOf)
    expect(Math.max(...costs) / Math.min(...costs)).toBeLessThan(1.1)
  })

  test('take their durations from the output of a run', () => {
    const log = [
      ' ✓ |ci| a/slow.test.ts (3 tests) 61400ms',
      ' ✓ |fast| a/quick.test.ts (1 test) 20ms',
      '✓ more-seeds            2 min  5 s',
    ]
    expect(durationsIn(log.join('\n'))).toBe('a/slow.test.ts 61\nmore-seeds 125\n')
  })
})

test.each([
  ['--shard 0/3', /--shard needs N\/M.*"0\/3"/],
  ['--shard 4/3', /--shard needs N\/M.*"4\/3"/],
  ['--shard', /--shard needs N\/M/],
  ['--changed no-such-branch', /unknown base "no-such-branch"/],
  ['main', /unexpected argument "main"/],
])('.ci/run rejects %s', (line, message) => {
  const { status, stderr } = ciRun('--list', ...line.split(' '))
  expect([status, stderr]).toEqual([2, expect.stringMatching(message)])
})

test('--bail runs no stage after a failure', () => {
  const tally = join(scratch(), 'tally.json')
  writeFileSync(tally, JSON.stringify({ ...emptyTally(), failures: ['an earlier test'] }))
  const args = [join(root, 'scripts/tiers/main.ts'), 'check', 'format', '--bail', '--tally', tally]
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([
    1,
    '0 passed, 1 failed, 0 skipped',
  ])
})
