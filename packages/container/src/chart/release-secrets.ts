/** Creates the secrets of a release. Existing keys and passwords are never regenerated. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import {
  forJava,
  formatJavaProperties,
  type Login,
} from '@trimaran/local-cluster/secure/credentials'
import { defaultAuthentication } from '@trimaran/local-cluster/secure/node-settings'
import { adminUserName, randomPassword } from '@trimaran/local-cluster/secure/users'
import { usesSasl, usesTls } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { formatCredentialForPassword } from '@trimaran/config/initial-users'
import { printLine } from '@trimaran/terminal/output'
import type { NamespaceClient, StringMap } from './kubernetes.ts'
import type { ReleaseValues } from './release-state.ts'

/** The chart's self-signed certificates are not renewed automatically. */
const validityMs = 10 * 365 * 24 * 3_600_000

export class ReleaseSecrets {
  readonly #namespace: NamespaceClient
  readonly #release: ReleaseValues

  constructor(namespace: NamespaceClient, release: ReleaseValues) {
    this.#namespace = namespace
    this.#release = release
  }

  async #read(name: string): Promise<StringMap> {
    return (await this.#namespace.read('secrets', name)) ?? {}
  }

  /**
   * Creates or updates a secret with the keys that `desiredData` derives from its current contents,
   * and returns all its keys.
   */
  async #ensureSecret(
    suffix: string,
    desiredData: (existing: StringMap) => StringMap,
  ): Promise<StringMap> {
    const name = `${this.#release.name}-${suffix}`
    const existing = await this.#read(name)
    const changed = Object.entries(desiredData(existing)).filter(
      ([key, text]) => existing[key] !== text,
    )
    if (changed.length > 0) {
      await this.#namespace.write('secrets', name, Object.fromEntries(changed))
      printLine(`Wrote ${changed.map(([key]) => key).join(', ')} to the secret ${name}.`)
    }
    return { ...existing, ...Object.fromEntries(changed) }
  }

  async ensureNodeSecrets(): Promise<void> {
    if (this.#release.protocol === 'PLAINTEXT') return
    await this.#ensureSecret('nodes', existing => ({
      'link-secret': randomPassword(),
      ...existing,
    }))
    await this.#ensureSecret('metrics', existing => ({ token: randomPassword(), ...existing }))
  }

  /**
   * If a hostname is missing from the certificate, it is reissued by the same CA, so clients need
   * no change.
   */
  async ensureCertificate(): Promise<void> {
    const { protocol, ownCertificateHosts: hosts, tlsSecret, name } = this.#release
    if (!usesTls(protocol) || hosts === null) return
    const existing = (await this.#read(tlsSecret))['tls.crt']
    if (existing !== undefined && hosts.every(host => coversHost(existing, host))) return
    const notAfter = new Date(Date.now() + validityMs)
    const { 'ca.key': key = '', 'ca.crt': certificate = '' } = await this.#ensureSecret(
      'authority',
      existingData => {
        if (existingData['ca.key'] !== undefined) return existingData
        const authority = createCertificateAuthority({
          subject: `Trimaran ${this.#release.clusterId}`,
          notAfter,
        })
        return { 'ca.key': authority.key, 'ca.crt': authority.certificate }
      },
    )
    const node = issueCertificate({ key, certificate }, { subject: name, hosts, notAfter })
    await this.#ensureSecret('tls', () => ({
      'tls.key': node.key,
      'tls.crt': node.certificate,
      'ca.crt': certificate,
    }))
  }

  /** Returns the user's password from `passwordSecret` or from the generated user secret. */
  async readPassword(user: string): Promise<string | undefined> {
    const source = this.#release.users[user]?.passwordSecret
    const { name, key = 'password' } = source ?? { name: `${this.#release.name}-user-${user}` }
    // `kubectl create secret --from-file` keeps the trailing newline.
    const password = (await this.#read(name))[key]?.replace(/[\r\n]+$/, '') || undefined
    if (password !== undefined || source === undefined) return password
    throw new CliError(
      `users.${user}.passwordSecret: there is no secret ${name} with the key ${key} in the namespace ${this.#release.namespace}. Create it first.`,
    )
  }

  /**
   * Creates a secret with the client configuration for each user. The admin's credentials are
   * returned first.
   */
  async ensureCredentials(): Promise<[Login, ...Login[]]> {
    const { protocol, tlsSecret, users, bootstrapServer } = this.#release
    if (protocol === 'PLAINTEXT') return [{ protocol }]
    // The CA may be absent: cert-manager writes its secret only after the first hook, and public
    // CAs are not included.
    const ca = usesTls(protocol) ? (await this.#read(tlsSecret))['ca.crt'] : undefined
    const ensureUser = async (username: string): Promise<Login> => {
      const password = (await this.readPassword(username)) ?? randomPassword()
      const saslLogin = usesSasl(protocol) && { username, password }
      const credentials = {
        protocol,
        ...(ca && { ca }),
        ...(saslLogin && { ...defaultAuthentication, ...saslLogin, protocol }),
      }
      await this.#ensureSecret(`user-${username}`, () => ({
        ...saslLogin,
        ...(ca && { 'ca.crt': ca }),
        'bootstrap.servers': bootstrapServer,
        'client.properties': formatJavaProperties(forJava(credentials)),
      }))
      return credentials
    }
    const allCredentials: [Login, ...Login[]] = [await ensureUser(adminUserName)]
    for (const user of Object.keys(users))
      if (user !== adminUserName) allCredentials.push(await ensureUser(user))
    return allCredentials
  }

  /** Returns the admin password that the cluster was last known to accept. */
  async lastAcceptedPassword(): Promise<string | undefined> {
    return (await this.#read(`${this.#release.name}-nodes`))['admin-password']
  }

  /**
   * Records the admin password that the cluster accepts. A new cluster is bootstrapped with it, and
   * when the password changes, the hooks authenticate with it to set the new one.
   */
  async setLastAcceptedPassword(password: string): Promise<void> {
    if ((await this.lastAcceptedPassword()) === password) return
    await this.#ensureSecret('nodes', () => ({
      'admin-password': password,
      'first-users': formatCredentialForPassword(
        defaultAuthentication.mechanism,
        adminUserName,
        password,
      ),
    }))
  }
}

function coversHost(pem: string, host: string): boolean {
  const certificate = new X509Certificate(pem)
  const found = isIP(host)
    ? certificate.checkIP(host)
    : certificate.checkHost(host.replace('*', 'any'))
  return found !== undefined
}
