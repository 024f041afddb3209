/** Gives each node its own namespaces. The test's private network namespace routes between them. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { run, Running, runOk, until } from '../../support/run.ts'

export const brokerPort = 9092
export const controllerPort = 9093
/** RFC 5737 reserves this range for documentation, so it belongs to no real host. */
const subnet = '192.0.2'
const router = `${subnet}.254`
const bootIdPath = '/proc/sys/kernel/random/boot_id'

/** `packets` drops all traffic in one direction, `connections` only that to listening ports. */
export type Traffic = 'packets' | 'connections'

const firewall = `table ip faults {
  set packets { type ipv4_addr . ipv4_addr; flags timeout; }
  set connections { type ipv4_addr . ipv4_addr; flags timeout; }
  chain forward {
    type filter hook forward priority 0;
    ip saddr . ip daddr @packets counter drop
    ip saddr . ip daddr @connections tcp dport { ${brokerPort}, ${controllerPort} } counter drop
  }
}`

export async function createNetwork(): Promise<void> {
  assert.deepEqual(networkInterfaces(), {}, 'a scenario needs a new, empty network namespace')
  await runOk('ip', ['link', 'set', 'lo', 'up'])
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1')
  await runOk('nft', [firewall])
}

/** The kernel ends the partition, so its duration is exact on a busy machine too. */
export async function block(
  traffic: Traffic,
  routes: readonly (readonly [from: Host, to: Host])[],
  seconds: number,
): Promise<void> {
  const elements = routes.map(([from, to]) => `${from.address} . ${to.address} timeout ${seconds}s`)
  await runOk('nft', [`add element ip faults ${traffic} { ${elements.join(', ')} }`])
  // The nodes may have no connection in the blocked direction, so try to open one.
  await Promise.all(
    routes.map(async ([from, to]) => {
      const connect = ['timeout', '1', 'bash', '-c', `: <>/dev/tcp/${to.address}/${brokerPort}`]
      const { code } = await run('nsenter', [...from.namespaces, ...connect])
      assert.equal(code, 124, `a connection from ${from.address} to ${to.address} must time out`)
    }),
  )
  const { stdout } = await runOk('nft', ['list table ip faults'])
  assert.match(stdout, /counter packets [1-9]/, 'the firewall dropped no packet')
}

/** A simulated machine, with its own address and boot ID. */
export class Host {
  static #count = 0
  readonly #number = ++Host.#count
  readonly #bootIdFile: string
  /** Keeps the namespaces alive while the node is down. */
  readonly #holder = new Running('unshare', ['--net', '--mount', 'sh', '-c', 'echo; exec cat'])
  readonly address = `${subnet}.${this.#number}`
  /** The arguments with which `nsenter` runs a command on this host. */
  readonly namespaces = ['--target', String(this.#holder.child.pid), '--net', '--mount']

  constructor(bootIdFile: string) {
    this.#bootIdFile = bootIdFile
  }

  async connect(): Promise<void> {
    await until('the namespaces exist', () => this.#holder.stdout !== '')
    const link = `host${this.#number}`
    const outside = `
      ip link add name ${link} type veth peer name eth0 netns ${this.#holder.child.pid}
      ip address add ${router} peer ${this.address} dev ${link}
      ip link set ${link} up`
    const inside = `
      ip address add ${this.address} peer ${router} dev eth0
      ip link set lo up
      ip link set eth0 up
      ip route add ${subnet}.0/24 via ${router}
      mount --bind "$0" ${bootIdPath}`
    writeFileSync(this.#bootIdFile, randomUUID())
    await runOk('sh', ['-ec', outside])
    await runOk('nsenter', [...this.namespaces, 'sh', '-ec', inside, this.#bootIdFile])
  }

  async changeBootId(): Promise<void> {
    const bootId = randomUUID()
    writeFileSync(this.#bootIdFile, bootId)
    assert.equal((await runOk('nsenter', [...this.namespaces, 'cat', bootIdPath])).stdout, bootId)
  }
}
