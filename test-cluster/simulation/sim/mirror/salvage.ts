/** Copies what a returned source has and the target lacks, with commands that are killed. */
import type { Offset } from '@trimaran/common'
import { salvage } from '@trimaran/mirror/salvage'
import { checkSalvaged } from '../../checkers/mirror/failover.ts'
import { Command } from './command.ts'
import { interrupt } from './cutover-scenarios.ts'
import type { Migration } from './migration.ts'
import { settleMs, succeed } from './operator.ts'

/** `missing` has the source's offsets that the target lacked, by partition. */
export async function salvageAndVerify(
  migration: Migration,
  missing: ReadonlyMap<string, readonly Offset[]>,
): Promise<void> {
  const { source, target, random, env } = migration
  const start = () =>
    new Command(migration, 'salvage', context =>
      salvage(context, { confirm: () => Promise.resolve(true) }),
    )
  for (let left = random.between(0, 2); left > 0; left--) {
    await interrupt(migration, start(), 'kill', name => name === 'Produce' && random.chance(1, 2))
    // A write that is still in flight cannot be seen, and would become a duplicate.
    await migration.pause(settleMs)
  }
  await succeed(start())
  for (const [name, offsets] of missing) {
    // Which keys were rewritten depends on the compaction of both clusters.
    if (name.startsWith('compacted')) continue
    checkSalvaged(name, offsets, await source.dump(name), await target.dump(name))
    env.count('recordsSalvaged', offsets.length)
  }
}
