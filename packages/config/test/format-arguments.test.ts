import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { saveFormatArguments } from '../src/format-arguments.ts'
import { loadConfig } from '../src/server-config.ts'

const voters = [1, 2, 3].map(id => `${id}@node${id}:9093:${'A'.repeat(22)}`).join()
const format = directory => saveFormatArguments(directory, `--initial-controllers ${voters}`)
const joinQuorum = directory => writeFileSync(join(directory, '.trimaran_quorum'), '{}')

function voterIds(overrides, steps = [format]) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-format-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const step of steps) step(directory)
  const file = `node.id=1
log.dirs=${directory.replaceAll('\\', '/')}
controller.quorum.bootstrap.servers=node1:9093,node2:9093`
  return loadConfig({ file, overrides }).voters.map(({ nodeId }) => nodeId)
}

test.each([
  ['a listed controller uses the list', {}, [1, 2, 3]],
  [
    'a node that is its own bootstrap server does not start a separate quorum',
    { 'controller.quorum.bootstrap.servers': 'node1:9093' },
    [1, 2, 3],
  ],
  ['an unlisted node joins', { 'node.id': '4' }, []],
  ['a former controller joins', { 'process.roles': 'broker' }, []],
  ['static voters take precedence', { 'controller.quorum.voters': '1@node1:9093' }, [1]],
])('after formatting with --initial-controllers, %s', (_, overrides, expected) => {
  expect(voterIds(overrides)).toEqual(expected)
})

test('a node that has joined a quorum uses its bootstrap servers until it is formatted again', () => {
  expect(voterIds({}, [format, joinQuorum])).toEqual([])
  expect(voterIds({}, [joinQuorum, format])).toEqual([1, 2, 3])
})

test('an unreadable list of initial controllers prevents startup', () => {
  const makeUnreadable = directory => mkdirSync(join(directory, 'format-arguments'))
  expect(() => voterIds({}, [makeUnreadable])).toThrow(/format-arguments/)
})
