/**
 * Checks that packages depend only on lower layers, and finds import cycles inside a package. As a
 * script, it also prints the layers.
 */
import { globSync, readFileSync } from 'node:fs'
import { join, posix, sep } from 'node:path'
import { acyclicPackages, layers, mayImport, onlyTypes } from './layers.ts'

const toPackageName = (specifier: string): string | null => {
  if (specifier === 'trimaran' || specifier.startsWith('trimaran/')) return 'trimaran'
  const match = /^@trimaran\/([a-z-]+)/.exec(specifier)
  return match?.[1] ?? null
}

const specifiersIn = (source: string): string[] =>
  Array.from(source.matchAll(/(?:from|import\s*\(?)\s*'([^']+)'/g), match => match[1] ?? '')

/** Returns the workspace packages that the text of a module imports. */
export function importedPackages(source: string): string[] {
  return specifiersIn(source).flatMap(specifier => toPackageName(specifier) ?? [])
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

/** Reports each import that closes a cycle, even if it imports only types. Keys are POSIX paths. */
function cycleViolations(sources: ReadonlyMap<string, string>): string[] {
  const violations: string[] = []
  const visited = new Set<string>()
  const visit = (file: string, importers: readonly string[]): void => {
    if (importers.includes(file)) {
      const cycle = [...importers.slice(importers.indexOf(file)), file]
      violations.push(`import cycle: ${cycle.join(' > ')}; move the shared code to its own file`)
    }
    if (visited.has(file)) return
    visited.add(file)
    for (const specifier of new Set(specifiersIn(sources.get(file) ?? '')))
      if (specifier.startsWith('.')) visit(posix.join(file, '..', specifier), [...importers, file])
  }
  for (const file of sources.keys()) visit(file, [])
  return violations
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
    const sources = new Map(
      globSync(`packages/${name}/src/**/*.{ts,tsx}`, { cwd: root })
        .toSorted()
        .map(file => [file.replaceAll(sep, '/'), readFileSync(join(root, file), 'utf8')]),
    )
    for (const [file, source] of sources) violations.push(...importViolations(name, file, source))
    if (acyclicPackages.includes(name)) violations.push(...cycleViolations(sources))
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
