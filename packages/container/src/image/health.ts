import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { isWildcardHost, type HostPort } from '@trimaran/common'
import type { StartedNode } from '@trimaran/server/run-node'

/**
 * The image's health check is a short shell script that cannot parse the configuration, so it reads
 * the node's address from this file.
 */
const addressFile = '/run/trimaran/health'

/**
 * The second line holds the node's data directory if it serves a console, for use by
 * `trimaran console`.
 */
export function writeHealthAddress(address: HostPort, dataDirectory = ''): void {
  const host = isWildcardHost(address.host) ? '127.0.0.1' : address.host
  try {
    // An earlier run of the container may have written the file as another user.
    rmSync(addressFile, { force: true })
    writeFileSync(addressFile, `${host} ${address.port}\n${dataDirectory}`)
  } catch {
    // On a read-only root filesystem, the health check falls back to the default port.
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

let isMarked = false
export const markContainerConsole = (): void => void (isMarked = true)
/** Returns true if the console is the main process of the image's container. */
export const isContainerConsole = (): boolean => isMarked

/**
 * Logs the readiness lines that Testcontainers and scripts wait for: those of a ZooKeeper-mode
 * broker, a KRaft broker and the Kafka process. Testcontainers for Rust waits for two additional
 * lines.
 */
export async function announceServing({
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
