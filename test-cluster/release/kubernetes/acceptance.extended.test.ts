/**
 * Tests a Helm release's lifecycle on three real Kubernetes nodes, under a producer and consumer
 * group with numbered records.
 *
 * TRIMARAN_KUBERNETES_STEPS=upgrade,drain runs only those steps, on a running cluster that already
 * has the image, and leaves the release installed.
 */
import { productVersion } from '@trimaran/common/tool'
import { expect, onTestFinished, test } from 'vitest'
import { cliMain, measured, run, Running, runOk, seconds } from '../../support/run.ts'
import { root } from './manual.ts'
import {
  Counter,
  deploy,
  eventually,
  follow,
  helm,
  kubectl,
  kubernetes,
  namespace,
  secret,
  tool,
  trimaran,
  untilHealthy,
} from './release.ts'

const chosen = process.env['TRIMARAN_KUBERNETES_STEPS']?.split(',')
if (tool === '') {
  process.stdout.write(
    'skipped: Kubernetes; TRIMARAN_KUBERNETES names a script that starts one with up --nodes 3\n',
  )
}

const upgradeWaitMsMax = 3000
const counterAcls = [
  { allow: ['read', 'write'], topic: 'counted' },
  { allow: 'read', group: 'counter-*' },
]
let values = {
  persistence: { size: '256Mi' },
  resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '512Mi' } },
  rack: { enabled: true },
  external: { enabled: true, host: '10.77.0.1', trafficPolicy: 'Cluster' },
  config: { 'group.initial.rebalance.delay.ms': 0 },
  users: { counter: { acls: counterAcls }, guest: { acls: [{ allow: 'read', topic: '*' }] } },
  topics: { counted: { partitions: 10 } },
}
let counter = null

async function change(more) {
  values = { ...values, ...more }
  const { code, stdout, stderr } = await deploy(values)
  if (code !== 0) throw new Error(`helm has failed:\n${stdout}${stderr}`)
}

async function expectRejection(more, pattern) {
  expect((await deploy({ ...values, ...more })).code).toBe(1)
  expect(await kubectl('logs job/kafka-prepare')).toMatch(pattern)
}

const json = async line => JSON.parse(await trimaran(`${line} --json`))
const secrets = () =>
  kubectl('get secrets -l app.kubernetes.io/part-of=kafka -o jsonpath={.items[*].data}')
const podIds = pods => kubectl(`get pods ${pods} -o jsonpath={.items[*].metadata.uid}`)
const machineOf = pod => kubectl(`get pod ${pod} -o jsonpath={.spec.nodeName}`)
const holders = async () =>
  [...new Set((await json('topics describe')).flatMap(({ replicas }) => replicas))].toSorted()

/** The first machine has the control plane and the clients, and the first pod runs the commands. */
async function remotePod() {
  const pod = (await machineOf('kafka-1')) === 'node-1' ? 'kafka-2' : 'kafka-1'
  return { pod, machine: await machineOf(pod) }
}

async function deleteWithVolumes(...pods) {
  await kubectl(`delete pvc --wait=false ${pods.map(pod => `data-${pod}`).join(' ')}`)
  await kubectl(`delete pod --grace-period=1 ${pods.join(' ')}`)
}

/** Returns the arguments with which a command outside Kubernetes authenticates. */
async function fromOutside(user) {
  const settings = {
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': user,
    'sasl.password': await secret(`kafka-user-${user}`, 'password'),
    'ssl.ca.pem': await secret(`kafka-user-${user}`, 'ca.crt'),
  }
  const properties = Object.entries(settings).flatMap(pair => ['-X', pair.join('=')])
  return ['-b', '10.77.0.1:30090', ...properties]
}
const cli = (line, login) => ['exec', process.execPath, cliMain, ...line.split(' '), ...login]

