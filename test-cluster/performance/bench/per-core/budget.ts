/** Divides the CPU time and the allocations of one operation among the layers of a node. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { HeapProfiler, Profiler, Runtime } from 'node:inspector'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { runOk } from '../../../support/run.ts'
import { poll } from '../client.ts'
import { format } from '../figures.ts'
import { markdownTable } from '../report.ts'
import type { Load } from './loads.ts'
import type { Sample } from './measure.ts'
import type { PinnedServers } from './servers.ts'

const profileSeconds = 4

/** The first match of a frame's function and file applies. Other frames count for their caller. */
const layers: readonly (readonly [layer: string, frame: RegExp])[] = [
  ['garbage collection', /^\(garbage collector\)/],
  ['socket writes', /listener\/src\/socket-writes\.ts$|^writeGeneric |^writevGeneric /],
  ['listener', /packages\/listener\//],
  ['codecs and validation', /packages\/protocol\/| kafka\//],
  ['dispatcher', /packages\/broker\/src\/dispatch\//],
  ['handler', /packages\/broker\//],
  ['coordinator', /packages\/coordinator\//],
  ['replication', /packages\/(replication|transport)\//],
  ['log', /packages\/log\//],
  ['write thread, with its system calls', /small-writes\/write-thread\.ts$/],
  ['storage', /packages\/storage\//],
]
const rest = 'event loop and socket reads'

const layerOf = ({ functionName, url }: Runtime.CallFrame, caller: string): string =>
  layers.find(([, frame]) => frame.test(`${functionName} ${url}`))?.[0] ?? caller

const add = (totals: Map<string, number>, layer: string, amount: number): void =>
  void totals.set(layer, (totals.get(layer) ?? 0) + amount)

function samplesByLayer({ nodes }: Profiler.Profile): Map<string, number> {
  const totals = new Map<string, number>()
  const byId = new Map(nodes.map(node => [node.id, node]))
  const visit = ({ callFrame, hitCount = 0, children }: Profiler.ProfileNode, caller: string) => {
    const layer = layerOf(callFrame, caller)
    if (callFrame.functionName !== '(idle)') add(totals, layer, hitCount)
    for (const id of children ?? []) visit(must(byId.get(id), 'a profile node'), layer)
  }
  visit(must(nodes[0], 'the root of the profile'), rest)
  return totals
}

function bytesByLayer({ head }: HeapProfiler.SamplingHeapProfile): Map<string, number> {
  const totals = new Map<string, number>()
  const visit = (node: HeapProfiler.SamplingHeapProfileNode, caller: string): void => {
    const layer = layerOf(node.callFrame, caller)
    add(totals, layer, node.selfSize)
    for (const child of node.children) visit(child, layer)
  }
  visit(head, rest)
  return totals
}

/** Creates a directory that stands in for a built package, and runs a node with the probe. */
export function writeProbedPackage(directory: string): string {
  const probe = JSON.stringify(new URL('budget-probe.ts', import.meta.url))
  const launcher = `import(${probe}).then(probe => probe.runProbed(${JSON.stringify(directory)}))\n`
  mkdirSync(join(directory, 'bin'), { recursive: true })
  writeFileSync(join(directory, 'bin/trimaran'), launcher)
  return directory
}

interface ProbedNode {
  readonly pid: number
  readonly directory: string
  readonly cores: PinnedServers['cores']
  readonly processMicros: number
}

/** The profile gives only the shares of `processMicros`, because it slows the node down. */
export async function measureBudget(
  { title }: Load,
  node: ProbedNode,
  runRound: (seconds: number) => Promise<Sample>,
): Promise<string> {
  const file = join(node.directory, 'result')
  const nextStep = async <Result>(): Promise<Result> => {
    rmSync(file, { force: true })
    process.kill(node.pid, 'SIGUSR2')
    await poll('the probe responds', async () => existsSync(file) || null)
    return JSON.parse(readFileSync(file, 'utf8')) as Result
  }
  // The sampling thread inherits the main thread's core. On the node's own core, it would mostly
  // run while the event loop sleeps, and so overstate the write thread.
  const moveMainThread = (core: number) => runOk('taskset', ['-cp', String(core), String(node.pid)])
  await moveMainThread(node.cores.load)
  await nextStep()
  await moveMainThread(node.cores.broker)
  await runRound(profileSeconds)
  const samples = samplesByLayer(await nextStep())
  await nextStep()
  const operations = (await runRound(profileSeconds)).perSecond * profileSeconds
  const bytes = bytesByLayer(await nextStep())
  const total = (totals: Map<string, number>): number => totals.values().reduce((a, b) => a + b, 0)
  const row = (name: string, sampleCount = 0, byteCount = 0): string[] => [
    name,
    ((node.processMicros * sampleCount) / total(samples)).toFixed(1),
    format(10 * Math.round(byteCount / operations / 10)),
  ]
  const rows = [rest, ...layers.map(([name]) => name)]
    .filter(name => samples.has(name))
    .map(name => row(name, samples.get(name), bytes.get(name)))
  const header = [title, 'CPU µs', 'bytes allocated']
  return `${markdownTable(header, [...rows, row('total', total(samples), total(bytes))])}\n\n`
}
