import { SimClock } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { beforeEach, expect, test } from 'vitest'
import { Shard } from '../src/shard/shard.ts'
import { text } from './requests.ts'
import { SimLog } from './world.ts'

const { NONE, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, MESSAGE_TOO_LARGE } =
  errorCodes

/** The smallest coordinator: a record is a word, and the state of a key is the key. */
class WordShard extends Shard<string, string> {
  protected createKeyState(key: string): string {
    return key
  }
  protected isEvictable(): boolean {
    return true
  }
  protected onLoaded(): void {}
  protected onWriteTimeout(): void {}
  protected onClosed(): void {}
}

let log: SimLog
let shard: WordShard
/** Replayed records, operations and error codes, in the order in which they came. */
let trace: (string | number)[]
const note = (what: string | number): void => void trace.push(what)
const noting = (what: string) => ({ run: () => note(what), reject: note })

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
    stored: { replay: word => note(word) },
    loadBufferBytes: 4096,
    writeTimeoutMs: 5000,
    logEvent: () => {},
    onUnknownOutcome: () => note('lost'),
  })
  await shard.load()
})

/** Holds key `a` until the returned function is called. */
function held(requester = { closed: false }): (result: string) => void {
  const { promise, resolve } = Promise.withResolvers<string>()
  const next = { run: (_key: string, result: string) => note(result), reject: note, requester }
  shard.enqueue('a', { run: key => shard.blockKeyDuring(key, promise, next), reject: null })
  return resolve
}

test('an asynchronous step holds its own key and no other', async () => {
  const finish = held()
  shard.enqueue('a', noting('same key'))
  shard.enqueue('b', noting('other key'))
  finish('result')
  await log.clock.run(1)
  expect(trace).toEqual(['other key', 'result', 'same key'])
  expect([...shard.keyStates()]).toEqual([])
})

test('a shard that closes during a step responds immediately, and ignores the result', async () => {
  const finish = held()
  shard.close()
  expect(trace).toEqual([NOT_COORDINATOR])
  finish('result')
  await log.clock.run(1)
  expect(trace).toEqual([NOT_COORDINATOR])
})

test('queued operations whose connection has closed are rejected, and others run', async () => {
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
  const onComplete = () => {
    shard.enqueue('a', noting('waiting'))
    shard.write('a', ['second'], { onComplete: note })
  }
  shard.enqueue('a', { run: key => shard.write(key, ['first'], { onComplete }), reject: null })
  await log.clock.run(1)
  expect(trace).toEqual(['first', 'second', NONE, 'waiting'])
})

test('records of many long keys go into batches that the log accepts (KAFKA-13099)', async () => {
  const keys = Array.from({ length: 200 }, (_, at) => `${at}`.padEnd(10_000, 'x'))
  shard.writeEach(new Map(keys.map(key => [key, key])), note)
  await log.clock.run(1)
  expect(trace).toEqual([...keys, NONE])
  expect([...shard.keyStates()]).toEqual([])
})

test('a stalled write of many keys rejects their requests, keeps their deadlines, and still takes effect', async () => {
  log.faults.delayMs = () => 6000
  shard.writeEach(new Map(['a', 'b'].map(key => [key, key])), note)
  shard.enqueue('a', noting('request'))
  shard.enqueue('b', { ...noting('deadline'), reject: null })
  await log.clock.run(7000)
  expect(trace).toEqual([COORDINATOR_NOT_AVAILABLE, 'a', 'b', 'deadline', NONE])
})

/**
 * Calls `writePipelined` for the key, and traces the error, or the word in capitals once it is
 * committed.
 */
function writePipelined(key: string, ...words: string[]): void {
  const errorCode = shard.writePipelined(key, words)
  if (errorCode !== NONE) note(errorCode)
  else respond(key, words.join().toUpperCase())
}

const respond = (key: string, what: string) =>
  shard.whenCommitted(key, { onComplete: code => note(code || what), onTimeout: note })
const batchSizes = () => log.batches.map(({ baseOffset, endOffset }) => endOffset - baseOffset)

test('a pipelined write is replayed immediately, and every response for its key waits for its commit', async () => {
  log.faults.delayMs = () => 5
  writePipelined('a', 'one')
  respond('a', 'read of a')
  respond('b', 'read of b')
  await log.clock.run(2)
  writePipelined('a', 'two')
  await log.clock.run(4)
  expect(trace).toEqual(['one', 'read of b', 'two', 'ONE', 'read of a'])
  await log.clock.run(2)
  expect(trace.at(-1)).toBe('TWO')
  expect(shard.hasUncommittedWrites('a')).toBe(false)
})

