import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspectProcessSync } from '@trimaran/runtime/platform/process-info'
import { allocatePorts } from '@trimaran/test-support/ports'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../src/checker/process/run-command.ts'
import { SupervisedCommand } from '../src/checker/process/supervised-command.ts'

const brokers = ['127.0.0.1:1', '127.0.0.1:2']
const service = [process.execPath, join(import.meta.dirname, 'support/signal-service.mjs')]
const serviceLine = service.map(word => `"${word}"`).join(' ')
const withHelpers = [...service, 'parent', 'group', 'environment']
const ready = { output: /^pids .* parent \d+$/ }
const node = (script: string) => [process.execPath, '-e', script]
const poll = read => expect.poll(read, { timeout: 20_000 })
const options = { tags: 'needs-posix', timeout: 30_000 }

const pidsIn = (output: string): number[] => JSON.parse(/\| pids (\S+)/.exec(output)[1])
const isAlive = (pid: number) => !/^[ZX]/.test(inspectProcessSync(pid)?.state ?? 'X')

function supervise(application, hooks?) {
  const command = new SupervisedCommand(application, hooks)
  onTestFinished(() => command.kill())
  return command
}

async function started(application, hooks?) {
  const command = supervise({ ready, ...application }, hooks)
  await command.start(brokers)
  return command
}

function failureOf(application, hooks?) {
  const command = supervise(application, hooks)
  return command
    .start(brokers)
    .then(() => command.failure)
    .catch(error => error)
}

