/**
 * Runs a baseline node. It sends its ports to the parent, receives those of all nodes, and reports
 * when it is connected.
 */
import { once } from 'node:events'
import { GrpcTransport } from '@trimaran/transport/grpc-transport'
import { FloorNode, type FloorPorts } from './node.ts'

const [directory = '', nodeId, partitionCount] = process.argv.slice(2)
process.once('disconnect', () => process.exit())
const node = new FloorNode(await GrpcTransport.load(), directory, Number(partitionCount))
process.send?.(await node.listen())
const [nodes] = (await once(process, 'message')) as [readonly FloorPorts[]]
await node.link(nodes, Number(nodeId))
process.send?.('linked')
