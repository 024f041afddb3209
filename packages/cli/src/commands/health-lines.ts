/**
 * Formats the health summary at the top of `cluster status`. `@trimaran/diagnostics` evaluates the
 * health rules, and each rule that fires is one of the `conditions`. `writesRefused`, `fragile` and
 * the other rule names are part of the `--json` output.
 */
import type { ViewWithHealth } from '@trimaran/local-cluster/processes/cluster-view'
import { describeUnavailableQuorum } from '@trimaran/local-cluster/processes/quorum-view'
import type { TopicPartitions } from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import type { HealthRuleName } from '@trimaran/diagnostics/findings/finding'
import { partitionCount, userTopicsFirst } from '@trimaran/diagnostics/format'
import { lostRecordLines } from '@trimaran/server/stray-lines'
import { warningLines } from '@trimaran/server/warning-lines'
import { dim, green, red, yellow } from '@trimaran/terminal/output'

const namesMax = 5

export function healthLines(view: ViewWithHealth, restoreCommands: readonly string[]): string[] {
  const { status, rule, why: rootCause, conditions, unchecked } = view.health
  const total = formatCount(view.topics.flatMap(topic => topic.partitions).length, 'partition')
  const uncheckedLines = unchecked.map(check => dim(`Not checked: ${check}.`))
  // `well` means that no health rule found a problem.
  if (rule === 'well') {
    const reassigningCount = view.underReplicatedPartitions
    const summary = `${total}, ${reassigningCount === 0 ? 'every replica in sync' : `${reassigningCount} being reassigned`}`
    return [status === 'healthy' ? green(summary) : `${summary}; health unknown`, ...uncheckedLines]
  }
  const headings = buildHeadings(view, total, restoreCommands)
  const blocks = conditions
    .filter(each => each.rule !== 'warning')
    .map(each => {
      const color = each.severity === 'bad' ? red : yellow
      const [heading = each.sentence, ...details] =
        headings[each.rule]?.(each.topics ?? [], each.sentence) ?? []
      const cause = each.rule === rule && rootCause !== null ? [`  ${rootCause}`] : []
      return { isPast: each.rule === 'recordsLost', lines: [color(heading), ...details, ...cause] }
    })
  // List the current state before past events.
  blocks.sort((a, b) => Number(a.isPast) - Number(b.isPast))
  return [
    ...blocks.flatMap(({ lines }) => lines),
    ...warningLines(view.nodes).map(yellow),
    ...uncheckedLines,
  ]
}

/**
 * Returns the headings of the health rules that have fixed wording, which users' scripts match. Any
 * other condition is printed with the message of its rule.
 *
 * `writesRefused` means below min.insync.replicas, `quarantined` means that committed records exist
 * only in a stray directory, and `fragile` means reduced redundancy, such as under-replicated
 * partitions.
 */
function buildHeadings(
  { nodes, quorum }: ViewWithHealth,
  total: string,
  restoreCommands: readonly string[],
): Partial<
  Record<
    HealthRuleName,
    (topics: readonly TopicPartitions[], sentence: string) => readonly string[]
  >
> {
  const stateOf = (id: number): string => nodes.find(node => node.id === id)?.state ?? 'gone'
  const affectedText = (topics: readonly TopicPartitions[]): string =>
    `${partitionCount(topics)} of ${total} (${firstPartitionNames(topics).join(', ')})`
  const losses = lostRecordLines(nodes)
  return {
    noQuorum: () => [describeUnavailableQuorum(quorum, stateOf)],
    offline: topics => [`OFFLINE: ${affectedText(topics)}`],
    writesRefused: topics => [`WRITES REFUSED: ${affectedText(topics)}`],
    quarantined: (_, sentence) => [
      // A remote cluster reports no details of its stray directories, so use the generic message.
      ...(losses.length > 0 ? losses : [sentence]),
      ...restoreCommands.map(each => `  To restore them: ${each}`),
    ],
    fragile: topics =>
      topics.length === 0
        ? []
        : [`${formatCount(partitionCount(topics), 'partition')} under-replicated`],
  }
}

function firstPartitionNames(topics: readonly TopicPartitions[]): string[] {
  const names: string[] = []
  for (const { name, partitions = [] } of userTopicsFirst(topics)) {
    for (const [first, last] of partitions) {
      for (let partition = first; partition <= last; partition++) {
        if (names.length === namesMax) return [...names, '…']
        names.push(`${name}-${partition}`)
      }
    }
  }
  return names
}
