import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { writeItemMetrics } from '@trimaran/broker'
import { ClusterClient } from '@trimaran/client'
import { runToCompletion } from '@trimaran/common'
import { SeriesLimit } from '@trimaran/common/metrics'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { ruleNames } from '@trimaran/diagnostics/findings'
import { selectHealthEvents } from '@trimaran/server/health/health-events'
import { healthMetrics } from '@trimaran/server/health/health-metrics'
import { serveHttp } from '@trimaran/server/http/http-server'
import { expect, onTestFinished, test, vi } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { storing, streamsMember } from '@trimaran/test-support/cli/streams-groups'
import { start } from '@trimaran/test-support/testkit/clusters'
import { joinGroup } from '@trimaran/test-support/testkit/group-member'

vi.setConfig({ testTimeout: 60_000 })

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

async function httpOf(cluster, nodeId = 1): Promise<string> {
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => cluster.node(nodeId))
  onTestFinished(() => server.close())
  return `http://127.0.0.1:${server.port}`
}

const scrapeOf = async (cluster, nodeId = 1): Promise<string> =>
  (await fetch(`${await httpOf(cluster, nodeId)}/metrics`)).text()

/** Starts a cluster that has mirrored two records, lacks a quota, and has no running copier. */
async function startMirrorTarget(nodes: number) {
  const [source, target] = await Promise.all(
    [1, nodes].map(count => start({ nodes: count, registry: true })),
  )
  await source.createTopic({ name: 'orders', partitions: 1 })
  await command(`produce orders -b ${source.bootstrapServers}`, 'a\nb\n')
  await command(`quotas set --user app producer_byte_rate=1000 -b ${source.bootstrapServers}`)
  const line = `mirror run --until-caught-up --source ${source.bootstrapServers}`
  const registries = `--source-registry ${source.registryUrl} --registry ${target.registryUrl}`
  expect((await command(`${line} ${registries} -b ${target.bootstrapServers}`)).code).toBe(0)
  return target
}

test("one node exports a mirror's lag, which ages without a copier, until the promotion", async () => {
  const target = await startMirrorTarget(3)
  const valuesOf = async (name: string, nodeIds = [1, 2, 3]) => {
    const scrapes = await Promise.all(nodeIds.map(id => scrapeOf(target, id)))
    return scrapes.flatMap((each, index) => {
      const samples = readPrometheusText(each).get(`trimaran_mirror_${name}`)?.samples ?? []
      return samples.map(({ value }) => ({ nodeId: nodeIds[index], value }))
    })
  }
  expect(await valuesOf('lag_offsets')).toMatchObject([{ value: 0 }])
  expect(await valuesOf('copied_offset')).toMatchObject([{ value: 2 }])
  const [first] = await valuesOf('lag_age_seconds')
  await target.kill(first.nodeId)
  const others = [1, 2, 3].filter(id => id !== first.nodeId)
  await expect.poll(() => valuesOf('lag_age_seconds', others), { timeout: 20_000 }).toHaveLength(1)
  const [second] = await valuesOf('lag_age_seconds', others)
  expect(second.value).toBeGreaterThan(first.value)
  expect(second.value).toBeLessThan(60)
  const promoted = await command(`mirror promote --source-lost -y -b ${target.bootstrapServers}`)
  expect(promoted.code).toBe(0)
  expect(await valuesOf('lag_age_seconds', others)).toEqual([])
})

test('each rule has an alert, and each alert uses a series that a node exports', async () => {
  const withTls = await start({ nodes: 1, security: true })
  const target = await startMirrorTarget(1)
  await target.createTopic({ name: 'local', partitions: 1 })
  await (await joinGroup(target, 'billing', 'local')).commit('local', { 0: 0 })
  const metrics = (await scrapeOf(target)) + (await scrapeOf(withTls))
  const series = metrics.match(/^\w\S+/gm)
  const known = new Set([...series, ...series.map(each => each.split('{')[0])])
  const expressions = read('deploy/prometheus/alerts.yml').match(/(?<=expr: ).*(\n {10}.*)*/g)
  const selectors = expressions.flatMap(
    each => each.match(/(trimaran|kafka)_\w+(\{.*?\})?/g) ?? each,
  )
  expect(selectors.filter(each => !known.has(each))).toEqual([])
  const withoutSelector = ruleNames.filter(
    rule => !selectors.includes(`trimaran_health_condition{rule="${rule}"}`),
  )
  expect(withoutSelector).toEqual(['cutOff', 'unanswered'])
  expect(expressions).toContainEqual(expect.stringMatching(/^up == 0/))
})

