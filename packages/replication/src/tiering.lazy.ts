/** Tiered storage. The built package loads this on first use. */
export { remoteEpochAt, withRemoteEpochs } from './tier/remote-epochs.ts'
export { Tiering } from './tier/tiering.ts'
