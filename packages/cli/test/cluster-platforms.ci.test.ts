/** Runs the `cluster` commands with one difference of another platform or environment applied. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { probePort } from '@trimaran/local-cluster/processes/processes'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'

// Each test runs several commands, which start slowly from the sources on a busy machine.
vi.setConfig({ testTimeout: 120_000 })

const port = await allocatePorts()
const preload = (name: string): NodeJS.ProcessEnv => ({
  NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, 'support', name))}`,
})
const withoutProc = preload('without-proc.cjs')
const windows = preload('windows-signals.cjs')

let scratch: string
let directory: string

beforeEach(() => {
  scratch = fs.mkdtempSync(join(tmpdir(), 'trimaran-platform-'))
  directory = join(scratch, 'my clüster')
})
afterEach(async () => {
  await cluster({}, 'down')
  fs.rmSync(scratch, { recursive: true })
})

const cluster = (environment: NodeJS.ProcessEnv, line: string, dir = directory): Promise<Outcome> =>
  startTrimaran(['cluster', ...line.split(' '), '--dir', dir], { environment, cwd: scratch }).ended

async function succeed(environment: NodeJS.ProcessEnv, line: string, dir = directory) {
  const outcome = await cluster(environment, line, dir)
  expect(outcome).toMatchObject({ code: 0 })
  return outcome.stdout
}

const up = `up -d -n 1 -p ${port}`
const nodeFile = (name: string): string => join(directory, 'node-1', name)

test('without /proc, a program that reuses the PID of a node is not taken for it', async () => {
  await succeed(withoutProc, up)
  await succeed(withoutProc, 'kill 1')
  const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
  onTestFinished(() => void other.kill('SIGKILL'))
  fs.writeFileSync(nodeFile('node.pid'), `${other.pid}\n`)
  expect(await succeed(withoutProc, 'down')).toBe('Stopped 0 nodes.\n')
  await succeed(withoutProc, up)
  expect(await succeed(withoutProc, 'down')).toBe('Stopped 1 node.\n')
  expect(other.signalCode).toBe(null)
})

test('without /proc, a paused node is reported as paused, and can be stopped', async () => {
  await succeed(withoutProc, up)
  expect(await succeed(withoutProc, 'pause 1')).toBe('Node 1 is paused.\n')
  expect(await succeed(withoutProc, 'resume 1')).toBe('Node 1 is running.\n')
  await succeed(withoutProc, 'pause 1')
  expect(await succeed(withoutProc, 'down')).toBe('Stopped 1 node.\n')
})

test('a running cluster is found through a symbolic link', async () => {
  await succeed({}, up)
  const link = join(scratch, 'link')
  fs.symlinkSync(directory, link)
  await succeed({}, 'status', link)
  expect(await succeed({}, 'down --wipe', link)).toContain('Stopped 1 node.\nDeleted')
  expect(await probePort(port)).toBe(null)
})

test.each(['running', 'paused'])(
  '--wipe keeps the data of a %s node whose PID file is lost',
  async state => {
    await succeed({}, up)
    if (state === 'paused') await succeed({}, 'pause 1')
    const pid = fs.readFileSync(nodeFile('node.pid'))
    fs.rmSync(nodeFile('node.pid'))
    const outcome = await cluster({}, 'down --wipe')
    fs.writeFileSync(nodeFile('node.pid'), pid)
    expect(outcome).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('Nothing was deleted'),
    })
    expect(fs.existsSync(nodeFile('data/meta.properties'))).toBe(true)
  },
)

test('status requests bypass the proxy of the environment', async () => {
  const proxied: unknown[] = []
  const proxy = createServer((request, response) => {
    proxied.push(request.url)
    response.writeHead(502).end()
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close())
  const url = `http://127.0.0.1:${proxy.address().port}`
  const environment = {
    NODE_USE_ENV_PROXY: '1',
    HTTP_PROXY: url,
    http_proxy: url,
    NO_PROXY: '',
    no_proxy: '',
  }
  await succeed(environment, up)
  await succeed(environment, 'status')
  expect(proxied).toEqual([])
})

test('on Windows, a node restarts and stops cleanly, and cannot be paused', async () => {
  await succeed(windows, up)
  expect(await cluster(windows, 'pause 1')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Windows cannot pause'),
  })
  await succeed(windows, 'restart 1')
  expect(await succeed(windows, 'down')).toBe('Stopped 1 node.\n')
  expect(fs.readFileSync(nodeFile('node.log'), 'utf8').match(/node stopped/g)).toHaveLength(2)
})

test('on Windows, a node without a stop pipe, as in earlier releases, is killed', async () => {
  await succeed({}, up)
  expect(await succeed(windows, 'down')).toBe('Stopped 1 node, had to kill 1.\n')
  await expect.poll(() => probePort(port), { timeout: 10_000 }).toBe(null)
})
