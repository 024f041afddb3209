/**
 * Installs the package into empty folders and uses it there, as a new user would. A git URL gives
 * the last commit. Each installation from git builds the package, so CI performs only one.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, seconds } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { installTool } from '../runtimes/tools.ts'
import { hasRelease } from '../upgrade/release.ts'
import { recordsAfterKill, shellIn, timeout } from './user-shell.ts'

const root = join(import.meta.dirname, '../../..')
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-install-'))
/** npm clones three times, and omits the history only for hosts that it knows, such as GitHub. */
const shallowClone = join(scratch, 'trimaran.git')
const url = `git+file://${shallowClone}`
const { config, engines, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const tarball = join(scratch, `trimaran-${version}.tgz`)

/** The newest release. Its examples stand for the programs that follow its manual. */
const release = '0a70170'
/** What those examples import, besides vitest and kafkajs. */
const exampleClients = ['@kafkajs/confluent-schema-registry', '@platformatic/kafka']
  .map(name => {
    const manifest = join(root, 'examples/node_modules', name, 'package.json')
    return `${name}@${JSON.parse(readFileSync(manifest, 'utf8')).version}`
  })
  .join(' ')

/** The oldest supported Node, such as `26.0.0`. */
const oldest = `${engines.node.slice('>='.length)}.0.0`
/** A shell line that puts that Node first in the PATH. */
let onOldest: string

beforeAll(async () => {
  const [modules] = await Promise.all([
    installTool(`node@${oldest}`),
    // Packs the workspace's build. A rebuild would replace files that other tests are using.
    shellIn(root)(`npm pack --ignore-scripts --pack-destination '${scratch}'`),
    shellIn(root)(`git clone --quiet --bare --no-local --depth 1 . '${shallowClone}'`),
  ])
  onOldest = `export PATH='${join(modules, 'node/bin')}':"$PATH" &&`
}, timeout)
// A busy disk takes more than a minute to delete the installed files.
afterAll(() => rmSync(scratch, { recursive: true, force: true }), timeout)

test('the README names the oldest supported Node', () => {
  expect(readFileSync(join(root, 'README.md'), 'utf8')).toContain(
    `Node ${engines.node.slice('>='.length)} or newer`,
  )
})

const pnpm = `npm exec --yes --package=pnpm@${config.pnpm} -- pnpm add -D`

describe.each([
  { way: 'npm, from a git URL', add: 'npm install -D --allow-git=root', source: url },
  { way: 'pnpm, from a tarball', add: pnpm, source: tarball },
  ...(isCiTier
    ? []
    : [
        { way: 'npm, from a tarball', add: 'npm install -D', source: tarball },
        // docs/start/install.md has this line.
        {
          way: 'pnpm, from a git URL',
          add: pnpm,
          source: `--allow-build=trimaran@${url} ${url}`,
        },
      ]),
])('$way', { timeout }, ({ add, way, source }) => {
  const directory = join(scratch, way.replaceAll(/\W+/g, '-'))
  const shell = shellIn(directory)
  // The other methods use the pinned Node.
  const onNode = () => (source === url ? onOldest : '')

  // A git installation downloads the development tools and builds, while other tests run beside it.
  test('it installs without help, and is small', { timeout: 2 * timeout }, async () => {
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'package.json'), '{ "private": true, "type": "module" }\n')
    const startedMs = performance.now()
    await shell(`${add} ${source}`, 2 * timeout)
    const sizeMb = Number.parseInt(await shell('du -sk node_modules'), 10) / 1000
    measured(`${way}: ${seconds(performance.now() - startedMs)}, ${sizeMb.toFixed(0)} MB`)
    expect(sizeMb).toBeLessThan(28)
    expect(await shell('node_modules/.bin/trimaran --version')).toContain(`${version}+`)
  })

  test('the command line starts a cluster that survives a leader', async () => {
    expect(await recordsAfterKill(shell, 'node_modules/.bin/trimaran')).toBe(1000)
  })

  test.runIf(process.platform === 'linux')(
    'zero-copy fetch works, and its binding is optional',
    async () => {
      const script = join(import.meta.dirname, 'project/zero-copy.sh')
      const run = async () => shell(`${onNode()} sh '${script}' ${await allocatePorts()}`)
      expect(await run()).toMatch(/consumed 200\n.*zerocopy_bytesout_total\S* [1-9]/s)
      await shell('find node_modules -name koffi.node -delete')
      expect(await run()).toMatch(/consumed 200\n.*zerocopy_enabled\S* 0.*fetch is unavailable/s)
    },
  )

  // Every installation method installs the same files.
  if (isCiTier && source !== url) return

  test('a load runs on the oldest Node', async () => {
    cpSync(join(import.meta.dirname, 'project/perf.mjs'), join(directory, 'perf.mjs'))
    expect(await shell(`${onOldest} node perf.mjs`)).toContain(`${oldest} 20 true`)
  })

  test('tests of vitest, Jest and Node kill a leader', async () => {
    // pnpm fails on Jest's unapproved build scripts, which are not needed here. --ignore-scripts
    // would also skip our build, because adding the vitest peer dependency reinstalls the package.
    const flags = add === pnpm ? '--config.strict-dep-builds=false' : ''
    await shell(`${add} vitest jest kafkajs typescript @types/node ${exampleClients} ${flags}`)
    cpSync(join(import.meta.dirname, 'project'), directory, { recursive: true })
    expect(await shell('npx vitest run')).toContain('1 passed')
    expect(await shell('npx jest kill-leader')).toContain('1 passed')
    expect(await shell('npx jest under-faults || true')).toMatch(
      /eviction does not apply.*1 failed, 2 passed/s,
    )
    expect(await shell('npx jest fixtures --testTimeout 40000 || true')).toMatch(
      /'nobody' }\) never fired.*● times out.*while waiting for until.members.*2 failed, 5 passed/s,
    )
    expect(await shell('node --test kill-leader.node.mjs')).toMatch(/pass 1\b/)
  })

  test.runIf(hasRelease(release))(`the examples of ${release} pass unchanged`, async () => {
    const examples = join(directory, 'examples')
    mkdirSync(examples)
    await shellIn(root)(`git archive ${release}:examples | tar -x -C '${examples}'`)
    expect(await shell('npx vitest run --root examples')).toMatch(/Test Files +9 passed \(9\)/)
  })

  test('trimaran test finds a bug on the oldest Node', async () => {
    cpSync(join(root, 'test-cluster/features/test-command'), join(directory, 'spec'), {
      recursive: true,
    })
    const command = 'npx trimaran test sink.yaml --fault redelivery -- node service.ts sink buggy'
    expect(await shell(`${onOldest} cd spec && ${command} || echo "code $?"`)).toMatch(
      /Failed under redelivery.*code 4/s,
    )
  })

  test.each([
    ['ES modules and CommonJS', 'types.mts types.cts --module nodenext'],
    ['bundlers', 'types.mts --module esnext --moduleResolution bundler'],
  ])('its types compile for %s', async (_, args) => {
    const target = '--target es2024 --lib es2024,esnext.disposable --types node'
    expect(await shell(`npx tsc --noEmit --strict ${target} ${args}`)).toBe('')
  })
})
