/**
 * Renders the chart without Kubernetes, and passes the resulting settings to the node's config
 * parser.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { stopGracePeriodMs } from '@trimaran/common/tool'
import { parseProperties } from '@trimaran/config/properties-file'
import { loadConfig } from '@trimaran/config/server-config'
import { describe, expect, test } from 'vitest'
import { installed, run, runOk } from '../../support/run.ts'
import { chart, examples, root } from './manual.ts'

const helmIsThere = installed('helm', ['version'], 'conda-forge has it as kubernetes-helm')

const template = (values, ...args) =>
  run('helm', ['template', 'kafka', chart, '--namespace', 'shop', '-f', '-', ...args], {
    input: typeof values === 'string' ? values : JSON.stringify(values),
  })

async function render(values, ...args) {
  const { code, stdout, stderr } = await template(values, ...args)
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  return stdout
}

const documentsIn = (text, kind) =>
  text.split(/^---\n/m).filter(document => document.includes(`\nkind: ${kind}\n`))
const nodesIn = text => documentsIn(text, 'StatefulSet').join('')
const checksIn = text => documentsIn(text, 'Job').filter(job => job.includes('--check'))
const filesIn = text =>
  Array.from(text.matchAll(/^ {8}server\.properties: \|\n((?: {10}.*\n)+)/gm), ([, file]) => file)
const propertiesIn = text => filesIn(nodesIn(text))
const planIn = text => JSON.parse(JSON.parse(/^ {2}plan\.json: (.*)$/m.exec(text)[1]))

/** Only a pod knows its rack and its Kubernetes node. */
const configOf = (file, pod) =>
  loadConfig({
    file: file.replace(/broker\.rack\.file=.*/, '').replace('{nodeName}', 'node'),
    environment: { KAFKA_NODE_ORDINAL: pod },
  })

function warningsOf(text) {
  const files = propertiesIn(text)
  expect(files).not.toEqual([])
  const notices = files.flatMap(file => configOf(file, 'kafka-0').notices)
  return notices.filter(({ level }) => level === 'warn')
}

test('the chart has the version of the product', () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(readFileSync(join(chart, 'Chart.yaml'), 'utf8')).toContain(
    `version: ${version}\nappVersion: ${version}\n`,
  )
})

test.each([
  ['docker-compose.yml', /stop_grace_period: (\d+)s/],
  ['secure/docker-compose.yml', /stop_grace_period: (\d+)s/],
  ['systemd/trimaran.service', /TimeoutStopSec=(\d+)/],
  ['helm/trimaran/values.yaml', /terminationGracePeriodSeconds: (\d+)/],
])('deploy/%s lets a node finish or abort its shutdown before SIGKILL', (file, pattern) => {
  const [, seconds] = pattern.exec(readFileSync(join(root, 'deploy', file), 'utf8'))
  expect(Number(seconds) * 1000).toBe(stopGracePeriodMs)
})

