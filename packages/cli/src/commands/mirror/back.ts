import { formatCount } from '@trimaran/common/tool'
import { back, cancelBack } from '@trimaran/kafka-import/mirror/cutover/back'
import { type CutoverCommandOptions, runCutover } from './cutover.ts'

export const returnTopics = (command: CutoverCommandOptions): Promise<void> =>
  runCutover(command, 'back', async (context, options) => {
    if (command.cancel === true) {
      const cancelled = await cancelBack(context, options)
      const text =
        cancelled.length === 0
          ? 'No return is unfinished.'
          : `Cancelled the return of ${formatCount(cancelled.length, 'topic')}. Applications can use the target again.`
      return { json: { cancelled }, text }
    }
    const json = await back(context, options)
    const text = `Returned ${formatCount(json.topics.length, 'topic')}, and copied the offsets of ${formatCount(json.groups.length, 'group')}. Start the applications on ${command.source}.`
    return { json, text }
  })
