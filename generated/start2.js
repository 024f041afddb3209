import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isEveryInterface } from "./common.js";
import { parseProperties } from "./server.js";
import { RetriableError } from "./client2.js";
import { mallocSettings, shellEnvironment } from "./cluster-processes.js";
import { CliError, UsageError, parseOverrides } from "./tool.js";
import { readText } from "./cluster2.js";
import { flag, many, one } from "./options.js";
import { announceNode, isFirst, runningNodes } from "./running-nodes.js";
import { formatArgumentsOf } from "./format-arguments.js";
import { hostname, networkInterfaces } from "node:os";
import { withClient } from "./client3.js";
import { addVoter, describedQuorum } from "./quorum.js";
// packages/cli/src/scripts/server/zookeeper-era.ts
const nodePortDistance = 3300;
const firstPassingPort = 32768;
const firstNodeWithinMs = 3e4;
const defaultPort = 9092;
const quorumKeys = ["controller.quorum.voters", "controller.quorum.bootstrap.servers"];
async function settingsBeside(given) {
	const zookeeper = given.get("zookeeper.connect") ?? "";
	if (zookeeper === "" || quorumKeys.some((key) => (given.get(key) ?? "") !== "")) return {};
	const nodeListener = { "node.listener": `127.0.0.1:${nodePortOf(given)}` };
	const peers = await peersOf(zookeeper, given.get("broker.id") ?? given.get("node.id") ?? "1");
	const [first] = peers;
	if (first === void 0) return nodeListener;
	return {
		...nodeListener,
		"cluster.id": first.clusterId,
		"process.roles": "broker,controller",
		"controller.quorum.bootstrap.servers": peers.map(({ nodeAddress }) => nodeAddress).join(",")
	};
}
function noticeOfOtherMachines(given) {
	if (quorumKeys.some((key) => (given.get(key) ?? "") !== "")) return null;
	const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
	const own = new Set([
		"localhost",
		hostname(),
		...addresses.map(({ address }) => address)
	]);
	const [hosts = ""] = (given.get("zookeeper.connect") ?? "").split("/");
	const others = hosts.split(",").map((each) => each.trim().replace(/:\d+$/, "")).filter((host) => host !== "" && !own.has(host));
	if (others.length === 0) return null;
	return `notice: ${others.join(", ")} will not be asked, as there is no ZooKeeper. Brokers on this machine find each other; if there are others, give all of them the same controller.quorum.voters=ID@HOST:9193,ID@HOST:9193,ID@HOST:9193.`;
}
async function peersOf(zookeeper, ownId) {
	const deadlineMs = performance.now() + firstNodeWithinMs;
	for (;;) {
		const peers = runningNodes().filter((node) => node.zookeeper !== null && isSameEnsemble(node.zookeeper, zookeeper) && String(node.nodeId) !== ownId);
		if (peers.length > 0 || isFirst(zookeeper)) return peers;
		if (performance.now() > deadlineMs) throw new CliError(`Another node of the cluster that zookeeper.connect=${zookeeper} names is still starting; start this one when it serves.`);
		await setTimeout(tryEveryMs);
	}
}
function nodePortOf(given) {
	const [, inListeners] = /:(\d+)\s*(?:,|$)/.exec(given.get("listeners") ?? "") ?? [];
	const port = Number(inListeners ?? given.get("port") ?? defaultPort);
	const above = port + nodePortDistance;
	return above < firstPassingPort ? above : port - nodePortDistance;
}
function isSameEnsemble(one, other) {
	const [a, b] = [one, other].map((text) => {
		const slash = text.indexOf("/");
		const hosts = slash < 0 ? text : text.slice(0, slash);
		const path = slash < 0 ? "" : text.slice(slash).replace(/\/$/, "");
		return {
			hosts: new Set(hosts.split(",").map((host) => host.trim())),
			path
		};
	});
	return a !== void 0 && b !== void 0 && a.path === b.path && [...a.hosts].some((host) => b.hosts.has(host));
}
const votersWanted = 3;
const triesMax = 100;
const tryEveryMs = 100;
const requestTimeoutMs = 1e4;
async function growQuorum({ config, logEvent }) {
	await addMissingVoters(config.nodeId).catch((err) => logEvent("warn", "quorum not grown", { err }));
}
async function addMissingVoters(ownId) {
	const bootstrapServer = runningNodes().map((node) => node.bootstrapServer).join(",");
	await withClient({ bootstrapServer }, async (client) => {
		for (let tries = 0; tries < triesMax; tries++) {
			const quorum = await describedQuorum(client);
			const missing = votersWanted - quorum.voters.length;
			const ready = quorum.observers.filter((each) => each.logEndOffset >= quorum.highWatermark);
			const members = [...quorum.voters, ...quorum.observers];
			const isSeen = members.some(({ id }) => id === ownId);
			if (missing <= 0 || isSeen && members.length < votersWanted) return;
			const [next] = ready;
			const address = next?.address ?? null;
			if (next !== void 0 && address !== null) await addVoter(client, {
				...next,
				address
			}, requestTimeoutMs).catch(() => {});
			await setTimeout(tryEveryMs);
		}
	});
}
// packages/cli/src/scripts/server/start.ts
const startedWithinMs = 1e4;
const pollEveryMs = 20;
const servesWithinMs = 5e3;
const serverStart = {
	purpose: "Starts a node: kafka-server-start.sh [-daemon] server.properties [--override key=value]*",
	options: {
		daemon: flag("Return when the node serves, and leave it running."),
		override: many("A setting that wins over the file: key=value."),
		name: one("Accepted, as the JVM is told it."),
		loggc: flag("Accepted, as the JVM is told it.")
	},
	run: async (options, context) => {
		const [file, ...others] = options.rest;
		if (file === void 0 || others.length > 0) throw new UsageError("USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*");
		const inFile = parseProperties(readText(file));
		const overrides = Object.fromEntries(parseOverrides(options.all("override")));
		const given = new Map([...inFile, ...Object.entries(overrides)]);
		const notice = noticeOfOtherMachines(given);
		if (notice !== null) process.stderr.write(`${notice}\n`);
		const logs = logDirectory(context);
		if (options.has("daemon")) return startDaemon(context, logs);
		await runInForeground({
			file,
			overrides,
			given,
			logs
		});
		return 0;
	}
};
function logDirectory({ environment }) {
	const bin = environment["TRIMARAN_SCRIPT_DIRECTORY"];
	const directory = environment["LOG_DIR"] ?? (bin === void 0 ? "logs" : join(dirname(resolve(bin)), "logs"));
	try {
		mkdirSync(directory, { recursive: true });
	} catch (error) {
		throw new CliError(`The log cannot be written to ${directory} (${error.message}); LOG_DIR names another directory.`);
	}
	return directory;
}
async function startDaemon(context, logs) {
	const outFile = join(logs, "kafkaServer.out");
	const out = openSync(outFile, "a");
	const args = context.args.filter((arg) => !/^--?daemon$/.test(arg));
	const child = spawn(process.execPath, [
		process.argv[1] ?? "",
		"script",
		context.name,
		...args
	], {
		detached: true,
		stdio: [
			"ignore",
			out,
			out
		],
		env: {
			...mallocSettings,
			...process.env
		}
	});
	closeSync(out);
	child.unref();
	const deadlineMs = performance.now() + startedWithinMs;
	while (child.exitCode === null && child.signalCode === null) {
		const node = runningNodes().find(({ pid }) => pid === child.pid);
		if (node !== void 0) {
			await tellIfWaiting(node);
			return 0;
		}
		if (performance.now() > deadlineMs) {
			process.stderr.write(`The node is still starting; ${outFile} says how far it is.\n`);
			return 0;
		}
		await setTimeout(pollEveryMs);
	}
	const last = readFileSync(outFile, "utf8").trimEnd().split("\n").at(-1) ?? "";
	process.stderr.write(`The node has ended: ${wordsOf(last)}\n${outFile} has all of its log.\n`);
	return 1;
}
async function tellIfWaiting({ isBroker, bootstrapServer }) {
	if (!isBroker) return;
	await withClient({
		bootstrapServer,
		retryTimeoutMs: servesWithinMs
	}, (asked) => asked.metadata([])).catch((error) => {
		if (error instanceof RetriableError) process.stderr.write(`The node runs. ${error.message}\n`);
	});
}
function wordsOf(line) {
	try {
		const { err, msg } = JSON.parse(line);
		return err?.message ?? msg ?? line;
	} catch {
		return line;
	}
}
async function runInForeground({ file, overrides, given, logs }) {
	const beside = await settingsBeside(given);
	const { runNode } = await import("./run-node.js");
	await runNode({
		configFile: file,
		overrides: {
			...beside,
			...overrides,
			"zookeeper.connect": ""
		},
		environment: {
			...shellEnvironment(),
			STORAGE_FORMAT_ARGS: formatArgumentsOf(given)
		},
		logFile: join(logs, "server.log"),
		onStarted: (node) => {
			tellIfWaiting(announce(node, given.get("zookeeper.connect") ?? null));
			if (beside["controller.quorum.bootstrap.servers"] !== void 0) growQuorum(node);
		}
	});
}
function announce({ config, clusterId, endpoints }, zookeeper) {
	const [first] = config.listeners;
	const host = first !== void 0 && !isEveryInterface(first.host) ? first.host : "127.0.0.1";
	const node = {
		pid: process.pid,
		nodeId: config.nodeId,
		clusterId,
		isController: config.roles.controller,
		isBroker: config.roles.broker,
		bootstrapServer: `${host}:${first?.port ?? endpoints[0]?.port ?? 0}`,
		nodeAddress: `${config.nodeAdvertised.host}:${config.nodeAdvertised.port}`,
		zookeeper
	};
	announceNode(node);
	return node;
}
export { announce, serverStart };

//# sourceMappingURL=start2.js.map