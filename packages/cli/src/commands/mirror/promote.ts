import { formatCount } from '@trimaran/common/tool'
import { cancelPromotion, promote } from '@trimaran/kafka-import/mirror/cutover/promote'
import { type CutoverCommandOptions, runCutover } from './cutover.ts'

export const promoteTopics = (command: CutoverCommandOptions): Promise<void> =>
  runCutover(command, 'forward', async (context, options) => {
    if (command.cancel === true) {
      const cancelled = await cancelPromotion(context, options)
      const text =
        cancelled.length === 0
          ? 'No promotion is unfinished.'
          : `Cancelled the promotion of ${formatCount(cancelled.length, 'topic')}. Applications can use the source again.`
      return { json: { cancelled }, text }
    }
    const json = await promote(context, options)
    const text = `Promoted ${formatCount(json.topics.length, 'topic')}, and copied the offsets of ${formatCount(json.groups.length, 'group')}. Start the applications on ${command.bootstrapServer}.`
    return { json, text }
  })
