import { CliError } from '@trimaran/common/tool'
import type { Script } from '../script.ts'

/** A stub for Kafka's share group test and performance tools. It fails without parsing options. */
export const shareTestTool: Script = {
  purpose: "This tool is not supported. Apache Kafka's version works with Trimaran.",
  skipsParsing: true,
  options: {},
  run: async (_, { name }) => {
    throw new CliError(
      `${name} is not supported. Use Apache Kafka's version, which works with Trimaran, or kafka-console-share-consumer.`,
    )
  },
}
