import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { startTrimaran, trimaran, type Running } from '@trimaran/test-support/cli/local-cli'
import { closedPort } from '@trimaran/test-support/cli/fixtures'

/**
 * This is longer than a person waits after Ctrl-C, and far shorter than clients wait for a cluster.
 */
const endedWithinMs = 5000
const nobody = `127.0.0.1:${await closedPort()}`

async function endingOf({ child, ended }: Running): Promise<number> {
  const startMs = performance.now()
  child.kill('SIGINT')
  const kill = setTimeout(() => child.kill('SIGKILL'), endedWithinMs)
  await ended
  clearTimeout(kill)
  return performance.now() - startMs
}

const servers = ['--bootstrap-server', nobody]
// Retried because the time to exit is measured in wall-clock time.
test.each([
  ['kafka-console-consumer', ...servers, '--topic', 'a'],
  ['kafka-console-producer', ...servers, '--topic', 'a'],
  ['kafka-verifiable-producer', ...servers, '--topic', 'a'],
  ['kafka-simple-consumer-shell', ...servers, '--topic', 'a'],
  ['kafka-replica-verification', ...servers],
  ['kafka-e2e-latency', nobody, 'a', '10', 'all', '10'],
])(
  'Ctrl-C ends %s while it waits for a cluster that is not there',
  { retry: 1, timeout: 20_000 },
  async (...args) => {
    const waiting = startTrimaran(['script', ...args], { input: 'a record\n' })
    await expect.poll(() => waiting.errors(), { timeout: 10_000 }).toContain('Retrying.')
    expect(await endingOf(waiting)).toBeLessThan(endedWithinMs)
  },
)

test.each([
  ['trimaran consume', ['consume', 'letters']],
  ['trimaran consume --group', ['consume', 'letters', '--group', 'readers']],
  [
    'kafka-console-consumer --group',
    ['script', 'kafka-console-consumer', '--topic', 'letters', '--group', 'others'],
  ],
])(
  'Ctrl-C ends %s when its cluster is gone',
  async (_, args) => {
    const cluster = await startCluster({
      nodes: 1,
      config: { 'group.initial.rebalance.delay.ms': '0' },
    })
    const there = ['--bootstrap-server', cluster.bootstrapServers]
    let reading: Running
    try {
      await trimaran('topics', 'create', 'letters', ...there)
      await startTrimaran(['produce', 'letters', ...there], { input: 'a\n' }).ended
      reading = startTrimaran([...args, '--from-beginning', ...there])
      await expect.poll(() => reading.output(), { timeout: 10_000 }).toBe('a\n')
    } finally {
      await cluster.stop()
    }
    expect(await endingOf(reading)).toBeLessThan(endedWithinMs)
  },
  30_000,
)
