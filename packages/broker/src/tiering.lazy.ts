/** Tiered storage. The built package loads this on first use. */
export { handleAlterTier } from './tier/alter-tier.ts'
export { handleRestore } from './tier/restore-requests.ts'
export { visibleTierStatus } from './tier/status-access.ts'
