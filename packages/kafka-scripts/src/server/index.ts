import type { ScriptLoaders } from '../script.ts'

const stubs = () => import('./stubs.ts')
const apache = () => import('./apache-programs.ts')

export const serverScripts: ScriptLoaders = {
  'kafka-server-start': async () => (await import('./start.ts')).serverStart,
  'kafka-server-stop': async () => (await import('./stop.ts')).serverStop,
  'kafka-storage': async () => (await import('./storage.ts')).storage,
  'kafka-dump-log': async () => (await import('./dump-log.ts')).dumpLog,
  'kafka-run-class': async () => (await import('./run-class.ts')).runClass,
  'zookeeper-shell': async () => (await import('./zookeeper-shell.ts')).zookeeperShell,
  'zookeeper-server-start': async () => (await stubs()).zookeeperStart,
  'zookeeper-server-stop': async () => (await stubs()).zookeeperStop,
  'kafka-metadata-shell': async () => (await stubs()).metadataShell,
  'kafka-jmx': async () => (await stubs()).jmx,
  trogdor: async () => (await apache()).trogdor,
  'connect-distributed': async () => (await apache()).connectDistributed,
  'connect-standalone': async () => (await apache()).connectStandalone,
  'connect-internal-topics': async () => (await apache()).connectInternalTopics,
  'connect-mirror-maker': async () => (await apache()).connectMirrorMaker,
  'connect-plugin-path': async () => (await apache()).connectPluginPath,
}
