/**
 * Reads a list of topics as Kafka's tools do: `a,b` is `a|b`, and quotes around it are not part of it. The expression
 * has no `u` flag, since Java lets any character be escaped, as in `a\-b`.
 */
export function topicPattern(text: string): RegExp {
  const expression = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replaceAll(/^["']+|["']+$/g, '')
  try {
    return new RegExp(`^(?:${expression})$`)
  } catch {
    throw new Error(`${text} is an invalid regex.`)
  }
}
