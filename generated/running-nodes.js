import { createHash } from "node:crypto";
import { chmodSync, linkSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { processFields } from "./cluster-state.js";
// packages/cli/src/scripts/running-nodes.ts
const directory = () => join(tmpdir(), "trimaran-nodes");
const fileOf = (pid) => join(directory(), `${pid}.json`);
function announceNode(node) {
	try {
		makeDirectory();
		const entry = {
			...node,
			startedAt: startOf(node.pid)
		};
		renameSync(draft(entry), fileOf(node.pid));
	} catch {
		return;
	}
	process.once("exit", () => rmSync(fileOf(node.pid), { force: true }));
}
function draft(content) {
	const path = join(directory(), `${content.pid}.draft`);
	writeFileSync(path, `${JSON.stringify(content)}\n`, { mode: 420 });
	return path;
}
function makeDirectory() {
	mkdirSync(directory(), { recursive: true });
	if (statSync(directory()).uid === process.getuid?.()) chmodSync(directory(), 1023);
}
function isFirst(cluster) {
	const name = createHash("sha256").update(cluster).digest("hex").slice(0, 16);
	const file = join(directory(), `${name}.first`);
	const own = {
		pid: process.pid,
		startedAt: startOf(process.pid)
	};
	try {
		makeDirectory();
		const written = draft(own);
		try {
			linkSync(written, file);
		} finally {
			rmSync(written);
		}
		process.once("exit", () => rmSync(file, { force: true }));
		return true;
	} catch (error) {
		if (error.code !== "EEXIST") return true;
	}
	const holder = readEntry(file);
	if (holder !== null && isAlive(holder)) return holder.pid === process.pid;
	clear(file);
	return false;
}
function runningNodes() {
	const found = [];
	for (const name of filesIn(directory())) {
		const file = join(directory(), name);
		const node = readEntry(file);
		if (node !== null && isAlive(node) && isTrusted(file, node.pid)) found.push(node);
		else if (node === null || !isAlive(node)) clear(file);
	}
	return found.toSorted((a, b) => a.nodeId - b.nodeId);
}
function readEntry(file) {
	try {
		return JSON.parse(readFileSync(file, "utf8"));
	} catch {
		return null;
	}
}
function isAlive({ pid, startedAt }) {
	try {
		process.kill(pid, 0);
	} catch (error) {
		if (error.code !== "EPERM") return false;
	}
	return startOf(pid) === startedAt;
}
function isTrusted(file, pid) {
	try {
		const { uid } = statSync(file);
		const own = process.getuid?.() ?? uid;
		return uid === (statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid ?? own) && (uid === own || uid === 0 || own === 0);
	} catch {
		return false;
	}
}
function clear(file) {
	try {
		rmSync(file, { force: true });
	} catch {}
}
function filesIn(path) {
	try {
		return readdirSync(path).filter((name) => name.endsWith(".json"));
	} catch {
		return [];
	}
}
const startOf = (pid) => processFields(pid)[19] ?? "";
export { announceNode, isFirst, runningNodes };

//# sourceMappingURL=running-nodes.js.map