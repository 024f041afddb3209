import {
  api,
  array,
  boolean,
  int16,
  int32,
  int8,
  nullable,
  since,
  string,
  struct,
  throttleTimeMs,
} from '../schema.ts'

/**
 * UpdateFeatures sets the levels at which the cluster runs its features (KIP-584).
 *
 * Version history:
 * - v1: kinds of downgrade, dry run (KIP-778)
 * - v2: one result for the whole request
 */
export const updateFeatures = api({
  key: 57,
  name: 'UpdateFeatures',
  versions: '0-2',
  flexible: '0+',
  request: {
    timeoutMs: int32,
    featureUpdates: array(
      struct({
        feature: string,
        /** Level 0 turns the feature off. */
        maxVersionLevel: int16,
        allowDowngrade: since('0', boolean),
        /** 1 = upgrade, 2 = downgrade that loses no metadata, 3 = any downgrade. */
        upgradeType: since('1+', int8, 1),
      }),
    ),
    validateOnly: since('1+', boolean),
  },
  response: {
    throttleTimeMs,
    /**
     * Possible errors: INVALID_UPDATE_VERSION, INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED,
     * NOT_CONTROLLER.
     */
    errorCode: int16,
    errorMessage: nullable(string),
    results: since(
      '0-1',
      array(struct({ feature: string, errorCode: int16, errorMessage: nullable(string) })),
    ),
  },
})
