import type { LogReader } from '../processes/node-log.ts'
import { dockerOutput } from './docker.ts'

/**
 * Follows a container's log across restarts, unlike `docker logs --follow`, which exits with the
 * container.
 */
export function followContainerLog(containerId: string, firstLines: number): LogReader {
  /**
   * The timestamp of the last line returned. Docker's timestamps have a fixed width, so they
   * compare as text.
   */
  let lastTimestamp = ''
  return async () => {
    const range = lastTimestamp === '' ? ['--tail', String(firstLines)] : ['--since', lastTimestamp]
    const { stdout, stderr } = await dockerOutput(['logs', '--timestamps', ...range, containerId])
    const extractTimestamp = (line: string): string => line.slice(0, Math.max(0, line.indexOf(' ')))
    const lines = `${stdout}\n${stderr}`
      .split(/\r?\n/)
      .filter(line => extractTimestamp(line) > lastTimestamp)
      .toSorted(
        (a, b) =>
          Number(extractTimestamp(a) > extractTimestamp(b)) -
          Number(extractTimestamp(a) < extractTimestamp(b)),
      )
    lastTimestamp = extractTimestamp(lines.at(-1) ?? `${lastTimestamp} `)
    return lines.map(line => line.slice(line.indexOf(' ') + 1))
  }
}
