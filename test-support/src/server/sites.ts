/** Real nodes with sockets and directories in the test process. Each site has its own ports. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { loadConfig } from '../../../packages/config/src/server-config.ts'
import { NodeHost } from '../../../packages/server/src/node-host.ts'
import { openDiskStorage } from '../../../packages/server/src/directories/node-storage.ts'
import { systemClock } from '../../../packages/runtime/src/clock.ts'
import { systemRandom } from '../../../packages/runtime/src/random.ts'

export const waitOptions = { timeout: 60_000 }

export class Site {
  readonly root = mkdtempSync(join(tmpdir(), 'trimaran-site-'))
  readonly hosts = new Map<number, NodeHost>()
  readonly log: string[] = []
  onFatal: (error: unknown) => void = fail
  readonly #basePort: number

  constructor(basePort: number) {
    this.#basePort = basePort
    onTestFinished(async () => {
      await Promise.all([...this.hosts.values()].map(host => host.kill()))
      rmSync(this.root, { recursive: true })
    }, waitOptions.timeout)
  }

  port = id => this.#basePort + id
  address = id => `127.0.0.1:${this.port(id)}`
  path = (id, ...names) => join(this.root, String(id), ...names)
  voters = (ids = [1, 2, 3]) => ({
    'controller.quorum.voters': ids.map(id => `${id}@${this.address(id)}`).join(),
  })
  bootstrap = (ids = [1, 2, 3]) => ({
    'controller.quorum.bootstrap.servers': ids.map(this.address).join(),
  })

  async start(ids: number[], settings): Promise<void> {
    for (const id of ids) {
      const config = loadConfig({
        overrides: {
          'node.id': String(id),
          'process.roles': 'broker,controller',
          'controller.listener.names': 'CONTROLLER',
          listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://${this.address(id)}`,
          'log.dirs': this.path(id),
          ...settings,
        },
      })
      const shared = { clusterId: 'sites', random: systemRandom() }
      const host = await NodeHost.open({
        ...shared,
        config,
        clock: systemClock,
        logEvent: (_, phrase, fields) => this.log.push(`${phrase} ${JSON.stringify(fields)}`),
        openStorage: () => openDiskStorage({ ...config, ...shared, onFailure: fail }),
        onFatal: this.onFatal,
      })
      this.hosts.set(id, host)
      host.start(config.voters)
    }
  }

  async stop(ids = [...this.hosts.keys()]): Promise<void> {
    await Promise.all(ids.map(id => this.hosts.get(id).shutdown({ handOver: false })))
    for (const id of ids) this.hosts.delete(id)
  }

  copyTo(other: Site, ids = [1, 2, 3]): void {
    for (const id of ids) cpSync(this.path(id), other.path(id), { recursive: true })
  }

  logged = pattern => vi.waitFor(() => assert.match(this.log.join('\n'), pattern), waitOptions)
}

function fail(error): never {
  throw error
}

/** Lists what keeps the running nodes of the sites from being one fully linked cluster. */
export const problemsOf =
  (...sites: Site[]) =>
  (): string[] => {
    const hosts = sites.flatMap(site => [...site.hosts])
    const ports = new Set(hosts.map(([, host]) => host.nodeAddress.port))
    return hosts.flatMap(([id, host]) => {
      if (!host.node.hasBeenAdmitted) return [`node ${id} is not admitted`]
      const brokers = [...host.node.image.brokers.values()].filter(({ fenced }) => !fenced)
      const live = brokers.map(({ nodePort }) => nodePort)
      if (ports.symmetricDifference(new Set(live)).size > 0)
        return [`node ${id} sees ${live.join()}`]
      return hosts
        .filter(([other]) => other !== id && !host.ensureLink(other))
        .map(([other]) => `node ${id} has no link to node ${other}`)
    })
  }

/** A stable address in front of a node, as a service or a load balancer has. */
export async function forwarder(targetPort: () => number) {
  const server = createServer(socket => {
    const target = connect(targetPort(), '127.0.0.1')
    socket.on('error', () => target.destroy()).pipe(target)
    target.on('error', () => socket.destroy()).pipe(socket)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return { 'controller.quorum.bootstrap.servers': `127.0.0.1:${server.address().port}` }
}
