import { createLoginCode } from '@trimaran/security/login-codes'
import { expect, test } from 'vitest'
import { newSessionStore } from '../src/environment.ts'
import { Sessions } from '../src/sessions.ts'

const key = 'k'.repeat(43)
const hourMs = 3_600_000
const local = { authorization: '', address: '127.0.0.1', isLocal: true, isSecureTransport: true }
const bearer = (token: string) => ({ ...local, authorization: `Bearer ${token}` })
const basic = (pair: string) => ({ ...local, authorization: `Basic ${btoa(pair)}` })
const sasl = { anonymousAccess: 'nobody', key: null, hasSasl: true }

function start(policy = {}, settings = {}) {
  const world = { nowMs: 100 * hourMs, logins: 0, lifetimeMs: Infinity }
  const host = {
    settings: { nodeId: 1, isReadOnly: false, ...settings },
    policy: {
      anonymousAccess: 'anybody',
      principal: 'User:ANONYMOUS',
      key,
      account: null,
      hasSasl: false,
      ...policy,
    },
    sessionStore: newSessionStore(world.nowMs),
    async logIn({ user, password }) {
      world.logins += 1
      return password === 'right'
        ? { principal: `User:${user}`, endsMs: world.nowMs + world.lifetimeMs }
        : null
    },
  }
  const sessions = new Sessions(host, () => world.nowMs)
  const logIn = (user: string, password = 'right', question = local) =>
    sessions.logInByPassword({ user, password }, question)
  const ceilingOf = question =>
    sessions.authenticate(question).then(
      ({ ceiling }) => ceiling,
      ({ status }) => status,
    )
  return { world, host, sessions, logIn, ceilingOf }
}

const reader = ['describe', 'describeConfigs', 'read topic']

test.each([
  ['anybody', reader, ['describe']],
  ['this machine', reader, 401],
  ['nobody', 401, 401],
])(
  'a console that admits %s applies a ceiling to guests, but not to the key',
  async (anonymousAccess, near, far) => {
    const { ceilingOf } = start({ anonymousAccess })
    expect(await ceilingOf(local)).toEqual(near)
    expect(await ceilingOf({ ...local, isLocal: false })).toEqual(far)
    expect(await ceilingOf(bearer(key))).toBeNull()
    expect(await ceilingOf(bearer('another'))).toBe(401)
    expect(await ceilingOf(basic('of:a proxy'))).toEqual(near)
  },
)

test('a revocation ends a login that succeeded before it, but has not been stored yet', async () => {
  const { host, sessions, logIn } = start(sasl)
  host.logIn = async () => {
    sessions.revokePassword('1')
    return { principal: 'User:alice', endsMs: Infinity, passwordId: '1' }
  }
  await expect(logIn('alice')).rejects.toMatchObject({ status: 401 })
  expect(host.sessionStore.sessions.size).toBe(0)
})

test('console.read.only puts a ceiling on a user too', async () => {
  const { ceilingOf, logIn } = start(sasl, { isReadOnly: true })
  expect(await ceilingOf(bearer(await logIn('alice')))).toEqual(reader)
})

test('console.anonymous.write applies to localhost only, and yields to console.read.only', async () => {
  const policy = { hasAnonymousWrite: true }
  const published = { ...local, isLocal: false, isAddressedToLocalhost: true }
  const remote = { ...published, isAddressedToLocalhost: false }
  expect(await start(policy).ceilingOf(published)).toBeNull()
  expect(await start(policy).ceilingOf(remote)).toEqual(['describe'])
  expect(await start().ceilingOf(published)).toEqual(['describe'])
  expect(await start(policy, { isReadOnly: true }).ceilingOf(published)).toEqual(reader)
})

