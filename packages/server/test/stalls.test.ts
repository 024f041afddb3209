import { runToCompletion, schedulerOf } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { expect, test } from 'vitest'
import { selectHealthEvents } from '../src/health/health-events.ts'
import { Journal } from '../src/journal/journal.ts'
import { FailStop } from '../src/node/fail-stop.ts'
import { StallDetector } from '../src/stalls/stall-detector.ts'
import { StallReporter } from '../src/stalls/stall-reporter.ts'

const metadata = { name: 'Metadata', client: { clientId: 'ui', remoteAddress: '10.0.0.7' } }
const client = { id: 'ui', host: '10.0.0.7' }

/** An event loop whose time and counters advance only in `spend`. */
function eventLoop() {
  let nowMs = 0
  const timers = new Set<{ dueMs: number; wake: () => void }>()
  const clock = {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    wakeAt(dueMs, wake) {
      const timer = { dueMs, wake }
      timers.add(timer)
      return () => timers.delete(timer)
    },
  }
  const usage = { activeMs: 0, cpuMs: 0, cpuWaitMs: 0, majorPageFaults: 0 }
  const [stalls, collections] = [[], []]
  let flushCollections
  const openProbe = onCollection => {
    flushCollections = () => collections.splice(0).forEach(each => onCollection(...each))
    return { usage: () => ({ ...usage }), flushCollections, close() {} }
  }
  const detector = new StallDetector(clock, openProbe, stall => stalls.push(stall))
  detector.onSample(0)
  function spend(ms, { cpuMs = ms, cpuWaitMs = 0, activeMs = ms, gcMs = 0 } = {}) {
    if (gcMs > 0) collections.push([nowMs, gcMs])
    nowMs += ms
    usage.activeMs += activeMs
    usage.cpuMs += cpuMs
    usage.cpuWaitMs += cpuWaitMs
  }
  return {
    clock,
    detector,
    timers,
    spend,
    flushCollections,
    idle: ms => spend(ms, { cpuMs: 0, activeMs: 0 }),
    run(job, ms, used) {
      spend(ms, used)
      detector.onRun(job, nowMs - ms, ms)
    },
    takeStalls() {
      for (const timer of timers) if (timer.dueMs <= nowMs && timers.delete(timer)) timer.wake()
      return stalls.splice(0)
    },
  }
}

test.each([
  ['job', {}],
  ['job', { cpuMs: 100, cpuWaitMs: 200 }],
  ['garbageCollection', { gcMs: 280 }],
  ['cpuStarvation', { cpuMs: 5, cpuWaitMs: 295 }],
  ['cpuStarvation', { cpuMs: 5, cpuWaitMs: 295, gcMs: 299 }],
  ['notRunning', { cpuMs: 1 }],
  ['notRunning', { cpuMs: 1, gcMs: 299 }],
])('a request that takes 300 ms has the reason %s if it used %j', (reason, used) => {
  const loop = eventLoop()
  loop.run(metadata, 300, used)
  loop.detector.onSample(100)
  expect(loop.takeStalls()).toMatchObject([
    { reason, durationMs: 300, job: 'Metadata', client, ...used },
  ])
})

test.each([
  ['garbageCollection', 38, { cpuMs: 6, cpuWaitMs: 13, gcMs: 17 }],
  ['garbageCollection', 26, { cpuMs: 2, cpuWaitMs: 8, gcMs: 22 }],
  ['cpuStarvation', 57, { cpuMs: 16, cpuWaitMs: 20 }],
  ['job', 63, { cpuMs: 22, cpuWaitMs: 19, gcMs: 8 }],
  ['notRunning', 69, { cpuMs: 7, cpuWaitMs: 22 }],
])('%s is the largest share of a stall of %i ms that used %j', (reason, durationMs, used) => {
  const loop = eventLoop()
  loop.run(metadata, durationMs, used)
  expect(loop.takeStalls()).toMatchObject([{ reason, durationMs, ...used }])
})

test('a job is not blamed for the CPU time that was used before it', () => {
  const loop = eventLoop()
  loop.spend(50)
  loop.idle(20)
  loop.run(metadata, 30, { cpuMs: 1 })
  expect(loop.takeStalls()).toMatchObject([{ reason: 'notRunning', durationMs: 30, cpuMs: 1 }])
})

