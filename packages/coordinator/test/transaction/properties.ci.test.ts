import { must, Prng, runToCompletion } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { ProducerIdResponse, ProducerIdAndEpoch } from '../../src/index.ts'
import { isValidTransition } from '../../src/transaction/transaction.ts'
import { adding, ending, identity, initializing, TransactionWorld } from './transaction-world.ts'

const { NONE } = errorCodes
const named = ({ producerId, producerEpoch }: ProducerIdAndEpoch) =>
  `${producerId}/${producerEpoch}`

/**
 * Two producers of version 2 compete for one id and send old requests again, while writes fail and
 * leaders change.
 */
class Contest {
  readonly world = new TransactionWorld({ firstEpoch: 32_760, timeoutCheckIntervalMs: 50 })
  readonly responses: Promise<unknown>[] = []
  // A transaction is named by the identity of its producer.
  readonly owners = new Map<string, Set<number>>()
  readonly outcomes = new Map<string, Set<boolean>>()
  readonly added = new Set<string>()
  readonly marked = new Set<string>()
  readonly #random: Prng
  readonly #producers = [identity(-1, -1), identity(-1, -1)]
  readonly #sent: (() => Promise<void>)[] = []

  constructor(seed: number) {
    const random = (this.#random = new Prng(seed))
    const { world } = this
    world.log.faults.delayMs = () => random.between(0, 8)
    world.log.faults.reject = () => (random.chance(1, 12) ? errorCodes.NOT_ENOUGH_REPLICAS : NONE)
    world.onMarker = marker => {
      const transaction = named(identity(marker.producerId, marker.producerEpoch - 1))
      note(this.outcomes, transaction, marker.isCommit)
      world.clock.after(random.pick([0, 3, 10, 20, 150]), () => {
        if (!marker.isCancelled) this.marked.add(`${transaction} ${marker.partition}`)
        marker.respond()
      })
    }
  }

  async step(): Promise<void> {
    const { world } = this
    const random = this.#random
    if (random.chance(1, 20)) {
      await world.elect(random.between(0, 1), {
        keepTo: world.log.endOffset() - random.between(0, 1),
      })
      world.clock.after(random.between(0, 20), () => world.log.replicate())
    }
    const request = this.#drawRequest(random.chance(1, 5) ? 1 : 0)
    this.#sent.push(request)
    this.responses.push(request())
    if (random.chance(1, 4)) this.responses.push(random.pick(this.#sent.slice(-8))())
    await world.clock.run(random.pick([0, 2, 10, 30, 100]))
  }

  #drawRequest(owner: number): () => Promise<void> {
    const { world } = this
    const producer = must(this.#producers[owner], 'a producer')
    const kind = this.#random.pick([
      'start',
      'init',
      'commit',
      'commit',
      'abort',
      0,
      0,
      1,
      1,
      2,
      2,
    ] as const)
    const take = ({ errorCode, ...next }: ProducerIdResponse) => {
      if (errorCode !== NONE) return
      expect(next.producerEpoch).toBeLessThan(32_767)
      note(this.owners, named(next), owner)
      this.#producers[owner] = next
    }
    return async () => {
      if (typeof kind === 'number') {
        const [errorCode] = await world.coordinator.addPartitions(adding(producer, [kind]))
        if (errorCode === NONE) this.added.add(`${named(producer)} ${kind}`)
      } else if (kind === 'start' || kind === 'init') {
        take(
          await world.coordinator.initProducerId(
            initializing({ transactionTimeoutMs: 100, ...(kind === 'init' && producer) }),
          ),
        )
      } else {
        const isCommit = kind === 'commit'
        const response = await world.coordinator.endTransaction(ending(producer, { isCommit }))
        if (response.errorCode === NONE) note(this.outcomes, named(producer), isCommit)
        take(response)
      }
    }
  }
}

function note<T>(sets: Map<string, Set<T>>, key: string, value: T): void {
  sets.set(key, (sets.get(key) ?? new Set<T>()).add(value))
}

test('under faults an identity has one owner, a transaction one outcome, and each partition its marker (T3–T6)', async () => {
  const phrases = new Set<string>()
  for (let seed = 1; seed <= 100; seed++) {
    const contest = new Contest(seed)
    const world = await contest.world.elect(0)
    for (let step = 0; step < 200; step++) await contest.step()
    await world.wait(Promise.all(contest.responses), 10_000)
    const values = world.batches().flatMap(batch => batch.map(record => record.value))
    expect({
      seed,
      ambiguous: [...contest.owners, ...contest.outcomes].filter(([, set]) => set.size > 1),
      unmarked: [...contest.added].filter(each => !contest.marked.has(each)),
      illegal: values.filter((value, at) => !isValidTransition(values[at - 1] ?? null, value)),
      ...runToCompletion(world.coordinator.countsInSteps()),
    }).toMatchObject({ seed, ambiguous: [], unmarked: [], illegal: [], ongoing: 0, completing: 0 })
    const described = world.coordinator.describe('t')
    world.log.batches = world.log.batches.slice(-1)
    await world.elect(1)
    expect(world.coordinator.describe('t'), 'the state after compaction').toEqual(described)
    for (const phrase of world.phrases) phrases.add(phrase)
    for (const { kind, facts } of world.emitted) phrases.add(`${kind} ${facts.reason}`)
  }
  const rare = [
    'producer id rotated',
    'transaction.aborted timeout',
    'transaction.aborted fenced',
    'transaction resumed',
    'transaction end repeated',
    'transaction end too late',
  ]
  expect(rare.filter(phrase => !phrases.has(phrase))).toEqual([])
})
