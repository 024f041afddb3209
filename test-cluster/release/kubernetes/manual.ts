/** The examples in docs/deploy/kubernetes.md, which the tests render and run verbatim. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const root = join(import.meta.dirname, '../../..')
export const chart = join(root, 'deploy/helm/trimaran')

const page = readFileSync(join(root, 'docs/deploy/kubernetes.md'), 'utf8')

export interface Example {
  readonly heading: string
  readonly text: string
}

export const examples = (language: 'yaml' | 'sh'): Example[] =>
  page.split(/^#{2,3} /m).flatMap(section =>
    Array.from(
      section.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'gm')),
      match => ({
        heading: section.split('\n', 1)[0] ?? '',
        text: match[1] ?? '',
      }),
    ),
  )
