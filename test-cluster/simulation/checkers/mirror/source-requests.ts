import { violated } from '../violation.ts'

export type CommandName = 'plan' | 'run' | 'status' | 'promote' | 'failover' | 'salvage' | 'back'

const reads =
  /^(ApiVersions|Metadata|Fetch|FindCoordinator|OffsetFetch|OffsetForLeaderEpoch)$|^List|Describe/

const allowedWrites: Readonly<Record<CommandName, readonly string[]>> = {
  plan: [],
  run: [],
  status: [],
  promote: ['IncrementalAlterConfigs'],
  failover: [],
  salvage: [],
  back: ['IncrementalAlterConfigs', 'InitProducerId', 'Produce', 'OffsetCommit'],
}

export const isRead = (apiName: string): boolean => reads.test(apiName)

/** Checks X5 for a request to the source. */
export function checkSourceRequest(
  command: CommandName,
  hasConsent: boolean,
  apiName: string,
  body: {
    readonly topics?: readonly unknown[] | null
    readonly allowAutoTopicCreation?: boolean
    readonly validateOnly?: boolean
  },
): void {
  if (body.allowAutoTopicCreation && body.topics?.length)
    violated('X5', `${command} may create a topic on the source`)
  // The readiness check validates the fence.
  if (isRead(apiName) || (apiName === 'IncrementalAlterConfigs' && body.validateOnly)) return
  if (!allowedWrites[command].includes(apiName))
    violated('X5', `${command} sends ${apiName} to the source`)
  if (!hasConsent && !body.validateOnly)
    violated('X5', `${command} sends ${apiName} to the source without consent`)
}
