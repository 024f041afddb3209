/** Prints a JSON event to stdout, in the format of Kafka's verifiable tools. */
export function printEvent(name: string, fields: object = {}): void {
  process.stdout.write(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`)
}
