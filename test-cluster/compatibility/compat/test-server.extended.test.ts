import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { beforeAll, beforeEach, describe, expect, onTestFailed, onTestFinished, test } from 'vitest'
import { cliMain, isolatedEnvironment, run, Running, runOk } from '../../support/run.ts'
import { type Language, languages } from './test-server/languages.ts'

const timeout = 300_000
const root = join(import.meta.dirname, '../../..')
const scratch = scratchDirectory()
const repository = join(scratch, 'trimaran.git')
const serverLog = join(scratch, 'servers.log')
const bin = join(scratch, 'bin')
const pathWithoutCommand = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter(directory => !existsSync(join(directory, 'trimaran')))
  .join(delimiter)

/** Like npm's launcher on Windows, this stays between the test and the server. */
function installCommand(directory: string): void {
  const script = `#!/bin/sh
echo started >>'${serverLog}'
'${process.execPath}' '${cliMain}' "$@"
code=$?
echo exited >>'${serverLog}'
exit $code
`
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, 'trimaran'), script, { mode: 0o755 })
}

const serverEvents = (): string[] => readFileSync(serverLog, 'utf8').match(/\w+/g) ?? []
const serverRuns = (length: number) => Array.from({ length }, () => ['started', 'exited']).flat()

beforeAll(async () => {
  installCommand(bin)
  cpSync(join(root, 'fixtures'), join(repository, 'fixtures'), { recursive: true })
  const git = (line: string) => runOk('git', line.split(' '), { cwd: repository })
  await git('init --initial-branch=main')
  await git('add .')
  await git('-c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m test')
})

beforeEach(() => writeFileSync(serverLog, ''))

/** A copy of the language's example outside the checkout, with the tests of `test-server/`. */
function projectOf(language: Language) {
  const cwd = join(scratch, language.name, 'project')
  const optionsWith = (variables = {}) => ({
    cwd,
    env: isolatedEnvironment({
      PATH: `${bin}${delimiter}${pathWithoutCommand}`,
      ...language.environment?.(repository),
      ...variables,
    }),
    timeoutMs: timeout,
  })
  async function results([command, ...args]: readonly string[], variables = {}) {
    const { code, stdout, stderr } = await run(command, args, optionsWith(variables))
    const output = stdout + stderr
    onTestFailed(() => void process.stdout.write(output))
    const failed = Array.from(output.matchAll(language.failure), ([, name]) => name.toLowerCase())
    return { code, passed: language.countPassed(output), failed: failed.toSorted(), output }
  }
  return {
    async install() {
      cpSync(join(root, 'examples/test-server', language.name), cwd, { recursive: true })
      cpSync(join(import.meta.dirname, 'test-server', language.name), cwd, { recursive: true })
      for (const [command, ...args] of language.install(repository))
        await runOk(command, args, optionsWith())
    },
    runExample: () => results(language.runExample),
    runTests: (names: string[], variables = {}) => results(language.runTests(names), variables),
  }
}

async function startServer() {
  const server = new Running(process.execPath, [cliMain, 'test-server'])
  onTestFinished(() => server.kill())
  await expect.poll(() => server.stdout, { timeout: 30_000 }).toContain('\n')
  const { controlUrl, token } = JSON.parse(server.stdout)
  return { TRIMARAN_TEST_URL: controlUrl, TRIMARAN_TEST_TOKEN: token }
}

for (const language of languages)
  describe.skipIf(!language.isInstalled)(`the ${language.name} fixture`, { timeout }, () => {
    const { install, runExample, runTests } = projectOf(language)
    beforeAll(install, timeout)

    test('passes its example, and stops the server of each test', async () => {
      const results = await runExample()
      expect(results).toMatchObject({ code: 0, passed: 3 })
      expect(serverEvents()).toEqual(serverRuns(3))
    })

    test('passes on data and options, and accepts an optional fault or a skipped test', async () => {
      const results = await runTests(['Records', 'Options', 'Optional', 'Skipped'])
      expect(results).toMatchObject({ code: 0, passed: 3 })
    })

    test("fails a test with the server's message", async () => {
      const results = await runTests(['Misspelled', 'Unfired', 'Unstarted'])
      const failed = ['misspelled', 'unfired', 'unstarted']
      expect(results).toMatchObject({ code: 1, passed: 0, failed })
      expect(results.output).toMatch(/createTopic: .*partitons/)
      expect(results.output).toMatch(/ordres.*never fired|never fired.*ordres/)
      expect(results.output).toMatch(/unknown option '--nodez'/i)
      // The fault of a test that has already failed would only distract from the cause.
      expect(results.output).not.toMatch(/payments.*never fired|never fired.*payments/)
      expect(serverEvents()).toEqual(serverRuns(3))
    })

    test('stops the server if the test process is killed', async () => {
      expect((await runTests(['Killed'])).code).not.toBe(0)
      await expect.poll(serverEvents, { timeout: 10_000 }).toEqual(serverRuns(1))
    })

    test('resets a running server for each test, and rejects options for it', async () => {
      const variables = await startServer()
      expect(await runTests(['Records'], variables)).toMatchObject({ code: 0, passed: 1 })
      const results = await runTests(['Empty', 'Options'], variables)
      expect(results).toMatchObject({ passed: 1, failed: ['options'] })
      expect(results.output).toContain('Unset TRIMARAN_TEST_URL')
      expect(serverEvents()).toEqual([])
    })

    test('says how to install the command, and then finds it in a parent directory', async () => {
      const missing = await runTests(['Empty'], { PATH: pathWithoutCommand })
      expect(missing).toMatchObject({ code: 1, failed: ['empty'] })
      expect(missing.output).toContain('run `npm install -D')
      installCommand(join(scratch, language.name, 'node_modules/.bin'))
      const found = await runTests(['Empty'], { PATH: pathWithoutCommand })
      expect(found).toMatchObject({ code: 0, passed: 1 })
    })
  })

test('the server exits when its parent is killed', async () => {
  const args = [cliMain, 'test-server', '--nodes', '1', '--exit-with-parent']
  const spawn = `child_process.spawn(process.execPath, ${JSON.stringify(args)}, { stdio: ['ignore', 1, 2] })`
  const parent = new Running(process.execPath, ['--eval', spawn])
  onTestFinished(() => parent.kill())
  await expect.poll(() => parent.stdout, { timeout: 30_000 }).toContain('\n')
  const { controlUrl } = JSON.parse(parent.stdout)
  const isLive = () =>
    fetch(`${controlUrl}/livez`).then(
      ({ ok }) => ok,
      () => false,
    )
  expect(await isLive()).toBe(true)
  await parent.kill()
  await expect.poll(isLive, { timeout: 10_000 }).toBe(false)
})
