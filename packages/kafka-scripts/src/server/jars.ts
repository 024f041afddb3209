/** Locates the Apache Kafka jars that Kafka Connect, MirrorMaker 2 and Trogdor need. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { shellQuote } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { formatErrorMessage } from '@trimaran/terminal/output'
import type { ScriptContext } from '../script.ts'
import { siblingOfBin } from './directories.ts'

/** The release whose programs are fetched. Raise it only if `apache-programs.extended` passes. */
export const kafkaVersion = '4.3.1'
const log4jVersion = '2.24.3'

/**
 * The Maven artifacts to download. All programs share one `libs` directory, so Maven resolves them
 * together to get one version of each library.
 */
const artifacts = [
  ...['connect-runtime', 'connect-file', 'connect-mirror', 'kafka-tools', 'trogdor'].map(name => [
    'org.apache.kafka',
    name,
    kafkaVersion,
  ]),
  ...['log4j-slf4j-impl', 'log4j-core'].map(name => [
    'org.apache.logging.log4j',
    name,
    log4jVersion,
  ]),
]

const dependencies = artifacts.map(
  ([group, name, version]) =>
    `    <dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`,
)

const pom = `<!-- The jars that Kafka's scripts need for Apache's own programs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>trimaran</groupId>
  <artifactId>libs</artifactId>
  <version>${kafkaVersion}</version>
  <packaging>pom</packaging>
  <dependencies>
${dependencies.join('\n')}
  </dependencies>
</project>
`

/**
 * Returns the entries of CLASSPATH, and then the jars in `libs`, in the order of Kafka's scripts.
 */
export function buildClassPath(context: ScriptContext): string[] {
  const entries = (context.environment['CLASSPATH'] ?? '').split(delimiter)
  return [...entries.filter(entry => entry !== ''), join(siblingOfBin(context, 'libs'), '*')]
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}

/** Expands a class path to the names of its jars and directories. */
export const classPathEntryNames = (classPath: readonly string[]): string[] =>
  classPath.flatMap(entry =>
    basename(entry) === '*'
      ? namesIn(dirname(entry)).filter(name => name.endsWith('.jar'))
      : [basename(entry)],
  )

/** Accepts any version from `since`, so that an existing Kafka installation can be used. */
export const hasJar = (classPath: readonly string[], artifact: string, since = '0'): boolean =>
  classPathEntryNames(classPath).some(name => {
    const [, version] = new RegExp(`^${artifact}-(\\d.*)\\.jar$`).exec(name) ?? []
    return version !== undefined && version.localeCompare(since, 'en', { numeric: true }) >= 0
  })

/**
 * Writes a POM that lists the jars, and returns the Maven command that downloads them into `libs`.
 */
export function prepareMavenDownload(libs: string): string {
  const file = join(libs, `apache-kafka-${kafkaVersion}.pom`)
  try {
    mkdirSync(libs, { recursive: true })
    writeFileSync(file, pom)
  } catch (error) {
    throw new CliError(
      `The Apache Kafka jars are not in ${libs}, which is not writable (${formatErrorMessage(error)}). Add them to CLASSPATH, or install the scripts in a writable directory: trimaran scripts kafka/bin`,
    )
  }
  // Maven resolves the output directory relative to the POM.
  return `mvn -q -f ${shellQuote(file)} dependency:copy-dependencies -DoutputDirectory=.`
}
