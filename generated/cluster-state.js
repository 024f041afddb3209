import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { UsageError } from "./tool.js";
// packages/cluster/src/processes/state.ts
const nodePortOffset = 1e3;
const httpPortOffset = 2e3;
const defaultDirectory = ".trimaran/cluster";
const stateFile = (directory) => join(directory, "cluster.json");
const nodeDirectory = (directory, id) => join(directory, `node-${id}`);
const logFile = (directory, id) => join(nodeDirectory(directory, id), "node.log");
const pidFile = (directory, id) => join(nodeDirectory(directory, id), "node.pid");
function readState(directory) {
	const file = stateFile(directory);
	return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null;
}
function requireState(directory) {
	const state = readState(directory);
	if (state === null) throw new UsageError(`There is no cluster in ${resolve(directory)}. Start one with: trimaran cluster up --dir ${directory}`);
	return state;
}
function writeState(directory, state) {
	mkdirSync(directory, { recursive: true });
	const temporary = `${stateFile(directory)}.tmp`;
	writeFileSync(temporary, `${JSON.stringify(state, null, 2)}\n`);
	renameSync(temporary, stateFile(directory));
}
function requireNode(state, id) {
	const node = state.nodes.find((candidate) => candidate.id === id);
	if (node === void 0) {
		const ids = state.nodes.map((candidate) => candidate.id).join(", ");
		throw new UsageError(`There is no node ${id}; the cluster has nodes ${ids}.`);
	}
	return node;
}
const bootstrapServersOf = (nodes) => nodes.map(({ port }) => `127.0.0.1:${port}`).join(",");
function writePid(directory, id, pid) {
	writeFileSync(pidFile(directory, id), `${pid}\n`);
}
function readPid(directory, id) {
	const file = pidFile(directory, id);
	if (!existsSync(file)) return null;
	const pid = Number(readFileSync(file, "utf8"));
	return Number.isInteger(pid) && pid > 0 && isNode(pid, nodeDirectory(directory, id)) ? pid : null;
}
function isNode(pid, ownDirectory) {
	try {
		process.kill(pid, 0);
	} catch {
		return false;
	}
	try {
		const commandLine = readFileSync(`/proc/${pid}/cmdline`, "utf8");
		return commandLine === "" ? isBeingLoaded(pid) : commandLine.includes(resolve(ownDirectory));
	} catch {
		return !existsSync("/proc");
	}
}
const exitingFlag = 4;
function isBeingLoaded(pid) {
	const [, parent, , , , , flags] = processFields(pid);
	return Number(parent) === process.pid && (Number(flags) & exitingFlag) === 0;
}
function processState(directory, id) {
	const pid = readPid(directory, id);
	if (pid === null) return "down";
	const [state] = processFields(pid);
	if (state === void 0) return existsSync("/proc") ? "down" : "running";
	if (state === "Z" || state === "X") return "down";
	return state === "T" || state === "t" ? "paused" : "running";
}
function processFields(pid) {
	try {
		const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
		return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
	} catch {
		return [];
	}
}
export { bootstrapServersOf, defaultDirectory, httpPortOffset, logFile, nodeDirectory, nodePortOffset, processFields, processState, readPid, readState, requireNode, requireState, writePid, writeState };

//# sourceMappingURL=cluster-state.js.map