test('an alert selects the streams groups that are not ready', async () => {
  const [, alert = ''] = read('deploy/prometheus/alerts.yml').split('TrimaranStreamsGroupNotReady')
  const [selector] = /kafka_\w+\{.*?\}/.exec(alert) ?? []
  const cluster = await start({ nodes: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  onTestFinished(() => client.close())
  await streamsMember(client, 'waiting', storing(['absent'], [])).join()
  expect((await scrapeOf(cluster)).split('\n')).toContain(`${selector} 1`)
})

test('a link alert is a warning, because the link may be unused', () => {
  const [, alert] = read('deploy/prometheus/alerts.yml').split('alert: TrimaranLinkDown')
  expect(/severity: (\w+)/.exec(alert)[1]).toBe('warning')
})

test('a link is exported as down only once the peer has outlived its session', async () => {
  const node = (await start({ nodes: 3 })).node(1)
  const sources = node.statusSources()
  const properties = new Map(sources.config.properties).set('broker.session.timeout.ms', '30000')
  const isDownAfter = (forMs: number): boolean => {
    vi.spyOn(node, 'statusSourcesWith').mockReturnValueOnce({
      ...sources,
      config: { ...sources.config, properties },
      unreachable: [{ nodeId: 2, address: 'host2:9093', reason: 'ECONNREFUSED', forMs }],
    })
    return runToCompletion(healthMetrics(node)).includes('{rule="linkDown"} 1')
  }
  expect([29_000, 31_000].map(isDownAfter)).toEqual([false, true])
})

test('the manual lists the rules in their order', () => {
  const [, table] = read('docs/operate/monitoring.md').split(/^## .*/m)
  expect(table.match(/(?<=^\| `)\w+/gm)).toEqual(ruleNames)
})

test('a scrape parses the journal only after it has changed', async () => {
  const cluster = await start({ nodes: 1 })
  const node = cluster.node(1)
  const events = vi.spyOn(node.journal, 'eventsInSteps')
  expect(runToCompletion(healthMetrics(node))).toBe(runToCompletion(healthMetrics(node)))
  expect(events).toHaveBeenCalledTimes(1)
  await cluster.createTopic({ name: 'orders' })
  runToCompletion(healthMetrics(node))
  expect(events).toHaveBeenCalledTimes(2)
})

test('an event during the parsing of the journal is not hidden from later scrapes', async () => {
  const cluster = await start({ nodes: 1 })
  const node = cluster.node(1)
  const events = vi.spyOn(node.journal, 'eventsInSteps')
  const scrape = healthMetrics(node)
  while (events.mock.calls.length === 0) scrape.next()
  await cluster.createTopic({ name: 'orders' })
  runToCompletion(scrape)
  runToCompletion(healthMetrics(node))
  expect(events).toHaveBeenCalledTimes(2)
})

test('scans that are suspended at any step survive the deletion of their topic', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 300 })
  const node = cluster.node(1)
  const suspendedAtEachStep = scan =>
    Array.from(scan(), (_, count) => {
      const steps = scan()
      for (let step = 0; step <= count; step++) steps.next()
      return steps
    })
  // Only the first scrape has the steps that parse the journal.
  runToCompletion(healthMetrics(node))
  const health = suspendedAtEachStep(() => healthMetrics(node))
  const scrape = { nowMs: 0, limit: new SeriesLimit(), groupEnds: new Map() }
  const items = suspendedAtEachStep(() => writeItemMetrics(() => {}, node.broker, scrape))
  await cluster.deleteTopic('orders')
  await expect.poll(() => node.broker.status().replication.partitionCount).toBeLessThan(300)
  for (const steps of items) runToCompletion(steps)
  expect(health.length).toBeGreaterThan(ruleNames.length)
  for (const steps of health) expect(runToCompletion(steps)).toContain('{status="healthy"} 1')
})

test('/status streams the same partitions as status(), also after the node has halted', async () => {
  const cluster = await start({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 128 })
  const node = cluster.node(1)
  const url = await httpOf({ node: () => node })
  await cluster.stop()
  const { partitions } = await (await fetch(`${url}/status`)).json()
  expect(partitions.length).toBeGreaterThanOrEqual(128)
  expect(partitions).toEqual(node.status().partitions)
})

/** Sends a request as `nc -N` does, and resolves when the server closes the connection. */
function requestAndHalfClose(url: string, line: string): Promise<string> {
  const { host, hostname, port } = new URL(url)
  return text(connect(Number(port), hostname).end(`${line}\r\nhost: ${host}\r\n\r\n`))
}

test('a client that half-closes its connection gets the complete response', async () => {
  const url = await httpOf(await start({ nodes: 1 }))
  for (const path of ['/metrics', '/status', '/jolokia/list', '/healthz', '/readyz'])
    expect(await requestAndHalfClose(url, `GET ${path} HTTP/1.1`)).toMatch(/\r\n0\r\n\r\n$/)
})

test('a profile still stops when its client closes the connection', async () => {
  const url = await httpOf({ node: () => null })
  expect(await requestAndHalfClose(url, 'GET /profile?seconds=10 HTTP/1.1')).toBe('')
})

test('an HTTP/1.0 scrape has a length, so that its client can detect truncation', async () => {
  const url = await httpOf(await start({ nodes: 1 }))
  const [headers, body] = (await requestAndHalfClose(url, 'GET /metrics HTTP/1.0')).split(
    '\r\n\r\n',
  )
  expect(body).toContain('trimaran_health_status')
  expect(headers).toContain(`content-length: ${Buffer.byteLength(body)}\r\n`)
})

test('/status?events omits the events for a proxied request', async () => {
  const url = `${await httpOf(await start({ nodes: 1 }))}/status?events`
  const statusWith = async headers => (await fetch(url, { headers })).json()
  expect((await statusWith({})).events.length).toBeGreaterThan(0)
  expect(await statusWith({ 'x-forwarded-for': '192.0.2.1' })).not.toHaveProperty('events')
})

test('missing permissions make the verdict unknown, fail --check, and reveal no names', async () => {
  const users = { nobody: { acls: [] }, monitor: { acls: [{ cluster: true, allow: 'describe' }] } }
  const cluster = await start({ nodes: 1, security: { protocol: 'SASL_PLAINTEXT', users } })
  await cluster.createTopic({ name: 'payroll' })
  const { broker, journal } = cluster.node(1)
  expect(JSON.stringify(runToCompletion(journal.eventsInSteps()))).toContain('User:')
  expect(
    JSON.stringify(runToCompletion(selectHealthEvents(runToCompletion(journal.eventsInSteps())))),
  ).not.toContain('User:')
  vi.spyOn(broker.replicas, 'incompleteReplicas').mockReturnValue([
    { topicName: 'payroll', partition: 0 },
  ])
  for (const user of Object.keys(users)) {
    const properties = cluster.credentials(user).properties.match(/.*=.*/g)
    const flags = [
      '--json',
      '--check',
      '-b',
      cluster.bootstrapServers,
      ...properties.flatMap(each => ['-X', each]),
    ]
    for (const verb of [['why'], ['cluster', 'status']]) {
      const { stdout, stderr, code } = await command([...verb, ...flags])
      expect([code, stderr]).toEqual([4, expect.stringContaining('needs DESCRIBE')])
      expect(stderr).not.toContain('payroll')
      const { verdict, health = verdict } = JSON.parse(stdout)
      expect(health.status).toBe('unknown')
      expect(health.unchecked[0]).toContain('needs DESCRIBE')
      expect(stdout).not.toContain('payroll')
    }
  }
})