describe('signals', options, () => {
  test.for([
    ['no wrapper', service],
    ['shells that die from it', `sh -c '${serviceLine}; true'; true`],
    ['a shell that forwards it', `${serviceLine} & trap "sleep 0.1; kill $!" TERM; wait; wait`],
    ['npm start', ['npm', 'start', '--no-update-notifier']],
  ])('the service gets one SIGTERM and time to drain, with %s', async ([, words]) => {
    const cwd = mkdtempSync(join(tmpdir(), 'trimaran-command-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    writeFileSync(join(cwd, 'package.json'), JSON.stringify({ scripts: { start: serviceLine } }))
    const command = await started({ command: words, cwd })
    expect(await command.stop()).toEqual({ wasKilled: false })
    expect(command.describeOutput()).toContain('| drained')
  })

  test('a process that ignores SIGTERM is killed, and can be started again', async () => {
    const script = 'trap "" TERM; echo pids [$$] parent 1; echo {brokers}; sleep 60'
    const command = await started({ command: script, stopTimeoutMs: 50 })
    expect(await command.stop()).toEqual({ wasKilled: true })
    expect(pidsIn(command.describeOutput()).filter(isAlive)).toEqual([])
    await command.start(['127.0.0.1:3'])
    await poll(() => command.describeOutput()).toContain('| 127.0.0.1:3')
  })

  test('a kill during the start ends the wait for readiness', async () => {
    const command = supervise({ command: 'sleep 60', ready })
    const starting = command.start(brokers)
    await command.kill()
    await expect(starting).resolves.toBeUndefined()
  })
})

describe('descendants', options, () => {
  test.for(['stop', 'kill'])('%s ends all of them, and no other process', async method => {
    const other = await started({ command: service })
    const command = await started({ command: withHelpers })
    const pids = pidsIn(command.describeOutput())
    expect(pids.filter(isAlive)).toHaveLength(4)
    await command[method]()
    expect(pids.filter(isAlive)).toEqual([])
    expect(command.describeOutput().includes('drained')).toBe(method === 'stop')
    expect(pidsIn(other.describeOutput()).filter(isAlive)).toHaveLength(1)
  })

  test('they are gone before a restart', async () => {
    const { promise: survivors, resolve } = Promise.withResolvers()
    const onRestart = () => resolve(pids.filter(isAlive))
    const command = await started({ command: [...service, 'group', 'environment'] }, { onRestart })
    const pids = pidsIn(command.describeOutput())
    process.kill(pids[0], 'SIGKILL')
    expect(await survivors).toEqual([])
  })

  test.for(['SIGINT', 'SIGKILL'])("they end after %s to the test's process group", async signal => {
    const source = new URL('../src/checker/process/supervised-command.ts', import.meta.url)
    const script = `
      const { SupervisedCommand } = await import(${JSON.stringify(source)})
      const command = new SupervisedCommand({ command: ${JSON.stringify(withHelpers)}, ready: { output: 'pids' } })
      await command.start([])
      console.log(command.describeOutput())`
    const runner = spawn(process.execPath, ['--input-type=module', '-e', script], {
      detached: true,
    })
    onTestFinished(() => void runner.kill())
    const output = String(await once(runner.stdout, 'data'))
    const pids = [...pidsIn(output), Number(/parent (\d+)/.exec(output)[1])]
    expect(pids.filter(isAlive)).toHaveLength(5)
    process.kill(-Number(runner.pid), signal)
    await poll(() => pids.filter(isAlive)).toEqual([])
  })

  test('the loss of the reaper fails the command, and the next one gets a new reaper', async () => {
    const command = await started({ command: service })
    const output = command.describeOutput()
    process.kill(Number(/parent (\d+)/.exec(output)[1]), 'SIGKILL')
    await expect(command.failure).rejects.toThrow('ended unexpectedly (SIGKILL)')
    await poll(() => pidsIn(output).filter(isAlive)).toEqual([])
    expect(await runCommand({ command: 'echo ok' }, { brokers, timeoutMs: 20_000 })).toBe('ok\n')
  })
})

describe('failures', options, () => {
  test.for([
    [{ command: ['no-such-program'] }, '"no-such-program" is not on the PATH'],
    [{ command: ['node app.js'] }, 'each argument separately'],
    [{ command: ['./no-such-program'] }, 'The working directory is'],
    [{ command: [import.meta.filename] }, 'is not executable'],
    [{ command: 'no-such-program' }, 'not found'],
    [{ command: service, cwd: 'no-such-directory' }, 'no-such-directory does not exist'],
  ])('a command that cannot start is reported as missing (%#)', async ([application, text]) => {
    const { reason, message } = await failureOf(application)
    expect([reason, message]).toEqual(['missing', expect.stringContaining(text)])
  })

  test('a crash loop is reported with its output', async () => {
    const { reason, message } = await failureOf({ command: 'echo no database >&2; exit 3' })
    expect(reason).toBe('crash-loop')
    expect(message).toMatch(/exited with code 3\.\n\nOutput:\n {2}\| no database/)
  })

  test.for(['an outage', 'progress'])('exits during %s are not a crash loop', async cause => {
    let exitCount = 0
    const command = supervise(
      { command: '[ {brokers} = new:1 ] && echo up && sleep 60', ready: { output: 'up' } },
      {
        isDisrupted: () => cause === 'an outage',
        onRestart() {
          if (cause === 'progress') command.noteProgress()
          return ++exitCount === 5 ? ['new:1'] : undefined
        },
      },
    )
    await command.start(brokers)
    expect([exitCount, command.diagnose()]).toEqual([5, null])
  })

  test('a slow crash loop is diagnosed early, but a single restart is not a problem', async () => {
    const reasons = []
    const onRestart = () => {
      reasons.push(command.diagnose()?.reason)
    }
    const script = '[ {brokers} = old:1 ] && echo up && sleep 60'
    const command = supervise({ command: script, ready: { output: 'up' } }, { onRestart })
    await command.start(['old:1'])
    await command.kill()
    await expect(command.start(brokers)).rejects.toThrow('5 times')
    expect(reasons.slice(0, 2)).toEqual([undefined, 'crash-loop'])
  })

  test('a process that never connects is diagnosed before and after its timeout', async () => {
    const hooks = { hasConnected: () => false }
    expect((await started({ command: service }, hooks)).diagnose().reason).toBe('never-connected')
    const { reason, message } = await failureOf({ command: service, startTimeoutMs: 50 }, hooks)
    expect([reason, message]).toEqual(['never-connected', expect.stringContaining('KAFKA_BROKERS')])
  })

  test('start waits for a port or a URL, and explains why a process is not ready', async () => {
    const port = await allocatePorts()
    const url = `http://127.0.0.1:${port}/`
    const server = `http.createServer((q, r) => r.writeHead(+q.url.slice(1)).end()).listen(${port}, '127.0.0.1')`
    await started({ command: node(`setTimeout(() => ${server}, 200)`), ready: { port } })
    expect((await fetch(`${url}204`)).status).toBe(204)
    await started({ command: 'sleep 60', ready: { url: `${url}200` } })
    for (const [condition, text] of [
      [{ url: `${url}503` }, 'returned status 503'],
      [{ port: port + 1 }, 'failed with ECONNREFUSED'],
      [{ output: 'up' }, "it has not printed 'up'"],
      [() => Promise.reject(new Error('no table')), 'ready() failed with Error: no table'],
    ]) {
      const command = supervise({ command: 'sleep 60', ready: condition })
      void command.start(brokers)
      await poll(() => command.diagnose()?.message).toContain(text)
    }
    const error = await failureOf({ command: 'sleep 60', ready, startTimeoutMs: 50 })
    expect(error.reason).toBe('not-ready')
  })
})

describe('runCommand', options, () => {
  const run = (command, more = {}) =>
    runCommand({ command }, { brokers, timeoutMs: 20_000, ...more })

  test('input and arguments arrive unchanged', async () => {
    const text = '$(exit 1) "é€" `x` %PATH%\n'
    const stdin = text.repeat(100_000)
    expect((await run(['cat'], { stdin })) === stdin).toBe(true)
    expect(await run(['printf', '%s', text], { stdin })).toBe(text)
  })

  test('a background process neither delays the result nor survives', async () => {
    expect(isAlive(Number(await run('sleep 60 & echo $!')))).toBe(false)
  })

  test.for([
    ['exit 7', {}, { reason: 'failed', exitCode: 7 }],
    ['no-such-program', {}, { reason: 'missing' }],
    ['sleep 60', { timeoutMs: 50 }, { reason: 'timeout' }],
    ['yes', { stdoutBytesMax: 100_000 }, { reason: 'output-limit' }],
  ])('`%s` is rejected', async ([command, more, error]) => {
    await expect(run(command, more)).rejects.toMatchObject(error)
  })

  test('an abort kills the command', async () => {
    await expect(run('sleep 60', { signal: AbortSignal.timeout(50) })).rejects.toThrow('aborted')
  })
})
