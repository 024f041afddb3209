import { faultTests } from '@trimaran/testkit/checker/sweep/under-faults'
import { startCluster } from '@trimaran/testkit/local-cluster'

export const keys = ['o1', 'o2', 'o3']
export const orders = keys.map(key => ({ key, value: key }))

/** Runs a body without faults and then under one fault, which the test does not name. */
export async function sweep(fault: string, body, options = {}, clusterOptions = {}) {
  await using cluster = await startCluster({ nodes: 1, ...clusterOptions })
  const tests = faultTests(['a', { repeat: true, ...options }, body], {}, String)
  await tests[0].run(cluster)
  await cluster.reset()
  return await tests.find(each => each.fault === fault).execute(cluster)
}
