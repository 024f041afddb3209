/** Mirrors. The built package loads this on first use. */
export { alterMirrors } from './mirror-states.ts'
