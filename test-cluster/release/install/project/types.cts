import trimaran = require('trimaran')
import client = require('trimaran/client')

export const start = async (): Promise<trimaran.ClusterReport> => {
  const cluster: trimaran.TestCluster = await trimaran.startCluster()
  try {
    return cluster.explain()
  } catch (error) {
    throw error instanceof trimaran.ClusterError ? new Error(error.code) : error
  } finally {
    await cluster.stop()
  }
}
export const connect = (bootstrapServers: string): client.ClusterClient =>
  new client.ClusterClient({ bootstrapServers })
