/** Handles a shell's completion request: `trimaran __complete SHELL WORDS…`. */
import { printable } from '@trimaran/common/printable'
import { exitCodes } from '@trimaran/common/tool'
import type { Command } from 'commander'
import { readContexts } from '../program/context-file.ts'
import { candidatesFor, type NameLookup } from './candidates.ts'
import { filesExitCode } from './scripts.ts'

/** The prompt is blocked during completion, so give up on a slow cluster. */
const namesTimeoutMs = 3000

export async function complete(
  program: Command,
  [shell, ...shellWords]: readonly string[],
): Promise<number> {
  const words = shell === 'bash' ? rejoinWords(shellWords) : shellWords
  const candidates = await candidatesFor(program, words, lookUpNames).catch(() => [])
  if (candidates === 'files') return filesExitCode
  // Bash replaces only the text after the last `:` or `=`.
  const prefixLength = shell === 'bash' ? (/^.*[:=]/.exec(words.at(-1) ?? '')?.[0].length ?? 0) : 0
  const lines = candidates
    .filter(({ word }) => printable(word) === word)
    .map(({ word, description = '' }) => `${word.slice(prefixLength)}\t${description}\n`)
  process.stdout.write(lines.join(''))
  return exitCodes.done
}

/**
 * Rejoins words such as `host:9092` and `--acks=all`, which Bash splits in three, and removes
 * quotes.
 */
export function rejoinWords(pieces: readonly string[]): string[] {
  const words: string[] = []
  let followsSeparator = false
  for (const piece of pieces) {
    const last = words.at(-1) ?? ''
    // After an option, a colon is a separate value, as in `-k :`.
    const isSeparator: boolean =
      /^[:=]+$/.test(piece) && (!/^-[\w-]+$/.test(last) || (last.startsWith('--') && piece === '='))
    const before =
      isSeparator || (followsSeparator && !piece.startsWith('-')) ? (words.pop() ?? '') : ''
    words.push(before + piece.replaceAll(/\\(.)|['"]/g, '$1'))
    followsSeparator = isSeparator
  }
  return words
}

const lookUpNames: NameLookup = async (kind, explicitOptions) => {
  if (kind === 'context') return Object.keys(readContexts().contexts)
  // Exiting also aborts a hanging DNS lookup, which closing the client would not.
  setTimeout(() => process.exit(exitCodes.done), namesTimeoutMs).unref()
  if (kind === 'subject') {
    const { connectToRegistry } = await import('../schemas/registry-connection.ts')
    return (await connectToRegistry(explicitOptions)).subjects()
  }
  return (await import('./cluster-names.ts')).clusterNames(kind, explicitOptions)
}
