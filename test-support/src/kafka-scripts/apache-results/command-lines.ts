import type { Tool } from './tools.ts'

/** An option's values on a command line. A flag has none. */
type Values = readonly string[]

/** Splits `describe --topic a --all` into the command and the options. */
export function parsed(line: string): { command: string[]; options: Map<string, Values> } {
  const [first = '', ...parts] = ` ${line}`.split(/\s+--/)
  const options = parts.map(part => part.trim().split(' '))
  return {
    command: first.trim() === '' ? [] : [first.trim()],
    options: new Map(options.map(([name = '', ...values]) => [name, values])),
  }
}

/** Variants of an option, by the suffix of its name: repeated, empty, invalid or omitted. */
const ways: Readonly<Record<string, (values: Values) => Values | null>> = {
  '+': values => [...values, ...values],
  '=': () => [''],
  '?': () => ['no-such%'],
  '!': () => null,
}

const ofCluster = ['bootstrap-server', 'bootstrap-controller', 'command-config']

/** Returns an action's arguments with one option added (`topic`) or changed (`topic=`). */
export function argumentsOf(tool: Tool, action: string, question: string): string[] {
  const [, name = '', sign = ''] = /^(.*?)([+=?!]?)$/.exec(question) ?? []
  const { command, options } = parsed(action)
  const known = parsed(`${tool.options} ${tool.others ?? ''}`).options
  if (known.has('bootstrap-server')) options.set('bootstrap-server', ['@brokers'])
  const right = options.get(name) ?? known.get(name) ?? []
  const values = sign === '' ? right : ways[sign](right)
  if (values === null) options.delete(name)
  else options.set(name, values)
  const words = (isOfCluster: boolean): string[] =>
    [...options]
      .filter(([each]) => ofCluster.includes(each) === isOfCluster)
      .flatMap(([each, all]) =>
        all.length === 0 ? [`--${each}`] : all.flatMap(value => [`--${each}`, value]),
      )
  return tool.isCommandFirst === true
    ? [...command, ...words(true), ...words(false)]
    : [...words(true), ...command, ...words(false)]
}

/** Some tools exit with 0 after printing an error. */
export const verdictOf = (code: number, printed: string): 'done' | 'rejected' =>
  code === 0 && !/^Error:/m.test(printed) ? 'done' : 'rejected'
