import { readFileSync } from "node:fs";
import { nameOf } from "./client2.js";
import { textOfFile } from "./server.js";
import { CliError, UsageError } from "./tool.js";
// packages/cli/src/admin/reassign-plan.ts
const planJson = (moves) => JSON.stringify({
	version: 1,
	partitions: moves.map(({ topic, partition, replicas }) => ({
		topic,
		partition,
		replicas
	}))
});
function parseBrokers(option, text) {
	const brokers = text.split(",").map((part) => part.trim() === "" ? NaN : Number(part));
	if (brokers.some((id) => !Number.isInteger(id) || id < 0)) throw new UsageError(`${option} is written 1,2,3 (broker ids); "${text}" is not.`);
	const twice = brokers.find((id, at) => brokers.indexOf(id) !== at);
	if (twice !== void 0) throw new UsageError(`${option} names broker ${twice} twice.`);
	return brokers;
}
function readPlan(file) {
	const bad = (why) => new UsageError(`${file} is not a reassignment file: ${why}. It is written {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}.`);
	let text;
	try {
		text = textOfFile(readFileSync(file));
	} catch (error) {
		throw new UsageError(`${file} cannot be read: ${error.message}`);
	}
	let document;
	try {
		document = JSON.parse(text);
	} catch (error) {
		throw bad(error.message);
	}
	const partitions = document?.partitions;
	if (!Array.isArray(partitions)) throw bad("it has no list \"partitions\"");
	const moves = partitions.map((item, at) => {
		const { topic, partition, replicas } = item ?? {};
		const where = `partitions[${at}]`;
		if (typeof topic !== "string" || topic === "") throw bad(`${where} has no topic`);
		if (!isId(partition)) throw bad(`${where} has no partition number`);
		if (!Array.isArray(replicas) || !replicas.every(isId)) throw bad(`the replicas of ${where} are not a list of broker ids`);
		return {
			topic,
			partition,
			replicas
		};
	});
	const names = moves.map(nameOf);
	const twice = names.find((name, at) => names.indexOf(name) !== at);
	if (twice !== void 0) throw bad(`${twice} is there twice`);
	return moves;
}
const isId = (value) => Number.isInteger(value) && Number(value) >= 0;
const currentMoves = (topics) => topics.flatMap(({ name, partitions }) => partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map(({ partitionIndex, replicaNodes }) => ({
	topic: name ?? "",
	partition: partitionIndex,
	replicas: replicaNodes
})));
function alternatingRacks(ids, racks) {
	const byRack = new Map();
	for (const id of ids.toSorted((a, b) => a - b)) {
		const rack = racks.get(id) ?? "";
		byRack.set(rack, [...byRack.get(rack) ?? [], id]);
	}
	const lists = [...byRack.values()];
	const longest = Math.max(...lists.map((list) => list.length));
	return Array.from({ length: longest }, (_, at) => lists.flatMap((list) => list[at] ?? [])).flat();
}
function propose(current, brokers, metadata, replicationFactor) {
	const racks = new Map(metadata.brokers.map((broker) => [broker.nodeId, broker.rack ?? null]));
	const unknown = brokers.find((id) => !racks.has(id));
	if (unknown !== void 0) {
		const alive = [...racks.keys()].toSorted((a, b) => a - b).join(",");
		throw new UsageError(`There is no live broker ${unknown}. Alive: ${alive}.`);
	}
	const list = alternatingRacks(brokers, racks);
	return current.map((move, at) => {
		const factor = replicationFactor ?? move.replicas.length;
		if (factor > list.length) throw new UsageError(`${nameOf(move)} is to have ${factor} replicas, and --brokers names ${list.length}.`);
		const others = list.length - 1;
		const shift = others === 0 ? 0 : Math.floor(at / list.length) % others;
		const replicas = Array.from({ length: factor }, (_, nth) => {
			const step = nth === 0 ? 0 : 1 + (shift + nth - 1) % others;
			return list[(at + step) % list.length];
		});
		return {
			...move,
			replicas
		};
	});
}
function evacuate(current, leaving, others, mayShrink) {
	const loads = new Map(others.map((id) => [id, 0]));
	const count = (id) => loads.get(id) ?? 0;
	for (const id of current.flatMap(({ replicas }) => replicas)) if (loads.has(id)) loads.set(id, count(id) + 1);
	const moves = [];
	for (const move of current) {
		if (!move.replicas.includes(leaving)) continue;
		const [next] = others.filter((id) => !move.replicas.includes(id)).toSorted((a, b) => count(a) - count(b) || a - b);
		if (next === void 0 && (!mayShrink || move.replicas.length === 1)) throw new CliError(move.replicas.length === 1 ? `No other node runs that could take ${nameOf(move)}.` : `Every other node that runs has a copy of ${nameOf(move)}. With --fewer-copies it keeps those.`);
		if (next !== void 0) loads.set(next, count(next) + 1);
		const replicas = move.replicas.flatMap((id) => id === leaving ? next ?? [] : id);
		moves.push({
			...move,
			replicas
		});
	}
	return moves;
}
export { currentMoves, evacuate, parseBrokers, planJson, propose, readPlan };

//# sourceMappingURL=reassign-plan.js.map