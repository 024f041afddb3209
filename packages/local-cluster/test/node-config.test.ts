import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  nodeSettings,
  settingsInFile,
  withUserEdits,
  writeNodeConfig,
} from '../src/processes/node-config.ts'
import { mergeNodeSettings } from '../src/processes/settings.ts'
import { newCluster } from '../src/processes/startup.ts'

test.each([
  [1, undefined],
  [2, undefined],
  [3, '2'],
])('a cluster that grew from %i nodes configures min.insync.replicas=%s', (initial, expected) => {
  const { clusterId, nodes } = newCluster(4, 9092)
  const state = { clusterId, nodes: nodes.map(node => ({ ...node, joined: node.id > initial })) }
  for (const node of state.nodes)
    expect(nodeSettings(state, node).get('min.insync.replicas')).toBe(expected)
})

/** Generates a node's file, edits it, and generates it again as `cluster up` does. */
async function regenerate(
  edit: (text: string, directory: string) => string | Buffer,
  settings = {},
) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-edits-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const write = state =>
    writeNodeConfig(directory, state, state.nodes[0], mergeNodeSettings(state, state.nodes[0]))
  const cluster = { ...newCluster(1, 9092), settings: { 'num.partitions': '2', ...settings } }
  write(cluster)
  const file = join(directory, 'node-1/server.properties')
  const original = await settingsInFile(directory, 1)
  writeFileSync(file, edit(readFileSync(file, 'utf8'), directory))
  const edited = await settingsInFile(directory, 1)
  const { state, warnings } = await withUserEdits(directory, cluster)
  write(state)
  return { original, edited, warnings, regenerated: await settingsInFile(directory, 1) }
}

test.each([
  [/^listeners=.*/m, '$&,OUT://:19092'],
  [/^listeners=PLAINTEXT:..127.0.0.1/m, 'listeners=PLAINTEXT://0.0.0.0'],
  [/^advertised.listeners=.*/m, 'advertised.listeners=PLAINTEXT://localhost:9092'],
  [/^http.listener=127.0.0.1/m, 'http.listener=0.0.0.0'],
  [/$/, String.raw`initial.acls=ALLOW User:* ALL Cluster\nDENY User:a\\b ALL Cluster`],
  [/$/, 'ssl.key.password=${env:HOME}'],
])('the edit of %s to %s is kept', async (from, to) => {
  const { original, edited, regenerated, warnings } = await regenerate(text =>
    text.replace(from, to),
  )
  expect(edited).not.toEqual(original)
  expect([regenerated, warnings]).toEqual([edited, []])
})

test('a file that was saved in another encoding is reported instead of overwritten', async () => {
  const saveAsUtf16 = text => Buffer.from(`\uFEFF${text}num.io.threads=4`, 'utf16le')
  await expect(regenerate(saveAsUtf16)).rejects.toThrow(/server\.properties .* not UTF-8/)
})

test.each([
  [':9092,', ':19092,', /listeners is discarded.*127.0.0.1:9092/],
  ['node.id=1', 'node.id=2', /node.id is discarded/],
  ['group.initial.rebalance.delay.ms=0', '', /delay.ms is discarded.*cannot be removed/],
  ['num.partitions=2', '', /num.partitions is discarded.*--override/],
])('the edit of %s to "%s" is discarded with a warning', async (from, to, warning) => {
  const { original, regenerated, warnings } = await regenerate(text => text.replace(from, to))
  expect([regenerated, warnings]).toEqual([original, [expect.stringMatching(warning)]])
})

test('an edit of log.dirs is an error if the data may have moved', async () => {
  await expect(regenerate(text => `${text}log.dirs=moved`)).rejects.toThrow('log.dirs cannot')
})

test('an edit of log.dirs is discarded with a warning if the data is still in place', async () => {
  const withDataIn = (...names: string[]) =>
    regenerate((text, directory) => {
      for (const name of names) {
        mkdirSync(join(directory, name))
        writeFileSync(join(directory, name, 'meta.properties'), '')
      }
      return `${text}log.dirs=${join(directory, 'other').replaceAll('\\', '/')}`
    })
  const { original, regenerated, warnings } = await withDataIn('node-1/data')
  expect([regenerated, warnings]).toEqual([original, [expect.stringMatching(/dirs is discarded/)]])
  await expect(withDataIn('node-1/data', 'other')).rejects.toThrow('log.dirs cannot')
})

test.each([
  ['a\\\\b', 'a\\b'],
  ['a\\nb\\u0041', 'a\nbA'],
  ['a; \\\n  b', 'a; b'],
  ['a\\\\\nb', 'a\\\nb'],
  ['a\nb', 'a\nb'],
  ['a\\', 'a\\'],
])('the saved override %j has the value %j', async (saved, value) => {
  const settings = { 'ssl.key.password': saved }
  const { regenerated } = await regenerate(text => text, settings)
  expect(regenerated.get('ssl.key.password')).toBe(value)
})
