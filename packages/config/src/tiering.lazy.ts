/** Tiered storage. The built package loads this on first use. */
export { resolveObjectStore } from './object-store-config.ts'
