import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig } from 'vitepress'
import { copyLinkedFiles, repositoryLinks, root, toSitePath } from './links.mjs'

/** The manual's table of contents is the only list of pages, so the sidebar cannot diverge. */
function readSidebar() {
  const contents = readFileSync(join(root, 'docs/README.md'), 'utf8')
  return Array.from(contents.matchAll(/^\| (.+?) \| (\[.+) \|$/gm), ([, section, pages]) => ({
    text: section,
    collapsed: true,
    items: Array.from(pages.matchAll(/\[(.+?)\]\((.+?)\)/g), ([, title, path]) => ({
      text: title[0].toUpperCase() + title.slice(1),
      link: `/docs/${path}`,
    })),
  }))
}

/** Links in the pages use GitHub's anchors, which differ from those of VitePress. */
const slugify = heading =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')

function diagrams(markdown) {
  const { fence } = markdown.renderer.rules
  markdown.renderer.rules.fence = (tokens, index, ...rest) =>
    tokens[index].info === 'mermaid'
      ? `<MermaidDiagram source="${encodeURIComponent(tokens[index].content)}" />`
      : fence(tokens, index, ...rest)
}

/** Vue would otherwise evaluate the double braces of Helm templates. */
function literalCodeSpans(markdown) {
  markdown.renderer.rules.code_inline = (tokens, index) =>
    `<code v-pre>${markdown.utils.escapeHtml(tokens[index].content)}</code>`
}

export default defineConfig({
  title: 'Trimaran',
  description: 'A Kafka-compatible, Raft-replicated broker cluster in TypeScript.',
  // The manual links to the changelog and the package READMEs, so they are pages too.
  srcDir: '..',
  srcExclude: ['generated/**', 'coverage/**'],
  rewrites: toSitePath,
  ignoreDeadLinks: 'localhostLinks',
  markdown: {
    anchor: { slugify },
    attrs: { disable: true },
    config: markdown => markdown.use(repositoryLinks).use(diagrams).use(literalCodeSpans),
  },
  buildEnd: ({ outDir }) => copyLinkedFiles(outDir),
  themeConfig: {
    nav: [{ text: 'Manual', link: '/docs/README' }],
    sidebar: readSidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        // Design notes for contributors would outrank the procedures.
        _render: (source, env, markdown) =>
          env.relativePath.startsWith('docs/') ? markdown.render(source, env) : '',
      },
    },
  },
  vite: {
    // Pages outside this directory cannot resolve its dependencies.
    resolve: { alias: { vue: join(root, 'docs/node_modules/vue') } },
    build: { chunkSizeWarningLimit: 4096 },
  },
})
