/** Compares the built package's declarations with those of each release, built from git. */
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import ts from 'typescript-5'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  listClassMembers,
  readReleasedMembers,
} from '../../../../scripts/package/internal-classes.ts'
import { isCiTier } from '../../../support/tier.ts'
import { hasRelease, extractRelease } from '../release.ts'
import { exceptions } from './exceptions.ts'
import { describeBreak, entriesOf, PackageComparison, pathOf } from './package-comparison.ts'

/** The first release has no declarations. install/project/released-types.mts lists its types. */
const allCommits = ['b01e947', '565b1ec', '62c014b', 'dce781a', '86d13bf', '0a70170']
/** Each release must be built, so CI compares only the oldest and the newest. */
const commits = isCiTier ? [allCommits[0], allCommits.at(-1)] : allCommits
const root = join(import.meta.dirname, '../../../..')
const timeout = 600_000
const exceptedNames = exceptions.flatMap(({ names }) => names)

/** These apply only to releases that CI does not compare. */
const exceptedInBetween = [
  'SaslServices.image',
  'WithFaults.underFaults(rest)(fixtures)',
  'ClusterNodeOptions.answerClient(request).registryTopic',
  'VerificationRange.batches',
]

const explain = each => `${describeBreak(each)}, through ${pathOf(each)}`
const isStatus = each => /Status\.|\.status\b|Controller\.metrics/.test(explain(each))

const classMembersIn = (cwd, pattern) =>
  new Set(
    globSync(pattern, { cwd })
      .flatMap(file => listClassMembers(readFileSync(join(cwd, file), 'utf8')))
      .map(name => name.replace(/\$\d+/, '')),
  )

/** Maps each published class member to its deprecation notice, as an editor would show it. */
function publishedDeprecations() {
  const notices = new Map()
  for (const file of globSync(join('generated', '*.d.ts'), { cwd: root })) {
    const text = readFileSync(join(root, file), 'utf8')
    const { statements } = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)
    for (const { name, members } of statements.filter(ts.isClassDeclaration))
      for (const member of members) {
        const key = `${name.text.replace(/\$\d+/, '')}.${member.name?.getText() ?? 'constructor'}`
        const tag = ts.getJSDocDeprecatedTag(member)
        notices.set(key, tag && ts.getTextOfJSDocComment(tag.comment))
      }
  }
  return notices
}

describe.runIf(commits.every(hasRelease))('the declarations', { timeout }, () => {
  let scratch
  let comparison
  const differences = new Map()
  const exceptedIn = commit => [...differences.get(commit).excepted.values()].flat()

  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'trimaran-types-'))
    const releases = new Map()
    for (const commit of commits) {
      mkdirSync(join(scratch, commit))
      await extractRelease(commit, join(scratch, commit))
      releases.set(commit, entriesOf(join(scratch, commit, 'release')))
    }
    comparison = new PackageComparison([entriesOf(root), ...releases.values()])
    for (const [commit, entries] of releases)
      differences.set(commit, comparison.compare(entries, entriesOf(root), exceptedNames))
  }, timeout)
  afterAll(() => rmSync(scratch, { recursive: true, force: true }), timeout)

  // An input type that does not resolve would accept everything. user-project.test.ts rules
  // that out by checking the declarations themselves.
  test.for(commits)('are compatible with %s', commit => {
    expect(differences.get(commit).breaks.map(explain)).toEqual([])
  })

  test.for(commits)('keep the status fields of the internal components of %s', commit => {
    expect(exceptedIn(commit).filter(isStatus).map(explain)).toEqual([])
  })

  test('need every exception', () => {
    const isUsed = name => commits.some(commit => differences.get(commit).excepted.has(name))
    expect(exceptedNames.filter(name => !isUsed(name))).toEqual(isCiTier ? exceptedInBetween : [])
  })

  test('publish only those members of internal classes that a release had', () => {
    const released = classMembersIn(scratch, '*/release/generated/*.d.ts')
    const published = classMembersIn(root, 'generated/*.d.ts')
    const forUsers = classMembersIn(root, '.types/{chaos,client,perf,testkit}/**/*.d.ts')
    const listed = readReleasedMembers()
    expect(published).toContain('Broker.replicas')
    const added = published.difference(released.union(comparison.releasedMembers).union(forUsers))
    const isIntended = name => name.startsWith('ClusterNode.') && listed.has(name)
    expect([...added].filter(name => !isIntended(name))).toEqual([])
  })

  test('deprecate the internal members, but not the supported API or the status fields', () => {
    const notices = publishedDeprecations()
    const isStable = name => comparison.stableMembers.has(name) || name.startsWith('ClusterNode.')
    const internal = [...readReleasedMembers()].filter(name => notices.has(name) && !isStable(name))
    expect(internal).toContain('Broker.replicas')
    expect(internal.filter(name => notices.get(name) === undefined)).toEqual([
      'Broker.state',
      'Broker.status',
      'Controller.metrics',
      'RaftDriver.status',
    ])
    const marked = [...notices.keys()].filter(name => notices.get(name) === 'Internal.')
    expect(marked.filter(name => !internal.includes(name))).toEqual([])
  })

  test('hide no released member that still exists', () => {
    const existing = classMembersIn(root, '.types/**/*.d.ts')
    expect(existing).toContain('Broker.replicas')
    const hidden = commits
      .flatMap(exceptedIn)
      .filter(({ kind, detail }) => kind === 'removed' && detail === undefined)
      .map(({ name, parent }) => name.replace(/^\w+/, parent.current.getSymbol()?.name))
      .map(name => name.replace(/\$\d+/, ''))
      .filter(name => existing.has(name))
    expect(hidden, 'list these in scripts/package/released-members.txt').toEqual([])
  })
})
