import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { productVersion } from '@trimaran/common/tool'
import { importedPackages, importViolations, layerViolations } from '../check-layers.ts'
import { layers, mayImport } from '../layers.ts'
import { manifestIn, manifestProblems } from '../package/manifest.ts'
import { checkFile, listRepositoryFiles } from '../tidy.ts'
import { toNodeArguments } from '../tiers/run-stage.ts'
import { checkReferences } from '../tidy-prose.ts'
import { checkIsSource } from '../tidy-sources.ts'

const root = join(import.meta.dirname, '../..')

test('no package imports from its own layer or a higher one', () => {
  expect(layerViolations(root)).toEqual([])
  const layerOf = name => layers.findIndex(layer => layer.includes(name))
  for (const [name, imports] of Object.entries(mayImport))
    expect(imports.filter(each => layerOf(each) >= layerOf(name))).toEqual([])
})

test('every package lists its entry points explicitly', () => {
  for (const name of layers.flat()) {
    const { exports } = manifestIn(join(root, 'packages', name))
    expect(Object.keys(exports).filter(subpath => subpath.includes('*'))).toEqual([])
  }
})

test.each(['a.spec.ts', 'a.test.js', 'a.test.tsx'])('%s is rejected, as no tier runs it', name => {
  expect(checkFile({ path: `packages/cli/test/${name}`, text: '' })).toEqual([
    expect.stringContaining('rename it to NAME.test.ts'),
  ])
})

test('an import in any spelling is seen', () => {
  const source =
    "import { a } from '@trimaran/raft'\nawait import('@trimaran/log/testing')\nexport * from 'trimaran'\n"
  expect(importedPackages(source)).toEqual(['raft', 'log', 'trimaran'])
})

