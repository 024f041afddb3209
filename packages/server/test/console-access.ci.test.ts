import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { parseConsoleConfig, trustsLoopback } from '../../config/src/console-config.ts'
import { InProcessRequests } from '../src/in-process/in-process-requests.ts'
import { ensureConsoleKey, consoleKeyPath } from '../src/console/key-file.ts'
import { serveRelayed } from '../../transport/src/rpc/client-request.ts'
import { closePeers } from '@trimaran/test-support/transport/peers'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import {
  authorizer,
  configOf,
  controllerOnly,
  dial,
  login,
  node,
  protocols,
} from '@trimaran/test-support/transport/secured-peers'

afterEach(closePeers)

const http = { 'http.listener': '127.0.0.1:0' }
const secret = { 'node.link.secret': 'a secret of all nodes' }
const account = { 'console.user': 'ops', 'console.password': 'secret' }
const sasl = (protocol = 'SASL_PLAINTEXT') => ({
  ...protocols('PLAINTEXT', 'PLAINTEXT', protocol),
  ...login(null, { alice: 'secret' }, 'client'),
})
const closed = { anonymousAccess: 'nobody', hasAccessKey: false, account: null }

test.each([
  [
    'an open cluster',
    {},
    { anonymousAccess: 'anybody', hasAccessKey: true, listenerName: 'CLIENT' },
  ],
  [
    'http.token',
    { 'http.token': 'x'.repeat(16) },
    { anonymousAccess: 'nobody', hasAccessKey: true },
  ],
  [
    'http.token and http.trust.loopback=true',
    { 'http.token': 'a-token-of-the-monitors', 'http.trust.loopback': 'true' },
    { anonymousAccess: 'this machine', hasAccessKey: true },
  ],
  [
    'console.user',
    account,
    { anonymousAccess: 'nobody', hasAccessKey: true, account: { user: 'ops' } },
  ],
  [
    'TLS alone',
    protocols('PLAINTEXT', 'PLAINTEXT', 'SSL'),
    { anonymousAccess: 'nobody', hasAccessKey: true },
  ],
  ['SASL', { ...sasl(), ...account }, { ...closed, mechanisms: ['PLAIN'], listenerName: 'CLIENT' }],
  ['ACLs without SASL', authorizer, { ...closed, mechanisms: [] }],
  [
    'SASL with a certificate',
    { ...sasl('SASL_SSL'), 'listener.name.client.ssl.client.auth': 'required' },
    { ...closed, mechanisms: [] },
  ],
  ['a secured controller', { ...controllerOnly, ...secret }, { ...closed, mechanisms: [] }],
])('with %s the console admits no more users than a listener does', (_, settings, wanted) => {
  expect(parseConsoleConfig(configOf(1, { ...http, ...settings }))).toMatchObject(wanted)
})

test.each([
  ['SASL', sasl()],
  ['TLS', protocols('PLAINTEXT', 'PLAINTEXT', 'SSL')],
  ['ACLs', authorizer],
  ['secured links', secret],
  ['console.user', account],
  ['http.token', { 'http.token': 'x'.repeat(16) }],
  ['http.trust.loopback=false', { 'http.trust.loopback': 'false' }],
])('console.anonymous.write is ignored with %s, with a warning', (_, settings) => {
  const config = configOf(1, { ...http, ...settings, 'console.anonymous.write': 'true' })
  expect(parseConsoleConfig(config).hasAnonymousWrite).toBe(false)
  expect(JSON.stringify(config.notices)).toContain('console.anonymous.write')
})

test('by default, local monitors need a token unless TLS only encrypts', () => {
  const tls = protocols('PLAINTEXT', 'PLAINTEXT', 'SSL')
  const restrictions = [{}, authorizer, secret, sasl(), { 'ssl.client.auth': 'required' }]
  const isTrusted = restrictions.map(each => trustsLoopback(configOf(1, { ...tls, ...each })))
  expect(isTrusted).toEqual([true, false, false, false, false])
  const controller = { ...protocols('SSL', 'SSL', 'SSL'), ...controllerOnly }
  expect(trustsLoopback(configOf(1, controller))).toBe(false)
})

