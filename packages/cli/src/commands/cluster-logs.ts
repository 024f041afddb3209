import { setTimeout as sleep } from 'node:timers/promises'
import { followContainerLog } from '@trimaran/local-cluster/containers/container-log'
import { LocalNodes } from '@trimaran/local-cluster/processes/local-nodes'
import { followLogFile } from '@trimaran/local-cluster/processes/node-log'
import { requireNode } from '@trimaran/local-cluster/processes/state'
import { printableJson, printableLines } from '@trimaran/common/printable'
import { formatTextLogLine } from '@trimaran/runtime/log-text'
import { dim, red, writeStdout, yellow } from '@trimaran/terminal/output'
import { requireCluster } from '../find-cluster.ts'
import type { ClusterCommandOptions } from '../program/options.ts'

interface LogsOptions extends ClusterCommandOptions {
  readonly tail: number
  readonly follow?: boolean
}

interface Line {
  readonly id: number
  readonly text: string
  /** Null if the line is not JSON, such as the error output of a node that failed to start. */
  readonly event: { readonly time: string; readonly level: number } | null
  /** A line without a timestamp inherits that of the previous line. */
  readonly time: string
}

/** Containers are polled less often because each poll spawns a process. */
const pollIntervalMs = { files: 200, containers: 1000 }
/** The numeric levels in the JSON log. */
const levels = { warn: 40, error: 50 }

/** Prints the nodes' logs, merged in timestamp order. */
export async function logs(requestedIds: readonly number[], options: LogsOptions): Promise<void> {
  const cluster = await requireCluster(options.dir)
  const isLocal = cluster instanceof LocalNodes
  const ids =
    requestedIds.length > 0 ? [...new Set(requestedIds)] : cluster.nodes.map(({ id }) => id)
  const readers = ids.map(id => ({
    id,
    read: isLocal
      ? followLogFile(cluster.directory, requireNode(cluster, id).id, options.tail)
      : followContainerLog(requireNode(cluster, id).containerId, options.tail),
  }))
  const show = options.json === true ? formatJsonLine : formatTextLine
  for (let isFirst = true; ; isFirst = false) {
    const read = await Promise.all(
      readers.map(async each => parseLogLines(each.id, await each.read())),
    )
    const all = read.flat().toSorted((a, b) => Number(a.time > b.time) - Number(a.time < b.time))
    const lines = isFirst ? all.slice(Math.max(0, all.length - options.tail)) : all
    if (!(await writeStdout(lines.map(show).join(''))) || options.follow !== true) return
    await sleep(isLocal ? pollIntervalMs.files : pollIntervalMs.containers)
  }
}

function parseLogLines(id: number, texts: readonly string[]): Line[] {
  let time = ''
  return texts.map(text => {
    const event = parseLogEvent(text)
    // With `log.format=text`, a line starts with the time of day.
    time = event?.time ?? /^\d\d:\d\d:\d\d\.\d+/.exec(text)?.[0] ?? time
    return { id, text, event, time }
  })
}

function parseLogEvent(text: string): Line['event'] {
  try {
    const { time, level } = JSON.parse(text) as Readonly<Record<string, unknown>>
    return typeof time === 'string' && typeof level === 'number' ? { time, level } : null
  } catch {
    return null
  }
}

const formatJsonLine = ({ id, text, event }: Line): string =>
  `${printableJson(event === null ? JSON.stringify({ nodeId: id, msg: text }) : text)}\n`

function formatTextLine({ id, text, event }: Line): string {
  const message = event === null ? text : formatTextLogLine(text, ['nodeId', 'roles']).trimEnd()
  const level = event?.level ?? 0
  const paint = level >= levels.error ? red : level >= levels.warn ? yellow : String
  return printableLines(message)
    .split('\n')
    .map(line => `${dim(`node ${id} |`)} ${paint(line)}\n`)
    .join('')
}