/** Runs the layer check on a workspace of empty packages that has only these files. */
function violationsIn(files) {
  const workspace = mkdtempSync(join(tmpdir(), 'trimaran-layers-'))
  onTestFinished(() => rmSync(workspace, { recursive: true }))
  const manifests = Object.fromEntries(layers.flat().map(name => [`${name}/package.json`, '{}']))
  for (const [file, text] of Object.entries({ ...manifests, ...files })) {
    const path = join(workspace, 'packages', file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  return layerViolations(workspace)
}

test.each(['config', 'listener', 'transport'])('%s may not depend on the broker', name => {
  const violations = violationsIn({
    [`${name}/package.json`]: '{ "dependencies": { "@trimaran/broker": "workspace:*" } }',
    [`${name}/src/a.ts`]: "import type { Broker } from '@trimaran/broker'",
  })
  expect(violations).toEqual([
    `packages/${name}/package.json: ${name} may not depend on broker`,
    `packages/${name}/src/a.ts: ${name} may not import broker`,
  ])
})

test.each(['broker', 'replication'])('a cycle of type-only imports in %s is rejected', name => {
  const acyclic = {
    [`${name}/src/a.ts`]: "import type { B } from './api/b.ts'\nimport { c } from './c.ts'",
    [`${name}/src/api/b.ts`]: "export type { C } from '../c.ts'",
  }
  expect(violationsIn(acyclic)).toEqual([])
  const cycle = ['a', 'api/b', 'c', 'a'].map(file => `packages/${name}/src/${file}.ts`).join(' > ')
  expect(violationsIn({ ...acyclic, [`${name}/src/c.ts`]: "type A = import('./a.ts').A" })).toEqual(
    [expect.stringContaining(`import cycle: ${cycle};`)],
  )
})

test('the page takes only types from the console', () => {
  const violations = (source: string) => importViolations('web', 'a.tsx', source)
  expect(violations("import type {\n  A,\n} from '@trimaran/console/routes'")).toEqual([])
  expect(violations("import { type A } from '@trimaran/console/routes'")).toEqual([
    'a.tsx: web may import only types of console',
  ])
})

test.each([
  ['packages/web/src/a.tsx', '// TODO'],
  ['packages/web/src/a.tsx', '<p dangerouslySetInnerHTML={html} />'],
  ['packages/web/src/a.css', '\n'.repeat(600)],
])('%s is held to the rules of sources', (path, text) => {
  expect(checkFile({ path, text })).toHaveLength(1)
})

test('the files are the same where git is not there', () => {
  const pathsOf = (hasGit: boolean): string[] =>
    listRepositoryFiles(root, hasGit)
      .map(({ path }) => path)
      .toSorted()
  expect(pathsOf(false)).toEqual(pathsOf(true))
})

test('without git, every .gitignore applies to the files below it', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-ignored-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const kept = ['bench/run.ts', 'packages/a/src/data/b.ts', 'samples.json', 'testdata/0.log']
  const ignored = [
    'bench/deep/samples.json',
    'chaos-leader-kill-1.html',
    'data/meta.json',
    'deploy/secure/secrets/key.pem',
    'examples/a/java/target/A.class',
  ]
  for (const path of [...kept, ...ignored]) {
    mkdirSync(dirname(join(directory, path)), { recursive: true })
    writeFileSync(join(directory, path), '')
  }
  writeFileSync(join(directory, '.gitignore'), readFileSync(join(root, '.gitignore')))
  writeFileSync(join(directory, 'bench/.gitignore'), 'samples*.json\n')
  const listed = listRepositoryFiles(directory, false).map(({ path }) => path)
  expect(listed.toSorted()).toEqual(['.gitignore', 'bench/.gitignore', ...kept])
})

test.each([
  ['generated/index.js', 'export {}', 1],
  ['packages/cli/dist/main.js', 'export {}', 1],
  ['packages/server/vendor/pino.ts', 'export {}', 1],
  ['packages/server/src/level.node', '', 1],
  ['packages/server/src/helper', '\x7fELF\0', 1],
  ['packages/cli/testdata/helper', '\x7fELF\0', 1],
  ['scripts/grpc.js', 'var a\n//# sourceMappingURL=grpc.js.map', 1],
  ['scripts/grpc.cjs', 'var a=1;'.repeat(200), 1],
  ['packages/dump/testdata/dump/orders-0/00000000000000000000.log', '\0', 0],
  ['scripts/bootstrap.mjs', 'export {}', 0],
])('%s is judged as a source', (path, text, problems) => {
  expect(checkIsSource({ path, text })).toHaveLength(problems)
})

const hasGit = spawnSync('git', ['--version']).status === 0

test.runIf(hasGit)('a built file in an ignored folder is seen once it is tracked', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-tracked-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const git = (...args) => spawnSync('git', args, { cwd: directory })
  const problems = () => listRepositoryFiles(directory).flatMap(checkIsSource)
  mkdirSync(join(directory, 'generated'))
  writeFileSync(join(directory, 'generated/index.js'), '')
  writeFileSync(join(directory, '.gitignore'), readFileSync(join(root, '.gitignore')))
  git('init')
  expect(problems()).toEqual([])
  git('add', '--force', 'generated')
  expect(problems()).toEqual([expect.stringContaining('generated/index.js: a built file')])
})

test('the root manifest must name every library of the product, as the catalog does', () => {
  const manifest = manifestIn(root)
  expect(manifestProblems(manifest)).toEqual([])
  for (const level of [undefined, '9.0.0', 'catalog:']) {
    const devDependencies = { ...manifest.devDependencies, level }
    expect(manifestProblems({ ...manifest, devDependencies })).toHaveLength(1)
  }
})

test('unfinished thoughts, skipped tests, stray files and long files are reported', () => {
  const unfinished = { path: 'packages/log/src/a.ts', text: '// TODO later' }
  expect(checkFile(unfinished)).toHaveLength(1)
  expect(
    checkFile({ path: 'packages/log/test/a.test.ts', text: "test.skip('x', () => {})" }),
  ).toHaveLength(1)
  expect(checkFile({ path: 'notes.md', text: '' })).toHaveLength(1)
  expect(checkFile({ path: 'packages/log/src/a.ts', text: 'x\n'.repeat(601) })).toHaveLength(1)
})

