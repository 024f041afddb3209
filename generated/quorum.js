import { errorCodes } from "./common.js";
import { CliError } from "./tool.js";
import { apis } from "./protocol.js";
import { outcomeText } from "./client2.js";
import { requireSuccess } from "./client3.js";
// packages/cli/src/admin/quorum.ts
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
const controllerListener = "CONTROLLER";
async function addVoter(client, { id, directoryId, address }, timeoutMs) {
	const answer = await client.request(apis.addRaftVoter, {
		clusterId: null,
		timeoutMs,
		voterId: id,
		voterDirectoryId: directoryId,
		listeners: [{
			name: controllerListener,
			...address
		}],
		ackWhenCommitted: true
	}, timeoutMs);
	requireSuccess(answer);
}
async function removeVoter(client, voterId, voterDirectoryId) {
	const request = {
		clusterId: null,
		voterId,
		voterDirectoryId
	};
	requireSuccess(await client.request(apis.removeRaftVoter, request));
}
export { addVoter, describedQuorum, removeVoter };

//# sourceMappingURL=quorum.js.map