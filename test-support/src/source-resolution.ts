/**
 * Halves the CPU time that Node needs to load the sources, by skipping most module resolution:
 * relative imports name the exact file, and a workspace package resolves identically from every
 * source file.
 */
import { registerHooks, type ResolveFnOutput } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** Imports from elsewhere, such as a checkout of an earlier release, have other packages. */
const packagesUrl = `${pathToFileURL(join(import.meta.dirname, '../../packages')).href}/`
const isRegistered = Symbol.for('trimaran.sourceResolution')
const workspaceResolutions = new Map<string, ResolveFnOutput>()

// A worker that runs several test files may evaluate this module for each.
if (!Reflect.has(process, isRegistered)) {
  Reflect.set(process, isRegistered, true)
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = '' } = context
      if (!parentURL.startsWith(packagesUrl)) return next(specifier, context)
      if (specifier.startsWith('.') && specifier.endsWith('.ts')) {
        const url = new URL(specifier, parentURL).href
        return { url, format: 'module-typescript', shortCircuit: true }
      }
      if (!specifier.startsWith('@trimaran/')) return next(specifier, context)
      const found = workspaceResolutions.get(specifier) ?? next(specifier, context)
      workspaceResolutions.set(specifier, found)
      return { ...found, shortCircuit: true }
    },
  })
}
