/** Builds the console's page from `packages/web`. A console run from source also calls this. */
import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { rolldown } from 'rolldown'

const web = join(import.meta.dirname, '../../packages/web')

export interface BuiltPage {
  /** File contents by name. All files except `index.html` are served under `assets/`. */
  readonly files: ReadonlyMap<string, Uint8Array>
  readonly moduleIds: readonly string[]
}

/** Concatenates the style sheets: the shared ones in `style/` first, then those of the screens. */
function styleSheet(): string {
  const sheets = globSync('src/**/*.css', { cwd: web }).toSorted()
  const isCommon = (file: string): boolean => /^src[\\/]style[\\/]/.test(file)
  return [...sheets.filter(isCommon), ...sheets.filter(file => !isCommon(file))]
    .map(file => readFileSync(join(web, file), 'utf8'))
    .join('')
    .replaceAll(/\/\*.*?\*\//gs, '')
    .replaceAll(/\s*\n\s*/g, '\n')
}

const hashedName = (name: string, text: string): string =>
  name.replace('.', `-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.`)

async function bundleScripts() {
  const bundle = await rolldown({
    cwd: web,
    input: 'src/main.tsx',
    platform: 'browser',
    transform: { target: 'es2024' },
    preserveEntrySignatures: false,
    checks: { ineffectiveDynamicImport: false, bundlerTimings: false, pluginTimings: false },
    onLog(level, log, defaultHandler) {
      if (log.code === 'UNRESOLVED_IMPORT')
        throw new Error(`cannot build the console page: ${log.message}`)
      defaultHandler(level, log)
    },
  })
  try {
    const { output } = await bundle.generate({
      format: 'es',
      entryFileNames: '[name]-[hash].js',
      chunkFileNames: '[name]-[hash].js',
      minify: true,
      comments: false,
      // Bundle everything that the first screen needs into one file.
      codeSplitting: { groups: [{ name: 'first', tags: ['$initial'] }] },
    })
    return output.filter(file => file.type === 'chunk')
  } finally {
    await bundle.close()
  }
}

export async function buildPage(): Promise<BuiltPage> {
  const chunks = await bundleScripts()
  const texts = new Map(chunks.map(({ fileName, code }) => [fileName, code]))
  const added = (name: string, text: string): string => {
    texts.set(hashedName(name, text), text)
    return `assets/${hashedName(name, text)}`
  }
  const entry = chunks.find(chunk => chunk.isEntry)
  if (entry === undefined) throw new Error('the console page has no entry chunk')
  const head = [
    `<link rel="icon" href="${added('icon.svg', readFileSync(join(web, 'src/icon.svg'), 'utf8'))}">`,
    `<link rel="stylesheet" href="${added('style.css', styleSheet())}">`,
    `<script type="module" src="assets/${entry.fileName}"></script>`,
    ...entry.imports.map(file => `<link rel="modulepreload" href="assets/${basename(file)}">`),
  ]
  const html = readFileSync(join(web, 'src/index.html'), 'utf8')
  texts.set('index.html', html.replace('<!-- assets -->', head.join('\n')))
  return {
    files: new Map([...texts].map(([name, text]) => [name, Buffer.from(text)])),
    moduleIds: chunks.flatMap(chunk => chunk.moduleIds),
  }
}
