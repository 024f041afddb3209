import { SimClock } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { expect, test, vi } from 'vitest'
import { applySchemaChecks, lookUpSchemas } from '../src/schema-validation/produce-phases.ts'
import { queriesPerRoundMax } from '../src/schema-validation/query-rounds.ts'
import { identityOf, RetryOrder } from '../src/schema-validation/retry-order.ts'
import { keyOf, SchemaValidator } from '../src/schema-validation/schema-validator.ts'

const queryOf = (id: number) => ({ id, subject: 'orders-value', addsRecordName: false })
const key = (id: number) => keyOf(queryOf(id))

/** A registry that decides when it is called, and responds `delayMs` later. */
function setUp(...ids: number[]) {
  const clock = new SimClock()
  const warnings = []
  const registry = {
    ids: new Set(ids),
    /** The registered IDs that the registry has already read from its topic. */
    inMemory: new Set(),
    isTopicAvailable: true,
    delayMs: 5,
    invalidationCount: 0,
    roundSizes: [],
    checkSchemas(queries, source) {
      if (source === 'topic') this.roundSizes.push(queries.length)
      const isCurrent = source === 'topic' && this.isTopicAvailable
      const verdicts = queries.map(
        ({ id }) => this.inMemory.has(id) || (isCurrent ? this.ids.has(id) : null),
      )
      const delayMs = source === 'topic' && !isCurrent ? 800 : this.delayMs
      return new Promise(resolve => clock.after(delayMs, () => resolve(verdicts)))
    },
  }
  const logEvent = (_level, phrase) => warnings.push(phrase)
  const validator = new SchemaValidator({ clock, logEvent, schemaRegistry: () => registry })
  const lookUp = (...wanted: number[]) =>
    validator.lookUp(new Map(wanted.map(id => [key(id), queryOf(id)])))
  return { clock, registry, validator, lookUp, warnings }
}

test('a lookup never shares a round that started before it', async () => {
  const { clock, registry, lookUp } = setUp()
  const early = lookUp(1)
  await clock.run(6)
  expect(registry.roundSizes).toEqual([1])
  registry.ids.add(1)
  const late = lookUp(1)
  await clock.run(100)
  expect([(await early).get(key(1)), (await late).get(key(1))]).toEqual([false, true])
})

test('a flood of unknown IDs causes few rounds, and displaces no valid ID', async () => {
  const { clock, registry, validator, lookUp } = setUp(1)
  void lookUp(1)
  for (let ms = 0; ms < 200; ms++) {
    await clock.run(1)
    void lookUp(...Array.from({ length: 500 }, (_, at) => 2 + ms * 500 + at))
  }
  expect(registry.roundSizes.length).toBeLessThanOrEqual(9)
  expect(Math.max(...registry.roundSizes)).toBe(queriesPerRoundMax)
  expect([1, 2].map(id => validator.isKnownValid(key(id)))).toEqual([true, false])
})

test('the cache evicts its oldest IDs when it is full', async () => {
  const ids = Array.from({ length: 50_001 }, (_, at) => at + 1)
  const { clock, validator, lookUp } = setUp(...ids)
  for (let at = 0; at < ids.length; at += queriesPerRoundMax) {
    void lookUp(...ids.slice(at, at + queriesPerRoundMax))
    await clock.run(50)
  }
  expect(ids.filter(id => !validator.isKnownValid(key(id)))).toEqual([1])
})

test('a deletion discards cached verdicts, and those that are on their way', async () => {
  const { clock, registry, validator, lookUp } = setUp(1, 2)
  void lookUp(1)
  await clock.run(100)
  void lookUp(2)
  await clock.run(6)
  expect(registry.roundSizes).toEqual([1, 1])
  registry.invalidationCount++
  await clock.run(100)
  expect([1, 2].map(id => validator.isKnownValid(key(id)))).toEqual([false, false])
})

test('only the first lookup waits for an unresponsive registry', async () => {
  const { clock, registry, validator, lookUp, warnings } = setUp(1, 2)
  registry.delayMs = 3000
  registry.inMemory.add(2)
  const first = lookUp(1)
  await clock.run(1001)
  expect(await first).toEqual(new Map())
  expect(lookUp(2)).toEqual(new Map())
  registry.delayMs = 5
  await clock.run(2100)
  expect(validator.isKnownValid(key(2))).toBe(true)
  expect(lookUp(3)).toBeInstanceOf(Promise)
  expect(warnings).toEqual(['schema IDs cannot be validated'])
})

