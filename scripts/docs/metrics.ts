import { type PrometheusFamily, readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { linkMetricsText } from '@trimaran/server/http/link-series'
import { code, codeList, escapeText, type Regions, table } from './markdown.ts'
import { scrapeSampleNode } from './sample-node.ts'

/** A metric belongs to the first region whose pattern matches its name. */
const regionPatterns = {
  health: /^trimaran_health_/,
  links: /^trimaran_network_link_/,
  mirrors: /^trimaran_mirror_/,
  registry: /^trimaran_(?:schemaregistry|restproxy)_/,
  tiering: /^trimaran_tier_|_brokertopicmetrics_remote/,
  process: /^(process|nodejs)_|idlepercent$|_internal_errors_|_eventloop_|^trimaran_metrics_/,
  quotas: /^kafka_server_(produce|fetch|request|\w+erreplication)_|throttletimems$/,
  transactions: /transaction/,
  share: /^kafka_server_share/,
  groups: /group/,
  topics: /_brokertopicmetrics_(?!replication)/,
  partitions: /^kafka_(log_log_|topic_|cluster_|broker)/,
  requests: /_requestmetrics_|purgatory/,
  storage: /^(kafka|trimaran)_log_|storageerrors/,
  connections: /_socket_?server_|^trimaran_certificate_/,
  quorum: /_raft_|^kafka_controller_/,
  replication: /^kafka_server_/,
}

/** The page describes these in prose, so that the tables are the same on every platform. */
const linuxOnly = /_linux_disk_|^process_(open|max)_fds$/

/** These replace HELP texts that make sense only next to another metric. */
const descriptions: Readonly<Record<string, string>> = {
  kafka_consumergroup_lag:
    'Records between the committed offset and the end of the partition, or NaN if unknown',
  kafka_consumergroup_lag_sum: 'Lag summed over the partitions of a topic',
  kafka_coordinator_transaction_transactionstatemanager_oldestcompletingms:
    'Longest current wait of a decided transaction for its markers, ms',
  kafka_network_socketserver_backlogwaitms:
    'Delay that a busy node inserts between the requests of backlogged clients, ms',
  kafka_server_replicamanager_straylosscount:
    'Stray directories with committed records that the cluster lacks',
  kafka_server_sharesessioncache_sharepartitionscount: 'Partitions in share sessions',
  nodejs_eventloop_lag_max_seconds: 'Maximum event loop delay since startup',
  nodejs_eventloop_lag_p99_seconds: '99th percentile of the event loop delay',
  nodejs_eventloop_lag_recent_max_seconds: 'Maximum event loop delay in the last minute',
  process_cpu_seconds_total: 'User and system CPU time',
  trimaran_log_disk_waittimems: 'Age of the oldest pending write, fsync or rename, ms',
  trimaran_log_disk_writetimems: 'Duration of a write, fsync or rename, ms',
}

function regionOf({ name }: PrometheusFamily): string {
  const found = Object.entries(regionPatterns).find(([, pattern]) => pattern.test(name))
  if (found === undefined) throw new Error(`add the metric ${name} to regionPatterns`)
  return found[0]
}

function buildMetricRow({ name, kind, help, samples }: PrometheusFamily): string[] {
  const labels = samples
    .flatMap(sample => [...sample.labels.keys()])
    .filter(label => label !== 'le' && label !== 'quantile')
  return [code(name), kind, codeList(new Set(labels)), descriptions[name] ?? escapeText(help)]
}

export async function metricRegions(): Promise<Regions> {
  // The sample node has no peers.
  const links = linkMetricsText([
    { nodeId: 2, state: 'connected', outageMs: 0, roundTripMs: 1, reconnectionCount: 0 },
  ])
  const families = [...(await scrapeSampleNode()).values(), ...readPrometheusText(links).values()]
    .filter(({ name, help }) => !linuxOnly.test(name) && !/^(Alias|Buckets) of /.test(help))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return Object.fromEntries(
    Array.from(Map.groupBy(families, regionOf), ([region, members]) => [
      region,
      table(['Metric', 'Type', 'Labels', 'Description'], members.map(buildMetricRow)),
    ]),
  )
}
