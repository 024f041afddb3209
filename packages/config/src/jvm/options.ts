import { allOptionVariables } from '@trimaran/security/jaas'
import type { Environment } from '../sources/environment.ts'

export interface JvmOption {
  readonly variable: string
  /** It may contain a secret. Log `optionName` instead. */
  readonly text: string
}

/** Quoted text stays in one word, so that no part of a password is mistaken for an option. */
const word = /(?:[^\s"']|"[^"]*"?|'[^']*'?)+/g

export function readJvmOptions(environment: Environment): readonly JvmOption[] {
  return allOptionVariables.flatMap(variable => {
    const value = (environment[variable] ?? '').trim().replace(/^(["'])((?:(?!\1).)*)\1$/s, '$2')
    return (value.match(word) ?? [])
      .map(each => ({ variable, text: each.replaceAll(/["']/g, '') }))
      .filter(({ text }) => /^-(?:D|X|agentlib:|agentpath:|javaagent:|verbose:)/.test(text))
  })
}

/** Omits the option's value or the agent's arguments. */
export const optionName = ({ text }: JvmOption): string => text.replace(/[=\s].*/s, '')
