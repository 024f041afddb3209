import { Buffer } from "node:buffer";
import { randomBytes, timingSafeEqual } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FrameReader, framed } from "./frames.js";
import { pack, packError, unpack } from "./messages.js";
import { toRaw } from "./record.js";
import { ClusterPool } from "./pool2.js";
// packages/cluster/src/testkit/verbs.ts
const plainVerbs = [
	"addNode",
	"addVoter",
	"brokers",
	"clock.advance",
	"clock.jump",
	"clock.nowMs",
	"compact",
	"controller",
	"coordinatorOf",
	"createTopic",
	"deleteGroup",
	"deleteTopic",
	"expire",
	"groupIds",
	"heal",
	"kill",
	"lagOf",
	"leaderOf",
	"membersOf",
	"nodeIds",
	"partition",
	"partitionOneWay",
	"pause",
	"removeVoter",
	"reset",
	"restart",
	"resume",
	"stop",
	"topicNames",
	"until.consumed",
	"until.leader",
	"until.members",
	"waitMs"
];
const recordVerbs = [
	"produce",
	"records",
	"until.stored"
];
var Verbs = class {
	#cluster;
	#failures = [];
	constructor(cluster) {
		this.#cluster = cluster;
	}
	async carryOut(verb, args) {
		if (isOneOf(plainVerbs, verb)) return this.#call(verb, args);
		if (isOneOf(recordVerbs, verb)) return (await this.#call(verb, args)).map(toRaw);
		switch (verb) {
			case "explain": {
				const { toString: _, ...account } = this.#cluster.explain();
				return {
					account,
					text: String(this.#cluster.explain())
				};
			}
			case "setWaitMs":
				this.#cluster.waitMs = args[0];
				return;
			case "failNext": return this.#failures.push(this.#cluster.failNext(args[0])) - 1;
			case "failure.left": return this.#failures[args[0]]?.left;
			case "failure.cancel": return this.#failures[args[0]]?.cancel();
			case "failure.happened": return this.#failures[args[0]]?.happened;
			default: throw new TypeError(`a cluster in another process has no ${verb}`);
		}
	}
	#call(verb, args) {
		const path = verb.split(".");
		const name = path.pop() ?? "";
		const owner = path.reduce((at, key) => at[key], this.#cluster);
		const member = owner[name];
		return typeof member === "function" ? member.apply(owner, [...args]) : member;
	}
};
const isOneOf = (verbs, verb) => verbs.includes(verb);
// packages/cluster/src/testkit/host.ts
const secretBytes = 32;
async function openHost(pool) {
	const secret = randomBytes(secretBytes).toString("hex");
	const directory = mkdtempSync(join(tmpdir(), "trimaran-test-"));
	const path = process.platform === "win32" ? `\\\\.\\pipe\\${secret.slice(0, 16)}` : join(directory, "host");
	const server = createServer((socket) => new Caller(socket, secret, pool));
	await new Promise((resolve, reject) => {
		server.once("error", reject);
		server.listen(path, resolve);
	});
	return {
		address: `${secret}@${path}`,
		close: () => {
			server.close();
			rmSync(directory, {
				recursive: true,
				force: true
			});
		}
	};
}
var Caller = class {
	#socket;
	#pool;
	#reader = new FrameReader();
	#secret;
	#clusters = new Map();
	#lastCluster = 0;
	#isKnown = false;
	#isGone = false;
	constructor(socket, secret, pool) {
		this.#socket = socket;
		this.#pool = pool;
		this.#secret = Buffer.from(secret);
		socket.on("data", (chunk) => {
			this.#reader.push(chunk);
			try {
				while (this.#hear());
			} catch {
				socket.destroy();
			}
		});
		socket.on("error", () => {});
		socket.on("close", () => {
			this.#isGone = true;
			for (const id of this.#clusters.keys()) this.#giveBack(id);
		});
	}
	#hear() {
		const message = this.#reader.next(this.#isKnown ? void 0 : this.#secret.length);
		if (message === null) return false;
		if (this.#isKnown) this.#answer(unpack(message));
		else {
			this.#isKnown = message.length === this.#secret.length && timingSafeEqual(message, this.#secret);
			if (!this.#isKnown) throw new Error("the secret is wrong");
		}
		return true;
	}
	async #answer({ id, cluster, verb, args }) {
		let answer;
		try {
			answer = pack({
				id,
				value: await this.#carryOut(cluster, verb, args)
			});
		} catch (error) {
			answer = pack({
				id,
				error: packError(error)
			});
		}
		if (this.#isGone) return;
		this.#socket.cork();
		for (const part of framed(answer)) this.#socket.write(part);
		this.#socket.uncork();
	}
	async #carryOut(id, verb, args) {
		if (verb === "take") return this.#take(args[0], args[1]);
		if (verb === "giveBack") return this.#giveBack(id);
		const taken = this.#clusters.get(id);
		if (taken === void 0) throw new TypeError(`${verb}: the test has ended, and its cluster was given back`);
		return taken.verbs.carryOut(verb, args);
	}
	async #take(options, waitMs) {
		const startedMs = performance.now();
		const cluster = await this.#pool.lend(options);
		const id = ++this.#lastCluster;
		this.#clusters.set(id, {
			cluster,
			verbs: new Verbs(cluster)
		});
		cluster.endWaitsIn(waitMs - (performance.now() - startedMs));
		if (this.#isGone) this.#giveBack(id);
		const { clusterId } = cluster;
		return {
			id,
			clusterId
		};
	}
	#giveBack(id) {
		const taken = this.#clusters.get(id);
		this.#clusters.delete(id);
		if (taken !== void 0) this.#pool.giveBack(taken.cluster);
	}
};
// packages/cluster/src/testkit/host-main.ts
let host = null;
function end() {
	host?.close();
	process.exit();
}
async function main() {
	process.on("disconnect", end);
	if (!process.connected) end();
	process.on("SIGINT", () => {});
	process.on("SIGTERM", end);
	const { clusters, ...options } = JSON.parse(process.argv[2] ?? "{}");
	const pool = new ClusterPool(clusters);
	pool.giveBack(await pool.lend(options));
	host = await openHost(pool);
	process.send?.(host.address);
}
main().catch((error) => {
	process.send?.(packError(error), void 0, {}, () => process.exit(1));
});
export {};

//# sourceMappingURL=host-main.js.map