import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { apiReport } from '../package/api-report.ts'

function reportOf(files) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-api-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  return apiReport(directory, new Map([['trimaran', 'index.d.ts']]))
}

const single = `interface Options {
  readonly nodes: number;
}
export declare class Cluster {
  start(options: Options): void;
}
`

test('the report has the exports and the unexported types that they refer to', () => {
  const report = reportOf({ 'index.d.ts': `${single}interface Unused {}\n` })
  expect(report).toContain('export class Cluster {\n  start(options: Options): void;\n}')
  expect(report).toMatch(/Supporting types[^]*interface Options {\n {2}readonly nodes: number;/)
  expect(report).not.toContain('Unused')
})

test('comments, private members, internal names and chunks do not affect the report', () => {
  const chunked = {
    'index.d.ts': 'import { n as Cluster$1 } from "./chunk.js";\nexport { Cluster$1 as Cluster };',
    'chunk.d.ts': `//#region .types/a/b.d.ts
/** Options. */
interface Options$2 {
  /**
   * The number of nodes.
   */
  readonly nodes: number;
}
declare class Internal {
  #private;
  private state;
  start(options: Options$2): void;
}
export { Internal as n };`,
  }
  expect(reportOf(chunked)).toBe(reportOf({ 'index.d.ts': single }))
})

test('a changed member of an unexported type changes the report', () => {
  const changed = single.replace('nodes: number', 'nodes?: number')
  expect(reportOf({ 'index.d.ts': changed })).not.toBe(reportOf({ 'index.d.ts': single }))
})
