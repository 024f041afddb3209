/**
 * Generates the secrets of a development cluster of processes or containers: certificates, users
 * and client configs.
 */
import { existsSync, mkdirSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { formatCredentialForPassword } from '@trimaran/config/initial-users'
import { removePathSync, renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { restrictToOwner } from '@trimaran/runtime/platform/private-files'
import { forJava, forLibrdkafka, formatJavaProperties } from './credentials.ts'
import { loopbackHosts, nodeSubject, secretFiles, defaultAuthentication } from './node-settings.ts'
import { randomPassword } from './users.ts'

/** The certificates are never renewed, so they must outlast any development cluster. */
const validityMs = 10 * 365 * 24 * 3_600_000

export const hasSecrets = (directory: string): boolean =>
  Object.values(secretFiles).every(name => existsSync(join(directory, name)))

/**
 * Creates the directory atomically, accessible only to its owner. A non-empty directory is never
 * replaced. The CA's private key is discarded, so trusting `ca.pem` trusts only these nodes.
 */
export function createSecrets(
  directory: string,
  users: readonly string[],
  hosts: readonly string[] = [],
): void {
  const files = generateSecretFiles(users, hosts)
  const path = resolve(directory)
  mkdirSync(dirname(path), { recursive: true })
  const temporary = mkdtempSync(`${path}.new-`)
  try {
    restrictToOwner(temporary)
    for (const [name, text] of files)
      writeFileSync(join(temporary, name), text, { mode: 0o600, flush: true })
    // Windows cannot rename over an empty directory. This fails if the directory has entries.
    if (existsSync(path)) rmdirSync(path)
    renamePathSync(temporary, path)
  } finally {
    removePathSync(temporary, { recursive: true, force: true })
  }
}

function generateSecretFiles(
  users: readonly string[],
  hosts: readonly string[],
): Map<string, string> {
  const notAfter = new Date(Date.now() + validityMs)
  const authority = createCertificateAuthority({ notAfter })
  const node = issueCertificate(authority, {
    subject: nodeSubject,
    hosts: [...new Set([...loopbackHosts, ...hosts])],
    notAfter,
  })
  const userCredentials = users.map(username => ({
    ...defaultAuthentication,
    username,
    password: randomPassword(),
  }))
  const credentials = userCredentials.map(({ mechanism, username, password }) =>
    formatCredentialForPassword(mechanism, username, password),
  )
  return new Map([
    ['.gitignore', '*\n'],
    [secretFiles.authority, authority.certificate],
    [secretFiles.node, node.key + node.certificate],
    [
      secretFiles.users,
      formatJavaProperties({ 'initial.scram.credentials': credentials.join(';') }),
    ],
    ...userCredentials.flatMap((login): [string, string][] => [
      [
        `${login.username}.properties`,
        formatJavaProperties(forJava({ ...login, ca: authority.certificate })),
      ],
      // kcat config values cannot contain line breaks, so the CA certificate is omitted.
      [`${login.username}.kcat`, formatJavaProperties(forLibrdkafka(login))],
    ]),
  ])
}
