import { printable } from '@trimaran/common/printable'
import { formatCount } from '@trimaran/common/tool'

/** Longer lists are truncated. `--json` prints all names. */
const namesMax = 10

export const formatNameList = (names: readonly (string | number)[]): string =>
  printable(names.slice(0, namesMax).join(', ')) + (names.length > namesMax ? ', …' : '')

/** Returns a text such as `2 users (alice, bob)`. */
export const formatCountAndNames = (names: readonly string[], noun: string): string =>
  formatCount(names.length, noun) + (names.length > 0 ? ` (${formatNameList(names)})` : '')