test('a login code works once, for 12 hours, and only for the process that was running when it was issued', async () => {
  const { world, sessions, ceilingOf } = start()
  const [code, late] = [createLoginCode(key, world.nowMs), createLoginCode(key, world.nowMs)]
  expect(() => sessions.logInByCode(createLoginCode('another key', world.nowMs))).toThrow(
    /not valid for this console/,
  )
  expect(() => sessions.logInByCode(createLoginCode(key, world.nowMs - 1))).toThrow(/has expired/)
  expect(await ceilingOf(bearer(sessions.logInByCode(code)))).toBeNull()
  expect(() => sessions.logInByCode(code)).toThrow(/already been used/)
  world.nowMs += 12 * hourMs
  expect(() => sessions.logInByCode(late)).toThrow(/has expired/)
  expect(() => sessions.logInByCode(late.replace(/^\w+/, world.nowMs.toString(36)))).toThrow(
    /not valid for/,
  )
})

test('a session ends after 12 hours or with its SASL session, and no token is kept', async () => {
  const { world, host, logIn, ceilingOf } = start(sasl)
  const long = await logIn('alice')
  world.lifetimeMs = hourMs
  const short = await logIn('alice')
  expect(JSON.stringify([...host.sessionStore.sessions])).not.toContain(long)
  world.nowMs += hourMs
  expect([await ceilingOf(bearer(long)), await ceilingOf(bearer(short))]).toEqual([null, 401])
  world.nowMs += 11 * hourMs
  expect(await ceilingOf(bearer(long))).toBe(401)
})

test('sessions are limited to 100, and a user who opens many evicts only their own', async () => {
  const { host, logIn, ceilingOf } = start(sasl)
  const [ofAlice, first] = [await logIn('alice'), await logIn('bob')]
  for (let count = 0; count < 120; count++) await logIn('bob')
  expect(host.sessionStore.sessions.size).toBe(100)
  expect([await ceilingOf(bearer(ofAlice)), await ceilingOf(bearer(first))]).toEqual([null, 401])
})

test('failed logins are throttled per user and address, and another user neither waits nor resets that', async () => {
  const { world, logIn } = start(sasl)
  const statusOf = (...given) =>
    logIn(...given).then(
      () => 200,
      ({ status }) => status,
    )
  const atOnce = await Promise.all(Array.from({ length: 7 }, () => statusOf('alice', 'wrong')))
  expect(atOnce).toEqual([401, 401, 401, 401, 401, 429, 429])
  expect(await statusOf('alice', 'right', { ...local, address: '192.0.2.1' })).toBe(200)
  expect([await statusOf('bob'), await statusOf('alice', 'wrong')]).toEqual([200, 429])
  world.nowMs += 15 * 60_000
  expect([await statusOf('alice', 'wrong'), await statusOf('alice')]).toEqual([401, 200])
})

test("a Kafka user's password needs HTTPS or loopback, and the console's own does not", async () => {
  const open = { ...local, isSecureTransport: false }
  await expect(start(sasl).logIn('alice', 'right', open)).rejects.toThrow(
    /requires HTTPS or loopback/,
  )
  const { logIn, ceilingOf } = start({
    anonymousAccess: 'nobody',
    account: { user: 'a', password: 'b:c' },
  })
  expect(await ceilingOf(bearer(await logIn('a', 'b:c', open)))).toBeNull()
  await expect(logIn('a:b', 'c')).rejects.toThrow('Incorrect username or password.')
  expect(await ceilingOf(basic('a:b:c'))).toBeNull()
})

test('a script that sends Basic logs in once a minute', async () => {
  const { world, ceilingOf } = start(sasl)
  const all = await Promise.all(Array.from({ length: 10 }, () => ceilingOf(basic('alice:right'))))
  expect([new Set(all), world.logins]).toEqual([new Set([null]), 1])
  world.nowMs += 60_000
  expect([await ceilingOf(basic('alice:right')), world.logins]).toEqual([null, 2])
  expect(await ceilingOf(basic('alice:wrong'))).toBe(401)
})
