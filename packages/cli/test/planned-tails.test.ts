import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeBatch } from '@trimaran/protocol'
import { closedPort, scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { expect, test } from 'vitest'

const scratch = scratchDirectory()
const time = Date.now()

/** Node 1 lost its leadership for this reason, and quarantined a tail at this time. */
function dataDirectory(reason: string, setAsideAtMs: number): string {
  const directory = mkdtempSync(join(scratch, 'data-'))
  const stray = join(directory, 'orders-0.AAAAAAAAAAAAAAAAAAAAAQ.1-stray')
  for (const path of [stray, join(directory, 'events')]) mkdirSync(path)
  writeFileSync(join(directory, 'meta.properties'), '')
  const records = [{ value: Buffer.from('a'), timestampMs: time }]
  writeFileSync(join(stray, `${'0'.repeat(20)}.log`), encodeBatch({ records }))
  writeFileSync(join(stray, 'stray.json'), JSON.stringify({ reason: 'tail', setAsideAtMs }))
  const about = { topics: [{ name: 'orders', partitions: [[0, 0]] }] }
  const write = (stream, id, kind, facts, cause) => {
    const common = { v: 1, time, node: 1, about, certainty: 'known', by: null, cost: {} }
    const line = JSON.stringify({ ...common, id, kind, facts, cause })
    writeFileSync(join(directory, 'events', `${stream}.000001.jsonl`), `${line}\n`)
  }
  write('metadata', 'm1.0', 'partition.leader', { from: [1], to: [2], reason, rule: 'isr' }, null)
  write('node', '1.1.1', 'log.truncated', { reason: 'diverged', leader: 2, records: 1 }, 'm1.0')
  return directory
}

test.each([
  ['controlledShutdown', 0, true],
  ['fenced', 0, false],
  ['controlledShutdown', 3_600_000, false],
])('a tail after %s and %i ms older than its event is planned: %s', async (reason, ageMs, is) => {
  const directory = dataDirectory(reason, time - ageMs)
  const listed = await command(`strays list ${directory}`)
  expect(listed.stdout).toContain(is ? 'planned leader change' : 'not known to be committed')
  const { stderr } = await command(
    `strays restore ${directory} --dry-run -b 127.0.0.1:${await closedPort()}`,
  )
  expect(stderr.includes('may have been acknowledged')).toBe(!is)
})
