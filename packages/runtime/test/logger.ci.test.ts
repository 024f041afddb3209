import { execFileSync, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()

const sourceOf = (file: string): string =>
  JSON.stringify(new URL(`../src/${file}`, import.meta.url).href)

interface End {
  readonly lines: readonly string[]
  readonly signal: string | null
  readonly code: number | null
}

/** Runs `script` in a child process, with `logger` and `exitImmediately` in scope. */
function run(script: string, format = 'json'): Promise<End> {
  const prelude = `
    const { openLogger } = await import(${sourceOf('logger.ts')})
    const { exitImmediately } = await import(${sourceOf('exit-immediately.ts')})
    const logger = openLogger({ level: 'info', format: '${format}', base: { nodeId: 1 } })
  `
  const child = spawn(process.execPath, ['--input-type=module', '-e', prelude + script], {
    // The script finds pino from this directory.
    cwd: join(import.meta.dirname, '..'),
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let output = ''
  child.stdout.on('data', chunk => (output += String(chunk)))
  return new Promise(resolve => {
    child.once('close', (code, signal) =>
      resolve({ lines: output.split('\n').filter(line => line !== ''), signal, code }),
    )
  })
}

/** Returns the keys of a flat JSON line in order, including duplicates. */
const keysOf = (line: string): string[] =>
  [...line.matchAll(/"(\w+)":/g)].map(([, key]) => key ?? '')

test('lines logged before and after pino has loaded have the same shape, and no duplicate keys', async () => {
  const event = `logger.logEvent('info', 'seen', { nodeId: 2, level: 'x', time: 1, topic: 'orders' })`
  const { lines } = await run(`
    ${event}
    await import('pino')
    await new Promise(resolve => setImmediate(resolve))
    ${event}
    logger.flush()
  `)
  const early = await run(`${event}; logger.flush(); process.exit(0)`)
  expect(lines).toHaveLength(2)
  for (const line of [...lines, ...early.lines]) {
    expect(keysOf(line)).toEqual(['level', 'time', 'nodeId', 'topic', 'msg'])
    expect(JSON.parse(line)).toMatchObject({ level: 30, nodeId: 1, topic: 'orders', msg: 'seen' })
  }
})

test('a fatal error has its stack even if it is the first line', async () => {
  const { lines } = await run(`
    await import('pino')
    await new Promise(setImmediate)
    logger.logEvent('fatal', 'last words', { err: new Error('a bug') })
    logger.flush()
    process.exit(1)
  `)
  expect(lines.map(line => JSON.parse(line).err.stack)).toEqual([expect.stringContaining(' at ')])
})

test('JSON lines escape terminal and bidirectional controls, before and after pino has loaded', async () => {
  const group = 'a\u009b\u202e\u200f\u007f\u2028'
  const event = `logger.logEvent('info', 'seen', { group: ${JSON.stringify(group)} })`
  const late = await run(`${event}; await logger.drained()`)
  const early = await run(`${event}; logger.flush(); process.exit(0)`)
  const lines = [...late.lines, ...early.lines]
  expect(lines.map(line => JSON.parse(line).group)).toEqual([group, group])
  expect(lines.join('')).toMatch(/^[ -~]+$/)
})

test('the text format has one line per event, which no field can break, before and after pino has loaded', async () => {
  const event = `logger.logEvent('warn', 'seen', { topic: 'orders', isr: [1, 2], client: 'a\\nb' })`
  const opened = await run(
    `await import('pino'); await new Promise(setImmediate); ${event}; logger.flush()`,
    'text',
  )
  const early = await run(`${event}; logger.flush(); process.exit(0)`, 'text')
  const line = expect.stringMatching(
    /^[\d:.]{12} WARN {2}seen topic=orders isr=1,2 client="a\\nb"$/,
  )
  expect([...opened.lines, ...early.lines]).toEqual([line, line])
})

test.skipIf(process.platform === 'win32')(
  'a process whose file operations all hang logs its fatal error and exits',
  async () => {
    const pipe = join(scratch, 'nobody-writes')
    execFileSync('mkfifo', [pipe])
    const startMs = performance.now()
    const { lines, signal } = await run(`
      const { open } = await import('node:fs')
      await import('pino')
      await new Promise(resolve => setImmediate(resolve))
      for (let thread = 0; thread < 16; thread++) open(${JSON.stringify(pipe)}, 'r', () => {})
      setTimeout(() => {
        logger.logEvent('fatal', 'last words')
        logger.flush()
        exitImmediately(1)
      }, 100)
    `)
    expect(signal).toBe('SIGKILL')
    expect(lines.map(line => (JSON.parse(line) as { msg: string }).msg)).toContain('last words')
    expect(performance.now() - startMs).toBeLessThan(10_000)
  },
)

// Retried because the process must start and exit within 1.9 s of wall-clock time.
test('a process in which nothing hangs exits with its own exit code', { retry: 1 }, async () => {
  const startMs = performance.now()
  expect(await run('exitImmediately(130)')).toMatchObject({ code: 130, signal: null })
  expect(performance.now() - startMs).toBeLessThan(1_900)
})

test.skipIf(!existsSync('/dev/full'))(
  'a process whose log is on a full disk keeps running and can exit',
  async () => {
    const { code, lines } = await run(`
    const { openSync } = await import('node:fs')
    const full = openLogger({ level: 'info', base: {}, descriptor: openSync('/dev/full', 'w') })
    full.logEvent('info', 'first')
    console.log(await full.drained())
    full.logEvent('fatal', 'last')
    exitImmediately(7, () => full.flush())
  `)
    expect({ code, lines }).toEqual({ code: 7, lines: ['true'] })
  },
)

test.skipIf(process.platform === 'win32')(
  'a final log write that blocks on a full pipe does not prevent exit',
  async () => {
    const pipe = join(scratch, 'nobody-reads')
    execFileSync('mkfifo', [pipe])
    const { signal } = await run(`
    const { openSync } = await import('node:fs')
    const stuck = openLogger({ level: 'info', base: {}, descriptor: openSync(${JSON.stringify(pipe)}, 'r+') })
    stuck.logEvent('fatal', 'x'.repeat(500_000))
    exitImmediately(1, () => stuck.flush())
  `)
    expect(signal).toBe('SIGKILL')
  },
)
