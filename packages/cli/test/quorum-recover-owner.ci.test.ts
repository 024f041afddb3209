import { chmodSync, chownSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'

const scratch = scratchDirectory()
const nodeUid = 1234
const listAll = path => readdirSync(path, { recursive: true }).map(name => join(path, name))

test(
  "root recovers a quorum as the node's user, who cannot access the parent directory",
  { tags: 'needs-root' },
  async () => {
    const cluster = await startCluster({ nodes: 1, inMemory: false, directory: scratch })
    const [data] = cluster.logDirs.paths(1)
    await cluster.stop()
    chmodSync(scratch, 0o700)
    for (const path of [data, ...listAll(data)]) chownSync(path, nodeUid, nodeUid)

    const { stdout, stderr, code } = await command(`quorum recover ${data} --yes`)

    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(stdout).toContain(`is kept in ${join(data, 'quorum', 'before-')}`)
    expect(new Set(listAll(data).map(path => statSync(path).uid))).toEqual(new Set([nodeUid]))
    expect(process.geteuid()).toBe(0)
  },
)
