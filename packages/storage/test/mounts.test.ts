import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { identifyVolume, readMounts } from '../src/mounts.ts'

const table = `22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
23 22 0:300 /@one /one rw shared:2 master:1 - btrfs /dev/sdb rw,subvol=/@one
24 22 0:300 /@two /two\\040b rw - btrfs /dev/sdb rw,subvol=/@two
25 22 0:51 / /tank rw - zfs tank rw
26 25 0:52 / /tank/kafka rw - zfs tank/data/kafka rw
27 25 0:53 / /tank/other rw - zfs other/kafka rw
28 22 0:54 / /hidden rw - zfs tank/hidden rw
29 28 8:33 / /hidden rw - xfs /dev/sdc1 rw
`

test.each([
  ['/one/logs', { device: 1_048_620, pool: null }],
  ['/two b', { device: 1_048_620, pool: null }],
  ['/tank/logs', { device: 7, pool: 'tank' }],
  ['/tank/kafka/logs', { device: 7, pool: 'tank' }],
  ['/tank/other', { device: 7, pool: 'other' }],
  ['/tanker', { device: 7, pool: null }],
  ['/hidden/logs', { device: 7, pool: null }],
])('%s is on the volume %j', (path, volume) => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-mounts-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'mountinfo'), table)
  expect(identifyVolume(path, 7, readMounts(join(directory, 'mountinfo')))).toEqual(volume)
})
