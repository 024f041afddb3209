import { once } from 'node:events'
import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Prng } from '@trimaran/common'
import { configKey } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { useProviderPath } from '@trimaran/test-support/provider-path'
import { loadConfig } from '../../config/src/server-config.ts'
import { NodeHost } from '../../server/src/node-host.ts'
import { openDiskStorage } from '../../server/src/node-storage.ts'
import { systemClock } from '../../runtime/src/clock.ts'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { authority, showing, tlsListening } from './support/tls-listening.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-reload-'))
afterAll(() => rmSync(directory, { recursive: true }))
const waitOptions = { timeout: 10_000, interval: 20 }

const inDays = days => new Date(Date.now() + days * 86_400_000)
const expired = { notBefore: inDays(-9), notAfter: inDays(-1) }

/** Swaps a symlink, as Kubernetes does. On Windows, which restricts symlinks, swaps the file. */
async function place(name, text) {
  const [path, target] = [join(directory, name), mkdtempSync(join(directory, 'data-'))]
  writeFileSync(join(target, 'store'), text)
  const link = process.platform === 'win32' ? renameSync : symlinkSync
  link(join(target, 'store'), join(target, 'link'))
  // Windows cannot replace the file while the listener reads it.
  await vi.waitFor(() => renameSync(join(target, 'link'), path), waitOptions)
  return path
}

function storeOf(more = {}) {
  const { key, certificate } = issueCertificate(authority, {
    subject: 'node',
    hosts: ['127.0.0.1'],
    ...more,
  })
  return { text: key + certificate, certificate }
}

async function shownAt(port) {
  const socket = connect({ host: '127.0.0.1', port, ca: authority.certificate })
  await once(socket, 'secureConnect')
  const shown = String(socket.getPeerX509Certificate())
  socket.destroy()
  return shown
}

test('new connections use a changed file, existing ones stay open, and a bad file keeps the old certificate', async () => {
  const [first, second] = [storeOf(), storeOf({ hosts: ['127.0.0.1', 'more'] })]
  const settings = { 'listener.name.out.ssl.keystore.location': await place('watched', first.text) }
  const { port, lines, dialTls, request } = await tlsListening(settings, { pollIntervalMs: 10 })
  const old = dialTls()
  await request(old)
  const bad = [
    [second.text.slice(0, -40), /truncated/],
    [storeOf(expired).text, /expired at/],
    [storeOf({ subject: 'other' }).text, /^ssl.allow.dn.changes: /],
    [storeOf({ hosts: ['other'] }).text, /^ssl.allow.san.changes: .* lacks IP Address:127.0.0.1/],
  ]
  for (const [text, problem] of bad) {
    await place('watched', text)
    await expect.poll(() => lines.at(-1)?.problem, waitOptions).toMatch(problem)
    expect(await shownAt(port)).toBe(first.certificate)
  }
  await place('watched', second.text)
  await expect.poll(() => shownAt(port), waitOptions).toBe(second.certificate)
  expect(await request(old)).toBe('User:ANONYMOUS')
  expect(lines.filter(({ problem }) => problem)).toHaveLength(bad.length)
})

test('certificates of a CA removed from the trust store are rejected, even on a resumed session', async () => {
  const former = createCertificateAuthority()
  const location = await place('trusted', authority.certificate + former.certificate)
  const settings = {
    'listener.name.out.ssl.truststore.location': location,
    'ssl.client.auth': 'required',
  }
  const { whoIs, dialTls, lines } = await tlsListening(settings, { pollIntervalMs: 10 })
  const own = showing(issueCertificate(former, { subject: 'old' }))
  const [session] = await once(dialTls(own).socket, 'session')
  expect(await whoIs({ ...own, session })).toBe('User:CN=old')
  await place('trusted', authority.certificate)
  await expect.poll(() => lines.at(-1)?.phrase, waitOptions).toBe('TLS stores reloaded')
  expect(await whoIs({ ...own, session })).toBe('rejected')
})

test('a listener with an expired certificate still authenticates clients and reloads stores', async () => {
  const former = createCertificateAuthority()
  const settings = {
    'listener.name.out.ssl.keystore.location': await place('expired', storeOf(expired).text),
    'listener.name.out.ssl.truststore.location': await place('revoked', former.certificate),
    'ssl.client.auth': 'required',
  }
  const { tls, whoIs } = await tlsListening(settings, { pollIntervalMs: 10 })
  const own = showing(issueCertificate(former, { subject: 'old' }))
  const unverifying = { ...own, rejectUnauthorized: false }
  expect(await whoIs(own)).toBe('rejected')
  expect(await whoIs({ rejectUnauthorized: false })).toBe('rejected')
  expect(await whoIs(unverifying)).toBe('User:CN=old')
  await place('revoked', authority.certificate)
  await expect.poll(() => whoIs(unverifying), waitOptions).toBe('rejected')
  expect(tls.warnings()).toHaveLength(1)
  await place('expired', storeOf().text)
  await expect.poll(() => tls.warnings(), waitOptions).toEqual([])
})

