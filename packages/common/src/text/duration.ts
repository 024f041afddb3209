import { formatNumber } from '../process/tool.ts'

/** Formats a duration as `52 ms`, `8.2 s`, `3 min 11 s`, `2 h 5 min` or `12 days`. */
export function formatDuration(ms: number): string {
  if (ms < 999.5) return `${Math.max(0, Math.round(ms))} ms`
  if (ms < 9950) return `${Number((ms / 1000).toFixed(1))} s`
  const seconds = Math.round(ms / 1000)
  if (seconds < 60) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 60) return withRemainder(`${minutes} min`, seconds % 60, 's')
  const hours = Math.floor(minutes / 60)
  return hours < 48
    ? withRemainder(`${hours} h`, minutes % 60, 'min')
    : `${formatNumber(hours / 24)} days`
}

const withRemainder = (large: string, rest: number, unit: string): string =>
  rest === 0 ? large : `${large} ${rest} ${unit}`