test.each([
  ['// Who is in sync.', 1],
  ['/** Whose copy is damaged. */', 1],
  ['/**\n * Whoever waits.\n */', 1],
  ['const a = 1 // Of the answer.', 1],
  ['// Whom it asks.\n/* For what is no bean. */\n/** What of a delta counts. */', 3],
  ['// Offsets rise.\n/** Whole batches are sent. */', 0],
])('the comment %j has %i problems', (text, count) => {
  expect(checkFile({ path: 'packages/log/src/a.ts', text })).toHaveLength(count)
})

const words = 'word '.repeat(20)
test.each([
  ['packages/log/src/a.ts', `// ${words}`, 1],
  ['packages/log/src/a.ts', `/**\n * ${words}\n */`, 1],
  ['packages/log/src/a.ts', `// ${Buffer.from('é'.repeat(97)).toString('latin1')}`, 0],
  ['packages/log/src/a.ts', `const text = '${words}'`, 0],
  ['docs/a.md', `${words}more`, 1],
  ['docs/a.md', `| ${words}|\n\`\`\`\n${words}more\n\`\`\`\n[${words}](a.md).`, 0],
])('comments and prose are limited to 100 columns: %s, case %#', (path, text, count) => {
  expect(checkFile({ path, text })).toHaveLength(count)
})

test.each([
  ['See gone.md §6, and [this](./architecture.md#glossary).', 'gone.md'],
  ['`broker/src/gone.ts`', 'broker/src/gone.ts'],
  ['`log/src/dispatch.ts`', 'log/src/dispatch.ts'],
  ['`patch.ts`', 'patch.ts'],
  ['/docs/architecture.md, but not /architecture.md', '/architecture.md'],
  ['`broker/src/gone-*.ts`', 'broker/src/gone-*.ts'],
  ['`broker/src/gone/`', 'broker/src/gone/'],
])('%s names a file that is not there', (wrong, name) => {
  const right =
    '`broker/src/dispatch.ts` `src/dis*.ts` `broker/src/` `api/NN-name.ts` https://example.org/a.md'
  const files = [
    { path: 'docs/architecture.md', text: `${right}\n${wrong}` },
    { path: 'packages/broker/src/dispatch.ts', text: '// See docs/architecture.md.' },
  ]
  expect(checkReferences(files)).toEqual([
    `docs/architecture.md:2: ${name} is not in the repository`,
  ])
})

test.each([
  ['import', true],
  ['import type', false],
])('the linter fails for a circle of `%s`: %s', (keyword, fails) => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-circle-'))
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text)
  write('a.ts', "import { B } from './b.ts'\nexport class A extends B {}")
  write('b.ts', `${keyword} { A } from './a.ts'\nexport class B { a?: A }`)
  const args = toNodeArguments('oxlint', ['--quiet', '-c', join(root, '.oxlintrc.json')])
  const { status, stdout } = spawnSync(process.execPath, args, {
    cwd: directory,
  })
  rmSync(directory, { recursive: true })
  expect([status !== 0, stdout.includes('no-cycle')]).toEqual([fails, fails])
})

test('the product reports the version of its manifest', () => {
  expect(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version).toBe(productVersion)
})

test.each([
  ['packages/log/test/a.test.ts', '../../raft/test/support.ts', 1],
  ['packages/log/test/a.test.ts', '../../../test-cluster/support/run.ts', 1],
  ['test-cluster/faults/chaos/a.test.ts', '../../../test-support/src/ports.ts', 1],
  ['test-support/src/a.ts', '../../packages/log/test/helper.ts', 1],
  ['packages/log/test/tier/a.test.ts', '../support.ts', 0],
])('%s importing %s has %i problems', (path, specifier, count) => {
  expect(checkFile({ path, text: `import { a } from '${specifier}'` })).toHaveLength(count)
})
