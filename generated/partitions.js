import { apis } from "./protocol.js";
import { partitionName } from "./client2.js";
import { adminTimeoutMs } from "./client3.js";
// packages/cli/src/admin/partitions.ts
const byPartition = (a, b) => (a.topic < b.topic ? -1 : Number(a.topic > b.topic)) || a.partition - b.partition;
function partitionOf(name) {
	const at = name.lastIndexOf("-");
	return {
		topic: name.slice(0, at),
		partition: Number(name.slice(at + 1))
	};
}
const byTopic = (partitions, entryOf) => [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, group]) => ({
	name,
	partitions: group.map(entryOf)
}));
const partitionsOfTopics = (topics) => topics.flatMap(({ name, partitions }) => partitions.map((each) => ({
	topic: name ?? "",
	partition: each.partitionIndex
})).toSorted(byPartition));
async function electLeaders(client, isUnclean, wanted) {
	const topicPartitions = (wanted === null ? null : byTopic(wanted, ({ partition }) => partition))?.map(({ name, partitions }) => ({
		topic: name,
		partitions
	})) ?? null;
	const request = {
		electionType: isUnclean ? 1 : 0,
		topicPartitions,
		timeoutMs: adminTimeoutMs
	};
	const answer = await client.administer(apis.electLeaders, request, ({ errorCode }) => [errorCode]);
	const outcomes = answer.replicaElectionResults.flatMap(({ topic, partitionResult }) => partitionResult.map((each) => ({
		...each,
		topic,
		partition: each.partitionId
	})));
	return {
		errorCode: answer.errorCode,
		outcomes
	};
}
const partitionsPerPage = 2e3;
async function describePartitions(broker, names, timeoutMs) {
	const found = new Map();
	let cursor = null;
	do {
		const from = cursor?.topicName ?? "";
		const request = {
			topics: names.filter((name) => name >= from).map((name) => ({ name })),
			responsePartitionLimit: partitionsPerPage,
			cursor
		};
		const page = await broker.request(apis.describeTopicPartitions, request, timeoutMs);
		for (const { name, partitions } of page.topics) for (const each of partitions) found.set(partitionName(name ?? "", each.partitionIndex), each);
		cursor = page.nextCursor;
	} while (cursor !== null);
	return found;
}
export { byPartition, byTopic, describePartitions, electLeaders, partitionOf, partitionsOfTopics };

//# sourceMappingURL=partitions.js.map