import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fetchStatus } from '@trimaran/local-cluster/processes/node-status'
import { untilRecovered } from '@trimaran/local-cluster/processes/wait-until'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import type { NodeStatus } from '@trimaran/server'
import { type Settings, statusTimeoutMs } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { children, isolatedEnvironment } from '../../support/run.ts'

export const host = '127.0.0.1'
export const clusterId = '4L6g3nShT-eMCtK--X86sw'
export const mechanism = 'SCRAM-SHA-512'
const firstPort = await allocatePorts()
const healTimeoutMs = 60_000

export const passwordOf = (user: string): string => `${user}-password`

/** Returns the setting with which a node authenticates to other brokers. */
export const brokerUser = (user: string): Settings => ({
  'listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${passwordOf(user)}";`,
})

/** Node processes with SASL_SSL, SCRAM and ACLs, each with its own program and credentials. */
export class SecuredCluster {
  readonly nodeIds: readonly number[]
  readonly authority = createCertificateAuthority()
  readonly #directory: string
  readonly #running = new Map<number, ChildProcess>()
  /** The output of all nodes. */
  log = ''

  constructor(directory: string, nodeIds: readonly number[]) {
    this.#directory = directory
    this.nodeIds = nodeIds
  }

  portsOf(nodeId: number): { port: number; nodePort: number; httpPort: number } {
    const port = firstPort + 3 * nodeId
    return { port, nodePort: port + 1, httpPort: port + 2 }
  }

  get bootstrapServers(): string {
    return this.nodeIds.map(id => `${host}:${this.portsOf(id).port}`).join()
  }

  settingsOf(nodeId: number): Settings {
    const { port, nodePort, httpPort } = this.portsOf(nodeId)
    const { key, certificate } = issueCertificate(this.authority, {
      subject: `node-${nodeId}`,
      hosts: [host],
    })
    const voters = this.nodeIds.map(id => `${id}@${host}:${this.portsOf(id).nodePort}`)
    const users = ['admin', 'old'].map(
      user => `${mechanism}=[name=${user},password=${passwordOf(user)}]`,
    )
    const controller = this.nodeIds.includes(nodeId) ? `,CONTROLLER://${host}:${nodePort}` : ''
    return {
      'node.id': String(nodeId),
      'cluster.id': clusterId,
      'controller.quorum.voters': voters.join(),
      'controller.listener.names': 'CONTROLLER',
      listeners: `SASL_SSL://${host}:${port}${controller}`,
      'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'SASL_SSL',
      'http.listener': `${host}:${httpPort}`,
      'http.trust.loopback': 'true',
      'log.dirs': join(this.#directory, `node-${nodeId}`),
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': certificate,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': this.authority.certificate,
      'sasl.enabled.mechanisms': mechanism,
      'sasl.mechanism.inter.broker.protocol': mechanism,
      'initial.scram.credentials': users.join(';'),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:old;User:new',
      'min.insync.replicas': '2',
    }
  }

  start(nodeId: number, main: string, settings: Settings): void {
    const entries = Object.entries({ ...this.settingsOf(nodeId), ...settings })
    const flags = entries.flatMap(([key, value]) => ['-o', `${key}=${value}`])
    const child = spawn(process.execPath, [main, 'start', ...flags], { env: isolatedEnvironment() })
    for (const output of [child.stdout, child.stderr])
      createInterface(output).on('line', line => (this.log += `${line}\n`))
    children.add(child.once('close', () => children.delete(child)))
    this.#running.set(nodeId, child)
  }

  async stop(nodeId: number): Promise<void> {
    const child = this.#running.get(nodeId)
    assert.ok(child?.kill('SIGTERM'), `node ${nodeId} was running`)
    assert.deepEqual(await once(child as ChildProcess, 'close'), [0, null])
    this.#running.delete(nodeId)
  }

  async kill(): Promise<void> {
    const killed = [...this.#running.values()].filter(child => child.kill('SIGKILL'))
    this.#running.clear()
    await Promise.all(killed.map(child => once(child, 'close')))
  }

  statuses(): Promise<(NodeStatus | null)[]> {
    return Promise.all(this.nodeIds.map(id => fetchStatus(this.portsOf(id), statusTimeoutMs)))
  }

  /** Waits until every node runs and sees all replicas in sync. */
  whenHealed(): Promise<void> {
    return untilRecovered(async () => {
      for (const [id, { exitCode }] of this.#running)
        assert.equal(exitCode, null, `node ${id} has exited: ${this.log.slice(-2000)}`)
      for (const [at, status] of (await this.statuses()).entries()) {
        if (status?.broker?.state !== 'RUNNING') return `node ${this.nodeIds[at]} is not running`
        if (status.partitions.some(({ isr }) => isr.length < this.nodeIds.length))
          return `node ${status.nodeId} sees under-replicated partitions`
      }
      return null
    }, healTimeoutMs)
  }
}
