import { once } from 'node:events'
import { mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { vi } from 'vitest'
import { scratchDirectory } from '../scratch.ts'

export const waitOptions = { timeout: 10_000, interval: 20 }

export const inDays = days => new Date(Date.now() + days * 86_400_000)
export const expired = { notBefore: inDays(-9), notAfter: inDays(-1) }

/** Issues key stores from `authority`, and replaces their files while a listener uses them. */
export function keyStoreFiles(authority) {
  const directory = scratchDirectory()

  /** Swaps a symlink, as Kubernetes does. On Windows, which restricts symlinks, swaps the file. */
  async function place(name, text) {
    const [path, target] = [join(directory, name), mkdtempSync(join(directory, 'data-'))]
    writeFileSync(join(target, 'store'), text)
    const link = process.platform === 'win32' ? renameSync : symlinkSync
    link(join(target, 'store'), join(target, 'link'))
    // Windows cannot replace the file while the listener reads it.
    await vi.waitFor(() => renameSync(join(target, 'link'), path), waitOptions)
    return path
  }

  function storeOf(more = {}) {
    const { key, certificate } = issueCertificate(authority, {
      subject: 'node',
      hosts: ['127.0.0.1'],
      ...more,
    })
    return { text: key + certificate, certificate }
  }

  async function shownAt(port) {
    const socket = connect({ host: '127.0.0.1', port, ca: authority.certificate })
    await once(socket, 'secureConnect')
    const shown = String(socket.getPeerX509Certificate())
    socket.destroy()
    return shown
  }

  return { directory, place, storeOf, shownAt }
}
