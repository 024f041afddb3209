import trimaran = require('trimaran')
import client = require('trimaran/client')

export const start = async (): Promise<trimaran.ClusterAccount> => {
  const cluster: trimaran.TestCluster = await trimaran.startCluster()
  try {
    return cluster.explain()
  } catch (error) {
    throw error instanceof trimaran.ClusterError ? new Error(error.code) : error
  } finally {
    await cluster.stop()
  }
}
export const partition: number = client.partitionForKey(Buffer.from('a'), 3)
