/** The terminal's side of `mirror promote`, `back`, `finish` and `recover`. */
import { ClusterClient, withClient } from '@trimaran/client'
import { formatCount, UsageError } from '@trimaran/common/tool'
import { itemKinds } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '@trimaran/mirror/context'
import { back, cancelBack } from '@trimaran/mirror/cutover/back'
import { withHeartbeats } from '@trimaran/mirror/cutover/heartbeat'
import { cancelPromotion, promote } from '@trimaran/mirror/cutover/promote'
import {
  type ConfirmedState,
  finishMirrors,
  recoverMirrors,
} from '@trimaran/mirror/cutover/recover'
import { rehearsePromotion } from '@trimaran/mirror/cutover/rehearsal'
import { parseItemPatterns } from '@trimaran/mirror/inventory/items'
import { confirm } from '@trimaran/terminal/confirm'
import { printJson, printLine, printNotice } from '@trimaran/terminal/output'
import type { OptionalSourceOptions, SchemaOptions } from '../../program/mirror-options.ts'
import type { ClientCommandOptions } from '../../program/options.ts'
import { withMirror } from './connect.ts'
import { promoteWithoutSource, rehearseWithoutSource } from './failover.ts'
import { connectSchemas } from './registries.ts'
import { describeEffects, printRehearsal } from './rehearsal.ts'

interface Options extends OptionalSourceOptions, SchemaOptions {
  readonly topic: readonly string[]
  readonly yes?: boolean
  readonly cancel?: boolean
  readonly sourceFenced?: boolean
  readonly allowSplitGroups?: boolean
  readonly breakLock?: boolean
  readonly allowRunningProducers?: boolean
  /** In seconds. */
  readonly quietPeriod?: number
}

async function libraryOptions(options: Options, context: MirrorContext, isBack: boolean) {
  return {
    ...options,
    topics: options.topic,
    quietPeriodMs: options.quietPeriod && options.quietPeriod * 1000,
    schemas: options.cancel ? undefined : await connectSchemas(options, context, { isBack }),
    confirm(changes: readonly string[]): Promise<boolean> {
      context.onEvent({ kind: 'info', message: `Changes on the source, ${options.source}:` })
      for (const each of changes) context.onEvent({ kind: 'info', message: `  ${each}` })
      return confirm('Change the source?', options)
    },
  }
}

function printCancelled(options: Options, cancelled: readonly string[], isBack: boolean): void {
  const [noun, side] = isBack ? ['return', 'target'] : ['promotion', 'source']
  if (options.json === true) return printJson({ cancelled })
  if (cancelled.length === 0) return printLine(`No ${noun} is unfinished.`)
  const next = !isBack && options.sourceFenced ? '' : ` Applications can use the ${side} again.`
  printLine(`Cancelled the ${noun} of ${formatCount(cancelled.length, 'topic')}.${next}`)
}

const heartbeatClient = ({ bootstrapServer, security }: ClientCommandOptions): ClusterClient =>
  new ClusterClient({
    bootstrapServers: bootstrapServer,
    clientId: 'trimaran-mirror',
    security,
    avoidsIsolatedBrokers: true,
  })

const withCutover = <T>(
  options: Options,
  skipsSource: boolean,
  work: (context: MirrorContext) => Promise<T>,
): Promise<T> =>
  withMirror(options, base => withHeartbeats(base, heartbeatClient(options), work), { skipsSource })

async function moveTopics(options: Options, { isBack }: { isBack: boolean }): Promise<void> {
  const [move, cancel] = isBack ? [back, cancelBack] : [promote, cancelPromotion]
  const skipsSource = options.cancel === true && options.sourceFenced === true
  const result = await withCutover(options, skipsSource, async context =>
    (options.cancel ? cancel : move)(context, await libraryOptions(options, context, isBack)),
  )
  if (Array.isArray(result)) return printCancelled(options, result, isBack)
  if (options.json === true) return printJson(result)
  const servers = isBack ? options.source : options.bootstrapServer
  printLine(
    `${isBack ? 'Returned' : 'Promoted'} ${formatCount(result.topics.length, 'topic')}, and copied the offsets of ${formatCount(result.groups.length, 'group')}. Start the applications on ${servers}.`,
  )
}

type PromoteOptions = Omit<Options, 'breakLock'> & {
  readonly leaveBehind: readonly string[]
  readonly sourceLost?: boolean
  readonly dryRun?: boolean
  readonly allowStopped?: boolean
}

async function rehearse(options: PromoteOptions): Promise<void> {
  const result = await withMirror(options, async context =>
    rehearsePromotion(context, await libraryOptions(options, context, false)),
  )
  printRehearsal(result, describeEffects(result), options)
}

export async function promoteTopics(given: PromoteOptions): Promise<void> {
  const leaveBehind = parseItemPatterns('--leave-behind', given.leaveBehind, itemKinds)
  const options = { ...given, leaveBehind }
  if (options.dryRun && options.cancel)
    throw new UsageError('--dry-run cannot rehearse --cancel. Remove one of them.')
  if (!options.sourceLost && options.source === undefined && !options.cancel)
    throw new UsageError(
      "Specify the source's bootstrap servers with --source. If that cluster is lost, pass --source-lost instead.",
    )
  if (options.dryRun) return options.sourceLost ? rehearseWithoutSource(options) : rehearse(options)
  if (!options.sourceLost) return moveTopics(options, { isBack: false })
  if (options.cancel) return moveTopics({ ...options, sourceFenced: true }, { isBack: false })
  const print = await withCutover(options, true, context => promoteWithoutSource(options, context))
  print()
}

export const returnTopics = (options: Options) => moveTopics(options, { isBack: true })

export async function finishTopics(options: ClientCommandOptions & Pick<Options, 'topic' | 'yes'>) {
  const consents = (effects: readonly string[]) => {
    for (const each of effects) printNotice(each)
    return confirm('Finish the migration?', options)
  }
  const topics = await withClient(options, target =>
    finishMirrors(target, { topics: options.topic, confirm: consents }),
  )
  if (options.json === true) return printJson({ topics })
  printLine(`Finished the migration of ${formatCount(topics.length, 'topic')}.`)
}

type RecoverOptions = OptionalSourceOptions & Pick<Options, 'topic' | 'sourceFenced'>

const afterRecovery: Record<ConfirmedState, string> = {
  mirroring: 'Restart trimaran mirror run.',
  promoted: 'Applications can use the target again.',
  frozen: 'Resume or cancel trimaran mirror back.',
  returned: 'Applications stay on the source.',
}

export async function recoverTopics(options: RecoverOptions & { readonly state: ConfirmedState }) {
  const { state } = options
  const sourceFenced = options.sourceFenced && state === 'promoted'
  const topics = await withMirror(
    options,
    context => recoverMirrors(context, { topics: options.topic, sourceFenced, state }),
    { skipsSource: sourceFenced === true },
  )
  if (options.json === true) return printJson({ topics, state })
  printLine(`Confirmed ${formatCount(topics.length, 'topic')} as ${state}. ${afterRecovery[state]}`)
}
