import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { HistoryFile, readHistory } from '../src/history-file.ts'
import { History, HistoryReader, faultCosts, checkHistory, median } from '../src/history/index.ts'
import {
  historyOf,
  ok,
  partition,
  poll,
  send,
  kill,
  lossy,
  readToEnd,
} from '@trimaran/test-support/chaos/history-lines'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-history-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const at = { process: 'producer', partition }
const all = { countLeaderAcks: false }

test('a history in which every acknowledged record is read passes', () => {
  const history = historyOf([...lossy.slice(0, 3), poll(16, [0, 1], [1, 2]), readToEnd])
  expect(checkHistory(history, all)).toMatchObject({ kept: true, lost: 0, doubts: [] })
})

test('an empty or incomplete history is inconclusive', () => {
  expect(checkHistory(historyOf([]), all)).toMatchObject({
    kept: false,
    doubts: ['nothing was acknowledged'],
  })
  expect(checkHistory(historyOf([send(1, [1], 1), ok(1, 0, 2)]), all)).toMatchObject({
    kept: false,
    doubts: ['orders/0 was not read to its end'],
  })
  expect(checkHistory(historyOf([send(1, [1], 1, 0), ok(1, 0, 2), readToEnd]), all)).toMatchObject({
    kept: false,
    doubts: ['nothing was acknowledged'],
  })
})

test('anomalies are counted by name, and three of each are shown', () => {
  const repeated = Array.from({ length: 5 }, (_, value) => [value, value + 5])
  const history = historyOf([
    send(1, [0, 1, 2, 3, 4], 1),
    poll(5, ...repeated.map(([offset = 0], value): [number, number] => [offset, value])),
    poll(6, ...repeated.map(([, offset = 0], value): [number, number] => [offset, value])),
  ])
  const verdict = checkHistory(history, all)
  expect(verdict.duplicated).toBe(5)
  expect(verdict.evidence).toHaveLength(3)
})

test('the cost of a fault is the longest acknowledgement gap on one partition until the next fault', () => {
  const steady = (first: number, times: readonly number[], of = partition): object[] =>
    times.flatMap((time, index) => [
      { ...send(first + index, [first + index], time - 1), partition: of },
      ok(first + index, index, time),
    ])
  const history = historyOf([
    kill(1, 100),
    kill(2, 1000),
    ...steady(1, [50, 90, 400, 450, 990, 1010, 1100]),
    // A gap that starts just before a fault is attributed to this fault, not the previous one.
    ...steady(100, [50, 95, 105, 500, 999, 1650, 1660], 'orders/1'),
  ])
  expect(faultCosts(history).map(({ partition: of, silenceMs }) => [of, silenceMs])).toEqual([
    ['orders/0', 540],
    ['orders/1', 651],
  ])
})

test('the median of an even count is the mean of the two middle values', () => {
  expect([median([]), median([3]), median([9, 1]), median([4, 9, 1])]).toEqual([0, 3, 5, 4])
})

test('simultaneous faults count as one, and each gets the whole cost', () => {
  const history = historyOf([
    send(1, [1], 1),
    ok(1, 0, 10),
    kill(1, 20),
    kill(2, 22),
    kill(3, 60),
    send(2, [2], 70),
    ok(2, 1, 2010),
    kill(1, 3000),
    poll(4000, [0, 1], [1, 2]),
    readToEnd,
  ])
  expect(faultCosts(history).map(({ silenceMs }) => silenceMs)).toEqual([2000, 2000, 2000, 0])
})

test('a partition that never recovers is unavailable until the end of the history', () => {
  const history = historyOf([
    send(1, [1], 1),
    ok(1, 0, 2),
    kill(1, 10),
    send(2, [2], 11),
    { f: 'send', type: 'info', op: 2, time: 500 },
  ])
  expect(faultCosts(history)).toMatchObject([{ silenceMs: 498 }])
})

test.each([
  ['{"f":"send","type":"invoke","op":1}', '"process" must be a string'],
  ['{"f":"send","type":"ok","op":9,"time":1}', 'operation 9 completes but was never invoked'],
  ['{"f":"poll","process":"a","partition":"b","time":1,"records":[[1]]}', '[offset, value]'],
  ['{"f":"jump"}', '"f" must name an operation'],
  ['[]', 'expected a JSON object'],
])('%s is rejected', (line, why) => {
  expect(() => new HistoryReader(new History()).parseLine(line)).toThrow(why)
})

