/** Reads process information from /proc. Returns nothing on systems other than Linux. */
import { readFileSync, readdirSync, readlinkSync } from 'node:fs'
import { SocketAddress } from 'node:net'

/** The kernel numbers the states of a socket in this order, from 1. */
const states = [
  'ESTABLISHED',
  'SYN_SENT',
  'SYN_RECV',
  'FIN_WAIT1',
  'FIN_WAIT2',
  'TIME_WAIT',
  'CLOSE',
  'CLOSE_WAIT',
  'LAST_ACK',
  'LISTEN',
  'CLOSING',
]

export interface TcpSocket {
  readonly localHost: string
  readonly localPort: number
  readonly remotePort: number
  readonly state: string
  readonly unsentBytes: number
  readonly unreadBytes: number
}

/**
 * Returns the open sockets that a process has accepted at these ports, without those that it has
 * dialled.
 */
export function acceptedSockets(pid: number, ports: readonly number[]): TcpSocket[] {
  const known = tcpSockets(pid)
  return socketInodes(pid)
    .flatMap(inode => known.get(inode) ?? [])
    .filter(({ localPort }) => ports.includes(localPort))
}

/** Returns the id of the process that listens on the port, or null if none can be seen. */
export function findListener(port: number): number | null {
  const known = tcpSockets(process.pid)
  const listens = (inode: string): boolean =>
    known.get(inode)?.localPort === port && known.get(inode)?.state === 'LISTEN'
  return allPids().find(pid => orElse(() => socketInodes(pid), []).some(listens)) ?? null
}

/** Returns `host:port` of every TCP socket on which the process listens. */
export function listeningAddresses(pid: number): string[] {
  const known = tcpSockets(pid)
  return socketInodes(pid)
    .flatMap(inode => known.get(inode) ?? [])
    .filter(({ state }) => state === 'LISTEN')
    .map(({ localHost, localPort }) => `${localHost}:${localPort}`)
}

export const allPids = (): number[] =>
  orElse(() => readdirSync('/proc'), [])
    .map(Number)
    .filter(Number.isInteger)

export const procText = (path: string): string =>
  orElse(() => readFileSync(`/proc/${path}`, 'utf8'), '')

export const residentBytes = (pid: number): number => memoryBytes(pid, 'VmRSS')

export function memoryBytes(pid: number, what: 'VmRSS' | 'VmHWM'): number {
  const kib = new RegExp(`^${what}:\\s+(\\d+) kB`, 'm').exec(procText(`${pid}/status`))?.[1]
  if (kib === undefined) throw new Error(`process ${pid} has ended, or this system has no /proc`)
  return Number(kib) * 1024
}

/** A read fails if the process has ended, has closed the file or belongs to another user. */
function orElse<T>(read: () => T, fallback: T): T {
  try {
    return read()
  } catch {
    return fallback
  }
}

export const socketInodes = (pid: number): string[] =>
  readdirSync(`/proc/${pid}/fd`)
    .map(fd => orElse(() => readlinkSync(`/proc/${pid}/fd/${fd}`), ''))
    .flatMap(target => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? [])

/** Returns all TCP sockets of the process's network, by inode. */
function tcpSockets(pid: number): Map<string, TcpSocket> {
  const lines = ['tcp', 'tcp6'].flatMap(name =>
    procText(`${pid}/net/${name}`).trim().split('\n').slice(1),
  )
  return new Map(
    lines.map(line => {
      const fields = line.trim().split(/\s+/)
      const [, local = '', remote = '', state = '', queues = ''] = fields
      const [unsentBytes = 0, unreadBytes = 0] = queues.split(':').map(hex)
      const name = states[hex(state) - 1] ?? state
      const ports = { localPort: parsePort(local), remotePort: parsePort(remote) }
      return [
        fields[9] ?? '',
        { ...ports, localHost: parseHost(local), state: name, unsentBytes, unreadBytes },
      ]
    }),
  )
}

/** The kernel prints an address as 32-bit words in little-endian order. */
function parseHost(text: string): string {
  const bytes = Buffer.from(text.split(':')[0] ?? '', 'hex').swap32()
  if (bytes.length !== 16) return bytes.join('.')
  const address = bytes.toString('hex').replaceAll(/.{4}\B/g, '$&:')
  return `[${new SocketAddress({ address, family: 'ipv6' }).address}]`
}

const hex = (text: string): number => Number.parseInt(text, 16)
const parsePort = (address: string): number => hex(address.split(':')[1] ?? '')
