import { readFileSync } from 'node:fs'

/**
 * The names in release 0.1.0, separated by spaces. They were extracted from its code (commit
 * b024fc8), so the file never changes. A flag is written `-s,--long=value|value`, with a trailing
 * `!` if it is required.
 */
export const released = JSON.parse(
  readFileSync(`${import.meta.dirname}/../../testdata/released-0.1.0.json`, 'utf8'),
) as Record<'exports' | 'members' | 'verbs', Record<string, string>> &
  Record<'scenarios' | 'nodeKeys' | 'topicKeys', string>