test('a console setting that is invalid or has no effect is reported', () => {
  const unused = settings =>
    configOf(1, settings).notices.flatMap(({ fields }) => fields?.keys ?? [])
  expect(unused({ ...http, ...sasl(), ...account })).toEqual(['console.user', 'console.password'])
  expect(unused({ 'console.read.only': 'true' })).toEqual(['console.read.only'])
  expect(parseConsoleConfig(configOf(1, { ...http, 'console.enable': 'false' }))).toBeNull()
  expect(() => configOf(1, { ...http, 'console.user': 'ops' })).toThrow(/must be set together/)
  expect(() => configOf(1, { ...http, 'console.listener.name': 'x' })).toThrow(/X is not one of/)
  expect(() => configOf(1, { ...http, 'console.schema.registry.url': 'file:///' })).toThrow(/http:/)
})

const directory = scratchDirectory()

test('the key is readable only by its owner, survives a restart, and is replaced if truncated', async () => {
  const file = consoleKeyPath(directory)
  writeFileSync(file, 'short', { mode: 0o644 })
  const key = await ensureConsoleKey(directory)
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([`${key}\n`, 0o600])
  expect(await ensureConsoleKey(directory)).toBe(key)
})

const response = { frame: new Uint8Array(1), closeReason: '' }
const accept = { ...secret, 'node.link.security': 'accept' }

test.each([
  ['no link is secured', {}, {}, ''],
  ['the link is secured', secret, secret, ''],
  ['both may fall back, and do not', accept, accept, ''],
  [
    'only this node secures links',
    accept,
    {},
    'the link to node 2 is not secured, so its console requests are rejected',
  ],
])(
  'a relayed principal requires the security that the node uses for links: %s',
  async (_, own, ofPeer, closeReason) => {
    const [receiver, sender] = await Promise.all([node(1, own), node(2, ofPeer)])
    expect(await dial(sender, receiver)).toBe('linked')
    const { links } = receiver
    expect(
      await serveRelayed(2, {}, { links, handleClientRequest: async () => response }),
    ).toMatchObject({
      closeReason,
    })
  },
)

test('no large response waits behind another', async () => {
  const links = (quality, isUnfinished = false) => ({
    qualityOf: () => quality,
    transfer: () => ({ isUnfinished }),
  })
  const reasonOf = async (length: number, isBusy: boolean) => {
    const handleClientRequest = async () => ({ ...response, frame: { length } })
    return (
      await serveRelayed(
        2,
        {},
        { links: links({ isBelowOwnSecurity: false }, isBusy), handleClientRequest },
      )
    ).closeReason
  }
  expect([await reasonOf(50e6, false), await reasonOf(1e6, true)]).toEqual(['', ''])
  expect(await reasonOf(50e6, true)).toMatch(/busy/)
  expect(await reasonOf(70e6, false)).toMatch(/has 70000000 bytes/)
})

test('an unresponsive peer holds at most 256 console requests or 16 MiB, and does not block other peers', async () => {
  const noResponse = Promise.withResolvers()
  const peers = {
    relay: (to: number) => (to === 3 ? Promise.resolve(response) : noResponse.promise),
  }
  const inner = new InProcessRequests(null, null)
  const relay = (to: number, length = 1) =>
    inner.relay(peers, to, { frame: new Uint8Array(length) })
  const waiting = [...Array.from({ length: 256 }, () => relay(2)), relay(4, 16 << 20)]
  expect((await relay(2)).closeReason).toBe('node 2 has not responded to the last 256 requests')
  expect((await relay(4)).closeReason).toMatch(/^node 4 has not responded/)
  expect(await relay(3)).toBe(response)
  noResponse.reject(new Error('the link broke'))
  await Promise.all(waiting)
  expect((await relay(2)).closeReason).toBe('the link broke')
})
