import { runToCompletion } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { encodeRecords, MetadataLoader } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { CredentialWatch } from '../src/authentication/credential-watch.ts'

const [sha256, sha512] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
const set = (user: string, mechanism: string, password: number) => {
  const key = new Uint8Array(32).fill(password)
  const credential = { salt: key, storedKey: key, serverKey: key, iterations: 4096 }
  return { kind: 'scramCredential', user, mechanism, ...credential }
}
const remove = (user: string, mechanism: string) => ({
  kind: 'removeScramCredential',
  user,
  mechanism,
})
const users = [set('bob', sha256, 1), set('bob', sha512, 1), set('eve', sha256, 1)]

function start() {
  const clock = new SimClock()
  const watch = new CredentialWatch(clock)
  const loader = new MetadataLoader({ publishers: [watch] })
  const commit = (...records) => {
    const offset = loader.image.endOffset
    runToCompletion(loader.applyInSteps([{ offset, payload: encodeRecords(records) }], offset + 1))
  }
  const loadSnapshot = (...records) =>
    runToCompletion(loader.loadSnapshotInSteps(encodeRecords(records), loader.image.endOffset + 10))
  commit(...users)
  const closed: string[] = []
  const logins = new Map()
  for (const { user, mechanism } of users) {
    const credential = { kind: 'scram', user, mechanism }
    watch.watchConnection(credential, () => closed.push(`${user} ${mechanism}`))
    logins.set(`${user} ${mechanism}`, { passwordId: watch.passwordIdOf(credential) })
  }
  const endedLogins = () => [...logins.keys()].filter(name => !watch.isCurrent(logins.get(name)))
  return { clock, watch, commit, loadSnapshot, closed, endedLogins }
}

test('a deletion ends the connections and logins of that user and mechanism only', () => {
  const { commit, closed, endedLogins } = start()
  commit(remove('bob', sha256))
  expect([closed, endedLogins()]).toEqual([[`bob ${sha256}`], [`bob ${sha256}`]])
})

test('a password change ends logins but no connection, which a later deletion still closes', () => {
  const { commit, closed, endedLogins } = start()
  commit(set('bob', sha256, 2), set('eve', sha256, 1))
  expect([closed, endedLogins()]).toEqual([[], [`bob ${sha256}`]])
  commit(remove('bob', sha256))
  expect(closed).toEqual([`bob ${sha256}`])
})

test('a user that is deleted and created again in one batch loses its access', () => {
  const { commit, closed, endedLogins } = start()
  commit(remove('eve', sha256), set('eve', sha256, 1))
  expect([closed, endedLogins()]).toEqual([[`eve ${sha256}`], [`eve ${sha256}`]])
})

test('a snapshot revokes the credentials that it changes or lacks, and no others', () => {
  const { loadSnapshot, closed, endedLogins } = start()
  loadSnapshot(...users)
  expect([closed, endedLogins()]).toEqual([[], []])
  loadSnapshot(set('bob', sha256, 2), set('bob', sha512, 1))
  const revoked = [`bob ${sha256}`, `eve ${sha256}`]
  expect([closed, endedLogins()]).toEqual([revoked, revoked])
})

test('the connections of a token end when it is deleted or expires, as last renewed', async () => {
  const { clock, watch, commit, closed } = start()
  const token = (tokenId: string, remainingMs: number) => ({
    kind: 'delegationToken',
    tokenId,
    owner: 'User:bob',
    requester: 'User:bob',
    renewers: [],
    issueTimestampMs: 0,
    expiryTimestampMs: Math.floor(clock.wallMs()) + remainingMs,
    maxTimestampMs: Number.MAX_SAFE_INTEGER,
  })
  for (const tokenId of ['deleted', 'shortened', 'expiring', 'renewed', 'disconnected']) {
    commit(token(tokenId, 60_000))
    const stop = watch.watchConnection({ kind: 'token', tokenId }, () => closed.push(tokenId))
    if (tokenId === 'disconnected') stop()
  }
  commit({ kind: 'removeDelegationToken', tokenId: 'deleted' })
  commit(token('shortened', 1000), token('renewed', 600_000))
  expect(closed).toEqual(['deleted'])
  await clock.run(1001)
  expect(closed).toEqual(['deleted', 'shortened'])
  await clock.run(60_000)
  expect(closed).toEqual(['deleted', 'shortened', 'expiring'])
})
