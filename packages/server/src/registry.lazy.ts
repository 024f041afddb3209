/** The schema registry. The built package loads this on first use. */
export { assessRegistry } from './exposure/registry.ts'
export { inheritedTlsSettings, registryPolicy } from './registry/policy.ts'