test('runs add up within one iteration, and name only a job or client that took most of it', () => {
  const loop = eventLoop()
  for (let count = 0; count < 5; count++) {
    loop.run(metadata, 20)
    expect(loop.takeStalls()).toEqual([])
  }
  for (const remoteAddress of 'abc') loop.run({ name: 'Fetch', client: { remoteAddress } }, 10)
  const [stall] = loop.takeStalls()
  expect([stall.job, stall.client]).toEqual(['Fetch', undefined])
  loop.run(metadata, 10)
  loop.spend(40)
  expect(loop.takeStalls()).toMatchObject([{ reason: 'otherWork', job: null, durationMs: 50 }])
})

test("a node reports its timers, and a time slice instead of the scheduler's timer", () => {
  const loop = eventLoop()
  const { clock } = new FailStop({ clock: loop.clock, onLongRun: loop.detector.onRun }, () => {})
  clock.wakeAt(0, () => loop.spend(40))
  expect(loop.takeStalls()).toMatchObject([{ job: 'timers' }])
  function* task() {
    yield loop.spend(40)
  }
  const job = { name: 'Metadata', client: { clientId: 'x'.repeat(32_000), remoteAddress: 'a' } }
  void schedulerOf(clock).enqueue(job, task())
  expect(loop.takeStalls()).toMatchObject([{ job: 'Metadata', client: { id: 'x'.repeat(200) } }])
})

test('a run after unreported work does not hide that a timer is overdue', () => {
  const loop = eventLoop()
  loop.detector.onSample(0, 100)
  loop.spend(400)
  loop.run(metadata, 5)
  expect(loop.takeStalls()).toMatchObject([{ reason: 'otherWork', durationMs: 305, cpuMs: 305 }])
})

test('a long garbage collection between two checks is a stall', () => {
  const loop = eventLoop()
  loop.spend(40, { gcMs: 40 })
  loop.idle(30)
  loop.flushCollections()
  expect(loop.takeStalls()).toMatchObject([{ reason: 'garbageCollection', durationMs: 40 }])
})

test('a slightly late timer of an idle node is no stall, but a suspension is', () => {
  const loop = eventLoop()
  loop.idle(1080)
  loop.detector.onSample(1000)
  expect(loop.takeStalls()).toEqual([])
  loop.idle(5920)
  loop.detector.onSample(2000)
  expect(loop.takeStalls()).toMatchObject([{ reason: 'notRunning', durationMs: 5000, job: null }])
})

test('only a busy node has a timer for stalls', () => {
  const loop = eventLoop()
  loop.spend(1000, { activeMs: 500 })
  loop.detector.onSample(1000)
  loop.spend(60)
  expect(loop.takeStalls()).toMatchObject([{ reason: 'otherWork', durationMs: 50 }])
  for (let count = 0; count < 50; count++) {
    loop.idle(10)
    expect(loop.takeStalls()).toEqual([])
  }
  expect(loop.timers.size).toBe(0)
})

test('every stall is counted, but frequent short ones neither flood the journal nor hide others', () => {
  const { clock, idle } = eventLoop()
  const [journal, metrics, logged] = [new Journal(), new MetricsRegistry(), []]
  const logEvent = (level, _, fields) => level === 'debug' || logged.push(fields)
  const ports = { nodeId: 1, clock, logEvent, metrics, emit: journal.emit }
  journal.begin(ports)
  const reporter = new StallReporter(ports)
  const report = (job, durationMs) => reporter.report({ reason: 'job', job, durationMs, client })
  for (let count = 0; count < 3000; count++) report(`Api${count % 30}`, 30)
  for (const durationMs of [150, 200, 400, 2000]) report('Metadata', durationMs)
  idle(3_600_000)
  report('Api0', 31)
  const recorded = [...Array(10).fill(30), 150, 400, 2000, 31]
  expect(runToCompletion(journal.eventsInSteps()).map(({ facts }) => facts.durationMs)).toEqual(
    recorded,
  )
  expect(logged).toMatchObject(recorded.map(durationMs => ({ durationMs, clientId: 'ui' })))
  expect(metrics.prometheusText()).toMatch(/^trimaran_eventloop_stalls_total.*"Api29".* 100$/m)
  expect(
    runToCompletion(selectHealthEvents(runToCompletion(journal.eventsInSteps()))).map(
      ({ facts }) => facts,
    ),
  ).toEqual([{ reason: 'job', job: 'Metadata', durationMs: 2000 }])
})
