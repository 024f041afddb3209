import { ClusterClient } from '@trimaran/client'
import { runToCompletion } from '@trimaran/common'
import { back } from '@trimaran/mirror/cutover/back'
import { withHeartbeats } from '@trimaran/mirror/cutover/heartbeat'
import { promote } from '@trimaran/mirror/cutover/promote'
import { systemClock } from '@trimaran/runtime/clock'
import { healthMetrics } from '@trimaran/server/health/health-metrics'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { expect, onTestFinished, test } from 'vitest'

const [from, to] = await Promise.all([sharedCluster(1), sharedCluster(3)])
const { bootstrapServers } = to.cluster
const nodes = [1, 2, 3].map(id => to.cluster.node(id))
const eventually = { timeout: 10_000 }
/** The wait for producers precedes the first change of state, so these tests can skip it. */
const noWait = ['--quiet-period', '0']

const mirror = (line: string) =>
  command(`mirror ${line} --source ${from.cluster.bootstrapServers} -b ${bootstrapServers}`)
const why = async () => JSON.parse((await command(`why --json -b ${bootstrapServers}`)).stdout)
const alertingNodes = () =>
  nodes.filter(node => runToCompletion(healthMetrics(node)).includes('"cutoverInterrupted"} 1'))

async function startMirror(name: string): Promise<void> {
  await from.cluster.createTopic({ name, partitions: 1 })
  expect((await command(`produce ${name} -b ${from.cluster.bootstrapServers}`, 'a\n')).code).toBe(0)
  expect((await mirror(`run -t ${name} --until-caught-up`)).code).toBe(0)
}

async function promoteTopic(name: string): Promise<void> {
  expect((await mirror(`promote -y -t ${name} ${noWait.join(' ')}`)).code).toBe(0)
}

/** Runs a cutover until it reports `step`, and returns a function that makes it fail there. */
async function suspendAt(step: string, move, name: string) {
  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const source = new ClusterClient({ bootstrapServers: from.cluster.bootstrapServers })
  onTestFinished(() => source.close())
  function onEvent({ message }) {
    if (!message.includes(step)) return
    source.retry = () => resumed.promise
    reached.resolve()
  }
  const { signal } = new AbortController()
  const context = { source, target: to.client, clock: systemClock, signal, onEvent }
  const result = withHeartbeats(context, new ClusterClient({ bootstrapServers }), each =>
    move(each, { topics: [name], confirm: async () => true, quietPeriodMs: 0 }),
  )
  await Promise.race([reached.promise, result])
  return async () => {
    resumed.reject(new Error('crashed'))
    await expect(result).rejects.toThrow('crashed')
  }
}

test.each([
  ['promotion', promote, 'Checking the source again', 0],
  ['promotion', promote, 'Checking the source again', 1],
  ['return', back, 'Lifting the fence', 0],
  ['return', back, 'Lifting the fence', 1],
])(
  'a %s is reported once it is interrupted, and the suggested commands end it (%#)',
  async (noun, move, step, remedy) => {
    const name = `${noun}${remedy}`
    await startMirror(name)
    if (move === back) await promoteTopic(name)
    const interrupt = await suspendAt(step, move, name)
    const running = await command(`why ${name} -b ${bootstrapServers}`)
    expect(running.stdout.replaceAll('\n', ' ')).toContain(`${noun} in progress`)
    expect((await why()).verdict.conditions).toEqual([])
    expect(alertingNodes()).toHaveLength(0)
    expect((await to.cluster.explain()).health.rule).toBe('well')

    await interrupt()
    await expect.poll(() => alertingNodes().length, eventually).toBe(3)
    const { verdict } = await why()
    const sentence = `The ${noun} of ${name} was interrupted.`
    expect(verdict).toMatchObject({ status: 'unhealthy', rule: 'cutoverInterrupted', sentence })
    expect((await to.cluster.explain()).health.sentence).toBe(sentence)
    const line = verdict.remedies[remedy].command.replace('SOURCE', from.cluster.bootstrapServers)
    expect(line).toContain(`--topic=${name}`)
    const options = line.includes('--cancel') ? ['--yes'] : ['--yes', ...noWait]
    expect(await command([...line.split(' ').slice(1), ...options])).toMatchObject({ code: 0 })
    expect((await why()).verdict.conditions).toEqual([])
  },
  60_000,
)

test('the commands send heartbeats for as long as their cutover is unfinished', async () => {
  await startMirror('orders')
  const seen = new Set()
  const timer = setInterval(() => {
    for (const { broker, image } of nodes) {
      const cutover = broker.mirrorProgressOf(image.topicsByName.get('orders'))?.cutover
      if (cutover) seen.add(`${cutover.command} ${cutover.isRunning}`)
    }
  }, 1)
  onTestFinished(() => clearInterval(timer))
  for (const verb of ['promote', 'back'])
    expect((await mirror(`${verb} -y -t orders ${noWait.join(' ')}`)).code).toBe(0)
  expect([...seen]).toEqual(['promote true', 'back true'])
}, 60_000)
