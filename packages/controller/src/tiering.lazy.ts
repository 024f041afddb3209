/** Tiered storage. The built package loads this on first use. */
export { checkEnablingOnLiveTopic, checkTieredTopic, tierDefaultsProblem } from './tier-configs.ts'
export { withRemoteRecords } from './tier-elections.ts'
export { decideTier, newTierRecords } from './tier.ts'
