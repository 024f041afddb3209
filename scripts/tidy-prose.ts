/** Checks the width and opening words of comments, and that referenced files exist. */
import { dirname, join } from 'node:path/posix'

export interface TidyFile {
  readonly path: string
  readonly text: string
}

export const formatLocation = ({ path, text }: TidyFile, at: number): string =>
  `${path}:${text.slice(0, at).split('\n').length}`

/** A comment that begins like this has no subject, or treats a machine as a person. */
const riddle = /(?<=^|\s)(?:\/\/|\/\*)[\s*]*(Who|Whom|Whose|Whoever|Of|For what|What of)\b/g

export const checkComments = (file: TidyFile): string[] =>
  [...file.text.matchAll(riddle)].map(
    ({ index, 1: words }) =>
      `${formatLocation(file, index)}: a comment begins with "${words}"; name its subject`,
  )

const columnsMax = 100
const commentLine = /^(?:\s*(?:\/\/|\/\*)| +\* )/
/** Markdown tables, headings and lines that consist of one link or code span cannot be wrapped. */
const unwrappable = /^\s*(?:[|#<]|(?:[-*] |\d+\. )?\(?(?:!?\[.*\]\(\S+\)|`[^`]*`)[.,:;)]*$)/

/** Reports comment lines and Markdown prose that exceed the line width. */
export function checkWidth({ path, text }: TidyFile): string[] {
  const isMarkdown = path.endsWith('.md')
  // Files are read as Latin-1, but width is measured in characters.
  const lines = Buffer.from(text, 'latin1').toString().split('\n')
  let isInCodeBlock = false
  return lines.flatMap((line, index) => {
    if (/^\s*```/.test(line)) isInCodeBlock = !isInCodeBlock
    const isProse = isMarkdown ? !isInCodeBlock && !unwrappable.test(line) : commentLine.test(line)
    return isProse && line.length > columnsMax
      ? [`${path}:${index + 1}: ${line.length} columns; wrap at ${columnsMax}`]
      : []
  })
}

const documentName = /(?<![\w/.:*}-])[\w./-]*\w\.md\b/g
/**
 * Documents name source files in backticks, and folders too if the path goes through `src` or
 * `test`.
 */
const sourceName =
  /(?<=`)(?:\w[\w./*-]*\.(?:tsx?|mjs|css|proto)|[\w./-]*\b(?:src|test|test-cluster)\/(?:[\w-]+\/)*)(?=`)/g
const placeholder = /NAME|NN/
/** These pages name files of the reader's project, or of earlier commits. */
const pagesWithOtherFiles = [
  'CHANGELOG.md',
  'docs/testing/test-clusters.md',
  'docs/reference/exports.md',
]

/**
 * A name may leave out the beginning of its path, as `broker/src/broker.ts` does, and may have
 * `*` in it.
 */
export function checkReferences(files: readonly TidyFile[]): string[] {
  const tree = files.map(({ path }) => `/${path}`).join('\n')
  const exists = (name: string): boolean => {
    const pattern = name.replaceAll('.', '\\.').replaceAll('*', '[^/\\n]*')
    const start = name.startsWith('/') ? '^' : '/'
    return new RegExp(`${start}${pattern}${name.endsWith('/') ? '' : '$'}`, 'm').test(tree)
  }
  return files.flatMap(file => {
    const { path, text } = file
    const namesSources = path.endsWith('.md') && !pagesWithOtherFiles.includes(path)
    return [...text.matchAll(documentName), ...(namesSources ? text.matchAll(sourceName) : [])]
      .filter(([name]) => !placeholder.test(name))
      .filter(([name]) => !exists(name.startsWith('.') ? join(dirname(path), name) : name))
      .map(
        ({ index, 0: name }) => `${formatLocation(file, index)}: ${name} is not in the repository`,
      )
  })
}
