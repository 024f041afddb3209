import { beside, randomUuid } from "./common.js";
import { explainStatus, textOfFile } from "./server.js";
import { CliError, UsageError, count, parseOverrides } from "./tool.js";
import { bootstrapServersOf, httpPortOffset, logFile, nodeDirectory, nodePortOffset, processState, readPid, writePid, writeState } from "./cluster-state.js";
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, readSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { tmpdir } from "node:os";
import { createServer } from "node:net";
import { setTimeout } from "node:timers/promises";
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
// packages/cluster/src/processes/wait-until.ts
async function until(what, attempt, timeoutMs = 3e4, pauseMs = 20) {
	const deadlineMs = performance.now() + timeoutMs;
	for (;;) {
		const result = await attempt();
		if (result !== false && result !== null && result !== void 0) return result;
		if (performance.now() > deadlineMs) throw new CliError(`Waited ${timeoutMs / 1e3} s in vain until ${what}.`);
		await setTimeout(pauseMs);
	}
}
async function untilHealed(problem, timeoutMs, longestMs = timeoutMs) {
	const startedMs = performance.now();
	let changedMs = startedMs;
	let before = null;
	for (;;) {
		const why = await problem();
		if (why === null) return;
		const nowMs = performance.now();
		if (why !== before) changedMs = nowMs;
		before = why;
		if (nowMs - changedMs > timeoutMs || nowMs - startedMs > longestMs) {
			const seconds = Math.round((nowMs - startedMs) / 1e3);
			throw new CliError(`The cluster did not heal within ${seconds} s: ${why}.`);
		}
		await setTimeout(50);
	}
}
// packages/cluster/src/processes/shell-environment.ts
const isOfKafka = (name) => name.startsWith("KAFKA_");
const shellEnvironment = () => Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOfKafka(name)));
async function ignoredNames() {
	const names = Object.keys(process.env).filter(isOfKafka);
	if (names.length === 0) return [];
	const { brokerConfigDef } = await import("./src.js");
	const keyOf = (name) => name.replace(/^KAFKA_(CFG_)?/, "").toLowerCase().replaceAll("_", ".");
	return names.filter((name) => brokerConfigDef(keyOf(name)) !== void 0);
}
async function tellIgnored() {
	const names = await ignoredNames();
	if (names.length === 0) return;
	process.stderr.write(`notice: the nodes do not get ${names.join(", ")} of this shell; give them settings with --override key=value.\n`);
}
// packages/cluster/src/processes/node-log.ts
const logBytesMax = 67108864;
const tailBytes = 32768;
function rotateLog(directory, id) {
	const file = logFile(directory, id);
	if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > logBytesMax) renameSync(file, `${file}.1`);
}
const lastLogLines = (directory, id, lines) => endOfLog(directory, id, tailBytes).trimEnd().split("\n").slice(-lines).join("\n");
function endOfLog(directory, id, bytesMax) {
	let file;
	try {
		file = openSync(logFile(directory, id), "r");
	} catch {
		return "";
	}
	try {
		const { size } = fstatSync(file);
		const bytes = Buffer.alloc(Math.min(size, bytesMax));
		const length = readSync(file, bytes, 0, bytes.length, size - bytes.length);
		return bytes.toString("utf8", 0, length);
	} finally {
		closeSync(file);
	}
}
const fatalLevel = 60;
function lastWords(directory, id) {
	const line = lastLogLines(directory, id, 1);
	if (line.startsWith("error: ")) return line.slice(7);
	try {
		const { level, msg, err } = JSON.parse(line);
		return level === fatalLevel ? err?.message ?? msg ?? null : null;
	} catch {
		return null;
	}
}
// packages/cluster/src/processes/processes.ts
const nodeProcess = fileURLToPath(beside(import.meta, "node-process"));
const mallocSettings = {
	MALLOC_ARENA_MAX: "1",
	MALLOC_TRIM_THRESHOLD_: String(0xc00000),
	MALLOC_MMAP_THRESHOLD_: String(4194304)
};
const nodeEnvironment = {
	NODE_COMPILE_CACHE: join(tmpdir(), "node-compile-cache"),
	...mallocSettings
};
const stopTimeoutMs = 2e4;
function spawnNode(directory, state, id) {
	const own = nodeDirectory(directory, id);
	rotateLog(directory, id);
	const log = openSync(logFile(directory, id), "a");
	try {
		const child = spawn(process.execPath, [nodeProcess, resolve(own, "server.properties")], {
			detached: true,
			stdio: [
				"ignore",
				log,
				log
			],
			env: {
				...nodeEnvironment,
				...shellEnvironment(),
				CLUSTER_ID: state.clusterId
			}
		});
		if (child.pid === void 0) throw new CliError(`Node ${id} could not be started.`);
		child.unref();
		writePid(directory, id, child.pid);
		return child.pid;
	} finally {
		closeSync(log);
	}
}
async function waitUntilGone(directory, id, timeoutMs) {
	const deadlineMs = performance.now() + timeoutMs;
	while (readPid(directory, id) !== null) {
		if (performance.now() > deadlineMs) return false;
		await setTimeout(20);
	}
	return true;
}
async function stopNodes(directory, ids) {
	for (const id of ids) {
		const pid = readPid(directory, id);
		if (pid === null) continue;
		signal(pid, "SIGCONT");
		signal(pid, "SIGTERM");
	}
	const stubborn = (await Promise.all(ids.map(async (id) => ({
		id,
		gone: await waitUntilGone(directory, id, stopTimeoutMs)
	})))).filter((each) => !each.gone).map((each) => each.id);
	for (const id of stubborn) {
		const pid = readPid(directory, id);
		if (pid !== null) signal(pid, "SIGKILL");
	}
	return stubborn;
}
function signal(pid, name) {
	try {
		process.kill(pid, name);
	} catch (error) {
		if (error.code !== "ESRCH") throw error;
	}
}
function portTaken(port) {
	return new Promise((settle) => {
		const probe = createServer();
		probe.once("error", (error) => settle(error.code ?? error.message));
		probe.listen({
			port,
			host: "127.0.0.1",
			exclusive: true
		}, () => probe.close(() => settle(null)));
	});
}
// packages/cluster/src/processes/node-status.ts
const { get } = process.getBuiltinModule("node:http");
const statusTimeoutMs = 500;
const isInternal = (topic) => topic.startsWith("__");
async function fetchStatus(node, timeoutMs = statusTimeoutMs) {
	const text = await fetchText(node, "/status", timeoutMs);
	try {
		return text === null ? null : JSON.parse(text);
	} catch {
		return null;
	}
}
function fetchText(node, path, timeoutMs) {
	return new Promise((settle) => {
		const request = get({
			host: "127.0.0.1",
			port: node.httpPort,
			path,
			timeout: timeoutMs
		}, (response) => {
			const chunks = [];
			response.on("data", (chunk) => chunks.push(chunk));
			response.on("error", () => settle(null));
			response.on("end", () => {
				settle(response.statusCode === 200 ? Buffer.concat(chunks).toString() : null);
			});
		});
		request.on("timeout", () => request.destroy());
		request.on("error", () => settle(null));
		request.on("close", () => settle(null));
	});
}
// packages/cluster/src/processes/process-cluster.ts
var ProcessCluster = class {
	directory;
	state;
	#statusTimeoutMs;
	#killAll = () => this.signalAll("SIGKILL");
	constructor(directory, state, statusTimeoutMs) {
		this.directory = directory;
		this.state = state;
		this.#statusTimeoutMs = statusTimeoutMs;
	}
	get nodeIds() {
		return this.state.nodes.map(({ id }) => id);
	}
	get bootstrapServers() {
		return bootstrapServersOf(this.state.nodes);
	}
	pid(nodeId) {
		const pid = readPid(this.directory, nodeId);
		if (pid === null) throw new CliError(`Node ${nodeId} has died by itself; see its node.log.`);
		return pid;
	}
	signalAll(name) {
		for (const nodeId of this.nodeIds) {
			const pid = readPid(this.directory, nodeId);
			if (pid !== null) signal(pid, name);
		}
	}
	killOnExit() {
		process.on("exit", this.#killAll);
	}
	destroy({ keepsFiles = false } = {}) {
		this.#killAll();
		process.off("exit", this.#killAll);
		if (!keepsFiles) rmSync(this.directory, {
			recursive: true,
			force: true,
			maxRetries: 5
		});
	}
	async statuses() {
		const asked = this.state.nodes.map((node) => fetchStatus(node, this.#statusTimeoutMs));
		return (await Promise.all(asked)).filter((status) => status !== null).toSorted((a, b) => b.metadataOffset - a.metadataOffset);
	}
	async problem({ topics, except = [] } = {}) {
		const statuses = new Map((await this.statuses()).map((status) => [status.nodeId, status]));
		const nodeIds = this.nodeIds.filter((id) => !except.includes(id));
		for (const nodeId of nodeIds) {
			const status = statuses.get(nodeId);
			if (status === void 0) return `node ${nodeId} does not answer`;
			if (status.broker?.state !== "RUNNING") return `node ${nodeId} is ${status.broker?.state}`;
			if (status.controllerId < 0) return `node ${nodeId} knows no controller`;
			for (const each of status.partitions) {
				const { topic, partition, leader, isr, replicas } = each;
				if (topics !== void 0 && !topics.includes(topic)) continue;
				const behind = replicas.filter((id) => !isr.includes(id) && !except.includes(id)).map((id) => `; node ${id} ${progressText(statuses.get(id), each)}`);
				if (leader >= 0 && behind.length === 0) continue;
				return `${topic}-${partition} has leader ${leader} and ISR ${isr.join()} of ${replicas.join()}${behind.join("")}`;
			}
			const live = status.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id);
			const missing = nodeIds.find((id) => !live.includes(id));
			if (missing !== void 0) return `node ${nodeId} does not see node ${missing} as alive`;
		}
		return null;
	}
};
function progressText(status, { topicId, partition }) {
	const own = status?.partitions.find((each) => each.topicId === topicId && each.partition === partition);
	return own?.local ? `is at offset ${own.local.logEndOffset}` : "has no copy yet";
}
// packages/cluster/src/processes/settings.ts
const settingsOf = (state, node) => new Map(Object.entries({
	...state.settings,
	...node.settings
}));
function withOverrides(state, overrides) {
	const given = parseOverrides(overrides.filter((text) => text.includes("=")));
	const takenBack = overrides.filter((text) => !text.includes("="));
	for (const key of takenBack) requireSetting(state, key);
	const changed = new Set([...given.keys(), ...takenBack]);
	const without = (settings = {}) => Object.fromEntries(Object.entries(settings).filter(([key]) => !changed.has(key)));
	return {
		...state,
		nodes: state.nodes.map((node) => node.settings === void 0 ? node : {
			...node,
			settings: without(node.settings)
		}),
		settings: {
			...without(state.settings),
			...Object.fromEntries(given)
		}
	};
}
function requireSetting({ settings, nodes }, key) {
	const known = [settings, ...nodes.map((node) => node.settings)].flatMap((each) => Object.keys(each ?? {}));
	if (known.includes(key)) return;
	const there = known.length === 0 ? "none" : [...new Set(known)].join(", ");
	throw new UsageError(`--override wants key=value, not "${key}". A key alone takes a setting of the cluster back to its default, and the cluster has ${there}.`);
}
async function shownSettings(settings = {}) {
	const entries = Object.entries(settings);
	if (entries.length === 0) return {};
	const { isPublic } = await import("./known-keys.js");
	return Object.fromEntries(entries.map(([key, value]) => [key, isPublic(key) ? value : "[hidden]"]));
}
// packages/cluster/src/processes/node-config.ts
const configFile = (directory, id) => join(nodeDirectory(directory, id), "server.properties");
const writtenFile = (directory, id) => join(nodeDirectory(directory, id), ".server.properties.written");
function nodeSettings(state, node) {
	const voters = state.nodes.filter((each) => each.joined !== true).map((voter) => `${voter.id}@127.0.0.1:${voter.nodePort}`).join(",");
	const servers = state.nodes.filter((each) => each.id !== node.id).map((each) => `127.0.0.1:${each.nodePort}`).join(",");
	const replicas = String(Math.min(3, state.nodes.length));
	const inSyncMin = state.nodes.length >= 3 ? "2" : "1";
	return new Map([
		["process.roles", "broker,controller"],
		["node.id", String(node.id)],
		node.joined === true ? ["controller.quorum.bootstrap.servers", servers] : ["controller.quorum.voters", voters],
		["controller.listener.names", "CONTROLLER"],
		["listeners", `PLAINTEXT://127.0.0.1:${node.port},CONTROLLER://127.0.0.1:${node.nodePort}`],
		["advertised.listeners", `PLAINTEXT://127.0.0.1:${node.port}`],
		["http.listener", `127.0.0.1:${node.httpPort}`],
		["default.replication.factor", replicas],
		["offsets.topic.replication.factor", replicas],
		["transaction.state.log.replication.factor", replicas],
		["transaction.state.log.min.isr", inSyncMin],
		["min.insync.replicas", inSyncMin],
		["group.initial.rebalance.delay.ms", "0"]
	]);
}
const propertiesText = (settings) => [...settings].map(([key, value]) => `${key}=${value}\n`).join("");
const serverProperties = (state, node, overrides) => propertiesText(new Map([...nodeSettings(state, node), ...overrides]));
function writeNodeConfig(directory, state, node, overrides) {
	mkdirSync(nodeDirectory(directory, node.id), { recursive: true });
	const data = `log.dirs=${resolve(nodeDirectory(directory, node.id), "data")}\n`;
	const text = `${preface}${serverProperties(state, node, overrides)}${data}`;
	writeFileSync(configFile(directory, node.id), text);
	writeFileSync(writtenFile(directory, node.id), text);
}
const preface = `# Written by trimaran cluster up. A key that you change or add here stays with this node;
# for every node: trimaran cluster up --override key=value
`;
async function withEdits(directory, state) {
	const edits = [];
	const nodes = [];
	for (const node of state.nodes) {
		const edited = await editsOf(directory, node.id);
		if (edited.length === 0) {
			nodes.push(node);
			continue;
		}
		const own = new Map(Object.entries(node.settings ?? {}));
		const before = settingsOf(state, node);
		for (const [key, value] of edited) {
			if (before.get(key) === value) continue;
			if (value !== void 0) own.set(key, value);
			else if (!own.delete(key)) continue;
			edits.push(value === void 0 ? `node ${node.id}: no ${key}` : `node ${node.id}: ${key}=${value}`);
		}
		nodes.push({
			...node,
			settings: Object.fromEntries(own)
		});
	}
	return {
		state: {
			...state,
			nodes
		},
		edits
	};
}
async function editsOf(directory, id) {
	const [now, written] = [configFile(directory, id), writtenFile(directory, id)].map(textOf);
	if (now === void 0 || written === void 0 || now === written) return [];
	const { parseProperties } = await import("./properties-file.js");
	const [after, before] = [parseProperties(now), parseProperties(written)];
	return [...new Set([...before.keys(), ...after.keys()])].filter((key) => before.get(key) !== after.get(key) && !ownKeys.has(key)).map((key) => [key, after.get(key)]);
}
async function settingsInFile(directory, id) {
	const { parseProperties } = await import("./properties-file.js");
	return parseProperties(textOf(configFile(directory, id)) ?? "");
}
async function requireUsableConfig(directory, state, id) {
	const { loadConfig } = await import("./server-config.js");
	const file = configFile(directory, id);
	try {
		loadConfig({
			file: textOf(file) ?? "",
			environment: { CLUSTER_ID: state.clusterId }
		});
	} catch (error) {
		const what = error instanceof Error ? error.message : String(error);
		throw new CliError(`${file}: ${what}. The node is left as it is.`);
	}
}
function textOf(file) {
	try {
		return textOfFile(readFileSync(file));
	} catch {
		return;
	}
}
const ownKeys = new Set([
	"process.roles",
	"node.id",
	"controller.quorum.bootstrap.servers",
	"controller.quorum.voters",
	"controller.listener.names",
	"listeners",
	"advertised.listeners",
	"http.listener",
	"log.dirs"
]);
// packages/cluster/src/processes/startup.ts
const readyTimeoutMs = 3e4;
const readyPauseMs = 25;
function newCluster(nodes, port) {
	return {
		clusterId: randomUuid({ bytes: (count) => crypto.getRandomValues(new Uint8Array(count)) }),
		nodes: Array.from({ length: nodes }, (_, at) => ({
			id: at + 1,
			port: port + at,
			nodePort: port + nodePortOffset + at,
			httpPort: port + httpPortOffset + at
		}))
	};
}
async function startNodes(directory, state, nodes, overridesOf) {
	await Promise.all(nodes.map(requirePorts));
	writeState(directory, state);
	for (const node of nodes) {
		writeNodeConfig(directory, state, node, overridesOf(node));
		spawnNode(directory, state, node.id);
	}
	await waitUntilReady(directory, state);
}
async function joinNode(directory, state, settings) {
	const last = state.nodes.reduce((a, b) => a.id > b.id ? a : b);
	const node = {
		id: last.id + 1,
		port: last.port + 1,
		nodePort: last.nodePort + 1,
		httpPort: last.httpPort + 1,
		joined: true,
		settings
	};
	await requirePorts(node);
	const grown = {
		...state,
		nodes: [...state.nodes, node]
	};
	writeState(directory, grown);
	writeNodeConfig(directory, grown, node, settingsOf(grown, node));
	spawnNode(directory, grown, node.id);
	await waitUntilReady(directory, {
		...grown,
		nodes: [node]
	});
	return node;
}
async function requirePorts(node) {
	for (const port of [
		node.port,
		node.nodePort,
		node.httpPort
	]) {
		const taken = await portTaken(port);
		if (taken !== null) throw new CliError(`Port ${port} for node ${node.id} cannot be used (${taken}). Choose others with --port, or stop what holds it.`);
	}
}
async function waitUntilReady(directory, state) {
	const deadlineMs = performance.now() + readyTimeoutMs;
	for (const node of state.nodes) while (!isReady(await fetchStatus(node))) {
		await failIfDead(directory, state);
		if (performance.now() > deadlineMs) throw new CliError(`The cluster did not become ready in ${readyTimeoutMs / 1e3} s; see ${logFile(directory, node.id)}.`);
		await setTimeout(readyPauseMs);
	}
}
const isReady = (status) => status !== null && status.controllerId >= 0 && status.broker?.state === "RUNNING";
async function failIfDead(directory, state) {
	const dead = state.nodes.find((node) => readPid(directory, node.id) === null);
	if (dead === void 0) return;
	const said = lastLogLines(directory, dead.id, 8);
	await stopNodes(directory, state.nodes.map((node) => node.id));
	throw new CliError(`Node ${dead.id} did not start. The end of ${logFile(directory, dead.id)}:\n${said}`);
}
// packages/cluster/src/processes/node-control.ts
const { request } = process.getBuiltinModule("node:http");
const answerTimeoutMs = 5e3;
function postToNode(node, path) {
	return new Promise((settle, fail) => {
		const where = `Node ${node.id}, POST ${path}`;
		const posting = request({
			host: "127.0.0.1",
			port: node.httpPort,
			path,
			method: "POST",
			timeout: answerTimeoutMs
		}, (response) => {
			response.resume();
			if (response.statusCode === 200) settle();
			else fail(new CliError(`${where}: answered ${response.statusCode}.`));
		});
		posting.on("timeout", () => posting.destroy(new Error("no answer")));
		posting.on("error", (error) => fail(new CliError(`${where}: ${error.message}.`)));
		posting.end();
	});
}
// packages/cluster/src/processes/quorum-view.ts
function quorumView(nodes, statuses) {
	const newest = statuses.toSorted((a, b) => b.quorum.epoch - a.quorum.epoch)[0];
	const voters = newest?.quorum.voters ?? nodes.map(({ id }) => id);
	const answering = voters.filter((id) => statuses.some(({ nodeId }) => nodeId === id));
	const leader = statuses.find(({ quorum }) => quorum.role === "leader" && quorum.epoch === newest?.quorum.epoch);
	return {
		leader: leader?.nodeId ?? -1,
		voters,
		answering,
		canDecide: leader !== void 0 && answering.length * 2 > voters.length
	};
}
function quorumFault({ voters, answering, canDecide }, stateOf) {
	if (canDecide) return null;
	const effect = "No topic, config or leader can change.";
	const silent = voters.filter((id) => !answering.includes(id));
	if (answering.length * 2 > voters.length) return `NO CONTROLLER: the voters elect one. ${effect}`;
	const why = silent.map((id) => `node ${id} is ${stateOf(id)}`).join(", ");
	const verb = answering.length === 1 ? "answers" : "answer";
	return `NO QUORUM: ${answering.length} of ${count(voters.length, "voter")} ${verb} (${why}). ${effect}`;
}
// packages/cluster/src/processes/cluster-view.ts
const slowAnswerMs = 3e3;
async function look(directory, state, isAsked = () => true) {
	const asked = await Promise.all(state.nodes.map(async (node) => {
		return {
			node,
			status: processState(directory, node.id) === "running" ? await fetchStatus(node, slowAnswerMs) : null
		};
	}));
	const statuses = asked.flatMap(({ status: one }) => one === null ? [] : [one]);
	const newest = statuses.toSorted((a, b) => b.quorum.epoch - a.quorum.epoch || b.metadataOffset - a.metadataOffset)[0] ?? null;
	const topics = (newest === null ? [] : topicViews(newest, statuses, bootstrapServersOf(state.nodes))).filter(({ name }) => isAsked(name));
	const partitions = topics.flatMap((topic) => topic.partitions);
	const nodes = asked.map(({ node, status: one }) => nodeView(directory, node, one, newest));
	const quorum = quorumView(nodes, statuses);
	return {
		clusterId: state.clusterId,
		controller: quorum.leader,
		epoch: newest?.quorum.epoch ?? -1,
		quorum,
		nodes,
		topics,
		offlinePartitions: partitions.filter((partition) => !isLed(partition, nodes)).length,
		partitionsThatRefuseWrites: partitions.filter((partition) => partition.refusesWrites).length,
		underReplicatedPartitions: partitions.filter((partition) => partition.isr.length < partition.replicas.length).length
	};
}
const isLed = ({ leader }, nodes) => {
	const node = nodes.find(({ id }) => id === leader);
	return leader >= 0 && node?.state !== "down" && node?.state !== "paused";
};
function nodeView(directory, node, own, newest) {
	const process = processState(directory, node.id);
	const registered = newest?.brokers.find((broker) => broker.id === node.id);
	const hosts = newest?.partitions.filter((partition) => partition.replicas.includes(node.id)) ?? [];
	return {
		id: node.id,
		pid: readPid(directory, node.id),
		state: process !== "running" ? process : liveState(own, registered?.fenced ?? true),
		roles: own?.roles ?? [],
		port: node.port,
		leaderOf: hosts.filter((partition) => partition.leader === node.id).length,
		replicaOf: hosts.length,
		diskWaitMs: own?.diskWaitMs ?? 0,
		lastWords: process === "down" ? lastWords(directory, node.id) : null
	};
}
function liveState(own, fenced) {
	if (own === null) return "unresponsive";
	if (own.broker === null) return "running";
	if (own.broker.state === "STARTING" || own.broker.state === "RECOVERY" || own.broker.state === "NOT_RUNNING") return "starting";
	if (own.broker.state !== "RUNNING") return "stopping";
	return fenced ? "fenced" : "running";
}
function topicViews(newest, statuses, bootstrapServers) {
	const locals = new Map();
	for (const status of statuses) for (const { topicId, partition, local } of status.partitions) {
		if (local === null) continue;
		const key = `${topicId}/${partition}`;
		locals.set(key, (locals.get(key) ?? new Map()).set(status.nodeId, local));
	}
	const views = newest.partitions.map((each) => {
		const { topic, topicId, partition, leader, leaderEpoch, replicas, isr } = each;
		const copies = [...locals.get(`${topicId}/${partition}`) ?? []].map(([nodeId, local]) => ({
			nodeId,
			...local
		}));
		const minInSyncReplicas = copies[0]?.minInSyncReplicas ?? 0;
		const led = copies.find(({ nodeId }) => nodeId === leader);
		return {
			topic,
			topicId,
			partition,
			leader,
			leaderEpoch,
			replicas,
			isr,
			highWatermark: led?.highWatermark ?? null,
			logEndOffset: led?.logEndOffset ?? null,
			logEndOffsets: Object.fromEntries(copies.map(({ nodeId, logEndOffset }) => [nodeId, logEndOffset])),
			minInSyncReplicas,
			refusesWrites: leader >= 0 && isr.length < minInSyncReplicas,
			leaderless: explainStatus({
				partition: each,
				brokers: newest.brokers,
				hasController: newest.controllerId >= 0,
				copies,
				bootstrapServers
			})
		};
	});
	return [...Map.groupBy(views, (view) => view.topicId)].map(([topicId, partitions]) => ({
		name: partitions[0]?.topic ?? "",
		topicId,
		partitions: partitions.map(({ topicId: _, ...partition }) => partition)
	}));
}
// packages/cluster/src/processes/terminal.ts
const terminalFile = (directory) => join(directory, "terminal.pid");
const takeOver = (directory) => writeFileSync(terminalFile(directory), `${process.pid}\n`);
const leaveAlone = (directory) => rmSync(terminalFile(directory), { force: true });
function isInCharge(directory) {
	try {
		return Number(readFileSync(terminalFile(directory), "utf8")) === process.pid;
	} catch {
		return false;
	}
}
export { ProcessCluster, endOfLog, fetchStatus, fetchText, isInCharge, isInternal, isLed, joinNode, leaveAlone, look, mallocSettings, newCluster, postToNode, quorumFault, requireUsableConfig, settingsInFile, settingsOf, shellEnvironment, shownSettings, signal, spawnNode, startNodes, stopNodes, takeOver, tellIgnored, until, untilHealed, waitUntilGone, waitUntilReady, withEdits, withOverrides };

//# sourceMappingURL=cluster-processes.js.map