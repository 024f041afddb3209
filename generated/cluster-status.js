import { setTimeout } from "node:timers/promises";
import { leaderlessLines } from "./server.js";
import { isInternal, isLed, look, quorumFault } from "./cluster-processes.js";
import { bootstrapServersOf, requireState } from "./cluster-state.js";
import { count, exitCodes } from "./tool.js";
import { bold, dim, green, printJson, red, table, yellow } from "./output2.js";
// packages/cli/src/commands/cluster-status.ts
const partitionRowsMax = 40;
const diskWaitMsMax = 3e3;
const namesMax = 5;
async function status(options) {
	const state = requireState(options.dir);
	const see = () => look(options.dir, state, (topic) => options.excludeInternal !== true || !isInternal(topic));
	if (options.watch === void 0) {
		const view = await see();
		if (options.json === true) printJson(view);
		else process.stdout.write(`${draw(view).join("\n")}\n`);
		if (options.check === true && faultsOf(view).length > 0) process.exitCode = exitCodes.partly;
		return;
	}
	const pauseMs = (typeof options.watch === "string" ? Number(options.watch) : 1) * 1e3;
	for (;;) {
		const view = await see();
		const last = dim(`${new Date().toLocaleTimeString()} · Ctrl-C ends`);
		process.stdout.write(`\u001b[H\u001b[2J${fitted(draw(view)).join("\n")}\n${last}\n`);
		await setTimeout(pauseMs);
	}
}
function fitted(lines) {
	const room = (process.stdout.rows ?? 1e400) - 3;
	if (lines.length <= room) return lines;
	return [...lines.slice(0, room - 1), dim(`… ${count(lines.length - room + 1, "line")} more`)];
}
function faultsOf(view) {
	const partitions = view.topics.flatMap((topic) => topic.partitions);
	const stateOf = (id) => view.nodes.find((node) => node.id === id)?.state ?? "gone";
	const quorum = quorumFault(view.quorum, stateOf);
	const offline = partitions.filter((partition) => !isLed(partition, view.nodes));
	const refusing = partitions.filter((partition) => partition.refusesWrites);
	const short = partitions.filter((partition) => partition.isr.length < partition.replicas.length);
	const total = count(partitions.length, "partition");
	return [
		...quorum === null ? [] : [red(quorum)],
		...offline.length === 0 ? [] : [red(`OFFLINE: ${offline.length} of ${total}${named(offline)}`)],
		...refusing.length === 0 ? [] : [red(`WRITES REFUSED: ${refusing.length} of ${total}${named(refusing)}`), dim("  fewer replicas are in sync than min.insync.replicas asks for")],
		...view.nodes.filter(({ diskWaitMs }) => diskWaitMs > diskWaitMsMax).map(({ id, diskWaitMs }) => yellow(`node ${id} has been waiting for its disk for ${Math.round(diskWaitMs / 1e3)} s`)),
		...short.length === 0 ? [] : [yellow(`${count(short.length, "partition")} under-replicated`)]
	];
}
function named(partitions) {
	const names = partitions.toSorted((a, b) => Number(isInternal(a.topic)) - Number(isInternal(b.topic))).map(({ topic, partition }) => `${topic}-${partition}`);
	const others = names.length > namesMax ? ", …" : "";
	return ` (${names.slice(0, namesMax).join(", ")}${others})`;
}
const stateText = (state) => state === "running" ? green(state) : state === "down" || state === "unresponsive" ? red(state) : yellow(state);
const lastWordsLengthMax = 60;
function lastWordsText({ lastWords }) {
	const [line = ""] = (lastWords ?? "").split("\n");
	return line.length > lastWordsLengthMax ? `${line.slice(0, 59)}…` : line;
}
function draw(view) {
	const nodes = table([
		"NODE",
		"STATE",
		"ROLES",
		"PORT",
		"PID",
		"LEADS",
		"REPLICAS",
		""
	], view.nodes.map((node) => [
		node.id,
		stateText(node.state),
		node.roles.join("+") || "-",
		node.port,
		node.pid ?? "-",
		node.leaderOf,
		node.replicaOf,
		node.id === view.controller ? bold("active controller") : lastWordsText(node)
	]));
	const topics = view.topics.toSorted((a, b) => Number(isInternal(a.name)) - Number(isInternal(b.name)));
	const partitions = topics.flatMap((topic) => topic.partitions);
	const faults = faultsOf(view);
	const controller = view.controller < 0 ? red("none") : view.controller;
	const body = partitions.length > partitionRowsMax ? drawTopics({
		...view,
		topics
	}) : drawPartitions(partitions);
	const leaderless = leaderlessLines(partitions.flatMap((partition) => partition.leaderless ?? []), bootstrapServersOf(view.nodes));
	return [
		...faults.length > 0 ? faults : [green(`${count(partitions.length, "partition")}, every replica in sync`)],
		`cluster ${bold(view.clusterId)} · controller ${controller} (epoch ${view.epoch})`,
		"",
		nodes,
		"",
		partitions.length === 0 ? dim("no topics yet") : body,
		...leaderless.length === 0 ? [] : ["", ...leaderless]
	].flatMap((part) => part.split("\n"));
}
function drawPartitions(partitions) {
	return table([
		"TOPIC",
		"PARTITION",
		"LEADER",
		"EPOCH",
		"ISR",
		"OUT OF ISR",
		"HW",
		"LEO"
	], partitions.map((partition) => {
		const out = partition.replicas.filter((id) => !partition.isr.includes(id));
		return [
			partition.topic,
			partition.partition,
			partition.leader < 0 ? red("none") : partition.leader,
			partition.leaderEpoch,
			partition.isr.join(","),
			out.length === 0 ? "-" : yellow(out.join(",")),
			partition.highWatermark ?? "-",
			partition.logEndOffset ?? "-"
		];
	}));
}
function drawTopics(view) {
	const isIll = (partition) => !isLed(partition, view.nodes) || partition.isr.length < partition.replicas.length;
	const topics = table([
		"TOPIC",
		"PARTITIONS",
		"OFFLINE",
		"UNDER-REPLICATED",
		"END OFFSETS"
	], view.topics.map((topic) => [
		topic.name,
		topic.partitions.length,
		topic.partitions.filter((partition) => !isLed(partition, view.nodes)).length,
		topic.partitions.filter((partition) => partition.isr.length < partition.replicas.length).length,
		topic.partitions.reduce((sum, partition) => sum + (partition.highWatermark ?? 0), 0)
	]));
	const ill = view.topics.flatMap((topic) => topic.partitions).filter(isIll);
	if (ill.length === 0) return topics;
	const more = ill.length > partitionRowsMax ? dim(`\n… and ${ill.length - partitionRowsMax} more`) : "";
	return `${topics}\n\n${drawPartitions(ill.slice(0, partitionRowsMax))}${more}`;
}
export { status };

//# sourceMappingURL=cluster-status.js.map