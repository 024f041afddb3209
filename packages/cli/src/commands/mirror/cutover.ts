/** The terminal's side of `mirror promote` and `mirror back`. */
import type { MirrorContext } from '@trimaran/kafka-import/mirror/context'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine } from '@trimaran/terminal/output'
import type { MirrorCommandOptions, SchemaOptions } from '../../program/mirror-options.ts'
import { withMirror } from './connect.ts'
import { schemaCopier } from './schemas/registries.ts'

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
  context: MirrorContext,
) {
  const copy = options.cancel === true ? null : await schemaCopier(options, context, direction)
  return {
    topics: options.topic,
    fence: options.sourceFenced === true ? ('external' as const) : ('set' as const),
    allowsSplitGroups: options.allowSplitGroups,
    schemas: copy === null ? undefined : { copy, check: () => copy({ checkOnly: true }) },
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

/** Runs `work` with a progress line, and prints its result. */
export async function runCutover(
  options: CutoverCommandOptions,
  direction: 'forward' | 'back',
  work: (
    context: MirrorContext,
    options: Awaited<ReturnType<typeof libraryOptions>>,
  ) => Promise<{ readonly json: object; readonly text: string }>,
): Promise<void> {
  const { json, text } = await withMirror(options, async context =>
    work(context, await libraryOptions(options, direction, context)),
  )
  if (options.json === true) printJson(json)
  else printLine(text)
}
