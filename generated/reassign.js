import { setTimeout } from "node:timers/promises";
import { apis, errorCodes, errorInfo } from "./protocol.js";
import { CliError, RetriableError, count, exitCodes, nameOf, outcomeText, printJson, printLine, red, table, withClient } from "./client2.js";
import "./output.js";
import { readFileSync } from "node:fs";
import { textOfFile } from "./server.js";
// packages/cli/src/commands/reassign-plan.ts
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
	if (brokers.some((id) => !Number.isInteger(id) || id < 0)) throw new CliError(`${option} is written 1,2,3 (broker ids); "${text}" is not.`, exitCodes.usage);
	const twice = brokers.find((id, at) => brokers.indexOf(id) !== at);
	if (twice !== void 0) throw new CliError(`${option} names broker ${twice} twice.`, exitCodes.usage);
	return brokers;
}
function readPlan(file) {
	const bad = (why) => new CliError(`${file} is no reassignment file: ${why}. It is written {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}.`, exitCodes.usage);
	let text;
	try {
		text = textOfFile(readFileSync(file));
	} catch (error) {
		throw new CliError(`${file} cannot be read: ${error.message}`, exitCodes.usage);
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
		if (!Array.isArray(replicas) || !replicas.every(isId)) throw bad(`the replicas of ${where} are no list of broker ids`);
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
		throw new CliError(`There is no live broker ${unknown}. Alive: ${alive}.`, exitCodes.usage);
	}
	const list = alternatingRacks(brokers, racks);
	return current.map((move, at) => {
		const factor = replicationFactor ?? move.replicas.length;
		if (factor > list.length) throw new CliError(`${nameOf(move)} is to have ${factor} replicas, and --brokers names ${list.length}.`, exitCodes.usage);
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
// packages/cli/src/commands/reassign.ts
const requestTimeoutMs = 3e4;
const pollIntervalMs = 200;
const doubtsMax = 5;
const modes = [
	"generate",
	"execute",
	"verify",
	"cancel",
	"list"
];
async function reassign(topics, options) {
	const [mode = "execute", other] = modes.filter((each) => options[each] === true);
	if (other !== void 0) throw new CliError(`--${mode} and --${other} are two things; ask for one.`, exitCodes.usage);
	await withClient(options, async (client) => {
		switch (mode) {
			case "generate": return generate(client, topics, options);
			case "execute": return execute(client, moveFrom(topics, options), options);
			case "verify": return verify(client, moveFrom(topics, options), options);
			case "cancel": return cancel(client, topics, options);
			case "list": return list(client, topics, options);
		}
	});
}
function moveFrom(topics, options) {
	const { file, partition, replicas } = options;
	const [topic] = topics;
	if (file !== void 0) {
		if (topic !== void 0 || partition !== void 0 || replicas !== void 0) throw new CliError("--file says which partitions go where; leave the topic, --partition and --replicas out.", exitCodes.usage);
		return readPlan(file);
	}
	if (topic === void 0 || topics.length > 1 || partition === void 0 || replicas === void 0) throw new CliError("Say what goes where: TOPIC --partition 0 --replicas 2,3,1 for one partition, --file plan.json for many. --generate makes such a file.", exitCodes.usage);
	return [{
		topic,
		partition,
		replicas: parseBrokers("--replicas", replicas)
	}];
}
async function listed(client, partitions) {
	const moving = (await client.retry(async () => {
		const topics = partitions === null ? null : byTopic(partitions, ({ partition }) => partition);
		const told = await client.request(apis.listPartitionReassignments, {
			timeoutMs: requestTimeoutMs,
			topics: topics === null ? null : [...topics].map(([name, partitionIndexes]) => ({
				name,
				partitionIndexes
			}))
		});
		checkWhole(told);
		return told;
	})).topics.flatMap(({ name, partitions: each }) => each.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
		topic: name,
		partition: partitionIndex,
		replicas,
		adding: addingReplicas,
		removing: removingReplicas
	})));
	return new Map(moving.map((each) => [nameOf(each), each]));
}
function checkWhole(told) {
	if (told.errorCode === errorCodes.NONE) return;
	const { retriable } = errorInfo(told.errorCode);
	throw new RetriableError(outcomeText(told.errorCode, told.errorMessage), retriable);
}
async function alter(client, partitions, options = {}) {
	const topics = byTopic(partitions, ({ partition, replicas }) => ({
		partitionIndex: partition,
		replicas
	}));
	return (await client.retry(async () => {
		const told = await client.request(apis.alterPartitionReassignments, {
			timeoutMs: requestTimeoutMs,
			allowReplicationFactorChange: options.disallowReplicationFactorChange !== true,
			topics: [...topics].map(([name, each]) => ({
				name,
				partitions: each
			}))
		}, 35e3);
		checkWhole(told);
		return told;
	})).responses.flatMap(({ name, partitions: each }) => each.map(({ partitionIndex, errorCode, errorMessage }) => ({
		topic: name,
		partition: partitionIndex,
		errorCode,
		errorMessage
	})));
}
function byTopic(items, map) {
	const topics = new Map();
	for (const item of items) {
		const known = topics.get(item.topic);
		if (known === void 0) topics.set(item.topic, [map(item)]);
		else known.push(map(item));
	}
	return topics;
}
async function topicsNamed(client, names) {
	return Promise.all([...new Set(names)].map((name) => client.topic(name)));
}
async function progressOf(client, moves) {
	const moving = await listed(client, moves);
	const topics = await topicsNamed(client, moves.map(({ topic }) => topic));
	const known = new Map(topics.flatMap(({ name, partitions }) => partitions.map((each) => [`${name}-${each.partitionIndex}`, each])));
	return moves.map((move) => {
		const partition = known.get(nameOf(move));
		if (partition === void 0) {
			const error = `There is no partition ${nameOf(move)}.`;
			return {
				...move,
				state: "failed",
				current: [],
				missing: [],
				down: [],
				error
			};
		}
		const current = partition.replicaNodes;
		const missing = move.replicas.filter((id) => !partition.isrNodes.includes(id));
		const down = missing.filter((id) => partition.offlineReplicas.includes(id));
		const state = stateOf(move, current, moving.get(nameOf(move)));
		const error = state === "elsewhere" ? `Its replicas are ${current.join(",")}, and it does not move.` : null;
		return {
			...move,
			state,
			current,
			missing,
			down,
			error
		};
	});
}
function stateOf(move, current, moving) {
	if (moving !== void 0) return "moving";
	return current.join() === move.replicas.join() ? "done" : "elsewhere";
}
async function execute(client, moves, options) {
	const topics = await topicsNamed(client, moves.map(({ topic }) => topic));
	const wanted = new Set(moves.map(nameOf));
	const before = currentMoves(topics).filter((each) => wanted.has(nameOf(each)));
	if (options.json !== true && moves.length > 0) {
		printLine("Before, as a file for the way back:");
		printLine(planJson(before));
		printLine();
	}
	const outcomes = await alter(client, moves, options);
	const errors = new Map(outcomes.filter(({ errorCode }) => errorCode !== errorCodes.NONE).map((each) => [nameOf(each), outcomeText(each.errorCode, each.errorMessage)]));
	const begun = moves.filter((move) => !errors.has(nameOf(move)));
	const ended = begun.length === 0 ? [] : options.wait ? await waited(client, begun, options) : await progressOf(client, begun);
	const failed = moves.filter((move) => errors.has(nameOf(move))).map((move) => ({
		...move,
		state: "failed",
		current: before.find((each) => nameOf(each) === nameOf(move))?.replicas ?? [],
		missing: [],
		down: [],
		error: errors.get(nameOf(move)) ?? null
	}));
	tell([...ended, ...failed], options, options.wait ? [] : ended);
}
async function moveAll(client, moves) {
	if (moves.length === 0) return;
	const refused = (await alter(client, moves)).find(({ errorCode }) => errorCode !== errorCodes.NONE);
	if (refused !== void 0) {
		const why = outcomeText(refused.errorCode, refused.errorMessage);
		throw new CliError(`${nameOf(refused)} cannot be moved: ${why}`);
	}
	const lost = (await waited(client, moves)).find(({ error }) => error !== null);
	if (lost !== void 0) throw new CliError(`${nameOf(lost)}: ${lost.error}`);
}
async function waited(client, moves, options = {}) {
	process.once("SIGINT", leave);
	try {
		return await untilMoved(client, moves, options);
	} finally {
		process.off("SIGINT", leave);
	}
}
function leave() {
	process.stderr.write("\nThe partitions go on moving: trimaran reassign --list shows them, --cancel calls it off.\n");
	process.exit(130);
}
async function untilMoved(client, moves, options) {
	let doubts = 0;
	let told = "";
	const isLive = process.stderr.isTTY === true && options.json !== true;
	for (;;) {
		const progress = await progressOf(client, moves);
		const moving = progress.filter(({ state }) => state === "moving");
		const waiting = waitingText(moving);
		if (isLive) {
			const text = moving.length > 0 ? liveText(moving, moves) : "";
			process.stderr.write(`\r\u001b[K${text}`);
		} else if (waiting !== told && waiting !== "") process.stderr.write(`${waiting}\n`);
		told = waiting;
		const isDoubtful = progress.some(({ state }) => state === "elsewhere");
		if (moving.length === 0 && (!isDoubtful || ++doubts > doubtsMax)) return progress;
		await setTimeout(pollIntervalMs);
	}
}
function waitingText(moving) {
	const down = [...new Set(moving.flatMap((each) => each.down))].toSorted((a, b) => a - b);
	if (down.length === 0) return "";
	const blocked = moving.filter((each) => each.down.length > 0).length;
	const nodes = down.length === 1 ? "node" : "nodes";
	const verb = blocked === 1 ? "waits" : "wait";
	return `${count(blocked, "partition")} ${verb} for ${nodes} ${down.join(", ")}, which ${down.length === 1 ? "is" : "are"} down.`;
}
function liveText(moving, moves) {
	const moved = `${moves.length - moving.length} of ${count(moves.length, "partition")} moved`;
	const [first] = moving;
	const who = first === void 0 ? "" : `${nameOf(first)} waits for ${first.missing.join(", ")}`;
	return `${moved} · ${waitingText(moving) || who}`;
}
function tell(progress, options, alsoMoving) {
	if (options.json === true) printJson(progress.map(({ state, ...rest }) => ({
		...rest,
		state
	})));
	else {
		for (const each of progress) if (each.state === "done") printLine(`Moved ${nameOf(each)} to ${each.replicas.join(",")}.`);
		else if (each.error !== null) process.stderr.write(`${red("error:")} ${nameOf(each)}: ${each.error}\n`);
		for (const each of alsoMoving) if (each.state === "moving") printLine(`${nameOf(each)} moves to ${each.replicas.join(",")}: see --verify, --cancel.`);
	}
	const failed = progress.filter(({ state }) => state === "failed" || state === "elsewhere");
	if (failed.length > 0) process.exitCode = failed.length === progress.length ? exitCodes.failed : exitCodes.partly;
}
async function verify(client, moves, options) {
	const progress = await progressOf(client, moves);
	if (options.json === true) printJson(progress);
	else printLine(table([
		"PARTITION",
		"TARGET",
		"REPLICAS",
		"STATE",
		"WAITS FOR"
	], progress.map((each) => [
		nameOf(each),
		each.replicas.join(","),
		each.current.join(","),
		each.state,
		each.state === "moving" && each.missing.length > 0 ? each.missing.join(",") : "-"
	])));
	const done = progress.filter(({ state }) => state === "done").length;
	const isAnyOnItsWay = progress.some(({ state }) => state !== "failed" && state !== "elsewhere");
	if (done < progress.length) process.exitCode = isAnyOnItsWay ? exitCodes.partly : exitCodes.failed;
}
async function list(client, topics, options) {
	const moving = [...(await listed(client, null)).values()].filter(({ topic }) => topics.length === 0 || topics.includes(topic)).toSorted((a, b) => nameOf(a) < nameOf(b) ? -1 : 1);
	if (options.json === true) return printJson(moving);
	if (moving.length === 0) return printLine("Nothing is being reassigned.");
	const ids = (brokers) => brokers.length > 0 ? brokers.join(",") : "-";
	printLine(table([
		"PARTITION",
		"REPLICAS",
		"ADDING",
		"REMOVING"
	], moving.map((each) => [
		nameOf(each),
		ids(each.replicas),
		ids(each.adding),
		ids(each.removing)
	])));
}
async function cancel(client, topics, options) {
	const { file, partition } = options;
	if (partition !== void 0 && topics.length !== 1) throw new CliError("--partition needs one topic.", exitCodes.usage);
	const named = file === void 0 ? null : new Set(readPlan(file).map(nameOf));
	const items = (await alter(client, [...(await listed(client, null)).values()].filter((each) => (named?.has(nameOf(each)) ?? true) && (topics.length === 0 || topics.includes(each.topic)) && (partition === void 0 || each.partition === partition)).map(({ topic, partition: number }) => ({
		topic,
		partition: number,
		replicas: null
	})), options)).filter(({ errorCode }) => errorCode !== errorCodes.NO_REASSIGNMENT_IN_PROGRESS).map(({ errorCode, errorMessage, ...each }) => ({
		name: nameOf(each),
		ok: errorCode === errorCodes.NONE,
		error: errorCode === errorCodes.NONE ? null : outcomeText(errorCode, errorMessage)
	}));
	if (options.json === true) printJson(items);
	else if (items.length === 0) printLine("Nothing is being reassigned.");
	else for (const { name, ok, error } of items) if (ok) printLine(`Cancelled the reassignment of ${name}.`);
	else process.stderr.write(`${red("error:")} ${name}: ${error}\n`);
	const failed = items.filter(({ ok }) => !ok).length;
	if (failed > 0) process.exitCode = failed === items.length ? exitCodes.failed : exitCodes.partly;
}
async function generate(client, topics, options) {
	const metadata = await client.metadata(topics.length === 0 ? null : []);
	const brokers = options.brokers === void 0 ? metadata.brokers.map(({ nodeId }) => nodeId) : parseBrokers("--brokers", options.brokers);
	const named = topics.length === 0 ? metadata.topics : await topicsNamed(client, topics);
	const current = currentMoves(named);
	const proposed = propose(current, brokers, metadata, options.replicationFactor);
	if (options.json === true) {
		printJson({
			current: JSON.parse(planJson(current)),
			proposed: JSON.parse(planJson(proposed))
		});
		return;
	}
	process.stderr.write(`Now:\n${planJson(current)}\n\nProposed:\n`);
	printLine(planJson(proposed));
}
export { alter, currentMoves, evacuate, listed, moveAll, parseBrokers, propose, readPlan, reassign };

//# sourceMappingURL=reassign.js.map