import { spawn } from 'node:child_process'
import { expect, test } from 'vitest'

const source = (file: string): string => JSON.stringify(new URL(`../src/${file}`, import.meta.url))

/** Returns what a script prints until it ends, or until it has printed `enough`. */
function saidBy(script: string, enough: string): Promise<string> {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script])
  return new Promise(resolve => {
    let said = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', chunk => {
        said += String(chunk)
        if (said.includes(enough)) child.kill('SIGKILL')
      })
    }
    child.on('close', () => resolve(said))
  })
}

test('a script that forgets to stop its cluster gets a warning that explains how to stop it', async () => {
  const script = `
    const { startCluster } = await import(${source('index.ts')})
    const { warnIfNotStopped } = await import(${source('cluster/unstopped-warning.ts')})
    const cluster = await startCluster({ nodes: 1 })
    warnIfNotStopped(cluster.brokers, 20)`
  const said = await saidBy(script, 'await using')
  expect(said).toMatch(
    /TrimaranWarning: The Kafka cluster at 127\.0\.0\.1:\d+ keeps this process alive/,
  )
  expect(said).toContain('`await cluster.stop()`')
})

test('a script that stops its cluster exits without output', async () => {
  const script = `
    const { startCluster } = await import(${source('index.ts')})
    const cluster = await startCluster({ nodes: 1 })
    await cluster.stop()`
  expect(await saidBy(script, 'never')).toBe('')
})

test("a fixture's cluster causes no warning while its test waits", async () => {
  const script = `
    const { ClusterPool } = await import(${source('runners/pool.ts')})
    const { setInterval } = globalThis
    globalThis.setInterval = (run, ms) => setInterval(run, Math.min(ms, 20))
    const pool = new ClusterPool()
    await pool.acquire({ nodes: 1 })
    await new Promise(resolve => setTimeout(resolve, 500))
    await pool.stop()`
  expect(await saidBy(script, 'never')).toBe('')
})
