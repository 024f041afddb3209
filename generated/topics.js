import { UsageError } from "./tool.js";
import { apis } from "./protocol.js";
import { adminTimeoutMs, answerTimeoutMs } from "./client3.js";
// packages/cli/src/admin/topics.ts
const codesOf = (items) => items.map((each) => each.errorCode);
async function createTopics(client, wanted) {
	const request = {
		topics: wanted.map((topic) => ({
			name: topic.name,
			numPartitions: topic.partitions ?? -1,
			replicationFactor: topic.replicationFactor ?? -1,
			assignments: topic.assignments ?? [],
			configs: topic.configs?.map(([name, value]) => ({
				name,
				value
			})) ?? []
		})),
		timeoutMs: adminTimeoutMs,
		validateOnly: false
	};
	return (await client.administer(apis.createTopics, request, (each) => codesOf(each.topics), answerTimeoutMs)).topics;
}
async function createPartitions(client, topics) {
	const request = {
		topics,
		timeoutMs: adminTimeoutMs,
		validateOnly: false
	};
	return (await client.administer(apis.createPartitions, request, (each) => codesOf(each.results))).results;
}
const parseAssignment = (text) => (text?.split(",") ?? []).map((part, partitionIndex) => {
	const brokerIds = part.split(":").map((id) => id.trim() === "" ? NaN : Number(id));
	if (brokerIds.every((id) => Number.isInteger(id) && id >= 0)) return {
		partitionIndex,
		brokerIds
	};
	throw new UsageError(`--replica-assignment is written 1:2:3,2:3:1 (brokers of partition 0, of partition 1, …); "${part}" is not.`);
});
export { createPartitions, createTopics, parseAssignment };

//# sourceMappingURL=topics.js.map