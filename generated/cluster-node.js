import { CliError, count, exitCodes, printJson, printLine } from "./client2.js";
import { setTimeout } from "node:timers/promises";
import "./output.js";
import { isLed, look, processState, readPid, requireNode, requireState, requireUsableConfig, signal, spawnNode, stopNodes, tellIgnored, waitUntilGone, waitUntilReady } from "./cluster-processes.js";
// packages/cli/src/commands/cluster-node.ts
async function one(action, id, options) {
	const state = requireState(options.dir);
	requireNode(state, id);
	const pid = readPid(options.dir, id);
	if (action !== "restart" && pid === null) throw new CliError(`Node ${id} is not running.`);
	switch (action) {
		case "kill":
			signal(pid, "SIGKILL");
			await waitUntilGone(options.dir, id, 5e3);
			break;
		case "stop":
			await tellLoss(options.dir, state, id);
			await stopNodes(options.dir, [id]);
			break;
		case "pause":
			signal(pid, "SIGSTOP");
			break;
		case "resume":
			signal(pid, "SIGCONT");
			break;
		case "restart":
			await restart(options.dir, state, id);
			if (options.wait !== false) await caughtUp(options.dir, state, id);
			break;
		default: throw new CliError(`unknown action ${action}`, exitCodes.usage);
	}
	const now = processState(options.dir, id);
	if (options.json === true) printJson({
		id,
		state: now,
		pid: readPid(options.dir, id)
	});
	else printLine(`Node ${id} is ${now}.`);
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
export { one, rollingRestart };

//# sourceMappingURL=cluster-node.js.map