/** The jobs, shards and profiles of `trimaran test`. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { allocatePorts } from '@trimaran/test-support/ports'

const cwd = import.meta.dirname
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-jobs-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** Adds `keys` to the router's spec. */
async function run(keys: { env?: object } & object, flags: string[], version = 'correct') {
  const directory = mkdtempSync(join(scratch, 'run'))
  const [spec, pids] = [join(directory, 'spec.yaml'), join(directory, 'pids')]
  const lines = Object.entries({ ...keys, env: { ...keys.env, PIDS: pids } }).map(
    ([key, value]) => `${key}: ${JSON.stringify(value)}\n`,
  )
  writeFileSync(spec, readFileSync(join(cwd, 'router.yaml'), 'utf8') + lines.join(''))
  const args = ['test', spec, ...flags, '--', 'node', 'jobs-service.ts', 'router', version]
  const outcome = await startTrimaran(args, { cwd }).ended
  const started = readFileSync(pids, { encoding: 'utf8', flag: 'a+' }).split('\n').filter(Boolean)
  return { ...outcome, pids: started.map(Number) }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    if (error.code === 'ESRCH') return false
    throw error
  }
}

describe.concurrent('trimaran test', { timeout: 180_000 }, () => {
  test('--bail stops a running job and its process', async ({ expect }) => {
    // The outage would outlast this test.
    const keys = { faults: ['cluster-outage', 'fatal-produce-error'], outageMs: 600_000 }
    const { code, stdout, stderr, pids } = await run(keys, ['--bail'], 'buggy')
    expect(stderr).toContain('fatal-produce-error failed beside other faults')
    expect(stdout).toContain('1 passed, 1 failed, 1 not run')
    expect(code).toBe(4)
    await expect.poll(() => pids.filter(isRunning)).toEqual([])
  })

  test('an application with a fixed port passes with the default jobs', async () => {
    const env = { FIXED_PORT: String(await allocatePorts()) }
    const { code, stderr } = await run({ env, faults: ['aborted-input', 'unreplicated-write'] }, [])
    expect(stderr).toContain("one at a time, because the test's runs seem to share state")
    expect(code).toBe(0)
  })

  test('a shard of the quick profile names the faults that the profile leaves out', async () => {
    const { code, stdout } = await run({}, ['--profile', 'quick', '--shard', '9/9'])
    expect(stdout).toMatch(/under 1 fault\n.*quick profile leaves out these faults: .*backlog/s)
    expect(code).toBe(0)
  })

  test.for([
    [['--shard', '3/2'], 'N/M with N from 1 to M'],
    [['--shard', '2/2', '--fault', 'eviction'], 'the shard 2/2 is empty'],
    [['--profile', 'quick', '--all-faults'], 'cannot be combined'],
  ] as const)('%j is a usage error', async ([flags, text]) => {
    expect(await run({}, [...flags])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(text),
    })
  })
})
