import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseOptions, UsageError } from '../arguments.ts'
import type { Figure } from '../figures.ts'
import type { Measurement } from '../measurement.ts'
import type { Outcome, Results } from '../report.ts'
import { Run } from '../run.ts'
import {
  assertSameRun,
  readSamples,
  saveSamples,
  rotateSamples,
  withAttempt,
  type Attempt,
} from '../samples.ts'
import { conditions, figure, scratchDirectory } from './fixtures.ts'

const rate = (group: string, sample: number): Figure => ({ ...figure([sample]), group })
const outcome = (name: string, ...figures: Figure[]): Outcome => ({ name, figures, settings: '' })
const saved: Results = {
  conditions,
  outcomes: [outcome('sustained', rate('kcat', 1), rate('franz-go', 2)), outcome('idle')],
  failures: [{ name: 'sustained', error: 'no java' }],
}

function newRun(): Run {
  const run = new Run({ ...parseOptions([], []), root: '', besideCluster: null, say: () => {} })
  onTestFinished(() => run.end())
  return run
}

const measurement = (name: string, measure: Measurement['measure']): Measurement => ({
  name,
  title: name,
  measure,
})

test('samples are saved where a page is written from them, and elsewhere only if a file is named', () => {
  const optionsOf = (...args: string[]) => parseOptions(args, ['idle'])
  const samples = expect.stringMatching(/samples\.json$/)
  expect(optionsOf()).toMatchObject({ samples: null, writesPages: false })
  expect(optionsOf('--samples', 'a.json')).toMatchObject({ samples: 'a.json', writesPages: false })
  expect(optionsOf('--readme')).toMatchObject({ samples, writesPages: true, isRepeat: false })
  expect(optionsOf('--pages')).toMatchObject({ samples, writesPages: true, isMeasuring: false })
  expect(optionsOf('--again', 'idle')).toMatchObject({ samples, only: ['idle'], isRepeat: true })
})

test('saved samples are read as they were, and a new run keeps those of the last one', () => {
  const path = join(scratchDirectory(), 'samples.json')
  rotateSamples(path)
  saveSamples(path, saved)
  expect(readSamples(path)).toEqual(saved)
  rotateSamples(path)
  expect(readSamples(`${path}.old`)).toEqual(saved)
  expect(() => readSamples(path)).toThrow(UsageError)
})

test.each(['', 'null', '{"measurements":[]}'])('a file that holds `%s` is refused', text => {
  const path = join(scratchDirectory(), 'samples.json')
  writeFileSync(path, text)
  expect(() => readSamples(path)).toThrow(UsageError)
})

test('a repetition replaces the figures that it has taken and its failure, and nothing else', () => {
  const again = outcome('sustained', rate('franz-go', 3), rate('java', 4))
  expect(withAttempt(saved, { name: 'sustained', outcome: again, errors: [] })).toEqual({
    conditions,
    outcomes: [
      outcome('sustained', rate('kcat', 1), rate('franz-go', 3), rate('java', 4)),
      outcome('idle'),
    ],
    failures: [],
  })
})

test('a repetition that fails loses no figure', () => {
  expect(withAttempt(saved, { name: 'sustained', outcome: null, errors: ['no go'] })).toEqual({
    ...saved,
    failures: [{ name: 'sustained', error: 'no go' }],
  })
})

test('a repeat is rejected for another commit, changed sources, another machine or no comparison cluster', () => {
  expect(() => assertSameRun(conditions, { ...conditions, loadBefore: 2 }, false)).not.toThrow()
  for (const other of [{ commit: 'def5678' }, { commit: 'abc1234+' }, { cores: 4 }])
    expect(() => assertSameRun(conditions, { ...conditions, ...other }, false)).toThrow(UsageError)
  const beside = { clusterId: '4L6g', brokerCount: 3, metadataVersion: 30 }
  expect(() => assertSameRun({ ...conditions, beside }, conditions, false)).toThrow('with --beside')
})

test('a repeat is rejected with a different or missing release', () => {
  const withRelease = { ...conditions, release: 'b01e947' }
  expect(() => assertSameRun(withRelease, withRelease, false)).not.toThrow()
  for (const now of [conditions, { ...conditions, release: 'b024fc8' }])
    expect(() => assertSameRun(withRelease, now, false)).toThrow('with --release b01e947')
  expect(() => assertSameRun(conditions, withRelease, false)).toThrow('without --release')
})

test('a measurement that fails is cleaned up, and costs only its own figures', async () => {
  const events: string[] = []
  const attempts: Attempt[] = []
  const all = [
    measurement('broken', async context => {
      context.onEnd(async () => void events.push('cleaned'))
      throw new Error('no kcat')
    }),
    measurement('half', async context => {
      events.push('measured')
      context.fail(new Error('no java'))
      return { figures: [rate('kcat', 1)], settings: '' }
    }),
  ]
  for await (const attempt of newRun().attempts(all)) {
    events.push(`got ${attempt.name}`)
    attempts.push(attempt)
  }
  expect(events).toEqual(['cleaned', 'got broken', 'measured', 'got half'])
  expect(attempts).toEqual([
    { name: 'broken', outcome: null, errors: ['no kcat'] },
    { name: 'half', outcome: outcome('half', rate('kcat', 1)), errors: ['no java'] },
  ])
})

test('an interrupted run removes its directory, and neither reports nor begins a measurement', async () => {
  const run = newRun()
  const directories: string[] = []
  const interrupted = measurement('interrupted', async ({ directory }) => {
    directories.push(directory)
    await run.end()
    throw new Error('the cluster is gone')
  })
  expect(await run.attempts([interrupted, interrupted]).next()).toMatchObject({ done: true })
  expect(directories.map(directory => existsSync(directory))).toEqual([false])
})
