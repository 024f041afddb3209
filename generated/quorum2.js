import { apis, errorCodes } from "./protocol.js";
import { CliError, bold, dim, outcomeText, printJson, printLine, table, withClient } from "./client2.js";
import "./output.js";
// packages/cli/src/commands/quorum.ts
async function describedQuorum(client) {
	const answer = await client.request(apis.describeQuorum, { topics: [{
		topicName: "__cluster_metadata",
		partitions: [{ partitionIndex: 0 }]
	}] });
	const quorum = answer.topics[0]?.partitions[0];
	const errorCode = answer.errorCode === errorCodes.NONE ? quorum?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR : answer.errorCode;
	if (quorum === void 0 || errorCode !== errorCodes.NONE) throw new CliError(outcomeText(errorCode, answer.errorMessage));
	const member = (replica) => {
		const [place] = answer.nodes?.find(({ nodeId }) => nodeId === replica.replicaId)?.listeners ?? [];
		return {
			id: replica.replicaId,
			directoryId: replica.replicaDirectoryId,
			logEndOffset: replica.logEndOffset,
			lastFetchTimestampMs: replica.lastFetchTimestamp,
			lastCaughtUpTimestampMs: replica.lastCaughtUpTimestamp,
			address: place === void 0 ? null : {
				host: place.host,
				port: place.port
			}
		};
	};
	const { leaderId, leaderEpoch, highWatermark } = quorum;
	return {
		leaderId,
		leaderEpoch,
		highWatermark,
		voters: quorum.currentVoters.map(member).toSorted(byId),
		observers: quorum.observers.map(member).toSorted(byId)
	};
}
const byId = (a, b) => a.id - b.id;
function ago(timestampMs, nowMs) {
	if (timestampMs < 0) return "-";
	const ms = Math.max(0, nowMs - timestampMs);
	if (ms < 1e3) return `${ms} ms ago`;
	if (ms < 12e4) return `${Math.round(ms / 1e3)} s ago`;
	return ms < 72e5 ? `${Math.round(ms / 6e4)} min ago` : `${Math.round(ms / 36e5)} h ago`;
}
async function status(options) {
	await withClient(options, async (client) => {
		const quorum = await describedQuorum(client);
		const { clusterId } = await client.metadata([]);
		const { leaderId, leaderEpoch, highWatermark } = quorum;
		const leaderEnd = quorum.voters.find(({ id }) => id === leaderId)?.logEndOffset ?? highWatermark;
		const replicas = [...quorum.voters.map((each) => ({
			...each,
			role: each.id === leaderId ? "leader" : "voter"
		})), ...quorum.observers.map((each) => ({
			...each,
			role: "observer"
		}))].map(({ id, role, directoryId, logEndOffset, ...times }) => ({
			id,
			role,
			directoryId,
			logEndOffset,
			lag: logEndOffset < 0 ? null : Math.max(0, leaderEnd - logEndOffset),
			lastFetchTimestampMs: times.lastFetchTimestampMs,
			lastCaughtUpTimestampMs: times.lastCaughtUpTimestampMs
		}));
		if (options.json === true) {
			printJson({
				clusterId,
				leaderId,
				leaderEpoch,
				highWatermark,
				replicas
			});
			return;
		}
		const nowMs = Date.now();
		printLine(`${bold(`leader ${leaderId}`)}, epoch ${leaderEpoch}, high watermark ${highWatermark} ${dim(`(cluster ${clusterId})`)}`);
		printLine(table([
			"NODE",
			"ROLE",
			"DIRECTORY",
			"LOG END",
			"LAG",
			"LAST FETCH",
			"CAUGHT UP"
		], replicas.map((replica) => [
			replica.id,
			replica.role,
			replica.directoryId,
			replica.logEndOffset < 0 ? "-" : replica.logEndOffset,
			replica.lag ?? "-",
			replica.role === "leader" ? "-" : ago(replica.lastFetchTimestampMs, nowMs),
			replica.role === "leader" ? "-" : ago(replica.lastCaughtUpTimestampMs, nowMs)
		])));
	});
}
export { describedQuorum, status };

//# sourceMappingURL=quorum2.js.map