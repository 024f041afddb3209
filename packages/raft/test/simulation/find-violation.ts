/**
 * `node find-violation.ts FIRST LAST` runs these seeds and prints the first violated invariant, if
 * any. The mutation tests run it on mutated sources
 * (test-cluster/simulation/sim/mutations/raft-seeds.ts).
 */
import { AssertionError } from '@trimaran/common'
import { Violation } from '../../src/testing/quorum-checker.ts'
import { simulate } from './simulator.ts'

for (let seed = Number(process.argv[2]); seed <= Number(process.argv[3]); seed++) {
  try {
    simulate(seed)
  } catch (error) {
    // Any other error is a mistake of the simulator or of the mutation, and must not count as a
    // finding.
    if (!(error instanceof Violation || error instanceof AssertionError)) throw error
    process.stdout.write(`seed ${seed}: ${error.message}\n`)
    break
  }
}
