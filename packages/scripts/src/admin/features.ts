import { apis } from '@trimaran/protocol'
import { softwareOf } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import { commandOf } from '../actions.ts'
import { clusterOptions, controllerOption, withCluster } from '../cluster.ts'
import { flag, many, one } from '../options.ts'
import type { Script } from '../script.ts'

const levelOptions = ['feature', 'metadata', 'release-version']
const commands = {
  describe: { takes: ['node-id'] },
  upgrade: { takes: [...levelOptions, 'dry-run'] },
  downgrade: { takes: [...levelOptions, 'unsafe', 'dry-run'] },
  disable: { takes: ['feature', 'unsafe', 'dry-run'] },
  'version-mapping': { takes: ['release-version'] },
  'feature-dependencies': { takes: ['feature'] },
}

/** Kafka's names for the levels of metadata.version, from `firstLevel` on. */
const releases =
  '3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1 3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3 3.7-IV4 3.8-IV0 3.9-IV0 4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0'.split(
    ' ',
  )
const firstLevel = 7
const nameWidth = 42
const levelWidth = 17

/** kafka-features.sh shows which features the cluster has, and at which level. */
export const features: Script = {
  purpose: 'Shows the features of the cluster. Only describe is supported.',
  lastValueWins: true,
  commands,
  options: {
    ...clusterOptions,
    ...controllerOption,
    'node-id': one('The broker to ask.'),
    feature: many('A feature with its level: group.version=1.'),
    metadata: one('A level of the metadata.'),
    'release-version': one('A release with all its levels.'),
    unsafe: flag('Even if metadata are lost.'),
    'dry-run': flag('Only say what would be done.'),
  },
  run: async (options, context) => {
    const command = commandOf(options, commands)
    if (command !== 'describe')
      throw new CliError(
        `${command} is not supported: every feature has one level, which comes with the release of Trimaran. describe shows them.`,
      )
    const nodeId = options.wholeNumber('node-id')
    await withCluster(options, context, async client => {
      const asked = nodeId === undefined ? client : await client.broker(nodeId)
      const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch } = await asked.request(
        apis.apiVersions,
        softwareOf('kafka-features'),
      )
      const levels = new Map(finalizedFeatures.map(each => [each.name, each.maxVersionLevel]))
      for (const { name, minVersion, maxVersion } of supportedFeatures.toSorted((a, b) =>
        a.name < b.name ? -1 : 1,
      )) {
        const text = (level: number): string =>
          name === 'metadata.version'
            ? (releases[level - firstLevel] ?? `UNKNOWN ${level}`)
            : String(level)
        const levelOf = (level: number): string => text(level).padEnd(levelWidth)
        printLine(
          `Feature: ${name.padEnd(nameWidth)}SupportedMinVersion: ${levelOf(minVersion)}SupportedMaxVersion: ${levelOf(maxVersion)}FinalizedVersionLevel: ${levelOf(levels.get(name) ?? 0)}Epoch: ${finalizedFeaturesEpoch < 0 ? '-' : finalizedFeaturesEpoch}`,
        )
      }
    })
  },
}
