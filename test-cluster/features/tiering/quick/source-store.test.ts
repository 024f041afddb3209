/** The drill and the bucket move of docs/operate/restore.md. */
import { cpSync, globSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const waitOptions = { timeout: 40_000, interval: 200 }

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-source-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

const fingerprint = (bucket: string): string[] =>
  globSync(`${bucket}/**`).map(path => `${path} ${statSync(path).mtimeMs}`)

async function start(directory: string, bucket: string, source = '') {
  const config = { 'remote.log.recovery.point.ms': '200', 'rsm.config.source.storage.root': source }
  const cluster = await startCluster({
    nodes: 1,
    inMemory: false,
    directory,
    config,
    tieredStorage: { directory: bucket },
  })
  onTestFinished(() => cluster.stop())
  const attempt = (line: string, input = '') =>
    command(`${line} -b ${cluster.bootstrapServers}`, input)
  async function run(line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await attempt(line, input)
    expect(code, `${line}: ${stderr}`).toBe(0)
    return stdout
  }
  await expect.poll(() => cluster.node(1).broker.image.tier, waitOptions).not.toBeNull()
  /** Waits until the bucket has the only copy. */
  async function produce(value: string, localStartOffset: number): Promise<void> {
    await run('produce orders', value)
    await expect
      .poll(async () => JSON.parse(await run('tier status orders --json')), waitOptions)
      .toMatchObject({ recoveryPointAgeMs: 0, topics: [{ partitions: [{ localStartOffset }] }] })
  }
  const consume = () => run('consume orders --from-beginning -e')
  return { attempt, run, produce, consume, stop: () => cluster.stop() }
}

test(
  'a drill only reads the source, and a moved cluster does not need it',
  { timeout: 180_000 },
  async () => {
    const [data, oldBucket, newBucket] = [newDirectory(), newDirectory(), newDirectory()]
    const original = await start(data, oldBucket)
    await original.run(
      'topics create orders -p 1 -c remote.storage.enable=true -c local.retention.ms=1',
    )
    await original.produce('one', 1)
    await original.stop()
    const untouched = fingerprint(oldBucket)

    const drill = await start(newDirectory(), newDirectory(), oldBucket)
    await drill.run('restore')
    await drill.produce('test', 2)
    expect(await drill.consume()).toBe('one\ntest\n')
    expect((await drill.attempt('tier take-over --force --yes')).stderr).toContain(
      'read-only source',
    )
    await drill.stop()

    const moving = await start(data, newBucket, oldBucket)
    await moving.run('tier fork --yes')
    await moving.produce('two', 2)
    expect(await moving.consume()).toBe('one\ntwo\n')
    cpSync(oldBucket, newBucket, { recursive: true, filter: path => !path.endsWith('.chunk') })
    expect((await moving.attempt('tier take-over --yes')).stderr).toContain('.chunk does not exist')
    cpSync(oldBucket, newBucket, { recursive: true })
    await moving.run('tier take-over --yes')
    await moving.stop()
    expect(fingerprint(oldBucket)).toEqual(untouched)
    rmSync(oldBucket, { recursive: true })

    const moved = await start(data, newBucket)
    await moved.produce('three', 3)
    expect(await moved.consume()).toBe('one\ntwo\nthree\n')
    await moved.stop()
    const restored = await start(newDirectory(), newBucket)
    await restored.run('restore')
    expect(await restored.consume()).toBe('one\ntwo\nthree\n')
  },
)
