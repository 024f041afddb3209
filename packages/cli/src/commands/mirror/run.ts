import { formatBytes } from '@trimaran/common/format'
import { printable } from '@trimaran/common/printable'
import { exitCodes } from '@trimaran/common/tool'
import { describeMissed } from '@trimaran/mirror/copy/missed-offsets'
import { type CopyResult, runMirror } from '@trimaran/mirror/run'
import { printJson, printLine, red } from '@trimaran/terminal/output'
import { withMirror } from './connect.ts'
import { type PlanCommandOptions, selectionOf } from './plan.ts'
import { connectSchemas } from './registries.ts'

interface Options extends PlanCommandOptions {
  readonly throttle?: number
  readonly untilCaughtUp?: boolean
  readonly followNewTopics?: boolean
  readonly syncAccess?: boolean
  readonly acceptGap: readonly string[]
}

const conclusions: Record<CopyResult['outcome'], string> = {
  'caught-up': 'The mirror has caught up. To switch over, run trimaran mirror promote.',
  promoted: 'The topics have been promoted.',
  stopped: 'Topics with a stopped partition cannot be promoted.',
  interrupted: 'Interrupted. Run the command again to continue.',
}

export async function run(options: Options): Promise<void> {
  const selectsAll = options.followNewTopics === true && options.topic.length === 0
  const result = await withMirror(options, async context =>
    runMirror(context, {
      ...options,
      ...selectionOf({ ...options, topic: selectsAll ? ['*'] : options.topic }),
      bytesPerSecond: options.throttle,
      acceptedGaps: options.acceptGap,
      schemas: await connectSchemas(options, context),
    }),
  )
  const { outcome, copiedBytes, stopped, missed = [] } = result
  const isIncomplete = outcome === 'interrupted' && options.untilCaughtUp === true
  if (stopped.length > 0 || isIncomplete) process.exitCode = exitCodes.failed
  if (options.json === true) return printJson(result)
  for (const message of describeMissed(missed)) printLine(printable(message))
  for (const message of new Set(stopped.map(each => each.message)))
    printLine(`${red('stopped:')} ${printable(message)}`)
  printLine(`Copied ${formatBytes(copiedBytes)}. ${conclusions[outcome]}`)
}
