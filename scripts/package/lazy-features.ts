/**
 * Moves features into chunks that a node loads on first use. The sources import them normally, so
 * the simulator is unaffected. In the package, the first access to an imported name loads the chunk
 * synchronously, which cannot reorder requests or make an API asynchronous. If loading fails, the
 * access throws.
 *
 * Outside a feature, use its exports only inside functions, never at the top level of a module. Do
 * not also load its modules or their dependencies with `import()` (see `sharedWithFeatures` in
 * chunks.ts).
 */
import { globSync } from 'node:fs'
import { join } from 'node:path'
import type { Plugin } from 'rolldown'
import { root } from './entries.ts'

/** Globs relative to `packages/`. Modules that only features import are loaded with them. */
const lazyFeatures: Readonly<Record<string, readonly string[]>> = {
  groups: [
    'coordinator/src/{group,consumer}/!(api).ts',
    'coordinator/src/modern/!(topics).ts',
    'coordinator/src/member-assignments.ts',
  ],
  'share-groups': [
    'coordinator/src/{share,share-state}/!(operations).ts',
    'broker/src/share/!(share-leader|share-metrics|poison-events).ts',
  ],
  transactions: ['coordinator/src/transaction/!(config|ports|requests).ts'],
  sasl: ['broker/src/sasl/!(index|encodings).ts'],
  'object-store-config': ['config/src/object-store-config.ts'],
  compaction: [
    'log/src/compaction/compaction{,-filter}.ts',
    'replication/src/maintenance/on-demand.ts',
  ],
  'log-recovery': [
    'log/src/recovery/{recovery,leftover-segments,readable-log-state}.ts',
    'log/src/recovery/unreadable-log.ts',
  ],
  quarantine: ['log/src/quarantine/quarantined-tail.ts'],
  'security-changes': [
    'controller/src/{acls,client-quotas,delegation-tokens,scram-credentials}.ts',
  ],
  'feature-updates': ['controller/src/features.ts'],
  'schemas-topic': ['broker/src/api/schemas-topic.ts'],
  'verified-batches': ['broker/src/transactions/verified-batches.ts'],
  salvage: ['log/src/recovery/salvage.ts'],
  'log-check': ['log/src/scrub/check-log.ts'],
  scrub: ['replication/src/scrub/{damaged-logs,pass,verifier}.ts'],
  'log-comparison': ['replication/src/follower/{log-comparison,unverified-logs}.ts'],
  'replica-health': ['replication/src/repair/{health-machine,decision-table}.ts'],
  grpc: ['transport/src/grpc/library.ts'],
  monitoring: [
    'server/src/http/{cluster-series,profile,jolokia/*}.ts',
    'broker/src/{beans,item-metrics,*-series}.ts',
    'common/src/metrics/item-series.ts',
  ],
  'timed-fs': ['storage/src/timed-fs.ts'],
  jbod: [
    'log/src/jbod/generation-file.ts',
    'replication/src/leader/directory-request-quotas.ts',
    'server/src/node/{secondary-disk,open-log-dirs,log-dir-monitor,directory-generations}.ts',
    'broker/src/log-dir-reporter.ts',
    'replication/src/{jbod,stalled-dirs}.ts',
  ],
  tiering: ['{broker,replication}/src/tier/*.ts'],
  'in-process-requests': ['server/src/in-process/in-process-requests.ts'],
  'registry-policy': ['server/src/{exposure/registry,registry/policy}.ts'],
  health: ['server/src/health/health-metrics.ts'],
  inspection: ['server/src/node/node-facts.ts', 'broker/src/access/visible-events.ts'],
  'request-stalls': ['replication/src/stalls/*.ts'],
  'log-dir-requests': ['replication/src/log-dir-requests.ts'],
  'log-dir-events': ['controller/src/events/log-dir-events.ts'],
  reassignments: ['controller/src/{reassignments,raft-voters}.ts'],
  'tier-controller': ['controller/src/tier{,-configs,-elections}.ts'],
  'recovery-election': ['controller/src/recovery-election.ts'],
  leaderless: ['diagnostics/src/leaderless.ts'],
  explain: ['testkit/src/in-process/explain.ts', 'diagnostics/src/describe-event.ts'],
  'test-faults': [
    'testkit/src/requests/*.ts',
    'testkit/src/faults/{actions,injected-fault,kill-options,named-faults,scripts}.ts',
  ],
  'test-assertions': ['testkit/src/faults/{assertions,under-faults}.ts'],
  'test-bucket': ['testkit/src/in-process/tiered-storage.ts'],
  'test-security': ['testkit/src/in-process/security.ts'],
}

/** The packages that run in a node. Tools import the features' modules directly. */
const lazyImporter =
  /packages[\\/](broker|config|controller|coordinator|listener|log|replication|server|testkit|transport)[\\/]src/

function findModules(globs: readonly string[]): string[] {
  const cwd = join(root, 'packages')
  return globs.flatMap(glob => {
    const files = globSync(glob, { cwd }).toSorted()
    if (files.length === 0) throw new Error(`${glob} matches no file; update lazy-features.ts`)
    return files.map(file => join(cwd, file))
  })
}

/** The entry of a feature's chunk exports the namespace of each module. */
const entryCode = (files: readonly string[]): string =>
  files.map((file, at) => `export * as module${at} from ${JSON.stringify(file)}`).join('\n')

/**
 * Replaces a module for importers outside its feature. It is CommonJS, because the bundler compiles
 * each use of a name from such a module to a property access.
 */
const proxyCode = (chunkReference: string, at: number): string => `
let namespace
const load = () => (namespace ??= require(LAZY_CHUNK_${chunkReference}).module${at})
module.exports = new Proxy({}, { get: (_, name) => load()[name] })`

export function lazyFeaturesPlugin(): Plugin {
  const virtualModules = new Map<string, string>()
  const members = new Map<string, { readonly feature: string; readonly proxyId: string }>()
  return {
    name: 'lazy-features',
    buildStart() {
      for (const [feature, globs] of Object.entries(lazyFeatures)) {
        const files = findModules(globs)
        const id = `lazy:${feature}`
        virtualModules.set(id, entryCode(files))
        const reference = this.emitFile({ type: 'chunk', id, name: `lazy-${feature}` })
        for (const [at, file] of files.entries()) {
          const proxyId = `${id}-${at}.cjs`
          virtualModules.set(proxyId, proxyCode(reference, at))
          members.set(file, { feature, proxyId })
        }
      }
    },
    async resolveId(source, importer = '') {
      if (virtualModules.has(source)) return source
      if (!lazyImporter.test(importer)) return null
      const member = members.get((await this.resolve(source, importer))?.id ?? '')
      if (member === undefined || member.feature === members.get(importer)?.feature) return null
      return member.proxyId
    },
    load: { filter: { id: /^lazy:/ }, handler: id => virtualModules.get(id) ?? null },
    renderChunk(code) {
      // These helpers copy a module's exports, and would find none on a proxy.
      const [copied] = /__(?:toESM|reExport)\(.*require_lazy.*/.exec(code) ?? []
      if (copied !== undefined)
        throw new Error(`import and re-export a lazy feature by name, without *: ${copied}`)
      const toPath = (_: string, reference: string): string => `"./${this.getFileName(reference)}"`
      return { code: code.replaceAll(/LAZY_CHUNK_([\w$]+)/g, toPath), map: null }
    },
  }
}
