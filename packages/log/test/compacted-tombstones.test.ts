import { expect, test } from 'vitest'
import { Bench } from '@trimaran/test-support/log/fixtures'
import {
  append,
  appendAndRoll,
  brief,
  compact,
  config,
  put,
  startMs,
} from './compaction-support.ts'

test('the delete horizon of a tombstone is set by the pass that scans it, not by one that ends before it', () => {
  const bench = new Bench({ config, compactionKeyBytesMax: 40 })
  append(bench, [put('a', '1')])
  appendAndRoll(bench, [put('b', null), put('c', '1'), put('a', null)])
  for (let hours = 0; compact(bench, startMs + hours * 3_600_000); hours++);
  expect(brief(bench)).toBe('1:b=null 2:c=1 3:a=null')
})

test('the highest delete.retention.ms keeps tombstones', () => {
  const bench = new Bench({ config: { ...config, deleteRetentionMs: 2 ** 63 } })
  appendAndRoll(bench, [put('a', '1'), put('a', null)])
  compact(bench)
  appendAndRoll(bench, [put('b', '1')])
  compact(bench, startMs + 100 * 365 * 86_400_000)
  expect(brief(bench)).toBe('1:a=null 2:b=1')
})

test('a tombstone outlives the first pass by delete.retention.ms', () => {
  const bench = new Bench({ config })
  append(bench, [put('a', '1')])
  appendAndRoll(bench, [put('a', null), put('b', '1')])
  compact(bench, startMs)
  expect(brief(bench)).toBe('1:a=null 2:b=1')
  const next = (nowWallMs: number): string => {
    appendAndRoll(bench, [put('z', '1')])
    compact(bench, nowWallMs)
    return brief(bench)
  }
  expect(next(startMs + 999)).toContain('1:a=null')
  expect(next(startMs + 1000)).not.toContain('a=')
  // Readers can still begin at offset 0.
  expect(bench.log.logStartOffset).toBe(0)
})

test('a tombstone is retained while a replica may lack it, and removed afterwards', () => {
  const bench = new Bench({ config: { ...config, deleteRetentionMs: 0 } })
  append(bench, [put('a', '1')])
  append(bench, [put('a', null)])
  const pass = (canRemoveTombstones: boolean): string => {
    appendAndRoll(bench, [put('z', '1')])
    const { log } = bench
    const steps = log.startCompaction(log.logEndOffset, startMs + 10_000, canRemoveTombstones)
    while (steps?.step());
    return brief(bench)
  }
  expect([pass(false), pass(false), pass(true)]).toEqual([
    '1:a=null 2:z=1',
    '1:a=null 3:z=1',
    '4:z=1',
  ])
})

test('a hold that begins during a pass retains the expired tombstones, and the pass completes', () => {
  const bench = new Bench({ config: { ...config, deleteRetentionMs: 0 } })
  appendAndRoll(bench, [put('a', null), put('b', '1')])
  compact(bench)
  appendAndRoll(bench, [put('b', '2')])
  const { log } = bench
  const pass = log.startCompaction(log.logEndOffset, startMs + 10_000)
  expect(pass.step()).toBe(true)
  const release = log.holdCompaction('tombstones')
  while (pass.step());
  expect(brief(bench)).toBe('0:a=null 2:b=2')
  release()
  appendAndRoll(bench, [put('b', '3')])
  compact(bench, startMs + 10_000)
  expect(brief(bench)).toBe('3:b=3')
})
