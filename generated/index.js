import "./supported.js";
import { LocalCluster, startCluster } from "./local-cluster.js";
import { ClusterError } from "./common.js";
import { Cluster } from "./cluster-in-process.js";
import { ClusterNode } from "./server.js";
export { Cluster, ClusterError, ClusterNode, LocalCluster, startCluster };
