import { isStaticAccessControlConfig } from '@trimaran/metadata/configs/static-access-control-configs'
import { trimaranConfigs } from '@trimaran/metadata'

/** Returns a warning for each of these dynamic broker configs that nodes read only at startup. */
export const ignoredKeyWarnings = (keys: readonly string[]): string[] =>
  keys
    .filter(key => isStaticAccessControlConfig(key) || trimaranConfigs.has(key))
    .map(key => {
      if (key === 'log.level')
        return (
          "The dynamic value of log.level is ignored. To change a running node's level, set its " +
          'broker logger "root", as described in: trimaran configs alter --help'
        )
      const consequence = isStaticAccessControlConfig(key) ? ', so access has not changed' : ''
      return (
        `The dynamic value of ${key} is ignored${consequence}. Set the key in each node's ` +
        'configuration, restart the nodes, and delete the dynamic value.'
      )
    })
