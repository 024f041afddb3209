import { apis } from "./protocol.js";
import { nameOf } from "./client2.js";
import { adminTimeoutMs, answerTimeoutMs, retryUnlessSuccess } from "./client3.js";
import { byTopic } from "./partitions.js";
// packages/cli/src/admin/reassignments.ts
async function listReassignments(client, wanted, check = retryUnlessSuccess) {
	const topics = (wanted === null ? null : byTopic(wanted, ({ partition }) => partition))?.map(({ name, partitions }) => ({
		name,
		partitionIndexes: partitions
	}));
	const request = {
		timeoutMs: adminTimeoutMs,
		topics: topics ?? null
	};
	const moving = (await client.retry(async () => {
		const response = await client.request(apis.listPartitionReassignments, request);
		check(response);
		return response;
	})).topics.flatMap(({ name, partitions: each }) => each.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
		topic: name,
		partition: partitionIndex,
		replicas,
		adding: addingReplicas,
		removing: removingReplicas
	})));
	return new Map(moving.map((each) => [nameOf(each), each]));
}
async function alterReassignments(client, partitions, options = {}) {
	const topics = byTopic(partitions, ({ partition, replicas }) => ({
		partitionIndex: partition,
		replicas
	}));
	const allowReplicationFactorChange = options.disallowReplicationFactorChange !== true;
	const request = {
		timeoutMs: adminTimeoutMs,
		allowReplicationFactorChange,
		topics
	};
	return client.retry(async () => {
		const answer = await client.request(apis.alterPartitionReassignments, request, answerTimeoutMs);
		retryUnlessSuccess(answer);
		return answer.responses.flatMap((topic) => topic.partitions.map((each) => ({
			...each,
			topic: topic.name,
			partition: each.partitionIndex
		})));
	});
}
export { alterReassignments, listReassignments };

//# sourceMappingURL=reassignments.js.map