import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { chapters } from './chapters/index.ts'
import { KafkaFolder } from './kafka-folder.ts'
import { summarizeVerdicts, formatVerdict, withVerdicts } from './page.ts'
import { judge, type Chapter, type Row, type Verdict } from './row.ts'

/** Chapters run concurrently, so the first rows may be slowed by the others. */
const timeout = 300_000
const page = join(import.meta.dirname, 'RESULTS.md')
/**
 * This many chapters run at once. Scripts mostly start processes, and two cores cannot start more.
 */
const lanes = 4

const folders: Promise<KafkaFolder>[] = []
const verdicts = new Map<Row, Verdict>()
const pending = new Map(
  chapters.flatMap(({ rows }) => rows.map(row => [row, Promise.withResolvers<Verdict>()] as const)),
)

async function extract(brokerIds: readonly number[]): Promise<KafkaFolder> {
  const folder = allocatePorts().then(port => KafkaFolder.extract(port, brokerIds))
  folders.push(folder)
  return folder
}

/** The rows of a chapter follow each other, as the steps of a tutorial do. */
async function walk({ rows, brokerIds }: Chapter, shared: KafkaFolder): Promise<void> {
  const folder = brokerIds === undefined ? shared : await extract(brokerIds)
  for (const row of rows) {
    const settled = pending.get(row)
    await judge(row, folder).then(settled?.resolve, settled?.reject)
  }
  if (folder !== shared) await folder.remove()
}

beforeAll(async () => {
  for (const { promise } of pending.values()) promise.catch(() => {})
  const shared = await extract([0, 1, 2])
  await shared.startFrom(0)
  const queue = [...chapters]
  for (let lane = 0; lane < lanes; lane++) void followLane(queue, shared)
})

async function followLane(queue: Chapter[], shared: KafkaFolder): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { rows } = next
    await walk(next, shared).catch((error: unknown) => {
      for (const row of rows) pending.get(row)?.reject(error)
    })
  }
}

afterAll(async () => {
  await Promise.all(folders.map(async folder => (await folder).remove()))
})

const named = ({ rows }: Chapter) =>
  rows.map(row => ({ row, name: `${row.id} ${row.command ?? row.what}` }))

describe.each(chapters)('$title', { timeout }, chapter => {
  test.each(named(chapter))('$name', async ({ row, name }) => {
    const verdict = await pending.get(row)!.promise
    expect(verdict).toHaveProperty('kind')
    verdicts.set(row, verdict)
    process.stdout.write(`  ${name}\n      ${formatVerdict(verdict)}\n`)
  })
})

test('every verdict is recorded in test-cluster/compatibility/walkthrough/RESULTS.md', async ({
  skip,
}) => {
  skip(verdicts.size < pending.size, 'not every row has a verdict')
  process.stdout.write(`\n  ${summarizeVerdicts(verdicts)}\n`)
  // `npm run walkthrough -- -u` updates the page.
  const text = withVerdicts(readFileSync(page, 'utf8'), chapters, verdicts)
  await expect(text).toMatchFileSnapshot(page)
})