describe.skipIf(!helmIsThere)('the chart', () => {
  test('passes helm lint', async () => {
    expect((await runOk('helm', ['lint', '--strict', chart])).stdout).toContain('0 chart(s) failed')
  })

  test('defaults to the image that the manual and the compose files build', async () => {
    const images = new Set((await render({})).match(/(?<=^ +image: ")[^"]+/gm))
    const [image] = images
    expect(images.size).toBe(1)
    const commands = examples('sh').flatMap(({ text }) => text.split('\n'))
    expect(commands.find(line => line.startsWith('docker build'))).toContain(` -t ${image} `)
    const composeFile = readFileSync(join(root, 'deploy/docker-compose.yml'), 'utf8')
    expect(composeFile).toContain(`image: ${image}\n`)
  })

  test.each([
    [{}, 'console.example.com'],
    [
      { 'http.allowed.hosts': 'kafka.shop,.example.org' },
      'console.example.com,kafka.shop,.example.org',
    ],
  ])('allows the host of the ingress with the config %j', async (config, expected) => {
    const ingress = { enabled: true, host: 'console.example.com' }
    const [file] = propertiesIn(await render({ config, console: { enabled: true, ingress } }))
    expect(configOf(file, 'kafka-0').properties.get('http.allowed.hosts')).toBe(expected)
  })

  test('gives brokers a claim, a mount and a log directory for each additional volume', async () => {
    const additionalVolumes = [{ name: 'b' }, { name: 'c', size: '1Gi', storageClass: 'hdd' }]
    const text = await render({
      persistence: { storageClass: 'ssd', additionalVolumes },
      controllers: { replicas: 1 },
    })
    const [broker, controller] = propertiesIn(text).map(file => configOf(file, 'kafka-0'))
    expect(broker.logDirs.slice(1)).toEqual(['/mnt/trimaran/b/data', '/mnt/trimaran/c/data'])
    expect(broker.properties.get('log.segment.bytes')).toBe(`${2 ** 24}`)
    expect(controller.logDirs).toEqual(['/var/lib/trimaran/data'])
    expect(text.match(/name: logs-(\w), mountPath: \/mnt\/trimaran\/\1 /g)).toHaveLength(2)
    const claims = text.matchAll(/name: (logs-\w)\n[^]*?ClassName: "(\w+)"[^]*?storage: (\w+)/g)
    expect(Array.from(claims, each => each.slice(1).join())).toEqual([
      'logs-b,ssd,10Gi',
      'logs-c,hdd,1Gi',
    ])
  })

  test.each([[{ name: 'b' }, { name: 'b' }], [{ name: '../b' }], [{ name: 'b', size: 5 }]])(
    'rejects the additional volume %j',
    async (...additionalVolumes) => {
      expect(await template({ persistence: { additionalVolumes } })).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('additionalVolumes'),
      })
    },
  )

  test.each(examples('yaml'))('renders the values of "$heading"', async ({ text }) => {
    expect(warningsOf(await render(text))).toEqual([])
  })

  const commands = examples('sh').flatMap(({ text }) => text.match(/^helm .*--set.*/gm) ?? [])
  test.each(commands.map(line => line.match(/--set \S+/g).join(' ')))('renders %s', async sets => {
    expect(warningsOf(await render({}, ...sets.split(' ')))).toEqual([])
  })

  test('alerts on absent metrics only on request, so that an upgrade needs no new permission', async () => {
    const metrics = { serviceMonitor: { enabled: true } }
    const supported = ['--api-versions', 'monitoring.coreos.com/v1/PrometheusRule']
    expect(await render({ metrics }, ...supported)).not.toContain('PrometheusRule')
    metrics.serviceMonitor.alertIfAbsent = true
    expect(await render({ metrics })).toContain(
      'expr: absent(trimaran_health_status{job="kafka-pods", namespace="shop"})',
    )
  })

  test('trusts no loopback request, and scrapes over TLS if the HTTP port has it', async () => {
    const metrics = { serviceMonitor: { enabled: true } }
    const usual = await render({ metrics })
    expect(propertiesIn(usual)[0]).toContain('http.trust.loopback=false')
    expect(usual).not.toContain('scheme: https')
    expect(await render({ metrics, config: { 'http.ssl.enable': true } })).toMatch(
      /scheme: https\s+tlsConfig:\s+serverName: kafka.shop.svc.cluster.local\s+ca:/,
    )
  })

  test.each([
    ['https', true],
    ['http', false],
  ])(
    'serves the schema registry over %s on brokers, for allowed clients',
    async (scheme, enabled) => {
      const text = await render({
        schemaRegistry: { enabled: true },
        tls: { enabled },
        controllers: { replicas: 1 },
        networkPolicy: { clients: [{ podSelector: {} }] },
      })
      const listeners = propertiesIn(text).map(file =>
        configOf(file, 'kafka-0').properties.get('schema.registry.listener'),
      )
      expect(listeners).toEqual([`${scheme}://0.0.0.0:8081`, undefined])
      expect(text.match(/name: registry, containerPort: 8081/g)).toHaveLength(1)
      expect(text).toContain('port: 8081, targetPort: registry')
      expect(text).toMatch(/\{ port: 8081 \}\]\s+from: \[\{"podSelector/)
      expect(text).toContain(`value: "${scheme}://kafka.shop.svc:8081"`)
    },
  )

  test.each([{}, { schemaRegistry: null }])('has no schema registry with %j', async values => {
    expect(await render(values)).not.toContain('8081')
  })

  const bucket = { enabled: true, bucket: 'logs', region: 'eu-west-1' }

  test('configures the bucket, and gives its credentials only to brokers', async () => {
    const store = { endpoint: 'https://127.0.0.1:9000', prefix: 'kafka/' }
    const text = await render({
      tieredStorage: { ...bucket, ...store, existingSecret: 's3' },
      serviceAccount: { annotations: { role: 'kafka' } },
      controllers: { replicas: 1 },
    })
    const [file, controller] = propertiesIn(text)
    const secrets = Array.from(
      nodesIn(text).matchAll(/name: (\w+)\s+valueFrom:\s+secretKeyRef: \{ name: "s3", key: (\w+)/g),
      each => each.slice(1),
    )
    expect(secrets).toHaveLength(2)
    const environment = { KAFKA_NODE_ORDINAL: 'kafka-0', ...Object.fromEntries(secrets) }
    expect(loadConfig({ file, environment }).objectStore).toMatchObject({
      ...store,
      bucket: 'logs',
      region: 'eu-west-1',
      credentials: { accessKeyId: 'AWS_ACCESS_KEY_ID', secretAccessKey: 'AWS_SECRET_ACCESS_KEY' },
    })
    const { properties } = configOf(controller, 'kafka-0')
    expect(properties.get('remote.log.storage.system.enable')).toBe('true')
    expect(warningsOf(text)).toEqual([])
    expect(text).toContain('\n  annotations: {"role":"kafka"}\nautomountServiceAccountToken')
  })

  test.each([
    { tieredStorage: { bucket: 'logs' } },
    { tieredStorage: { ...bucket, region: '' } },
    { tieredStorage: { ...bucket, bucket: 's3://logs' } },
    { tieredStorage: { ...bucket, endpoint: 'https://key:secret@127.0.0.1' } },
    { tieredStorage: bucket, config: { 'rsm.config.storage.aws.secret.access.key': 'secret' } },
  ])('rejects the tiered storage values %j', async values => {
    expect(await template(values)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('tieredStorage'),
    })
  })

  test('accepts reused values that predate tiered storage', async () => {
    expect(await render({ tieredStorage: null, serviceAccount: null })).toBe(await render({}))
  })

  test('renders the same text each time, and no secret', async () => {
    const values = { users: { shop: null } }
    const text = await render(values)
    expect(await render(values, '--is-upgrade')).toBe(text)
    expect(text).not.toMatch(/^kind: Secret/m)
  })

  test('restarts pods for a setting, and not for replicas, users or topics', async () => {
    const checksumOf = async values => planIn(await render(values)).podsChecksum
    const usual = await checksumOf({})
    expect(await checksumOf({ replicas: 30, users: { a: {} }, topics: { b: {} } })).toBe(usual)
    expect(await checksumOf({ config: { 'num.partitions': 2 } })).not.toBe(usual)
  })

  test('gives each pod its id, its roles and its addresses', async () => {
    const external = { enabled: true, hosts: ['a', 'b', 'c', 'd', '10.0.0.5'] }
    const [together] = propertiesIn(await render({ replicas: 5, external }))
    expect(configOf(together, 'kafka-2').roles).toEqual({ broker: true, controller: true })
    expect(configOf(together, 'kafka-4')).toMatchObject({
      nodeId: 4,
      roles: { broker: true, controller: false },
      advertised: [
        { host: 'kafka-4.shop.svc.cluster.local', port: 9092 },
        { host: '10.0.0.5', port: 30_094 },
      ],
    })
    const [broker, controller] = propertiesIn(await render({ controllers: { replicas: 3 } }))
    expect(configOf(broker, 'kafka-0').roles).toEqual({ broker: true, controller: false })
    expect(configOf(controller, 'kafka-controller-2')).toMatchObject({
      nodeId: 9002,
      roles: { broker: false, controller: true },
    })
  })

  test.each([
    [{ type: 'LoadBalancer', host: 'kafka-{ordinal}.example.com' }, 'Local', false],
    [{ host: '{nodeName}.example.com' }, 'Local', false],
    [{ host: 'nodes.example.com' }, 'Local', true],
    [{ host: 'nodes.example.com', trafficPolicy: 'Cluster' }, 'Cluster', false],
    [{ type: 'ClusterIP', host: 'kafka-{ordinal}.example.com' }, undefined, false],
  ])('gives the external Services of %j the traffic policy %s', async (values, policy, asks) => {
    const tls = { extraHosts: ['*.example.com'] }
    const text = await render({ external: { enabled: true, ...values }, tls })
    expect(/externalTrafficPolicy: (\w+)/.exec(text)?.[1]).toBe(policy)
    expect(planIn(text).needsTrafficPolicy).toBe(asks)
  })

  test("lets a broker advertise its pod's Kubernetes node", async () => {
    const external = { enabled: true, host: '{nodeIP}' }
    const text = await render({ external, tls: { extraHosts: ['10.0.0.7'] } })
    const [, listeners] = /KAFKA_CFG_ADVERTISED_LISTENERS\s+value: "(.*)"/.exec(nodesIn(text))
    const environment = {
      KAFKA_NODE_ORDINAL: 'kafka-1',
      KAFKA_CFG_ADVERTISED_LISTENERS: listeners.replace('$(NODE_IP)', '10.0.0.7'),
    }
    expect(loadConfig({ file: propertiesIn(text)[0], environment }).advertised).toMatchObject([
      { host: 'kafka-1.shop.svc.cluster.local', port: 9092 },
      { host: '10.0.0.7', port: 30_091 },
    ])
    expect(planIn(text).ownCertificateHosts.join()).not.toContain('{node')
  })

  test.each([
    [{}, 'DoNotSchedule', ['kafka']],
    [{ spreadOverHosts: null }, 'DoNotSchedule', ['kafka']],
    [{ spreadOverHosts: 'required' }, 'DoNotSchedule', []],
    [{ spreadOverHosts: 'preferred' }, 'ScheduleAnyway', []],
  ])('spreads the pods of %j over hosts with %s', async (values, action, pools) => {
    const text = await render(values)
    expect(/hostname\s+maxSkew: 1\s+whenUnsatisfiable: (\w+)/.exec(text)[1]).toBe(action)
    expect(planIn(text).poolsWithDefaultSpread).toEqual(pools)
  })

  test("checks each pool's configuration before an upgrade, without the nodes' data", async () => {
    const text = await render({
      controllers: { replicas: 1 },
      rack: { enabled: true },
      extraEnv: [{ name: 'KAFKA_NUM_PARTITIONS', value: '2' }],
      extraVolumes: [{ name: 'keys', secret: { secretName: 'keys' } }],
    })
    const checks = checksIn(text)
    expect(filesIn(checks.join(''))).toEqual(propertiesIn(text))
    for (const job of checks) {
      expect(job).toMatch(/hook: pre-upgrade\n[^]*KAFKA_NUM_PARTITIONS[^]*secretName: keys/)
      expect(job).not.toContain('/var/lib/trimaran }')
      const variables = job.matchAll(/\{ name: (KAFKA_\w+), value: '(.*)' \}/g)
      const environment = Object.fromEntries(Array.from(variables, each => each.slice(1)))
      expect(() => loadConfig({ file: filesIn(job)[0], environment })).not.toThrow()
    }
  })

  test('checks no configuration with hooks.checkConfig=false', async () => {
    expect(checksIn(await render({ hooks: { checkConfig: false } }))).toEqual([])
  })

  test('limits retention only if the values do', async () => {
    expect(propertiesIn(await render({}))[0]).not.toContain('log.retention')
    const limited = await render({ config: { 'log.retention.bytes': 671_088_640 } })
    expect(propertiesIn(limited)[0]).toContain('log.retention.bytes=671088640')
  })

  test('leaves replication to the defaults, because a configured 1 would opt out', async () => {
    const [properties] = propertiesIn(await render({ replicas: 1 }))
    expect(properties).not.toMatch(/replication\.factor|min\.insync\.replicas|min\.isr/)
  })

  test('keeps text and numbers as they are', async () => {
    const text = 'a\\b\n{{ .Values }} $(HOME) "ü": #'
    const config = { 'log.retention.ms': 604_800_000_000, 'sasl.jaas.config': text }
    const users = { shop: { acls: [{ allow: 'read', group: text }] } }
    const rendered = await render({ config: { ...config, 'min.insync.replicas': 1 }, users })
    expect(Object.fromEntries(parseProperties(propertiesIn(rendered)[0]))).toMatchObject({
      'log.retention.ms': '604800000000',
      'sasl.jaas.config': text,
      'min.insync.replicas': '1',
    })
    expect(planIn(rendered).users).toEqual(users)
  })

  test.each([
    [{ replica: 5 }, 'replica'],
    [{ image: { tag: '0.7.0' } }, 'this chart needs 0.8.0 or later'],
    [{ users: { shop: { acls: [{ allow: 'raed', topic: 'a' }] } } }, 'acls'],
    [{ replicas: 2, voters: 3 }, 'are voters and cannot be removed'],
    [{ resources: { limits: { memory: '0.25Gi' } } }, '512Mi or more'],
    [{ config: { listeners: 'PLAINTEXT://:1' } }, 'the chart sets listeners'],
    [{ auth: { enabled: false }, users: { shop: {} } }, 'users need auth.enabled'],
    [{ external: { enabled: true } }, 'requires exactly one of external.host'],
    [{ external: { enabled: true, type: 'LoadBalancer', host: 'a' } }, 'its own hostname'],
    [{ external: { enabled: true, host: '{nodeIP}' } }, 'tls.extraHosts'],
    [{ topics: { a: { replicationFactor: 4 } } }, 'only 3 replicas'],
  ])('rejects %j', async (values, words) => {
    expect(await template(values)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(words),
    })
  })
})
