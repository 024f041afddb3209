/** The terminal's side of `mirror promote`, `mirror back` and `mirror recover`. */
import { formatCount } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/kafka-import/mirror/context'
import { back, cancelBack } from '@trimaran/kafka-import/mirror/cutover/back'
import { cancelPromotion, promote } from '@trimaran/kafka-import/mirror/cutover/promote'
import { recoverMirrors } from '@trimaran/kafka-import/mirror/cutover/recover'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine } from '@trimaran/terminal/output'
import type { MirrorCommandOptions, SchemaOptions } from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { connectSchemas } from './schemas/registries.ts'

interface Options extends MirrorCommandOptions, SchemaOptions {
  readonly topic: readonly string[]
  readonly yes?: boolean
  readonly cancel?: boolean
  readonly sourceFenced?: boolean
  readonly allowSplitGroups?: boolean
  readonly breakLock?: boolean
}

async function libraryOptions(options: Options, context: MirrorContext, isBack: boolean) {
  return {
    topics: options.topic,
    fence: options.sourceFenced === true ? ('external' as const) : ('set' as const),
    allowsSplitGroups: options.allowSplitGroups,
    breaksLock: options.breakLock,
    skipSchemas: options.skipSchemas,
    schemas: options.cancel ? undefined : await connectSchemas(options, context, { isBack }),
    async confirm(changes: readonly string[]): Promise<boolean> {
      for (const message of [
        `Changes on the source, ${options.source}:`,
        ...changes.map(each => `  ${each}`),
      ])
        context.onEvent({ kind: 'info', message })
      // Unlike other prompts, this one does not assume a script's consent.
      return options.yes === true || (process.stdin.isTTY && confirm('Change the source?'))
    },
  }
}

async function cancel(options: Options, isBack: boolean): Promise<void> {
  const cancelled = await withMirror(options, async context =>
    (isBack ? cancelBack : cancelPromotion)(
      context,
      await libraryOptions(options, context, isBack),
    ),
  )
  const [noun, side] = isBack ? ['return', 'target'] : ['promotion', 'source']
  if (options.json === true) return printJson({ cancelled })
  if (cancelled.length === 0) return printLine(`No ${noun} is unfinished.`)
  const topics = formatCount(cancelled.length, 'topic')
  const next = !isBack && options.sourceFenced ? '' : ` Applications can use the ${side} again.`
  printLine(`Cancelled the ${noun} of ${topics}.${next}`)
}

async function moveTopics(options: Options, { isBack }: { isBack: boolean }): Promise<void> {
  if (options.cancel === true) return cancel(options, isBack)
  const moved = await withMirror(options, async context =>
    (isBack ? back : promote)(context, await libraryOptions(options, context, isBack)),
  )
  if (options.json === true) return printJson(moved)
  const servers = isBack ? options.source : options.bootstrapServer
  printLine(
    `${isBack ? 'Returned' : 'Promoted'} ${formatCount(moved.topics.length, 'topic')}, and copied the offsets of ${formatCount(moved.groups.length, 'group')}. Start the applications on ${servers}.`,
  )
}

export const promoteTopics = (options: Omit<Options, 'breakLock'>) =>
  moveTopics(options, { isBack: false })
export const returnTopics = (options: Options) => moveTopics(options, { isBack: true })

interface RecoverOptions extends MirrorCommandOptions, Pick<Options, 'topic' | 'sourceFenced'> {
  readonly state: 'promoted' | 'mirroring'
}

export async function recoverTopics(options: RecoverOptions) {
  const { state } = options
  const fence = options.sourceFenced && state === 'promoted' ? 'external' : 'set'
  const topics = await withMirror(options, context =>
    recoverMirrors(context, { topics: options.topic, state, fence }),
  )
  if (options.json === true) return printJson({ topics, state })
  const next =
    state === 'promoted' ? 'Applications can use the target again.' : 'Restart trimaran mirror run.'
  printLine(`Confirmed ${formatCount(topics.length, 'topic')} as ${state}. ${next}`)
}
