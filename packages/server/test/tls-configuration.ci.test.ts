import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Prng } from '@trimaran/common'
import { loadConfig } from '@trimaran/config/server-config'
import { configKey } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { systemClock } from '@trimaran/runtime/clock'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import {
  expired,
  keyStoreFiles,
  waitOptions,
} from '@trimaran/test-support/listener/key-store-files'
import { useProviderPath } from '@trimaran/test-support/provider-path'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { expect, onTestFinished, test } from 'vitest'
import { NodeHost } from '../src/node-host.ts'
import { openDiskStorage } from '../src/directories/node-storage.ts'

const authority = createCertificateAuthority()
const { directory, place, storeOf, shownAt } = keyStoreFiles(authority)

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

test('a certificate that expires tomorrow is a health warning and has metrics', async () => {
  const notAfter = new Date(Math.floor(Date.now() / 1000) * 1000 + 86_400_000)
  const { node } = await startNode({
    listeners: 'SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.location': await place('tomorrow', storeOf({ notAfter }).text),
  })
  expect(node.status().warnings).toEqual([
    expect.stringContaining(`expires at ${notAfter.toISOString()}`),
  ])
  expect(node.metrics.prometheusText()).toContain('trimaran_certificate_expiring{listener="SSL"} 1')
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
