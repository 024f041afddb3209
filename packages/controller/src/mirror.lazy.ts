/** Mirrors. The built package loads this on first use. */
export { alterMirrors, checkMirrorDeletion } from './mirror-states.ts'
