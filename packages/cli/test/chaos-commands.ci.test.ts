import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { run } from '../src/program.ts'
import { scratchDirectory, closedPort } from '@trimaran/test-support/cli/fixtures'
import { kill, lossy, ok, poll, readToEnd, send } from '@trimaran/test-support/chaos/history-lines'

const scratch = scratchDirectory()
afterEach(() => {
  process.exitCode = undefined
})

const gone = `127.0.0.1:${await closedPort()}`

test('chaos check exits with 1 for a loss, 0 without one, and 2 for an invalid history', async () => {
  const outcome = async (name: string, lines: readonly unknown[]): Promise<number> => {
    const path = join(scratch, name)
    writeFileSync(path, `${lines.map(line => JSON.stringify(line)).join('\n')}\n`)
    process.exitCode = undefined
    return run(['node', 'trimaran', 'chaos', 'check', path, '--json'])
  }
  expect(await outcome('lossy.jsonl', lossy)).toBe(1)
  expect(
    await outcome('fine.jsonl', [
      send(1, [1, 2], 10),
      kill(1, 12),
      ok(1, 0, 14),
      poll(16, [0, 1], [1, 2]),
      readToEnd,
    ]),
  ).toBe(0)
  expect(await outcome('wrong.jsonl', [{ f: 'jump' }, readToEnd])).toBe(2)
  expect(await outcome('wrong-at-last.jsonl', [...lossy, { f: 'jump' }])).toBe(2)
})

test.each([
  [['--scenario', 'no-such-thing']],
  [['--scenario', 'leader-kill', '--duration', 'x']],
  [['--scenario', 'leader-kill', '--acks', '2']],
  [['--scenario', 'leader-kill', '--rate', '1000000', '--duration', '100']],
  [['--scenario', 'leader-kill', '--dir', '/nowhere/at/all']],
  [['--scenario', 'leader-kill', '--bootstrap-server', gone]],
  [['--scenario', 'leader-kill', '--kill-command', 'true {}']],
  [['--scenario', 'leader-kill', '--hooks', 'x']],
  [['--scenario', 'leader-kill', '-b', gone, '--kill-command', 'true {}']],
  [['--scenario', 'leader-kill', '-b', gone, '--hooks', '/nowhere/hooks']],
  [['--scenario', 'leader-kill', '--dir', 'x', '--override', 'a=b']],
  [['--scenario', 'leader-kill', '--override', 'a']],
  [['--scenario', 'leader-kill', '--dir', 'x', '--bootstrap-server', gone]],
  [['--here', '--dir', 'x']],
  [['--here', '-b', gone, '--hooks', 'x']],
  [['--here', '--nodes', '5']],
  [['--here', '--override', 'a=b']],
])('chaos run reports wrong usage, case %#', async args => {
  expect(await run(['node', 'trimaran', 'chaos', 'run', ...args])).toBe(2)
})

test.each([
  [['--here']],
  [['--dir', scratch]],
  [['-b', gone, '--kill-command', 'true {}', '--heal-command', 'true {}']],
])("chaos run does not destroy files of a user's cluster, case %#", async args => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => stderr.mockRestore())
  expect(await run(['node', 'trimaran', 'chaos', 'run', '--scenario', 'operator', ...args])).toBe(2)
  expect(stderr.mock.calls.join()).toContain('operator destroys data files')
})
