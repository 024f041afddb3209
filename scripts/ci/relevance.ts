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

/** Gives each term one point, which the texts that contain it share. */
function scoresOf(change: string, texts: readonly string[]): number[] {
  const tests = texts.map(termsOf)
  const scores = tests.map(() => 0)
  for (const term of termsOf(change)) {
    const matches = tests.flatMap((terms, at) => (terms.has(term) ? [at] : []))
    for (const at of matches) scores[at] = (scores[at] ?? 0) + 1 / matches.length
  }
  return scores
}

/** In the change and in a test, the file's name says more about the subject than any one line. */
const nameWeight = 5

export function relevance(
  change: { readonly paths: readonly string[]; readonly lines: string },
  tests: readonly { readonly path: string; readonly text: string }[],
): number[] {
  const names = change.paths.map(path => path.replaceAll(/.*\/src\/|\.\w+$/g, '')).join(' ')
  const paths = tests.map(({ path }) => path)
  const texts = tests.map(({ text }) => text)
  const nameInPath = scoresOf(names, paths)
  const nameInText = scoresOf(names, texts)
  return scoresOf(change.lines, texts).map(
    (score, at) =>
      score + nameWeight * (nameWeight * (nameInPath[at] ?? 0) + (nameInText[at] ?? 0)),
  )
}
