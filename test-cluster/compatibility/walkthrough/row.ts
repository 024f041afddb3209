import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { NotSupported, type KafkaFolder, type Typed } from './kafka-folder.ts'

const repository = join(import.meta.dirname, '../../..')

/** Other tests that cover a row: their file, and their titles or title prefixes. */
export type Proof = readonly [file: string, ...titles: string[]]

/** One behavior described in Kafka tutorials, and how it is tested. */
export interface Row {
  /**
   * The chapter's short name and a number, as `topics-3`; the steps of a tutorial are `1.1`, `1.2`,
   * ….
   */
  readonly id: string
  /** The command exactly as in the tutorials. It must exit with 0. */
  readonly command?: string
  readonly typed?: Typed
  /** Prepares what the command needs. */
  readonly given?: (kafka: KafkaFolder) => unknown
  /** The command's output must contain this. */
  readonly says?: string | RegExp
  /** A short Markdown description, if the row has no command. */
  readonly what?: string
  /** Checks the effect of the command, or tries the behaviour. */
  readonly check?: (kafka: KafkaFolder) => Promise<unknown>
  readonly proof?: Proof
  /** How the behavior differs from Kafka's, although it works. */
  readonly differs?: string
  /** Why the behavior is unsupported and what to use instead. The check verifies this text. */
  readonly lacks?: string
  /** Why the row cannot be tested on this machine, and what substitutes for it. */
  readonly untried?: string
}

export interface Chapter {
  readonly title: string
  readonly rows: readonly Row[]
  /**
   * The ids of brokers that the chapter's rows start. Without them the rows share three running
   * brokers.
   */
  readonly brokerIds?: readonly number[]
}

export interface Verdict {
  readonly kind: 'works' | 'differs' | 'lacks' | 'untried'
  readonly words: string
}

/** Tries a row. Throws if the outcome is not as the row says. */
export async function judge(row: Row, kafka: KafkaFolder): Promise<Verdict> {
  const isTried = row.command !== undefined || row.check !== undefined || row.proof !== undefined
  if (!isTried && row.untried === undefined) throw new Error(`nothing proves row ${row.id}`)
  if (row.proof !== undefined) findProof(row.proof)
  try {
    await row.given?.(kafka)
    if (row.command !== undefined && row.untried === undefined) await typeCommand(row, kafka)
    await row.check?.(kafka)
  } catch (error) {
    if (error instanceof NotSupported) return { kind: 'lacks', words: error.message }
    throw error
  }
  for (const kind of ['lacks', 'untried', 'differs'] as const) {
    const words = row[kind]
    if (words !== undefined) return { kind, words }
  }
  return { kind: 'works', words: '' }
}

async function typeCommand(row: Row, kafka: KafkaFolder): Promise<void> {
  const { command = '', typed, says = '', lacks } = row
  const { code, stdout, stderr } = await kafka.type(command, typed)
  const all = `${stdout}${stderr}`
  const matchesOutput = typeof says === 'string' ? all.includes(says) : says.test(all)
  // A program that is stopped with Ctrl-C may end with any code.
  const expected = typed?.ctrlCAfter
  const isDone = expected === undefined ? code === 0 : stdout.includes(expected)
  if (matchesOutput && isDone === (lacks === undefined)) return
  const [reason] = /^.* not supported.*$/m.exec(stderr) ?? []
  if (reason !== undefined && !isDone) throw new NotSupported(reason)
  throw new Error(`${command}\nended with ${code}, and not as expected:\n${all}`)
}

function findProof([file, ...titles]: Proof): void {
  const text = readFileSync(join(repository, file), 'utf8').replaceAll("\\'", "'")
  const missing = titles.find(title => !text.includes(title))
  if (missing !== undefined) throw new Error(`${file} has no test "${missing}"`)
}
