import { ClusterError, errorCodes, errorInfo, pause, randomUuid, textTable, zeroUuid } from "./common.js";
import { MemoryStorage, NodeHost, explainStatus, kindOfKey, leaderlessLines, loadConfig, nearestKey, nearestOf, openDiskStorage, openLogger, sizeOf, storedClusterId, systemClock, systemRandom } from "./server.js";
import { Reader, apiByKey, apis, codecsOf, decodeRequestHeader, decodeResponse, encodeRequest, encodeResponse, responseReader, supports } from "./protocol.js";
import { inspect, types } from "node:util";
import { CloseConnection, consumerOffsetsTopic, errorResponses, internalTopics } from "./broker.js";
import { isMainThread } from "node:worker_threads";
import { skippedOffsets } from "./client2.js";
import { partitionFor } from "./coordinator.js";
import { join } from "node:path";
import { effectiveTopicConfig, emptyImage, parseConfigValue, topicConfigs } from "./metadata.js";
// packages/cluster/src/in-process/admin.ts
const requestTimeoutMs$1 = 3e4;
var Admin = class {
	members;
	waits;
	constructor(members, waits) {
		this.members = members;
		this.waits = waits;
	}
	ask(kind, request) {
		const [first] = this.heard.length > 0 ? this.heard : this.members.running;
		if (first === void 0) return Promise.reject(this.waits.error("RPC_UNAVAILABLE", "no node is running"));
		const answer = first.controllerChannel.request(kind, request, requestTimeoutMs$1);
		return this.waits.for(answer, `the controller did not answer ${kind}`);
	}
	async known(fulfils, what) {
		await this.waits.for(Promise.all(this.heard.map((node) => node.whenImage(fulfils))), what);
	}
	get heard() {
		return this.members.connectedTo(this.members.controller ?? 0);
	}
};
function mustSucceed(what, outcome) {
	const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, errorMessage = null } = outcome ?? {};
	if (errorCode === errorCodes.NONE) return;
	const { name, text } = errorInfo(errorCode);
	throw new ClusterError("BAD_CONFIG", `${what}: ${errorMessage ?? text}`, { kafkaError: name });
}
// packages/cluster/src/in-process/cluster-clock.ts
const stepMsMax = 50;
var ClusterClock = class {
	#aheadMs = 0;
	#jumpedMs = 0;
	#waiting = new Set();
	#advancing = Promise.resolve();
	get aheadMs() {
		return this.#aheadMs + this.#jumpedMs;
	}
	monotonicMs() {
		return systemClock.monotonicMs() + this.#aheadMs;
	}
	wallMs() {
		return systemClock.wallMs() + Math.round(this.aheadMs);
	}
	wakeAt(deadlineMs, wake) {
		const entry = {
			deadlineMs,
			wake,
			cancel: () => {}
		};
		this.#waiting.add(entry);
		this.#arm(entry);
		return () => {
			if (this.#waiting.delete(entry)) entry.cancel();
		};
	}
	jump(toWallMs) {
		this.#jumpedMs += toWallMs - this.wallMs();
	}
	advance(byMs, settled) {
		const done = this.#advancing.then(() => this.#advance(byMs, settled));
		this.#advancing = done.catch(() => {});
		return done;
	}
	async #advance(byMs, settled) {
		for (let leftMs = byMs; leftMs > 0; leftMs -= stepMsMax) {
			this.#aheadMs += Math.min(stepMsMax, leftMs);
			const nowMs = this.monotonicMs();
			this.#rearm((entry) => entry.deadlineMs <= nowMs);
			await settled();
		}
		this.#rearm(() => true);
	}
	#rearm(which) {
		const due = [...this.#waiting].filter(which).toSorted((a, b) => a.deadlineMs - b.deadlineMs);
		for (const entry of due) {
			entry.cancel();
			this.#arm(entry);
		}
	}
	#arm(entry) {
		entry.cancel = systemClock.wakeAt(entry.deadlineMs - this.#aheadMs, () => {
			this.#waiting.delete(entry);
			entry.wake();
		});
	}
};
// packages/cluster/src/in-process/arguments.ts
const is = (what, holds) => (value, name) => holds(value) ? [] : [`${name}: ${shown(value)} is no ${what}`];
const may = (rule) => (value, name) => value === void 0 ? [] : rule(value, name);
const must = (rule) => (value, name) => value === void 0 ? [`${name} is missing`] : rule(value, name);
const whole = (what, min = 0, max = 1e400) => is(what, (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max);
const text = (what) => is(what, (value) => typeof value === "string" && value !== "");
const each = (rule) => (value, name) => isObject(value) ? Object.entries(value).flatMap(([key, own]) => rule(key, own) ?? []) : [`${name}: ${shown(value)} is no object of keys and values`];
function check(verb, rules, given, otherNames = {}) {
	const names = Object.keys(rules);
	if (!isObject(given)) throw bad(verb, [`${shown(given)} is no object of options, as in { ${names[0]}: … }`]);
	const values = given;
	const unknown = Object.keys(values).filter((key) => !names.includes(key));
	const meant = new Set(unknown.map((key) => otherNames[key]));
	const problems = [...unknown.map((key) => unknownName(key, names, otherNames[key])), ...Object.entries(rules).flatMap(([name, rule]) => values[name] === void 0 && meant.has(name) ? [] : rule(values[name], name))];
	if (problems.length > 0) throw bad(verb, problems);
}
const bad = (verb, problems) => new ClusterError("BAD_CONFIG", `${verb}: ${problems.join("; ")}`);
function unknownName(key, names, meant = nearestOf(key, names) ?? void 0) {
	return `there is no '${key}' here, ${meant === void 0 ? `the names are ${[...names].join(", ")}` : `use '${meant}'`}`;
}
const shown = (value) => typeof value === "number" ? String(value) : inspect(value, {
	depth: 1,
	breakLength: 1e400
});
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
// packages/cluster/src/in-process/failing-api.ts
const sameNames = {
	asked: "topics",
	answered: "topics"
};
const topicListsByKey = new Map([
	[apis.produce.key, {
		asked: "topicData",
		answered: "responses"
	}],
	[apis.fetch.key, {
		asked: "topics",
		answered: "responses",
		restFields: {
			sessionId: 0,
			sessionEpoch: -1,
			maxWaitMs: 0
		}
	}],
	[apis.listOffsets.key, sameNames],
	[apis.metadata.key, {
		...sameNames,
		needsRest: true
	}],
	[apis.offsetCommit.key, sameNames],
	[apis.createTopics.key, sameNames],
	[apis.deleteRecords.key, sameNames],
	[apis.offsetForLeaderEpoch.key, sameNames],
	[apis.txnOffsetCommit.key, sameNames],
	[apis.createPartitions.key, {
		asked: "topics",
		answered: "results"
	}],
	[apis.describeProducers.key, sameNames],
	[apis.describeTopicPartitions.key, sameNames]
]);
function failingApi(api) {
	const errorResponse = errorResponses.get(api.key);
	return errorResponse && {
		api,
		errorResponse,
		topics: topicListsByKey.get(api.key) ?? null
	};
}
// packages/cluster/src/in-process/failing-rule.ts
const isDuration = (value) => Number.isFinite(value) && Number(value) >= 0;
const errorCodeOf = (error) => {
	const code = typeof error === "string" ? errorCodes[error] : error;
	return code !== errorCodes.NONE && Object.values(errorCodes).includes(code) ? code : void 0;
};
function failingRule(options) {
	check("failNext", {
		api: must(is("api", (value) => typeof value === "string" || typeof value === "number")),
		error: may((error, name) => errorCodeOf(error) === void 0 ? [`${name}: ${String(error)} is none of Kafka's: give a name, e.g. NOT_LEADER_OR_FOLLOWER`] : []),
		after: may(is("moment; there is 'stored'", (value) => value === "stored")),
		delayMs: may(is("number of milliseconds", isDuration)),
		times: may(whole("number of requests", 1)),
		nodeId: may(whole("node id")),
		topic: may(text("name of a topic"))
	}, options, {
		errorCode: "error",
		node: "nodeId",
		count: "times",
		delay: "delayMs"
	});
	const { api, error, after, delayMs = 0, times = 1, nodeId, topic } = options;
	if (error === void 0 && after === void 0 && delayMs === 0) throw bad("failNext", ["what shall happen? Give an error, after: 'stored', or delayMs"]);
	const definition = typeof api === "number" ? apiByKey(api) : apis[api];
	if (definition === void 0) {
		const names = Object.keys(apis).join(", ");
		throw bad("failNext", [`there is no api ${api}; the apis are ${names}`]);
	}
	const failing = failingApi(definition);
	if (failing === void 0) throw bad("failNext", [`requests of ${definition.name} cannot be failed`]);
	if (topic !== void 0 && failing.topics === null) {
		const why = `${definition.name} fails as a whole, not by topic: leave out the topic`;
		throw bad("failNext", [why]);
	}
	return {
		failing,
		errorCode: errorCodeOf(error) ?? null,
		isStored: after === "stored",
		delayMs,
		times,
		nodeId,
		topic
	};
}
function effectOf({ errorCode, isStored, delayMs }) {
	const answer = errorCode === null ? [] : [errorInfo(errorCode).name];
	const stored = isStored ? [errorCode === null ? "stored, and no answer" : "after it was stored"] : [];
	return [
		...answer,
		...stored,
		...delayMs > 0 ? [`${delayMs} ms late`] : []
	].join(", ");
}
// packages/cluster/src/in-process/transactions.ts
function transactionsOf({ all, image }) {
	const partitions = image?.topicsByName.get("__transaction_state")?.partitions ?? [];
	return all.flatMap(({ nodeId, node }) => {
		const coordinator = node?.broker?.transactions.coordinator;
		if (coordinator === void 0) return [];
		const isOwn = (id) => partitions[coordinator.partitionFor(id)]?.leader === nodeId;
		return coordinator.describeOpen().filter(({ transactionalId }) => isOwn(transactionalId)).map((each) => ({
			transactionalId: each.transactionalId,
			state: each.transactionState,
			coordinator: nodeId,
			producerId: each.producerId,
			producerEpoch: each.producerEpoch,
			startedMs: each.transactionStartTimeMs,
			timeoutMs: each.transactionTimeoutMs,
			partitions: each.topics.flatMap(({ topic, partitions: numbers }) => numbers.map((partition) => ({
				topic,
				partition
			})))
		}));
	}).sort((a, b) => a.transactionalId < b.transactionalId ? -1 : 1);
}
function openTransactionsIn(members, { topic, topicId, partition, leader }, transactions) {
	const hosted = members.liveNode(leader)?.broker?.replicas.partition(topicId, partition);
	const known = transactions.filter(({ partitions }) => partitions.some((each) => each.topic === topic && each.partition === partition));
	return [...hosted?.openTransactions() ?? []].map(({ producerId, producerEpoch, currentTransactionFirstOffset: firstOffset }) => ({
		transactionalId: known.find((each) => each.producerId === producerId)?.transactionalId ?? null,
		producerId,
		producerEpoch,
		firstOffset
	}));
}
async function endTransactions(members, waits) {
	if (members.image?.topicsByName.has("__transaction_state") !== true) return;
	const anything = {
		stateFilters: [],
		producerIdFilters: [],
		durationFilter: -1,
		transactionalIdPattern: null
	};
	await waits.until(async () => {
		const coordinators = members.live.flatMap(({ broker }) => broker?.transactions.coordinator ?? []);
		const lists = await Promise.all(coordinators.map((each) => each.list(anything)));
		const open = transactionsOf(members);
		for (const { coordinator, transactionalId, timeoutMs: transactionTimeoutMs } of open) {
			const request = {
				transactionalId,
				transactionTimeoutMs,
				producerId: -1,
				producerEpoch: -1
			};
			await members.liveNode(coordinator)?.broker?.transactions.coordinator.initProducerId(request);
		}
		return open.length === 0 && lists.every((each) => each.errorCode === errorCodes.NONE) || null;
	}, "the open transactions did not end");
}
// packages/cluster/src/in-process/explain.ts
function explain(sources) {
	const { clusterId, controller, members, cuts, requests, clockAheadMs } = sources;
	const nodes = members.all.map(({ nodeId, state, address, connectionCount, node }) => ({
		nodeId,
		state,
		address,
		clients: connectionCount,
		status: node?.status() ?? null
	}));
	const transactions = transactionsOf(members);
	const account = {
		clusterId,
		controller,
		nodes,
		partitions: partitionsOf(nodes, controller !== null, (each) => openTransactionsIn(members, each, transactions)),
		transactions,
		cuts,
		failing: requests.rules.map((rule) => ({
			api: rule.failing.api.name,
			error: effectOf(rule),
			left: rule.left,
			nodeId: rule.nodeId ?? null,
			topic: rule.topic ?? null
		})),
		clockAheadMs
	};
	return {
		...account,
		toString: () => textOf(account)
	};
}
const bootstrapServersOf = (nodes) => nodes.map(({ address }) => address).join(",");
function partitionsOf(nodes, hasController, openIn) {
	const told = nodes.flatMap(({ nodeId, status }) => status === null ? [] : [{
		nodeId,
		status
	}]);
	const [newest] = told.toSorted((a, b) => b.status.metadataOffset - a.status.metadataOffset);
	if (newest === void 0) return [];
	const locals = new Map();
	for (const { nodeId, status } of told) for (const { topicId, partition, local } of status.partitions) {
		if (local === null) continue;
		const key = `${topicId}/${partition}`;
		locals.set(key, [...locals.get(key) ?? [], {
			nodeId,
			local
		}]);
	}
	const { partitions, brokers } = newest.status;
	const bootstrapServers = bootstrapServersOf(nodes);
	return partitions.map((each) => {
		const { topic, topicId, partition, leader, leaderEpoch, replicas, isr } = each;
		const here = locals.get(`${topicId}/${partition}`) ?? [];
		const led = here.find(({ nodeId }) => nodeId === leader);
		const copies = here.map(({ nodeId, local }) => ({
			nodeId,
			...local
		}));
		return {
			topic,
			partition,
			leader,
			leaderEpoch,
			replicas,
			isr,
			highWatermark: led?.local.highWatermark ?? null,
			lastStableOffset: led?.local.lastStableOffset ?? null,
			openTransactions: openIn(each),
			logEndOffsets: copies.map(({ nodeId, logEndOffset }) => ({
				nodeId,
				logEndOffset
			})),
			leading: copies.filter(({ role }) => role === "leader").map(({ nodeId }) => nodeId),
			leaderless: explainStatus({
				partition: each,
				brokers,
				hasController,
				copies,
				bootstrapServers
			})
		};
	});
}
function textOf(account) {
	const { clusterId, controller, nodes, partitions, cuts, failing, clockAheadMs } = account;
	const quorum = nodes.find(({ nodeId }) => nodeId === controller)?.status?.quorum;
	const led = quorum === void 0 ? "no active controller" : `controller ${controller}, epoch ${quorum.epoch}, metadata committed up to ${quorum.highWatermark}`;
	const states = new Map(nodes.map(({ nodeId, state }) => [nodeId, state]));
	const leaderless = leaderlessLines(partitions.flatMap((one) => one.leaderless ?? []), bootstrapServersOf(nodes));
	return [
		`Cluster ${clusterId}: ${led}.`,
		"",
		...table([
			"NODE",
			"STATE",
			"QUORUM",
			"EPOCH",
			"BROKER",
			"METADATA",
			"CLIENTS",
			"ADDRESS"
		], nodes.map(nodeRow)),
		...partitions.length === 0 ? [] : [""],
		...table([
			"TOPIC",
			"PARTITION",
			"LEADER",
			"EPOCH",
			"REPLICAS",
			"ISR",
			"HW",
			"ENDS",
			""
		], partitions.map((one) => partitionRow(one, states))),
		...leaderless.length === 0 ? [] : ["", ...leaderless],
		...transactionLines(account.transactions, partitions),
		...cuts.length + failing.length === 0 && clockAheadMs === 0 ? [] : [""],
		...cuts.length === 0 ? [] : [`Cut: ${cuts.map(({ from, to }) => `${from} → ${to}`).join(", ")}.`],
		...failing.map(failingText),
		...clockAheadMs === 0 ? [] : [`The clock is ${Math.abs(clockAheadMs)} ms ${clockAheadMs > 0 ? "ahead" : "behind"}.`]
	].join("\n");
}
function nodeRow({ nodeId, state, address, clients, status }) {
	if (status === null) return [
		String(nodeId),
		state,
		"-",
		"-",
		"-",
		"-",
		"-",
		address
	];
	const { quorum, broker, metadataOffset } = status;
	const isFenced = broker?.fenced === true;
	return [
		String(nodeId),
		state,
		quorum.role,
		String(quorum.epoch),
		broker === null ? "-" : `${broker.state}${isFenced ? ", fenced" : ""}`,
		String(metadataOffset),
		String(clients),
		address
	];
}
function partitionRow(one, states) {
	const ends = one.logEndOffsets.map(({ nodeId, logEndOffset }) => `${nodeId}:${logEndOffset}`);
	return [
		one.topic,
		String(one.partition),
		one.leader < 0 ? "none" : String(one.leader),
		String(one.leaderEpoch),
		one.replicas.join(","),
		one.isr.join(","),
		one.highWatermark === null ? "-" : String(one.highWatermark),
		ends.join(" "),
		remarks(one, states).join("; ")
	];
}
function remarks({ leader, replicas, isr, leading }, states) {
	const state = states.get(leader);
	const pretenders = leading.filter((nodeId) => nodeId !== leader);
	return [
		...leader < 0 ? ["no leader"] : [],
		...state !== void 0 && state !== "running" ? [`its leader is ${state}`] : [],
		...isr.length < replicas.length ? [`${replicas.length - isr.length} not in sync`] : [],
		...pretenders.map((nodeId) => `node ${nodeId} still believes to lead it`)
	];
}
function transactionLines(transactions, partitions) {
	const rows = transactions.map((each) => [
		each.transactionalId,
		each.state,
		...[
			each.coordinator,
			each.producerId,
			each.producerEpoch
		].map(String),
		`${each.timeoutMs} ms`,
		each.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(", ")
	]);
	const lines = [...table([
		"TRANSACTION",
		"STATE",
		"COORDINATOR",
		"PRODUCER",
		"EPOCH",
		"TIMEOUT",
		"PARTITIONS"
	], rows), ...partitions.filter((one) => one.lastStableOffset !== one.highWatermark).map(heldBackText)];
	return lines.length === 0 ? [] : ["", ...lines];
}
function heldBackText(one) {
	const { topic, partition, lastStableOffset, highWatermark, openTransactions } = one;
	return `${topic}-${partition} is stable up to offset ${lastStableOffset} of ${highWatermark}: read_committed consumers wait for ${holderText(openTransactions.find(({ firstOffset }) => firstOffset <= (lastStableOffset ?? 0)))}.`;
}
function holderText(holder) {
	if (holder === void 0) return "a marker that is not replicated yet";
	if (holder.transactionalId !== null) return `transaction ${holder.transactionalId}`;
	return `a transaction of producer ${holder.producerId} that no running coordinator knows`;
}
function failingText({ api, error, left, nodeId, topic }) {
	const where = `${nodeId === null ? "" : ` to node ${nodeId}`}${topic === null ? "" : ` of topic ${topic}`}`;
	return `The next ${left === 1 ? `${api} request` : `${left} ${api} requests`}${where}: ${error}.`;
}
const table = (head, rows) => rows.length === 0 ? [] : textTable(head, rows, { rightAligned: /^(-|none|\d+)$/ });
// packages/cluster/src/in-process/fake-timers.ts
const realSetTimeout = setTimeout;
const patienceMs = 200;
async function timersMove() {
	if (!("clock" in setTimeout)) return;
	let isMoving = false;
	setTimeout(() => {
		isMoving = true;
	}, 1);
	if (!("clock" in realSetTimeout)) await new Promise((resolve) => realSetTimeout(resolve, patienceMs));
	if (isMoving) return;
	throw new ClusterError("BAD_CONFIG", "the test has frozen the timers of this process, and its cluster with them: fake the date alone, with vi.useFakeTimers({ toFake: ['Date'] })");
}
// packages/cluster/src/in-process/forgotten.ts
const checkEveryMs = 2500;
const idleChecksMax = 4;
const clusterResources = new Set([
	"TCPServerWrap",
	"TCPSocketWrap",
	"PipeWrap",
	"TTYWrap",
	"Timeout",
	"Immediate"
]);
function watchForgotten(brokers, lookMs = checkEveryMs) {
	if (!isMainThread || process.connected) return () => {};
	let looks = 0;
	const timer = setInterval(() => {
		looks = process.getActiveResourcesInfo().every((name) => clusterResources.has(name)) ? looks + 1 : 0;
		if (looks < idleChecksMax) return;
		clearInterval(timer);
		process.emitWarning(`The Kafka cluster at ${brokers.join(",")} keeps this process alive. If its work is done, end it with \`await cluster.stop()\`, or begin it with \`await using cluster = …\`.`, "TrimaranWarning");
	}, lookMs);
	timer.unref();
	return () => clearInterval(timer);
}
// packages/cluster/src/in-process/groups.ts
const latestTimestamp = -1;
const earliestTimestamp = -2;
const pieceBytes = 1048576;
var Groups = class {
	#members;
	#waits;
	constructor(members, waits) {
		this.#members = members;
		this.#waits = waits;
	}
	get ids() {
		const all = {
			statesFilter: [],
			typesFilter: []
		};
		return this.#members.all.flatMap(({ nodeId, node }) => {
			const { groups = [] } = node?.broker?.groups.listGroups(all) ?? {};
			return groups.filter(({ groupId }) => this.coordinatorOf(groupId) === nodeId);
		}).map(({ groupId }) => groupId).sort();
	}
	coordinatorOf(groupId) {
		const partitions = this.#offsetsTopic?.partitions ?? [];
		if (partitions.length === 0) return null;
		const leader = partitions[partitionFor(groupId, partitions.length)]?.leader ?? -1;
		return this.#members.liveNode(leader) === null ? null : leader;
	}
	membersOf(groupId) {
		return this.#coordinator(groupId)?.describeGroup(groupId).members.length ?? 0;
	}
	lagOf(groupId, topic) {
		const coordinator = this.#coordinator(groupId);
		if (coordinator === null && this.#offsetsTopic !== void 0) return 1e400;
		const names = topic === void 0 ? [...coordinator?.topicsOf(groupId) ?? []] : [topic];
		if (names.length === 0) return 1e400;
		return names.reduce((sum, name) => sum + this.#lag(coordinator, groupId, name), 0);
	}
	async delete(groupId) {
		const errorCode = await this.#end(groupId);
		const known = this.ids.length === 0 ? "there are none" : `the groups are ${this.ids.join(", ")}`;
		const errorMessage = errorCode === errorCodes.GROUP_ID_NOT_FOUND ? `there is no such group; ${known}` : null;
		mustSucceed(`group ${groupId}`, {
			errorCode,
			errorMessage
		});
	}
	async deleteAll() {
		await this.#waits.until(() => this.#areKnown || null, "the groups were not loaded");
		await Promise.all(this.ids.map((groupId) => this.#end(groupId)));
	}
	#end(groupId) {
		return this.#waits.until(async () => {
			const coordinator = this.#coordinator(groupId);
			if (coordinator === null) return this.#offsetsTopic === void 0 ? errorCodes.GROUP_ID_NOT_FOUND : null;
			const members = coordinator.describeGroup(groupId).members.map(({ memberId, groupInstanceId }) => ({
				memberId,
				groupInstanceId,
				reason: "the group is deleted"
			}));
			if (members.length > 0) await coordinator.leaveGroup({
				groupId,
				members
			});
			const outcome = await coordinator.deleteGroup(groupId);
			return isPassing(outcome.errorCode) ? null : outcome.errorCode;
		}, `group ${groupId} was not deleted`);
	}
	get #areKnown() {
		const leaders = (this.#offsetsTopic?.partitions ?? []).map(({ leader }) => leader);
		return leaders.every((leader) => {
			const status = this.#members.liveNode(leader)?.broker?.groups.status();
			const ledCount = leaders.filter((other) => other === leader).length;
			return status?.loadingPartitions === 0 && status.partitions >= ledCount;
		});
	}
	get #offsetsTopic() {
		return this.#members.image?.topicsByName.get(consumerOffsetsTopic);
	}
	#coordinator(groupId) {
		const nodeId = this.coordinatorOf(groupId);
		const groups = this.#members.liveNode(nodeId ?? -1)?.broker?.groups;
		const { errorCode } = groups?.describeGroup(groupId) ?? { errorCode: -1 };
		return errorCode === errorCodes.NONE || errorCode === errorCodes.GROUP_ID_NOT_FOUND ? groups ?? null : null;
	}
	#lag(coordinator, groupId, name) {
		const topic = this.#members.image?.topicsByName.get(name);
		if (topic === void 0) return 1e400;
		const partitions = topic.partitions.map(({ partition }) => partition);
		const fetched = coordinator?.fetchOffsets({
			groupId,
			topics: [{
				name,
				partitions
			}],
			requireStable: false
		});
		const committed = new Map(fetched?.topics[0]?.partitions.map(({ partition, offset }) => [partition, offset]));
		return topic.partitions.reduce((sum, { partition, leader }) => {
			const broker = this.#members.liveNode(leader)?.broker;
			const at = {
				topicId: topic.id,
				partition
			};
			const [start, end] = [endOf(broker, at, earliestTimestamp), endOf(broker, at, latestTimestamp)];
			if (!broker || start === null || end === null) return 1e400;
			const from = Math.max(start, committed.get(partition) ?? -1);
			return sum + Math.max(0, end - from - skippedFrom(broker, at, from));
		}, 0);
	}
};
function endOf(broker, at, timestamp) {
	const isolation = "readUncommitted";
	const found = broker?.replicas.reads.listOffset({
		...at,
		timestamp,
		isolation,
		currentLeaderEpoch: -1
	});
	return found?.errorCode === errorCodes.NONE ? found.offset : null;
}
function skippedFrom({ replicas: { reads } }, at, from) {
	const { producers } = reads.producers(at.topicId, at.partition);
	if (![...producers].some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)) return 0;
	const part = {
		...at,
		currentLeaderEpoch: -1,
		lastFetchedEpoch: -1,
		maxBytes: pieceBytes
	};
	for (let fetchOffset = from, total = 0;;) {
		const [read] = reads.peek({
			maxWaitMs: 0,
			minBytes: 0,
			maxBytes: pieceBytes,
			isolation: "readCommitted",
			allowFollower: false,
			partitions: [{
				...part,
				fetchOffset
			}]
		});
		const skipped = read && skippedOffsets(read.records, fetchOffset, read.abortedTransactions);
		if (skipped === void 0 || skipped.nextOffset <= fetchOffset) return total;
		total += skipped.count;
		fetchOffset = skipped.nextOffset;
	}
}
const isPassing = (errorCode) => errorCode === errorCodes.NON_EMPTY_GROUP || errorInfo(errorCode).retriable;
// packages/cluster/src/in-process/link-faults.ts
const heldBytesMax = 67108864;
const keyOf = (from, to) => `${from}→${to}`;
var LinkFaults = class {
	#cuts = new Map();
	#ends = new Map();
	#underWay = new Map();
	wrap(nodeId, links, gate) {
		const end = new FaultyLinks(nodeId, links, gate, this);
		this.#ends.set(nodeId, end);
		return end;
	}
	get cuts() {
		return [...this.#cuts.values()];
	}
	get framesUnderWay() {
		let count = 0;
		for (const frames of this.#underWay.values()) count += frames;
		return count;
	}
	isCut(from, to) {
		return this.#cuts.has(keyOf(from, to));
	}
	cut(from, to) {
		if (from !== to) this.#cuts.set(keyOf(from, to), {
			from,
			to
		});
	}
	heal() {
		const healed = this.cuts;
		this.#cuts.clear();
		const pairs = new Map();
		for (const { from, to } of healed) {
			pairs.set(keyOf(from, to), {
				from,
				to
			});
			pairs.set(keyOf(to, from), {
				from: to,
				to: from
			});
		}
		for (const { from, to } of pairs.values()) this.#ends.get(to)?.healed(from);
	}
	resumed(nodeId) {
		for (const end of this.#ends.values()) end.tell(nodeId);
	}
	killed(nodeId) {
		this.#ends.delete(nodeId);
		for (const other of this.#ends.keys()) this.lost(nodeId, other);
	}
	isPaused(nodeId) {
		return this.#ends.get(nodeId)?.isPaused === true;
	}
	sent(from, to) {
		const key = keyOf(from, to);
		this.#underWay.set(key, (this.#underWay.get(key) ?? 0) + 1);
	}
	received(from, to) {
		const key = keyOf(from, to);
		const left = (this.#underWay.get(key) ?? 0) - 1;
		if (left > 0) this.#underWay.set(key, left);
		else this.#underWay.delete(key);
	}
	lost(one, other) {
		this.#underWay.delete(keyOf(one, other));
		this.#underWay.delete(keyOf(other, one));
	}
};
var FaultyLinks = class {
	#nodeId;
	#links;
	#gate;
	#faults;
	#linked = new Set();
	#untold = new Map();
	#receiver = null;
	#heldBytes = 0;
	constructor(nodeId, links, gate, faults) {
		this.#nodeId = nodeId;
		this.#links = links;
		this.#gate = gate;
		this.#faults = faults;
	}
	get isPaused() {
		return this.#gate.isPaused;
	}
	learn(peer) {
		this.#links.learn(peer);
	}
	seek(servers) {
		this.#links.seek?.(servers);
	}
	addressOf(nodeId) {
		return this.#links.addressOf?.(nodeId) ?? null;
	}
	send(to, frame) {
		if (this.#gate.isPaused) return this.#hold(sizeOf(frame), () => this.send(to, frame));
		if (this.#faults.isCut(this.#nodeId, to)) return true;
		const isSent = this.#links.send(to, frame);
		if (isSent) this.#faults.sent(this.#nodeId, to);
		return isSent;
	}
	start(receiver) {
		this.#receiver = receiver;
		this.#links.start({
			frame: (from, frame) => this.#received(from, frame),
			gone: (nodeId) => {
				this.#faults.lost(this.#nodeId, nodeId);
				this.#linked.delete(nodeId);
				this.#untold.set(nodeId, "gone");
				this.tell(nodeId);
			},
			reachable: (nodeId) => {
				this.#faults.lost(this.#nodeId, nodeId);
				this.#linked.add(nodeId);
				this.#untold.set(nodeId, "reachable");
				this.tell(nodeId);
			}
		});
	}
	healed(peer) {
		if (!this.#untold.has(peer) && this.#linked.has(peer)) this.#untold.set(peer, "reachable");
		this.tell(peer);
	}
	tell(peer) {
		const news = this.#untold.get(peer);
		if (news === void 0 || this.#faults.isCut(peer, this.#nodeId)) return;
		const isSilent = this.#faults.isCut(this.#nodeId, peer) || this.#faults.isPaused(peer);
		if (news === "reachable" && isSilent) return;
		this.#untold.delete(peer);
		this.#gate.run(() => this.#receiver?.[news](peer));
	}
	#received(from, frame) {
		this.#faults.received(from, this.#nodeId);
		if (this.#faults.isCut(from, this.#nodeId)) return;
		if (this.#gate.isPaused) this.#hold(frame.length, () => this.#receiver?.frame(from, frame));
		else this.#gate.run(() => this.#receiver?.frame(from, frame));
	}
	#hold(sizeBytes, action) {
		if (this.#heldBytes + sizeBytes > heldBytesMax) return false;
		this.#heldBytes += sizeBytes;
		this.#gate.run(() => {
			this.#heldBytes -= sizeBytes;
			action();
		});
		return true;
	}
};
// packages/cluster/src/in-process/options.ts
const asText = (configs = {}) => Object.fromEntries(Object.entries(configs).map(([key, value]) => [key, String(value)]));
// packages/cluster/src/in-process/member-config.ts
const loopbackHost = "127.0.0.1";
const dataDirectoryOf = (directory, nodeId) => join(directory, `node-${nodeId}`);
function memberConfig(nodeId, options, logEvent, joins = null) {
	const { directory, config, ports, inMemory = true } = options;
	const replicas = String(Math.min(3, options.nodes));
	const loaded = loadConfig({ overrides: {
		"offsets.topic.replication.factor": replicas,
		"transaction.state.log.replication.factor": replicas,
		"transaction.state.log.min.isr": options.nodes >= 3 ? "2" : "1",
		"default.replication.factor": replicas,
		"group.initial.rebalance.delay.ms": "0",
		"offsets.topic.num.partitions": "3",
		"transaction.state.log.num.partitions": "3",
		...asText(config),
		"node.id": String(nodeId),
		"process.roles": "broker,controller",
		listeners: `PLAINTEXT://${loopbackHost}:${ports?.[nodeId - 1] ?? 0},CONTROLLER://${loopbackHost}:0`,
		"controller.listener.names": "CONTROLLER",
		...joins !== null && { "controller.quorum.bootstrap.servers": joins },
		...inMemory ? {} : { "log.dirs": dataDirectoryOf(directory ?? "", nodeId) }
	} });
	for (const { level, phrase, fields } of loaded.notices) logEvent(level, phrase, fields);
	return loaded;
}
const onPorts = (config, ports) => ({
	...config,
	listeners: config.listeners.map((listener) => ({
		...listener,
		port: ports.client
	})),
	advertised: config.advertised.map((listener) => ({
		...listener,
		port: ports.client
	})),
	nodeListener: {
		...config.nodeListener,
		port: ports.node
	},
	nodeAdvertised: {
		...config.nodeAdvertised,
		port: ports.node
	}
});
// packages/cluster/src/in-process/pause-gate.ts
var PauseGate = class {
	#held = [];
	#isPaused = false;
	#isDraining = false;
	#writesUnderWay = 0;
	get isPaused() {
		return this.#isPaused;
	}
	get writesUnderWay() {
		return this.#writesUnderWay;
	}
	pause() {
		this.#isPaused = true;
	}
	resume() {
		if (!this.#isPaused) return;
		this.#isPaused = false;
		this.#isDraining = true;
		while (!this.#isPaused) {
			const action = this.#held.shift();
			if (action === void 0) break;
			action();
		}
		this.#isDraining = false;
	}
	discard() {
		this.#isPaused = false;
		this.#held = [];
	}
	run(action) {
		if (this.#isPaused || this.#isDraining) this.#held.push(action);
		else action();
	}
	async passOut(result) {
		const value = await result;
		if (this.#isPaused) await new Promise((resolve) => this.run(resolve));
		return value;
	}
	clock(clock) {
		return {
			monotonicMs: () => clock.monotonicMs(),
			wallMs: () => clock.wallMs(),
			wakeAt: (deadlineMs, wake) => {
				let isCancelled = false;
				const cancel = clock.wakeAt(deadlineMs, () => this.run(() => {
					if (!isCancelled) wake();
				}));
				return () => {
					isCancelled = true;
					cancel();
				};
			}
		};
	}
	store(store) {
		return { write: (write, done) => {
			this.#writesUnderWay++;
			store.write(write, () => {
				this.#writesUnderWay--;
				this.run(done);
			});
		} };
	}
};
// packages/cluster/src/in-process/member.ts
var Member = class {
	nodeId;
	#config;
	#context;
	#memory;
	#ports = {
		client: 0,
		node: 0
	};
	#gate = new PauseGate();
	#host = null;
	#state = "stopped";
	constructor(nodeId, config, inMemory, context) {
		this.nodeId = nodeId;
		this.#config = config;
		this.#context = context;
		const { clusterId, random } = context;
		const identity = {
			clusterId,
			nodeId,
			directoryId: randomUuid(random)
		};
		this.#memory = inMemory ? new MemoryStorage(identity) : null;
	}
	get state() {
		return this.#host !== null && this.#gate.isPaused ? "paused" : this.#state;
	}
	get properties() {
		return this.#config.properties;
	}
	get ports() {
		return this.#ports;
	}
	get address() {
		return `${loopbackHost}:${this.#ports.client}`;
	}
	get connectionCount() {
		return this.#host?.listener.connectionCount ?? 0;
	}
	get writesUnderWay() {
		return this.#host === null ? 0 : this.#gate.writesUnderWay;
	}
	get node() {
		return this.#host?.node ?? null;
	}
	async open() {
		const { clusterId, clock, random, logEvent, links, requests } = this.#context;
		const { nodeId } = this;
		const gate = new PauseGate();
		this.#gate = gate;
		const host = await NodeHost.open({
			config: this.#ports.node === 0 ? this.#config : onPorts(this.#config, this.#ports),
			clusterId,
			clock: systemClock,
			random,
			logEvent: (level, phrase, fields) => logEvent(level, phrase, {
				nodeId,
				...fields
			}),
			openStorage: async () => {
				const storage = await this.#openStorage();
				return {
					...storage,
					store: gate.store(storage.store)
				};
			},
			onFatal: (error) => this.#context.failed(nodeId, error),
			faults: {
				clock: gate.clock(clock),
				links: (real) => links.wrap(nodeId, real, gate),
				handle: (connection, frame, node) => requests.handle({
					nodeId,
					gate,
					connection,
					frame,
					node,
					image: () => this.node?.image
				})
			}
		});
		this.#host = host;
		this.#ports = {
			client: host.boundPorts.clients[0] ?? 0,
			node: host.boundPorts.nodes
		};
	}
	start(voters) {
		this.#host?.start(voters);
		this.#state = "running";
	}
	async kill() {
		await this.#down("killed")?.kill();
	}
	async shutdown(options = {}) {
		if (this.#gate.isPaused) {
			const text = `node ${this.nodeId} is paused and cannot stop in order: resume it first, or kill it`;
			throw new ClusterError("STOPPING", text);
		}
		const host = this.#host;
		this.#host = null;
		this.#state = "stopped";
		await host?.shutdown(options);
		if (this.#host === null) this.#context.links.killed(this.nodeId);
	}
	pause() {
		if (this.#host !== null) this.#gate.pause();
	}
	resume() {
		if (this.#host === null || !this.#gate.isPaused) return;
		this.#gate.resume();
		this.#context.links.resumed(this.nodeId);
	}
	#down(state) {
		const host = this.#host;
		this.#host = null;
		if (host !== null) this.#state = state;
		this.#gate.discard();
		this.#context.links.killed(this.nodeId);
		return host;
	}
	#openStorage() {
		if (this.#memory !== null) return Promise.resolve(this.#memory.open());
		return openDiskStorage({
			dataDirectory: this.#config.dataDirectory,
			metadataDirectory: this.#config.metadataDirectory,
			clusterId: this.#context.clusterId,
			nodeId: this.nodeId,
			random: this.#context.random,
			onFailure: (error) => this.#context.failed(this.nodeId, error)
		});
	}
};
// packages/cluster/src/in-process/members.ts
var Members = class {
	#byId = new Map();
	#links;
	constructor(links) {
		this.#links = links;
	}
	add(member) {
		this.#byId.set(member.nodeId, member);
	}
	get all() {
		return [...this.#byId.values()];
	}
	get ids() {
		return [...this.#byId.keys()];
	}
	get(nodeId) {
		const member = this.#byId.get(nodeId);
		if (member === void 0) {
			const text = `there is no node ${nodeId}; the nodes are ${this.ids.join(", ")}`;
			throw new ClusterError("BAD_CONFIG", text);
		}
		return member;
	}
	get live() {
		return this.all.flatMap(({ node }) => node ?? []);
	}
	get running() {
		return this.all.filter(({ state }) => state === "running").flatMap(({ node }) => node ?? []);
	}
	connectedTo(nodeId) {
		const hears = (member) => member.state === "running" && !this.#links.isCut(nodeId, member.nodeId) && !this.#links.isCut(member.nodeId, nodeId);
		if (this.#byId.get(nodeId)?.state !== "running") return [];
		return this.all.filter(hears).flatMap(({ node }) => node ?? []);
	}
	get controller() {
		const [newest] = this.all.filter(({ node }) => node?.controller?.isActive === true).toSorted((a, b) => epochOf(b) - epochOf(a));
		return newest?.nodeId ?? null;
	}
	get newest() {
		return this.live.toSorted((a, b) => b.image.endOffset - a.image.endOffset)[0];
	}
	get image() {
		return this.newest?.image;
	}
	liveNode(nodeId) {
		return this.#byId.get(nodeId)?.node ?? null;
	}
	get downText() {
		const down = this.all.filter(({ state }) => state !== "running");
		if (down.length === 0) return "all nodes run";
		return down.map(({ nodeId, state }) => `node ${nodeId} is ${state}`).join(", ");
	}
};
const epochOf = ({ node }) => node?.raft.status.epoch ?? -1;
// packages/cluster/src/in-process/option-rules.ts
const logLevels = {
	trace: true,
	debug: true,
	info: true,
	warn: true,
	error: true,
	fatal: true,
	silent: true
};
const isValue = (value) => typeof value === "string" || typeof value === "boolean" || Number.isFinite(value);
const brokerConfig = each((key, value) => {
	if (!isValue(value)) return `${key}: ${shown(value)} is no value`;
	if (kindOfKey(key) !== "unknown") return null;
	const nearest = nearestKey(key);
	return `there is no broker key '${key}'${nearest === null ? "" : `, use '${nearest}'`}`;
});
const topicConfig = each((key, value) => {
	const def = topicConfigs.get(key);
	if (def === void 0) return unknownName(key, topicConfigs.keys());
	if (!isValue(value)) return `${key}: ${shown(value)} is no value`;
	const parsed = parseConfigValue(def, String(value));
	if (parsed.ok) return null;
	return def.validText === "" ? parsed.error : `${parsed.error} (valid: ${def.validText})`;
});
const countOrDefault = (what) => is(what, (value) => Number.isInteger(value) && (value === -1 || Number(value) > 0));
const nodeIds = is("list of node ids", (value) => Array.isArray(value) && value.every((id) => Number.isInteger(id)));
function checkStart(options) {
	check("startCluster", {
		nodes: may(whole("number of nodes", 1)),
		inMemory: may(is("true or false", (value) => typeof value === "boolean")),
		directory: may(text("path of a directory")),
		ports: may(is("list of ports", (value) => Array.isArray(value) && value.every((port) => Number.isInteger(port) && port >= 0 && port < 65536))),
		config: may(brokerConfig),
		logLevel: may(is("log level", (value) => Object.hasOwn(logLevels, String(value))))
	}, options, {
		configs: "config",
		brokers: "nodes",
		port: "ports",
		dir: "directory"
	});
	const { nodes = 3, inMemory = true, directory, ports } = options;
	if (!inMemory && directory === void 0) throw bad("startCluster", ["directory: where shall a cluster that is not in memory keep its data?"]);
	if (inMemory && directory !== void 0) throw bad("startCluster", ["directory: a cluster in memory keeps nothing there; give inMemory: false, too"]);
	if (ports !== void 0 && ports.length < nodes) throw bad("startCluster", [`ports: ${ports.length} for ${nodes} nodes; each needs one`]);
}
function checkNewTopic(options) {
	check("createTopic", {
		name: must(text("name of a topic")),
		partitions: may(countOrDefault("number of partitions")),
		replicationFactor: may(countOrDefault("number of replicas")),
		configs: may(topicConfig)
	}, options, {
		topic: "name",
		numPartitions: "partitions",
		replicas: "replicationFactor",
		config: "configs",
		configEntries: "configs"
	});
}
function checkCut(cut) {
	check("partitionOneWay", {
		from: must(nodeIds),
		to: must(nodeIds)
	}, cut);
}
function checkContacts(contacts) {
	const problems = nodeIds(contacts, "contacts");
	if (problems.length > 0) throw bad("addNode", problems);
}
function checkGroupsOfNodes(groups) {
	if (groups.length === 0) throw bad("partition", ["which nodes? As in partition([1], [2, 3])"]);
	const problems = groups.flatMap((group) => nodeIds(group, "a group of nodes"));
	if (problems.length > 0) throw bad("partition", [...problems, "as in partition([1], [2, 3])"]);
}
function checkName(verb, what, name) {
	const problems = must(text(`name of a ${what}`))(name, what);
	if (problems.length > 0) throw bad(verb, problems);
}
const earliestMs = Date.UTC(2e3, 0);
function checkDate(verb, to) {
	const ms = types.isDate(to) ? to.getTime() : to;
	if (!Number.isFinite(ms)) throw bad(verb, [`${shown(to)} is no date`]);
	if (typeof to === "number" && ms < earliestMs) {
		const when = new Date(ms).toISOString();
		throw bad(verb, [`${to} is ${when}; for a distance add it to clock.nowMs()`]);
	}
	return ms;
}
function checkPartition(verb, topic, partition) {
	check(verb, {
		topic: must(text("name of a topic")),
		partition: must(whole("partition"))
	}, {
		topic,
		partition
	});
}
// packages/cluster/src/in-process/answer-on-command.ts
function decode(frame) {
	try {
		const reader = new Reader(frame);
		const header = decodeRequestHeader(reader);
		const api = apiByKey(header.apiKey);
		if (api === void 0 || !supports(api, header.apiVersion)) return null;
		return {
			header,
			body: codecsOf(api).request(header.apiVersion).decode(reader)
		};
	} catch {
		return null;
	}
}
function splitOf({ failing, topic }, request, metadata) {
	const { topics } = failing;
	if (topics === null) return {
		failing: request,
		rest: null,
		isHit: () => true
	};
	const isHit = (item) => topic === void 0 || nameOf(item, metadata) === topic;
	const asked = request[topics.asked] ?? allTopics(metadata);
	const hit = asked.filter(isHit);
	const others = asked.filter((item) => !isHit(item));
	if (hit.length === 0) return null;
	const rest = {
		...request,
		...topics.restFields,
		[topics.asked]: others
	};
	return {
		failing: {
			...request,
			[topics.asked]: hit
		},
		rest: others.length > 0 || topics.needsRest === true ? rest : null,
		isHit
	};
}
const allTopics = (metadata) => [...metadata.topicsByName.keys()].map((name) => ({
	name,
	topicId: zeroUuid
}));
function nameOf(item, metadata) {
	const name = item["name"] ?? item["topic"];
	if (name !== void 0 && name !== null && name !== "") return name;
	return metadata.topicsById.get(item["topicId"])?.name;
}
const answered = ({ failing }, { header }, body) => Promise.resolve(encodeResponse(failing.api, header.apiVersion, header.correlationId, body));
async function answerOnCommand(options) {
	const { rule, request, split, metadata, ask, sleep } = options;
	const { errorCode, isStored, delayMs } = rule;
	const real = isStored || errorCode === null ? await ask() : await askForRest(rule, request, split, ask);
	if (delayMs > 0) await sleep(delayMs);
	if (errorCode === null) {
		if (isStored) throw new CloseConnection("answer lost on command");
		return real;
	}
	if (wantsNoAnswer(rule, request.body)) throw new CloseConnection("failed on command, acks=0");
	const failed = rule.failing.errorResponse(split.failing, errorCode, metadata);
	const { topics } = rule.failing;
	if (real === null || topics === null) return answered(rule, request, failed);
	const reader = responseReader(Buffer.concat(real).subarray(sizeBytes));
	const { api } = rule.failing;
	const body = decodeResponse(api, request.header.apiVersion, reader).body;
	const { answered: list } = topics;
	const served = body[list].filter((item) => rule.topic === void 0 ? false : !split.isHit(item));
	return answered(rule, request, {
		...body,
		[list]: [...served, ...failed[list]]
	});
}
function askForRest({ failing }, { header }, { rest }, ask) {
	if (rest === null) return Promise.resolve(null);
	const frame = encodeRequest(failing.api, header.apiVersion, header, rest);
	return ask(Buffer.concat(frame).subarray(sizeBytes));
}
const sizeBytes = 4;
const wantsNoAnswer = ({ failing }, request) => failing.api.key === apis.produce.key && request["acks"] === 0;
// packages/cluster/src/in-process/request-faults.ts
const testkitClientId = "trimaran-testkit";
var RequestFaults = class {
	#clock;
	#rules = [];
	constructor(clock) {
		this.#clock = clock;
	}
	get rules() {
		return this.#rules;
	}
	failNext(what) {
		const happened = Promise.withResolvers();
		happened.promise.catch(() => {});
		const rule = {
			...what,
			left: what.times,
			answered: 0,
			happened
		};
		this.#rules.push(rule);
		return {
			get left() {
				return rule.left;
			},
			happened: happened.promise,
			cancel: () => this.#cancel(rule)
		};
	}
	cancelAll() {
		for (const rule of this.#rules) this.#cancel(rule);
	}
	#cancel(rule) {
		if (rule.left === 0) return;
		const text = `failNext: cancelled when ${rule.left} of its requests had not come yet`;
		rule.left = 0;
		rule.happened.reject(new ClusterError("STOPPING", text));
		this.#rules = this.#rules.filter((other) => other !== rule);
	}
	handle(passing) {
		const { gate } = passing;
		if (!gate.isPaused) return gate.passOut(this.#answer(passing));
		return new Promise((resolve, reject) => {
			gate.run(() => {
				gate.passOut(this.#answer(passing)).then(resolve, reject);
			});
		});
	}
	#answer(passing) {
		return this.#failed(passing) ?? passing.node.handle(passing.connection, passing.frame);
	}
	#failed({ nodeId, connection, frame, node, image }) {
		if (this.#rules.length === 0 || frame.length < 2) return null;
		const apiKey = new Reader(frame).int16();
		const rules = this.#rules.filter((rule) => rule.failing.api.key === apiKey && (rule.nodeId ?? nodeId) === nodeId);
		const metadata = image();
		const request = rules.length === 0 ? null : decode(frame);
		if (request === null || metadata === void 0) return null;
		if (request.header.clientId === "trimaran-testkit") return null;
		for (const rule of rules) {
			const split = splitOf(rule, request.body, metadata);
			if (split === null) continue;
			rule.left--;
			if (rule.left === 0) this.#rules = this.#rules.filter((other) => other !== rule);
			return answerOnCommand({
				rule,
				request,
				split,
				metadata,
				ask: (other = frame) => node.handle(connection, other),
				sleep: (delayMs) => pause(this.#clock, delayMs)
			}).finally(() => {
				rule.answered++;
				if (rule.answered === rule.times) rule.happened.resolve();
			});
		}
		return null;
	}
};
// packages/cluster/src/in-process/settings.ts
const brokerPrefix = "broker:";
var Settings = class {
	#admin;
	#atStart;
	constructor(admin) {
		this.#admin = admin;
	}
	remember() {
		this.#atStart = this.#admin.members.image?.configs;
	}
	async restore() {
		const now = this.#admin.members.image?.configs;
		if (now === void 0 || now === this.#atStart) return;
		const resources = [...now.keys()].filter((key) => key.startsWith(brokerPrefix)).map((key) => ({
			resourceType: "broker",
			resourceName: key.slice(7),
			changes: changes(now.get(key), this.#atStart?.get(key))
		})).filter((resource) => resource.changes.length > 0);
		if (resources.length === 0) return;
		const answer = await this.#admin.ask("alterConfigs", {
			validateOnly: false,
			resources
		});
		for (const outcome of answer.resources) mustSucceed("settings of the brokers", outcome);
	}
};
function changes(now, before) {
	return [...new Set([...now?.keys() ?? [], ...before?.keys() ?? []])].filter((name) => now?.get(name) !== before?.get(name)).map((name) => {
		const value = before?.get(name) ?? null;
		return {
			name,
			operation: value === null ? "delete" : "set",
			value
		};
	});
}
// packages/cluster/src/in-process/topics.ts
var Topics = class {
	#admin;
	constructor(admin) {
		this.#admin = admin;
	}
	get names() {
		const { image } = this.#admin.members;
		return [...image?.topicsByName.keys() ?? []].filter((name) => !internalTopics.has(name)).sort();
	}
	named(verb, name) {
		const topic = this.#admin.members.image?.topicsByName.get(name);
		if (topic !== void 0) return topic;
		const names = this.names.length === 0 ? "there are none" : `the topics are ${this.names.join(", ")}`;
		throw new ClusterError("BAD_CONFIG", `${verb}: there is no topic ${name}; ${names}`, { kafkaError: "UNKNOWN_TOPIC_OR_PARTITION" });
	}
	async create({ name, partitions, replicationFactor, configs }) {
		const { topics } = await this.#admin.ask("createTopics", {
			validateOnly: false,
			topics: [{
				name,
				partitionCount: partitions ?? -1,
				replicationFactor: replicationFactor ?? Math.min(3, this.#admin.members.ids.length),
				assignments: [],
				configs: Object.entries(asText(configs)).map(([key, value]) => ({
					name: key,
					value
				}))
			}]
		});
		mustSucceed(`topic ${name}`, topics[0]);
		await this.#admin.known((image) => image.topicsByName.has(name), `not every node heard of topic ${name}`);
	}
	async delete(name) {
		this.named("deleteTopic", name);
		const { topics } = await this.#admin.ask("deleteTopics", { topics: [{
			name,
			topicId: null
		}] });
		mustSucceed(`topic ${name}`, topics[0]);
		await this.#forgotten(topics.map(({ topicId }) => topicId));
	}
	async deleteAll() {
		const names = this.names;
		if (names.length === 0) return;
		const { topics } = await this.#admin.ask("deleteTopics", { topics: names.map((name) => ({
			name,
			topicId: null
		})) });
		for (const topic of topics) if (topic.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION) mustSucceed(`topic ${topic.name}`, topic);
		await this.#forgotten(topics.map(({ topicId }) => topicId));
	}
	#forgotten(topicIds) {
		return this.#admin.known((image) => topicIds.every((id) => !image.topicsById.has(id)), "not every node forgot the topic");
	}
};
// packages/cluster/src/in-process/upkeep.ts
const requestTimeoutMs = 1e4;
var Upkeep = class {
	#admin;
	#topics;
	constructor(admin, topics) {
		this.#admin = admin;
		this.#topics = topics;
	}
	async compact(name) {
		const topic = this.#topic("compact", name, "compact");
		const { members, waits, heard } = this.#admin;
		const compacted = topic.partitions.flatMap(({ partition, leader }) => {
			const upTo = (members.liveNode(leader)?.broker?.replicas.partition(topic.id, partition))?.highWatermark ?? 0;
			return heard.map((node) => node.broker?.replicas.compact(topic.id, partition, upTo));
		});
		await waits.for(Promise.all(compacted), `topic ${name} was not compacted`);
	}
	async expire(name) {
		const topic = this.#topic("expire", name, "delete");
		const expired = topic.partitions.map(({ partition }) => this.#admin.waits.until(async () => {
			const leader = this.#admin.members.image?.topicsById.get(topic.id)?.partitions[partition];
			const result = await (this.#admin.members.liveNode(leader?.leader ?? -1)?.broker)?.replicas.expire(topic.id, partition, requestTimeoutMs);
			if (result === void 0 || errorInfo(result.errorCode).retriable) return null;
			return result;
		}, `topic ${name} did not expire`));
		for (const { errorCode } of await Promise.all(expired)) if (errorCode !== errorCodes.NONE) throw new ClusterError("BAD_CONFIG", `expire: ${errorInfo(errorCode).text}`);
	}
	retainAll() {
		for (const { broker } of this.#admin.members.running) broker?.replicas.retain();
	}
	#topic(verb, name, policy) {
		const topic = this.#topics.named(verb, name);
		const { members } = this.#admin;
		const properties = members.all[0]?.properties ?? new Map();
		const { cleanupPolicy } = effectiveTopicConfig(members.image ?? emptyImage, properties, name);
		if (cleanupPolicy.includes(policy)) return topic;
		const text = `${verb}: topic ${name} has cleanup.policy=${cleanupPolicy.join(",")}; create it with configs: { 'cleanup.policy': '${policy}' }`;
		throw new ClusterError("BAD_CONFIG", text);
	}
};
// packages/cluster/src/in-process/voters.ts
async function addVoter(admin, nodeId) {
	const { node, ports } = admin.members.get(nodeId);
	if (node === null) throw new ClusterError("RPC_UNAVAILABLE", `node ${nodeId} is not running`);
	const { directoryId } = node.raft.core.state.config;
	await change(admin, "addRaftVoter", {
		clusterId: null,
		nodeId,
		directoryId,
		host: loopbackHost,
		port: ports.node,
		waitsForCommit: true
	});
}
async function removeVoter(admin, nodeId) {
	await change(admin, "removeRaftVoter", {
		clusterId: null,
		nodeId,
		directoryId: ((admin.members.newest?.raft.status.voters)?.find((each) => each.nodeId === nodeId))?.directoryId ?? "AAAAAAAAAAAAAAAAAAAAAA"
	});
}
async function change(admin, kind, request) {
	mustSucceed(kind, await admin.waits.until(async () => {
		const { controller } = admin.members;
		if (controller === null || admin.members.connectedTo(controller).length === 0) return null;
		const answer = await admin.ask(kind, request);
		return answer.errorCode === errorCodes.REQUEST_TIMED_OUT ? null : answer;
	}, "the voters did not change"));
}
// packages/cluster/src/in-process/waits.ts
const defaultTimeoutMs = 3e4;
const retryMs = 5;
var Waits = class {
	#explain;
	#waiting = new Set();
	#crash;
	constructor(explain) {
		this.#explain = explain;
	}
	for(done, what, timeoutMs = defaultTimeoutMs) {
		const { promise, resolve, reject } = Promise.withResolvers();
		const cancel = systemClock.wakeAt(systemClock.monotonicMs() + timeoutMs, () => {
			reject(this.error("RPC_TIMEOUT", `${what} within ${timeoutMs} ms`));
		});
		timersMove().catch(reject);
		this.#waiting.add(reject);
		const end = () => {
			cancel();
			this.#waiting.delete(reject);
		};
		done.then(resolve, reject);
		promise.then(end, end);
		return promise;
	}
	async until(attempt, what) {
		let isOver = false;
		const again = async () => {
			for (;;) {
				const result = await attempt();
				if (result !== null || isOver) return result;
				await new Promise((resolve) => setTimeout(resolve, retryMs));
			}
		};
		try {
			return await this.for(again(), what);
		} finally {
			isOver = true;
		}
	}
	crashed(nodeId, cause) {
		const why = cause instanceof Error ? cause.message : String(cause);
		this.#crash = cause;
		const error = this.error("RPC_UNAVAILABLE", `node ${nodeId} crashed: ${why}`);
		for (const reject of this.#waiting) reject(error);
	}
	error(code, text) {
		return new ClusterError(code, `${text}\n\n${this.#explain()}`, { cause: this.#crash });
	}
};
// packages/cluster/src/in-process/cluster.ts
const quietTurnsMin = 3;
const settleMsMax = 100;
var Cluster = class {
	#options;
	#logEvent;
	#clusterId;
	#clock = new ClusterClock();
	#links = new LinkFaults();
	#requests;
	#context;
	#members = new Members(this.#links);
	#waits = new Waits(() => String(this.explain()));
	#admin = new Admin(this.#members, this.#waits);
	#topics = new Topics(this.#admin);
	#groups = new Groups(this.#members, this.#waits);
	#settings = new Settings(this.#admin);
	#upkeep = new Upkeep(this.#admin, this.#topics);
	#founderIds;
	#endWatch = () => {};
	constructor(options) {
		checkStart(options);
		const { directory, inMemory = true, nodes: count = 3 } = options;
		this.#options = options;
		const random = systemRandom();
		const stored = directory === void 0 ? null : storedClusterId(dataDirectoryOf(directory, 1));
		this.#clusterId = stored ?? randomUuid(random);
		this.#logEvent = openLogger({
			level: options.logLevel ?? "silent",
			base: {}
		}).logEvent;
		this.#requests = new RequestFaults(this.#clock);
		this.#context = {
			clusterId: this.#clusterId,
			clock: this.#clock,
			random,
			logEvent: this.#logEvent,
			links: this.#links,
			requests: this.#requests,
			failed: (nodeId, error) => this.#failed(nodeId, error)
		};
		for (let nodeId = 1; nodeId <= count; nodeId++) {
			const config = memberConfig(nodeId, {
				...options,
				nodes: count
			}, this.#logEvent);
			this.#members.add(new Member(nodeId, config, inMemory, this.#context));
		}
		this.#founderIds = this.nodeIds;
	}
	get nodeIds() {
		return this.#members.ids;
	}
	get clusterId() {
		return this.#clusterId;
	}
	get ownClientId() {
		return testkitClientId;
	}
	get brokers() {
		return this.#members.all.map(({ address }) => address);
	}
	get bootstrapServers() {
		return this.brokers.join(",");
	}
	async start() {
		await timersMove();
		const members = this.#members.all;
		const failed = (await Promise.allSettled(members.map((member) => member.open()))).find((each) => each.status === "rejected");
		if (failed !== void 0) throw failed.reason;
		for (const member of members) member.start(this.#votersFor(member.nodeId));
		const brokerCount = members.length;
		await this.#waits.for(Promise.all(this.#members.live.map((node) => node.whenImage((image) => unfencedCount(image) === brokerCount))), "the cluster did not come up");
		this.#settings.remember();
		this.#endWatch = watchForgotten(this.brokers);
	}
	node(nodeId) {
		const { node } = this.#members.get(nodeId);
		if (node === null) throw new ClusterError("RPC_UNAVAILABLE", `node ${nodeId} is not running`);
		return node;
	}
	async kill(nodeId) {
		await this.#members.get(nodeId).kill();
	}
	async restart(nodeId) {
		const member = this.#members.get(nodeId);
		await member.shutdown();
		await member.open();
		member.start(this.#votersFor(nodeId));
		if (this.#links.cuts.some(({ from, to }) => from === nodeId || to === nodeId)) return;
		await this.#waits.for(this.node(nodeId).whenImage((image) => image.brokers.get(nodeId)?.fenced === false), `node ${nodeId} did not come back (${this.#members.downText})`);
	}
	async addNode(contacts = this.nodeIds) {
		checkContacts(contacts);
		const nodeId = Math.max(...this.nodeIds) + 1;
		const others = contacts.map((id) => `${loopbackHost}:${this.#members.get(id).ports.node}`).join(",");
		const config = memberConfig(nodeId, {
			...this.#options,
			nodes: this.#founderIds.length
		}, this.#logEvent, others);
		const isInMemory = this.#options.inMemory ?? true;
		this.#members.add(new Member(nodeId, config, isInMemory, this.#context));
		await this.restart(nodeId);
		return nodeId;
	}
	async addVoter(nodeId) {
		await addVoter(this.#admin, nodeId);
	}
	async removeVoter(nodeId) {
		await removeVoter(this.#admin, nodeId);
	}
	pause(nodeId) {
		const member = this.#members.get(nodeId);
		if (member.node === null) throw new ClusterError("RPC_UNAVAILABLE", `node ${nodeId} is down`);
		member.pause();
	}
	resume(nodeId) {
		this.#members.get(nodeId).resume();
	}
	async stop(nodeId) {
		if (nodeId !== void 0) {
			await this.#members.get(nodeId).shutdown();
			return;
		}
		this.#endWatch();
		this.#requests.cancelAll();
		const isOnDisk = this.#options.inMemory === false;
		await Promise.all(this.#members.all.map(async (member) => {
			member.resume();
			if (isOnDisk) await member.shutdown({ handOver: false });
			else await member.kill();
		}));
	}
	async reset() {
		this.#requests.cancelAll();
		this.#clock.jump(systemClock.wallMs());
		this.heal();
		for (const member of this.#members.all) member.resume();
		const down = this.#members.all.filter(({ node }) => node === null);
		await Promise.all(down.map(({ nodeId }) => this.restart(nodeId)));
		const brokerCount = this.nodeIds.length;
		await this.#waits.for(Promise.all(this.#members.live.map((node) => node.whenImage((image) => unfencedCount(image) === brokerCount))), "not every node took its place again");
		await this.#settings.restore();
		await endTransactions(this.#members, this.#waits);
		await this.#groups.deleteAll();
		await this.#topics.deleteAll();
	}
	async [Symbol.asyncDispose]() {
		await this.stop();
	}
	partition(...groups) {
		checkGroupsOfNodes(groups);
		const named = groups.flat();
		for (const nodeId of named) this.#members.get(nodeId);
		const twice = named.find((nodeId, at) => named.indexOf(nodeId) !== at);
		if (twice !== void 0) throw new ClusterError("BAD_CONFIG", `node ${twice} is named twice in the partition`);
		const rest = this.nodeIds.filter((nodeId) => !named.includes(nodeId));
		const sides = groups.length === 1 ? [...groups, rest] : groups;
		for (const from of sides) for (const to of sides) if (from !== to) this.partitionOneWay({
			from,
			to
		});
	}
	partitionOneWay(cut) {
		checkCut(cut);
		const { from, to } = cut;
		for (const nodeId of [...from, ...to]) this.#members.get(nodeId);
		for (const sender of from) for (const receiver of to) this.#links.cut(sender, receiver);
	}
	heal() {
		this.#links.heal();
	}
	failNext(options) {
		const rule = failingRule(options);
		if (rule.nodeId !== void 0) this.#members.get(rule.nodeId);
		return this.#requests.failNext(rule);
	}
	clock = {
		advance: (byMs) => {
			if (!Number.isFinite(byMs) || byMs < 0) throw new ClusterError("BAD_CONFIG", `clock.advance: ${byMs} is no time to go forward`);
			return this.#waits.for(this.#clock.advance(byMs, () => this.#settled()), "the clock did not get there", 1e400);
		},
		jump: async (to) => {
			this.#clock.jump(checkDate("clock.jump", to));
			this.#upkeep.retainAll();
		},
		nowMs: () => this.#clock.wallMs()
	};
	leaderOf(topic, partition) {
		checkPartition("leaderOf", topic, partition);
		const leader = this.#members.image?.topicsByName.get(topic)?.partitions[partition]?.leader ?? -1;
		return this.#members.liveNode(leader) === null ? null : leader;
	}
	controller() {
		return this.#members.controller;
	}
	explain() {
		return explain({
			clusterId: this.#clusterId,
			controller: this.controller(),
			members: this.#members,
			cuts: this.#links.cuts,
			requests: this.#requests,
			clockAheadMs: this.#clock.aheadMs
		});
	}
	async createTopic(options) {
		checkNewTopic(options);
		await this.#topics.create(options);
	}
	async deleteTopic(name) {
		checkName("deleteTopic", "topic", name);
		await this.#topics.delete(name);
	}
	async compact(topic) {
		checkName("compact", "topic", topic);
		await this.#upkeep.compact(topic);
	}
	async expire(topic) {
		checkName("expire", "topic", topic);
		await this.#upkeep.expire(topic);
	}
	topicNames() {
		return this.#topics.names;
	}
	groupIds() {
		return this.#groups.ids;
	}
	coordinatorOf(group) {
		checkName("coordinatorOf", "group", group);
		return this.#groups.coordinatorOf(group);
	}
	membersOf(group) {
		checkName("membersOf", "group", group);
		return this.#groups.membersOf(group);
	}
	lagOf(group, topic) {
		checkName("lagOf", "group", group);
		if (topic !== void 0) checkName("lagOf", "topic", topic);
		return this.#groups.lagOf(group, topic);
	}
	async deleteGroup(group) {
		checkName("deleteGroup", "group", group);
		await this.#groups.delete(group);
	}
	#votersFor(id) {
		if (!this.#founderIds.includes(id)) return [];
		return this.#founderIds.map((nodeId) => ({
			nodeId,
			host: loopbackHost,
			port: this.#members.get(nodeId).ports.node
		}));
	}
	#failed(nodeId, error) {
		this.#logEvent("error", "node failed", {
			nodeId,
			err: error
		});
		this.kill(nodeId);
		this.#waits.crashed(nodeId, error);
	}
	async #settled() {
		const untilMs = systemClock.monotonicMs() + settleMsMax;
		for (let quiet = 0; quiet < quietTurnsMin && systemClock.monotonicMs() < untilMs;) {
			await new Promise((resolve) => setImmediate(resolve));
			const members = this.#members.all;
			quiet = this.#links.framesUnderWay === 0 && members.every((one) => one.writesUnderWay === 0) ? quiet + 1 : 0;
		}
	}
};
const unfencedCount = (image) => [...image.brokers.values()].filter(({ fenced }) => !fenced).length;
export { Cluster };

//# sourceMappingURL=cluster-in-process.js.map