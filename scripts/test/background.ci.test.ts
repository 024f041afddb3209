import { execFileSync, spawn } from 'node:child_process'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { needsOwnSession } from '../tiers/background.ts'
import { root } from '../tiers/projects.ts'
import { runStage, startInBackground } from '../tiers/run-stage.ts'
import { emptyTally } from '../tiers/tally.ts'

/** The command gets hardly any CPU time while other tests are running. */
const slow = { timeout: 600_000 }

test(
  'a background command has a low priority, and reports only when it is awaited',
  slow,
  async () => {
    const output = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
    onTestFinished(() => output.mockRestore())
    const code =
      'setInterval(() => os.getPriority() === 19 && process.exit(3), 10); console.log("on")'
    const finish = startInBackground({
      tier: 'ci',
      name: 'b',
      about: '',
      command: ['node', '-e', code],
    })
    const tally = emptyTally()
    await runStage({ tier: 'ci', name: 'a', about: '', command: ['node', '-e', '0'] }, tally)
    expect(output).not.toHaveBeenCalledWith('on\n')
    await finish(tally)
    expect(output).toHaveBeenCalledWith('on\n')
    expect(tally).toMatchObject({ passed: 1, failures: ['b exited with 3\n    on'] })
  },
)

test('a background stage runs with the tests, or with the commands if they are not selected', () => {
  const listed = (...args) =>
    String(
      execFileSync(process.execPath, [
        join(root, 'scripts/tiers/main.ts'),
        'ci',
        '--list',
        ...args,
      ]),
    )
  expect(listed('--only', 'tests')).toContain('more-seeds')
  expect(listed('--only', 'commands')).not.toContain('more-seeds')
  expect(listed('--only', 'commands', 'more-seeds', 'serial')).toContain('more-seeds')
})

test.runIf(needsOwnSession).for(['process.kill(process.pid, "SIGINT")', 'throw new Error()'])(
  'all background commands end with a runner that ends by %s',
  slow,
  async ending => {
    const runner = `
      import { spawn } from 'node:child_process'
      import { lowerPriority } from '${import.meta.resolve('../tiers/background.ts')}'
      const options = { detached: true, stdio: 'inherit' }
      for (const _ of [1, 2]) lowerPriority(spawn('sleep', ['900'], options))
      ${ending}`
    const child = spawn(process.execPath, ['--input-type=module', '--eval', runner])
    // The pipes close only when the commands, which inherit them, have exited too.
    const [stderr] = await Promise.all([text(child.stderr), text(child.stdout)])
    expect(stderr).toMatch(ending.startsWith('throw') ? /^Error$/m : /^$/)
  },
)
