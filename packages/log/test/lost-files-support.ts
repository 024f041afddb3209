import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { Bench } from '@trimaran/test-support/log/fixtures'

export const brokerEpoch = 7

/**
 * Makes a registered broker's log with segments at 0, 5, 10 and 15, each of five batches of 100
 * bytes.
 */
export async function fourSegments(bench = new Bench()): Promise<Bench> {
  bench.directory.beginIncarnation(brokerEpoch)
  for (let number = 0; number < 4; number++) {
    bench.log.roll()
    for (let at = 0; at < 5; at++) bench.append({ valueBytes: 32 }, number)
  }
  await flushMicrotasks()
  bench.clock.advance(100)
  return bench
}

/**
 * The ways in which a process ends. None but the first has written a checkpoint since the last
 * append.
 */
export const stops = {
  'a clean stop': async (bench: Bench) => {
    await bench.directory.close({ brokerEpoch })
    bench.disk.crash('process')
  },
  'kill -9': async (bench: Bench) => bench.disk.crash('process'),
}

export function remove(bench: Bench, pattern: RegExp, directory = bench.logDirectory): void {
  for (const name of bench.disk.list(directory))
    if (pattern.test(name)) bench.disk.removeFile(`${directory}/${name}`)
}

export const shorten = (bench: Bench, baseOffset: number, sizeBytes: number): void =>
  bench.disk.corruptFile(bench.path(baseOffset), content => content.subarray(0, sizeBytes))

export const zero = (bench: Bench, baseOffset: number, from: number, to: number): void =>
  bench.disk.corruptFile(bench.path(baseOffset), content => content.fill(0, from, to))

/**
 * What startup found: the previous broker epoch that it reports, and the logs with missing data.
 */
export const findings = ({ directory }: Bench) => ({
  previousBrokerEpoch: directory.previousBrokerEpoch,
  losses: [...directory.losses()].map(loss => `${loss.logEndOffset} of ${loss.previousEndOffset}`),
  gaps: [
    ...Array.from(
      directory.corruptLogs(),
      ({ readableState: { gaps } }) => `${gaps.offsetCount} from ${gaps.firstOffset}`,
    ),
    ...directory.missingPrefixes
      .all()
      .map(([, prefix]) => `prefix ${prefix.fromOffset} to ${prefix.toOffset}`),
  ],
})
