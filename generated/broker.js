import { AssertionError, ByPartition, ClusterError, EndOfTurn, Histogram, MetricsRegistry, OffsetWaiters, Slots, Timer, TimerQueue, WeakPairs, assert, backoffMs, bean, braced, countBounds, emptyBytes, errorCodes, errorInfo, giveBack, labelText, must, partitionKey, pause, pushHead, quantiles, randomUuid, shortTimeBounds, sizeBounds, timeBounds, valueOf, zeroUuid } from "./common.js";
import { ProtocolError, Reader, apis, batchBaseOffset, codecsOf, decodeBatch, decodeRequestHeader, encodeBatch, encodeMarkerBatch, encodeResponse, forEachBatch, readBatchHeader, validateProduceBatch } from "./protocol.js";
import { Settings, brokerConfigDef, brokerConfigLayers, configKey, configSources, deltaBetween, describeBrokerConfigs, describeTopicConfigs, effectiveTopicConfig, emptyImage, isBrokerActive, rackAwareSelector, topicConfigs } from "./metadata.js";
import { GroupCoordinator, TransactionCoordinator, coordinatorError, describeTransactionError, identityError, listTransactionsError } from "./coordinator.js";
import { batchesWithin, endOfEmptied, findDuplicate, nothingFetched } from "./log.js";
// packages/broker/src/connection.ts
var CloseConnection = class extends Error {
	name = "CloseConnection";
};
// packages/broker/src/recompress.ts
const maxDecompressedBytes = 2 ** 31 - 1;
function recompress(batch, header, config) {
	const { compressionType, maxMessageBytes } = config;
	if (compressionType === "producer") return {
		kind: "stored",
		batch,
		header
	};
	const codec = compressionType === "uncompressed" ? "none" : compressionType;
	if (header.compression === codec) return {
		kind: "stored",
		batch,
		header
	};
	try {
		const { records } = decodeBatch(batch, 0, { maxDecompressedBytes });
		const { producerId, producerEpoch, baseSequence, isTransactional } = header;
		const encoded = encodeBatch({
			records,
			compression: codec,
			...levelOf(codec, config),
			producerId,
			producerEpoch,
			baseSequence,
			isTransactional
		});
		if (encoded.length > maxMessageBytes) {
			const errorMessage = `The record batch is ${encoded.length} bytes long as ${compressionType}, which the topic wants; it allows ${maxMessageBytes}.`;
			return {
				kind: "refused",
				errorCode: errorCodes.MESSAGE_TOO_LARGE,
				errorMessage
			};
		}
		return {
			kind: "stored",
			batch: encoded,
			header: readBatchHeader(encoded, 0)
		};
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return {
			kind: "refused",
			errorCode: errorCodes.INVALID_RECORD,
			errorMessage: error.message
		};
	}
}
const levelOf = (codec, { compressionGzipLevel, compressionZstdLevel }) => codec === "gzip" ? { compressionLevel: compressionGzipLevel } : codec === "zstd" ? { compressionLevel: compressionZstdLevel } : {};
// packages/broker/src/topic-configs.ts
const topicConfig = (image, config, brokerId, topicName) => effectiveTopicConfig(image, config.properties, topicName, brokerId);
const replicaConfigs = new WeakPairs();
function topicReplicaConfig(image, config, brokerId, topicName) {
	const topic = topicConfig(image, config, brokerId, topicName);
	return replicaConfigs.get(config, topic, () => replicaConfig(topic, config));
}
function replicaConfig(topic, config) {
	return {
		log: {
			segmentBytes: topic.segmentBytes,
			segmentMs: topic.segmentMs,
			segmentJitterMs: topic.segmentJitterMs,
			indexIntervalBytes: topic.indexIntervalBytes,
			segmentIndexBytes: topic.segmentIndexBytes,
			retentionMs: topic.retentionMs,
			retentionBytes: topic.retentionBytes,
			cleanupDelete: topic.cleanupPolicy.includes("delete"),
			cleanupCompact: topic.cleanupPolicy.includes("compact"),
			flushMessages: topic.flushMessages,
			flushMs: topic.flushMs,
			timestampType: topic.messageTimestampType,
			fileDeleteDelayMs: topic.fileDeleteDelayMs,
			producerIdExpirationMs: config.producerIdExpirationMs,
			minCleanableDirtyRatio: topic.minCleanableDirtyRatio,
			deleteRetentionMs: topic.deleteRetentionMs,
			minCompactionLagMs: topic.minCompactionLagMs,
			maxCompactionLagMs: topic.maxCompactionLagMs
		},
		minInsyncReplicas: topic.minInsyncReplicas
	};
}
// packages/broker/src/topics.ts
const consumerOffsetsTopic = "__consumer_offsets";
const transactionStateTopic = "__transaction_state";
const clusterMetadataTopic = "__cluster_metadata";
const internalTopics = new Set([consumerOffsetsTopic, transactionStateTopic]);
const topicNameLengthMax = 249;
const topicNamePattern = /^[a-zA-Z0-9._-]+$/;
function topicNameProblem(name) {
	if (name === "") return "the empty string is not allowed";
	if (name === "." || name === "..") return "'.' or '..' is not allowed";
	if (name.length > topicNameLengthMax) return `the length of '${name.slice(0, 40)}…' is longer than the max allowed length ${topicNameLengthMax}`;
	if (!topicNamePattern.test(name)) return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
	return null;
}
const isAlive = (image, id) => image.brokers.get(id)?.fenced === false;
function endpointOf(broker, listenerName) {
	return broker?.endpoints.find((endpoint) => endpoint.listener === listenerName);
}
function nodeOf(broker, listenerName) {
	const endpoint = endpointOf(broker, listenerName);
	if (broker === void 0 || endpoint === void 0) return void 0;
	return {
		nodeId: broker.id,
		host: endpoint.host,
		port: endpoint.port,
		rack: broker.rack
	};
}
function clusterView(context) {
	const brokers = [];
	for (const broker of context.image().brokers.values()) {
		const node = broker.fenced ? void 0 : nodeOf(broker, context.connection.listenerName);
		if (node !== void 0) brokers.push(node);
	}
	brokers.sort((a, b) => a.nodeId - b.nodeId);
	return {
		brokers,
		controllerId: (brokers.find((broker) => broker.nodeId === context.nodeId) ?? brokers[0])?.nodeId ?? -1
	};
}
var LeaderHints = class {
	#image;
	#listenerName;
	#nodes = new Map();
	constructor(image, listenerName) {
		this.#image = image;
		this.#listenerName = listenerName;
	}
	add(leader) {
		if (this.#nodes.has(leader.leaderId)) return;
		const node = nodeOf(this.#image.brokers.get(leader.leaderId), this.#listenerName);
		if (node !== void 0) this.#nodes.set(leader.leaderId, node);
	}
	leaderOf(topicId, partition) {
		const image = partitionOf(this.#image.topicsById.get(topicId), partition);
		if (image === void 0 || image.leader < 0) return void 0;
		return {
			leaderId: image.leader,
			leaderEpoch: image.leaderEpoch
		};
	}
	get nodes() {
		return [...this.#nodes.values()];
	}
};
const partitionOf = (topic, partition) => topic?.partitions[partition];
// packages/broker/src/transactions/produce-gate.ts
function throughGate(connection, append) {
	const appended = connection.produceGate?.then(append) ?? append();
	if (!(appended instanceof Promise)) return appended.answer;
	const open = () => {
		if (connection.produceGate === gate) connection.produceGate = void 0;
	};
	const gate = appended.then(open, open);
	connection.produceGate = gate;
	return appended.then(({ answer }) => answer);
}
// packages/broker/src/transactions/verified-batches.ts
const abortableVersionMin = 11;
const addingVersionMin = 12;
const noSingleProducer = {
	kind: "refused",
	errorCode: errorCodes.INVALID_PRODUCER_ID_MAPPING,
	errorMessage: "the transactional batches of a request must all have the same producer id and epoch"
};
const abandoned = {
	kind: "refused",
	errorCode: errorCodes.NETWORK_EXCEPTION,
	errorMessage: "the connection was closed while the batch waited"
};
function withVerifiedBatches(verification, { transactionalId, apiVersion, connection, batches }, append) {
	const partitions = batches.filter(({ header }) => header.isTransactional);
	if (partitions[0] === void 0) return append(batches);
	const refuseAll = (verdict) => append(judged(batches, partitions.map(() => verdict)));
	if (connection.closed) return refuseAll(abandoned);
	const { producerId, producerEpoch } = partitions[0].header;
	if (!partitions.every(({ header }) => header.producerId === producerId && header.producerEpoch === producerEpoch) || producerId < 0 || producerEpoch < 0) return refuseAll(noSingleProducer);
	const request = {
		transactionalId,
		producerId,
		producerEpoch,
		addsPartitions: apiVersion >= addingVersionMin,
		knowsAbortable: apiVersion >= abortableVersionMin,
		partitions
	};
	const finish = (verdicts) => {
		if (connection.closed) return refuseAll(abandoned);
		const appended = append(judged(batches, verdicts));
		verification.onAppended(request);
		return appended;
	};
	const verdicts = verification.verify(request);
	return verdicts instanceof Promise ? verdicts.then(finish) : finish(verdicts);
}
function judged(batches, verdicts) {
	let next = 0;
	return batches.map((part) => {
		if (!part.header.isTransactional) return part;
		const verdict = verdicts[next++];
		return verdict.kind === "guarded" ? {
			...part,
			guard: verdict.guard
		} : {
			...part,
			refusal: verdict
		};
	});
}
// packages/broker/src/api/handler.ts
function handler(definition) {
	return definition;
}
// packages/broker/src/api/00-produce.ts
const timeoutMaxMs$1 = 9e5;
const unpackedBytesMax = 268435456;
const produce = handler({
	api: apis.produce,
	versions: {
		min: 3,
		max: 13
	},
	handle: (request, context) => {
		if (request.transactionalId !== null || context.connection.produceGate !== void 0) return throughGate(context.connection, () => verifyAndAppend(request, context));
		const { topics, batches } = checkRequest(request, context);
		return append(request, topics, batches, context);
	},
	errorResponse: ({ topicData }, errorCode) => ({
		throttleTimeMs: 0,
		responses: topicData.map(({ name, topicId, partitionData }) => ({
			name,
			topicId,
			partitionResponses: partitionData.map(({ index }) => failed$14(index, errorCode))
		}))
	})
});
function verifyAndAppend(request, context) {
	const { topics, batches } = checkRequest(request, context);
	const { transactionalId } = request;
	if (transactionalId === null) return { answer: append(request, topics, batches, context) };
	const { verification, connection, header } = context;
	return withVerifiedBatches(verification, {
		transactionalId,
		apiVersion: header.apiVersion,
		connection,
		batches
	}, (verified) => ({ answer: append(request, topics, verified, context) }));
}
function append(request, topics, batches, context) {
	const acknowledged = context.replicas.produces.append({
		acks: request.acks,
		timeoutMs: Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs$1),
		partitions: batches
	});
	giveBackRecords(request);
	const finish = request.acks === 0 ? closeOnError : answer$2;
	return acknowledged.then((results) => finish(topics, results, context));
}
function giveBackRecords({ topicData }) {
	for (const { partitionData } of topicData) for (const { records } of partitionData) if (records !== null) giveBack(records);
}
function checkRequest(request, context) {
	const image = context.image();
	const byId = context.header.apiVersion >= 13;
	const batches = [];
	const unpacking = { leftBytes: unpackedBytesMax };
	return {
		topics: request.topicData.map(({ name, topicId, partitionData }) => {
			const topic = byId ? image.topicsById.get(topicId) : image.topicsByName.get(name);
			return {
				name,
				topicId,
				partitions: partitionData.map((partition) => {
					const { index, records } = partition;
					const sizeBytes = records?.length ?? 0;
					const checked = checkPartition(request, topic, partition, unpacking, context);
					if ("errorCode" in checked) return {
						topic,
						index,
						sizeBytes,
						recordCount: 0,
						outcome: checked
					};
					batches.push(checked);
					const { recordCount } = checked.header;
					return {
						topic,
						index,
						sizeBytes,
						recordCount,
						outcome: batches.length - 1
					};
				})
			};
		}),
		batches
	};
}
function checkPartition(request, topic, partition, unpacking, context) {
	const { index } = partition;
	if (request.acks !== 0 && request.acks !== 1 && request.acks !== -1) return failed$14(index, errorCodes.INVALID_REQUIRED_ACKS);
	if (topic === void 0) {
		const byId = context.header.apiVersion >= 13;
		return failed$14(index, byId ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	}
	if (internalTopics.has(topic.name)) return failed$14(index, errorCodes.INVALID_TOPIC_EXCEPTION, `${topic.name} is written by brokers alone`);
	if (partitionOf(topic, index) === void 0) return failed$14(index, errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	return checkBatch(request, topic, partition, unpacking, context);
}
function checkBatch(request, topic, { index, records }, unpacking, context) {
	const config = topicConfig(context.image(), context.config, context.nodeId, topic.name);
	const nowMs = context.clock.wallMs();
	const checked = validateProduceBatch(records, {
		apiVersion: context.header.apiVersion,
		maxMessageBytes: config.maxMessageBytes,
		compactedTopic: config.cleanupPolicy.includes("compact"),
		timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
		timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
		timestampType: config.messageTimestampType === "LogAppendTime" ? "logAppendTime" : "createTime",
		nowMs,
		unpacking,
		inspectCompressed: context.config.inspectCompressed || config.compressionType !== "producer"
	});
	if (!checked.ok) return failed$14(index, checked.errorCode, checked.errorMessage, checked.recordErrors);
	if (checked.header.isTransactional && request.transactionalId === null) return failed$14(index, errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
	const stored = recompress(records, checked.header, config);
	if (stored.kind === "refused") return failed$14(index, stored.errorCode, stored.errorMessage);
	const { batch, header } = stored;
	return {
		topicId: topic.id,
		partition: index,
		batch,
		header
	};
}
const failed$14 = (index, errorCode, errorMessage = null, recordErrors = []) => ({
	index,
	errorCode,
	errorMessage,
	recordErrors,
	baseOffset: -1,
	logAppendTimeMs: -1,
	logStartOffset: -1
});
function answer$2(topics, results, context) {
	const hints = new LeaderHints(context.image(), context.connection.listenerName);
	return {
		responses: topics.map(({ name, topicId, partitions }) => ({
			name,
			topicId,
			partitionResponses: partitions.map((checked) => answerPartition(checked, results, hints, context))
		})),
		throttleTimeMs: 0,
		nodeEndpoints: hints.nodes
	};
}
function answerPartition(checked, results, hints, context) {
	const { topic, index, outcome } = checked;
	if (typeof outcome !== "number") {
		count$1(checked, outcome.errorCode, context);
		return outcome;
	}
	const result = results[outcome];
	count$1(checked, result.errorCode, context);
	const partition = {
		index,
		errorCode: result.errorCode,
		errorMessage: result.errorMessage,
		recordErrors: [],
		baseOffset: result.baseOffset,
		logAppendTimeMs: result.logAppendTimeMs,
		logStartOffset: result.logStartOffset
	};
	if (result.errorCode !== errorCodes.NOT_LEADER_OR_FOLLOWER) return partition;
	const leader = result.currentLeader ?? (topic && hints.leaderOf(topic.id, index));
	if (leader === void 0) return partition;
	hints.add(leader);
	return {
		...partition,
		currentLeader: leader
	};
}
function closeOnError(topics, results, context) {
	const hints = new LeaderHints(context.image(), context.connection.listenerName);
	for (const { partitions } of topics) for (const checked of partitions) {
		const { errorCode } = answerPartition(checked, results, hints, context);
		if (errorCode !== errorCodes.NONE) throw new CloseConnection(`produce with acks 0 failed: ${errorCode}`);
	}
	return null;
}
function count$1(checked, errorCode, { metrics }) {
	const ofTopic = checked.topic === void 0 ? void 0 : metrics.ofTopic(checked.topic.name);
	for (const topic of ofTopic === void 0 ? [metrics.allTopics] : [metrics.allTopics, ofTopic]) {
		topic.produceRequests.add();
		if (errorCode === errorCodes.MESSAGE_TOO_LARGE) topic.bytesRejected.add(checked.sizeBytes);
		if (errorCode !== errorCodes.NONE) topic.failedProduceRequests.add();
		else {
			topic.messagesIn.add(checked.recordCount);
			topic.bytesIn.add(checked.sizeBytes);
		}
	}
}
// packages/broker/src/near-replica.ts
function nearReplica({ image, replicas, nodeId }, { topicId, partition, fetchOffset }, rack) {
	const { brokers } = image();
	if (brokers.get(nodeId)?.rack === rack) return null;
	return replicas.reads.followersWith(topicId, partition, fetchOffset).find((id) => {
		const broker = brokers.get(id);
		return broker?.rack === rack && !broker.fenced;
	}) ?? null;
}
// packages/broker/src/api/01-fetch.ts
const waitMaxMs$1 = 3e5;
const answerMaxBytes = 4194304;
const fetch = handler({
	api: apis.fetch,
	versions: {
		min: 4,
		max: 18
	},
	handle: async (request, context) => {
		const { consumerSessions, connection, header } = context;
		const about = consumerSessions.fetch(request, header.apiVersion >= 13, connection);
		if (about.kind === "refused") return failedSession(about.errorCode);
		const topics = about.kind === "full" ? request.topics : about.session.topics();
		const plan = planReads({
			...request,
			topics
		}, context);
		const maxBytes = Math.min(Math.max(request.maxBytes, 0), context.config.fetchMaxBytes, answerMaxBytes);
		const { responses, ...rest } = answer$1(plan, await context.replicas.reads.fetch({
			maxWaitMs: plan.isUrgent ? 0 : Math.min(Math.max(request.maxWaitMs, 0), waitMaxMs$1),
			minBytes: Math.min(Math.max(request.minBytes, 0), maxBytes),
			maxBytes,
			isolation: request.isolationLevel === 1 ? "readCommitted" : "readUncommitted",
			allowFollower: context.header.apiVersion >= 11,
			partitions: plan.reads
		}, context.connection), context);
		const news = about.session?.news(responses) ?? responses;
		return {
			...rest,
			sessionId: about.session?.sessionId ?? 0,
			responses: about.kind === "full" ? responses : news
		};
	},
	errorResponse: ({ topics }, errorCode) => sessionErrors.has(errorCode) ? failedSession(errorCode) : {
		throttleTimeMs: 0,
		responses: topics.map(({ topic, topicId, partitions }) => ({
			topic,
			topicId,
			partitions: partitions.map(({ partition }) => failed$13(partition, errorCode))
		}))
	}
});
function planReads(request, context) {
	const image = context.image();
	const { apiVersion } = context.header;
	const replicaId = apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId;
	const reads = [];
	const rack = context.config.readsByRack && apiVersion >= 11 ? request.rackId : "";
	let isUrgent = false;
	return {
		reads,
		topics: request.topics.map((topicRequest) => {
			const byId = apiVersion >= 13;
			const topic = byId ? image.topicsById.get(topicRequest.topicId) : image.topicsByName.get(topicRequest.topic);
			const unknown = byId ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
			return {
				request: topicRequest,
				slots: topicRequest.partitions.map((asked) => {
					const slot = {
						partitionIndex: asked.partition,
						topicName: topic?.name ?? null
					};
					const refused = (errorCode) => ({
						...slot,
						outcome: {
							kind: "refused",
							errorCode
						}
					});
					if (replicaId >= 0) return refused(errorCodes.TOPIC_AUTHORIZATION_FAILED);
					if (topic === void 0) return refused(unknown);
					if (partitionOf(topic, asked.partition) === void 0) return refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
					const read = {
						topicId: topic.id,
						partition: asked.partition,
						fetchOffset: asked.fetchOffset,
						currentLeaderEpoch: asked.currentLeaderEpoch,
						lastFetchedEpoch: asked.lastFetchedEpoch,
						maxBytes: Math.max(asked.partitionMaxBytes, 0)
					};
					const replica = rack === "" ? null : nearReplica(context, read, rack);
					const here = replica === null ? void 0 : context.replicas.partition(topic.id, asked.partition);
					if (replica !== null && here !== void 0) {
						isUrgent = true;
						return {
							...slot,
							outcome: {
								kind: "elsewhere",
								replica,
								partition: here
							}
						};
					}
					reads.push(read);
					return {
						...slot,
						outcome: {
							kind: "reads",
							at: reads.length - 1
						}
					};
				})
			};
		}),
		isUrgent
	};
}
function answer$1(plan, results, context) {
	const hints = new LeaderHints(context.image(), context.connection.listenerName);
	let sizeBytes = 0;
	for (const { records } of results) sizeBytes += records.length;
	context.metrics.consumerFetchBytes.record(sizeBytes);
	const responses = plan.topics.map(({ request, slots }) => ({
		topic: request.topic,
		topicId: request.topicId,
		partitions: slots.map((slot) => {
			const partition = partitionAnswer$1(slot, plan, results, hints);
			count(slot.topicName, partition, context);
			return partition;
		})
	}));
	return {
		throttleTimeMs: 0,
		errorCode: errorCodes.NONE,
		sessionId: 0,
		responses,
		nodeEndpoints: hints.nodes
	};
}
function partitionAnswer$1({ partitionIndex, outcome }, { reads }, results, hints) {
	switch (outcome.kind) {
		case "refused": return failed$13(partitionIndex, outcome.errorCode);
		case "elsewhere": {
			const { highWatermark, lastStableOffset, logStartOffset } = outcome.partition;
			const told = {
				highWatermark,
				lastStableOffset,
				logStartOffset
			};
			const preferredReadReplica = outcome.replica;
			return {
				...failed$13(partitionIndex, errorCodes.NONE),
				...told,
				preferredReadReplica
			};
		}
		case "reads": return describe$2(reads[outcome.at], results[outcome.at], hints);
	}
}
const sessionErrors = new Set([
	errorCodes.FETCH_SESSION_ID_NOT_FOUND,
	errorCodes.INVALID_FETCH_SESSION_EPOCH,
	errorCodes.FETCH_SESSION_TOPIC_ID_ERROR
]);
const failedSession = (errorCode) => ({
	throttleTimeMs: 0,
	errorCode,
	sessionId: 0,
	responses: []
});
const failed$13 = (partitionIndex, errorCode) => ({
	partitionIndex,
	errorCode,
	highWatermark: -1,
	lastStableOffset: -1,
	logStartOffset: -1,
	abortedTransactions: isUnknown(errorCode) ? [] : null,
	preferredReadReplica: -1,
	records: emptyBytes
});
const isUnknown = (errorCode) => errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION || errorCode === errorCodes.UNKNOWN_TOPIC_ID;
function describe$2(read, result, hints) {
	const partition = {
		partitionIndex: read.partition,
		errorCode: result.errorCode,
		highWatermark: result.highWatermark,
		lastStableOffset: result.lastStableOffset,
		logStartOffset: result.logStartOffset,
		abortedTransactions: isUnknown(result.errorCode) ? [] : result.abortedTransactions,
		preferredReadReplica: -1,
		records: result.records
	};
	if (result.diverging !== null) return {
		...partition,
		divergingEpoch: result.diverging
	};
	const leader = result.errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER || result.errorCode === errorCodes.FENCED_LEADER_EPOCH ? result.currentLeader ?? hints.leaderOf(read.topicId, read.partition) : void 0;
	if (leader === void 0) return partition;
	hints.add(leader);
	return {
		...partition,
		currentLeader: leader
	};
}
function count(topicName, partition, { metrics }) {
	const ofTopic = topicName === null ? void 0 : metrics.ofTopic(topicName);
	for (const topic of ofTopic === void 0 ? [metrics.allTopics] : [metrics.allTopics, ofTopic]) {
		topic.fetchRequests.add();
		topic.bytesOut.add(partition.records?.length ?? 0);
		if (partition.errorCode !== errorCodes.NONE) topic.failedFetchRequests.add();
	}
}
// packages/broker/src/api/duplicates.ts
function duplicatesOf(items) {
	const seen = new Set();
	const twice = new Set();
	for (const item of items) (seen.has(item) ? twice : seen).add(item);
	return twice;
}
function partitionsByTopic(topics) {
	const asked = new Map();
	for (const [name, partitions] of topics) {
		const ofTopic = asked.get(name) ?? new Set();
		asked.set(name, ofTopic);
		for (const partition of partitions) ofTopic.add(partition);
	}
	return asked;
}
// packages/broker/src/api/02-list-offsets.ts
const sinceVersion = new Map([
	[-1, 1],
	[-2, 1],
	[-3, 7],
	[-4, 8],
	[-5, 9],
	[-6, 11]
]);
const earliestPendingUpload = -6;
const latestTiered = -5;
const listOffsets = handler({
	api: apis.listOffsets,
	versions: {
		min: 1,
		max: 11
	},
	handle: async (request, context) => {
		const duplicates = duplicatesOf(request.topics.flatMap(({ name, partitions }) => partitions.map((p) => `${name}-${p.partitionIndex}`)));
		const topics = [];
		for (const { name, partitions } of request.topics) {
			const answers = [];
			for (const partition of partitions) answers.push(duplicates.has(`${name}-${partition.partitionIndex}`) ? failed$12(partition.partitionIndex, errorCodes.INVALID_REQUEST) : await lookUp(name, partition, request, context));
			topics.push({
				name,
				partitions: answers
			});
		}
		return {
			throttleTimeMs: 0,
			topics
		};
	},
	errorResponse: ({ topics }, errorCode) => ({ topics: topics.map(({ name, partitions }) => ({
		name,
		partitions: partitions.map(({ partitionIndex }) => failed$12(partitionIndex, errorCode))
	})) })
});
async function lookUp(topicName, { partitionIndex, timestamp, currentLeaderEpoch }, request, context) {
	const topic = context.image().topicsByName.get(topicName);
	if (topic === void 0 || partitionOf(topic, partitionIndex) === void 0) return failed$12(partitionIndex, errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	if (timestamp < 0 && context.header.apiVersion < (sinceVersion.get(timestamp) ?? Number.POSITIVE_INFINITY)) return failed$12(partitionIndex, errorCodes.UNSUPPORTED_VERSION);
	const found = await context.replicas.reads.listOffsetLater({
		topicId: topic.id,
		partition: partitionIndex,
		timestamp: timestamp === earliestPendingUpload ? latestTiered : timestamp,
		isolation: request.isolationLevel === 1 ? "readCommitted" : "readUncommitted",
		currentLeaderEpoch
	});
	return {
		partitionIndex,
		errorCode: found.errorCode,
		timestamp: found.timestampMs,
		offset: found.offset,
		leaderEpoch: found.leaderEpoch
	};
}
const failed$12 = (partitionIndex, errorCode) => ({
	partitionIndex,
	errorCode,
	timestamp: -1,
	offset: -1,
	leaderEpoch: -1
});
// packages/broker/src/authorized-operations.ts
const operation = {
	read: 3,
	write: 4,
	create: 5,
	delete: 6,
	alter: 7,
	describe: 8,
	clusterAction: 9,
	describeConfigs: 10,
	alterConfigs: 11,
	idempotentWrite: 12
};
const bits = (operations) => operations.reduce((all, code) => all | 1 << code, 0);
const notAsked = -0x80000000;
const clusterOperations = bits([
	operation.create,
	operation.alter,
	operation.describe,
	operation.clusterAction,
	operation.describeConfigs,
	operation.alterConfigs,
	operation.idempotentWrite
]);
const topicOperations = bits([
	operation.read,
	operation.write,
	operation.create,
	operation.delete,
	operation.alter,
	operation.describe,
	operation.describeConfigs,
	operation.alterConfigs
]);
const groupOperations = bits([
	operation.read,
	operation.delete,
	operation.describe,
	operation.describeConfigs,
	operation.alterConfigs
]);
// packages/broker/src/partition-views.ts
var PartitionViews = class {
	#image;
	#listenerName;
	#states = new Map();
	#offline = new Map();
	constructor(image, listenerName) {
		this.#image = image;
		this.#listenerName = listenerName;
	}
	of({ partition, leader, leaderEpoch, replicas, isr }) {
		const state = this.#stateOf(leader);
		return {
			errorCode: errorOfLeader[state],
			partitionIndex: partition,
			leaderId: state === "reachable" ? leader : -1,
			leaderEpoch,
			replicaNodes: replicas,
			isrNodes: isr,
			offlineReplicas: this.#offlineOf(replicas)
		};
	}
	#stateOf(id) {
		let state = this.#states.get(id);
		if (state === void 0) {
			const endpoint = endpointOf(this.#image.brokers.get(id), this.#listenerName);
			if (!isAlive(this.#image, id)) state = "down";
			else state = endpoint === void 0 ? "elsewhere" : "reachable";
			this.#states.set(id, state);
		}
		return state;
	}
	#offlineOf(replicas) {
		let offline = this.#offline.get(replicas);
		if (offline === void 0) {
			offline = replicas.filter((id) => this.#stateOf(id) !== "reachable");
			this.#offline.set(replicas, offline);
		}
		return offline;
	}
};
const errorOfLeader = {
	reachable: errorCodes.NONE,
	elsewhere: errorCodes.LISTENER_NOT_FOUND,
	down: errorCodes.LEADER_NOT_AVAILABLE
};
const failedTopic = (errorCode, name, topicId) => ({
	errorCode,
	name,
	topicId,
	isInternal: name !== null && internalTopics.has(name),
	partitions: [],
	topicAuthorizedOperations: notAsked
});
// packages/broker/src/api/03-metadata.ts
const metadata = handler({
	api: apis.metadata,
	versions: {
		min: 0,
		max: 13
	},
	handle: (request, context) => {
		const { brokers, controllerId } = clusterView(context);
		const withClusterOperations = request.includeClusterAuthorizedOperations;
		return {
			throttleTimeMs: 0,
			brokers,
			clusterId: context.clusterId,
			controllerId,
			topics: topicAnswers(request, context),
			clusterAuthorizedOperations: withClusterOperations ? clusterOperations : notAsked,
			errorCode: errorCodes.NONE
		};
	},
	errorResponse: ({ topics }, errorCode, image) => ({
		brokers: [],
		topics: (topics ?? []).map(({ name, topicId }) => {
			const topic = name === null ? image.topicsById.get(topicId) : image.topicsByName.get(name);
			return failedTopic(errorCode, name ?? topic?.name ?? null, topic?.id ?? topicId);
		})
	})
});
function topicAnswers(request, context) {
	const image = context.image();
	const operations = request.includeTopicAuthorizedOperations ? topicOperations : notAsked;
	const views = new PartitionViews(image, context.connection.listenerName);
	const describe = (topic) => describeTopic(topic, views, operations, context.header.apiVersion);
	const { topics } = request;
	if (topics === null || context.header.apiVersion === 0 && topics.length === 0) return [...image.topicsByName.values()].map(describe);
	const answers = [];
	const seen = new Set();
	for (const { name, topicId } of topics) {
		const asked = name ?? topicId;
		if (seen.has(asked)) continue;
		seen.add(asked);
		if (context.header.apiVersion < 12 && (name === null || topicId !== "AAAAAAAAAAAAAAAAAAAAAA")) {
			answers.push(failedTopic(errorCodes.INVALID_REQUEST, name ?? "", topicId));
			continue;
		}
		const topic = name === null ? image.topicsById.get(topicId) : image.topicsByName.get(name);
		if (topic !== void 0) answers.push(describe(topic));
		else if (name === null) answers.push(failedTopic(errorCodes.UNKNOWN_TOPIC_ID, null, topicId));
		else answers.push(failedTopic(missing(name, request, context), name, zeroUuid));
	}
	return answers;
}
function missing(name, request, context) {
	if (context.config.autoCreateTopicsEnable && request.allowAutoTopicCreation) return context.topicCreator.requested(name);
	return topicNameProblem(name) === null ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCodes.INVALID_TOPIC_EXCEPTION;
}
function describeTopic(topic, views, operations, apiVersion) {
	return {
		errorCode: errorCodes.NONE,
		name: topic.name,
		topicId: topic.id,
		isInternal: internalTopics.has(topic.name),
		partitions: topic.partitions.map((partition) => forVersion(views.of(partition), apiVersion)),
		topicAuthorizedOperations: operations
	};
}
function forVersion(answer, apiVersion) {
	if (apiVersion === 0) return withoutOffline(answer);
	return apiVersion < 6 && answer.errorCode === errorCodes.LISTENER_NOT_FOUND ? {
		...answer,
		errorCode: errorCodes.LEADER_NOT_AVAILABLE
	} : answer;
}
function withoutOffline(answer) {
	const offline = new Set(answer.offlineReplicas);
	if (offline.size === 0) return answer;
	const online = (id) => !offline.has(id);
	return {
		...answer,
		errorCode: answer.errorCode === errorCodes.NONE ? errorCodes.REPLICA_NOT_AVAILABLE : answer.errorCode,
		replicaNodes: answer.replicaNodes.filter(online),
		isrNodes: answer.isrNodes.filter(online)
	};
}
// packages/broker/src/api/offset-commits.ts
const exists = (found, partition) => partitionOf(found, partition) !== void 0;
const existingOffsets = (topic, found) => ({
	name: found?.name ?? topic.name,
	partitions: topic.partitions.filter((partition) => exists(found, partition.partitionIndex)).map((partition) => ({
		partition: partition.partitionIndex,
		offset: partition.committedOffset,
		leaderEpoch: partition.committedLeaderEpoch,
		metadata: partition.committedMetadata
	}))
});
function partitionErrors(topic, found, codeAt, missing = errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
	let next = 0;
	return topic.partitions.map(({ partitionIndex }) => ({
		partitionIndex,
		errorCode: exists(found, partitionIndex) ? codeAt(next++) ?? errorCodes.UNKNOWN_SERVER_ERROR : missing
	}));
}
// packages/broker/src/api/08-offset-commit.ts
const firstVersionWithGroupIdNotFound = 9;
const firstVersionWithTopicIds$1 = 10;
const offsetCommit = handler({
	api: apis.offsetCommit,
	versions: {
		min: 2,
		max: 10
	},
	handle: async (request, context) => {
		const { apiVersion } = context.header;
		const image = context.image();
		const found = request.topics.map((topic) => apiVersion >= firstVersionWithTopicIds$1 ? image.topicsById.get(topic.topicId) : image.topicsByName.get(topic.name));
		const committed = await context.groups.commitOffsets({
			groupId: request.groupId,
			generationId: request.generationIdOrMemberEpoch,
			memberId: request.memberId,
			groupInstanceId: request.groupInstanceId,
			retentionTimeMs: request.retentionTimeMs,
			knowsGroupIdNotFound: apiVersion >= firstVersionWithGroupIdNotFound,
			topics: request.topics.map((topic, at) => existingOffsets(topic, found[at]))
		});
		return {
			throttleTimeMs: 0,
			topics: request.topics.map((topic, at) => ({
				name: topic.name,
				topicId: topic.topicId,
				partitions: partitionErrors(topic, found[at], (index) => committed.topics[at]?.partitions[index]?.errorCode, found[at] ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : unknownTopic(context))
			}))
		};
	},
	errorResponse: ({ topics }, errorCode) => ({ topics: topics.map(({ name, topicId, partitions }) => ({
		name,
		topicId,
		partitions: partitions.map(({ partitionIndex }) => ({
			partitionIndex,
			errorCode
		}))
	})) })
});
const unknownTopic = (context) => context.header.apiVersion >= firstVersionWithTopicIds$1 ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
// packages/broker/src/api/09-offset-fetch.ts
const firstVersionWithGroupErrors = 2;
const firstVersionWithGroups = 8;
const firstVersionWithTopicIds = 10;
const offsetFetch = handler({
	api: apis.offsetFetch,
	versions: {
		min: 1,
		max: 10
	},
	handle: (request, context) => {
		const { apiVersion } = context.header;
		if (apiVersion >= firstVersionWithGroups) return {
			throttleTimeMs: 0,
			groups: request.groups.map((group) => fetchGroup(group, request.requireStable, context))
		};
		const { groupId, requireStable } = request;
		const wanted = request.topics?.map(({ name, partitionIndexes }) => ({
			name,
			partitions: partitionIndexes
		}));
		const { errorCode, topics } = context.groups.fetchOffsets({
			groupId,
			requireStable,
			topics: wanted ?? null
		});
		return {
			throttleTimeMs: 0,
			errorCode,
			topics: apiVersion < firstVersionWithGroupErrors && errorCode !== errorCodes.NONE ? spread(request.topics ?? [], errorCode) : topics.map((topic) => ({
				name: topic.name,
				partitions: topic.partitions.map(partitionAnswer)
			}))
		};
	},
	errorResponse: ({ topics, groups }, errorCode) => ({
		topics: spread(topics ?? [], errorCode),
		errorCode,
		groups: groups.map(({ groupId }) => ({
			groupId,
			topics: [],
			errorCode
		}))
	})
});
function fetchGroup(group, requireStable, context) {
	const byId = context.header.apiVersion >= firstVersionWithTopicIds;
	const image = context.image();
	const named = group.topics?.map((topic) => ({
		...topic,
		name: byId ? image.topicsById.get(topic.topicId)?.name : topic.name
	}));
	const { errorCode, topics } = context.groups.fetchOffsets({
		groupId: group.groupId,
		requireStable,
		topics: named?.flatMap(({ name, partitionIndexes }) => name === void 0 ? [] : [{
			name,
			partitions: partitionIndexes
		}]) ?? null
	});
	const { groupId } = group;
	if (errorCode !== errorCodes.NONE) return {
		groupId,
		errorCode,
		topics: []
	};
	const unknown = (named ?? []).filter((topic) => topic.name === void 0);
	return {
		groupId,
		errorCode,
		topics: [...(byId ? withTopicIds(topics, image) : topics).map((topic) => ({
			...topic,
			partitions: topic.partitions.map(partitionAnswer)
		})), ...unknown.map(({ topicId, partitionIndexes }) => ({
			name: "",
			topicId,
			partitions: partitionIndexes.map((each) => noOffset$2(each, errorCodes.UNKNOWN_TOPIC_ID))
		}))]
	};
}
function withTopicIds(topics, image) {
	return topics.flatMap((topic) => {
		const topicId = image.topicsByName.get(topic.name)?.id;
		return topicId === void 0 ? [] : [{
			...topic,
			topicId
		}];
	});
}
const partitionAnswer = (fetched) => ({
	partitionIndex: fetched.partition,
	committedOffset: fetched.offset,
	committedLeaderEpoch: fetched.leaderEpoch,
	metadata: fetched.metadata,
	errorCode: fetched.errorCode
});
const spread = (topics, errorCode) => topics.map(({ name, partitionIndexes }) => ({
	name,
	partitions: partitionIndexes.map((partition) => noOffset$2(partition, errorCode))
}));
const noOffset$2 = (partitionIndex, errorCode) => ({
	partitionIndex,
	committedOffset: -1,
	committedLeaderEpoch: -1,
	metadata: "",
	errorCode
});
// packages/broker/src/api/10-find-coordinator.ts
const keyTypes = {
	group: 0,
	transaction: 1
};
const firstVersionWithKeys = 4;
const findCoordinator = handler({
	api: apis.findCoordinator,
	versions: {
		min: 0,
		max: 6
	},
	handle: (request, context) => {
		const topic = placementOf(request.keyType, context)?.topic;
		if (!topic || context.image().topicsByName.has(topic.name)) return answer(request, context);
		return untilCreated(topic, context).then(() => answer(request, context));
	},
	errorResponse: ({ coordinatorKeys }, errorCode) => ({
		...none(errorCode, null),
		coordinators: coordinatorKeys.map((key) => ({
			key,
			...none(errorCode, null)
		}))
	})
});
function placementOf(keyType, { config, groups, transactions }) {
	if (keyType === keyTypes.group) return {
		topic: config.consumerOffsetsTopic,
		keys: groups
	};
	if (keyType !== keyTypes.transaction) return null;
	return {
		topic: config.transactionStateTopic,
		keys: transactions.coordinator
	};
}
async function untilCreated(topic, context) {
	const isThere = context.imageWaiters.until((image) => image.topicsByName.has(topic.name));
	const created = context.topicCreator.create(topic);
	await Promise.race([isThere, created.then((comes) => comes ? isThere : void 0)]);
}
function answer(request, context) {
	if (context.header.apiVersion < firstVersionWithKeys) return {
		throttleTimeMs: 0,
		...find(request.key, request.keyType, context)
	};
	return {
		throttleTimeMs: 0,
		coordinators: request.coordinatorKeys.map((key) => ({
			key,
			...find(key, request.keyType, context)
		}))
	};
}
function find(key, keyType, context) {
	const placement = placementOf(keyType, context);
	if (placement === null) return none(errorCodes.INVALID_REQUEST, `There are no coordinators of type ${keyType}.`);
	const image = context.image();
	const leader = (image.topicsByName.get(placement.topic.name)?.partitions)?.[placement.keys.partitionFor(key)]?.leader ?? -1;
	const endpoint = endpointOf(image.brokers.get(leader), context.connection.listenerName);
	if (endpoint === void 0 || !isAlive(image, leader)) return none(errorCodes.COORDINATOR_NOT_AVAILABLE, null);
	const { host, port } = endpoint;
	return {
		errorCode: errorCodes.NONE,
		errorMessage: null,
		nodeId: leader,
		host,
		port
	};
}
const none = (errorCode, errorMessage) => ({
	errorCode,
	errorMessage,
	nodeId: -1,
	host: "",
	port: -1
});
// packages/broker/src/api/11-join-group.ts
const firstVersionWithRequiredId = 4;
const firstVersionWithSkip = 9;
const joinGroup = handler({
	api: apis.joinGroup,
	versions: {
		min: 0,
		max: 9
	},
	handle: async (request, context) => {
		const { apiVersion, clientId } = context.header;
		return {
			throttleTimeMs: 0,
			...await context.groups.joinGroup({
				groupId: request.groupId,
				memberId: request.memberId,
				groupInstanceId: request.groupInstanceId,
				clientId: clientId ?? "",
				clientHost: clientHost(context.connection.remoteAddress),
				sessionTimeoutMs: request.sessionTimeoutMs,
				rebalanceTimeoutMs: request.rebalanceTimeoutMs,
				protocolType: request.protocolType,
				protocols: request.protocols,
				reason: request.reason,
				requireKnownMemberId: apiVersion >= firstVersionWithRequiredId,
				supportsSkippingAssignment: apiVersion >= firstVersionWithSkip
			})
		};
	},
	errorResponse: ({ memberId }, errorCode) => ({
		errorCode,
		generationId: -1,
		protocolName: "",
		leader: "",
		memberId,
		members: []
	})
});
const clientHost = (remoteAddress) => `/${remoteAddress.replace(/^::ffff:/i, "")}`;
// packages/broker/src/api/12-heartbeat.ts
const heartbeat = handler({
	api: apis.heartbeat,
	versions: {
		min: 0,
		max: 4
	},
	handle: async (request, context) => {
		const { errorCode } = await context.groups.heartbeat(request);
		return {
			throttleTimeMs: 0,
			errorCode
		};
	},
	errorResponse: (_request, errorCode) => ({ errorCode })
});
// packages/broker/src/api/13-leave-group.ts
const firstVersionWithMembers = 3;
const leaveGroup = handler({
	api: apis.leaveGroup,
	versions: {
		min: 0,
		max: 5
	},
	handle: async (request, context) => {
		const isBatched = context.header.apiVersion >= firstVersionWithMembers;
		const { errorCode, members } = await context.groups.leaveGroup({
			groupId: request.groupId,
			members: isBatched ? request.members : [{
				memberId: request.memberId,
				groupInstanceId: null,
				reason: null
			}]
		});
		if (isBatched) return {
			throttleTimeMs: 0,
			errorCode,
			members
		};
		return {
			throttleTimeMs: 0,
			errorCode: errorCode || (members[0]?.errorCode ?? errorCodes.NONE)
		};
	},
	errorResponse: ({ members }, errorCode) => ({
		errorCode,
		members: members.map(({ memberId, groupInstanceId }) => ({
			memberId,
			groupInstanceId,
			errorCode
		}))
	})
});
// packages/broker/src/api/14-sync-group.ts
const firstVersionWithProtocol = 5;
const syncGroup = handler({
	api: apis.syncGroup,
	versions: {
		min: 0,
		max: 5
	},
	handle: async (request, context) => {
		const { protocolType, protocolName } = request;
		if (context.header.apiVersion >= firstVersionWithProtocol && (protocolType === null || protocolName === null)) return failed$11(request, errorCodes.INCONSISTENT_GROUP_PROTOCOL);
		return {
			throttleTimeMs: 0,
			...await context.groups.syncGroup(request)
		};
	},
	errorResponse: failed$11
});
function failed$11(_request, errorCode) {
	return {
		throttleTimeMs: 0,
		errorCode,
		assignment: emptyBytes
	};
}
// packages/broker/src/api/15-describe-groups.ts
const firstVersionWithNotFound = 6;
const describeGroups = handler({
	api: apis.describeGroups,
	versions: {
		min: 0,
		max: 6
	},
	handle: (request, context) => {
		const hidesNotFound = context.header.apiVersion < firstVersionWithNotFound;
		return {
			throttleTimeMs: 0,
			groups: request.groups.map((groupId) => {
				const described = context.groups.describeGroup(groupId);
				const isMissing = described.errorCode === errorCodes.GROUP_ID_NOT_FOUND;
				const isServed = described.errorCode === errorCodes.NONE || isMissing;
				return {
					...described,
					errorCode: isMissing && hidesNotFound ? errorCodes.NONE : described.errorCode,
					authorizedOperations: request.includeAuthorizedOperations && isServed ? groupOperations : notAsked
				};
			})
		};
	},
	errorResponse: ({ groups }, errorCode) => ({ groups: groups.map((groupId) => ({
		errorCode,
		groupId,
		groupState: "",
		protocolType: "",
		protocolData: "",
		members: []
	})) })
});
// packages/broker/src/api/16-list-groups.ts
const listGroups = handler({
	api: apis.listGroups,
	versions: {
		min: 0,
		max: 5
	},
	handle: (request, context) => ({
		throttleTimeMs: 0,
		...context.groups.listGroups(request)
	}),
	errorResponse: (_request, errorCode) => ({
		errorCode,
		groups: []
	})
});
// packages/broker/src/api/17-sasl-handshake.ts
const saslHandshake = handler({
	api: apis.saslHandshake,
	versions: {
		min: 0,
		max: 1
	},
	handle: (_request, _context) => ({
		errorCode: errorCodes.ILLEGAL_SASL_STATE,
		mechanisms: []
	}),
	errorResponse: (_request, errorCode) => ({
		errorCode,
		mechanisms: []
	})
});
// packages/broker/src/features.ts
const transactionVersionOf = (settings) => settings.number("test.transaction.version");
const featuresOf = (settings) => [
	{
		name: "metadata.version",
		minVersion: 7,
		maxVersion: 30,
		finalizedVersion: 30
	},
	{
		name: "kraft.version",
		minVersion: 1,
		maxVersion: 1,
		finalizedVersion: 1
	},
	{
		name: "transaction.version",
		minVersion: 0,
		maxVersion: 2,
		finalizedVersion: transactionVersionOf(settings)
	}
];
// packages/broker/src/api/18-api-versions.ts
const softwarePattern = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const softwareLengthMax = 256;
const isSoftwareText = (text) => text.length <= softwareLengthMax && softwarePattern.test(text);
const advertisedFromZero = new Set([apis.produce.key]);
function advertised(handlers) {
	return [...handlers].map(({ api, versions }) => ({
		apiKey: api.key,
		minVersion: advertisedFromZero.has(api.key) ? 0 : versions.min,
		maxVersion: versions.max
	})).sort((a, b) => a.apiKey - b.apiKey);
}
const apiVersions = (table) => handler({
	api: apis.apiVersions,
	versions: {
		min: 0,
		max: 4
	},
	handle: (request, context) => {
		const { apiVersion } = context.header;
		if (apiVersion >= 3) {
			const { clientSoftwareName: name, clientSoftwareVersion: version } = request;
			if (!isSoftwareText(name) || !isSoftwareText(version)) return failed$10(request, errorCodes.INVALID_REQUEST);
			context.connection.clientSoftware = {
				name,
				version
			};
		}
		const features = featuresOf(new Settings(context.config.properties));
		const finalized = features.filter((feature) => feature.finalizedVersion > 0);
		const supported = features.filter((feature) => apiVersion >= 4 || feature.minVersion > 0);
		return {
			errorCode: errorCodes.NONE,
			apiKeys: [...table()],
			throttleTimeMs: 0,
			supportedFeatures: supported.map(({ name, minVersion, maxVersion }) => ({
				name,
				minVersion,
				maxVersion
			})),
			finalizedFeaturesEpoch: context.image().endOffset,
			finalizedFeatures: finalized.map(({ name, finalizedVersion }) => ({
				name,
				maxVersionLevel: finalizedVersion,
				minVersionLevel: finalizedVersion
			}))
		};
	},
	errorResponse: failed$10
});
function failed$10(_request, errorCode) {
	return {
		errorCode,
		apiKeys: [],
		throttleTimeMs: 0
	};
}
// packages/broker/src/forward.ts
const forwardMaxMs = 3e5;
async function forward(controller, kind, request, timeoutMs) {
	const boundedMs = Math.min(Math.max(timeoutMs, 1), forwardMaxMs);
	try {
		return {
			kind: "answered",
			response: await controller.request(kind, request, boundedMs)
		};
	} catch (error) {
		if (!(error instanceof ClusterError)) throw error;
		return {
			kind: "failed",
			errorCode: errorCodeOf(error),
			errorMessage: error.message
		};
	}
}
function inParts(topics, partitionCount) {
	const parts = [];
	let room = 0;
	for (const topic of topics) {
		const count = Math.max(1, partitionCount(topic));
		if (count > room || parts.length === 0) {
			parts.push([]);
			room = 500;
		}
		parts.at(-1)?.push(topic);
		room -= count;
	}
	return parts;
}
function errorCodeOf(error) {
	switch (error.code) {
		case "RPC_TIMEOUT":
		case "RPC_UNAVAILABLE": return errorCodes.REQUEST_TIMED_OUT;
		case "NOT_CONTROLLER":
		case "STOPPING": return errorCodes.NOT_CONTROLLER;
		case "DISK_FULL":
		case "DISK_FAILED":
		case "CORRUPT":
		case "WRONG_DIRECTORY":
		case "BAD_CONFIG":
		case "CANNOT_LISTEN":
		case "RPC_INVALID": return errorCodes.UNKNOWN_SERVER_ERROR;
	}
}
// packages/broker/src/api/audit-log.ts
const namesMax = 100;
function logChange({ logEvent, header, connection }, phrase, names, fields = {}) {
	if (names.length === 0) return;
	logEvent("info", phrase, {
		names: names.slice(0, namesMax),
		...names.length > namesMax ? { count: names.length } : {},
		...fields,
		clientId: header.clientId,
		client: connection.remoteAddress
	});
}
const doneOf = (answers) => answers.filter(({ errorCode }) => errorCode === errorCodes.NONE);
function logConfigChange(context, image, { resourceType, resourceName, changes }) {
	const overrides = image.configs.get(configKey(resourceType, resourceName));
	const told = changes.map(({ name, operation, value }) => {
		if ((resourceType === "topic" ? topicConfigs.get(name) : brokerConfigDef(name))?.sensitive !== false) return {
			name,
			operation
		};
		return {
			name,
			operation,
			before: overrides?.get(name) ?? null,
			value
		};
	});
	logChange(context, "settings changed", [`${resourceType} ${resourceName === "" ? "default" : resourceName}`], { changes: told });
}
// packages/broker/src/api/19-create-topics.ts
const createTopics = handler({
	api: apis.createTopics,
	versions: {
		min: 2,
		max: 7
	},
	handle: async (request, context) => {
		const duplicates = duplicatesOf(request.topics.map((topic) => topic.name));
		const answers = new Map();
		const wanted = [];
		for (const topic of request.topics) if (duplicates.has(topic.name)) answers.set(topic.name, failed$9(topic.name, errorCodes.INVALID_REQUEST, "Duplicate topic name."));
		else if (topic.name === "__cluster_metadata") {
			const message = `Creation of internal topic ${clusterMetadataTopic} is prohibited.`;
			answers.set(topic.name, failed$9(topic.name, errorCodes.INVALID_REQUEST, message));
		} else wanted.push(topic);
		if (wanted.length > 0) await create(wanted, request, answers, context);
		return {
			throttleTimeMs: 0,
			topics: [...answers.values()]
		};
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ name }) => failed$9(name, errorCode, null))
	})
});
async function create(wanted, request, answers, context) {
	const deadlineMs = context.clock.monotonicMs() + request.timeoutMs;
	const created = [];
	let failure = null;
	for (const part of inParts(wanted, partitionCountOf$1)) {
		const forwarded = failure ?? await forwardPart(part, request, deadlineMs, context);
		if (forwarded.kind === "answered") {
			take(forwarded.response.topics, part, created, answers, context);
			continue;
		}
		failure = forwarded;
		const { errorCode, errorMessage } = forwarded;
		for (const { name } of part) answers.set(name, failed$9(name, errorCode, errorMessage));
	}
	if (request.validateOnly) return;
	logChange(context, "topics created", created);
	await context.imageWaiters.until((image) => created.every((name) => image.topicsByName.has(name)));
}
const partitionCountOf$1 = (topic) => Math.max(topic.numPartitions, topic.assignments.length);
function forwardPart(part, { validateOnly }, deadlineMs, context) {
	const topics = part.map((topic) => ({
		name: topic.name,
		partitionCount: topic.numPartitions,
		replicationFactor: topic.replicationFactor,
		assignments: topic.assignments.map(({ partitionIndex, brokerIds }) => ({
			partition: partitionIndex,
			brokerIds
		})),
		configs: topic.configs
	}));
	const leftMs = deadlineMs - context.clock.monotonicMs();
	return forward(context.controller, "createTopics", {
		validateOnly,
		topics
	}, leftMs);
}
function take(topics, part, created, answers, context) {
	const configsByName = new Map(part.map((topic) => [topic.name, topic.configs]));
	for (const topic of topics) {
		if (topic.errorCode !== errorCodes.NONE) {
			answers.set(topic.name, failed$9(topic.name, topic.errorCode, topic.errorMessage));
			continue;
		}
		created.push(topic.name);
		answers.set(topic.name, {
			name: topic.name,
			topicId: topic.topicId,
			errorCode: errorCodes.NONE,
			errorMessage: null,
			numPartitions: topic.partitionCount,
			replicationFactor: topic.replicationFactor,
			configs: configsOfNew(configsByName.get(topic.name) ?? [], context)
		});
	}
}
const failed$9 = (name, errorCode, errorMessage) => ({
	name,
	errorCode,
	errorMessage,
	configs: []
});
function configsOfNew(overrides, context) {
	const own = new Map(overrides.map(({ name, value }) => [name, value]));
	const { config, nodeId } = context;
	return describeTopicConfigs(context.image(), config.properties, "", nodeId).map(({ name, value, readOnly, source, isSensitive }) => {
		const override = own.get(name) ?? null;
		return {
			name,
			value: override ?? value,
			readOnly,
			configSource: override === null ? source : configSources.DYNAMIC_TOPIC_CONFIG,
			isSensitive
		};
	});
}
// packages/broker/src/api/20-delete-topics.ts
const deleteTopics = handler({
	api: apis.deleteTopics,
	versions: {
		min: 1,
		max: 6
	},
	handle: async (request, context) => {
		const asked = context.header.apiVersion >= 6 ? request.topics : request.topicNames.map(byName);
		const duplicates = duplicatesOf(asked.map((topic) => resolvedId(topic, context)));
		const responses = [];
		const wanted = [];
		const refused = new Set();
		for (const topic of asked) {
			const id = resolvedId(topic, context);
			const problem = duplicates.has(id) ? "Duplicate topic name or id." : problemOf$1(topic);
			if (problem === null) wanted.push(topic);
			else if (!refused.has(id)) {
				refused.add(id);
				responses.push(failed$8(topic, errorCodes.INVALID_REQUEST, problem));
			}
		}
		const removed = wanted.length === 0 ? [] : await remove(wanted, request, context);
		return {
			throttleTimeMs: 0,
			responses: [...responses, ...removed]
		};
	},
	errorResponse: ({ topics, topicNames }, errorCode) => ({
		throttleTimeMs: 0,
		responses: [...topics, ...topicNames.map(byName)].map((topic) => failed$8(topic, errorCode, null))
	})
});
const byName = (name) => ({
	name,
	topicId: zeroUuid
});
function resolvedId({ name, topicId }, context) {
	if (name === null) return topicId;
	return context.image().topicsByName.get(name)?.id ?? `name ${name}`;
}
function problemOf$1({ name, topicId }) {
	if (name !== null && topicId !== "AAAAAAAAAAAAAAAAAAAAAA") return "You may not specify both topic name and topic id.";
	return name === null && topicId === "AAAAAAAAAAAAAAAAAAAAAA" ? "Neither topic name nor id were specified." : null;
}
async function remove(wanted, { timeoutMs }, context) {
	const { clock, controller } = context;
	const deadlineMs = clock.monotonicMs() + timeoutMs;
	const answers = [];
	let failure = null;
	for (const part of inParts(wanted, (topic) => partitionCountOf(topic, context))) {
		const topics = part.map(({ name, topicId }) => ({
			name,
			topicId: name === null ? topicId : null
		}));
		const forwarded = failure ?? await forward(controller, "deleteTopics", { topics }, deadlineMs - clock.monotonicMs());
		if (forwarded.kind === "answered") {
			for (const { name, topicId, errorCode, errorMessage } of forwarded.response.topics) answers.push({
				name,
				topicId,
				errorCode: codeFor(errorCode, context),
				errorMessage
			});
			continue;
		}
		failure = forwarded;
		const { errorCode, errorMessage } = forwarded;
		for (const topic of part) answers.push(failed$8(topic, errorCode, errorMessage));
	}
	logChange(context, "topics deleted", doneOf(answers).map(({ name, topicId }) => name ?? topicId ?? ""));
	const gone = answers.flatMap(({ errorCode, topicId }) => errorCode === errorCodes.NONE && topicId !== void 0 ? [topicId] : []);
	await context.imageWaiters.until((image) => gone.every((id) => !image.topicsById.has(id)));
	return answers;
}
const codeFor = (errorCode, { header }) => errorCode === errorCodes.TOPIC_DELETION_DISABLED && header.apiVersion < 3 ? errorCodes.INVALID_REQUEST : errorCode;
function partitionCountOf(topic, context) {
	const { topicsById, topicsByName } = context.image();
	return (topic.name ? topicsByName.get(topic.name) : topicsById.get(topic.topicId))?.partitions.length ?? 0;
}
const failed$8 = ({ name, topicId }, errorCode, errorMessage) => ({
	name,
	topicId,
	errorCode,
	errorMessage
});
// packages/broker/src/api/21-delete-records.ts
const timeoutMaxMs = 3e5;
const deleteRecords = handler({
	api: apis.deleteRecords,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => {
		const timeoutMs = Math.min(Math.max(request.timeoutMs, 0), timeoutMaxMs);
		const duplicates = duplicatesOf(request.topics.flatMap(({ name, partitions }) => partitions.map((p) => `${name}-${p.partitionIndex}`)));
		const topics = await Promise.all(request.topics.map(async ({ name, partitions }) => ({
			name,
			partitions: await Promise.all(partitions.map(async (partition) => duplicates.has(`${name}-${partition.partitionIndex}`) ? failed$7(partition, errorCodes.INVALID_REQUEST) : await deleteBelow(name, partition, timeoutMs, context)))
		})));
		logChange(context, "records deleted", topics.flatMap(({ name, partitions }) => doneOf(partitions).map(({ partitionIndex, lowWatermark }) => `${name}-${partitionIndex} below ${lowWatermark}`)));
		return {
			throttleTimeMs: 0,
			topics
		};
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ name, partitions }) => ({
			name,
			partitions: partitions.map((partition) => failed$7(partition, errorCode))
		}))
	})
});
async function deleteBelow(topicName, partition, timeoutMs, context) {
	const { partitionIndex, offset } = partition;
	const topic = context.image().topicsByName.get(topicName);
	if (topic === void 0 || partitionOf(topic, partitionIndex) === void 0) return failed$7(partition, errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	if (internalTopics.has(topicName)) return failed$7(partition, errorCodes.INVALID_TOPIC_EXCEPTION);
	const { cleanupPolicy } = topicConfig(context.image(), context.config, context.nodeId, topicName);
	if (!cleanupPolicy.includes("delete")) return failed$7(partition, errorCodes.POLICY_VIOLATION);
	const result = await context.replicas.recordDeletions.delete({
		topicId: topic.id,
		partition: partitionIndex,
		offset,
		timeoutMs
	});
	return {
		partitionIndex,
		lowWatermark: result.lowWatermark,
		errorCode: result.errorCode
	};
}
const failed$7 = ({ partitionIndex }, errorCode) => ({
	partitionIndex,
	lowWatermark: -1,
	errorCode
});
// packages/broker/src/api/fenced-code.ts
const fencedCodeFor = ({ apiVersion }, firstVersionWithFenced, errorCode) => errorCode === errorCodes.PRODUCER_FENCED && apiVersion < firstVersionWithFenced ? errorCodes.INVALID_PRODUCER_EPOCH : errorCode;
// packages/broker/src/api/22-init-producer-id.ts
const firstVersionWithFenced$3 = 4;
const initProducerId = handler({
	api: apis.initProducerId,
	versions: {
		min: 0,
		max: 5
	},
	handle: async (request, { transactions, producerIds, connection, header }) => {
		const { transactionalId, producerId, producerEpoch } = request;
		if (producerId === -1 !== (producerEpoch === -1)) return failed$6(errorCodes.INVALID_REQUEST);
		if (transactionalId !== null) {
			const response = await transactions.coordinator.initProducerId({
				...request,
				transactionalId,
				connection
			});
			return {
				throttleTimeMs: 0,
				...response,
				errorCode: fencedCodeFor(header, firstVersionWithFenced$3, response.errorCode)
			};
		}
		const next = await producerIds.next();
		return next.kind === "assigned" ? {
			throttleTimeMs: 0,
			errorCode: errorCodes.NONE,
			producerId: next.producerId,
			producerEpoch: 0
		} : failed$6(next.errorCode);
	},
	errorResponse: (_request, errorCode) => failed$6(errorCode)
});
const failed$6 = (errorCode) => ({
	throttleTimeMs: 0,
	...identityError(errorCode)
});
// packages/broker/src/api/23-offset-for-leader-epoch.ts
const offsetForLeaderEpoch = handler({
	api: apis.offsetForLeaderEpoch,
	versions: {
		min: 2,
		max: 4
	},
	handle: (request, context) => {
		const image = context.image();
		return {
			throttleTimeMs: 0,
			topics: request.topics.map(({ topic: name, partitions }) => {
				const topic = image.topicsByName.get(name);
				return {
					topic: name,
					partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
						if (topic === void 0 || partitionOf(topic, partition) === void 0) return failed$5(partition, errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
						const asked = {
							topicId: topic.id,
							partition,
							currentLeaderEpoch,
							leaderEpoch
						};
						return {
							partition,
							...context.replicas.reads.offsetForLeaderEpoch(asked)
						};
					})
				};
			})
		};
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ topic, partitions }) => ({
			topic,
			partitions: partitions.map(({ partition }) => failed$5(partition, errorCode))
		}))
	})
});
const failed$5 = (partition, errorCode) => ({
	partition,
	errorCode,
	leaderEpoch: -1,
	endOffset: -1
});
// packages/broker/src/api/24-add-partitions-to-txn.ts
const firstVersionWithFenced$2 = 2;
const firstVersionOfBrokers = 4;
const addPartitionsToTxn = handler({
	api: apis.addPartitionsToTxn,
	versions: {
		min: 0,
		max: 5
	},
	handle: async (request, context) => {
		if (context.header.apiVersion >= firstVersionOfBrokers) {
			const results = request.transactions.map(async (transaction) => ({
				transactionalId: transaction.transactionalId,
				topicResults: await add(transaction, context)
			}));
			return {
				throttleTimeMs: 0,
				errorCode: errorCodes.NONE,
				resultsByTransaction: await Promise.all(results)
			};
		}
		return {
			throttleTimeMs: 0,
			resultsByTopicV3AndBelow: await add({
				transactionalId: request.v3AndBelowTransactionalId,
				producerId: request.v3AndBelowProducerId,
				producerEpoch: request.v3AndBelowProducerEpoch,
				verifyOnly: false,
				topics: request.v3AndBelowTopics
			}, context)
		};
	},
	errorResponse: (request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode,
		resultsByTopicV3AndBelow: topicResults(request.v3AndBelowTopics, () => errorCode)
	})
});
async function add({ topics, ...transaction }, context) {
	const { header, connection } = context;
	const partitions = topics.flatMap((each) => each.partitions.map((partition) => ({
		topic: each.name,
		partition
	})));
	const areKnown = () => partitions.every((each) => problemOf(each, context) !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	if (!areKnown()) await context.imageWaiters.until(areKnown);
	const problems = partitions.map((each) => problemOf(each, context));
	if (problems.some((problem) => problem !== void 0)) return topicResults(topics, (at) => problems[at] ?? errorCodes.OPERATION_NOT_ATTEMPTED);
	const transactionVersion = header.apiVersion >= firstVersionOfBrokers ? 2 : 0;
	const codes = await context.transactions.coordinator.addPartitions({
		...transaction,
		partitions,
		transactionVersion,
		connection
	});
	return topicResults(topics, (at) => fencedCodeFor(header, firstVersionWithFenced$2, must(codes[at], "each partition has an answer")));
}
function problemOf({ topic, partition }, context) {
	const isForOffsets = topic === "__consumer_offsets" && context.header.apiVersion >= firstVersionOfBrokers;
	if (internalTopics.has(topic) && !isForOffsets) return errorCodes.TOPIC_AUTHORIZATION_FAILED;
	return partitionOf(context.image().topicsByName.get(topic), partition) !== void 0 ? void 0 : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
}
function topicResults(topics, codeAt) {
	let at = 0;
	return topics.map(({ name, partitions }) => ({
		name,
		resultsByPartition: partitions.map((partitionIndex) => ({
			partitionIndex,
			partitionErrorCode: codeAt(at++)
		}))
	}));
}
// packages/broker/src/api/25-add-offsets-to-txn.ts
const firstVersionWithFenced$1 = 2;
const addOffsetsToTxn = handler({
	api: apis.addOffsetsToTxn,
	versions: {
		min: 0,
		max: 4
	},
	handle: async ({ groupId, ...transaction }, context) => {
		const isThere = () => context.image().topicsByName.has(consumerOffsetsTopic);
		if (!isThere()) await untilCreated(context.config.consumerOffsetsTopic, context);
		if (!isThere()) return {
			throttleTimeMs: 0,
			errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE
		};
		const codes = await context.transactions.coordinator.addPartitions({
			...transaction,
			partitions: [{
				topic: consumerOffsetsTopic,
				partition: context.groups.partitionFor(groupId)
			}],
			verifyOnly: false,
			transactionVersion: 0,
			connection: context.connection
		});
		const errorCode = must(codes[0], "the partition has an answer");
		return {
			throttleTimeMs: 0,
			errorCode: fencedCodeFor(context.header, firstVersionWithFenced$1, errorCode)
		};
	},
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode
	})
});
// packages/broker/src/api/26-end-txn.ts
const firstVersionWithFenced = 2;
const firstVersionWithNewIdentity = 5;
const endTxn = handler({
	api: apis.endTxn,
	versions: {
		min: 0,
		max: 5
	},
	handle: async ({ committed, ...transaction }, { transactions, header, connection }) => {
		const response = await transactions.coordinator.endTransaction({
			...transaction,
			isCommit: committed,
			transactionVersion: header.apiVersion >= firstVersionWithNewIdentity ? 2 : 0,
			connection
		});
		return {
			throttleTimeMs: 0,
			...response,
			errorCode: fencedCodeFor(header, firstVersionWithFenced, response.errorCode)
		};
	},
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		...identityError(errorCode)
	})
});
// packages/broker/src/api/27-write-txn-markers.ts
const markersPerRequestMax = 1e3;
const writeTxnMarkers = handler({
	api: apis.writeTxnMarkers,
	versions: {
		min: 1,
		max: 2
	},
	handle: async (request, context) => {
		if (markerCountOf(request) > markersPerRequestMax) return responseTo(request, () => errorCodes.INVALID_REQUEST);
		const { clock, config } = context;
		const timeout = Promise.withResolvers();
		const cancel = clock.wakeAt(clock.monotonicMs() + config.requestTimeoutMs, () => timeout.resolve(errorCodes.REQUEST_TIMED_OUT));
		const writes = request.markers.flatMap(({ topics, transactionResult, ...fields }) => {
			const marker = {
				...fields,
				isCommit: transactionResult
			};
			return topics.flatMap(({ name, partitionIndexes }) => partitionIndexes.map((partition) => write(marker, name, partition, context)));
		});
		const codes = await Promise.all(writes.map((code) => Promise.race([code, timeout.promise])));
		cancel();
		return responseTo(request, (at) => codes[at]);
	},
	errorResponse: (request, errorCode) => responseTo(request, () => errorCode)
});
const markerCountOf = ({ markers }) => markers.flatMap(({ topics }) => topics).reduce((sum, topic) => sum + topic.partitionIndexes.length, 0);
async function write(marker, name, partition, context) {
	const topic = context.image().topicsByName.get(name);
	const state = partitionOf(topic, partition);
	if (topic === void 0 || !state?.replicas.includes(context.nodeId)) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
	if (name === "__transaction_state") return errorCodes.INVALID_TOPIC_EXCEPTION;
	if (marker.producerId < 0) return errorCodes.INVALID_REQUEST;
	if (marker.producerEpoch < 0) return errorCodes.INVALID_PRODUCER_EPOCH;
	const target = {
		topicId: topic.id,
		partition,
		leaderEpoch: state.leaderEpoch
	};
	const { errorCode } = await context.transactions.appendMarker({
		...target,
		marker
	});
	if (errorCode !== errorCodes.NONE) return errorCode;
	context.logEvent("warn", "transaction marker written by a client", {
		topic: name,
		partition,
		...marker,
		clientId: context.header.clientId,
		client: context.connection.remoteAddress
	});
	return errorCode;
}
function responseTo({ markers }, codeAt) {
	let at = 0;
	return { markers: markers.map(({ producerId, topics }) => ({
		producerId,
		topics: topics.map(({ name, partitionIndexes }) => ({
			name,
			partitions: partitionIndexes.map((partitionIndex) => ({
				partitionIndex,
				errorCode: codeAt(at++)
			}))
		}))
	})) };
}
// packages/broker/src/api/28-txn-offset-commit.ts
const firstVersionWithLoadInProgress = 2;
const firstVersionWithAbortable = 4;
const firstVersionThatAdds = 5;
const txnOffsetCommit = handler({
	api: apis.txnOffsetCommit,
	versions: {
		min: 0,
		max: 5
	},
	handle: (request, context) => throughGate(context.connection, () => verifyAndCommit(request, context)),
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ name, partitions }) => ({
			name,
			partitions: partitions.map(({ partitionIndex }) => ({
				partitionIndex,
				errorCode
			}))
		}))
	})
});
function verifyAndCommit(request, context) {
	const errorCode = context.groups.transactionalCommitError(request);
	const topicId = context.image().topicsByName.get(consumerOffsetsTopic)?.id;
	if (errorCode !== errorCodes.NONE || topicId === void 0 || context.connection.closed) {
		const refusal = refused$2(request, errorCode || errorCodes.NOT_COORDINATOR, context);
		return { answer: Promise.resolve(refusal) };
	}
	const { transactionalId, producerId, producerEpoch, groupId } = request;
	const verdicts = context.verification.verify({
		transactionalId,
		producerId,
		producerEpoch,
		addsPartitions: context.header.apiVersion >= firstVersionThatAdds,
		knowsAbortable: context.header.apiVersion >= firstVersionWithAbortable,
		partitions: [{
			topicId,
			partition: context.groups.partitionFor(groupId)
		}]
	});
	const finish = ([verdict]) => ({ answer: commit(request, verdict, context) });
	return verdicts instanceof Promise ? verdicts.then(finish) : finish(verdicts);
}
async function commit(request, verdict, context) {
	if (verdict.kind === "refused") return refused$2(request, coordinatorError(verdict.errorCode), context);
	const { topicsByName } = context.image();
	const committed = await context.groups.commitTransactionalOffsets({
		...request,
		guard: verdict.guard,
		requester: context.connection,
		topics: request.topics.map((topic) => existingOffsets(topic, topicsByName.get(topic.name)))
	});
	return {
		throttleTimeMs: 0,
		topics: request.topics.map((topic, at) => ({
			name: topic.name,
			partitions: partitionErrors(topic, topicsByName.get(topic.name), (index) => knownCode(committed.topics[at]?.partitions[index]?.errorCode, context))
		}))
	};
}
const refused$2 = (request, errorCode, context) => ({
	throttleTimeMs: 0,
	topics: request.topics.map((topic) => ({
		name: topic.name,
		partitions: partitionErrors(topic, context.image().topicsByName.get(topic.name), () => knownCode(errorCode, context))
	}))
});
const knownCode = (errorCode, { header }) => errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS && header.apiVersion < firstVersionWithLoadInProgress ? errorCodes.COORDINATOR_NOT_AVAILABLE : errorCode;
// packages/broker/src/api/29-describe-acls.ts
const describeAcls = handler({
	api: apis.describeAcls,
	versions: {
		min: 1,
		max: 3
	},
	handle: (_request, _context) => ({
		throttleTimeMs: 0,
		errorCode: errorCodes.SECURITY_DISABLED,
		errorMessage: "No Authorizer is configured on the broker",
		resources: []
	}),
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode,
		errorMessage: null,
		resources: []
	})
});
// packages/broker/src/api/alter-configs.ts
const resourceTypes = {
	topic: 2,
	broker: 4,
	brokerLogger: 8,
	clientMetrics: 16,
	group: 32
};
const refusedPlan = (errorMessage, errorCode = errorCodes.INVALID_REQUEST) => ({
	kind: "refused",
	errorCode,
	errorMessage
});
const keyOf$2 = (resource) => `${resource.resourceType} ${resource.resourceName}`;
async function alterResources(asked, validateOnly, context) {
	const duplicates = duplicatesOf(asked.map(keyOf$2));
	const answers = new Map();
	const resources = [];
	for (const resource of asked) {
		const { resourceType, resourceName } = resource;
		const plan = duplicates.has(keyOf$2(resource)) ? refusedPlan("Each resource must appear at most once.") : resource.plan;
		const kind = kindOf(resourceType);
		if (plan.kind === "refused") answers.set(keyOf$2(resource), {
			...plan,
			resourceType,
			resourceName
		});
		else if (kind === null) {
			const errorMessage = `Configurations of resource type ${resourceType} are not supported.`;
			answers.set(keyOf$2(resource), {
				errorCode: errorCodes.INVALID_REQUEST,
				errorMessage,
				resourceType,
				resourceName
			});
		} else resources.push({
			resourceType: kind,
			resourceName,
			changes: plan.changes
		});
	}
	if (resources.length > 0) for (const answer of await send(resources, validateOnly, context)) answers.set(keyOf$2(answer), answer);
	return [...answers.values()];
}
async function send(resources, validateOnly, context) {
	const { requestTimeoutMs } = context.config;
	const before = context.image();
	const forwarded = await forward(context.controller, "alterConfigs", {
		validateOnly,
		resources
	}, requestTimeoutMs);
	const outcomes = forwarded.kind === "answered" ? forwarded.response.resources : resources.map((resource) => ({
		...resource,
		errorCode: forwarded.errorCode,
		errorMessage: forwarded.errorMessage
	}));
	for (const [at, { errorCode }] of outcomes.entries()) {
		const resource = resources[at];
		if (errorCode !== errorCodes.NONE || validateOnly || resource === void 0) continue;
		logConfigChange(context, before, resource);
	}
	return outcomes.map(({ errorCode, errorMessage, resourceType, resourceName }) => ({
		errorCode,
		errorMessage,
		resourceType: resourceTypes[resourceType],
		resourceName
	}));
}
function kindOf(resourceType) {
	if (resourceType === resourceTypes.topic) return "topic";
	return resourceType === resourceTypes.broker ? "broker" : null;
}
const failedResources = ({ resources }, errorCode) => ({
	throttleTimeMs: 0,
	responses: resources.map(({ resourceType, resourceName }) => ({
		errorCode,
		errorMessage: null,
		resourceType,
		resourceName
	}))
});
// packages/broker/src/api/32-describe-configs.ts
const describeConfigs = handler({
	api: apis.describeConfigs,
	versions: {
		min: 1,
		max: 4
	},
	handle: (request, context) => {
		return {
			throttleTimeMs: 0,
			results: [...new Map(request.resources.map((resource) => [`${resource.resourceType} ${resource.resourceName}`, resource])).values()].map((resource) => describe$1(resource, request, context))
		};
	},
	errorResponse: ({ resources }, errorCode) => ({
		throttleTimeMs: 0,
		results: resources.map((resource) => failed$4(resource, errorCode, null))
	})
});
function describe$1(resource, request, context) {
	const { resourceType, resourceName, configurationKeys } = resource;
	const found = configsOf(resource, context);
	if (found.kind === "refused") return failed$4(resource, found.errorCode, found.errorMessage);
	const keys = configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys);
	const configs = found.configs.filter((config) => keys === null || keys.has(config.name)).map((config) => answerOf(config, request));
	return {
		errorCode: errorCodes.NONE,
		errorMessage: null,
		resourceType,
		resourceName,
		configs
	};
}
const failed$4 = ({ resourceType, resourceName }, errorCode, errorMessage) => ({
	errorCode,
	errorMessage,
	resourceType,
	resourceName,
	configs: []
});
const refused$1 = (errorCode, errorMessage) => ({
	kind: "refused",
	errorCode,
	errorMessage
});
function configsOf({ resourceType, resourceName }, context) {
	const image = context.image();
	const { properties } = context.config;
	if (resourceType === resourceTypes.topic) {
		const problem = topicNameProblem(resourceName);
		if (problem !== null) return refused$1(errorCodes.INVALID_TOPIC_EXCEPTION, problem);
		if (!image.topicsByName.has(resourceName)) return refused$1(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${resourceName}' does not exist.`);
		return {
			kind: "found",
			configs: describeTopicConfigs(image, properties, resourceName, context.nodeId)
		};
	}
	if (resourceType !== resourceTypes.broker) return refused$1(errorCodes.INVALID_REQUEST, `Configurations of resource type ${resourceType} are not supported.`);
	if (resourceName !== "" && resourceName !== String(context.nodeId)) {
		const message = `Unexpected broker id, expected ${context.nodeId} or empty string, but received ${resourceName}`;
		return refused$1(errorCodes.INVALID_REQUEST, message);
	}
	const brokerId = resourceName === "" ? null : context.nodeId;
	return {
		kind: "found",
		configs: describeBrokerConfigs(image, properties, brokerId)
	};
}
const answerOf = (config, request) => ({
	name: config.name,
	value: config.value,
	readOnly: config.readOnly,
	configSource: config.source,
	isSensitive: config.isSensitive,
	synonyms: request.includeSynonyms ? config.synonyms : [],
	configType: config.configType,
	documentation: request.includeDocumentation ? config.documentation : null
});
// packages/broker/src/api/33-alter-configs.ts
const alterConfigs = handler({
	api: apis.alterConfigs,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => {
		return {
			throttleTimeMs: 0,
			responses: await alterResources(request.resources.map((resource) => ({
				...resource,
				plan: planOf$1(resource, context)
			})), request.validateOnly, context)
		};
	},
	errorResponse: failedResources
});
function planOf$1({ resourceType, resourceName, configs }, context) {
	const twice = duplicatesOf(configs.map((config) => config.name));
	if (twice.size > 0) return refusedPlan(`Error due to duplicate config keys: ${[...twice].join(", ")}`);
	const kind = resourceType === resourceTypes.topic ? "topic" : "broker";
	const changes = [];
	for (const { name, value } of configs) {
		if (value === null) return refusedPlan(`Null value not supported for ${name}`);
		changes.push({
			name,
			operation: "set",
			value
		});
	}
	const kept = new Set(configs.map((config) => config.name));
	for (const name of context.image().configs.get(`${kind}:${resourceName}`)?.keys() ?? []) if (!kept.has(name)) changes.push({
		name,
		operation: "delete",
		value: null
	});
	return {
		kind: "changes",
		changes
	};
}
// packages/broker/src/api/35-describe-log-dirs.ts
const describeLogDirs = handler({
	api: apis.describeLogDirs,
	versions: {
		min: 1,
		max: 5
	},
	handle: async (request, context) => {
		const directory = await context.replicas.describeLogDirs();
		const isAsked = filterOf(request);
		const replicas = directory.replicas.filter((each) => isAsked(each.topicName, each.partition));
		const topics = Array.from(Map.groupBy(replicas, (each) => each.topicName), ([name, ofTopic]) => ({
			name,
			partitions: ofTopic.map(({ partition, sizeBytes, offsetLag }) => ({
				partitionIndex: partition,
				partitionSize: sizeBytes,
				offsetLag,
				isFutureKey: false
			}))
		}));
		return {
			throttleTimeMs: 0,
			errorCode: errorCodes.NONE,
			results: [{
				errorCode: directory.errorCode,
				logDir: context.config.logDir,
				topics,
				totalBytes: directory.volume?.totalBytes ?? -1,
				usableBytes: directory.volume?.usableBytes ?? -1
			}]
		};
	},
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode,
		results: [{
			errorCode,
			logDir: "",
			topics: []
		}]
	})
});
function filterOf({ topics }) {
	if (topics === null) return () => true;
	const asked = partitionsByTopic(topics.map(({ topic, partitions }) => [topic, partitions]));
	return (topic, partition) => asked.get(topic)?.has(partition) ?? false;
}
// packages/broker/src/api/37-create-partitions.ts
const createPartitions = handler({
	api: apis.createPartitions,
	versions: {
		min: 0,
		max: 3
	},
	handle: async (request, context) => {
		const duplicates = duplicatesOf(request.topics.map((topic) => topic.name));
		const wanted = request.topics.filter((topic) => !duplicates.has(topic.name));
		const refused = [...duplicates].map((name) => ({
			name,
			errorCode: errorCodes.INVALID_REQUEST,
			errorMessage: "Duplicate topic in request."
		}));
		const results = wanted.length === 0 ? [] : await grow(wanted, request, context);
		return {
			throttleTimeMs: 0,
			results: [...refused, ...results]
		};
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		results: topics.map(({ name }) => ({
			name,
			errorCode,
			errorMessage: null
		}))
	})
});
async function grow(wanted, { timeoutMs, validateOnly }, context) {
	const topics = wanted.map(({ name, count, assignments }) => ({
		name,
		count,
		assignments: assignments?.map(({ brokerIds }) => brokerIds) ?? null
	}));
	const forwarded = await forward(context.controller, "createPartitions", {
		validateOnly,
		topics
	}, timeoutMs);
	if (forwarded.kind === "failed") {
		const { errorCode, errorMessage } = forwarded;
		return wanted.map(({ name }) => ({
			name,
			errorCode,
			errorMessage
		}));
	}
	const results = forwarded.response.topics;
	if (!validateOnly) {
		const done = new Set(doneOf(results).map(({ name }) => name));
		const grown = topics.filter(({ name }) => done.has(name));
		logChange(context, "partitions added", grown.map(({ name, count }) => `${name} to ${count}`));
		await context.imageWaiters.until((image) => grown.every(({ name, count }) => (image.topicsByName.get(name)?.partitions.length ?? count) >= count));
	}
	return results.map(({ name, errorCode, errorMessage }) => ({
		name,
		errorCode,
		errorMessage
	}));
}
// packages/broker/src/api/42-delete-groups.ts
const deleteGroups = handler({
	api: apis.deleteGroups,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => {
		const groupIds = [...new Set(request.groupsNames)];
		const results = await Promise.all(groupIds.map(async (groupId) => ({
			groupId,
			...await context.groups.deleteGroup(groupId)
		})));
		logChange(context, "groups deleted", doneOf(results).map(({ groupId }) => groupId));
		return {
			throttleTimeMs: 0,
			results
		};
	},
	errorResponse: ({ groupsNames }, errorCode) => ({
		throttleTimeMs: 0,
		results: groupsNames.map((groupId) => ({
			groupId,
			errorCode
		}))
	})
});
// packages/broker/src/api/43-elect-leaders.ts
const electionKinds = ["preferred", "unclean"];
const electLeaders = handler({
	api: apis.electLeaders,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => {
		const kind = electionKinds[request.electionType];
		const partitions = partitionsOf(request);
		if (kind === void 0) return failed$3(partitions, errorCodes.INVALID_REQUEST, `Unknown election type ${request.electionType}.`);
		const forwarded = await forward(context.controller, "electLeaders", {
			kind,
			partitions
		}, request.timeoutMs);
		if (forwarded.kind === "failed") return failed$3(partitions, forwarded.errorCode, forwarded.errorMessage);
		const { errorCode, errorMessage, partitions: results } = forwarded.response;
		if (errorCode !== errorCodes.NONE) return failed$3(partitions, errorCode, errorMessage);
		logChange(context, "leaders elected", doneOf(results).map(({ topic, partition }) => `${topic}-${partition}`), { electionType: kind });
		return {
			throttleTimeMs: 0,
			errorCode,
			replicaElectionResults: byTopic$2(partitions === null ? results.filter((result) => result.errorCode !== errorCodes.ELECTION_NOT_NEEDED) : results)
		};
	},
	errorResponse: (request, errorCode) => failed$3(partitionsOf(request), errorCode, null)
});
const partitionsOf = ({ topicPartitions }) => topicPartitions?.flatMap(({ topic, partitions }) => [...new Set(partitions)].map((partition) => ({
	topic,
	partition
}))) ?? null;
const failed$3 = (partitions, errorCode, errorMessage) => ({
	throttleTimeMs: 0,
	errorCode,
	replicaElectionResults: byTopic$2((partitions ?? []).map((asked) => ({
		...asked,
		errorCode,
		errorMessage
	})))
});
function byTopic$2(results) {
	const topics = Map.groupBy(results, ({ topic }) => topic);
	return Array.from(topics, ([topic, ofTopic]) => ({
		topic,
		partitionResult: ofTopic.map(({ partition, errorCode, errorMessage }) => ({
			partitionId: partition,
			errorCode,
			errorMessage
		}))
	}));
}
// packages/broker/src/api/44-incremental-alter-configs.ts
const operations = [
	"set",
	"delete",
	"append",
	"subtract"
];
const incrementalAlterConfigs = handler({
	api: apis.incrementalAlterConfigs,
	versions: {
		min: 0,
		max: 1
	},
	handle: async (request, context) => {
		return {
			throttleTimeMs: 0,
			responses: await alterResources(request.resources.map((resource) => ({
				...resource,
				plan: planOf(resource)
			})), request.validateOnly, context)
		};
	},
	errorResponse: failedResources
});
function planOf({ configs }) {
	const twice = duplicatesOf(configs.map((config) => config.name));
	if (twice.size > 0) return refusedPlan(`Error due to duplicate config keys: ${[...twice].join(", ")}`);
	const changes = [];
	for (const { name, configOperation, value } of configs) {
		const operation = operations[configOperation];
		if (operation === void 0) return refusedPlan(`Unknown operation type ${configOperation} for ${name}`);
		if (operation !== "delete" && value === null) return refusedPlan(`Null value not supported for ${name}`);
		changes.push({
			name,
			operation,
			value: operation === "delete" ? null : value
		});
	}
	return {
		kind: "changes",
		changes
	};
}
// packages/broker/src/api/45-alter-partition-reassignments.ts
const alterPartitionReassignments = handler({
	api: apis.alterPartitionReassignments,
	versions: {
		min: 0,
		max: 1
	},
	handle: async (request, context) => {
		const { allowReplicationFactorChange } = request;
		const asked = askedOf(request);
		const duplicates = duplicatesOf(asked.map(keyOf$1));
		const { answers, failure } = await reassign(asked.filter((each) => !duplicates.has(keyOf$1(each))), request, context);
		for (const each of asked) {
			const errorMessage = `${each.topic}-${each.partition} is named more than once.`;
			if (duplicates.has(keyOf$1(each))) answers.push({
				...each,
				errorCode: errorCodes.INVALID_REQUEST,
				errorMessage
			});
		}
		return {
			throttleTimeMs: 0,
			allowReplicationFactorChange,
			errorCode: failure?.errorCode ?? errorCodes.NONE,
			errorMessage: failure?.errorMessage ?? null,
			responses: failure === null ? byTopic$1(request, answers) : []
		};
	},
	errorResponse: (request, errorCode) => ({
		throttleTimeMs: 0,
		allowReplicationFactorChange: request.allowReplicationFactorChange,
		errorCode,
		errorMessage: null,
		responses: byTopic$1(request, askedOf(request).map((each) => ({
			...each,
			errorCode,
			errorMessage: null
		})))
	})
});
const askedOf = ({ topics }) => topics.flatMap(({ name, partitions }) => partitions.map(({ partitionIndex, replicas }) => ({
	topic: name,
	partition: partitionIndex,
	replicas
})));
const keyOf$1 = ({ topic, partition }) => `${topic}/${partition}`;
async function reassign(wanted, { timeoutMs, allowReplicationFactorChange }, context) {
	const { clock, controller, imageWaiters } = context;
	const deadlineMs = clock.monotonicMs() + timeoutMs;
	const answers = [];
	let failure = null;
	for (const partitions of inParts(wanted, () => 1)) {
		const forwarded = failure ?? await forward(controller, "alterPartitionReassignments", {
			allowReplicationFactorChange,
			partitions
		}, deadlineMs - clock.monotonicMs());
		if (forwarded.kind === "answered") {
			answers.push(...forwarded.response.partitions);
			continue;
		}
		if (answers.length === 0) return {
			answers,
			failure: forwarded
		};
		failure = forwarded;
		const { errorCode, errorMessage } = forwarded;
		for (const each of partitions) answers.push({
			...each,
			errorCode,
			errorMessage
		});
	}
	const done = new Set(doneOf(answers).map(keyOf$1));
	const begun = wanted.filter((each) => done.has(keyOf$1(each)));
	logChange(context, "partitions reassigned", begun.map(({ topic, partition, replicas }) => replicas === null ? `${topic}-${partition} back` : `${topic}-${partition} to ${replicas.join(",")}`));
	await imageWaiters.until((image) => begun.every((each) => isShown(image, each)));
	return {
		answers,
		failure: null
	};
}
function isShown(image, { topic, partition, replicas }) {
	const found = image.topicsByName.get(topic)?.partitions[partition];
	return found === void 0 || (replicas === null ? !isMoving(found) : isTarget(found, replicas));
}
const isMoving = ({ addingReplicas, removingReplicas }) => addingReplicas.length + removingReplicas.length > 0;
function isTarget({ replicas, removingReplicas }, target) {
	return replicas.filter((id) => !removingReplicas.includes(id)).join() === target.join();
}
function byTopic$1(request, answers) {
	const topics = new Map();
	for (const { name } of request.topics) topics.set(name, []);
	for (const { topic, partition, errorCode, errorMessage } of answers) topics.get(topic)?.push({
		partitionIndex: partition,
		errorCode,
		errorMessage
	});
	return [...topics].map(([name, partitions]) => ({
		name,
		partitions
	}));
}
// packages/broker/src/api/46-list-partition-reassignments.ts
const listPartitionReassignments = handler({
	api: apis.listPartitionReassignments,
	versions: {
		min: 0,
		max: 0
	},
	handle: (request, context) => {
		const image = context.image();
		const topics = [];
		if (request.topics === null) for (const topic of image.topicsByName.values()) push(topics, topic, () => true);
		else {
			const asked = partitionsByTopic(request.topics.map(({ name, partitionIndexes }) => [name, partitionIndexes]));
			for (const [name, partitions] of asked) push(topics, image.topicsByName.get(name), (p) => partitions.has(p));
		}
		return {
			throttleTimeMs: 0,
			errorCode: errorCodes.NONE,
			errorMessage: null,
			topics
		};
	},
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode,
		errorMessage: null,
		topics: []
	})
});
function push(topics, topic, isAsked) {
	if (topic === void 0) return;
	const partitions = topic.partitions.filter((p) => isAsked(p.partition) && p.addingReplicas.length + p.removingReplicas.length > 0).map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
		partitionIndex: partition,
		replicas,
		addingReplicas: addingReplicas.filter((id) => !removingReplicas.includes(id)),
		removingReplicas
	}));
	if (partitions.length > 0) topics.push({
		name: topic.name,
		partitions
	});
}
// packages/broker/src/api/47-offset-delete.ts
const offsetDelete = handler({
	api: apis.offsetDelete,
	versions: {
		min: 0,
		max: 0
	},
	handle: async (request, context) => {
		const image = context.image();
		const requested = request.topics.map(({ name, partitions }) => {
			const partitionCount = image.topicsByName.get(name)?.partitions.length ?? 0;
			const isThere = (index) => index >= 0 && index < partitionCount;
			return {
				name,
				indexes: partitions.map((each) => each.partitionIndex),
				isThere
			};
		});
		const deleted = await context.groups.deleteOffsets({
			groupId: request.groupId,
			topics: requested.map(({ name, indexes, isThere }) => ({
				name,
				partitions: indexes.filter(isThere)
			}))
		});
		const { errorCode } = deleted;
		if (errorCode !== errorCodes.NONE) return failed$2(request, errorCode);
		return {
			errorCode,
			throttleTimeMs: 0,
			topics: requested.map(({ name, indexes, isThere }, at) => {
				const results = deleted.topics[at]?.partitions.values();
				return {
					name,
					partitions: indexes.map((partitionIndex) => ({
						partitionIndex,
						errorCode: isThere(partitionIndex) ? results?.next().value?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
					}))
				};
			})
		};
	},
	errorResponse: failed$2
});
function failed$2(_request, errorCode) {
	return {
		errorCode,
		throttleTimeMs: 0,
		topics: []
	};
}
// packages/broker/src/api/55-describe-quorum.ts
const controllerListener = "CONTROLLER";
const describeQuorum = handler({
	api: apis.describeQuorum,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => {
		const forwarded = await forward(context.controller, "describeQuorum", {}, context.config.requestTimeoutMs);
		if (forwarded.kind === "failed") return failed$1(forwarded.errorCode, forwarded.errorMessage);
		const quorum = forwarded.response;
		if (quorum.errorCode !== errorCodes.NONE) return failed$1(quorum.errorCode, quorum.errorMessage);
		const described = {
			partitionIndex: 0,
			errorCode: errorCodes.NONE,
			errorMessage: null,
			leaderId: quorum.leaderId,
			leaderEpoch: quorum.leaderEpoch,
			highWatermark: quorum.highWatermark,
			currentVoters: quorum.voters.map(replicaState),
			observers: quorum.observers.map(replicaState)
		};
		const topics = [...partitionsByTopic(request.topics.map(({ topicName, partitions }) => [topicName, partitions.map(({ partitionIndex }) => partitionIndex)]))].map(([topicName, partitions]) => ({
			topicName,
			partitions: [...partitions].map((partition) => topicName === "__cluster_metadata" && partition === 0 ? described : unknown(partition))
		}));
		const nodes = [...new Map([...quorum.observers, ...quorum.voters].map((each) => [each.nodeId, each])).values()].filter(({ host }) => host !== "").map(({ nodeId, host, port }) => ({
			nodeId,
			listeners: [{
				name: controllerListener,
				host,
				port
			}]
		}));
		return {
			errorCode: errorCodes.NONE,
			errorMessage: null,
			topics,
			nodes
		};
	},
	errorResponse: (_request, errorCode) => failed$1(errorCode, null)
});
const failed$1 = (errorCode, errorMessage) => ({
	errorCode,
	errorMessage,
	topics: [],
	nodes: []
});
const replicaState = (replica) => ({
	replicaId: replica.nodeId,
	replicaDirectoryId: replica.directoryId,
	logEndOffset: replica.logEndOffset,
	lastFetchTimestamp: replica.lastFetchTimestampMs,
	lastCaughtUpTimestamp: replica.lastCaughtUpTimestampMs
});
const unknown = (partitionIndex) => ({
	partitionIndex,
	errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
	errorMessage: null,
	leaderId: -1,
	leaderEpoch: -1,
	highWatermark: -1,
	currentVoters: [],
	observers: []
});
// packages/broker/src/api/60-describe-cluster.ts
const endpointTypes = {
	broker: 1,
	controller: 2
};
const describeCluster = handler({
	api: apis.describeCluster,
	versions: {
		min: 0,
		max: 2
	},
	handle: (request, context) => {
		const refusal = refusalOf(request, "broker", context);
		if (refusal !== null) return refusal;
		const { brokers, controllerId } = clusterView(context);
		const live = brokers.map((node) => ({
			...node,
			brokerId: node.nodeId,
			isFenced: false
		}));
		const all = request.includeFencedBrokers ? [...live, ...fencedBrokers(context)] : live;
		return described(request, context, {
			controllerId,
			brokers: all
		});
	},
	errorResponse: failed
});
const describeControllers = handler({
	api: apis.describeCluster,
	versions: {
		min: 0,
		max: 2
	},
	handle: (request, context) => {
		const refusal = refusalOf(request, "controller", context);
		if (refusal !== null) return refusal;
		const { leaderId, voters } = context.quorum();
		const brokers = voters.map(({ nodeId, host, port }) => ({
			brokerId: nodeId,
			host,
			port,
			rack: null,
			isFenced: false
		}));
		return described(request, context, {
			controllerId: leaderId ?? -1,
			brokers
		});
	},
	errorResponse: failed
});
const described = ({ endpointType, includeClusterAuthorizedOperations }, { clusterId }, nodes) => ({
	throttleTimeMs: 0,
	errorCode: errorCodes.NONE,
	errorMessage: null,
	endpointType,
	clusterId,
	...nodes,
	clusterAuthorizedOperations: includeClusterAuthorizedOperations ? clusterOperations : notAsked
});
function refusalOf(request, own, { clusterId, header }) {
	const { endpointType } = request;
	if (endpointType === endpointTypes[own]) return null;
	const other = own === "broker" ? "controller" : "broker";
	const isOther = endpointType === endpointTypes[other];
	const mismatch = header.apiVersion === 0 ? errorCodes.INVALID_REQUEST : errorCodes.MISMATCHED_ENDPOINT_TYPE;
	return {
		...failed(request, isOther ? mismatch : errorCodes.UNSUPPORTED_ENDPOINT_TYPE),
		errorMessage: isOther ? `This is a ${own}'s endpoint, and the request is for one of a ${other}.` : `Unsupported endpoint type ${endpointType}`,
		endpointType: endpointTypes.broker,
		clusterId
	};
}
function failed({ endpointType }, errorCode) {
	return {
		throttleTimeMs: 0,
		errorCode,
		errorMessage: null,
		endpointType,
		clusterId: "",
		controllerId: -1,
		brokers: [],
		clusterAuthorizedOperations: notAsked
	};
}
function fencedBrokers(context) {
	const { listenerName } = context.connection;
	return [...context.image().brokers.values()].filter((broker) => broker.fenced).sort((a, b) => a.id - b.id).flatMap((broker) => {
		const node = nodeOf(broker, listenerName);
		if (node === void 0) return [];
		const { host, port, rack } = node;
		return [{
			brokerId: broker.id,
			host,
			port,
			rack,
			isFenced: true
		}];
	});
}
// packages/broker/src/api/61-describe-producers.ts
const describeProducers = handler({
	api: apis.describeProducers,
	versions: {
		min: 0,
		max: 0
	},
	handle: (request, context) => {
		const asked = partitionsByTopic(request.topics.map(({ name, partitionIndexes }) => [name, partitionIndexes]));
		const image = context.image();
		return {
			throttleTimeMs: 0,
			topics: Array.from(asked, ([name, partitions]) => {
				const topic = image.topicsByName.get(name);
				const errorMessage = topic === void 0 ? topicNameProblem(name) : null;
				const missing = errorMessage === null ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCodes.INVALID_TOPIC_EXCEPTION;
				return {
					name,
					partitions: Array.from(partitions, (partitionIndex) => {
						const { errorCode, producers } = topic !== void 0 && partitionOf(topic, partitionIndex) !== void 0 ? context.replicas.reads.producers(topic.id, partitionIndex) : {
							errorCode: missing,
							producers: []
						};
						const activeProducers = Array.from(producers, (producer) => ({
							producerId: producer.producerId,
							producerEpoch: producer.producerEpoch,
							lastSequence: producer.batches.at(-1)?.lastSequence ?? -1,
							lastTimestamp: producer.lastTimestampMs,
							coordinatorEpoch: producer.coordinatorEpoch,
							currentTxnStartOffset: producer.currentTransactionFirstOffset
						}));
						return {
							partitionIndex,
							errorCode,
							errorMessage,
							activeProducers
						};
					})
				};
			})
		};
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ name, partitionIndexes }) => ({
			name,
			partitions: partitionIndexes.map((partitionIndex) => ({
				partitionIndex,
				errorCode,
				errorMessage: null,
				activeProducers: []
			}))
		}))
	})
});
// packages/broker/src/api/64-unregister-broker.ts
const unregisterBroker = handler({
	api: apis.unregisterBroker,
	versions: {
		min: 0,
		max: 0
	},
	handle: async (request, context) => {
		const { brokerId } = request;
		const forwarded = await forward(context.controller, "unregisterBroker", { brokerId }, context.config.requestTimeoutMs);
		const { errorCode, errorMessage } = forwarded.kind === "failed" ? forwarded : forwarded.response;
		if (errorCode === errorCodes.NONE) logChange(context, "broker unregistered", [`${brokerId}`]);
		return {
			throttleTimeMs: 0,
			errorCode,
			errorMessage
		};
	},
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		errorCode,
		errorMessage: null
	})
});
// packages/broker/src/api/65-describe-transactions.ts
const describeTransactions = handler({
	api: apis.describeTransactions,
	versions: {
		min: 0,
		max: 0
	},
	handle: ({ transactionalIds }, { transactions }) => ({
		throttleTimeMs: 0,
		transactionStates: Array.from(new Set(transactionalIds), (id) => transactions.coordinator.describe(id))
	}),
	errorResponse: ({ transactionalIds }, errorCode) => ({
		throttleTimeMs: 0,
		transactionStates: transactionalIds.map((id) => describeTransactionError(id, errorCode))
	})
});
// packages/broker/src/api/66-list-transactions.ts
const listTransactions = handler({
	api: apis.listTransactions,
	versions: {
		min: 0,
		max: 2
	},
	handle: async (request, context) => ({
		throttleTimeMs: 0,
		...await context.transactions.coordinator.list(request)
	}),
	errorResponse: (_request, errorCode) => ({
		throttleTimeMs: 0,
		...listTransactionsError(errorCode)
	})
});
// packages/broker/src/api/74-list-config-resources.ts
const known = Object.values(resourceTypes);
const listConfigResources = handler({
	api: apis.listConfigResources,
	versions: {
		min: 0,
		max: 1
	},
	handle: (request, context) => {
		if (context.header.apiVersion === 0) return empty(request, errorCodes.NONE);
		const asked = new Set(request.resourceTypes.length === 0 ? known : request.resourceTypes);
		if ([...asked].some((type) => !known.includes(type))) return empty(request, errorCodes.UNSUPPORTED_VERSION);
		const { topicsByName, brokers } = context.image();
		const configResources = [];
		const list = (resourceType, names) => {
			if (!asked.has(resourceType)) return;
			for (const name of names) configResources.push({
				resourceName: `${name}`,
				resourceType
			});
		};
		list(resourceTypes.topic, topicsByName.keys());
		list(resourceTypes.broker, brokers.keys());
		return {
			throttleTimeMs: 0,
			errorCode: errorCodes.NONE,
			configResources
		};
	},
	errorResponse: empty
});
function empty(_request, errorCode) {
	return {
		throttleTimeMs: 0,
		errorCode,
		configResources: []
	};
}
// packages/broker/src/api/75-describe-topic-partitions.ts
const describeTopicPartitions = handler({
	api: apis.describeTopicPartitions,
	versions: {
		min: 0,
		max: 0
	},
	handle: (request, context) => {
		const image = context.image();
		const { cursor } = request;
		const named = new Set(request.topics.map((topic) => topic.name));
		if (!(cursor === null || named.size === 0 || named.has(cursor.topicName)) || cursor !== null && cursor.partitionIndex < 0) return {
			throttleTimeMs: 0,
			topics: [...named].map((name) => failedTopic(errorCodes.INVALID_REQUEST, name, zeroUuid)),
			nextCursor: null
		};
		const from = cursor?.topicName ?? "";
		return page([...named.size === 0 ? image.topicsByName.keys() : named].filter((name) => name >= from).sort(), request, image, context);
	},
	errorResponse: ({ topics }, errorCode) => ({
		throttleTimeMs: 0,
		topics: topics.map(({ name }) => failedTopic(errorCode, name, zeroUuid)),
		nextCursor: null
	})
});
function page(names, { cursor, responsePartitionLimit }, image, context) {
	let left = Math.max(1, Math.min(responsePartitionLimit, context.config.maxRequestPartitionSizeLimit));
	const views = new PartitionViews(image, context.connection.listenerName);
	const topics = [];
	const upTo = (nextCursor) => ({
		throttleTimeMs: 0,
		topics,
		nextCursor
	});
	for (const name of names) {
		if (left === 0) return upTo({
			topicName: name,
			partitionIndex: 0
		});
		const topic = image.topicsByName.get(name);
		if (topic === void 0) {
			const code = topicNameProblem(name) === null ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCodes.INVALID_TOPIC_EXCEPTION;
			topics.push(failedTopic(code, name, zeroUuid));
			continue;
		}
		const first = name === cursor?.topicName ? cursor.partitionIndex : 0;
		const end = Math.min(topic.partitions.length, first + left);
		topics.push(describe(topic, topic.partitions.slice(first, end), views));
		left -= Math.max(0, end - first);
		if (end < topic.partitions.length) return upTo({
			topicName: name,
			partitionIndex: end
		});
	}
	return upTo(null);
}
function describe(topic, partitions, views) {
	return {
		errorCode: errorCodes.NONE,
		name: topic.name,
		topicId: topic.id,
		isInternal: internalTopics.has(topic.name),
		partitions: partitions.map((partition) => ({
			...views.of(partition),
			eligibleLeaderReplicas: partition.elr ?? [],
			lastKnownElr: partition.lastKnownElr ?? []
		})),
		topicAuthorizedOperations: topicOperations
	};
}
// packages/broker/src/api/80-add-raft-voter.ts
const hostLengthMax = 255;
const askAgainMs = 100;
const readyWaitMaxMs = 5e3;
async function addOnceReady(request, timeoutMs, { controller, clock }) {
	const deadlineMs = clock.monotonicMs() + Math.min(timeoutMs / 2, readyWaitMaxMs);
	for (;;) {
		const forwarded = await forward(controller, "addRaftVoter", request, timeoutMs);
		if (!(forwarded.kind === "answered" && forwarded.response.errorCode === errorCodes.REQUEST_TIMED_OUT) || clock.monotonicMs() + askAgainMs > deadlineMs) return forwarded;
		await pause(clock, askAgainMs);
	}
}
function objectionTo(place) {
	if (place === void 0) return "it names no listener, so nobody could reach the voter.";
	const { name, host, port } = place;
	if (host === "" || host.length > hostLengthMax || /[\s\p{Cc}]/u.test(host)) return `listener ${name} has no host that could be reached.`;
	return port === 0 ? `listener ${name} has port 0.` : null;
}
// packages/broker/src/api/table.ts
const adminHandlers = [
	saslHandshake,
	createTopics,
	deleteTopics,
	describeConfigs,
	alterConfigs,
	createPartitions,
	electLeaders,
	incrementalAlterConfigs,
	alterPartitionReassignments,
	listPartitionReassignments,
	describeQuorum,
	unregisterBroker,
	handler({
		api: apis.addRaftVoter,
		versions: {
			min: 0,
			max: 1
		},
		handle: async (request, context) => {
			const { clusterId, voterId, voterDirectoryId, listeners, timeoutMs, ackWhenCommitted } = request;
			const place = listeners.find(({ name }) => name === "CONTROLLER") ?? listeners[0];
			const objection = objectionTo(place);
			if (objection !== null || place === void 0) {
				const errorMessage = `Add voter request: ${objection}`;
				return {
					throttleTimeMs: 0,
					errorCode: errorCodes.INVALID_REQUEST,
					errorMessage
				};
			}
			const { host, port } = place;
			const forwarded = await addOnceReady({
				clusterId,
				nodeId: voterId,
				directoryId: voterDirectoryId,
				host,
				port,
				waitsForCommit: ackWhenCommitted ?? true
			}, timeoutMs, context);
			const { errorCode, errorMessage } = forwarded.kind === "failed" ? forwarded : forwarded.response;
			if (errorCode === errorCodes.NONE) logChange(context, "voter added", [`${voterId}`]);
			return {
				throttleTimeMs: 0,
				errorCode,
				errorMessage
			};
		},
		errorResponse: (_request, errorCode) => ({
			throttleTimeMs: 0,
			errorCode,
			errorMessage: null
		})
	}),
	handler({
		api: apis.removeRaftVoter,
		versions: {
			min: 0,
			max: 0
		},
		handle: async (request, context) => {
			const { clusterId, voterId, voterDirectoryId } = request;
			const forwarded = await forward(context.controller, "removeRaftVoter", {
				clusterId,
				nodeId: voterId,
				directoryId: voterDirectoryId
			}, context.config.requestTimeoutMs);
			const { errorCode, errorMessage } = forwarded.kind === "failed" ? forwarded : forwarded.response;
			if (errorCode === errorCodes.NONE) logChange(context, "voter removed", [`${voterId}`]);
			return {
				throttleTimeMs: 0,
				errorCode,
				errorMessage
			};
		},
		errorResponse: (_request, errorCode) => ({
			throttleTimeMs: 0,
			errorCode,
			errorMessage: null
		})
	})
];
const handlers = [
	...adminHandlers,
	produce,
	fetch,
	listOffsets,
	metadata,
	offsetCommit,
	txnOffsetCommit,
	offsetFetch,
	findCoordinator,
	joinGroup,
	heartbeat,
	leaveGroup,
	syncGroup,
	describeGroups,
	listGroups,
	deleteRecords,
	initProducerId,
	offsetForLeaderEpoch,
	addPartitionsToTxn,
	addOffsetsToTxn,
	endTxn,
	writeTxnMarkers,
	describeTransactions,
	listTransactions,
	describeAcls,
	describeLogDirs,
	deleteGroups,
	offsetDelete,
	describeCluster,
	describeProducers,
	listConfigResources,
	describeTopicPartitions
];
const controllerHandlers = [...adminHandlers, describeControllers];
const errorResponses = new Map([...handlers, apiVersions(() => [])].map(({ api, errorResponse }) => [api.key, errorResponse]));
// packages/broker/src/item-series.ts
const itemSeriesMax = 1e3;
function itemsText(families, items, labelsOf, levels = []) {
	if (items.length === 0) return "";
	const lines = [];
	const isSummed = items.length > itemSeriesMax;
	const groups = isSummed ? grouped(items, levels) : items.map((item) => ({
		labels: braced(labelsOf(item)),
		members: [item]
	}));
	for (const { name, help, value, hasSum } of families) {
		if (isSummed && hasSum === false) continue;
		pushHead(lines, name, "gauge", help);
		for (const { labels, members } of groups) {
			let sum = 0;
			for (const item of members) sum += value(item) ?? NaN;
			if (!Number.isNaN(sum)) lines.push(`${name}${labels} ${sum}`);
		}
	}
	return `${lines.join("\n")}\n`;
}
function grouped(items, levels) {
	for (const { keyOf, labelsOf } of levels) {
		const groups = Map.groupBy(items, keyOf);
		if (groups.size > 1e3) continue;
		return [...groups.values()].map((members) => ({
			labels: braced(labelsOf(must(members[0], "a group has members"))),
			members
		}));
	}
	return [{
		labels: "",
		members: items
	}];
}
// packages/broker/src/partition-series.ts
const logFamilies = [
	{
		name: "kafka_log_log_size",
		beanName: "Size",
		help: "Bytes of the log",
		value: (each) => each.sizeBytes
	},
	{
		name: "kafka_log_log_logstartoffset",
		beanName: "LogStartOffset",
		help: "First offset of the log",
		value: (each) => each.logStartOffset
	},
	{
		name: "kafka_log_log_logendoffset",
		beanName: "LogEndOffset",
		help: "Offset of the next record",
		value: (each) => each.logEndOffset
	}
];
const flag = (isSo) => isSo ? 1 : 0;
const replicaCount = ({ partition }) => partition.replicas.length;
const inSyncCount = (led) => led.inSyncCount;
const underReplicated = (led) => flag(led.inSyncCount < replicaCount(led));
const leaderFamilies = [
	{
		name: "kafka_cluster_partition_replicascount",
		beanName: "ReplicasCount",
		help: "Replicas assigned",
		value: replicaCount
	},
	{
		name: "kafka_cluster_partition_insyncreplicascount",
		beanName: "InSyncReplicasCount",
		help: "Replicas in sync",
		value: inSyncCount
	},
	{
		name: "kafka_cluster_partition_underreplicated",
		beanName: "UnderReplicated",
		help: "1 if fewer replicas are in sync than assigned",
		value: underReplicated
	},
	{
		name: "kafka_cluster_partition_underminisr",
		beanName: "UnderMinIsr",
		help: "1 if fewer replicas are in sync than min.insync.replicas",
		value: (each) => flag(each.inSyncCount < each.partition.effectiveMinIsr)
	},
	{
		name: "kafka_cluster_partition_atminisr",
		beanName: "AtMinIsr",
		help: "1 if as many replicas are in sync as min.insync.replicas",
		value: (each) => flag(each.inSyncCount === each.partition.effectiveMinIsr)
	},
	{
		name: "kafka_topic_partition_current_offset",
		help: "End of what consumers may read",
		value: ({ partition }) => partition.highWatermark
	},
	{
		name: "kafka_topic_partition_oldest_offset",
		help: "First offset",
		value: ({ partition }) => partition.logStartOffset
	},
	{
		name: "kafka_topic_partition_leader",
		help: "Id of the leader",
		value: ({ partition }) => partition.leader,
		hasSum: false
	},
	{
		name: "kafka_topic_partition_replicas",
		help: "Replicas assigned",
		value: replicaCount
	},
	{
		name: "kafka_topic_partition_in_sync_replica",
		help: "Replicas in sync",
		value: inSyncCount
	},
	{
		name: "kafka_topic_partition_leader_is_preferred",
		help: "1 if the first replica leads",
		value: (each) => flag(each.partition.leader === each.partition.replicas[0])
	},
	{
		name: "kafka_topic_partition_under_replicated_partition",
		help: "1 if fewer replicas are in sync than assigned",
		value: underReplicated
	}
];
const ofTopic$1 = ({ topicName }) => `topic="${topicName}"`;
const ofPartition = (each) => `${ofTopic$1(each)},partition="${each.partition}"`;
const ledPartitions = (all) => all.filter(({ role }) => role === "leader").map((partition) => ({
	partition,
	inSyncCount: partition.isr.length
}));
function partitionsText(partitions) {
	const all = [...partitions];
	const led = ledPartitions(all);
	return itemsText(logFamilies, all, ofPartition, [{
		keyOf: (each) => each.topicName,
		labelsOf: ofTopic$1
	}]) + itemsText(leaderFamilies, led, ({ partition }) => ofPartition(partition), [{
		keyOf: ({ partition }) => partition.topicName,
		labelsOf: ({ partition }) => ofTopic$1(partition)
	}]);
}
// packages/broker/src/beans.ts
function* registryBeans(registry) {
	const ofKafkaMetrics = new Map();
	for (const family of registry.families) {
		const { domain, type, name } = family.name;
		if (type.includes("-")) {
			const key = `${domain}:${type}`;
			ofKafkaMetrics.set(key, [...ofKafkaMetrics.get(key) ?? [], family]);
			continue;
		}
		for (const series of family.series.values()) {
			const labels = Object.entries(series.labels).map(([label, value]) => [label === "clientid" ? "clientId" : label, value]);
			yield {
				domain,
				properties: [
					["type", type],
					["name", name],
					...labels
				],
				attributes: () => attributesOf(name, series)
			};
		}
	}
	for (const families of ofKafkaMetrics.values()) {
		const [first] = families;
		if (first === void 0) continue;
		const { domain, type } = first.name;
		yield {
			domain,
			properties: [["type", type]],
			attributes: () => ownAttributes(families)
		};
	}
}
function ownAttributes(families) {
	const attributes = {};
	for (const { name, series } of families) for (const { labels, metric } of series.values()) {
		if (metric instanceof Histogram) continue;
		const value = valueOf(metric);
		if (!Number.isNaN(value)) attributes[name.name] = Object.values(labels)[0] ?? value;
	}
	return attributes;
}
function attributesOf(name, { metric, meter, recent }) {
	if (metric instanceof Histogram) {
		const { count, sum } = metric;
		const percentiles = quantiles.map(([text, share]) => [`${text.slice(2)}thPercentile`, recent?.quantile(share) ?? 0]);
		return {
			Count: count,
			Mean: count === 0 ? 0 : sum / count,
			...Object.fromEntries(percentiles)
		};
	}
	const value = valueOf(metric);
	if (name === "RequestHandlerAvgIdlePercent") return { OneMinuteRate: value };
	if (!name.endsWith("PerSec")) return { Value: value };
	return {
		Count: value,
		EventType: eventTypes.find(([part]) => name.includes(part))?.[1] ?? "events",
		RateUnit: "SECONDS",
		MeanRate: meter?.meanRate ?? 0,
		OneMinuteRate: meter?.oneMinuteRate ?? 0,
		FiveMinuteRate: meter?.fiveMinuteRate ?? 0,
		FifteenMinuteRate: meter?.fifteenMinuteRate ?? 0
	};
}
const eventTypes = [
	["Bytes", "bytes"],
	["Messages", "messages"],
	["Requests", "requests"],
	["Shrinks", "shrinks"],
	["Expands", "expands"],
	["IsrUpdates", "failedUpdates"]
];
function partitionBeans(broker) {
	const replicas = () => [...broker.partitions()];
	return [...ofFamilies("kafka.log", "Log", logFamilies, () => replicas().map((partition) => ({
		partition,
		item: partition
	}))), ...ofFamilies("kafka.cluster", "Partition", leaderFamilies, () => ledPartitions(replicas()).map((item) => ({
		partition: item.partition,
		item
	})))];
}
function ofFamilies(domain, type, families, items) {
	return families.flatMap(({ beanName: name, value }) => {
		if (name === void 0) return [];
		const beanOf = ({ partition, item }) => ({
			domain,
			properties: [
				["type", type],
				["name", name],
				["topic", partition.topicName],
				["partition", String(partition.partition)]
			],
			attributes: () => ({ Value: value(item) ?? 0 })
		});
		return [{
			domain,
			type,
			name,
			beans: () => items().map(beanOf)
		}];
	});
}
// packages/broker/src/auto-create.ts
const inFlightMax = 1e3;
const retryAfterMs = 250;
var TopicAutoCreator = class {
	#clock;
	#controller;
	#config;
	#logEvent;
	#inFlight = new Map();
	constructor(options) {
		this.#clock = options.clock;
		this.#controller = options.controller;
		this.#config = options.config;
		this.#logEvent = options.logEvent;
	}
	requested(name) {
		if (topicNameProblem(name) !== null || name === "__cluster_metadata") return errorCodes.INVALID_TOPIC_EXCEPTION;
		this.create(this.#definition(name));
		return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
	}
	create(topic) {
		const underWay = this.#inFlight.get(topic.name);
		if (underWay !== void 0) return underWay;
		if (this.#inFlight.size >= inFlightMax) return Promise.resolve(false);
		const created = this.#send(topic);
		this.#inFlight.set(topic.name, created);
		created.then((isThere) => {
			if (isThere) this.#inFlight.delete(topic.name);
			else this.#deleteLater(topic.name);
		});
		return created;
	}
	#definition(name) {
		if (name === "__consumer_offsets") return this.#config.consumerOffsetsTopic;
		if (name === "__transaction_state") return this.#config.transactionStateTopic;
		return {
			name,
			...this.#config.autoCreated,
			configs: []
		};
	}
	#deleteLater(name) {
		this.#clock.wakeAt(this.#clock.monotonicMs() + retryAfterMs, () => this.#inFlight.delete(name));
	}
	async #send(topic) {
		const answer = await forward(this.#controller, "createTopics", {
			validateOnly: false,
			topics: [{
				...topic,
				assignments: []
			}]
		}, this.#config.requestTimeoutMs);
		const outcome = answer.kind === "failed" ? answer : answer.response.topics[0];
		if (outcome === void 0) return false;
		const { errorCode, errorMessage } = outcome;
		if (errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS) return true;
		const level = internalTopics.has(topic.name) ? "warn" : "info";
		this.#logEvent(level, "topic not created automatically", {
			topic: topic.name,
			errorCode,
			errorMessage,
			...adviceFor(topic, errorCode)
		});
		return false;
	}
};
function adviceFor({ name, replicationFactor }, errorCode) {
	if (!internalTopics.has(name)) return {};
	const keys = name === "__consumer_offsets" ? "offsets.topic" : "transaction.state.log";
	switch (errorCode) {
		case errorCodes.INVALID_REPLICATION_FACTOR: return { advice: `run ${replicationFactor} brokers, or lower ${keys}.replication.factor and restart` };
		case errorCodes.INVALID_PARTITIONS:
		case errorCodes.POLICY_VIOLATION: return { advice: `lower ${keys}.num.partitions and restart` };
		case errorCodes.INVALID_CONFIG: return { advice: `raise ${keys}.segment.bytes and restart` };
		default: return {};
	}
}
// packages/broker/src/broker-gauges.ts
const stateNumbers = {
	notRunning: 0,
	starting: 1,
	recovery: 2,
	running: 3,
	pendingControlledShutdown: 6,
	shuttingDown: 7
};
const groupStates = [
	"PreparingRebalance",
	"CompletingRebalance",
	"Stable",
	"Dead",
	"Empty"
];
const replicaGauges = [
	[
		"PartitionCount",
		"partitionCount",
		"Replicas on this broker"
	],
	[
		"LeaderCount",
		"leaderCount",
		"Partitions led here"
	],
	[
		"OfflineReplicaCount",
		"offlineReplicaCount",
		"Replicas whose log failed or is damaged"
	],
	[
		"UnderReplicatedPartitions",
		"underReplicatedPartitions",
		"Partitions led here with fewer in-sync than assigned replicas"
	],
	[
		"UnderMinIsrPartitionCount",
		"underMinIsrPartitionCount",
		"Partitions led here that are below min.insync.replicas"
	],
	[
		"AtMinIsrPartitionCount",
		"atMinIsrPartitionCount",
		"Partitions led here that are exactly at min.insync.replicas"
	]
];
const replicaCounters = [
	[
		"IsrShrinksPerSec",
		"isrShrinks",
		"Replicas that fell out of sync"
	],
	[
		"IsrExpandsPerSec",
		"isrExpands",
		"Replicas that came in sync"
	],
	[
		"FailedIsrUpdatesPerSec",
		"failedIsrUpdates",
		"ISR changes that the controller refused"
	]
];
function registerBrokerGauges(registry, clock, read) {
	const { consumerSessions } = read;
	const replication = oncePerMoment(clock, read.replication);
	for (const [name, count, help] of replicaGauges) registry.gauge(bean("kafka.server", "ReplicaManager", name, help), () => replication()[count]);
	for (const [name, count, help] of replicaCounters) registry.counted(bean("kafka.server", "ReplicaManager", name, help), () => replication()[count]);
	const purgatory = bean("kafka.server", "DelayedOperationPurgatory", "PurgatorySize", "Requests that wait");
	registry.gauge(purgatory, () => replication().parkedProduces, { delayedOperation: "Produce" });
	registry.gauge(purgatory, () => replication().parkedFetches, { delayedOperation: "Fetch" });
	registry.gauge(bean("kafka.server", "FetchSessionCache", "NumIncrementalFetchSessions", "Consumers and followers that fetch from this broker in a session"), () => replication().fetchSessions + consumerSessions().size);
	registry.gauge(bean("kafka.server", "FetchSessionCache", "NumIncrementalFetchPartitionsCached", "Partitions that consumers read in a session"), () => consumerSessions().partitionCount);
	registry.gauge(bean("kafka.server", "ReplicaFetcherManager", "MaxLag", "Records that the slowest replica here is behind its leader"), () => replication().maxLag, { clientid: "Replica" });
	registry.gauge(bean("kafka.server", "KafkaServer", "BrokerState", "1 starting, 2 recovery, 3 running, 6 handing over, 7 shutting down"), () => stateNumbers[read.state()]);
	registerGroupGauges(registry, oncePerMoment(clock, read.groups));
	registerTransactionGauges(registry, oncePerMoment(clock, read.transactions));
}
function registerTransactionGauges(registry, status) {
	const gaugesOf = (domain, type) => (name, count, help) => registry.gauge(bean(domain, type, name, help), () => status()[count]);
	const coordinator = gaugesOf("kafka.coordinator.transaction", "TransactionStateManager");
	coordinator("NumTransactionalIds", "ids", "Transactional ids coordinated here");
	coordinator("NumOngoing", "ongoing", "Transactions that have begun and are not decided");
	coordinator("NumCompleting", "completing", "Decided transactions that wait for their markers");
	coordinator("OldestCompletingMs", "oldestCompletingMs", "How long the oldest of them has waited");
	coordinator("NumMarkersDue", "markersDue", "Markers that no partition has acknowledged yet");
	const leader = gaugesOf("kafka.server", "ReplicaManager");
	leader("OpenTransactionMaxIdleMs", "idleMaxMs", "Longest time since an open transaction last wrote to a partition led here");
	leader("PartitionsWithLateTransactionsCount", "latePartitions", "Partitions led here with a transaction that should have timed out");
}
function registerGroupGauges(registry, groups) {
	const groupBean = (name, help) => bean("kafka.coordinator.group", "GroupMetadataManager", name, help);
	const countIn = (state) => groups().groupsByState[state];
	registry.gauge(groupBean("NumGroups", "Groups coordinated here"), () => groupStates.reduce((sum, state) => sum + countIn(state), 0));
	for (const state of groupStates) registry.gauge(groupBean(`NumGroups${state}`, `Of these, in state ${state}`), () => countIn(state));
	registry.gauge(groupBean("NumPartitions", "Partitions of __consumer_offsets led here"), () => groups().partitions);
	registry.gauge(groupBean("NumPartitionsLoading", "Partitions of the offsets topic that are still being loaded"), () => groups().loadingPartitions);
}
function oncePerMoment(clock, read) {
	let readAtMs = Number.NEGATIVE_INFINITY;
	let value;
	return () => {
		const nowMs = clock.monotonicMs();
		if (nowMs - readAtMs > 10) {
			value = read();
			readAtMs = nowMs;
		}
		return value;
	};
}
// packages/broker/src/consumer-sessions.ts
const partitionsMax = 2e5;
const idleBeforeEvictionMs = 12e4;
const epochMax = 2 ** 31 - 1;
var ConsumerSession = class {
	sessionId;
	usesTopicIds;
	nextEpoch = 1;
	lastUsedMs;
	#partitions = new Map();
	constructor(sessionId, usesTopicIds, nowMs) {
		this.sessionId = sessionId;
		this.usesTopicIds = usesTopicIds;
		this.lastUsedMs = nowMs;
	}
	get size() {
		return this.#partitions.size;
	}
	#keyOf(topic, partition) {
		return `${this.usesTopicIds ? topic.topicId : topic.topic}/${partition}`;
	}
	update({ topics, forgottenTopicsData }) {
		for (const topic of forgottenTopicsData) for (const partition of topic.partitions) this.#partitions.delete(this.#keyOf(topic, partition));
		for (const topic of topics) for (const asked of topic.partitions) {
			const key = this.#keyOf(topic, asked.partition);
			const known = this.#partitions.get(key);
			if (known !== void 0) known.asked = asked;
			else {
				const { topic: name, topicId } = topic;
				this.#partitions.set(key, {
					topic: name,
					topicId,
					asked,
					highWatermark: -1,
					logStartOffset: -1
				});
			}
		}
	}
	topics() {
		const topics = [];
		for (const { topic, topicId, asked } of this.#partitions.values()) {
			const last = topics.at(-1);
			if (last?.topic === topic && last.topicId === topicId) last.partitions.push(asked);
			else topics.push({
				topic,
				topicId,
				partitions: [asked]
			});
		}
		return topics;
	}
	news(responses) {
		const topics = [];
		for (const response of responses) {
			const partitions = response.partitions.filter((partition) => this.#tell(response, partition));
			if (partitions.length > 0) topics.push({
				...response,
				partitions
			});
		}
		return topics;
	}
	#tell(topic, answer) {
		const key = this.#keyOf({
			topic: topic.topic ?? "",
			topicId: topic.topicId ?? ""
		}, answer.partitionIndex);
		const known = this.#partitions.get(key);
		if (known === void 0) return true;
		const { highWatermark, logStartOffset = -1 } = answer;
		const hasRecords = (answer.records?.length ?? 0) > 0;
		const isNews = hasRecords || answer.errorCode !== errorCodes.NONE || highWatermark !== known.highWatermark || logStartOffset !== known.logStartOffset || answer.divergingEpoch !== void 0 || (answer.preferredReadReplica ?? -1) >= 0;
		known.highWatermark = answer.errorCode === errorCodes.NONE ? highWatermark : -1;
		known.logStartOffset = logStartOffset;
		if (hasRecords) {
			this.#partitions.delete(key);
			this.#partitions.set(key, known);
		}
		return isNews;
	}
};
var ConsumerSessions = class {
	#options;
	#sessions = new Map();
	#begun = new WeakMap();
	#partitionCount = 0;
	constructor(options) {
		this.#options = options;
	}
	get size() {
		return this.#sessions.size;
	}
	get partitionCount() {
		return this.#partitionCount;
	}
	fetch(request, usesTopicIds, connection) {
		const { sessionId, sessionEpoch } = request;
		if (sessionEpoch <= 0) {
			const before = this.#sessions.get(sessionId);
			if (before !== void 0) this.#end(before);
			return {
				kind: "full",
				session: sessionEpoch === 0 ? this.#begin(request, usesTopicIds, connection) : null
			};
		}
		const session = this.#sessions.get(sessionId);
		if (session === void 0) return {
			kind: "refused",
			errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND
		};
		if (session.nextEpoch !== sessionEpoch) return {
			kind: "refused",
			errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH
		};
		if (session.usesTopicIds !== usesTopicIds) return {
			kind: "refused",
			errorCode: errorCodes.FETCH_SESSION_TOPIC_ID_ERROR
		};
		session.nextEpoch = sessionEpoch === epochMax ? 1 : sessionEpoch + 1;
		this.#touch(session);
		this.#update(session, request);
		if (session.size > 0 && this.#partitionCount <= partitionsMax) return {
			kind: "incremental",
			session
		};
		this.#end(session);
		return session.size === 0 ? {
			kind: "full",
			session: null
		} : {
			kind: "refused",
			errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND
		};
	}
	#begin(request, usesTopicIds, connection) {
		const last = this.#begun.get(connection);
		if (last?.nextEpoch === 1) this.#end(last);
		let count = 0;
		for (const { partitions } of request.topics) count += partitions.length;
		if (count === 0 || !this.#hasRoomFor(count)) return null;
		const nowMs = this.#options.clock.monotonicMs();
		const session = new ConsumerSession(this.#newId(), usesTopicIds, nowMs);
		this.#sessions.set(session.sessionId, session);
		this.#begun.set(connection, session);
		this.#update(session, request);
		return session;
	}
	#hasRoomFor(partitionCount) {
		const { clock, slots } = this.#options;
		const isFull = () => this.#sessions.size >= slots || this.#partitionCount + partitionCount > partitionsMax;
		for (const oldest of this.#sessions.values()) {
			if (!isFull() || clock.monotonicMs() - oldest.lastUsedMs <= idleBeforeEvictionMs) break;
			this.#end(oldest);
		}
		return !isFull();
	}
	#newId() {
		for (;;) {
			const id = this.#options.random.between(1, epochMax);
			if (!this.#sessions.has(id)) return id;
		}
	}
	#touch(session) {
		session.lastUsedMs = this.#options.clock.monotonicMs();
		this.#sessions.delete(session.sessionId);
		this.#sessions.set(session.sessionId, session);
	}
	#update(session, request) {
		const before = session.size;
		session.update(request);
		this.#partitionCount += session.size - before;
	}
	#end(session) {
		if (this.#sessions.delete(session.sessionId)) this.#partitionCount -= session.size;
	}
};
// packages/broker/src/dispatch.ts
const headerStartBytes = 8;
var Dispatcher = class {
	#services;
	#entries = new Map();
	#advertised;
	constructor(services, handlers) {
		this.#services = services;
		for (const handler of [...handlers, apiVersions(() => this.#advertised)]) {
			const codecs = codecsOf(handler.api);
			this.#entries.set(handler.api.key, {
				handler,
				decode: (version, reader) => codecs.request(version).decode(reader),
				metrics: services.metrics.ofApi(handler.api.key, handler.api.name)
			});
		}
		this.#advertised = advertised([...this.#entries.values()].map((entry) => entry.handler));
	}
	get advertised() {
		return this.#advertised;
	}
	handle(connection, frame) {
		const startMs = this.#services.clock.monotonicMs();
		try {
			const parsed = this.#parse(frame);
			if (parsed.kind === "answered") return Promise.resolve(parsed.answer);
			const { entry, header, request } = parsed;
			entry.metrics.queueTime.record(startMs - (connection.requestSinceMs ?? startMs));
			const context = contextOf(this.#services, connection, header);
			const outcome = entry.handler.handle(request, context);
			const requestBytes = frame.length;
			const finish = (body) => {
				const answer = body === null ? null : encode(entry.handler.api, header, body);
				this.#count(entry, requestBytes, answer, body, this.#services.clock.monotonicMs() - startMs);
				return answer;
			};
			if (!(outcome instanceof Promise)) return Promise.resolve(finish(outcome));
			return outcome.then(finish).catch((error) => this.#reject(error));
		} catch (error) {
			return Promise.resolve().then(() => this.#reject(error));
		}
	}
	#parse(frame) {
		if (frame.length < headerStartBytes) throw new CloseConnection(`a header of ${frame.length} bytes`);
		const reader = new Reader(frame);
		const apiKey = reader.int16();
		const apiVersion = reader.int16();
		const entry = this.#entries.get(apiKey);
		if (entry === void 0) throw new CloseConnection(`unknown api key ${apiKey}`);
		const { min, max } = entry.handler.versions;
		if (apiVersion < min || apiVersion > max) {
			if (apiKey !== apis.apiVersions.key) throw new CloseConnection(`${entry.handler.api.name} v${apiVersion} is not served`);
			return {
				kind: "answered",
				answer: this.#versionsInOldest(reader.int32())
			};
		}
		reader.position = 0;
		return {
			kind: "request",
			entry,
			header: decodeRequestHeader(reader),
			request: entry.decode(apiVersion, reader)
		};
	}
	#versionsInOldest(correlationId) {
		return encodeResponse(apis.apiVersions, 0, correlationId, {
			errorCode: errorCodes.UNSUPPORTED_VERSION,
			apiKeys: this.#advertised
		});
	}
	#count({ handler, metrics }, requestBytes, answer, body, elapsedMs) {
		metrics.requests.add();
		metrics.requestBytes.add(requestBytes);
		metrics.totalTime.record(elapsedMs);
		if (answer !== null) for (const part of answer) metrics.responseBytes.add(part.length);
		const errorCode = errorCodeIn(body);
		if (errorCode !== errorCodes.NONE) this.#services.metrics.countError(handler.api.name, errorInfo(errorCode).name);
	}
	#reject(error) {
		this.#services.metrics.rejectedRequests.add();
		if (error instanceof AssertionError || error instanceof CloseConnection) throw error;
		if (error instanceof ProtocolError) throw new CloseConnection(error.message, { cause: error });
		this.#services.logEvent("error", "request failed", { err: error });
		throw new CloseConnection("the request failed here", { cause: error });
	}
};
function contextOf(services, connection, header) {
	const context = Object.create(services);
	context.connection = connection;
	context.header = header;
	return context;
}
const encode = (api, header, body) => encodeResponse(api, header.apiVersion, header.correlationId, body);
function errorCodeIn(body) {
	if (typeof body !== "object" || body === null || !("errorCode" in body)) return errorCodes.NONE;
	return typeof body.errorCode === "number" ? body.errorCode : errorCodes.NONE;
}
// packages/broker/src/coordinator-log.ts
const appendTimeoutMs = 3e4;
const watermarkPollMs = 50;
const broker = {
	closed: false,
	onClose: () => () => {}
};
var ReplicatedLog = class {
	#topic;
	#options;
	#endListening;
	#stopped = false;
	constructor(topic, options) {
		this.#topic = topic;
		this.#options = options;
	}
	reportLeadershipTo(coordinator) {
		this.#endListening = this.#options.replicas.onLeadership({
			onElected: (topicName, partition, leaderEpoch) => {
				if (topicName === this.#topic) coordinator.elected(partition, leaderEpoch);
			},
			onResigned: (topicName, partition) => {
				if (topicName === this.#topic) coordinator.resigned(partition);
			}
		});
	}
	get partitionCount() {
		return this.#options.image().topicsByName.get(this.#topic)?.partitions.length;
	}
	stop() {
		this.#endListening?.();
		this.#stopped = true;
	}
	async append(partition, leaderEpoch, batch, guard) {
		const topicId = this.#topicId();
		if (topicId === void 0) return { kind: "lost" };
		if (batch.length > this.#maxMessageBytes()) return {
			kind: "refused",
			errorCode: errorCodes.MESSAGE_TOO_LARGE
		};
		const target = {
			topicId,
			partition,
			leaderEpoch
		};
		const [result] = await this.#options.replicas.produces.append({
			acks: -1,
			timeoutMs: appendTimeoutMs,
			partitions: [{
				...target,
				batch,
				header: readBatchHeader(batch, 0),
				...guard && { guard }
			}]
		});
		return result === void 0 ? { kind: "lost" } : this.#outcomeOf(target, result);
	}
	async appendMarker(partition, leaderEpoch, marker) {
		const topicId = this.#topicId();
		if (topicId === void 0) return { kind: "lost" };
		const { errorCode, offset, producer } = await this.#options.replicas.markers.append(topicId, partition, marker, leaderEpoch);
		if (producer !== void 0) return {
			kind: "refused",
			errorCode,
			producer
		};
		const appended = {
			errorCode,
			baseOffset: offset,
			lastOffset: offset
		};
		return this.#outcomeOf({
			topicId,
			partition,
			leaderEpoch
		}, appended);
	}
	#outcomeOf(target, result) {
		const { errorCode, baseOffset, lastOffset } = result;
		switch (errorCode) {
			case errorCodes.NONE: return {
				kind: "committed",
				baseOffset
			};
			case errorCodes.NOT_LEADER_OR_FOLLOWER:
			case errorCodes.FENCED_LEADER_EPOCH:
			case errorCodes.UNKNOWN_LEADER_EPOCH:
			case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
			case errorCodes.KAFKA_STORAGE_ERROR: return { kind: "lost" };
			default:
				if (baseOffset < 0) return {
					kind: "refused",
					errorCode
				};
				return this.#awaitOutcome({
					...target,
					baseOffset,
					endOffset: lastOffset + 1
				});
		}
	}
	async read(partition, fromOffset, maxBytes) {
		const topicId = this.#topicId();
		if (topicId === void 0) return null;
		const wanted = {
			topicId,
			partition,
			fetchOffset: fromOffset,
			currentLeaderEpoch: -1,
			lastFetchedEpoch: -1,
			maxBytes
		};
		const [result] = await this.#options.replicas.reads.fetch({
			maxWaitMs: 0,
			minBytes: 0,
			maxBytes,
			isolation: "readUncommitted",
			allowFollower: false,
			partitions: [wanted]
		}, broker);
		return result === void 0 || result.errorCode !== errorCodes.NONE ? null : result.records;
	}
	bounds(partition, leaderEpoch) {
		const topicId = this.#topicId();
		return topicId === void 0 ? null : this.#led(topicId, partition, leaderEpoch) ?? null;
	}
	#topicId() {
		return this.#options.image().topicsByName.get(this.#topic)?.id;
	}
	#maxMessageBytes() {
		const { image, config } = this.#options;
		return effectiveTopicConfig(image(), config.properties, this.#topic).maxMessageBytes;
	}
	#led(topicId, partition, leaderEpoch) {
		const hosted = this.#options.replicas.partition(topicId, partition);
		return hosted?.role === "leader" && hosted.leaderEpoch === leaderEpoch ? hosted : void 0;
	}
	async #awaitOutcome(record) {
		const { clock } = this.#options;
		while (!this.#stopped) {
			const hosted = this.#led(record.topicId, record.partition, record.leaderEpoch);
			if (hosted === void 0) break;
			if (hosted.highWatermark >= record.endOffset) return {
				kind: "committed",
				baseOffset: record.baseOffset
			};
			await pause(clock, watermarkPollMs);
		}
		return { kind: "lost" };
	}
};
// packages/broker/src/groups.ts
var Groups = class {
	coordinator;
	#log;
	constructor(options) {
		const { clock, random, config, image, logEvent } = options;
		this.#log = new ReplicatedLog(consumerOffsetsTopic, options);
		this.coordinator = new GroupCoordinator({
			clock,
			random,
			logEvent,
			log: this.#log,
			config: {
				...config.groups,
				topicIdOf: (name) => image().topicsByName.get(name)?.id,
				offsetsPartitionCount: () => this.#log.partitionCount ?? config.consumerOffsetsTopic.partitionCount
			}
		});
		this.#log.reportLeadershipTo(this.coordinator);
	}
	onMetadata(delta) {
		for (const topic of delta.removedTopics.values()) this.coordinator.topicDeleted(topic.name);
	}
	stop() {
		this.coordinator.stop();
		this.#log.stop();
	}
};
// packages/broker/src/image-waiters.ts
const waitMaxMs = 1e3;
const waitersMax = 100;
var ImageWaiters = class {
	#clock;
	#image;
	#waiting = new Set();
	constructor(clock, image) {
		this.#clock = clock;
		this.#image = image;
	}
	until(isMet) {
		if (isMet(this.#image()) || this.#waiting.size >= waitersMax) return Promise.resolve();
		const { promise, resolve } = Promise.withResolvers();
		const settle = () => {
			cancel();
			this.#waiting.delete(waiter);
			resolve();
		};
		const waiter = {
			isMet,
			settle
		};
		const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + waitMaxMs, settle);
		this.#waiting.add(waiter);
		return promise;
	}
	withoutDeadline(isMet) {
		if (isMet(this.#image())) return Promise.resolve();
		return new Promise((settle) => this.#waiting.add({
			isMet,
			settle
		}));
	}
	onImage(image) {
		for (const waiter of this.#waiting) {
			if (!waiter.isMet(image)) continue;
			this.#waiting.delete(waiter);
			waiter.settle();
		}
	}
	stop() {
		for (const waiter of this.#waiting) waiter.settle();
	}
};
// packages/broker/src/lifecycle.ts
const retryMs = 50;
const retryMaxMs = 500;
const heartbeatsPerSession = 3;
const shutdownHeartbeatIntervalMs = 100;
const controlledShutdownMaxMs = 15e3;
var BrokerLifecycle = class {
	#options;
	#incarnationId;
	#state = "notRunning";
	#brokerEpoch = -1;
	#fenced = true;
	#image = null;
	#isAnotherLeaving = false;
	#busy = false;
	#isNextDue = false;
	#failures = 0;
	#cancelTimer = null;
	#leaving = null;
	#cancelDeadline = null;
	constructor(options, incarnationId) {
		this.#options = options;
		this.#incarnationId = incarnationId;
	}
	get state() {
		return this.#state;
	}
	get brokerEpoch() {
		return this.#brokerEpoch;
	}
	get isFenced() {
		return this.#fenced;
	}
	start() {
		if (this.#state !== "notRunning") return;
		this.#become("starting");
		this.#sendNext();
	}
	onMetadata(image) {
		const before = this.#image;
		this.#image = image;
		if (before?.brokers !== image.brokers) this.#isAnotherLeaving = this.#isLeftByOthers(image);
		if (this.#state === "notRunning" || this.#state === "shuttingDown") return;
		if (this.#brokerEpoch === -1) return;
		const me = this.#options.registration.brokerId;
		const changed = before?.brokers.get(me) !== image.brokers.get(me);
		const waitsForMetadata = this.#fenced || this.#state === "pendingControlledShutdown";
		if (changed || waitsForMetadata || this.#isAnotherLeaving) this.#sendNext();
	}
	controllerMoved() {
		if (this.#brokerEpoch !== -1) this.#sendNext();
	}
	#isLeftByOthers({ brokers }) {
		const me = this.#options.registration.brokerId;
		for (const { id, fenced, inControlledShutdown } of brokers.values()) if (id !== me && inControlledShutdown && !fenced) return true;
		return false;
	}
	controlledShutdown() {
		if (this.#leaving !== null) return this.#leaving.promise;
		const { promise, resolve } = Promise.withResolvers();
		this.#leaving = {
			promise,
			settle: resolve
		};
		if (!(this.#brokerEpoch !== -1 && !this.#fenced)) {
			this.#finish("not a member");
			return promise;
		}
		this.#become("pendingControlledShutdown");
		const { clock } = this.#options;
		this.#cancelDeadline = clock.wakeAt(clock.monotonicMs() + controlledShutdownMaxMs, () => {
			this.#finish("took too long");
		});
		this.#sendNext();
		return promise;
	}
	stop() {
		this.#finish("stopped");
	}
	#finish(why) {
		if (this.#state === "shuttingDown") return;
		const from = this.#state;
		this.#become("shuttingDown");
		this.#cancelTimer?.();
		this.#cancelDeadline?.();
		if (from === "pendingControlledShutdown") this.#options.logEvent("info", "controlled shutdown ends", { why });
		this.#leaving?.settle();
	}
	#become(state) {
		if (state === this.#state) return;
		this.#options.logEvent("info", "broker state changes", {
			from: this.#state,
			to: state
		});
		this.#state = state;
	}
	#isOver() {
		return this.#state === "shuttingDown" || this.#state === "notRunning";
	}
	#sendNext() {
		if (this.#isOver()) return;
		if (this.#busy) {
			this.#isNextDue = true;
			return;
		}
		this.#cancelTimer?.();
		this.#cancelTimer = null;
		this.#busy = true;
		this.#isNextDue = false;
		(this.#brokerEpoch === -1 ? this.#register() : this.#heartbeat()).then((succeeded) => this.#answered(succeeded), (error) => this.#lost(error));
	}
	#answered(succeeded) {
		this.#busy = false;
		if (this.#isOver()) return;
		if (!succeeded) {
			this.#retryLater();
			return;
		}
		this.#failures = 0;
		if (this.#isNextDue) this.#sendNext();
		else this.#wakeIn(this.#intervalMs());
	}
	#lost(error) {
		this.#busy = false;
		if (!(error instanceof ClusterError)) throw error;
		if (this.#isOver()) return;
		this.#options.logEvent("debug", "controller does not answer", { err: error });
		this.#retryLater();
	}
	#retryLater() {
		const delayMs = backoffMs(retryMs, this.#failures++, retryMaxMs);
		this.#wakeIn(delayMs + this.#options.random.between(0, delayMs));
	}
	#wakeIn(delayMs) {
		const { clock } = this.#options;
		this.#cancelTimer = clock.wakeAt(clock.monotonicMs() + delayMs, () => {
			this.#cancelTimer = null;
			this.#sendNext();
		});
	}
	#intervalMs() {
		return this.#state === "pendingControlledShutdown" ? Math.min(shutdownHeartbeatIntervalMs, this.#options.heartbeatIntervalMs) : this.#options.heartbeatIntervalMs;
	}
	async #register() {
		const { controller, registration, previousBrokerEpoch, sessionTimeoutMs } = this.#options;
		const answer = await controller.request("registerBroker", {
			...registration,
			incarnationId: this.#incarnationId,
			previousBrokerEpoch
		}, sessionTimeoutMs);
		if (this.#isOver()) return true;
		if (answer.errorCode !== errorCodes.NONE) {
			this.#refused("registration refused", answer);
			return false;
		}
		this.#options.onRegistered(answer.brokerEpoch);
		this.#brokerEpoch = answer.brokerEpoch;
		this.#options.logEvent("info", "broker registered", { brokerEpoch: answer.brokerEpoch });
		this.#isNextDue = true;
		return true;
	}
	async #heartbeat() {
		const { controller, registration, sessionTimeoutMs } = this.#options;
		const brokerEpoch = this.#brokerEpoch;
		const answer = await controller.request("heartbeat", {
			brokerId: registration.brokerId,
			brokerEpoch,
			metadataOffset: this.#image?.endOffset ?? 0,
			wantFence: false,
			wantShutDown: this.#state === "pendingControlledShutdown"
		}, Math.ceil(sessionTimeoutMs / heartbeatsPerSession));
		if (this.#isOver()) return true;
		if (answer.errorCode !== errorCodes.NONE) {
			this.#refused("heartbeat refused", answer);
			return false;
		}
		this.#fenced = answer.isFenced;
		this.#followAnswer(answer);
		return true;
	}
	#followAnswer(answer) {
		switch (this.#state) {
			case "starting":
				if (answer.isCaughtUp) this.#become(answer.isFenced ? "recovery" : "running");
				return;
			case "recovery":
				if (!answer.isFenced) this.#become("running");
				return;
			case "pendingControlledShutdown":
				if (answer.shouldShutDown) this.#finish("nothing is led here any more");
				return;
			case "running":
			case "notRunning":
			case "shuttingDown": return;
		}
	}
	#refused(phrase, answer) {
		const error = errorInfo(answer.errorCode).name;
		const { errorMessage } = answer;
		switch (answer.errorCode) {
			case errorCodes.INCONSISTENT_CLUSTER_ID:
				this.#finish(error);
				this.#options.onFatal(new ClusterError("WRONG_DIRECTORY", `${phrase}: ${errorMessage ?? error}`));
				return;
			case errorCodes.STALE_BROKER_EPOCH:
			case errorCodes.BROKER_ID_NOT_REGISTERED:
				this.#brokerEpoch = -1;
				this.#fenced = true;
				if (this.#state === "pendingControlledShutdown") this.#finish(error);
				else this.#become("starting");
		}
		this.#options.logEvent("warn", phrase, {
			error,
			errorMessage
		});
	}
};
// packages/broker/src/metrics.ts
var BrokerMetrics = class {
	registry;
	allTopics;
	replication;
	consumerFetchBytes;
	flushTime;
	rejectedRequests;
	#byApi = new Map();
	#byTopic = new Map();
	constructor(registry = new MetricsRegistry()) {
		this.registry = registry;
		this.allTopics = topicMetrics(registry, {});
		this.consumerFetchBytes = registry.histogram(fetchedBytes, sizeBounds, { from: "consumer" });
		this.replication = replicationMetrics(registry);
		this.flushTime = registry.histogram(bean("kafka.log", "LogFlushStats", "LogFlushRateAndTimeMs", "Fsync of a segment, ms"), timeBounds);
		this.rejectedRequests = registry.counter(requestBean("RejectedRequestsPerSec", "Requests that closed their connection"));
	}
	ofApi(apiKey, apiName) {
		let metrics = this.#byApi.get(apiKey);
		if (metrics === void 0) {
			const labels = { request: apiName };
			const counter = (name, help) => this.registry.counter(requestBean(name, help), labels);
			const time = (name, help) => this.registry.histogram(requestBean(name, help), timeBounds, labels);
			metrics = {
				requests: counter("RequestsPerSec", "Requests answered"),
				requestBytes: counter("RequestBytes", "Bytes of requests"),
				responseBytes: counter("ResponseBytes", "Bytes of answers"),
				queueTime: time("RequestQueueTimeMs", "From arrival to handling, first in line, ms"),
				totalTime: time("TotalTimeMs", "From handling to the answer, waits included, ms")
			};
			this.#byApi.set(apiKey, metrics);
		}
		return metrics;
	}
	countError(apiName, error) {
		const name = requestBean("ErrorsPerSec", "Answers with an error as a whole");
		this.registry.counter(name, {
			request: apiName,
			error
		}).add();
	}
	ofTopic(topic) {
		let metrics = this.#byTopic.get(topic);
		if (metrics === void 0) {
			metrics = topicMetrics(this.registry, { topic });
			this.#byTopic.set(topic, metrics);
		}
		return metrics;
	}
	topicDeleted(topic) {
		if (this.#byTopic.delete(topic)) this.registry.forget("topic", topic);
	}
};
const requestBean = (name, help) => bean("kafka.network", "RequestMetrics", name, help);
const fetchedBytes = bean("kafka.server", "FetchStats", "FetchedBytes", "Bytes of records in one answer to a fetch, by consumers and by followers");
function topicMetrics(registry, labels) {
	const counter = (name, help) => registry.counter(bean("kafka.server", "BrokerTopicMetrics", name, help), labels);
	return {
		messagesIn: counter("MessagesInPerSec", "Records appended for clients"),
		bytesIn: counter("BytesInPerSec", "Bytes of batches appended for clients"),
		bytesOut: counter("BytesOutPerSec", "Bytes of batches sent to consumers"),
		bytesRejected: counter("BytesRejectedPerSec", "Bytes of batches over max.message.bytes"),
		produceRequests: counter("TotalProduceRequestsPerSec", "Partitions named in produce requests"),
		fetchRequests: counter("TotalFetchRequestsPerSec", "Partitions named in fetch requests"),
		failedProduceRequests: counter("FailedProduceRequestsPerSec", "Partitions failed in produces"),
		failedFetchRequests: counter("FailedFetchRequestsPerSec", "Partitions failed in fetches")
	};
}
function replicationMetrics(registry) {
	const ofAppends = (name, help, bounds) => registry.histogram(bean("kafka.log", "LogAppendStats", name, help), bounds);
	return {
		batchBytes: ofAppends("BatchBytes", "Bytes of a batch appended as leader", sizeBounds),
		batchRecords: ofAppends("BatchRecords", "Records of a batch appended as leader", countBounds),
		appendTime: ofAppends("AppendTimeMs", "Append of a batch to its log, ms", shortTimeBounds),
		replicationTime: registry.histogram(requestBean("RemoteTimeMs", "From append until every in-sync replica has it, ms"), timeBounds, { request: "Produce" }),
		followerFetchBytes: registry.histogram(fetchedBytes, sizeBounds, { from: "follower" }),
		bytesOut: registry.counter(bean("kafka.server", "BrokerTopicMetrics", "ReplicationBytesOutPerSec", "Bytes of batches sent to followers"))
	};
}
// packages/broker/src/producer-ids.ts
const prefetchAtLeft = 100;
const blockTimeoutMs = 5e3;
var ProducerIds = class {
	#controller;
	#brokerId;
	#brokerEpoch;
	#current = {
		next: 0,
		end: 0
	};
	#following = null;
	#asking = null;
	constructor(options) {
		this.#controller = options.controller;
		this.#brokerId = options.brokerId;
		this.#brokerEpoch = options.brokerEpoch;
	}
	async next() {
		for (;;) {
			const producerId = this.#take();
			if (producerId !== null) return {
				kind: "assigned",
				producerId
			};
			const errorCode = await this.#ask();
			if (errorCode !== errorCodes.NONE) return {
				kind: "unavailable",
				errorCode
			};
		}
	}
	#take() {
		if (this.#current.next === this.#current.end && this.#following !== null) {
			this.#current = this.#following;
			this.#following = null;
		}
		if (this.#current.next === this.#current.end) return null;
		const producerId = this.#current.next++;
		if (this.#current.end - this.#current.next <= prefetchAtLeft && this.#following === null) this.#ask();
		return producerId;
	}
	#ask() {
		this.#asking ??= this.#allocate().finally(() => {
			this.#asking = null;
		});
		return this.#asking;
	}
	async #allocate() {
		const answer = await forward(this.#controller, "allocateProducerIds", {
			brokerId: this.#brokerId,
			brokerEpoch: this.#brokerEpoch()
		}, blockTimeoutMs);
		if (answer.kind === "failed") return errorCodes.COORDINATOR_LOAD_IN_PROGRESS;
		const { errorCode, firstProducerId, count } = answer.response;
		if (errorCode !== errorCodes.NONE || count <= 0) return errorCodes.COORDINATOR_LOAD_IN_PROGRESS;
		this.#following = {
			next: firstProducerId,
			end: firstProducerId + count
		};
		return errorCodes.NONE;
	}
};
// packages/broker/src/replication/epoch-ends.ts
function endOffsetAtLeader(epoch, log, leading) {
	const { latestEpoch } = log;
	if (epoch <= latestEpoch) return log.endOffsetForEpoch(epoch);
	if (epoch === leading.leaderEpoch) return {
		epoch,
		endOffset: log.logEndOffset
	};
	if (epoch > leading.leaderEpoch || epoch < 0) return {
		epoch: -1,
		endOffset: -1
	};
	return {
		epoch: latestEpoch === -1 ? epoch : latestEpoch,
		endOffset: leading.epochStartOffset
	};
}
function truncationOffset(leader, log) {
	const own = log.endOffsetForEpoch(Math.min(leader.epoch, log.latestEpoch));
	if (own.endOffset < 0) return -1;
	const toOffset = Math.min(leader.endOffset, own.endOffset, log.logEndOffset);
	return toOffset < log.logStartOffset ? -1 : toOffset;
}
function divergenceOf(fetchOffset, lastFetchedEpoch, log) {
	if (lastFetchedEpoch < 0) return null;
	if (lastFetchedEpoch === log.latestEpoch && fetchOffset <= log.logEndOffset) return null;
	const end = log.endOffsetForEpoch(lastFetchedEpoch);
	if (end.endOffset < 0) return "unknown";
	return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : null;
}
// packages/broker/src/replication/partition-table.ts
var PartitionTable = class {
	#partitions = new ByPartition();
	damaged = new Set();
	checkpointDue = new Set();
	flushedPeriodically = new Set();
	image = emptyImage;
	#all = null;
	get size() {
		return this.#partitions.size;
	}
	get(topicId, partition) {
		return this.#partitions.get(topicId, partition);
	}
	add(partition) {
		this.#partitions.set(partition.topicId, partition.partition, partition);
		this.#all = null;
		this.updateFlushSchedule(partition);
	}
	updateFlushSchedule(partition) {
		const { flushMs, flushMessages } = partition.config.log;
		if (Math.min(flushMs, flushMessages) < Number.MAX_SAFE_INTEGER) this.flushedPeriodically.add(partition);
		else this.flushedPeriodically.delete(partition);
	}
	remove(partition) {
		if (!this.#partitions.delete(partition.topicId, partition.partition)) return;
		this.#all = null;
		this.checkpointDue.delete(partition);
		this.flushedPeriodically.delete(partition);
	}
	[Symbol.iterator]() {
		this.#all ??= [...this.#partitions.values()];
		return this.#all.values();
	}
	count() {
		let leaderCount = 0;
		let offlineReplicaCount = this.damaged.size;
		let underReplicatedPartitions = 0;
		let underMinIsrPartitionCount = 0;
		let atMinIsrPartitionCount = 0;
		let maxLag = 0;
		for (const { leading, following, failure } of this) {
			if (failure) offlineReplicaCount++;
			if (following) maxLag = Math.max(maxLag, following.lag);
			if (!leading) continue;
			leaderCount++;
			const inSync = leading.isrState.isr.size;
			if (leading.isUnderReplicated) underReplicatedPartitions++;
			if (inSync < leading.effectiveMinIsr) underMinIsrPartitionCount++;
			if (inSync === leading.effectiveMinIsr) atMinIsrPartitionCount++;
		}
		return {
			partitionCount: this.size,
			leaderCount,
			offlineReplicaCount,
			underReplicatedPartitions,
			underMinIsrPartitionCount,
			atMinIsrPartitionCount,
			maxLag
		};
	}
	errorOfMissing(topicId, partition) {
		if (this.damaged.has(partitionKey(topicId, partition))) return errorCodes.KAFKA_STORAGE_ERROR;
		const topic = this.image.topicsById.get(topicId);
		if (!topic) return errorCodes.UNKNOWN_TOPIC_ID;
		return topic.partitions[partition] === void 0 ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCodes.NOT_LEADER_OR_FOLLOWER;
	}
	currentLeader(topicId, partition) {
		const image = this.image.topicsById.get(topicId)?.partitions[partition];
		return image && {
			leaderId: image.leader,
			leaderEpoch: image.leaderEpoch
		};
	}
};
function leaderEpochError(partition, currentLeaderEpoch) {
	if (currentLeaderEpoch < 0 || currentLeaderEpoch === partition.leaderEpoch) return errorCodes.NONE;
	return currentLeaderEpoch < partition.leaderEpoch ? errorCodes.FENCED_LEADER_EPOCH : errorCodes.UNKNOWN_LEADER_EPOCH;
}
function readErrorCode(error) {
	return error.code === "CORRUPT" ? errorCodes.CORRUPT_MESSAGE : errorCodes.KAFKA_STORAGE_ERROR;
}
// packages/broker/src/replication/consumer/fetch-purgatory.ts
var FetchPurgatory = class {
	#clock;
	#timers;
	#attempt;
	#parked = new Set();
	#woken = new Set();
	#endOfTurn;
	constructor(clock, timers, attempt) {
		this.#clock = clock;
		this.#timers = timers;
		this.#attempt = attempt;
		this.#endOfTurn = new EndOfTurn(clock, () => this.#tryWoken());
	}
	get size() {
		return this.#parked.size;
	}
	park(asked, triesNow) {
		const { request, requester, parkedAt } = asked;
		return new Promise((answer) => {
			const fetch = {
				request,
				requester,
				parkedAt,
				answer,
				timer: null,
				unsubscribe: () => {},
				isDue: request.maxWaitMs <= 0,
				reading: "no"
			};
			this.#parked.add(fetch);
			for (const waiters of parkedAt) waiters.addFetch(fetch);
			const deadlineMs = this.#clock.monotonicMs() + request.maxWaitMs;
			fetch.timer = this.#timers.at(deadlineMs, () => this.#end(fetch));
			fetch.unsubscribe = requester.onClose(() => this.#end(fetch));
			if (triesNow) this.#try(fetch);
		});
	}
	wake(partition) {
		const fetches = partition.waiters?.fetches;
		if (!fetches) return;
		for (const fetch of fetches) this.#woken.add(fetch);
		this.#endOfTurn.request();
	}
	stop() {
		this.#endOfTurn.stop();
		for (const fetch of this.#parked) this.#end(fetch);
	}
	#tryWoken() {
		const woken = [...this.#woken];
		this.#woken.clear();
		for (const fetch of woken) this.#try(fetch);
	}
	#end(fetch) {
		fetch.isDue = true;
		this.#try(fetch);
	}
	#try(fetch) {
		if (!this.#parked.has(fetch)) return;
		if (fetch.reading !== "no") {
			fetch.reading = "woken";
			return;
		}
		const attempted = this.#attempt(fetch);
		if (attempted instanceof Promise) {
			fetch.reading = "yes";
			attempted.then((results) => this.#afterReading(fetch, results));
		} else if (attempted) this.#finish(fetch, attempted);
	}
	#afterReading(fetch, results) {
		const wasWoken = fetch.reading === "woken";
		fetch.reading = "no";
		if (results) this.#finish(fetch, results);
		else if (wasWoken) this.#try(fetch);
	}
	#finish(fetch, results) {
		this.#parked.delete(fetch);
		this.#woken.delete(fetch);
		for (const waiters of fetch.parkedAt) waiters.removeFetch(fetch);
		if (fetch.timer) this.#timers.cancel(fetch.timer);
		fetch.unsubscribe();
		fetch.answer(results);
	}
};
// packages/broker/src/replication/file-fetch.ts
var FileFetch = class {
	loaded;
	#log;
	#version;
	#limits;
	#outcome = null;
	constructor(log, offset, limits) {
		this.#log = log;
		this.#version = log.version;
		this.#limits = limits;
		this.loaded = log.fetchLater(offset, limits).then((fetched) => {
			this.#outcome = fetched;
		}, (error) => {
			if (!(error instanceof ClusterError)) throw error;
			this.#outcome = error;
		});
	}
	get isLoaded() {
		return this.#outcome !== null;
	}
	get hasFailed() {
		return this.#outcome instanceof ClusterError;
	}
	get sizeBytes() {
		const outcome = this.#outcome;
		return outcome === null || outcome instanceof ClusterError ? 0 : outcome.records.length;
	}
	isOf(log) {
		return log === this.#log && log.version === this.#version;
	}
	take(room) {
		const outcome = this.#outcome;
		if (outcome instanceof ClusterError) throw outcome;
		const fetched = must(outcome, "records are taken after they are loaded");
		const records = batchesWithin(fetched.records, room);
		return records.length === 0 ? nothingFetched(this.#limits) : {
			...fetched,
			records
		};
	}
};
// packages/broker/src/replication/consumer/cold-pace.ts
const busyBytesPerMs = 4e3;
const coldBytesPerMs = 64e3;
const sampleMinMs = 50;
var ColdPace = class {
	#clock;
	#timers;
	#appendedBytes;
	#sampledMs;
	#sampledBytes;
	#isBusy = false;
	#freeMs = 0;
	constructor(clock, timers, appendedBytes) {
		this.#clock = clock;
		this.#timers = timers;
		this.#appendedBytes = appendedBytes;
		this.#sampledMs = clock.monotonicMs();
		this.#sampledBytes = appendedBytes();
	}
	async turn(sizeBytes) {
		const nowMs = this.#clock.monotonicMs();
		this.#sample(nowMs);
		if (!this.#isBusy) return;
		const startMs = Math.max(nowMs, this.#freeMs);
		this.#freeMs = startMs + sizeBytes / coldBytesPerMs;
		if (startMs > nowMs) await new Promise((go) => this.#timers.at(startMs, go));
	}
	#sample(nowMs) {
		const elapsedMs = nowMs - this.#sampledMs;
		if (elapsedMs < sampleMinMs) return;
		const bytes = this.#appendedBytes();
		this.#isBusy = bytes - this.#sampledBytes >= elapsedMs * busyBytesPerMs;
		this.#sampledMs = nowMs;
		this.#sampledBytes = bytes;
	}
};
// packages/broker/src/replication/consumer/file-fetches.ts
const coldFetchesMax = 2;
const readsPerAnswerMax = 256;
const worthSendingBytes = 262144;
var FileFetches = class {
	#inFiles;
	#coldSlots = new Slots(coldFetchesMax);
	#coldPace;
	constructor(context, inFiles) {
		const { clock, timers, metrics } = context;
		this.#inFiles = inFiles;
		this.#coldPace = new ColdPace(clock, timers, () => metrics.batchBytes.sum);
	}
	load(asked, inFiles, answer) {
		let coldBytes = 0;
		for (const { part, log } of inFiles) if (log.isCold(part.fetchOffset)) coldBytes += Math.max(part.maxBytes, 1);
		if (coldBytes === 0) return this.#load(asked, answer);
		return this.#coldSlots.run(async () => {
			await this.#coldPace.turn(Math.min(coldBytes, asked.request.maxBytes));
			return this.#load(asked, answer);
		});
	}
	async #load(asked, answer) {
		const loaded = new Map();
		while (!asked.requester.closed) {
			const parts = this.#inFiles(asked.request);
			const lacking = parts.filter(({ part, log }) => !loaded.get(part)?.isOf(log));
			if (parts.some(({ part, log }) => {
				const fetch = loaded.get(part);
				return fetch !== void 0 && fetch.isOf(log) && fetch.sizeBytes > 0;
			}) || lacking.length === 0) break;
			if (await loadParts(lacking, asked, loaded) === "enough") break;
		}
		return answer(loaded);
	}
};
async function loadParts(waiting, { request, requester }, loaded) {
	let sizeBytes = 0;
	let hasFailure = false;
	while (waiting.length > 0 && !requester.closed && (sizeBytes === 0 || sizeBytes < request.maxBytes)) {
		const roomBytes = request.maxBytes - sizeBytes;
		const minOneBatch = sizeBytes === 0;
		const fetches = waiting.splice(0, minOneBatch ? 1 : Math.min(countWithin(waiting, roomBytes), readsPerAnswerMax)).map(({ part, log, endOffset }) => {
			const limits = {
				maxBytes: Math.max(0, Math.min(part.maxBytes, roomBytes)),
				endOffset,
				minOneBatch,
				reader: request.isolation
			};
			const fetch = new FileFetch(log, part.fetchOffset, limits);
			loaded.set(part, fetch);
			return fetch;
		});
		await Promise.all(fetches.map((fetch) => fetch.loaded));
		const before = sizeBytes;
		for (const fetch of fetches) sizeBytes += fetch.sizeBytes;
		hasFailure ||= fetches.some((fetch) => fetch.hasFailed);
		if (hasFailure && loaded.size >= readsPerAnswerMax) return "enough";
		if (sizeBytes > 0 && loaded.size >= readsPerAnswerMax) break;
		if (sizeBytes === before && sizeBytes >= worthSendingBytes) break;
	}
	return "done";
}
function countWithin(parts, roomBytes) {
	let leftBytes = roomBytes;
	const count = parts.findIndex(({ part }) => (leftBytes -= Math.max(part.maxBytes, 0)) < 0);
	return count < 0 ? parts.length : Math.max(count, 1);
}
// packages/broker/src/replication/types.ts
const listOffsetTimestamps = {
	latest: -1,
	earliest: -2,
	maxTimestamp: -3,
	earliestLocal: -4,
	latestTiered: -5
};
// packages/broker/src/replication/consumer/list-offsets.ts
const noOffset$1 = {
	offset: -1,
	timestampMs: -1,
	leaderEpoch: -1
};
const listOffsetError = (errorCode) => ({
	errorCode,
	...noOffset$1
});
function wantedTimestamp({ timestamp }) {
	if (timestamp === listOffsetTimestamps.maxTimestamp) return "largest";
	return timestamp < 0 ? null : timestamp;
}
function listOffset(partition, request, search) {
	const { log, leading } = partition;
	if (!leading) return listOffsetError(errorCodes.NOT_LEADER_OR_FOLLOWER);
	const end = request.isolation === "readCommitted" ? partition.lastStableOffset : partition.highWatermark;
	const isEndKnown = partition.highWatermark >= leading.epochStartOffset;
	const at = (offset, leaderEpoch, timestampMs = -1) => ({
		errorCode: errorCodes.NONE,
		offset,
		timestampMs,
		leaderEpoch
	});
	switch (request.timestamp) {
		case listOffsetTimestamps.latest: return isEndKnown ? at(end, leading.leaderEpoch) : listOffsetError(errorCodes.OFFSET_NOT_AVAILABLE);
		case listOffsetTimestamps.earliest:
		case listOffsetTimestamps.earliestLocal: return at(log.logStartOffset, partition.leaderEpochAt(log.logStartOffset));
		case listOffsetTimestamps.latestTiered: return at(-1, -1);
		default: {
			const wanted = wantedTimestamp(request);
			if (wanted === null) return listOffsetError(errorCodes.UNSUPPORTED_VERSION);
			const found = search(wanted);
			if (found && found.offset < end) return at(found.offset, found.leaderEpoch, found.timestampMs);
			return isEndKnown ? at(-1, -1) : listOffsetError(errorCodes.OFFSET_NOT_AVAILABLE);
		}
	}
}
// packages/broker/src/replication/consumer/consumer-reads.ts
const nothingLoaded = new Map();
var ConsumerReads = class {
	#context;
	purgatory;
	#files;
	constructor(context) {
		this.#context = context;
		this.#files = new FileFetches(context, (request) => this.#inFiles(request));
		this.purgatory = new FetchPurgatory(context.clock, context.timers, (fetch) => {
			const { request } = fetch;
			const answer = (files) => this.#attempt({
				request,
				files
			}, fetch.isDue);
			const inFiles = this.#inFiles(request);
			return inFiles.length === 0 ? answer(nothingLoaded) : this.#files.load(fetch, inFiles, answer);
		});
	}
	fetch(request, requester) {
		const needsFiles = this.#inFiles(request).length > 0;
		if (!needsFiles || requester.closed) {
			const isDue = request.maxWaitMs <= 0 || requester.closed;
			const results = this.#attempt({
				request,
				files: nothingLoaded
			}, isDue);
			if (results) return Promise.resolve(results);
		}
		const parkedAt = [];
		for (const { topicId, partition } of request.partitions) {
			const hosted = this.#context.table.get(topicId, partition);
			if (hosted) parkedAt.push(hosted.ensureWaiters());
		}
		return this.purgatory.park({
			request,
			requester,
			parkedAt
		}, needsFiles);
	}
	#inFiles(request) {
		const inFiles = [];
		for (const part of request.partitions) {
			const { partition } = this.#find(part);
			if (!partition || !mayServe(partition, request)) continue;
			const { log } = partition;
			const { fetchOffset } = part;
			const endOffset = visibleEnd(partition, request);
			if (fetchOffset < log.logStartOffset || fetchOffset >= endOffset) continue;
			if (!log.isInMemory(fetchOffset, request.isolation)) inFiles.push({
				part,
				log,
				endOffset
			});
		}
		return inFiles;
	}
	peek(request) {
		return this.#attempt({
			request,
			files: "wait"
		}, true) ?? [];
	}
	listOffset(request) {
		const { partition, errorCode } = this.#find(request);
		if (!partition) return listOffsetError(errorCode);
		const { log } = partition;
		try {
			return listOffset(partition, request, (wanted) => wanted === "largest" ? log.maxTimestamp() : log.offsetForTimestamp(wanted));
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			return listOffsetError(readErrorCode(error));
		}
	}
	async listOffsetLater(request) {
		const wanted = wantedTimestamp(request);
		const { partition } = this.#find(request);
		const leading = partition?.leading;
		if (wanted === null || !partition || !leading) return this.listOffset(request);
		try {
			const found = await partition.log.offsetForTimestampLater(wanted);
			if (partition.leading === leading) return listOffset(partition, request, () => found);
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			if (partition.leading === leading) return listOffsetError(readErrorCode(error));
		}
		return this.listOffsetLater(request);
	}
	offsetForLeaderEpoch(request) {
		const { partition, errorCode } = this.#find(request);
		if (!partition) return {
			errorCode,
			leaderEpoch: -1,
			endOffset: -1
		};
		if (!partition.leading) return {
			errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
			leaderEpoch: -1,
			endOffset: -1
		};
		const end = partition.endOffsetForEpoch(request.leaderEpoch);
		return {
			errorCode: errorCodes.NONE,
			leaderEpoch: end.epoch,
			endOffset: end.endOffset
		};
	}
	producers(topicId, number) {
		const { partition, errorCode } = this.#find({
			topicId,
			partition: number,
			currentLeaderEpoch: -1
		});
		if (!partition) return {
			errorCode,
			producers: []
		};
		return {
			errorCode,
			producers: partition.log.producers()
		};
	}
	followersWith(topicId, partition, offset) {
		const leading = this.#context.table.get(topicId, partition)?.leading;
		if (!leading) return [];
		return leading.progress.filter(({ brokerId }) => leading.isrState.isr.has(brokerId)).filter((each) => each.logStartOffset <= offset && offset <= each.logEndOffset).toSorted((a, b) => b.logEndOffset - a.logEndOffset).map(({ brokerId }) => brokerId);
	}
	#attempt(attempt, isDue) {
		const { request } = attempt;
		const results = [];
		let sizeBytes = 0;
		let newsBytes = 0;
		let isUrgent = isDue;
		for (const part of request.partitions) {
			const room = request.maxBytes - sizeBytes;
			const result = this.#read(part, attempt, room, sizeBytes === 0);
			results.push(result);
			sizeBytes += result.records.length;
			if (endOfEmptied(result.records) === null) newsBytes += result.records.length;
			if (result.errorCode !== errorCodes.NONE || result.diverging) isUrgent = true;
		}
		if (isUrgent || newsBytes >= request.minBytes || request.partitions.length === 0) return results;
		return null;
	}
	#read(part, { request, files }, room, isFirst) {
		const { partition, errorCode } = this.#find(part);
		if (!partition) return this.#failed(part, errorCode);
		if (!mayServe(partition, request)) return this.#failed(part, errorCodes.NOT_LEADER_OR_FOLLOWER);
		const { log } = partition;
		const { fetchOffset } = part;
		if (fetchOffset < log.logStartOffset) return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE);
		if (!partition.leading && (part.lastFetchedEpoch > log.latestEpoch || fetchOffset > log.logEndOffset)) return this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE);
		const diverging = divergenceOf(fetchOffset, part.lastFetchedEpoch, partition);
		if (diverging && !partition.leading && fetchOffset > partition.highWatermark) return this.#failed(part, errorCodes.OFFSET_NOT_AVAILABLE);
		if (diverging === "unknown") return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE);
		if (diverging) return {
			...resultOf$1(partition),
			diverging
		};
		if (fetchOffset > log.logEndOffset) return this.#failed(part, errorCodes.OFFSET_OUT_OF_RANGE);
		const limits = {
			maxBytes: Math.max(Math.min(part.maxBytes, room), 0),
			endOffset: visibleEnd(partition, request),
			minOneBatch: isFirst,
			reader: request.isolation
		};
		try {
			const { records, abortedTransactions } = fetchFrom(log, part, limits, files);
			return {
				...resultOf$1(partition),
				abortedTransactions,
				records: withoutWaste(records)
			};
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			return this.#failed(part, readErrorCode(error));
		}
	}
	#find(part) {
		const { table } = this.#context;
		const partition = table.get(part.topicId, part.partition);
		if (!partition) return {
			partition: null,
			errorCode: table.errorOfMissing(part.topicId, part.partition)
		};
		if (partition.failure) return {
			partition: null,
			errorCode: errorCodes.KAFKA_STORAGE_ERROR
		};
		const errorCode = leaderEpochError(partition, part.currentLeaderEpoch);
		return errorCode === errorCodes.NONE ? {
			partition,
			errorCode
		} : {
			partition: null,
			errorCode
		};
	}
	#failed(part, errorCode) {
		const hosted = this.#context.table.get(part.topicId, part.partition);
		const isOutOfRange = errorCode === errorCodes.OFFSET_OUT_OF_RANGE;
		const result = {
			errorCode,
			highWatermark: hosted && isOutOfRange ? hosted.highWatermark : noOffset,
			lastStableOffset: noOffset,
			logStartOffset: hosted && isOutOfRange ? hosted.logStartOffset : noOffset,
			abortedTransactions: null,
			records: emptyBytes,
			diverging: null
		};
		const currentLeader = errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER || errorCode === errorCodes.FENCED_LEADER_EPOCH ? this.#context.table.currentLeader(part.topicId, part.partition) : void 0;
		return currentLeader ? {
			...result,
			currentLeader
		} : result;
	}
};
const mayServe = ({ leading, following }, { allowFollower }) => leading !== null || following !== null && allowFollower;
const visibleEnd = (partition, { isolation }) => isolation === "readCommitted" ? partition.lastStableOffset : partition.highWatermark;
function fetchFrom(log, part, limits, files) {
	const { fetchOffset } = part;
	const hasRoom = limits.minOneBatch || limits.maxBytes > 0;
	if (fetchOffset >= limits.endOffset || !hasRoom) return nothingFetched(limits);
	if (files === "wait" || log.isInMemory(fetchOffset, limits.reader)) return log.fetch(fetchOffset, limits);
	const loaded = files.get(part);
	return loaded?.isOf(log) === true ? loaded.take(limits) : nothingFetched(limits);
}
const noOffset = -1;
const wasteFactorMax = 4;
function withoutWaste(view) {
	if (view.buffer.byteLength <= view.length * wasteFactorMax) return view;
	const own = new Uint8Array(view);
	giveBack(view);
	return own;
}
const resultOf$1 = (partition) => ({
	errorCode: errorCodes.NONE,
	highWatermark: partition.highWatermark,
	lastStableOffset: partition.lastStableOffset,
	logStartOffset: partition.logStartOffset,
	abortedTransactions: null,
	records: emptyBytes,
	diverging: null
});
// packages/broker/src/replication/isr.ts
const committed = new WeakMap();
function committedIsr(isr) {
	let state = committed.get(isr);
	if (state === void 0) {
		state = {
			kind: "committed",
			isr: new Set(isr)
		};
		committed.set(isr, state);
	}
	return state;
}
function maximalIsr(state) {
	return state.kind === "pendingExpand" ? new Set(state.isr).add(state.adding) : state.isr;
}
function proposedIsr(state) {
	switch (state.kind) {
		case "committed": return [...state.isr];
		case "pendingShrink": return [...state.isr].filter((id) => !state.removing.has(id));
		case "pendingExpand": return [...state.isr, state.adding];
	}
}
const isInIsrOrElr = ({ isr, elr }, brokerId) => isr.includes(brokerId) || elr?.includes(brokerId) === true;
// packages/broker/src/replication/damage/damaged-replicas.ts
const copyIntervalMinMs = 36e5;
var DamagedReplicas = class {
	#context;
	#lost;
	#followerSide;
	#damaged = new Map();
	#setAsideMs = new Map();
	constructor(context, lost, followerSide) {
		this.#context = context;
		this.#lost = lost;
		this.#followerSide = followerSide;
	}
	has(topicId, partition) {
		return this.#damaged.size > 0 && this.#damaged.has(partitionKey(topicId, partition));
	}
	onDamage(partition, error) {
		const { topicId, topicName, partition: number } = partition;
		const key = partitionKey(topicId, number);
		if (partition.failure || this.#damaged.has(key)) return;
		const setAsideMs = this.#setAsideMs.get(key) ?? -1e400;
		if (this.#context.clock.monotonicMs() < setAsideMs + copyIntervalMinMs) return;
		this.#damaged.set(key, {
			topicId,
			partition: number
		});
		this.#context.logEvent("error", "replica damaged", {
			topic: topicName,
			partition: number,
			role: partition.role,
			isr: partition.isr,
			err: error
		});
		this.handOver(partition);
	}
	mustLeave(topicId, image) {
		return this.has(topicId, image.partition) && isInIsrOrElr(image, this.#context.brokerId);
	}
	handOver(partition) {
		const { topicId, image } = partition;
		if (!this.mustLeave(topicId, image)) return;
		this.#followerSide.unfollow(partition);
		this.#lost.giveUp(topicId, image.partition, { isServing: true });
	}
	onBrokersChange() {
		for (const { topicId, partition: number } of this.#damaged.values()) {
			const partition = this.#context.table.get(topicId, number);
			if (partition?.leading) this.handOver(partition);
		}
	}
	mayBeginAnew(partition, image) {
		const { brokerId } = this.#context;
		if (!this.has(partition.topicId, image.partition) || partition.following) return false;
		return image.leader !== brokerId && image.leader !== -1 && !this.mustLeave(partition.topicId, image);
	}
	onSetAside(topicId, partition) {
		const key = partitionKey(topicId, partition);
		this.#damaged.delete(key);
		this.#setAsideMs.set(key, this.#context.clock.monotonicMs());
	}
	forget(topicId, partition) {
		const key = partitionKey(topicId, partition);
		this.#damaged.delete(key);
		this.#setAsideMs.delete(key);
	}
};
// packages/broker/src/replication/damage/leaderless-copies.ts
const timeoutMs$2 = 5e3;
const repeatMs = 1e3;
const partitionsPerRequestMax$2 = 1e3;
var LeaderlessCopies = class {
	#context;
	#isDamaged;
	#leaderless = new Map();
	#endOfTurn;
	#isInFlight = false;
	#cancelRepeat = null;
	#isStopped = false;
	constructor(context, isDamaged) {
		this.#context = context;
		this.#isDamaged = isDamaged;
		this.#endOfTurn = new EndOfTurn(context.clock, () => this.#report());
	}
	onMetadata(topicId, { partition, leader }) {
		const key = partitionKey(topicId, partition);
		if (leader !== -1) {
			if (this.#leaderless.size > 0) this.#leaderless.delete(key);
			return;
		}
		this.#leaderless.set(key, {
			topicId,
			partition
		});
		this.#endOfTurn.request();
	}
	forget(topicId, partition) {
		this.#leaderless.delete(partitionKey(topicId, partition));
	}
	stop() {
		this.#isStopped = true;
		this.#endOfTurn.stop();
		this.#cancelRepeat?.();
	}
	#report() {
		if (this.#isInFlight || this.#isStopped) return;
		this.#cancelRepeat?.();
		this.#cancelRepeat = null;
		const reports = [...this.#leaderless.values()].flatMap((one) => this.#reportOf(one) ?? []);
		if (reports.length === 0) return;
		this.#isInFlight = true;
		this.#send(reports).then(() => {
			this.#isInFlight = false;
			if (this.#isStopped) return;
			const { clock } = this.#context;
			this.#cancelRepeat = clock.wakeAt(clock.monotonicMs() + repeatMs, () => this.#report());
		});
	}
	async #send(reports) {
		const { brokerId, brokerEpoch } = this.#context;
		for (let at = 0; at < reports.length && !this.#isStopped; at += partitionsPerRequestMax$2) {
			const partitions = reports.slice(at, at + partitionsPerRequestMax$2);
			const request = {
				brokerId,
				brokerEpoch: brokerEpoch(),
				partitions
			};
			try {
				await this.#context.controller.request("reportReplicas", request, timeoutMs$2);
			} catch (error) {
				if (!(error instanceof ClusterError)) throw error;
				return;
			}
		}
	}
	#reportOf({ topicId, partition: number }) {
		const { table } = this.#context;
		const image = table.image.topicsById.get(topicId)?.partitions[number];
		if (image === void 0) return null;
		const partition = table.get(topicId, number);
		const isDamaged = partition === void 0 || partition.failure !== null || this.#isDamaged(topicId, number);
		return {
			topicId,
			partition: number,
			leaderEpoch: image.leaderEpoch,
			latestEpoch: partition?.log.latestEpoch ?? -1,
			logStartOffset: partition?.log.logStartOffset ?? 0,
			logEndOffset: partition?.logEndOffset ?? -1,
			isDamaged
		};
	}
};
// packages/broker/src/replication/request-loop.ts
var RequestLoop = class {
	#clock;
	#send;
	#pause;
	#endOfTurn;
	#isInFlight = false;
	#failures = 0;
	#cancelRetry = null;
	#isStopped = false;
	constructor(clock, send, pause = {
		firstMs: 100,
		limitMs: 5e3
	}) {
		this.#clock = clock;
		this.#send = send;
		this.#pause = pause;
		this.#endOfTurn = new EndOfTurn(clock, () => this.#run());
	}
	get isStopped() {
		return this.#isStopped;
	}
	schedule() {
		if (!this.#cancelRetry) this.#endOfTurn.request();
	}
	retryNow() {
		if (!this.#cancelRetry) return;
		this.#cancelRetry();
		this.#cancelRetry = null;
		this.#endOfTurn.request();
	}
	forgetFailures() {
		this.#failures = 0;
	}
	stop() {
		this.#isStopped = true;
		this.#endOfTurn.stop();
		this.#cancelRetry?.();
	}
	#run() {
		if (this.#isInFlight || this.#isStopped) return;
		const sent = this.#send();
		if (sent === null) return;
		this.#isInFlight = true;
		sent.then((when) => this.#continue(when), (error) => {
			if (!(error instanceof ClusterError)) throw error;
			this.#continue("afterPause");
		});
	}
	#continue(next) {
		this.#isInFlight = false;
		if (this.#isStopped) return;
		if (next === "afterPause") return this.#retryLater();
		this.forgetFailures();
		if (next === "now") this.#run();
		else if (next === "endOfTurn") this.#endOfTurn.request();
	}
	#retryLater() {
		const pauseMs = backoffMs(this.#pause.firstMs, this.#failures++, this.#pause.limitMs);
		this.#cancelRetry?.();
		this.#cancelRetry = this.#clock.wakeAt(this.#clock.monotonicMs() + pauseMs, () => {
			this.#cancelRetry = null;
			this.#run();
		});
	}
};
// packages/broker/src/replication/damage/lost-replicas.ts
const timeoutMs$1 = 5e3;
const partitionsPerRequestMax$1 = 1e3;
var LostReplicas = class {
	#context;
	#lost = new Map();
	#loop;
	constructor(context) {
		this.#context = context;
		this.#loop = new RequestLoop(context.clock, () => this.#send());
	}
	giveUp(topicId, partition, { isServing = false } = {}) {
		this.#lost.set(partitionKey(topicId, partition), {
			topicId,
			partition,
			isServing
		});
		this.#loop.schedule();
	}
	stop() {
		this.#loop.stop();
	}
	#imageToLeave({ topicId, partition, isServing }) {
		const { table, brokerId } = this.#context;
		const image = table.image.topicsById.get(topicId)?.partitions[partition];
		if (image === void 0 || image.leader === -1) return null;
		if (image.leader === brokerId) return isServing && !this.#hasSuccessor(image) ? null : image;
		return isInIsrOrElr(image, brokerId) ? image : null;
	}
	#hasSuccessor({ isr, elr = [] }) {
		const { brokers } = this.#context.table.image;
		return isr.length > 1 || elr.some((id) => isBrokerActive(brokers.get(id)));
	}
	#send() {
		for (const [key, lost] of this.#lost) if (!this.#imageToLeave(lost)) this.#lost.delete(key);
		const partitions = [...this.#lost.values()].slice(0, partitionsPerRequestMax$1).flatMap((lost) => {
			const image = this.#imageToLeave(lost);
			return image ? [this.#changeWithoutMe(lost.topicId, image)] : [];
		});
		if (partitions.length === 0) {
			this.#loop.forgetFailures();
			return null;
		}
		const { brokerId, brokerEpoch } = this.#context;
		const request = {
			brokerId,
			brokerEpoch: brokerEpoch(),
			partitions
		};
		return this.#context.controller.request("alterPartition", request, timeoutMs$1).then((answer) => {
			let isAccepted = answer.errorCode === errorCodes.NONE;
			for (const { topicId, partition, errorCode } of answer.partitions) if (errorCode === errorCodes.NONE) this.#lost.delete(partitionKey(topicId, partition));
			else isAccepted = false;
			return isAccepted ? "now" : "afterPause";
		});
	}
	#changeWithoutMe(topicId, image) {
		const { table, brokerId } = this.#context;
		return {
			topicId,
			partition: image.partition,
			leaderEpoch: image.leaderEpoch,
			partitionEpoch: image.partitionEpoch,
			newIsr: image.isr.filter((id) => id !== brokerId).map((id) => ({
				brokerId: id,
				brokerEpoch: table.image.brokers.get(id)?.epoch ?? -1
			})),
			recovering: image.recovering
		};
	}
};
// packages/broker/src/replication/flusher.ts
var Flusher = class {
	#onDurable;
	#onFailure;
	constructor(options) {
		this.#onDurable = options.onDurable;
		this.#onFailure = options.onFailure;
	}
	request(partition) {
		if (partition.isFlushing || partition.failure) return;
		const { log } = partition;
		const { unwritten } = log;
		partition.isFlushing = true;
		(unwritten !== null && !partition.fsyncsBeforeAck ? unwritten : log.flush()).then(() => {
			partition.isFlushing = false;
			if (log.isClosed) return;
			if (partition.fsyncsBeforeAck && log.recoveryPoint < log.logEndOffset || log.unwritten !== null) this.request(partition);
			this.#onDurable(partition, unwritten !== null);
		}, (error) => {
			partition.isFlushing = false;
			this.#fail(partition, error);
		});
	}
	sync(partition) {
		partition.log.flush().catch((error) => this.#fail(partition, error));
	}
	#fail(partition, error) {
		if (!(error instanceof ClusterError)) throw error;
		this.#onFailure(partition, error);
	}
};
// packages/broker/src/replication/follower/fetcher.ts
const backOffFirstMs = 20;
const writeWaitMaxMs = 20;
const sessionEpochMax = 2 ** 31 - 1;
var ReplicaFetcher = class {
	#context;
	#options;
	#followed = new ByPartition();
	#changed = new Set();
	#forgotten = new Map();
	#beingWritten = new Set();
	#writeTimer = null;
	#unwrittenBytes = 0;
	#sessionId = 0;
	#sessionEpoch = 0;
	#inFlight = 0;
	#failures = 0;
	#backOff = null;
	#isStopped = false;
	constructor(context, options) {
		this.#context = context;
		this.#options = options;
		this.#newSession();
	}
	get size() {
		return this.#followed.size;
	}
	add(partition, follower) {
		this.#detach(partition);
		const followed = {
			partition,
			follower,
			asked: null,
			askedIn: 0,
			failures: 0,
			backOff: null,
			unwrittenBytes: 0
		};
		this.#followed.set(partition.topicId, partition.partition, followed);
		this.#changed.add(followed);
		this.#forgotten.delete(partitionKey(partition.topicId, partition.partition));
		if (this.#backOff) this.#context.timers.cancel(this.#backOff);
		this.#backOff = null;
	}
	remove(partition) {
		if (!this.#detach(partition)?.asked) return;
		const { topicId, partition: number } = partition;
		this.#forgotten.set(partitionKey(topicId, number), {
			topicId,
			partition: number
		});
	}
	resume(partition) {
		const followed = this.#find(partition);
		if (!followed) return;
		this.#markWritten(followed);
		if (followed.backOff) return;
		this.#changed.add(followed);
		if (this.#beingWritten.delete(followed)) this.#sendWhenWritten();
		else this.send();
	}
	#markWritten(followed) {
		this.#unwrittenBytes -= followed.unwrittenBytes;
		followed.unwrittenBytes = 0;
	}
	#sendWhenWritten() {
		const { timers, clock } = this.#context;
		if (this.#beingWritten.size > 0) {
			this.#writeTimer ??= timers.at(clock.monotonicMs() + writeWaitMaxMs, () => {
				this.#writeTimer = null;
				this.#beingWritten.clear();
				this.send();
			});
			return;
		}
		if (this.#writeTimer) timers.cancel(this.#writeTimer);
		this.#writeTimer = null;
		this.send();
	}
	stop() {
		this.#isStopped = true;
		if (this.#writeTimer) this.#context.timers.cancel(this.#writeTimer);
		if (this.#backOff) this.#context.timers.cancel(this.#backOff);
		for (const { partition } of this.#followed.values()) this.#detach(partition);
	}
	send() {
		if (this.#isStopped || this.#backOff || this.#unwrittenBytes > 16777216) return;
		if (this.#inFlight > 1 || this.#inFlight === 1 && this.#changed.size === 0) return;
		if (this.#followed.size === 0 && (this.#forgotten.size === 0 || this.#inFlight > 0)) return;
		const { brokerId, brokerEpoch, config } = this.#context;
		const { peers, leader } = this.#options;
		if (this.#sessionEpoch > sessionEpochMax) this.#beginAnew();
		const sessionId = this.#sessionId;
		const sessionEpoch = this.#sessionEpoch++;
		const partitions = this.#nameChanged(sessionEpoch);
		const request = {
			replicaId: brokerId,
			brokerEpoch: brokerEpoch(),
			sessionId,
			sessionEpoch,
			maxWaitMs: this.#followed.size === 0 ? 0 : config.replicaFetchWaitMaxMs,
			minBytes: config.replicaFetchMinBytes,
			maxBytes: config.replicaFetchResponseMaxBytes,
			partitions,
			forgotten: [...this.#forgotten.values()]
		};
		this.#forgotten.clear();
		this.#inFlight++;
		peers.fetch(leader, request).then((response) => {
			if (sessionId === this.#sessionId) this.#onResponse(response, sessionEpoch);
		}, (error) => {
			if (!(error instanceof ClusterError)) throw error;
			if (sessionId === this.#sessionId) this.#onFailure({ err: error });
		});
	}
	#nameChanged(sessionEpoch) {
		const named = [];
		for (const followed of this.#changed) {
			const { partition, follower } = followed;
			if (!partition.mayClaimAll) {
				this.#options.flusher.request(partition);
				continue;
			}
			const asked = follower.nextFetch(partition.log);
			followed.asked = asked;
			followed.askedIn = sessionEpoch;
			named.push({
				topicId: partition.topicId,
				partition: partition.partition,
				...asked,
				partitionEpoch: partition.image.partitionEpoch,
				logStartOffset: partition.log.logStartOffset,
				maxBytes: this.#context.config.replicaFetchMaxBytes
			});
		}
		this.#changed.clear();
		return named;
	}
	#onResponse(response, sessionEpoch) {
		this.#inFlight--;
		if (this.#isStopped) return;
		if (response.sessionUnknown) {
			this.#onFailure({ reason: "session unknown" });
			return;
		}
		this.#failures = 0;
		for (const result of response.partitions) this.#apply(result, sessionEpoch);
		for (const { records } of response.partitions) giveBack(records);
		this.#sendWhenWritten();
	}
	#apply(result, sessionEpoch) {
		const followed = this.#followed.get(result.topicId, result.partition);
		if (!followed?.asked || followed.backOff) return;
		const { partition, follower, asked } = followed;
		if (followed.askedIn > sessionEpoch) {
			this.#options.applyLate(partition, follower, result);
			return;
		}
		switch (this.#options.apply(partition, follower, asked, result)) {
			case "again":
				followed.failures = 0;
				this.#changed.add(followed);
				return;
			case "idle":
				followed.failures = 0;
				return;
			case "flushing":
				followed.failures = 0;
				this.#beingWritten.add(followed);
				this.#markWritten(followed);
				followed.unwrittenBytes = result.records.length;
				this.#unwrittenBytes += result.records.length;
				return;
			case "backOff":
				this.#backOffFrom(followed, result.errorCode);
				return;
			case "stop":
				this.#detach(partition);
				return;
		}
	}
	#backOffFrom(followed, errorCode) {
		const { timers, clock, logEvent } = this.#context;
		const { partition } = followed;
		logEvent("debug", "replica fetch of a partition failed", {
			topic: partition.topicName,
			partition: partition.partition,
			leader: this.#options.leader,
			errorCode: errorCode === errorCodes.NONE ? void 0 : errorCode
		});
		const delayMs = this.#delayMs(followed.failures++);
		followed.backOff = timers.at(clock.monotonicMs() + delayMs, () => {
			followed.backOff = null;
			this.#changed.add(followed);
			this.send();
		});
	}
	#onFailure(fields) {
		const { timers, clock, logEvent } = this.#context;
		if (this.#isStopped) return;
		logEvent("debug", "replica fetch failed", {
			leader: this.#options.leader,
			...fields
		});
		this.#beginAnew();
		if (this.#backOff) timers.cancel(this.#backOff);
		this.#backOff = timers.at(clock.monotonicMs() + this.#delayMs(this.#failures++), () => {
			this.#backOff = null;
			this.send();
		});
	}
	#delayMs(failures) {
		const maxMs = this.#context.config.replicaFetchBackoffMs;
		const delayMs = backoffMs(backOffFirstMs, failures, maxMs);
		return delayMs + this.#context.random.between(0, Math.ceil(delayMs / 4));
	}
	#beginAnew() {
		this.#newSession();
		for (const followed of this.#followed.values()) {
			followed.asked = null;
			if (!followed.backOff) this.#changed.add(followed);
		}
		this.#forgotten.clear();
	}
	#newSession() {
		this.#sessionId = this.#context.random.between(1, sessionEpochMax);
		this.#sessionEpoch = 0;
		this.#inFlight = 0;
	}
	#detach(partition) {
		const followed = this.#find(partition);
		if (!followed) return void 0;
		if (followed.backOff) this.#context.timers.cancel(followed.backOff);
		this.#followed.delete(partition.topicId, partition.partition);
		this.#changed.delete(followed);
		this.#beingWritten.delete(followed);
		this.#markWritten(followed);
		return followed;
	}
	#find({ topicId, partition }) {
		return this.#followed.get(topicId, partition);
	}
};
// packages/broker/src/replication/follower/follower-state.ts
var FollowerState = class {
	leader;
	leaderEpoch;
	lag = 0;
	doubtfulBelow = null;
	truncationFailure = null;
	constructor(leader, leaderEpoch) {
		this.leader = leader;
		this.leaderEpoch = leaderEpoch;
	}
	nextFetch(log) {
		return {
			currentLeaderEpoch: this.leaderEpoch,
			fetchOffset: log.logEndOffset,
			lastFetchedEpoch: log.latestEpoch
		};
	}
	decide(asked, result, log) {
		if (asked.currentLeaderEpoch !== this.leaderEpoch || asked.fetchOffset !== log.logEndOffset) return { kind: "discard" };
		const isOfThisEpoch = result.leaderEpoch === this.leaderEpoch;
		if (result.errorCode === errorCodes.OFFSET_OUT_OF_RANGE && isOfThisEpoch) return {
			kind: "restart",
			atOffset: result.logStartOffset
		};
		if (result.errorCode !== errorCodes.NONE) return {
			kind: "error",
			errorCode: result.errorCode
		};
		if (!isOfThisEpoch) return { kind: "discard" };
		if (result.diverging) {
			const toOffset = truncationOffset(result.diverging, log);
			return toOffset < 0 ? {
				kind: "restart",
				atOffset: result.logStartOffset
			} : {
				kind: "truncate",
				toOffset
			};
		}
		return {
			kind: "append",
			records: result.records,
			highWatermark: result.highWatermark,
			leaderLogStartOffset: result.logStartOffset
		};
	}
	highWatermark(own, ofLeader, logEndOffset) {
		return Math.max(own, Math.min(ofLeader, logEndOffset));
	}
};
// packages/broker/src/replication/follower/missed-deletions.ts
const clockMarginMs = 72e5;
const expiredBeforeMs = (log, nowWallMs) => nowWallMs - log.config.deleteRetentionMs + clockMarginMs;
function mayMissTombstone(log, records, nowWallMs) {
	if (log.newestTimestampMs >= expiredBeforeMs(log, nowWallMs)) return false;
	return someBatch(records, log.logEndOffset, ({ lastOffset, recordCount }, next) => recordCount <= lastOffset - next);
}
function oldOpenTransactions(log, copiedFrom, nowWallMs) {
	const writtenBeforeMs = expiredBeforeMs(log, nowWallMs);
	const producerIds = new Set();
	for (const { producerId, currentTransactionFirstOffset, lastTimestampMs } of log.openTransactions()) if (currentTransactionFirstOffset < copiedFrom && lastTimestampMs < writtenBeforeMs) producerIds.add(producerId);
	return producerIds;
}
function hasGapBeforeMarkers(records, from, producerIds) {
	const open = new Set(producerIds);
	return someBatch(records, from, ({ baseOffset, recordCount, producerId, isControl }, next) => {
		const hasGap = open.size > 0 && (baseOffset > next || recordCount === 0 && producerId < 0);
		if (isControl) open.delete(producerId);
		return hasGap;
	});
}
function someBatch(records, from, holds) {
	let next = from;
	let isFound = false;
	try {
		forEachBatch(records, (header) => {
			isFound ||= holds(header, next);
			next = header.lastOffset + 1;
		});
	} catch (error) {
		if (error instanceof ProtocolError) return false;
		throw error;
	}
	return isFound;
}
// packages/broker/src/replication/follower/follower-side.ts
var FollowerSide = class {
	#context;
	#peers;
	#consumers;
	#flusher;
	#fetchers = new Map();
	constructor(context, consumers, flusher, peers) {
		this.#context = context;
		this.#consumers = consumers;
		this.#flusher = flusher;
		this.#peers = peers;
	}
	follow(partition) {
		this.unfollow(partition);
		const { leader, leaderEpoch } = partition.image;
		const follower = new FollowerState(leader, leaderEpoch);
		partition.following = follower;
		this.#fetcher(leader).add(partition, follower);
	}
	unfollow(partition) {
		const { following } = partition;
		if (!following) return;
		partition.following = null;
		this.#fetchers.get(following.leader)?.remove(partition);
	}
	send() {
		for (const [leader, fetcher] of this.#fetchers) {
			fetcher.send();
			const isMember = this.#context.table.image.brokers.has(leader);
			if (fetcher.size > 0 || isMember) continue;
			fetcher.stop();
			this.#fetchers.delete(leader);
		}
	}
	onDurable(partition, wasUnwritten) {
		if (wasUnwritten || partition.fsyncsBeforeAck) this.renew(partition);
	}
	renew(partition) {
		const { following } = partition;
		if (following) this.#fetchers.get(following.leader)?.resume(partition);
	}
	stop() {
		for (const fetcher of this.#fetchers.values()) fetcher.stop();
		this.#fetchers.clear();
	}
	#fetcher(leader) {
		const known = this.#fetchers.get(leader);
		if (known) return known;
		const fetcher = new ReplicaFetcher(this.#context, {
			leader,
			peers: this.#peers,
			flusher: this.#flusher,
			apply: (partition, follower, asked, result) => this.#apply(partition, follower, asked, result),
			applyLate: (partition, follower, result) => this.#applyLate(partition, follower, result)
		});
		this.#fetchers.set(leader, fetcher);
		return fetcher;
	}
	#apply(partition, follower, asked, result) {
		const action = follower.decide(asked, result, partition.log);
		try {
			return this.#perform(partition, follower, action);
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			if (error.code !== "CORRUPT") {
				this.#context.takeOffline(partition, error);
				return "stop";
			}
			this.#log("warn", "corrupt records from the leader", partition, { err: error });
			return "backOff";
		}
	}
	#perform(partition, follower, action) {
		switch (action.kind) {
			case "discard": return "again";
			case "error": return "backOff";
			case "truncate": {
				if (!this.#isReadyToTruncate(partition, follower, action.toOffset)) return "idle";
				this.#logIfCommitted(partition, action.toOffset);
				const endBefore = partition.logEndOffset;
				partition.log.truncateTo(action.toOffset);
				this.#afterTruncation(partition, endBefore);
				return "again";
			}
			case "restart": {
				this.#logIfCommitted(partition, action.atOffset);
				const endBefore = partition.logEndOffset;
				partition.log.truncateFullyAndStartAt(action.atOffset);
				this.#afterTruncation(partition, endBefore);
				return "again";
			}
			case "append": return this.#append(partition, follower, action);
		}
	}
	#isReadyToTruncate(partition, follower, toOffset) {
		const failure = follower.truncationFailure;
		follower.truncationFailure = null;
		if (failure !== null) throw failure;
		const reading = partition.log.prepareTruncation(toOffset);
		if (reading === null) return true;
		reading.catch((error) => {
			if (!(error instanceof ClusterError)) throw error;
			follower.truncationFailure = error;
		}).then(() => this.renew(partition));
		return false;
	}
	#append(partition, follower, action) {
		const { log } = partition;
		const { records } = action;
		if (records.length > 0) {
			if (log.sizeBytes > 0 && batchBaseOffset(records, 0) < log.logEndOffset) return "again";
			const missed = this.#missedDeletion(partition, follower, records);
			if (missed !== null) return this.#beginAnew(partition, action.leaderLogStartOffset, missed);
			log.appendAsFollower(records);
		} else partition.mayHaveLostRecords = false;
		this.#raiseHighWatermark(partition, follower, action.highWatermark);
		const startOffset = Math.min(action.leaderLogStartOffset, partition.highWatermark);
		const startMoves = startOffset > log.logStartOffset;
		if (startMoves) {
			if (partition.lastStableOffset < startOffset) this.#consumers.wake(partition);
			log.incrementLogStartOffset(startOffset);
			partition.checkOrder();
		}
		if (records.length === 0) return startMoves ? "again" : "idle";
		if (!partition.claimsLater) return "again";
		this.#flusher.request(partition);
		return "flushing";
	}
	#missedDeletion(partition, follower, records) {
		if (this.#mayMissMarker(partition, follower, records)) return "the marker of a transaction that is open here";
		const { log } = partition;
		if (log.sizeBytes === 0) partition.mayHaveLostRecords = false;
		if (!partition.mayHaveLostRecords) return null;
		return mayMissTombstone(log, records, this.#context.clock.wallMs()) ? "the tombstone of a key that is stored here" : null;
	}
	#mayMissMarker({ log }, follower, records) {
		follower.doubtfulBelow ??= log.logEndOffset;
		if (follower.doubtfulBelow === 0) return false;
		const open = oldOpenTransactions(log, follower.doubtfulBelow, this.#context.clock.wallMs());
		if (open.size > 0) return hasGapBeforeMarkers(records, log.logEndOffset, open);
		follower.doubtfulBelow = 0;
		return false;
	}
	#beginAnew(partition, leaderLogStartOffset, missed) {
		const { logStartOffset, logEndOffset } = partition;
		this.#log("warn", "follower copies its log anew", partition, { reason: `compaction may have removed ${missed}` });
		partition.log.truncateFullyAndStartAt(Math.max(logStartOffset, leaderLogStartOffset));
		this.#afterTruncation(partition, logEndOffset);
		return "again";
	}
	#applyLate(partition, follower, result) {
		if (result.errorCode !== errorCodes.NONE || result.diverging) return;
		if (result.leaderEpoch === follower.leaderEpoch) this.#raiseHighWatermark(partition, follower, result.highWatermark);
	}
	#raiseHighWatermark(partition, follower, leaderHighWatermark) {
		const { highWatermark, logEndOffset } = partition;
		follower.lag = Math.max(0, leaderHighWatermark - logEndOffset);
		const raised = follower.highWatermark(highWatermark, leaderHighWatermark, logEndOffset);
		if (partition.raiseHighWatermark(raised)) this.#consumers.wake(partition);
	}
	#afterTruncation(partition, endBefore) {
		partition.clampHighWatermark();
		this.#log("info", "follower truncated its log", partition, {
			from: endBefore,
			to: partition.logEndOffset
		});
		this.#consumers.wake(partition);
	}
	#logIfCommitted(partition, toOffset) {
		const { highWatermark, image } = partition;
		if (toOffset >= highWatermark) return;
		const level = image.recovering ? "warn" : "error";
		this.#log(level, "committed records are lost", partition, {
			highWatermark,
			to: toOffset
		});
	}
	#log(level, phrase, partition, fields) {
		this.#context.logEvent(level, phrase, {
			topic: partition.topicName,
			partition: partition.partition,
			leader: partition.leader,
			leaderEpoch: partition.leaderEpoch,
			...fields
		});
	}
};
// packages/broker/src/replication/leader/delete-records.ts
var RecordDeletions = class {
	#context;
	#leaderSide;
	constructor(context, leaderSide) {
		this.#context = context;
		this.#leaderSide = leaderSide;
	}
	delete(request) {
		const { table, clock, timers } = this.#context;
		const partition = table.get(request.topicId, request.partition);
		const failed = (errorCode) => Promise.resolve({
			errorCode,
			lowWatermark: -1
		});
		if (!partition) return failed(table.errorOfMissing(request.topicId, request.partition));
		if (partition.failure) return failed(errorCodes.KAFKA_STORAGE_ERROR);
		if (!partition.leading) return failed(errorCodes.NOT_LEADER_OR_FOLLOWER);
		const offset = request.offset === -1 ? partition.highWatermark : request.offset;
		if (offset < 0 || offset > partition.highWatermark) return failed(errorCodes.OFFSET_OUT_OF_RANGE);
		if (offset > partition.logStartOffset) {
			partition.log.incrementLogStartOffset(offset);
			partition.checkOrder();
			this.#leaderSide.wakeReaders(partition);
		}
		const waiters = partition.ensureWaiters();
		return new Promise((resolve) => {
			const timer = timers.at(clock.monotonicMs() + request.timeoutMs, () => deletion.settle({
				errorCode: errorCodes.REQUEST_TIMED_OUT,
				lowWatermark: -1
			}));
			const deletion = {
				offset,
				settle: (result) => {
					timers.cancel(timer);
					waiters.removeDeletion(deletion);
					resolve(result);
				}
			};
			waiters.addDeletion(deletion);
			settleDeletions(partition, table.image);
		});
	}
};
function settleDeletions(partition, image) {
	const deletions = partition.waiters?.deletions;
	if (!deletions || !partition.leading) return;
	let lowWatermark = partition.logStartOffset;
	for (const { brokerId, logStartOffset } of partition.leading.progress) if (image.brokers.get(brokerId)?.fenced === false) lowWatermark = Math.min(lowWatermark, logStartOffset);
	for (const { offset, settle } of deletions) if (lowWatermark >= offset) settle({
		errorCode: errorCodes.NONE,
		lowWatermark
	});
}
// packages/broker/src/replication/leader/follower-position.ts
var FollowerPosition = class {
	session;
	topicId;
	partition;
	currentLeaderEpoch;
	partitionEpoch;
	fetchOffset;
	lastFetchedEpoch;
	logStartOffset;
	maxBytes;
	sentHighWatermark = -1;
	sentLogStartOffset = -1;
	isAnswered = false;
	isQueued = false;
	isCounted = false;
	fromFile = null;
	constructor(session, named, topicId) {
		this.session = session;
		this.topicId = topicId;
		this.partition = named.partition;
		this.currentLeaderEpoch = named.currentLeaderEpoch;
		this.partitionEpoch = named.partitionEpoch;
		this.fetchOffset = named.fetchOffset;
		this.lastFetchedEpoch = named.lastFetchedEpoch;
		this.logStartOffset = named.logStartOffset;
		this.maxBytes = named.maxBytes;
	}
	update(named) {
		if (named.currentLeaderEpoch !== this.currentLeaderEpoch) this.sentHighWatermark = -1;
		if (named.fetchOffset !== this.fetchOffset) this.dropFromFile();
		this.currentLeaderEpoch = named.currentLeaderEpoch;
		this.partitionEpoch = named.partitionEpoch;
		this.fetchOffset = named.fetchOffset;
		this.lastFetchedEpoch = named.lastFetchedEpoch;
		this.logStartOffset = named.logStartOffset;
		this.maxBytes = named.maxBytes;
		this.isAnswered = false;
		this.isCounted = false;
	}
	dropFromFile() {
		if (this.fromFile === null) return;
		this.fromFile = null;
		this.session.readingFiles.delete(this);
	}
	markSent(result) {
		const continuesLog = result.errorCode === errorCodes.NONE && !result.diverging;
		this.sentHighWatermark = continuesLog ? result.highWatermark : -1;
		this.dropFromFile();
		this.sentLogStartOffset = result.logStartOffset;
		this.isAnswered = result.records.length > 0 || !continuesLog;
	}
};
const answerBytesMax = 983040;
const sessionsMax = 2048;
var FetchSessions = class {
	#context;
	#sessions = new Map();
	#unhosted = new Map();
	#ready = new Set();
	#endOfTurn;
	constructor(context) {
		this.#context = context;
		this.#endOfTurn = new EndOfTurn(context.clock, () => this.#answerReady());
	}
	get size() {
		return this.#sessions.size;
	}
	open(request) {
		const session = this.#sessionFor(request);
		if (!session) return null;
		session.brokerEpoch = request.brokerEpoch;
		session.epoch = request.sessionEpoch;
		this.#finish(session, []);
		for (const name of request.forgotten) this.#forget(session, name);
		return session;
	}
	updatePosition(session, named, hosted) {
		let position = this.#find(session, named, hosted);
		if (position) position.update(named);
		else {
			position = new FollowerPosition(session, named, hosted?.topicId ?? named.topicId);
			session.positions.add(position);
			this.#attach(position);
		}
		this.#enqueue(position);
		return position;
	}
	park(session, request, read) {
		return new Promise((answer) => {
			const { clock, timers } = this.#context;
			session.parked = {
				request,
				read,
				answer,
				deadlineTimer: timers.at(clock.monotonicMs() + request.maxWaitMs, () => this.#tryAnswer(session, "deadline")),
				lingerTimer: null
			};
			if (session.queue.length > 0) this.#answerAtEndOfTurn(session);
		});
	}
	wake(positions) {
		for (const position of positions) {
			this.#enqueue(position);
			if (position.isQueued) this.#answerAtEndOfTurn(position.session);
		}
	}
	wakeSoon(positions) {
		for (const position of positions) {
			this.#enqueue(position);
			if (position.isQueued) this.#linger(position.session);
		}
	}
	onHosted(partition) {
		const key = partitionKey(partition.topicId, partition.partition);
		const waiting = this.#unhosted.get(key);
		if (!waiting) return;
		this.#unhosted.delete(key);
		for (const position of waiting) partition.addPosition(position);
		this.wake(partition.positions);
	}
	onUnhosted(partition) {
		const positions = partition.takePositions();
		for (const position of positions) position.dropFromFile();
		this.wake(positions);
		for (const position of positions) this.#attach(position);
	}
	closeDeparted() {
		const { brokers } = this.#context.table.image;
		for (const [replicaId, session] of this.#sessions) if (!brokers.has(replicaId)) this.#close(session);
	}
	stop() {
		this.#endOfTurn.stop();
		for (const session of this.#sessions.values()) this.#close(session);
	}
	#sessionFor(request) {
		const known = this.#sessions.get(request.replicaId);
		if (request.sessionEpoch !== 0) {
			const follows = known?.sessionId === request.sessionId && request.sessionEpoch === known.epoch + 1;
			return known && follows ? known : null;
		}
		if (known && request.brokerEpoch < known.brokerEpoch) return null;
		if (known) this.#close(known);
		if (this.#sessions.size >= sessionsMax) return null;
		const session = {
			replicaId: request.replicaId,
			sessionId: request.sessionId,
			brokerEpoch: request.brokerEpoch,
			epoch: 0,
			positions: new Set(),
			queue: [],
			awaitingMetadata: new Set(),
			readingFiles: new Set(),
			parked: null
		};
		this.#sessions.set(request.replicaId, session);
		return session;
	}
	#find(session, name, hosted) {
		const among = hosted?.positions ?? this.#unhosted.get(partitionKey(name.topicId, name.partition)) ?? [];
		for (const position of among) if (position.session === session) return position;
	}
	#attach(position) {
		const { topicId, partition } = position;
		const hosted = this.#context.table.get(topicId, partition);
		if (hosted) return hosted.addPosition(position);
		const key = partitionKey(topicId, partition);
		const waiting = this.#unhosted.get(key);
		if (waiting) waiting.add(position);
		else this.#unhosted.set(key, new Set([position]));
	}
	#detach(position) {
		position.dropFromFile();
		const hosted = this.#context.table.get(position.topicId, position.partition);
		if (hosted) return hosted.removePosition(position);
		const key = partitionKey(position.topicId, position.partition);
		const waiting = this.#unhosted.get(key);
		waiting?.delete(position);
		if (waiting?.size === 0) this.#unhosted.delete(key);
	}
	#forget(session, name) {
		const position = this.#find(session, name, this.#context.table.get(name.topicId, name.partition));
		if (!position) return;
		session.positions.delete(position);
		session.awaitingMetadata.delete(position);
		position.isAnswered = true;
		this.#detach(position);
	}
	#close(session) {
		this.#finish(session, []);
		this.#ready.delete(session);
		for (const position of session.positions) this.#detach(position);
		session.positions.clear();
		session.queue = [];
		this.#sessions.delete(session.replicaId);
	}
	#enqueue(position) {
		if (position.isQueued || position.isAnswered) return;
		position.isQueued = true;
		position.session.queue.push(position);
	}
	#answerAtEndOfTurn(session) {
		if (!session.parked) return;
		this.#ready.add(session);
		this.#endOfTurn.request();
	}
	#answerReady() {
		const ready = [...this.#ready];
		this.#ready.clear();
		for (const session of ready) this.#tryAnswer(session, "endOfTurn");
	}
	#linger(session) {
		const { parked } = session;
		if (!parked || parked.lingerTimer) return;
		const { clock, timers } = this.#context;
		parked.lingerTimer = timers.at(clock.monotonicMs() + 50, () => {
			parked.lingerTimer = null;
			this.#tryAnswer(session, "lingered");
		});
	}
	#tryAnswer(session, occasion) {
		const parked = session.parked;
		if (!parked) return;
		const isDeadline = occasion === "deadline";
		if (isDeadline) for (const position of session.awaitingMetadata) this.#enqueue(position);
		const { request } = parked;
		const queue = session.queue;
		session.queue = [];
		const found = [];
		const roomBytes = Math.min(request.maxBytes, answerBytesMax);
		let sizeBytes = 0;
		let isUrgent = isDeadline;
		for (const position of queue) {
			position.isQueued = false;
			if (position.isAnswered) continue;
			const maxBytes = roomBytes - sizeBytes;
			if (maxBytes <= 0) {
				this.#enqueue(position);
				continue;
			}
			const result = parked.read(position, {
				maxBytes,
				minOneBatch: sizeBytes === 0,
				isDeadline
			});
			if (result === "awaitsMetadata") session.awaitingMetadata.add(position);
			else session.awaitingMetadata.delete(position);
			if (result === "noRoom") this.#enqueue(position);
			if (typeof result === "string") continue;
			found.push({
				position,
				result
			});
			sizeBytes += result.records.length;
			if (result.errorCode !== errorCodes.NONE || result.diverging) isUrgent = true;
			else if (occasion === "lingered" && result.records.length === 0) isUrgent = true;
		}
		if (!isUrgent && sizeBytes < Math.max(request.minBytes, 1)) {
			for (const { position } of found) this.#enqueue(position);
			if (found.length > 0) this.#linger(session);
			return;
		}
		for (const { position, result } of found) position.markSent(result);
		this.#context.metrics.followerFetchBytes.record(sizeBytes);
		this.#context.metrics.bytesOut.add(sizeBytes);
		this.#finish(session, found.map(({ result }) => result));
	}
	#finish(session, partitions) {
		const parked = session.parked;
		if (!parked) return;
		session.parked = null;
		const { timers } = this.#context;
		timers.cancel(parked.deadlineTimer);
		if (parked.lingerTimer) timers.cancel(parked.lingerTimer);
		parked.answer({
			sessionUnknown: false,
			partitions
		});
	}
};
// packages/broker/src/replication/leader/isr-changes.ts
const alterPartitionTimeoutMs = 5e3;
const lostAttemptMaxMs = 3e4;
const retryPause = {
	firstMs: 50,
	limitMs: 1e3
};
const partitionsPerRequestMax = 500;
var IsrChanges = class {
	counts = {
		isrShrinks: 0,
		isrExpands: 0,
		failedIsrUpdates: 0
	};
	#context;
	#applyDecisions;
	#items = new Map();
	#loop;
	constructor(context, applyDecisions) {
		this.#context = context;
		this.#applyDecisions = applyDecisions;
		this.#loop = new RequestLoop(context.clock, () => this.#send(), retryPause);
	}
	submit(partition, proposal) {
		this.#context.events.log("isr change proposed", partition, () => ({
			leaderEpoch: proposal.leaderEpoch,
			partitionEpoch: proposal.partitionEpoch,
			isr: [...partition.isr],
			newIsr: proposal.newIsr.map(({ brokerId }) => brokerId)
		}));
		this.#items.set(partition, {
			partition,
			proposal,
			lostAtMs: -1e400
		});
		this.#loop.schedule();
	}
	onCommitted(partition, leader, sizeBefore) {
		const { size } = leader.isrState.isr;
		if (size < sizeBefore) this.counts.isrShrinks++;
		else if (size > sizeBefore) this.counts.isrExpands++;
		if (!leader.hasEnoughReplicas) partition.waiters?.failUncommitted(errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
	}
	withdraw(partition) {
		this.#items.delete(partition);
	}
	retryNow() {
		this.#loop.retryNow();
	}
	stop() {
		this.#loop.stop();
		this.#items.clear();
	}
	#send() {
		if (this.#items.size === 0) return null;
		const items = [...this.#items.values()].slice(0, partitionsPerRequestMax);
		const brokerEpoch = this.#context.brokerEpoch();
		const { brokerId, controller } = this.#context;
		const request = {
			brokerId,
			brokerEpoch,
			partitions: items.map(({ partition, proposal }) => ({
				topicId: partition.topicId,
				partition: partition.partition,
				leaderEpoch: proposal.leaderEpoch,
				partitionEpoch: proposal.partitionEpoch,
				newIsr: proposal.newIsr.map((member) => member.brokerId === brokerId ? {
					brokerId,
					brokerEpoch
				} : member),
				recovering: false
			}))
		};
		return controller.request("alterPartition", request, alterPartitionTimeoutMs).then(({ errorCode, partitions }) => errorCode === errorCodes.NONE ? this.#onResponse(items, partitions) : this.#onFailure(items, { errorCode }), (error) => {
			if (!(error instanceof ClusterError)) throw error;
			if (error.code !== "NOT_CONTROLLER") {
				const nowMs = this.#context.clock.monotonicMs();
				for (const item of items) item.lostAtMs = nowMs;
			}
			return this.#onFailure(items, { err: error });
		});
	}
	#onFailure(items, cause) {
		const fields = {
			count: items.length,
			...cause
		};
		if (!this.#loop.isStopped) this.#context.logEvent("debug", "isr changes wait for a controller", fields);
		return "afterPause";
	}
	#onResponse(items, answers) {
		const byKey = new Map(answers.map((each) => [partitionKey(each.topicId, each.partition), each]));
		let mustRetry = false;
		for (const item of items) {
			const { partition } = item;
			if (this.#items.get(partition) !== item) continue;
			const answer = byKey.get(partitionKey(partition.topicId, partition.partition));
			if (!answer || !this.#settle(item, answer)) mustRetry = true;
			else if (this.#items.get(partition) === item) this.#items.delete(partition);
		}
		if (mustRetry) return "afterPause";
		return this.#items.size > 0 ? "endOfTurn" : "whenScheduled";
	}
	#settle({ partition, proposal, lostAtMs }, answer) {
		const leader = partition.leading;
		if (leader?.leaderEpoch !== proposal.leaderEpoch) return true;
		const { clock, events } = this.#context;
		const { errorCode, partitionEpoch, isr } = answer;
		const nowMs = clock.monotonicMs();
		const sizeBefore = leader.isrState.isr.size;
		const isCertain = nowMs - lostAtMs > lostAttemptMaxMs;
		const outcome = leader.onAnswer(proposal, answer, isCertain, nowMs);
		if (outcome === "committed") {
			events.log("isr change committed", partition, () => ({
				partitionEpoch,
				isr
			}));
			this.onCommitted(partition, leader, sizeBefore);
		} else if (outcome === "rejected") {
			this.counts.failedIsrUpdates++;
			events.log("isr change rejected", partition, () => ({ errorCode }));
		}
		this.#applyDecisions(partition);
		return outcome !== "retry";
	}
};
// packages/broker/src/replication/leader/leader-state.ts
var LeaderState = class {
	epochStartOffset;
	#context;
	#others = [];
	#image;
	#partitionEpoch;
	#state;
	#maximal;
	#minInsyncReplicas;
	#logEndOffset;
	#durableEndOffset;
	#highWatermark;
	#proposal = null;
	constructor(options) {
		const { context, image } = options;
		const { me } = context;
		assert(image.leader === me, "a leader is elected by the metadata");
		assert(image.isr.includes(me), "the leader is in the ISR");
		this.#context = context;
		this.#image = image;
		this.epochStartOffset = options.logEndOffset;
		this.#partitionEpoch = image.partitionEpoch;
		this.#minInsyncReplicas = options.minInsyncReplicas;
		this.#logEndOffset = options.logEndOffset;
		this.#durableEndOffset = options.durableEndOffset;
		this.#highWatermark = options.highWatermark;
		this.#state = committedIsr(image.isr);
		this.#maximal = maximalIsr(this.#state);
		this.#updateReplicas(image, options.nowMs);
		this.#markOutsiders();
		this.#advanceHighWatermark(options.nowMs);
	}
	get leaderEpoch() {
		return this.#image.leaderEpoch;
	}
	get partitionEpoch() {
		return this.#partitionEpoch;
	}
	get isrState() {
		return this.#state;
	}
	get highWatermark() {
		return this.#highWatermark;
	}
	get logEndOffset() {
		return this.#logEndOffset;
	}
	get effectiveMinIsr() {
		return Math.min(this.#minInsyncReplicas, this.#image.replicas.length);
	}
	get hasEnoughReplicas() {
		return this.#state.isr.size >= this.effectiveMinIsr;
	}
	get isUnderReplicated() {
		return this.#state.isr.size < this.#image.replicas.length;
	}
	get progress() {
		return this.#others;
	}
	#progressOf(brokerId) {
		for (const other of this.#others) if (other.brokerId === brokerId) return other;
	}
	trustsLogOf(brokerId, brokerEpoch) {
		if (this.#maximal.has(brokerId) || isInIsrOrElr(this.#image, brokerId)) return true;
		return this.#progressOf(brokerId)?.brokerEpoch === brokerEpoch;
	}
	takeProposal() {
		const proposal = this.#proposal;
		this.#proposal = null;
		return proposal;
	}
	onAppend(logEndOffset, durable, nowMs) {
		assert(logEndOffset >= this.#logEndOffset, "a leader never truncates its log");
		for (const replica of this.#others) if (replica.logEndOffset >= this.#logEndOffset) replica.lastCaughtUpMs = nowMs;
		this.#logEndOffset = logEndOffset;
		this.onDurable(durable, nowMs);
	}
	onDurable(endOffset, nowMs) {
		assert(endOffset <= this.#logEndOffset, "the durable end is within the log");
		if (endOffset > this.#durableEndOffset) this.#durableEndOffset = endOffset;
		this.#advanceHighWatermark(nowMs);
	}
	onFollowerFetch(brokerId, fetch, nowMs) {
		const replica = this.#progressOf(brokerId);
		if (!replica || fetch.brokerEpoch < replica.brokerEpoch) return false;
		assert(fetch.fetchOffset <= this.#logEndOffset, "a follower is not ahead of its leader");
		const isLost = fetch.fetchOffset < replica.logEndOffset;
		if (isLost) replica.lastCaughtUpMs = -1e400;
		const hasTarget = replica.logEndOffset >= 0 && replica.brokerEpoch === fetch.brokerEpoch;
		const isAtTarget = hasTarget && fetch.fetchOffset >= replica.targetOffset;
		if (fetch.fetchOffset >= this.#logEndOffset) replica.lastCaughtUpMs = nowMs;
		else if (isAtTarget) replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.targetMs);
		if (isAtTarget || !hasTarget) {
			replica.targetOffset = this.#logEndOffset;
			replica.targetMs = nowMs;
		}
		replica.brokerEpoch = fetch.brokerEpoch;
		replica.partitionEpoch = fetch.partitionEpoch;
		replica.logEndOffset = fetch.fetchOffset;
		replica.logStartOffset = fetch.logStartOffset;
		if (isLost && this.#state.kind === "committed") this.#removeLost();
		this.#expand(replica);
		this.#advanceHighWatermark(nowMs);
		return true;
	}
	tick(nowMs) {
		this.#shrink(nowMs);
		for (const replica of this.#others) this.#expand(replica);
		this.#advanceHighWatermark(nowMs);
	}
	onMetadata(image, nowMs) {
		assert(image.leaderEpoch === this.leaderEpoch, "a LeaderState lasts for one leader epoch");
		if (image.partitionEpoch < this.#partitionEpoch) return;
		const isNewer = image.partitionEpoch > this.#image.partitionEpoch;
		this.#image = image;
		this.#updateReplicas(image, nowMs);
		if (isNewer) this.#markOutsiders();
		if (image.partitionEpoch > this.#partitionEpoch) this.#commit(image.isr, image.partitionEpoch);
		this.#advanceHighWatermark(nowMs);
	}
	#markOutsiders() {
		const image = this.#image;
		for (const replica of this.#others) if (!isInIsrOrElr(image, replica.brokerId)) replica.leftInPartitionEpoch = image.partitionEpoch;
	}
	setMinInsyncReplicas(minInsyncReplicas, nowMs) {
		this.#minInsyncReplicas = minInsyncReplicas;
		this.#advanceHighWatermark(nowMs);
	}
	onAnswer(proposal, answer, isCertain, nowMs) {
		if (this.#state.kind === "committed" || proposal.partitionEpoch !== this.#partitionEpoch) return "stale";
		switch (answer.errorCode) {
			case errorCodes.NONE:
				if (answer.leaderEpoch !== this.leaderEpoch) return "retry";
				if (answer.partitionEpoch < this.#partitionEpoch) return "retry";
				this.#commit(answer.isr, answer.partitionEpoch);
				this.#advanceHighWatermark(nowMs);
				return "committed";
			case errorCodes.INELIGIBLE_REPLICA:
			case errorCodes.OPERATION_NOT_ATTEMPTED:
				if (!isCertain && this.#mayStillBeGranted(proposal)) return "retry";
				this.#state = {
					kind: "committed",
					isr: this.#state.isr
				};
				this.#maximal = maximalIsr(this.#state);
				this.#advanceHighWatermark(nowMs);
				return "rejected";
			default: return "retry";
		}
	}
	#commit(isr, partitionEpoch) {
		assert(isr.includes(this.#context.me), "the leader is in the ISR");
		for (const replica of this.#others) if (this.#maximal.has(replica.brokerId) && !isr.includes(replica.brokerId)) replica.leftInPartitionEpoch = partitionEpoch;
		this.#partitionEpoch = partitionEpoch;
		this.#state = committedIsr(isr);
		this.#maximal = maximalIsr(this.#state);
		this.#proposal = null;
		this.#removeLost();
	}
	#removeLost() {
		const { isr } = this.#state;
		const removing = new Set();
		for (const { brokerId, logEndOffset } of this.#others) if (logEndOffset >= 0 && logEndOffset < this.#highWatermark && isr.has(brokerId)) removing.add(brokerId);
		if (removing.size > 0) this.#propose({
			kind: "pendingShrink",
			isr,
			removing
		});
	}
	#updateReplicas({ replicas, isr }, nowMs) {
		const me = this.#context.me;
		this.#others = replicas.filter((brokerId) => brokerId !== me).map((brokerId) => this.#progressOf(brokerId) ?? newProgress(brokerId, isr, nowMs));
	}
	#isCaughtUp(replica, nowMs) {
		return replica.logEndOffset === this.#logEndOffset || nowMs - replica.lastCaughtUpMs <= this.#context.lagTimeMaxMs;
	}
	#shrink(nowMs) {
		if (this.#state.kind !== "committed") return;
		const removing = new Set();
		for (const brokerId of this.#state.isr) {
			const replica = this.#progressOf(brokerId);
			if (replica && !this.#isCaughtUp(replica, nowMs)) removing.add(brokerId);
		}
		if (removing.size === 0) return;
		this.#propose({
			kind: "pendingShrink",
			isr: this.#state.isr,
			removing
		});
	}
	#expand(replica) {
		const { brokerId } = replica;
		if (replica.partitionEpoch < replica.leftInPartitionEpoch) return;
		if (this.#state.kind !== "committed" || this.#state.isr.has(brokerId)) return;
		if (replica.logEndOffset < 0 || replica.logEndOffset < this.#highWatermark) return;
		if (replica.logEndOffset < this.epochStartOffset) return;
		if (!this.#isEligible(brokerId, replica.brokerEpoch)) return;
		this.#propose({
			kind: "pendingExpand",
			isr: this.#state.isr,
			adding: brokerId
		});
	}
	#propose(state) {
		this.#state = state;
		this.#maximal = maximalIsr(state);
		this.#proposal = {
			leaderEpoch: this.leaderEpoch,
			partitionEpoch: this.#partitionEpoch,
			newIsr: proposedIsr(state).map((brokerId) => ({
				brokerId,
				brokerEpoch: this.#progressOf(brokerId)?.brokerEpoch ?? -1
			}))
		};
	}
	#advanceHighWatermark(nowMs) {
		if (!this.hasEnoughReplicas) return;
		let committed = this.#durableEndOffset;
		for (const brokerId of this.#maximal) {
			if (brokerId === this.#context.me) continue;
			const replica = must(this.#progressOf(brokerId), "the ISR is among the replicas");
			committed = Math.min(committed, replica.logEndOffset);
		}
		if (committed <= this.#highWatermark) return;
		for (const replica of this.#others) {
			if (this.#maximal.has(replica.brokerId) || !this.#isAboutToJoin(replica, nowMs)) continue;
			committed = Math.min(committed, replica.logEndOffset);
		}
		if (committed > this.#highWatermark) this.#highWatermark = committed;
	}
	#isEligible(brokerId, brokerEpoch) {
		const broker = this.#context.broker(brokerId);
		return broker?.epoch === brokerEpoch && !broker.fenced && !broker.inControlledShutdown;
	}
	#mayStillBeGranted(proposal) {
		const state = this.#state;
		if (state.kind !== "pendingExpand") return false;
		const adding = proposal.newIsr.find(({ brokerId }) => brokerId === state.adding);
		return adding !== void 0 && this.#context.broker(adding.brokerId)?.epoch === adding.brokerEpoch;
	}
	#isAboutToJoin(replica, nowMs) {
		return replica.logEndOffset >= this.epochStartOffset && this.#isCaughtUp(replica, nowMs) && this.#isEligible(replica.brokerId, replica.brokerEpoch);
	}
};
const newProgress = (brokerId, isr, nowMs) => ({
	brokerId,
	logEndOffset: -1,
	logStartOffset: -1,
	brokerEpoch: -1,
	partitionEpoch: -1,
	leftInPartitionEpoch: -1,
	lastCaughtUpMs: isr.includes(brokerId) ? nowMs : -1e400,
	targetOffset: 1e400,
	targetMs: nowMs
});
// packages/broker/src/replication/leader/leader-side.ts
var LeaderSide = class {
	sessions;
	isrChanges;
	underReplicated = new Set();
	#context;
	#leaderContext;
	#consumers;
	#flusher;
	constructor(context, consumers, flusher) {
		this.#context = context;
		this.#consumers = consumers;
		this.#flusher = flusher;
		this.#leaderContext = {
			me: context.brokerId,
			lagTimeMaxMs: context.config.replicaLagTimeMaxMs,
			broker: (brokerId) => context.table.image.brokers.get(brokerId)
		};
		this.isrChanges = new IsrChanges(context, (partition) => this.applyDecisions(partition));
		this.sessions = new FetchSessions(context);
	}
	applyDecisions(partition) {
		const { leading } = partition;
		if (!leading) return;
		if (leading.isUnderReplicated) this.underReplicated.add(partition);
		else this.underReplicated.delete(partition);
		const proposal = leading.takeProposal();
		if (proposal) this.isrChanges.submit(partition, proposal);
		if (!partition.raiseHighWatermark(leading.highWatermark)) return;
		partition.waiters?.acknowledgeCommitted(partition.highWatermark);
		this.#consumers.wake(partition);
		this.sessions.wakeSoon(partition.positions);
	}
	onAppend(partition, nowMs) {
		partition.leading?.onAppend(partition.logEndOffset, partition.claimableEndOffset, nowMs);
		if (partition.claimsLater) this.#flusher.request(partition);
		this.sessions.wake(partition.positions);
		this.applyDecisions(partition);
	}
	onDurable(partition) {
		partition.waiters?.acknowledgeDurable(partition.claimableEndOffset);
		partition.leading?.onDurable(partition.claimableEndOffset, this.#context.clock.monotonicMs());
		this.applyDecisions(partition);
	}
	lead(partition, image) {
		const context = this.#context;
		const { log } = partition;
		partition.image = image;
		partition.leading = new LeaderState({
			context: this.#leaderContext,
			image,
			logEndOffset: log.logEndOffset,
			durableEndOffset: partition.claimableEndOffset,
			highWatermark: partition.highWatermark,
			minInsyncReplicas: partition.config.minInsyncReplicas,
			nowMs: context.clock.monotonicMs()
		});
		if (partition.fsyncsBeforeAck) this.#flusher.request(partition);
		this.wakeReaders(partition);
	}
	onMetadata(partition, image) {
		const leader = must(partition.leading, "this broker leads the partition");
		partition.image = image;
		const before = leader.partitionEpoch;
		const sizeBefore = leader.isrState.isr.size;
		leader.onMetadata(image, this.#context.clock.monotonicMs());
		if (leader.partitionEpoch !== before) this.isrChanges.withdraw(partition);
		this.isrChanges.onCommitted(partition, leader, sizeBefore);
		this.applyDecisions(partition);
		this.sessions.wake(partition.positions);
	}
	resign(partition, errorCode) {
		if (!partition.leading) return;
		partition.leading = null;
		this.isrChanges.withdraw(partition);
		this.underReplicated.delete(partition);
		partition.waiters?.failProduces(errorCode);
		partition.waiters?.failDeletions(errorCode);
		this.wakeReaders(partition);
	}
	onConfigChange(partition) {
		partition.leading?.setMinInsyncReplicas(partition.config.minInsyncReplicas, this.#context.clock.monotonicMs());
		if (partition.leading && partition.fsyncsBeforeAck) this.#flusher.request(partition);
		this.applyDecisions(partition);
	}
	onBrokersChange() {
		this.sessions.closeDeparted();
		this.tick(this.underReplicated);
		this.isrChanges.retryNow();
	}
	tick(partitions) {
		const nowMs = this.#context.clock.monotonicMs();
		for (const partition of partitions) {
			partition.leading?.tick(nowMs);
			this.applyDecisions(partition);
		}
	}
	wakeReaders(partition) {
		this.applyDecisions(partition);
		this.sessions.wake(partition.positions);
		this.#consumers.wake(partition);
	}
	stop() {
		this.isrChanges.stop();
		this.sessions.stop();
	}
};
// packages/broker/src/replication/leader/markers.ts
var Markers = class {
	#context;
	#produces;
	constructor(context, produces) {
		this.#context = context;
		this.#produces = produces;
	}
	async append(topicId, partition, marker, leaderEpoch) {
		const { clock, table, logEvent } = this.#context;
		const hosted = table.get(topicId, partition);
		const entry = hosted?.producer(marker.producerId);
		const producer = {
			producerEpoch: entry?.producerEpoch ?? -1,
			coordinatorEpoch: entry?.coordinatorEpoch ?? -1,
			hasOpenTransaction: entry !== void 0 && entry.currentTransactionFirstOffset >= 0
		};
		const batch = encodeMarkerBatch(marker, clock.wallMs());
		const part = {
			topicId,
			partition,
			batch,
			header: readBatchHeader(batch, 0),
			markerVersion: marker.transactionVersion,
			...leaderEpoch !== void 0 && { leaderEpoch }
		};
		const { errorCode, baseOffset: offset } = (await this.#produces.append({
			acks: -1,
			timeoutMs: null,
			partitions: [part]
		}))[0];
		const note = (phrase) => logEvent("debug", phrase, {
			topic: hosted?.topicName,
			partition,
			...marker
		});
		switch (errorCode) {
			case errorCodes.INVALID_PRODUCER_EPOCH:
				note("marker refused: old producer epoch");
				return {
					errorCode,
					offset,
					producer
				};
			case errorCodes.TRANSACTION_COORDINATOR_FENCED:
				note("marker refused: old coordinator");
				return {
					errorCode,
					offset,
					producer
				};
			case errorCodes.NOT_ENOUGH_REPLICAS:
				note("marker refused: too few replicas");
				break;
			case errorCodes.NONE: if (!producer.hasOpenTransaction) note("marker found no open transaction");
		}
		return {
			errorCode,
			offset
		};
	}
};
// packages/broker/src/replication/leader/produce.ts
var Produces = class {
	#context;
	#leaderSide;
	parkedCount = 0;
	constructor(context, leaderSide) {
		this.#context = context;
		this.#leaderSide = leaderSide;
	}
	append(request) {
		const results = [];
		for (const part of request.partitions) results.push(this.#appendBatch(part, request.acks));
		const { promise, resolve } = Promise.withResolvers();
		const produce = this.#newParkedProduce(results, request.acks, resolve);
		let hasFollowers = false;
		for (const [index, part] of request.partitions.entries()) {
			const partition = this.#context.table.get(part.topicId, part.partition);
			const result = results[index];
			if (partition && result.errorCode === errorCodes.NONE) {
				park(partition, result.lastOffset + 1, request.acks, produce, index);
				hasFollowers ||= (partition.leading?.isrState.isr.size ?? 0) > 1;
			}
		}
		if (!produce.isPending) return Promise.resolve(results);
		this.parkedCount++;
		if (request.acks === -1 && hasFollowers && request.timeoutMs !== null) produce.startTimer(this.#context.clock.monotonicMs() + request.timeoutMs);
		return promise;
	}
	#appendBatch(part, acks) {
		const { table, clock, metrics } = this.#context;
		const partition = table.get(part.topicId, part.partition);
		if (!partition) return refused(table.errorOfMissing(part.topicId, part.partition), table.currentLeader(part.topicId, part.partition));
		const { log, leading } = partition;
		if (partition.failure) return refused(errorCodes.KAFKA_STORAGE_ERROR);
		if (!leading) return refused(errorCodes.NOT_LEADER_OR_FOLLOWER, partition.currentLeader);
		if (part.leaderEpoch !== void 0 && part.leaderEpoch !== leading.leaderEpoch) return refused(errorCodes.NOT_LEADER_OR_FOLLOWER, partition.currentLeader);
		if (part.refusal) return {
			...refused(part.refusal.errorCode),
			errorMessage: part.refusal.errorMessage
		};
		if (acks === -1 && !leading.hasEnoughReplicas) return refused(errorCodes.NOT_ENOUGH_REPLICAS);
		const endBefore = log.logEndOffset;
		const startMs = clock.monotonicMs();
		try {
			const appended = log.appendAsLeader(part.batch, leading.leaderEpoch, part);
			if (appended.kind === "rejected") return {
				...refused(appended.errorCode),
				errorMessage: appended.errorMessage
			};
			if (log.logEndOffset !== endBefore) {
				const nowMs = clock.monotonicMs();
				metrics.appendTime.record(nowMs - startMs);
				metrics.batchBytes.record(part.batch.length);
				metrics.batchRecords.record(part.header.recordCount);
				this.#leaderSide.onAppend(partition, nowMs);
			}
			return {
				errorCode: errorCodes.NONE,
				errorMessage: null,
				baseOffset: appended.baseOffset,
				lastOffset: appended.lastOffset,
				logAppendTimeMs: appended.logAppendTimeMs,
				logStartOffset: log.logStartOffset
			};
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			this.#context.takeOffline(partition, error);
			return refused(errorCodes.KAFKA_STORAGE_ERROR);
		}
	}
	#newParkedProduce(results, acks, resolve) {
		const { clock, timers, metrics } = this.#context;
		const parkedMs = clock.monotonicMs();
		return new ParkedProduce(timers, results, (answer) => {
			this.parkedCount--;
			if (acks === -1 && answer.every(isAcknowledged)) metrics.replicationTime.record(clock.monotonicMs() - parkedMs);
			resolve(answer);
		});
	}
};
function park(partition, endOffset, acks, produce, index) {
	if (!partition.leading) produce.fail(index, errorCodes.KAFKA_STORAGE_ERROR);
	else if (acks === -1) {
		if (partition.highWatermark < endOffset) partition.ensureWaiters().parkUntilCommitted(endOffset, produce.waitFor(index));
	} else if (partition.claimableEndOffset < endOffset) partition.ensureWaiters().parkUntilDurable(endOffset, produce.waitFor(index));
}
var ParkedProduce = class {
	#timers;
	#results;
	#pending = new Set();
	#answer;
	#timer = null;
	constructor(timers, results, answer) {
		this.#timers = timers;
		this.#results = results;
		this.#answer = answer;
	}
	waitFor(index) {
		this.#pending.add(index);
		return {
			produce: this,
			index
		};
	}
	startTimer(deadlineMs) {
		this.#timer = this.#timers.at(deadlineMs, () => {
			for (const index of this.#pending) this.settle(index, errorCodes.REQUEST_TIMED_OUT);
		});
	}
	get isPending() {
		return this.#pending.size > 0;
	}
	fail(index, errorCode) {
		this.#results[index] = {
			...this.#results[index],
			errorCode
		};
	}
	settle(index, errorCode) {
		if (!this.#pending.delete(index)) return;
		if (errorCode !== errorCodes.NONE) this.fail(index, errorCode);
		if (this.#pending.size > 0) return;
		if (this.#timer) this.#timers.cancel(this.#timer);
		this.#answer(this.#results);
	}
};
function refused(errorCode, currentLeader) {
	const result = {
		errorCode,
		errorMessage: null,
		baseOffset: -1,
		lastOffset: -1,
		logAppendTimeMs: -1,
		logStartOffset: -1
	};
	return currentLeader ? {
		...result,
		currentLeader
	} : result;
}
const isAcknowledged = (result) => result.errorCode === errorCodes.NONE;
// packages/broker/src/replication/leader/replica-fetch.ts
const readingFilesMax = 8;
var ReplicaFetches = class {
	#context;
	#leaderSide;
	#sessions;
	constructor(context, leaderSide) {
		this.#context = context;
		this.#leaderSide = leaderSide;
		this.#sessions = leaderSide.sessions;
	}
	fetch(request) {
		const session = this.#sessions.open(request);
		if (!session) return Promise.resolve({
			sessionUnknown: true,
			partitions: []
		});
		for (const named of request.partitions) {
			const partition = this.#context.table.get(named.topicId, named.partition);
			const position = this.#sessions.updatePosition(session, named, partition);
			if (partition) this.#count(partition, position);
		}
		return this.#sessions.park(session, request, this.#read);
	}
	#count(partition, position) {
		const leader = partition.leading;
		if (!leader || position.currentLeaderEpoch !== leader.leaderEpoch) return;
		if (findDivergence(partition, position)) return;
		const { clock, table } = this.#context;
		const { session, partitionEpoch, fetchOffset, logStartOffset } = position;
		const fetch = {
			brokerEpoch: session.brokerEpoch,
			partitionEpoch,
			fetchOffset,
			logStartOffset
		};
		position.isCounted = leader.onFollowerFetch(session.replicaId, fetch, clock.monotonicMs());
		this.#leaderSide.applyDecisions(partition);
		settleDeletions(partition, table.image);
	}
	#read = (position, room) => {
		const { table } = this.#context;
		const partition = table.get(position.topicId, position.partition);
		if (!partition) {
			if (!room.isDeadline) return "awaitsMetadata";
			return resultOf(position, null, { errorCode: table.errorOfMissing(position.topicId, position.partition) });
		}
		const errorCode = errorOf(partition, position);
		if (errorCode === errorCodes.UNKNOWN_LEADER_EPOCH && !room.isDeadline) return "awaitsMetadata";
		if (errorCode !== errorCodes.NONE) return resultOf(position, partition, { errorCode });
		if (!position.isCounted) this.#count(partition, position);
		const diverging = findDivergence(partition, position);
		if (diverging === "outOfRange") return resultOf(position, partition, { errorCode: errorCodes.OFFSET_OUT_OF_RANGE });
		if (diverging) return resultOf(position, partition, { diverging });
		return this.#readRecords(partition, position, room);
	};
	#readRecords(partition, position, room) {
		const { log } = partition;
		let records = emptyBytes;
		if (position.fetchOffset < log.logEndOffset) {
			const fromFile = log.isInMemory(position.fetchOffset, "replica") ? null : this.#fromFile(log, position);
			if (typeof fromFile === "string") return fromFile;
			const limits = {
				maxBytes: Math.min(position.maxBytes, room.maxBytes),
				endOffset: log.logEndOffset,
				minOneBatch: room.minOneBatch
			};
			try {
				records = fromFile?.take(limits).records ?? log.read(position.fetchOffset, limits);
			} catch (error) {
				if (!(error instanceof ClusterError)) throw error;
				return resultOf(position, partition, { errorCode: readErrorCode(error) });
			}
			if (fromFile?.sizeBytes === 0) position.dropFromFile();
			if (records.length === 0) return "noRoom";
		}
		return records.length > 0 || position.sentHighWatermark !== partition.highWatermark || position.sentLogStartOffset !== log.logStartOffset ? resultOf(position, partition, { records }) : "nothingNew";
	}
	#fromFile(log, position) {
		const { fromFile: known, session } = position;
		if (known !== null && !known.isLoaded) return "nothingNew";
		if (known !== null && known.isOf(log)) return known;
		position.dropFromFile();
		if (session.readingFiles.size >= readingFilesMax) return "noRoom";
		const fromFile = new FileFetch(log, position.fetchOffset, {
			maxBytes: Math.min(position.maxBytes, answerBytesMax),
			endOffset: log.logEndOffset,
			minOneBatch: true,
			reader: "replica"
		});
		position.fromFile = fromFile;
		session.readingFiles.add(position);
		fromFile.loaded.then(() => {
			if (position.fromFile === fromFile) this.#sessions.wake([position]);
		});
		return "nothingNew";
	}
};
function errorOf(partition, position) {
	if (partition.failure) return errorCodes.KAFKA_STORAGE_ERROR;
	const epochError = leaderEpochError(partition, position.currentLeaderEpoch);
	if (epochError !== errorCodes.NONE) return epochError;
	if (!partition.leading) return errorCodes.NOT_LEADER_OR_FOLLOWER;
	return partition.replicas.includes(position.session.replicaId) ? errorCodes.NONE : errorCodes.UNKNOWN_LEADER_EPOCH;
}
function findDivergence(partition, position) {
	const { log } = partition;
	if (position.fetchOffset < log.logStartOffset) return "outOfRange";
	const diverging = divergenceOf(position.fetchOffset, position.lastFetchedEpoch, partition);
	if (diverging === "unknown") return "outOfRange";
	if (diverging) return diverging;
	if (isUnverifiable(partition, position)) return "outOfRange";
	return position.fetchOffset > log.logEndOffset ? "outOfRange" : null;
}
function isUnverifiable({ log, leading }, position) {
	const { fetchOffset, session } = position;
	return fetchOffset === log.logStartOffset && position.logStartOffset < fetchOffset && position.lastFetchedEpoch !== log.leaderEpochAt(fetchOffset) && leading?.trustsLogOf(session.replicaId, session.brokerEpoch) === false;
}
function resultOf(position, partition, found) {
	return {
		topicId: position.topicId,
		partition: position.partition,
		errorCode: found.errorCode ?? errorCodes.NONE,
		leaderEpoch: partition?.leaderEpoch ?? -1,
		highWatermark: partition?.highWatermark ?? -1,
		logStartOffset: partition?.logStartOffset ?? -1,
		diverging: found.diverging ?? null,
		records: found.records ?? emptyBytes
	};
}
var PartitionEvents = class {
	#logEvent;
	#endOfTurn;
	#summarized = new Map();
	#loggedCount = 0;
	constructor(clock, logEvent) {
		this.#logEvent = logEvent;
		this.#endOfTurn = new EndOfTurn(clock, () => this.#logSummary());
	}
	log(phrase, { topicName: topic, partition }, fields) {
		this.#endOfTurn.request();
		if (this.#loggedCount < 20) {
			this.#loggedCount++;
			this.#logEvent("info", phrase, {
				topic,
				partition,
				...fields()
			});
			return;
		}
		const topics = this.#summarized.get(phrase) ?? new Map();
		this.#summarized.set(phrase, topics);
		const partitions = topics.get(topic);
		if (partitions === void 0) topics.set(topic, [partition]);
		else partitions.push(partition);
	}
	stop() {
		this.#endOfTurn.stop();
		this.#logSummary();
	}
	#logSummary() {
		for (const [event, topics] of this.#summarized) {
			const count = [...topics.values()].reduce((sum, { length }) => sum + length, 0);
			const partitions = [...topics].map(([topic, numbers]) => `${topic} ${rangesOf(numbers)}`);
			this.#logEvent("info", "more partitions had the same event", {
				event,
				count,
				partitions: partitions.join("; ")
			});
		}
		this.#summarized.clear();
		this.#loggedCount = 0;
	}
};
function rangesOf(numbers) {
	const ranges = [];
	for (const number of numbers.toSorted((a, b) => a - b)) {
		const range = ranges.at(-1);
		if (range !== void 0 && number <= range.last + 1) range.last = number;
		else ranges.push({
			first: number,
			last: number
		});
	}
	return ranges.map(({ first, last }) => first === last ? first : `${first}-${last}`).join(",");
}
// packages/broker/src/replication/partition-waiters.ts
var PartitionWaiters = class {
	fetches = null;
	deletions = null;
	#untilCommitted = null;
	#untilDurable = null;
	#failureCode = errorCodes.NONE;
	parkUntilCommitted(endOffset, part) {
		this.#untilCommitted ??= this.#newList();
		this.#untilCommitted.park(endOffset, part);
	}
	parkUntilDurable(endOffset, part) {
		this.#untilDurable ??= this.#newList();
		this.#untilDurable.park(endOffset, part);
	}
	acknowledgeCommitted(highWatermark) {
		this.#untilCommitted?.advance(highWatermark);
	}
	acknowledgeDurable(endOffset) {
		this.#untilDurable?.advance(endOffset);
	}
	failUncommitted(errorCode) {
		this.#failureCode = errorCode;
		this.#untilCommitted?.failAll();
	}
	failProduces(errorCode) {
		this.failUncommitted(errorCode);
		this.#untilDurable?.failAll();
	}
	addFetch(fetch) {
		this.fetches ??= new Set();
		this.fetches.add(fetch);
	}
	removeFetch(fetch) {
		this.fetches?.delete(fetch);
		if (this.fetches?.size === 0) this.fetches = null;
	}
	addDeletion(deletion) {
		this.deletions ??= new Set();
		this.deletions.add(deletion);
	}
	removeDeletion(deletion) {
		this.deletions?.delete(deletion);
		if (this.deletions?.size === 0) this.deletions = null;
	}
	failDeletions(errorCode) {
		for (const deletion of this.deletions ?? []) deletion.settle({
			errorCode,
			lowWatermark: -1
		});
	}
	#newList() {
		return new OffsetWaiters(({ produce, index }, outcome) => produce.settle(index, outcome === "passed" ? errorCodes.NONE : this.#failureCode));
	}
};
// packages/broker/src/replication/partition.ts
const noPositions = [];
var Partition = class {
	log;
	#checkpointDue;
	image;
	config;
	leading = null;
	following = null;
	failure = null;
	positions = noPositions;
	waiters = null;
	isFlushing = false;
	mayHaveLostRecords;
	#highWatermark;
	constructor(options) {
		const { log, checkpointDue } = options;
		this.log = log;
		this.#checkpointDue = checkpointDue;
		this.image = options.image;
		this.config = options.config;
		this.mayHaveLostRecords = log.sizeBytes > 0;
		this.#highWatermark = Math.max(log.logStartOffset, Math.min(options.highWatermark, log.logEndOffset));
		if (this.#highWatermark !== options.highWatermark) checkpointDue.add(this);
	}
	get topicId() {
		return this.log.topicId;
	}
	get topicName() {
		return this.log.topicName;
	}
	get partition() {
		return this.log.partition;
	}
	get role() {
		return this.leading ? "leader" : this.following ? "follower" : "offline";
	}
	get leader() {
		return this.image.leader;
	}
	get leaderEpoch() {
		return this.image.leaderEpoch;
	}
	get isr() {
		return this.leading ? [...this.leading.isrState.isr] : this.image.isr;
	}
	get isrState() {
		return this.leading?.isrState.kind ?? "committed";
	}
	get replicas() {
		return this.image.replicas;
	}
	get effectiveMinIsr() {
		return Math.min(this.config.minInsyncReplicas, this.image.replicas.length);
	}
	get highWatermark() {
		return this.#highWatermark;
	}
	get lastStableOffset() {
		return this.log.lastStableOffset(this.#highWatermark);
	}
	get logStartOffset() {
		return this.log.logStartOffset;
	}
	get logEndOffset() {
		return this.log.logEndOffset;
	}
	get latestEpoch() {
		return this.leading?.leaderEpoch ?? this.log.latestEpoch;
	}
	get sizeBytes() {
		return this.log.sizeBytes;
	}
	get currentLeader() {
		return {
			leaderId: this.image.leader,
			leaderEpoch: this.image.leaderEpoch
		};
	}
	get fsyncsBeforeAck() {
		return this.config.log.flushMessages === 1;
	}
	get claimableEndOffset() {
		return this.fsyncsBeforeAck ? this.log.recoveryPoint : this.log.writtenEndOffset;
	}
	get mayClaimAll() {
		return this.claimableEndOffset >= this.log.logEndOffset;
	}
	get claimsLater() {
		return this.fsyncsBeforeAck || this.log.unwritten !== null;
	}
	producer(producerId) {
		return this.log.producer(producerId);
	}
	openTransactions() {
		return this.log.openTransactions();
	}
	endOffsetForEpoch(epoch) {
		const { leading, log } = this;
		return leading ? endOffsetAtLeader(epoch, log, leading) : log.endOffsetForEpoch(epoch);
	}
	leaderEpochAt(offset) {
		const { leading, log } = this;
		return leading && offset >= leading.epochStartOffset ? leading.leaderEpoch : log.leaderEpochAt(offset);
	}
	raiseHighWatermark(offset) {
		if (offset === this.#highWatermark) return false;
		assert(offset > this.#highWatermark, "the high watermark never falls within an epoch");
		this.#highWatermark = offset;
		this.#checkpointDue.add(this);
		this.checkOrder();
		return true;
	}
	clampHighWatermark() {
		const { logStartOffset, logEndOffset } = this.log;
		this.#highWatermark = Math.max(logStartOffset, Math.min(this.#highWatermark, logEndOffset));
		this.#checkpointDue.add(this);
		this.checkOrder();
	}
	checkOrder() {
		const { logStartOffset, logEndOffset } = this.log;
		const lastStableOffset = this.log.lastStableOffset(this.#highWatermark);
		assert(logStartOffset <= lastStableOffset, "log start ≤ last stable offset");
		assert(lastStableOffset <= this.#highWatermark, "last stable offset ≤ high watermark");
		assert(this.#highWatermark <= logEndOffset, "high watermark ≤ log end");
	}
	ensureWaiters() {
		return this.waiters ??= new PartitionWaiters();
	}
	addPosition(position) {
		this.positions = this.positions.concat([position]);
	}
	removePosition(position) {
		const left = this.positions.filter((other) => other !== position);
		this.positions = left.length === 0 ? noPositions : left;
	}
	takePositions() {
		const { positions } = this;
		this.positions = noPositions;
		return positions;
	}
};
// packages/broker/src/replication/turns.ts
var Turns = class {
	#clock;
	#stepsPerTurn;
	#onTurnEnd;
	#waiting = [];
	#stepsLeft;
	#cancel = null;
	#isTaking = false;
	#isStopped = false;
	constructor(options) {
		this.#clock = options.clock;
		this.#stepsPerTurn = options.stepsPerTurn;
		this.#stepsLeft = options.stepsPerTurn;
		this.#onTurnEnd = options.onTurnEnd;
	}
	get isIdle() {
		return this.#waiting.length === 0;
	}
	run(work) {
		if (this.#isStopped) return;
		this.#waiting.push(work[Symbol.iterator]());
		this.#take();
	}
	stop() {
		this.#isStopped = true;
		this.#cancel?.();
		this.#waiting.length = 0;
	}
	#take() {
		if (this.#isTaking) return;
		this.#isTaking = true;
		try {
			while (this.#stepsLeft > 0 && this.#waiting.length > 0) if (this.#waiting[0].next().done === true) this.#waiting.shift();
			else this.#stepsLeft--;
		} finally {
			this.#isTaking = false;
		}
		this.#onTurnEnd();
		if (this.#stepsLeft === this.#stepsPerTurn) return;
		this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => {
			this.#cancel = null;
			this.#stepsLeft = this.#stepsPerTurn;
			if (this.#waiting.length > 0) this.#take();
		});
	}
};
// packages/broker/src/replication/upkeep/deleted-topics.ts
const timeoutMs = 5e3;
var DeletedTopics = class {
	#context;
	#topicIds = new Set();
	#loop;
	constructor(context) {
		this.#context = context;
		this.#loop = new RequestLoop(context.clock, () => this.#send());
	}
	acknowledge(topicId) {
		this.#topicIds.add(topicId);
		this.#loop.schedule();
	}
	stop() {
		this.#loop.stop();
	}
	#send() {
		if (this.#topicIds.size === 0) return null;
		const topicIds = [...this.#topicIds];
		const { brokerId, brokerEpoch } = this.#context;
		const request = {
			brokerId,
			brokerEpoch: brokerEpoch(),
			topicIds
		};
		return this.#context.controller.request("replicasDeleted", request, timeoutMs).then(({ errorCode }) => {
			if (errorCode !== errorCodes.NONE) return "afterPause";
			for (const topicId of topicIds) this.#topicIds.delete(topicId);
			return "now";
		});
	}
};
// packages/broker/src/replication/upkeep/cleaner.ts
var Cleaner = class {
	#context;
	#timer = null;
	#isStopped = false;
	constructor(context) {
		this.#context = context;
	}
	start() {
		const { config, table } = this.#context;
		if (config.cleanerBackoffMs === null) return;
		this.#after(config.cleanerBackoffMs, () => this.#clean([...table], 0));
	}
	stop() {
		this.#isStopped = true;
		if (this.#timer !== null) this.#context.timers.cancel(this.#timer);
	}
	#clean(partitions, from) {
		for (let at = from; at < partitions.length; at++) {
			const partition = partitions[at];
			const pass = this.#guarded(partition, () => this.#begin(partition));
			if (pass === null) continue;
			if (pass instanceof Promise) {
				this.#guardedLater(partition, () => pass.then(() => at)).then((next) => this.#after(0, () => this.#clean(partitions, next ?? at + 1)));
				return;
			}
			this.#after(0, () => this.#step(pass, partition, () => this.#clean(partitions, at + 1)));
			return;
		}
		this.start();
	}
	#begin(partition) {
		const nowWallMs = this.#context.clock.wallMs();
		const reading = partition.log.prepareCompaction(partition.highWatermark, nowWallMs);
		if (reading !== null) return reading;
		const { isr, replicas } = partition.image;
		const areAllInSync = isr.length === replicas.length;
		return partition.log.startCompaction(partition.highWatermark, nowWallMs, areAllInSync);
	}
	#step(pass, partition, next) {
		this.#guardedLater(partition, () => pass.stepLater()).then((hasMore) => this.#after(0, hasMore === true ? () => this.#step(pass, partition, next) : next));
	}
	#guarded(partition, work) {
		try {
			return partition.failure ? null : work();
		} catch (error) {
			return this.#failed(partition, error);
		}
	}
	async #guardedLater(partition, work) {
		try {
			return partition.failure ? null : await work();
		} catch (error) {
			return this.#failed(partition, error);
		}
	}
	#failed(partition, error) {
		if (!(error instanceof ClusterError)) throw error;
		if (this.#isStopped) return null;
		if (error.code !== "CORRUPT") this.#context.takeOffline(partition, error);
		else this.#context.logEvent("error", "damaged log is not compacted", {
			topic: partition.topicName,
			partition: partition.partition,
			err: error
		});
		return null;
	}
	#after(delayMs, run) {
		if (this.#isStopped) return;
		const { clock, timers } = this.#context;
		this.#timer = timers.at(clock.monotonicMs() + delayMs, run);
	}
};
// packages/broker/src/replication/upkeep/housekeeping.ts
const underReplicatedCheckMs = 1e3;
const flushCheckMs = 1e3;
const logsPerTurn = 64;
var Housekeeping = class {
	#options;
	#timers = new Set();
	#cleaner;
	#isStopped = false;
	constructor(options) {
		this.#options = options;
		this.#cleaner = new Cleaner(options.context);
	}
	start() {
		const { context, leaderSide } = this.#options;
		const { config, table } = context;
		this.#every(config.replicaLagTimeMaxMs / 2, () => this.#spread(table, (partition) => leaderSide.tick([partition])));
		this.#every(underReplicatedCheckMs, () => leaderSide.tick(leaderSide.underReplicated));
		this.#every(config.highWatermarkCheckpointIntervalMs, () => this.checkpoint());
		this.#every(config.recoveryPointCheckpointIntervalMs, () => this.#checkpointRecoveryPoints());
		this.#every(config.retentionCheckIntervalMs, () => this.retain());
		this.#every(flushCheckMs, () => this.#spread(table.flushedPeriodically, (partition) => this.#flushIfDue(partition)));
		this.#cleaner.start();
	}
	stop() {
		this.#isStopped = true;
		this.#cleaner.stop();
		for (const timer of this.#timers) this.#options.context.timers.cancel(timer);
	}
	retain() {
		this.#spread(this.#options.context.table, (partition) => this.#retain(partition));
	}
	checkpoint() {
		const { logs, context } = this.#options;
		const entries = [];
		const { checkpointDue } = context.table;
		for (const { topicName, partition, highWatermark } of checkpointDue) entries.push({
			topicName,
			partition,
			offset: highWatermark
		});
		this.#tryCheckpoint(() => logs.checkpointHighWatermarks(entries));
		checkpointDue.clear();
	}
	#checkpointRecoveryPoints() {
		this.#tryCheckpoint(() => this.#options.logs.checkpointRecoveryPoints());
	}
	#tryCheckpoint(job) {
		try {
			job();
		} catch (error) {
			if (!(error instanceof ClusterError)) throw error;
			this.#options.context.logEvent("error", "checkpoint failed", { err: error });
		}
	}
	#retain(partition) {
		if (!partition.log.isOnDisk) return void 0;
		const { context, leaderSide } = this.#options;
		const nowWallMs = context.clock.wallMs();
		partition.log.rollIfDue(nowWallMs);
		const reading = partition.log.prepareRetention(partition.highWatermark, nowWallMs);
		if (reading !== null) return reading;
		const { lastStableOffset } = partition;
		const removed = partition.log.enforceRetention(partition.highWatermark, nowWallMs);
		if (partition.lastStableOffset > lastStableOffset) leaderSide.wakeReaders(partition);
		else if (removed > 0) leaderSide.sessions.wake(partition.positions);
	}
	#flushIfDue(partition) {
		const { clock } = this.#options.context;
		if (partition.log.flushDue(clock.monotonicMs())) this.#options.flusher.sync(partition);
	}
	#spread(among, job) {
		const partitions = [...among];
		const runFrom = (from) => {
			if (this.#isStopped) return;
			const next = Math.min(from + logsPerTurn, partitions.length);
			for (let at = from; at < next; at++) {
				const partition = partitions[at];
				if (partition.failure || partition.log.isClosed) continue;
				try {
					const reading = job(partition);
					if (reading === void 0) continue;
					reading.then(() => runFrom(at), (error) => {
						this.#failed(partition, error);
						runFrom(at + 1);
					});
					return;
				} catch (error) {
					this.#failed(partition, error);
				}
			}
			if (next < partitions.length) this.#after(0, () => runFrom(next));
		};
		runFrom(0);
	}
	#failed(partition, error) {
		if (!(error instanceof ClusterError)) throw error;
		if (!this.#isStopped) this.#options.context.takeOffline(partition, error);
	}
	#every(intervalMs, job) {
		this.#after(intervalMs, () => {
			job();
			this.#every(intervalMs, job);
		});
	}
	#after(delayMs, job) {
		if (this.#isStopped) return;
		const { clock, timers } = this.#options.context;
		const timer = timers.at(clock.monotonicMs() + delayMs, () => {
			this.#timers.delete(timer);
			job();
		});
		this.#timers.add(timer);
	}
};
// packages/broker/src/replication/upkeep/upkeep-now.ts
const pollMs = 5;
const readBytesMax = 1048576;
async function compactNow(context, partition, upTo) {
	const { clock } = context;
	const { log } = partition;
	while (partition.highWatermark < upTo && !log.isClosed) await pause(clock, pollMs);
	const endOffset = log.logEndOffset;
	log.roll();
	while (partition.highWatermark < endOffset && !log.isClosed) await pause(clock, pollMs);
	while (log.firstDirtyOffset < endOffset && !log.isClosed) {
		await log.prepareCompaction(partition.highWatermark, clock.wallMs());
		const config = {
			...log.config,
			minCleanableDirtyRatio: 0,
			minCompactionLagMs: 0
		};
		const { isr, replicas } = partition.image;
		const areAllInSync = isr.length === replicas.length;
		const pass = log.startCompaction(partition.highWatermark, clock.wallMs(), areAllInSync, config);
		if (pass === null) return;
		while (await pass.stepLater()) await pause(clock, 0);
	}
}
async function expiredBelow({ log, highWatermark }, nowWallMs) {
	const { retentionMs, retentionBytes, cleanupDelete } = log.config;
	let offset = log.logStartOffset;
	if (!cleanupDelete) return offset;
	if (retentionMs >= 0) {
		const kept = (await log.offsetForTimestampLater(nowWallMs - retentionMs))?.offset ?? highWatermark;
		offset = Math.min(highWatermark, Math.max(offset, kept));
	}
	if (retentionBytes < 0) return offset;
	const batches = [];
	for (let at = offset; at < highWatermark;) {
		const { records } = await log.fetchLater(at, {
			reader: "replica",
			maxBytes: readBytesMax,
			endOffset: highWatermark,
			minOneBatch: true
		});
		if (records.length === 0) return offset;
		forEachBatch(records, (header) => {
			batches.push({
				endOffset: header.lastOffset + 1,
				sizeBytes: header.sizeBytes
			});
		});
		at = batches.at(-1)?.endOffset ?? highWatermark;
	}
	let leftBytes = batches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
	for (const { endOffset, sizeBytes } of batches) {
		if (leftBytes - sizeBytes < retentionBytes) break;
		leftBytes -= sizeBytes;
		offset = endOffset;
	}
	return offset;
}
// packages/broker/src/replication/replica-manager.ts
const replicasPerTurn = 250;
const registrationCheckMs = 20;
var ReplicaManager = class {
	produces;
	markers;
	reads;
	replicaFetches;
	recordDeletions;
	#options;
	#context;
	#table = new PartitionTable();
	#leaderSide;
	#followerSide;
	#housekeeping;
	#deletedTopics;
	#lost;
	#leaderless;
	#damage;
	#listeners = new Set();
	#turns;
	#isStarted = false;
	#isStopped = false;
	#cancelRegistrationCheck = null;
	constructor(options) {
		this.#options = options;
		const { brokerId, clock, random, config, logEvent, logs } = options;
		const context = {
			brokerId,
			clock,
			random,
			timers: new TimerQueue(clock),
			table: this.#table,
			config,
			logEvent,
			metrics: options.metrics ?? new BrokerMetrics().replication,
			events: new PartitionEvents(clock, logEvent),
			controller: options.controller,
			brokerEpoch: options.brokerEpoch,
			takeOffline: (partition, error) => this.#takeOffline(partition, error)
		};
		this.#context = context;
		const flusher = new Flusher({
			onDurable: (partition, wasUnwritten) => {
				if (partition.leading) this.#leaderSide.onDurable(partition);
				else this.#followerSide.onDurable(partition, wasUnwritten);
			},
			onFailure: context.takeOffline
		});
		this.reads = new ConsumerReads(context);
		this.#leaderSide = new LeaderSide(context, this.reads.purgatory, flusher);
		this.#followerSide = new FollowerSide(context, this.reads.purgatory, flusher, options.peers);
		this.produces = new Produces(context, this.#leaderSide);
		this.markers = new Markers(context, this.produces);
		this.replicaFetches = new ReplicaFetches(context, this.#leaderSide);
		this.recordDeletions = new RecordDeletions(context, this.#leaderSide);
		this.#housekeeping = new Housekeeping({
			context,
			logs,
			leaderSide: this.#leaderSide,
			flusher
		});
		this.#turns = new Turns({
			clock,
			stepsPerTurn: options.replicasPerTurn ?? replicasPerTurn,
			onTurnEnd: () => this.#followerSide.send()
		});
		this.#deletedTopics = new DeletedTopics(context);
		this.#lost = new LostReplicas(context);
		this.#damage = new DamagedReplicas(context, this.#lost, this.#followerSide);
		this.#leaderless = new LeaderlessCopies(context, (topicId, partition) => this.#damage.has(topicId, partition));
		logs.onDamage((topicId, number, error) => {
			const partition = this.#table.get(topicId, number);
			if (partition) this.#damage.onDamage(partition, error);
		});
	}
	onMetadata(delta, image) {
		if (this.#isStopped) return;
		this.#table.image = image;
		if (!this.#isStarted) {
			this.#startWhenRegistered();
			return;
		}
		const changes = delta.localChanges(this.#context.brokerId);
		this.#turns.run(this.#apply(changes, delta.changedConfigs, delta.changedBrokers.size > 0));
	}
	#startWhenRegistered() {
		const { brokerId, clock, brokerEpoch } = this.#context;
		const { image } = this.#table;
		this.#cancelRegistrationCheck?.();
		this.#cancelRegistrationCheck = null;
		const registered = image.brokers.get(brokerId)?.epoch;
		if (registered === void 0) return;
		if (registered !== brokerEpoch()) {
			this.#cancelRegistrationCheck = clock.wakeAt(clock.monotonicMs() + registrationCheckMs, () => this.#startWhenRegistered());
			return;
		}
		this.#isStarted = true;
		const changes = deltaBetween(emptyImage, image).localChanges(brokerId);
		this.#turns.run(this.#start(changes));
	}
	*#start(changes) {
		for (const { topicId, partitions } of changes.deletions) for (const partition of partitions) yield this.#delete(topicId, partition);
		const hosted = new Set();
		for (const { topicId, image: partition } of [...changes.leaders, ...changes.followers]) hosted.add(partitionKey(topicId, partition.partition));
		this.#options.logs.strays((topicId, partition) => hosted.has(partitionKey(topicId, partition)));
		this.#housekeeping.start();
		yield* this.#apply(changes, new Set(), false);
	}
	*#apply(changes, changedConfigs, areBrokersChanged) {
		for (const { topicId, partition } of changes.deletes) yield this.#delete(topicId, partition);
		for (const { topicId, partitions } of changes.deletions) {
			for (const partition of partitions) yield this.#delete(topicId, partition);
			this.#deletedTopics.acknowledge(topicId);
		}
		for (const local of changes.leaders) yield this.#lead(local);
		for (const local of changes.followers) yield this.#follow(local);
		if (changedConfigs.size > 0) yield* this.#reconfigure(changedConfigs);
		if (!areBrokersChanged) return;
		this.#leaderSide.onBrokersChange();
		this.#damage.onBrokersChange();
	}
	#lead({ topicId, topicName, image }) {
		this.#leaderless.onMetadata(topicId, image);
		const partition = this.#host(topicId, topicName, image);
		if (!partition) return;
		if (partition.failure) {
			partition.image = image;
			this.#lost.giveUp(topicId, image.partition);
			return;
		}
		if (partition.leading?.leaderEpoch === image.leaderEpoch) {
			this.#leaderSide.onMetadata(partition, image);
			this.#damage.handOver(partition);
			return;
		}
		this.#followerSide.unfollow(partition);
		this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER);
		this.#leaderSide.lead(partition, image);
		this.#damage.handOver(partition);
		this.#context.events.log("partition leader", partition, () => ({
			leaderEpoch: image.leaderEpoch,
			partitionEpoch: image.partitionEpoch,
			logEndOffset: partition.logEndOffset,
			highWatermark: partition.highWatermark,
			isr: image.isr
		}));
		for (const listener of this.#listeners) listener.onElected(topicName, image.partition, image.leaderEpoch);
	}
	#follow({ topicId, topicName, image }) {
		const hosted = this.#table.get(topicId, image.partition);
		if (hosted && this.#damage.mayBeginAnew(hosted, image)) {
			this.#unhost(topicId, image.partition);
			this.#beginAnew(topicId, topicName, image.partition);
		}
		const partition = this.#host(topicId, topicName, image);
		this.#leaderless.onMetadata(topicId, image);
		if (!partition) return;
		const before = partition.following;
		const { partitionEpoch } = partition.image;
		this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER);
		partition.image = image;
		if (partition.failure) return this.#lost.giveUp(topicId, image.partition);
		if (this.#damage.mustLeave(topicId, image)) return this.#damage.handOver(partition);
		if (before?.leader === image.leader && before.leaderEpoch === image.leaderEpoch) {
			if (!image.isr.includes(this.#context.brokerId) && image.partitionEpoch > partitionEpoch) this.#followerSide.renew(partition);
			return;
		}
		this.#followerSide.unfollow(partition);
		if (image.leader !== -1) this.#followerSide.follow(partition);
		this.reads.purgatory.wake(partition);
		this.#leaderSide.sessions.wake(partition.positions);
	}
	#host(topicId, topicName, image) {
		const known = this.#table.get(topicId, image.partition);
		if (known) return known;
		if (this.#mustStayOffline(topicId, topicName, image)) return null;
		const { logs } = this.#options;
		const config = this.#context.config.topic(this.#table.image, topicName);
		const number = image.partition;
		const log = logs.log(topicId, number) ?? logs.create({
			topicId,
			topicName,
			partition: number,
			config: config.log
		});
		log.config = config.log;
		const partition = new Partition({
			checkpointDue: this.#table.checkpointDue,
			log,
			image,
			config,
			highWatermark: logs.highWatermark(topicName, number) ?? 0
		});
		this.#table.add(partition);
		this.#leaderSide.sessions.onHosted(partition);
		return partition;
	}
	#mustStayOffline(topicId, topicName, image) {
		const { logs, brokerId } = this.#options;
		const key = partitionKey(topicId, image.partition);
		const damaged = [...logs.damaged()].find((log) => log.topicId === topicId && log.partition === image.partition);
		this.#table.damaged.delete(key);
		if (!damaged) return false;
		if (isInIsrOrElr(image, brokerId) || image.leader === -1) {
			this.#table.damaged.add(key);
			const fields = {
				topic: topicName,
				partition: image.partition,
				err: damaged.error
			};
			this.#context.logEvent("error", "partition offline", fields);
			this.#lost.giveUp(topicId, image.partition);
			return true;
		}
		this.#beginAnew(topicId, topicName, image.partition, damaged.error);
		return false;
	}
	#beginAnew(topicId, topic, partition, err) {
		this.#options.logs.setAside(topicId, partition);
		this.#damage.onSetAside(topicId, partition);
		const fields = {
			topic,
			partition,
			...err && { err }
		};
		this.#context.logEvent("warn", "damaged replica begins anew", fields);
	}
	#unhost(topicId, number) {
		const partition = this.#table.get(topicId, number);
		if (!partition) return;
		this.#followerSide.unfollow(partition);
		this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER);
		this.#table.remove(partition);
		this.#leaderSide.sessions.onUnhosted(partition);
		this.reads.purgatory.wake(partition);
	}
	#delete(topicId, number) {
		this.#table.damaged.delete(partitionKey(topicId, number));
		this.#leaderless.forget(topicId, number);
		this.#damage.forget(topicId, number);
		this.#unhost(topicId, number);
		const { logs } = this.#options;
		if (logs.log(topicId, number)) logs.delete(topicId, number);
		else logs.setAside(topicId, number);
	}
	#resign(partition, errorCode) {
		if (!partition.leading) return;
		this.#leaderSide.resign(partition, errorCode);
		for (const listener of this.#listeners) listener.onResigned(partition.topicName, partition.partition);
	}
	*#reconfigure(changedConfigs) {
		const { config } = this.#context;
		const { image } = this.#table;
		const isBrokerWide = [...changedConfigs].some((key) => !key.startsWith("topic:"));
		for (const partition of this.#table) {
			if (!isBrokerWide && !changedConfigs.has(configKey("topic", partition.topicName))) continue;
			partition.config = config.topic(image, partition.topicName);
			partition.log.config = partition.config.log;
			this.#table.updateFlushSchedule(partition);
			this.#followerSide.renew(partition);
			yield this.#leaderSide.onConfigChange(partition);
		}
	}
	#takeOffline(partition, error) {
		if (partition.failure) return;
		partition.failure = error;
		this.#context.logEvent("error", "partition offline", {
			topic: partition.topicName,
			partition: partition.partition,
			err: error
		});
		this.#followerSide.unfollow(partition);
		this.#resign(partition, errorCodes.KAFKA_STORAGE_ERROR);
		this.reads.purgatory.wake(partition);
		this.#leaderSide.sessions.wake(partition.positions);
		this.#lost.giveUp(partition.topicId, partition.partition);
	}
	partition(topicId, partition) {
		return this.#table.get(topicId, partition);
	}
	partitions() {
		return this.#table;
	}
	retain() {
		if (this.#isStarted && !this.#isStopped) this.#housekeeping.retain();
	}
	async expire(topicId, number, timeoutMs) {
		const partition = this.#table.get(topicId, number);
		const offset = partition ? await expiredBelow(partition, this.#context.clock.wallMs()) : 0;
		return this.recordDeletions.delete({
			topicId,
			partition: number,
			offset,
			timeoutMs
		});
	}
	async compact(topicId, number, upTo) {
		const partition = this.#table.get(topicId, number);
		if (partition) await compactNow(this.#context, partition, upTo);
	}
	async describeLogDirs() {
		const volume = await this.#options.logs.volume();
		const replicas = [];
		for (const partition of this.#table) replicas.push({
			topicId: partition.topicId,
			topicName: partition.topicName,
			partition: partition.partition,
			sizeBytes: partition.sizeBytes,
			offsetLag: partition.following?.lag ?? 0
		});
		return {
			errorCode: this.#options.logs.failed ? errorCodes.KAFKA_STORAGE_ERROR : errorCodes.NONE,
			replicas,
			volume
		};
	}
	onLeadership(listener) {
		this.#listeners.add(listener);
		return () => this.#listeners.delete(listener);
	}
	status() {
		const { isrChanges, sessions } = this.#leaderSide;
		return {
			...isrChanges.counts,
			parkedProduces: this.produces.parkedCount,
			parkedFetches: this.reads.purgatory.size,
			fetchSessions: sessions.size,
			...this.#table.count()
		};
	}
	shutdown() {
		if (this.#isStopped) return Promise.resolve();
		this.#isStopped = true;
		this.#cancelRegistrationCheck?.();
		this.#turns.stop();
		this.#housekeeping.stop();
		this.#deletedTopics.stop();
		this.#lost.stop();
		this.#leaderless.stop();
		this.#followerSide.stop();
		for (const partition of this.#table) this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER);
		this.reads.purgatory.stop();
		this.#leaderSide.stop();
		if (this.#isStarted) this.#housekeeping.checkpoint();
		this.#context.timers.stop();
		this.#context.events.stop();
		return Promise.resolve();
	}
};
// packages/broker/src/transactions/marker-receiver.ts
const answerWaitMs = 200;
var MarkerReceiver = class {
	#clock;
	#append;
	#timers;
	#pending = new Map();
	#lastCalls = new Map();
	constructor(clock, append) {
		this.#clock = clock;
		this.#append = append;
		this.#timers = new TimerQueue(clock);
	}
	serve(request) {
		const { brokerId, brokerEpoch, sequence, writes } = request;
		const results = writes.map(() => ({ errorCode: errorCodes.REQUEST_TIMED_OUT }));
		if (this.#isOvertaken(request)) return Promise.resolve({ results });
		this.#lastCalls.set(brokerId, {
			brokerEpoch,
			sequence
		});
		const { promise, resolve } = Promise.withResolvers();
		const answer = () => {
			this.#timers.cancel(deadline);
			resolve({ results: [...results] });
		};
		const deadline = this.#timers.at(this.#clock.monotonicMs() + answerWaitMs, answer);
		let openCount = writes.length;
		for (const [at, write] of writes.entries()) {
			const key = `${brokerId} ${brokerEpoch} ${write.id} ${write.topicId} ${write.leaderEpoch}`;
			this.#write(key, write, (result) => {
				results[at] = result;
				if (--openCount === 0) answer();
			});
		}
		return promise;
	}
	stop() {
		this.#timers.stop();
	}
	#isOvertaken({ brokerId, brokerEpoch, sequence }) {
		const last = this.#lastCalls.get(brokerId);
		if (last === void 0) return false;
		return brokerEpoch === last.brokerEpoch ? sequence <= last.sequence : brokerEpoch < last.brokerEpoch;
	}
	#write(key, write, report) {
		const known = this.#pending.get(key);
		if (known !== void 0) {
			known.report = report;
			return;
		}
		const pending = { report };
		this.#pending.set(key, pending);
		this.#append(write).then((result) => {
			this.#pending.delete(key);
			pending.report(result);
		});
	}
};
// packages/broker/src/transactions/marker-sender.ts
const retryStepMs = 10;
const retryPauseMaxMs = 500;
const writesPerCallMax = 500;
const finalCodes = new Set([
	errorCodes.NONE,
	errorCodes.INVALID_PRODUCER_EPOCH,
	errorCodes.TRANSACTION_COORDINATOR_FENCED
]);
var RetryingMarkerSender = class {
	#options;
	#deliveries = new Set();
	#due = new Set();
	#timers;
	#endOfTurn;
	#lastId = 0;
	constructor(options) {
		this.#options = options;
		this.#timers = new TimerQueue(options.clock);
		this.#endOfTurn = new EndOfTurn(options.clock, () => this.#attempt([...this.#due]));
	}
	get size() {
		return this.#deliveries.size;
	}
	send(marker, partitions, settled) {
		const deliveries = partitions.map((target) => {
			const delivery = {
				id: ++this.#lastId,
				topic: target.topic,
				partition: target.partition,
				marker,
				settle: (result) => settled(target, result),
				retry: new Timer(() => this.#makeDue(delivery)),
				attempt: null,
				failures: 0
			};
			this.#deliveries.add(delivery);
			return delivery;
		});
		this.#attempt(deliveries);
		return () => {
			for (const delivery of deliveries) this.#forget(delivery);
		};
	}
	onMetadata(image) {
		for (const delivery of this.#deliveries) {
			const { attempt } = delivery;
			const topic = image.topicsByName.get(delivery.topic);
			const leaderEpoch = topic?.partitions[delivery.partition]?.leaderEpoch;
			if (topic?.id === attempt?.topicId && leaderEpoch === attempt?.leaderEpoch) continue;
			delivery.failures = 0;
			this.#makeDue(delivery);
		}
	}
	stop() {
		for (const delivery of this.#deliveries) this.#forget(delivery);
		this.#timers.stop();
		this.#endOfTurn.stop();
	}
	#makeDue(delivery) {
		this.#due.add(delivery);
		this.#endOfTurn.request();
	}
	#attempt(deliveries) {
		const image = this.#options.image();
		const byLeader = new Map();
		for (const delivery of deliveries) {
			this.#unschedule(delivery);
			const { id, marker, partition } = delivery;
			const topic = image.topicsByName.get(delivery.topic);
			const state = topic?.partitions[partition];
			if (topic === void 0 || state === void 0) {
				this.#log("marker not needed: the partition is deleted", delivery);
				Promise.resolve().then(() => this.#settle(delivery, { errorCode: errorCodes.NONE }));
				continue;
			}
			const { leader, leaderEpoch } = state;
			delivery.attempt = {
				id,
				marker,
				topicId: topic.id,
				partition,
				leaderEpoch
			};
			if (leader < 0) {
				this.#log("marker waits for a leader", delivery);
				continue;
			}
			const attempts = byLeader.get(leader) ?? [];
			attempts.push([delivery, delivery.attempt]);
			byLeader.set(leader, attempts);
		}
		for (const [leader, attempts] of byLeader) while (attempts.length > 0) this.#call(leader, attempts.splice(0, writesPerCallMax));
	}
	async #call(leader, attempts) {
		const writes = attempts.map(([, write]) => write);
		const results = await this.#options.write(leader, writes);
		for (const [at, [delivery, write]] of attempts.entries()) {
			if (delivery.attempt !== write) continue;
			const result = results?.[at] ?? { errorCode: errorCodes.NETWORK_EXCEPTION };
			if (finalCodes.has(result.errorCode)) this.#settle(delivery, result);
			else this.#retryLater(delivery, result.errorCode);
		}
	}
	#retryLater(delivery, errorCode) {
		this.#log("marker will be sent again", delivery, { errorCode });
		if (errorCode === errorCodes.REQUEST_TIMED_OUT) delivery.failures = 0;
		const pauseMs = backoffMs(retryStepMs, delivery.failures++, retryPauseMaxMs);
		this.#timers.arm(delivery.retry, pauseMs - Math.floor(this.#options.clock.monotonicMs()) % retryStepMs);
	}
	#settle(delivery, result) {
		if (this.#forget(delivery)) delivery.settle(result);
	}
	#forget(delivery) {
		this.#unschedule(delivery);
		return this.#deliveries.delete(delivery);
	}
	#unschedule(delivery) {
		delivery.attempt = null;
		this.#due.delete(delivery);
		this.#timers.cancel(delivery.retry);
	}
	#log(phrase, { topic, partition, marker }, fields = {}) {
		this.#options.logEvent("debug", phrase, {
			topic,
			partition,
			...marker,
			...fields
		});
	}
};
// packages/broker/src/transactions/open-transactions.ts
const lateMarginMs = 3e5;
function openTransactionsOf(replicas, nowMs, maxTimeoutMs) {
	let idleMaxMs = 0;
	let latePartitions = 0;
	for (const hosted of replicas.partitions()) {
		if (hosted.role !== "leader" || hosted.lastStableOffset >= hosted.highWatermark) continue;
		let idleMs = 0;
		for (const entry of hosted.openTransactions()) {
			if (entry.lastTimestampMs < 0) continue;
			idleMs = Math.max(idleMs, nowMs - entry.lastTimestampMs);
		}
		idleMaxMs = Math.max(idleMaxMs, idleMs);
		if (idleMs > maxTimeoutMs + lateMarginMs) latePartitions++;
	}
	return {
		idleMaxMs,
		latePartitions
	};
}
var PeerCalls = class {
	#openCounts = new Map();
	async make(to, call) {
		if (this.#openCount(to) >= 1024) return null;
		this.#openCounts.set(to, this.#openCount(to) + 1);
		try {
			return await call();
		} catch (error) {
			if (error instanceof ClusterError) return null;
			throw error;
		} finally {
			this.#openCounts.set(to, this.#openCount(to) - 1);
		}
	}
	#openCount(to) {
		return this.#openCounts.get(to) ?? 0;
	}
};
var FirstSequences = class {
	#clock;
	#expirationMs;
	#offered = new Map();
	constructor(clock, expirationMs) {
		this.#clock = clock;
		this.#expirationMs = expirationMs;
	}
	lowest(name, header) {
		const nowMs = this.#clock.monotonicMs();
		for (const [key, { sinceMs }] of this.#offered) {
			if (this.#offered.size < 2e4 && nowMs - sinceMs < this.#expirationMs) break;
			this.#offered.delete(key);
		}
		const key = keyOf(name, header);
		const offered = this.#offered.get(key) ?? {
			sequence: header.baseSequence,
			sinceMs: nowMs
		};
		offered.sequence = Math.min(offered.sequence, header.baseSequence);
		this.#offered.set(key, offered);
		return offered.sequence;
	}
	forget(name, header) {
		if (this.#offered.size > 0) this.#offered.delete(keyOf(name, header));
	}
};
const keyOf = ({ topicId, partition }, header) => `${topicId}/${partition}/${header.producerId}/${header.producerEpoch}`;
// packages/broker/src/transactions/verification.ts
const leftToTheAppend = {
	kind: "guarded",
	guard: {
		leaderEpoch: -1,
		logEndOffset: 0,
		firstSequenceMax: 0
	}
};
var Verification = class {
	#options;
	#firstSequences;
	constructor(options) {
		this.#options = options;
		this.#firstSequences = new FirstSequences(options.clock, options.producerIdExpirationMs);
	}
	verify(request) {
		const questions = [];
		const verdicts = request.partitions.map((part, index) => {
			const { topicId, partition, header } = part;
			const hosted = this.#options.replicas.partition(topicId, partition);
			const entry = hosted?.producer(request.producerId);
			const firstSequenceMax = request.addsPartitions ? 0 : this.#firstSequenceMax(part, hosted);
			if (hosted?.role !== "leader") return leftToTheAppend;
			if (entry && entry.producerEpoch > request.producerEpoch) return leftToTheAppend;
			if (entry && header && findDuplicate(entry, header)) return leftToTheAppend;
			const mustAsk = entry && entry.currentTransactionFirstOffset >= 0 ? entry.producerEpoch !== request.producerEpoch : request.addsPartitions || this.#options.isEnabled();
			const coordinatorEpoch = entry?.coordinatorEpoch ?? -1;
			if (mustAsk) questions.push({
				index,
				topic: hosted.topicName,
				partition,
				coordinatorEpoch
			});
			const { leaderEpoch, logEndOffset } = hosted;
			return {
				kind: "guarded",
				guard: {
					leaderEpoch,
					logEndOffset,
					firstSequenceMax
				}
			};
		});
		return questions.length === 0 ? verdicts : this.#ask(request, questions, verdicts);
	}
	onAppended({ producerId, addsPartitions, partitions }) {
		if (addsPartitions) return;
		for (const part of partitions) {
			const hosted = this.#options.replicas.partition(part.topicId, part.partition);
			if (part.header && hosted?.producer(producerId)) this.#firstSequences.forget(part, part.header);
		}
	}
	#firstSequenceMax(part, hosted) {
		const { header } = part;
		if (header === void 0) return 0;
		if (hosted?.producer(header.producerId)) return header.baseSequence;
		const lowest = this.#firstSequences.lowest(part, header);
		return hosted?.logEndOffset === 0 ? 0 : lowest;
	}
	async #ask(request, questions, verdicts) {
		const { transactionalId, producerId, producerEpoch, addsPartitions } = request;
		const codes = await this.#options.addPartitions({
			transactionalId,
			producerId,
			producerEpoch,
			verifyOnly: !addsPartitions,
			transactionVersion: addsPartitions ? 2 : 0,
			seenCoordinatorEpoch: questions.reduce((seen, each) => Math.max(seen, each.coordinatorEpoch), -1),
			partitions: questions.map(({ topic, partition }) => ({
				topic,
				partition
			}))
		});
		for (const [at, { index, topic, partition }] of questions.entries()) {
			const code = codes[at] ?? errorCodes.COORDINATOR_NOT_AVAILABLE;
			if (code === errorCodes.NONE) continue;
			verdicts[index] = refusal(code, request);
			const fields = {
				topic,
				partition,
				producerId,
				producerEpoch,
				error: errorInfo(code).name
			};
			this.#options.logEvent("debug", "verification refused", fields);
		}
		return verdicts;
	}
};
function refusal(code, request) {
	const refused = (errorCode, errorMessage) => ({
		kind: "refused",
		errorCode,
		errorMessage
	});
	const answered = `the transaction coordinator answered ${errorInfo(code).name}`;
	switch (code) {
		case errorCodes.PRODUCER_FENCED:
		case errorCodes.INVALID_PRODUCER_EPOCH: return refused(errorCodes.INVALID_PRODUCER_EPOCH, `epoch ${request.producerEpoch} is not the current one of producer ${request.producerId}: its transaction has ended or timed out, or another producer has taken its transactional id`);
		case errorCodes.TRANSACTION_ABORTABLE:
		case errorCodes.INVALID_TXN_STATE: return refused(request.knowsAbortable ? code : errorCodes.INVALID_TXN_STATE, "the partition is not part of an ongoing transaction: add it before writing to it");
		case errorCodes.INVALID_PRODUCER_ID_MAPPING:
		case errorCodes.INVALID_REQUEST: return refused(code, answered);
		default: return refused(code === errorCodes.CONCURRENT_TRANSACTIONS && request.addsPartitions ? code : errorCodes.NOT_ENOUGH_REPLICAS, `${answered}: try again`);
	}
}
// packages/broker/src/transactions/transactions.ts
var Transactions = class {
	coordinator;
	verification;
	#options;
	#log;
	#sender;
	#receiver;
	#addCalls = new PeerCalls();
	#markerCalls = new PeerCalls();
	#markerSequence = 0;
	constructor(options) {
		const { clock, logEvent, config, image, replicas, producerIds } = options;
		this.#options = options;
		this.#log = new ReplicatedLog(transactionStateTopic, options);
		this.#receiver = new MarkerReceiver(clock, (write) => this.appendMarker(write));
		this.#sender = new RetryingMarkerSender({
			clock,
			logEvent,
			image,
			write: (leader, writes) => this.#sendMarkers(leader, writes)
		});
		this.coordinator = new TransactionCoordinator({
			clock,
			logEvent,
			producerIds,
			log: this.#log,
			markers: this.#sender,
			config: {
				...config.transactions,
				statePartitionCount: () => this.#log.partitionCount ?? config.transactionStateTopic.partitionCount
			}
		});
		this.verification = new Verification({
			clock,
			logEvent,
			replicas,
			addPartitions: (request) => this.addPartitions(request),
			isEnabled: () => this.#isVerificationEnabled(),
			producerIdExpirationMs: config.producerIdExpirationMs
		});
		this.#log.reportLeadershipTo(this.coordinator);
	}
	status() {
		const { replicas, clock, config } = this.#options;
		return {
			...this.coordinator.counts(),
			...openTransactionsOf(replicas, clock.wallMs(), config.transactions.maxTimeoutMs),
			markersDue: this.#sender.size
		};
	}
	#isVerificationEnabled() {
		const { image, config, nodeId } = this.#options;
		for (const { values } of brokerConfigLayers(image(), config.properties, nodeId)) {
			const value = values.get("transaction.partition.verification.enable");
			if (value !== void 0) return value.trim().toLowerCase() === "true";
		}
		return true;
	}
	async addPartitions(request) {
		const { nodeId, peers } = this.#options;
		const to = this.#coordinatorOf(request.transactionalId);
		let response = null;
		if (to === nodeId) response = await this.addOrVerify(request);
		else if (to !== -1) response = await this.#addCalls.make(to, () => peers.addOrVerify(to, request));
		return request.partitions.map((_, at) => response?.errorCodes[at] ?? errorCodes.COORDINATOR_NOT_AVAILABLE);
	}
	async addOrVerify(request) {
		const { nodeId, image, imageWaiters } = this.#options;
		const { transactionalId, partitions, verifyOnly } = request;
		const exists = ({ topic, partition }) => partitionOf(image().topicsByName.get(topic), partition) !== void 0;
		const refusal = (errorCode) => ({ errorCodes: partitions.map(() => errorCode) });
		if (!verifyOnly && !partitions.every(exists)) {
			await imageWaiters.until(() => partitions.every(exists));
			if (!partitions.every(exists)) return refusal(errorCodes.COORDINATOR_NOT_AVAILABLE);
		}
		if (this.#coordinatorOf(transactionalId) !== nodeId) return refusal(errorCodes.NOT_COORDINATOR);
		return { errorCodes: await this.coordinator.addPartitions(request) };
	}
	writeMarkers(request) {
		return this.#receiver.serve(request);
	}
	appendMarker({ topicId, partition, leaderEpoch, marker }) {
		const { replicas, groups } = this.#options;
		const hosted = replicas.partition(topicId, partition);
		if (hosted?.role !== "leader" || hosted.leaderEpoch !== leaderEpoch) return Promise.resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER });
		if (hosted.topicName === "__consumer_offsets") return groups.writeMarker(partition, marker);
		return replicas.markers.append(topicId, partition, marker, leaderEpoch);
	}
	onMetadata(image) {
		this.#sender.onMetadata(image);
	}
	stop() {
		this.coordinator.stop();
		this.#sender.stop();
		this.#receiver.stop();
		this.#log.stop();
	}
	#coordinatorOf(transactionalId) {
		const topic = this.#options.image().topicsByName.get(transactionStateTopic);
		return partitionOf(topic, this.coordinator.partitionFor(transactionalId))?.leader ?? -1;
	}
	async #sendMarkers(to, writes) {
		const { nodeId, brokerEpoch, peers } = this.#options;
		const sequence = ++this.#markerSequence;
		const request = {
			brokerId: nodeId,
			brokerEpoch: brokerEpoch(),
			sequence,
			writes
		};
		return (await (to === nodeId ? this.writeMarkers(request) : this.#markerCalls.make(to, () => peers.writeMarkers(to, request))))?.results ?? null;
	}
};
// packages/broker/src/broker.ts
var Broker = class {
	metrics;
	transactions;
	#options;
	#lifecycle;
	#replicas;
	#groups;
	#dispatcher;
	#imageWaiters;
	#image = emptyImage;
	#stopped = null;
	constructor(options) {
		const { nodeId, clusterId, config, ports, controller } = options;
		const { clock, random, logEvent } = ports;
		const image = () => this.#image;
		const brokerEpoch = () => this.brokerEpoch;
		this.#options = options;
		this.metrics = options.metrics ?? new BrokerMetrics();
		this.#lifecycle = new BrokerLifecycle(lifecycleOptions(options), randomUuid(random));
		this.#replicas = new ReplicaManager({
			brokerId: nodeId,
			clock,
			random,
			logs: options.logs,
			controller,
			peers: options.peers,
			config: {
				...config.replication,
				topic: (at, name) => topicReplicaConfig(at, config, nodeId, name)
			},
			logEvent,
			metrics: this.metrics.replication,
			brokerEpoch,
			...options.replicasPerTurn && { replicasPerTurn: options.replicasPerTurn }
		});
		this.#imageWaiters = new ImageWaiters(clock, image);
		const shared = {
			nodeId,
			config,
			clock,
			random,
			logEvent,
			image,
			brokerEpoch,
			replicas: this.#replicas,
			imageWaiters: this.#imageWaiters,
			producerIds: new ProducerIds({
				controller,
				brokerId: nodeId,
				brokerEpoch
			})
		};
		this.#groups = new Groups(shared);
		const groups = this.#groups.coordinator;
		this.transactions = new Transactions({
			...shared,
			groups,
			peers: options.peers
		});
		const services = {
			...shared,
			clusterId,
			groups,
			transactions: this.transactions,
			verification: this.transactions.verification,
			consumerSessions: new ConsumerSessions({
				clock,
				random,
				slots: config.fetchSessionSlots
			}),
			controller,
			topicCreator: new TopicAutoCreator({
				clock,
				controller,
				config,
				logEvent
			}),
			metrics: this.metrics
		};
		this.#dispatcher = new Dispatcher(services, handlers);
		registerBrokerGauges(this.metrics.registry, clock, {
			state: () => this.#lifecycle.state,
			replication: () => this.#replicas.status(),
			consumerSessions: () => services.consumerSessions,
			groups: () => this.#groups.coordinator.status(),
			transactions: () => this.transactions.status()
		});
	}
	get image() {
		return this.#image;
	}
	get brokerEpoch() {
		return this.#lifecycle.brokerEpoch;
	}
	get cleanStopEpoch() {
		return this.brokerEpoch === -1 ? this.#options.logs.previousBrokerEpoch : this.brokerEpoch;
	}
	get state() {
		return this.#lifecycle.state;
	}
	get advertised() {
		return this.#dispatcher.advertised;
	}
	start() {
		this.#lifecycle.start();
	}
	controllerMoved() {
		this.#lifecycle.controllerMoved();
	}
	onMetadata(delta, image) {
		this.#image = image;
		this.#replicas.onMetadata(delta, image);
		this.#groups.onMetadata(delta);
		this.transactions.onMetadata(image);
		for (const topic of delta.removedTopics.values()) if (!image.topicsByName.has(topic.name)) this.metrics.topicDeleted(topic.name);
		this.#lifecycle.onMetadata(image);
		this.#imageWaiters.onImage(image);
	}
	handle(connection, frame) {
		return this.#dispatcher.handle(connection, frame);
	}
	replicaFetch(request) {
		return this.#replicas.replicaFetches.fetch(request);
	}
	controlledShutdown() {
		return this.#lifecycle.controlledShutdown();
	}
	stop() {
		this.#stopped ??= this.#stop();
		return this.#stopped;
	}
	status() {
		return {
			brokerId: this.#options.nodeId,
			brokerEpoch: this.brokerEpoch,
			state: this.#lifecycle.state,
			fenced: this.#lifecycle.isFenced,
			metadataOffset: this.#image.endOffset,
			replication: this.#replicas.status()
		};
	}
	get groups() {
		return this.#groups.coordinator;
	}
	get replicas() {
		return this.#replicas;
	}
	partitions() {
		return this.#replicas.partitions();
	}
	async #stop() {
		this.#lifecycle.stop();
		this.#imageWaiters.stop();
		this.transactions.stop();
		this.#groups.stop();
		await this.#replicas.shutdown();
	}
};
function lifecycleOptions({ nodeId, clusterId, config, ports, logs, controller, onFatal }) {
	const { endpoints, nodeHost, nodePort, rack, directoryId, heartbeatIntervalMs, sessionTimeoutMs } = config;
	return {
		clock: ports.clock,
		random: ports.random,
		controller,
		registration: {
			brokerId: nodeId,
			clusterId,
			endpoints,
			nodeHost,
			nodePort,
			rack,
			logDirs: [directoryId]
		},
		previousBrokerEpoch: logs.previousBrokerEpoch,
		onRegistered: (brokerEpoch) => logs.beginLife(brokerEpoch),
		heartbeatIntervalMs,
		sessionTimeoutMs,
		logEvent: ports.logEvent,
		onFatal
	};
}
// packages/broker/src/config.ts
const minuteMs = 6e4;
function brokerConfig(given, { endpoints, nodeHost, nodePort, directoryId }) {
	const settings = new Settings(given);
	const logDirs = settings.text("log.dirs") ?? settings.text("log.dir") ?? "";
	return {
		endpoints,
		nodeHost,
		nodePort,
		directoryId,
		properties: given,
		rack: settings.text("broker.rack"),
		logDir: (logDirs.split(",")[0] ?? "").trim(),
		autoCreateTopicsEnable: settings.boolean("auto.create.topics.enable"),
		autoCreated: {
			partitionCount: given.has("num.partitions") ? settings.number("num.partitions") : -1,
			replicationFactor: given.has("default.replication.factor") ? settings.number("default.replication.factor") : -1
		},
		inspectCompressed: settings.boolean("compressed.batches.inspect"),
		fetchSessionSlots: settings.number("max.incremental.fetch.session.cache.slots"),
		readsByRack: settings.text("replica.selector.class") === rackAwareSelector,
		fetchMaxBytes: settings.number("fetch.max.bytes"),
		requestTimeoutMs: settings.number("request.timeout.ms"),
		maxRequestPartitionSizeLimit: settings.number("max.request.partition.size.limit"),
		heartbeatIntervalMs: settings.number("broker.heartbeat.interval.ms"),
		sessionTimeoutMs: settings.number("broker.session.timeout.ms"),
		producerIdExpirationMs: settings.number("producer.id.expiration.ms"),
		consumerOffsetsTopic: offsetsTopic(settings),
		transactionStateTopic: stateTopic(settings),
		replication: replicationConfig(settings),
		groups: groupConfig(settings),
		transactions: transactionConfig(settings)
	};
}
function offsetsTopic(settings) {
	return {
		name: consumerOffsetsTopic,
		partitionCount: settings.number("offsets.topic.num.partitions"),
		replicationFactor: settings.number("offsets.topic.replication.factor"),
		configs: [
			{
				name: "cleanup.policy",
				value: "compact"
			},
			{
				name: "compression.type",
				value: "producer"
			},
			{
				name: "segment.bytes",
				value: String(settings.number("offsets.topic.segment.bytes"))
			}
		]
	};
}
function stateTopic(settings) {
	return {
		name: transactionStateTopic,
		partitionCount: settings.number("transaction.state.log.num.partitions"),
		replicationFactor: settings.number("transaction.state.log.replication.factor"),
		configs: [
			{
				name: "cleanup.policy",
				value: "compact"
			},
			{
				name: "compression.type",
				value: "uncompressed"
			},
			{
				name: "min.insync.replicas",
				value: settings.text("transaction.state.log.min.isr")
			},
			{
				name: "segment.bytes",
				value: settings.text("transaction.state.log.segment.bytes")
			},
			{
				name: "unclean.leader.election.enable",
				value: "false"
			}
		]
	};
}
const replicationConfig = (settings) => ({
	replicaLagTimeMaxMs: settings.number("replica.lag.time.max.ms"),
	replicaFetchWaitMaxMs: settings.number("replica.fetch.wait.max.ms"),
	replicaFetchMinBytes: settings.number("replica.fetch.min.bytes"),
	replicaFetchMaxBytes: settings.number("replica.fetch.max.bytes"),
	replicaFetchResponseMaxBytes: settings.number("replica.fetch.response.max.bytes"),
	replicaFetchBackoffMs: settings.number("replica.fetch.backoff.ms"),
	highWatermarkCheckpointIntervalMs: settings.number("replica.high.watermark.checkpoint.interval.ms"),
	recoveryPointCheckpointIntervalMs: settings.number("log.flush.offset.checkpoint.interval.ms"),
	retentionCheckIntervalMs: settings.number("log.retention.check.interval.ms"),
	cleanerBackoffMs: settings.boolean("log.cleaner.enable") ? settings.number("log.cleaner.backoff.ms") : null
});
const groupConfig = (settings) => ({
	minSessionTimeoutMs: settings.number("group.min.session.timeout.ms"),
	maxSessionTimeoutMs: settings.number("group.max.session.timeout.ms"),
	maxSize: settings.number("group.max.size"),
	initialRebalanceDelayMs: settings.number("group.initial.rebalance.delay.ms"),
	offsetMetadataMaxBytes: settings.number("offset.metadata.max.bytes"),
	offsetsRetentionMs: settings.number("offsets.retention.minutes") * minuteMs,
	offsetsRetentionCheckIntervalMs: settings.number("offsets.retention.check.interval.ms"),
	offsetsCommitTimeoutMs: settings.number("offsets.commit.timeout.ms"),
	offsetsLoadBufferBytes: settings.number("offsets.load.buffer.size")
});
const transactionConfig = (settings) => ({
	transactionVersion: transactionVersionOf(settings),
	firstEpoch: settings.number("test.transaction.first.epoch"),
	maxTimeoutMs: settings.number("transaction.max.timeout.ms"),
	timeoutCheckIntervalMs: settings.number("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
	idExpirationMs: settings.number("transactional.id.expiration.ms"),
	expirationCheckIntervalMs: settings.number("transaction.remove.expired.transaction.cleanup.interval.ms"),
	loadBufferBytes: settings.number("transaction.state.log.load.buffer.size")
});
// packages/broker/src/controller-endpoint.ts
var ControllerEndpoint = class {
	#dispatcher;
	#imageWaiters;
	constructor(options) {
		this.#imageWaiters = new ImageWaiters(options.clock, options.image);
		const services = {
			...options,
			imageWaiters: this.#imageWaiters
		};
		this.#dispatcher = new Dispatcher(services, controllerHandlers);
	}
	get advertised() {
		return this.#dispatcher.advertised;
	}
	handle(connection, frame) {
		return this.#dispatcher.handle(connection, frame);
	}
	onImage(image) {
		this.#imageWaiters.onImage(image);
	}
	stop() {
		this.#imageWaiters.stop();
	}
};
// packages/broker/src/group-series.ts
const offsetFamilies = [{
	name: "kafka_consumergroup_current_offset",
	help: "Committed offset",
	value: (each) => each.offset
}, {
	name: "kafka_consumergroup_lag",
	help: "Records behind the committed offset",
	value: (each) => each.lag
}];
const sumOf = (values) => values.reduce((sum, value) => sum === void 0 || value === void 0 ? void 0 : sum + value, 0);
const topicFamilies = [{
	name: "kafka_consumergroup_current_offset_sum",
	help: "Committed offsets of a topic, added up",
	value: ({ positions }) => sumOf(positions.map(({ offset }) => offset))
}, {
	name: "kafka_consumergroup_lag_sum",
	help: "Records of a topic behind the committed offsets",
	value: ({ positions }) => sumOf(positions.map(({ lag }) => lag))
}];
const memberFamilies = [{
	name: "kafka_consumergroup_members",
	help: "Members of the group",
	value: ({ memberCount }) => memberCount
}];
const ofGroup = ({ groupId }) => labelText({ consumergroup: groupId });
const ofTopic = ({ groupId, topic }) => labelText({
	consumergroup: groupId,
	topic
});
const byGroup = {
	keyOf: ofGroup,
	labelsOf: ofGroup
};
const byTopic = {
	keyOf: ofTopic,
	labelsOf: ofTopic
};
function groupsText(groups, endOf) {
	const all = [...groups];
	const topics = all.flatMap(({ groupId, offsets }) => [...offsets].map(([topic, committed]) => ({
		groupId,
		topic,
		positions: [...committed].map(([partition, { offset, topicId }]) => {
			const end = endOf(topic, partition, topicId);
			return {
				groupId,
				topic,
				partition,
				offset,
				lag: end === void 0 ? void 0 : Math.max(0, end - offset)
			};
		})
	})));
	const positions = topics.flatMap((topic) => topic.positions);
	const ofPosition = (each) => `${ofTopic(each)},partition="${each.partition}"`;
	return itemsText(offsetFamilies, positions, ofPosition, [byTopic, byGroup]) + itemsText(topicFamilies, topics, ofTopic, [byGroup]) + itemsText(memberFamilies, all, ofGroup);
}
// packages/broker/src/item-metrics.ts
function itemMetricsText(broker) {
	const endOf = (topic, partition, committedFor) => {
		const topicId = broker.image.topicsByName.get(topic)?.id;
		if (topicId === void 0 || (committedFor ?? topicId) !== topicId) return void 0;
		const hosted = broker.replicas.partition(topicId, partition);
		return hosted === void 0 || hosted.role === "offline" ? void 0 : hosted.highWatermark;
	};
	return partitionsText(broker.partitions()) + groupsText(broker.groups.committed(), endOf);
}
export { Broker, BrokerMetrics, CloseConnection, ControllerEndpoint, ImageWaiters, brokerConfig, consumerOffsetsTopic, errorResponses, internalTopics, itemMetricsText, itemsText, partitionBeans, registryBeans, topicReplicaConfig, transactionStateTopic };

//# sourceMappingURL=broker.js.map