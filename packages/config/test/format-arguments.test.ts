import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  saveFormatArguments,
  saveNoInitialControllers,
} from '../src/directories/format-arguments.ts'
import { loadConfig } from '../src/server-config.ts'

const voters = [1, 2, 3].map(id => `${id}@node${id}:9093:${'A'.repeat(22)}`).join()
const format = directory => saveFormatArguments(directory, `--initial-controllers ${voters}`)
const joinQuorum = directory => writeFileSync(join(directory, '.trimaran_quorum'), '{}')

function load(overrides, steps, environment = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-format-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const step of steps) step(directory)
  const file = `node.id=1
log.dirs=${directory.replaceAll('\\', '/')}
controller.quorum.bootstrap.servers=node1:9093,node2:9093`
  return loadConfig({ file, overrides, environment })
}

const voterIds = (overrides, steps = [format], environment = {}) =>
  load(overrides, steps, environment).voters.map(({ nodeId }) => nodeId)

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

const oneServer = { 'controller.quorum.bootstrap.servers': 'node2:9093' }
const formatToJoin = directory => saveFormatArguments(directory, '--no-initial-controllers')
const writeIdentity = directory => writeFileSync(join(directory, 'meta.properties'), '')
const messagesOf = ({ notices }) => notices.map(({ message }) => message).join('\n')

test('after --no-initial-controllers, a controller with one bootstrap server always joins', () => {
  expect(voterIds(oneServer, [])).toEqual([1])
  expect(voterIds(oneServer, [formatToJoin, joinQuorum])).toEqual([])
  const config = load(oneServer, [formatToJoin])
  expect(config).toMatchObject({ voters: [], bootstrapServers: [{ host: 'node2', port: 9093 }] })
  expect(messagesOf(config)).not.toMatch(/only bootstrap server/)
})

test('after --no-initial-controllers, a node that can only join itself waits and warns', () => {
  const config = load({ 'controller.quorum.bootstrap.servers': 'localhost:9093' }, [formatToJoin])
  expect(config.voters).toEqual([])
  expect(messagesOf(config)).toMatch(/its own only bootstrap server/)
})

test('--no-initial-controllers leaves static voters unchanged, and a node without a quorum waits', () => {
  expect(voterIds({ 'controller.quorum.voters': '1@node1:9093' }, [formatToJoin])).toEqual([1])
  const single = load({ 'controller.quorum.bootstrap.servers': '' }, [formatToJoin])
  expect(single.voters).toHaveLength(1)
  expect(single.bootstrapDoubt.reason).toContain('has --no-initial-controllers')
})

test.each(['-N', '--no-initial-controllers'])(
  '%s in STORAGE_FORMAT_ARGS applies to a new directory, which then records it',
  STORAGE_FORMAT_ARGS => {
    const environment = { STORAGE_FORMAT_ARGS }
    expect(load(oneServer, [], environment)).toMatchObject({ voters: [], mustJoinQuorum: true })
    expect(voterIds(oneServer, [saveNoInitialControllers, writeIdentity])).toEqual([])
    // Earlier releases ignored the option, so this node has its own quorum.
    expect(voterIds(oneServer, [writeIdentity, joinQuorum], environment)).toEqual([1])
  },
)
