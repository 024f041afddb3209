import { errorCodes, errorInfo } from "./common.js";
import { apis } from "./protocol.js";
import { nameOf, partitionName } from "./client2.js";
import { checkOutcome } from "./groups3.js";
import { byTopic } from "./partitions.js";
// packages/cli/src/scripts/admin/log-offsets.ts
const requestTimeoutMs = 1e4;
async function logOffsets(client, partitions, timestamp) {
	const found = new Map();
	await client.retry(async () => {
		const open = partitions.filter((each) => !found.has(nameOf(each)));
		const { topics } = await client.metadata([...new Set(open.map(({ topic }) => topic))]);
		const leaders = new Map(topics.flatMap((topic) => topic.partitions.map((each) => [partitionName(topic.name ?? "", each.partitionIndex), each.leaderId])));
		const groups = Map.groupBy(open, (each) => leaders.get(nameOf(each)) ?? -1);
		groups.delete(-1);
		await Promise.all([...groups].map(([leaderId, group]) => askLeader(client, {
			leaderId,
			group,
			timestamp
		}, found)));
	});
	return found;
}
async function everyLogOffset(client, partitions, timestamp) {
	const found = await logOffsets(client, partitions, timestamp);
	const missing = partitions.map(nameOf).filter((name) => !found.has(name));
	if (missing.length === 0) return found;
	throw new Error(`Error getting offsets of ${missing.join(", ")}: there is no leader`);
}
async function askLeader(client, { leaderId, group, timestamp }, found) {
	const [first] = (await (await client.broker(leaderId)).request(apis.listOffsets, {
		replicaId: -1,
		isolationLevel: 0,
		topics: byTopic(group, ({ partition }) => ({
			partitionIndex: partition,
			timestamp
		})),
		timeoutMs: requestTimeoutMs
	})).topics.flatMap(({ name, partitions }) => partitions.filter(({ partitionIndex, errorCode, offset }) => {
		if (errorCode === errorCodes.NONE) found.set(partitionName(name, partitionIndex), offset);
		return errorCode !== errorCodes.NONE;
	})).toSorted((a, b) => Number(errorInfo(a.errorCode).retriable) - Number(errorInfo(b.errorCode).retriable));
	if (first !== void 0) checkOutcome(first);
}
export { everyLogOffset, logOffsets };

//# sourceMappingURL=log-offsets.js.map