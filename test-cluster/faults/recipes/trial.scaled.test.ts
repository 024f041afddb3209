import { expect, onTestFinished, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { isCiTier } from '../../support/tier.ts'
import { hasRelease, extractRelease } from '../../release/upgrade/release.ts'
import { allClear, Operator, seq } from './operator.ts'

const heading = 'Test a backup'

test.for(['this release', ...(isCiTier ? [] : ['565b1ec'])])(
  'a backup that is tried next to an original of %s shares nothing with it',
  { timeout: 600_000 },
  async (release, { skip }) => {
    const isEarlier = release !== 'this release'
    skip(isEarlier && !hasRelease(release))
    const operator = new Operator(await allocatePorts())
    onTestFinished(async () => void (await operator.run('kill -KILL $(cat trial/*.pid) || true')))
    const original = isEarlier
      ? `'${process.execPath}' '${await extractRelease(release, operator.directory)}'`
      : 'trimaran'
    const registry = isEarlier ? '' : `--registry-port ${await allocatePorts()}`
    // Node 1 is down during the trial, so that its id is free in the original.
    await operator.run(`
      ${original} cluster up --detach ${registry}
      trimaran topics create orders --partitions 1
      seq 1 100 | trimaran produce orders
      ${original} cluster down
      cp -a .trimaran/cluster backup
      ${original} cluster up --detach
      seq 101 200 | trimaran produce orders
      ${original} cluster stop 1`)
    const read = await operator.follow(heading)
    expect(read.trim().split('\n').map(Number)).toEqual(seq(1, 100))
    const status = await operator.run(`
      ${original} cluster restart 1
      trimaran topics delete orders -b 127.0.0.1:18191
      ${original} cluster status`)
    expect(status).toMatch(allClear)
    await operator.follow(heading, 1)
    expect(await operator.values('orders')).toEqual(seq(1, 200))
    expect(await operator.run('trimaran cluster logs --tail 10000')).not.toContain('link refused')
  },
)
