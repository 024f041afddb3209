import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { History, HistoryReader, checkHistory, type Verdict } from 'trimaran/history'
import { allocatePorts } from '@trimaran/test-support/ports'
import { chaosRunIn } from './chaos-run.ts'
import { everyFault } from './every-fault.ts'
import { measured, seconds, until } from '../../support/run.ts'
import { allPids, procText } from '../../support/proc.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-verb-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** At these rates each record is a request of its own, so CPU time grows with the rate. */
const chaosRun = (port: number, history: string, ...args: readonly string[]) =>
  chaosRunIn(scratch)(port, history, '--rate', '200', ...args)

function judgeFile(path: string): Verdict {
  const history = new History()
  const reader = new HistoryReader(history)
  for (const line of readFileSync(path, 'utf8').split('\n')) reader.parseLine(line)
  return checkHistory(history, { countLeaderAcks: true })
}

/** Returns the command lines of nodes in our folder that nobody has stopped. */
function survivors(): string[] {
  return allPids()
    .map(pid => procText(`${pid}/cmdline`))
    .filter(line => line.includes(scratch) && line.includes('node-process'))
}

const timeout = 60_000

test(
  'chaos run kills leaders until Ctrl-C, loses nothing, keeps transactions atomic, and leaves nothing running',
  { timeout: 180_000 },
  async () => {
    const history = join(scratch, 'leader-kill.jsonl')
    const options = ['--scenario', 'leader-kill', '--transactions', '--duration', '600']
    const running = chaosRun(23_000, history, ...options)
    const restartCount = (): number => running.stderr.match(/start node \d/g)?.length ?? 0
    await until('the second leader is restarted', () => restartCount() >= 2, 90_000)
    running.child.kill('SIGINT')
    const { code, stdout, stderr } = await running.outcome()
    expect(stderr).toContain('kill node')
    const verdict = JSON.parse(stdout) as Verdict
    const { evidence, records, transactions } = verdict
    expect(evidence).toEqual([])
    expect(verdict).toMatchObject({ kept: true, lost: 0, duplicated: 0, reordered: 0, doubts: [] })
    expect(records.acknowledged).toBeGreaterThan(500)
    expect(transactions.committed).toBeGreaterThan(10)
    expect(transactions.aborted).toBeGreaterThan(0)
    expect(verdict.progress.faults).toBeGreaterThan(0)
    expect(code).toBe(0)
    expect(judgeFile(history)).toMatchObject({ kept: true, records, transactions })
    expect(survivors()).toEqual([])
    const report = readFileSync(join(scratch, 'leader-kill.html'), 'utf8')
    expect(report).toContain('<h1>Every promise was kept. Nothing was lost.</h1>')
    expect(report).toMatch(
      /chaos run killed node \d.*\n(.*\n)*?.*--depth:1">.*Node \d crashed or was killed/,
    )
    const { silenceMaxMs } = verdict.progress
    measured(`chaos run: ${records.acknowledged} records, unavailable for ${seconds(silenceMaxMs)}`)
  },
)

test(
  'a scenario from a file injects every fault of the network and the disk',
  { timeout: 120_000 },
  async () => {
    const file = join(import.meta.dirname, 'every-fault.ts')
    const history = join(scratch, 'every-fault.jsonl')
    const options = ['--scenario', file, '--duration', '1', '--rate', '100']
    const running = chaosRun(await allocatePorts(), history, ...options)
    const { code, stdout, stderr } = await running.outcome(110_000)
    for (const fault of everyFault.needs) expect(stderr).toMatch(new RegExp(`${fault} node \\d`))
    const verdict = JSON.parse(stdout) as Verdict
    expect(verdict).toMatchObject({ kept: true, lost: 0, duplicated: 0, reordered: 0, doubts: [] })
    expect(code).toBe(0)
    expect(verdict.progress.faults).toBe(everyFault.needs.length)
    // Clients must have stalled, or the network partition had no effect.
    const gaps = Object.groupBy(verdict.progress.each, ({ fault }) => fault.what)
    expect(gaps['unplug']?.[0]?.silenceMs).toBeGreaterThan(400)
    expect(survivors()).toEqual([])
    const reported = verdict.progress.each.map(
      cost => `${cost.fault.what} ${seconds(cost.silenceMs)}`,
    )
    measured(`chaos run: unavailable for ${reported.join(', ')}`)
  },
)

