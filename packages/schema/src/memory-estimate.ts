/**
 * Estimates the memory of a parsed schema from its punctuation, because declarations cost far more
 * than documentation. Text without any is a Protobuf descriptor in base64.
 */
export function parsedMemoryBytes(text: string): number {
  let bytes = 0
  for (const [mark, cost] of Object.entries({ '{': 600, '[': 200, ',': 100, ';': 2000 }))
    for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) bytes += cost
  // Parsing and printing copy the text about ten times, at up to two bytes per character.
  return bytes + text.length * (bytes === 0 ? 100 : 20)
}
