import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '@trimaran/common'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test, vi } from 'vitest'
import { watchLateLogDirs } from '../../src/directories/late-log-dirs.ts'

const path = scratchDirectory()

/** Watches a usable directory of a broker of three, with probes in virtual time. */
function watch(nodeId) {
  writeFileSync(join(path, 'meta.properties'), 'directory.id=late\n')
  const other = { path: 'other', state: 'online' }
  const logDirs = {
    startupFailures: [{ id: 'late', path, failure: new ClusterError('DISK_FAILED', 'missing') }],
    *measure() {},
    describeWith: () => [other, { path, state: 'offline' }],
  }
  const brokers = new Map([1, 2, 3].map(id => [id, { fenced: false }]))
  let passedCount = 0
  const node = {
    hasBeenAdmitted: true,
    unreachable: [],
    logDirs,
    get image() {
      // The watcher counts the brokers once after each probe that passes.
      const keys = () => (passedCount++, brokers.keys())
      return { brokers: { keys, values: () => brokers.values() } }
    },
  }
  const restart = vi.fn<() => Promise<void>>(async () => {})
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const options = { nodeId, logDirs: [path], logEvent() {}, node: () => node, restart }
  const stop = watchLateLogDirs(options)
  onTestFinished(() => stop().finally(() => vi.useRealTimers()))
  const probeUntil = condition =>
    vi.waitUntil(
      () => {
        vi.advanceTimersByTime(5_000)
        return condition()
      },
      { timeout: 20_000, interval: 5 },
    )
  return {
    node,
    other,
    brokers,
    restart,
    untilPassed: count => probeUntil(() => passedCount >= count),
    untilRestarted: () => probeUntil(() => restart.mock.calls.length > 0),
  }
}

test.each([
  ['another directory is offline', ({ other }, is) => (other.state = is ? 'offline' : 'online')],
  ['another directory is hung', ({ other }, is) => (other.state = is ? 'hung' : 'online')],
  ['another is exhausted', ({ other }, is) => (other.state = is ? 'exhausted' : 'online')],
  ['a broker is fenced', ({ brokers }, is) => (brokers.get(2).fenced = is)],
  ['a voter is unreachable', ({ node }, is) => (node.unreachable = is ? [{ nodeId: 9 }] : [])],
])('a node does not restart for a usable directory while %s', async (_, set) => {
  const watched = watch(1)
  set(watched, true)
  await watched.untilPassed(4)
  expect(watched.restart).not.toHaveBeenCalled()
  set(watched, false)
  await watched.untilRestarted()
})

test('the turns start again when a node that was down returns', async () => {
  const watched = watch(3)
  watched.brokers.get(1).fenced = true
  await watched.untilPassed(15)
  watched.brokers.get(1).fenced = false
  await watched.untilPassed(25)
  expect(watched.restart).not.toHaveBeenCalled()
  await watched.untilRestarted()
})

test('a broker leaves those with lower IDs time to restart first', async () => {
  const watched = watch(3)
  await watched.untilPassed(10)
  expect(watched.restart).not.toHaveBeenCalled()
  await watched.untilRestarted()
})
