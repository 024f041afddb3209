/**
 * Checks how an incident is reported by `trimaran why`, the console and the stopped cluster's
 * files.
 */
import { appendFileSync } from 'node:fs'
import type { ClusterClient } from '@trimaran/client'
import { serveConsole } from '@trimaran/console/serve'
import type { HealthVerdict } from '@trimaran/diagnostics/verdict'
import { apis, encodeBatch } from '@trimaran/protocol'
import { expect } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { expectSameVerdict, type FrontEnds, pollOptions, verdictAt } from './front-ends.ts'

export interface Scene extends FrontEnds {
  readonly directory: string
  readonly stop: () => Promise<unknown>
}

export interface Account {
  readonly sentence: RegExp
  /** The sentence of the first step. */
  readonly cause: RegExp
  /** The event kind of the step that affects clients. */
  readonly effect: string
}

export interface Incident extends Account {
  readonly rule: HealthVerdict['rule']
  /** The cause in the verdict's own text, if that is not the sentence of the first step. */
  readonly why?: RegExp
  readonly remedy: RegExp
  /**
   * Overrides for the console, which cannot see processes or files, and for a reader of files
   * alone.
   */
  readonly onPage?: Partial<Account>
  readonly inFiles?: Partial<Account>
}

const summarizeVerdict = ({ sentence, chain }: HealthVerdict) => ({
  sentence,
  cause: chain[0]?.sentence,
  effect: chain.at(-1)?.event.kind,
})

const matching = ({ sentence, cause, effect }: Account) => ({
  sentence: expect.stringMatching(sentence),
  cause: expect.stringMatching(cause),
  effect,
})

async function why(...words: string[]): Promise<string> {
  const { stdout, stderr } = await command(['why', ...words])
  return stdout + stderr
}

const verdictBy = async (words: readonly string[]): Promise<HealthVerdict> =>
  JSON.parse(await why('--json', ...words)).verdict

/**
 * If `TRIMARAN_INCIDENTS` names a file, each report is appended to it for reviewing the wording.
 */
async function expectText(words: readonly string[], { cause }: Account): Promise<string> {
  const text = await why(...words)
  const file = process.env['TRIMARAN_INCIDENTS']
  if (file !== undefined)
    appendFileSync(file, `\n=== ${expect.getState().currentTestName}\n${text}`)
  const prose = text.split('\n').filter(line => !line.startsWith('  trimaran '))
  expect(prose.filter(line => line.length > 80)).toEqual([])
  const root = /^\d\d:\d\d:\d\d {2}(.*(?:\n {10}[^ └].*)*)/m.exec(text)?.[1] ?? text
  expect(root.replaceAll(/\n */g, ' ').split('  ')[0]).toMatch(
    new RegExp(cause.source.replace(/\$$/, ''), 'i'),
  )
  return text
}

/** Resolves to the report generated from the journal files, without line breaks. */
export async function expectReported(scene: Scene, incident: Incident): Promise<string> {
  await expect
    .poll(async () => summarizeVerdict(await verdictBy(scene.words)), pollOptions)
    .toEqual(matching(incident))
  expect((await expectText(scene.words, incident)).replaceAll(/\n */g, ' ')).toMatch(
    incident.remedy,
  )

  const apart =
    scene.consoleUrl === undefined
      ? await serveConsole({ bootstrapServers: scene.bootstrapServers })
      : null
  try {
    const fetchConsoleVerdict = async () =>
      summarizeVerdict(await verdictAt(scene.consoleUrl ?? apart!.url))
    await expect
      .poll(fetchConsoleVerdict, pollOptions)
      .toEqual(matching({ ...incident, ...incident.onPage }))
  } finally {
    await apart?.close()
  }

  const causes = [incident.cause, incident.onPage?.cause ?? incident.cause]
  const cause =
    incident.why ?? new RegExp(causes.map(({ source }) => source.slice(1, -1)).join('|'), 'i')
  await expectSameVerdict(scene, { ...incident, cause })

  await scene.stop()
  const [files, stored] = [['--dir', scene.directory], { ...incident, ...incident.inFiles }]
  const text = await expectText(files, stored)
  expect(summarizeVerdict(await verdictBy(files))).toEqual(matching(stored))
  return text.replaceAll(/\n */g, ' ')
}

/** Sends records to partition 0 once. Resolves with the error code. */
export async function write(
  client: ClusterClient,
  topic: string,
  count = 1,
  acks = -1,
): Promise<number> {
  const { partitions } = await client.topic(topic)
  const leader = await client.broker(partitions.find(each => each.partitionIndex === 0)!.leaderId)
  const record = { key: null, value: Buffer.from('value'), headers: [], timestampMs: Date.now() }
  const records = encodeBatch({ records: Array.from({ length: count }, () => record) })
  const { responses } = await leader.requestVersion(apis.produce, 9, {
    transactionalId: null,
    acks,
    timeoutMs: 5000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
  })
  return responses[0]!.partitionResponses[0]!.errorCode
}
