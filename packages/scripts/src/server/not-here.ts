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

/** Programs in Java that work with any cluster, but are not part of this one. */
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

export const connect = isElsewhere(
  'Kafka Connect',
  "Start Apache's own, with bootstrap.servers of this cluster in its properties.",
)

export const trogdor = isElsewhere(
  'Trogdor',
  'trimaran perf loads a cluster, and trimaran chaos run breaks it on purpose.',
)

export const jmx = isElsewhere(
  'JmxTool',
  'Each node serves the same beans over HTTP: /metrics and /jolokia.',
)

export const metadataShell = isElsewhere(
  'The metadata shell',
  'trimaran dump-log --metadata prints the metadata log of a node.',
)
