import { __toESM } from "./rolldown-runtime.js";
import { AssertionError, ClusterError, Histogram, Meter, MetricsRegistry, Prng, assert, backoffMs, bean as bean$1, bool, bytes, clusterErrorCodes, emptyBytes, errorCodes, giveBack, histogramText, hold, int, ints as ints$1, isEveryInterface, isPassing, labelText, lend, letGo, list as list$1, message, nullable as nullable$1, partitionKey, passOn, randomUuid, shellWord, sizeBounds, text, uuidFromBytes, word as word$1 } from "./common.js";
import { FrameReader, FramingError, crc32c } from "./protocol.js";
import { MetadataLoader, Settings, brokerConfigs, controllerCalls, emptyImage, encodeRecords, encodeSnapshot, ownConfigs, parseConfigValue, settingDef, topicConfigs } from "./metadata.js";
import { Broker, BrokerMetrics, CloseConnection, ControllerEndpoint, ImageWaiters, brokerConfig, itemMetricsText, itemsText, partitionBeans, registryBeans, topicReplicaConfig } from "./broker.js";
import { LogDirectory } from "./log.js";
import { require_minimal } from "./protobuf.js";
import { Controller } from "./controller.js";
import { RaftDriver } from "./raft.js";
import module from "node:module";
import * as fs from "node:fs";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, readdirSync, rmSync, statSync, writeSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { access, open as open$1, readFile, statfs } from "node:fs/promises";
import { promisify } from "node:util";
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { availableParallelism, freemem, hostname, loadavg, release, tmpdir, totalmem, type } from "node:os";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createServer as createServer$1, isIP } from "node:net";
import { lookup } from "node:dns/promises";
import { performance as performance$1 } from "node:perf_hooks";
import { setTimeout as setTimeout$1 } from "node:timers/promises";
// packages/server/src/ports/disk-errors.ts
const noRoom$1 = new Set([
	"ENOSPC",
	"EDQUOT",
	"EFBIG"
]);
function diskError(doing, path, cause) {
	const error = cause;
	const code = noRoom$1.has(error.code ?? "") ? "DISK_FULL" : "DISK_FAILED";
	return new ClusterError(code, `${doing} ${path}: ${error.code ?? ""} ${error.message}`, { cause });
}
// packages/server/src/ports/node-disk.ts
const partsPerWriteMax = 1024;
const pooledReadBytes = 1024;
const fileMode = 420;
const openFlags = (options) => fs.constants.O_RDWR | (options?.create === true ? fs.constants.O_CREAT : 0);
const later = {
	open: promisify(fs.open),
	fstat: promisify(fs.fstat),
	ftruncate: promisify(fs.ftruncate)
};
function currentBootId() {
	try {
		return fs.readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
	} catch {
		return null;
	}
}
var NodeDisk = class {
	#root;
	constructor(root) {
		this.#root = root;
	}
	open(path, options) {
		const full = this.#resolve(path);
		return attempt$1("open", full, () => {
			const fd = fs.openSync(full, openFlags(options), fileMode);
			return new NodeDiskFile(path, full, fd, fs.fstatSync(fd).size);
		});
	}
	openLater(path, options) {
		const full = this.#resolve(path);
		return attemptLater("open", full, async () => {
			const fd = await later.open(full, openFlags(options), fileMode);
			return new NodeDiskFile(path, full, fd, (await later.fstat(fd)).size);
		});
	}
	makeDirectoryLater(directory) {
		const full = this.#resolve(directory);
		return attemptLater("make directory", full, async () => {
			await fs.promises.mkdir(full, { recursive: true });
		});
	}
	renameLater(from, to) {
		const full = this.#resolve(from);
		return attemptLater("rename", full, () => fs.promises.rename(full, this.#resolve(to)));
	}
	removeFileLater(path) {
		const full = this.#resolve(path);
		return attemptLater("remove", full, () => fs.promises.unlink(full));
	}
	writeFileAtomicLater(path, content) {
		const full = this.#resolve(path);
		return attemptLater("write", full, async () => {
			const temporary = `${full}.tmp`;
			const handle = await fs.promises.open(temporary, "w", fileMode);
			try {
				await handle.writeFile(content);
				await handle.sync();
			} finally {
				await handle.close();
			}
			await fs.promises.rename(temporary, full);
			await syncDirectoryLaterAt(dirname(full));
		});
	}
	exists(path) {
		return fs.existsSync(this.#resolve(path));
	}
	list(directory) {
		const full = this.#resolve(directory);
		try {
			return fs.readdirSync(full).sort();
		} catch (error) {
			const { code } = error;
			if (code === "ENOENT" || code === "ENOTDIR") return [];
			throw diskError("list", full, error);
		}
	}
	makeDirectory(directory) {
		const full = this.#resolve(directory);
		attempt$1("make directory", full, () => fs.mkdirSync(full, { recursive: true }));
	}
	rename(from, to) {
		const full = this.#resolve(from);
		attempt$1("rename", full, () => fs.renameSync(full, this.#resolve(to)));
	}
	removeFile(path) {
		const full = this.#resolve(path);
		attempt$1("remove", full, () => fs.unlinkSync(full));
	}
	async removeDirectory(directory) {
		const full = this.#resolve(directory);
		try {
			await fs.promises.rm(full, {
				recursive: true,
				force: true
			});
		} catch (error) {
			throw diskError("remove directory", full, error);
		}
	}
	readFile(path) {
		const full = this.#resolve(path);
		return attempt$1("read", full, () => fs.readFileSync(full));
	}
	writeFileAtomic(path, content) {
		const full = this.#resolve(path);
		attempt$1("write", full, () => {
			const temporary = `${full}.tmp`;
			const fd = fs.openSync(temporary, "w", 420);
			try {
				writeAll(fd, [content], 0);
				fs.fsyncSync(fd);
			} finally {
				fs.closeSync(fd);
			}
			fs.renameSync(temporary, full);
			syncDirectoryAt(dirname(full));
		});
	}
	syncDirectory(directory) {
		const full = this.#resolve(directory);
		attempt$1("sync directory", full, () => syncDirectoryAt(full));
	}
	syncDirectoryLater(directory) {
		const full = this.#resolve(directory);
		return attemptLater("sync directory", full, () => syncDirectoryLaterAt(full));
	}
	pageCacheId(path) {
		const bootId = currentBootId();
		if (bootId === null) return null;
		const full = this.#resolve(path);
		const { dev, ino, birthtimeMs } = attempt$1("look at", full, () => fs.statSync(full));
		return `${bootId} ${dev} ${ino} ${birthtimeMs}`;
	}
	async volume() {
		try {
			const { bsize, blocks, bavail } = await statfs(this.#root);
			return {
				totalBytes: bsize * blocks,
				usableBytes: bsize * bavail
			};
		} catch {
			return null;
		}
	}
	modifiedAtMs(path) {
		const full = this.#resolve(path);
		return attempt$1("look at", full, () => fs.statSync(full)).mtimeMs;
	}
	async modifiedAtMsLater(path) {
		const full = this.#resolve(path);
		return (await attemptLater("look at", full, () => fs.promises.stat(full))).mtimeMs;
	}
	#resolve(path) {
		return isAbsolute(path) ? path : join(this.#root, path);
	}
};
var NodeDiskFile = class {
	path;
	#full;
	#fd;
	#sizeBytes;
	#busy = 0;
	#closed = false;
	constructor(path, full, fd, sizeBytes) {
		this.path = path;
		this.#full = full;
		this.#fd = fd;
		this.#sizeBytes = sizeBytes;
	}
	get sizeBytes() {
		return this.#sizeBytes;
	}
	append(parts) {
		this.#open();
		try {
			this.#sizeBytes += writeAll(this.#fd, parts, this.#sizeBytes);
		} catch (error) {
			this.#sizeBytes = sizeOr(this.#fd, this.#sizeBytes);
			throw diskError("append to", this.#full, error);
		}
	}
	read(position, lengthBytes) {
		this.#open();
		const wanted = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position));
		const into = wanted < pooledReadBytes ? Buffer.allocUnsafe(wanted) : Buffer.allocUnsafeSlow(wanted);
		return attempt$1("read", this.#full, () => {
			let got = 0;
			while (got < wanted) {
				const count = fs.readSync(this.#fd, into, got, wanted - got, position + got);
				if (count === 0) break;
				got += count;
			}
			return passOn(got === wanted ? into : into.subarray(0, got));
		});
	}
	readLater(position, lengthBytes) {
		this.#open();
		const wanted = Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position));
		const into = Buffer.allocUnsafeSlow(wanted);
		this.#busy++;
		return new Promise((resolve, reject) => {
			const readOn = (got) => {
				fs.read(this.#fd, into, got, wanted - got, position + got, (error, count) => {
					if (error === null && count > 0 && got + count < wanted) {
						readOn(got + count);
						return;
					}
					this.#idle();
					if (error === null) resolve(passOn(into.subarray(0, got + count)));
					else reject(diskError("read", this.#full, error));
				});
			};
			readOn(0);
		});
	}
	appendLater(parts) {
		this.#open();
		this.#busy++;
		return new Promise((resolve, reject) => {
			const writeOn = (pending) => {
				const some = pending.length > partsPerWriteMax ? pending.slice(0, partsPerWriteMax) : pending;
				fs.writev(this.#fd, some, this.#sizeBytes, (error, written) => {
					if (error === null) {
						this.#sizeBytes += written;
						const left = after(pending, written);
						if (left.length > 0) {
							writeOn(left);
							return;
						}
					} else this.#sizeBytes = sizeOr(this.#fd, this.#sizeBytes);
					this.#idle();
					if (error === null) resolve();
					else reject(diskError("append to", this.#full, error));
				});
			};
			writeOn(parts);
		});
	}
	truncateLater(sizeBytes) {
		return this.#underWay("truncate", async () => {
			await later.ftruncate(this.#fd, sizeBytes);
			this.#sizeBytes = sizeBytes;
		});
	}
	async #underWay(doing, work) {
		this.#open();
		this.#busy++;
		try {
			await attemptLater(doing, this.#full, work);
		} finally {
			this.#idle();
		}
	}
	truncate(sizeBytes) {
		this.#open();
		attempt$1("truncate", this.#full, () => fs.ftruncateSync(this.#fd, sizeBytes));
		this.#sizeBytes = sizeBytes;
	}
	sync() {
		this.#open();
		this.#busy++;
		return new Promise((resolve, reject) => {
			fs.fdatasync(this.#fd, (error) => {
				this.#idle();
				if (error === null) resolve();
				else reject(diskError("sync", this.#full, error));
			});
		});
	}
	syncNow() {
		this.#open();
		attempt$1("sync", this.#full, () => fs.fdatasyncSync(this.#fd));
	}
	close() {
		if (this.#closed) return;
		this.#closed = true;
		if (this.#busy === 0) this.#release();
	}
	#idle() {
		this.#busy--;
		if (this.#closed && this.#busy === 0) this.#release();
	}
	#release() {
		fs.close(this.#fd, () => {});
	}
	#open() {
		assert(!this.#closed, `${this.path} is used after it was closed`);
	}
};
function writeAll(fd, parts, position) {
	let pending = parts;
	let written = 0;
	while (pending.length > 0) {
		const count = fs.writevSync(fd, pending.slice(0, partsPerWriteMax), position + written);
		written += count;
		pending = after(pending, count);
	}
	return written;
}
function after(parts, written) {
	let count = written;
	let done = 0;
	while (done < parts.length && count >= parts[done].length) {
		count -= parts[done].length;
		done++;
	}
	if (count === 0) return parts.slice(done);
	return [parts[done].subarray(count), ...parts.slice(done + 1)];
}
function sizeOr(fd, otherwise) {
	try {
		return fs.fstatSync(fd).size;
	} catch {
		return otherwise;
	}
}
function syncDirectoryAt(full) {
	const fd = fs.openSync(full, "r");
	try {
		fs.fsyncSync(fd);
	} finally {
		fs.closeSync(fd);
	}
}
async function syncDirectoryLaterAt(full) {
	const handle = await fs.promises.open(full, "r");
	try {
		await handle.sync();
	} finally {
		await handle.close();
	}
}
async function attemptLater(doing, path, action) {
	try {
		return await action();
	} catch (error) {
		throw diskError(doing, path, error);
	}
}
function attempt$1(doing, path, action) {
	try {
		return action();
	} catch (error) {
		throw diskError(doing, path, error);
	}
}
// packages/server/src/config/properties-file.ts
function parseProperties(text) {
	const properties = new Map();
	for (const line of logicalLines(text)) {
		const [key, value] = splitLine(line);
		if (key !== "") properties.set(unescape(key), unescape(value).trim());
	}
	return properties;
}
function logicalLines(text) {
	const lines = [];
	let continued = null;
	for (const natural of text.split(/\r\n|\r|\n/)) {
		const stripped = natural.trimStart();
		if (continued === null && (stripped === "" || stripped.startsWith("#") || stripped.startsWith("!"))) continue;
		const line = (continued ?? "") + stripped;
		if ((/\\*$/.exec(line)?.[0].length ?? 0) % 2 === 1) continued = line.slice(0, -1);
		else {
			lines.push(line);
			continued = null;
		}
	}
	if (continued !== null && continued !== "") lines.push(continued);
	return lines;
}
function splitLine(line) {
	let end = 0;
	while (end < line.length && !/[=:\s]/.test(line.charAt(end))) end += line.charAt(end) === "\\" ? 2 : 1;
	const rest = line.slice(end);
	return [line.slice(0, end), rest.replace(/^\s*[=:]?\s*/, "")];
}
const escapes = {
	t: "	",
	n: "\n",
	r: "\r",
	f: "\f"
};
const unescape = (text) => text.replaceAll(/\\(?:u(?<hex>[0-9a-fA-F]{4})|(?<other>[\s\S]))/g, (_all, hex, other) => hex === void 0 ? escapes[other ?? ""] ?? other ?? "" : String.fromCharCode(Number.parseInt(hex, 16)));
// packages/server/src/config/data-directory.ts
const identityFile = "meta.properties";
function claimDirectory(directory, own, random) {
	refuseKafkasData(directory);
	const path = join(directory, identityFile);
	const stored = readIdentity(path);
	const newUuid = () => randomUuid(random);
	if (stored !== null) checkOwner(path, stored, own);
	const identity = {
		clusterId: stored?.get("cluster.id") ?? own.clusterId ?? newUuid(),
		nodeId: own.nodeId,
		directoryId: stored?.get("directory.id") ?? newUuid()
	};
	if (stored === null || !stored.has("directory.id")) writeIdentity(directory, identity);
	return identity;
}
const signsOfKafka = ["__cluster_metadata-0", "bootstrap.checkpoint"];
function refuseKafkasData(directory) {
	const sign = signsOfKafka.find((name) => fs.existsSync(join(directory, name)));
	const hasBrokerId = sign === void 0 && readIdentity(join(directory, identityFile))?.has("broker.id");
	if (sign === void 0 && hasBrokerId !== true) return;
	throw new ClusterError("WRONG_DIRECTORY", `${directory} holds data of Apache Kafka, which Trimaran cannot open and leaves untouched; give this node an empty directory, and copy the topics over while both run (docs/operations.md)`);
}
const storedClusterId = (directory) => readIdentity(join(directory, identityFile))?.get("cluster.id") ?? null;
function readIdentity(path) {
	try {
		return parseProperties(fs.readFileSync(path, "utf8"));
	} catch (error) {
		if (error.code === "ENOENT") return null;
		throw diskError("read", path, error);
	}
}
function checkOwner(path, stored, own) {
	const refuse = (what) => {
		throw new ClusterError("WRONG_DIRECTORY", `${path}: ${what}; give this node its own log.dirs`);
	};
	if (stored.get("version") !== "1") refuse(`version ${stored.get("version") ?? "missing"} is not 1: the file is damaged`);
	if (stored.get("node.id") !== String(own.nodeId)) refuse(`the data is of node ${stored.get("node.id") ?? "?"}, this is node ${own.nodeId}`);
	const clusterId = stored.get("cluster.id");
	if (clusterId === void 0) refuse("it has no cluster.id");
	if (own.clusterId !== null && clusterId !== own.clusterId) refuse(`the data is of cluster ${clusterId ?? "?"}, this node is configured for ${own.clusterId}`);
}
function writeIdentity(directory, { clusterId, nodeId, directoryId }) {
	fs.mkdirSync(directory, { recursive: true });
	const lines = [
		"#",
		"version=1",
		`cluster.id=${clusterId}`,
		`node.id=${nodeId}`,
		`directory.id=${directoryId}`,
		""
	];
	new NodeDisk(directory).writeFileAtomic(identityFile, Buffer.from(lines.join("\n")));
}
// packages/server/src/ports/clock.ts
const longestTimerMs = 2 ** 31 - 1;
const systemClock = {
	monotonicMs: () => performance.now(),
	wallMs: () => Date.now(),
	wakeAt(deadlineMs, wake) {
		if (deadlineMs <= performance.now()) {
			const immediate = setImmediate(wake);
			return () => clearImmediate(immediate);
		}
		let timer;
		const arm = () => {
			const leftMs = Math.max(0, deadlineMs - performance.now());
			timer = setTimeout(ring, Math.min(Math.ceil(leftMs), longestTimerMs));
		};
		const ring = () => {
			if (performance.now() < deadlineMs) arm();
			else wake();
		};
		arm();
		return () => clearTimeout(timer);
	}
};
// packages/server/src/ports/logger.ts
const silentLogger = {
	logEvent: () => {},
	flush: () => {}
};
const joinLoggers = (loggers) => ({
	logEvent: (...event) => {
		for (const logger of loggers) logger.logEvent(...event);
	},
	flush: () => {
		for (const logger of loggers) logger.flush();
	}
});
const levels$1 = {
	trace: 10,
	debug: 20,
	info: 30,
	warn: 40,
	error: 50,
	fatal: 60
};
const ownKeys = [
	"level",
	"time",
	"msg"
];
const lastTriesMax = 20;
function openLogger({ level, base, descriptor = 1 }) {
	if (level === "silent") return silentLogger;
	const reserved = new Set([...ownKeys, ...Object.keys(base)]);
	let early = [];
	let eventTime = null;
	let write = (eventLevel, phrase, fields) => {
		early?.push({
			level: eventLevel,
			phrase,
			fields,
			time: new Date().toISOString()
		});
	};
	let flush = () => {
		for (const { level: eventLevel, phrase, fields, time } of early ?? []) {
			if (levels$1[eventLevel] < levels$1[level]) continue;
			const err = fields?.["err"];
			const words = err instanceof Error ? { err: {
				type: err.name,
				message: err.message
			} } : {};
			const line = {
				level: levels$1[eventLevel],
				time,
				...base,
				...without(reserved, fields),
				...words,
				msg: phrase
			};
			writeSync(descriptor, `${JSON.stringify(line)}\n`);
		}
		early = null;
	};
	import("./pino2.js").then((m) => __toESM(m.default, 1)).then(({ default: pino }) => {
		const options = {
			level,
			base,
			redact: {
				paths: [
					"password",
					"token",
					"saslAuthBytes",
					"*.password"
				],
				remove: true
			},
			timestamp: () => `,"time":"${eventTime ?? new Date().toISOString()}"`
		};
		let triesLeft = 1e400;
		const to = {
			dest: descriptor,
			minLength: 0,
			retryEAGAIN: () => triesLeft-- > 0
		};
		const destination = pino.destination({
			...to,
			sync: false
		});
		const root = pino(options, destination);
		const lastDestination = pino.destination({
			...to,
			sync: true
		});
		lastDestination.on("error", () => {});
		const lastWords = pino(options, lastDestination);
		const withinLimit = (writeNow) => {
			triesLeft = lastTriesMax;
			writeNow();
			triesLeft = 1e400;
		};
		flush = () => withinLimit(() => flushNow(destination));
		write = (eventLevel, phrase, fields) => {
			if (eventLevel !== "fatal") {
				root[eventLevel](without(reserved, fields), phrase);
				return;
			}
			flush();
			withinLimit(() => lastWords.fatal(without(reserved, fields), phrase));
		};
		for (const { level: eventLevel, phrase, fields, time } of early ?? []) {
			eventTime = time;
			write(eventLevel, phrase, fields);
		}
		eventTime = null;
		early = null;
	});
	return {
		logEvent: (eventLevel, phrase, fields) => write(eventLevel, phrase, fields),
		flush: () => flush()
	};
}
function without(reserved, fields) {
	return Object.fromEntries(Object.entries(fields ?? {}).filter(([key]) => !reserved.has(key)));
}
function flushNow(destination) {
	try {
		destination.flushSync();
	} catch {}
}
// packages/server/src/ports/random.ts
function systemRandom() {
	const seed = randomBytes(8);
	const numbers = new Prng(seed.readInt32LE(0), seed.readInt32LE(4));
	return {
		between: (min, max) => numbers.between(min, max),
		bytes: (count) => new Uint8Array(randomBytes(count))
	};
}
// packages/server/src/leaderless.ts
function explainLeaderless(partition, bootstrapServers) {
	const { topic, partition: number } = partition;
	const { state, why, loss } = diagnose(partition);
	const means = loss === null ? null : meansOf(partition, loss);
	return {
		topic,
		partition: number,
		state,
		why: `${topic}-${number} has no leader${why}`,
		choice: means === null ? null : {
			means,
			command: electCommand(topic, number, bootstrapServers)
		}
	};
}
function explainStatus(options) {
	const { partition, brokers, bootstrapServers, ...known } = options;
	if (partition.leader >= 0) return null;
	const up = brokers.filter(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown);
	return explainLeaderless({
		...partition,
		...known,
		up: up.map(({ id }) => id)
	}, bootstrapServers);
}
const explainedMax = 3;
function leaderlessLines(accounts, bootstrapServers) {
	if (accounts.length <= explainedMax) return accounts.flatMap(({ why, choice }) => choice === null ? [why] : [why, `  ${choice.means}: ${choice.command}`]);
	const explained = accounts.toSorted((a, b) => rank(a) - rank(b)).slice(0, explainedMax);
	const more = accounts.length - explainedMax;
	return [
		...explained.map(({ why }) => why),
		`${more} more ${more === 1 ? "partition has" : "partitions have"} no leader.`,
		...commandsByTopic(accounts, bootstrapServers)
	];
}
function commandsByTopic(accounts, bootstrapServers) {
	const choosable = accounts.filter(({ choice }) => choice !== null);
	const topics = [...new Set(choosable.map(({ topic }) => topic))];
	if (topics.length === 0) return [];
	const more = topics.length - explainedMax;
	return [
		"To go on with the best copies that are up, and without what only others have or had:",
		...topics.slice(0, explainedMax).map((topic) => `  ${electCommand(topic, null, bootstrapServers)}`),
		...more > 0 ? [`  and the same for ${more} more ${more === 1 ? "topic" : "topics"}`] : []
	];
}
const rank = ({ state }) => state === "needsChoice" ? 0 : 1;
function electCommand(topic, partition, bootstrapServers) {
	return [
		"trimaran elect --type unclean --topic",
		shellWord(topic),
		...partition === null ? [] : [`--partition ${partition}`],
		...bootstrapServers === null ? [] : [`-b ${shellWord(bootstrapServers)}`]
	].join(" ");
}
function diagnose(partition) {
	const { replicas, isr, elr = [], lastKnownElr = [], up, hasController } = partition;
	if (hasController === false) return {
		state: "noController",
		why: ", and gets none while the cluster has no active controller.",
		loss: null
	};
	const isUp = (id) => up.includes(id);
	const whole = replicas.filter((id) => elr.includes(id) || isr.includes(id) && !lastKnownElr.includes(id));
	if (whole.some(isUp)) {
		const ready = whole.filter(isUp);
		return {
			state: "electing",
			why: `: ${nodes(ready)} ${ready.length === 1 ? "has" : "have"} all of its records and will lead in a moment.`,
			loss: null
		};
	}
	if (whole.length > 0) return waitsForWhole(partition, whole);
	const inDoubt = replicas.filter((id) => lastKnownElr.includes(id));
	return inDoubt.every(isUp) ? needsChoice(partition, inDoubt) : waitsForAll(partition, inDoubt);
}
function waitsForWhole(partition, whole) {
	return {
		state: "waitsForWhole",
		why: `: it waits for ${whole.length === 1 ? `${nodes(whole)}, the only one known to have all of its records` : `one of ${nodes(whole)}, which have all of its records`}.${othersHave(partition, whole)}`,
		loss: `what only ${nodes(whole)} ${whole.length === 1 ? "has" : "have"}${knownLoss(partition)}`
	};
}
function waitsForAll(partition, inDoubt) {
	const away = inDoubt.filter((id) => !partition.up.includes(id));
	const doubt = partition.recovering === true ? "may have lost them with a disk." : `may have lost the last ones. When ${inDoubt.length === 1 ? "it is" : "all of them are"} back, the copy with most will lead.`;
	return {
		state: "waitsForAll",
		why: `: it waits for ${nodes(away)}. ${capital(nodes(inDoubt))} had all of its records, and ${doubt}${othersHave(partition, inDoubt)}`,
		loss: `what only ${nodes(away)} may have${knownLoss(partition)}`
	};
}
function needsChoice(partition, inDoubt) {
	const { replicas, up, recovering } = partition;
	const isOne = inDoubt.length === 1;
	const away = replicas.filter((id) => !up.includes(id));
	if (inDoubt.length === 0) return {
		state: "needsChoice",
		why: `, and no node is known to have all of its records.${othersHave(partition, [])}`,
		loss: "what only others had"
	};
	const isEmpty = inDoubt.every((id) => hasRecords(partition, id) === false);
	const fate = isEmpty ? `came back ${isOne && recovering === true ? "with an empty disk" : "without them"}` : "cannot lead: a copy is empty, damaged or still being examined";
	const hidden = away.length === 0 ? "" : ` ${capital(nodes(away))} ${away.length === 1 ? "is" : "are"} down and may have some.`;
	const isOneMoreUp = replicas.some((id) => up.includes(id) && !inDoubt.includes(id) && hasRecords(partition, id) !== false);
	const lost = isEmpty || isOneMoreUp ? `what only ${nodes(inDoubt)} had` : "what is lost";
	return {
		state: "needsChoice",
		why: `. ${capital(nodes(inDoubt))}, which had all of its records, ${fate}.${othersHave(partition, inDoubt)}${hidden}`,
		loss: away.length === 0 ? lost : `${lost} or ${nodes(away)} may have`
	};
}
function meansOf(partition, loss) {
	const { replicas, up } = partition;
	const electable = replicas.filter((id) => up.includes(id));
	if (electable.length === 0) return null;
	const filled = electable.filter((id) => hasRecords(partition, id) !== false);
	return `To go on with ${filled.length === 0 ? "an empty partition" : filled.length === 1 ? `what ${nodes(filled)} has` : `the best copy of ${nodes(filled)}`}, and without ${loss}`;
}
const copyOf = ({ copies }, id) => copies.find(({ nodeId }) => nodeId === id);
function hasRecords(partition, id) {
	const copy = copyOf(partition, id);
	return copy === void 0 ? null : (copy.logEndOffset ?? copy.sizeBytes) > 0;
}
function othersHave(partition, except) {
	const told = partition.replicas.filter((id) => partition.up.includes(id) && !except.includes(id)).flatMap((id) => {
		const copy = copyOf(partition, id);
		return copy === void 0 ? [] : [`${nodes([id])} has ${amountOf(copy)}`];
	});
	return told.length === 0 ? "" : ` ${capital(listed(told))}.`;
}
function amountOf({ logEndOffset, sizeBytes }) {
	if ((logEndOffset ?? sizeBytes) === 0) return "no records";
	return logEndOffset === void 0 ? `${sizeBytes.toLocaleString("en-US")} bytes of records` : `records up to offset ${logEndOffset - 1}`;
}
function knownLoss(partition) {
	const { copies, up } = partition;
	const committed = Math.max(0, ...copies.map(({ highWatermark = 0 }) => highWatermark));
	const [elected, ...others] = partition.replicas.filter((id) => up.includes(id));
	const end = elected === void 0 ? void 0 : copyOf(partition, elected)?.logEndOffset;
	if (others.length > 0 || end === void 0 || end >= committed) return "";
	return ` (at least offsets ${end} to ${committed - 1})`;
}
const nodes = (ids) => `${ids.length === 1 ? "node" : "nodes"} ${listed(ids.map(String))}`;
const listed = (items) => items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items[items.length - 1]}`;
const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
// packages/server/src/config/inert-keys.ts
const promised = [
	"connection.failed.authentication.delay.ms",
	"connections.max.reauth.ms",
	"delegation.token.",
	"early.start.listeners",
	"principal.builder.class",
	"sasl.",
	"security.providers",
	"ssl.",
	"cordoned.log.dirs",
	"follower.fetch.last.tiered.offset.enable",
	"log.local.retention.bytes",
	"log.local.retention.ms",
	"remote.",
	"group.consumer.",
	"group.coordinator.rebalance.protocols",
	"group.share.",
	"group.streams.",
	"alter.log.dirs.replication.quota.",
	"controller.quota.",
	"log.cleaner.io.max.bytes.per.second",
	"max.connection.creation.rate",
	"quota.",
	"replication.quota.",
	"compression.lz4.level",
	"config.providers",
	"controlled.shutdown.enable",
	"controller.quorum.auto.join.enable",
	"log.preallocate",
	"offsets.topic.compression.codec",
	"transaction.two.phase.commit.enable"
];
const tuning = [
	"add.partitions.to.txn.",
	"background.threads",
	"controller.quorum.append.linger.ms",
	"controller.quorum.fetch.max.bytes",
	"controller.quorum.fetch.snapshot.max.bytes",
	"controller.quorum.request.timeout.ms",
	"controller.quorum.retry.backoff.ms",
	"controller.socket.timeout.ms",
	"delete.records.purgatory.purge.interval.requests",
	"fetch.purgatory.purge.interval.requests",
	"group.coordinator.append.linger.ms",
	"group.coordinator.background.threads",
	"group.coordinator.cached.buffer.max.bytes",
	"group.coordinator.threads",
	"initial.broker.registration.timeout.ms",
	"kafka.metrics.",
	"log.cleaner.dedupe.buffer.size",
	"log.cleaner.io.buffer.load.factor",
	"log.cleaner.io.buffer.size",
	"log.cleaner.threads",
	"log.dir.failure.timeout.ms",
	"log.flush.start.offset.checkpoint.interval.ms",
	"metadata.log.max.snapshot.interval.ms",
	"metadata.log.segment.bytes",
	"metadata.log.segment.ms",
	"metadata.max.",
	"metric.reporters",
	"metrics.",
	"num.io.threads",
	"num.network.threads",
	"num.recovery.threads.per.data.dir",
	"num.replica.alter.log.dirs.threads",
	"num.replica.fetchers",
	"producer.purgatory.purge.interval.requests",
	"queued.max.requests",
	"replica.socket.receive.buffer.bytes",
	"replica.socket.timeout.ms",
	"share.",
	"socket.connection.setup.timeout.max.ms",
	"socket.connection.setup.timeout.ms",
	"socket.listen.backlog.size",
	"socket.receive.buffer.bytes",
	"socket.send.buffer.bytes",
	"telemetry.max.bytes"
];
const usual = ["inter.broker.listener.name", "security.inter.broker.protocol"];
function inertKind(key, value = "") {
	if (key === "replica.selector.class" && value !== "" && value !== "org.apache.kafka.common.replica.RackAwareReplicaSelector") return "promised";
	const names = (entry) => entry.endsWith(".") ? key.startsWith(entry) : key === entry;
	if (promised.some(names)) return "promised";
	if (usual.includes(key)) return "usual";
	return tuning.some(names) ? "tuning" : null;
}
// packages/server/src/config/notices.ts
const badConfig = (text) => new ClusterError("BAD_CONFIG", text);
// packages/server/src/config/known-keys.ts
const olderKeys = new Set([
	"advertised.host.name",
	"advertised.port",
	"host.name",
	"port"
]);
const refusedKeys = [
	"authorizer.class.name",
	"create.topic.policy.class.name",
	"alter.config.policy.class.name",
	"client.quota.callback.class"
];
function kindOfKey(key) {
	if (olderKeys.has(key) || settingDef(key) !== void 0) return "known";
	if (key.startsWith("zookeeper.")) return "zookeeper";
	if (/^(?:producer|consumer|admin|confluent|log4j)\./.test(key)) return "client";
	return "unknown";
}
const isPublic = (key) => olderKeys.has(key) || settingDef(key)?.sensitive === false;
const isQuoted = (text) => /^(["']).*\1$/s.test(text) && text.length > 1;
function checkKeys(given) {
	const notices = [];
	const inert = {
		promised: [],
		tuning: [],
		usual: []
	};
	for (const [key, text] of given) {
		if (refusedKeys.includes(key) && text !== "") throw badConfig(`${key}: ${text} is a Java class and cannot run here; remove the key to start without it`);
		const def = settingDef(key);
		if (def !== void 0 && text !== "") {
			const parsed = parseConfigValue(def, text);
			if (!parsed.ok) {
				const valid = def.validText === "" ? "" : ` (valid: ${def.validText})`;
				const quotes = isQuoted(text) ? "; write it without the quotes" : "";
				throw badConfig(`${parsed.error}${valid}${quotes}`);
			}
		}
		if (isQuoted(text)) notices.push({
			level: "warn",
			phrase: "configuration value in quotes, which are taken as a part of it",
			fields: { key }
		});
		const inertAs = def === void 0 || text.trim() === def.defaultValue ? null : inertKind(key, text.trim());
		if (inertAs !== null && text !== "") inert[inertAs].push(key);
		if (kindOfKey(key) === "unknown" && key !== "cluster.id") {
			const nearest = nearestKey(key);
			notices.push({
				level: "warn",
				phrase: "unknown configuration key ignored",
				fields: nearest === null ? { key } : {
					key,
					didYouMean: nearest
				}
			});
		}
	}
	if (inert.promised.length > 0) notices.push({
		level: "warn",
		phrase: "configuration keys without effect: what they ask for is not supported",
		fields: { keys: inert.promised }
	});
	if (inert.tuning.length > 0) notices.push({
		level: "info",
		phrase: "configuration keys without effect: there is nothing to tune by them",
		fields: { keys: inert.tuning }
	});
	return notices;
}
function nearestKey(key) {
	const synonym = topicConfigs.get(key)?.brokerSynonyms.find((name) => brokerConfigs.has(name));
	if (synonym !== void 0) return synonym;
	return nearestOf(key, [...brokerConfigs.keys(), ...ownConfigs.keys()]);
}
function nearestOf(word, known) {
	let best = null;
	let bestDistance = Math.floor(word.length / 3) + 1;
	for (const candidate of known) {
		if (Math.abs(candidate.length - word.length) >= bestDistance) continue;
		const distance = editDistance(word, candidate);
		if (distance < bestDistance) {
			best = candidate;
			bestDistance = distance;
		}
	}
	return best;
}
function editDistance(a, b) {
	let previous = Array.from({ length: b.length + 1 }, (_, at) => at);
	for (let row = 1; row <= a.length; row++) {
		const current = [row];
		for (let column = 1; column <= b.length; column++) {
			const replaced = (previous[column - 1] ?? 0) + (a[row - 1] === b[column - 1] ? 0 : 1);
			current.push(Math.min(replaced, (previous[column] ?? 0) + 1, (current[column - 1] ?? 0) + 1));
		}
		previous = current;
	}
	return previous[b.length] ?? 0;
}
// packages/server/src/rpc/proto-writer.ts
var import_minimal = __toESM(require_minimal(), 1);
const firstBufferBytes = 256;
const ownPieceBytesMin = 1024;
const moreBit = 128;
const lowRange = 2 ** 27;
var ProtoWriter = class {
	#buffer = Buffer.allocUnsafe(firstBufferBytes);
	#at = 0;
	#inserted = [];
	#insertedAt = [];
	#insertedBytes = 0;
	#starts = [];
	#insertedBytesBefore = [];
	uint32(value) {
		this.#room(5);
		this.#varint(value >>> 0);
		return this;
	}
	sint64(value) {
		this.#room(10);
		const sign = value < 0 ? 1 : 0;
		const magnitude = value < 0 ? -value - 1 : value;
		const low = magnitude % lowRange * 2 + sign;
		const high = Math.floor(magnitude / lowRange);
		if (high === 0) {
			this.#varint(low);
			return this;
		}
		for (let shift = 0; shift < 28; shift += 7) this.#buffer[this.#at++] = low >>> shift | moreBit;
		this.#varint(high);
		return this;
	}
	bool(value) {
		return this.uint32(value ? 1 : 0);
	}
	string(value) {
		const sizeBytes = Buffer.byteLength(value, "utf8");
		this.uint32(sizeBytes);
		this.#room(sizeBytes);
		this.#buffer.write(value, this.#at, sizeBytes === value.length ? "latin1" : "utf8");
		this.#at += sizeBytes;
		return this;
	}
	bytes(value) {
		this.uint32(value.length);
		return this.raw(value);
	}
	raw(value) {
		if (value.length >= ownPieceBytesMin) {
			this.#inserted.push(value);
			this.#insertedAt.push(this.#at);
			this.#insertedBytes += value.length;
			return this;
		}
		this.#room(value.length);
		this.#buffer.set(value, this.#at);
		this.#at += value.length;
		return this;
	}
	fork() {
		this.#starts.push(this.#at);
		this.#insertedBytesBefore.push(this.#insertedBytes);
		return this;
	}
	ldelim() {
		const start = this.#starts.pop();
		const insertedBytes = this.#insertedBytes - this.#insertedBytesBefore.pop();
		const length = this.#at - start + insertedBytes;
		const prefixBytes = varintBytes(length);
		this.#room(prefixBytes);
		const end = this.#at;
		this.#buffer.copyWithin(start + prefixBytes, start, end);
		this.#at = start;
		this.#varint(length);
		this.#at = end + prefixBytes;
		if (insertedBytes === 0) return this;
		for (let last = this.#insertedAt.length - 1; last >= 0; last--) {
			if (this.#insertedAt[last] <= start) break;
			this.#insertedAt[last] = this.#insertedAt[last] + prefixBytes;
		}
		return this;
	}
	pieces() {
		if (this.#inserted.length === 0) return [this.#buffer.subarray(0, this.#at)];
		const pieces = [];
		let from = 0;
		this.#inserted.forEach((piece, index) => {
			const to = this.#insertedAt[index];
			if (to > from) pieces.push(this.#buffer.subarray(from, to));
			pieces.push(piece);
			from = to;
		});
		if (this.#at > from) pieces.push(this.#buffer.subarray(from, this.#at));
		return pieces;
	}
	#varint(value) {
		let rest = value;
		while (rest >= moreBit) {
			this.#buffer[this.#at++] = rest & 127 | moreBit;
			rest >>>= 7;
		}
		this.#buffer[this.#at++] = rest;
	}
	#room(count) {
		const needed = this.#at + count;
		if (needed <= this.#buffer.length) return;
		const larger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2));
		this.#buffer.copy(larger, 0, 0, this.#at);
		this.#buffer = larger;
	}
};
function varintBytes(value) {
	let count = 1;
	for (let rest = value; rest >= moreBit; rest >>>= 7) count++;
	return count;
}
// packages/server/src/rpc/wire.ts
function codecOf(name, fields, constants = {}) {
	const entries = Object.entries(fields);
	const numbers = new Set(entries.map(([, { number }]) => number));
	assert(numbers.size === entries.length, `${name} uses a field number twice`);
	return compile(name, entries, Object.entries(constants));
}
function fieldCodec(name, { number, type, form }) {
	if (typeof type === "object" && !("words" in type)) {
		const codec = "items" in type ? itemsCodec(name, type.items) : codecOf(name, type.fields);
		return messages[form](number, codec);
	}
	if (form === "list") return type === "int" ? ints(number) : texts(number);
	const codec = typeof type === "string" ? scalars[type](number) : word(number, type.words);
	if (form === "single") return codec;
	assert(type !== "bytes", `${name}: bytes are empty, never null`);
	return nullable(number, codec);
}
const keyPattern = /^[a-z][A-Za-z0-9]*$/;
function compile(name, entries, constants) {
	for (const [key] of [...entries, ...constants]) assert(keyPattern.test(key), `${name} has ${key}`);
	const lines = (of) => entries.map(([key, field], at) => of(key, field, at)).join("\n");
	const text = `'use strict'
${lines((_, __, at) => `const { encode: encode${at}, decode: decode${at}, absent: absent${at} } = fields[${at}]`)}
return {
encode(writer, value) {
${lines((key, _, at) => `encode${at}(writer, value.${key})`)}
},
decode(reader, end) {
${lines((_, __, at) => `let value${at} = absent${at}`)}
while (reader.pos < end) {
const tag = reader.uint32()
switch (tag >>> 3) {
${lines((_, { number }, at) => `case ${number}: value${at} = decode${at}(reader, value${at}); break`)}
default: reader.skipType(tag & 7)
}
}
if (reader.pos !== end) throw new RangeError('${name} runs past its end')
return {
${constants.map(([key, value]) => `${key}: ${JSON.stringify(value)},`).join("\n")}
${lines((key, _, at) => `${key}: value${at},`)}
}
}
}
//# sourceURL=rpc/${name}.js`;
	return new Function("fields", text)(entries.map(([key, field]) => fieldCodec(`${name}.${key}`, field)));
}
const varintType = 0;
const delimitedType = 2;
const varintTag = (number) => number << 3 | varintType;
const delimitedTag = (number) => number << 3 | delimitedType;
function writeInt(writer, value) {
	if (value >= -0x40000000 && value <= 0x3fffffff) writer.uint32(value << 1 ^ value >> 31);
	else writer.sint64(value);
}
function readInt(reader) {
	let low = 0;
	let high = 0;
	for (let read = 0; read < 10; read++) {
		if (reader.pos >= reader.len) throw new RangeError("varint is cut short");
		const byte = reader.buf[reader.pos++];
		if (read < 4) low |= (byte & 127) << 7 * read;
		else high += (byte & 127) * 2 ** (7 * (read - 4));
		if (byte >= 128) continue;
		const half = high * 2 ** 27 + (low >>> 1);
		const value = (low & 1) === 1 ? -half - 1 : half;
		if (!Number.isSafeInteger(value)) throw new RangeError("integer is not below 2^53");
		return value;
	}
	throw new RangeError("varint is too long");
}
function endOfDelimited(reader) {
	const length = reader.uint32();
	const end = reader.pos + length;
	if (end > reader.len) throw new RangeError("length runs past the end of the frame");
	return end;
}
function writeMessage(writer, number, codec, value) {
	writer.uint32(delimitedTag(number)).fork();
	codec.encode(writer, value);
	writer.ldelim();
}
function readMessage(reader, codec) {
	return codec.decode(reader, endOfDelimited(reader));
}
const scalars = {
	int: (number) => ({
		absent: 0,
		encode(writer, value) {
			if (value === 0) return;
			assert(Number.isSafeInteger(value), `${value} goes into an integer field`);
			writeInt(writer.uint32(varintTag(number)), value);
		},
		decode: (reader) => readInt(reader)
	}),
	bool: (number) => ({
		absent: false,
		encode(writer, value) {
			if (value) writer.uint32(varintTag(number)).bool(true);
		},
		decode: (reader) => reader.bool()
	}),
	text: (number) => ({
		absent: "",
		encode(writer, value) {
			if (value !== "") writer.uint32(delimitedTag(number)).string(value);
		},
		decode: (reader) => reader.string()
	}),
	bytes: (number) => ({
		absent: emptyBytes,
		encode(writer, value) {
			if (value.length > 0) writer.uint32(delimitedTag(number)).bytes(value);
		},
		decode: (reader) => reader.bytes()
	})
};
function word(number, words) {
	return {
		absent: words[0],
		encode(writer, value) {
			const index = words.indexOf(value);
			assert(index >= 0, `${value} is none of ${words.join(", ")}`);
			if (index > 0) writer.uint32(varintTag(number)).uint32(index);
		},
		decode(reader) {
			const value = words[reader.uint32()];
			if (value === void 0) throw new RangeError(`none of ${words.join(", ")}`);
			return value;
		}
	};
}
function nullable(number, codec) {
	return {
		absent: null,
		encode(writer, value) {
			if (value === null) return;
			if (value !== codec.absent) codec.encode(writer, value);
			else if (typeof value === "string") writer.uint32(delimitedTag(number)).string("");
			else writer.uint32(varintTag(number)).uint32(0);
		},
		decode: (reader) => codec.decode(reader, codec.absent)
	};
}
const nothing = Object.freeze([]);
function grown(before, value) {
	if (before === nothing) return [value];
	before.push(value);
	return before;
}
const messages = {
	single: (number, codec) => ({
		absent: codec.decode(import_minimal.Reader.create(emptyBytes), 0),
		encode: (writer, value) => writeMessage(writer, number, codec, value),
		decode: (reader) => readMessage(reader, codec)
	}),
	nullable: (number, codec) => ({
		absent: null,
		encode(writer, value) {
			if (value !== null) writeMessage(writer, number, codec, value);
		},
		decode: (reader) => readMessage(reader, codec)
	}),
	list: (number, codec) => ({
		absent: nothing,
		encode(writer, values) {
			for (const value of values) writeMessage(writer, number, codec, value);
		},
		decode: (reader, before) => grown(before, readMessage(reader, codec))
	})
};
const texts = (number) => ({
	absent: nothing,
	encode(writer, values) {
		for (const value of values) writer.uint32(delimitedTag(number)).string(value);
	},
	decode: (reader, before) => grown(before, reader.string())
});
const ints = (number) => ({
	absent: nothing,
	encode(writer, values) {
		if (values.length === 0) return;
		writer.uint32(delimitedTag(number)).fork();
		for (const value of values) writeInt(writer, value);
		writer.ldelim();
	},
	decode(reader, before) {
		const end = endOfDelimited(reader);
		const values = [...before];
		while (reader.pos < end) values.push(readInt(reader));
		return values;
	}
});
function itemsCodec(name, items) {
	const codec = codecOf(name, { items });
	return {
		encode: (writer, value) => codec.encode(writer, { items: value }),
		decode: (reader, end) => codec.decode(reader, end).items
	};
}
function decodeFrame(frame, decode) {
	try {
		return decode(import_minimal.Reader.create(frame));
	} catch (error) {
		throw new ClusterError("RPC_INVALID", `undecodable frame of ${frame.length} bytes`, { cause: error });
	}
}
function encodePieces(encode) {
	const writer = new ProtoWriter();
	encode(writer);
	return writer.pieces();
}
function sizeOf(pieces) {
	let sizeBytes = 0;
	for (const piece of pieces) sizeBytes += piece.length;
	return sizeBytes;
}
// packages/server/src/config/listeners.ts
const itemsOf$1 = (text, separator = ",") => text.split(separator).map((item) => item.trim()).filter((item) => item !== "");
function parseListeners(key, text) {
	const names = new Set();
	return itemsOf$1(text).map((item) => {
		const parts = /^(?<name>[A-Za-z0-9_.-]+):\/\/(?:\[(?<v6>[^\]]*)\]|(?<host>[^:/]*)):(?<port>\d{1,5})$/.exec(item)?.groups;
		const port = Number(parts?.["port"]);
		if (parts === void 0 || port > 65535) throw badConfig(`${key}: '${item}' is not a listener; write NAME://host:port, as in PLAINTEXT://:9092`);
		const name = (parts["name"] ?? "").toUpperCase();
		if (names.has(name)) throw badConfig(`${key}: listener ${name} is given twice; each needs a name of its own`);
		names.add(name);
		return {
			name,
			host: parts["v6"] ?? parts["host"] ?? "",
			port
		};
	});
}
function parseHostPort(key, text) {
	const parts = /^(?:\[(?<v6>[^\]]*)\]|(?<host>[^:/]*)):(?<port>\d{1,5})$/.exec(text.trim())?.groups;
	const port = Number(parts?.["port"]);
	if (parts === void 0 || port > 65535) throw badConfig(`${key}: '${text}' is not an address; write host:port`);
	return {
		host: parts["v6"] ?? parts["host"] ?? "",
		port
	};
}
function optionalAddress(given, key) {
	const text = given.get(key) ?? "";
	return text === "" ? null : parseHostPort(key, text);
}
const nodeIdMax = 2 ** 31 - 1;
function parseVoters(text, key = "controller.quorum.voters") {
	const voters = itemsOf$1(text).map((item) => {
		const at = item.indexOf("@");
		const id = item.slice(0, at);
		if (!/^\d{1,10}$/.test(id) || Number(id) > nodeIdMax) throw badConfig(`${key}: '${item}' is not a voter; write id@host:port, as in 1@node1:9093,2@node2:9093`);
		return {
			nodeId: Number(id),
			...parseHostPort(key, item.slice(at + 1))
		};
	});
	if (new Set(voters.map(({ nodeId }) => nodeId)).size < voters.length) throw badConfig(`${key}: '${text}' names a node twice`);
	return voters.toSorted((a, b) => a.nodeId - b.nodeId);
}
const plaintext = "PLAINTEXT";
const protocols = [
	plaintext,
	"SSL",
	"SASL_PLAINTEXT",
	"SASL_SSL"
];
function requirePlaintext(name, mapText) {
	const protocol = new Map(itemsOf$1(mapText?.toUpperCase() ?? "").map((item) => {
		const at = item.indexOf(":");
		return [item.slice(0, at).trim(), item.slice(at + 1).trim()];
	})).get(name) ?? (protocols.includes(name) ? name : plaintext);
	if (!protocols.includes(protocol)) throw badConfig(`listener.security.protocol.map: ${protocol} is none of ${protocols.join(", ")}`);
	if (protocol === plaintext) return;
	throw badConfig(`listener ${name} wants ${protocol}, which this broker does not speak; map it to PLAINTEXT in listener.security.protocol.map and let a proxy end TLS, or keep the port inside a private network`);
}
// packages/server/src/config/quorum-config.ts
const votersKey = "controller.quorum.voters";
const serversKey = "controller.quorum.bootstrap.servers";
const defaultNodePort = 9093;
function quorumOf(given, nodeId, formatArguments = "") {
	const initial = initialControllers(formatArguments);
	if (initial !== null) return {
		voters: initial,
		joins: []
	};
	const text = given.get(votersKey);
	if (text !== void 0 && text !== "") return {
		voters: parseVoters(text),
		joins: []
	};
	const servers = itemsOf$1(given.get(serversKey) ?? "").map((item) => parseHostPort(serversKey, item));
	const [first] = servers;
	if (first === void 0) return {
		voters: null,
		joins: []
	};
	const roles = given.get("process.roles") ?? "";
	return (roles === "" || roles.includes("controller")) && servers.length === 1 && isOwn(first, given) ? {
		voters: [{
			nodeId,
			...first
		}],
		joins: []
	} : {
		voters: null,
		joins: servers
	};
}
function initialControllers(formatArguments) {
	const [, list] = /(?:--initial-controllers|-I)[ =]["']?([^\s"']+)/.exec(formatArguments) ?? [];
	if (list === void 0) return null;
	return parseVoters(list.split(",").map((item) => item.replace(/:[A-Za-z0-9_-]{22}$/, "")).join(","), "STORAGE_FORMAT_ARGS --initial-controllers");
}
function isOwn(server, given) {
	const own = ownAddress(given);
	if (server.port !== own.port) return false;
	return own.host === null || own.host === server.host || isThisHost(own.host, server.host);
}
const isThisHost = (...hosts) => hosts.every((host) => [
	"localhost",
	"127.0.0.1",
	"::1",
	hostname()
].includes(host));
function ownAddress(given) {
	const told = optionalAddress(given, "node.advertised.listener");
	if (told !== null) return told;
	const advertised = controllerListener(given, "advertised.listeners");
	const listener = optionalAddress(given, "node.listener") ?? controllerListener(given, "listeners");
	const host = advertised?.host ?? listener?.host ?? "";
	return {
		host: isEveryInterface(host) ? null : host,
		port: advertised?.port ?? listener?.port ?? 9093
	};
}
function controllerListener(given, key) {
	const text = given.get(key) ?? "";
	if (text === "") return null;
	const names = controllerNames(given);
	const found = parseListeners(key, text).find(({ name }) => names.includes(name));
	return found === void 0 ? null : {
		host: found.host,
		port: found.port
	};
}
const controllerNames = (given) => (given.get("controller.listener.names") ?? "CONTROLLER").split(",").map((name) => name.trim().toUpperCase());
// packages/server/src/heap-memory.ts
const heapGrowthPercent = 250;
function letHeapGrow() {
	setFlagsFromString(`--heap-growing-percent=${heapGrowthPercent}`);
	setFlagsFromString("--semi-space-growth-factor=1");
	setFlagsFromString("--no-parallel-scavenge");
	deadBytes = 0;
}
function optimizeEarly() {
	setFlagsFromString("--invocation-count-for-maglev=100");
	setFlagsFromString("--minimum-invocations-after-ic-update=50");
}
const deadBytesMax = 8388608;
let deadBytes = null;
function noteDeadBuffers(sizeBytes) {
	if (deadBytes === null) return;
	deadBytes += sizeBytes;
	if (deadBytes < deadBytesMax) return;
	deadBytes = 0;
	collector()({ type: "minor" });
}
const lookEveryMs$2 = 2e3;
const lookSpreadMs = 1e3;
const quietLooksMin = 4;
const busyLooksMin = 5;
const quietLooksWhenWarmMin = 120;
const quietShare = .03;
const grownBytesMin = 6291456;
const thoroughBytesMax = 33554432;
const heapBytesMax = 67108864;
function releaseMemoryWhenQuiet(random) {
	const periodMs = lookEveryMs$2 + random.between(0, lookSpreadMs);
	let keptBytes = 0;
	let quietLooks = 0;
	let busyLooks = 0;
	let cpu = process.cpuUsage();
	setInterval(() => {
		const spent = process.cpuUsage(cpu);
		cpu = process.cpuUsage();
		const isQuiet = (spent.user + spent.system) / 1e3 <= periodMs * quietShare;
		quietLooks = isQuiet ? quietLooks + 1 : 0;
		if (!isQuiet && ++busyLooks === busyLooksMin) letV8Shrink(false);
		const heap = getHeapStatistics();
		keptBytes = Math.min(keptBytes, heap.total_physical_size);
		if (busyLooks >= busyLooksMin) {
			if (quietLooks < quietLooksWhenWarmMin) return;
			busyLooks = 0;
			letV8Shrink(true);
		}
		if (quietLooks < (keptBytes === 0 ? 1 : quietLooksMin)) return;
		if (keptBytes === 0) busyLooks = 0;
		if (heap.used_heap_size > heapBytesMax) return;
		if (heap.total_physical_size - keptBytes < grownBytesMin) return;
		collectGarbage(heap.used_heap_size <= thoroughBytesMax ? "last-resort" : "regular").then(() => {
			keptBytes = getHeapStatistics().total_physical_size;
		});
	}, periodMs).unref();
}
function letV8Shrink(isAllowed) {
	if (!process.versions.node.startsWith("24.")) return;
	setFlagsFromString(`--${isAllowed ? "" : "no-"}memory-reducer-favors-memory`);
}
async function collectGarbage(flavor) {
	await collector()({
		type: "major",
		flavor,
		execution: "async"
	});
}
let collect = null;
function collector() {
	if (collect !== null) return collect;
	setFlagsFromString("--expose-gc");
	collect = runInNewContext("gc");
	setFlagsFromString("--no-expose-gc");
	return collect;
}
// packages/server/src/link-stream.ts
function joinStreams(outgoing, incoming) {
	const both = [outgoing, incoming];
	let closed = () => {};
	let isDestroyed = false;
	let isClosed = false;
	const destroy = (reason) => {
		if (isDestroyed) return;
		isDestroyed = true;
		for (const stream of both) stream.destroy(reason);
	};
	for (const stream of both) stream.onClose((reason) => {
		if (isClosed) return;
		isClosed = true;
		destroy();
		closed(reason);
	});
	return {
		write: (message) => outgoing.write(message),
		get queuedBytes() {
			return outgoing.queuedBytes;
		},
		destroy,
		onMessage(receive) {
			for (const stream of both) stream.onMessage((message) => {
				if (!isClosed) receive(message);
			});
		},
		onClose(listener) {
			closed = listener;
		}
	};
}
const pairWaitMaxMs = 2e3;
var StreamPairs = class {
	#waiting = new Map();
	add(linkId, stream, direction) {
		const other = this.#waiting.get(linkId);
		if (other !== void 0) {
			other.forget();
			if (direction === "outgoing") return joinStreams(stream, other.stream);
			return joinStreams(other.stream, stream);
		}
		const timer = setTimeout(() => stream.destroy(), pairWaitMaxMs).unref();
		const forget = () => {
			clearTimeout(timer);
			this.#waiting.delete(linkId);
		};
		stream.onClose(forget);
		this.#waiting.set(linkId, {
			stream,
			forget
		});
		return null;
	}
};
// packages/server/src/ports/addresses.ts
async function addressesOf$1(host) {
	if (host === "" || isIP(host) !== 0) return [host];
	const addresses = (await lookup(host, { all: true }).catch(() => [])).toSorted((a, b) => a.family - b.family).map(({ address }) => address);
	return addresses.length === 0 ? [host] : [...new Set(addresses)];
}
// packages/server/src/listener/tcp-ports.ts
const acceptBacklog = 1024;
const absentAddressCodes = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT"]);
var TcpPorts = class {
	#logEvent;
	#servers = [];
	constructor(logEvent) {
		this.#logEvent = logEvent;
	}
	async listen({ host, port: wanted }, where, accept) {
		const [first = "", ...others] = await addressesOf$1(host);
		const port = await this.#listenAt({
			host: first,
			port: wanted
		}, where, accept);
		for (const other of others) await this.#listenAt({
			host: other,
			port
		}, where, accept).catch((error) => {
			const { code = "" } = error.cause ?? {};
			if (!absentAddressCodes.has(code)) throw error;
		});
		return port;
	}
	close() {
		for (const server of this.#servers) server.close(() => {});
	}
	#listenAt({ host, port }, where, accept) {
		const server = createServer$1({
			allowHalfOpen: true,
			noDelay: true,
			keepAlive: true
		}, accept);
		this.#servers.push(server);
		return new Promise((resolve, reject) => {
			server.once("error", (cause) => {
				const text = `cannot listen ${where}: ${cause.message}`;
				reject(new ClusterError("CANNOT_LISTEN", text, { cause }));
			});
			server.listen({
				...host === "" ? {} : { host },
				port,
				backlog: acceptBacklog
			}, () => {
				server.on("error", (err) => this.#logEvent("warn", "accept failed", { err }));
				resolve(server.address().port);
			});
		});
	}
};
// packages/server/src/listener/node-port.ts
const http2Preface = "PRI ";
const silentMaxMs = 5e3;
const silentMax = 256;
var NodePort = class {
	#options;
	#ports;
	#silent = new Map();
	constructor(options) {
		this.#options = options;
		this.#ports = new TcpPorts(options.logEvent);
	}
	listen({ host, port }) {
		const name = host.includes(":") ? `[${host}]` : host;
		return this.#ports.listen({
			host,
			port
		}, `for nodes on ${name}:${port}`, (socket) => this.#accept(socket));
	}
	close() {
		this.#ports.close();
		for (const socket of this.#silent.keys()) socket.destroy();
	}
	#accept(socket) {
		const settled = () => {
			this.#silent.delete(socket);
			socket.off("readable", look).off("timeout", isClient).off("end", leave).off("close", settled);
			socket.setTimeout(0);
		};
		const look = () => {
			const beginning = socket.read(4);
			if (beginning === null) return;
			socket.unshift(beginning);
			if (beginning.toString("latin1") !== http2Preface) isClient();
			else {
				settled();
				this.#giveToGrpc(socket);
			}
		};
		const isClient = () => {
			settled();
			this.#options.clients(socket);
		};
		const leave = () => void socket.destroy();
		this.#silent.set(socket, isClient);
		socket.on("error", () => {});
		socket.on("readable", look).on("timeout", isClient).on("end", leave).on("close", settled);
		socket.setTimeout(silentMaxMs);
		const [holdOldest] = this.#silent.values();
		if (this.#silent.size > silentMax) holdOldest?.();
	}
	#giveToGrpc(socket) {
		socket.allowHalfOpen = false;
		this.#options.grpc(socket);
	}
};
// packages/server/src/grpc-transport.ts
const windowBytes = 4194304;
const messageBytesMax = 2097152;
const keepaliveTimeMs = 5e3;
const keepaliveTimeoutMs = 4e3;
const streamsPerConnectionMax = 16;
const sessionMemoryMbMax = 64;
const linkPath = "/trimaran.Peer/Link";
const linkBackPath = "/trimaran.Peer/LinkBack";
const linkIdKey = "trimaran-link-id";
const commonOptions = {
	"grpc.max_receive_message_length": messageBytesMax,
	"grpc.max_send_message_length": messageBytesMax,
	"grpc.keepalive_time_ms": keepaliveTimeMs,
	"grpc.keepalive_timeout_ms": keepaliveTimeoutMs,
	"grpc.enable_channelz": 0
};
var GrpcTransport = class GrpcTransport {
	#grpc;
	#clients = new Set();
	#server = null;
	#nodePort = null;
	#port = 0;
	#closed = false;
	static async load() {
		return new GrpcTransport(await import("./src2.js").then((m) => __toESM(m.default, 1)));
	}
	constructor(grpc) {
		this.#grpc = grpc;
		raiseServerWindows();
	}
	get port() {
		return this.#port;
	}
	async listen(address, { accept, clients, logEvent }) {
		const grpc = this.#grpc;
		const server = new grpc.Server({
			...commonOptions,
			"grpc.max_concurrent_streams": streamsPerConnectionMax,
			"grpc-node.max_session_memory": sessionMemoryMbMax
		});
		const pairs = new StreamPairs();
		const serve = (direction) => (call) => {
			const [linkId] = call.metadata.get(linkIdKey);
			call.sendMetadata(new grpc.Metadata());
			const stream = serverStream(call);
			const link = typeof linkId === "string" ? pairs.add(linkId, stream, direction) : stream;
			if (link !== null) accept(link);
		};
		server.addService({
			link: methodAt(linkPath),
			linkBack: methodAt(linkBackPath)
		}, {
			link: serve("incoming"),
			linkBack: serve("outgoing")
		});
		this.#server = server;
		const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
		this.#nodePort = new NodePort({
			logEvent,
			grpc: (socket) => injector.injectConnection(socket),
			clients
		});
		this.#port = await this.#nodePort.listen(address);
		return this.#port;
	}
	dial(host, port) {
		const linkId = randomUUID();
		const address = authority(host, port);
		return joinStreams(this.#call(address, linkPath, linkId), this.#call(address, linkBackPath, linkId));
	}
	#call(address, path, linkId) {
		const client = new this.#grpc.Client(address, this.#grpc.credentials.createInsecure(), {
			...commonOptions,
			"grpc.keepalive_permit_without_calls": 1,
			"grpc.enable_http_proxy": 0,
			"grpc.enable_retries": 0,
			"grpc.use_local_subchannel_pool": 1,
			"grpc.service_config_disable_resolution": 1,
			"grpc-node.flow_control_window": windowBytes,
			"grpc-node.max_session_memory": sessionMemoryMbMax
		});
		this.#clients.add(client);
		const metadata = new this.#grpc.Metadata();
		metadata.set(linkIdKey, linkId);
		const call = client.makeBidiStreamRequest(path, asBuffer, asIs, metadata);
		const stream = linkStream(call, () => call.cancel(), false);
		call.on("error", () => {});
		call.on("status", ({ code, details }) => {
			client.close();
			this.#clients.delete(client);
			const { OK, UNIMPLEMENTED } = this.#grpc.status;
			if (path !== linkBackPath || code !== UNIMPLEMENTED) stream.finish(code === OK ? null : details);
		});
		return stream;
	}
	close() {
		if (this.#closed) return;
		this.#closed = true;
		stopRaisingServerWindows();
		this.#nodePort?.close();
		this.#server?.forceShutdown();
		for (const client of this.#clients) client.close();
		this.#clients.clear();
	}
};
const asIs = (message) => message;
var Gathered = class {
	length;
	#pieces;
	#framed = emptyBytes;
	constructor(pieces) {
		this.#pieces = pieces;
		this.length = sizeOf(pieces);
	}
	get byteLength() {
		return this.length;
	}
	copy(target, targetStart) {
		let at = targetStart;
		for (const piece of this.#pieces) {
			target.set(piece, at);
			at += piece.length;
		}
		assert(at === targetStart + this.length, "a piece of a message was freed before it was sent");
		for (const piece of this.#pieces) giveBack(piece);
		this.#framed = target;
		return this.length;
	}
	sent() {
		giveBack(passOn(this.#framed));
	}
};
const asBuffer = (message) => message;
const authority = (host, port) => host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
const methodAt = (path) => ({
	path,
	requestStream: true,
	responseStream: true,
	requestSerialize: asBuffer,
	requestDeserialize: asIs,
	responseSerialize: asBuffer,
	responseDeserialize: asIs
});
function serverStream(call) {
	const destroy = (reason) => {
		if (reason === void 0) call.end();
		else call.emit("error", {
			code: failedPrecondition,
			details: reason
		});
		stream.finish(null);
	};
	const stream = linkStream(call, destroy, true);
	call.on("error", (error) => stream.finish(error.message));
	call.on("cancelled", () => stream.finish(null));
	call.on("end", () => {
		call.end();
		stream.finish(null);
	});
	return stream;
}
const failedPrecondition = 9;
function linkStream(call, destroy, tellsWhenSent) {
	let closed = () => {};
	let receive = null;
	let finished = false;
	let queuedBytes = 0;
	return {
		write(pieces) {
			if (finished) return;
			const message = new Gathered(pieces);
			queuedBytes += message.length;
			call.write(message, () => {
				queuedBytes -= message.length;
				if (tellsWhenSent) message.sent();
			});
		},
		get queuedBytes() {
			return queuedBytes;
		},
		destroy(reason) {
			if (!finished) destroy(reason);
		},
		onMessage(listener) {
			if (receive === null) call.on("data", (message) => {
				noteDeadBuffers(message.length);
				if (!finished) receive?.(passOn(message));
			});
			receive = listener;
		},
		onClose(listener) {
			closed = listener;
		},
		finish(reason) {
			if (finished) return;
			finished = true;
			closed(reason);
		}
	};
}
let windowUsers = 0;
function raiseServerWindows() {
	if (windowUsers++ === 0) subscribe("http2.server.stream.created", onServerStream);
}
function stopRaisingServerWindows() {
	if (--windowUsers === 0) unsubscribe("http2.server.stream.created", onServerStream);
}
const raised = new WeakSet();
function onServerStream(message) {
	const { stream, headers } = message;
	const { session } = stream;
	if (headers[":path"] !== linkPath || session === void 0 || raised.has(session)) return;
	raised.add(session);
	session.settings({ initialWindowSize: windowBytes });
	session.setLocalWindowSize(windowBytes);
}
// packages/server/src/rpc/quorum-wire-codec.ts
const snapshotId = {
	endOffset: int(1),
	epoch: int(2)
};
const entry = {
	epoch: int(1),
	kind: word$1(2, [
		"data",
		"leaderChange",
		"voters"
	]),
	payload: bytes(3)
};
const quorumMessages = {
	voteRequest: {
		number: 1,
		fields: {
			epoch: int(1),
			preVote: bool(2),
			candidateDirectoryId: nullable$1(text(3)),
			lastEpoch: int(4),
			endOffset: int(5)
		}
	},
	voteResponse: {
		number: 2,
		fields: {
			epoch: int(1),
			preVote: bool(2),
			granted: bool(3),
			leaderId: nullable$1(int(4)),
			voterDirectoryId: nullable$1(text(5))
		}
	},
	beginQuorumEpoch: {
		number: 3,
		fields: { epoch: int(1) }
	},
	endQuorumEpoch: {
		number: 4,
		fields: {
			epoch: int(1),
			preferredSuccessors: ints$1(2)
		}
	},
	fetchRequest: {
		number: 5,
		fields: {
			fetchId: int(1),
			epoch: int(2),
			replicaDirectoryId: nullable$1(text(3)),
			fetchOffset: int(4),
			lastFetchedEpoch: int(5),
			highWatermark: int(6)
		}
	},
	fetchResponse: {
		number: 6,
		fields: {
			fetchId: int(1),
			epoch: int(2),
			leaderId: nullable$1(int(3)),
			outcome: word$1(4, [
				"entries",
				"diverging",
				"snapshot",
				"notLeader"
			]),
			highWatermark: int(5),
			logStartOffset: int(6),
			baseOffset: int(7),
			entries: list$1(8, entry),
			hint: nullable$1(message(9, snapshotId)),
			leaderAddress: nullable$1(message(10, {
				host: text(1),
				port: int(2)
			}))
		}
	},
	fetchSnapshotRequest: {
		number: 7,
		fields: {
			fetchId: int(1),
			epoch: int(2),
			snapshotId: message(3, snapshotId),
			position: int(4)
		}
	},
	fetchSnapshotResponse: {
		number: 8,
		fields: {
			fetchId: int(1),
			epoch: int(2),
			leaderId: nullable$1(int(3)),
			found: bool(4),
			snapshotId: message(5, snapshotId),
			position: int(6),
			sizeBytes: int(7),
			chunk: bytes(8)
		}
	}
};
const codecs = new Map();
for (const [kind, { number, fields }] of Object.entries(quorumMessages)) codecs.set(number, codecOf(kind, fields, { kind }));
function encodeQuorumMessage(writer, value) {
	const { number } = quorumMessages[value.kind];
	writeMessage(writer, number, codecs.get(number), value);
}
function decodeQuorumMessage(reader, end) {
	let decoded;
	while (reader.pos < end) {
		const tag = reader.uint32();
		const codec = codecs.get(tag >>> 3);
		if (codec === void 0) reader.skipType(tag & 7);
		else decoded = readMessage(reader, codec);
	}
	if (decoded === void 0) throw new RangeError("a quorum message of no known kind");
	return decoded;
}
// packages/server/src/rpc/replica-codec.ts
const fetchPartition = {
	topicId: text(1),
	partition: int(2),
	currentLeaderEpoch: int(3),
	fetchOffset: int(4),
	lastFetchedEpoch: int(5),
	logStartOffset: int(6),
	maxBytes: int(7),
	partitionEpoch: int(8)
};
const fetchResult = {
	topicId: text(1),
	partition: int(2),
	errorCode: int(3),
	leaderEpoch: int(4),
	highWatermark: int(5),
	logStartOffset: int(6),
	diverging: nullable$1(message(7, {
		epoch: int(1),
		endOffset: int(2)
	})),
	records: bytes(8)
};
const replicaFetch = {
	number: 14,
	request: {
		replicaId: int(1),
		brokerEpoch: int(2),
		sessionId: int(3),
		sessionEpoch: int(4),
		maxWaitMs: int(5),
		minBytes: int(6),
		maxBytes: int(7),
		partitions: list$1(8, fetchPartition),
		forgotten: list$1(9, {
			topicId: text(1),
			partition: int(2)
		})
	},
	response: {
		sessionUnknown: bool(1),
		partitions: list$1(2, fetchResult)
	}
};
const addOrVerify = {
	number: 19,
	request: {
		transactionalId: text(1),
		producerId: int(2),
		producerEpoch: int(3),
		verifyOnly: bool(4),
		transactionVersion: int(5),
		partitions: list$1(6, {
			topic: text(1),
			partition: int(2)
		}),
		seenCoordinatorEpoch: int(7)
	},
	response: { errorCodes: ints$1(1) }
};
const writeMarkers = {
	number: 20,
	request: {
		brokerId: int(1),
		brokerEpoch: int(2),
		sequence: int(3),
		writes: list$1(4, {
			id: int(1),
			topicId: text(2),
			partition: int(3),
			leaderEpoch: int(4),
			marker: message(5, {
				producerId: int(1),
				producerEpoch: int(2),
				coordinatorEpoch: int(3),
				isCommit: bool(4),
				transactionVersion: int(5)
			})
		})
	},
	response: { results: list$1(1, {
		errorCode: int(1),
		producer: nullable$1(message(2, {
			producerEpoch: int(1),
			coordinatorEpoch: int(2),
			hasOpenTransaction: bool(3)
		}))
	}) }
};
const markerResultsToWire = ({ results }) => ({ results: results.map(({ errorCode, producer = null }) => ({
	errorCode,
	producer
})) });
const markerResultsFromWire = ({ results }) => ({ results: results.map(({ errorCode, producer }) => ({
	errorCode,
	...producer && { producer }
})) });
// packages/server/src/rpc/envelope.ts
const hello = {
	clusterId: text(1),
	nodeId: int(2),
	incarnationId: text(3),
	host: text(4),
	port: int(5),
	toNodeId: int(6)
};
const failure = {
	id: int(1),
	code: text(2),
	message: text(3)
};
const chunk = {
	sizeBytes: int(1),
	piece: bytes(2)
};
const brokerCalls = {
	replicaFetch,
	addOrVerify,
	writeMarkers
};
const isBrokerCall = (call) => call in brokerCalls;
const calls = {
	...controllerCalls,
	...brokerCalls
};
const helloCodec = codecOf("hello", hello);
const failureCodec = codecOf("failure", failure);
const chunkCodec = codecOf("chunk", chunk);
const callCodecs = new Map();
for (const [call, { number, request, response }] of Object.entries(calls)) {
	const other = callCodecs.get(number)?.call;
	assert(other === void 0, `the calls ${other} and ${call} both have number ${number}`);
	callCodecs.set(number, {
		call,
		request: codecOf(`${call}.request`, request),
		response: codecOf(`${call}.response`, response)
	});
}
const numbers = {
	hello: 1,
	quorum: 2,
	request: 3,
	response: 4,
	failure: 5,
	chunk: 6
};
const isChunkFrame = (frame) => frame[0] === delimitedTag(numbers.chunk);
function encodeEnvelope(envelope) {
	return encodePieces((writer) => {
		switch (envelope.kind) {
			case "hello": return writeMessage(writer, numbers.hello, helloCodec, envelope.hello);
			case "failure": return writeMessage(writer, numbers.failure, failureCodec, envelope.failure);
			case "chunk": return writeMessage(writer, numbers.chunk, chunkCodec, envelope.chunk);
			case "quorum":
				writer.uint32(delimitedTag(numbers.quorum)).fork();
				encodeQuorumMessage(writer, envelope.message);
				writer.ldelim();
				return;
			case "request":
			case "response": {
				const { id, call, body } = envelope;
				writer.uint32(delimitedTag(numbers[envelope.kind])).fork();
				writeInt(writer.uint32(idTag), id);
				const { number } = calls[call];
				writeMessage(writer, number, callCodecs.get(number)[envelope.kind], body);
				writer.ldelim();
				return;
			}
		}
	});
}
function encodeChunk(sizeBytes, pieces) {
	return encodePieces((writer) => {
		writer.uint32(delimitedTag(numbers.chunk)).fork();
		writeInt(writer.uint32(varintTag(chunk.sizeBytes.number)), sizeBytes);
		writer.uint32(delimitedTag(chunk.piece.number)).uint32(sizeOf(pieces));
		for (const piece of pieces) writer.raw(piece);
		writer.ldelim();
	});
}
const idTag = 8;
function decodeEnvelope(frame) {
	return decodeFrame(frame, (reader) => {
		const number = reader.uint32() >>> 3;
		const end = reader.uint32() + reader.pos;
		if (end !== reader.len) throw new RangeError("an envelope holds one content");
		switch (number) {
			case numbers.hello: return {
				kind: "hello",
				hello: helloCodec.decode(reader, end)
			};
			case numbers.quorum: return {
				kind: "quorum",
				message: decodeQuorumMessage(reader, end)
			};
			case numbers.request: return {
				kind: "request",
				...decodeCall(reader, end, "request")
			};
			case numbers.response: return {
				kind: "response",
				...decodeCall(reader, end, "response")
			};
			case numbers.failure: return {
				kind: "failure",
				failure: failureCodec.decode(reader, end)
			};
			case numbers.chunk: return {
				kind: "chunk",
				chunk: chunkCodec.decode(reader, end)
			};
			default: throw new RangeError(`content ${number}`);
		}
	});
}
function decodeCall(reader, end, direction) {
	let id = 0;
	let call;
	let body;
	while (reader.pos < end) {
		const tag = reader.uint32();
		const codecs = callCodecs.get(tag >>> 3);
		if (tag === idTag) id = readInt(reader);
		else if (codecs !== void 0) {
			({call} = codecs);
			body = readMessage(reader, codecs[direction]);
		} else reader.skipType(tag & 7);
	}
	if (call === void 0) throw new RangeError("a call of no known kind");
	return {
		id,
		call,
		body
	};
}
// packages/server/src/rpc/frame-assembler.ts
const pieceBytesMax = 1048576;
function cutFrame(frame) {
	const sizeBytes = sizeOf(frame);
	if (sizeBytes <= 1048576) return [frame];
	const messages = [];
	let chunk = [];
	let room = pieceBytesMax;
	for (const piece of frame) for (let at = 0; at < piece.length;) {
		const part = lend(piece.subarray(at, at + room));
		chunk.push(part);
		at += part.length;
		room -= part.length;
		if (room > 0) continue;
		messages.push(encodeChunk(sizeBytes, chunk));
		chunk = [];
		room = pieceBytesMax;
	}
	if (chunk.length > 0) messages.push(encodeChunk(sizeBytes, chunk));
	for (const piece of frame) giveBack(piece);
	return messages;
}
var FrameAssembler = class {
	#pieces = [];
	#sizeBytes = 0;
	#announcedBytes = 0;
	add(message) {
		if (!isChunkFrame(message)) {
			if (this.#pieces.length > 0) throw invalid("a frame between the chunks of another");
			return message;
		}
		const envelope = decodeEnvelope(message);
		if (envelope.kind !== "chunk") throw invalid("not a chunk");
		const { sizeBytes, piece } = envelope.chunk;
		if (this.#pieces.length === 0) this.#announcedBytes = sizeBytes;
		if (sizeBytes !== this.#announcedBytes || sizeBytes > 0x7000000 || piece.length === 0) throw invalid(`a chunk of a frame of ${sizeBytes} bytes`);
		this.#pieces.push(piece);
		this.#sizeBytes += piece.length;
		if (this.#sizeBytes < this.#announcedBytes) return null;
		if (this.#sizeBytes > this.#announcedBytes) throw invalid("more chunks than were announced");
		const frame = passOn(Buffer.concat(this.#pieces));
		for (const piece of this.#pieces) giveBack(piece);
		this.#pieces = [];
		this.#sizeBytes = 0;
		return frame;
	}
};
const invalid = (what) => new ClusterError("RPC_INVALID", what);
// packages/server/src/grpc-links.ts
const goneAfterMs = 200;
const dialTimeoutMs = 1e3;
const redialBackoffMinMs = 20;
const redialBackoffMaxMs = 200;
const refusedBackoffMs = 500;
const interestMs = 1e4;
const helloTimeoutMs = 2e3;
const seekIntervalMs = 500;
const anyNodeId = -1;
const queuedBytesMax = 0x8000000;
var GrpcLinks = class GrpcLinks {
	#options;
	#transport;
	#peers = new Map();
	#anonymous = new Set();
	#receiver = null;
	#port;
	#closed = false;
	#sought = [];
	#cancelSeek = null;
	#seekRefusal = null;
	static async open(options) {
		const transport = await GrpcTransport.load();
		const waiting = [];
		let links;
		const accept = (stream) => {
			if (links === void 0) waiting.push(stream);
			else links.#accept(stream);
		};
		const { clients, logEvent } = options;
		const bound = await transport.listen(options.listen, {
			accept,
			clients,
			logEvent
		}).catch((error) => {
			transport.close();
			throw error;
		});
		links = new GrpcLinks(options, transport, bound);
		for (const stream of waiting) links.#accept(stream);
		return links;
	}
	constructor(options, transport, port) {
		this.#options = options;
		this.#transport = transport;
		this.#port = port;
	}
	get port() {
		return this.#port;
	}
	start(receiver) {
		this.#receiver = receiver;
		const wantedUntilMs = this.#options.clock.monotonicMs() + interestMs;
		for (const peer of this.#peers.values()) {
			peer.wantedUntilMs = wantedUntilMs;
			if (peer.links.length > 0) receiver.reachable(peer.nodeId);
			else this.#dial(peer);
		}
		this.#seekAnybody();
	}
	learn(told) {
		if (told.nodeId === this.#options.nodeId) return;
		const address = this.#options.detours?.find(({ nodeId }) => nodeId === told.nodeId) ?? told;
		const peer = this.#peer(address.nodeId);
		const known = peer.address;
		if (known !== null && known.host === address.host && known.port === address.port) return;
		peer.address = address;
		peer.backoffMs = redialBackoffMinMs;
		if (peer.cancelRedial !== null) this.#dial(peer);
	}
	seek(servers) {
		const { host, port } = this.#options.advertised;
		this.#sought = servers.filter((server) => server.host !== host || server.port !== port);
		if (this.#receiver !== null) this.#seekAnybody();
	}
	addressOf(nodeId) {
		return this.#peers.get(nodeId)?.address ?? null;
	}
	send(to, frame) {
		if (this.#closed) return false;
		const peer = this.#peer(to);
		peer.wantedUntilMs = this.#options.clock.monotonicMs() + interestMs;
		const link = peer.links[0];
		if (link === void 0) {
			if (peer.dialing === null && peer.cancelRedial === null) this.#dial(peer);
			return false;
		}
		if (link.stream.queuedBytes > queuedBytesMax || sizeOf(frame) > 0x7000000) return false;
		for (const message of cutFrame(frame)) link.stream.write(message);
		return true;
	}
	close() {
		if (this.#closed) return;
		this.#closed = true;
		this.#cancelSeek?.();
		for (const peer of this.#peers.values()) {
			peer.cancelRedial?.();
			peer.dialing?.destroy();
			for (const { stream } of peer.links) stream.destroy();
		}
		for (const stream of this.#anonymous) stream.destroy();
		this.#transport.close();
	}
	#peer(nodeId) {
		let peer = this.#peers.get(nodeId);
		if (peer === void 0) {
			peer = {
				nodeId,
				address: null,
				links: [],
				dialing: null,
				suspect: false,
				backoffMs: redialBackoffMinMs,
				wantedUntilMs: 0,
				cancelRedial: null,
				refusal: null
			};
			this.#peers.set(nodeId, peer);
		}
		return peer;
	}
	#hello(toNodeId) {
		const { clusterId, nodeId, incarnationId, advertised } = this.#options;
		const port = advertised.port === 0 ? this.#port : advertised.port;
		return encodeEnvelope({
			kind: "hello",
			hello: {
				clusterId,
				nodeId,
				incarnationId,
				host: advertised.host,
				port,
				toNodeId
			}
		});
	}
	#dial(peer) {
		peer.cancelRedial?.();
		peer.cancelRedial = null;
		if (this.#closed || peer.address === null || peer.dialing !== null) return;
		const { clock } = this.#options;
		const stream = this.#transport.dial(peer.address.host, peer.address.port);
		peer.dialing = stream;
		const startMs = clock.monotonicMs();
		const cancelGone = clock.wakeAt(startMs + goneAfterMs, () => this.#judge(peer));
		const cancelTimeout = clock.wakeAt(startMs + dialTimeoutMs, () => stream.destroy());
		const settled = () => {
			cancelGone();
			cancelTimeout();
			if (peer.dialing === stream) peer.dialing = null;
		};
		stream.onClose((reason) => {
			settled();
			this.#dialFailed(peer, reason);
		});
		this.#firstFrame(stream, (hello) => {
			settled();
			const objection = this.#objection(hello, peer.nodeId);
			if (objection === null) this.#established(peer, stream, hello);
			else {
				this.#refused(peer, objection);
				stream.destroy();
			}
		});
		stream.write(this.#hello(peer.nodeId));
	}
	#dialFailed(peer, reason) {
		if (this.#closed) return;
		this.#options.logEvent("debug", "dial failed", {
			peer: peer.nodeId,
			reason
		});
		if (reason?.startsWith(refusalPrefix) === true) this.#refused(peer, reason);
		this.#judge(peer);
		const { clock } = this.#options;
		const nowMs = clock.monotonicMs();
		if (peer.links.length > 0 || nowMs > peer.wantedUntilMs || peer.cancelRedial !== null) return;
		const waitMs = peer.refusal === null ? peer.backoffMs : refusedBackoffMs;
		peer.backoffMs = Math.min(peer.backoffMs * 2, redialBackoffMaxMs);
		peer.cancelRedial = clock.wakeAt(nowMs + waitMs, () => this.#dial(peer));
	}
	#judge(peer) {
		if (this.#closed || !peer.suspect || peer.links.length > 0) return;
		peer.suspect = false;
		this.#options.logEvent("info", "peer is gone", { peer: peer.nodeId });
		this.#receiver?.gone(peer.nodeId);
	}
	#refused(peer, reason) {
		if (peer.refusal === reason) return;
		peer.refusal = reason;
		this.#options.logEvent("warn", "link refused", {
			peer: peer.nodeId,
			reason
		});
	}
	#seekAnybody() {
		const isLinked = [...this.#peers.values()].some(({ links }) => links.length > 0);
		if (this.#closed || this.#cancelSeek !== null || this.#sought.length === 0 || isLinked) return;
		for (const server of this.#sought) this.#dialServer(server);
		const { clock } = this.#options;
		this.#cancelSeek = clock.wakeAt(clock.monotonicMs() + seekIntervalMs, () => {
			this.#cancelSeek = null;
			this.#seekAnybody();
		});
	}
	#dialServer({ host, port }) {
		const { clock } = this.#options;
		const stream = this.#transport.dial(host, port);
		const cancel = clock.wakeAt(clock.monotonicMs() + seekIntervalMs, () => stream.destroy());
		stream.onClose((reason) => {
			cancel();
			if (reason?.startsWith(refusalPrefix) !== true || this.#seekRefusal === reason) return;
			this.#seekRefusal = reason;
			this.#options.logEvent("warn", "link refused", {
				server: `${host}:${port}`,
				reason
			});
		});
		this.#firstFrame(stream, (hello) => {
			cancel();
			const peer = this.#peer(hello.nodeId);
			const objection = this.#objection(hello, null);
			if (objection !== null) {
				this.#refused(peer, objection);
				stream.destroy();
				return;
			}
			this.learn({
				nodeId: hello.nodeId,
				host: hello.host,
				port: hello.port
			});
			this.#established(peer, stream, hello);
		});
		stream.write(this.#hello(anyNodeId));
	}
	#accept(stream) {
		if (this.#closed) {
			stream.destroy();
			return;
		}
		this.#anonymous.add(stream);
		const { clock } = this.#options;
		const cancel = clock.wakeAt(clock.monotonicMs() + helloTimeoutMs, () => stream.destroy());
		const settled = () => {
			cancel();
			this.#anonymous.delete(stream);
		};
		stream.onClose(settled);
		this.#firstFrame(stream, (hello) => {
			settled();
			const peer = this.#peer(hello.nodeId);
			const objection = this.#objection(hello, null);
			if (objection === null) {
				this.learn({
					nodeId: hello.nodeId,
					host: hello.host,
					port: hello.port
				});
				stream.write(this.#hello(hello.nodeId));
				this.#established(peer, stream, hello);
			} else {
				this.#refused(peer, objection);
				stream.destroy(`${refusalPrefix}${objection}`);
			}
		});
	}
	#firstFrame(stream, greeted) {
		stream.onMessage((message) => {
			try {
				const envelope = decodeEnvelope(message);
				if (envelope.kind === "hello") {
					greeted(envelope.hello);
					return;
				}
			} catch (error) {
				if (!(error instanceof ClusterError)) throw error;
			}
			this.#options.logEvent("warn", "link without a hello closed");
			stream.destroy();
		});
	}
	#objection(hello, expected) {
		const { clusterId, nodeId } = this.#options;
		if (hello.clusterId !== clusterId) return `cluster id ${hello.clusterId} of node ${hello.nodeId} is not ${clusterId} of node ${nodeId}`;
		if (hello.nodeId === nodeId) return `node id ${nodeId} is used by another process, too`;
		if (expected !== null && hello.nodeId !== expected) return `node ${hello.nodeId} answers where node ${expected} should`;
		if (hello.toNodeId !== nodeId && hello.toNodeId !== anyNodeId) return `node ${nodeId} is not node ${hello.toNodeId}`;
		const linked = this.#peers.get(hello.nodeId)?.links[0];
		if (linked !== void 0 && linked.incarnationId !== hello.incarnationId) return `node id ${hello.nodeId} is in use by another process that is linked already`;
		return null;
	}
	#established(peer, stream, { incarnationId }) {
		const isFirst = peer.links.length === 0;
		peer.links.push({
			stream,
			incarnationId
		});
		peer.suspect = false;
		peer.refusal = null;
		peer.backoffMs = redialBackoffMinMs;
		peer.cancelRedial?.();
		peer.cancelRedial = null;
		const assembler = new FrameAssembler();
		stream.onMessage((message) => this.#received(peer, stream, assembler, message));
		stream.onClose(() => this.#linkClosed(peer, stream));
		if (!isFirst) return;
		this.#options.logEvent("debug", "link is up", { peer: peer.nodeId });
		this.#receiver?.reachable(peer.nodeId);
	}
	#received(peer, stream, assembler, message) {
		if (this.#closed) return;
		let frame;
		try {
			frame = assembler.add(message);
		} catch (err) {
			this.#options.logEvent("warn", "link closed after an invalid frame", {
				peer: peer.nodeId,
				err
			});
			stream.destroy();
			return;
		}
		if (frame !== null) this.#receiver?.frame(peer.nodeId, frame);
	}
	#linkClosed(peer, stream) {
		const at = peer.links.findIndex((link) => link.stream === stream);
		if (this.#closed || at < 0) return;
		peer.links.splice(at, 1);
		if (peer.links.length === 0) {
			peer.suspect = true;
			this.#dial(peer);
			this.#seekAnybody();
		} else if (at === 0) this.#receiver?.reachable(peer.nodeId);
	}
};
const refusalPrefix = "refused: ";
// packages/server/src/listener/backlog-pace.ts
const boundsAlone = {
	busyShare: .5,
	waitMaxMs: 20
};
const boundsBesideOthers = {
	busyShare: .25,
	waitMaxMs: 50
};
const judgeEveryMs = 20;
const forgottenAfterMs = 250;
const waitMinMs = 1;
const growthFactor = 1.5;
const shrinkFactor = .8;
var BacklogPace = class {
	#nowMs;
	#busyShare;
	#judgedMs;
	#othersMs = Number.NEGATIVE_INFINITY;
	#waitMs = 0;
	constructor(nowMs, busyShare) {
		this.#nowMs = nowMs;
		this.#busyShare = busyShare;
		this.#judgedMs = nowMs();
	}
	get presentWaitMs() {
		return this.#isForgotten(this.#nowMs()) ? 0 : this.#waitMs;
	}
	servesOthers(nowMs) {
		this.#othersMs = nowMs;
	}
	waitMs() {
		const nowMs = this.#nowMs();
		if (nowMs - this.#judgedMs >= judgeEveryMs) {
			if (this.#isForgotten(nowMs)) this.#waitMs = 0;
			this.#judgedMs = nowMs;
			this.#judge(nowMs - this.#othersMs > forgottenAfterMs ? boundsAlone : boundsBesideOthers);
		}
		return this.#waitMs;
	}
	#judge({ busyShare, waitMaxMs }) {
		if (this.#busyShare() > busyShare) this.#waitMs = Math.min(Math.max(this.#waitMs * growthFactor, waitMinMs), waitMaxMs);
		else this.#waitMs = this.#waitMs * shrinkFactor < waitMinMs ? 0 : this.#waitMs * shrinkFactor;
	}
	#isForgotten(nowMs) {
		return nowMs - this.#judgedMs > forgottenAfterMs;
	}
};
// packages/server/src/listener/byte-budget.ts
var ByteBudget = class {
	#limitBytes;
	#waiting = new Map();
	#heldBytes = 0;
	#handling = 0;
	#privileged = null;
	constructor(limitBytes) {
		this.#limitBytes = limitBytes;
	}
	get heldBytes() {
		return this.#heldBytes;
	}
	mayRead(client) {
		return this.#heldBytes < this.#limitBytes || this.#privileged === client;
	}
	isPrivileged(client) {
		return this.#privileged === client;
	}
	hold(count) {
		this.#heldBytes += count;
	}
	release(count) {
		this.#heldBytes -= count;
		this.#admit();
	}
	handling(client) {
		this.#handling++;
		if (this.#privileged === client) this.#privileged = null;
	}
	handled() {
		this.#handling--;
		this.#admit();
	}
	wait(client, resume) {
		this.#waiting.set(client, resume);
		this.#admit();
	}
	leave(client) {
		this.#waiting.delete(client);
		if (this.#privileged === client) this.#privileged = null;
		this.#admit();
	}
	#admit() {
		while (this.#waiting.size > 0) {
			const [client, resume] = this.#waiting.entries().next().value;
			if (this.#heldBytes >= this.#limitBytes) {
				if (this.#handling > 0 || this.#privileged !== null) return;
				this.#privileged = client;
			}
			this.#waiting.delete(client);
			resume();
		}
	}
};
var UnreadBudget = class {
	#limitBytes;
	#waiting = new Map();
	#heldBytes = 0;
	constructor(limitBytes) {
		this.#limitBytes = limitBytes;
	}
	get heldBytes() {
		return this.#heldBytes;
	}
	get hasRoom() {
		return this.#heldBytes < this.#limitBytes;
	}
	hold(count) {
		this.#heldBytes += count;
	}
	release(count) {
		this.#heldBytes -= count;
		while (this.hasRoom && this.#waiting.size > 0) {
			const [client, resume] = this.#waiting.entries().next().value;
			this.#waiting.delete(client);
			resume();
		}
	}
	wait(client, resume) {
		this.#waiting.set(client, resume);
	}
	leave(client) {
		this.#waiting.delete(client);
	}
};
// packages/server/src/listener/admission.ts
const inFlightMax = 64;
const ownInFlight = 5;
const pipelinedMax = 16;
const unreadBytesMax = 1048576;
const requestBytesMax = 8388608;
const backlogMs = 250;
const unreadStallMs = 1e4;
const produceKey = 0;
var Admission = class {
	#socket;
	#shared;
	#nowMs;
	#askAgain;
	#heldBytes = 0;
	#inFlightBytes = 0;
	#unreadBytes = 0;
	#readMs;
	#backlogSinceMs = null;
	#pause = null;
	#isPaced = false;
	constructor(socket, shared, nowMs, askAgain) {
		this.#socket = socket;
		this.#shared = shared;
		this.#nowMs = nowMs;
		this.#askAgain = askAgain;
		this.#readMs = nowMs();
	}
	get readMs() {
		return this.#readMs;
	}
	get isPrivileged() {
		return this.#shared.requests.isPrivileged(this);
	}
	isStalled(nowMs) {
		if (this.#unreadBytes === 0 || this.#shared.unread.hasRoom) return false;
		return nowMs - this.#readMs > unreadStallMs;
	}
	received(byteCount) {
		this.#heldBytes += byteCount;
		this.#shared.requests.hold(byteCount);
	}
	countUnread() {
		const unreadBytes = this.#socket.destroyed ? 0 : this.#socket.writableLength;
		const change = unreadBytes - this.#unreadBytes;
		if (change === 0) return;
		if (change < 0 || this.#unreadBytes === 0) this.#readMs = this.#nowMs();
		this.#unreadBytes = unreadBytes;
		if (change > 0) this.#shared.unread.hold(change);
		else this.#shared.unread.release(-change);
	}
	readOn() {
		const { requests } = this.#shared;
		if (requests.mayRead(this)) this.#socket.resume();
		else {
			this.#socket.pause();
			requests.wait(this, this.#askAgain);
		}
	}
	mayHandle(apiKey, inFlight) {
		if (this.#pause !== null) return false;
		const { unread, pipelinedCount } = this.#shared;
		if (inFlight.length >= inFlightMax || inFlight.length >= ownInFlight && (this.#isPaced || pipelinedCount >= pipelinedMax)) {
			this.#backlogged();
			return false;
		}
		if (this.#inFlightBytes >= requestBytesMax || this.#socket.writableLength >= unreadBytesMax) return false;
		if (apiKey === produceKey) return true;
		if (inFlight.some((request) => request.apiKey === apiKey)) return false;
		if (unread.hasRoom) return true;
		unread.wait(this, this.#askAgain);
		return false;
	}
	#backlogged() {
		const nowMs = this.#nowMs();
		this.#backlogSinceMs ??= nowMs;
		if (nowMs - this.#backlogSinceMs < backlogMs) return;
		const waitMs = this.#shared.pace.waitMs();
		this.#isPaced = waitMs > 0;
		if (!this.#isPaced) return;
		this.#pause = setTimeout(() => {
			this.#pause = null;
			this.#askAgain();
		}, waitMs);
	}
	caughtUp() {
		this.#backlogSinceMs = null;
		this.#isPaced = false;
	}
	begin(request, inFlightCount, nowMs) {
		if (this.#backlogSinceMs === null) this.#shared.pace.servesOthers(nowMs);
		this.#inFlightBytes += request.heldBytes;
		this.#shared.requests.handling(this);
		request.isPipelined = inFlightCount >= ownInFlight;
		if (request.isPipelined) this.#shared.pipelinedCount++;
	}
	end(request) {
		this.#shared.requests.handled();
		if (request.isPipelined) this.#shared.pipelinedCount--;
		this.#inFlightBytes -= request.heldBytes;
		this.#release(request.heldBytes);
	}
	leave() {
		if (this.#pause !== null) clearTimeout(this.#pause);
		this.#release(this.#heldBytes);
		this.#shared.requests.leave(this);
		this.countUnread();
		this.#shared.unread.leave(this);
	}
	#release(byteCount) {
		const released = Math.min(byteCount, this.#heldBytes);
		this.#heldBytes -= released;
		this.#shared.requests.release(released);
	}
};
// packages/server/src/listener/kafka-connection.ts
const framesPerTurn = 64;
const readAheadBytes = 65536;
const privilegedStallMs = 5e3;
const defaultHalfClosedMaxMs = 1e4;
const sizeFieldBytes = 4;
const lingerMs = 1e3;
var KafkaConnection = class {
	context;
	#socket;
	#host;
	#frames;
	#admission;
	#slots = [];
	#next = null;
	#waitsSinceMs = null;
	#lastActiveMs;
	#turnPending = false;
	#uncorkPending = false;
	#inputEndedMs = null;
	#closing = false;
	#ended = false;
	constructor(socket, context, host) {
		this.#socket = socket;
		this.context = context;
		this.#host = host;
		this.#frames = new FrameReader(host.limits.requestMaxBytes);
		this.#lastActiveMs = host.nowMs();
		this.#admission = new Admission(socket, host.shared, host.nowMs, () => this.#work());
		socket.setNoDelay(true);
		socket.on("data", (chunk) => this.#received(chunk));
		socket.on("drain", () => {
			this.#admission.countUnread();
			this.#work();
		});
		socket.on("end", () => this.#halfClosed());
		socket.on("error", (err) => this.#host.logEvent("debug", "connection failed", {
			...this.#names(),
			err
		}));
		socket.on("close", () => this.#gone());
	}
	isStalled() {
		const { connectionsMaxIdleMs, halfClosedMaxMs = defaultHalfClosedMaxMs } = this.#host.limits;
		const nowMs = this.#host.nowMs();
		const isBusy = this.#slots.length > 0;
		this.#admission.countUnread();
		if (this.#inputEndedMs !== null) {
			const { readMs } = this.#admission;
			if (nowMs - (isBusy ? this.#inputEndedMs : Math.max(this.#inputEndedMs, readMs)) > halfClosedMaxMs) return true;
		}
		if (this.#admission.isStalled(nowMs)) return true;
		if (isBusy) return false;
		const idleMs = nowMs - this.#lastActiveMs;
		if (this.#admission.isPrivileged && idleMs > privilegedStallMs) return true;
		return connectionsMaxIdleMs >= 0 && idleMs > connectionsMaxIdleMs;
	}
	destroy() {
		this.#socket.destroy();
	}
	finish() {
		this.#closing = true;
		this.#flush();
	}
	#received(chunk) {
		if (this.#closing) return;
		this.#lastActiveMs = this.#host.nowMs();
		this.#frames.add(chunk);
		this.#admission.received(chunk.length);
		this.#work();
	}
	#work() {
		if (this.#turnPending || this.#closing) return;
		let isFull = false;
		for (let handled = 0; !isFull; handled++) {
			if (handled === framesPerTurn) {
				this.#nextTurn();
				return;
			}
			const frame = this.#peek();
			if (frame === null) {
				this.#admission.caughtUp();
				break;
			}
			isFull = !this.#admission.mayHandle(apiKeyOf(frame), this.#slots);
			if (isFull) this.#waitsSinceMs ??= this.#lastActiveMs;
			else this.#handle(frame);
		}
		if (this.#closing) return;
		if (!isFull && this.#inputEndedMs !== null) this.finish();
		else if (isFull && this.#frames.bufferedBytes >= readAheadBytes) this.#socket.pause();
		else this.#admission.readOn();
	}
	#peek() {
		if (this.#next !== null) return this.#next;
		try {
			this.#next = this.#frames.next();
			return this.#next;
		} catch (error) {
			if (!(error instanceof FramingError)) throw error;
			const ended = {
				heldBytes: 0,
				isPipelined: false,
				answer: null,
				closeReason: error.message
			};
			this.#slots.push({
				apiKey: -1,
				...ended
			});
			this.finish();
			return null;
		}
	}
	#handle(frame) {
		const slot = {
			apiKey: apiKeyOf(frame),
			heldBytes: sizeFieldBytes + frame.length,
			isPipelined: false,
			answer: void 0,
			closeReason: null
		};
		this.#next = null;
		this.context.requestSinceMs = this.#waitsSinceMs ?? this.#lastActiveMs;
		this.#waitsSinceMs = null;
		this.#admission.begin(slot, this.#slots.length, this.#lastActiveMs);
		this.#slots.push(slot);
		this.#host.handle(this.context, frame).then((answer) => {
			slot.answer = answer;
			this.#settled(slot);
		}, (error) => {
			slot.answer = null;
			const wanted = error instanceof CloseConnection;
			slot.closeReason = wanted ? error.message : "internal error";
			if (!wanted) this.#host.failed(error);
			this.#settled(slot);
		});
	}
	#settled(slot) {
		this.#admission.end(slot);
		if (this.context.closed) return;
		this.#lastActiveMs = this.#host.nowMs();
		this.#flush();
		this.#work();
	}
	#flush() {
		let done = 0;
		let reason = null;
		while (done < this.#slots.length && reason === null) {
			const slot = this.#slots[done];
			if (slot.answer === void 0) break;
			if (slot.answer !== null) this.#write(slot.answer);
			reason = slot.closeReason;
			done++;
		}
		if (done > 0) {
			this.#slots.splice(0, done);
			this.#uncork();
			this.#admission.countUnread();
		}
		if (reason !== null) this.#close(reason);
		else if (this.#closing && this.#slots.length === 0) this.#end();
	}
	#write(answer) {
		if (this.#socket.writableCorked === 0) this.#socket.cork();
		for (const part of answer) if (isPassing(part)) this.#socket.write(part, (error) => givenBack(part, error));
		else this.#socket.write(part);
	}
	#uncork() {
		const isLast = this.#slots.length === 0;
		if (this.#socket.writableCorked === 0 || this.#uncorkPending && !isLast) return;
		this.#uncorkPending = true;
		const uncork = () => {
			this.#uncorkPending = false;
			this.#socket.uncork();
			this.#admission.countUnread();
		};
		if (isLast) process.nextTick(uncork);
		else setImmediate(uncork);
	}
	#nextTurn() {
		this.#turnPending = true;
		this.#socket.pause();
		setImmediate(() => {
			this.#turnPending = false;
			this.#work();
		});
	}
	#halfClosed() {
		this.#inputEndedMs = this.#host.nowMs();
		this.#work();
	}
	#close(reason) {
		this.#host.logEvent("info", "connection closed by this broker", {
			...this.#names(),
			reason
		});
		this.#closing = true;
		this.#slots.length = 0;
		this.#end();
	}
	#end() {
		if (this.#ended) return;
		this.#ended = true;
		this.#socket.end();
		this.#socket.resume();
		if (this.#inputEndedMs !== null) return;
		const linger = setTimeout(() => this.#socket.destroy(), lingerMs);
		this.#socket.once("close", () => clearTimeout(linger));
	}
	#gone() {
		this.#admission.leave();
		this.#slots.length = 0;
		this.context.close();
		this.#host.closed(this);
	}
	#names() {
		const { listenerName, remoteAddress } = this.context;
		return {
			listener: listenerName,
			remoteAddress
		};
	}
};
function givenBack(part, error) {
	if (error === null || error === void 0) giveBack(part);
}
const apiKeyOf = (frame) => frame.length < 2 ? -1 : frame[0] << 8 | frame[1];
var ClosableContext = class {
	id;
	listenerName;
	remoteAddress;
	closed = false;
	requestSinceMs = 0;
	#listeners = new Set();
	constructor(id, listenerName, remoteAddress) {
		this.id = id;
		this.listenerName = listenerName;
		this.remoteAddress = remoteAddress;
	}
	onClose(listener) {
		this.#listeners.add(listener);
		return () => this.#listeners.delete(listener);
	}
	close() {
		if (this.closed) return;
		this.closed = true;
		for (const listener of this.#listeners) listener();
		this.#listeners.clear();
	}
};
// packages/server/src/ports/event-loop.ts
function eventLoopBusyShare() {
	let before = performance$1.eventLoopUtilization();
	return () => {
		const now = performance$1.eventLoopUtilization();
		const { utilization } = performance$1.eventLoopUtilization(now, before);
		before = now;
		return utilization;
	};
}
// packages/server/src/listener/kafka-listener.ts
const defaultUnreadBytesMax = 288358400;
const sweepIntervalMs = 1e3;
const refusalLogIntervalMs = 1e4;
const isNeeded = ({ isSpare }) => isSpare !== true;
var KafkaListener = class {
	#options;
	#host;
	#ports;
	#connections = new Set();
	#countByIp = new Map();
	#nextId = 1;
	#refusedTotal = 0;
	#sweep;
	#isClosed = false;
	#emptied = Promise.withResolvers();
	#refused = 0;
	#refusedLoggedMs = Number.NEGATIVE_INFINITY;
	constructor(options) {
		this.#options = options;
		this.#ports = new TcpPorts(options.logEvent);
		const { limits, clock = systemClock, busyShare = eventLoopBusyShare() } = options;
		const nowMs = () => clock.monotonicMs();
		this.#host = {
			...options,
			shared: {
				requests: new ByteBudget(Math.max(limits.queuedMaxBytes, limits.requestMaxBytes)),
				unread: new UnreadBudget(limits.unreadMaxBytes ?? defaultUnreadBytesMax),
				pace: new BacklogPace(nowMs, busyShare),
				pipelinedCount: 0
			},
			nowMs,
			closed: (connection) => this.#forget(connection)
		};
	}
	get connectionCount() {
		return this.#connections.size;
	}
	get accepted() {
		return this.#nextId - 1;
	}
	get refused() {
		return this.#refusedTotal;
	}
	get requestBytes() {
		return this.#host.shared.requests.heldBytes;
	}
	get unreadBytes() {
		return this.#host.shared.unread.heldBytes;
	}
	get backlogWaitMs() {
		return this.#host.shared.pace.presentWaitMs;
	}
	async listen() {
		const { listeners } = this.#options;
		const bound = await Promise.all(listeners.filter(isNeeded).map((one) => this.#listenOn(one)));
		for (const spare of listeners.filter((address) => !isNeeded(address))) await this.#listenOn(spare).catch((err) => {
			const { host, port } = spare;
			this.#options.logEvent("info", "port not served, it is taken", {
				host,
				port,
				err
			});
		});
		this.#sweep = setInterval(() => this.#closeStalled(), sweepIntervalMs);
		this.#sweep.unref();
		return bound;
	}
	async close() {
		this.#stopAccepting();
		for (const connection of this.#connections) connection.finish();
		if (this.#connections.size > 0) await this.#emptied.promise;
	}
	destroyAfter(delayMs) {
		setTimeout(() => this.destroy(), delayMs).unref();
	}
	destroy() {
		this.#stopAccepting();
		for (const connection of this.#connections) connection.destroy();
	}
	#stopAccepting() {
		this.#isClosed = true;
		clearInterval(this.#sweep);
		this.#ports.close();
	}
	async #listenOn(address) {
		const { name, host, port } = address;
		const where = `on ${name}://${host}:${port}`;
		const bound = await this.#ports.listen(address, where, (socket) => this.accept(socket, name));
		return {
			...address,
			port: bound
		};
	}
	accept(socket, listenerName) {
		const ip = socket.remoteAddress ?? "";
		const fromIp = this.#countByIp.get(ip) ?? 0;
		const { maxConnections, maxConnectionsPerIp } = this.#options.limits;
		const isFull = this.#connections.size >= maxConnections || fromIp >= maxConnectionsPerIp;
		if (isFull) this.#noteRefusal(ip);
		if (isFull || this.#isClosed) {
			socket.on("error", () => {});
			socket.destroy();
			return;
		}
		this.#countByIp.set(ip, fromIp + 1);
		const context = new ClosableContext(this.#nextId++, listenerName, ip);
		this.#connections.add(new KafkaConnection(socket, context, this.#host));
	}
	#forget(connection) {
		if (!this.#connections.delete(connection)) return;
		if (this.#isClosed && this.#connections.size === 0) this.#emptied.resolve();
		const ip = connection.context.remoteAddress;
		const left = (this.#countByIp.get(ip) ?? 1) - 1;
		if (left === 0) this.#countByIp.delete(ip);
		else this.#countByIp.set(ip, left);
	}
	#noteRefusal(ip) {
		this.#refused++;
		this.#refusedTotal++;
		const nowMs = this.#host.nowMs();
		if (nowMs - this.#refusedLoggedMs < refusalLogIntervalMs) return;
		this.#refusedLoggedMs = nowMs;
		const { size } = this.#connections;
		this.#options.logEvent("warn", "too many connections", {
			ip,
			refused: this.#refused,
			open: size
		});
		this.#refused = 0;
	}
	#closeStalled() {
		for (const connection of this.#connections) if (connection.isStalled()) connection.destroy();
	}
};
// packages/server/src/ports/open-file-limit.ts
const openSegmentFilesMin = 512;
const openSegmentFilesMax = 4096;
function openSegmentFiles(limit) {
	if (limit === null) return openSegmentFilesMin;
	return Math.max(openSegmentFilesMin, Math.min(Math.floor(limit / 8), openSegmentFilesMax));
}
function openFileLimit(limitsFile = "/proc/self/limits") {
	try {
		const line = /^Max open files\s+(\d+|unlimited)/m.exec(readFileSync(limitsFile, "utf8"));
		if (line === null) return null;
		return line[1] === "unlimited" ? 1e400 : Number(line[1]);
	} catch {
		return null;
	}
}
// packages/server/src/ports/process-files.ts
function diskBytes(ioFile = "/proc/self/io") {
	try {
		const text = readFileSync(ioFile, "utf8");
		const valueOf = (name) => {
			const value = new RegExp(`^${name}: (\\d+)$`, "m").exec(text)?.[1];
			return value === void 0 ? NaN : Number(value);
		};
		const [read, written] = [valueOf("read_bytes"), valueOf("write_bytes")];
		return Number.isNaN(read + written) ? null : {
			read,
			written
		};
	} catch {
		return null;
	}
}
function openFileCount(directory = "/proc/self/fd") {
	try {
		return statSync(directory).size || readdirSync(directory).length;
	} catch {
		return null;
	}
}
// packages/server/src/recent-max.ts
const msPerSecond$2 = 1e3;
var RecentMax = class {
	#windowSeconds;
	#bySecond = new Map();
	constructor(windowSeconds) {
		this.#windowSeconds = windowSeconds;
	}
	record(value, nowMs) {
		const second = this.#forgetOld(nowMs);
		this.#bySecond.set(second, Math.max(value, this.#bySecond.get(second) ?? 0));
	}
	at(nowMs) {
		this.#forgetOld(nowMs);
		return Math.max(0, ...this.#bySecond.values());
	}
	#forgetOld(nowMs) {
		const present = Math.floor(nowMs / msPerSecond$2);
		for (const second of this.#bySecond.keys()) {
			if (second >= present - this.#windowSeconds) break;
			this.#bySecond.delete(second);
		}
		return present;
	}
};
// packages/server/src/metrics.ts
const microsecondsPerSecond = 1e6;
const msPerSecond$1 = 1e3;
const sampleIntervalMs = 100;
const ratesIntervalMs = 5e3;
const idleWindowMs = 6e4;
const delayBounds = {
	smallest: .001,
	count: 15
};
var LoopDelay = class {
	seconds = new Histogram(delayBounds);
	maxSeconds = 0;
	lastMinute = new RecentMax(60);
	idleShare = 1;
	#utilization = performance$1.eventLoopUtilization();
	#samples = new Set();
	#timer;
	#lastMs = 0;
	watch(sample) {
		this.#samples.add(sample);
		if (this.#timer === void 0) {
			this.#lastMs = performance$1.now();
			this.#timer = setInterval(() => this.#look(), sampleIntervalMs).unref();
		}
		return () => {
			this.#samples.delete(sample);
			if (this.#samples.size > 0) return;
			clearInterval(this.#timer);
			this.#timer = void 0;
		};
	}
	#look() {
		const nowMs = performance$1.now();
		const elapsedMs = nowMs - this.#lastMs;
		const lateMs = Math.max(0, elapsedMs - sampleIntervalMs);
		this.#lastMs = nowMs;
		const utilization = performance$1.eventLoopUtilization();
		const busy = performance$1.eventLoopUtilization(utilization, this.#utilization).utilization;
		this.#utilization = utilization;
		this.idleShare += (1 - Math.exp(-elapsedMs / idleWindowMs)) * (1 - busy - this.idleShare);
		this.seconds.record(lateMs / msPerSecond$1);
		this.maxSeconds = Math.max(this.maxSeconds, lateMs / msPerSecond$1);
		this.lastMinute.record(lateMs / msPerSecond$1, nowMs);
		for (const sample of this.#samples) sample();
	}
};
const loopDelay = new LoopDelay();
const startSeconds = performance$1.timeOrigin / msPerSecond$1;
function watchNode(registry, listener) {
	const server = (name, help) => bean$1("kafka.network", "SocketServer", name, help);
	const held = server("MemoryPoolUsed", "Bytes of requests received or being handled");
	const unread = server("UnreadResponseBytes", "Bytes of answers that clients have not read");
	registry.gauge(held, () => listener.requestBytes);
	registry.gauge(unread, () => listener.unreadBytes);
	registry.gauge(server("BacklogWaitMs", "Wait of clients that always have more requests, between those that they have under way"), () => listener.backlogWaitMs);
	const socket = (name, help) => bean$1("kafka.server", "socket-server-metrics", name, help);
	registry.gauge(socket("connection-count", "Connections of clients"), () => listener.connectionCount);
	const accepted = server("ConnectionsPerSec", "Connections accepted");
	const closed = server("ClosedConnectionsPerSec", "Connections closed");
	registry.counted(accepted, () => listener.accepted);
	registry.counted(closed, () => listener.accepted - listener.connectionCount);
	registry.gauge(socket("connection-creation-rate", "Connections accepted per second, over a minute"), () => registry.meterOf(accepted)?.oneMinuteRate ?? 0);
	registry.gauge(socket("connection-close-rate", "Connections closed per second, over a minute"), () => registry.meterOf(closed)?.oneMinuteRate ?? 0);
	registry.counted(server("RefusedConnectionsPerSec", "Connections over max.connections"), () => listener.refused);
	const inFlight = server("BytesInFlight", "Bytes held for clients, looked at every 100 ms");
	const requests = registry.histogram(inFlight, sizeBounds, { of: "requests" });
	const answers = registry.histogram(inFlight, sizeBounds, { of: "unreadResponses" });
	return loopDelay.watch(() => {
		requests.record(listener.requestBytes);
		answers.record(listener.unreadBytes);
	});
}
function registerProcessGauges(registry) {
	const idle = "Part of the last minute in which the event loop had nothing to do";
	const idleShare = () => loopDelay.idleShare;
	registry.gauge(bean$1("kafka.network", "SocketServer", "NetworkProcessorAvgIdlePercent", idle), idleShare);
	registry.gauge(bean$1("kafka.server", "KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent", idle), idleShare);
	if (diskBytes() === null) return;
	registry.gauge(bean$1("kafka.server", "KafkaServer", "linux-disk-read-bytes", "Bytes read from disks"), () => diskBytes()?.read ?? NaN);
	registry.gauge(bean$1("kafka.server", "KafkaServer", "linux-disk-write-bytes", "Bytes written to disks"), () => diskBytes()?.written ?? NaN);
}
const cpuMicroseconds = new Meter(0);
const cpuLoad = () => cpuMicroseconds.oneMinuteRate / microsecondsPerSecond / availableParallelism();
function keepRates(clock, registries) {
	let cancel = () => {};
	const look = () => {
		const nowMs = clock.monotonicMs();
		const { user, system } = process.cpuUsage();
		cpuMicroseconds.look(nowMs, user + system);
		for (const registry of registries()) registry.look(nowMs);
		cancel = clock.wakeAt(nowMs + ratesIntervalMs, look);
	};
	look();
	return () => cancel();
}
function processMetricsText() {
	const { rss, heapUsed, external, arrayBuffers } = process.memoryUsage();
	const { user, system } = process.cpuUsage();
	const p99Seconds = Math.min(loopDelay.seconds.percentile(99), loopDelay.maxSeconds);
	const recentSeconds = loopDelay.lastMinute.at(performance$1.now());
	const lines = [
		[
			"process_resident_memory_bytes",
			rss,
			"Memory of the process"
		],
		[
			"nodejs_heap_size_used_bytes",
			heapUsed,
			"JavaScript objects"
		],
		[
			"nodejs_external_memory_bytes",
			external,
			"Memory of buffers and native code"
		],
		[
			"nodejs_array_buffers_bytes",
			arrayBuffers,
			"Of the external memory, buffers"
		],
		[
			"process_uptime_seconds",
			process.uptime(),
			"Since the process started"
		],
		[
			"process_start_time_seconds",
			startSeconds,
			"When the process started, in Unix time"
		],
		[
			"process_open_fds",
			openFileCount() ?? NaN,
			"Open files and sockets"
		],
		[
			"process_max_fds",
			openFileLimit() ?? NaN,
			"How many there may be"
		],
		[
			"nodejs_eventloop_lag_p99_seconds",
			p99Seconds,
			"At most so late 99 of 100 times"
		],
		[
			"nodejs_eventloop_lag_max_seconds",
			loopDelay.maxSeconds,
			"Latest since the node started"
		],
		[
			"nodejs_eventloop_lag_recent_max_seconds",
			recentSeconds,
			"Latest in the last minute"
		]
	].filter(([, value]) => Number.isFinite(value)).map(([name, value, help]) => `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${value}\n`);
	const cpu = "process_cpu_seconds_total";
	lines.push(`# HELP ${cpu} User and system\n# TYPE ${cpu} counter\n`);
	lines.push(`${cpu} ${(user + system) / microsecondsPerSecond}\n`);
	lines.push(histogramText("nodejs_eventloop_delay_seconds", "How late a timer of 100 ms fires, since the node started", loopDelay.seconds));
	return lines.join("");
}
// packages/server/src/node/guarded-disk.ts
var GuardedDisk = class {
	#disk;
	#onFailure;
	#open = new Set();
	#halted = false;
	constructor(disk, onFailure) {
		this.#disk = disk;
		this.#onFailure = onFailure;
	}
	halt() {
		this.#halted = true;
		for (const file of this.#open) try {
			file.close();
		} catch {}
		this.#open.clear();
	}
	open(path, options) {
		const file = this.#live.open(path, options);
		this.#open.add(file);
		return new GuardedFile(file, {
			check: () => this.#check(),
			write: (action) => this.#write(action),
			failed: (error) => this.#failed(error),
			closed: () => this.#open.delete(file)
		});
	}
	exists(path) {
		return this.#live.exists(path);
	}
	list(directory) {
		return this.#live.list(directory);
	}
	makeDirectory(directory) {
		this.#write(() => this.#disk.makeDirectory(directory));
	}
	rename(from, to) {
		this.#write(() => this.#disk.rename(from, to));
	}
	removeFile(path) {
		this.#live.removeFile(path);
	}
	async removeDirectory(directory) {
		await this.#live.removeDirectory(directory);
	}
	readFile(path) {
		return this.#live.readFile(path);
	}
	async readFileLater(path) {
		const bytes = await this.#live.readFileLater?.(path) ?? this.#live.readFile(path);
		this.#check();
		return bytes;
	}
	writeFileAtomic(path, content) {
		this.#write(() => this.#disk.writeFileAtomic(path, content));
	}
	syncDirectory(directory) {
		this.#write(() => this.#disk.syncDirectory(directory));
	}
	async syncDirectoryLater(directory) {
		try {
			await this.#live.syncDirectoryLater(directory);
		} catch (error) {
			this.#failed(error);
			throw error;
		}
	}
	inOrder(directory) {
		this.#live.inOrder?.(directory);
	}
	async settled(directory) {
		await this.#disk.settled?.(directory);
	}
	pageCacheId(path) {
		return this.#live.pageCacheId?.(path) ?? null;
	}
	async volume() {
		return await this.#live.volume?.() ?? null;
	}
	modifiedAtMs(path) {
		return this.#live.modifiedAtMs?.(path) ?? null;
	}
	async modifiedAtMsLater(path) {
		const disk = this.#live;
		return disk.modifiedAtMsLater ? disk.modifiedAtMsLater(path) : this.modifiedAtMs(path);
	}
	get #live() {
		this.#check();
		return this.#disk;
	}
	#write(action) {
		this.#check();
		try {
			return action();
		} catch (error) {
			this.#failed(error);
			throw error;
		}
	}
	#failed(error) {
		if (error instanceof ClusterError && writeFailures.has(error.code) && !this.#halted) this.#onFailure(error);
	}
	#check() {
		if (this.#halted) throw new ClusterError("STOPPING", "the node was killed");
	}
};
const writeFailures = new Set(["DISK_FULL", "DISK_FAILED"]);
var GuardedFile = class {
	#file;
	#guards;
	constructor(file, guards) {
		this.#file = file;
		this.#guards = guards;
	}
	get path() {
		return this.#file.path;
	}
	get sizeBytes() {
		return this.#file.sizeBytes;
	}
	get written() {
		return this.#file.written ?? null;
	}
	append(parts) {
		this.#guards.check();
		try {
			this.#file.append(parts);
		} catch (error) {
			this.#guards.failed(error);
			throw error;
		}
	}
	read(position, lengthBytes) {
		this.#guards.check();
		return this.#file.read(position, lengthBytes);
	}
	async readLater(position, lengthBytes) {
		this.#guards.check();
		const bytes = await this.#file.readLater(position, lengthBytes);
		this.#guards.check();
		return bytes;
	}
	truncate(sizeBytes) {
		this.#guards.write(() => this.#file.truncate(sizeBytes));
	}
	async sync() {
		this.#guards.check();
		try {
			await this.#file.sync();
		} catch (error) {
			this.#guards.failed(error);
			throw error;
		}
		this.#guards.check();
	}
	syncNow() {
		this.#guards.write(() => this.#file.syncNow());
	}
	close() {
		this.#guards.closed();
		this.#file.close();
	}
};
// packages/server/src/late-disk/disk-watch.ts
const slowMs = 1e3;
const quietMs = 1e4;
const timeBounds = {
	smallest: .0625,
	count: 18
};
var DiskWatch = class {
	#clock;
	#logEvent;
	#time;
	#underWay = new Set();
	#isArmed = false;
	#toldMs = -1e400;
	constructor(options) {
		this.#clock = options.clock;
		this.#logEvent = options.logEvent;
		const disk = (name, help) => bean$1("trimaran.log", "Disk", name, help);
		this.#time = options.metrics.histogram(disk("WriteTimeMs", "A change of the data directory, ms"), timeBounds);
		options.metrics.gauge(disk("WaitTimeMs", "Age of the oldest change under way, ms"), () => this.waitMs);
	}
	get waitMs() {
		const [oldest] = this.#underWay;
		return oldest === void 0 ? 0 : this.#clock.monotonicMs() - oldest.startedMs;
	}
	async time(doing, path, work) {
		const mine = {
			doing,
			path,
			startedMs: this.#clock.monotonicMs()
		};
		this.#underWay.add(mine);
		this.#arm();
		await work();
		this.#underWay.delete(mine);
		this.#time.record(this.#clock.monotonicMs() - mine.startedMs);
	}
	#arm() {
		if (this.#isArmed || this.#underWay.size === 0) return;
		this.#isArmed = true;
		this.#clock.wakeAt(this.#clock.monotonicMs() + slowMs, () => {
			this.#isArmed = false;
			this.#look();
			this.#arm();
		});
	}
	#look() {
		const [oldest] = this.#underWay;
		const nowMs = this.#clock.monotonicMs();
		if (oldest === void 0 || nowMs - oldest.startedMs < slowMs || nowMs - this.#toldMs < quietMs) return;
		this.#toldMs = nowMs;
		this.#logEvent("warn", "disk is slow", {
			doing: oldest.doing,
			path: oldest.path,
			waitMs: Math.round(nowMs - oldest.startedMs),
			changesUnderWay: this.#underWay.size
		});
	}
};
// packages/server/src/late-disk/lanes.ts
var Lanes = class {
	#last = new Map();
	#failed;
	#waiters = new Set();
	#hasFailed = false;
	constructor(failed) {
		this.#failed = failed;
	}
	isLast(lane, done) {
		return this.#last.get(lane) === done;
	}
	run(lanes, work) {
		const before = [];
		for (const lane of lanes) {
			const last = this.#last.get(lane);
			if (last !== void 0) before.push(last);
		}
		return this.#add(lanes, before, work);
	}
	waitForAll(lane) {
		if (this.#last.size > 0) this.#add([lane], [...this.#last.values()], async () => {});
	}
	async settled(lane) {
		if (lane !== void 0) return this.#untilDoneOrFailed(this.#last.get(lane));
		while (this.#last.size > 0 && !this.#hasFailed) await this.#untilDoneOrFailed(Promise.all(this.#last.values()));
	}
	async #untilDoneOrFailed(done) {
		if (done === void 0 || this.#hasFailed) return;
		const { promise: failure, resolve: wake } = Promise.withResolvers();
		this.#waiters.add(wake);
		await Promise.race([done, failure]);
		this.#waiters.delete(wake);
	}
	#add(lanes, before, work) {
		const done = (before.length === 0 ? this.#begin(work) : this.#after(before, work)).then(() => {
			for (const lane of lanes) if (this.#last.get(lane) === done) this.#last.delete(lane);
		});
		for (const lane of lanes) this.#last.set(lane, done);
		return done;
	}
	async #after(before, work) {
		await (before.length === 1 ? before[0] : Promise.all(before));
		await this.#begin(work);
	}
	async #begin(work) {
		if (!this.#hasFailed) try {
			await work();
			return;
		} catch (error) {
			this.#hasFailed = true;
			for (const wake of this.#waiters) wake();
			this.#failed(error);
		}
		await new Promise(() => {});
	}
};
// packages/server/src/late-disk/late-file.ts
var LateFile = class {
	path;
	#sizeBytes;
	useCount = 0;
	real = null;
	nextWrite = null;
	written = null;
	#parts = [];
	constructor(path, sizeBytes) {
		this.path = path;
		this.#sizeBytes = sizeBytes;
	}
	get sizeBytes() {
		if (typeof this.#sizeBytes !== "number") this.#sizeBytes = this.#sizeBytes();
		return this.#sizeBytes;
	}
	set sizeBytes(sizeBytes) {
		this.#sizeBytes = sizeBytes;
	}
	append(parts, write) {
		for (const bytes of parts) {
			if (bytes.length === 0) continue;
			hold(bytes);
			write.parts.push(bytes);
			this.#parts.push({
				at: this.sizeBytes,
				bytes,
				write
			});
			this.sizeBytes += bytes.length;
		}
	}
	landed(write) {
		let count = 0;
		while (this.#parts[count]?.write === write) count++;
		this.#parts.splice(0, count);
		for (const bytes of write.parts) letGo(bytes);
	}
	truncate(sizeBytes) {
		this.sizeBytes = sizeBytes;
		while ((this.#parts.at(-1)?.at ?? -1) >= sizeBytes) this.#parts.pop();
		const last = this.#parts.at(-1);
		if (last !== void 0) last.bytes = last.bytes.subarray(0, sizeBytes - last.at);
	}
	get landedBytes() {
		return this.#parts[0]?.at ?? this.sizeBytes;
	}
	read(position, lengthBytes) {
		assert(position >= this.landedBytes, "these bytes are in the file");
		const end = Math.min(position + lengthBytes, this.sizeBytes);
		const found = new Uint8Array(Math.max(0, end - position));
		for (const { at, bytes } of this.#parts) {
			if (at >= end) break;
			const from = Math.max(0, position - at);
			if (from < bytes.length) found.set(bytes.subarray(from, end - at), at + from - position);
		}
		return found;
	}
};
// packages/server/src/late-disk/late-names.ts
const parentOf = (path) => path.slice(0, Math.max(0, path.lastIndexOf("/")));
const isBelow = (path, directory) => path.startsWith(`${directory}/`);
function entriesAt(byFile, path) {
	const own = byFile.get(path);
	if (own !== void 0) return [[path, own]];
	const below = [];
	const prefix = `${path}/`;
	byFile.forEach((value, file) => {
		if (file.startsWith(prefix)) below.push([file, value]);
	});
	return below;
}
var LateNames = class {
	#changes = [];
	made(path) {
		return this.#add({
			from: null,
			to: path
		});
	}
	removed(path) {
		return this.#add({
			from: path,
			to: null
		});
	}
	moved(from, to) {
		return this.#add({
			from,
			to
		});
	}
	#add(change) {
		this.#changes.push(change);
		return () => {
			this.#changes.splice(this.#changes.indexOf(change), 1);
		};
	}
	placesOf(path) {
		let at = path;
		const places = [path];
		for (let number = this.#changes.length - 1; number >= 0; number--) {
			const { from, to } = this.#changes[number];
			if (to !== null && (at === to || isBelow(at, to))) {
				if (from === null) return [path];
				at = from + at.slice(to.length);
				places.unshift(at);
			} else if (from !== null && (at === from || isBelow(at, from))) return [path];
		}
		return places;
	}
};
// packages/server/src/late-disk/known-names.ts
const nameOf$1 = (path) => path.slice(path.lastIndexOf("/") + 1);
var KnownNames = class {
	#inDirectory = new Map();
	#root;
	#ask;
	constructor(root, ask) {
		this.#root = root;
		this.#ask = ask;
	}
	list(directory) {
		return [...this.#in(directory)].toSorted();
	}
	has(path) {
		return this.#in(parentOf(path)).has(nameOf$1(path));
	}
	made(path) {
		this.#in(parentOf(path)).add(nameOf$1(path));
	}
	madeDirectory(directory) {
		if (directory === "" || directory === this.#root || this.has(directory)) return;
		this.madeDirectory(parentOf(directory));
		this.made(directory);
		this.#inDirectory.set(directory, new Set());
	}
	removed(path) {
		this.#in(parentOf(path)).delete(nameOf$1(path));
		for (const directory of this.#knownFrom(path)) this.#inDirectory.delete(directory);
	}
	moved(from, to) {
		const below = this.#knownFrom(from).map((directory) => [to + directory.slice(from.length), this.#in(directory)]);
		this.removed(from);
		this.removed(to);
		this.made(to);
		for (const [directory, names] of below) this.#inDirectory.set(directory, names);
	}
	#in(directory) {
		const known = this.#inDirectory.get(directory);
		if (known !== void 0) return known;
		if (isBelow(directory, this.#root) && !this.has(directory)) return new Set();
		const names = new Set(this.#ask(directory));
		this.#inDirectory.set(directory, names);
		return names;
	}
	#knownFrom(path) {
		if (!this.#inDirectory.has(path)) return [];
		return [path, ...[...this.#inDirectory.keys()].filter((each) => isBelow(each, path))];
	}
};
// packages/server/src/late-disk/late-disk.ts
var LateDisk = class {
	#disk;
	#root;
	#lanes;
	#watch;
	#names = new LateNames();
	#known;
	#files = new Map();
	#isLate = false;
	constructor(options) {
		this.#watch = options.watch ?? null;
		this.#disk = options.disk;
		this.#root = options.root;
		this.#known = new KnownNames(options.root, (directory) => this.#listNow(directory));
		this.#lanes = new Lanes((error) => {
			this.#isLate = false;
			options.failed(error);
		});
	}
	beLate() {
		this.#isLate = true;
	}
	get waitMs() {
		return this.#watch?.waitMs ?? 0;
	}
	settled(directory) {
		return this.#lanes.settled(directory);
	}
	inOrder(path) {
		this.#lanes.waitForAll(path);
	}
	open(path, options = {}) {
		const file = this.#files.get(path) ?? this.#find(path, options);
		return new LateHandle(this, file);
	}
	#find(path, options) {
		const isThere = this.exists(path);
		if (options.create !== true && !isThere) throw missing$1("open", path);
		const isNew = this.#isLate && !isThere;
		const file = new LateFile(path, options.sizeBytes ?? (isNew ? 0 : () => this.#realNow(file).sizeBytes));
		if (isNew) {
			this.#known.made(path);
			const made = this.#names.made(path);
			const done = this.#change("create", file, async () => {
				file.real = await this.#disk.openLater(path, { create: true });
				made();
				if (file.written === done) file.written = null;
			});
			file.written = done;
		} else if (!this.#isLate && options.sizeBytes === void 0) {
			file.real = this.#disk.open(path, options);
			if (!isThere) this.#known.made(path);
		}
		this.#files.set(path, file);
		return file;
	}
	exists(path) {
		return this.#holdsRoot(path) ? this.#disk.exists(path) : this.#known.has(path);
	}
	list(directory) {
		return this.#known.list(directory);
	}
	#holdsRoot(path) {
		return path === this.#root || isBelow(this.#root, path);
	}
	#listNow(directory) {
		return this.#names.placesOf(directory).flatMap((place) => this.#disk.list(place));
	}
	makeDirectory(directory) {
		if (!this.#isLate) this.#disk.makeDirectory(directory);
		if (this.#holdsRoot(directory) || this.exists(directory)) return void 0;
		this.#known.madeDirectory(directory);
		if (!this.#isLate) return void 0;
		const made = this.#names.made(directory);
		this.#run("make directory", [directory], async () => {
			await this.#disk.makeDirectoryLater(directory);
			made();
		});
	}
	rename(from, to) {
		if (this.#isLate) {
			if (!this.exists(from)) throw missing$1("rename", from);
			this.#known.moved(from, to);
			const moved = this.#names.moved(from, to);
			this.#run("rename", [from, to], async () => {
				await this.#disk.renameLater(from, to);
				moved();
			});
		} else {
			this.#disk.rename(from, to);
			this.#known.moved(from, to);
		}
		this.#files.delete(to);
		for (const [path, file] of entriesAt(this.#files, from)) {
			this.#files.delete(path);
			file.path = to + path.slice(from.length);
			this.#files.set(file.path, file);
		}
	}
	removeFile(path) {
		if (this.#isLate) {
			if (!this.exists(path)) throw missing$1("remove", path);
			this.#known.removed(path);
			const removed = this.#names.removed(path);
			this.#run("remove", [path], async () => {
				await this.#disk.removeFileLater(path);
				removed();
			});
		} else {
			this.#disk.removeFile(path);
			this.#known.removed(path);
		}
		this.#files.delete(path);
	}
	async removeDirectory(directory) {
		this.#known.removed(directory);
		const removed = this.#names.removed(directory);
		for (const path of this.#files.keys()) if (isBelow(path, directory)) this.#files.delete(path);
		let failure = null;
		await this.#run("remove directory", [directory], async () => {
			await this.#disk.removeDirectory(directory).catch((error) => {
				failure = error;
			});
			removed();
		});
		if (failure === null) return;
		this.#known.made(directory);
		throw failure;
	}
	readFile(path) {
		const file = this.#files.get(path);
		if (file === void 0) {
			if (!this.exists(path)) throw missing$1("read", path);
			return this.#whereItIs(path, (real) => this.#disk.readFile(real));
		}
		return this.read(file, 0, file.sizeBytes);
	}
	async readFileLater(path) {
		if (!this.exists(path)) throw missing$1("read", path);
		return this.#look("read", path, async () => {
			const file = await this.#disk.openLater(path);
			try {
				return await file.readLater(0, file.sizeBytes);
			} finally {
				file.close();
			}
		});
	}
	modifiedAtMsLater(path) {
		return this.#look("look at", path, async () => await this.#disk.modifiedAtMsLater?.(path) ?? null);
	}
	#look(doing, path, look) {
		return new Promise((resolve, reject) => {
			this.#lanes.run([this.#laneOf(path)], () => this.#timed(doing, path, () => look().then(resolve, reject)));
		});
	}
	writeFileAtomic(path, content) {
		if (!this.#isLate) this.#disk.writeFileAtomic(path, content);
		this.#known.made(path);
		if (!this.#isLate) return void 0;
		const file = new LateFile(path, 0);
		const made = this.#names.made(path);
		const write = { parts: [] };
		file.append([content], write);
		this.#files.set(path, file);
		this.#change("replace", file, async () => {
			await this.#disk.writeFileAtomicLater(path, content);
			file.landed(write);
			made();
		});
	}
	syncDirectory(directory) {
		if (this.#isLate) this.syncDirectoryLater(directory);
		else this.#disk.syncDirectory(directory);
	}
	syncDirectoryLater(directory) {
		if (directory === this.#root) this.#lanes.waitForAll(directory);
		return this.#run("sync directory", [directory], () => this.#disk.syncDirectoryLater(directory));
	}
	pageCacheId(path) {
		return this.#whereItIs(path, (real) => this.#disk.pageCacheId?.(real) ?? null);
	}
	modifiedAtMs(path) {
		return this.#whereItIs(path, (real) => this.#disk.modifiedAtMs?.(real) ?? null);
	}
	async volume() {
		return await this.#disk.volume?.() ?? null;
	}
	append(file, parts) {
		if (!this.#isLate) {
			const real = this.#realNow(file);
			try {
				real.append(parts);
			} finally {
				file.sizeBytes = real.sizeBytes;
			}
			return;
		}
		const next = file.nextWrite;
		if (next?.done != null && this.#lanes.isLast(this.#laneOf(file.path), next.done)) {
			file.append(parts, next);
			return;
		}
		const write = {
			parts: [],
			done: null
		};
		file.append(parts, write);
		if (write.parts.length === 0) return;
		file.nextWrite = write;
		const done = this.#change("append to", file, async (path) => {
			if (file.nextWrite === write) file.nextWrite = null;
			await (file.real ?? await this.#real(file, path)).appendLater(write.parts);
			file.landed(write);
			if (file.written === done) file.written = null;
		});
		write.done = done;
		file.written = done;
	}
	truncate(file, sizeBytes) {
		file.truncate(sizeBytes);
		if (this.#isLate) this.#change("truncate", file, async (path) => (await this.#real(file, path)).truncateLater(sizeBytes));
		else this.#realNow(file).truncate(sizeBytes);
	}
	read(file, position, lengthBytes) {
		const { end, landedEnd } = rangeOf(file, position, lengthBytes);
		if (position >= landedEnd) return file.read(position, end - position);
		const landed = this.#realNow(file).read(position, landedEnd - position);
		return landedEnd === end ? landed : joined(landed, file.read(landedEnd, end - landedEnd));
	}
	async readLater(file, position, lengthBytes) {
		const { end, landedEnd } = rangeOf(file, position, lengthBytes);
		if (position >= landedEnd) return file.read(position, end - position);
		const late = landedEnd === end ? null : file.read(landedEnd, end - landedEnd);
		file.useCount++;
		try {
			const { path } = file;
			const landed = await (file.real ?? await this.#look("open", path, () => this.#real(file, path))).readLater(position, landedEnd - position);
			return late === null ? landed : joined(landed, late);
		} finally {
			this.release(file);
		}
	}
	async sync(file) {
		file.useCount++;
		try {
			if (this.#isLate) await this.#change("open", file, async (path) => void await this.#real(file, path));
			await this.#realNow(file).sync();
		} finally {
			this.release(file);
		}
	}
	syncNow(file) {
		if (this.#isLate) this.#change("sync", file, async (path) => (await this.#real(file, path)).sync());
		else this.#realNow(file).syncNow();
	}
	release(file) {
		file.useCount--;
		if (file.useCount > 0) return;
		file.real?.close();
		file.real = null;
		if (this.#files.get(file.path) === file) this.#files.delete(file.path);
	}
	#change(doing, file, work) {
		file.useCount++;
		const { path } = file;
		const done = this.#lanes.run([this.#laneOf(path)], () => this.#timed(doing, path, () => work(path)));
		done.then(() => this.release(file));
		return done;
	}
	#run(doing, paths, work) {
		const lanes = new Set(paths.flatMap((path) => [path, this.#laneOf(path)]));
		return this.#lanes.run([...lanes], () => this.#timed(doing, paths[0] ?? "", work));
	}
	#timed(doing, path, work) {
		return this.#watch?.time(doing, path, work) ?? work();
	}
	#laneOf(path) {
		const parent = parentOf(path);
		return parent === this.#root ? path : parent;
	}
	#whereItIs(path, look) {
		const places = this.#names.placesOf(path);
		for (const place of places.slice(0, -1)) try {
			return look(place);
		} catch {}
		return look(places.at(-1) ?? path);
	}
	#realNow(file) {
		file.real ??= this.#whereItIs(file.path, (real) => this.#disk.open(real));
		return file.real;
	}
	async #real(file, path = file.path) {
		if (file.real !== null) return file.real;
		const opened = await this.#disk.openLater(path);
		if (file.real !== null) opened.close();
		file.real ??= opened;
		return file.real;
	}
};
var LateHandle = class {
	#disk;
	#file;
	#isOpen = true;
	constructor(disk, file) {
		this.#disk = disk;
		this.#file = file;
		file.useCount++;
	}
	get path() {
		return this.#file.path;
	}
	get sizeBytes() {
		return this.#file.sizeBytes;
	}
	get written() {
		return this.#file.written;
	}
	append(parts) {
		this.#disk.append(this.#open, parts);
	}
	read(position, lengthBytes) {
		return this.#disk.read(this.#open, position, lengthBytes);
	}
	readLater(position, lengthBytes) {
		return this.#disk.readLater(this.#open, position, lengthBytes);
	}
	truncate(sizeBytes) {
		this.#disk.truncate(this.#open, sizeBytes);
	}
	sync() {
		return this.#disk.sync(this.#open);
	}
	syncNow() {
		this.#disk.syncNow(this.#open);
	}
	close() {
		if (!this.#isOpen) return;
		this.#isOpen = false;
		this.#disk.release(this.#file);
	}
	get #open() {
		assert(this.#isOpen, `${this.#file.path} is used after it was closed`);
		return this.#file;
	}
};
const missing$1 = (doing, path) => new ClusterError("DISK_FAILED", `${doing} ${path}: it is not there`);
function rangeOf(file, position, lengthBytes) {
	const end = Math.max(position, Math.min(position + lengthBytes, file.sizeBytes));
	return {
		end,
		landedEnd: Math.min(end, file.landedBytes)
	};
}
function joined(first, second) {
	const both = new Uint8Array(first.length + second.length);
	both.set(first);
	both.set(second, first.length);
	return both;
}
function lateDiskFor(disk, options) {
	if (!("openLater" in disk)) return null;
	return new LateDisk({
		...options,
		disk,
		watch: new DiskWatch(options)
	});
}
// packages/server/src/node/node-gauges.ts
const controllerGauges = [
	[
		"ActiveControllerCount",
		"activeControllerCount",
		"1 on the active controller"
	],
	[
		"ActiveBrokerCount",
		"activeBrokerCount",
		"Brokers that are not fenced"
	],
	[
		"FencedBrokerCount",
		"fencedBrokerCount",
		"Brokers that are fenced"
	],
	[
		"GlobalTopicCount",
		"globalTopicCount",
		"Topics of the cluster"
	],
	[
		"GlobalPartitionCount",
		"globalPartitionCount",
		"Partitions of the cluster"
	],
	[
		"OfflinePartitionsCount",
		"offlinePartitionsCount",
		"Partitions without a leader"
	],
	[
		"PreferredReplicaImbalanceCount",
		"preferredReplicaImbalanceCount",
		"Partitions that their first replica does not lead"
	],
	[
		"TopicsToDeleteCount",
		"topicsToDeleteCount",
		"Topics being deleted"
	],
	[
		"ReplicasToDeleteCount",
		"replicasToDeleteCount",
		"Replicas being deleted"
	],
	[
		"ReplicasIneligibleToDeleteCount",
		"replicasIneligibleToDeleteCount",
		"Replicas being deleted on brokers that cannot be reached"
	],
	[
		"PendingAnswerCount",
		"pendingAnswerCount",
		"Answers that wait for the quorum"
	]
];
const quorumRoles = [
	"unattached",
	"follower",
	"prospective",
	"candidate",
	"leader",
	"resigned"
];
function registerNodeGauges(registry, raft, controller) {
	const quorum = (name, help) => bean$1("kafka.server", "raft-metrics", name, help);
	const gauge = (name, help, read) => registry.gauge(quorum(name, help), () => read(raft.status));
	gauge("current-leader", "Node that leads the quorum; -1: none known", (now) => now.leaderId ?? -1);
	gauge("current-epoch", "Epoch of the quorum", (now) => now.epoch);
	gauge("high-watermark", "End of what the quorum has committed", (now) => now.highWatermark);
	gauge("log-end-offset", "End of the quorum log here", (now) => now.logEndOffset);
	gauge("number-of-voters", "Voters of the quorum", (now) => now.voters.length);
	for (const role of quorumRoles) registry.gauge(quorum("current-state", "Role of this node in the quorum"), () => raft.status.role === role ? 1 : NaN, { current_state: role });
	if (controller === null) return;
	for (const [name, count, help] of controllerGauges) registry.gauge(bean$1("kafka.controller", "KafkaController", name, help), () => controller.metrics[count]);
}
// packages/server/src/node/node-status.ts
const stateNames = {
	notRunning: "NOT_RUNNING",
	starting: "STARTING",
	recovery: "RECOVERY",
	running: "RUNNING",
	pendingControlledShutdown: "PENDING_CONTROLLED_SHUTDOWN",
	shuttingDown: "SHUTTING_DOWN"
};
function nodeStatus(sources) {
	const { config, raft, image, broker } = sources;
	const { epoch, leaderId, role, highWatermark, logStartOffset, logEndOffset, voters } = raft.status;
	return {
		nodeId: config.nodeId,
		clusterId: config.clusterId,
		roles: ["broker", "controller"].filter((name) => config.roles[name]),
		controllerId: leaderId ?? -1,
		metadataOffset: image.endOffset,
		diskWaitMs: Math.round(sources.diskWaitMs),
		quorum: {
			epoch,
			leaderId: leaderId ?? -1,
			role,
			highWatermark,
			logStartOffset,
			logEndOffset,
			voters: voters.map(({ nodeId }) => nodeId)
		},
		broker: broker === null ? null : brokerPart(broker),
		brokers: [...image.brokers.values()].toSorted((a, b) => a.id - b.id).map(({ id, epoch: brokerEpoch, fenced, inControlledShutdown, rack, endpoints }) => ({
			id,
			epoch: brokerEpoch,
			fenced,
			inControlledShutdown,
			rack,
			endpoints: endpoints.map(({ listener, host, port }) => `${listener}://${host}:${port}`)
		})),
		partitions: partitionParts(image, broker)
	};
}
function brokerPart(broker) {
	const { state, brokerEpoch, fenced, replication } = broker.status();
	return {
		state: stateNames[state],
		epoch: brokerEpoch,
		fenced,
		replication
	};
}
function partitionParts(image, broker) {
	const hosted = new Map();
	for (const one of broker?.partitions() ?? []) hosted.set(partitionKey(one.topicId, one.partition), one);
	const parts = [];
	for (const topic of image.topicsById.values()) for (const state of topic.partitions) parts.push({
		topic: topic.name,
		topicId: topic.id,
		partition: state.partition,
		leader: state.leader,
		leaderEpoch: state.leaderEpoch,
		partitionEpoch: state.partitionEpoch,
		replicas: state.replicas,
		isr: state.isr,
		elr: state.elr ?? [],
		lastKnownElr: state.lastKnownElr ?? [],
		recovering: state.recovering,
		local: localPart(hosted.get(partitionKey(topic.id, state.partition)))
	});
	return parts.sort((a, b) => compare(a.topic, b.topic) || a.partition - b.partition);
}
const compare = (a, b) => a < b ? -1 : a > b ? 1 : 0;
function localPart(hosted) {
	if (hosted === void 0) return null;
	return {
		role: hosted.role,
		isrState: hosted.isrState,
		minInSyncReplicas: hosted.effectiveMinIsr,
		highWatermark: hosted.highWatermark,
		lastStableOffset: hosted.lastStableOffset,
		logStartOffset: hosted.logStartOffset,
		logEndOffset: hosted.logEndOffset,
		sizeBytes: hosted.sizeBytes
	};
}
function describeQuorum(status, clock, addressOf) {
	const toWallMs = (monotonicMs) => Number.isFinite(monotonicMs) ? Math.round(clock.wallMs() - (clock.monotonicMs() - monotonicMs)) : -1;
	const replicas = status.replicas.map((replica) => {
		const timeOf = (monotonicMs) => replica.hasFetched ? toWallMs(monotonicMs) : -1;
		const place = replica.isVoter ? status.voters.find((voter) => voter.nodeId === replica.nodeId) : addressOf(replica.nodeId);
		return {
			isVoter: replica.isVoter,
			nodeId: replica.nodeId,
			directoryId: replica.directoryId ?? "AAAAAAAAAAAAAAAAAAAAAA",
			host: place?.host ?? "",
			port: place?.port ?? 0,
			logEndOffset: replica.hasFetched ? replica.endOffset : -1,
			lastFetchTimestampMs: timeOf(replica.lastFetchMs),
			lastCaughtUpTimestampMs: timeOf(replica.lastCaughtUpMs)
		};
	});
	const voters = replicas.filter(({ isVoter }) => isVoter);
	const unheard = status.voters.filter(({ nodeId }) => !voters.some((each) => each.nodeId === nodeId));
	return {
		errorCode: errorCodes.NONE,
		errorMessage: null,
		leaderId: status.leaderId ?? -1,
		leaderEpoch: status.epoch,
		highWatermark: status.highWatermark,
		voters: [...voters, ...unheard.map(toUnheard)],
		observers: replicas.filter(({ isVoter }) => !isVoter)
	};
}
const toUnheard = ({ nodeId, directoryId, host, port }) => ({
	nodeId,
	directoryId: directoryId ?? "AAAAAAAAAAAAAAAAAAAAAA",
	host,
	port,
	logEndOffset: -1,
	lastFetchTimestampMs: -1,
	lastCaughtUpTimestampMs: -1
});
// packages/server/src/node/activation.ts
const waitingMax = 1e4;
var Activation = class {
	#nodeId;
	#raft;
	#controller;
	#waiting = [];
	constructor(nodeId, raft, controller) {
		this.#nodeId = nodeId;
		this.#raft = raft;
		this.#controller = controller;
	}
	whenActive() {
		if (this.#controller?.isActive === true) return Promise.resolve(this.#controller);
		if (!(this.#controller !== null && this.#raft.status.leaderId === this.#nodeId) || this.#waiting.length >= waitingMax) return Promise.reject(this.#notController());
		return new Promise((resolve, reject) => this.#waiting.push({
			resolve,
			reject
		}));
	}
	activate(epoch, image) {
		if (this.#controller === null) return;
		this.#controller.activate(epoch, image);
		for (const { resolve } of this.#waiting.splice(0)) resolve(this.#controller);
	}
	refuseWaiting() {
		const error = this.#notController();
		for (const { reject } of this.#waiting.splice(0)) reject(error);
	}
	halt() {
		this.#waiting.length = 0;
	}
	#notController() {
		return new ClusterError("NOT_CONTROLLER", `node ${this.#nodeId} is not the active controller`);
	}
};
// packages/server/src/node/address-book.ts
var AddressBook = class {
	#config;
	#links;
	#brokers = emptyImage.brokers;
	#voters = [];
	constructor(config, links) {
		this.#config = config;
		this.#links = links;
	}
	learnConfigured() {
		const { nodeId, voters, bootstrapServers = [] } = this.#config;
		for (const voter of voters) if (voter.nodeId !== nodeId) this.#links.learn(voter);
		this.#links.seek?.(bootstrapServers);
	}
	learnBrokers(delta, { brokers }) {
		this.#brokers = brokers;
		for (const nodeId of delta.changedBrokers) {
			const broker = brokers.get(nodeId);
			if (broker === void 0 || this.#isConfigured(nodeId)) continue;
			this.#links.learn({
				nodeId,
				host: broker.nodeHost,
				port: broker.nodePort
			});
		}
	}
	learnVoters(voters) {
		const isSame = (a, b) => a.nodeId === b.nodeId && a.host === b.host && a.port === b.port;
		for (const voter of voters) if (!this.#voters.some((known) => isSame(known, voter))) this.#learnFromQuorum(voter);
		this.#voters = voters;
	}
	learnLeader(message) {
		if (message.kind !== "fetchResponse") return;
		const { leaderId: nodeId, leaderAddress: address } = message;
		if (nodeId !== null && address !== null) this.#learnFromQuorum({
			nodeId,
			...address
		});
	}
	addressOf(nodeId) {
		const broker = this.#brokers.get(nodeId);
		if (broker !== void 0) return {
			host: broker.nodeHost,
			port: broker.nodePort
		};
		return this.#links.addressOf?.(nodeId) ?? null;
	}
	#learnFromQuorum(peer) {
		if (!(this.#isConfigured(peer.nodeId) || this.#brokers.has(peer.nodeId)) && peer.nodeId !== this.#config.nodeId) this.#links.learn(peer);
	}
	#isConfigured(nodeId) {
		return this.#config.voters.some((voter) => voter.nodeId === nodeId);
	}
};
// packages/server/src/node/fail-stop.ts
var FailStop = class {
	#ports;
	#haltParts;
	#wakes = new Set();
	#isHalted = false;
	clock = {
		monotonicMs: () => this.#ports.clock.monotonicMs(),
		wallMs: () => this.#ports.clock.wallMs(),
		wakeAt: (deadlineMs, wake) => {
			if (this.#isHalted) return () => {};
			const cancelWake = this.#ports.clock.wakeAt(deadlineMs, () => {
				this.#wakes.delete(cancel);
				this.guard(wake);
			});
			const cancel = () => {
				this.#wakes.delete(cancel);
				cancelWake();
			};
			this.#wakes.add(cancel);
			return cancel;
		}
	};
	logEvent = (level, phrase, fields) => {
		if (!this.#isHalted) this.#ports.logEvent(level, phrase, fields);
	};
	constructor(ports, haltParts) {
		this.#ports = ports;
		this.#haltParts = haltParts;
	}
	get isHalted() {
		return this.#isHalted;
	}
	guard(action) {
		if (this.#isHalted) return;
		try {
			action();
		} catch (error) {
			this.fail(error);
		}
	}
	fail(error) {
		if (this.#isHalted) return;
		this.halt();
		const phrase = error instanceof AssertionError ? "invariant broken, node halts" : "node halts";
		this.#ports.logEvent("fatal", phrase, { err: error });
		this.#ports.onFatal?.(error);
	}
	halt() {
		if (this.#isHalted) return;
		this.#isHalted = true;
		this.#haltParts();
		for (const cancel of this.#wakes) cancel();
	}
};
// packages/server/src/node/metadata-log.ts
const snapshotEntryCount = 5e4;
var QuorumMetadataLog = class {
	#raft;
	#loader;
	#snapshotBytes;
	#sinceSnapshot = {
		bytes: 0,
		entries: 0
	};
	constructor(raft, loader, settings) {
		this.#raft = raft;
		this.#loader = loader;
		this.#snapshotBytes = settings.number("metadata.log.max.record.bytes.between.snapshots");
	}
	get nextOffset() {
		return this.#raft.status.logEndOffset;
	}
	append(records) {
		const proposal = this.#raft.propose([encodeRecords(records)]);
		return proposal && {
			offset: proposal.baseOffset,
			endOffset: proposal.endOffset
		};
	}
	committed(entries, endOffset) {
		this.#loader.committed(entries, endOffset);
		const since = this.#sinceSnapshot;
		for (const { payload } of entries) since.bytes += payload.length;
		since.entries += entries.length;
		if (since.bytes < this.#snapshotBytes && since.entries < snapshotEntryCount) return;
		this.#sinceSnapshot = {
			bytes: 0,
			entries: 0
		};
		const { image } = this.#loader;
		this.#raft.saveSnapshot(encodeSnapshot(image), image.endOffset);
	}
	snapshotLoaded({ state, id }) {
		this.#loader.snapshotLoaded(state, id.endOffset);
		this.#sinceSnapshot = {
			bytes: 0,
			entries: 0
		};
	}
};
// packages/server/src/rpc/broker-channel.ts
const fetchMarginMs = 2e3;
const transactionCallTimeoutMs = 3e3;
var PeerBrokerChannel = class {
	#rpc;
	constructor(rpc) {
		this.#rpc = rpc;
	}
	fetch(leader, request) {
		return this.#rpc.request(leader, "replicaFetch", request, request.maxWaitMs + fetchMarginMs);
	}
	addOrVerify(coordinator, request) {
		return this.#rpc.request(coordinator, "addOrVerify", request, transactionCallTimeoutMs);
	}
	writeMarkers(leader, request) {
		return this.#rpc.request(leader, "writeMarkers", request, transactionCallTimeoutMs).then(markerResultsFromWire);
	}
};
const brokerServers = {
	replicaFetch: (broker, request) => broker.replicaFetch(request),
	addOrVerify: (broker, request) => broker.transactions.addOrVerify(request),
	writeMarkers: (broker, request) => broker.transactions.writeMarkers(request).then(markerResultsToWire)
};
// packages/server/src/rpc/check-sender.ts
function checkSender(from, body) {
	const request = body;
	const speaksForBroker = "brokerEpoch" in request || "incarnationId" in request;
	const claimed = request.replicaId ?? (speaksForBroker ? request.brokerId : from);
	if (claimed === from) return;
	throw new ClusterError("RPC_INVALID", `node ${from} speaks for node ${String(claimed)}`);
}
// packages/server/src/rpc/repeated-request.ts
const done = {
	errorCode: errorCodes.NONE,
	errorMessage: null
};
function answerOfRepeated(kind, response) {
	const { doneIf = [] } = controllerCalls[kind];
	const correct = (outcome) => doneIf.includes(outcome.errorCode) ? {
		...outcome,
		...done
	} : outcome;
	return "topics" in response ? {
		...response,
		topics: response.topics.map(correct)
	} : correct(response);
}
// packages/server/src/rpc/controller-channel.ts
const retryBackoffMs = 20;
const retryBackoffMaxMs = 200;
const defaultTimeoutMs = 3e4;
var PeerControllerChannel = class {
	#options;
	#calls = new Set();
	#leaderId = null;
	#stopped = false;
	constructor(options) {
		this.#options = options;
	}
	request(kind, request, timeoutMs = defaultTimeoutMs) {
		if (this.#stopped) return Promise.reject(new ClusterError("STOPPING", "the node is stopping"));
		return new Promise((resolve, reject) => {
			const { clock } = this.#options;
			const deadlineMs = clock.monotonicMs() + timeoutMs;
			const call = {
				kind,
				request,
				deadlineMs,
				attempt: 0,
				asked: 0,
				failures: 0,
				cancelRetry: () => {},
				lastError: new ClusterError("RPC_UNAVAILABLE", "no leader of the quorum is known"),
				settle: {
					resolve,
					reject
				},
				cancelDeadline: clock.wakeAt(deadlineMs, () => this.#expire(call))
			};
			this.#calls.add(call);
			this.#send(call);
		});
	}
	leaderChanged(leaderId) {
		if (leaderId === this.#leaderId) return;
		this.#leaderId = leaderId;
		if (leaderId === null) return;
		for (const call of this.#calls) {
			call.failures = 0;
			this.#send(call);
		}
	}
	stop() {
		this.#stopped = true;
		for (const call of this.#calls) {
			this.#finish(call);
			call.settle.reject(new ClusterError("STOPPING", "the node is stopping"));
		}
	}
	halt() {
		this.#stopped = true;
		for (const call of this.#calls) this.#finish(call);
	}
	#send(call) {
		call.cancelRetry();
		const attempt = ++call.attempt;
		const leaderId = this.#leaderId;
		if (leaderId === null) return;
		call.asked++;
		this.#ask(leaderId, call).then((response) => {
			if (!this.#calls.has(call) || call.attempt !== attempt) return;
			this.#finish(call);
			const answer = call.asked > 1 ? answerOfRepeated(call.kind, response) : response;
			call.settle.resolve(answer);
		}, (error) => {
			if (!this.#calls.has(call) || call.attempt !== attempt) return;
			this.#failed(call, error);
		});
	}
	#ask(leaderId, call) {
		const { nodeId, rpc, local, clock } = this.#options;
		if (leaderId === nodeId && local !== null) return local.request(call.kind, call.request);
		return rpc.request(leaderId, call.kind, call.request, call.deadlineMs - clock.monotonicMs());
	}
	#failed(call, error) {
		if (!(error instanceof ClusterError) || !error.retriable) {
			this.#finish(call);
			call.settle.reject(error);
			return;
		}
		if (error.code === "NOT_CONTROLLER") call.asked--;
		call.lastError = error;
		const { clock } = this.#options;
		const delayMs = backoffMs(retryBackoffMs, call.failures++, retryBackoffMaxMs);
		call.cancelRetry = clock.wakeAt(clock.monotonicMs() + delayMs, () => this.#send(call));
	}
	#expire(call) {
		if (!this.#calls.has(call)) return;
		this.#finish(call);
		const { code, message } = call.lastError;
		const text = `${call.kind} had no answer in time: ${message}`;
		call.settle.reject(new ClusterError(code === "STOPPING" ? "RPC_UNAVAILABLE" : code, text));
	}
	#finish(call) {
		this.#calls.delete(call);
		call.cancelRetry();
		call.cancelDeadline();
	}
};
// packages/server/src/rpc/peer-rpc.ts
const pendingPerPeerMax = 4096;
const idRangeCount = 2 ** 31;
const idsPerRange = 2 ** 20;
var PeerRpc = class {
	#options;
	#pending = new Map();
	#countByPeer = new Map();
	#nextId;
	#stopped = false;
	constructor(options) {
		this.#options = options;
		this.#nextId = options.random.between(0, idRangeCount - 1) * idsPerRange;
	}
	request(to, call, body, timeoutMs) {
		if (this.#stopped) return Promise.reject(new ClusterError("STOPPING", "the node is stopping"));
		const count = this.#countByPeer.get(to) ?? 0;
		if (count >= pendingPerPeerMax) return Promise.reject(new ClusterError("RPC_UNAVAILABLE", `${count} requests to node ${to} wait already`));
		this.#countByPeer.set(to, count + 1);
		return new Promise((resolve, reject) => {
			const id = this.#nextId++;
			const { clock } = this.#options;
			const cancelTimeout = clock.wakeAt(clock.monotonicMs() + timeoutMs, () => {
				const text = `node ${to} has not answered ${call} within ${timeoutMs} ms`;
				this.#take(id)?.reject(new ClusterError("RPC_TIMEOUT", text));
			});
			const frame = encodeEnvelope({
				kind: "request",
				id,
				call,
				body
			});
			const sent = this.#options.send(to, frame);
			this.#pending.set(id, {
				to,
				call,
				frame: sent ? null : frame,
				resolve,
				reject,
				cancelTimeout
			});
		});
	}
	receive(from, envelope) {
		if (this.#stopped) return;
		switch (envelope.kind) {
			case "request":
				this.#serve(from, envelope.id, envelope.call, envelope.body);
				return;
			case "response": {
				const pending = this.#pending.get(envelope.id);
				if (pending === void 0 || pending.to !== from || pending.call !== envelope.call) return;
				this.#take(envelope.id)?.resolve(envelope.body);
				return;
			}
			case "failure": {
				const { id, code, message } = envelope.failure;
				if (this.#pending.get(id)?.to !== from) return;
				this.#take(id)?.reject(new ClusterError(knownCode(code), `node ${from}: ${message}`));
				return;
			}
			case "hello":
			case "quorum":
			case "chunk": return;
		}
	}
	reachable(nodeId) {
		for (const [id, pending] of this.#of(nodeId)) if (pending.frame === null) this.#fail(id, nodeId);
		else if (this.#options.send(nodeId, pending.frame)) pending.frame = null;
	}
	gone(nodeId) {
		for (const [id] of this.#of(nodeId)) this.#fail(id, nodeId);
	}
	stop() {
		this.#stopped = true;
		for (const id of this.#pending.keys()) this.#take(id)?.reject(new ClusterError("STOPPING", "the node is stopping"));
	}
	halt() {
		this.#stopped = true;
		for (const { cancelTimeout } of this.#pending.values()) cancelTimeout();
		this.#pending.clear();
	}
	#of(nodeId) {
		return [...this.#pending].filter(([, pending]) => pending.to === nodeId);
	}
	#fail(id, nodeId) {
		this.#take(id)?.reject(new ClusterError("RPC_UNAVAILABLE", `the link to node ${nodeId} broke before the answer`));
	}
	#take(id) {
		const pending = this.#pending.get(id);
		if (pending === void 0) return void 0;
		this.#pending.delete(id);
		pending.cancelTimeout();
		const count = (this.#countByPeer.get(pending.to) ?? 1) - 1;
		if (count === 0) this.#countByPeer.delete(pending.to);
		else this.#countByPeer.set(pending.to, count);
		return pending;
	}
	#serve(from, id, call, body) {
		const reply = (envelope) => {
			if (!this.#stopped) this.#options.send(from, encodeEnvelope(envelope));
		};
		this.#options.serve(from, call, body).then((response) => reply({
			kind: "response",
			id,
			call,
			body: response
		}), (error) => reply({
			kind: "failure",
			failure: this.#failure(id, call, error)
		}));
	}
	#failure(id, call, error) {
		if (error instanceof ClusterError) return {
			id,
			code: error.code,
			message: error.message
		};
		this.#options.logEvent("error", "peer request failed", {
			call,
			err: error
		});
		return {
			id,
			code: "RPC_INVALID",
			message: String(error)
		};
	}
};
const knownCode = (code) => Object.hasOwn(clusterErrorCodes, code) ? code : "RPC_INVALID";
// packages/server/src/node.ts
const handOverMaxMs = 5e3;
var ClusterNode = class {
	raft;
	controller;
	broker;
	metrics;
	#options;
	#failStop;
	#ports;
	#disk;
	#lateDisk;
	#loader;
	#rpc;
	#channel;
	#endpoint;
	#logs;
	#metadataLog;
	#imageWaiters;
	#activation;
	#addresses;
	#gone = new Set();
	#abandonHandOver = () => {};
	#stopping = null;
	constructor(options) {
		const { config, random } = options;
		this.#options = options;
		this.metrics = options.metrics ?? new MetricsRegistry();
		this.#failStop = new FailStop(options, () => this.#haltParts());
		const { clock, logEvent } = this.#failStop;
		this.#ports = {
			clock,
			random,
			logEvent
		};
		this.#lateDisk = lateDiskFor(options.disk, {
			clock,
			logEvent,
			metrics: this.metrics,
			root: config.logDirectory,
			failed: this.#diskFailed
		});
		this.#disk = new GuardedDisk(this.#lateDisk ?? options.disk, this.#diskFailed);
		const settings = new Settings(config.properties);
		this.#addresses = new AddressBook(config, options.links);
		this.raft = this.#makeRaft(settings);
		this.#loader = new MetadataLoader({ publishers: [{ onMetadata: this.#publish }] });
		this.#metadataLog = new QuorumMetadataLog(this.raft, this.#loader, settings);
		this.#imageWaiters = new ImageWaiters(clock, () => this.image);
		this.controller = config.roles.controller ? this.#makeController(settings) : null;
		this.#activation = new Activation(config.nodeId, this.raft, this.controller);
		registerNodeGauges(this.metrics, this.raft, this.controller);
		this.#rpc = new PeerRpc({
			...this.#ports,
			send: (to, frame) => !this.#failStop.isHalted && options.links.send(to, frame),
			serve: (from, call, request) => this.#serve(from, call, request)
		});
		this.#channel = new PeerControllerChannel({
			clock,
			nodeId: config.nodeId,
			rpc: this.#rpc,
			local: config.roles.controller ? { request: (kind, request) => this.#serve(config.nodeId, kind, request) } : null
		});
		const own = config.roles.broker ? brokerConfig(config.properties, config) : null;
		const metrics = new BrokerMetrics();
		this.#logs = own === null ? null : this.#openLogs(own, metrics);
		this.#lateDisk?.beLate();
		this.broker = own === null || this.#logs === null ? null : new Broker({
			nodeId: config.nodeId,
			clusterId: config.clusterId,
			config: own,
			ports: this.#ports,
			logs: this.#logs,
			controller: this.#channel,
			peers: new PeerBrokerChannel(this.#rpc),
			onFatal: (error) => this.#failStop.fail(error),
			metrics,
			...options.replicasPerTurn && { replicasPerTurn: options.replicasPerTurn }
		});
		this.#endpoint = this.#makeEndpoint(settings, metrics);
	}
	get image() {
		return this.#loader.image;
	}
	get controllerChannel() {
		return this.#channel;
	}
	whenImage(fulfils) {
		return this.#imageWaiters.withoutDeadline(fulfils);
	}
	start() {
		const failStop = this.#failStop;
		this.#addresses.learnConfigured();
		this.#options.links.start({
			frame: (from, frame) => failStop.guard(() => this.#frame(from, frame)),
			gone: (nodeId) => failStop.guard(() => this.#peerGone(nodeId)),
			reachable: (nodeId) => failStop.guard(() => this.#peerReachable(nodeId))
		});
		failStop.guard(() => this.raft.start());
		failStop.guard(() => this.broker?.start());
	}
	handle(connection, frame) {
		const part = connection.listenerName === this.#options.config.controllerListenerName ? this.#endpoint : this.broker;
		if (this.#failStop.isHalted || part === null) return Promise.reject(new CloseConnection("the node is stopping"));
		return part.handle(connection, frame).then((answer) => {
			if (this.#failStop.isHalted) throw new CloseConnection("the node is stopping");
			return answer;
		});
	}
	shutdown({ handOver = true } = {}) {
		this.#stopping ??= this.#shutdown(handOver);
		return this.#stopping;
	}
	diskSettled() {
		return this.#disk.settled();
	}
	halt() {
		this.#failStop.halt();
	}
	status() {
		const { config } = this.#options;
		const { raft, image, broker } = this;
		return nodeStatus({
			config,
			raft,
			image,
			broker,
			diskWaitMs: this.#lateDisk?.waitMs ?? 0
		});
	}
	#haltParts() {
		this.raft.stop();
		this.#disk.halt();
		this.#channel.halt();
		this.#rpc.halt();
		this.#activation.halt();
		this.#abandonHandOver();
	}
	async #shutdown(handOver) {
		if (this.#failStop.isHalted) return;
		if (handOver) await this.#handOver(this.broker?.controlledShutdown());
		await this.broker?.stop();
		if (this.broker !== null) await this.#logs?.close({ brokerEpoch: this.broker.cleanStopEpoch });
		await this.diskSettled();
		if (handOver) await this.#handOver(this.raft.resign());
		this.controller?.stop();
		this.#endpoint.stop();
		this.#channel.stop();
		this.#rpc.stop();
		this.halt();
	}
	#handOver(done) {
		if (done === void 0 || this.#isMajorityGone()) return Promise.resolve();
		return new Promise((resolve, reject) => {
			const deadlineMs = this.#ports.clock.monotonicMs() + handOverMaxMs;
			const cancel = this.#ports.clock.wakeAt(deadlineMs, resolve);
			this.#abandonHandOver = resolve;
			done.finally(cancel).then(resolve, reject);
		});
	}
	#isMajorityGone() {
		const { voters } = this.raft.status;
		if (voters.length === 0) return false;
		const goneCount = voters.filter(({ nodeId }) => this.#gone.has(nodeId)).length;
		return voters.length - goneCount <= voters.length / 2;
	}
	#diskFailed = (error) => {
		this.#logs?.distrustPageCache();
		this.#failStop.fail(error);
	};
	#makeRaft(settings) {
		const { config, durable, store, links } = this.#options;
		const isVoter = config.voters.some(({ nodeId }) => nodeId === config.nodeId);
		return new RaftDriver({
			config: {
				nodeId: config.nodeId,
				directoryId: config.directoryId,
				electionTimeoutMs: settings.number("controller.quorum.election.timeout.ms"),
				fetchTimeoutMs: settings.number("controller.quorum.fetch.timeout.ms"),
				electionBackoffMaxMs: settings.number("controller.quorum.election.backoff.max.ms"),
				bootstrapVoters: config.roles.controller && isVoter ? config.voters : [],
				bootstrapNodeIds: config.voters.map(({ nodeId }) => nodeId)
			},
			durable,
			...this.#ports,
			network: { send: (to, message) => {
				if (!this.#failStop.isHalted) links.send(to, encodeEnvelope({
					kind: "quorum",
					message
				}));
			} },
			store: { write: (write, done) => store.write(write, () => this.#failStop.guard(done)) },
			listener: this.#raftListener()
		});
	}
	#makeController(settings) {
		const { config } = this.#options;
		return new Controller({
			...this.#ports,
			log: this.#metadataLog,
			config: {
				clusterId: config.clusterId,
				sessionTimeoutMs: settings.number("broker.session.timeout.ms"),
				defaultPartitionCount: settings.number("num.partitions"),
				defaultReplicationFactor: settings.number("default.replication.factor"),
				staticBrokerConfig: config.properties,
				autoLeaderRebalanceEnable: settings.boolean("auto.leader.rebalance.enable"),
				leaderImbalanceCheckIntervalMs: settings.number("leader.imbalance.check.interval.seconds") * 1e3,
				deleteTopicEnable: settings.boolean("delete.topic.enable"),
				describeQuorum: () => describeQuorum(this.raft.status, this.#ports.clock, (nodeId) => this.#addresses.addressOf(nodeId)),
				changeVoters: (change) => this.raft.changeVoters(change)
			}
		});
	}
	#makeEndpoint(settings, metrics) {
		const { nodeId, clusterId, properties: given } = this.#options.config;
		return new ControllerEndpoint({
			nodeId,
			clusterId,
			config: {
				properties: given,
				requestTimeoutMs: settings.number("request.timeout.ms")
			},
			clock: this.#ports.clock,
			logEvent: this.#ports.logEvent,
			controller: this.#channel,
			metrics,
			image: () => this.image,
			quorum: () => this.raft.status
		});
	}
	#openLogs(own, metrics) {
		const { config, warmLogBytes, indexBytesMax, openFileCountMax, birthsPerTurn } = this.#options;
		const { log } = topicReplicaConfig(emptyImage, own, config.nodeId, "");
		return LogDirectory.open({
			disk: this.#disk,
			directory: config.logDirectory,
			clock: this.#ports.clock,
			logEvent: this.#ports.logEvent,
			configFor: () => log,
			flushed: (elapsedMs) => metrics.flushTime.record(elapsedMs),
			...warmLogBytes !== void 0 && { warmBytes: warmLogBytes },
			...indexBytesMax !== void 0 && { indexBytesMax },
			...birthsPerTurn !== void 0 && { newLogsPerTurn: birthsPerTurn },
			...openFileCountMax !== void 0 && { openFileCountMax }
		});
	}
	#publish = (delta, image) => {
		this.#addresses.learnBrokers(delta, image);
		this.broker?.onMetadata(delta, image);
		this.controller?.committed(image);
		this.#endpoint.onImage(image);
		this.#imageWaiters.onImage(image);
	};
	#raftListener() {
		return {
			committed: (entries, endOffset) => this.#metadataLog.committed(entries, endOffset),
			snapshotLoaded: (snapshot) => this.#metadataLog.snapshotLoaded(snapshot),
			leading: (epoch) => this.#activation.activate(epoch, this.image),
			resigned: () => {
				this.controller?.resign();
				this.#activation.refuseWaiting();
			},
			leaderChanged: (_epoch, leaderId) => {
				if (leaderId !== this.#options.config.nodeId) this.#activation.refuseWaiting();
				this.#channel.leaderChanged(leaderId);
				if (leaderId !== null) this.broker?.controllerMoved();
			},
			votersChanged: (voters) => this.#addresses.learnVoters(voters)
		};
	}
	#frame(from, frame) {
		let envelope;
		try {
			envelope = decodeEnvelope(frame);
		} catch (err) {
			if (!(err instanceof ClusterError)) throw err;
			this.#ports.logEvent("warn", "undecodable frame dropped", {
				peer: from,
				err
			});
			return;
		}
		if (envelope.kind === "quorum") {
			this.#addresses.learnLeader(envelope.message);
			this.raft.receive(from, envelope.message);
		} else this.#rpc.receive(from, envelope);
	}
	#peerGone(nodeId) {
		this.#gone.add(nodeId);
		this.#rpc.gone(nodeId);
		this.raft.peerGone(nodeId);
		this.controller?.peerGone(nodeId);
		if (this.#isMajorityGone()) this.#abandonHandOver();
	}
	#peerReachable(nodeId) {
		this.#gone.delete(nodeId);
		this.controller?.peerReachable(nodeId);
		this.raft.peerReachable(nodeId);
		this.#rpc.reachable(nodeId);
	}
	async #serve(from, call, request) {
		try {
			checkSender(from, request);
			const kind = call;
			if (!isBrokerCall(kind)) return await (await this.#activation.whenActive()).request(kind, request);
			if (this.broker === null) throw new ClusterError("RPC_INVALID", `node ${this.#options.config.nodeId} is not a broker`);
			return await brokerServers[kind](this.broker, request);
		} catch (error) {
			if (!(error instanceof ClusterError)) this.#failStop.fail(error);
			throw error;
		}
	}
};
// packages/server/src/node-host.ts
var NodeHost = class NodeHost {
	#options;
	#links;
	#listener;
	#storage;
	#bound;
	#started;
	#metrics = new MetricsRegistry();
	#unwatch;
	#node = null;
	static async open(options) {
		const { config, clusterId, clock, random, logEvent } = options;
		const started = Promise.withResolvers();
		let node = null;
		started.promise.then((built) => {
			node = built;
		});
		const [controllerName = ""] = controllerNames(config.properties);
		const handle = (connection, frame) => node?.handle(connection, frame) ?? started.promise.then((built) => built.handle(connection, frame));
		const requests = { handle };
		const { faults } = options;
		const listener = new KafkaListener({
			listeners: config.listeners,
			limits: config.limits,
			logEvent,
			clock: faults?.clock ?? clock,
			handle: faults ? (connection, frame) => faults.handle(connection, frame, requests) : handle,
			failed: (error) => options.onFatal(error)
		});
		const opening = [
			GrpcLinks.open({
				clock,
				clusterId,
				nodeId: config.nodeId,
				incarnationId: randomUuid(random),
				listen: config.nodeListener,
				clients: (socket) => listener.accept(socket, controllerName),
				advertised: config.nodeAdvertised,
				detours: config.testPeerAddresses,
				logEvent
			}),
			listener.listen(),
			options.openStorage()
		];
		try {
			const [links, bound, storage] = await Promise.all(opening);
			return new NodeHost(options, {
				links,
				listener,
				storage,
				bound,
				started
			});
		} catch (error) {
			const [links, , storage] = await Promise.allSettled(opening);
			listener.destroy();
			if (links.status === "fulfilled") links.value.close();
			if (storage.status === "fulfilled") await storage.value.abandon();
			throw error;
		}
	}
	constructor(options, opened) {
		this.#options = options;
		this.#links = opened.links;
		this.#listener = opened.listener;
		this.#storage = opened.storage;
		this.#bound = opened.bound;
		this.#started = opened.started;
		registerProcessGauges(this.#metrics);
		const unwatch = watchNode(this.#metrics, opened.listener);
		const endRates = options.config.httpListener === null ? () => {} : keepRates(options.clock, () => {
			const broker = this.#node?.broker?.metrics.registry;
			return broker === void 0 ? [this.#metrics] : [this.#metrics, broker];
		});
		this.#unwatch = () => {
			unwatch();
			endRates();
		};
	}
	get node() {
		return this.#node;
	}
	get listener() {
		return this.#listener;
	}
	get endpoints() {
		return this.#options.config.advertised.flatMap(({ name, host, port }) => {
			const bound = this.#bound.find((listener) => listener.name === name);
			if (bound === void 0) return [];
			return [{
				listener: name,
				host,
				port: port || bound.port,
				securityProtocol: "PLAINTEXT"
			}];
		});
	}
	get nodeAddress() {
		const { host, port } = this.#options.config.nodeAdvertised;
		return {
			host,
			port: port === 0 ? this.#links.port : port
		};
	}
	get boundPorts() {
		return {
			clients: this.#bound.map(({ port }) => port),
			nodes: this.#links.port
		};
	}
	async volume() {
		return await this.#storage.disk.volume?.() ?? null;
	}
	start(voters) {
		const { config, clusterId, clock, random, logEvent, onFatal, faults } = this.#options;
		const { identity, disk, durable, store, logDirectory } = this.#storage;
		const { host, port } = this.nodeAddress;
		const node = new ClusterNode({
			config: {
				nodeId: config.nodeId,
				clusterId,
				directoryId: identity.directoryId,
				roles: config.roles,
				voters,
				bootstrapServers: config.bootstrapServers,
				endpoints: this.endpoints,
				controllerListenerName: controllerNames(config.properties)[0] ?? "",
				nodeHost: host,
				nodePort: port,
				logDirectory,
				properties: config.properties
			},
			clock: faults?.clock ?? clock,
			random,
			disk,
			durable,
			store,
			links: faults?.links(this.#links) ?? this.#links,
			logEvent,
			onFatal,
			metrics: this.#metrics,
			openFileCountMax: openSegmentFiles(openFileLimit())
		});
		this.#node = node;
		node.start();
		this.#started.resolve(node);
		return node;
	}
	async shutdown(options = {}) {
		await this.#node?.shutdown(options);
		this.#listener.destroyAfter(lastResponsesMs);
		await this.#listener.close();
		this.#links.close();
		this.#unwatch();
		await this.#storage.close();
	}
	async kill() {
		this.#node?.halt();
		this.#links.close();
		this.#listener.destroy();
		this.#unwatch();
		await this.#node?.diskSettled();
		await this.#storage.abandon();
	}
};
const lastResponsesMs = 250;
// packages/server/src/quorum-store/quorum-log-codec.ts
const emptyStoredState = {
	sequence: 0,
	vote: {
		epoch: 0,
		votedFor: null,
		led: false
	},
	logStartOffset: 0,
	startCrc: 0,
	endOffset: 0,
	endCrc: 0,
	snapshot: null
};
const entryOverheadBytes = 21;
const kinds = [
	"data",
	"leaderChange",
	"voters"
];
function encodeEntry({ offset, previousCrc, entry }) {
	const bytes = Buffer.allocUnsafeSlow(entryOverheadBytes + entry.payload.length);
	bytes.writeUInt32BE(previousCrc, 4);
	bytes.writeUInt32BE(Math.floor(offset / 2 ** 32), 8);
	bytes.writeUInt32BE(offset % 2 ** 32, 12);
	bytes.writeUInt32BE(entry.epoch, 16);
	bytes.writeUInt8(kinds.indexOf(entry.kind), 20);
	bytes.set(entry.payload, entryOverheadBytes);
	const crc = crc32c(bytes, 4, bytes.length);
	bytes.writeUInt32BE(crc, 0);
	return {
		bytes,
		crc
	};
}
function decodeEntry(bytes, offset, previousCrc) {
	if (bytes.length < entryOverheadBytes) throw corrupt(`entry ${offset} is cut short`);
	const crc = bytes.readUInt32BE(0);
	if (crc !== crc32c(bytes, 4, bytes.length)) throw corrupt(`entry ${offset} has a wrong checksum`);
	const storedOffset = bytes.readUInt32BE(8) * 2 ** 32 + bytes.readUInt32BE(12);
	if (storedOffset !== offset) throw corrupt(`entry ${offset} says that it is ${storedOffset}`);
	if (bytes.readUInt32BE(4) !== previousCrc) throw corrupt(`entry ${offset} follows another entry`);
	const kind = kinds[bytes.readUInt8(20)];
	if (kind === void 0) throw corrupt(`entry ${offset} is of no known kind`);
	return {
		entry: {
			epoch: bytes.readUInt32BE(16),
			kind,
			payload: bytes.subarray(entryOverheadBytes)
		},
		crc
	};
}
function encodeState(state) {
	return withCrc(Buffer.from(JSON.stringify(state)));
}
function decodeState(bytes) {
	return JSON.parse(checked(bytes, "state").toString());
}
function withCrc(content) {
	const bytes = Buffer.allocUnsafe(4 + content.length);
	bytes.writeUInt32BE(crc32c(content, 0, content.length), 0);
	bytes.set(content, 4);
	return bytes;
}
function checked(bytes, what) {
	if (bytes.length < 4 || bytes.readUInt32BE(0) !== crc32c(bytes, 4, bytes.length)) throw corrupt(`${what} has a wrong checksum`);
	return bytes.subarray(4);
}
const advice = "the quorum log on this disk cannot be trusted. Do not copy it and do not repair it: stop this node, move its metadata directory aside and start it empty while a majority of the other voters runs; it fetches the log from them";
const corrupt = (what, cause) => new ClusterError("CORRUPT", `${what}: ${advice}`, { cause });
// packages/server/src/quorum-store/durable-marker.ts
const slotBytes = 512;
const slotContentBytes = 12;
var DurableMarker = class {
	#fd;
	#path;
	#next = 0;
	#wanted;
	#written;
	#writing = null;
	static read(path) {
		let bytes;
		try {
			bytes = fs.readFileSync(path);
		} catch (error) {
			if (error.code === "ENOENT") return null;
			throw diskError("read", path, error);
		}
		const slots = [0, slotBytes].flatMap((at) => {
			try {
				const content = checked(bytes.subarray(at, at + slotContentBytes), "marker");
				return [content.readUInt32BE(0) * 2 ** 32 + content.readUInt32BE(4)];
			} catch {
				return [];
			}
		});
		if (slots.length === 0) throw corrupt(`${path} holds no whole slot`);
		return Math.max(...slots);
	}
	constructor(path, sequence) {
		this.#path = path;
		this.#wanted = sequence;
		this.#written = sequence;
		try {
			const slot = encodeSlot(sequence);
			const both = Buffer.alloc(524);
			both.set(slot, 0);
			both.set(slot, slotBytes);
			const temporary = `${path}.tmp`;
			this.#fd = fs.openSync(temporary, "w+");
			fs.writeSync(this.#fd, both, 0, both.length, 0);
			fs.fsyncSync(this.#fd);
			fs.renameSync(temporary, path);
			const directory = fs.openSync(dirname(path), "r");
			fs.fsyncSync(directory);
			fs.closeSync(directory);
		} catch (error) {
			throw diskError("write", path, error);
		}
	}
	advance(sequence) {
		this.#wanted = Math.max(this.#wanted, sequence);
		this.#writing ??= this.#catchUp().finally(() => {
			this.#writing = null;
		});
		return this.#writing;
	}
	async close() {
		await this.#writing;
		fs.closeSync(this.#fd);
	}
	async #catchUp() {
		while (this.#written < this.#wanted) {
			const sequence = this.#wanted;
			const slot = encodeSlot(sequence);
			const position = this.#next * slotBytes;
			this.#next = this.#next === 0 ? 1 : 0;
			await new Promise((resolve, reject) => {
				const settle = (error) => {
					if (error === null) resolve();
					else reject(diskError("write", this.#path, error));
				};
				fs.write(this.#fd, slot, 0, slot.length, position, (error) => {
					if (error === null) fs.fdatasync(this.#fd, settle);
					else settle(error);
				});
			});
			this.#written = sequence;
		}
	}
};
function encodeSlot(sequence) {
	const content = Buffer.alloc(8);
	content.writeUInt32BE(Math.floor(sequence / 2 ** 32), 0);
	content.writeUInt32BE(sequence % 2 ** 32, 4);
	return withCrc(content);
}
// packages/server/src/quorum-store/level-quorum-store.ts
const stateKey = "state";
const entryKey = (offset) => `e${String(offset).padStart(16, "0")}`;
const chunkKey = (generation, chunk) => `p${String(generation).padStart(12, "0")}/${String(chunk).padStart(6, "0")}`;
const snapshotChunkBytes = 1048576;
const entriesAtOnce$1 = 1e3;
var LevelQuorumStore = class LevelQuorumStore {
	durable;
	#db;
	#marker;
	#onFailure;
	#state;
	#crcs;
	#queue = [];
	#writing = null;
	#dead = false;
	static async open({ directory, onFailure }) {
		const { Level } = await import("./level2.js").then((m) => __toESM(m.default, 1));
		const markerPath = join(directory, "last-durable");
		mkdirSync(directory, { recursive: true });
		const marked = DurableMarker.read(markerPath);
		const db = new Level(join(directory, "level"), { valueEncoding: "buffer" });
		await openDatabase(db);
		try {
			const loaded = await load(db);
			verifyMarker(loaded.state, marked, markerPath);
			const marker = new DurableMarker(markerPath, loaded.state.sequence);
			return new LevelQuorumStore(db, marker, loaded, onFailure);
		} catch (error) {
			await db.close();
			throw error instanceof ClusterError ? error : corrupt(`reading ${directory}`, error);
		}
	}
	constructor(db, marker, loaded, onFailure) {
		this.#db = db;
		this.#marker = marker;
		this.#onFailure = onFailure;
		this.#state = loaded.state;
		this.#crcs = loaded.crcs;
		this.durable = {
			vote: loaded.state.vote,
			snapshot: loaded.snapshot,
			logStartOffset: loaded.state.logStartOffset,
			entries: loaded.entries
		};
	}
	write(write, done) {
		if (this.#dead) return;
		this.#queue.push({
			operations: this.#plan(write),
			done
		});
		this.#writing ??= this.#drain();
	}
	async close() {
		while (this.#writing !== null) await this.#writing;
		this.#dead = true;
		await this.#marker.close();
		await this.#db.close();
	}
	async abandon() {
		this.#dead = true;
		this.#queue = [];
		await this.#writing;
		await this.#marker.close();
		await this.#db.close();
	}
	#plan({ vote, truncateTo, append, snapshot }) {
		const operations = [];
		if (vote !== void 0) this.#state = {
			...this.#state,
			vote
		};
		if (truncateTo !== void 0) this.#truncate(truncateTo, operations);
		if (append !== void 0) {
			let { endOffset, endCrc } = this.#state;
			assert(append.baseOffset === endOffset, `append at ${append.baseOffset}, end is ${endOffset}`);
			for (const entry of append.entries) {
				const { bytes, crc } = encodeEntry({
					offset: endOffset,
					previousCrc: endCrc,
					entry
				});
				operations.push({
					type: "put",
					key: entryKey(endOffset),
					value: bytes
				});
				this.#crcs.push(crc);
				endOffset++;
				endCrc = crc;
			}
			this.#state = {
				...this.#state,
				endOffset,
				endCrc
			};
		}
		if (snapshot !== void 0) this.#replaceSnapshot(snapshot, operations);
		this.#state = {
			...this.#state,
			sequence: this.#state.sequence + 1
		};
		operations.push({
			type: "put",
			key: stateKey,
			value: encodeState(this.#state)
		});
		return operations;
	}
	#truncate(to, operations) {
		const { logStartOffset, endOffset, startCrc } = this.#state;
		const end = Math.max(to, logStartOffset);
		for (let offset = end; offset < endOffset; offset++) operations.push({
			type: "del",
			key: entryKey(offset)
		});
		this.#crcs.length = Math.min(this.#crcs.length, end - logStartOffset);
		this.#state = {
			...this.#state,
			endOffset: Math.min(end, endOffset),
			endCrc: this.#crcs.at(-1) ?? startCrc
		};
	}
	#replaceSnapshot(snapshot, operations) {
		const { logStartOffset, endOffset } = this.#state;
		const { endOffset: newStart } = snapshot.id;
		assert(newStart >= logStartOffset, `snapshot ends at ${newStart}, before the log start`);
		for (let offset = logStartOffset; offset < Math.min(newStart, endOffset); offset++) operations.push({
			type: "del",
			key: entryKey(offset)
		});
		const removed = this.#crcs.splice(0, newStart - logStartOffset);
		const startCrc = newStart === logStartOffset ? this.#state.startCrc : newStart > endOffset ? 0 : removed.at(-1) ?? 0;
		this.#state = {
			...this.#state,
			logStartOffset: newStart,
			startCrc,
			endOffset: Math.max(endOffset, newStart),
			endCrc: this.#crcs.at(-1) ?? startCrc,
			snapshot: planSnapshot(snapshot, this.#state.snapshot, operations)
		};
	}
	async #drain() {
		try {
			while (this.#queue.length > 0) {
				const batch = this.#queue;
				this.#queue = [];
				const { sequence } = this.#state;
				const operations = batch.flatMap((write) => write.operations);
				await this.#db.batch(operations, { sync: true });
				if (this.#dead) return;
				for (const { done } of batch) done();
				this.#marker.advance(sequence).catch((error) => this.#fail(error));
			}
		} catch (error) {
			this.#fail(error);
		} finally {
			this.#writing = null;
		}
	}
	#fail(error) {
		if (this.#dead) return;
		this.#dead = true;
		this.#queue = [];
		this.#onFailure(error instanceof ClusterError ? error : diskError("write the quorum log to", "level", error));
	}
};
function planSnapshot({ id, voters, state }, before, operations) {
	for (let chunk = 0; before !== null && chunk < before.chunkCount; chunk++) operations.push({
		type: "del",
		key: chunkKey(before.generation, chunk)
	});
	const generation = (before?.generation ?? 0) + 1;
	const content = Buffer.concat([voters, state]);
	let chunkCount = 0;
	for (let at = 0; at < content.length; at += snapshotChunkBytes) {
		const value = content.subarray(at, at + snapshotChunkBytes);
		operations.push({
			type: "put",
			key: chunkKey(generation, chunkCount++),
			value
		});
	}
	return {
		id,
		generation,
		votersBytes: voters.length,
		stateBytes: state.length,
		chunkCount,
		crc: crc32c(content, 0, content.length)
	};
}
async function openDatabase(db) {
	try {
		await db.open();
	} catch (error) {
		const cause = error.cause;
		if (cause?.code === "LEVEL_LOCKED") throw new ClusterError("WRONG_DIRECTORY", `${db.location} is in use by another process`, { cause: error });
		if (cause?.code === "LEVEL_CORRUPTION") throw corrupt(`opening ${db.location}`, error);
		throw diskError("open", db.location, cause ?? error);
	}
}
async function load(db) {
	const stored = await db.get(stateKey);
	const state = stored === void 0 ? emptyStoredState : decodeState(stored);
	const { entries, crcs } = await loadEntries(db, state);
	return {
		state,
		entries,
		crcs,
		snapshot: await loadSnapshot(db, state.snapshot)
	};
}
async function loadEntries(db, state) {
	const entries = [];
	const crcs = [];
	let offset = state.logStartOffset;
	let previousCrc = state.startCrc;
	const iterator = db.iterator({
		gte: "e",
		lt: "f"
	});
	try {
		for (;;) {
			const found = await iterator.nextv(entriesAtOnce$1);
			if (found.length === 0) break;
			for (const [key, value] of found) {
				if (key !== entryKey(offset)) throw corrupt(`entry ${offset} is missing (the next one is ${Number(key.slice(1))})`);
				const { entry, crc } = decodeEntry(value, offset, previousCrc);
				entries.push(entry);
				crcs.push(crc);
				previousCrc = crc;
				offset++;
			}
		}
	} finally {
		await iterator.close();
	}
	if (offset !== state.endOffset || previousCrc !== state.endCrc) throw corrupt(`the log ends at ${offset}, where it should end at ${state.endOffset}`);
	return {
		entries,
		crcs
	};
}
async function loadSnapshot(db, stored) {
	if (stored === null) return null;
	const content = await snapshotContent(db, stored);
	if (content === null) throw corrupt(`the snapshot at ${stored.id.endOffset} is damaged`);
	return {
		id: stored.id,
		...content
	};
}
async function snapshotContent(db, { generation, chunkCount, votersBytes, stateBytes, crc }) {
	const keys = Array.from({ length: chunkCount }, (_, chunk) => chunkKey(generation, chunk));
	const chunks = await db.getMany(keys);
	const content = Buffer.concat(chunks.filter((chunk) => chunk !== void 0));
	if (!(content.length === votersBytes + stateBytes) || crc32c(content, 0, content.length) !== crc) return null;
	return {
		voters: content.subarray(0, votersBytes),
		state: content.subarray(votersBytes)
	};
}
function verifyMarker(state, marked, path) {
	if (marked === null && state.sequence > 0) throw corrupt(`${path} is missing`);
	if (marked !== null && marked > state.sequence) throw corrupt(`the database ends at write ${state.sequence}, but write ${marked} was durable`);
}
// packages/server/src/ports/memory-disk.ts
const smallestBlockBytes = 512;
const largestBlockBytes = 1048576;
var MemoryDisk = class {
	#files = new Map();
	#directories = new Map([["", new Set()]]);
	open(path, options) {
		const name = normal(path);
		let content = this.#files.get(name);
		if (content === void 0) {
			if (options?.create !== true) throw missing("open", path);
			content = new MemoryContent();
			this.#put(name, content);
		}
		return new MemoryDiskFile(path, content);
	}
	exists(path) {
		const name = normal(path);
		return this.#files.has(name) || this.#directories.has(name);
	}
	list(directory) {
		return [...this.#directories.get(normal(directory)) ?? []].sort();
	}
	makeDirectory(directory) {
		const name = normal(directory);
		if (this.#directories.has(name)) return;
		const [parent, last] = split(name);
		this.makeDirectory(parent);
		this.#directories.set(name, new Set());
		this.#directories.get(parent)?.add(last);
	}
	rename(from, to) {
		const [source, target] = [normal(from), normal(to)];
		const content = this.#files.get(source);
		if (content !== void 0) {
			this.#drop(source);
			this.#put(target, content);
			return;
		}
		const children = this.#directories.get(source);
		if (children === void 0) throw missing("rename", from);
		this.makeDirectory(target);
		for (const child of children) this.rename(`${source}/${child}`, `${target}/${child}`);
		this.#drop(source);
	}
	removeFile(path) {
		const name = normal(path);
		if (!this.#files.has(name)) throw missing("remove", path);
		this.#drop(name);
	}
	removeDirectory(directory) {
		this.#removeTree(normal(directory));
		return Promise.resolve();
	}
	readFile(path) {
		const content = this.#files.get(normal(path));
		if (content === void 0) throw missing("read", path);
		return content.read(0, content.sizeBytes);
	}
	writeFileAtomic(path, bytes) {
		const content = new MemoryContent();
		content.append(bytes);
		this.#put(normal(path), content);
	}
	syncDirectory(_directory) {}
	syncDirectoryLater(_directory) {
		return Promise.resolve();
	}
	pageCacheId(_path) {
		return "memory";
	}
	#put(name, content) {
		const [parent, last] = split(name);
		const siblings = this.#directories.get(parent);
		if (siblings === void 0) throw missing("create in", parent);
		siblings.add(last);
		this.#files.set(name, content);
	}
	#drop(name) {
		const [parent, last] = split(name);
		this.#directories.get(parent)?.delete(last);
		this.#files.delete(name);
		this.#directories.delete(name);
	}
	#removeTree(name) {
		for (const child of this.#directories.get(name) ?? []) this.#removeTree(`${name}/${child}`);
		if (name !== "") this.#drop(name);
	}
};
var MemoryContent = class {
	#blocks = [];
	sizeBytes = 0;
	append(part) {
		let taken = 0;
		while (taken < part.length) {
			const { block, at } = this.#room();
			const count = Math.min(block.length - at, part.length - taken);
			block.set(part.subarray(taken, taken + count), at);
			taken += count;
			this.sizeBytes += count;
		}
	}
	read(position, lengthBytes) {
		const wanted = Math.max(0, Math.min(lengthBytes, this.sizeBytes - position));
		const into = new Uint8Array(wanted);
		let got = 0;
		let index = this.#blockAt(position);
		while (got < wanted) {
			const { start, bytes } = this.#blocks[index++];
			const from = position + got - start;
			const count = Math.min(bytes.length - from, wanted - got);
			into.set(bytes.subarray(from, from + count), got);
			got += count;
		}
		return into;
	}
	truncate(sizeBytes) {
		if (sizeBytes > this.sizeBytes) {
			this.append(new Uint8Array(sizeBytes - this.sizeBytes));
			return;
		}
		while (this.#blocks.length > 0 && (this.#blocks.at(-1)?.start ?? 0) >= sizeBytes) this.#blocks.pop();
		this.sizeBytes = sizeBytes;
	}
	#room() {
		const last = this.#blocks.at(-1);
		if (last !== void 0 && this.sizeBytes < last.start + last.bytes.length) return {
			block: last.bytes,
			at: this.sizeBytes - last.start
		};
		const size = Math.min(largestBlockBytes, Math.max(smallestBlockBytes, this.sizeBytes));
		const block = new Uint8Array(size);
		this.#blocks.push({
			start: this.sizeBytes,
			bytes: block
		});
		return {
			block,
			at: 0
		};
	}
	#blockAt(position) {
		let low = 0;
		let high = this.#blocks.length - 1;
		while (low < high) {
			const middle = low + high + 1 >>> 1;
			if ((this.#blocks[middle]?.start ?? 0) <= position) low = middle;
			else high = middle - 1;
		}
		return low;
	}
};
var MemoryDiskFile = class {
	path;
	#content;
	#closed = false;
	constructor(path, content) {
		this.path = path;
		this.#content = content;
	}
	get sizeBytes() {
		return this.#content.sizeBytes;
	}
	append(parts) {
		this.#open();
		for (const part of parts) this.#content.append(part);
	}
	read(position, lengthBytes) {
		this.#open();
		return this.#content.read(position, lengthBytes);
	}
	readLater(position, lengthBytes) {
		return Promise.resolve(this.read(position, lengthBytes));
	}
	truncate(sizeBytes) {
		this.#open();
		this.#content.truncate(sizeBytes);
	}
	sync() {
		this.#open();
		return Promise.resolve();
	}
	syncNow() {
		this.#open();
	}
	close() {
		this.#closed = true;
	}
	#open() {
		assert(!this.#closed, `${this.path} is used after it was closed`);
	}
};
const normal = (path) => path.split("/").filter((part) => part !== "" && part !== ".").join("/");
function split(name) {
	const at = name.lastIndexOf("/");
	return [name.slice(0, Math.max(0, at)), name.slice(at + 1)];
}
const missing = (doing, path) => new ClusterError("DISK_FAILED", `${doing} ${path}: ENOENT no such file or directory`);
// packages/server/src/quorum-store/memory-quorum-store.ts
var MemoryQuorumStore = class {
	#vote = {
		epoch: 0,
		votedFor: null,
		led: false
	};
	#snapshot = null;
	#logStartOffset = 0;
	#entries = [];
	#use = 0;
	open() {
		const use = ++this.#use;
		return {
			durable: {
				vote: this.#vote,
				snapshot: this.#snapshot,
				logStartOffset: this.#logStartOffset,
				entries: [...this.#entries]
			},
			store: { write: (write, done) => {
				if (use !== this.#use) return;
				this.#apply(write);
				queueMicrotask(() => {
					if (use === this.#use) done();
				});
			} }
		};
	}
	#apply({ vote, truncateTo, append, snapshot }) {
		if (vote !== void 0) this.#vote = vote;
		if (truncateTo !== void 0) this.#entries.length = Math.min(this.#entries.length, Math.max(0, truncateTo - this.#logStartOffset));
		if (append !== void 0) {
			const endOffset = this.#logStartOffset + this.#entries.length;
			assert(append.baseOffset === endOffset, `append at ${append.baseOffset}, end is ${endOffset}`);
			for (const entry of append.entries) this.#entries.push(entry);
		}
		if (snapshot !== void 0) {
			this.#entries.splice(0, Math.max(0, snapshot.id.endOffset - this.#logStartOffset));
			this.#snapshot = snapshot;
			this.#logStartOffset = snapshot.id.endOffset;
		}
	}
};
// packages/server/src/node-storage.ts
async function openDiskStorage(options) {
	const dataDirectory = resolve(options.dataDirectory);
	const metadataDirectory = resolve(options.metadataDirectory);
	mkdirSync(dataDirectory, { recursive: true });
	const unlock = metadataDirectory.startsWith(join(dataDirectory, "/")) ? () => Promise.resolve() : await lockDirectory(dataDirectory);
	try {
		const store = await LevelQuorumStore.open({
			directory: metadataDirectory,
			onFailure: options.onFailure
		});
		try {
			return {
				identity: claimDirectory(dataDirectory, options, options.random),
				disk: new NodeDisk(dataDirectory),
				logDirectory: dataDirectory,
				durable: store.durable,
				store,
				async close() {
					await store.close();
					await unlock();
				},
				async abandon() {
					await store.abandon();
					await unlock();
				}
			};
		} catch (error) {
			await store.abandon();
			throw error;
		}
	} catch (error) {
		await unlock();
		throw error;
	}
}
async function lockDirectory(directory) {
	const lock = await LevelQuorumStore.open({
		directory: join(directory, ".lock"),
		onFailure: () => {}
	});
	return () => lock.close();
}
var MemoryStorage = class {
	#identity;
	#disk = new MemoryDisk();
	#quorum = new MemoryQuorumStore();
	constructor(identity) {
		this.#identity = identity;
	}
	open() {
		return {
			identity: this.#identity,
			disk: this.#disk,
			logDirectory: "logs",
			...this.#quorum.open(),
			close: () => Promise.resolve(),
			abandon: () => Promise.resolve()
		};
	}
};
// packages/server/src/config/environment.ts
const notSettings = new Set(`BASE_DIR CERTIFICATE_PASSWORD CLIENT_PASSWORDS CLIENT_USERS CONF_DIR CONF_FILE CREATE_TOPICS
   CREATE_TOPICS_SEPARATOR DATA_DIR DEBUG ENABLE_KRAFT EXTRA_FLAGS GC_LOG_OPTS HEAP_OPTS HOME INITSCRIPTS_DIR INTER_BROKER_PASSWORD INTER_BROKER_USER JMX_HOSTNAME JMX_OPTS
   JMX_PORT JVM_PERFORMANCE_OPTS KRAFT_CLUSTER_ID LOG MOUNTED_CONF_DIR OPTS SCRAM_IMAGE SKIP_KRAFT_STORAGE_INIT
   VERSION VOLUME_DIR`.split(/\s+/));
const notSettingPrefixes = [
	"LOG4J_",
	"TLS_",
	"ZOOKEEPER_TLS_",
	"PORT_",
	"SERVICE_",
	"CMD_"
];
function readEnvironment(given) {
	const { environment, unquoted } = cleaned(given);
	const plain = new Map();
	const prefixed = new Map();
	for (const [name, value] of Object.entries(environment)) {
		if (value === void 0 || !name.startsWith("KAFKA_")) continue;
		const rest = name.slice(6);
		if (rest.startsWith("CFG_")) prefixed.set(keyOf(rest.slice(4)), value.trim());
		else if (isSetting(rest, value)) plain.set(keyOf(rest), value.trim());
	}
	const clusterId = environment["CLUSTER_ID"] ?? environment["KAFKA_CLUSTER_ID"] ?? environment["KAFKA_KRAFT_CLUSTER_ID"];
	plain.delete("cluster.id");
	return {
		properties: new Map([...plain, ...prefixed]),
		createTopics: environment["KAFKA_CREATE_TOPICS"]?.trim() ?? "",
		listeners: asAdvertised(plain),
		createTopicsSeparator: environment["KAFKA_CREATE_TOPICS_SEPARATOR"] ?? "",
		formatArguments: environment["STORAGE_FORMAT_ARGS"]?.trim() ?? "",
		clusterId: clusterId === void 0 || clusterId.trim() === "" ? null : clusterId.trim(),
		notices: unquoted.length === 0 ? [] : [unquotedNotice(unquoted)]
	};
}
function cleaned(given) {
	const environment = {};
	const unquoted = [];
	for (const [name, value] of Object.entries(given)) {
		if (value === void 0) continue;
		const key = name.trim();
		const text = value.trim();
		const [, , inner] = /^(["'])(.*)\1$/s.exec(text) ?? [];
		if (inner !== void 0 && /^(KAFKA_|CLUSTER_ID$)/.test(key)) unquoted.push(key);
		environment[key] = inner ?? text;
	}
	return {
		environment,
		unquoted
	};
}
const unquotedNotice = (names) => ({
	level: "info",
	phrase: "quotes around values of the environment are left out",
	fields: { names }
});
function asAdvertised(plain) {
	const advertised = plain.get("advertised.listeners") ?? "";
	if (advertised === "" || (plain.get("listeners") ?? "") !== "") return null;
	return advertised.replaceAll(/:\/\/(?:\[[^\]]*\]|[^:,]*):/g, "://:");
}
function isSetting(rest, value) {
	if (notSettings.has(rest) || value.startsWith("tcp://")) return false;
	return !notSettingPrefixes.some((prefix) => rest.startsWith(prefix));
}
const keyOf = (name) => name.toLowerCase().replaceAll("___", "-").replaceAll("__", "\0").replaceAll("_", ".").replaceAll("\0", "_").replaceAll(/sasl\.(?=ssl$|plaintext$)/g, "sasl_");
// packages/server/src/config/initial-topics.ts
function parseInitialTopics(text, separator = "") {
	const characters = separator === "" ? ",\n" : separator.replaceAll(/[\]\\^-]/g, "\\$&");
	return itemsOf$1(text, new RegExp(`[${characters}]`)).map(parseTopic);
}
function parseTopic(item) {
	const [, name = "", partitions = "1", replicas = "1", rest = ""] = /^([^:]*)(?::([^:]*))?(?::([^:]*))?(?::(.*))?$/s.exec(item) ?? [];
	const [partitionCount, replicationFactor] = [Number(partitions), Number(replicas)];
	if (name.trim() === "" || !(partitionCount >= 1) || !(replicationFactor >= 1)) throw badConfig(`KAFKA_CREATE_TOPICS: '${item}' is not name:partitions:replicas[:policy]`);
	return {
		name: name.trim(),
		partitionCount,
		replicationFactor,
		configs: configsOf(item, rest)
	};
}
function configsOf(item, text) {
	const words = text.trim().split(/\s+/).filter(Boolean);
	const policy = words[0]?.startsWith("--") === false ? words.shift() : void 0;
	const [before = "", ...settings] = words.join(" ").split(/(?:^| )--config[= ]/);
	const configs = settings.map((setting) => {
		const at = setting.indexOf("=");
		return {
			name: setting.slice(0, at),
			value: setting.slice(at + 1)
		};
	});
	if (before !== "" || configs.some(({ name, value }) => name === "" || /(^| )--/.test(value))) throw badConfig(`KAFKA_CREATE_TOPICS: behind the policy in '${item}' only --config=key=value can stand`);
	return policy === void 0 ? configs : [{
		name: "cleanup.policy",
		value: policy
	}, ...configs];
}
// packages/server/src/config/jmx-notice.ts
const variables = [
	"JMX_PORT",
	"KAFKA_JMX_PORT",
	"KAFKA_JMX_OPTS",
	"KAFKA_JMX_HOSTNAME"
];
function jmxNotices(environment, httpListener) {
	const given = variables.filter((name) => (environment[name] ?? "").trim() !== "");
	if (given.length === 0) return [];
	const { host, port } = httpListener ?? {
		host: "",
		port: 0
	};
	const url = `http://${isEveryInterface(host) ? "localhost" : host}:${port}`;
	return [{
		level: "info",
		phrase: "no JMX is served, which only Java speaks: the same beans are served over HTTP",
		fields: {
			ignored: given,
			...httpListener === null ? { hint: "set http.listener=0.0.0.0:8080 to have them at /metrics and /jolokia" } : {
				prometheus: `${url}/metrics`,
				jolokia: `${url}/jolokia`
			}
		}
	}];
}
// packages/server/src/config/node-addresses.ts
const defaultBrokerPort = 9092;
function addressesOf(given, place) {
	const isBare = !given.has("listeners") && !given.has("advertised.listeners");
	const all = parseListeners("listeners", given.get("listeners") ?? olderListener(given));
	const names = controllerNames(given);
	const protocolMap = given.get("listener.security.protocol.map");
	for (const { name } of all) requirePlaintext(name, protocolMap);
	const isClients = ({ name }) => !names.includes(name);
	const listeners = place.roles.broker ? all.filter(isClients) : [];
	if (place.roles.broker && listeners.length === 0) throw badConfig("listeners: there is none for clients; add one beside the controller listener, as in PLAINTEXT://:9092");
	const ownHost = isBare ? "localhost" : hostname();
	const advertised = advertisedOf(given, listeners, {
		ownHost,
		isClients
	});
	const voter = place.voters?.find(({ nodeId }) => nodeId === place.nodeId);
	const nodeListener = optionalAddress(given, "node.listener") ?? all.find((listener) => !isClients(listener)) ?? {
		host: place.isAlone ? commonHost(listeners) : "",
		port: voter?.port ?? freeNodePort(all)
	};
	const nodeAdvertised = optionalAddress(given, "node.advertised.listener") ?? voter ?? withHost(controllerListener(given, "advertised.listeners"), ownHost) ?? {
		host: reachable(nodeListener.host) ?? advertised[0]?.host ?? ownHost,
		port: nodeListener.port
	};
	return {
		listeners,
		advertised,
		nodeListener: {
			host: nodeListener.host,
			port: nodeListener.port
		},
		nodeAdvertised: {
			host: nodeAdvertised.host,
			port: nodeAdvertised.port
		}
	};
}
function freeNodePort(listeners) {
	let port = defaultNodePort;
	while (listeners.some((listener) => listener.port === port)) port += 1e3;
	return port;
}
function commonHost(listeners) {
	const [first] = listeners;
	return listeners.every(({ host }) => host === first?.host) ? first?.host ?? "" : "";
}
const olderListener = (given) => `PLAINTEXT://${given.get("host.name") ?? ""}:${given.get("port") ?? defaultBrokerPort}`;
function advertisedOf(given, listeners, { ownHost, isClients }) {
	const text = given.get("advertised.listeners") ?? "";
	if (text === "") {
		const host = given.get("advertised.host.name");
		const port = given.get("advertised.port");
		return listeners.map((listener) => ({
			name: listener.name,
			host: host ?? reachable(listener.host) ?? ownHost,
			port: port === void 0 ? listener.port : Number(port)
		}));
	}
	const advertised = parseListeners("advertised.listeners", text).filter(isClients);
	for (const { name, host } of advertised) if (host !== "" && reachable(host) === null) throw badConfig(`advertised.listeners: clients cannot connect to '${host}' (${name}); name the host that they reach`);
	if (!listeners.some(({ name }) => advertised.some((other) => other.name === name))) {
		const [first] = listeners;
		throw badConfig(`advertised.listeners names none of the listeners for clients; add ${first?.name}://host:port`);
	}
	return advertised.map((address) => withHost(address, ownHost));
}
function withHost(address, ownHost) {
	return address === null || address.host !== "" ? address : {
		...address,
		host: ownHost
	};
}
const reachable = (host) => isEveryInterface(host) ? null : host;
function withReleasedPort(listeners) {
	const hasPort = listeners.some(({ port }) => port === defaultBrokerPort);
	const plain = listeners.find(({ name }) => name === "PLAINTEXT");
	if (hasPort || plain === void 0) return listeners;
	return [...listeners, {
		...plain,
		port: defaultBrokerPort,
		isSpare: true
	}];
}
// packages/server/src/config/zookeeper.ts
const countKeys = [
	"default.replication.factor",
	"min.insync.replicas",
	"offsets.topic.replication.factor",
	"transaction.state.log.min.isr",
	"transaction.state.log.replication.factor"
];
const chosenIdMax = 1e3;
const proposedPort = 9193;
const fewestNodes = 3;
function zookeeperNotices(given, place) {
	const isGiven = (key) => (given.get(key) ?? "") !== "";
	const ignored = [...given.keys()].filter((key) => key.startsWith("zookeeper.") && isGiven(key));
	if (ignored.length === 0) return [];
	const phrase = "no zookeeper is used: metadata lives in the quorum";
	if (!place.isAlone || !isGiven("zookeeper.connect")) return [{
		level: "info",
		phrase,
		fields: {
			ignored,
			hint: "these keys can be removed"
		}
	}];
	const line = votersLine(given, place);
	const sign = signOfNeighbours(given, place.nodeId);
	if (sign !== null && place.isContainer) throw badConfig(`brokers do not find each other through ZooKeeper here, and ${sign} says that there are several; give each of them the same ${line} (a broker that is alone names only itself)`);
	return [{
		level: "warn",
		phrase,
		fields: {
			ignored,
			hint: `this node is a cluster of its own; if there are more brokers, give each the same ${line}`
		}
	}];
}
function signOfNeighbours(given, nodeId) {
	const key = countKeys.find((each) => Number(given.get(each)) > 1);
	if (key !== void 0) return `${key}=${given.get(key)}`;
	return nodeId > 1 && nodeId <= chosenIdMax ? `the id ${nodeId}` : null;
}
function votersLine(given, place) {
	const { nodeId, isContainer } = place;
	const count = Math.max(fewestNodes, ...countKeys.map((key) => Number(given.get(key) ?? 0)));
	const first = nodeId === 0 ? 0 : 1;
	const others = Array.from({ length: count }, (_, at) => first + at).filter((id) => id !== nodeId);
	const own = ownName(place);
	const isNumbered = new RegExp(`^\\D*${nodeId}\\D*$`).test(own);
	const voters = [nodeId, ...others.slice(0, count - 1)].toSorted((a, b) => a - b).map((id) => {
		if (id === nodeId) return `${id}@${own}:${proposedPort}`;
		return `${id}@${isNumbered ? own.replace(/\d+/, String(id)) : "HOST"}:${proposedPort}`;
	});
	return `${isContainer ? "KAFKA_CONTROLLER_QUORUM_VOTERS" : "controller.quorum.voters"}=${voters.join(",")}`;
}
function ownName({ advertised }) {
	const machine = hostname();
	if (!/^[0-9a-f]{12}$/.test(machine)) return machine;
	return advertised.find(({ host }) => host !== "localhost" && host !== machine && isIP(host) === 0)?.host ?? "HOST";
}
// packages/server/src/config/server-config.ts
const defaultDataDirectory = "data";
const defaultQueuedBytesMax = 268435456;
const defaultHeartbeatIntervalMs = 500;
function loadConfig(sources) {
	const { defaults = {}, file, environment, overrides } = sources;
	const fromEnvironment = readEnvironment(environment ?? {});
	const given = new Map([
		...parseProperties(file ?? ""),
		...fromEnvironment.properties,
		...Object.entries(overrides ?? {})
	]);
	if (given.get("listeners") === "") given.delete("listeners");
	const isDerived = fromEnvironment.listeners !== null && !given.has("listeners");
	if (isDerived) given.set("listeners", fromEnvironment.listeners);
	setDefaults(given, defaults);
	const notices = [...fromEnvironment.notices, ...checkKeys(given)];
	const nodeId = nodeIdOf(given);
	const { voters, joins } = quorumOf(given, nodeId, fromEnvironment.formatArguments);
	const roles = rolesOf(given, nodeId, {
		voters,
		joins
	});
	const isAlone = voters === null && joins.length === 0;
	const addresses = addressesOf(given, {
		nodeId,
		roles,
		voters,
		isAlone
	});
	const ownVoters = voters ?? (isAlone ? [{
		nodeId,
		...addresses.nodeAdvertised
	}] : []);
	const properties = withOwnDefaults(given, roles.broker && ownVoters.length === 1 && ownVoters[0]?.nodeId === nodeId);
	properties.set("node.id", String(nodeId));
	const settings = new Settings(properties);
	const zookeeper = zookeeperNotices(given, {
		nodeId,
		isAlone,
		isContainer: fromEnvironment.properties.has("zookeeper.connect"),
		...addresses
	});
	const dataDirectory = dataDirectoryOf(given);
	const httpListener = optionalAddress(given, "http.listener");
	return {
		nodeId,
		roles,
		clusterId: clusterIdOf(fromEnvironment.clusterId ?? given.get("cluster.id") ?? null, voters),
		voters: ownVoters,
		bootstrapServers: joins,
		...addresses,
		listeners: isDerived ? withReleasedPort(addresses.listeners) : addresses.listeners,
		httpListener,
		dataDirectory,
		metadataDirectory: given.get("metadata.log.dir") ?? `${dataDirectory}/quorum`,
		limits: limitsOf(settings),
		...testSettingsOf(settings),
		logLevel: logLevelOf(settings),
		properties,
		initialTopics: parseInitialTopics(fromEnvironment.createTopics, fromEnvironment.createTopicsSeparator),
		notices: [
			...notices,
			...zookeeper,
			...jmxNotices(environment ?? {}, httpListener)
		]
	};
}
function setDefaults(given, defaults) {
	const isGiven = (key) => (given.get(key) ?? "") !== "";
	for (const [key, value] of Object.entries(defaults)) if (key === "log.dirs" && isGiven("log.dir")) given.delete(key);
	else if (!isGiven(key)) given.set(key, value);
}
function nodeIdOf(given) {
	const idOf = (key) => {
		const text = given.get(key);
		if (text === void 0 || text === "" || text === "-1") return null;
		const id = Number(text);
		if (!Number.isInteger(id) || id < 0 || id > nodeIdMax) throw badConfig(`${key}: '${text}' is not an id; use 0 to ${nodeIdMax}`);
		return id;
	};
	const [nodeId, brokerId] = [idOf("node.id"), idOf("broker.id")];
	if (nodeId !== null && brokerId !== null && nodeId !== brokerId) throw badConfig(`node.id is ${nodeId} and broker.id is ${brokerId}: they are two names of one thing; keep one of them`);
	return nodeId ?? brokerId ?? 1;
}
function rolesOf(given, nodeId, { voters, joins }) {
	const isVoter = voters === null ? joins.length === 0 : voters.some((voter) => voter.nodeId === nodeId);
	const text = given.get("process.roles") ?? "";
	if (text === "") return {
		broker: true,
		controller: isVoter
	};
	const words = itemsOf$1(text);
	const roles = {
		broker: words.includes("broker"),
		controller: words.includes("controller")
	};
	if (joins.length > 0) return roles;
	if (roles.controller && !isVoter) throw badConfig(`node ${nodeId} has the role controller, but controller.quorum.voters does not name it; add ${nodeId}@host:port, or, if it joins a quorum that runs already, give it controller.quorum.bootstrap.servers=host:port,… instead`);
	if (!roles.controller && voters === null) throw badConfig("process.roles=broker needs controller.quorum.voters=id@host:port,… or controller.quorum.bootstrap.servers=host:port,…: where the controllers are");
	if (!roles.controller && isVoter) throw badConfig(`controller.quorum.voters names node ${nodeId}, which does not have the role controller; add it to process.roles or take the voter out`);
	return roles;
}
function withOwnDefaults(given, isOnly) {
	const properties = new Map([...given].filter(([key, text]) => settingDef(key) !== void 0 && text !== ""));
	const setUnlessGiven = (key, value) => {
		if (!properties.has(key)) properties.set(key, String(value));
	};
	setUnlessGiven("broker.heartbeat.interval.ms", defaultHeartbeatIntervalMs);
	if (isOnly) {
		setUnlessGiven("offsets.topic.replication.factor", 1);
		setUnlessGiven("transaction.state.log.replication.factor", 1);
		setUnlessGiven("transaction.state.log.min.isr", 1);
	}
	return properties;
}
function dataDirectoryOf(given) {
	const text = given.get("log.dirs") ?? given.get("log.dir") ?? defaultDataDirectory;
	const directories = itemsOf$1(text);
	const [first] = directories;
	if (first === void 0) throw badConfig("log.dirs is empty; name the directory that holds the data");
	if (directories.length > 1) throw badConfig(`log.dirs names ${directories.length} directories, and this broker keeps its data in one; keep ${first} or join the disks below it`);
	return first;
}
function clusterIdOf(given, voters) {
	if (given !== null) {
		if (/^[A-Za-z0-9_+/=-]{1,64}$/.test(given)) return given;
		throw badConfig(`cluster id '${given}' is not valid; 'kafka-storage random-uuid' makes one`);
	}
	if (voters === null) return null;
	const text = voters.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`).join(",");
	return uuidFromBytes(createHash("sha256").update(text).digest().subarray(0, 16));
}
function limitsOf(settings) {
	const queued = settings.number("queued.max.request.bytes");
	if (settings.text("max.connections.per.ip.overrides") !== "") throw badConfig("max.connections.per.ip.overrides is not supported; use max.connections.per.ip");
	return {
		requestMaxBytes: settings.number("socket.request.max.bytes"),
		queuedMaxBytes: queued < 0 ? defaultQueuedBytesMax : queued,
		connectionsMaxIdleMs: settings.number("connections.max.idle.ms"),
		maxConnections: settings.number("max.connections"),
		maxConnectionsPerIp: settings.number("max.connections.per.ip")
	};
}
function testSettingsOf(settings) {
	const testFaults = settings.boolean("test.faults");
	const key = "test.peer.addresses";
	const peers = settings.text(key) ?? "";
	if (!testFaults && peers !== "") throw badConfig(`${key} is for tests; it needs test.faults=true beside it`);
	return {
		testFaults,
		testPeerAddresses: parseVoters(peers, key)
	};
}
const levels = [
	"trace",
	"debug",
	"info",
	"warn",
	"error",
	"fatal",
	"silent"
];
function logLevelOf(settings) {
	const text = settings.text("log.level");
	const level = levels.find((known) => known === text?.toLowerCase());
	if (level === void 0) throw badConfig(`log.level: '${text}' is none of ${levels.join(", ")}`);
	return level;
}
// packages/server/src/text-file.ts
function markedEncoding(start) {
	if (start[0] === 255 && start[1] === 254) return "utf-16le";
	if (start[0] === 254 && start[1] === 255) return "utf-16be";
	return "utf-8";
}
function encodingOf(bytes) {
	const [first, second] = bytes;
	if (first !== 0 && second === 0) return "utf-16le";
	return first === 0 && second !== 0 ? "utf-16be" : markedEncoding(bytes);
}
function textOfFile(bytes) {
	const encoding = encodingOf(bytes);
	if (encoding !== "utf-8") return new TextDecoder(encoding).decode(bytes);
	try {
		return new TextDecoder(encoding, { fatal: true }).decode(bytes);
	} catch {
		return new TextDecoder("windows-1252").decode(bytes);
	}
}
// packages/server/src/quorum-store/quorum-reader.ts
const copyAttemptsMax = 10;
const entriesAtOnce = 1e3;
async function* readQuorum(directory) {
	const source = join(directory, "level");
	if (!existsSync(join(source, "CURRENT"))) throw new ClusterError("WRONG_DIRECTORY", `${directory} has no log of a metadata quorum`);
	const copy = mkdtempSync(join(tmpdir(), "trimaran-quorum-"));
	const removeCopy = () => rmSync(copy, {
		recursive: true,
		force: true
	});
	const stop = (signal) => {
		removeCopy();
		process.kill(process.pid, signal);
	};
	const signals = ["SIGINT", "SIGTERM"];
	for (const signal of signals) process.once(signal, stop);
	try {
		copyDatabase(source, copy);
		const { Level } = await import("./level2.js").then((m) => __toESM(m.default, 1));
		const db = new Level(copy, { valueEncoding: "buffer" });
		await openDatabase(db);
		try {
			yield* itemsOf(db);
		} finally {
			await db.close();
		}
	} finally {
		for (const signal of signals) process.off(signal, stop);
		removeCopy();
	}
}
function copyDatabase(source, target) {
	for (let attempt = 1;; attempt++) {
		const before = manifestOf(source);
		try {
			for (const name of readdirSync(target)) rmSync(join(target, name));
			for (const name of readdirSync(source)) if (name !== "LOCK" && !name.startsWith("LOG")) copyFileSync(join(source, name), join(target, name));
			if (manifestOf(source) === before) return;
		} catch (error) {
			if (error.code !== "ENOENT") throw error;
		}
		if (attempt === copyAttemptsMax) throw new ClusterError("DISK_FAILED", `${source} changes faster than it can be copied`);
	}
}
function manifestOf(source) {
	const name = readFileSync(join(source, "CURRENT"), "utf8").trim();
	return `${name} ${statSync(join(source, name)).size}`;
}
async function* itemsOf(db) {
	const stored = await db.get(stateKey);
	if (stored === void 0) return;
	const state = attempt(() => decodeState(stored));
	yield "problem" in state ? problem(state.problem) : {
		kind: "state",
		state
	};
	if (!("problem" in state) && state.snapshot !== null) yield await snapshotOf(db, state.snapshot);
	let previousCrc = "problem" in state ? null : state.startCrc;
	let nextOffset = "problem" in state ? null : state.logStartOffset;
	const iterator = db.iterator({
		gte: "e",
		lt: "f"
	});
	try {
		for (;;) {
			const found = await iterator.nextv(entriesAtOnce);
			if (found.length === 0) break;
			for (const [key, value] of found) {
				const offset = Number(key.slice(1));
				if (nextOffset !== null && offset !== nextOffset) {
					yield problem(`${offset - nextOffset} entries are missing before entry ${offset}`);
					previousCrc = null;
				}
				const link = previousCrc ?? (value.length >= 8 ? value.readUInt32BE(4) : 0);
				const decoded = attempt(() => decodeEntry(value, offset, link));
				if ("problem" in decoded) yield problem(decoded.problem);
				else yield {
					kind: "entry",
					offset,
					entry: decoded.entry
				};
				previousCrc = "problem" in decoded ? null : decoded.crc;
				nextOffset = offset + 1;
			}
		}
	} finally {
		await iterator.close();
	}
	if (!("problem" in state) && nextOffset !== state.endOffset) yield problem(`the log ends at ${nextOffset}, where it should end at ${state.endOffset}`);
}
const problem = (message) => ({
	kind: "problem",
	message
});
async function snapshotOf(db, stored) {
	const content = await snapshotContent(db, stored);
	if (content === null) return problem(`the snapshot up to ${stored.id.endOffset} is damaged`);
	return {
		kind: "snapshot",
		id: stored.id,
		voters: content.voters,
		records: content.state
	};
}
function attempt(decode) {
	try {
		return decode();
	} catch (error) {
		if (!(error instanceof ClusterError)) throw error;
		return { problem: error.message.split(":")[0] };
	}
}
// packages/server/src/disk-space.ts
const lowBytes = 1024 ** 3;
const enoughBytes = 2 * lowBytes;
const lookEveryMs$1 = 3e4;
var DiskSpace = class {
	#options;
	#size = null;
	#isLooking = false;
	#isLow = false;
	constructor(options) {
		this.#options = options;
		const { metrics } = options;
		const gauge = (name, help, value) => metrics.gauge(bean$1("kafka.log", "LogManager", name, help), () => this.#size?.[value] ?? 0);
		gauge("VolumeTotalBytes", "Size of the disk that holds the data", "totalBytes");
		gauge("VolumeUsableBytes", "Bytes of the data disk that this node can still use", "usableBytes");
	}
	watch() {
		setInterval(() => void this.look(), lookEveryMs$1).unref();
		this.look();
	}
	async look() {
		if (this.#isLooking) return;
		this.#isLooking = true;
		this.#size = await this.#options.volume();
		this.#isLooking = false;
		const usableBytes = this.#size?.usableBytes ?? enoughBytes;
		if (usableBytes < lowBytes && !this.#isLow) {
			this.#isLow = true;
			this.#options.logEvent("warn", "disk nearly full, the node ends when it is", { ...this.#size });
		} else if (usableBytes >= enoughBytes) this.#isLow = false;
	}
};
// packages/server/src/http/profile.ts
const secondsMax = 120;
const secondsDefault = 10;
const chunkElements = 2e3;
const textType$1 = "text/plain; charset=utf-8";
let isProfiling = false;
function answerProfile(request, response) {
	const refuse = (code, text) => {
		response.writeHead(code, {
			"content-type": textType$1,
			"cache-control": "no-store"
		}).end(`${text}\n`);
	};
	if (request.method !== "GET") {
		refuse(405, "only GET");
		return;
	}
	if (!isLoopback(request.socket.remoteAddress)) {
		refuse(403, "profiles are given to this machine only: ask at 127.0.0.1 or ::1");
		return;
	}
	const seconds = secondsOf(request.url ?? "");
	if (seconds === null) {
		refuse(400, `seconds must be a whole number from 1 to ${secondsMax}`);
		return;
	}
	if (isProfiling) {
		refuse(409, "a profile is being taken already; ask again when it is over");
		return;
	}
	isProfiling = true;
	send(response, seconds).catch((error) => {
		if (response.headersSent) response.destroy();
		else refuse(500, error instanceof Error ? error.message : String(error));
	}).finally(() => isProfiling = false);
}
const isLoopback = (address) => address !== void 0 && /^(::ffff:)?127\.|^::1$/.test(address);
function secondsOf(url) {
	const text = new URLSearchParams(url.split("?", 2)[1] ?? "").get("seconds");
	if (text === null) return secondsDefault;
	const seconds = /^\d{1,3}$/.test(text) ? Number(text) : 0;
	return seconds >= 1 && seconds <= secondsMax ? seconds : null;
}
async function send(response, seconds) {
	const session = new (process.getBuiltinModule("node:inspector/promises")).Session();
	session.connect();
	try {
		const profile = await take(session, response, seconds);
		if (profile === null) return;
		response.writeHead(200, {
			"content-type": "application/json",
			"cache-control": "no-store"
		});
		for (const chunk of chunksOf(profile)) {
			await (response.write(chunk) ? nextTurn() : drained(response));
			if (response.destroyed) return;
		}
		response.end();
	} finally {
		session.disconnect();
	}
}
async function take(session, response, seconds) {
	await session.post("Profiler.enable");
	await session.post("Profiler.start");
	await new Promise((resolve) => {
		const cancel = systemClock.wakeAt(systemClock.monotonicMs() + seconds * 1e3, resolve);
		response.once("close", () => {
			cancel();
			resolve();
		});
	});
	const { profile } = await session.post("Profiler.stop");
	return response.destroyed ? null : profile;
}
const nextTurn = () => new Promise((resolve) => systemClock.wakeAt(systemClock.monotonicMs(), resolve));
const drained = (response) => new Promise((resolve) => {
	response.once("drain", resolve);
	response.once("close", resolve);
});
function* chunksOf({ nodes, startTime, endTime, ...rest }) {
	yield `{"startTime":${startTime},"endTime":${endTime}`;
	const lists = {
		nodes,
		samples: rest.samples ?? [],
		timeDeltas: rest.timeDeltas ?? []
	};
	for (const [name, list] of Object.entries(lists)) {
		yield `,"${name}":[`;
		for (let at = 0; at < list.length; at += chunkElements) {
			const text = JSON.stringify(list.slice(at, at + chunkElements));
			yield `${at === 0 ? "" : ","}${text.slice(1, -1)}`;
		}
		yield "]";
	}
	yield "}";
}
// packages/server/src/faults/unsynced-writes.ts
var FileState = class {
	durableBytes;
	#syncing = new Set();
	constructor(durableBytes) {
		this.durableBytes = durableBytes;
	}
	syncing(sizeBytes) {
		const sync = { coversBytes: sizeBytes };
		this.#syncing.add(sync);
		return () => {
			this.#syncing.delete(sync);
			this.durableBytes = Math.max(this.durableBytes, sync.coversBytes);
		};
	}
	truncated(toBytes) {
		this.durableBytes = Math.min(this.durableBytes, toBytes);
		for (const sync of this.#syncing) sync.coversBytes = Math.min(sync.coversBytes, toBytes);
	}
};
const zeroTailBytesMax = 4096;
var UnsyncedWrites = class {
	#files = new Map();
	#names = [];
	opened(path, isNew, sizeBytes) {
		const known = this.#files.get(path);
		if (known !== void 0) return known;
		const state = new FileState(isNew ? 0 : sizeBytes);
		this.#files.set(path, state);
		if (isNew) this.#names.push({
			kind: "made",
			path,
			from: ""
		});
		return state;
	}
	madeDirectory(path) {
		this.#names.push({
			kind: "made",
			path,
			from: ""
		});
	}
	renamed(from, to, replaces) {
		for (const [path, state] of entriesAt(this.#files, from)) {
			this.#files.delete(path);
			this.#files.set(to + path.slice(from.length), state);
		}
		this.#names = this.#names.map((change) => isBelow(change.path, from) ? {
			...change,
			path: to + change.path.slice(from.length)
		} : change);
		if (!replaces) this.#names.push({
			kind: "renamed",
			path: to,
			from
		});
	}
	removed(path) {
		for (const [known] of entriesAt(this.#files, path)) this.#files.delete(known);
		this.#names = this.#names.filter((change) => change.path !== path && !isBelow(change.path, path));
	}
	namesIn(directory) {
		return new Set(this.#names.filter(({ path }) => dirname(path) === directory));
	}
	directorySynced(changes) {
		this.#names = this.#names.filter((change) => !changes.has(change));
	}
	cutPower(random) {
		let bytes = 0;
		let files = 0;
		for (const [path, { durableBytes }] of this.#files) {
			const lost = cutFile(path, durableBytes, random);
			bytes += lost;
			files += lost > 0 ? 1 : 0;
		}
		const kept = random.between(0, this.#names.length);
		const undone = this.#names.slice(kept).toReversed();
		for (const change of undone) undo(change);
		return {
			bytes,
			files,
			names: undone.length
		};
	}
};
function cutFile(path, durableBytes, random) {
	const sizeBytes = fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0;
	if (sizeBytes <= durableBytes) return 0;
	const keeps = random.between(0, 1) === 1;
	const keptBytes = keeps ? random.between(durableBytes, sizeBytes - 1) : durableBytes;
	fs.truncateSync(path, keptBytes);
	if (keeps && random.between(0, 1) === 1) {
		const zeros = Math.min(zeroTailBytesMax, sizeBytes - keptBytes);
		fs.truncateSync(path, keptBytes + zeros);
	}
	return sizeBytes - keptBytes;
}
function undo({ kind, path, from }) {
	if (kind === "made") fs.rmSync(path, {
		recursive: true,
		force: true
	});
	else if (fs.existsSync(path) && !fs.existsSync(from)) fs.renameSync(path, from);
}
// packages/server/src/faults/faulty-disk.ts
var DiskTrouble = class {
	slowMaxMs = 0;
	isFull = false;
	bytesPerSecond = 1e400;
	#busyUntilMs = 0;
	#random;
	constructor(random) {
		this.#random = random;
	}
	async delay() {
		if (this.slowMaxMs > 0) await setTimeout$1(this.#drawMs());
	}
	async delayWrite(sizeBytes) {
		if (this.slowMaxMs > 0 && this.#random.between(1, stallOneIn) === 1) await this.delay();
		if (this.bytesPerSecond === 1e400) return;
		const nowMs = performance.now();
		this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + sizeBytes / this.bytesPerSecond * 1e3;
		await setTimeout$1(this.#busyUntilMs - nowMs);
	}
	stall() {
		const waitMs = this.#drawMs();
		if (waitMs > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
	}
	stallSometimes() {
		if (this.slowMaxMs > 0 && this.#random.between(1, stallOneIn) === 1) this.stall();
	}
	requireRoom(doing, path) {
		if (this.isFull) throw noRoom(doing, path);
	}
	#drawMs() {
		return this.slowMaxMs === 0 ? 0 : this.#random.between(this.slowMaxMs >> 2, this.slowMaxMs);
	}
};
const stallOneIn = 100;
const noRoom = (doing, path) => diskError(doing, path, {
	code: "ENOSPC",
	message: "no space left on device, on command"
});
var FaultyDisk = class {
	unsynced = new UnsyncedWrites();
	#disk;
	#root;
	#nameChanges = new Set();
	#trouble;
	constructor(disk, root, trouble) {
		this.#disk = disk;
		this.#root = root;
		this.#trouble = trouble;
	}
	open(path, options) {
		const isNew = options?.create === true && !this.#disk.exists(path);
		if (isNew) this.#trouble.requireRoom("open", path);
		return this.#opened(path, isNew, this.#disk.open(path, options));
	}
	async openLater(path, options) {
		const isNew = options?.create === true && !await this.#existsLater(path);
		if (isNew) this.#trouble.requireRoom("open", path);
		return this.#opened(path, isNew, await this.#disk.openLater(path, options));
	}
	#existsLater(path) {
		return access(this.#full(path)).then(() => true, () => false);
	}
	#opened(path, isNew, file) {
		const state = this.unsynced.opened(this.#full(path), isNew, file.sizeBytes);
		return new FaultyFile(file, this.#trouble, state);
	}
	async makeDirectoryLater(directory) {
		await this.#trouble.delay();
		const made = [];
		for (let at = this.#full(directory); !await this.#existsLater(at); at = dirname(at)) made.unshift(at);
		if (made.length === 0) return;
		this.#trouble.requireRoom("make directory", directory);
		await this.#changeName(this.#disk.makeDirectoryLater(directory), () => {
			for (const path of made) this.unsynced.madeDirectory(path);
		});
	}
	async renameLater(from, to) {
		await this.#trouble.delay();
		const replaces = await this.#existsLater(to);
		await this.#changeName(this.#disk.renameLater(from, to), () => this.unsynced.renamed(this.#full(from), this.#full(to), replaces));
	}
	async removeFileLater(path) {
		await this.#trouble.delay();
		await this.#changeName(this.#disk.removeFileLater(path), () => this.unsynced.removed(this.#full(path)));
	}
	async #changeName(change, note) {
		const noted = change.then(note).finally(() => this.#nameChanges.delete(noted));
		this.#nameChanges.add(noted);
		await noted;
	}
	betweenNameChanges(use) {
		if (this.#nameChanges.size === 0) use();
		else Promise.allSettled(this.#nameChanges).then(() => this.betweenNameChanges(use));
	}
	async writeFileAtomicLater(path, content) {
		this.#trouble.requireRoom("write", path);
		const names = this.unsynced.namesIn(dirname(this.#full(path)));
		await this.#trouble.delay();
		await this.#disk.writeFileAtomicLater(path, content);
		this.unsynced.directorySynced(names);
	}
	exists(path) {
		return this.#disk.exists(path);
	}
	list(directory) {
		return this.#disk.list(directory);
	}
	makeDirectory(directory) {
		if (this.#disk.exists(directory)) return;
		this.#trouble.requireRoom("make directory", directory);
		const made = [];
		for (let at = this.#full(directory); !this.#disk.exists(at); at = dirname(at)) made.push(at);
		this.#disk.makeDirectory(directory);
		for (const path of made.toReversed()) this.unsynced.madeDirectory(path);
	}
	rename(from, to) {
		const replaces = this.#disk.exists(to);
		this.#disk.rename(from, to);
		this.unsynced.renamed(this.#full(from), this.#full(to), replaces);
	}
	removeFile(path) {
		this.#disk.removeFile(path);
		this.unsynced.removed(this.#full(path));
	}
	async removeDirectory(directory) {
		await this.#disk.removeDirectory(directory);
		this.unsynced.removed(this.#full(directory));
	}
	readFile(path) {
		return this.#disk.readFile(path);
	}
	writeFileAtomic(path, content) {
		this.#trouble.requireRoom("write", path);
		this.#trouble.stall();
		const names = this.unsynced.namesIn(dirname(this.#full(path)));
		this.#disk.writeFileAtomic(path, content);
		this.unsynced.directorySynced(names);
	}
	syncDirectory(directory) {
		this.#trouble.stall();
		const names = this.unsynced.namesIn(this.#full(directory));
		this.#disk.syncDirectory(directory);
		this.unsynced.directorySynced(names);
	}
	async syncDirectoryLater(directory) {
		const names = this.unsynced.namesIn(this.#full(directory));
		await this.#disk.syncDirectoryLater(directory);
		await this.#trouble.delay();
		this.unsynced.directorySynced(names);
	}
	pageCacheId(path) {
		return this.#disk.pageCacheId?.(path) ?? null;
	}
	async volume() {
		return await this.#disk.volume?.() ?? null;
	}
	modifiedAtMs(path) {
		return this.#disk.modifiedAtMs?.(path) ?? null;
	}
	async modifiedAtMsLater(path) {
		return await this.#disk.modifiedAtMsLater?.(path) ?? null;
	}
	#full(path) {
		return isAbsolute(path) ? join(path) : join(this.#root, path);
	}
};
var FaultyFile = class {
	path;
	#file;
	#trouble;
	#state;
	constructor(file, trouble, state) {
		this.path = file.path;
		this.#file = file;
		this.#trouble = trouble;
		this.#state = state;
	}
	get sizeBytes() {
		return this.#file.sizeBytes;
	}
	append(parts) {
		if (this.#trouble.isFull) {
			const [first] = parts;
			if (first !== void 0) this.#file.append([first.subarray(0, first.length >> 1)]);
			throw noRoom("append to", this.path);
		}
		this.#trouble.stallSometimes();
		this.#file.append(parts);
	}
	async appendLater(parts) {
		if (this.#trouble.isFull) this.append(parts);
		await this.#trouble.delayWrite(parts.reduce((sum, { length }) => sum + length, 0));
		await this.#file.appendLater(parts);
	}
	async truncateLater(sizeBytes) {
		await this.#file.truncateLater(sizeBytes);
		this.#state.truncated(sizeBytes);
	}
	read(position, lengthBytes) {
		return this.#file.read(position, lengthBytes);
	}
	async readLater(position, lengthBytes) {
		const bytes = await this.#file.readLater(position, lengthBytes);
		await this.#trouble.delay();
		return bytes;
	}
	truncate(sizeBytes) {
		this.#file.truncate(sizeBytes);
		this.#state.truncated(sizeBytes);
	}
	async sync() {
		const synced = this.#state.syncing(this.#file.sizeBytes);
		await this.#file.sync();
		await this.#trouble.delay();
		synced();
	}
	syncNow() {
		this.#trouble.stall();
		this.#file.syncNow();
		this.#state.syncing(this.#file.sizeBytes)();
	}
	close() {
		this.#file.close();
	}
};
// packages/server/src/faults/faulty-quorum-store.ts
var FaultyQuorumStore = class {
	#store;
	#trouble;
	#onFailure;
	#waiting = 0;
	#last = Promise.resolve();
	constructor(store, trouble, onFailure) {
		this.#store = store;
		this.#trouble = trouble;
		this.#onFailure = onFailure;
	}
	write(write, done) {
		if (this.#trouble.isFull) {
			this.#onFailure(noRoom("write the quorum log to", "level"));
			return;
		}
		if (this.#trouble.slowMaxMs === 0 && this.#waiting === 0) {
			this.#store.write(write, done);
			return;
		}
		this.#waiting++;
		this.#last = this.#last.then(async () => {
			await this.#trouble.delay();
			this.#waiting--;
			this.#store.write(write, done);
		});
	}
};
// packages/server/src/faults/switches.ts
const delayMaxMs = 1e4;
const slowDefaultMs = 300;
const bytesPerMegabyte = 1048576;
const plainText = "text/plain; charset=utf-8";
var FaultSwitches = class {
	#options;
	#trouble;
	#disk = null;
	constructor(options) {
		this.#options = options;
		this.#trouble = new DiskTrouble(options.random);
	}
	wrap(storage) {
		this.#disk = new FaultyDisk(storage.disk, storage.logDirectory, this.#trouble);
		const store = new FaultyQuorumStore(storage.store, this.#trouble, this.#options.onFailure);
		return {
			identity: storage.identity,
			durable: storage.durable,
			logDirectory: storage.logDirectory,
			disk: this.#disk,
			store,
			close: () => storage.close(),
			abandon: () => storage.abandon()
		};
	}
	answer(request, response) {
		const { url = "" } = request;
		if (!url.startsWith("/faults/")) return false;
		const { pathname, searchParams } = new URL(url, "http://localhost");
		const send = (code, text) => {
			response.writeHead(code, {
				"content-type": plainText,
				"cache-control": "no-store"
			});
			response.end(`${text}\n`);
		};
		if (!isLoopback(request.socket.remoteAddress)) send(403, "faults are for this machine only");
		else if (request.method !== "POST") send(405, "only POST");
		else {
			const refusal = this.#act(pathname.slice(8), searchParams);
			send(refusal === null ? 200 : 400, refusal ?? "done");
		}
		return true;
	}
	#act(fault, parameters) {
		const { logEvent } = this.#options;
		switch (fault) {
			case "slow-disk": {
				const rate = parameters.get("mbPerSecond");
				const megabytes = numberIn(rate);
				if (rate !== null && megabytes < 1) return "mbPerSecond must be a whole number from 1 on";
				const slowMs = numberIn(parameters.get("ms") ?? (rate === null ? slowDefaultMs : 0));
				if (slowMs > delayMaxMs || slowMs < 1 && rate === null) return `ms must be 1 to ${delayMaxMs}`;
				logEvent("warn", "disk is slow, on command", {
					slowMs,
					mbPerSecond: rate
				});
				this.#trouble.slowMaxMs = slowMs;
				this.#trouble.bytesPerSecond = rate === null ? 1e400 : megabytes * bytesPerMegabyte;
				return null;
			}
			case "full-disk":
				logEvent("warn", "disk is full, on command");
				this.#trouble.isFull = true;
				return null;
			case "repaired-disk":
				logEvent("warn", "disk is repaired, on command");
				this.#trouble.slowMaxMs = 0;
				this.#trouble.bytesPerSecond = 1e400;
				this.#trouble.isFull = false;
				return null;
			case "power-cut": return this.#cutPower();
			default: return "there are slow-disk?ms=300&mbPerSecond=30, full-disk, repaired-disk and power-cut";
		}
	}
	#cutPower() {
		const disk = this.#disk;
		if (disk === null) return "the node has no disk yet";
		disk.betweenNameChanges(() => {
			const lost = disk.unsynced.cutPower(this.#options.random);
			this.#options.logEvent("fatal", "power is cut, on command", { ...lost });
			this.#options.die();
		});
		return null;
	}
};
const numberIn = (text) => /^\d{1,5}$/.test(String(text)) ? Number(text) : 0;
// packages/server/src/http/cluster-series.ts
const topicFamilies = [{
	name: "kafka_topic_partitions",
	help: "Partitions of the topic",
	value: ({ partitions }) => partitions.length
}];
const brokerFamilies = [{
	name: "kafka_broker_info",
	help: "Address of the broker",
	value: () => 1
}];
const clusterFamilies = [{
	name: "kafka_brokers",
	help: "Brokers that are not fenced",
	value: ({ brokers }) => [...brokers.values()].filter(({ fenced }) => !fenced).length
}];
function clusterText(image) {
	const addressOf = ({ id, endpoints: [endpoint] }) => labelText({
		id: String(id),
		address: endpoint ? `${endpoint.host}:${endpoint.port}` : ""
	});
	return itemsText(clusterFamilies, [image], () => "") + itemsText(brokerFamilies, [...image.brokers.values()], addressOf) + itemsText(topicFamilies, [...image.topicsById.values()], ({ name }) => `topic="${name}"`);
}
// packages/server/src/http/jolokia/object-name.ts
const failed = (why) => ({
	ok: false,
	why
});
function parseObjectName(text) {
	const colon = text.indexOf(":");
	if (colon === -1) return failed("Domain part must be specified");
	const domain = text.slice(0, colon);
	if (domain.includes("\n")) return failed("Invalid character in the domain");
	const properties = new Map();
	let isOpen = false;
	let at = colon + 1;
	while (at <= text.length) {
		if (text[at] === "*" && (at + 1 === text.length || text[at + 1] === ",")) {
			if (isOpen) return failed("Cannot have several * in the property list");
			isOpen = true;
			at += 2;
			continue;
		}
		const equals = text.indexOf("=", at);
		const key = equals === -1 ? text.slice(at) : text.slice(at, equals);
		if (equals === -1 || key === "" || /[,:*?\n]/.test(key)) return failed(`Invalid key in '${key}': a property is key=value`);
		if (properties.has(key)) return failed(`Duplicate key ${key}`);
		const value = valueAt(text, equals + 1);
		if (value === null) return failed(`Invalid value of ${key}`);
		properties.set(key, value);
		at = equals + 1 + value.length + 1;
	}
	if (properties.size === 0 && !isOpen) return failed("Key properties cannot be empty");
	const hasWildcards = [domain, ...properties.values()].some(isWild);
	return {
		ok: true,
		name: {
			domain,
			properties: [...properties],
			isOpen,
			isPattern: isOpen || hasWildcards
		}
	};
}
function valueAt(text, start) {
	if (text[start] !== "\"") {
		const value = /[^,]*/y;
		value.lastIndex = start;
		const [plain = ""] = value.exec(text) ?? [];
		return /[=:"\n]/.test(plain) ? null : plain;
	}
	const quoted = /"(?:[^"\\\n]|\\["\\*?n])*"(?=,|$)/y;
	quoted.lastIndex = start;
	return quoted.exec(text)?.[0] ?? null;
}
const isWild = (text) => /[*?]/.test(text.replaceAll(/\\./g, ""));
function nameText(domain, properties) {
	return `${domain}:${properties.map(([key, value]) => `${key}=${value}`).join(",")}`;
}
const canonical = (properties) => properties.toSorted(([a], [b]) => a < b ? -1 : 1);
function matches(pattern, domain, properties) {
	if (!pattern.isOpen && properties.length !== pattern.properties.length) return false;
	if (!isLike(domain, pattern.domain)) return false;
	return pattern.properties.every(([key, wanted]) => {
		const value = properties.find(([other]) => other === key)?.[1];
		return value !== void 0 && isLike(value, wanted);
	});
}
function isLike(text, pattern) {
	let [at, next, asterisk, resumeAt] = [
		0,
		0,
		-1,
		0
	];
	while (at < text.length) {
		const wanted = pattern[next];
		const size = wanted === "\\" && next + 1 < pattern.length ? 2 : 1;
		const isEqual = pattern.slice(next, next + size) === text.slice(at, at + size);
		if (size === 2 && isEqual) {
			at += size;
			next += size;
		} else if (wanted === "*") {
			asterisk = next++;
			resumeAt = at;
		} else if (wanted === "?" || size === 1 && next < pattern.length && isEqual) {
			at++;
			next++;
		} else if (asterisk >= 0) {
			next = asterisk + 1;
			at = ++resumeAt;
		} else return false;
	}
	while (pattern[next] === "*") next++;
	return next === pattern.length;
}
// packages/server/src/http/jolokia/agent.ts
const errors = {
	noBean: [404, "javax.management.InstanceNotFoundException"],
	noAttribute: [404, "javax.management.AttributeNotFoundException"],
	badName: [400, "javax.management.MalformedObjectNameException"],
	badRequest: [400, "java.lang.IllegalArgumentException"],
	forbidden: [403, "java.lang.Exception"],
	tooMuch: [500, "java.lang.IllegalStateException"]
};
var JolokiaError = class extends Error {
	kind;
	constructor(kind, message) {
		super(message);
		this.kind = kind;
	}
};
function answerRequest(request, beans, wallMs) {
	const echo = request.options.includeRequest ? { request: request.echo } : {};
	try {
		const value = valueOf(request, beans);
		return {
			...echo,
			value,
			status: 200,
			timestamp: Math.floor(wallMs / 1e3)
		};
	} catch (error) {
		if (!(error instanceof JolokiaError)) throw error;
		return {
			...echo,
			...errorAnswer(error.kind, error.message)
		};
	}
}
function errorAnswer(kind, message) {
	const [status, type] = errors[kind];
	return {
		error_type: type,
		error: `${type} : ${message}`,
		status
	};
}
function valueOf(request, beans) {
	switch (request.type) {
		case "version": return {
			agent: "trimaran",
			protocol: "7.2",
			config: {},
			info: {
				product: "trimaran",
				vendor: "Trimaran"
			}
		};
		case "read": return within(read(request, beans), request.path);
		case "search": return selected(beans, nameOf(request)).map((bean) => textOf(bean, request.options));
		case "list": return list(request, beans);
		case "write":
		case "exec":
		case "notification": throw new JolokiaError("forbidden", `${request.type} is not allowed: beans can only be read`);
		default: throw new JolokiaError("badRequest", `No type with name '${request.type}' exists`);
	}
}
function nameOf({ type, mbean }) {
	if (mbean === null) throw new JolokiaError("badRequest", `${type} needs the name of a bean`);
	const parsed = parseObjectName(mbean);
	if (!parsed.ok) throw new JolokiaError("badName", `${parsed.why}: ${mbean}`);
	return parsed.name;
}
function selected(beans, pattern) {
	const found = beans.select(pattern);
	if (found === null) throw new JolokiaError("tooMuch", "Too many beans match: name their domain, type, name or topic");
	return found;
}
const textOf = (bean, { canonicalNaming }) => nameText(bean.domain, canonicalNaming ? canonical(bean.properties) : bean.properties);
function read(request, beans) {
	const { mbean, attributes, isSingle, options } = request;
	const name = nameOf(request);
	if (name.isPattern) return readAll(request, selected(beans, name));
	const bean = beans.find(name);
	if (bean === void 0) throw new JolokiaError("noBean", String(mbean));
	const all = bean.attributes();
	if (attributes.length === 0) return all;
	const values = attributes.map((attribute) => {
		const value = Object.hasOwn(all, attribute) ? all[attribute] : void 0;
		if (value !== void 0) return [attribute, value];
		if (!options.ignoreErrors) throw new JolokiaError("noAttribute", `No such attribute: ${attribute}`);
		return [attribute, `ERROR: No such attribute: ${attribute}`];
	});
	return isSingle ? values[0]?.[1] : Object.fromEntries(values);
}
function readAll({ mbean, attributes, options }, found) {
	if (found.length === 0) throw new JolokiaError("noBean", `No MBean with pattern ${mbean} found for reading attributes`);
	const values = {};
	for (const bean of found) {
		const all = bean.attributes();
		const there = (attributes.length === 0 ? Object.keys(all) : attributes).filter((attribute) => Object.hasOwn(all, attribute));
		if (there.length > 0) values[textOf(bean, options)] = Object.fromEntries(there.map((each) => [each, all[each]]));
	}
	if (Object.keys(values).length === 0) throw new JolokiaError("noAttribute", `No attribute found for any MBean matching ${mbean}`);
	return values;
}
function within(value, path) {
	const [part, ...rest] = path;
	if (part === void 0) return value;
	const items = new Map(typeof value === "object" && value !== null ? Object.entries(value) : []);
	if (part !== "*") {
		if (!items.has(part)) throw new JolokiaError("badRequest", `No value at ${path.join("/")}`);
		return within(items.get(part), rest);
	}
	const kept = [];
	for (const [key, item] of items) try {
		kept.push([key, within(item, rest)]);
	} catch (error) {
		if (!(error instanceof JolokiaError)) throw error;
	}
	return Object.fromEntries(kept);
}
function list({ path, options }, beans) {
	const { maxDepth } = options;
	if (path.length === 0 && maxDepth === 1) return Object.fromEntries([...beans.domains()].map((domain) => [domain, 1]));
	const [domain = "*", properties, ...inner] = path;
	const asked = parseObjectName(`${domain}:${properties ?? "*"}`);
	if (!asked.ok) throw new JolokiaError("badName", `${asked.why}: ${path.join("/")}`);
	const domains = new Map();
	for (const bean of selected(beans, asked.name)) {
		const ofDomain = domains.get(bean.domain) ?? {};
		domains.set(bean.domain, ofDomain);
		ofDomain[textOf(bean, options).slice(bean.domain.length + 1)] = maxDepth === 2 ? 1 : describe(bean);
	}
	if (path.length === 0) return Object.fromEntries(domains);
	const ofDomain = domains.get(domain);
	if (ofDomain === void 0) throw new JolokiaError("badRequest", `No value at ${path.join("/")}`);
	return properties === void 0 ? ofDomain : within(Object.values(ofDomain)[0], inner);
}
function describe(bean) {
	const attributes = Object.entries(bean.attributes()).map(([name, value]) => [name, {
		type: javaType(value),
		desc: name,
		rw: false
	}]);
	return {
		class: "trimaran",
		desc: "",
		attr: Object.fromEntries(attributes),
		op: {}
	};
}
function javaType(value) {
	if (typeof value === "string") return "java.lang.String";
	if (typeof value === "object") return "javax.management.openmbean.CompositeData";
	return Number.isInteger(value) ? "long" : "double";
}
// packages/server/src/http/jolokia/bean-table.ts
const visitedMax = 3e5;
const foundMax = 2e4;
var BeanTable = class {
	#sources;
	#beans = new Map();
	#byName = new Map();
	#visited = 0;
	constructor(sources) {
		this.#sources = sources;
	}
	find(wanted) {
		const name = nameText(wanted.domain, canonical(wanted.properties));
		for (const source of this.#sources.filter((each) => mayHave(each, wanted))) {
			let byName = this.#byName.get(source);
			if (byName === void 0) {
				byName = new Map(this.#beansOf(source).map((bean) => [nameText(bean.domain, canonical(bean.properties)), bean]));
				this.#byName.set(source, byName);
			}
			const bean = byName.get(name);
			if (bean !== void 0) return bean;
		}
	}
	select(pattern) {
		const found = [];
		for (const source of this.#sources.filter((each) => mayHave(each, pattern))) {
			const beans = this.#beansOf(source);
			this.#visited += beans.length;
			if (this.#visited > visitedMax) return null;
			for (const bean of beans) {
				if (matches(pattern, bean.domain, bean.properties)) found.push(bean);
				if (found.length > foundMax) return null;
			}
		}
		return found;
	}
	domains() {
		const domains = new Set();
		for (const source of this.#sources) if (source.domain !== null) domains.add(source.domain);
		else for (const bean of this.#beansOf(source)) domains.add(bean.domain);
		return domains;
	}
	#beansOf(source) {
		let beans = this.#beans.get(source);
		if (beans === void 0) {
			beans = [...source.beans()];
			this.#beans.set(source, beans);
		}
		return beans;
	}
};
function mayHave({ domain, common }, wanted) {
	if (domain !== null && !isLike(domain, wanted.domain)) return false;
	return wanted.properties.every(([key, value]) => {
		const own = common.find(([other]) => other === key);
		return own === void 0 || isLike(own[1], value);
	});
}
// packages/server/src/http/jolokia/java-beans.ts
const nanosecondsPerMicrosecond = 1e3;
const msPerSecond = 1e3;
const javaBeans = [
	bean("OperatingSystem", () => {
		const { user, system } = process.cpuUsage();
		return {
			Name: type(),
			Arch: process.arch,
			Version: release(),
			AvailableProcessors: availableParallelism(),
			SystemLoadAverage: loadavg()[0] ?? 0,
			ProcessCpuLoad: cpuLoad(),
			ProcessCpuTime: (user + system) * nanosecondsPerMicrosecond,
			TotalPhysicalMemorySize: totalmem(),
			FreePhysicalMemorySize: freemem(),
			...known("OpenFileDescriptorCount", openFileCount()),
			...known("MaxFileDescriptorCount", openFileLimit())
		};
	}),
	bean("Memory", () => {
		const heap = getHeapStatistics();
		return {
			HeapMemoryUsage: {
				used: heap.used_heap_size,
				committed: heap.total_heap_size,
				max: heap.heap_size_limit
			},
			NonHeapMemoryUsage: {
				used: heap.external_memory,
				committed: heap.external_memory,
				max: -1
			}
		};
	}),
	bean("Runtime", () => ({
		Name: `${process.pid}@${hostname()}`,
		VmName: "Node.js",
		VmVersion: process.version,
		StartTime: Math.floor(performance.timeOrigin),
		Uptime: Math.floor(process.uptime() * msPerSecond)
	}))
];
function bean(name, attributes) {
	return {
		domain: "java.lang",
		properties: [["type", name]],
		attributes
	};
}
const known = (name, value) => value === null || !Number.isFinite(value) ? {} : { [name]: value };
// packages/server/src/http/jolokia/requests.ts
function requestOfPath(path, query) {
	const decoded = decodeURIComponent(path);
	const [type = "version", ...rest] = pathParts(/^\/*$/.test(decoded) ? query.get("p") ?? "" : decoded);
	const options = optionsOf(Object.fromEntries(query));
	const mbean = type === "read" || type === "search" ? rest[0] ?? null : null;
	const attribute = type === "read" ? rest[1] ?? "" : "";
	const attributes = attribute === "" || attribute === "*" ? [] : attribute.split(",");
	const inner = rest.slice(type === "read" ? 2 : type === "search" ? 1 : 0);
	return {
		type,
		mbean,
		attributes,
		isSingle: attributes.length === 1,
		path: inner,
		options,
		echo: {
			type,
			...mbean !== null && { mbean },
			...attributes.length > 0 && { attribute: attributes.length === 1 ? attribute : attributes },
			...inner.length > 0 && { path: inner.map(escaped).join("/") }
		}
	};
}
function requestOfJson(json, query) {
	if (typeof json !== "object" || json === null || Array.isArray(json)) return null;
	const { type, mbean, attribute, path, config } = json;
	const names = Array.isArray(attribute) ? attribute : [attribute ?? []].flat();
	if (typeof type !== "string" || !names.every((name) => typeof name === "string")) return null;
	const isObject = typeof config === "object" && config !== null;
	return {
		type: type.toLowerCase(),
		mbean: typeof mbean === "string" ? mbean : null,
		attributes: attribute === "*" ? [] : names,
		isSingle: typeof attribute === "string",
		path: typeof path === "string" ? pathParts(path) : [],
		options: optionsOf({
			...Object.fromEntries(query),
			...isObject && config
		}),
		echo: {
			type: type.toLowerCase(),
			...mbean !== void 0 && { mbean },
			...attribute !== void 0 && { attribute },
			...path !== void 0 && { path }
		}
	};
}
function optionsOf(given) {
	const isSet = (name, otherwise) => {
		const value = given[name];
		return otherwise ? value !== false && value !== "false" : value === true || value === "true";
	};
	const { maxDepth } = given;
	const depth = typeof maxDepth === "string" || typeof maxDepth === "number" ? Number(maxDepth) : 0;
	return {
		canonicalNaming: isSet("canonicalNaming", true),
		includeRequest: isSet("includeRequest", true),
		ignoreErrors: isSet("ignoreErrors", false),
		maxDepth: depth >= 1 ? Math.floor(depth) : 0
	};
}
function pathParts(path) {
	const parts = [];
	let part = "";
	for (let at = 0; at < path.length; at++) if (path[at] === "!") part += path[++at] ?? "";
	else if (path[at] !== "/") part += path[at];
	else {
		parts.push(part);
		part = "";
	}
	return [...parts, part].filter((text) => text !== "");
}
const escaped = (part) => part.replaceAll(/[!/]/g, "!$&");
// packages/server/src/http/jolokia/answer.ts
const bodyBytesMax = 1048576;
const bulkCountMax = 1e3;
function answerJolokia(request, response, node) {
	const [path = "", queryText = ""] = (request.url ?? "").split(/\?(.*)/s);
	const query = new URLSearchParams(queryText);
	const send = (status, body) => {
		response.writeHead(status, {
			"content-type": "application/json; charset=utf-8",
			"cache-control": "no-store"
		});
		response.end(JSON.stringify(body));
	};
	const refuse = (status, why) => send(status, {
		...errorAnswer("badRequest", why),
		status
	});
	const beans = new BeanTable(sourcesOf(node));
	const answer = (asked) => asked === null ? errorAnswer("badRequest", "a request is an object with a type") : answerRequest(asked, beans, Date.now());
	if (request.method !== "POST") {
		try {
			send(200, answer(requestOfPath(path.slice(8), query)));
		} catch (error) {
			if (!(error instanceof URIError)) throw error;
			refuse(400, "the path has escapes that are none");
		}
		return;
	}
	readBody(request, (body) => {
		if (body === null) {
			refuse(413, `a body has at most ${bodyBytesMax} bytes`);
			return;
		}
		const json = parsed(body);
		if (json === void 0) refuse(400, "Invalid JSON request");
		else if (!Array.isArray(json)) send(200, answer(requestOfJson(json, query)));
		else if (json.length > bulkCountMax) refuse(413, `at most ${bulkCountMax} requests at once`);
		else send(200, json.map((each) => answer(requestOfJson(each, query))));
	});
}
function sourcesOf({ broker, metrics }) {
	return [
		...(broker === null ? [metrics] : [broker.metrics.registry, metrics]).map((registry) => ({
			domain: null,
			common: [],
			beans: () => registryBeans(registry)
		})),
		...(broker === null ? [] : partitionBeans(broker)).map(({ domain, type, name, beans }) => ({
			domain,
			common: [["type", type], ["name", name]],
			beans
		})),
		{
			domain: "java.lang",
			common: [],
			beans: () => javaBeans
		}
	];
}
function readBody(request, done) {
	const chunks = [];
	let sizeBytes = 0;
	request.on("data", (chunk) => {
		sizeBytes += chunk.length;
		if (sizeBytes <= bodyBytesMax) chunks.push(chunk);
		else chunks.length = 0;
	});
	request.on("end", () => done(sizeBytes > bodyBytesMax ? null : Buffer.concat(chunks).toString("utf8")));
}
function parsed(body) {
	try {
		return JSON.parse(body);
	} catch {
		return;
	}
}
// packages/server/src/http/http-server.ts
const { createServer } = process.getBuiltinModule("node:http");
const connectionsMax = 64;
const requestTimeoutMs = 5e3;
async function serveHttp(address, node, faults = null) {
	const server = createServer({ connectionsCheckingInterval: 1e3 }, (request, response) => {
		if (faults?.(request, response) !== true) answer(request, response, node());
	});
	server.maxConnections = connectionsMax;
	server.requestTimeout = requestTimeoutMs;
	server.headersTimeout = requestTimeoutMs;
	await listen(server, address);
	return {
		port: server.address().port,
		close() {
			server.close();
			server.closeAllConnections();
		}
	};
}
async function listen(server, { host: name, port }) {
	const [host = ""] = await addressesOf$1(name);
	return new Promise((resolve, reject) => {
		server.once("error", (cause) => {
			const text = `http.listener: cannot listen on ${name}:${port}: ${cause.message}`;
			reject(new ClusterError("CANNOT_LISTEN", text, { cause }));
		});
		server.listen({
			port,
			...host === "" ? {} : { host }
		}, resolve);
	});
}
const textType = "text/plain; charset=utf-8";
const jsonType = "application/json";
const prometheusType = "text/plain; version=0.0.4; charset=utf-8";
function answer(request, response, node) {
	const send = (code, type, body) => {
		response.writeHead(code, {
			"content-type": type,
			"cache-control": "no-store"
		}).end(body);
	};
	const path = (request.url ?? "/").split("?", 1)[0] ?? "";
	const isJolokia = /^\/jolokia(?:\/|$)/.test(path);
	if (!(request.method === "GET" || request.method === "HEAD") && !(isJolokia && request.method === "POST")) {
		send(405, textType, isJolokia ? "only GET and POST\n" : "only GET\n");
		return;
	}
	if (path === "/healthz") {
		const ill = node === null ? "starting" : illness(node);
		send(ill === null ? 200 : 503, textType, `${ill ?? "ok"}\n`);
	} else if (path === "/livez") send(200, textType, "ok\n");
	else if (path === "/profile") answerProfile(request, response);
	else if (node === null) send(503, textType, "starting\n");
	else if (path === "/metrics") send(200, prometheusType, metricsText(node));
	else if (isJolokia) answerJolokia(request, response, node);
	else if (path === "/status") send(200, jsonType, JSON.stringify(node.status()));
	else send(404, textType, "try /healthz, /livez, /metrics, /jolokia, /status or /profile\n");
}
function illness(node) {
	const { leaderId, role } = node.raft.status;
	if (role === "prospective" || role === "candidate") return "no quorum: this node stands for election";
	if (leaderId === null) return "no leader of the quorum is known";
	const { broker } = node;
	if (broker === null) return null;
	if (broker.state !== "running") return `broker is ${broker.state}`;
	return broker.status().fenced ? "broker is fenced" : null;
}
function metricsText(node) {
	const { broker, controller } = node;
	return [
		broker === null ? "" : broker.metrics.registry.prometheusText() + itemMetricsText(broker),
		node.metrics.prometheusText(),
		controller?.metrics.activeControllerCount === 1 ? clusterText(node.image) : "",
		processMetricsText()
	].join("");
}
// packages/server/src/program-cache.ts
const lookEveryMs = 3e3;
const readEveryMs = 2e4;
const backlogBytesMin = 33554432;
const chunkBytes = 262144;
var ProgramCache = class {
	#procDirectory;
	#readMs = Number.NEGATIVE_INFINITY;
	#isLooking = false;
	constructor(procDirectory = "/proc") {
		this.#procDirectory = procDirectory;
	}
	watch() {
		if (process.platform !== "linux") return;
		setInterval(() => void this.look(performance.now()), lookEveryMs).unref();
	}
	async look(nowMs) {
		if (this.#isLooking || nowMs - this.#readMs < readEveryMs) return 0;
		this.#isLooking = true;
		try {
			if (backlogBytes(await this.#text("meminfo")) < backlogBytesMin) return 0;
			this.#readMs = nowMs;
			const chunk = Buffer.allocUnsafeSlow(chunkBytes);
			let readBytes = 0;
			for (const path of programFiles(await this.#text("self/maps"))) readBytes += await readThrough(path, chunk).catch(() => 0);
			return readBytes;
		} finally {
			this.#isLooking = false;
		}
	}
	#text(name) {
		return readFile(`${this.#procDirectory}/${name}`, "utf8").catch(() => "");
	}
};
function backlogBytes(meminfo) {
	return [...meminfo.matchAll(/^(?:Dirty|Writeback): +(\d+) kB$/gm)].reduce((sum, [, kibibytes]) => sum + Number(kibibytes) * 1024, 0);
}
function programFiles(maps) {
	const lines = [...maps.matchAll(/^\S+ r-xp \S+ \S+ \d+ +(\/.*)$/gm)];
	return new Set(lines.map(([, path = ""]) => path));
}
async function readThrough(path, chunk) {
	const file = await open$1(path);
	try {
		let position = 0;
		for (;;) {
			const { bytesRead } = await file.read(chunk, 0, chunk.length, position);
			if (bytesRead === 0) return position;
			position += bytesRead;
		}
	} finally {
		await file.close();
	}
}
// packages/server/src/ports/end-at-once.ts
const hangsAfterMs = 2e3;
function endAtOnce(exitCode) {
	try {
		const { spawn } = process.getBuiltinModule("node:child_process");
		const script = `process.stdin.on('end', () => process.exit()).resume()
      setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${hangsAfterMs})`;
		spawn(process.execPath, ["-e", script], {
			stdio: [
				"pipe",
				"ignore",
				"ignore"
			],
			detached: true
		});
	} catch {
		process.kill(process.pid, "SIGKILL");
	}
	process.exit(exitCode);
}
// packages/server/src/run-node.ts
const shutdownDeadlineMs = 3e4;
const openingGraceMs = 5e3;
async function runNode(options) {
	module.enableCompileCache();
	const { loadConfig } = await import("./server-config.js");
	await runConfiguredNode(loadConfig({
		...options.configFile === null ? {} : { file: readConfigFile(options.configFile) },
		environment: options.environment,
		overrides: options.overrides
	}), options);
}
async function runConfiguredNode(config, options) {
	widenThreadPool();
	const { joinLoggers, openLogger } = await import("./logger.js");
	const roles = [config.roles.broker ? "broker" : "", config.roles.controller ? "controller" : ""];
	const base = {
		nodeId: config.nodeId,
		roles: roles.filter((role) => role !== "").join(",")
	};
	const logger = joinLoggers((options.logFile === void 0 ? [1] : [1, openSync(options.logFile, "a")]).map((descriptor) => openLogger({
		level: config.logLevel,
		base,
		descriptor
	})));
	const die = dieOnUnhandledErrors(logger);
	const asked = stopSignal(logger);
	const opening = open(config, logger, {
		die,
		...options
	}).catch((error) => {
		logFatal(logger, error);
		process.exit(1);
	});
	const host = await Promise.race([opening, asked.then(() => setTimeout$1(openingGraceMs, null))]);
	if (host === null) {
		logger.logEvent("info", "node stopped before it had started");
		logger.flush();
		process.exit(0);
	}
	await asked;
	await host.shutdown();
	logger.logEvent("info", "node stopped");
	logger.flush();
	setImmediate(() => process.exit(0));
}
const threadPoolSize = 16;
function widenThreadPool() {
	process.env["UV_THREADPOOL_SIZE"] ??= String(threadPoolSize);
}
function readConfigFile(path) {
	try {
		return textOfFile(readFileSync(path));
	} catch (error) {
		throw new Error(`cannot read the configuration file ${path}: ${error.message}`, { cause: error });
	}
}
function logFatal(logger, error) {
	logger.logEvent("fatal", "node stops at once", { err: error });
	logger.flush();
}
function dieOnUnhandledErrors(logger) {
	const die = (error) => {
		logFatal(logger, error);
		return endAtOnce(1);
	};
	process.on("uncaughtException", die);
	process.on("unhandledRejection", die);
	return die;
}
async function open(config, logger, { die, onHttp, onStarted }) {
	const startMs = performance.now();
	const { logEvent } = logger;
	for (const { level, phrase, fields } of config.notices) logEvent(level, phrase, fields);
	const [{ NodeHost: Host }, { openDiskStorage }, { systemClock }, { systemRandom }, { claimDirectory, storedClusterId }] = await Promise.all([
		import("./node-host.js"),
		import("./node-storage.js"),
		import("./clock.js"),
		import("./random.js"),
		import("./data-directory.js"),
		import("./src2.js").then((m) => __toESM(m.default, 1)),
		import("./level2.js").then((m) => __toESM(m.default, 1))
	]);
	const random = systemRandom();
	requireClusterId(config, storedClusterId(config.dataDirectory));
	const { clusterId } = claimDirectory(config.dataDirectory, config, random);
	const faults = config.testFaults ? await openFaults(logger, die, random) : null;
	let host = null;
	await answerHttp(config, {
		faults,
		node: () => host?.node ?? null,
		logEvent,
		onHttp
	});
	host = await Host.open({
		config,
		clusterId,
		clock: systemClock,
		random,
		logEvent,
		openStorage: async () => {
			const storage = await openDiskStorage({
				dataDirectory: config.dataDirectory,
				metadataDirectory: config.metadataDirectory,
				clusterId,
				nodeId: config.nodeId,
				random,
				onFailure: die
			});
			return faults?.wrap(storage) ?? storage;
		},
		onFatal: die
	});
	const node = host.start(config.voters);
	await watchMemoryAndDisk(random, {
		metrics: node.metrics,
		logEvent,
		volume: () => host.volume()
	});
	logEvent("info", "node started", {
		clusterId,
		endpoints: host.endpoints.map(({ listener, host: name, port }) => `${listener}://${name}:${port}`),
		nodePort: host.boundPorts.nodes,
		dataDirectory: config.dataDirectory,
		elapsedMs: Math.round(performance.now() - startMs),
		metadataOffset: node.image.endOffset
	});
	const { endpoints } = host;
	const whenServing = () => unfenced(node, config.nodeId);
	onStarted?.({
		config,
		clusterId,
		endpoints,
		logEvent,
		whenServing
	});
	if (config.initialTopics.length > 0) createInitialTopics(config, node, logEvent);
	return host;
}
async function unfenced(node, nodeId) {
	if (node.broker === null) return;
	await node.whenImage(({ brokers }) => brokers.get(nodeId)?.fenced === false);
}
async function answerHttp({ httpListener }, options) {
	if (httpListener === null) return;
	const { faults, node, logEvent, onHttp } = options;
	const { serveHttp } = await import("./http-server.js");
	const serve = (address) => serveHttp(address, node, faults?.answer.bind(faults));
	const { port } = await serve(httpListener).catch((error) => {
		if (httpListener.isSpare !== true) throw error;
		return serve({
			...httpListener,
			port: 0
		});
	});
	logEvent("info", "http served", {
		host: httpListener.host,
		port
	});
	onHttp?.({
		host: httpListener.host,
		port
	});
}
async function watchMemoryAndDisk(random, disk) {
	const [{ letHeapGrow, optimizeEarly, releaseMemoryWhenQuiet }, { DiskSpace }, { ProgramCache }] = await Promise.all([
		import("./heap-memory.js"),
		import("./disk-space.js"),
		import("./program-cache.js")
	]);
	letHeapGrow();
	optimizeEarly();
	releaseMemoryWhenQuiet(random);
	new DiskSpace(disk).watch();
	new ProgramCache().watch();
}
function requireClusterId({ bootstrapServers, clusterId }, stored) {
	if (bootstrapServers.length === 0 || clusterId !== null || stored !== null) return;
	throw new ClusterError("BAD_CONFIG", "cluster.id is missing: a node that joins a cluster needs its id; `trimaran quorum status` tells it, set it as CLUSTER_ID or cluster.id");
}
async function openFaults(logger, onFailure, random) {
	const { FaultSwitches: Switches } = await import("./switches.js");
	const { logEvent } = logger;
	logEvent("warn", "test.faults is set: any process on this machine can make this node lose data");
	const die = () => {
		logger.flush();
		process.kill(process.pid, "SIGKILL");
		process.exit(137);
	};
	return new Switches({
		random,
		logEvent,
		onFailure,
		die
	});
}
async function createInitialTopics({ initialTopics }, node, logEvent) {
	const wanted = Math.max(...initialTopics.map((topic) => topic.replicationFactor));
	await node.whenImage((image) => [...image.brokers.values()].filter((broker) => !broker.fenced).length >= wanted);
	const answer = await node.controllerChannel.request("createTopics", {
		validateOnly: false,
		topics: initialTopics.map((topic) => ({
			...topic,
			assignments: []
		}))
	}).catch((err) => logEvent("error", "initial topics not created", { err }));
	for (const { name, errorCode, errorMessage } of answer?.topics ?? []) {
		if (errorCode === errorCodes.TOPIC_ALREADY_EXISTS) continue;
		if (errorCode === errorCodes.NONE) logEvent("info", "initial topic created", { topic: name });
		else logEvent("error", "initial topic not created", {
			topic: name,
			errorCode,
			errorMessage
		});
	}
}
function stopSignal(logger) {
	return new Promise((resolve) => {
		let isAsked = false;
		const stop = (signal) => {
			if (isAsked) {
				logger.logEvent("warn", "second signal, node stops at once", { signal });
				logger.flush();
				endAtOnce(130);
			}
			isAsked = true;
			logger.logEvent("info", "node is stopping", { signal });
			setTimeout(() => {
				logger.logEvent("error", "stop took too long", { deadlineMs: shutdownDeadlineMs });
				logger.flush();
				endAtOnce(1);
			}, shutdownDeadlineMs).unref();
			resolve();
		};
		process.on("SIGTERM", stop);
		process.on("SIGINT", stop);
	});
}
export { ClusterNode, DiskSpace, FaultSwitches, MemoryStorage, NodeHost, ProgramCache, checkKeys, claimDirectory, collectGarbage, explainLeaderless, explainStatus, isPublic, joinLoggers, kindOfKey, leaderlessLines, letHeapGrow, loadConfig, markedEncoding, nearestKey, nearestOf, noteDeadBuffers, openDiskStorage, openLogger, optimizeEarly, parseProperties, readConfigFile, readQuorum, refuseKafkasData, releaseMemoryWhenQuiet, runConfiguredNode, runNode, serveHttp, sizeOf, storedClusterId, systemClock, systemRandom, textOfFile };

//# sourceMappingURL=server.js.map