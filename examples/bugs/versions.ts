/** Each version of the applications, with its test body. */
import * as billing from './billing.ts'
import { chargesOnce, type Contract, invoicesEveryOrder, publishesInOrder } from './contracts.ts'
import * as payments from './payments.ts'
import * as publisher from './publisher.ts'

export const fixed: Record<string, Contract> = {
  publisher: publishesInOrder(publisher.publish),
  billing: invoicesEveryOrder(billing.startBilling),
  payments: chargesOnce(payments.startPayments),
}

export const buggy: Record<string, Contract> = {
  retryDuplicates: publishesInOrder(publisher.retryDuplicates),
  retryReorders: publishesInOrder(publisher.retryReorders),
  oneBootstrapServer: publishesInOrder(publisher.oneBootstrapServer),
  tooFewRetries: publishesInOrder(publisher.tooFewRetries),
  unawaitedSend: invoicesEveryOrder(billing.unawaitedSend),
  swallowedSendError: invoicesEveryOrder(billing.swallowedSendError),
  consumerNeverRestarts: invoicesEveryOrder(billing.consumerNeverRestarts),
  readUncommitted: invoicesEveryOrder(billing.readUncommitted),
  repeatedSideEffect: chargesOnce(payments.repeatedSideEffect),
  commitBeforeProcessing: chargesOnce(payments.commitBeforeProcessing),
  batchOutlastsSession: chargesOnce(payments.batchOutlastsSession),
}
