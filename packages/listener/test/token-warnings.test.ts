import { SimClock } from '@trimaran/common/testing/sim-clock'
import { loadConfig } from '@trimaran/config/server-config'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { SaslListeners } from '../src/authentication/sasl-listeners.ts'
import { findKeyFileProblem } from '../src/oauth/token-verifier.ts'

const directory = scratchDirectory()
const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}

const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })

/** Returns the URL of a key set that has one key for each of the given sets of members. */
function writeKeySet(...members: object[]): string {
  const path = join(directory, 'keys.json')
  const keys = members.map(each => ({ ...publicKey.export({ format: 'jwk' }), ...each }))
  writeFileSync(path, JSON.stringify({ keys }))
  return pathToFileURL(path).href
}

async function open(options: string, settings = {}): Promise<SaslListeners> {
  const overrides = {
    listeners: 'SASL_PLAINTEXT://:9092',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options} unsecuredLoginStringClaim_sub="a";`,
    ...settings,
  }
  const config = loadConfig({ overrides })
  const listeners = await SaslListeners.open({ config, clock: new SimClock(), logEvent: () => {} })
  onTestFinished(() => listeners.close())
  return listeners
}

test('unsigned tokens are a health warning only with an authorizer', async () => {
  expect((await open('')).warnings()).toEqual([])
  expect((await open('', authorizer)).warnings()).toEqual([
    expect.stringMatching(/^Listener SASL_PLAINTEXT accepts unsigned tokens/),
  ])
})

const withoutChecks = 'oauth.check.issuer=false oauth.check.audience=false'
const missing = join(directory, 'missing').replaceAll('\\', '/')

test.each([
  `oauth.jwks.endpoint.uri="${pathToFileURL(missing).href}"`,
  `oauth.jwks.endpoint.uri="https://127.0.0.1:1" oauth.ssl.truststore.location="${missing}"`,
])('an unreadable file in %s prevents startup', async options => {
  await expect(open(`${options} ${withoutChecks}`)).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining('missing'),
  })
})

test.each([
  [[], 'is empty'],
  [[{}, { use: 'enc' }], 'has no key with "use": "sig"'],
])('a key set of %j verifies no token, which is a health warning', async (keys, problem) => {
  const url = writeKeySet(...keys)
  const listeners = await open(`oauth.jwks.endpoint.uri="${url}" ${withoutChecks}`)
  await expect
    .poll(() => listeners.warnings())
    .toEqual([expect.stringMatching(`^OAUTHBEARER is unavailable .* ${problem}$`)])
  const source = { key: 'the.url', url, selection: { ignoresUse: false } }
  expect(await findKeyFileProblem({ kind: 'signed', keys: source })).toContain(problem)
})
