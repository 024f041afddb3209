import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expect, onTestFinished, test, vi } from 'vitest'
import { formatTextLogLine } from '../../runtime/src/log-text.ts'
import { parseProgressLine } from '../src/containers/container-log.ts'
import { stopNodes } from '../src/processes/processes.ts'
import { openProgressFile, readProgress } from '../src/processes/progress-file.ts'
import { waitUntilReady } from '../src/processes/startup.ts'
import { nodeDirectory, writePid } from '../src/processes/state.ts'

/** Starts a process that stands in for node 1, and neither becomes ready nor stops. */
async function slowNode() {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-progress-')))
  const path = nodeDirectory(directory, 1)
  mkdirSync(path)
  const script = "process.on('SIGTERM', () => {}); process.stdin.resume(); console.log()"
  const child = spawn(process.execPath, [
    '-e',
    script,
    './node-process.ts',
    join(path, 'server.properties'),
  ])
  await once(child.stdout, 'data')
  writePid(directory, 1, child.pid)
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => {
    vi.useRealTimers()
    stderr.mockRestore()
    child.kill('SIGKILL')
    rmSync(directory, { recursive: true })
  })
  const publish = openProgressFile(path)
  /** Returns the outcome, which must come only after the progress has ended. */
  async function progressThenHang(phase: string, waiting: Promise<unknown>) {
    const outcome = waiting.catch(String)
    for (let done = 1; done <= 4; done++) {
      expect(await Promise.race([outcome, sleep(100, 'waiting')])).toBe('waiting')
      publish(phase, `logs (${done} of 9)`)
      vi.advanceTimersByTime(25_000)
      expect(stderr).toHaveBeenLastCalledWith(`Node 1 is ${phase}: logs (${done} of 9)\n`)
    }
    vi.advanceTimersByTime(11_000)
    return outcome
  }
  return { directory, stderr, progressThenHang }
}

test('a stopping node is killed only when its progress ends', async () => {
  const { directory, stderr, progressThenHang } = await slowNode()
  expect(await progressThenHang('stopping', stopNodes(directory, [1]))).toEqual([1])
  expect(stderr.mock.lastCall[0]).toMatch(/^Killing node 1, .* no progress for 35 s/)
})

test('the wait for a starting node fails only when its progress ends', async () => {
  const nodes = [{ id: 1, httpPort: await allocatePorts() }]
  const { directory, progressThenHang } = await slowNode()
  expect(await progressThenHang('starting', waitUntilReady(directory, { nodes }))).toContain(
    'node 1 is running, but made no progress for 30 s',
  )
})

test.for([
  ['slowly reports progress', 1000, expect.objectContaining({ phase: 'starting' })],
  ['quickly stays quiet', 0, null],
])('a node that compiles its sources %s', { timeout: 120_000 }, ([, stepMs, progress]) => {
  const path = mkdtempSync(join(tmpdir(), 'trimaran-progress-'))
  onTestFinished(() => rmSync(path, { recursive: true }))
  const clock = `let now = 0; performance.now = () => (now += ${stepMs})`
  const program = join(import.meta.dirname, '../src/processes/node-process.ts')
  // Without its configuration file, the node exits as soon as it has loaded its modules.
  const { stderr } = spawnSync(
    process.execPath,
    ['--import', `data:text/javascript,${clock}`, program, join(path, 'server.properties')],
    { encoding: 'utf8' },
  )
  expect(stderr).toContain('cannot read the configuration file')
  expect(readProgress(path)).toEqual(progress)
})

test("a container's progress is read from either log format", () => {
  const progress = 'loading logs (1,200 of 50,000)'
  const json = JSON.stringify({
    level: 30,
    time: new Date().toISOString(),
    progress,
    msg: 'node is still starting',
  })
  const text = formatTextLogLine(json, [])
  for (const line of [json, text]) expect(parseProgressLine(line)).toBe(`starting: ${progress}`)
  expect(parseProgressLine(json.replace('still', 'not'))).toBeNull()
})
