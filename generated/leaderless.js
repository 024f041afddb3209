import { errorCodes } from "./common.js";
import { apis } from "./protocol.js";
import { explainLeaderless } from "./server.js";
import { ConnectionError, partitionName } from "./client2.js";
import { CliError } from "./tool.js";
import { describePartitions } from "./partitions.js";
// packages/cli/src/commands/leaderless.ts
const timeoutMs = 3e3;
async function leaderlessOf(client, topics, bootstrapServers) {
	const leaderless = topics.flatMap(({ name, partitions }) => partitions.filter((each) => each.leaderId < 0 && each.errorCode !== errorCodes.LISTENER_NOT_FOUND).toSorted((a, b) => a.partitionIndex - b.partitionIndex).map((each) => ({
		topic: name ?? "",
		partition: each.partitionIndex,
		replicas: each.replicaNodes,
		isr: each.isrNodes,
		up: each.replicaNodes.filter((id) => !each.offlineReplicas.includes(id))
	})));
	if (leaderless.length === 0) return [];
	const names = [...new Set(leaderless.map(({ topic }) => topic))];
	const brokerIds = [...new Set(leaderless.flatMap(({ up }) => up))];
	const [described, ...copies] = await Promise.all([orNothing(async () => describePartitions(await client.anyBroker(), names, timeoutMs)), ...brokerIds.map((id) => orNothing(async () => copiesOn(await client.broker(id), id, leaderless)))]);
	return leaderless.map((each) => {
		const key = partitionName(each.topic, each.partition);
		const known = copies.flatMap((onBroker) => onBroker?.get(key) ?? []);
		const details = described?.get(key);
		const eligible = details && {
			elr: details.eligibleLeaderReplicas ?? [],
			lastKnownElr: details.lastKnownElr ?? []
		};
		return explainLeaderless({
			...each,
			...eligible,
			copies: known
		}, bootstrapServers);
	});
}
async function orNothing(ask) {
	try {
		return await ask();
	} catch (error) {
		if (error instanceof ConnectionError || error instanceof CliError) return null;
		throw error;
	}
}
async function copiesOn(broker, nodeId, leaderless) {
	const topics = [...Map.groupBy(leaderless, ({ topic }) => topic)].map(([topic, each]) => ({
		topic,
		partitions: each.map(({ partition }) => partition)
	}));
	const { results } = await broker.request(apis.describeLogDirs, { topics }, timeoutMs);
	const partitions = results.flatMap((directory) => directory.topics.flatMap(({ name, partitions: told }) => told.filter(({ isFutureKey }) => !isFutureKey).map((each) => ({
		key: partitionName(name, each.partitionIndex),
		sizeBytes: each.partitionSize
	}))));
	return new Map(partitions.map(({ key, sizeBytes }) => [key, {
		nodeId,
		sizeBytes
	}]));
}
export { leaderlessOf };

//# sourceMappingURL=leaderless.js.map