import { availableParallelism, freemem, hostname, loadavg, release, totalmem, type } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import type { Bean, BeanValue } from '@trimaran/broker'
import { cpuLoad } from '../../metrics/metrics.ts'
import { openFileLimit } from '@trimaran/runtime/open-file-limit'
import { openFileCount } from '@trimaran/runtime/process-files'

const nanosecondsPerMicrosecond = 1000
const msPerSecond = 1000

/**
 * The standard JVM beans that monitoring tools read, limited to attributes that apply to a Node.js
 * process.
 */
export const javaBeans: readonly Bean[] = [
  bean('OperatingSystem', () => {
    const { user, system } = process.cpuUsage()
    return {
      Name: type(),
      Arch: process.arch,
      Version: release(),
      AvailableProcessors: availableParallelism(),
      SystemLoadAverage: loadavg()[0] ?? 0,
      ProcessCpuLoad: cpuLoad(),
      ProcessCpuTime: (user + system) * nanosecondsPerMicrosecond,
      TotalPhysicalMemorySize: totalmem(),
      FreePhysicalMemorySize: freemem(),
      ...attributeIfKnown('OpenFileDescriptorCount', openFileCount()),
      ...attributeIfKnown('MaxFileDescriptorCount', openFileLimit()),
    }
  }),
  bean('Memory', () => {
    const heap = getHeapStatistics()
    return {
      HeapMemoryUsage: {
        used: heap.used_heap_size,
        committed: heap.total_heap_size,
        max: heap.heap_size_limit,
      },
      NonHeapMemoryUsage: { used: heap.external_memory, committed: heap.external_memory, max: -1 },
    }
  }),
  bean('Runtime', () => ({
    Name: `${process.pid}@${hostname()}`,
    VmName: 'Node.js',
    VmVersion: process.version,
    StartTime: Math.floor(performance.timeOrigin),
    Uptime: Math.floor(process.uptime() * msPerSecond),
  })),
]

function bean(name: string, attributes: () => Record<string, BeanValue>): Bean {
  return { domain: 'java.lang', properties: [['type', name]], attributes }
}

const attributeIfKnown = (name: string, value: number | null): Record<string, number> =>
  value === null || !Number.isFinite(value) ? {} : { [name]: value }
