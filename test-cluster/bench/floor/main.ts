/** Runs a node of the floor. It tells its parent its ports, gets those of all nodes, and says when it is linked. */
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
