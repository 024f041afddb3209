import type { LogReader } from '../processes/node-log.ts'
import { dockerOutput } from './docker.ts'

/**
 * Follows a container's log across restarts, unlike `docker logs --follow`, which exits with the
 * container.
 */
export function containerLog(containerId: string, firstLines: number): LogReader {
  /**
   * The timestamp of the last line returned. Docker's timestamps have a fixed width, so they
   * compare as text.
   */
  let seenUntil = ''
  return async () => {
    const range = seenUntil === '' ? ['--tail', String(firstLines)] : ['--since', seenUntil]
    const { stdout, stderr } = await dockerOutput(['logs', '--timestamps', ...range, containerId])
    const extractTimestamp = (line: string): string => line.slice(0, Math.max(0, line.indexOf(' ')))
    const lines = `${stdout}\n${stderr}`
      .split(/\r?\n/)
      .filter(line => extractTimestamp(line) > seenUntil)
      .toSorted(
        (a, b) =>
          Number(extractTimestamp(a) > extractTimestamp(b)) -
          Number(extractTimestamp(a) < extractTimestamp(b)),
      )
    seenUntil = extractTimestamp(lines.at(-1) ?? `${seenUntil} `)
    return lines.map(line => line.slice(line.indexOf(' ') + 1))
  }
}
