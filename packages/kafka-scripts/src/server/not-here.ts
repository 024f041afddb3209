import type { Script } from '../script.ts'

/** These scripts of Kafka's `bin` have nothing to do here, and say so. */

/** The exit code is 0, so that a tutorial that calls the script goes on. */
const needless = (purpose: string, text: string): Script => ({
  purpose,
  options: {},
  takesAnything: true,
  run: async () => {
    process.stderr.write(`notice: ${text}\n`)
  },
})

export const zookeeperStart = needless(
  'There is no ZooKeeper to start.',
  'there is no ZooKeeper to start: the nodes keep the metadata themselves. Go on with kafka-server-start.sh.',
)

export const zookeeperStop = needless(
  'There is no ZooKeeper to stop.',
  'there is no ZooKeeper to stop: the nodes keep the metadata themselves.',
)

/** Programs in Java that look into a broker of Kafka, which a node is not. */
const isElsewhere = (name: string, advice: string): Script => ({
  purpose: `${name} is not part of Trimaran.`,
  options: {},
  takesAnything: true,
  run: async () => {
    process.stderr.write(
      `${name} is a program of its own, in Java, and not part of Trimaran. ${advice}\n`,
    )
    return 1
  },
})

export const jmx = isElsewhere(
  'JmxTool',
  'Each node serves the same beans over HTTP: /metrics and /jolokia.',
)

export const metadataShell = isElsewhere(
  'The metadata shell',
  'trimaran dump-log --metadata prints the metadata log of a node.',
)
