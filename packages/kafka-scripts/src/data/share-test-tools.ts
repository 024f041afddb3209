import { CliError } from '@trimaran/common/tool'
import type { Script } from '../script.ts'

/** Kafka's tools that test and measure share groups. Refusing them needs none of their options. */
export const shareTestTool: Script = {
  purpose: "This tool is not here; Apache Kafka's own works with the cluster.",
  takesAnything: true,
  options: {},
  run: async (_, { name }) => {
    throw new CliError(
      `${name} is not supported here; Apache Kafka's own works with the cluster. kafka-console-share-consumer reads a queue.`,
    )
  },
}
