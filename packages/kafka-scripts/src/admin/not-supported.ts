import { apis } from '@trimaran/protocol'
import { softwareOf } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { printable } from '@trimaran/common/printable'
import { clusterOptions, withCluster } from '../cluster.ts'
import { parseOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { columns } from './columns.ts'
import { listedGroups } from './groups.ts'

/** A tool for something that Trimaran does not have. Its lists are answered all the same: they are empty. */
interface Absence {
  readonly purpose: string
  /** The options or first words that ask for a list. */
  readonly lists: readonly string[]
  /** A cluster that serves this request may have such things, which only Kafka's own tool can list. */
  readonly apiKey: number
  readonly why: string
}

/** A change must not pass for done because a list is asked for beside it. */
const isChange = (arg: string): boolean =>
  /^--(?:add|remove|create|renew|expire|alter|delete|delete-offsets|reset-offsets)$/.test(arg)

const absent = ({ purpose, lists, apiKey, why }: Absence): Script => ({
  purpose,
  takesAnything: true,
  options: clusterOptions,
  run: async (_, context) => {
    const { args } = context
    if (!args.some(arg => lists.includes(arg)) || args.some(isChange))
      throw new CliError(args.includes('--help') ? `${purpose} ${why}` : why)
    await withCluster(placeIn(args), context, async client => {
      const { apiKeys } = await client.request(apis.apiVersions, softwareOf(context.name))
      if (apiKeys.some(each => each.apiKey === apiKey))
        throw new CliError(
          `This cluster is not Trimaran's; only Kafka's own ${context.name}.sh can list them.`,
        )
    })
  },
})

/** Reads the options that name the cluster, and ignores the others. */
function placeIn(args: readonly string[]): ReturnType<typeof parseOptions> {
  const names = Object.keys(clusterOptions).map(name => `--${name}`)
  const known = args.flatMap((arg, at) => {
    if (names.some(name => arg.startsWith(`${name}=`))) return [arg]
    const value = args[at + 1]
    return names.includes(arg) && value !== undefined ? [arg, value] : []
  })
  return parseOptions(clusterOptions, known)
}

export const clientMetrics = absent({
  purpose: 'Shows and changes which metrics clients send.',
  lists: ['--list', '--describe'],
  apiKey: 71,
  why: 'Metrics of clients are not collected. Those of the nodes are at /metrics of each.',
})

/** Trimaran has no such groups, but another Kafka cluster may, and any cluster can list them. */
export const streamsGroups: Script = {
  purpose: 'Lists streams groups.',
  takesAnything: true,
  options: clusterOptions,
  run: async (_, context) => {
    const { args } = context
    if (!args.includes('--list') || args.some(isChange))
      throw new CliError(
        'Streams groups are not supported. Applications of Kafka Streams run as consumer groups: kafka-consumer-groups.sh.',
      )
    await withCluster(placeIn(args), context, async client => {
      const groups = (await listedGroups(client)).filter(group => group.type === 'Streams')
      const hasState = args.includes('--state')
      const width = Math.max(15, ...groups.map(({ groupId }) => groupId.length)) + 10
      if (hasState) printLine(columns([width, 20], ['GROUP', 'STATE']))
      for (const { groupId, state } of groups)
        printLine(hasState ? columns([width, 20], [groupId, state]) : printable(groupId))
    })
  },
}
