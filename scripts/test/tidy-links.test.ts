import { expect, test } from 'vitest'
import { checkLinks } from '../tidy-links.ts'

const target = [
  "# Kafka's `log.dirs`, [linked](b.md)",
  '## Größe → size_max',
  '## Limits',
  '## Limits',
  '<a id="explicit"></a>',
  '```sh\n# comment\n```',
].join('\n')

const problemsOf = (markdown: string) =>
  checkLinks(
    Object.entries({
      'docs/a.md': `# Top\n${markdown}`,
      'docs/b.md': target,
      'src/README.md': '# Source',
      'src/a b.ts': '[not Markdown](gone)',
    }).map(([path, text]) => ({ path, text: Buffer.from(text).toString('latin1') })),
  )

test.each([
  '[a](#top) [a](b.md#kafkas-logdirs-linked) [a](./b.md#größe--size_max)',
  '[a](/docs/b.md#limits-1 "title") [a](b.md#explicit)',
  '[a](/) [a](../src/) [a](../src#source) [a](../src/a%20b.ts#L1) [a](<../src/a b.ts>)',
  '[a](https://example.org/gone) [a](mailto:a@example.org)',
  '`[a](gone)` <!-- [a](gone) -->\n  ```\n\n[a](gone)\n  ```',
])('accepts %j', markdown => {
  expect(problemsOf(markdown)).toEqual([])
})

test.each([
  ['[`a`](gone.md) `b`', 'gone.md: no such file'],
  ['![a](gone.svg "title")', 'gone.svg: no such file'],
  ['<img alt="a" src="gone.svg">', 'gone.svg: no such file'],
  ['[a]: gone.md', 'gone.md: no such file'],
  ['[a](/b.md)', '/b.md: no such file'],
  ['[a](B.md)', 'B.md: no such file'],
  ['[a](../../docs/b.md)', '../../docs/b.md: no such file'],
  ['[a](#limits)', '#limits: no such anchor'],
  ['[a](b.md#limits-2)', 'b.md#limits-2: no such anchor'],
  ['[a](b.md#comment)', 'b.md#comment: no such anchor'],
  ['[a](/src#gone)', '/src#gone: no such anchor'],
])('reports %j', (markdown, problem) => {
  expect(problemsOf(markdown)).toEqual([`docs/a.md:2: broken link ${problem}`])
})
