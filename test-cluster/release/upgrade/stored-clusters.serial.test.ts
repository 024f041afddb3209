/**
 * The checks of these releases also fail on any stray directory. A leadership that moves during a
 * write causes one (see the known issues), which load makes more likely, so they run alone.
 */
import { expect, test } from 'vitest'
import { checkStoredCluster, storedClustersOf, storedOptions } from './stored-clusters.ts'

test.for(storedClustersOf(['62c014b', 'dce781a', '86d13bf', '0a70170']))(
  'the stored cluster %s opens intact',
  storedOptions,
  async name => {
    expect(await checkStoredCluster(name)).toContain(`${name} opened whole`)
  },
)
