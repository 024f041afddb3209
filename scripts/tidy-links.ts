/** Checks that relative Markdown links resolve. A leading `/` stands for the repository root. */
import { posix } from 'node:path'
import { unescape } from 'node:querystring'
import { formatLocation, type TidyFile } from './tidy-prose.ts'

const fencedCode = /^[ >]*(`{3,}|~{3,})[^`\n]*\n[^]*?^[ >]*\1/gm
const codeSpanOrComment = /(?<!`)(`+)(?!`)(?:(?!\n\n)[^])+?(?<!`)\1(?!`)|<!--[^]*?-->/g
const linkPatterns = [
  /\]\(\s*(?:<([^>\n]+)>|((?:[^\s()]|\([^\s()]*\))+))(?:\s+["'][^\n]*?["'])?\s*\)/g,
  /^ {0,3}\[(?!\^)[^\]\n]+\]: +(?:<([^>\n]+)>|(\S+))/gm,
  /<(?:a|img)\s[^>]*?(?:href|src)="([^"]+)"/g,
]
const external = /^(?:[a-z][a-z\d+.-]*:|\/\/)/i

/** Overwrites matches with spaces, which preserves line numbers. */
const blank = (text: string, pattern: RegExp): string =>
  text.replaceAll(pattern, match => match.replaceAll(/[^\n]/g, ' '))

/** Derives anchors from headings as GitHub does, including the suffixes of repeated headings. */
function collectAnchors(text: string): Set<string> {
  const anchors = new Set<string>()
  for (const [, heading = ''] of text.matchAll(/^#{1,6} +(.*?)(?: +#*)?$/gm)) {
    const slug = heading
      .replaceAll(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    let anchor = slug
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`
    anchors.add(anchor)
  }
  for (const [, id = ''] of text.matchAll(/<a (?:id|name)="([^"]+)"/g)) anchors.add(id)
  return anchors
}

export function checkLinks(files: readonly TidyFile[]): string[] {
  // Files are read as Latin-1, but anchors depend on Unicode letters.
  const pages = files
    .filter(({ path }) => path.endsWith('.md'))
    .map(({ path, text }) => ({ path, text: Buffer.from(text, 'latin1').toString() }))
    .map(({ path, text }) => ({ path, text: blank(text, fencedCode) }))
  const anchors = new Map(pages.map(({ path, text }) => [path, collectAnchors(text)]))
  const paths = new Set(['.'])
  for (const file of files)
    for (let path = file.path; !paths.has(path); path = posix.dirname(path)) paths.add(path)

  function findProblem(page: string, link: string): string | null {
    const [location = '', anchor = ''] = link
      .replace(/\?[^#]*/, '')
      .split('#')
      .map(unescape)
    const base = location.startsWith('/') ? '.' : posix.dirname(page)
    const target = location === '' ? page : posix.join(base, location, '.')
    if (!paths.has(target)) return 'no such file'
    const known = anchors.get(target) ?? anchors.get(posix.join(target, 'README.md'))
    // Other files have only line anchors.
    const exists = known?.has(anchor) ?? /^L\d+(-L\d+)?$/.test(anchor)
    return anchor === '' || exists ? null : 'no such anchor'
  }

  return pages.flatMap(page => {
    const prose = blank(page.text, codeSpanOrComment)
    return linkPatterns
      .flatMap(pattern => [...prose.matchAll(pattern)])
      .flatMap(match => {
        const link = match[1] ?? match[2] ?? ''
        const problem = external.test(link) ? null : findProblem(page.path, link)
        return problem
          ? [`${formatLocation(page, match.index)}: broken link ${link}: ${problem}`]
          : []
      })
  })
}
