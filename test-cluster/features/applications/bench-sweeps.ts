/** The commands that `bench.ts` measures, each in a project that has one build installed. */
import { cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildTimeoutMs, cacheDirectory, root } from '../../performance/bench/builds.ts'
import { isolatedEnvironment, run, runOk } from '../../support/run.ts'

export interface Sweep {
  readonly title: string
  /** The highest accepted ratio to the release's time, and the ratio that is the goal. */
  readonly required: number
  readonly goal?: number
  /** The sweep whose time on the release is the divisor. The default is this sweep. */
  readonly comparedWith?: string
  /** The figure is the median of this many runs. The default is 1. */
  readonly rounds?: number
  /** Resolves with the elapsed time in ms. It rejects if the command has the wrong result. */
  readonly measure: (project: string) => Promise<number>
}

const examples = join(root, 'examples')
const goExample = join(examples, 'any-language/go')
const sweepTimeoutMs = 1_200_000

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true })
  symlinkSync(realpathSync(target), path, 'junction')
}

/** Each build runs the test as its own README shows it, with the options that it supports. */
function readmeTestOf(checkout: string): string {
  const path = join(checkout, 'README.md')
  const source = /```ts\n([^`]*test\.underFaults[^`]*)```/.exec(readFileSync(path, 'utf8'))?.[1]
  if (source === undefined) throw new Error(`${path} has no example of test.underFaults`)
  return source
}

/** The package is copied, because a linked one would load the vitest of its own checkout. */
export function createProject(project: string, generated: string): void {
  const checkout = dirname(generated)
  const installed = join(project, 'node_modules/trimaran')
  const manifest = readFileSync(join(checkout, 'package.json'), 'utf8')
  cpSync(generated, join(installed, 'generated'), { recursive: true })
  writeFileSync(join(installed, 'package.json'), manifest)
  for (const name of Object.keys(JSON.parse(manifest).dependencies))
    link(join(checkout, 'node_modules', name), join(project, 'node_modules', name))
  for (const name of ['kafkajs', 'vitest'])
    link(join(examples, 'node_modules', name), join(project, 'node_modules', name))
  for (const name of ['billing.ts', 'service.ts'])
    cpSync(join(examples, 'bugs', name), join(project, 'src', name))
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }\n')
  mkdirSync(join(project, 'test'))
  writeFileSync(join(project, 'test/billing.test.ts'), readmeTestOf(checkout))
}

function replaceIn(text: string, part: string, replacement: string): string {
  if (!text.includes(part)) throw new Error(`expected "${part}" in:\n${text}`)
  return text.replace(part, replacement)
}

async function readmeTestMs(project: string, env: Record<string, string> = {}): Promise<number> {
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=verbose']
  const { stdout, elapsedMs } = await runOk(process.execPath, args, {
    cwd: project,
    env: isolatedEnvironment(env),
    timeoutMs: sweepTimeoutMs,
  })
  console.log(stdout)
  return elapsedMs
}

async function goExampleMs(
  project: string,
  { flags = [], edit = (spec: string) => spec, code = 0 }: GoExampleRun = {},
): Promise<number> {
  const program = join(cacheDirectory, 'bench-billing')
  const build = ['build', '-buildvcs=false', '-o', program]
  await runOk('go', build, { cwd: goExample, timeoutMs: buildTimeoutMs })
  const spec = edit(readFileSync(join(goExample, 'billing.yaml'), 'utf8'))
  writeFileSync(join(project, 'billing.yaml'), spec)
  const main = 'node_modules/trimaran/generated/main.js'
  const args = [main, 'test', 'billing.yaml', ...flags, '--', program]
  const options = { cwd: project, timeoutMs: sweepTimeoutMs }
  const outcome = await run(process.execPath, args, options)
  console.log(outcome.stdout + outcome.stderr)
  if (outcome.code !== code)
    throw new Error(`trimaran test ended with the exit code ${outcome.code} instead of ${code}`)
  return outcome.elapsedMs
}

interface GoExampleRun {
  readonly flags?: readonly string[]
  readonly edit?: (spec: string) => string
  /** The expected exit code. */
  readonly code?: number
}

/** The service's own topic still exists, so that it joins its group and starts to consume. */
const misspellInput = (spec: string): string =>
  `${replaceIn(spec, 'topic: orders', 'topic: ordres')}topics: [orders]\n`

export const sweeps: Readonly<Record<string, Sweep>> = {
  readme: {
    title: "The README's test",
    required: 0.5,
    goal: 0.25,
    rounds: 3,
    measure: project => readmeTestMs(project),
  },
  go: {
    title: 'The Go example',
    required: 0.6,
    goal: 0.3,
    measure: project => goExampleMs(project),
  },
  'readme-quick': {
    title: "The README's test, `quick` profile",
    required: 0.2,
    goal: 0.1,
    comparedWith: 'readme',
    rounds: 3,
    measure: project => readmeTestMs(project, { TRIMARAN_TEST_PROFILE: 'quick' }),
  },
  'go-quick': {
    title: 'The Go example, `quick` profile',
    required: 0.2,
    goal: 0.1,
    comparedWith: 'go',
    measure: project => goExampleMs(project, { flags: ['--profile', 'quick'] }),
  },
  'wrong-topic': {
    title: 'The Go example with a misspelled input topic',
    required: 0.15,
    measure: project => goExampleMs(project, { edit: misspellInput, code: 1 }),
  },
}
