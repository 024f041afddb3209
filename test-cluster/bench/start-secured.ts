import { linesOfChild } from './child-lines.ts'
import type { Figure } from './figures.ts'
import type { Measurement } from './measurement.ts'

const usualRounds = 20

export interface StartTimes {
  readonly startMs: number
  readonly firstRecordMs: number
}

export interface PairOfStarts {
  readonly plain: StartTimes
  readonly secured: StartTimes
}

/** Measures what `security: true` adds to the start of a cluster for tests. */
export const startSecured: Measurement = {
  name: 'secured-start',
  title: '`startCluster({ security: true })` compared with a plain `startCluster()`',
  isOnDemand: true,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const pairs: PairOfStarts[] = []
    const args = [String(rounds)]
    for await (const pair of linesOfChild<PairOfStarts>(context, 'start-secured-child.ts', args)) {
      const [plain, secured] = [pair.plain, pair.secured].map(({ startMs }) => Math.round(startMs))
      context.progress(
        `${pairs.push(pair)}/${rounds}: ${secured} ms secured, ${plain} ms unsecured`,
      )
    }
    const ratio = (name: string, time: keyof StartTimes, must: Figure['must']): Figure => ({
      name,
      unit: 'times',
      samples: pairs.map(({ plain, secured }) => secured[time] / plain[time]),
      must,
    })
    return {
      figures: [
        {
          name: '`startCluster({ security: true })`, warm process',
          unit: 'ms',
          samples: pairs.map(({ secured }) => secured.startMs),
          must: [],
        },
        ratio('a secured `startCluster`, beside a plain one', 'startMs', [
          { of: 'median', below: 2 },
        ]),
        ratio('the same, up to the first acked record', 'firstRecordMs', []),
      ],
      settings:
        'three nodes in memory, plain and secured in turns in one process, after one pair that does not count. Secured is SASL_SSL with SCRAM-SHA-512 and ACLs, with new certificates and three users each time. The record is sent by a client that logs in.',
    }
  },
}
