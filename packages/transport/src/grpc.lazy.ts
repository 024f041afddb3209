/** A single node needs no gRPC. The built package loads this on first use. */
export * as grpc from '@grpc/grpc-js'
