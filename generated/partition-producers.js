import { errorCodes } from "./common.js";
import { ConnectionError, CoordinatorLink, RetriableError, nameOf } from "./client2.js";
import { CliError } from "./tool.js";
import { apis } from "./protocol.js";
import { retryUnlessSuccess } from "./client3.js";
import { byPartition, byTopic, partitionsOfTopics } from "./partitions.js";
// packages/cli/src/admin/transactions.ts
const stateTopic = "__transaction_state";
const openStates = [
	"Ongoing",
	"PrepareCommit",
	"PrepareAbort",
	"PrepareEpochFence"
];
function requireVersion(broker, api, version = 0) {
	if ((broker.versionOf(api) ?? -1) >= version) return;
	throw new CliError(`${broker.host}:${broker.port} is too old for this: it does not speak version ${version} of ${api.name}.`);
}
function listTransactions(client, filters = {}) {
	const request = {
		stateFilters: [],
		producerIdFilters: [],
		transactionalIdPattern: null,
		...filters
	};
	const version = request.transactionalIdPattern === null ? Number((filters.durationFilter ?? -1) >= 0) : 2;
	return client.retry(async () => {
		const metadata = await client.metadata([stateTopic]);
		const brokerIds = metadata.brokers.map(({ nodeId }) => nodeId);
		let isComplete = (metadata.topics[0]?.partitions ?? []).every(({ leaderId }) => brokerIds.includes(leaderId));
		const transactions = [];
		for (const coordinator of brokerIds) {
			const broker = await client.broker(coordinator);
			requireVersion(broker, apis.listTransactions, version);
			isComplete &&= await agrees(broker, metadata);
			const answer = await broker.request(apis.listTransactions, request);
			retryUnlessSuccess(answer);
			isComplete &&= await agrees(broker, metadata);
			for (const { transactionalId, transactionState: state, producerId } of answer.transactionStates) transactions.push({
				transactionalId,
				state,
				producerId,
				coordinator
			});
		}
		transactions.sort((a, b) => a.transactionalId < b.transactionalId ? -1 : 1);
		return {
			transactions,
			isComplete
		};
	});
}
async function agrees(broker, metadata) {
	const leadersIn = ({ topics }) => topics[0]?.partitions.map((each) => `${each.partitionIndex} ${each.leaderId} ${each.leaderEpoch}`).toSorted().join();
	const request = {
		topics: [{ name: stateTopic }],
		allowAutoTopicCreation: false
	};
	return leadersIn(await broker.request(apis.metadata, request)) === leadersIn(metadata);
}
async function findTransaction(client, transactionalId) {
	const { found, coordinator } = await new CoordinatorLink(client, transactionalId).ask(async (broker, nodeId) => {
		requireVersion(broker, apis.describeTransactions);
		const request = { transactionalIds: [transactionalId] };
		const { transactionStates } = await broker.request(apis.describeTransactions, request);
		const known = transactionStates.find((each) => each.errorCode !== errorCodes.TRANSACTIONAL_ID_NOT_FOUND);
		return {
			errorCode: known?.errorCode ?? errorCodes.NONE,
			found: known,
			coordinator: nodeId
		};
	});
	if (found === void 0) return null;
	return {
		transactionalId,
		state: found.transactionState,
		producerId: found.producerId,
		producerEpoch: found.producerEpoch,
		coordinator,
		timeoutMs: found.transactionTimeoutMs,
		startedMs: found.transactionStartTimeMs < 0 ? null : found.transactionStartTimeMs,
		partitions: found.topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({
			topic,
			partition
		}))).toSorted(byPartition)
	};
}
async function describeTransaction(client, transactionalId) {
	const found = await findTransaction(client, transactionalId);
	if (found !== null) return found;
	throw new CliError(`There is no transactional id "${transactionalId}". The command list shows those that exist.`);
}
async function fenceProducer(client, { transactionalId, timeoutMs }) {
	await new CoordinatorLink(client, transactionalId).nextIdentity(timeoutMs);
}
// packages/cli/src/admin/partition-producers.ts
async function byBroker(client, { topic, partition, brokerId }) {
	const topics = topic === void 0 ? (await client.metadata(null)).topics : [await client.topic(topic)];
	const { length } = partitionsOfTopics(topics);
	if (partition !== void 0 && (partition < 0 || partition >= length)) throw new CliError(`${topic} has partitions 0 to ${length - 1}, not ${partition}.`);
	const wanted = topics.flatMap(({ name, partitions }) => partitions.map((each) => ({
		...each,
		topic: name ?? "",
		partition: each.partitionIndex
	}))).filter((each) => partition === void 0 || each.partition === partition).filter((each) => brokerId === void 0 || each.replicaNodes.includes(brokerId));
	if (partition !== void 0 && wanted.length === 0) throw new CliError(`Broker ${brokerId} has no replica of ${topic}-${partition}.`);
	const groups = Map.groupBy(wanted, ({ leaderId }) => brokerId ?? leaderId);
	const leaderless = groups.get(-1)?.[0];
	if (leaderless !== void 0) throw new ConnectionError(`${nameOf(leaderless)} has no leader.`);
	return groups;
}
function describeProducers(client, scope) {
	return client.retry(async () => {
		const found = [];
		for (const [brokerId, wanted] of await byBroker(client, scope)) {
			const broker = await client.broker(brokerId);
			requireVersion(broker, apis.describeProducers);
			const outcomes = (await broker.request(apis.describeProducers, { topics: topicsOf(wanted) })).topics.flatMap(({ name, partitions }) => partitions.map((each) => ({
				...each,
				topic: name
			})));
			for (const { topic, partitionIndex: partition, activeProducers, ...status } of outcomes) {
				retryUnlessSuccess(status);
				for (const { lastTimestamp, currentTxnStartOffset: start, ...producer } of activeProducers) {
					const startOffset = start < 0 ? null : start;
					found.push({
						topic,
						partition,
						...producer,
						lastTimestampMs: lastTimestamp,
						startOffset
					});
				}
			}
		}
		return found.sort((a, b) => byPartition(a, b) || a.producerId - b.producerId);
	});
}
const topicsOf = (wanted) => byTopic(wanted, ({ partition }) => partition).map(({ name, partitions }) => ({
	name,
	partitionIndexes: partitions
}));
async function openTransactions(client, scope) {
	const open = (await describeProducers(client, scope)).filter((each) => each.startOffset !== null);
	if (open.length === 0) return [];
	const ids = await idsByPlace(client, [...new Set(open.map((each) => each.producerId))]);
	const starts = new Map((await describeProducers(client, scope)).map((each) => [placeOf(each), each.startOffset]));
	return open.filter((each) => starts.get(placeOf(each)) === each.startOffset).map((each) => ({
		...each,
		transactionalId: ids.get(placeOf(each)) ?? null
	}));
}
const hangs = ({ transactionalId }) => transactionalId === null;
const placeOf = (place) => `${place.producerId} ${nameOf(place)}`;
async function idsByPlace(client, producerIdFilters) {
	const listed = await client.retry(async () => {
		const { transactions, isComplete } = await listTransactions(client, { producerIdFilters });
		if (isComplete) return transactions;
		throw new RetriableError("A transaction coordinator is missing, so live transactions cannot be told from hanging ones. Start its broker first.", true);
	});
	const ids = new Map();
	for (const { transactionalId, producerId } of listed) {
		const described = await findTransaction(client, transactionalId);
		for (const partition of described?.partitions ?? []) ids.set(placeOf({
			...partition,
			producerId
		}), transactionalId);
	}
	return ids;
}
function writeAbortMarker(client, target) {
	const marker = {
		producerId: target.producerId,
		producerEpoch: target.producerEpoch,
		coordinatorEpoch: Math.max(0, target.coordinatorEpoch),
		transactionResult: false,
		topics: topicsOf([target])
	};
	return client.retry(async () => {
		const [leaderId = -1] = (await byBroker(client, target)).keys();
		const leader = await client.broker(leaderId);
		requireVersion(leader, apis.writeTxnMarkers, 1);
		const { markers } = await leader.request(apis.writeTxnMarkers, { markers: [marker] });
		const outcome = markers[0]?.topics[0]?.partitions[0];
		if (outcome === void 0) throw new CliError(`The leader said nothing about ${nameOf(target)}.`);
		retryUnlessSuccess(outcome);
	});
}
export { describeProducers, describeTransaction, fenceProducer, hangs, listTransactions, openStates, openTransactions, writeAbortMarker };

//# sourceMappingURL=partition-producers.js.map