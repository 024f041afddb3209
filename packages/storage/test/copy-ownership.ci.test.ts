import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { copyOwnership, requireOwnedLinkTarget } from '../src/quorum-store/recovery-files.ts'

const nodeUid = 1234

test('ownership does not spread through symbolic links', { tags: 'needs-root' }, () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'trimaran-ownership-'))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const at = path => join(root, path)
  for (const path of ['data/quorum/level', 'outside']) fs.mkdirSync(at(path), { recursive: true })
  for (const path of ['data/quorum/level/CURRENT', 'outside/a', 'b']) fs.writeFileSync(at(path), '')
  fs.symlinkSync(at('outside'), at('data/quorum/to-directory'))
  fs.symlinkSync(at('b'), at('data/quorum/to-file'))
  fs.chownSync(at('data'), nodeUid, nodeUid)

  copyOwnership(at('data'), at('data/quorum'))

  const owners = paths => paths.map(path => fs.statSync(at(path)).uid)
  expect(owners(['data/quorum', 'data/quorum/level/CURRENT'])).toEqual([nodeUid, nodeUid])
  expect(owners(['outside', 'outside/a', 'b'])).toEqual([0, 0, 0])
})

test("a linked directory must belong to the node's user", { tags: 'needs-root' }, () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'trimaran-ownership-'))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const [data, target, link] = ['data', 'target', 'data/quorum'].map(path => join(root, path))
  for (const path of [data, target]) fs.mkdirSync(path)
  fs.chownSync(data, nodeUid, nodeUid)
  expect(() => requireOwnedLinkTarget(data, link)).not.toThrow()
  fs.symlinkSync(target, link)
  expect(() => requireOwnedLinkTarget(data, `${link}/`)).toThrow('does not own')
  fs.chownSync(target, nodeUid, nodeUid)
  expect(() => requireOwnedLinkTarget(data, link)).not.toThrow()
})
