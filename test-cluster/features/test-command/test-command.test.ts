/** Runs `trimaran test` as a user does, on real processes. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'

const cwd = import.meta.dirname
const scratch = mkdtempSync(join(tmpdir(), "trimaran's spec "))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const start = (...args: string[]) => startTrimaran(['test', ...args], { cwd })
const run = (...args: string[]) => start(...args).ended
const service = (kind: string, version: string) => ['--', 'node', 'service.ts', kind, version]

/** Saves a changed spec with a byte order mark and CRLF, as Windows PowerShell would. */
function variant(kind: string, edit: (text: string) => string): string {
  const file = join(mkdtempSync(join(scratch, 'spec')), 'spec.yaml')
  const text = edit(readFileSync(join(cwd, `${kind}.yaml`), 'utf8'))
  writeFileSync(file, `\ufeff${text.replaceAll('\n', '\r\n')}`)
  return file
}

describe.concurrent('trimaran test', { timeout: 180_000 }, () => {
  test.for([
    ['router', 'fatal-produce-error', /violated in topic orders-dlq.*Missing/s],
    ['sink', 'redelivery', /Repeated.*order_id: 1/s],
    ['api', 'fatal-produce-error', /violated in topic orders.*Missing/s],
  ] as const)('only the buggy %s fails under %s', async ([kind, fault, stdout]) => {
    const runVersion = (version: string) =>
      run(`${kind}.yaml`, '--fault', fault, ...service(kind, version))
    const buggy = await runVersion('buggy')
    expect(buggy.stdout).toMatch(stdout)
    expect(buggy.code).toBe(4)
    const correct = await runVersion('correct')
    expect(correct).toMatchObject({ code: 0, stdout: expect.stringContaining('Passed.') })
  })

  test('a call that is retried after a stored write is not a duplicate', async () => {
    const spec = variant('api', text => text.replace('at-least-once', 'exactly-once'))
    const args = ['--fault', 'lost-produce-response', ...service('api', 'correct')]
    const retried = await run(spec, ...args)
    expect(retried).toMatchObject({ code: 0, stdout: expect.stringContaining('Passed.') })
    const strict = variant('api', text =>
      text.replace('at-least-once', 'exactly-once').replace('count', 'idempotent: true, count'),
    )
    expect((await run(strict, ...args)).stdout).toContain('Repeated')
  })

  test('--bail stops, the report has every fault, and the rerun command works', async () => {
    const more = 'name: "a<b&\\e"\nfaults: [redelivery, crash-before-commit]\n'
    const junit = join(scratch, 'reports/bail.xml')
    const spec = variant('sink', text => text + more)
    const { stdout } = await run(spec, '--bail', '--junit', junit, ...service('sink', 'buggy'))
    expect(stdout).toContain('1 passed, 1 failed, 1 not run')
    expect(readFileSync(junit, 'utf8')).toMatch(
      /<testsuite name="a&#60;b&#38;\\x1b" tests="3" failures="1" errors="0" .* skipped="1">/,
    )
    const [, line] = /Rerun this test: (.*)/.exec(stdout)
    await expect(promisify(execFile)('sh', ['-c', line], { cwd })).rejects.toMatchObject({
      code: 4,
      stdout: expect.stringContaining('1 passed, 1 failed ('),
    })
  })

  test.for([
    ['a wrong key', 2, 'tpoics: []', ['node'], /spec.yaml:9:1: unknown key/],
    ['a missing command', 3, '', ['no-such-program'], /no-such-program.*not on the PATH/],
    ['a crash loop', 3, '', ['node', '-e', 'throw 6 * 7'], /crash loop.*42/s],
    ['no connection', 3, 'startTimeoutMs: 500', ['sleep', '600'], /never connected/],
    ['a failing reset', 3, 'reset: exit 9', ['node'], /code 9/],
  ] as const)('%s exits with %i, and is not a violation', async ([, code, more, command, text]) => {
    const outcome = await run(
      variant('router', spec => spec + more),
      '--',
      ...command,
    )
    expect(outcome.stdout + outcome.stderr).toMatch(text)
    expect(outcome.stdout).not.toContain('violated')
    expect(outcome.code).toBe(code)
  })

  test('a violation without faults exits with 1, and runs no fault', async () => {
    const spec = variant('api', text => text.replace('guarantee', 'records: { key: a }, guarantee'))
    const { code, stdout } = await run(spec, ...service('api', 'correct'))
    expect(stdout).toMatch(/Unexpected.*\n1 failed, \d+ not run/s)
    expect(code).toBe(1)
  })

  test('an effects command that never works is not a violation', async () => {
    const spec = variant(
      'sink',
      text => `${text.replace('FROM charges', 'FROM typo')}timeoutMs: 15000`,
    )
    const { code, stdout } = await run(spec, ...service('sink', 'correct'))
    expect(stdout).toMatch(/No effects could be listed.*no such table: typo/s)
    expect(code).toBe(3)
  })

  test('effects that an earlier scenario has left are a setup error', async () => {
    const spec = variant('sink', text =>
      text.replace('$TEST_DIR', scratch).replace('TABLE', 'TABLE IF NOT EXISTS'),
    )
    const { code, stdout } = await run(spec, ...service('sink', 'correct'))
    expect(stdout).toMatch(/before the application starts.*1 failed/s)
    expect(code).toBe(3)
  })

  test('--jobs runs a second fault during an outage', async () => {
    const spec = variant(
      'sink',
      text => `${text}faults: [redelivery, cluster-outage]\noutageMs: 600000`,
    )
    const running = start(spec, '--jobs', '2', ...service('sink', 'correct'))
    await vi
      .waitFor(() => expect(running.output()).toMatch(/passed +redelivery/), 120_000)
      .finally(() => running.child.kill())
    expect((await running.ended).stdout).toContain('2 passed, 1 not run')
  })

  test('a run in which no fault applies does not pass', async () => {
    const { code, stdout } = await run(
      'api.yaml',
      '--fault',
      'eviction',
      ...service('api', 'correct'),
    )
    expect(stdout).toContain('no selected fault applies')
    expect(code).toBe(5)
  })

  test('an untested fault fails, and its except line accepts the gap', async () => {
    const edit = (text: string) =>
      `${text.replace(/count: \d+/, 'records: [{ value: { id: 1 } }]')}faults: [backlog, retriable-produce-error]\n`
    const junit = join(scratch, 'untested.xml')
    const args = service('api', 'correct')
    const { code, stdout } = await run(variant('api', edit), '--junit', junit, ...args)
    expect(stdout).toMatch(/with a count.*Untested: backlog\./s)
    expect(code).toBe(5)
    expect(readFileSync(junit, 'utf8')).toContain('failures="0" errors="1"')
    const line = stdout.trim().split('\n').at(-1).trim()
    expect(line).toBe('except: [backlog]')
    const accepted = variant('api', text => edit(text) + line)
    expect((await run(accepted, ...args)).code).toBe(0)
  })

  test.for([
    ['flag', '', ['--strict']],
    ['key', 'strict: true', []],
  ] as const)('the %s strict is rejected as the only behavior', async ([, more, flags]) => {
    const spec = variant('api', text => text + more)
    expect(await run(spec, ...flags, '--', 'node')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('strict is now the only behavior'),
    })
  })

  test("a failure's advice excludes only its scenario", async () => {
    const args = ['--fault', 'redelivery', ...service('sink', 'buggy')]
    const [line] = /exceptScenarios: .*early.*/.exec((await run('sink.yaml', ...args)).stdout)
    const { stdout } = await run(
      variant('sink', text => text + line),
      ...args,
    )
    expect(stdout).toMatch(/redelivery \(1 scenario.*Scenario: redelivery.*mid-stream/s)
  })

  test('--junit reports an invalid spec', async () => {
    const junit = join(scratch, 'invalid.xml')
    const spec = variant('api', text => `${text}exceptScenarios: [redelivery]`)
    expect((await run(spec, '--junit', junit, '--', 'node')).code).toBe(2)
    expect(readFileSync(junit, 'utf8')).toMatch(/<error message=.*not the name of a scenario/)
  })

  test('--junit does not overwrite a spec', async () => {
    const spec = variant('api', text => text)
    expect((await run('api.yaml', '--junit', spec, '--', 'node')).code).toBe(2)
    expect(readFileSync(spec, 'utf8')).toContain('guarantee')
  })

  test('Ctrl-C leaves a report, but no process or directory', async ({ expect }) => {
    const [state, junit] = [join(scratch, 'state'), join(scratch, 'interrupted.xml')]
    const script = 'trap "" TERM INT; echo "$$ $1" > "$0"; exec sleep 600'
    const running = start(
      'router.yaml',
      '--junit',
      junit,
      '--',
      'sh',
      '-c',
      script,
      state,
      '$TEST_DIR',
    )
    await expect.poll(() => readFileSync(state, 'utf8'), { timeout: 60_000 }).toContain('\n')
    const [, pid, directory] = /(\d+) (.*)/.exec(readFileSync(state, 'utf8'))
    expect(existsSync(directory)).toBe(true)
    running.child.kill('SIGINT')
    expect(await running.ended).toMatchObject({ code: 130, stderr: '' })
    await expect.poll(() => existsSync(`/proc/${pid}`), { timeout: 10_000 }).toBe(false)
    expect(existsSync(directory)).toBe(false)
    expect(readFileSync(junit, 'utf8')).toContain('The run was interrupted.')
  })
})
