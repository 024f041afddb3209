/** Answers a shell at a Tab: `trimaran __complete SHELL WORDS…`. */
import { printable } from '@trimaran/common/printable'
import { exitCodes } from '@trimaran/common/tool'
import type { Command } from 'commander'
import { readContexts } from '../program/context-file.ts'
import { candidatesFor, type NameLookup } from './candidates.ts'
import { filesExitCode } from './scripts.ts'

/** The prompt hangs meanwhile, so a cluster that takes longer gives no names. */
const namesTimeoutMs = 3000

export async function complete(
  program: Command,
  [shell, ...given]: readonly string[],
): Promise<number> {
  const words = shell === 'bash' ? rejoined(given) : given
  const candidates = await candidatesFor(program, words, namesOf).catch(() => [])
  if (candidates === 'files') return filesExitCode
  // Bash replaces only what follows the last of these characters.
  const kept = shell === 'bash' ? (/^.*[:=]/.exec(words.at(-1) ?? '')?.[0].length ?? 0) : 0
  const lines = candidates
    .filter(({ word }) => printable(word) === word)
    .map(({ word, meaning = '' }) => `${word.slice(kept)}\t${meaning}\n`)
  process.stdout.write(lines.join(''))
  return exitCodes.done
}

/** Bash makes three words of `host:9092` and of `--acks=all`, and leaves their quotes in. */
export function rejoined(pieces: readonly string[]): string[] {
  const words: string[] = []
  let isOpen = false
  for (const piece of pieces) {
    const last = words.at(-1) ?? ''
    // After an option a colon is a value of its own, as in `-k :`.
    const isJoint: boolean =
      /^[:=]+$/.test(piece) && (!/^-[\w-]+$/.test(last) || (last.startsWith('--') && piece === '='))
    const before = isJoint || (isOpen && !piece.startsWith('-')) ? (words.pop() ?? '') : ''
    words.push(before + piece.replaceAll(/\\(.)|['"]/g, '$1'))
    isOpen = isJoint
  }
  return words
}

const namesOf: NameLookup = async (kind, typed) => {
  if (kind === 'context') return Object.keys(readContexts().contexts)
  // The timer also ends a look-up of a host that hangs, which closing the client would not.
  setTimeout(() => process.exit(exitCodes.done), namesTimeoutMs).unref()
  return (await import('./cluster-names.ts')).clusterNames(kind, typed)
}
