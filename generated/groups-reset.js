import { apis } from "./protocol.js";
import { commitOffsets, fetchCommitted, listOffsets, partitionName } from "./client2.js";
import { CliError, UsageError, count } from "./tool.js";
import { printJson, printLine, table } from "./output2.js";
import { withClient } from "./client3.js";
import { partitionOf } from "./partitions.js";
// packages/cli/src/commands/groups-reset.ts
async function reset(groupId, options) {
	if (options.topic === void 0 === (options.allTopics !== true)) throw new UsageError("Name a --topic, or say --all-topics.");
	const target = targetOf(options);
	await withClient(options, async (client) => {
		const committed = await fetchCommitted(client, groupId, null);
		const topics = options.topic === void 0 ? new Set([...committed.keys()].map((name) => partitionOf(name).topic)) : [options.topic];
		const offsets = [];
		for (const topic of topics) offsets.push(...await newOffsets(client, {
			topic,
			committed,
			target
		}));
		const memberCount = await membersOf(client, groupId);
		const problem = memberCount === 0 ? null : `"${groupId}" has ${count(memberCount, "member")}; offsets are set only while it has none. Stop its consumers first.`;
		if (options.execute === true) {
			if (problem !== null) throw new CliError(problem);
			await commitOffsets(client, groupId, offsets, {
				memberId: "",
				generationId: -1
			});
		}
		tell(groupId, offsets, options);
		if (options.execute !== true && problem !== null) process.stderr.write(`${problem}\n`);
	});
}
function tell(groupId, offsets, options) {
	const executed = options.execute === true;
	if (options.json === true) {
		printJson({
			group: groupId,
			executed,
			offsets
		});
		return;
	}
	printLine(table([
		"TOPIC",
		"PARTITION",
		"OFFSET",
		"NEW OFFSET"
	], offsets.map(({ topic, partition, current, offset }) => [
		topic,
		partition,
		current ?? "-",
		offset
	])));
	if (!executed) printLine("Nothing was changed; add --execute to do it.");
}
async function membersOf(client, groupId) {
	return (await (await client.coordinator(groupId)).request(apis.describeGroups, { groups: [groupId] })).groups[0]?.members.length ?? 0;
}
const datePattern = /^\d{4}-\d\d-\d\d/;
function targetOf({ to, by }) {
	if (by !== void 0) return {
		kind: "shift",
		by
	};
	if (to === "earliest") return {
		kind: "time",
		timestampMs: -2
	};
	if (to === "latest") return {
		kind: "time",
		timestampMs: -1
	};
	const timestampMs = datePattern.test(to) ? Date.parse(to) : NaN;
	if (!Number.isNaN(timestampMs)) return {
		kind: "time",
		timestampMs
	};
	const offset = to.trim() === "" ? NaN : Number(to);
	if (Number.isInteger(offset) && offset >= 0) return {
		kind: "offset",
		offset
	};
	throw new UsageError(`--to is earliest, latest, an offset, or a time as in 2026-12-01T10:00, not "${to}".`);
}
async function newOffsets(client, { topic, committed, target }) {
	const partitions = (await client.topic(topic)).partitions.map(({ partitionIndex }) => partitionIndex).toSorted((a, b) => a - b);
	const starts = await listOffsets(client, topic, partitions, -2);
	const ends = await listOffsets(client, topic, partitions, -1);
	const byTime = target.kind === "time" ? await listOffsets(client, topic, partitions, target.timestampMs) : new Map();
	return partitions.flatMap((partition) => {
		const current = committed.get(partitionName(topic, partition)) ?? null;
		const wanted = wantedOffset(target, current, byTime.get(partition));
		if (wanted === null) return [];
		const start = starts.get(partition) ?? 0;
		const end = ends.get(partition) ?? start;
		return [{
			topic,
			partition,
			current,
			offset: Math.min(end, Math.max(start, wanted))
		}];
	});
}
function wantedOffset(target, current, byTime = -1) {
	switch (target.kind) {
		case "time": return byTime < 0 ? 1e400 : byTime;
		case "offset": return target.offset;
		case "shift": return current === null ? null : current + target.by;
	}
}
export { reset };

//# sourceMappingURL=groups-reset.js.map