/** Writes a line of JSON to stdout, as test systems read it from Kafka's verifiable tools. */
export function printEvent(name: string, fields: object = {}): void {
  process.stdout.write(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`)
}
