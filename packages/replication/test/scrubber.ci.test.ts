import { unlimitedCapacity } from '@trimaran/common'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { errorCodes } from '@trimaran/protocol'
import { describe, expect, it } from 'vitest'
import { Bench, topicId, topicName } from '@trimaran/test-support/log/fixtures'
import { type ScrubConfig, Scrubber } from '../src/index.ts'

const checkpointPath = 'data/.trimaran_scrub'

/** A log of 10 MB, which a pass reads in about 100 s. */
class Rig {
  readonly diskCapacity = { ...unlimitedCapacity }
  readonly bench = new Bench({ config: { segmentBytes: 4_100_000 } })
  readonly reports: unknown[] = []
  isStalled = false
  isCorrupt = false
  onHealthChange = (): void => {}
  scrubber!: Scrubber

  constructor(config: Partial<ScrubConfig> = {}) {
    this.bench.appendMany(100, { valueBytes: 100_000 })
    this.start(config)
  }

  start(config: Partial<ScrubConfig> = {}): void {
    const { clock, directory: logs } = this.bench
    Object.assign(logs.context, { diskCapacity: this.diskCapacity })
    logs.onCorruption((_topicId, _partition, error) => this.reports.push(error.code))
    const defaults = {
      isEnabled: true,
      initialDelayMs: 10_000,
      intervalMs: 1e6,
      bytesPerSecond: 130_000,
    }
    const replicas = {
      bulkReads: { acquire: async () => {} },
      partition: () => ({ isr: [1], highWatermark: 100 }),
      onHealthChange: (listener: () => void) => void (this.onHealthChange = listener),
      incompleteReplicas: () => (this.isCorrupt ? [{ topicId, partition: 0 }] : []),
    }
    this.scrubber = new Scrubber(
      {
        config: { ...defaults, ...config },
        clock,
        logs,
        replicas,
        logEvent: () => {},
        isStalled: () => this.isStalled,
      },
      new MetricsRegistry(),
    )
    this.scrubber.start()
  }

  async restart(): Promise<void> {
    this.scrubber.stop()
    await this.bench.restart()
    this.start()
  }

  async run(seconds: number): Promise<void> {
    await flushMicrotasks()
    await this.bench.clock.run(seconds * 1000)
  }

  async secondsUntilFirstPass(): Promise<number> {
    let seconds = 0
    for (; this.scrubber.status().lastPassAgeMs < 0 && seconds < 1000; seconds++) await this.run(1)
    return seconds
  }
}

