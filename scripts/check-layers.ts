/** Checks that packages depend only on lower layers. As a script, it also prints the layers. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { layers, mayImport, onlyTypes } from './layers.ts'

const toPackageName = (specifier: string): string | null => {
  if (specifier === 'trimaran' || specifier.startsWith('trimaran/')) return 'trimaran'
  const match = /^@trimaran\/([a-z-]+)/.exec(specifier)
  return match?.[1] ?? null
}

/** Returns the workspace packages that the text of a module imports. */
export function importedPackages(source: string): string[] {
  const found: string[] = []
  for (const match of source.matchAll(/(?:from|import)\s*\(?\s*'([^']+)'/g)) {
    const name = toPackageName(match[1] ?? '')
    if (name !== null) found.push(name)
  }
  return found
}

/** `import { type A }` still loads the module, so only `import type` statements are removed. */
const withoutTypeImports = (source: string): string =>
  source.replaceAll(/^(?:import|export) type [^']*'[^']+'/gm, '')

export function importViolations(name: string, file: string, source: string): string[] {
  const allowed = [name, ...(mayImport[name] ?? [])]
  const forbidden = importedPackages(source).filter(each => !allowed.includes(each))
  const loaded = importedPackages(withoutTypeImports(source)).filter(each =>
    onlyTypes[name]?.includes(each),
  )
  return [
    ...forbidden.map(each => `${file}: ${name} may not import ${each}`),
    ...loaded.map(each => `${file}: ${name} may import only types of ${each}`),
  ]
}

export function layerViolations(root: string): string[] {
  const violations: string[] = []
  for (const [name, allowed] of Object.entries(mayImport)) {
    const manifest = JSON.parse(
      readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'),
    ) as {
      dependencies?: Record<string, string>
    }
    for (const dependency of Object.keys(manifest.dependencies ?? {})) {
      const imported = toPackageName(dependency)
      if (imported !== null && !allowed.includes(imported)) {
        violations.push(`packages/${name}/package.json: ${name} may not depend on ${imported}`)
      }
    }
    for (const file of globSync(`packages/${name}/src/**/*.{ts,tsx}`, { cwd: root })) {
      violations.push(...importViolations(name, file, readFileSync(join(root, file), 'utf8')))
    }
  }
  return violations
}

function describeLayers(): string {
  const level = (index: number): string => `L${index}  ${(layers[index] ?? []).join('   ')}`
  return layers.map((_, index) => level(layers.length - 1 - index)).join('\n')
}

if (import.meta.main) {
  const violations = layerViolations(join(import.meta.dirname, '..'))
  process.stdout.write(
    `${describeLayers()}\n${violations.map(violation => `✗ ${violation}\n`).join('')}`,
  )
  process.exitCode = violations.length === 0 ? 0 : 1
}
