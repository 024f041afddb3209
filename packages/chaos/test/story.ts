import { History, type Poll, type Send, type Transaction } from '../src/history/history.ts'
import { partition } from '@trimaran/test-support/chaos/history-lines'

function recordOf(text: string): Poll['records'][number] {
  const [value, offset] = text.split('@')
  return { offset: Number(offset), value: Number(value) }
}

/** Builds a history whose operations follow each other in time. */
export class Story extends History {
  #time = 0

  send(values: number[], baseOffset: number, more: Partial<Send> = {}): this {
    const invokedAt = ++this.#time
    const base: Send = {
      process: 'producer',
      partition,
      values,
      acks: -1,
      atMostOnce: true,
      invokedAt,
      endedAt: ++this.#time,
      status: 'acked',
      baseOffset,
    }
    this.sends.push({ ...base, ...more })
    return this
  }

  /** Records are written as `value@offset`, separated by spaces. */
  poll(records: string, more: Partial<Poll> = {}): this {
    const invokedAt = ++this.#time
    const base: Poll = {
      process: 'consumer',
      partition,
      stream: 'consumer',
      invokedAt,
      endedAt: ++this.#time,
      records: records.split(' ').map(recordOf),
    }
    this.polls.push({ ...base, ...more })
    return this
  }

  transaction(id: number, more: Partial<Transaction> = {}): this {
    const base = {
      id,
      process: `t${id}`,
      invokedAt: id,
      endedAt: 100 + id,
      status: 'acked' as const,
    }
    this.transactions.push({ ...base, ...more })
    return this
  }

  readToEnd(): this {
    this.finallyRead.add(partition)
    return this
  }
}

export const story = (): Story => new Story()
