/** Releases the last commit, and installs it with each command of docs/start/install.md. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { measured, seconds } from '../../support/run.ts'
import { shellIn, timeout } from './user-shell.ts'

const root = join(import.meta.dirname, '../../..')
const read = (file: string) => readFileSync(join(root, file), 'utf8')
const { config, version } = JSON.parse(read('package.json'))
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-release-'))
const repository = join(scratch, 'trimaran.git')
const clone = join(scratch, 'a clone [1]')
const release = join(clone, 'release')
const tarball = join(scratch, `trimaran-${version}.tgz`)
/** Yarn 4 rejects file URLs, so git is configured to read this one from `repository`. */
const url = 'https://localhost/trimaran.git'
let expectedLines: unknown

/** The registry package of each package manager in the installation table. */
const managers = {
  'npm 10': 'npm@10',
  'npm 11': 'npm@11',
  'npm 12': 'npm@12',
  pnpm: `pnpm@${config.pnpm}`,
  'Yarn 1': 'yarn@1',
  'Yarn 4': '@yarnpkg/cli-dist@4',
}

function documentedCommand(manager: string, source: 'FILE' | 'URL'): string {
  const row = read('docs/start/install.md')
    .split('\n')
    .find(line => line.split('|')[1]?.trim().split(', ').includes(manager))
  return [...row.matchAll(/`(.+?)`/g)]
    .map(([, command]) => command)
    .filter(command => command.includes(source))
    .join(' && ')
    .replaceAll(source, source === 'FILE' ? tarball : url)
}

function newProject(...files: string[]): string {
  const directory = mkdtempSync(join(scratch, 'project-'))
  writeFileSync(join(directory, 'package.json'), '{ "private": true, "type": "module" }\n')
  for (const file of files)
    cpSync(join(import.meta.dirname, 'project', file), join(directory, file))
  return directory
}

/** Resolves with the output of `--version` and of a program that uses the installed package. */
async function installAndRun(manager: string, source: 'FILE' | 'URL'): Promise<string[]> {
  const tools = newProject()
  await shellIn(tools)(`npm install ${managers[manager]}`)
  const registry = (await shellIn(tools)('npm config get registry')).trim()
  const yarnRegistry = manager === 'Yarn 1' ? 'YARN_REGISTRY' : 'YARN_NPM_REGISTRY_SERVER'
  const inProject = shellIn(newProject('round-trip.mjs'))
  const shell = (line: string) =>
    inProject(
      `export PATH='${tools}/node_modules/.bin':"$PATH" ${yarnRegistry}='${registry}' && ${line}`,
    )
  const startedMs = performance.now()
  await shell(documentedCommand(manager, source))
  measured(`${manager}, ${source}: ${seconds(performance.now() - startedMs)}`)
  const program = manager.split(' ')[0].toLowerCase()
  const exec = { npm: 'npx --no --', pnpm: 'pnpm exec', yarn: 'yarn' }[program]
  const node = program === 'yarn' ? 'yarn node' : 'node'
  return (await shell(`${exec} trimaran --version && ${node} round-trip.mjs`)).split('\n')
}

beforeAll(() => {
  vi.stubEnv('GIT_CONFIG_COUNT', '1')
  vi.stubEnv('GIT_CONFIG_KEY_0', `url.file://${repository}.insteadOf`)
  vi.stubEnv('GIT_CONFIG_VALUE_0', url)
  execFileSync('git', ['clone', '--quiet', '--bare', root, repository])
  const commit = execFileSync('git', ['-C', repository, 'rev-parse', 'HEAD'], { encoding: 'utf8' })
  expectedLines = expect.arrayContaining([`${version}+${commit.slice(0, 8)}`, '2 records'])
}, timeout)
afterAll(() => rmSync(scratch, { recursive: true, force: true }), timeout)

describe('npm run release', { timeout }, () => {
  const inRelease = shellIn(release)
  beforeAll(async () => {
    execFileSync('git', ['clone', '--quiet', repository, clone])
    // This installs the workspace, which builds the package, and then builds it from scratch.
    await shellIn(clone)('npm run release', 2 * timeout)
    cpSync(join(release, `trimaran-${version}.tgz`), tarball)
  }, 2 * timeout)

  test('writes a checksum of every file, and leaves the clone unchanged', async () => {
    expect((await inRelease('shasum -a 256 --check SHA256SUMS')).trim().split('\n')).toEqual([
      'LICENSES.txt: OK',
      `trimaran-${version}.cdx.json: OK`,
      `trimaran-${version}.tgz: OK`,
      `trimaran-chart-${version}.tgz: OK`,
    ])
    expect(await inRelease('git status --porcelain')).toBe('')
  })

  test('the chart renders', async () => {
    const output = await inRelease(`helm template kafka trimaran-chart-${version}.tgz`)
    expect(output).toContain('kind: StatefulSet')
  })

  test('the SBOM conforms to the CycloneDX schema', async () => {
    const shell = shellIn(newProject('validate-sbom.cjs'))
    await shell(
      'npm install @cyclonedx/cyclonedx-library@9 ajv@8 ajv-formats@3 ajv-formats-draft2019@1',
    )
    const sbom = join(release, `trimaran-${version}.cdx.json`)
    expect(await shell(`node --no-warnings validate-sbom.cjs '${sbom}'`)).toBe('valid')
    await shell(`sed s/required/needed/ '${sbom}' >invalid.json`)
    expect(await shell('node validate-sbom.cjs invalid.json')).toContain('/components/0/scope')
  })

  test('the tarball has the notices', async () => {
    const notices = await inRelease(`tar -xzOf '${tarball}' package/generated/LICENSES.txt`)
    for (const holder of ['The LevelDB Authors', '2011, Google Inc.', '2008 Google Inc.'])
      expect(notices).toContain(holder)
    expect(await inRelease(`tar -xzOf '${tarball}' package/LICENSE`)).toBe(read('LICENSE'))
  })

  test("the tarball runs the README's test outside the checkout", async () => {
    const directory = newProject()
    for (const file of ['billing.ts', 'service.ts'])
      cpSync(join(root, 'examples/bugs', file), join(directory, 'src', file))
    mkdirSync(join(directory, 'test'))
    writeFileSync(
      join(directory, 'test/billing.test.ts'),
      /```ts\n(.*?)```/s.exec(read('README.md'))[1],
    )
    const output = await shellIn(directory)(
      `npm install -D '${tarball}' vitest kafkajs && npx vitest run`,
    )
    // The test runs once without faults, and then under each default fault.
    expect(output).toMatch(/Tests +16 passed \| 5 skipped \(21\)/)
  })

  test.each(Object.keys(managers))('the tarball installs with %s', async manager => {
    expect(await installAndRun(manager, 'FILE')).toEqual(expectedLines)
  })
})

test.each(Object.keys(managers))('%s installs a git URL', { timeout }, async manager => {
  expect(await installAndRun(manager, 'URL')).toEqual(expectedLines)
})
