import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasJava } from '../../support/java.ts'
import { cliMain, installed, isolatedEnvironment, Running, runOk } from '../../support/run.ts'

const timeout = 300_000
const hint = 'its test server example does not run'

/** Copies an example, and returns a function that runs commands in it with `trimaran` installed. */
function copyExample(language: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'trimaran-example-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  cpSync(join(import.meta.dirname, '../../../examples/test-server', language), cwd, {
    recursive: true,
  })
  const script = `#!/bin/sh\nexec '${process.execPath}' '${cliMain}' "$@"\n`
  writeFileSync(join(cwd, 'trimaran'), script, { mode: 0o755 })
  const env = isolatedEnvironment({ PATH: `${cwd}${delimiter}${process.env['PATH']}` })
  return async (command: string, ...args: string[]) =>
    (await runOk(command, args, { cwd, env, timeoutMs: timeout })).stdout
}

test.skipIf(!installed('python3', ['-m', 'venv', '--help'], hint))(
  'the pytest example passes',
  { timeout },
  async () => {
    const run = copyExample('python')
    await run('python3', '-m', 'venv', '.venv')
    await run('.venv/bin/pip', 'install', '--quiet', '--no-compile', '-r', 'requirements.txt')
    expect(await run('.venv/bin/pytest')).toContain('3 passed')
  },
)

test.skipIf(!hasJava())('the JUnit example passes', { timeout }, async () => {
  expect(await copyExample('java')('mvn', '--batch-mode', 'test')).toContain('Tests run: 3,')
})

test.skipIf(!installed('go', ['version'], hint))('the Go example passes', { timeout }, async () => {
  expect(await copyExample('go')('go', 'test', '-v', '-vet=off')).toContain('--- PASS: TestOrders')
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
