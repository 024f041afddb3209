/**
 * Installs the package into empty folders and uses it there, as a new user would. A git URL gives
 * the last commit.
 */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, seconds } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { shellIn, timeout } from './user-shell.ts'

const root = join(import.meta.dirname, '../../..')
const url = `git+file://${root}`
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-install-'))
const clone = join(scratch, 'clone')
const { config, engines, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const tarball = join(clone, `trimaran-${version}.tgz`)

/**
 * A folder with programs that were written against earlier releases, and with a check of what those
 * stored.
 */
const released = process.env['TRIMARAN_RELEASED'] ?? ''

/**
 * The oldest supported Node, such as `22.15.0`, and a shell line that puts it first in the PATH.
 */
const oldest = `${engines.node.slice('>='.length)}.0`
const onOldest = `export PATH='${join(scratch, 'oldest/node_modules/node/bin')}':"$PATH" &&`

/** Resolves with how many of 1,000 records are there after their leader has died. */
async function recordsAfterKill(shell: (line: string) => Promise<string>, port: number) {
  await shell(`npx trimaran cluster up --detach --port ${port}`)
  try {
    await shell('npx trimaran topics create orders --partitions 6 --replication-factor 3')
    await shell('seq 1 1000 | npx trimaran produce orders')
    await shell('npx trimaran cluster kill --leader-of orders')
    const read = await shell(
      'npx trimaran consume orders --from-beginning --exit-at-end 2>/dev/null',
    )
    return new Set(read.trim().split('\n').map(Number)).size
  } finally {
    await shell('npx trimaran cluster down --wipe')
  }
}

beforeAll(async () => {
  await shellIn(scratch)(`git clone --quiet '${root}' clone`)
  await Promise.all([
    shellIn(clone)('npm install && npm pack'),
    shellIn(scratch)(
      `mkdir oldest && cd oldest && echo {} > package.json && npm install node@${oldest}`,
    ),
  ])
}, timeout)
// A busy disk takes more than a minute to delete the installed files.
afterAll(() => rmSync(scratch, { recursive: true, force: true }), timeout)

test(
  'after a plain npm install, the command line works in a clone, and git sees no change',
  { timeout },
  async () => {
    expect(await recordsAfterKill(shellIn(clone), await allocatePorts())).toBe(1000)
    expect(await shellIn(clone)('git status --porcelain')).toBe('')
  },
)

test('the README names the oldest supported Node', () => {
  expect(readFileSync(join(root, 'README.md'), 'utf8')).toContain(
    `Node ${engines.node.slice('>='.length)} or newer`,
  )
})

test('npm builds a clone again only after a change', { timeout }, async () => {
  const builtAtMs = () => statSync(join(clone, 'generated/main.js')).mtimeMs
  const first = builtAtMs()
  await shellIn(clone)('npm run prepare')
  expect(builtAtMs()).toBe(first)
  await shellIn(clone)('touch packages/common/src/tool.ts && npm run prepare')
  expect(builtAtMs()).toBeGreaterThan(first)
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

  test('it installs without help, and is small', async () => {
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'package.json'), '{ "private": true, "type": "module" }\n')
    const startedMs = performance.now()
    await shell(`${add} ${source}`)
    const sizeMb = Number.parseInt(await shell('du -sk node_modules'), 10) / 1000
    measured(`${way}: ${seconds(performance.now() - startedMs)}, ${sizeMb.toFixed(0)} MB`)
    expect(sizeMb).toBeLessThan(25)
    expect(await shell('node_modules/.bin/trimaran --version')).toContain(`${version}+`)
  })

  test('the command line starts a cluster that survives a leader', async () => {
    expect(await recordsAfterKill(shell, await allocatePorts())).toBe(1000)
  })

  test.runIf(process.platform === 'linux')(
    'zero-copy fetch works, and its binding is optional',
    async () => {
      const script = join(import.meta.dirname, 'project/zero-copy.sh')
      const run = async () =>
        shell(`${source === url ? onOldest : ''} sh '${script}' ${await allocatePorts()}`)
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

  // CI gets here once, with the oldest Node. The extended tests use the pinned one for other
  // methods.
  const onNode = source === url ? onOldest : ''

  // These fixtures are optional. upgrade/releases.scaled.test.ts builds the same releases from git.
  const fixtureChecks = [
    ['a script against the commands of a release', `${onNode} '${released}/program.sh'`],
    [
      'a program against its exports',
      `${onNode} cp '${released}/program.mjs' . && node program.mjs`,
    ],
    ['the API surface of releases', `'${released}/surface'`],
    ['what releases have stored', `'${released}/check'`],
  ]
  test.each(released === '' ? [] : fixtureChecks)('%s still works', async (_, line) => {
    expect(await shell(line)).toMatch(/^ok |is kept$|opened whole$/m)
  })

  test('tests of vitest, Jest and Node kill a leader', async () => {
    // pnpm fails on Jest's unapproved build scripts, which are not needed here. --ignore-scripts
    // would also skip our build, because adding the vitest peer dependency reinstalls the package.
    const flags = add === pnpm ? '--config.strict-dep-builds=false' : ''
    await shell(`${add} vitest jest kafkajs typescript @types/node ${flags}`)
    cpSync(join(import.meta.dirname, 'project'), directory, { recursive: true })
    expect(await shell('npx vitest run')).toContain('1 passed')
    expect(await shell('npx jest kill-leader')).toContain('1 passed')
    expect(await shell('npx jest under-faults || true')).toMatch(
      /eviction never fired.*1 failed, 2 passed/s,
    )
    expect(await shell('npx jest fixtures --testTimeout 40000 || true')).toMatch(
      /● times out.*The test ended while waiting for until.members.*1 failed, 5 passed/s,
    )
    expect(await shell('node --test kill-leader.node.mjs')).toMatch(/pass 1\b/)
  })

  test.each([
    ['ES modules and CommonJS', 'types.mts types.cts released-types.mts --module nodenext'],
    ['bundlers', 'types.mts --module esnext --moduleResolution bundler'],
  ])('its types compile for %s', async (_, args) => {
    const target = '--target es2024 --lib es2024,esnext.disposable --types node'
    expect(await shell(`npx tsc --noEmit --strict ${target} ${args}`)).toBe('')
  })
})
