/**
 * Publishes the node's addresses and readiness for the container's health check, its scripts and
 * Testcontainers.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { isWildcardHost, type HostPort } from '@trimaran/common'
import type { StartedNode } from '@trimaran/server/run-node'

/**
 * The image's health check is a short shell script that cannot parse the configuration, so it reads
 * the node's address from this file.
 */
const addressFile = '/run/trimaran/health'
/** The file from which the image's `rpk` script reads its default broker address. */
const brokerFile = '/run/trimaran/broker'
/** `cluster status` and chaos runs pass this file to `curl` in the container. */
export const localTokenFile = '/run/trimaran/authorization'

const reachableHost = ({ host }: HostPort): string => (isWildcardHost(host) ? '127.0.0.1' : host)

/**
 * Writes the HTTP address for the image's health check. If the node serves a console, a second line
 * holds its data directory, where `trimaran console` finds the console key.
 */
export function writeHealthAddress(address: HostPort, dataDirectory = ''): void {
  writeAddressFile(addressFile, `${reachableHost(address)} ${address.port}\n${dataDirectory}`)
}

export function writeBrokerAddress(address: HostPort): void {
  const host = reachableHost(address)
  writeAddressFile(brokerFile, `${host.includes(':') ? `[${host}]` : host}:${address.port}\n`)
}

function writeAddressFile(file: string, text: string): void {
  try {
    // An earlier run of the container may have written the file as another user.
    rmSync(file, { force: true })
    writeFileSync(file, text)
  } catch {
    // On a read-only root filesystem, the scripts fall back to the default ports.
  }
}

/** Returns null unless this is the container of a node that serves a console. */
export function readConsoleLocation(): {
  readonly port: number
  readonly dataDirectory: string
} | null {
  try {
    const [, port, dataDirectory] =
      /^\S+ (\d+)\n(.+)$/.exec(readFileSync(addressFile, 'utf8')) ?? []
    return dataDirectory === undefined ? null : { port: Number(port), dataDirectory }
  } catch {
    return null
  }
}

let isServiceProcess = false
export const markContainerService = (): void => void (isServiceProcess = true)
/** Returns true if the console or test server is the main process of the image's container. */
export const isContainerService = (): boolean => isServiceProcess

/**
 * Logs the readiness lines that Testcontainers and scripts wait for: those of a ZooKeeper-mode
 * broker, a KRaft broker and the Kafka process. The second message carries two more of Kafka's log
 * lines, which Testcontainers for Rust waits for.
 */
export async function logReadinessLines({
  config,
  logEvent,
  whenServing,
}: StartedNode): Promise<void> {
  await whenServing()
  const first = `[KafkaServer id=${config.nodeId}] started`
  logEvent('info', `${first}; Transitioning from RECOVERY to RUNNING; Kafka Server started`)
  logEvent('info', 'ready for programs that wait for lines of Kafka', {
    lines: ['Creating new log file', 'Checking need to trigger auto leader balancing'],
  })
}
