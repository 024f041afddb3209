import type { HostPort } from '@trimaran/common'
import { isLoopbackHost, splitList } from '../network/listeners.ts'

export interface EnsembleAddress {
  readonly servers: readonly HostPort[]
  /** The path after the servers, without a trailing slash; empty for the root. */
  readonly chroot: string
  /** The configuration enables TLS to ZooKeeper, which this client does not support. */
  readonly usesTls?: boolean
}

const defaultZookeeperPort = 2181

/** Parses `host:port,…/chroot`. Returns null if there is no server or any server is invalid. */
export function parseEnsemble(connect: string): EnsembleAddress | null {
  const [hosts = '', ...path] = connect.split('/')
  const servers = splitList(hosts).map(item => {
    const [, v6, name, port] = /^(?:\[([^\]]+)\]|([\w.-]+))(?::(\d+))?$/.exec(item) ?? []
    return { host: v6 ?? name ?? '', port: Number(port ?? defaultZookeeperPort) }
  })
  const isValid = ({ host, port }: HostPort): boolean => host !== '' && port > 0 && port <= 65_535
  if (servers.length === 0 || !servers.every(isValid)) return null
  const names = path.map(name => name.trim()).filter(name => name !== '')
  return { servers, chroot: names.map(name => `/${name}`).join('') }
}

/** Brokers on other machines cannot use these addresses. */
export const isLoopbackEnsemble = ({ servers }: EnsembleAddress): boolean =>
  servers.every(({ host }) => isLoopbackHost(host))
