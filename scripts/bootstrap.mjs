// Runs on Node 18 or later. Installs the workspace if needed, then runs a command on the pinned
// Node.
import { spawnSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import nodeVersion from './package/static/node-version.cjs'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const modules = join(root, 'node_modules')
const stamp = join(modules, '.trimaran-installed')
const pinnedNode = join(modules, 'node/bin', process.platform === 'win32' ? 'node.exe' : 'node')

const vitest = ['node_modules/vitest/vitest.mjs', 'run']
const commands = {
  start: ['packages/cli/bin/trimaran.mjs', 'cluster', 'up'],
  test: ['scripts/tiers/main.ts', 'test'],
  'test:ci': ['scripts/tiers/main.ts', 'ci'],
  'test:extended': ['scripts/tiers/main.ts', 'extended'],
  coverage: [...vitest, '--coverage', '--exclude', 'test-cluster/**'],
  check: ['scripts/tiers/main.ts', 'check'],
  fmt: ['node_modules/oxfmt/bin/oxfmt'],
  sim: ['test-cluster/simulation/sim/main.ts'],
  chaos: [
    ...vitest,
    '--no-file-parallelism',
    '--exclude',
    '**/operator-at-length.extended.test.ts',
    'test-cluster/faults/chaos',
  ],
  compat: [...vitest, '--no-file-parallelism', 'test-cluster/compatibility/compat'],
  walkthrough: [...vitest, 'test-cluster/compatibility/walkthrough'],
  soak: ['test-cluster/faults/steady-state/main.ts', '--soak'],
  bench: ['test-cluster/performance/bench/main.ts'],
  'bench:micro': ['scripts/micro-bench/main.ts'],
  'apache-kafka': ['scripts/apache-kafka/main.ts'],
  audit: ['scripts/audit.ts'],
  docs: ['scripts/docs/main.ts'],
  package: ['scripts/package/main.ts', '--docs'],
  release: ['scripts/release/main.ts'],
  prepare: ['scripts/package/main.ts'],
}

function wantedInstall() {
  const hash = createHash('sha256')
  for (const file of ['pnpm-lock.yaml', 'pnpm-workspace.yaml', 'package.json'])
    hash.update(readFileSync(join(root, file)))
  return hash.digest('hex')
}

/** Only npm writes this file. npm installs just the root manifest, in a layout pnpm cannot use. */
const isInstalledByNpm = () => existsSync(join(modules, '.package-lock.json'))

/** Installs the workspace with pnpm, which then runs `prepare`. */
function install() {
  const wanted = wantedInstall()
  if (isInstalledByNpm()) rmSync(modules, { recursive: true, maxRetries: 5 })
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted && existsSync(pinnedNode)) return
  // An interrupted installation matches no lockfile, so it must not keep the previous stamp.
  rmSync(stamp, { force: true })
  const { config } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  process.stderr.write('Installing the development tools and building (about a minute)…\n')
  // On Windows npm is a batch file, which only a shell can start.
  const pnpm = `npm exec --yes --package=pnpm@${config.pnpm} -- pnpm`
  const result = spawnSync(`${pnpm} install --frozen-lockfile --reporter=append-only`, {
    cwd: root,
    shell: true,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  if (result.status !== 0 || !existsSync(pinnedNode)) {
    process.stderr.write(`${result.stdout ?? ''}${result.stderr ?? ''}`)
    process.stderr.write(
      'Installation failed; see the output above. Check that the npm registry is reachable.\n',
    )
    process.exit(1)
  }
  writeFileSync(stamp, wanted)
}

function run(node, args) {
  // Windows calls the variable Path, and only process.env ignores case; a copy would have both.
  process.env.PATH = `${join(modules, '.bin')}${delimiter}${process.env.PATH ?? ''}`
  const child = spawn(node, args, { cwd: root, stdio: 'inherit' })
  // A terminal sends SIGINT to the child too. A Windows console does so with every signal, and
  // forwarding one there would kill the child before it has stopped its nodes.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) {
    process.on(signal, () => {
      if (signal !== 'SIGINT' && process.platform !== 'win32') child.kill(signal)
    })
  }
  child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 1)))
}

const [name = '', ...rest] = process.argv.slice(2)
if (!Object.hasOwn(commands, name)) {
  process.stderr.write(`usage: node scripts/bootstrap.mjs ${Object.keys(commands).join(' | ')}\n`)
  process.exit(2)
}
if (name === 'prepare' && nodeVersion.isSupported && existsSync(join(modules, 'rolldown'))) {
  // A user's installation needs neither the pinned Node nor the test tools.
  run(process.execPath, commands.prepare)
} else {
  install()
  run(pinnedNode, [...commands[name], ...rest])
}
