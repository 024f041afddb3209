import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  nodeProcessState,
  nodeProcessStateAsync,
  watchExit,
} from '../src/platform/process-identity.ts'

let scratch: string
let nodePath: string

beforeEach(() => {
  scratch = fs.mkdtempSync(join(tmpdir(), 'trimaran-identity-'))
  nodePath = join(scratch, 'my clüster', 'node-1')
  fs.mkdirSync(nodePath, { recursive: true })
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  syncBuiltinESMExports()
  fs.rmSync(scratch, { recursive: true })
})

/** Starts an idle process with these arguments, and returns its PID. */
async function start(args: readonly string[], output: number | 'ignore' = 'ignore') {
  const script = 'console.error("up"); setInterval(() => {}, 1000)'
  const child = spawn(process.execPath, ['-e', script, ...args], {
    stdio: ['ignore', output, 'pipe'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  await once(child.stderr, 'data')
  return child.pid
}

const nodeArguments = (path: string) => ['/a b/node-process.js', join(path, 'server.properties')]

function hideProc(): void {
  vi.spyOn(fs, 'readlinkSync').mockImplementation(() => {
    throw Object.assign(new Error('no /proc'), { code: 'ENOENT' })
  })
  syncBuiltinESMExports()
}

describe.each(['/proc', 'ps'])('with %s', source => {
  beforeEach(() => {
    if (source === 'ps') hideProc()
  })

  test('a node is identified by its arguments alone, as earlier releases require', async () => {
    const pid = await start([...nodeArguments(nodePath), '{"controller.quorum.voters":""}'])
    expect(nodeProcessState(pid, nodePath)).toBe('running')
    expect(await nodeProcessStateAsync(pid, nodePath)).toBe('running')
  })

  test('a symbolic link on either side leads to the same node', async () => {
    const link = join(scratch, 'link')
    fs.symlinkSync(nodePath, link, 'junction')
    expect(nodeProcessState(await start(nodeArguments(link)), nodePath)).toBe('running')
    expect(nodeProcessState(await start(nodeArguments(nodePath)), link)).toBe('running')
  })

  test('another node, and an editor of the config file, are not the node', async () => {
    fs.mkdirSync(`${nodePath}0`)
    expect(nodeProcessState(await start(nodeArguments(`${nodePath}0`)), nodePath)).toBe('down')
    const editor = await start([join(nodePath, 'server.properties')])
    expect(nodeProcessState(editor, nodePath)).toBe('down')
  })
})

test.runIf(process.platform === 'linux')('a node is found after its directory moves', async () => {
  const log = fs.openSync(join(nodePath, 'node.log'), 'a')
  const pid = await start(nodeArguments(nodePath), log)
  fs.closeSync(log)
  const [moved, copy] = [join(scratch, 'moved'), join(scratch, 'copy')]
  fs.renameSync(nodePath, moved)
  fs.cpSync(moved, copy, { recursive: true })
  expect(nodeProcessState(pid, moved)).toBe('running')
  expect(nodeProcessState(pid, copy)).toBe('down')
})

test('a process that cannot be inspected is an error, not a stopped node', async () => {
  const pid = await start(nodeArguments(nodePath))
  hideProc()
  vi.stubEnv('PATH', scratch)
  expect(() => nodeProcessState(pid, nodePath)).toThrow(/Cannot tell whether process \d+ is a node/)
  await expect(nodeProcessStateAsync(pid, nodePath)).rejects.toThrow('Cannot tell whether')
})

test('on Windows without a held lock, the quoted command line identifies the node', async () => {
  const pid = await start([])
  hideProc()
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  const query = vi.spyOn(process.getBuiltinModule('node:child_process'), 'spawnSync')
  const stateWith = (stdout: string) => {
    query.mockReturnValue({ status: 0, stdout, stderr: '' })
    return nodeProcessState(pid, nodePath)
  }
  const quoted = ['node.exe', ...nodeArguments(nodePath)].map(word => `"${word}"`).join(' ')
  expect(stateWith(`${quoted}\r\n`)).toBe('running')
  expect(stateWith('notepad.exe\r\n')).toBe('down')
  expect(stateWith('')).toBe('down')
})

test('without /proc, polling for an exit rarely runs a program, and never blocks on one', async () => {
  const pid = await start([])
  hideProc()
  const children = process.getBuiltinModule('node:child_process')
  const [blocking, queries] = [vi.spyOn(children, 'spawnSync'), vi.spyOn(children, 'execFile')]
  // The PID stays in use, so only an inspection can show that it is not the node's.
  await expect.poll(watchExit(pid, nodePath), { interval: 5, timeout: 20_000 }).toBe(true)
  expect(blocking).not.toHaveBeenCalled()
  expect(queries).toHaveBeenCalledOnce()
})

test(
  'a killed node has exited only when all its threads have',
  { tags: 'needs-linux' },
  async () => {
    const pid = await start(nodeArguments(nodePath))
    const hasExited = watchExit(pid, nodePath)
    process.kill(pid, 'SIGKILL')
    // Polling without a timer keeps this process from reaping the child.
    while (!(await hasExited())) continue
    expect(fs.readdirSync(`/proc/${pid}/task`)).toEqual([String(pid)])
  },
)
