import type { ScriptLoaders } from '../script.ts'

const share = async () => (await import('./share-test-tools.ts')).shareTestTool

export const dataScripts: ScriptLoaders = {
  'kafka-console-consumer': async () => (await import('./console-consumer.ts')).consoleConsumer,
  'kafka-console-producer': async () => (await import('./console-producer.ts')).consoleProducer,
  'kafka-console-share-consumer': async () =>
    (await import('./console-share-consumer.ts')).consoleShareConsumer,
  'kafka-consumer-perf-test': async () =>
    (await import('./consumer-perf-test.ts')).consumerPerfTest,
  'kafka-e2e-latency': async () => (await import('./e2e-latency.ts')).e2eLatency,
  'kafka-mirror-maker': async () => (await import('./mirror-maker.ts')).mirrorMaker,
  'kafka-producer-perf-test': async () =>
    (await import('./producer-perf-test.ts')).producerPerfTest,
  'kafka-replica-verification': async () =>
    (await import('./replica-verification.ts')).replicaVerification,
  'kafka-share-consumer-perf-test': share,
  'kafka-simple-consumer-shell': async () =>
    (await import('./simple-consumer-shell.ts')).simpleConsumerShell,
  'kafka-verifiable-consumer': async () =>
    (await import('./verifiable-consumer.ts')).verifiableConsumer,
  'kafka-verifiable-producer': async () =>
    (await import('./verifiable-producer.ts')).verifiableProducer,
  'kafka-verifiable-share-consumer': share,
}