const steps = {
  async install() {
    await kubectl(`delete namespace ${namespace} --ignore-not-found`)
    await kubectl(`create namespace ${namespace}`)
    await kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`)
    await change({})
    const racks = (await json('brokers list')).brokers.map(({ rack }) => rack)
    expect(racks.toSorted()).toEqual(['zone-1', 'zone-2', 'zone-3'])
    const guest = await fromOutside('guest')
    await runOk(tool, cli('consume counted --exit-at-end', guest))
    const write = await run(tool, cli('produce counted', guest), { input: 'forbidden\n' })
    expect([write.code > 0, write.stderr]).toEqual([
      true,
      expect.stringMatching(/AUTHORIZATION|may not|not authorized|not allowed/),
    ])
    expect((await run(tool, cli('topics list', guest.slice(0, 2)))).code).not.toBe(0)
  },

  async test() {
    expect((await helm('test kafka --logs')).stdout).toContain('3 brokers stored and served')
  },

  async upgrade() {
    const [secretsBefore, podsBefore] = [await secrets(), await podIds('kafka-0 kafka-1 kafka-2')]
    const from = counter.lines('acknowledged').length
    const bytes = String(2_000_000 + (Date.now() % 1000))
    await change({
      config: { ...values.config, 'message.max.bytes': Number(bytes) },
      users: { counter: values.users.counter },
      topics: { counted: { partitions: 10, config: { 'retention.ms': 604_800_001 } } },
    })
    await counter.goesOn()
    const waits = counter.lines('acknowledged').slice(from)
    const longestMs = waits.reduce((most, [, waitMs]) => Math.max(most, Number(waitMs)), 0)
    measured(`the longest wait of acks=all in the rolling upgrade is ${seconds(longestMs)}`)
    expect.soft(longestMs).toBeLessThan(upgradeWaitMsMax)
    for (const id of podsBefore.split(' '))
      expect(await podIds('kafka-0 kafka-1 kafka-2')).not.toContain(id)
    expect(await secrets()).toBe(secretsBefore)
    expect(await trimaran('configs describe topic counted --all')).toContain(bytes)
    expect(await trimaran('configs describe topic counted')).toContain('604800001')
    expect((await json('users list')).map(({ name }) => name)).toEqual(['admin', 'counter'])
    expect(await trimaran('acls list')).not.toContain('guest')
    await expectRejection({ replicas: 5, voters: 5 }, /set voters=3/)
  },

  async drain() {
    const { machine } = await remotePod()
    const drain = '--pod-selector app.kubernetes.io/component=broker --delete-emptydir-data'
    await kubectl(`drain ${machine} ${drain}`)
    await counter.goesOn()
    const next = `drain ${await machineOf('kafka-0')} ${drain} --timeout=3s --dry-run=server`
    await expect(kubectl(next)).rejects.toThrow(/disruption budget/)
    await kubectl(`uncordon ${machine}`)
  },

  async 'cut-off'() {
    const { pod, machine } = await remotePod()
    await kubernetes('exec', 'ip', 'link', 'set', machine, 'down')
    try {
      await counter.goesOn()
      const others = ['kafka-0', 'kafka-1', 'kafka-2'].filter(each => each !== pod)
      const from = counter.lines('read').length
      const partitionOf = ([, place]) => place.split(':')[0]
      const moving = () => new Set(counter.lines('read').slice(from).map(partitionOf)).size
      await expect.poll(moving, { timeout: 90_000, interval: 1000 }).toBe(10)
      await kubectl(`wait --for=condition=Ready --timeout=1s pod ${others.join(' ')}`)
    } finally {
      await kubernetes('exec', 'ip', 'link', 'set', machine, 'up')
    }
  },

  async 'lose-volume'() {
    await deleteWithVolumes('kafka-1')
    await eventually(() => kubectl('wait --for=condition=Ready pod kafka-1'))
    // Readiness must mean that it is safe to stop the next pod.
    expect(await json('topics describe --under-replicated-partitions')).toEqual([])
  },

  async scale() {
    const before = await podIds('kafka-0 kafka-1 kafka-2')
    await change({ replicas: 5 })
    await trimaran('rebalance')
    expect(await holders()).toEqual([0, 1, 2, 3, 4])
    await counter.goesOn()
    await expectRejection({ replicas: 3, scaleDown: 'refuse' }, /still hold partitions/)
    await change({ replicas: 3 })
    expect(await holders()).toEqual([0, 1, 2])
    expect((await json('brokers list')).brokers).toHaveLength(3)
    expect(await podIds('kafka-0 kafka-1 kafka-2')).toBe(before)
  },

  async fill() {
    await trimaran('topics create filler --partitions 3 --config retention.bytes=-1')
    const flood = 'perf produce filler --num-records 10000 --record-size 100000 --throughput 300'
    const filler = new Running(tool, cli(flood, await fromOutside('admin')))
    try {
      await eventually(async () => {
        const logs = await Promise.all([0, 1, 2].map(id => kubectl(`logs kafka-${id}`)))
        // Writes stop once any two volumes are full, so the third may never fill up.
        const full = logs.filter(log => log.includes('disk is full, writes are rejected'))
        expect(full.length).toBeGreaterThanOrEqual(2)
      })
    } finally {
      await filler.kill()
    }
    await trimaran('topics delete filler')
    const restarts = 'jsonpath={.items[*].status.containerStatuses[0].restartCount}'
    expect(await kubectl(`get pods kafka-0 kafka-1 kafka-2 -o ${restarts}`)).toBe('0 0 0')
  },

  async reinstall() {
    const before = await secrets()
    await helm('uninstall kafka --wait --cascade foreground')
    await change({})
    expect(await secrets()).toBe(before)
  },

  async recover() {
    await deleteWithVolumes('kafka-1', 'kafka-2')
    await eventually(async () => {
      for (const pod of ['kafka-1', 'kafka-2'])
        await kubectl(`exec ${pod} -- /opt/trimaran/health.sh`)
    })
    // New voters would bootstrap their own quorum within 5 s.
    await expect(kubectl('wait --for=condition=Ready --timeout=15s pod kafka-1')).rejects.toThrow(
      /timed out/,
    )
    await follow('Recover from quorum loss on Kubernetes')
  },
}

async function startKubernetes() {
  const wasRunning = (await run(tool, ['exec', 'true'])).code === 0
  const image = `trimaran:${productVersion}`
  const build = ['build', '-f', 'deploy/Dockerfile', '-t', image, '.']
  await runOk('docker', build, { cwd: root, timeoutMs: 600_000 })
  if (!wasRunning) onTestFinished(() => kubernetes('down'), 120_000)
  await kubernetes('up', '--nodes', '3')
  await kubernetes('load', image)
}

/** Each acknowledged record is in the log once, at the place where the group has read it. */
async function expectEachRecordOnce() {
  await counter.finish()
  const format = String.raw`%v,%p:%o\n`
  const stored = await trimaran(`consume counted --from-beginning -e --format ${format}`)
  const places = Map.groupBy(stored.split('\n'), line => line.split(',')[0])
  const acknowledged = counter.lines('acknowledged').map(([value]) => value)
  expect(acknowledged.filter(value => places.get(value)?.length !== 1)).toEqual([])
  const misread = ([value, place]) => places.get(value)?.[0] !== `${value},${place}`
  expect(counter.lines('read').filter(misread)).toEqual([])
  expect([...counter.lines('failed'), ...counter.lines('gone')]).toEqual([])
  measured(`${acknowledged.length} records were acknowledged, and none is lost or doubled`)
}

test.skipIf(tool === '')(
  'a release survives Kubernetes operations, and no acknowledged record is lost or duplicated',
  { timeout: 40 * 60_000 },
  async () => {
    if (chosen === undefined) await startKubernetes()
    onTestFinished(() => counter?.kill())
    const startCounting = async () => {
      counter ??= new Counter('counted', await secret('kafka-user-counter', 'client.properties'))
      await counter.goesOn()
    }
    for (const name of chosen ?? Object.keys(steps)) {
      expect(Object.keys(steps)).toContain(name)
      if (name !== 'install' && counter === null) await startCounting()
      const startedMs = performance.now()
      await steps[name]()
      await untilHealthy()
      await startCounting()
      measured(`${name} took ${seconds(performance.now() - startedMs)}`)
    }
    await expectEachRecordOnce()
  },
)
