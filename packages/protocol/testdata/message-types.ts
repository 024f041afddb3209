// compile.test.ts gives this file to the compiler.
import type { apis, OutgoingRequestOf, RequestOf, ResponseOf } from '../src/index.ts'

export const response: ResponseOf<typeof apis.heartbeat> = { errorCode: 0 }
// @ts-expect-error errorCode is in every version
export const incomplete: ResponseOf<typeof apis.heartbeat> = { throttleTimeMs: 1 }
export const request: OutgoingRequestOf<typeof apis.heartbeat> = {
  groupId: 'g',
  generationId: 1,
  memberId: 'm',
}
// @ts-expect-error a decoded request has every field
export const decoded: RequestOf<typeof apis.heartbeat> = request
