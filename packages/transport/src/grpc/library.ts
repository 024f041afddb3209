/** The built package loads this module on first use (scripts/package/lazy-features.ts). */
export * as grpc from '@grpc/grpc-js'
