/** The terminal's side of `mirror promote` and `mirror back`. */
import { printable } from '@trimaran/common/printable'
import type { MirrorContext, MirrorEvent } from '@trimaran/kafka-import/mirror/context'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice, printWarning } from '@trimaran/terminal/output'
import type { MirrorCommandOptions, SchemaOptions } from '../../program/mirror-options.ts'
import { ProgressLine } from '../progress-line.ts'
import { withMirror } from './connect.ts'
import { schemaCopier } from './schemas.ts'

export interface CutoverCommandOptions extends MirrorCommandOptions, SchemaOptions {
  readonly topic: readonly string[]
  readonly yes?: boolean
  readonly cancel?: boolean
  readonly sourceFenced?: boolean
  readonly allowSplitGroups?: boolean
}

async function libraryOptions(
  options: CutoverCommandOptions,
  direction: 'forward' | 'back',
  { signal, onEvent }: MirrorContext,
) {
  const copy = options.cancel === true ? null : await schemaCopier(options, signal, direction)
  return {
    topics: options.topic,
    fence: options.sourceFenced === true ? ('external' as const) : ('set' as const),
    allowsSplitGroups: options.allowSplitGroups,
    schemas: copy === null ? undefined : { copy, check: () => copy({ checkOnly: true }) },
    async confirm(changes: readonly string[]): Promise<boolean> {
      for (const message of [
        `Changes on the source, ${options.source}:`,
        ...changes.map(each => `  ${printable(each)}`),
      ])
        onEvent({ kind: 'info', message })
      // Unlike other prompts, this one does not assume a script's consent.
      return options.yes === true || (process.stdin.isTTY && confirm('Change the source?'))
    },
  }
}

/** Runs `work` with a progress line, and prints its result. */
export async function runCutover(
  options: CutoverCommandOptions,
  direction: 'forward' | 'back',
  work: (
    context: MirrorContext,
    options: Awaited<ReturnType<typeof libraryOptions>>,
  ) => Promise<{ readonly json: object; readonly text: string }>,
): Promise<void> {
  const line = new ProgressLine()
  const onEvent = ({ kind, message }: MirrorEvent): void => {
    if (kind === 'progress') return line.update(message)
    line.clear()
    if (kind === 'warning') printWarning(message)
    else printNotice(message)
  }
  const { json, text } = await withMirror(options, onEvent, async context =>
    work(context, await libraryOptions(options, direction, context)),
  ).finally(() => line.clear())
  if (options.json === true) printJson(json)
  else printLine(text)
}
