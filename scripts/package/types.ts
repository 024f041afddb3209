/**
 * Writes one file of types per subpath, from the declarations in .types that its exports can reach.
 */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type OutputChunk, type Plugin, rolldown } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { isWorkspaceModule } from './bundle.ts'
import { toEntryFileName, publicEntries, publicPackage, root } from './entries.ts'

const types = join(root, '.types')

/**
 * Resolves the imports of declarations, which name sources such as `./topics.ts` and
 * `@trimaran/common`.
 */
const declared: Plugin = {
  name: 'declared',
  resolveId(id, importer) {
    if (id.startsWith('@trimaran/')) {
      const [, name = '', ...path] = id.split('/')
      const { exports } = JSON.parse(
        readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'),
      ) as { readonly exports: Readonly<Record<string, string>> }
      const source = exports[['.', ...path].join('/')]
      if (source === undefined) throw new Error(`${importer} imports ${id}, which is not exported`)
      return join(types, name, source.replace(/^\.\/src\/(.*)\.ts$/, '$1.d.ts'))
    }
    if (importer === undefined || !id.startsWith('.')) return null
    const path = join(dirname(importer), id.replace(/\.ts$/, '.d.ts'))
    return existsSync(path) ? path : null
  },
}

export async function bundleTypes(directory: string): Promise<void> {
  const input = [...publicEntries()].map(([subpath, file]) => [
    toEntryFileName(subpath),
    file.replace(join(publicPackage, 'src'), join(types, 'trimaran')).replace(/\.ts$/, '.d.ts'),
  ])
  const bundle = await rolldown({
    cwd: root,
    input: Object.fromEntries(input),
    platform: 'node',
    external: id => !isWorkspaceModule(id),
    checks: { bundlerTimings: false, pluginTimings: false },
    plugins: [declared, dts({ dtsOnly: true, generator: 'oxc', oxc: {}, tsconfig: false })],
  })
  await bundle.write({ dir: directory, format: 'es', chunkFileNames: 'types-[name].d.ts' })
  await bundle.close()
}

/**
 * Writes the types for `require`. They are those of the ES module, since `require` loads the very
 * same classes.
 */
export function writeCommonJsTypes(directory: string, { name, exports }: OutputChunk): void {
  const text = globSync('*.d.ts', { cwd: directory })
    .map(file => readFileSync(join(directory, file), 'utf8'))
    .join('\n')
  const from = `"./${name}.js", { with: { "resolution-mode": "import" } }`
  const lines = exports.toSorted().flatMap(each => {
    if (each === 'default')
      return [`declare const _default: typeof import(${from}).default`, 'export default _default']
    const value = `export declare const ${each}: typeof import(${from}).${each}`
    return isClass(text, each) ? [value, `export type ${each} = import(${from}).${each}`] : [value]
  })
  const all = `export type * from "./${name}.js" with { "resolution-mode": "import" }`
  writeFileSync(join(directory, `${name}.d.cts`), `${[all, ...lines].join('\n')}\n`)
}

const isClass = (text: string, name: string): boolean =>
  new RegExp(`\\bclass ${name}\\b`).test(text)
