import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { installed, isolatedEnvironment, runOk } from './run.ts'
import { isCiTier } from './tier.ts'

const downloadTimeoutMs = 600_000
const hint = 'what is written in Java is not tried'

/** The clients and tools of these releases of Apache Kafka are tried. */
export const apacheVersions = [...(isCiTier ? [] : ['2.8.2', '3.9.1']), kafkaVersion]

export const hasJava = (): boolean =>
  installed('java', ['-version'], hint) && installed('mvn', ['--version'], hint)

export async function copyJars(
  pom: string,
  directory: string,
  properties: Readonly<Record<string, string>>,
): Promise<void> {
  const given = Object.entries({ ...properties, outputDirectory: directory })
  const options = given.map(([name, value]) => `-D${name}=${value}`)
  await runOk('mvn', ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', ...options], {
    env: isolatedEnvironment({
      MAVEN_OPTS: `-XX:TieredStopAtLevel=1 ${process.env['MAVEN_OPTS'] ?? ''}`,
    }),
    timeoutMs: downloadTimeoutMs,
  })
}

/** Returns the `java` arguments for one source file. It runs for seconds, so it uses only C1. */
export const javaArguments = (jars: string, source: string): readonly string[] => [
  '-XX:TieredStopAtLevel=1',
  '-cp',
  `${jars}/*`,
  source,
]
