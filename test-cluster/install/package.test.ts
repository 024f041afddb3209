/** Installs the package into empty folders and uses it there, as a new user would. */
import { execFile, execFileSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { measured, seconds } from '../support/run.ts'

const root = join(import.meta.dirname, '../..')
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-install-'))
const installMs = 240_000
const { config } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly config: { readonly pnpm: string }
}
const run = promisify(execFile)
let tarball = ''

beforeAll(() => {
  const script = join(root, 'scripts/package/main.ts')
  tarball = execFileSync(process.execPath, [script, '--pack'], { encoding: 'utf8' }).trim()
}, 60_000)
// A busy disk takes more than a minute to delete the installed files.
afterAll(() => rmSync(scratch, { recursive: true, force: true }), installMs)

const managers = {
  npm: ['npm', 'install', '--no-audit', '--no-fund', '--save-dev'],
  pnpm: ['npm', 'exec', '--yes', `--package=pnpm@${config.pnpm}`, '--', 'pnpm', 'add', '-D'],
} as const

interface Way {
  readonly manager: keyof typeof managers
  readonly from: 'tarball' | 'git URL'
  readonly port: number
}

const ways: readonly Way[] = [
  { manager: 'npm', from: 'tarball', port: 28_300 },
  { manager: 'pnpm', from: 'tarball', port: 28_310 },
  { manager: 'npm', from: 'git URL', port: 28_320 },
  { manager: 'pnpm', from: 'git URL', port: 28_330 },
]

describe.each(ways)('$manager, from a $from', ({ manager, from, port }) => {
  const directory = join(scratch, `${manager}-${from.replace(' ', '-')}`)
  const call = async (command: string, ...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await run(command, args, {
      cwd: directory,
      encoding: 'utf8',
      env: { ...process.env, CI: 'true', NODE_OPTIONS: '', NO_COLOR: '1' },
      maxBuffer: 64 << 20,
    })
    return stdout + stderr
  }
  const trimaran = (...args: readonly string[]): Promise<string> => call('npx', 'trimaran', ...args)

  test('it installs by itself, and is small', { timeout: installMs }, async () => {
    mkdirSync(directory)
    writeFileSync(join(directory, 'package.json'), '{ "private": true, "type": "module" }\n')
    const [command, ...args] = managers[manager]
    const startedMs = performance.now()
    await call(command, ...args, from === 'tarball' ? tarball : `git+file://${root}`)
    const tookMs = performance.now() - startedMs
    const sizeMb = sizeOf(join(directory, 'node_modules')) / 1e6
    measured(
      `installed by ${manager} from a ${from} in ${seconds(tookMs)}, ${sizeMb.toFixed(0)} MB`,
    )
    expect(sizeMb).toBeLessThan(40)
  })

  test(
    'the command line starts a cluster that survives a leader',
    { timeout: 120_000 },
    async () => {
      const servers = [0, 1, 2].map(each => `127.0.0.1:${port + each}`).join(',')
      const startedMs = performance.now()
      await trimaran('cluster', 'up', '--detach', '--port', String(port))
      measured(`npx trimaran cluster up: ${seconds(performance.now() - startedMs)}`)
      try {
        await trimaran('topics', 'create', 'orders', '--partitions', '6', '-b', servers)
        await call('sh', '-c', `seq 1 1000 | npx trimaran produce orders -b ${servers}`)
        await trimaran('cluster', 'kill', '1')
        const read = await call(
          'sh',
          '-c',
          `npx trimaran consume orders --from-beginning --exit-at-end -b ${servers}`,
        )
        expect(new Set(read.trim().split('\n').map(Number)).size).toBe(1000)
        expect(await trimaran('chaos', 'run', '--help')).toContain('leader-kill')
      } finally {
        await trimaran('cluster', 'down')
      }
    },
  )

  test('tests of vitest, Jest and Node kill a leader', { timeout: installMs }, async () => {
    const [command, ...args] = managers[manager]
    const tools = ['vitest', 'jest', 'kafkajs', 'typescript', '@types/node']
    // The build scripts of their dependencies are not needed here, and pnpm would end with an error because of them.
    await call(command, ...args, ...tools, ...(manager === 'pnpm' ? ['--ignore-scripts'] : []))
    cpSync(join(import.meta.dirname, 'project'), directory, { recursive: true })
    expect(await call('npx', 'vitest', 'run')).toContain('1 passed')
    expect(await call('npx', 'jest')).toContain('1 passed')
    expect(await call('node', '--test', 'kill-leader.node.mjs')).toMatch(/pass 1\b/)
  })

  test.each([
    ['ES modules and CommonJS', ['types.mts', 'types.cts'], ['--module', 'nodenext']],
    ['bundlers', ['types.mts'], ['--module', 'esnext', '--moduleResolution', 'bundler']],
  ])('its types hold for %s', { timeout: 60_000 }, async (_, files, modules) => {
    const target = ['--target', 'es2024', '--lib', 'es2024,esnext.disposable', '--types', 'node']
    const said = await call('npx', 'tsc', '--noEmit', '--strict', ...target, ...modules, ...files)
    expect(said).toBe('')
  })
})

/** Returns the bytes of all files below a directory, without those behind links. */
const sizeOf = (directory: string): number =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .reduce((bytes, entry) => bytes + statSync(join(entry.parentPath, entry.name)).size, 0)