test('a certificate that expires while the listener runs is reported', async () => {
  const location = await place('expiring', storeOf({ notAfter: inDays(1) }).text)
  const { tls } = await tlsListening({ 'listener.name.out.ssl.keystore.location': location })
  expect(tls.warnings()).toEqual([])
  vi.setSystemTime(inDays(2))
  onTestFinished(() => void vi.useRealTimers())
  expect(tls.warnings()).toEqual([expect.stringMatching(/listener OUT: .* expired at/)])
})

test('the JVM trust store applies to client certificates unless the listener has its own', async () => {
  const company = createCertificateAuthority()
  const jvm = path => ({
    jvmTrustStore: readJvmTrustStore(new Map([['javax.net.ssl.trustStore', path]])),
  })
  const options = jvm(await place('jvm', company.certificate))
  const [required, unset] = [
    { 'ssl.client.auth': 'required' },
    { 'ssl.truststore.certificates': '' },
  ]
  const client = showing(issueCertificate(company, { subject: 'app' }))
  const principalWith = async (settings, more) => (await tlsListening(settings, more)).whoIs(client)
  expect(await principalWith({ ...required, ...unset }, options)).toBe('User:CN=app')
  expect(await principalWith(required, options)).toBe('rejected')
  const missing = jvm(join(directory, 'missing'))
  expect(await principalWith(unset, missing)).toBe('User:ANONYMOUS')
  await expect(principalWith({ ...required, ...unset }, missing)).rejects.toThrow('does not exist')
})

async function startNode(overrides) {
  const [clusterId, random, log] = ['c', new Prng(1), []]
  const config = loadConfig({
    overrides: { 'log.dirs': mkdtempSync(join(directory, 'node-')), ...overrides },
  })
  const onFailure = error => log.push(error)
  const host = await NodeHost.open({
    config,
    clusterId,
    clock: systemClock,
    random,
    logEvent: (...line) => log.push(line),
    openStorage: () => openDiskStorage({ ...config, clusterId, random, onFailure }),
    onFatal: onFailure,
  })
  onTestFinished(() => host.kill())
  const node = host.start(config.voters)
  await node.whenImage(({ brokers }) => brokers.get(1)?.fenced === false)
  const clientAt = port =>
    new KafkaClient(connect({ host: '127.0.0.1', port, ca: authority.certificate }))
  return { ...host.boundPorts, node, log, clientAt }
}

test('an expired certificate and an unusable mechanism affect only their listeners, and are health warnings', async () => {
  const { clients, node } = await startNode({
    listeners: ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'CONTROLLER']
      .map(name => `${name}://127.0.0.1:0`)
      .join(),
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT',
    'ssl.keystore.location': await place('outdated', storeOf(expired).text),
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
  })
  const [plaintext, ssl, sasl] = clients
  expect((await new KafkaClient(plaintext).metadata()).brokers).toHaveLength(1)
  await expect(shownAt(ssl)).rejects.toThrow('certificate has expired')
  expect(
    await new KafkaClient(sasl).request(apis.saslHandshake, 1, { mechanism: 'OAUTHBEARER' }),
  ).toMatchObject({ errorCode: errorCodes.UNSUPPORTED_SASL_MECHANISM, mechanisms: [] })
  await expect(new KafkaClient(sasl).metadata()).rejects.toThrow(/closed/)
  expect(node.status().warnings).toEqual([
    expect.stringMatching(/listener SSL: .* expired at/),
    expect.stringContaining('OAUTHBEARER is disabled on listener SASL_PLAINTEXT'),
  ])
})

