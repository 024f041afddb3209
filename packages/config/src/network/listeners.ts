import type { HostPort } from '@trimaran/common'
import { badConfig } from '../notices.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'

export interface NamedAddress extends BindAddress {
  readonly name: string
}

export { isLoopbackHost } from '@trimaran/security/origin-checks'

export const splitList = (text: string, separator: string | RegExp = ','): readonly string[] =>
  text
    .split(separator)
    .map(item => item.trim())
    .filter(item => item !== '')

/** Parses `NAME://host:port,…` as Kafka writes it; hosts may be empty or `[v6]`. */
export function parseListeners(key: string, text: string): readonly NamedAddress[] {
  const names = new Set<string>()
  return splitList(text).map(item => {
    const parts =
      /^(?<name>[A-Za-z0-9_.-]+):\/\/(?:\[(?<v6>[^\]]*)\]|(?<host>[^:/]*)):(?<port>\d{1,5})$/.exec(
        item,
      )?.groups
    const port = Number(parts?.['port'])
    if (parts === undefined || port > 65_535) {
      throw badConfig(
        `${key}: '${item}' is not a listener; write NAME://host:port, as in PLAINTEXT://:9092`,
      )
    }
    const name = (parts['name'] ?? '').toUpperCase()
    if (names.has(name))
      throw badConfig(`${key}: listener ${name} is given twice; listener names must be unique`)
    names.add(name)
    return { name, host: parts['v6'] ?? parts['host'] ?? '', port }
  })
}

/** Parses `host:port`. The host may be empty or `[v6]`. */
export function parseHostPort(key: string, text: string): HostPort {
  const parts = /^(?:\[(?<v6>[^\]]*)\]|(?<host>[^:/]*)):(?<port>\d{1,5})$/.exec(text.trim())?.groups
  const port = Number(parts?.['port'])
  if (parts === undefined || port > 65_535)
    throw badConfig(`${key}: '${text}' is not an address; write host:port`)
  return { host: parts['v6'] ?? parts['host'] ?? '', port }
}

export function optionalAddress(
  properties: ReadonlyMap<string, string>,
  key: string,
): HostPort | null {
  const text = properties.get(key) ?? ''
  return text === '' ? null : parseHostPort(key, text)
}

export interface VoterAddress {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

/** Ids may be as large as in Kafka, because some tools derive them from a hash. */
export const nodeIdMax = 2 ** 31 - 1

/** Parses `id@host:port,…` */
export function parseVoters(
  text: string,
  key = 'controller.quorum.voters',
): readonly VoterAddress[] {
  const voters = splitList(text).map(item => {
    const separatorIndex = item.indexOf('@')
    const id = item.slice(0, separatorIndex)
    if (!/^\d{1,10}$/.test(id) || Number(id) > nodeIdMax) {
      throw badConfig(
        `${key}: '${item}' is not a voter; write id@host:port, as in 1@node1:9093,2@node2:9093`,
      )
    }
    return { nodeId: Number(id), ...parseHostPort(key, item.slice(separatorIndex + 1)) }
  })
  if (new Set(voters.map(({ nodeId }) => nodeId)).size < voters.length) {
    throw badConfig(`${key}: '${text}' contains a duplicate node id`)
  }
  return voters.toSorted((a, b) => a.nodeId - b.nodeId)
}
