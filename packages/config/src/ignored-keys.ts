import { isStaticAccessControlConfig } from '@trimaran/common'
import { trimaranConfigs } from '@trimaran/metadata'

/** Returns a warning for each of these dynamic broker configs that nodes read only at startup. */
export const ignoredKeyWarnings = (keys: readonly string[]): string[] =>
  keys
    .filter(key => isStaticAccessControlConfig(key) || trimaranConfigs.has(key))
    .map(key => {
      const consequence = isStaticAccessControlConfig(key) ? ', so access has not changed' : ''
      return (
        `The dynamic value of ${key} is ignored${consequence}. Set the key in each node's ` +
        'configuration, restart the nodes, and delete the dynamic value.'
      )
    })