test("a client updates one broker's stores, which the broker validates first without leaking secrets", async () => {
  const [first, second, third] = [storeOf(), storeOf(), storeOf()]
  const {
    clients: [port],
    node,
    log,
    clientAt,
  } = await startNode({
    listeners: 'SSL://127.0.0.1:0',
    'node.listener': '127.0.0.1:0',
    'ssl.keystore.location': await place('static', first.text),
  })
  expect(node.image.brokers.get(1).endpoints).toMatchObject([{ securityProtocol: 'SSL' }])
  const client = clientAt(port)
  const alter = async (changes, resourceName = '1') => {
    const configs = Object.entries(changes).map(([key, value]) => ({
      name: `listener.name.ssl.ssl.${key}`,
      configOperation: value === null ? 1 : 0,
      value,
    }))
    const resources = [{ resourceType: 4, resourceName, configs }]
    const { responses } = await client.request(apis.incrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
    return responses[0].errorCode === errorCodes.NONE ? 'done' : responses[0].errorMessage
  }
  const location = await place('dynamic', second.text)
  expect(await alter({ 'keystore.location': '/none' })).toMatch(
    /ssl.keystore.location: \/none does not exist/,
  )
  expect(
    await alter({ 'keystore.location': await place('other', storeOf({ subject: 'x' }).text) }),
  ).toMatch(/ssl.allow.dn.changes/)
  expect(await alter({ 'keystore.location': location }, '2')).toMatch(/Unexpected broker id/)
  expect(await alter({ 'keystore.location': location, 'key.password': 'marked' })).toBe('done')
  await expect.poll(() => shownAt(port), waitOptions).toBe(second.certificate)
  await place('dynamic', third.text)
  expect(await alter({ 'keystore.location': location })).toBe('done')
  expect(await shownAt(port)).toBe(third.certificate)
  const described = await client.request(apis.describeConfigs, 4, {
    resources: [{ resourceType: 4, resourceName: '1', configurationKeys: null }],
    includeSynonyms: true,
    includeDocumentation: false,
  })
  expect(JSON.stringify(described)).toContain('listener.name.ssl.ssl.key.password')
  expect(JSON.stringify([described, log, node.status()])).not.toContain('marked')
  expect(await alter({ 'keystore.location': null })).toBe('done')
  await expect.poll(() => shownAt(port), waitOptions).toBe(first.certificate)
})

test('a dynamic TLS restriction, which the listener would not enforce, is rejected and not stored', async () => {
  const { clients, node, clientAt } = await startNode({
    listeners: 'SSL://127.0.0.1:0',
    'node.listener': '127.0.0.1:0',
    'ssl.keystore.location': await place('unrestricted', storeOf().text),
  })
  const client = clientAt(clients[0])
  for (const [name, value] of Object.entries({
    'ssl.client.auth': 'required',
    'listener.name.ssl.ssl.client.auth': 'required',
    'listener.name.ssl.ssl.cipher.suites': 'TLS_AES_256_GCM_SHA384',
    'listener.name.ssl.ssl.enabled.protocols': 'TLSv1.3',
  })) {
    const configs = [{ name, configOperation: 0, value }]
    const { responses } = await client.request(apis.incrementalAlterConfigs, 1, {
      resources: [{ resourceType: 4, resourceName: '1', configs }],
      validateOnly: false,
    })
    expect(responses[0].errorCode).toBe(errorCodes.INVALID_REQUEST)
    expect(responses[0].errorMessage).toMatch(/configuration and restart the node$/)
  }
  expect(node.image.configs.get(configKey('broker', '1'))).toBeUndefined()
})

test("the inter-node port serves clients with the controller listener's protocol, and none without that listener", async () => {
  const keys = {
    'ssl.keystore.location': await place('of-controller', storeOf().text),
    'ssl.truststore.certificates': authority.certificate,
  }
  const request = client =>
    client.request(apis.apiVersions, 0, {}).then(
      ({ errorCode }) => errorCode,
      () => 'closed',
    )
  const named = await startNode({
    ...keys,
    listeners: 'SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'CONTROLLER:SSL',
  })
  expect([
    await request(named.clientAt(named.nodes)),
    await request(new KafkaClient(named.nodes)),
  ]).toEqual([0, 'closed'])
  const unnamed = await startNode({
    ...keys,
    listeners: 'SSL://127.0.0.1:0',
    'node.listener': '127.0.0.1:0',
  })
  expect(await request(new KafkaClient(unnamed.nodes))).toBe('closed')
})

test('a dynamic key store comes from a config provider, within its allowed paths', async () => {
  const [first, second] = [
    storeOf(),
    issueCertificate(authority, { subject: 'node', hosts: ['127.0.0.1'] }),
  ]
  const allowed = mkdtempSync(join(directory, 'allowed-'))
  for (const each of [allowed, directory]) writeFileSync(join(each, 'key'), second.key)
  const {
    clients: [port],
    node,
    log,
    clientAt,
  } = await startNode({
    listeners: 'SSL://127.0.0.1:0',
    'node.listener': '127.0.0.1:0',
    'ssl.keystore.location': await place('provided', first.text),
    'config.providers': 'dir',
    'config.providers.dir.class': 'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
    'config.providers.dir.param.allowed.paths': allowed,
  })
  const client = clientAt(port)
  const alter = async path => {
    const changes = {
      location: '',
      key: `\${dir:${useProviderPath(path)}:key}`,
      'certificate.chain': second.certificate,
    }
    const configs = Object.entries(changes).map(([key, value]) => ({
      name: `listener.name.ssl.ssl.keystore.${key}`,
      configOperation: 0,
      value,
    }))
    const resources = [{ resourceType: 4, resourceName: '1', configs }]
    const { responses } = await client.request(apis.incrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
    return responses[0]
  }
  expect((await alter(directory)).errorMessage).toContain('outside allowed.paths')
  expect(await alter(allowed)).toMatchObject({ errorCode: errorCodes.NONE })
  await expect.poll(() => shownAt(port), waitOptions).toBe(second.certificate)
  expect(JSON.stringify([log, ...node.image.configs.get('broker:1')])).not.toContain('PRIVATE KEY')
})
