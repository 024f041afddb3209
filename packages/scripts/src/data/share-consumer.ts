import { CliError } from '@trimaran/common/tool'
import type { Script } from '../script.ts'

/** The tools of share groups (KIP-932). Refusing them needs none of their options. */
export const shareConsumer: Script = {
  purpose: 'Share groups are not supported.',
  takesAnything: true,
  options: {},
  run: async () => {
    throw new CliError(
      'Share groups (KIP-932) are not supported; a consumer group reads the topic.',
    )
  },
}