test("one producer's unknown ID does not delay or fail another's valid ID in an outage", async () => {
  const { clock, registry, lookUp, warnings } = setUp()
  registry.inMemory = new Set([1, 2])
  registry.isTopicAvailable = false
  const within = async (ms: number, id: number) => {
    const verdicts = lookUp(id)
    await clock.run(ms)
    return Promise.race([verdicts, 'still waiting'])
  }
  const unknown = lookUp(9)
  expect(await within(50, 1)).toEqual(new Map([[key(1), true]]))
  await clock.run(1000)
  expect(await unknown).toEqual(new Map())
  expect(await within(50, 9)).toEqual(new Map())
  expect(await within(50, 2)).toEqual(new Map([[key(2), true]]))
  expect(warnings).toEqual(['schema IDs cannot be validated'])
})

test('a request full of unknown IDs stops looking them up, and still accepts known ones', async () => {
  const { clock, validator, lookUp } = setUp(1)
  void lookUp(1)
  await clock.run(100)
  const isKnownValid = vi.spyOn(validator, 'isKnownValid')
  const subjectStrategies = { key: null, value: 'TopicNameStrategy' }
  const topic = { image: { name: 'orders' }, rules: { subjectStrategies } }
  const rejections = []
  const batchOf = (partition: number, ids: number[]) => ({
    partition: {
      topic,
      valid: { topicId: 'orders', partition, header: { producerId: -1, recordCount: ids.length } },
      reject: rejection => (rejections[partition] = rejection),
    },
    scan: {
      references: ids.map((id, at) => ({ part: 'value', id, batchIndexes: [at] })),
      exceededLimit: null,
    },
    unconfirmed: [],
  })
  const unknownIds = (partition: number) =>
    Array.from({ length: 1000 }, (_, at) => 2 + partition * 1000 + at)
  const batches = Array.from({ length: 49 }, (_, at) => batchOf(at, unknownIds(at)))
  const replicas = { partition: () => ({ role: 'leader' }) }
  const job = {
    acks: -1,
    client: { id: 1 },
    context: { schemaValidator: () => validator, replicas },
    schemaChecks: { batches: [...batches, batchOf(49, [1])], verdicts: null },
    pace: { endsStep: () => false },
    runPhase: phase => void phase(Object.assign(job, { position: 0 })),
  }
  const lookingUp = lookUpSchemas(job)
  await clock.run(100)
  await lookingUp
  await applySchemaChecks(job)
  expect(isKnownValid.mock.calls.length).toBeLessThan(1100)
  expect([rejections[0], rejections[48], rejections[49]]).toMatchObject([
    { errorCode: errorCodes.INVALID_RECORD },
    { errorCode: errorCodes.NOT_ENOUGH_REPLICAS, errorMessage: expect.stringContaining('1000') },
    undefined,
  ])
})

test('a batch is recognized by its sequence number, or else by its first record and time', () => {
  const plain = { producerId: -1, producerEpoch: -1, baseSequence: -1, baseTimestampMs: 1 }
  const idempotent = { ...plain, producerId: 7, producerEpoch: 0, baseSequence: 0 }
  const isRetry = (header, changes, firstRecordCrc = 1) =>
    identityOf(header, 1).start === identityOf({ ...header, ...changes }, firstRecordCrc).start
  expect(isRetry(plain, { recordCount: 2 })).toBe(true)
  expect(isRetry(plain, {}, 2)).toBe(false)
  expect(isRetry(plain, { baseTimestampMs: 2 })).toBe(false)
  expect(isRetry(idempotent, { baseTimestampMs: 2 })).toBe(true)
  expect(isRetry(idempotent, { baseSequence: 1 })).toBe(false)
  expect(isRetry(idempotent, { producerId: 8 })).toBe(false)
})

test('a node without a registry confirms no ID, and names the missing setting', () => {
  const validator = new SchemaValidator({ clock: new SimClock(), logEvent() {} })
  expect(validator.lookUp(new Map([[key(1), queryOf(1)]]))).toEqual(new Map())
  expect(validator.unavailableMessage).toContain('Set schema.registry.listener')
})

// A step is a batch, as its first record and its record count, and the verdict on its IDs.
test.each([
  ['are admitted in their first order', 'a1 unknown, b1, c1, c1, b1, a1, c1, b1, c1', 'a b c'],
  ['that were built again end the wait', 'a1 unknown, b1, a2, c1', 'a c'],
  ['that are invalid are not awaited', 'a1 unknown, b1 invalid, c1, c1 invalid, a1, d1', 'a d'],
  ['that fail again keep their place', 'a1 unknown, b1, a1 unknown, b1, a1, b1', 'a b'],
  ['that never come are awaited briefly', 'a1 unknown, b1, wait, c1', 'c'],
])('retries %s', (_name, steps, expected) => {
  const clock = new SimClock()
  const order = new RetryOrder(clock)
  const admitted = []
  for (const step of steps.split(', ')) {
    const [[name, count], verdict = 'valid'] = step.split(' ')
    const batch = { start: name, recordCount: Number(count) }
    if (step === 'wait') clock.advance(2000)
    else if (order.admit('partition', batch, verdict)) admitted.push(name)
  }
  expect([admitted.join(' '), order.isEmpty]).toEqual([expected, true])
})
