import { shellWord } from '@trimaran/common'
import type { Scope } from './route.ts'

/** Returns `trimaran WORDS… -b ADDRESS`, with each word quoted for a shell. */
export const commandOf = (
  { settings }: Pick<Scope, 'settings'>,
  ...words: readonly (string | number)[]
): string =>
  ['trimaran', ...words, '-b', settings.bootstrapServers]
    .map(word => shellWord(String(word)))
    .join(' ')
