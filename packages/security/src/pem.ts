export interface PemBlock {
  /** What follows BEGIN, such as `CERTIFICATE`. */
  readonly label: string
  /** The block with the line breaks that OpenSSL needs. */
  readonly text: string
}

/**
 * Returns the PEM blocks in a text, or null if one is truncated. Kafka also accepts a block on one
 * line, with spaces instead of line breaks, and the images' scripts convert `\n` and a trailing
 * backslash to such spaces.
 */
export function parsePemBlocks(text: string): readonly PemBlock[] | null {
  const blocks: PemBlock[] = []
  const [, ...pieces] = text.replaceAll(/\\[nr]?/g, ' ').split('-----BEGIN ')
  for (const piece of pieces) {
    const label = /^[A-Z0-9 ]+(?=-----)/.exec(piece)?.[0]
    const end = piece.indexOf(`-----END ${label}-----`)
    if (label === undefined || end < 0) return null
    const inner = piece.slice(label.length + '-----'.length, end)
    // Keys in OpenSSL's legacy encrypted format have two headers.
    const [legacyHeaders = '', cipher] =
      /^\s*Proc-Type: 4,ENCRYPTED\s+DEK-Info: (\S+)/.exec(inner) ?? []
    const headers = cipher === undefined ? '' : `Proc-Type: 4,ENCRYPTED\nDEK-Info: ${cipher}\n\n`
    const lines = inner
      .slice(legacyHeaders.length)
      .replaceAll(/\s/g, '')
      .replaceAll(/.{1,64}/g, '$&\n')
    blocks.push({
      label,
      text: `-----BEGIN ${label}-----\n${headers}${lines}-----END ${label}-----\n`,
    })
  }
  return blocks
}