test('writes after the first in an event loop iteration share batches, and none is split', async () => {
  for (let count = 0; count < 700; count++) writePipelined(`key ${count}`, 'x', 'y', 'z')
  await log.clock.run(1)
  expect(batchSizes()).toEqual([3, 999, 999, 99])
  expect(trace.filter(each => each === 'X,Y,Z')).toHaveLength(700)
})

test('a write that holds its key comes behind the shared batch that it was decided after', async () => {
  writePipelined('a', 'one')
  writePipelined('a', 'two', 'three')
  shard.write('a', ['four'], { onComplete: note })
  await log.clock.run(1)
  expect(batchSizes()).toEqual([1, 2, 1])
})

test('a pipelined write that the log rejects changes nothing (KAFKA-20845)', async () => {
  log.faults.reject = () => NOT_ENOUGH_REPLICAS
  writePipelined('a', 'one', 'two')
  log.faults.reject = () => NONE
  writePipelined('a', 'three')
  writePipelined('a', 'x'.repeat(600_000), 'y'.repeat(600_000))
  await log.clock.run(1)
  expect(trace).toEqual([NOT_ENOUGH_REPLICAS, 'three', MESSAGE_TOO_LARGE, 'THREE'])
})

test('a shared batch that the log rejects closes the shard, and no later decision is written', async () => {
  const rejections = [NONE, NOT_ENOUGH_REPLICAS]
  log.faults.reject = () => rejections.shift() ?? NONE
  writePipelined('a', 'one')
  writePipelined('a', 'two')
  shard.write('b', ['three'], { onComplete: note })
  writePipelined('a', 'four')
  await log.clock.run(1)
  expect(trace).toEqual([
    'one',
    'two',
    NOT_COORDINATOR,
    'ONE',
    NOT_COORDINATOR,
    NOT_COORDINATOR,
    'lost',
  ])
  expect(batchSizes()).toEqual([1])
})

test('records that exceed a batch are split only where that is allowed', async () => {
  const words = ['head', ...Array.from({ length: 1500 }, () => 'target'), 'tail', 'tail']
  shard.writePipelined('a', words, (before, after) => before === 'target' && after === 'target')
  await log.clock.run(1)
  shard.writePipelined('a', words)
  await log.clock.run(1)
  expect(batchSizes()).toEqual([1000, 503, 1503])
})

test('while a pipelined write is stalled, requests fail and nothing more is written', async () => {
  log.faults.delayMs = () => 6000
  writePipelined('a', 'one')
  await log.clock.run(5500)
  respond('a', 'read')
  writePipelined('b', 'two')
  await log.clock.run(1000)
  respond('a', 'later read')
  const unavailable = COORDINATOR_NOT_AVAILABLE
  expect(trace).toEqual(['one', unavailable, unavailable, unavailable, 'ONE', 'later read'])
})

test('a closing shard fails requests that wait for a batch, even one that is not appended yet', () => {
  writePipelined('a', 'one')
  writePipelined('a', 'two')
  shard.close()
  expect(trace).toEqual(['one', 'two', NOT_COORDINATOR, NOT_COORDINATOR])
})

test('split records are accepted together or not at all', async () => {
  const large = 'x'.repeat(400_000)
  expect(shard.writePipelined('a', ['head', large, large.repeat(3)], () => true)).toBe(
    MESSAGE_TOO_LARGE,
  )
  expect(trace).toEqual([])
  const rejections = [NONE, NOT_ENOUGH_REPLICAS]
  log.faults.reject = () => rejections.shift() ?? NONE
  shard.writePipelined('a', [large, large, large], () => true)
  await log.clock.run(1)
  expect([batchSizes(), trace.at(-1)]).toEqual([[1], 'lost'])
})

// A node's clock passes the exception of a timer to its fail-stop handler.
test.for(['a late step', 'the continuation'])('a timer throws the error of %s', async place => {
  const fail = (): never => {
    throw new Error(place)
  }
  function* steps() {
    yield
    if (place === 'a late step') fail()
  }
  log.clock.stepsPerSlice = 1
  shard.enqueue('a', { run: key => shard.blockKeyDuringSteps(key, steps(), fail), reject: null })
  await expect(log.clock.run(1)).rejects.toThrow(place)
})

test('only the latest key states that no operation has changed are retained', () => {
  for (let key = 0; key < 100; key++)
    shard.enqueue(`${key}`, { ...noting('read'), preservesKeyState: true })
  expect([...shard.keyStates()]).toEqual(Array.from({ length: 32 }, (_, index) => `${68 + index}`))
  shard.enqueue('99', noting('change'))
  expect(shard.keyStateOf('99')).toBeUndefined()
})
