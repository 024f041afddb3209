/** The files of a throw-away cluster whose nodes are processes or containers: certificates, users and their logins. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { createAuthority, issueCertificate } from '@trimaran/security/throw-away-certificates'
import { credentialTextOf } from '@trimaran/config/initial-users'
import { forJava, forLibrdkafka, propertiesOf } from './credentials.ts'
import { loopbackHosts, nodeSubject, secretFiles, usualLogin } from './node-settings.ts'
import { randomPassword } from './users.ts'

/** Nothing renews these certificates, so they outlast any cluster on a laptop. */
const validityMs = 10 * 365 * 24 * 3_600_000

export const hasSecrets = (directory: string): boolean =>
  Object.values(secretFiles).every(name => existsSync(join(directory, name)))

/**
 * Makes the directory, which only its owner can enter. It appears whole or not at all, and never replaces one that has
 * files. The authority's key is not kept: whoever trusts `ca.pem` trusts these nodes and nothing else.
 */
export function makeSecrets(
  directory: string,
  users: readonly string[],
  hosts: readonly string[] = [],
): void {
  const files = secretsOf(users, hosts)
  const path = resolve(directory)
  mkdirSync(dirname(path), { recursive: true })
  const draft = mkdtempSync(`${path}.new-`)
  try {
    for (const [name, text] of files)
      writeFileSync(join(draft, name), text, { mode: 0o600, flush: true })
    renameSync(draft, path)
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}

function secretsOf(users: readonly string[], hosts: readonly string[]): Map<string, string> {
  const notAfter = new Date(Date.now() + validityMs)
  const authority = createAuthority({ notAfter })
  const node = issueCertificate(authority, {
    subject: nodeSubject,
    hosts: [...new Set([...loopbackHosts, ...hosts])],
    notAfter,
  })
  const logins = users.map(username => ({ ...usualLogin, username, password: randomPassword() }))
  const credentials = logins.map(({ mechanism, username, password }) =>
    credentialTextOf(mechanism, username, password),
  )
  return new Map([
    ['.gitignore', '*\n'],
    [secretFiles.authority, authority.certificate],
    [secretFiles.node, node.key + node.certificate],
    [secretFiles.users, propertiesOf({ 'initial.scram.credentials': credentials.join(';') })],
    ...logins.flatMap((login): [string, string][] => [
      [
        `${login.username}.properties`,
        propertiesOf(forJava({ ...login, ca: authority.certificate })),
      ],
      // A value in kcat's file cannot have the line breaks of a certificate.
      [`${login.username}.kcat`, propertiesOf(forLibrdkafka(login))],
    ]),
  ])
}
