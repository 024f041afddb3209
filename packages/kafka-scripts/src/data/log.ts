/** Returns the current time as in Kafka's log: `2024-05-01 12:00:00,000`. */
export function logTimestamp(): string {
  const now = new Date()
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, -1).replace('T', ' ').replace('.', ',')
}

/** Logs to stderr in the format of Kafka's tools, since scripts grep for it. */
export function logLine(level: 'INFO' | 'WARN' | 'ERROR', text: string): void {
  process.stderr.write(`[${logTimestamp()}] ${level} ${text}\n`)
}
