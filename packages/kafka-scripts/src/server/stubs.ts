/** Stubs for Kafka scripts that do not apply to Trimaran. They only print an explanation. */
import type { Script } from '../script.ts'

/** Exits with 0, so that a tutorial or startup script that calls it continues. */
const noOpScript = (purpose: string, text: string): Script => ({
  purpose,
  options: {},
  skipsParsing: true,
  run: async () => {
    process.stderr.write(`notice: ${text}\n`)
  },
})

export const zookeeperStart = noOpScript(
  'There is no ZooKeeper to start.',
  'there is no ZooKeeper to start: the nodes store the metadata themselves. Continue with kafka-server-start.sh.',
)

export const zookeeperStop = noOpScript(
  'There is no ZooKeeper to stop.',
  'there is no ZooKeeper to stop: the nodes store the metadata themselves.',
)

/** A stub for a Java tool that inspects the internals of an Apache Kafka broker. */
const unsupportedScript = (name: string, advice: string): Script => ({
  purpose: `${name} is not part of Trimaran.`,
  options: {},
  skipsParsing: true,
  run: async () => {
    process.stderr.write(`${name} is a separate Java program and not part of Trimaran. ${advice}\n`)
    return 1
  },
})

export const jmx = unsupportedScript(
  'JmxTool',
  'Each node serves the same beans over HTTP: /metrics and /jolokia.',
)

export const metadataShell = unsupportedScript(
  'The metadata shell',
  'trimaran dump-log --metadata prints the metadata log of a node.',
)
