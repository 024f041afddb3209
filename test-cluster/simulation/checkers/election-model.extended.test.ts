import { execFileSync } from 'node:child_process'
import { stripTypeScriptTypes } from 'node:module'
import { runInThisContext } from 'node:vm'
import { noLeader } from '@trimaran/common'
import { expect, test } from 'vitest'
import { check, modelBounds } from '@trimaran/test-support/controller/election-model/oracle'
import { hasRelease } from '../../release/upgrade/release.ts'

const release = '565b1ec'

/** Links the two files of the released rule, whose only other runtime import is `noLeader`. */
function releasedElectLeader() {
  const files = ['compared-copies', 'partition-state-machine'].map(name => {
    const args = ['show', `${release}:packages/controller/src/${name}.ts`]
    const source = execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' })
    // Three fields of the rule's input have other names in the model.
    return stripTypeScriptTypes(source)
      .replaceAll(/^import .*$|^export /gm, '')
      .replaceAll(/\bcopyOf\b/g, 'reportedLog')
      .replaceAll(/\bisDamaged\b/g, 'isCorrupt')
      .replaceAll(/\bformerEndOffset\b/g, 'previousEndOffset')
  })
  return runInThisContext(`noLeader => {${files.join('\n')}\nreturn electLeader }`)(noLeader)
}

test.runIf(hasRelease(release))(
  `the election model finds the safety and liveness bugs of ${release}`,
  () => {
    const results = modelBounds.map(bounds => check(releasedElectLeader(), bounds))
    const [{ unsafe, stuck }] = results
    // A stale log wins by its epoch once both replicas in doubt have lost an unsynced record.
    expect(unsafe).toContain(
      'in doubt: 00/3 hw 2 | in doubt: 00/3 hw 0 | out of sync: 01/0 hw 0 -> 2,2',
    )
    // A partition that never had a record waits for a dead node.
    expect(stuck).toContain(
      'in doubt: empty hw 0 | in doubt: empty hw 0 | out of sync: down -> 0,1 is safe',
    )
    expect(results.map(each => [each.unsafe.length, each.stuck.length])).toEqual([
      [84_134, 73],
      [10_815, 37],
    ])
  },
  180_000,
)
