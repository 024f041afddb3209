/** Finds the faults that a test armed and that never fired, such as one with a misspelled topic. */
import { formatValue } from '../../support/warnings.ts'
import type { ArmOptions, LoggedRequest } from '../fault-api.ts'

/** Enough to spot a misspelling. A client can send any number of distinct names. */
const namesMax = 20

interface FaultState {
  readonly hasFired: () => boolean
  /** Returns a message if the fault fired only after the test's checks. */
  readonly describeIfLate?: () => string | null
}

interface ArmedFault extends FaultState {
  /** The call that armed it, as source code. */
  readonly call: string
  /** For each API, the number of requests since then, and the names in them. */
  readonly seen: Map<string, { count: number; readonly names: Map<string, Set<unknown>> }>
}

const namesIn = (request: LoggedRequest): Record<string, readonly unknown[]> => ({
  topics: request.topics.map(({ topic }) => topic),
  partitions: request.topics.flatMap(({ partitions }) => partitions),
  groups: request.groups,
  'transactional IDs': request.transactionalIds,
  clients: request.clientId === null ? [] : [request.clientId],
  nodes: [request.nodeId],
})

export class ArmedFaults {
  readonly #faults = new Set<ArmedFault>()

  /** Returns a function that withdraws the fault, for when the test has dealt with it itself. */
  add(
    method: string,
    args: readonly unknown[],
    options: ArmOptions,
    state: FaultState,
  ): () => void {
    const call = `${method}(${[...args, options].map(formatValue).join(', ')})`
    const fault = { ...state, call, seen: new Map() }
    if (options.optional !== true) this.#faults.add(fault)
    return () => void this.#faults.delete(fault)
  }

  onRequest(request: LoggedRequest): void {
    for (const { hasFired, seen } of this.#faults) {
      if (hasFired()) continue
      const requests = seen.getOrInsertComputed(request.api, () => ({ count: 0, names: new Map() }))
      requests.count++
      for (const [kind, names] of Object.entries(namesIn(request))) {
        const known = requests.names.getOrInsertComputed(kind, () => new Set())
        for (const name of names) if (known.size < namesMax) known.add(name)
      }
    }
  }

  /** Describes each fault that has not fired in time. It is reported only once. */
  takeUnfired(): string[] {
    const faults = [...this.#faults]
    this.#faults.clear()
    return faults.flatMap(each =>
      each.hasFired() ? (each.describeIfLate?.() ?? []) : describeUnfired(each),
    )
  }
}

function describeUnfired({ call, seen }: ArmedFault): string {
  const lines = [...seen].map(([api, { count, names }]) => {
    const lists = [...names].flatMap(([kind, each]) =>
      each.size === 0 ? [] : `${kind} ${[...each].join(', ')}`,
    )
    return `  ${count} ${api}: ${lists.join('; ')}`
  })
  const none = "No client has sent a request since then. The test kit's own requests do not count."
  return [
    `${call} never fired. ${lines.length === 0 ? none : 'The requests since then:'}`,
    ...lines,
    'Correct its options, or wait for it before the test ends. If it need not fire, add optional: true.',
  ].join('\n')
}
