/** Builds histories from lines in the format of docs/reference/history-format.md. */
import { History, HistoryReader } from '../../../packages/chaos/src/history/index.ts'

export function historyOf(lines: readonly object[]): History {
  const history = new History()
  const reader = new HistoryReader(history)
  for (const line of lines) reader.parseLine(JSON.stringify(line))
  return history
}

export const partition = 'orders/0'
export const send = (op: number, values: number[], time: number, acks = -1): object => ({
  f: 'send',
  type: 'invoke',
  op,
  time,
  values,
  acks,
  idempotent: true,
  process: 'producer',
  partition,
})
export const ok = (op: number, offset: number | undefined, time: number): object => ({
  f: 'send',
  type: 'ok',
  op,
  time,
  offset,
})
export const poll = (time: number, ...records: [number, number][]): object => ({
  f: 'poll',
  time,
  invoked: time,
  process: 'reader',
  partition,
  records,
})

export const readToEnd = { f: 'read-to-end', partition }
export const kill = (node: number, time: number): object => ({
  f: 'fault',
  time,
  what: 'kill',
  node,
  harms: true,
})

/** The example in the description of the format. */
export const lossy = [
  send(1, [1, 2], 10.5),
  kill(2, 12),
  ok(1, 0, 14.1),
  poll(16, [0, 1]),
  readToEnd,
]
