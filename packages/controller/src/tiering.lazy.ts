/** Tiered storage. The built package loads this on first use. */
export {
  checkEnablingOnLiveTopic,
  checkTieredTopic,
  tierDefaultsProblem,
} from './tier/tier-configs.ts'
export { withRemoteRecords } from './tier/tier-elections.ts'
export { decideTier, newTierRecords } from './tier/tier.ts'
