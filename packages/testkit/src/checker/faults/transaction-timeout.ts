/** Makes the coordinator abort an open transaction, without waiting for its timeout. */
import { transactionCoordinatorOf } from '../../cluster/transactions.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'

export async function timeOutTransaction(fault: InjectedFault, exchange: Exchange): Promise<void> {
  const { nodes } = fault.host.parts.admin
  const [id] = exchange.entry.transactionalIds
  if (id === undefined) return fault.rearm(exchange)
  const node = nodes.liveNode(transactionCoordinatorOf(nodes, id) ?? -1)
  if (await node?.broker?.transactions.coordinator.timeOut(id))
    fault.note(`the coordinator aborted the transaction of ${id}`)
  else fault.rearm(exchange)
}

export async function timeOutAfterWrite(fault: InjectedFault, call: Call): Promise<Response> {
  const response = await call.execute()
  await timeOutTransaction(fault, call.exchange)
  return response
}
