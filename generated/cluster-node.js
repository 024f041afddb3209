import { setTimeout } from "node:timers/promises";
import { CliError, UsageError, count } from "./tool.js";
import { isLed, look, requireUsableConfig, signal, spawnNode, stopNodes, tellIgnored, waitUntilGone, waitUntilReady } from "./cluster-processes.js";
import { processState, readPid, requireNode, requireState } from "./cluster-state.js";
import { printJson, printLine } from "./output2.js";
// packages/cli/src/commands/cluster-node.ts
const signals = {
	kill: "SIGKILL",
	pause: "SIGSTOP",
	resume: "SIGCONT"
};
async function actOnNode(action, id, options) {
	const state = requireState(options.dir);
	requireNode(state, id);
	const pid = readPid(options.dir, id);
	if (pid === null) throw new CliError(`Node ${id} is not running.`);
	if (action === "stop") {
		await tellLoss(options.dir, state, id);
		await stopNodes(options.dir, [id]);
	} else signal(pid, signals[action]);
	if (action === "kill") await waitUntilGone(options.dir, id, 5e3);
	printState(id, options);
}
async function restartNodes(id, options) {
	if (options.rolling === true !== (id === void 0)) throw new UsageError("Name one node, or all of them with --rolling.");
	if (id === void 0) return rollingRestart(options);
	const state = requireState(options.dir);
	requireNode(state, id);
	await restart(options.dir, state, id);
	if (options.wait !== false) await caughtUp(options.dir, state, id);
	printState(id, options);
}
function printState(id, { dir, json }) {
	const state = processState(dir, id);
	if (json === true) printJson({
		id,
		state,
		pid: readPid(dir, id)
	});
	else printLine(`Node ${id} is ${state}.`);
}
async function restart(directory, state, id) {
	await requireUsableConfig(directory, state, id);
	await tellIgnored();
	await stopNodes(directory, [id]);
	spawnNode(directory, state, id);
	const node = requireNode(state, id);
	await waitUntilReady(directory, {
		...state,
		nodes: [node]
	});
}
async function rollingRestart(options) {
	const state = requireState(options.dir);
	const { nodes, controller } = await look(options.dir, state);
	const ill = nodes.find((node) => node.state !== "running");
	if (ill !== void 0) throw new CliError(`Node ${ill.id} is ${ill.state}, and a restart takes another one away. First: trimaran cluster restart ${ill.id}`);
	const ids = nodes.map(({ id }) => id).toSorted((a, b) => Number(a === controller) - Number(b === controller));
	for (const [at, id] of ids.entries()) {
		await restart(options.dir, state, id);
		await caughtUp(options.dir, state, id);
		if (options.json !== true) printLine(`${at + 1}/${ids.length} · node ${id} runs, with every record`);
	}
	if (options.json === true) printJson({ restarted: ids });
}
const lookEveryMs = 200;
const tellEveryMs = 2e3;
async function caughtUp(directory, state, id) {
	let toldMs = performance.now();
	for (;;) {
		const view = await look(directory, state);
		const left = behind(view, id);
		if (left === 0) return;
		if (processState(directory, id) !== "running") throw new CliError(`Node ${id} has stopped again.`);
		if (performance.now() - toldMs > tellEveryMs) {
			toldMs = performance.now();
			process.stderr.write(`Node ${id} runs; it catches up on ${count(left, "partition")}…\n`);
		}
		await setTimeout(lookEveryMs);
	}
}
const behind = (view, id) => view.topics.flatMap((topic) => topic.partitions).filter((partition) => partition.replicas.includes(id) && !partition.isr.includes(id)).filter((partition) => isLed(partition, view.nodes)).length;
async function tellLoss(directory, state, id) {
	if (state.nodes.length === 1) return;
	const { quorum, topics } = await look(directory, state);
	const left = quorum.answering.filter((voter) => voter !== id);
	const losses = [];
	if (quorum.canDecide && left.length * 2 <= quorum.voters.length) losses.push(`leaves ${left.length} of ${count(quorum.voters.length, "voter")}: no topic, config or leader can change`);
	const refusing = topics.flatMap((topic) => topic.partitions).filter(({ isr, minInSyncReplicas }) => isr.includes(id) && isr.length <= minInSyncReplicas);
	if (refusing.length > 0) losses.push(`takes ${count(refusing.length, "partition")} below min.insync.replicas: writes are refused`);
	if (losses.length === 0) return;
	process.stderr.write(`Stopping node ${id} ${losses.join(", and ")}.\nBack again: trimaran cluster restart ${id}\n`);
}
export { actOnNode, restartNodes };

//# sourceMappingURL=cluster-node.js.map