import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

const specifier = (name: string) => JSON.stringify(new URL(`../src/${name}`, import.meta.url).href)

/** Runs a tool in a process of its own. Reading `path` blocks until `release` is called. */
function startTool(body: string) {
  const directory = fs.mkdtempSync(join(tmpdir(), 'hung-paths-'))
  const path = join(directory, 'segment')
  execFileSync('mkfifo', [path])
  const writer = fs.openSync(path, 'r+')
  const source = `
    import { createReadStream, openSync, readFileSync, readSync } from 'node:fs'
    import { open, readFile } from 'node:fs/promises'
    import { text } from 'node:stream/consumers'
    import { setTimeout as sleep } from 'node:timers/promises'
    import { reportHungPaths } from ${specifier('hung-paths.ts')}
    import { watchPath } from ${specifier('watch-path.ts')}
    const path = process.argv[1]
    const original = readFileSync
    const result = await reportHungPaths(async () => { ${body} }, 300)
    console.log(String(result), readFileSync === original)`
  const child = spawn(process.execPath, ['--input-type=module', '-e', source, path])
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr']) child[name].on('data', data => (output[name] += data))
  const closed = once(child, 'close')
  onTestFinished(() => {
    child.kill('SIGKILL')
    fs.rmSync(directory, { recursive: true })
  })
  const release = () => {
    fs.writeSync(writer, 'data')
    fs.closeSync(writer)
    return closed
  }
  return { path, output, closed, release }
}

test.for([
  ['a synchronous call', 'return readFileSync(path)'],
  ['a descriptor', "const b = Buffer.alloc(4); readSync(openSync(path, 'r'), b); return b"],
  ['a promise', 'return readFile(path)'],
  ['a file handle', 'const h = await open(path); return h.readFile().finally(() => h.close())'],
  ['a stream', 'return text(createReadStream(path))'],
])(
  'a tool that hangs in %s names the path, and completes when the disk responds',
  { tags: 'needs-posix', timeout: 30_000 },
  async ([, body]) => {
    const { path, output, release } = startTool(body)
    await expect
      .poll(() => output.stderr, { timeout: 20_000 })
      .toContain(`warning: I/O on ${path} has not completed for 300 ms.`)
    expect(await release()).toEqual([0, null])
    expect(output.stdout).toBe('data true\n')
  },
)

test.for([
  ['I/O that bypasses node:fs is reported', "await watchPath('/level', sleep(1500))", true],
  ['other waits are not reported', "openSync(path, 'r+'); await sleep(700)", false],
])('%s', { tags: 'needs-posix', timeout: 30_000 }, async ([, body, isReported]) => {
  const { output, closed, release } = startTool(body)
  expect(await closed).toEqual([0, null])
  expect(output.stderr.includes('warning: I/O on')).toBe(isReported)
  await release()
})
