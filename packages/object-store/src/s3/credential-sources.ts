import type { CredentialSource } from '@trimaran/config/object-store-config'

const variablesBySource = {
  EnvironmentVariable: /^AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN)$/,
  WebIdentityTokenFile: /^AWS_WEB_IDENTITY_TOKEN_FILE$/,
  Container: /^AWS_CONTAINER_CREDENTIALS_/,
}

/**
 * Returns the environment of the S3 thread. It hides all other sources from the SDK's default
 * credential chain, so that the broker never falls back to another identity.
 */
export function environmentFor(
  source: CredentialSource,
  env: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const isHidden = (name: string): boolean =>
    Object.entries(variablesBySource).some(
      ([each, names]) => each !== source && names.test(name),
    ) ||
    // The SDK ignores an access key in the environment if a profile is selected.
    (source === 'EnvironmentVariable' && name === 'AWS_PROFILE')
  return {
    ...Object.fromEntries(Object.entries(env).filter(([name]) => !isHidden(name))),
    ...(source !== 'InstanceProfile' && { AWS_EC2_METADATA_DISABLED: 'true' }),
  }
}
