import { existsSync, readFileSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import { sampleFiles } from '@trimaran/kafka-scripts/samples'

export interface SettingsPlace {
  readonly file: string
  /** This is true if the file wins over the environment, as in Bitnami's image. In the others the environment wins. */
  readonly isAbove: boolean
}

const settingsPlaces: readonly SettingsPlace[] = [
  { file: '/mnt/shared/config/server.properties', isAbove: false },
  { file: '/bitnami/kafka/config/server.properties', isAbove: true },
  { file: '/opt/bitnami/kafka/config/server.properties', isAbove: true },
  { file: '/opt/bitnami/kafka/conf/server.properties', isAbove: true },
  { file: '/opt/kafka/config/server.properties', isAbove: false },
  { file: '/etc/kafka/server.properties', isAbove: false },
  { file: '/etc/kafka/kafka.properties', isAbove: false },
]

/** Returns null if there is no such file, or only the sample that the image has beside Kafka's scripts. */
export const mountedSettings = (root = '/'): SettingsPlace | null => {
  const places = settingsPlaces.map(place => ({ ...place, file: join(root, place.file) }))
  const found = places.find(({ file }) => existsSync(file) && !isSample(file)) ?? null
  if (found !== null && statSync(found.file).isDirectory()) {
    throw new CliError(
      `${found.file} is a directory: the engine makes one where the file to be mounted does not exist; check its path in \`volumes:\``,
    )
  }
  return found
}

const isSample = (file: string): boolean =>
  statSync(file).isFile() && readFileSync(file, 'utf8') === sampleFiles['server.properties']

interface DataPlace {
  readonly mounts: readonly string[]
  readonly directory: string
}

/** The image declares a volume here. */
const ownDirectory = '/var/lib/trimaran/data'

/** The usual images keep their data here, so compose files mount volumes here. */
const dataPlaces = (machine: string): readonly DataPlace[] => [
  {
    mounts: ['/bitnami', '/bitnami/kafka', '/bitnami/kafka/data'],
    directory: '/bitnami/kafka/data',
  },
  { mounts: ['/var/lib/kafka', '/var/lib/kafka/data'], directory: '/var/lib/kafka/data' },
  { mounts: ['/var/lib/redpanda', '/var/lib/redpanda/data'], directory: '/var/lib/redpanda/data' },
  { mounts: ['/tmp/kraft-combined-logs'], directory: '/tmp/kraft-combined-logs' },
  { mounts: ['/tmp/kafka-logs'], directory: '/tmp/kafka-logs' },
  // Wurstmeister's image names its directory after the machine. A volume at /kafka gets a fixed name here: Compose
  // gives each new container another machine name, and the data would be lost.
  { mounts: [`/kafka/kafka-logs-${machine}`], directory: `/kafka/kafka-logs-${machine}` },
  { mounts: ['/kafka'], directory: '/kafka/data' },
]

/**
 * Returns the data directory if no setting names one: the volume that a compose file mounts for the data of another
 * image. Data that an earlier container left in this image's own volume stays in use.
 */
export function dataDirectory(
  mountPoints: ReadonlySet<string>,
  { machine = hostname(), hasData = holdsData }: PlaceOptions = {},
): string {
  const mounted = dataPlaces(machine)
    .filter(({ mounts }) => mounts.some(mount => mountPoints.has(mount)))
    .map(({ directory }) => directory)
  return [...mounted, ownDirectory].find(hasData) ?? mounted[0] ?? ownDirectory
}

interface PlaceOptions {
  readonly machine?: string
  readonly hasData?: (directory: string) => boolean
}

const holdsData = (directory: string): boolean => existsSync(join(directory, 'meta.properties'))

/** Returns this process's mount points: the fifth word of each line, with octal escapes for blanks and the like. */
export function readMountPoints(list = '/proc/self/mountinfo'): ReadonlySet<string> {
  const lines = readFileSync(list, 'utf8').split('\n')
  return new Set(
    lines.map(line =>
      (line.split(' ')[4] ?? '').replaceAll(/\\([0-7]{3})/g, (_all, octal: string) =>
        String.fromCharCode(Number.parseInt(octal, 8)),
      ),
    ),
  )
}
