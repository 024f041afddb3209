import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import {
  actAsOwner,
  chownDirectory,
  findOwner,
  runInOwnedDirectory,
} from '../src/directories/directory-owner.ts'

const user = { uid: 1234, gid: 1234 }
const otherUser = { uid: 1235, gid: 1235 }

/** The user owns `data`. Root owns `data/quorum`, with its contents, and `outside`. */
function createTree(mode = 0o755) {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'trimaran-owner-')))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  fs.chmodSync(root, mode)
  const at = path => join(root, path)
  for (const path of ['data/quorum/level', 'outside']) fs.mkdirSync(at(path), { recursive: true })
  for (const path of ['data/quorum/level/CURRENT', 'outside/a']) fs.writeFileSync(at(path), '')
  fs.chownSync(at('data'), user.uid, user.gid)
  return { at, owners: (...paths) => paths.map(path => fs.statSync(at(path)).uid) }
}

describe('as root', { tags: 'needs-root' }, () => {
  test('ownership does not spread through symbolic links', () => {
    const { at, owners } = createTree()
    fs.symlinkSync(at('outside'), at('data/quorum/to-directory'))
    fs.symlinkSync(at('outside/a'), at('data/quorum/to-file'))
    fs.symlinkSync(at('outside'), at('data/link'))
    for (const path of ['data/quorum', 'data/link', 'data/link/new'])
      chownDirectory(at(path), user, { recursive: true })
    expect(owners('data/quorum', 'data/quorum/level/CURRENT')).toEqual([user.uid, user.uid])
    expect(owners('outside', 'outside/a')).toEqual([0, 0])
    expect(fs.readdirSync(at('outside'))).toEqual(['a'])
  })

  test("a linked directory must belong to the node's user", async () => {
    const { at } = createTree()
    fs.symlinkSync(at('outside'), at('data/link'))
    const run = () => runInOwnedDirectory(`${at('data/link')}/`, user, async () => 'done')
    await expect(run()).rejects.toThrow('can redirect')
    fs.chownSync(at('outside'), user.uid, user.gid)
    expect(await run()).toBe('done')
  })

  test('a link that appears after the checks gives no access to the files of root', async () => {
    const { at } = createTree()
    const written = runInOwnedDirectory(at('data/quorum'), user, async path => {
      fs.renameSync(at('data/quorum'), at('data/moved'))
      fs.symlinkSync(at('outside'), at('data/quorum'))
      await fs.promises.writeFile(join(path, 'a'), 'changed')
    })
    await expect(written).rejects.toThrow('EACCES')
    expect([process.geteuid(), process.getegid()]).toEqual([0, 0])
  })

  test('a directory is writable although its owner cannot access the parent', async () => {
    const { at, owners } = createTree(0o700)
    await runInOwnedDirectory(at('data/new'), user, path =>
      fs.promises.writeFile(join(path, 'file'), ''),
    )
    expect(owners('data/new/file')).toEqual([user.uid])
    expect(() => actAsOwner([at('data')])).toThrow('cannot access that path')
    expect(process.geteuid()).toBe(0)
  })

  test('a link in an intermediate directory does not make root act as another user', async () => {
    const { at } = createTree()
    fs.chownSync(at('outside'), otherUser.uid, otherUser.gid)
    fs.symlinkSync('..', at('data/link'))
    const path = at('data/link/outside')
    const message = `user ${user.uid} can redirect`
    expect(() => actAsOwner([path])?.end()).toThrow(message)
    expect(() => actAsOwner([at('outside'), at('data')])?.end()).toThrow(message)
    await expect(runInOwnedDirectory(path, findOwner(path), async () => {})).rejects.toThrow(
      message,
    )
  })

  test("a directory inside another user's is written through its descriptor", async () => {
    const { at } = createTree()
    for (const path of ['data/quorum', 'outside'])
      fs.chownSync(at(path), otherUser.uid, otherUser.gid)
    fs.chmodSync(at('data'), 0o777)
    await runInOwnedDirectory(at('data/quorum'), otherUser, async path => {
      fs.renameSync(at('data/quorum'), at('data/moved'))
      fs.symlinkSync(at('outside'), at('data/quorum'))
      await fs.promises.writeFile(join(path, 'new'), '')
    })
    expect(fs.readdirSync(at('outside'))).toEqual(['a'])
    expect(fs.readdirSync(at('data/moved'))).toContain('new')
  })

  test("a third user's directory is rejected", async () => {
    const { at } = createTree()
    const run = runInOwnedDirectory(at('data'), otherUser, async () => {})
    await expect(run).rejects.toThrow('does not own')
  })

  test('a path that another user can redirect is written as that user', () => {
    const { at } = createTree()
    expect(actAsOwner([at('outside/new')])).toBeNull()
    fs.symlinkSync(at('outside'), at('data/link'))
    const session = actAsOwner([at('data/link')])
    try {
      expect(() => fs.writeFileSync(at('data/link/a'), '')).toThrow('EACCES')
      expect(session.asRoot(() => process.geteuid())).toBe(0)
      expect(process.geteuid()).toBe(user.uid)
    } finally {
      session.end()
    }
  })
})
