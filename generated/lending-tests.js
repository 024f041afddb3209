import { MessageChannel, Worker, receiveMessageOnPort } from "node:worker_threads";
import { ClusterError, beside } from "./common.js";
import { pack, unpack, unpackError } from "./messages.js";
import { startHost } from "./host-process.js";
import { Clients, encodeSeed, toStored } from "./record.js";
// packages/cluster/src/testkit/host-link.ts
const { performance: performance$1 } = globalThis;
const blockingMsMax = 3e4;
var HostLink = class {
	#port;
	#signal = new Int32Array(new SharedArrayBuffer(4));
	#asked = new Map();
	#lastId = 0;
	#isOpen = true;
	constructor(address) {
		const at = address.indexOf("@");
		const { port1, port2 } = new MessageChannel();
		const data = {
			path: address.slice(at + 1),
			secret: address.slice(0, at),
			port: port2,
			signal: this.#signal
		};
		new Worker(new URL(beside(import.meta, "host-thread")), {
			workerData: data,
			transferList: [port2]
		}).unref();
		this.#port = port1;
		this.#port.on("message", (message) => this.#hear(message));
		this.#port.unref();
	}
	async ask(cluster, verb, args, caller = this.ask) {
		const calledAt = stackOf(caller);
		const { promise, resolve, reject } = Promise.withResolvers();
		this.#send({
			cluster,
			verb,
			args
		}, {
			settle: resolve,
			fail: reject
		});
		this.#port.ref();
		return valueOf(await promise, calledAt);
	}
	askNow(cluster, verb, args, caller = this.askNow) {
		const calledAt = stackOf(caller);
		const outcomes = [];
		const put = (outcome) => void outcomes.push(outcome);
		this.#send({
			cluster,
			verb,
			args
		}, {
			settle: put,
			fail: put
		});
		const untilMs = performance$1.now() + blockingMsMax;
		while (outcomes.length === 0) {
			const heard = Atomics.load(this.#signal, 0);
			const received = receiveMessageOnPort(this.#port);
			if (received !== void 0) this.#hear(received.message);
			else if (Atomics.wait(this.#signal, 0, heard, untilMs - performance$1.now()) === "timed-out") throw new ClusterError("RPC_TIMEOUT", `${verb}: no answer within ${blockingMsMax} ms`);
		}
		const [outcome] = outcomes;
		if (outcome instanceof Error) throw outcome;
		return valueOf(outcome, calledAt);
	}
	close() {
		if (this.#isOpen) this.#port.postMessage(null);
	}
	#send(question, asked) {
		if (!this.#isOpen) throw ended();
		this.#lastId++;
		const message = pack({
			id: this.#lastId,
			...question
		});
		this.#asked.set(this.#lastId, asked);
		this.#port.postMessage(message);
	}
	#hear(message) {
		if (message === null) {
			this.#isOpen = false;
			for (const { fail } of this.#asked.values()) fail(ended());
			this.#asked.clear();
		} else {
			const answer = unpack(message);
			this.#asked.get(answer.id)?.settle(answer);
			this.#asked.delete(answer.id);
		}
		if (this.#asked.size === 0) this.#port.unref();
	}
};
function stackOf(caller) {
	const calledAt = new Error();
	Error.captureStackTrace(calledAt, caller);
	return calledAt;
}
const ended = () => new ClusterError("RPC_UNAVAILABLE", "the process that has the clusters of this run has ended");
function valueOf(answer, calledAt) {
	if ("error" in answer) throw unpackError(answer.error, calledAt);
	return answer.value;
}
// packages/cluster/src/testkit/remote-cluster.ts
var RemoteCluster = class RemoteCluster {
	clusterId;
	#link;
	#id;
	#clients = new Clients(() => this.brokers);
	constructor(link, { id, clusterId }) {
		this.#link = link;
		this.#id = id;
		this.clusterId = clusterId;
	}
	static async take(link, options, waitMs) {
		const taken = await link.ask(0, "take", [options, waitMs]);
		return new RemoteCluster(link, taken);
	}
	async giveBack() {
		await this.#clients.close();
		await this.#link.ask(this.#id, "giveBack", []);
	}
	async [Symbol.asyncDispose]() {
		await this.giveBack();
	}
	get waitMs() {
		return this.#askNow("waitMs");
	}
	set waitMs(waitMs) {
		this.#askNow("setWaitMs", waitMs);
	}
	get brokers() {
		return this.#askNow("brokers");
	}
	get bootstrapServers() {
		return this.brokers.join(",");
	}
	get nodeIds() {
		return this.#askNow("nodeIds");
	}
	pause = this.#now("pause");
	resume = this.#now("resume");
	partition = this.#now("partition");
	partitionOneWay = this.#now("partitionOneWay");
	heal = this.#now("heal");
	leaderOf = this.#now("leaderOf");
	controller = this.#now("controller");
	coordinatorOf = this.#now("coordinatorOf");
	topicNames = this.#now("topicNames");
	groupIds = this.#now("groupIds");
	membersOf = this.#now("membersOf");
	lagOf = this.#now("lagOf");
	explain() {
		const { account, text } = this.#askNow("explain");
		return {
			...account,
			toString: () => text
		};
	}
	failNext(options) {
		const at = this.#askNow("failNext", options);
		const left = () => this.#askNow("failure.left", at);
		const happened = this.#ask(this.failNext, "failure.happened", at);
		happened.catch(() => {});
		return {
			get left() {
				return left();
			},
			happened,
			cancel: () => void this.#askNow("failure.cancel", at)
		};
	}
	kill = this.#later("kill");
	restart = this.#later("restart");
	stop = this.#later("stop");
	addNode = this.#later("addNode");
	addVoter = this.#later("addVoter");
	removeVoter = this.#later("removeVoter");
	deleteTopic = this.#later("deleteTopic");
	compact = this.#later("compact");
	expire = this.#later("expire");
	deleteGroup = this.#later("deleteGroup");
	clock = {
		advance: this.#later("clock.advance"),
		jump: this.#later("clock.jump"),
		nowMs: this.#now("clock.nowMs")
	};
	get connect() {
		return this.#clients.connect;
	}
	async createTopic(options) {
		if (typeof options !== "object" || options === null) {
			await this.#ask(this.createTopic, "createTopic", options);
			return;
		}
		const { records = [], ...topic } = options;
		await this.#ask(this.createTopic, "createTopic", {
			...topic,
			records: records.map(encodedSeed)
		});
	}
	async reset() {
		await this.#clients.close();
		await this.#ask(this.reset, "reset");
	}
	async produce(topic, ...records) {
		return storedIn(await this.#ask(this.produce, "produce", topic, ...records.map(encodedSeed)));
	}
	async records(topic) {
		return storedIn(await this.#ask(this.records, "records", topic));
	}
	until = {
		stored: async (topic, count, options) => storedIn(await this.#ask(this.until.stored, "until.stored", topic, count, options)),
		consumed: this.#later("until.consumed"),
		members: this.#later("until.members"),
		leader: this.#later("until.leader")
	};
	#ask(caller, verb, ...args) {
		return this.#link.ask(this.#id, verb, args, caller);
	}
	#askNow(verb, ...args) {
		return this.#link.askNow(this.#id, verb, args);
	}
	#later(verb) {
		const call = (...args) => this.#ask(call, verb, ...args);
		return call;
	}
	#now(verb) {
		const call = (...args) => this.#link.askNow(this.#id, verb, args, call);
		return call;
	}
};
function encodedSeed(seed) {
	const { key, value, headers = [] } = encodeSeed(seed);
	return {
		...seed,
		key,
		value,
		headers: Object.fromEntries(headers.map((header) => [header.key, header.value]))
	};
}
const storedIn = (raw) => raw.map(toStored);
// packages/cluster/src/testkit/lender.ts
const openLender = (loadPool) => process.env["TRIMARAN_TEST_HOST"] === void 0 ? new PoolLender(loadPool) : new HostLender();
var PoolLender = class {
	#loadPool;
	#pool = null;
	#announced = {};
	constructor(loadPool) {
		this.#loadPool = loadPool;
	}
	announce(options) {
		this.#announced = options;
	}
	async load() {
		const pool = await this.#open();
		pool.giveBack(await pool.lend(this.#announced));
	}
	async lend(options, waitMs) {
		const startedMs = performance.now();
		const pool = await this.#open();
		const cluster = await pool.lend(options);
		cluster.endWaitsIn(waitMs - (performance.now() - startedMs));
		return {
			cluster,
			end: async () => {
				await cluster.disconnect();
				pool.giveBack(cluster);
			}
		};
	}
	async close() {
		const pool = this.#pool;
		this.#pool = null;
		await pool?.stop();
	}
	async #open() {
		const { ClusterPool } = await this.#loadPool();
		this.#pool ??= new ClusterPool();
		return this.#pool;
	}
};
var HostLender = class {
	#link = null;
	#endHost = null;
	announce() {}
	async load() {
		await this.#open();
	}
	async lend(options, waitMs) {
		const cluster = await RemoteCluster.take(await this.#open(), options, waitMs);
		return {
			cluster,
			end: () => cluster.giveBack()
		};
	}
	async close() {
		this.#link?.close();
		this.#link = null;
		await this.#endHost?.();
		this.#endHost = null;
	}
	async #open() {
		if (this.#link !== null) return this.#link;
		if (process.env["TRIMARAN_TEST_HOST"] === void 0) this.#endHost = await startHost();
		this.#link = new HostLink(process.env["TRIMARAN_TEST_HOST"] ?? "");
		return this.#link;
	}
};
const waitWithin = (testMs) => Math.max(testMs * .8, testMs - 2e3);
// packages/cluster/src/testkit/lending-tests.ts
const defaultTestMs = 5e3;
const loadMsMax = 6e4;
function lendingTests({ test, beforeAll, afterAll }, lender) {
	beforeAll(() => lender.load(), loadMsMax);
	afterAll(() => lender.close());
	const testWith = (options) => {
		lender.announce(options);
		const lending = (run) => (name, body, timeoutMs = defaultTestMs) => {
			run(name, () => runWith({
				lender,
				options,
				testMs: timeoutMs
			}, body), timeoutMs);
		};
		return Object.assign(lending(test), {
			only: lending(test.only),
			skip: lending(test.skip)
		});
	};
	return {
		test: testWith({}),
		testWith
	};
}
async function runWith({ lender, options, testMs }, body) {
	const loan = await lender.lend(options, waitWithin(testMs));
	try {
		await body({ cluster: loan.cluster });
	} finally {
		await loan.end();
	}
}
export { HostLender, lendingTests, loadMsMax, openLender, runWith, waitWithin };

//# sourceMappingURL=lending-tests.js.map