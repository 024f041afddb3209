import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, expect, test } from 'vitest'

const isCampaign = process.env['TRIMARAN_TIER'] === 'extended'
const [brokers, partitions, restarts] = isCampaign ? [100, 1_000_000, 2] : [12, 6_000, 1]
/**
 * Ten times the partitions make the maps of an image one level deeper. A walk through all of them
 * would give 10.
 */
const ratioMax = 1.5

let large, tenth
beforeAll(async () => {
  const sizes = [partitions, partitions / 10].map(count => `--size=${brokers}x${count}`)
  const args = [join(import.meta.dirname, 'main.ts'), '--count', `--restarts=${restarts}`, ...sizes]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  const byEvent = line => new Map(JSON.parse(line).map(cost => [cost.event, cost]))
  ;[large, tenth] = stdout.trim().split('\n').map(byEvent)
}, 1_800_000)

test.each(['a broker dies', 'it returns', 'a rolling restart'])(
  'ten times the changes cost ten times the work: %s',
  event => {
    const [more, fewer] = [large.get(event), tenth.get(event)]
    expect(more.changes / fewer.changes).toBeGreaterThan(5)
    expect(more.work / more.changes / (fewer.work / fewer.changes)).toBeLessThan(ratioMax)
  },
)

test.each(['a new topic', 'a small broker dies, returns and restarts', 'the controller dies'])(
  'the same changes cost the same work among ten times the partitions: %s',
  event => {
    expect(large.get(event).work / tenth.get(event).work).toBeLessThan(ratioMax)
  },
)