describe('the scrubber', () => {
  it('reads nothing before the initial delay, and then keeps to its rate', async () => {
    const rig = new Rig()
    const reads = rig.bench.count('read')
    await rig.run(9)
    expect(reads()).toBe(0)
    const seconds = await rig.secondsUntilFirstPass()
    expect(seconds).toBeGreaterThan(10e6 / 130_000)
    expect(seconds).toBeLessThan(120)
    expect(rig.reports).toEqual([])
  })

  it.each([0, 80])('finds later corruption in segment %i with the next pass', async baseOffset => {
    const rig = new Rig()
    await rig.run(900)
    rig.bench.disk.flipBit(rig.bench.path(baseOffset), 8_000_000)
    await rig.run(100)
    expect(rig.reports).toEqual([])
    await rig.run(200)
    expect(rig.reports).toEqual(['CORRUPT'])
  })

  it.each(['shutdown', 'crash'])('resumes a pass after a %s', async how => {
    const fullSeconds = await new Rig().secondsUntilFirstPass()
    const rig = new Rig()
    await rig.run(85)
    expect(rig.scrubber.status().isRunning).toBe(true)
    if (how === 'shutdown') await rig.restart()
    else {
      rig.bench.kill('process')
      rig.start()
    }
    rig.bench.disk.flipBit(rig.bench.path(80), 15_000_000)
    expect(await rig.secondsUntilFirstPass()).toBeLessThan(fullSeconds - 55)
    expect(rig.reports).toEqual(['CORRUPT'])
  })

  it('starts a pass after a crash, even if a clean restart follows', async () => {
    const rig = new Rig()
    await rig.run(200)
    rig.bench.kill('process')
    rig.bench.disk.flipBit(rig.bench.path(0), 8_000_000)
    rig.start()
    await rig.run(1)
    await rig.restart()
    await rig.run(150)
    expect(rig.reports).toEqual(['CORRUPT'])
  })

  it('does not skip a pass that a shutdown interrupts while it lists the logs', async () => {
    const rig = new Rig()
    const { clock, config, directory } = rig.bench
    for (let partition = 1; partition < 200; partition++)
      directory.create({ topicId, topicName, partition, config })
    await rig.run(9)
    clock.stepsPerSlice = 1
    while (!rig.scrubber.status().isRunning) clock.step()
    await rig.restart()
    expect(await rig.secondsUntilFirstPass()).toBeLessThan(130)
  })

  it('warns while a pass is overdue', async () => {
    const rig = new Rig()
    rig.isStalled = true
    await rig.run(3500)
    expect(rig.scrubber.warnings()).toEqual([])
    await rig.run(200)
    expect(rig.scrubber.warnings()).toEqual([expect.stringContaining('overdue')])
    rig.isStalled = false
    await rig.run(200)
    expect(rig.scrubber.warnings()).toEqual([])
  })

  it('does not count downtime towards an overdue pass', async () => {
    const rig = new Rig()
    await rig.secondsUntilFirstPass()
    rig.scrubber.stop()
    await rig.bench.restart()
    rig.bench.clock.nowMs += 15 * 86_400_000
    rig.start()
    await rig.run(1)
    expect(rig.scrubber.warnings()).toEqual([])
    rig.isStalled = true
    await rig.run(2700)
    expect(rig.scrubber.warnings()).toEqual([expect.stringContaining('overdue')])
  })

  it.each([
    ['shutdown', true],
    ['crash', true],
    ['crash', false],
  ])('warns if a %s precedes every pass (earlier pass: %s)', async (how, hasPassed) => {
    const rig = new Rig()
    await (hasPassed ? rig.secondsUntilFirstPass() : rig.run(1))
    const overdue = []
    for (let run = 0; run < 16; run++) {
      if (how === 'crash') rig.bench.kill('process')
      else {
        rig.scrubber.stop()
        await rig.bench.restart()
      }
      rig.start({ initialDelayMs: 600_000 })
      await rig.run(300)
      overdue.push(rig.scrubber.warnings().length)
    }
    expect([overdue[12], overdue[15]]).toEqual([0, 1])
  })

  it('keeps the age and the schedule of its passes across a restart', async () => {
    const rig = new Rig()
    await rig.secondsUntilFirstPass()
    await rig.restart()
    await rig.run(500)
    expect(Math.floor(rig.scrubber.status().lastPassAgeMs / 10_000)).toBe(50)
  })

  it.each([
    '{"started',
    'null',
    '{"startedAtMs":9e15,"completedAtMs":-1,"logKey":null,"offset":0}',
  ])('starts a pass despite the checkpoint %s', async text => {
    const rig = new Rig()
    rig.bench.disk.writeFileAtomic(checkpointPath, Buffer.from(text))
    await rig.restart()
    expect(await rig.secondsUntilFirstPass()).toBeLessThan(130)
  })

  it('finishes although producers are faster', async () => {
    const rig = new Rig()
    for (let seconds = 0; seconds < 160; seconds += 10) {
      await rig.run(10)
      rig.bench.appendMany(20, { valueBytes: 100_000 })
    }
    expect(rig.scrubber.status().lastPassAgeMs).toBeGreaterThan(0)
  })

  it('neither reads nor writes if it is disabled', async () => {
    const rig = new Rig({ isEnabled: false })
    const reads = rig.bench.count('read')
    await rig.run(5000)
    rig.scrubber.stop()
    expect([reads(), rig.bench.disk.exists(checkpointPath)]).toEqual([0, false])
  })

  it('leaves a stalled disk alone until it recovers', async () => {
    const rig = new Rig()
    const reads = rig.bench.count('read')
    rig.isStalled = true
    await rig.run(500)
    expect(reads()).toBe(0)
    rig.isStalled = false
    expect(await rig.secondsUntilFirstPass()).toBeLessThan(130)
  })

  it.each(['full', 'exhausted', 'stalled'] as const)(
    'checks a replica after a restart if it was corrupt while its disk was %s',
    async state => {
      const rig = new Rig({ isEnabled: false })
      await rig.run(1)
      if (state === 'stalled') rig.isStalled = true
      else rig.diskCapacity.state = state
      rig.bench.disk.flipBit(rig.bench.path(), 8_000_000)
      rig.isCorrupt = true
      rig.onHealthChange()
      await rig.run(5)
      expect(rig.bench.disk.exists(checkpointPath)).toBe(state === 'full')
      rig.isStalled = false
      rig.diskCapacity.state = 'full'
      await rig.run(2)
      await rig.restart()
      await expect.poll(() => rig.reports).toEqual(['CORRUPT'])
    },
  )

  it('does not count a pass while it lacks file descriptors', async () => {
    const rig = new Rig()
    rig.bench.disk.failReads(rig.bench.path(), 'EMFILE')
    await rig.run(500)
    expect(rig.scrubber.status()).toMatchObject({ isRunning: true, lastPassAgeMs: -1 })
    rig.bench.disk.endReadErrors()
    expect(await rig.secondsUntilFirstPass()).toBeLessThan(130)
  })
})

it('VerifyReplica rejects invalid requests, and says why it cannot check a replica', async () => {
  const rig = new Rig({ isEnabled: false })
  const valid = {
    operation: 'check',
    topicId,
    partition: 0,
    fromOffset: 0,
    toOffset: 100,
    boundaries: [],
  }
  const send = (fields = {}) => rig.scrubber.verifier.handle({ ...valid, ...fields })
  expect(await send()).toMatchObject({ state: 'online', nextOffset: 100 })
  const tooMany = Array.from({ length: 66 }, (_, at) => at)
  for (const fields of [
    { operation: 'x' },
    { fromOffset: 101 },
    { boundaries: [2, 1] },
    { boundaries: tooMany },
  ])
    expect((await send(fields)).errorCode).toBe(errorCodes.INVALID_REQUEST)
  expect((await send({ partition: 1 })).state).toBe('offline')
  rig.bench.disk.failReads(rig.bench.path(), 'EMFILE')
  expect((await send()).state).toBe('failed')
  rig.isStalled = true
  expect((await send()).state).toBe('diskStalled')
})
