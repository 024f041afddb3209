import type { History, Send } from '@trimaran/chaos/history'

/** The purpose of a client. Metadata requests and other preparation do not count as progress. */
export type Operation =
  | 'acknowledged write'
  | 'stored write'
  | 'fetch'
  | 'offset commit'
  | 'transaction'
  | 'replay'
  | 'admin request'
  | 'registration'

interface Expectation {
  readonly clients: readonly string[]
  readonly operation: Operation
}

/**
 * W1: every client completes an operation. An idle client satisfies all safety invariants, so no
 * other check would notice that part of the workload is missing.
 */
export class ClientProgress {
  readonly #pending = new Set<Expectation>()
  readonly #history: History
  readonly #committedValues: (topicId: string, partition: number) => readonly unknown[]

  constructor(
    history: History,
    committedValues: (topicId: string, partition: number) => readonly unknown[],
  ) {
    this.#history = history
    this.#committedValues = committedValues
  }

  /** One of the clients suffices, because a group may have more members than partitions. */
  expect(operation: Operation, ...clients: string[]): void {
    if (clients.length > 0) this.#pending.add({ clients, operation })
  }

  completed(operation: Operation, client: string): void {
    for (const each of this.#pending) {
      if (each.operation === operation && each.clients.includes(client)) this.#pending.delete(each)
    }
  }

  isPending(client: string): boolean {
    return [...this.#pending].some(({ clients }) => clients.includes(client))
  }

  /** Describes the clients that have completed nothing yet, or returns null. */
  problem(): string | null {
    for (const each of this.#pending) {
      if (each.operation !== 'stored write') continue
      const isMatch = (send: Send) => each.clients.includes(send.process) && this.#isStored(send)
      if (this.#history.sends.some(isMatch)) this.#pending.delete(each)
    }
    const idle = [...this.#pending].map(
      ({ clients, operation }) => `no ${operation} by ${clients.join(' or ')}`,
    )
    return idle.length === 0 ? null : idle.join('; ')
  }

  #isStored({ partition, values }: Send): boolean {
    const [topicId = '', index] = partition.split('/')
    return this.#committedValues(topicId, Number(index)).includes(values[0])
  }
}
