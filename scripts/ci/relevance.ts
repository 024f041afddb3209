/** Ranks tests by the rare words, such as options and messages, that they share with a change. */

/** Pairs of adjacent words match messages and command lines. */
function termsOf(text: string): Set<string> {
  const words =
    text
      .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .match(/[a-z]{2,}/g) ?? []
  return new Set([...words, ...words.slice(1).map((word, at) => `${words[at]} ${word}`)])
}

/** A file's name says more about its subject than any one of its lines. */
const nameWeight = 5

export function relevance(
  change: { readonly paths: readonly string[]; readonly lines: string },
  texts: readonly string[],
): number[] {
  const names = termsOf(change.paths.map(path => path.replace(/.*\/src\/|\.\w+$/g, '')).join(' '))
  const tests = texts.map(termsOf)
  const scores = tests.map(() => 0)
  for (const term of new Set([...names, ...termsOf(change.lines)])) {
    const matches = tests.flatMap((terms, at) => (terms.has(term) ? [at] : []))
    const weight = (names.has(term) ? nameWeight : 1) / matches.length
    for (const at of matches) scores[at] = (scores[at] ?? 0) + weight
  }
  return scores
}
