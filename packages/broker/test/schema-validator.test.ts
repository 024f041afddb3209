import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test } from 'vitest'
import { RetryOrder } from '../src/schema-validation/retry-order.ts'
import {
  keyOf,
  queriesPerRoundMax,
  SchemaValidator,
} from '../src/schema-validation/schema-validator.ts'

const queryOf = (id: number) => ({ id, subject: 'orders-value', addsRecordName: false })
const key = (id: number) => keyOf(queryOf(id))

/** A registry that decides when it is called, and responds `delayMs` later. */
function setUp(...ids: number[]) {
  const clock = new SimClock()
  const warnings = []
  const registry = {
    ids: new Set(ids),
    delayMs: 5,
    invalidationCount: 0,
    roundSizes: [],
    checkSchemas(queries) {
      this.roundSizes.push(queries.length)
      const verdicts = queries.map(({ id }) => this.ids.has(id))
      return new Promise(resolve => clock.after(this.delayMs, () => resolve(verdicts)))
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
  await clock.run(1)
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
  await clock.run(1)
  registry.invalidationCount++
  await clock.run(100)
  expect([1, 2].map(id => validator.isKnownValid(key(id)))).toEqual([false, false])
})

test('only the first lookup waits for an unresponsive registry', async () => {
  const { clock, registry, validator, lookUp, warnings } = setUp(1, 2)
  registry.delayMs = 3000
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
    const batch = { firstRecordCrc: name.charCodeAt(0), recordCount: Number(count) }
    if (step === 'wait') clock.advance(2000)
    else if (order.admit('partition', batch, verdict)) admitted.push(name)
  }
  expect([admitted.join(' '), order.isEmpty]).toEqual([expected, true])
})
