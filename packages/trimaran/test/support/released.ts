import { readFileSync } from 'node:fs'

/**
 * Release 0.1.0 offered these names, separated by blanks. They were read from its code (commit b024fc8), so the file
 * never changes. A flag is written `-s,--long=value|value`, with `!` at its end if it is required.
 */
export const released = JSON.parse(
  readFileSync(`${import.meta.dirname}/../../testdata/released-0.1.0.json`, 'utf8'),
) as Record<'exports' | 'members' | 'verbs', Record<string, string>> &
  Record<'scenarios' | 'nodeKeys' | 'topicKeys', string>
