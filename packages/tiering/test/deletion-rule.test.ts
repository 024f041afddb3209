import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { confirmationAgeMaxMs, deleteObject, mayDelete } from '../src/deletion/rule.ts'

const nowMs = confirmationAgeMaxMs
const copy = (baseOffset, endOffset, atMs = 0) => ({ baseOffset, endOffset, atMs })
const range = { baseOffset: 10, endOffset: 20 }
const records = (startOffset, found) => ({ kind: 'records', range, startOffset, copy: found })

test.each([
  ['a control object', true, { kind: 'control' }],
  ['what the user deleted', true, { kind: 'requested' }],
  ['an uncommitted upload', true, { kind: 'uncommitted' }],
  ['an object with a confirmed replacement', true, { kind: 'replaced', copy: { atMs: 0 } }],
  ['an object with an old confirmation', false, { kind: 'replaced', copy: { atMs: -1 } }],
  ['an object with an unconfirmed replacement', false, { kind: 'replaced', copy: null }],
  ['records below the start offset', true, records(20, null)],
  ['records of which one is live', false, records(19, null)],
  ['records with a confirmed copy', true, records(0, copy(10, 20))],
  ['records with a copy of the live ones', true, records(15, copy(15, 20))],
  ['records with an old confirmation', false, records(0, copy(10, 20, -1))],
  ['records whose copy lacks the first', false, records(0, copy(11, 20))],
  ['records whose copy lacks the last', false, records(0, copy(10, 19))],
])('%s may be deleted: %s', async (_, isAllowed, deletion) => {
  expect(mayDelete(deletion, nowMs)).toBe(isAllowed)
  const store = new Set(['key'])
  await deleteObject({ store, clock: { monotonicMs: () => nowMs } }, 'key', deletion)
  expect(store.has('key')).toBe(!isAllowed)
})

const cwd = join(import.meta.dirname, '../..')
const sources = globSync('{tiering,replication,broker}/src/**/*.ts', { cwd })
  .map(path => [path.replaceAll('\\', '/'), readFileSync(join(cwd, path), 'utf8')])
  .sort(([a], [b]) => (a < b ? -1 : 1))
/** Lists a file once per match. */
const callers = pattern => sources.flatMap(([path, text]) => text.match(pattern)?.fill(path) ?? [])

test('only the rule deletes objects, through wrappers that forward its calls', () => {
  expect(callers(/(?<!delete: key => .*)(?:store|permit|bucket)\s*\.delete\(/gi)).toEqual([
    'tiering/src/deletion/rule.ts',
    'tiering/src/ownership/deletion-permit.ts',
  ])
})

// Before you extend this list, make the new call consult the rule if the topic can be tiered.
test('no new code discards local records', () => {
  const calls =
    /(?<!function )\b(?:deleteSegmentsBelow|incrementLogStartOffset|truncateFullyAndStartAt|removeLog)\(/g
  expect(callers(calls)).toEqual([
    // The partition's log start offset, as the leader sent it.
    'replication/src/follower/follower-side.ts',
    // DiscardedRecords limits what is not quarantined.
    'replication/src/follower/log-truncator.ts',
    // Untiered topics.
    'replication/src/leader/delete-records.ts',
    // Through replica-removal.ts.
    'replication/src/replica-manager.ts',
    // Applies the rule, and quarantines the segments that the upload lacks.
    'replication/src/tier/discarded-records.ts',
    'replication/src/tier/local-retention.ts',
    // The committed log start offset, and a limit from DiscardedRecords.
    'replication/src/tier/tiering.ts',
    'replication/src/tier/tiering.ts',
    // Untiered topics.
    'tiering/src/restore/load-replica.ts',
    'tiering/src/restore/load-replica.ts',
  ])
})
