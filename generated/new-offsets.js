import { fetchCommitted, nameOf, partitionName } from "./client2.js";
import { UsageError } from "./tool.js";
import { printLine } from "./output2.js";
import { readText } from "./cluster2.js";
import { everyLogOffset } from "./log-offsets.js";
import { partitionsOfTopics } from "./partitions.js";
// packages/cli/src/scripts/admin/moments.ts
function momentMs(text) {
	const match = /^(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?$/.exec(text);
	const [, time = "", zone = "Z"] = match ?? [];
	const timestampMs = Date.parse(time + (/^.\d\d$/.test(zone) ? `${zone}:00` : zone));
	if (match !== null && !Number.isNaN(timestampMs)) return timestampMs;
	throw new UsageError(`"${text}" is not a time; it is written YYYY-MM-DDTHH:mm:SS.sss, as in 2026-01-31T10:00:00.000.`);
}
const number = String.raw`([-+]?\d+(?:\.\d+)?)`;
const durationPattern = new RegExp(`^([-+]?)P(?:${number}D)?(?:T(?:${number}H)?(?:${number}M)?(?:${number}S)?)?$`, "i");
const unitsMs = [
	864e5,
	36e5,
	6e4,
	1e3
];
function durationMs(text) {
	const [, sign, ...parts] = durationPattern.exec(text) ?? [];
	if (!parts.some((part) => part !== void 0)) throw new UsageError(`"${text}" is not a duration; it is written PnDTnHnMnS, as in PT2H.`);
	const sum = parts.reduce((total, part, at) => total + Number(part ?? 0) * (unitsMs[at] ?? 0), 0);
	return sign === "-" ? -sum : sum;
}
// packages/cli/src/scripts/admin/new-offsets.ts
const scenarios = [
	"to-offset",
	"to-earliest",
	"to-latest",
	"to-current",
	"shift-by",
	"to-datetime",
	"by-duration",
	"from-file"
];
async function newOffsets(client, reset, partitionsOf) {
	const { groupId, scenario, options } = reset;
	if (scenario === "from-file") {
		const plan = planFor(reset);
		await checkThere(client, plan);
		return withinLogs(client, plan);
	}
	const committed = await fetchCommitted(client, groupId, null);
	const partitions = await partitionsOf(committed);
	await checkThere(client, partitions);
	switch (scenario) {
		case "to-earliest": return at(partitions, await everyLogOffset(client, partitions, -2));
		case "to-latest": return at(partitions, await everyLogOffset(client, partitions, -1));
		case "to-current": {
			const ends = await everyLogOffset(client, partitions, -1);
			return at(partitions, new Map([...ends, ...committed]));
		}
		case "to-offset": {
			const offset = options.wholeNumber("to-offset") ?? 0;
			return withinLogs(client, partitions.map((each) => ({
				...each,
				offset
			})));
		}
		case "shift-by": return withinLogs(client, shifted(partitions, committed, options.wholeNumber("shift-by") ?? 0));
		case "to-datetime": return atTime(client, partitions, momentMs(options.need("to-datetime")));
		case "by-duration": return atTime(client, partitions, Date.now() - durationMs(options.need("by-duration")));
	}
}
async function checkThere(client, partitions) {
	const { topics } = await client.metadata([...new Set(partitions.map(({ topic }) => topic))]);
	const known = new Set(partitionsOfTopics(topics).map(nameOf));
	const absent = partitions.map(nameOf).filter((name) => !known.has(name));
	if (absent.length > 0) throw new Error(`The partitions "${absent.join(",")}" do not exist`);
}
const at = (partitions, offsets) => partitions.map(({ topic, partition }) => ({
	topic,
	partition,
	offset: offsets.get(partitionName(topic, partition)) ?? 0
}));
function shifted(partitions, committed, by) {
	return partitions.map(({ topic, partition }) => {
		const name = partitionName(topic, partition);
		const offset = committed.get(name);
		if (offset === void 0) throw new UsageError(`Cannot shift offset for partition ${name} since there is no current committed offset`);
		return {
			topic,
			partition,
			offset: offset + by
		};
	});
}
async function atTime(client, partitions, timestampMs) {
	const found = await everyLogOffset(client, partitions, timestampMs);
	const ends = await everyLogOffset(client, partitions, -1);
	return partitions.map(({ topic, partition }) => {
		const name = partitionName(topic, partition);
		const offset = found.get(name) ?? -1;
		if (offset >= 0) return {
			topic,
			partition,
			offset
		};
		printLine(`\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`);
		return {
			topic,
			partition,
			offset: ends.get(name) ?? 0
		};
	});
}
async function withinLogs(client, offsets) {
	const [starts, ends] = await Promise.all([everyLogOffset(client, offsets, -2), everyLogOffset(client, offsets, -1)]);
	return offsets.map(({ topic, partition, offset }) => {
		const name = partitionName(topic, partition);
		const start = starts.get(name) ?? 0;
		return {
			topic,
			partition,
			offset: Math.min(ends.get(name) ?? start, Math.max(start, offset))
		};
	});
}
function planFor({ groupId, options }) {
	const file = options.need("from-file");
	const plan = readText(file).split(/\r?\n/).filter((line) => line.trim() !== "").flatMap((line) => {
		const fields = line.split(",").map((field) => field.trim().replaceAll(/^"|"$/g, ""));
		const group = fields.length === 4 ? fields.shift() : groupId;
		const [topic = "", partition = "", offset = ""] = fields;
		if (fields.length !== 3 || !/^\d+$/.test(partition) || !/^\d+$/.test(offset)) throw new UsageError(`${file}: "${line}" is not topic,partition,offset.`);
		return group === groupId ? [{
			topic,
			partition: Number(partition),
			offset: Number(offset)
		}] : [];
	});
	if (plan.length === 0) printLine(`\nError: No reset plan for group ${groupId} found`);
	return plan;
}
export { newOffsets, scenarios };

//# sourceMappingURL=new-offsets.js.map