/** Tiered storage. The built package loads this on first use. */
export { Tiering } from './tier/tiering.ts'
