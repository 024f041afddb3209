/** Secured test clusters. The built package loads this on first use. */
export { ClusterSecurity } from './cluster/security.ts'
export { findIneffectiveSecurity, securityFields } from './cluster/security-rules.ts'
