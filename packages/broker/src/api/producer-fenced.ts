import { errorCodes } from '@trimaran/protocol'
import type { RequestHeader } from './handler.ts'

/**
 * Clients before KIP-588 do not know PRODUCER_FENCED, and expect INVALID_PRODUCER_EPOCH in its
 * place.
 */
export const downgradeProducerFenced = (
  { apiVersion }: RequestHeader,
  firstVersionWithFenced: number,
  errorCode: number,
): number =>
  errorCode === errorCodes.PRODUCER_FENCED && apiVersion < firstVersionWithFenced
    ? errorCodes.INVALID_PRODUCER_EPOCH
    : errorCode
