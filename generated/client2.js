import { errorCodes, errorInfo, zeroUuid } from "./common.js";
import { FrameReader, FramingError, apis, consumerProtocolAssignment, consumerProtocolSubscription, decodeBatch, decodeConsumerSubscription, decodeResponse, decodeVersioned, encodeBatch, encodeRequest, encodeVersioned, forEachBatch, responseReader, sequenceAfter, versionRange } from "./protocol.js";
import { CliError, exitCodes, productVersion } from "./tool.js";
import { connect } from "node:net";
import { setTimeout as setTimeout$1 } from "node:timers/promises";
// packages/client/src/fetched-records.ts
const abortMarker = 0;
function fetchedRecords(records, nextOffset, abortedTransactions) {
	const taken = [];
	let next = nextOffset;
	const aborted = new AbortedProducers(abortedTransactions ?? []);
	forEachBatch(records, (header, at) => {
		if (!aborted.wrote(header, records, at) && !header.isControl) {
			const { timestampType } = header;
			for (const record of decodeBatch(records, at).records) if (record.offset >= nextOffset) taken.push({
				...record,
				timestampType
			});
		}
		next = Math.max(next, header.lastOffset + 1);
	});
	return {
		records: taken,
		nextOffset: next
	};
}
function skippedOffsets(records, nextOffset, abortedTransactions) {
	const skipped = {
		count: 0,
		nextOffset
	};
	const aborted = new AbortedProducers(abortedTransactions ?? []);
	forEachBatch(records, (header, at) => {
		skipped.nextOffset = header.lastOffset + 1;
		if (aborted.wrote(header, records, at) || header.isControl) skipped.count += skipped.nextOffset - Math.max(header.baseOffset, nextOffset);
	});
	return skipped;
}
var AbortedProducers = class {
	#ahead;
	#open = new Set();
	constructor(transactions) {
		this.#ahead = [...transactions].sort((a, b) => b.firstOffset - a.firstOffset);
	}
	wrote(header, records, at) {
		for (let next = this.#ahead.at(-1); next !== void 0; next = this.#ahead.at(-1)) {
			if (next.firstOffset > header.lastOffset) break;
			this.#open.add(next.producerId);
			this.#ahead.pop();
		}
		if (!header.isTransactional || !this.#open.has(header.producerId)) return false;
		if (header.isControl && isAbort(records, at)) this.#open.delete(header.producerId);
		return true;
	}
};
function isAbort(records, at) {
	const key = decodeBatch(records, at).records[0]?.key ?? null;
	return key !== null && key.length >= 4 && key[3] === abortMarker;
}
// packages/client/src/connection.ts
var ConnectionError = class extends Error {
	name = "ConnectionError";
};
const connectTimeoutMs = 3e3;
const requestTimeoutMs$2 = 3e4;
const softwareOf = (name) => ({
	clientSoftwareName: name,
	clientSoftwareVersion: productVersion
});
var KafkaConnection = class KafkaConnection {
	host;
	port;
	#socket;
	#clientId;
	#requestTimeoutMs;
	#waiting = new Map();
	#versions = new Map();
	#frames = new FrameReader();
	#nextCorrelationId = 1;
	#closed = null;
	constructor(socket, options) {
		this.host = options.host;
		this.port = options.port;
		this.#socket = socket;
		this.#clientId = options.clientId;
		this.#requestTimeoutMs = options.requestTimeoutMs ?? requestTimeoutMs$2;
		socket.on("data", (chunk) => this.#receive(chunk));
		socket.on("error", (error) => this.#fail(`${this.host}:${this.port}: ${error.message}`));
		socket.on("close", () => this.#fail(`${this.host}:${this.port} closed the connection`));
	}
	static async connect(options) {
		const timeoutMs = options.connectTimeoutMs ?? connectTimeoutMs;
		const socket = await new Promise((settle, fail) => {
			const opening = connect({
				host: options.host,
				port: options.port,
				noDelay: true
			});
			const give = (why) => {
				opening.destroy();
				fail(new ConnectionError(`${options.host}:${options.port}: ${why}`));
			};
			const timer = setTimeout(() => give("no answer"), timeoutMs);
			opening.once("connect", () => {
				clearTimeout(timer);
				opening.removeAllListeners("error");
				settle(opening);
			});
			opening.once("error", (error) => {
				clearTimeout(timer);
				give(error.code === "ECONNREFUSED" ? "connection refused" : error.message);
			});
		});
		const connection = new KafkaConnection(socket, options);
		try {
			await connection.#negotiate(timeoutMs);
			return connection;
		} catch (error) {
			connection.close();
			throw error;
		}
	}
	get isOpen() {
		return this.#closed === null;
	}
	async #negotiate(timeoutMs) {
		const software = softwareOf("trimaran");
		let answer = await this.requestVersion(apis.apiVersions, 3, software, timeoutMs);
		if (answer.errorCode === errorCodes.UNSUPPORTED_VERSION) answer = await this.requestVersion(apis.apiVersions, 0, software, timeoutMs);
		for (const api of answer.apiKeys) this.#versions.set(api.apiKey, {
			min: api.minVersion,
			max: api.maxVersion
		});
	}
	versionOf(definition) {
		const theirs = this.#versions.get(definition.key);
		const ours = versionRange(definition.versions);
		if (theirs === void 0) return null;
		const version = Math.min(theirs.max, ours.max);
		return version >= Math.max(theirs.min, ours.min) ? version : null;
	}
	request(definition, body, timeoutMs = this.#requestTimeoutMs) {
		return this.requestUpTo(definition, 1e400, body, timeoutMs);
	}
	async requestUpTo(definition, versionMax, body, timeoutMs = this.#requestTimeoutMs) {
		const version = this.versionOf(definition);
		if (version === null) throw new ConnectionError(`${this.host}:${this.port} does not speak ${definition.name}`);
		return this.requestVersion(definition, Math.min(version, versionMax), body, timeoutMs);
	}
	async requestVersion(definition, version, body, timeoutMs = this.#requestTimeoutMs) {
		const frame = await this.#exchange(definition, version, body, timeoutMs);
		const answersInVersion0 = definition.key === apis.apiVersions.key && new DataView(frame.buffer, frame.byteOffset).getInt16(4) === errorCodes.UNSUPPORTED_VERSION;
		return decodeResponse(definition, answersInVersion0 ? 0 : version, responseReader(frame)).body;
	}
	#exchange(definition, version, body, timeoutMs) {
		if (this.#closed !== null) return Promise.reject(this.#closed);
		const correlationId = this.#nextCorrelationId;
		this.#nextCorrelationId = this.#nextCorrelationId + 1 & 0x7fffffff;
		return new Promise((settle, fail) => {
			const timer = setTimeout(() => {
				this.#waiting.delete(correlationId);
				fail(new ConnectionError(`${this.host}:${this.port} did not answer ${definition.name} in ${timeoutMs} ms`));
			}, timeoutMs);
			this.#waiting.set(correlationId, {
				settle,
				fail,
				timer
			});
			this.#write(encodeRequest(definition, version, {
				correlationId,
				clientId: this.#clientId
			}, body));
		});
	}
	async sendUnanswered(definition, body) {
		if (this.#closed !== null) throw this.#closed;
		const version = this.versionOf(definition);
		if (version === null) throw new ConnectionError(`${this.host}:${this.port} does not speak ${definition.name}`);
		const header = {
			correlationId: 0,
			clientId: this.#clientId
		};
		const { promise, resolve } = Promise.withResolvers();
		this.#write(encodeRequest(definition, version, header, body), resolve);
		const error = await promise;
		if (error instanceof Error) throw this.#closed ?? new ConnectionError(`${this.host}:${this.port}: ${error.message}`);
	}
	#write(parts, taken) {
		this.#socket.cork();
		for (const [at, part] of parts.entries()) this.#socket.write(part, at === parts.length - 1 ? taken : void 0);
		this.#socket.uncork();
	}
	#receive(chunk) {
		this.#frames.add(chunk);
		for (;;) {
			const frame = this.#takeFrame();
			if (frame === null) return;
			const correlationId = frame.readInt32BE(0);
			const waiting = this.#waiting.get(correlationId);
			if (waiting === void 0) continue;
			this.#waiting.delete(correlationId);
			clearTimeout(waiting.timer);
			waiting.settle(frame);
		}
	}
	#takeFrame() {
		try {
			const frame = this.#frames.next();
			if (frame === null || frame.length >= 4) return frame;
			throw new FramingError("a response without a correlation id", frame.length);
		} catch (error) {
			if (!(error instanceof FramingError)) throw error;
			this.#fail(`${this.host}:${this.port} sent a frame of ${error.frameBytes} bytes: this is not a Kafka listener`);
			return null;
		}
	}
	#fail(why) {
		if (this.#closed !== null) return;
		this.#closed = new ConnectionError(why);
		this.#socket.destroy();
		for (const waiting of this.#waiting.values()) {
			clearTimeout(waiting.timer);
			waiting.fail(this.#closed);
		}
		this.#waiting.clear();
	}
	close() {
		this.#fail("the connection was closed here");
	}
};
// packages/client/src/cluster-client.ts
const retryPauseMs$2 = 50;
const retryTimeoutMs = 3e4;
const queryTimeoutMs = 3e3;
const silenceMs = 3e3;
const noBrokerServes = "No broker serves clients yet: more than half of the controllers must run. If the cluster has other nodes, start them as well.";
function parseBootstrap(text) {
	return text.split(",").map((part) => {
		const match = /^\s*(?:\[([^\]]+)\]|([^:\s]+)):(\d+)\s*$/.exec(part);
		if (match === null) throw new ClientError(`"${part}" is not a broker address; it is written host:port, as in localhost:9092.`, { kind: "badOption" });
		return {
			host: match[1] ?? match[2] ?? "",
			port: Number(match[3])
		};
	});
}
function outcomeText(errorCode, errorMessage) {
	const info = errorInfo(errorCode);
	return errorMessage === null || errorMessage === void 0 || errorMessage === "" ? `${info.name}: ${info.text}` : `${errorMessage} (${info.name})`;
}
var ClusterClient = class {
	#options;
	#connections = new Map();
	#addresses = new Map();
	#suspects = new Set();
	#isClosed = false;
	#isLeaving = false;
	#hasToldSilence = false;
	constructor(options) {
		this.#options = options;
	}
	get clientId() {
		return this.#options.clientId ?? "trimaran-cli";
	}
	get isClosed() {
		return this.#isClosed;
	}
	leave() {
		this.#isLeaving = true;
	}
	async #open(use, host, port) {
		if (this.#isClosed) throw new ConnectionError("the client was closed");
		const key = `${use} ${host}:${port}`;
		const known = this.#connections.get(key);
		if (known !== void 0) {
			const connection = await known;
			if (connection.isOpen) return connection;
			if (this.#connections.get(key) !== known) return this.#open(use, host, port);
		}
		const opening = KafkaConnection.connect({
			host,
			port,
			clientId: this.clientId,
			connectTimeoutMs: this.#queryTimeoutMs,
			...this.#options.requestTimeoutMs === void 0 ? {} : { requestTimeoutMs: this.#options.requestTimeoutMs }
		});
		this.#connections.set(key, opening);
		opening.catch(() => this.#connections.delete(key));
		return opening;
	}
	async anyBroker() {
		const bootstrap = parseBootstrap(this.#options.bootstrapServers);
		const failures = [];
		const candidates = [...this.#addresses.values(), ...bootstrap];
		const suspects = [...this.#suspects];
		const rank = ({ host, port }) => suspects.indexOf(`${host}:${port}`);
		for (const { host, port } of candidates.toSorted((a, b) => rank(a) - rank(b))) try {
			return await this.#open("questions", host, port);
		} catch (error) {
			if (!(error instanceof ConnectionError)) throw error;
			this.#suspect(`${host}:${port}`);
			failures.push(error.message);
		}
		throw new ClientError(`No broker can be reached (${[...new Set(failures)].join("; ")}).`, { kind: "unreachable" });
	}
	doubt(nodeId) {
		const address = this.#addresses.get(nodeId);
		if (address !== void 0) this.#suspect(`${address.host}:${address.port}`);
	}
	#suspect(address) {
		this.#suspects.delete(address);
		this.#suspects.add(address);
	}
	async broker(nodeId) {
		if (!this.#addresses.has(nodeId)) await this.metadata([]);
		const address = this.#addresses.get(nodeId);
		if (address === void 0) throw new ConnectionError(`broker ${nodeId} is not in the cluster's list of live brokers`);
		return this.#open("data", address.host, address.port);
	}
	async request(definition, body, timeoutMs) {
		if (this.#options.onSilence === void 0) return this.#requestAnybody(definition, body, timeoutMs);
		const silence = setTimeout(() => this.#tellSilence(definition.name), silenceMs).unref();
		try {
			return await this.#requestAnybody(definition, body, timeoutMs);
		} finally {
			clearTimeout(silence);
		}
	}
	#tellSilence(request) {
		if (!this.#hasToldSilence) this.#options.onSilence?.(request);
		this.#hasToldSilence = true;
	}
	async administer(definition, body, errorCodesOf, timeoutMs) {
		const isElsewhere = (answer) => errorCodesOf(answer).includes(errorCodes.NOT_CONTROLLER);
		const answer = await this.request(definition, body, timeoutMs);
		if (!isElsewhere(answer)) return answer;
		return this.retry(async () => {
			const { controllerId } = await this.metadata([]);
			const told = await (await this.broker(controllerId)).request(definition, body, timeoutMs);
			if (isElsewhere(told)) throw new RetriableError(outcomeText(errorCodes.NOT_CONTROLLER), true);
			return told;
		});
	}
	async #requestAnybody(definition, body, timeoutMs) {
		return this.retry(async () => {
			const broker = await this.anyBroker();
			const address = `${broker.host}:${broker.port}`;
			try {
				const answer = await broker.request(definition, body, timeoutMs);
				this.#suspects.delete(address);
				return answer;
			} catch (error) {
				if (error instanceof ConnectionError) this.#suspect(address);
				throw error;
			}
		});
	}
	get #queryTimeoutMs() {
		return this.#options.queryTimeoutMs ?? queryTimeoutMs;
	}
	async metadata(topics, allowAutoTopicCreation = false) {
		const answer = await this.retry(async () => {
			const told = (await this.anyBroker()).versionOf(apis.metadata) === null ? await this.#controllers(topics) : await this.request(apis.metadata, {
				topics: topics === null ? null : topics.map((name) => ({ name })),
				allowAutoTopicCreation
			}, this.#queryTimeoutMs);
			if (told.brokers.length === 0) throw new RetriableError(noBrokerServes, true);
			return told;
		});
		this.#addresses.clear();
		for (const broker of answer.brokers) this.#addresses.set(broker.nodeId, {
			host: broker.host,
			port: broker.port
		});
		return answer;
	}
	async #controllers(topics) {
		if (topics?.length !== 0) throw new ClientError("Controllers do not describe topics.", { kind: "notABroker" });
		const answer = await this.request(apis.describeCluster, {
			includeClusterAuthorizedOperations: false,
			endpointType: 2,
			includeFencedBrokers: false
		}, this.#queryTimeoutMs);
		return {
			...answer,
			brokers: answer.brokers.map(({ brokerId, ...place }) => ({
				...place,
				nodeId: brokerId
			})),
			topics: []
		};
	}
	async topic(name, allowAutoTopicCreation = false) {
		return this.retry(async () => {
			const topic = (await this.metadata([name], allowAutoTopicCreation)).topics[0];
			const errorCode = topic?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
			if (topic === void 0 || errorCode !== errorCodes.NONE) {
				if (errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION && !allowAutoTopicCreation) throw new ClientError(`There is no topic "${name}".`, {
					kind: "noTopic",
					topic: name
				});
				throw new RetriableError(outcomeText(errorCode), errorInfo(errorCode).retriable);
			}
			return topic;
		});
	}
	async coordinator(groupId) {
		return this.retry(async () => this.broker(await this.findCoordinator("group", groupId)));
	}
	async findCoordinator(kind, key) {
		const answer = await this.request(apis.findCoordinator, {
			key,
			keyType: kind === "group" ? 0 : 1,
			coordinatorKeys: [key]
		}, this.#queryTimeoutMs);
		const found = answer.coordinators[0] ?? answer;
		if (found.errorCode !== errorCodes.NONE) throw new RetriableError(outcomeText(found.errorCode, found.errorMessage), errorInfo(found.errorCode).retriable);
		this.#addresses.set(found.nodeId, {
			host: found.host,
			port: found.port
		});
		return found.nodeId;
	}
	async retry(attempt) {
		const deadlineMs = performance.now() + (this.#options.retryTimeoutMs ?? retryTimeoutMs);
		for (;;) try {
			return await attempt();
		} catch (error) {
			if (!(error instanceof ConnectionError || error instanceof RetriableError && error.retriable || this.#isOutage(error)) || performance.now() > deadlineMs) throw error;
			if (this.#isClosed) throw new ConnectionError("the client was closed");
			await setTimeout$1(retryPauseMs$2);
		}
	}
	#isOutage(error) {
		return error instanceof ClientError && error.problem.kind === "unreachable" && this.#addresses.size > 0 && !this.#isLeaving;
	}
	async close() {
		this.#isClosed = true;
		for (const opening of this.#connections.values()) await opening.then((connection) => connection.close()).catch(() => {});
		this.#connections.clear();
	}
};
const exitCodeByKind = {
	badOption: exitCodes.usage,
	unreachable: exitCodes.unreachable
};
var ClientError = class extends CliError {
	problem;
	constructor(message, problem = { kind: "refused" }) {
		super(message, exitCodeByKind[problem.kind]);
		this.problem = problem;
	}
};
var RetriableError = class extends Error {
	name = "RetriableError";
	retriable;
	constructor(message, retriable) {
		super(message);
		this.retriable = retriable;
	}
};
async function withClient(options, work) {
	const { bootstrapServer, retryTimeoutMs: timeoutMs, onSilence } = options;
	const client = new ClusterClient({
		bootstrapServers: bootstrapServer,
		...onSilence === void 0 ? {} : { onSilence },
		...timeoutMs === void 0 ? {} : { retryTimeoutMs: timeoutMs }
	});
	try {
		return await work(client);
	} finally {
		await client.close();
	}
}
// packages/client/src/group-member.ts
const sessionTimeoutMs = 1e4;
const rebalanceTimeoutMs = 3e4;
const heartbeatIntervalMs = 3e3;
var GroupMember = class {
	#client;
	#groupId;
	#topics;
	#memberId = "";
	#generationId = -1;
	#needsRejoin = true;
	#heartbeat = null;
	constructor(client, groupId, topics) {
		this.#client = client;
		this.#groupId = groupId;
		this.#topics = topics;
	}
	get needsRejoin() {
		return this.#needsRejoin;
	}
	get generationId() {
		return this.#generationId;
	}
	async join() {
		return this.#client.retry(async () => {
			const coordinator = await this.#client.coordinator(this.#groupId);
			const joined = await this.#joinOnce(coordinator);
			const assignments = joined.leader === this.#memberId ? await this.#assign(joined.members) : [];
			const synced = await coordinator.request(apis.syncGroup, {
				groupId: this.#groupId,
				generationId: joined.generationId,
				memberId: this.#memberId,
				protocolType: "consumer",
				protocolName: joined.protocolName,
				assignments
			}, 35e3);
			this.#check(synced.errorCode);
			this.#generationId = joined.generationId;
			this.#needsRejoin = false;
			this.#startHeartbeat();
			if (synced.assignment.length === 0) return [];
			return decodeVersioned(consumerProtocolAssignment, synced.assignment).assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({
				topic,
				partition
			})));
		});
	}
	async #joinOnce(coordinator) {
		const metadata = encodeVersioned(consumerProtocolSubscription, 1, {
			topics: this.#topics,
			userData: null,
			ownedPartitions: []
		});
		const answer = await coordinator.request(apis.joinGroup, {
			groupId: this.#groupId,
			sessionTimeoutMs,
			rebalanceTimeoutMs,
			memberId: this.#memberId,
			protocolType: "consumer",
			protocols: [{
				name: "range",
				metadata
			}]
		}, 35e3);
		if (answer.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
			this.#memberId = answer.memberId;
			throw new RetriableError("the coordinator has given a member id", true);
		}
		this.#check(answer.errorCode);
		this.#memberId = answer.memberId;
		return answer;
	}
	async #assign(members) {
		const subscriptions = members.map((member) => ({
			memberId: member.memberId,
			topics: decodeConsumerSubscription(member.metadata).topics
		}));
		const owned = new Map(subscriptions.map(({ memberId }) => [memberId, []]));
		for (const topic of new Set(subscriptions.flatMap((subscription) => subscription.topics))) {
			const count = (await this.#client.topic(topic)).partitions.length;
			const takers = subscriptions.filter((each) => each.topics.includes(topic)).map((each) => each.memberId).toSorted();
			takers.forEach((memberId, at) => {
				const from = Math.floor(count * at / takers.length);
				const to = Math.floor(count * (at + 1) / takers.length);
				if (to > from) owned.get(memberId)?.push({
					topic,
					partitions: Array.from({ length: to - from }, (_, index) => from + index)
				});
			});
		}
		return [...owned].map(([memberId, assignedPartitions]) => ({
			memberId,
			assignment: encodeVersioned(consumerProtocolAssignment, 1, {
				assignedPartitions,
				userData: null
			})
		}));
	}
	#check(errorCode) {
		if (errorCode === errorCodes.NONE) return;
		if (errorCode === errorCodes.UNKNOWN_MEMBER_ID || errorCode === errorCodes.FENCED_INSTANCE_ID) this.#memberId = "";
		const rejoin = errorCode === errorCodes.UNKNOWN_MEMBER_ID || errorCode === errorCodes.REBALANCE_IN_PROGRESS || errorCode === errorCodes.ILLEGAL_GENERATION;
		if (rejoin) this.#needsRejoin = true;
		throw new RetriableError(`group ${this.#groupId}: ${outcomeText(errorCode)}`, rejoin || errorInfo(errorCode).retriable);
	}
	#startHeartbeat() {
		if (this.#heartbeat !== null) return;
		this.#heartbeat = setInterval(() => {
			this.#beat().catch(() => {});
		}, heartbeatIntervalMs);
		this.#heartbeat.unref();
	}
	async #beat() {
		if (this.#needsRejoin) return;
		const answer = await (await this.#client.coordinator(this.#groupId)).request(apis.heartbeat, {
			groupId: this.#groupId,
			generationId: this.#generationId,
			memberId: this.#memberId
		});
		if (answer.errorCode !== errorCodes.NONE) this.#check(answer.errorCode);
	}
	async committed(partitions) {
		return fetchCommitted(this.#client, this.#groupId, partitions);
	}
	async commit(offsets) {
		if (offsets.length === 0) return;
		await commitOffsets(this.#client, this.#groupId, offsets, {
			memberId: this.#memberId,
			generationId: this.#generationId
		}).catch((error) => {
			if (!(error instanceof RetriableError)) throw error;
			this.#needsRejoin = true;
		});
	}
	async leave() {
		if (this.#heartbeat !== null) clearInterval(this.#heartbeat);
		if (this.#memberId === "") return;
		try {
			await (await this.#client.coordinator(this.#groupId)).request(apis.leaveGroup, {
				groupId: this.#groupId,
				memberId: this.#memberId,
				members: [{
					memberId: this.#memberId,
					groupInstanceId: null
				}]
			});
		} catch (error) {
			if (!(error instanceof ConnectionError) && !(error instanceof ClientError)) throw error;
		}
	}
};
const partitionName = (topic, partition) => `${topic}-${partition}`;
async function fetchCommitted(client, groupId, partitions) {
	const committed = await fetchCommittedOffsets(client, groupId, partitions);
	return new Map(committed.map(({ topic, partition, offset }) => [partitionName(topic, partition), offset]));
}
async function fetchCommittedOffsets(client, groupId, partitions) {
	const wanted = partitions === null ? null : [...Map.groupBy(partitions, (each) => each.topic)].map(([name, group]) => ({
		name,
		partitionIndexes: group.map((each) => each.partition)
	}));
	const names = new Map();
	const metadata = await client.metadata(wanted === null ? null : wanted.map((each) => each.name));
	for (const topic of metadata.topics) if (topic.name !== null) names.set(topic.topicId, topic.name);
	const idOf = new Map([...names].map(([id, name]) => [name, id]));
	return client.retry(async () => {
		const coordinator = await client.coordinator(groupId);
		const topics = wanted?.map((each) => ({
			...each,
			topicId: idOf.get(each.name) ?? ""
		})) ?? null;
		const answer = await coordinator.request(apis.offsetFetch, {
			groupId,
			topics,
			groups: [{
				groupId,
				memberId: null,
				memberEpoch: -1,
				topics
			}],
			requireStable: false
		});
		const group = answer.groups[0] ?? answer;
		if (group.errorCode !== errorCodes.NONE) throw new RetriableError(outcomeText(group.errorCode), errorInfo(group.errorCode).retriable);
		return group.topics.flatMap((topic) => {
			const name = topic.name === "" && "topicId" in topic ? names.get(topic.topicId) ?? "" : topic.name;
			return topic.partitions.filter(({ committedOffset }) => committedOffset >= 0).map(({ partitionIndex, committedOffset, committedLeaderEpoch }) => ({
				topic: name,
				partition: partitionIndex,
				offset: committedOffset,
				leaderEpoch: committedLeaderEpoch
			}));
		});
	});
}
async function commitOffsets(client, groupId, offsets, member) {
	const metadata = await client.metadata([...new Set(offsets.map((each) => each.topic))]);
	const idOf = new Map(metadata.topics.map((topic) => [topic.name, topic.topicId]));
	await client.retry(async () => {
		const answer = await (await client.coordinator(groupId)).request(apis.offsetCommit, {
			groupId,
			generationIdOrMemberEpoch: member.generationId,
			memberId: member.memberId,
			topics: [...Map.groupBy(offsets, (each) => each.topic)].map(([name, group]) => ({
				name,
				topicId: idOf.get(name) ?? "",
				partitions: group.map(({ partition, offset }) => ({
					partitionIndex: partition,
					committedOffset: offset,
					committedMetadata: ""
				}))
			}))
		});
		for (const partition of answer.topics.flatMap((topic) => topic.partitions)) {
			if (partition.errorCode === errorCodes.NONE) continue;
			const retriable = errorInfo(partition.errorCode).retriable && partition.errorCode !== errorCodes.REBALANCE_IN_PROGRESS;
			throw new RetriableError(outcomeText(partition.errorCode), retriable);
		}
	});
}
// packages/client/src/partitioner.ts
function murmur2(key) {
	const mix = 0x5bd1e995;
	let hash = 0x9747b28c ^ key.length | 0;
	const whole = key.length & -4;
	for (let at = 0; at < whole; at += 4) {
		let word = key[at] | key[at + 1] << 8 | key[at + 2] << 16 | key[at + 3] << 24;
		word = Math.imul(word, mix);
		word ^= word >>> 24;
		word = Math.imul(word, mix);
		hash = Math.imul(hash, mix) ^ word;
	}
	const rest = key.length & 3;
	if (rest === 3) hash ^= key[whole + 2] << 16;
	if (rest >= 2) hash ^= key[whole + 1] << 8;
	if (rest >= 1) hash = Math.imul(hash ^ key[whole], mix);
	hash ^= hash >>> 13;
	hash = Math.imul(hash, mix);
	return hash ^ hash >>> 15;
}
const partitionForKey = (key, partitionCount) => (murmur2(key) & 0x7fffffff) % partitionCount;
// packages/client/src/batch-sender.ts
const deliveryTimeoutMs = 12e4;
const requestTimeoutMs$1 = 3e4;
const retryPauseMs$1 = 20;
const firstDelayToldMs = 2e3;
const delayToldEveryMs = 1e4;
var BatchSender = class {
	#client;
	#options;
	#topic = null;
	constructor(client, options) {
		this.#client = client;
		this.#options = options;
	}
	async open() {
		this.#topic ??= await this.#client.topic(this.#options.topic, true);
	}
	get partitionCount() {
		return this.#topic?.partitions.length ?? 1;
	}
	send(partition, records, numbers) {
		const nowMs = Date.now();
		const batch = encodeBatch({
			records: records.map(({ key, value, headers, timestampMs }) => ({
				key,
				value,
				headers: headers ?? [],
				timestampMs: timestampMs ?? nowMs
			})),
			compression: this.#options.compression ?? "none",
			isTransactional: this.#options.transactional !== void 0,
			...numbers
		});
		return this.#deliver(partition, batch);
	}
	get #requestTimeoutMs() {
		return this.#options.requestTimeoutMs ?? requestTimeoutMs$1;
	}
	async #deliver(partition, batch) {
		const deadlineMs = performance.now() + (this.#options.deliveryTimeoutMs ?? deliveryTimeoutMs);
		let error = "no leader was found";
		let failedId = -1;
		let tellMs = performance.now() + firstDelayToldMs;
		for (;;) {
			try {
				const { errorCode, errorMessage, baseOffset } = await this.#attempt(partition, batch);
				if (errorCode === errorCodes.NONE) return {
					baseOffset,
					error: null
				};
				error = outcomeText(errorCode, errorMessage);
				if (!errorInfo(errorCode).retriable) break;
			} catch (caught) {
				if (!(caught instanceof ConnectionError)) throw caught;
				error = caught.message;
			}
			if (performance.now() > deadlineMs || this.#client.isClosed) break;
			if (performance.now() > tellMs) {
				tellMs = performance.now() + delayToldEveryMs;
				this.#tellDelay(partition, error);
			}
			await setTimeout$1(retryPauseMs$1);
			const leaderId = this.#leaderOf(partition);
			if (leaderId === failedId) this.#client.doubt(leaderId);
			failedId = leaderId;
			await this.#refresh();
		}
		return {
			baseOffset: -1,
			error
		};
	}
	#tellDelay(partition, error) {
		const known = this.#topic?.partitions.find((one) => one.partitionIndex === partition);
		this.#options.onDelay?.({
			partition,
			error,
			leader: known?.leaderId ?? -1,
			inSync: known?.isrNodes ?? [],
			replicas: known?.replicaNodes ?? []
		});
	}
	async #refresh() {
		try {
			const answer = await this.#client.metadata([this.#options.topic]);
			if (answer.topics[0]?.errorCode === errorCodes.NONE) this.#topic = answer.topics[0];
		} catch {}
	}
	#leaderOf(partition) {
		return (this.#topic?.partitions.find((one) => one.partitionIndex === partition))?.leaderId ?? -1;
	}
	async #attempt(partition, batch) {
		const topic = this.#topic;
		const leaderId = this.#leaderOf(partition);
		if (topic === null || leaderId < 0) return {
			errorCode: errorCodes.LEADER_NOT_AVAILABLE,
			errorMessage: null,
			baseOffset: -1
		};
		const connection = await this.#client.broker(leaderId);
		const { transactional } = this.#options;
		const body = {
			transactionalId: transactional?.id ?? null,
			acks: this.#options.acks,
			timeoutMs: this.#requestTimeoutMs,
			topicData: [{
				name: this.#options.topic,
				topicId: topic.topicId,
				partitionData: [{
					index: partition,
					records: batch
				}]
			}]
		};
		if (this.#options.acks === 0) {
			await connection.sendUnanswered(apis.produce, body);
			return {
				errorCode: errorCodes.NONE,
				errorMessage: null,
				baseOffset: -1
			};
		}
		const outcome = (await connection.requestUpTo(apis.produce, transactional?.produceVersionMax ?? 1e400, body, Math.ceil(this.#requestTimeoutMs * 4 / 3))).responses[0]?.partitionResponses[0];
		if (outcome === void 0) throw new ConnectionError("the broker answered a produce request without its partition");
		return outcome;
	}
};
// packages/client/src/producer.ts
const defaultBatchBytes = 262144;
const bufferedBytesMax = 33554432;
const recordOverheadBytes = 24;
const sizeOf = ({ key, value, headers = [] }) => headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), (key?.length ?? 0) + (value?.length ?? 0) + recordOverheadBytes);
function takeBatch(queue, batchBytes) {
	let bytes = 0;
	let count = 0;
	for (const record of queue.waiting) {
		const size = sizeOf(record);
		if (count > 0 && bytes + size > batchBytes) break;
		bytes += size;
		count++;
	}
	queue.waitingBytes -= bytes;
	return {
		records: queue.waiting.splice(0, count),
		bytes
	};
}
var Producer = class {
	#client;
	#options;
	#queues = new Map();
	#sender;
	#producerId = -1;
	#producerEpoch = -1;
	#bufferedBytes = 0;
	#stickyPartition = -1;
	#freed = null;
	constructor(client, options) {
		this.#client = client;
		this.#options = options;
		this.#sender = new BatchSender(client, options);
	}
	async open() {
		await this.#sender.open();
		if (this.#options.acks !== -1) return;
		await this.#client.retry(async () => {
			const answer = await this.#client.request(apis.initProducerId, {
				transactionalId: null,
				transactionTimeoutMs: 6e4
			});
			if (answer.errorCode !== errorCodes.NONE) throw new ConnectionError(outcomeText(answer.errorCode));
			this.#producerId = answer.producerId;
			this.#producerEpoch = answer.producerEpoch;
		});
	}
	async send(record, partition) {
		const queue = this.#queue(partition ?? this.#choosePartition(record));
		queue.waiting.push(record);
		const bytes = sizeOf(record);
		queue.waitingBytes += bytes;
		this.#bufferedBytes += bytes;
		if (queue.waitingBytes >= this.#batchBytes) {
			this.#kick(queue);
			this.#stickyPartition = -1;
		}
		while (this.#bufferedBytes > bufferedBytesMax) {
			this.#kickAll();
			await new Promise((settle) => this.#freed = settle);
		}
	}
	async flush() {
		for (;;) {
			this.#kickAll();
			const sending = [...this.#queues.values()].map((queue) => queue.sending).filter((one) => one !== null);
			if (sending.length === 0) return;
			await Promise.all(sending);
		}
	}
	#kickAll() {
		for (const queue of this.#queues.values()) this.#kick(queue);
	}
	#queue(partition) {
		let queue = this.#queues.get(partition);
		if (queue === void 0) {
			queue = {
				partition,
				waiting: [],
				waitingBytes: 0,
				sending: null,
				nextSequence: 0,
				epochBumps: 0
			};
			this.#queues.set(partition, queue);
		}
		return queue;
	}
	#choosePartition(record) {
		const { partitionCount } = this.#sender;
		if (record.key !== null) return partitionForKey(record.key, partitionCount);
		if (this.#stickyPartition < 0) this.#stickyPartition = Math.floor(Math.random() * partitionCount);
		return this.#stickyPartition;
	}
	#kick(queue) {
		if (queue.sending !== null || queue.waiting.length === 0) return;
		const { records, bytes } = takeBatch(queue, this.#batchBytes);
		queue.sending = this.#deliver(queue, records).then((delivery) => {
			queue.sending = null;
			this.#bufferedBytes -= bytes;
			this.#options.onDelivery?.(delivery);
			this.#freed?.();
			this.#freed = null;
			if (queue.waitingBytes >= this.#batchBytes) this.#kick(queue);
		});
	}
	get #batchBytes() {
		return this.#options.batchBytes ?? defaultBatchBytes;
	}
	async #deliver(queue, records) {
		const { partition } = queue;
		const { baseOffset, error } = await this.#sender.send(partition, records, {
			producerId: this.#producerId,
			producerEpoch: this.#producerId < 0 ? -1 : this.#producerEpoch + queue.epochBumps,
			baseSequence: this.#producerId < 0 ? -1 : queue.nextSequence
		});
		if (error === null) {
			queue.nextSequence = sequenceAfter(queue.nextSequence, records.length);
			return {
				partition,
				records,
				baseOffset,
				error
			};
		}
		queue.epochBumps++;
		queue.nextSequence = 0;
		return {
			partition,
			records,
			baseOffset,
			error
		};
	}
};
// packages/client/src/reader.ts
const earliest = -2;
const latest = -1;
const maxWaitMs = 500;
const maxBytes = 8388608;
const partitionMaxBytes = 1048576;
const retryPauseMs = 50;
async function listOffsets(client, topic, partitions, timestamp, readCommitted = false) {
	const found = new Map();
	await client.retry(async () => {
		const metadata = await client.topic(topic);
		for (const [leaderId, group] of byLeader(metadata, partitions.filter((partition) => !found.has(partition)))) {
			const answer = await (await client.broker(leaderId)).request(apis.listOffsets, {
				replicaId: -1,
				isolationLevel: readCommitted ? 1 : 0,
				topics: [{
					name: topic,
					partitions: group.map((partitionIndex) => ({
						partitionIndex,
						timestamp
					}))
				}],
				timeoutMs: 1e4
			});
			for (const partition of answer.topics[0]?.partitions ?? []) if (partition.errorCode === errorCodes.NONE) found.set(partition.partitionIndex, partition.offset);
			else if (!errorInfo(partition.errorCode).retriable) throw new ClientError(`${topic}-${partition.partitionIndex}: ${outcomeText(partition.errorCode)}`);
		}
		if (found.size < partitions.length) throw new ConnectionError(`not every partition of ${topic} has a leader`);
	});
	return found;
}
function byLeader(metadata, partitions) {
	const groups = new Map();
	for (const partition of metadata.partitions) {
		if (!partitions.includes(partition.partitionIndex) || partition.leaderId < 0) continue;
		const group = groups.get(partition.leaderId);
		if (group === void 0) groups.set(partition.leaderId, [partition.partitionIndex]);
		else group.push(partition.partitionIndex);
	}
	return groups;
}
var PartitionReader = class {
	#client;
	#readCommitted;
	#maxWaitMs;
	#whenGone;
	#gone = new Set();
	#positions = [];
	#topics = new Map();
	#stale = new Set();
	constructor(client, options) {
		this.#client = client;
		this.#readCommitted = options.readCommitted;
		this.#maxWaitMs = options.maxWaitMs ?? maxWaitMs;
		this.#whenGone = options.whenGone;
	}
	assign(positions) {
		this.#gone.clear();
		this.#positions = positions;
	}
	get positions() {
		return this.#positions;
	}
	get isAtEnd() {
		return this.#positions.every((position) => position.highWatermark >= 0 && position.nextOffset >= position.highWatermark);
	}
	async poll(waitMs = this.#maxWaitMs) {
		for (const position of this.#gone) await this.#goOn(position);
		const groups = new Map();
		for (const position of this.#positions) {
			const leaderId = await this.#leaderOf(position);
			if (leaderId === null) continue;
			groups.set(leaderId, [...groups.get(leaderId) ?? [], position]);
		}
		if (groups.size === 0) {
			await setTimeout$1(retryPauseMs);
			return [];
		}
		const isBehind = [...groups.values()].flat().some((one) => one.nextOffset < one.highWatermark);
		return (await Promise.all([...groups].map(([leaderId, group]) => this.#fetch(leaderId, group, isBehind ? 0 : waitMs)))).flat();
	}
	async #leaderOf(position) {
		let metadata = this.#topics.get(position.topic);
		if (metadata === void 0 || this.#stale.has(position.topic)) {
			metadata = await this.#client.topic(position.topic);
			this.#topics.set(position.topic, metadata);
			this.#stale.delete(position.topic);
		}
		const leaderId = metadata.partitions.find((one) => one.partitionIndex === position.partition)?.leaderId ?? -1;
		if (leaderId >= 0) return leaderId;
		this.#stale.add(position.topic);
		return null;
	}
	async #fetch(leaderId, positions, waitMs) {
		try {
			const connection = await this.#client.broker(leaderId);
			const topics = [...Map.groupBy(positions, (position) => position.topic)].map(([topic, group]) => ({
				topic,
				topicId: this.#topics.get(topic)?.topicId ?? "",
				partitions: group.map(({ partition, nextOffset }) => ({
					partition,
					fetchOffset: nextOffset,
					partitionMaxBytes
				}))
			}));
			const answer = await connection.request(apis.fetch, {
				maxWaitMs: waitMs,
				minBytes: 1,
				maxBytes,
				isolationLevel: this.#readCommitted ? 1 : 0,
				topics,
				rackId: ""
			});
			if (answer.errorCode !== errorCodes.NONE) throw new ConnectionError(outcomeText(answer.errorCode));
			return this.#take(positions, answer.responses);
		} catch (error) {
			if (!(error instanceof ConnectionError)) throw error;
			for (const topic of this.#topics.keys()) this.#stale.add(topic);
			await setTimeout$1(retryPauseMs);
			return [];
		}
	}
	#take(positions, responses) {
		const taken = [];
		for (const response of responses) for (const data of response.partitions) {
			const position = positions.find((one) => one.partition === data.partitionIndex && (one.topic === response.topic || this.#topics.get(one.topic)?.topicId === response.topicId));
			if (position === void 0) continue;
			if (data.errorCode !== errorCodes.NONE) {
				this.#onError(position, data.errorCode);
				continue;
			}
			position.highWatermark = this.#readCommitted ? data.lastStableOffset : data.highWatermark;
			if (data.records === null) continue;
			const aborted = this.#readCommitted ? data.abortedTransactions : null;
			const { records, nextOffset } = fetchedRecords(data.records, position.nextOffset, aborted);
			for (const record of records) taken.push({
				...record,
				topic: position.topic,
				partition: position.partition
			});
			position.nextOffset = nextOffset;
		}
		return taken;
	}
	async #goOn(position) {
		const { topic, partition, nextOffset } = position;
		const offsetOf = async (timestamp) => {
			return (await listOffsets(this.#client, topic, [partition], timestamp, this.#readCommitted)).get(partition) ?? 0;
		};
		const start = await offsetOf(-2);
		const to = nextOffset < start ? start : await offsetOf(this.#whenGone?.to ?? -1);
		this.#whenGone?.tell(position, to);
		position.nextOffset = to;
		this.#gone.delete(position);
	}
	#onError(position, errorCode) {
		if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE && this.#whenGone !== void 0) {
			this.#gone.add(position);
			return;
		}
		if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE) throw new ClientError(`Offset ${position.nextOffset} of ${position.topic}-${position.partition} is not in its log.`, { kind: "offsetOutOfRange" });
		if (!errorInfo(errorCode).retriable && errorCode !== errorCodes.UNKNOWN_TOPIC_ID) throw new ClientError(`${position.topic}-${position.partition}: ${outcomeText(errorCode)}`);
		this.#stale.add(position.topic);
	}
};
// packages/client/src/coordinator-link.ts
const noIdentity = {
	producerId: -1,
	producerEpoch: -1
};
var CoordinatorLink = class {
	#client;
	#transactionalId;
	#nodeId = null;
	constructor(client, transactionalId) {
		this.#client = client;
		this.#transactionalId = transactionalId;
	}
	ask(request) {
		const client = this.#client;
		return client.retry(async () => {
			this.#nodeId ??= await client.findCoordinator("transaction", this.#transactionalId);
			const nodeId = this.#nodeId;
			try {
				const answer = await request(await client.broker(nodeId), nodeId);
				if (answer.errorCode !== errorCodes.NONE) throw this.#refusal(answer.errorCode);
				return answer;
			} catch (error) {
				client.doubt(nodeId);
				this.#nodeId = null;
				throw error;
			}
		});
	}
	async nextIdentity(transactionTimeoutMs, former = noIdentity) {
		const request = {
			transactionalId: this.#transactionalId,
			transactionTimeoutMs,
			...former
		};
		const { producerId, producerEpoch } = await this.ask((coordinator) => coordinator.request(apis.initProducerId, request));
		return {
			producerId,
			producerEpoch
		};
	}
	#refusal(errorCode) {
		const text = `Transactional id "${this.#transactionalId}": ${outcomeText(errorCode)}`;
		return errorInfo(errorCode).retriable ? new RetriableError(text, true) : new ClientError(text);
	}
};
// packages/client/src/transactional-producer.ts
const transactionTimeoutMs = 6e4;
const requestVersionsMax = {
	1: {
		produce: 11,
		endTxn: 4
	},
	2: {
		produce: 1e400,
		endTxn: 1e400
	}
};
const addPartitionsVersionMax = 3;
var TransactionalProducer = class TransactionalProducer {
	version;
	#client;
	#options;
	#coordinator;
	#senders = new Map();
	#nextSequences = new Map();
	#lastSends = new Map();
	#identity = noIdentity;
	#ready = Promise.resolve();
	constructor(client, options, version) {
		this.version = version;
		this.#client = client;
		this.#options = options;
		this.#coordinator = new CoordinatorLink(client, options.transactionalId);
	}
	static async open(client, options) {
		const { finalizedFeatures } = await client.request(apis.apiVersions, softwareOf("trimaran"));
		const version = (finalizedFeatures.find(({ name }) => name === "transaction.version")?.maxVersionLevel ?? 0) >= 2 ? options.versionMax ?? 2 : 1;
		const producer = new TransactionalProducer(client, options, version);
		await producer.#takeEpoch();
		return producer;
	}
	send(topic, partition, records) {
		const name = partitionName(topic, partition);
		const sent = (this.#lastSends.get(name) ?? this.#ready.then(() => this.#add(topic, partition))).then(() => this.#write(topic, partition, records));
		sent.catch(() => {});
		this.#lastSends.set(name, sent);
		return sent;
	}
	commit() {
		return this.#end(true);
	}
	abort() {
		return this.#end(false);
	}
	async #end(committed) {
		const sends = [...this.#lastSends.values()];
		this.#lastSends.clear();
		if (sends.length === 0) return void await this.#ready;
		const ended = Promise.all(sends).then(() => this.#sendEnd(committed));
		this.#ready = ended.then((attempts) => this.version === 1 && attempts > 1 ? this.#takeEpoch() : null);
		this.#ready.catch(() => {});
		await ended;
	}
	async #sendEnd(committed) {
		const request = {
			transactionalId: this.#options.transactionalId,
			...this.#identity,
			committed
		};
		let attempts = 0;
		const { producerId, producerEpoch } = await this.#coordinator.ask((coordinator) => {
			attempts++;
			return coordinator.requestUpTo(apis.endTxn, requestVersionsMax[this.version].endTxn, request);
		});
		if (this.version === 2) this.#become({
			producerId,
			producerEpoch
		});
		return attempts;
	}
	async #takeEpoch() {
		const timeoutMs = this.#options.transactionTimeoutMs ?? transactionTimeoutMs;
		this.#become(await this.#coordinator.nextIdentity(timeoutMs, this.#identity));
	}
	#become(identity) {
		this.#identity = identity;
		this.#nextSequences.clear();
	}
	async #add(topic, partition) {
		await this.#senderOf(topic).open();
		if (this.version === 2) return;
		const request = {
			v3AndBelowTransactionalId: this.#options.transactionalId,
			v3AndBelowProducerId: this.#identity.producerId,
			v3AndBelowProducerEpoch: this.#identity.producerEpoch,
			v3AndBelowTopics: [{
				name: topic,
				partitions: [partition]
			}]
		};
		await this.#coordinator.ask(async (coordinator) => {
			return { errorCode: ((await coordinator.requestUpTo(apis.addPartitionsToTxn, addPartitionsVersionMax, request)).resultsByTopicV3AndBelow[0]?.resultsByPartition[0])?.partitionErrorCode ?? errorCodes.UNKNOWN_SERVER_ERROR };
		});
	}
	async #write(topic, partition, records) {
		const name = partitionName(topic, partition);
		const baseSequence = this.#nextSequences.get(name) ?? 0;
		const numbers = {
			...this.#identity,
			baseSequence
		};
		const { baseOffset, error } = await this.#senderOf(topic).send(partition, records, numbers);
		if (error !== null) throw new ClientError(`${name}: ${error}`);
		this.#nextSequences.set(name, sequenceAfter(baseSequence, records.length));
		return baseOffset;
	}
	#senderOf(topic) {
		const known = this.#senders.get(topic);
		if (known !== void 0) return known;
		const transactional = {
			id: this.#options.transactionalId,
			produceVersionMax: requestVersionsMax[this.version].produce
		};
		const sender = new BatchSender(this.#client, {
			...this.#options,
			topic,
			acks: -1,
			transactional
		});
		this.#senders.set(topic, sender);
		return sender;
	}
};
// packages/client/src/delete-topics.ts
const requestTimeoutMs = 3e4;
async function deleteTopics(client, names) {
	const { responses } = await client.administer(apis.deleteTopics, {
		topics: names.map((name) => ({
			name,
			topicId: zeroUuid
		})),
		topicNames: names,
		timeoutMs: requestTimeoutMs
	}, (answer) => answer.responses.map(({ errorCode }) => errorCode));
	return responses;
}
// packages/client/src/partition-name.ts
const nameOf = ({ topic, partition }) => partitionName(topic, partition);
// packages/client/src/subscription.ts
const lookAgainMs = 5e3;
const lookSoonMs = 100;
var Subscription = class {
	#client;
	#options;
	#reader;
	#member;
	#names = [];
	#uncommitted = new Map();
	#unfinished = new Map();
	#topics = [];
	#shape = "";
	#known = null;
	#mustAssign = false;
	#lookAtMs = 0;
	#lastCommitMs = performance.now();
	constructor(client, options) {
		this.#client = client;
		this.#options = options;
		const { groupId, readCommitted, startAt, tellGone } = options;
		this.#member = groupId === null ? null : new GroupMember(client, groupId, this.#names);
		const whenGone = {
			to: startAt,
			tell: tellGone
		};
		this.#reader = new PartitionReader(client, {
			readCommitted,
			whenGone
		});
	}
	get isAtEnd() {
		return this.#member?.needsRejoin !== true && this.#shape !== "" && this.#reader.isAtEnd;
	}
	async poll(waitMs) {
		if (performance.now() >= this.#lookAtMs) await this.#look();
		const { autoCommitMs } = this.#options;
		if (this.#mustAssign || this.#member?.needsRejoin === true) await this.#assign();
		else if (autoCommitMs !== null && performance.now() - this.#lastCommitMs >= autoCommitMs) await this.commit();
		if (this.#shape === "") {
			await setTimeout$1(Math.min(waitMs ?? lookSoonMs, lookSoonMs));
			return [];
		}
		try {
			return await this.#read(waitMs);
		} catch (error) {
			const { length } = this.#topics;
			await this.#look();
			if (this.#topics.length >= length) throw error;
			return [];
		}
	}
	async #read(waitMs) {
		if (this.#member === null) return this.#reader.poll(waitMs);
		const { positions } = this.#reader;
		const before = positions.map(({ nextOffset }) => nextOffset);
		const records = await this.#reader.poll(waitMs);
		const ends = records.filter(({ topic, partition }, at) => records[at + 1]?.partition !== partition || records[at + 1]?.topic !== topic);
		const lasts = new Map(ends.map((record) => [nameOf(record), record.offset]));
		for (const [at, { topic, partition, nextOffset: next }] of positions.entries()) {
			if (next === before[at]) continue;
			const name = partitionName(topic, partition);
			const last = lasts.get(name) ?? this.#unfinished.get(name)?.last;
			if (last === void 0) this.#uncommitted.set(name, {
				topic,
				partition,
				offset: next
			});
			else this.#unfinished.set(name, {
				last,
				next
			});
		}
		return records;
	}
	done({ topic, partition, offset }) {
		if (this.#member === null) return;
		const name = partitionName(topic, partition);
		const unfinished = this.#unfinished.get(name);
		const isLast = unfinished?.last === offset;
		if (isLast) this.#unfinished.delete(name);
		this.#uncommitted.set(name, {
			topic,
			partition,
			offset: isLast ? unfinished.next : offset + 1
		});
	}
	async commit() {
		const offsets = [...this.#uncommitted.values()];
		this.#uncommitted.clear();
		this.#lastCommitMs = performance.now();
		await this.#member?.commit(offsets);
		return offsets;
	}
	async close() {
		if (this.#member === null) return;
		this.#client.leave();
		if (this.#options.autoCommitMs !== null) await this.commit();
		const { positions } = this.#reader;
		if (positions.length > 0) this.#options.onRevoked?.(positions);
		await this.#member.leave();
	}
	async #look() {
		this.#topics = await this.#options.findTopics();
		const shape = this.#topics.map(({ name, partitions }) => `${name}:${partitions.length}`);
		const present = partitionsOf(this.#topics).map(nameOf);
		this.#known = new Set(present.filter((name) => this.#known?.has(name) !== false));
		this.#lookAtMs = performance.now() + (shape.length === 0 ? lookSoonMs : lookAgainMs);
		if (shape.join() === this.#shape) return;
		this.#shape = shape.join();
		this.#names.splice(0, 1e400, ...this.#topics.map(({ name }) => name ?? ""));
		this.#mustAssign = true;
	}
	async #assign() {
		const { positions } = this.#reader;
		if (this.#member !== null && positions.length > 0) {
			await this.commit();
			this.#options.onRevoked?.(positions);
		}
		this.#mustAssign = true;
		const owned = this.#member === null ? partitionsOf(this.#topics) : await this.#member.join();
		this.#reader.assign(await this.#positionsFor(owned));
		this.#unfinished.clear();
		this.#mustAssign = false;
		this.#options.onAssigned?.(owned);
	}
	async #positionsFor(owned) {
		const kept = this.#member === null ? new Map(this.#reader.positions.map((each) => [nameOf(each), each.nextOffset])) : await this.#member.committed(owned);
		const positions = [];
		const fresh = owned.filter((each) => !kept.has(nameOf(each)));
		const offsets = await this.#startsOf(fresh);
		for (const each of owned) {
			const nextOffset = kept.get(nameOf(each)) ?? offsets.get(nameOf(each)) ?? 0;
			positions.push({
				...each,
				nextOffset,
				highWatermark: -1
			});
		}
		return positions;
	}
	async #startsOf(partitions) {
		const { startAt, readCommitted } = this.#options;
		const starts = new Map();
		const groups = Map.groupBy(partitions, (each) => {
			return `${this.#known?.has(nameOf(each)) === false ? -2 : startAt} ${each.topic}`;
		});
		for (const [key, group] of groups) {
			const [timestamp = "", topic = ""] = key.split(" ");
			const indexes = group.map(({ partition }) => partition);
			const found = await listOffsets(this.#client, topic, indexes, Number(timestamp), readCommitted);
			for (const [partition, offset] of found) starts.set(partitionName(topic, partition), offset);
		}
		return starts;
	}
};
const partitionsOf = (topics) => topics.flatMap(({ name, partitions }) => partitions.map(({ partitionIndex }) => ({
	topic: name ?? "",
	partition: partitionIndex
})));
export { ClientError, ClusterClient, ConnectionError, CoordinatorLink, GroupMember, KafkaConnection, PartitionReader, Producer, RetriableError, Subscription, TransactionalProducer, byLeader, commitOffsets, deleteTopics, earliest, fetchCommitted, fetchCommittedOffsets, latest, listOffsets, murmur2, nameOf, outcomeText, parseBootstrap, partitionForKey, partitionName, skippedOffsets, softwareOf, withClient };

//# sourceMappingURL=client2.js.map