import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'

const directory = scratchDirectory()
const jar = '-javaagent:/opt/jmx_prometheus_javaagent-1.0.1.jar'
const token = { 'http.token': 'a token for the monitors' }
const tls = { 'http.ssl.enable': 'true' }
let fileCount = 0

function saved(text: string): string {
  const path = join(directory, `${fileCount++}.yml`)
  writeFileSync(path, text)
  return path
}

const open = saved(`ssl: false
# httpServer:
rules:
  - pattern: 'kafka.server<type=(.+)><>failed-authentication: (.*)'`)
const withAgent = (address: string, path = open, sources = {}) =>
  loadConfig({ environment: { KAFKA_OPTS: `${jar}=${address}:"${path}"` }, ...sources })
const warningsOf = ({ notices }) => notices.filter(({ level }) => level === 'warn')

test.each([
  ['7071', '0.0.0.0'],
  ['metrics.internal:7071', 'metrics.internal'],
  ['10.0.0.1:7071', '10.0.0.1'],
  ['[::1]:7071', '::1'],
])('an agent on %s opens that address', (address, host) => {
  const { exporterListeners, notices } = withAgent(address)
  expect([exporterListeners, notices]).toEqual([[{ host, port: 7071, isProtected: false }], []])
})

test.each(['EXTRA_ARGS', 'KAFKA_JMX_OPTS', 'JAVA_TOOL_OPTIONS', '_JAVA_OPTIONS'])(
  'a renamed agent is found in a quoted %s',
  name => {
    const environment = { [name]: `'-server -javaagent:/prometheus/agent.jar=7071:"${open}"'` }
    expect(loadConfig({ environment })).toMatchObject({
      exporterListeners: [{ port: 7071 }],
      notices: expect.not.arrayContaining([
        expect.objectContaining({ message: expect.stringContaining('JMX') }),
      ]),
    })
  },
)

test.each(['', '=exporter.yaml', '=0:exporter.yaml', '=70000:exporter.yaml'])(
  'an agent with the arguments "%s" opens no port, and is reported',
  agentArguments => {
    const config = loadConfig({ environment: { KAFKA_OPTS: jar + agentArguments } })
    expect(config.exporterListeners).toEqual([])
    expect(warningsOf(config)).toMatchObject([
      { fields: { reason: expect.stringContaining('OTLP') } },
    ])
  },
)

test.each([
  ['httpServer:\n  authentication:\n    basic: { username: a, password: b }', [token]],
  ['httpServer:\r\n\r\n# Why.\r\n  authentication:\r\n    plugin:\r\nssl: false', [token]],
  ['rules: []\nhttpServer:\n  ssl:\n    certificate:\n      alias: a', [tls]],
  ['httpServer:\n  ssl:\n    mutualTLS: true', [token, tls]],
  ['{"httpServer": {\n"ssl": {}}}', [tls]],
  ['base: &base\n  ssl: {}\nhttpServer:\n  threads:\n  <<: *base', [tls]],
  ['  httpServer:\n    authentication:', [token]],
  ['"http\\u0053erver": { ssl: {} }', [tls]],
  ['rules: [', [token, tls]],
  ['httpServer: *missing', [token, tls]],
  ['httpServer: [ssl]', [token, tls]],
  [null, [token, tls]],
])('the port of an agent with the file %j opens only with equal protection', (text, needed) => {
  const path = text === null ? join(directory, 'missing.yml') : saved(text)
  const load = settings => withAgent('7071', path, { overrides: Object.assign({}, ...settings) })
  for (const omitted of needed) {
    const config = load([token, tls].filter(each => each !== omitted))
    expect(config.exporterListeners).toEqual([])
    expect(warningsOf(config)[0].fields.hint).toContain(Object.keys(omitted)[0])
  }
  const config = load(needed)
  expect(config.exporterListeners).toMatchObject([{ isProtected: true }])
  expect(warningsOf(config)).toEqual([])
})

test('a syntax error is reported by its line, without the text', () => {
  const warnings = JSON.stringify(warningsOf(withAgent('7071', saved('a: 1\nb: hunter2: c'))))
  expect(warnings).toContain('invalid YAML in line 2')
  expect(warnings).not.toContain('hunter2')
})

test('other settings of the HTTP server need no protection, and a custom path is reported', () => {
  const text = 'httpServer:\n  threads:\n    minimum: 1\n  metrics:\n    path: /m\nssl: false'
  const config = withAgent('7071', saved(text))
  expect(config.exporterListeners).toMatchObject([{ isProtected: false }])
  expect(warningsOf(config)).toMatchObject([{ fields: { ignored: '/m' } }])
})

test.each([
  ['9092', {}],
  ['8080', { 'http.listener': '0.0.0.0:8080' }],
  ['8081', { 'schema.registry.listener': 'http://127.0.0.1:8081' }],
])("an agent does not take the node's own port %s", (port, overrides) => {
  const config = withAgent(port, open, { overrides })
  expect(config.exporterListeners).toEqual([])
  expect(warningsOf(config)).toMatchObject([{ fields: { port: Number(port) } }])
})

test("the image's default HTTP port, with its console, gives way to an agent", () => {
  const defaults = { 'http.listener': '0.0.0.0:8080' }
  const config = withAgent('8080', open, { defaults })
  expect(config).toMatchObject({ httpListener: { port: 0 }, exporterListeners: [{ port: 8080 }] })
  expect(withAgent('7071', open, { defaults }).httpListener.port).toBe(8080)
})

test('options without effect are reported by kind, without their values', () => {
  const { notices } = loadConfig({
    environment: {
      KAFKA_OPTS: `-javaagent:/a/jolokia-jvm.jar=port=8778,password=hunter2
        -javaagent:opentelemetry-javaagent.jar -Dotel.exporter.otlp.headers=key=hunter2
        -agentlib:jdwp=address=hunter2 -Djavax.net.ssl.keyStorePassword="a -Dhunter2"
        -Dcom.sun.management.jmxremote -Dhttps.proxyHost=proxy -Duser.timezone=UTC hunter2`,
      KAFKA_HEAP_OPTS: '-Xmx1G -XX:MaxRAMPercentage=75 -XX:+UseG1GC',
      KAFKA_JMX_OPTS: '-Djava.security.auth.login.config=hunter2',
      KAFKA_LOG4J_OPTS: '-Dlog4j2.configurationFile=hunter2',
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARN',
    },
  })
  expect(notices.map(({ level, fields }) => [level, ...fields.ignored])).toEqual([
    ['info', 'KAFKA_OPTS'],
    ['warn', '-javaagent:/a/jolokia-jvm.jar'],
    ['warn', '-javaagent:opentelemetry-javaagent.jar', '-Dotel.exporter.otlp.headers'],
    ['warn', '-agentlib:jdwp'],
    ['warn', '-Djava.security.auth.login.config', '-Djavax.net.ssl.keyStorePassword'],
    ['info', '-Xmx1G', '-XX:MaxRAMPercentage'],
    ['info', 'KAFKA_LOG4J_ROOT_LOGLEVEL', '-Dlog4j2.configurationFile'],
    ['info', '-XX:+UseG1GC', '-Duser.timezone'],
  ])
  expect(JSON.stringify(notices)).not.toContain('hunter2')
})

test('a property that a JAAS file may refer to is not reported', () => {
  const KAFKA_OPTS = `-Djava.security.auth.login.config=${saved('')} -Dadmin.password=a`
  expect(loadConfig({ environment: { KAFKA_OPTS } }).notices).toEqual([])
})
