import { SimClock } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { beforeEach, expect, test } from 'vitest'
import { Shard } from '../src/shard/shard.ts'
import { text } from './requests.ts'
import { SimLog } from './world.ts'

const { NONE, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE } = errorCodes

/** The smallest coordinator: a record is a word, and the subject of a key is the key. */
class WordShard extends Shard<string, string> {
  protected newSubject(key: string): string {
    return key
  }
  protected isResting(): boolean {
    return true
  }
  protected onLoaded(): void {}
  protected onStalled(): void {}
  protected onClosed(): void {}
}

let log: SimLog
let shard: WordShard
/** Replayed records, operations and error codes, in the order in which they came. */
let trace: (string | number)[]
const note = (what: string | number): void => void trace.push(what)
const noting = (what: string) => ({ run: () => note(what), refuse: note })

beforeEach(async () => {
  log = new SimLog(new SimClock())
  trace = []
  shard = new WordShard({
    name: 'word coordinator',
    partition: 0,
    leaderEpoch: log.lead(0),
    clock: log.clock,
    log: log.of(0),
    codec: { encode: word => ({ key: text(word), value: null }), decode: () => null },
    stored: { replay: note },
    loadBufferBytes: 4096,
    writeTimeoutMs: 5000,
    logEvent: () => {},
    onLost: () => {},
  })
  await shard.load()
})

/** Holds key `a` until the returned function is called. */
function held(requester = { closed: false }): (result: string) => void {
  const { promise, resolve } = Promise.withResolvers<string>()
  const next = { run: (_key: string, result: string) => note(result), refuse: note, requester }
  shard.enqueue('a', { run: key => shard.holdDuring(key, promise, next), refuse: null })
  return resolve
}

test('an asynchronous step holds its own key and no other', async () => {
  const finish = held()
  shard.enqueue('a', noting('same key'))
  shard.enqueue('b', noting('other key'))
  finish('result')
  await log.clock.run(1)
  expect(trace).toEqual(['other key', 'result', 'same key'])
  expect([...shard.subjects()]).toEqual([])
})

test('a shard that closes during a step answers at once, and ignores the result', async () => {
  const finish = held()
  shard.close()
  expect(trace).toEqual([NOT_COORDINATOR])
  finish('result')
  await log.clock.run(1)
  expect(trace).toEqual([NOT_COORDINATOR])
})

test('operations whose connection has closed are refused in their turn, and others run', async () => {
  const requester = { closed: false }
  const finish = held(requester)
  shard.enqueue('a', { ...noting('given up'), requester })
  shard.enqueue('a', noting('wanted'))
  requester.closed = true
  finish('result')
  await log.clock.run(1)
  expect(trace).toEqual([COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE, 'wanted'])
})

test('a write that follows from a settled one comes before any waiting operation', async () => {
  const settled = () => {
    shard.enqueue('a', noting('waiting'))
    shard.write('a', ['second'], { settled: note })
  }
  shard.enqueue('a', { run: key => shard.write(key, ['first'], { settled }), refuse: null })
  await log.clock.run(1)
  expect(trace).toEqual(['first', 'second', NONE, 'waiting'])
})

test('records of many long keys go into batches that the log accepts (KAFKA-13099)', async () => {
  const keys = Array.from({ length: 200 }, (_, at) => `${at}`.padEnd(10_000, 'x'))
  shard.writeEach(new Map(keys.map(key => [key, key])), note)
  await log.clock.run(1)
  expect(trace).toEqual([...keys, NONE])
  expect([...shard.subjects()]).toEqual([])
})

test('a stalled write of many keys refuses their requests, keeps their deadlines, and still counts', async () => {
  log.faults.delayMs = () => 6000
  shard.writeEach(new Map(['a', 'b'].map(key => [key, key])), note)
  shard.enqueue('a', noting('request'))
  shard.enqueue('b', { ...noting('deadline'), refuse: null })
  await log.clock.run(7000)
  expect(trace).toEqual([COORDINATOR_NOT_AVAILABLE, 'a', 'b', 'deadline', NONE])
})
