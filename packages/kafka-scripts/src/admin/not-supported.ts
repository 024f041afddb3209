/** kafka-client-metrics.sh, whose feature Trimaran does not support. */
import { apis } from '@trimaran/protocol'
import { softwareOf } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { clusterOptions, withCluster } from '../cluster.ts'
import { parseOptions } from '../options.ts'
import type { Script } from '../script.ts'

/**
 * A tool for a feature that Trimaran does not support. Listing still succeeds, with an empty
 * result.
 */
interface UnsupportedTool {
  readonly purpose: string
  /** The options or subcommands that request a listing. */
  readonly lists: readonly string[]
  /**
   * If the cluster supports this API, it has the feature, and only Kafka's own tool can list it.
   */
  readonly apiKey: number
  readonly reason: string
}

/** A change must fail even if it is combined with a list option. */
const isChange = (arg: string): boolean =>
  /^--(?:add|remove|create|renew|expire|alter|delete|delete-offsets|reset-offsets)$/.test(arg)

const unsupportedScript = ({ purpose, lists, apiKey, reason }: UnsupportedTool): Script => ({
  purpose,
  skipsParsing: true,
  options: clusterOptions,
  run: async (_, context) => {
    const { args } = context
    if (!args.some(arg => lists.includes(arg)) || args.some(isChange))
      throw new CliError(args.includes('--help') ? `${purpose} ${reason}` : reason)
    await withCluster(connectionOptionsIn(args), context, async client => {
      const { apiKeys } = await client.request(apis.apiVersions, softwareOf(context.name))
      if (apiKeys.some(each => each.apiKey === apiKey))
        throw new CliError(
          `This is not a Trimaran cluster; use Apache Kafka's ${context.name}.sh for this listing.`,
        )
    })
  },
})

/** Parses only the connection options and ignores the rest. */
function connectionOptionsIn(args: readonly string[]): ReturnType<typeof parseOptions> {
  const names = Object.keys(clusterOptions).map(name => `--${name}`)
  const connectionArgs = args.flatMap((arg, index) => {
    if (names.some(name => arg.startsWith(`${name}=`))) return [arg]
    const value = args[index + 1]
    return names.includes(arg) && value !== undefined ? [arg, value] : []
  })
  return parseOptions(clusterOptions, connectionArgs)
}

export const clientMetrics = unsupportedScript({
  purpose: 'Describes and alters client metrics subscriptions.',
  lists: ['--list', '--describe'],
  // GetTelemetrySubscriptions
  apiKey: 71,
  reason: 'Client metrics are not collected. Each node serves its own metrics at /metrics.',
})
