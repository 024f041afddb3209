/** Builds histories from lines in the format of docs/history-format.md. */
import { History, HistoryReader } from '../src/history/index.ts'

export function historyOf(lines: readonly object[]): History {
  const history = new History()
  const reader = new HistoryReader(history)
  for (const line of lines) reader.take(JSON.stringify(line))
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
