import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../tiers/projects.ts'

const read = (path: string): string => readFileSync(join(root, path), 'utf8')

// Comments are excluded, because one can still quote a message that has been reworded.
const sourceLines = globSync('packages/*/src/**/*.ts', { cwd: root })
  .flatMap(path => read(path).split('\n'))
  .filter(line => !/^\s*(\/\/|\/?\*)/.test(line))

/** `…` stands for an interpolated value. */
function occursInSource(message: string): boolean {
  const parts = message.split('…')
  return sourceLines.some(line => parts.every(part => line.includes(part)))
}

const codeSpans = (text: string): string[] =>
  Array.from(text.matchAll(/`([^`\n]+)`/g), ([, span]) => span)

test('every message that the troubleshooting page quotes occurs in the source', () => {
  const page = read('docs/operate/troubleshooting.md')
  const inFirstColumn = (page.match(/^\|[^|]+/gm) ?? []).flatMap(codeSpans)
  // Elsewhere, a message is a span of several plain words that is not a command.
  const inText = codeSpans(page).filter(span =>
    /^(?!(trimaran|cluster|quorum) )\w+( \w+)+$/.test(span),
  )
  const messages = [...new Set([...inFirstColumn, ...inText])]
  expect(messages.length).toBeGreaterThan(50)
  expect(messages.filter(message => !occursInSource(message))).toEqual([])
})
