/** Adapts links that are written for GitHub, so that the site needs no repository host. */
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('../..', import.meta.url))

/** The repository's README is the home page. */
export const toSitePath = path => path.replace(/^README\./, 'index.')

const linkedFiles = new Set()

function rewriteLink(token, page) {
  const href = token.attrGet('href')
  if (/^(#|[a-z]+:)/.test(href)) return
  const [location, anchor] = href.split('#')
  const path = posix.join(location.startsWith('/') ? '.' : posix.dirname(page), location, '.')
  const readme = posix.join(path, 'README.md')
  const target = existsSync(join(root, readme)) ? readme : path
  if (target.endsWith('.md')) {
    token.attrSet('href', `/${toSitePath(target)}${anchor ? `#${anchor}` : ''}`)
    return
  }
  linkedFiles.add(target)
  // Web servers would send a TypeScript file as an MPEG transport stream.
  token.attrSet('href', `${posix.relative(posix.dirname(page), target)}.txt`)
}

export function repositoryLinks(markdown) {
  markdown.core.ruler.push('repository-links', ({ tokens, env }) => {
    for (const token of tokens.flatMap(block => block.children ?? []))
      if (token.type === 'link_open') rewriteLink(token, env.relativePath)
  })
}

/** Publishes each linked source file as text, and each linked directory as a listing. */
export function copyLinkedFiles(outDir) {
  for (const path of linkedFiles) {
    const source = join(root, path)
    const copy = join(outDir, `${path}.txt`)
    const isDirectory = statSync(source).isDirectory()
    mkdirSync(dirname(copy), { recursive: true })
    writeFileSync(copy, isDirectory ? readdirSync(source).join('\n') : readFileSync(source))
  }
}
