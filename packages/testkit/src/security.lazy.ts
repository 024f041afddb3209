/** Secured test clusters. The built package loads this on first use. */
export { ClusterSecurity } from './in-process/security.ts'
