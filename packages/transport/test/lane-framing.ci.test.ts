import { expect, test } from 'vitest'
import { ClusterError, concatBytes, Prng } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { encodePart, encodeReceipt } from '../src/rpc/envelope.ts'
import { frameBytesMax } from '../src/rpc/frame-pieces.ts'
import { LaneFraming } from '../src/rpc/lane-framing.ts'

const mebibyte = 1024 * 1024
/** A frame starts like an envelope, and its second byte identifies it. */
function frameOf(name, sizeBytes) {
  const frame = new Uint8Array(sizeBytes)
  frame.set([0x22, name])
  return [frame]
}

/** Two ends of a link with a bandwidth, a delay and buffers without a limit, in virtual time. */
function link(bytesPerMs, delayMs = 1) {
  const clock = new SimClock()
  const ends = [0, 1].map(index => {
    let freeMs = 0
    const end = { arrived: [], messageCount: 0, moved: [] }
    end.framing = new LaneFraming({
      clock,
      quorumFrameMoved: direction => end.moved.push(direction),
      write(pieces) {
        const message = concatBytes(pieces)
        const other = ends[1 - index]
        end.messageCount++
        freeMs = Math.max(freeMs, clock.monotonicMs()) + message.length / bytesPerMs
        clock.wakeAt(freeMs + delayMs, () => {
          const frame = other.framing.receive(message)
          if (frame) other.arrived.push({ name: frame[1], frame, atMs: clock.monotonicMs() })
        })
      },
    })
    return end
  })
  return { clock, a: ends[0], b: ends[1] }
}

test.each([
  ['1 Mbit/s', 125, 1, 600],
  ['20 Mbit/s', 2_500, 1, 400],
  ['20 Mbit/s, 300 ms apart', 2_500, 150, 500],
])(
  'at %s large frames fill the link both ways, and a vote waits for neither',
  (_, bytesPerMs, delayMs, voteMaxMs) => {
    const { clock, a, b } = link(bytesPerMs, delayMs)
    for (const { framing } of [a, b]) framing.send(frameOf(255, bytesPerMs * 20_000), 'records')
    const startMs = clock.monotonicMs()
    for (let vote = 0; vote < 35; vote++) {
      a.framing.send(frameOf(vote, 100), 'quorum')
      clock.advance(1_000)
    }
    const votes = b.arrived.filter(({ name }) => name !== 255)
    const waits = votes.map(({ name, atMs }) => atMs - startMs - name * 1_000)
    // The window needs a moment to find its size.
    expect(Math.max(...waits)).toBeLessThan(1_000)
    expect(Math.max(...waits.slice(4))).toBeLessThan(voteMaxMs)
    expect([a.arrived.length, b.arrived.length]).toEqual([1, 36])
  },
)

test('frames arrive intact, and in order within each lane', () => {
  const { clock, a, b } = link(10_000)
  const random = new Prng(1)
  const sent = Array.from({ length: 60 }, (_, name) => {
    const frame = random.bytes(random.chance(1, 2) ? 20 : random.between(2, 200_000))
    frame.set([0x22, name])
    const lane = name % 2 === 0 ? 'records' : 'controller'
    const cut = random.between(0, frame.length)
    a.framing.send([frame.subarray(0, cut), frame.subarray(cut)], lane)
    clock.advance(random.between(0, 5))
    return frame
  })
  clock.advance(5_000)
  for (const { name, frame } of b.arrived) expect(Buffer.compare(frame, sent[name])).toBe(0)
  for (const rest of [0, 1]) {
    const names = b.arrived.map(({ name }) => name).filter(name => name % 2 === rest)
    expect(names).toEqual(Array.from({ length: 30 }, (_, index) => 2 * index + rest))
  }
})

test('on a fast link under load a frame is one message, and receipts are rare', () => {
  const { clock, a, b } = link(1_000_000, 0.1)
  const load = count => {
    for (let each = 0; each < count; each++) {
      a.framing.send(frameOf(1, 100_000), 'records')
      clock.advance(2)
    }
  }
  load(100)
  a.messageCount = b.messageCount = 0
  load(100)
  expect(a.messageCount).toBe(100)
  expect(b.messageCount).toBeLessThanOrEqual(10)
})

test('at 20 MB/s a full fetch response is one message', () => {
  const { clock, a } = link(1_000_000, 0.1)
  for (let each = 0; each < 40; each++) {
    if (each === 20) a.messageCount = 0
    a.framing.send(frameOf(1, 1_000_000), 'records')
    clock.advance(50)
  }
  expect(a.messageCount).toBe(20)
})

test("both ends see a frame's progress and completion", () => {
  const { clock, a, b } = link(1_000)
  const states = () => [
    a.framing.transfer('quorum', 'outgoing'),
    b.framing.transfer('quorum', 'incoming'),
  ]
  expect(states()).toEqual([null, null])
  a.framing.send(frameOf(1, mebibyte), 'quorum')
  clock.advance(600)
  for (const { movedMs, isUnfinished } of states()) {
    expect(isUnfinished).toBe(true)
    expect(clock.monotonicMs() - movedMs).toBeLessThan(100)
  }
  expect([a.moved[0], b.moved[0]]).toEqual(['outgoing', 'incoming'])
  clock.advance(600)
  expect(states().map(({ isUnfinished }) => isUnfinished)).toEqual([false, false])
})

test('records of any size are accepted, other frames and queues have limits, and each rejection has a reason', () => {
  const ports = { clock: new SimClock(), write: () => {}, quorumFrameMoved: () => {} }
  const huge = Array.from({ length: 130 }).fill(new Uint8Array(mebibyte))
  const framing = new LaneFraming(ports)
  expect(framing.send(huge, 'controller')).toMatch(/exceeds the limit/)
  expect([framing.send(huge, 'records'), framing.send(huge, 'records')]).toEqual([null, null])
  expect(framing.send(frameOf(1, 10), 'records')).toMatch(/already queued for the link/)
  expect(framing.send(frameOf(1, 10), 'quorum')).toBeNull()

  const receive = message => () => new LaneFraming(ports).receive(concatBytes(message))
  const piece = [new Uint8Array(10)]
  expect(receive(encodePart(3, frameBytesMax + 1, piece))()).toBeNull()
  for (const message of [
    encodePart(0, frameBytesMax + 1, piece),
    encodePart(5, 100, piece),
    encodePart(0, 5, piece),
    encodeReceipt(1),
  ])
    expect(receive(message)).toThrow(ClusterError)
})