test('every kind of line is read into its part of the history', () => {
  const group = { process: 'a', group: 'g', partition, generation: 1 }
  const history = historyOf([
    { f: 'delete', partition: 'orders/9' },
    { f: 'list-offset', ...at, time: 2, leaderEpoch: 1, offset: 3 },
    { f: 'assign', ...group, member: 'm', partitions: [partition], time: 1 },
    { f: 'commit', type: 'invoke', op: 1, ...group, offset: 5, time: 2 },
    { f: 'commit', type: 'ok', op: 1, time: 3 },
    { f: 'offset-fetch', ...group, offset: 4, invoked: 4, time: 5 },
    { f: 'note', anything: true },
  ])
  expect(history.deleted).toEqual(new Set(['orders/9']))
  expect(history.endOffsets).toMatchObject([{ leaderEpoch: 1, offset: 3, invokedAt: 2 }])
  expect(history.assignments).toMatchObject([{ memberId: 'm', partitions: [partition] }])
  expect(checkHistory(history, all).anomalies).toEqual({ 'lost-commit': 1 })
})

test('a history file is read back completely, except for a truncated last line', async () => {
  const path = join(scratch, 'cut.jsonl')
  const file = new HistoryFile(path)
  const op = file.beginSend({ ...at, values: [1, 2], acks: -1, atMostOnce: true })
  file.recordFault('kill', 1, true)
  file.recordAcknowledged(op, 7)
  const lost = file.beginSend({ ...at, values: [3], acks: -1, atMostOnce: true })
  file.recordUnknown(lost, 'no response')
  file.recordPoll({ ...at, stream: 'x', invokedAt: 1, records: [{ offset: 7, value: 1 }] })
  file.recordFinalRead(partition, 'reader')
  file.close()
  writeFileSync(path, `${readFileSync(path, 'utf8')}{"f":"send","type":"inv`)
  const history = await readHistory(path)
  expect(history.sends).toMatchObject([
    { values: [1, 2], status: 'acked', baseOffset: 7, acks: -1, atMostOnce: true },
    { values: [3], status: 'unknown', baseOffset: -1 },
  ])
  expect(history.polls).toMatchObject([{ stream: 'x', records: [{ offset: 7, value: 1 }] }])
  expect(history.faults).toMatchObject([{ what: 'kill', node: 1, harms: true }])
  expect(history.finallyRead).toEqual(new Set([partition]))
  expect(history.finalStreams).toEqual(new Map([[partition, 'reader']]))
})

test.each([
  ['a byte-order mark', '\uFEFF', '\n'],
  ['CR LF', '', '\r\n'],
  ['CR alone', '', '\r'],
] as const)('a history with %s is read like any other', async (_, mark, end) => {
  const path = join(scratch, 'saved.jsonl')
  const lines = lossy.map(line => `${JSON.stringify(line)}${end}`)
  writeFileSync(path, mark + lines.join(''))
  expect(checkHistory(await readHistory(path), all)).toEqual(checkHistory(historyOf(lossy), all))
})

test.each([
  ['UTF-16', Buffer.from('\uFEFF{"f":"note"}\n', 'utf16le')],
  ['UTF-16 without a byte order mark', Buffer.from('{"f":"note"}', 'utf16le')],
  ['Windows-1252', Buffer.from('{"f":"note","text":"é"}\n', 'latin1')],
])('a history in %s is rejected', async (_, bytes) => {
  const path = join(scratch, 'saved.jsonl')
  writeFileSync(path, bytes)
  await expect(readHistory(path)).rejects.toThrow(`${path} is not UTF-8 text`)
})

test.each([
  ['within a character', Buffer.from('{"f":"note","text":"é').subarray(0, -1)],
  ['with the zeros of an unwritten block', Buffer.alloc(64)],
])('a history that a crash ended %s is read', async (_, tail) => {
  const path = join(scratch, 'saved.jsonl')
  const lines = lossy.map(line => Buffer.from(`${JSON.stringify(line)}\n`))
  writeFileSync(path, Buffer.concat([...lines, tail]))
  expect(checkHistory(await readHistory(path), all)).toEqual(checkHistory(historyOf(lossy), all))
})