test(
  'a blackout loses nothing that was synced before it was acknowledged, in compacted topics as well',
  { timeout },
  async () => {
    const history = join(scratch, 'blackout.jsonl')
    const running = chaosRun(
      await allocatePorts(),
      history,
      '--scenario',
      'blackout',
      '--duration',
      '1',
    )
    const { code, stdout, stderr } = await running.outcome()
    expect(stderr).toContain('cut-power node 3')
    const verdict = JSON.parse(stdout) as Verdict
    expect(verdict).toMatchObject({ kept: true, lost: 0, doubts: [] })
    expect(verdict.records.acknowledged).toBeGreaterThan(500)
    expect(verdict.compaction).toMatchObject({ topics: 2 })
    expect(verdict.compaction.keys).toBeGreaterThan(30)
    expect(verdict.compaction.cleaned).toBeGreaterThan(0)
    expect(code).toBe(0)
  },
)

// These runs must lose records, which shows that the faults work and that the checker detects loss.
test.each([
  ['blackout', ['--override', 'log.flush.interval.messages=9223372036854775807'], 'cut-power'],
  ['unclean-election', ['--rate', '100'], 'kill'],
])('chaos run finds what %s loses despite acks=all', { timeout }, async (name, args, fault) => {
  const history = join(scratch, `${name}-lossy.jsonl`)
  const port = await allocatePorts()
  const running = chaosRun(port, history, '--scenario', name, '--duration', '1', ...args)
  const { code, stdout } = await running.outcome()
  expect(code).toBe(1)
  const verdict = JSON.parse(stdout) as Verdict
  expect(verdict.kept).toBe(false)
  expect(verdict.lost).toBeGreaterThan(0)
  const losses = verdict.evidence.filter(evidence => evidence.name === 'lost-write')
  for (const { operations } of losses) {
    expect(operations.some(({ what }) => what.includes('(acks=all): acknowledged'))).toBe(true)
    expect(operations.some(({ what }) => what.startsWith(fault))).toBe(true)
  }
  expect(judgeFile(history)).toMatchObject({ lost: verdict.lost })
  measured(`chaos run ${name}: ${verdict.lost} of ${verdict.records.acknowledged} records lost`)
})

test('chaos run finds what acks=1 loses, and exits with 1', { timeout }, async () => {
  const history = join(scratch, 'stranded-leader.jsonl')
  const running = chaosRun(
    await allocatePorts(),
    history,
    '--scenario',
    'stranded-leader',
    '--acks',
    '1',
    '--duration',
    '1',
  )
  const { code, stdout, stderr } = await running.outcome()
  expect(stderr).toContain('kill node')
  expect(code).toBe(1)
  const verdict = JSON.parse(stdout) as Verdict
  expect(verdict).toMatchObject({ kept: false, doubts: [] })
  expect(verdict.lost).toBeGreaterThan(0)
  // The evidence names the lost records: a producer got an acknowledgement for them, and no later
  // poll returned them.
  for (const { name, values, operations } of verdict.evidence) {
    expect(['lost-write', 'unseen']).toContain(name)
    expect(operations.some(({ what }) => what.includes('(acks=1): acknowledged'))).toBe(true)
    expect(operations.some(({ what }) => what.startsWith('kill'))).toBe(true)
    expect(operations.some(({ what }) => what.includes(`reads ${values[0]} at`))).toBe(false)
  }
  expect(judgeFile(history)).toMatchObject({ lost: verdict.lost })
  expect(survivors()).toEqual([])
  measured(`chaos run --acks 1: ${verdict.lost} of ${verdict.records.acknowledged} records lost`)
})
