import { expect, test } from 'vitest'
import { checkHistory } from '@trimaran/chaos/history'
import { verdictLines } from '../src/commands/chaos-verdict.ts'
import {
  historyOf,
  lossy,
  ok,
  poll,
  readToEnd,
  send,
} from '@trimaran/test-support/chaos/history-lines'

const all = { countLeaderAcks: false }

test('a verdict counts what was acknowledged, and shows what was lost with the fault in between', () => {
  const verdict = checkHistory(historyOf(lossy), all)
  expect(verdict).toMatchObject({
    kept: false,
    records: { acknowledged: 2, unknown: 0, refused: 0, read: 1 },
    lost: 1,
    duplicated: 0,
    reordered: 0,
    anomalies: { unseen: 1 },
  })
  expect(verdictLines(verdict, 'orders.jsonl', all).join('\n')).toMatchInlineSnapshot(`
    "A promise was broken.

      acknowledged  2 records
      lost          1
      duplicated    0
      reordered     0
      faults        1
      no progress   2 ms median, 2 ms at most (kill node 2)
      stalest read  2 ms behind (reader, orders/0)
      history       orders.jsonl

    P1 unseen: 2 of producer in orders/0, acked at 1
        0.011 s  producer  sends 1 to 2 (acks=all): acknowledged at offset 0 to 1 after 3.6 ms
        0.012 s  fault  kill node 2
        0.016 s  reader  reads 1 at 0"
  `)
})

test('a loss with acks=1 is reported only on request', () => {
  const history = historyOf([send(1, [1], 1, 1), ok(1, 0, 2), readToEnd])
  const uncounted = checkHistory(history, all)
  expect(uncounted).toMatchObject({ kept: true, lost: 0, records: { leaderOnly: 1 } })
  const hint = '1 record acknowledged with acks=1 not checked; use --count-acks-1 to include them'
  const lines = verdictLines(uncounted, 'x', all)
  expect(lines.join(' ').replaceAll(/ +/g, ' ')).toContain(hint)
  expect(lines.filter(line => line.length > 80)).toEqual([])
  // Those records may have been lost, so the headline must not claim otherwise.
  expect(lines[0]).toBe('Every promise was kept.')
  const counting = { countLeaderAcks: true }
  const counted = checkHistory(history, counting)
  expect(counted).toMatchObject({ kept: false, lost: 1 })
  expect(verdictLines(counted, 'x', counting).join('\n')).not.toContain('--count-acks-1')
})

test('unavailability is reported per fault type if there are several types', () => {
  const fault = (at: number, what: string): object => ({
    f: 'fault',
    time: at,
    what,
    node: 1,
    harms: true,
  })
  const history = historyOf([
    fault(0, 'kill'),
    send(1, [1], 1),
    ok(1, 0, 1000),
    fault(2000, 'unplug'),
    send(2, [2], 2001),
    ok(2, 1, 5000),
    poll(6000, [0, 1], [1, 2]),
    readToEnd,
  ])
  const text = verdictLines(checkHistory(history, all), 'x', all).join('\n')
  expect(text).toMatch(/kill +1 s median, 1 s at most, 1 fault\n +unplug +4 s median/)
})

test.each([
  [1, '1 old record removed'],
  [0, 'no segment was cleaned'],
])('the report says that compaction has cleaned %i records', (cleaned, text) => {
  const verdict = {
    ...checkHistory(historyOf([]), all),
    compaction: { topics: 1, keys: 2, cleaned },
  }
  expect(verdictLines(verdict, 'x', all).join('\n')).toContain(`1 topic, 2 keys checked; ${text}`)
})

test('a history with transactions reports their outcomes and one line per transaction anomaly', () => {
  const history = historyOf([
    { f: 'txn', type: 'invoke', op: 1, time: 1, process: 'producer' },
    { ...send(2, [1], 2), transaction: 1 },
    ok(2, 0, 3),
    { f: 'txn', type: 'fail', op: 1, time: 4 },
    poll(5, [0, 1]),
    readToEnd,
  ])
  expect(verdictLines(checkHistory(history, all), 'x', all).slice(2, 11)).toEqual([
    '  acknowledged  0 records',
    '  lost          0',
    '  duplicated    0',
    '  reordered     0',
    '  transactions  0 commits, 1 abort, 0 unknown outcomes',
    '  torn          0',
    '  aborted reads 1',
    '  left hanging  0',
    '  history       x',
  ])
})

test('a verdict without a loss says so in its first line', () => {
  const history = historyOf([send(1, [1], 1), ok(1, 0, 2), poll(3, [0, 1]), readToEnd])
  expect(verdictLines(checkHistory(history, all), 'x', all)[0]).toBe(
    'Every promise was kept. Nothing was lost.',
  )
})
