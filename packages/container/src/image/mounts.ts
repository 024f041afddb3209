/** Finds config files and data volumes that are mounted at the paths of other Kafka images. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import { sampleFiles } from '@trimaran/kafka-scripts/samples'
import { readMounts } from '@trimaran/storage/mounts'

export interface ConfigLocation {
  readonly file: string
  /**
   * True if the file overrides the environment, as in Bitnami's image. In other images the
   * environment wins.
   */
  readonly overridesEnvironment: boolean
}

const configLocations: readonly ConfigLocation[] = [
  { file: '/mnt/shared/config/server.properties', overridesEnvironment: false },
  { file: '/bitnami/kafka/config/server.properties', overridesEnvironment: true },
  { file: '/opt/bitnami/kafka/config/server.properties', overridesEnvironment: true },
  { file: '/opt/bitnami/kafka/conf/server.properties', overridesEnvironment: true },
  { file: '/opt/kafka/config/server.properties', overridesEnvironment: false },
  { file: '/etc/kafka/server.properties', overridesEnvironment: false },
  { file: '/etc/kafka/kafka.properties', overridesEnvironment: false },
]

/**
 * Returns null if no config file is mounted. The sample shipped with the Kafka scripts does not
 * count. `bitnamiDirectory` is the value of that image's KAFKA_MOUNTED_CONF_DIR.
 */
export const mountedConfig = (root = '/', bitnamiDirectory = ''): ConfigLocation | null => {
  const custom = { file: join(bitnamiDirectory, 'server.properties'), overridesEnvironment: true }
  const locations = [...(bitnamiDirectory === '' ? [] : [custom]), ...configLocations].map(
    location => ({
      ...location,
      file: join(root, location.file),
    }),
  )
  const found = locations.find(({ file }) => existsSync(file) && !isSample(file)) ?? null
  if (found !== null && statSync(found.file).isDirectory()) {
    throw new CliError(
      `${found.file} is a directory, which Docker creates when the file to mount does not exist; check its path in \`volumes:\``,
    )
  }
  return found
}

/**
 * A volume at /opt/kafka/config keeps the sample of the image that created it, which can have these
 * lines. If that counted as a mounted file, its `log.dirs` would hide the node's data.
 */
const formerSampleLines = `offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`

const isSample = (file: string): boolean =>
  statSync(file).isFile() &&
  readFileSync(file, 'utf8').replace(formerSampleLines, '') === sampleFiles['server.properties']

interface DataLocation {
  readonly mounts: readonly string[]
  readonly directory: string
}

/** The image declares a volume here. */
const defaultVolumeDirectory = '/var/lib/trimaran/data'

/** The data directories of common Kafka images, where existing compose files mount volumes. */
const dataLocations = (machine: string): readonly DataLocation[] => [
  {
    mounts: ['/bitnami', '/bitnami/kafka', '/bitnami/kafka/data'],
    directory: '/bitnami/kafka/data',
  },
  { mounts: ['/var/lib/kafka', '/var/lib/kafka/data'], directory: '/var/lib/kafka/data' },
  { mounts: ['/var/lib/redpanda', '/var/lib/redpanda/data'], directory: '/var/lib/redpanda/data' },
  { mounts: ['/tmp/kraft-combined-logs'], directory: '/tmp/kraft-combined-logs' },
  { mounts: ['/tmp/kafka-logs'], directory: '/tmp/kafka-logs' },
  // Wurstmeister's image names its directory after the hostname. A volume at /kafka gets a fixed
  // name instead, because Compose gives each new container a new hostname and the data would be
  // lost.
  { mounts: [`/kafka/kafka-logs-${machine}`], directory: `/kafka/kafka-logs-${machine}` },
  { mounts: ['/kafka'], directory: '/kafka/data' },
]

/**
 * Returns the default data directory: a volume mounted at another Kafka image's data path, or this
 * image's own. A directory that already holds data takes precedence.
 */
export function defaultDataDirectory(
  mountPoints: ReadonlySet<string>,
  { machine = hostname(), hasData = holdsData }: DataDirectoryOptions = {},
): string {
  const mounted = dataLocations(machine)
    .filter(({ mounts }) => mounts.some(mount => mountPoints.has(mount)))
    .map(({ directory }) => directory)
  return [...mounted, defaultVolumeDirectory].find(hasData) ?? mounted[0] ?? defaultVolumeDirectory
}

interface DataDirectoryOptions {
  readonly machine?: string
  readonly hasData?: (directory: string) => boolean
}

const holdsData = (directory: string): boolean => existsSync(join(directory, 'meta.properties'))

/** Returns this process's mount points. */
export function readMountPoints(list?: string): ReadonlySet<string> {
  return new Set(readMounts(list).map(({ mountPoint }) => mountPoint))
}
