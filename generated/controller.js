import { ClusterError, OffsetWaiters, assert, errorCodes, partitionKey, randomUuid, zeroUuid } from "./common.js";
import { Delta, brokerConfigDef, configKey, deletionKey, effectiveBrokerConfig, effectiveTopicConfig, isBrokerActive, noConfigs, parseConfigValue, partitionOf, topicConfigs } from "./metadata.js";
// packages/controller/src/cluster.ts
const recordsPerOperationMax = 1e4;
const partitionsPerTurnMax = 1e3;
const success = Object.freeze({
	errorCode: errorCodes.NONE,
	errorMessage: null
});
const failure = (error, errorMessage) => ({
	errorCode: errorCodes[error],
	errorMessage
});
const isFailure = ({ errorCode }) => errorCode !== errorCodes.NONE;
const tooManyRecords = failure("POLICY_VIOLATION", `Excessively large operation: it would write more than ${recordsPerOperationMax} records.`);
const isActiveIn = (image) => (brokerId) => isBrokerActive(image.brokers.get(brokerId));
const isAliveIn = ({ image, isGone, wasHeard }) => (brokerId) => isBrokerActive(image.brokers.get(brokerId)) && wasHeard(brokerId) && !isGone(brokerId);
const topicConfigIn = (cluster, topicName) => effectiveTopicConfig(cluster.image, cluster.config.staticBrokerConfig, topicName);
function checkBrokerEpoch(image, brokerId, brokerEpoch) {
	const broker = image.brokers.get(brokerId);
	if (broker === void 0) return failure("BROKER_ID_NOT_REGISTERED", `Broker ${brokerId} is not registered.`);
	if (broker.epoch === brokerEpoch) return success;
	return failure("STALE_BROKER_EPOCH", `Broker ${brokerId} has epoch ${broker.epoch}, the request has ${brokerEpoch}.`);
}
function repeated(names) {
	const seen = new Set();
	const twice = new Set();
	for (const name of names) (seen.has(name) ? twice : seen).add(name);
	return twice;
}
// packages/controller/src/partition-state-machine.ts
function electLeader(partition, rules) {
	const { replicas, isr, elr = [], lastKnownElr = [], leader } = partition;
	const { isActive, unclean, preferred } = rules;
	const isInSync = (id) => isr.includes(id) && isActive(id);
	const mayLead = (id) => isInSync(id) && !lastKnownElr.includes(id);
	const first = replicas[0];
	const isFirstWanted = preferred && first !== void 0 && first !== leader && mayLead(first);
	if (leader !== -1 && isInSync(leader) && !isFirstWanted) return { kind: "kept" };
	const inSync = replicas.find(mayLead);
	if (inSync !== void 0) return {
		kind: "elected",
		leader: inSync,
		from: "isr"
	};
	const eligible = replicas.find((id) => elr.includes(id) && isActive(id));
	if (eligible !== void 0) return {
		kind: "elected",
		leader: eligible,
		from: "elr"
	};
	const isSomeComplete = isr.some((id) => !lastKnownElr.includes(id)) || elr.length > 0;
	const compared = isSomeComplete ? null : bestInDoubt(partition, rules);
	if (compared !== null) return {
		kind: "elected",
		leader: compared,
		from: "compared"
	};
	const any = unclean ? bestOfAll(partition, rules) : replicas.find(isActive);
	if (any === void 0) return {
		kind: "offline",
		why: "allReplicasDown"
	};
	if (unclean) return {
		kind: "elected",
		leader: any,
		from: "outOfSync"
	};
	return {
		kind: "offline",
		why: isSomeComplete ? "eligibleReplicasDown" : "copiesInDoubt"
	};
}
function compareCopies(a, b) {
	if (a.isDamaged !== b.isDamaged) return a.isDamaged ? -1 : 1;
	return a.latestEpoch - b.latestEpoch || a.logEndOffset - b.logEndOffset;
}
function best(ids, inDoubt, copyOf) {
	let startOffset = 0;
	for (const id of inDoubt) {
		const copy = copyOf(id);
		if (copy?.isDamaged === false) startOffset = Math.max(startOffset, copy.logStartOffset);
	}
	let found = null;
	for (const id of ids) {
		const copy = copyOf(id);
		if (copy === null || !copy.isDamaged && copy.logEndOffset < startOffset) continue;
		if (found === null || compareCopies(copy, found.copy) > 0) found = {
			id,
			copy
		};
	}
	return found?.id ?? null;
}
function bestInDoubt({ replicas, lastKnownElr = [], recovering }, { isActive, copyOf }) {
	const known = (id) => isActive(id) ? copyOf(id) : null;
	const inDoubt = lastKnownElr.map(known);
	if (inDoubt.includes(null)) return null;
	const all = replicas.map(known);
	const isSomeDamaged = all.some((copy) => copy?.isDamaged === true);
	if (replicas.some((id) => known(id) === null && (isSomeDamaged || isActive(id)))) return null;
	if (inDoubt.some(hasRecords)) return best(replicas, lastKnownElr, known);
	return recovering === true && all.some(hasRecords) || all.some((copy) => copy?.isDamaged !== false) ? null : best(replicas, lastKnownElr, known);
}
const hasRecords = (copy) => copy !== null && !copy.isDamaged && copy.logEndOffset > 0;
function bestOfAll({ replicas, addingReplicas = [], lastKnownElr = [] }, { isActive, copyOf }) {
	const active = replicas.filter(isActive);
	return best(active, lastKnownElr.filter(isActive), copyOf) ?? lastKnownElr.find(isActive) ?? active.find((id) => !addingReplicas.includes(id)) ?? active[0];
}
// packages/controller/src/replica-assignment.ts
const isReassigning = ({ addingReplicas, removingReplicas }) => addingReplicas.length + removingReplicas.length > 0;
const without = (ids, others) => ids.filter((id) => !others.includes(id));
const originalReplicas = ({ replicas, addingReplicas }) => without(replicas, addingReplicas);
function towards(current, target) {
	const original = originalReplicas(current);
	const removingReplicas = without(current.replicas, target);
	const replicas = [...target, ...removingReplicas];
	return {
		replicas,
		addingReplicas: without(replicas, original),
		removingReplicas
	};
}
function completed(assignment, isr) {
	if (!isReassigning(assignment)) return null;
	const target = without(assignment.replicas, assignment.removingReplicas);
	if (!target.every((id) => isr.includes(id))) return null;
	return {
		replicas: target,
		addingReplicas: [],
		removingReplicas: []
	};
}
// packages/controller/src/partition-changes.ts
const isSame = (a, b) => a.length === b.length && a.every((id, at) => id === b[at]);
function liveIsr(isr, isActive) {
	const live = isr.filter(isActive);
	return live.length === 0 || live.length === isr.length ? isr : live;
}
function withoutLost(isr, { elr = [], lastKnownElr = [] }, { uncleanShutdown, gaveUp }) {
	const lost = gaveUp ?? uncleanShutdown;
	if (lost === void 0 || !isr.includes(lost)) return isr;
	const others = isr.filter((id) => id !== lost);
	if (others.length > 0) return others;
	const successor = (gaveUp === void 0 ? elr : [...elr, ...lastKnownElr]).find((id) => id !== lost);
	return successor === void 0 ? isr : [successor];
}
function nextLastKnownElr(before, after, { uncleanShutdown, gaveUp }) {
	const { isr, leader, replicas, isLeaderComplete } = after;
	if (leader !== -1 && (isLeaderComplete || isr.length > 1)) return [];
	const known = before.lastKnownElr ?? [];
	const lost = gaveUp ?? uncleanShutdown;
	return (lost !== void 0 && [...before.isr, ...before.elr ?? []].includes(lost) && leader === -1 && !known.includes(lost) ? [...known, lost] : known).filter((id) => replicas.includes(id) && id !== leader && (id !== gaveUp || isr.includes(id)));
}
function nextElr(before, replicas, isr, target) {
	if (isr.length >= Math.min(target.minInsyncReplicas, replicas.length)) return [];
	const { elr = [], lastKnownElr = [] } = before;
	const hadAll = [...before.isr, ...elr];
	return replicas.filter((id) => hadAll.includes(id) && !isr.includes(id) && !lastKnownElr.includes(id) && id !== target.uncleanShutdown && id !== target.gaveUp);
}
const within = (isr, { replicas }) => isr.every((id) => replicas.includes(id)) ? isr : isr.filter((id) => replicas.includes(id));
function assignmentFields(before, after) {
	const { replicas, addingReplicas, removingReplicas } = after;
	return {
		...isSame(replicas, before.replicas) ? {} : { replicas },
		...isSame(addingReplicas, before.addingReplicas) ? {} : { addingReplicas },
		...isSame(removingReplicas, before.removingReplicas) ? {} : { removingReplicas }
	};
}
function changePartition(topicId, before, target) {
	const elrBefore = before.elr ?? [];
	let isr = withoutLost(liveIsr(target.isr ?? before.isr, target.isActive), before, target);
	let assignment = target.assignment ?? before;
	assignment = completed(assignment, isr) ?? assignment;
	if (assignment !== before) isr = within(isr, assignment);
	const election = electLeader({
		...before,
		...assignment,
		isr
	}, {
		isActive: target.isActive,
		unclean: target.unclean,
		preferred: target.preferred ?? false,
		copyOf: (id) => target.copyOf(topicId, before, id)
	});
	let leader = before.leader;
	let recovering = target.recovering ?? before.recovering;
	let elr = null;
	let lastKnownElr = null;
	if (election.kind === "offline") leader = -1;
	if (election.kind === "elected") {
		leader = election.leader;
		if (election.from !== "isr") {
			isr = [leader];
			assignment = completed(assignment, isr) ?? assignment;
		}
		if (election.from === "outOfSync") {
			recovering = true;
			elr = [];
			lastKnownElr = [];
		}
	}
	elr ??= nextElr(before, assignment.replicas, isr, target);
	const { replicas } = assignment;
	if (target.hasNewDisk === true && leader === -1 && isr[0] === target.gaveUp) recovering = true;
	const isLeaderComplete = election.kind === "elected" && election.from !== "compared";
	lastKnownElr ??= nextLastKnownElr(before, {
		leader,
		isr,
		replicas,
		isLeaderComplete
	}, target);
	const isMoved = assignment !== before;
	const beginsEpoch = leader !== before.leader || isMoved && before.replicas.some((id) => !assignment.replicas.includes(id));
	const record = {
		kind: "partitionChange",
		topicId,
		partition: before.partition,
		...beginsEpoch ? { leader } : {},
		...isSame(isr, before.isr) ? {} : { isr },
		...recovering === before.recovering ? {} : { recovering },
		...isSame(elr, elrBefore) ? {} : { elr },
		...isSame(lastKnownElr, before.lastKnownElr ?? []) ? {} : { lastKnownElr },
		...isMoved ? assignmentFields(before, assignment) : {}
	};
	return Object.keys(record).length === 3 ? null : record;
}
function* partitionsOf(cluster, set) {
	for (const [topicId, numbers] of set) {
		const topic = cluster.image.topicsById.get(topicId);
		if (topic === void 0) continue;
		for (const number of numbers) {
			const partition = topic.partitions[number];
			if (partition !== void 0) yield {
				topicId,
				topicName: topic.name,
				partition
			};
		}
	}
}
function targetIn(cluster, topicName, isActive = isAliveIn(cluster)) {
	const config = topicConfigIn(cluster, topicName);
	return {
		isActive,
		minInsyncReplicas: config.minInsyncReplicas,
		unclean: config.uncleanLeaderElectionEnable,
		copyOf: (topicId, partition, brokerId) => cluster.copies.copyOf(cluster.image, topicId, partition, brokerId)
	};
}
function withoutBroker(cluster, brokerId, options = {}) {
	const { how, hasNewDisk = false, max = 1e400 } = options;
	const isAlive = isAliveIn(cluster);
	const isActive = (id) => id !== brokerId && isAlive(id);
	const records = [];
	for (const isLed of [true, false]) for (const { topicId, topicName, partition } of partitionsOf(cluster, cluster.index.hosted(brokerId))) {
		if (records.length >= max) return records;
		if (!(partition.isr.includes(brokerId) || how !== void 0 && isInAnyElr(partition, brokerId)) || isLed !== (partition.leader === brokerId)) continue;
		const record = changePartition(topicId, partition, {
			...targetIn(cluster, topicName, isActive),
			...how === void 0 ? {} : {
				[how]: brokerId,
				hasNewDisk
			}
		});
		if (record !== null) records.push(record);
	}
	return records;
}
const isInAnyElr = ({ elr = [], lastKnownElr = [] }, id) => elr.includes(id) || lastKnownElr.includes(id);
function withBroker(cluster, brokerId) {
	const isAlive = isAliveIn(cluster);
	const isActive = (id) => id === brokerId || isAlive(id);
	return electForOneTurn(cluster, leaderlessOn(cluster, brokerId), isActive);
}
function* leaderlessOn(cluster, brokerId) {
	const hosted = cluster.index.hosted(brokerId);
	const { leaderless } = cluster.index;
	const [fewer, other] = hosted.size < leaderless.size ? [hosted, leaderless] : [leaderless, hosted];
	for (const [topicId, numbers] of fewer) {
		const both = [...numbers].filter((number) => other.get(topicId)?.has(number) === true);
		if (both.length > 0) yield* partitionsOf(cluster, new Map([[topicId, new Set(both)]]));
	}
}
function electionsFor(cluster, partitions, options = {}) {
	const { isActive = isAliveIn(cluster), max = 1e400 } = options;
	const records = [];
	for (const { topicId, topicName, partition } of partitions) {
		if (records.length >= max) break;
		const record = changePartition(topicId, partition, targetIn(cluster, topicName, isActive));
		if (record !== null) records.push(record);
	}
	return records;
}
function electLeaderless(cluster) {
	return electForOneTurn(cluster, partitionsOf(cluster, cluster.index.leaderless));
}
function electForOneTurn(cluster, partitions, isActive = isAliveIn(cluster)) {
	const records = electionsFor(cluster, partitions, {
		isActive,
		max: partitionsPerTurnMax
	});
	return records.length < 1e3 ? { records } : {
		records,
		unfinished: { kind: "elect" }
	};
}
// packages/controller/src/alter-partition.ts
const unknownEpoch = -1;
function check(cluster, brokerId, item, partition) {
	if (item.leaderEpoch > partition.leaderEpoch || item.partitionEpoch > partition.partitionEpoch) return "NOT_CONTROLLER";
	if (item.leaderEpoch < partition.leaderEpoch) return "FENCED_LEADER_EPOCH";
	const gives = givesUp(brokerId, item);
	if (brokerId !== partition.leader && !(gives && partition.replicas.includes(brokerId))) return "INVALID_REQUEST";
	if (item.partitionEpoch < partition.partitionEpoch) return "INVALID_UPDATE_VERSION";
	const isr = item.newIsr.map((member) => member.brokerId);
	if (!isr.every((id, at) => partition.replicas.includes(id) && isr.indexOf(id) === at)) return "INVALID_REQUEST";
	if (gives) return isr.every((id) => partition.isr.includes(id)) ? "NONE" : "INVALID_REQUEST";
	if (item.recovering && (isr.length > 1 || !partition.recovering)) return "INVALID_REQUEST";
	return item.newIsr.every((member) => isEligible(cluster, member)) ? "NONE" : "INELIGIBLE_REPLICA";
}
const givesUp = (brokerId, { newIsr }) => newIsr.every((member) => member.brokerId !== brokerId);
function isEligible({ image }, member) {
	const broker = image.brokers.get(member.brokerId);
	if (!isBrokerActive(broker)) return false;
	if (member.brokerEpoch === unknownEpoch) return true;
	return member.brokerEpoch === broker?.epoch;
}
function decideItem(cluster, brokerId, item) {
	const name = {
		topicId: item.topicId,
		partition: item.partition
	};
	const failed = (error) => ({
		record: null,
		answer: {
			...name,
			errorCode: errorCodes[error],
			leader: -1,
			leaderEpoch: -1,
			isr: [],
			partitionEpoch: -1
		}
	});
	const topic = cluster.image.topicsById.get(item.topicId);
	if (topic === void 0) return failed("UNKNOWN_TOPIC_ID");
	const partition = partitionOf(cluster.image, item.topicId, item.partition);
	if (partition === void 0) return failed("UNKNOWN_TOPIC_OR_PARTITION");
	const error = check(cluster, brokerId, item, partition);
	if (error !== "NONE") return failed(error);
	const isAlive = isAliveIn(cluster);
	const withoutLeader = {
		...targetIn(cluster, topic.name, (id) => id !== brokerId && isAlive(id)),
		gaveUp: brokerId
	};
	const asAsked = {
		...targetIn(cluster, topic.name, isActiveIn(cluster.image)),
		isr: item.newIsr.map((member) => member.brokerId),
		recovering: item.recovering
	};
	const target = givesUp(brokerId, item) ? withoutLeader : asAsked;
	const record = changePartition(item.topicId, partition, target);
	const leader = record?.leader ?? partition.leader;
	const isMoved = leader !== brokerId && !givesUp(brokerId, item);
	return {
		record,
		answer: {
			...name,
			errorCode: isMoved ? errorCodes.NEW_LEADER_ELECTED : errorCodes.NONE,
			leader,
			leaderEpoch: partition.leaderEpoch + (record?.leader === void 0 ? 0 : 1),
			isr: record?.isr ?? partition.isr,
			partitionEpoch: partition.partitionEpoch + (record === null ? 0 : 1)
		}
	};
}
function alterPartition(cluster, request) {
	const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch);
	if (isFailure(epoch)) return {
		records: [],
		response: {
			...epoch,
			partitions: []
		}
	};
	const records = [];
	const partitions = [];
	const seen = new Set();
	for (const item of request.partitions) {
		const key = `${item.topicId}/${item.partition}`;
		const { record, answer } = decideItem(cluster, request.brokerId, item);
		const isRepeated = seen.has(key);
		seen.add(key);
		if (record !== null && !isRepeated) records.push(record);
		partitions.push(isRepeated ? {
			...answer,
			errorCode: errorCodes.INVALID_REQUEST
		} : answer);
	}
	return {
		records,
		response: {
			...success,
			partitions
		}
	};
}
// packages/controller/src/deletion.ts
const inState = (deletion, state) => ({
	kind: "replicaDeletion",
	topicId: deletion.topicId,
	topicName: deletion.topicName,
	brokerId: deletion.brokerId,
	partitions: deletion.partitions,
	state
});
const removalRecordCount = (topic) => 1 + new Set(topic.partitions.flatMap((partition) => partition.replicas)).size * 3;
function removeTopic(cluster, topic) {
	const partitionsByBroker = new Map();
	for (const { partition, replicas } of topic.partitions) for (const brokerId of replicas) {
		const partitions = partitionsByBroker.get(brokerId);
		if (partitions === void 0) partitionsByBroker.set(brokerId, [partition]);
		else partitions.push(partition);
	}
	const records = [{
		kind: "removeTopic",
		topicId: topic.id
	}];
	for (const [brokerId, partitions] of partitionsByBroker) {
		const deletion = {
			topicId: topic.id,
			topicName: topic.name,
			brokerId,
			partitions
		};
		const broker = cluster.image.brokers.get(brokerId);
		const isAway = broker !== void 0 && !isBrokerActive(broker);
		records.push(inState(deletion, isAway ? "ineligible" : "started"));
		if (broker === void 0) records.push(inState(deletion, "successful"));
	}
	if ([...partitionsByBroker.keys()].some((id) => cluster.image.brokers.has(id))) return records;
	for (const [brokerId, partitions] of partitionsByBroker) {
		const deletion = {
			topicId: topic.id,
			topicName: topic.name,
			brokerId,
			partitions
		};
		records.push(inState(deletion, "nonExistent"));
	}
	return records;
}
function deletionOf({ image }, topicId, brokerId) {
	return image.deletions.get(deletionKey(topicId, brokerId));
}
function succeed(cluster, deletion) {
	const { topicId } = deletion;
	const records = [];
	if (deletion.state === "ineligible") records.push(inState(deletion, "started"));
	if (deletion.state !== "successful") records.push(inState(deletion, "successful"));
	const all = [];
	for (const brokerId of cluster.index.deletionsOfTopic(topicId)) {
		const other = deletionOf(cluster, topicId, brokerId);
		if (other === void 0) continue;
		if (brokerId !== deletion.brokerId && other.state !== "successful") return records;
		all.push(other);
	}
	return [...records, ...all.map((each) => inState(each, "nonExistent"))];
}
function replicasDeleted(cluster, request) {
	const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch);
	if (isFailure(epoch)) return {
		records: [],
		response: epoch
	};
	return {
		records: [...new Set(request.topicIds)].flatMap((topicId) => {
			const deletion = deletionOf(cluster, topicId, request.brokerId);
			return deletion?.state === "started" ? succeed(cluster, deletion) : [];
		}),
		response: success
	};
}
function deletionsOn(cluster, brokerId) {
	const deletions = [];
	for (const topicId of cluster.index.deletionsOfBroker(brokerId)) {
		const deletion = deletionOf(cluster, topicId, brokerId);
		if (deletion !== void 0) deletions.push(deletion);
	}
	return deletions;
}
const suspendDeletions = (cluster, brokerId) => deletionsOn(cluster, brokerId).filter((deletion) => deletion.state === "started").map((deletion) => inState(deletion, "ineligible"));
const resumeDeletions = (cluster, brokerId) => deletionsOn(cluster, brokerId).filter((deletion) => deletion.state === "ineligible").map((deletion) => inState(deletion, "started"));
const abandonDeletions = (cluster, brokerId) => deletionsOn(cluster, brokerId).flatMap((deletion) => deletion.state === "successful" ? [] : succeed(cluster, deletion));
// packages/controller/src/brokers.ts
const refused$2 = (outcome) => ({
	...outcome,
	brokerEpoch: -1
});
function checkRegistration(cluster, sessions, request, nowMs) {
	const { brokerId, clusterId, incarnationId } = request;
	if (clusterId !== cluster.config.clusterId) {
		const message = `Expected cluster ID ${cluster.config.clusterId}, but got cluster ID ${clusterId}.`;
		return refused$2(failure("INCONSISTENT_CLUSTER_ID", message));
	}
	const existing = cluster.image.brokers.get(brokerId);
	if (existing?.incarnationId === incarnationId) return {
		...success,
		brokerEpoch: existing.epoch
	};
	if (existing !== void 0 && !isSuccessor(existing, request.logDirs) && sessions.isAlive(brokerId, existing.epoch, nowMs)) {
		const message = `Another broker is registered with that broker id ${brokerId} and alive, on another data directory.`;
		return refused$2(failure("DUPLICATE_BROKER_REGISTRATION", message));
	}
	return null;
}
function registerBroker(cluster, request) {
	const { brokerId, incarnationId } = request;
	const brokerEpoch = cluster.nextOffset;
	return {
		records: [{
			kind: "registerBroker",
			brokerId,
			brokerEpoch,
			incarnationId,
			endpoints: request.endpoints,
			nodeHost: request.nodeHost,
			nodePort: request.nodePort,
			rack: request.rack,
			logDirs: request.logDirs
		}],
		response: {
			...success,
			brokerEpoch
		}
	};
}
const isSuccessor = (former, logDirs) => logDirs.length > 0 && logDirs.every((directoryId) => former.logDirs.includes(directoryId));
function endIncarnation(cluster, former, { previousBrokerEpoch, logDirs }) {
	const hasNewDisk = !isSuccessor(former, logDirs);
	const isUncleanShutdown = previousBrokerEpoch !== former.epoch;
	const how = hasNewDisk ? "gaveUp" : "uncleanShutdown";
	return [
		...withoutBroker(cluster, former.id, hasNewDisk || isUncleanShutdown ? {
			how,
			hasNewDisk
		} : {}),
		...suspendDeletions(cluster, former.id),
		...fenceRecords(former)
	];
}
const fenceRecords = (broker) => broker.fenced ? [] : [change(broker, {
	fenced: true,
	inControlledShutdown: null
})];
const change = (broker, flags) => ({
	kind: "brokerChange",
	brokerId: broker.id,
	brokerEpoch: broker.epoch,
	...flags
});
function fenceBroker(cluster, brokerId) {
	const broker = cluster.image.brokers.get(brokerId);
	if (broker === void 0 || broker.fenced) return { records: [] };
	const changes = withoutBroker(cluster, brokerId, { max: partitionsPerTurnMax });
	if (changes.length === 1e3) return {
		records: changes,
		unfinished: {
			kind: "fence",
			brokerId,
			brokerEpoch: broker.epoch
		}
	};
	return { records: [
		...changes,
		...suspendDeletions(cluster, brokerId),
		...fenceRecords(broker)
	] };
}
function unfence(cluster, broker) {
	const elections = withBroker(cluster, broker.id);
	const records = [
		change(broker, {
			fenced: false,
			inControlledShutdown: false
		}),
		...elections.records,
		...resumeDeletions(cluster, broker.id)
	];
	return {
		...elections,
		records
	};
}
function beginShutdown(cluster, brokerId) {
	const broker = cluster.image.brokers.get(brokerId);
	if (broker === void 0 || !isBrokerActive(broker)) return { records: [] };
	const changes = withoutBroker(cluster, brokerId, { max: partitionsPerTurnMax });
	return changes.length === 1e3 ? {
		records: changes,
		unfinished: {
			kind: "shutdown",
			brokerId,
			brokerEpoch: broker.epoch
		}
	} : { records: [...changes, change(broker, {
		fenced: null,
		inControlledShutdown: true
	})] };
}
function nextPart(cluster, unfinished) {
	if (unfinished.kind === "elect") return electLeaderless(cluster);
	const { brokerId, brokerEpoch } = unfinished;
	if (cluster.image.brokers.get(brokerId)?.epoch !== brokerEpoch) return { records: [] };
	return unfinished.kind === "fence" ? fenceBroker(cluster, brokerId) : beginShutdown(cluster, brokerId);
}
function isSeenByAll(cluster, sessions, offset) {
	for (const broker of cluster.image.brokers.values()) if (isBrokerActive(broker) && sessions.metadataOffset(broker.id) < offset) return false;
	return true;
}
function heartbeat(cluster, sessions, request) {
	const epoch = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch);
	const broker = cluster.image.brokers.get(request.brokerId);
	if (isFailure(epoch) || broker === void 0) {
		const unknown = {
			isCaughtUp: false,
			isFenced: true,
			shouldShutDown: false
		};
		return {
			records: [],
			response: {
				...epoch,
				...unknown
			}
		};
	}
	const isCaughtUp = request.metadataOffset > broker.epoch;
	const decided = (part, isFenced, shouldShutDown = false) => ({
		...part,
		response: {
			...success,
			isCaughtUp,
			isFenced,
			shouldShutDown
		}
	});
	const decidedFence = (shouldShutDown) => {
		const part = fenceBroker(cluster, broker.id);
		const isFenced = part.unfinished === void 0;
		return decided(part, isFenced, isFenced && shouldShutDown);
	};
	const nothing = { records: [] };
	if (broker.fenced) {
		if (request.wantShutDown) return decided(nothing, true, true);
		return request.wantFence || !isCaughtUp ? decided(nothing, true) : decided(unfence(cluster, broker), false);
	}
	if (broker.inControlledShutdown) {
		const offset = sessions.shutdownOffset(broker.id, cluster.image.endOffset);
		return cluster.index.leadershipCount(broker.id) === 0 && isSeenByAll(cluster, sessions, offset) ? decidedFence(true) : decided(nothing, false);
	}
	if (request.wantFence) return decidedFence(false);
	return decided(request.wantShutDown ? beginShutdown(cluster, broker.id) : nothing, false);
}
function unregisterBroker(cluster, { brokerId }) {
	const broker = cluster.image.brokers.get(brokerId);
	if (broker === void 0) return {
		records: [],
		response: failure("BROKER_ID_NOT_REGISTERED", `Broker ID ${brokerId} is not currently registered.`)
	};
	return {
		records: [
			...withoutBroker(cluster, brokerId, { how: "gaveUp" }),
			...abandonDeletions(cluster, brokerId),
			{
				kind: "unregisterBroker",
				brokerId,
				brokerEpoch: broker.epoch
			}
		],
		response: success
	};
}
// packages/controller/src/cluster-index.ts
const noPartitions = new Map();
var MutablePartitionSet = class {
	#topics = new Map();
	#count = 0;
	get count() {
		return this.#count;
	}
	get partitions() {
		return this.#topics;
	}
	toggle(topicId, partition, isMember) {
		const numbers = this.#topics.get(topicId);
		if (isMember) {
			if (numbers?.has(partition) === true) return;
			if (numbers === void 0) this.#topics.set(topicId, new Set([partition]));
			else numbers.add(partition);
			this.#count++;
		} else if (numbers?.delete(partition) === true) {
			if (numbers.size === 0) this.#topics.delete(topicId);
			this.#count--;
		}
	}
};
const collisionKey = (topicName) => topicName.replaceAll(".", "_");
var ClusterIndex = class {
	#hosted = new Map();
	#leaderships = new Map();
	#leaderless = new MutablePartitionSet();
	#imbalanced = new MutablePartitionSet();
	#withElr = new MutablePartitionSet();
	#collisions = new Map();
	#deletionsByTopic = new Map();
	#deletionsByBroker = new Map();
	#partitionCount = 0;
	constructor(image) {
		for (const topic of image.topicsById.values()) {
			this.#indexName(topic.name, true);
			for (const partition of topic.partitions) this.#indexPartition(topic.id, void 0, partition);
		}
		for (const { topicId, brokerId } of image.deletions.values()) this.#indexDeletion(topicId, brokerId, true);
	}
	hosted(brokerId) {
		return this.#hosted.get(brokerId)?.partitions ?? noPartitions;
	}
	leadershipCount(brokerId) {
		return this.#leaderships.get(brokerId) ?? 0;
	}
	get leaderless() {
		return this.#leaderless.partitions;
	}
	get leaderlessCount() {
		return this.#leaderless.count;
	}
	get imbalanced() {
		return this.#imbalanced.partitions;
	}
	get imbalancedCount() {
		return this.#imbalanced.count;
	}
	get withElr() {
		return this.#withElr.partitions;
	}
	get partitionCount() {
		return this.#partitionCount;
	}
	get deletingTopicCount() {
		return this.#deletionsByTopic.size;
	}
	deletionsOfTopic(topicId) {
		return this.#deletionsByTopic.get(topicId) ?? new Set();
	}
	deletionsOfBroker(brokerId) {
		return this.#deletionsByBroker.get(brokerId) ?? new Set();
	}
	colliding(topicName) {
		return this.#collisions.get(collisionKey(topicName)) ?? new Set();
	}
	update(delta) {
		const { base, view } = delta;
		for (const [topicId, topic] of delta.removedTopics) {
			this.#indexName(topic.name, false);
			for (const partition of topic.partitions) this.#indexPartition(topicId, partition);
		}
		for (const [topicId, partitions] of delta.changedPartitions) {
			const before = base.topicsById.get(topicId);
			const after = view.topicsById.get(topicId);
			if (after === void 0) continue;
			for (const at of partitions) this.#indexPartition(topicId, before?.partitions[at], after.partitions[at]);
		}
		for (const topicId of delta.changedTopics) {
			const topic = view.topicsById.get(topicId);
			if (topic !== void 0 && !base.topicsById.has(topicId)) this.#indexName(topic.name, true);
		}
		for (const key of delta.changedDeletions) {
			const deletion = view.deletions.get(key) ?? base.deletions.get(key);
			if (deletion === void 0) continue;
			this.#indexDeletion(deletion.topicId, deletion.brokerId, view.deletions.has(key));
		}
	}
	#indexPartition(id, before, after) {
		const at = (after ?? before)?.partition ?? 0;
		if (before === void 0 && after !== void 0) this.#partitionCount++;
		if (before !== void 0 && after === void 0) this.#partitionCount--;
		if (before?.replicas !== after?.replicas) {
			for (const brokerId of before?.replicas ?? []) this.#host(brokerId).toggle(id, at, false);
			for (const brokerId of after?.replicas ?? []) this.#host(brokerId).toggle(id, at, true);
		}
		if (before !== void 0) this.#countLeader(before.leader, -1);
		if (after !== void 0) this.#countLeader(after.leader, 1);
		this.#leaderless.toggle(id, at, after !== void 0 && after.leader === -1);
		this.#imbalanced.toggle(id, at, after !== void 0 && after.leader !== after.replicas[0]);
		this.#withElr.toggle(id, at, after?.elr !== void 0);
	}
	#host(brokerId) {
		let hosted = this.#hosted.get(brokerId);
		if (hosted === void 0) {
			hosted = new MutablePartitionSet();
			this.#hosted.set(brokerId, hosted);
		}
		return hosted;
	}
	#countLeader(leader, change) {
		if (leader === -1) return;
		this.#leaderships.set(leader, this.leadershipCount(leader) + change);
	}
	#indexName(topicName, exists) {
		toggleIn(this.#collisions, collisionKey(topicName), topicName, exists);
	}
	#indexDeletion(topicId, brokerId, exists) {
		toggleIn(this.#deletionsByTopic, topicId, brokerId, exists);
		toggleIn(this.#deletionsByBroker, brokerId, topicId, exists);
	}
};
function toggleIn(sets, key, value, isMember) {
	const set = sets.get(key) ?? new Set();
	if (isMember) set.add(value);
	else set.delete(value);
	if (set.size === 0) sets.delete(key);
	else sets.set(key, set);
}
// packages/controller/src/topic-names.ts
const lengthMax = 249;
function topicNameError(name) {
	if (typeof name !== "string") return `Topic name is invalid: ${String(name)} is not a string`;
	if (name === "") return "Topic name is invalid: the empty string is not allowed";
	if (name === "." || name === "..") return `Topic name is invalid: '${name}' is not allowed`;
	if (name.length > lengthMax) return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${lengthMax}`;
	if (/^[a-zA-Z0-9._-]+$/.test(name)) return null;
	return `Topic name is invalid: '${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
}
// packages/controller/src/configs.ts
const minInsync = "min.insync.replicas";
const unclean = "unclean.leader.election.enable";
function checkTopicConfigs(cluster, configs) {
	for (const { name, value } of configs) {
		const def = topicConfigs.get(name);
		if (def === void 0) return failure("INVALID_CONFIG", `Unknown topic config name: ${name}`);
		if (value === null) return failure("INVALID_CONFIG", `Null value not supported for topic configs: ${name}`);
		const parsed = parseConfigValue(def, value);
		if (!parsed.ok) return failure("INVALID_CONFIG", parsed.error);
	}
	return checkTogether(cluster, new Map(configs.map(({ name, value }) => [name, value ?? ""])));
}
function checkTogether(cluster, overrides) {
	const numberOf = (name) => {
		const def = topicConfigs.get(name);
		const [synonym] = def.brokerSynonyms;
		const inherited = cluster.config.staticBrokerConfig.get(synonym ?? "");
		return Number(overrides.get(name) ?? inherited ?? def.defaultValue);
	};
	const min = numberOf("min.compaction.lag.ms");
	const max = numberOf("max.compaction.lag.ms");
	if (min > max) {
		const message = `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`;
		return failure("INVALID_CONFIG", message);
	}
	if (overrides.get("remote.storage.enable")?.trim().toLowerCase() === "true") return failure("INVALID_CONFIG", "Tiered storage is not supported.");
	return success;
}
function checkResource({ image, config }, resource) {
	const { resourceType, resourceName } = resource;
	if (resourceType === "topic") {
		if (image.topicsByName.has(resourceName)) return success;
		if (resourceName === "") return failure("INVALID_REQUEST", "Default topic resources are not allowed.");
		const problem = topicNameError(resourceName);
		if (problem !== null) return failure("INVALID_TOPIC_EXCEPTION", problem);
		const message = `The topic '${resourceName}' does not exist.`;
		return failure("UNKNOWN_TOPIC_OR_PARTITION", message);
	}
	if (resourceName === "") return success;
	if (!/^\d{1,10}$/.test(resourceName)) return failure("INVALID_REQUEST", `Invalid broker name ${resourceName}`);
	const nodeId = Number(resourceName);
	if (image.brokers.has(nodeId)) return success;
	if (config.describeQuorum().voters.some((voter) => voter.nodeId === nodeId)) return success;
	return failure("INVALID_REQUEST", `No broker with id ${resourceName} found.`);
}
function changedValue(def, change, current) {
	const { name, operation, value } = change;
	if (operation === "delete") return {
		ok: true,
		value: null
	};
	if (value === null) return {
		ok: false,
		outcome: failure("INVALID_REQUEST", `Null value not supported for : ${name}`)
	};
	if (operation === "set") return {
		ok: true,
		value
	};
	if (def?.type !== "list") {
		const message = `Can't ${operation.toUpperCase()} to key ${name} because its type is not LIST.`;
		return {
			ok: false,
			outcome: failure("INVALID_CONFIG", message)
		};
	}
	const split = (text) => text.split(",").map((item) => item.trim()).filter((item) => item !== "");
	const before = split(current ?? def.defaultValue ?? "");
	const items = split(value);
	return {
		ok: true,
		value: (operation === "append" ? [...before, ...items.filter((item) => !before.includes(item))] : before.filter((item) => !items.includes(item))).join(",")
	};
}
function checkBrokerKey(resource, name, value) {
	const def = brokerConfigDef(name);
	const isDefault = resource.resourceName === "";
	if (name === minInsync) {
		if (!isDefault) return failure("INVALID_CONFIG", `Broker-level ${minInsync} cannot be altered while ELR is enabled; alter that of all brokers (the default).`);
		if (value === null) return failure("INVALID_CONFIG", `Cluster-level ${minInsync} cannot be removed while ELR is enabled; set the value that it is to have.`);
	}
	if (def === void 0) return success;
	const refuse = (why) => failure("INVALID_REQUEST", `Invalid config value for resource ConfigResource(type=BROKER, name='${resource.resourceName}'): ${why}`);
	if (def.dynamic === "readOnly") return refuse(`Cannot update these configs dynamically: Set(${name})`);
	if (isDefault && def.dynamic === "perBroker" && !name.startsWith("listener.name.")) return refuse(`Cannot update these per-broker configs at default level: Set(${name})`);
	if (value === null) return success;
	const parsed = parseConfigValue(def, value);
	return parsed.ok ? success : refuse(parsed.error);
}
function alterResource(cluster, resource) {
	const refused = (outcome) => ({
		records: [],
		outcome
	});
	const exists = checkResource(cluster, resource);
	if (isFailure(exists)) return refused(exists);
	const { resourceType, resourceName } = resource;
	if (new Set(resource.changes.map((change) => change.name)).size !== resource.changes.length) return refused(failure("INVALID_REQUEST", "Error due to duplicate config keys"));
	const before = cluster.image.configs.get(configKey(resourceType, resourceName)) ?? noConfigs;
	const after = new Map(before);
	const records = [];
	for (const change of resource.changes) {
		const { name } = change;
		const isTopic = resourceType === "topic";
		const changed = changedValue(isTopic ? topicConfigs.get(name) : brokerConfigDef(name), change, before.get(name));
		if (!changed.ok) return refused(changed.outcome);
		const { value } = changed;
		const allowed = isTopic ? success : checkBrokerKey(resource, name, value);
		if (isFailure(allowed)) return refused(allowed);
		if (value === null) after.delete(name);
		else after.set(name, value);
		if (value !== (before.get(name) ?? null)) records.push({
			kind: "config",
			resourceType,
			resourceName,
			key: name,
			value
		});
	}
	if (resourceType === "broker") return {
		records,
		outcome: success
	};
	const outcome = checkTopicConfigs(cluster, [...after].map(([name, value]) => ({
		name,
		value
	})));
	return isFailure(outcome) ? refused(outcome) : {
		records,
		outcome
	};
}
function* concernedBy(cluster, key, records) {
	const ofKey = records.filter((record) => record.kind === "config" && record.key === key);
	const candidates = key === unclean ? cluster.index.leaderless : cluster.index.withElr;
	for (const record of ofKey) {
		if (record.kind !== "config") continue;
		if (record.resourceType === "broker") {
			yield* partitionsOf(cluster, candidates);
			return;
		}
		const topic = cluster.image.topicsByName.get(record.resourceName);
		const numbers = topic === void 0 ? void 0 : candidates.get(topic.id);
		if (topic !== void 0 && numbers !== void 0) yield* partitionsOf(cluster, new Map([[topic.id, numbers]]));
	}
}
function withConsequences(cluster, configs) {
	const after = new Delta(cluster.image);
	for (const record of configs) after.replay(record);
	const changed = {
		...cluster,
		image: after.view
	};
	const keyOf = (topicId, partition) => `${topicId}/${partition}`;
	const done = new Set();
	const eligibilities = [];
	for (const { topicId, topicName, partition } of concernedBy(cluster, minInsync, configs)) {
		const record = changePartition(topicId, partition, targetIn(changed, topicName));
		if (record === null) continue;
		done.add(keyOf(topicId, partition.partition));
		eligibilities.push(record);
	}
	const leaderless = [...concernedBy(cluster, unclean, configs)].filter(({ topicId, partition }) => !done.has(keyOf(topicId, partition.partition)));
	return [
		...eligibilities,
		...configs,
		...electionsFor(changed, leaderless)
	];
}
function alterConfigs(cluster, { resources, validateOnly }) {
	const records = [];
	const answers = [];
	const keyOf = (each) => configKey(each.resourceType, each.resourceName);
	const twice = repeated(resources.map(keyOf));
	for (const resource of resources) {
		const { resourceType, resourceName } = resource;
		const decided = twice.has(keyOf(resource)) ? null : alterResource(cluster, resource);
		const isTooMuch = records.length + (decided?.records.length ?? 0) > recordsPerOperationMax;
		if (decided !== null && !isTooMuch) records.push(...decided.records);
		const outcome = decided === null ? failure("INVALID_REQUEST", "Each resource must appear at most once.") : isTooMuch ? tooManyRecords : decided.outcome;
		answers.push({
			...outcome,
			resourceType,
			resourceName
		});
	}
	if (validateOnly || records.length === 0) return {
		records: [],
		response: { resources: answers }
	};
	return {
		records: withConsequences(cluster, records),
		response: { resources: answers }
	};
}
// packages/controller/src/elections.ts
function elect(cluster, kind, { topicId, topicName, partition }) {
	const [preferred] = partition.replicas;
	if (!(kind === "preferred" ? partition.leader !== preferred : partition.leader === -1)) return {
		record: null,
		outcome: failure("ELECTION_NOT_NEEDED", "Leader election not needed for topic partition.")
	};
	const record = changePartition(topicId, partition, {
		...targetIn(cluster, topicName),
		preferred: kind === "preferred",
		unclean: kind === "unclean"
	});
	const leader = record?.leader ?? partition.leader;
	if (kind === "preferred" && leader !== preferred) return {
		record: null,
		outcome: failure("PREFERRED_LEADER_NOT_AVAILABLE", "The preferred leader was not available.")
	};
	if (leader === -1) return {
		record: null,
		outcome: failure("ELIGIBLE_LEADERS_NOT_AVAILABLE", "Eligible topic partition leaders are not available.")
	};
	return {
		record,
		outcome: success
	};
}
function electLeaders(cluster, { kind, partitions }) {
	const records = [];
	const answers = [];
	const decide = (named) => {
		const { record, outcome } = elect(cluster, kind, named);
		if (record !== null) records.push(record);
		answers.push({
			...outcome,
			topic: named.topicName,
			partition: named.partition.partition
		});
	};
	if (partitions === null) {
		const { imbalanced, leaderless } = cluster.index;
		for (const named of partitionsOf(cluster, kind === "preferred" ? imbalanced : leaderless)) {
			if (records.length === 1e4) break;
			decide(named);
		}
		return {
			records,
			response: {
				...success,
				partitions: answers
			}
		};
	}
	const seen = new Set();
	for (const { topic, partition } of partitions) {
		const image = cluster.image.topicsByName.get(topic);
		const found = image?.partitions[partition];
		const key = `${topic}/${partition}`;
		if (image === void 0 || found === void 0) {
			const message = image === void 0 ? `No such topic as ${topic}` : `No such partition as ${topic}-${partition}`;
			answers.push({
				...failure("UNKNOWN_TOPIC_OR_PARTITION", message),
				topic,
				partition
			});
		} else if (records.length === 1e4) answers.push({
			...tooManyRecords,
			topic,
			partition
		});
		else if (!seen.has(key)) {
			seen.add(key);
			decide({
				topicId: image.id,
				topicName: topic,
				partition: found
			});
		}
	}
	return {
		records,
		response: {
			...success,
			partitions: answers
		}
	};
}
const rebalancedPerRoundMax = 1e3;
function rebalanceLeaders(cluster) {
	const records = [];
	for (const named of partitionsOf(cluster, cluster.index.imbalanced)) {
		const first = named.partition.replicas[0] ?? -1;
		if (!isBrokerActive(cluster.image.brokers.get(first))) continue;
		const { record } = elect(cluster, "preferred", named);
		if (record !== null) records.push(record);
		if (records.length === rebalancedPerRoundMax) break;
	}
	return records;
}
function reportReplicas(cluster, request) {
	const outcome = checkBrokerEpoch(cluster.image, request.brokerId, request.brokerEpoch);
	if (isFailure(outcome)) return {
		records: [],
		response: outcome
	};
	cluster.copies.report(cluster.image, request);
	return {
		records: electionsFor(cluster, reported(cluster, request)),
		response: outcome
	};
}
function* reported({ image }, { partitions }) {
	for (const { topicId, partition: number } of partitions) {
		const topic = image.topicsById.get(topicId);
		const partition = topic?.partitions[number];
		if (topic === void 0 || partition?.leader !== -1) continue;
		yield {
			topicId,
			topicName: topic.name,
			partition
		};
	}
}
// packages/controller/src/broker-sessions.ts
var BrokerSessions = class {
	#sessions = new Map();
	#sessionTimeoutMs;
	constructor(sessionTimeoutMs) {
		this.#sessionTimeoutMs = sessionTimeoutMs;
	}
	touch(brokerId, epoch, nowMs, metadataOffset) {
		const endsMs = nowMs + this.#sessionTimeoutMs;
		const session = this.#sessions.get(brokerId);
		if (session === void 0 || session.epoch !== epoch) {
			const fresh = {
				epoch,
				endsMs,
				wasHeard: true,
				shutdownOffset: null
			};
			this.#sessions.set(brokerId, {
				...fresh,
				metadataOffset: metadataOffset ?? -1
			});
			return;
		}
		session.endsMs = endsMs;
		session.wasHeard = true;
		session.metadataOffset = Math.max(session.metadataOffset, metadataOffset ?? -1);
	}
	grant(brokerId, epoch, nowMs) {
		const granted = {
			epoch,
			endsMs: nowMs + this.#sessionTimeoutMs,
			wasHeard: false,
			metadataOffset: -1,
			shutdownOffset: null
		};
		this.#sessions.set(brokerId, granted);
	}
	end(brokerId) {
		this.#sessions.delete(brokerId);
	}
	isAlive(brokerId, epoch, nowMs) {
		const session = this.#sessions.get(brokerId);
		return session?.epoch === epoch && session.wasHeard && session.endsMs > nowMs;
	}
	wasHeard(brokerId, epoch) {
		const session = this.#sessions.get(brokerId);
		return session !== void 0 && session.epoch === epoch && session.wasHeard;
	}
	metadataOffset(brokerId) {
		return this.#sessions.get(brokerId)?.metadataOffset ?? -1;
	}
	shutdownOffset(brokerId, offset) {
		const session = this.#sessions.get(brokerId);
		if (session === void 0) return offset;
		session.shutdownOffset ??= offset;
		return session.shutdownOffset;
	}
	takeExpired(nowMs) {
		const expired = [];
		for (const [brokerId, session] of this.#sessions) {
			if (session.endsMs > nowMs) continue;
			expired.push(brokerId);
			this.#sessions.delete(brokerId);
		}
		return expired;
	}
	get nextEndMs() {
		let next = 1e400;
		for (const session of this.#sessions.values()) next = Math.min(next, session.endsMs);
		return next;
	}
	restartAll(nowMs) {
		for (const session of this.#sessions.values()) session.endsMs = nowMs + this.#sessionTimeoutMs;
	}
};
// packages/controller/src/reported-copies.ts
var ReportedCopies = class {
	#copies = new Map();
	report(image, { brokerId, brokerEpoch, partitions }) {
		for (const { topicId, partition, ...copy } of partitions) {
			if (partitionOf(image, topicId, partition)?.leader !== -1) continue;
			const key = partitionKey(topicId, partition);
			let copies = this.#copies.get(key);
			if (copies === void 0) this.#copies.set(key, copies = new Map());
			copies.set(brokerId, {
				...copy,
				brokerEpoch
			});
		}
	}
	copyOf(image, topicId, partition, brokerId) {
		const copy = this.#copies.get(partitionKey(topicId, partition.partition))?.get(brokerId);
		if (copy === void 0 || copy.leaderEpoch !== partition.leaderEpoch) return null;
		return copy.brokerEpoch === image.brokers.get(brokerId)?.epoch ? copy : null;
	}
	forget(topicId, partition) {
		this.#copies.delete(partitionKey(topicId, partition));
	}
};
// packages/controller/src/metrics.ts
const metricsWhenInactive = Object.freeze({
	activeControllerCount: 0,
	activeBrokerCount: 0,
	fencedBrokerCount: 0,
	globalTopicCount: 0,
	globalPartitionCount: 0,
	offlinePartitionsCount: 0,
	preferredReplicaImbalanceCount: 0,
	topicsToDeleteCount: 0,
	replicasToDeleteCount: 0,
	replicasIneligibleToDeleteCount: 0,
	pendingAnswerCount: 0
});
function metricsOf(image, index, pendingAnswerCount) {
	let fencedBrokerCount = 0;
	for (const broker of image.brokers.values()) if (broker.fenced) fencedBrokerCount++;
	let replicasToDeleteCount = 0;
	let replicasIneligibleToDeleteCount = 0;
	for (const { partitions, state } of image.deletions.values()) {
		if (state !== "successful") replicasToDeleteCount += partitions.length;
		if (state === "ineligible") replicasIneligibleToDeleteCount += partitions.length;
	}
	return {
		activeControllerCount: 1,
		activeBrokerCount: image.brokers.size - fencedBrokerCount,
		fencedBrokerCount,
		globalTopicCount: image.topicsById.size,
		globalPartitionCount: index.partitionCount,
		offlinePartitionsCount: index.leaderlessCount,
		preferredReplicaImbalanceCount: index.imbalancedCount,
		topicsToDeleteCount: index.deletingTopicCount,
		replicasToDeleteCount,
		replicasIneligibleToDeleteCount,
		pendingAnswerCount
	};
}
// packages/controller/src/producer-ids.ts
const producerIdBlockSize = 1e3;
function allocateProducerIds(cluster, { brokerId, brokerEpoch }) {
	const epoch = checkBrokerEpoch(cluster.image, brokerId, brokerEpoch);
	if (isFailure(epoch)) return {
		records: [],
		response: {
			...epoch,
			firstProducerId: -1,
			count: 0
		}
	};
	const firstProducerId = cluster.image.nextProducerId;
	return {
		records: [{
			kind: "producerIds",
			brokerId,
			nextProducerId: firstProducerId + producerIdBlockSize
		}],
		response: {
			...success,
			firstProducerId,
			count: producerIdBlockSize
		}
	};
}
// packages/controller/src/raft-voters.ts
function addRaftVoter(cluster, request) {
	const { nodeId, directoryId, host, port, waitsForCommit } = request;
	const mistake = mistakeOf(cluster, request);
	if (mistake !== null) return refused$1(mistake);
	if (directoryId === "AAAAAAAAAAAAAAAAAAAAAA") return refused$1(invalid(`A voter is a node id with a directory id, and node ${nodeId} is given without one.`));
	return begin$1(cluster, {
		kind: "add",
		voter: {
			nodeId,
			directoryId,
			host,
			port
		}
	}, waitsForCommit);
}
function removeRaftVoter(cluster, request) {
	const { nodeId, directoryId } = request;
	const mistake = mistakeOf(cluster, request);
	if (mistake !== null) return refused$1(mistake);
	return begin$1(cluster, {
		kind: "remove",
		nodeId,
		directoryId: directoryId === "AAAAAAAAAAAAAAAAAAAAAA" ? null : directoryId
	}, true);
}
function begin$1(cluster, change, waits) {
	const begun = cluster.config.changeVoters(change);
	if (typeof begun === "string") return refused$1(outcomeOf(begun, change));
	return {
		records: [],
		response: success,
		waitsFor: waits ? begun.endOffset : 0
	};
}
const refused$1 = (response) => ({
	records: [],
	response,
	waitsFor: 0
});
const invalid = (message) => failure("INVALID_REQUEST", message);
function mistakeOf({ config }, { clusterId, nodeId }) {
	if (clusterId !== null && clusterId !== config.clusterId) {
		const errorMessage = `The cluster id is ${config.clusterId}, not ${clusterId.slice(0, 64)}.`;
		return failure("INCONSISTENT_CLUSTER_ID", errorMessage);
	}
	return nodeId < 0 ? invalid(`${nodeId} is not a valid node id.`) : null;
}
function outcomeOf(refusal, change) {
	const { nodeId, directoryId } = change.kind === "add" ? change.voter : change;
	const key = `node ${nodeId} with directory ${directoryId ?? "unknown"}`;
	const retriable = (message) => failure("REQUEST_TIMED_OUT", message);
	switch (refusal) {
		case "notLeading": return retriable("The leader of the quorum has not committed anything in its epoch yet.");
		case "changePending": return retriable("Another change of the voters is not committed yet.");
		case "duplicate": return failure("DUPLICATE_VOTER", `Node ${nodeId} is a voter already; to replace its directory, remove it first.`);
		case "notFound": return failure("VOTER_NOT_FOUND", `The quorum has no voter that is ${key}.`);
		case "notFetching": return retriable(`No replica that fetches the metadata log is ${key}: start it first.`);
		case "lagging": return retriable(`The replica ${key} has not caught up with the metadata log yet.`);
		case "lastVoter": return invalid(`Node ${nodeId} is the only voter; a quorum has at least one.`);
		case "noMajority": return retriable(`Without node ${nodeId} too few of the voters would be alive for a majority. First restart or remove the voters that are down.`);
	}
}
// packages/controller/src/topic-assignments.ts
function checkReplicas(image, partition, brokerIds, replicationFactor) {
	const invalid = (message) => failure("INVALID_REPLICA_ASSIGNMENT", message);
	if (brokerIds.length === 0) return invalid(`The manual partition assignment of partition ${partition} includes an empty replica list.`);
	if (new Set(brokerIds).size !== brokerIds.length) return invalid(`The manual partition assignment of partition ${partition} includes a broker more than once.`);
	const unknown = brokerIds.find((id) => !image.brokers.has(id));
	if (unknown !== void 0) return invalid(`The manual partition assignment includes broker ${unknown}, but no such broker is registered.`);
	if (replicationFactor !== null && brokerIds.length !== replicationFactor) return invalid(`The manual partition assignment includes a partition with ${brokerIds.length} replica(s), but this is not consistent with other partitions, which have ${replicationFactor} replica(s).`);
	return success;
}
function checkAssignment(image, partition, brokerIds, replicationFactor) {
	const outcome = checkReplicas(image, partition, brokerIds, replicationFactor);
	if (isFailure(outcome) || brokerIds.some(isActiveIn(image))) return outcome;
	return failure("INVALID_REPLICA_ASSIGNMENT", `All brokers specified in the manual partition assignment for partition ${partition} are fenced or in controlled shutdown.`);
}
function newPartitionRecord(image, topicId, partition, replicas) {
	const isr = replicas.filter(isActiveIn(image));
	return {
		kind: "partition",
		topicId,
		partition,
		replicas,
		isr,
		addingReplicas: [],
		removingReplicas: [],
		leader: isr[0] ?? -1,
		leaderEpoch: 0,
		partitionEpoch: 0,
		recovering: false
	};
}
// packages/controller/src/reassignments.ts
const refused = (outcome) => ({
	record: null,
	outcome
});
const replicationFactorOf = ({ replicas, removingReplicas }) => replicas.filter((id) => !removingReplicas.includes(id)).length;
function begin(cluster, { topicId, topicName, partition }, replicas, mayChangeFactor) {
	const valid = checkReplicas(cluster.image, partition.partition, replicas, null);
	if (isFailure(valid)) return refused(valid);
	const factor = replicationFactorOf(partition);
	if (!mayChangeFactor && replicas.length !== factor) {
		const message = `The replication factor is changed from ${factor} to ${replicas.length}`;
		return refused(failure("INVALID_REPLICATION_FACTOR", message));
	}
	return {
		record: changePartition(topicId, partition, {
			...targetIn(cluster, topicName),
			assignment: towards(partition, replicas)
		}),
		outcome: success
	};
}
function cancel(cluster, { topicId, topicName, partition }) {
	if (!isReassigning(partition)) return refused(failure("NO_REASSIGNMENT_IN_PROGRESS", "No partition reassignment is in progress."));
	const replicas = originalReplicas(partition);
	const isr = partition.isr.filter((id) => replicas.includes(id));
	const target = {
		...targetIn(cluster, topicName),
		assignment: {
			replicas,
			addingReplicas: [],
			removingReplicas: []
		},
		isr
	};
	if (isr.length > 0) return {
		record: changePartition(topicId, partition, target),
		outcome: success
	};
	const isActive = isAliveIn(cluster);
	const eligible = replicas.filter((id) => partition.elr?.includes(id) === true);
	const successor = eligible.find(isActive) ?? eligible[0];
	if (successor !== void 0) return {
		record: changePartition(topicId, partition, {
			...target,
			isr: [successor]
		}),
		outcome: success
	};
	const name = `${topicName}:${partition.partition}`;
	if (!target.unclean || !replicas.some(isActive)) {
		const message = `Unable to revert partition assignment for ${name} because ${target.unclean ? "none of its original replicas is alive." : "it would require an unclean leader election."}`;
		return refused(failure("INVALID_REPLICA_ASSIGNMENT", message));
	}
	return {
		record: changePartition(topicId, partition, target),
		outcome: success
	};
}
function decide(cluster, item, mayChangeFactor) {
	const topic = cluster.image.topicsByName.get(item.topic);
	const partition = topic?.partitions[item.partition];
	if (topic === void 0 || partition === void 0) {
		const message = topic === void 0 ? `Unable to find a topic named ${item.topic}.` : `Unable to find partition ${item.topic}:${item.partition}.`;
		return refused(failure("UNKNOWN_TOPIC_OR_PARTITION", message));
	}
	const named = {
		topicId: topic.id,
		topicName: topic.name,
		partition
	};
	return item.replicas === null ? cancel(cluster, named) : begin(cluster, named, item.replicas, mayChangeFactor);
}
const keyOf = ({ topic, partition }) => `${topic}/${partition}`;
function alterPartitionReassignments(cluster, { allowReplicationFactorChange, partitions }) {
	const records = [];
	const twice = repeated(partitions.map(keyOf));
	const answers = partitions.map((item) => {
		const { topic, partition } = item;
		const answer = (outcome) => ({
			...outcome,
			topic,
			partition
		});
		if (twice.has(keyOf(item))) return answer(failure("INVALID_REQUEST", `${topic}-${partition} is named more than once.`));
		if (records.length === 1e4) return answer(tooManyRecords);
		const { record, outcome } = decide(cluster, item, allowReplicationFactorChange);
		if (record !== null) records.push(record);
		return answer(outcome);
	});
	return {
		records,
		response: {
			...success,
			partitions: answers
		}
	};
}
// packages/controller/src/placement.ts
function ring(image, random) {
	const racks = new Map();
	for (const broker of [...image.brokers.values()].toSorted((a, b) => a.id - b.id)) {
		const { id, rack } = broker;
		const candidate = {
			id,
			rack,
			isActive: isBrokerActive(broker),
			replicaCount: 0,
			leaderCount: 0
		};
		const others = racks.get(rack);
		if (others === void 0) racks.set(rack, [candidate]);
		else others.push(candidate);
	}
	const byRack = [...racks.values()];
	const longest = Math.max(0, ...byRack.map((rack) => rack.length));
	const brokers = Array.from({ length: longest }, (_, at) => byRack.flatMap((rack) => rack[at] ?? [])).flat();
	if (brokers.length === 0) return brokers;
	const start = random.between(0, brokers.length - 1);
	return [...brokers.slice(start), ...brokers.slice(0, start)];
}
function placeOne(brokers, replicationFactor, turn, partitionsMax) {
	const chosen = new Set();
	const chosenPerRack = new Map();
	for (let replica = 0; replica < replicationFactor; replica++) {
		let best;
		let bestScore = 1e400;
		for (let step = 0; step < brokers.length; step++) {
			const candidate = brokers[(turn + step) % brokers.length];
			if (chosen.has(candidate)) continue;
			const score = (((candidate.isActive ? 0 : 1) * (replicationFactor + 1) + (chosenPerRack.get(candidate.rack) ?? 0)) * (partitionsMax + 1) + (replica === 0 ? candidate.leaderCount : 0)) * (partitionsMax + 1) + candidate.replicaCount;
			if (score >= bestScore) continue;
			best = candidate;
			bestScore = score;
		}
		if (best === void 0) break;
		chosen.add(best);
		chosenPerRack.set(best.rack, (chosenPerRack.get(best.rack) ?? 0) + 1);
	}
	return [...chosen];
}
function place(image, random, request) {
	const { partitionCount, replicationFactor } = request;
	const brokers = ring(image, random);
	if (!brokers.some((broker) => broker.isActive)) return {
		ok: false,
		error: "All brokers are currently fenced or in controlled shutdown."
	};
	if (replicationFactor > brokers.length) return {
		ok: false,
		error: `The target replication factor of ${replicationFactor} cannot be reached because only ${brokers.length} broker(s) are registered.`
	};
	const byId = new Map(brokers.map((broker) => [broker.id, broker]));
	const count = (broker, at) => {
		if (broker === void 0) return;
		broker.replicaCount++;
		if (at === 0) broker.leaderCount++;
	};
	for (const replicas of request.existing) replicas.forEach((id, at) => count(byId.get(id), at));
	const partitionsMax = request.existing.length + partitionCount;
	const assignments = [];
	for (let turn = 0; turn < partitionCount; turn++) {
		const chosen = placeOne(brokers, replicationFactor, turn, partitionsMax);
		chosen.forEach(count);
		assignments.push(chosen.map((broker) => broker.id));
	}
	return {
		ok: true,
		assignments
	};
}
// packages/controller/src/topics.ts
const metadataTopic = "__cluster_metadata";
function checkName(cluster, name, created) {
	if (name === metadataTopic) return failure("INVALID_REQUEST", `Creation of internal topic ${name} is prohibited.`);
	const error = topicNameError(name);
	if (error !== null) return failure("INVALID_TOPIC_EXCEPTION", error);
	if (cluster.image.topicsByName.has(name)) return failure("TOPIC_ALREADY_EXISTS", `Topic '${name}' already exists.`);
	const [other] = cluster.index.colliding(name);
	const collision = other ?? created.get(collisionKey(name));
	if (collision === void 0) return success;
	const message = `Topic '${name}' collides with existing topic: ${collision}`;
	return failure("INVALID_TOPIC_EXCEPTION", message);
}
function planManual(cluster, topic) {
	if (topic.replicationFactor !== -1 || topic.partitionCount !== -1) {
		const message = `A manual partition assignment was specified, but ${topic.replicationFactor === -1 ? "numPartitions" : "replication factor"} was not set to -1.`;
		return { outcome: failure("INVALID_REQUEST", message) };
	}
	const sorted = topic.assignments.toSorted((a, b) => a.partition - b.partition);
	const replicationFactor = sorted[0]?.brokerIds.length ?? 0;
	for (const [at, { partition, brokerIds }] of sorted.entries()) {
		if (partition !== at) {
			const message = sorted[at - 1]?.partition === partition ? `Found multiple manual partition assignments for partition ${partition}` : "partitions should be a consecutive 0-based integer sequence";
			return { outcome: failure("INVALID_REPLICA_ASSIGNMENT", message) };
		}
		const outcome = checkAssignment(cluster.image, partition, brokerIds, replicationFactor);
		if (isFailure(outcome)) return { outcome };
	}
	return {
		outcome: success,
		assignments: sorted.map((assignment) => assignment.brokerIds)
	};
}
function planPlacement(cluster, topic, recordsLeft) {
	const { config } = cluster;
	const partitionCount = topic.partitionCount === -1 ? config.defaultPartitionCount : topic.partitionCount;
	const replicationFactor = topic.replicationFactor === -1 ? config.defaultReplicationFactor : topic.replicationFactor;
	if (partitionCount <= 0) return { outcome: failure("INVALID_PARTITIONS", "Number of partitions was set to an invalid non-positive value.") };
	if (replicationFactor <= 0) return { outcome: failure("INVALID_REPLICATION_FACTOR", "Replication factor was set to an invalid non-positive value.") };
	if (partitionCount > recordsLeft) return { outcome: tooManyRecords };
	return planOnBrokers(cluster, {
		partitionCount,
		replicationFactor,
		existing: []
	});
}
function planOnBrokers({ image, random }, request) {
	const placed = place(image, random, request);
	if (placed.ok) return {
		outcome: success,
		assignments: placed.assignments
	};
	const message = `Unable to replicate the partition ${request.replicationFactor} time(s): ${placed.error}`;
	return { outcome: failure("INVALID_REPLICATION_FACTOR", message) };
}
function newTopicId(cluster) {
	for (;;) {
		const id = randomUuid(cluster.random);
		if (!cluster.image.topicsById.has(id)) return id;
	}
}
function createTopic(cluster, topic, recordsLeft, created) {
	const name = checkName(cluster, topic.name, created);
	if (isFailure(name)) return {
		records: [],
		outcome: name
	};
	const configs = checkTopicConfigs(cluster, topic.configs);
	if (isFailure(configs)) return {
		records: [],
		outcome: configs
	};
	const planned = topic.assignments.length > 0 ? planManual(cluster, topic) : planPlacement(cluster, topic, recordsLeft);
	if (planned.assignments === void 0) return {
		records: [],
		outcome: planned.outcome
	};
	if (1 + planned.assignments.length + topic.configs.length > recordsLeft) return {
		records: [],
		outcome: tooManyRecords
	};
	const topicId = newTopicId(cluster);
	const records = [{
		kind: "topic",
		topicId,
		name: topic.name
	}];
	for (const [partition, replicas] of planned.assignments.entries()) records.push(newPartitionRecord(cluster.image, topicId, partition, replicas));
	for (const { name: key, value } of topic.configs) records.push({
		kind: "config",
		resourceType: "topic",
		resourceName: topic.name,
		key,
		value
	});
	return {
		records,
		outcome: success,
		planned
	};
}
function createTopics(cluster, { topics, validateOnly }) {
	const records = [];
	const answers = [];
	const twice = repeated(topics.map((topic) => topic.name));
	const answered = new Set();
	const created = new Map();
	for (const topic of topics) {
		const failed = {
			name: topic.name,
			topicId: zeroUuid,
			partitionCount: -1,
			replicationFactor: -1
		};
		if (twice.has(topic.name)) {
			if (answered.has(topic.name)) continue;
			answered.add(topic.name);
			answers.push({
				...failure("INVALID_REQUEST", "Duplicate topic name."),
				...failed
			});
			continue;
		}
		const decided = createTopic(cluster, topic, recordsPerOperationMax - records.length, created);
		const [first] = decided.records;
		if (first?.kind !== "topic") {
			answers.push({
				...decided.outcome,
				...failed
			});
			continue;
		}
		created.set(collisionKey(topic.name), topic.name);
		records.push(...decided.records);
		answers.push({
			...success,
			name: topic.name,
			topicId: validateOnly ? zeroUuid : first.topicId,
			partitionCount: decided.planned?.assignments?.length ?? -1,
			replicationFactor: decided.planned?.assignments?.[0]?.length ?? -1
		});
	}
	return {
		records: validateOnly ? [] : records,
		response: { topics: answers }
	};
}
function planMore(cluster, topic, request) {
	const current = topic.partitions.length;
	const additional = request.count - current;
	if (additional <= 0) {
		const message = additional === 0 ? `Topic already has ${current} partition(s).` : `The topic ${topic.name} currently has ${current} partition(s); ${request.count} would not be an increase.`;
		return { outcome: failure("INVALID_PARTITIONS", message) };
	}
	const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
	const { assignments } = request;
	if (assignments !== null) {
		if (assignments.length !== additional) {
			const message = `Attempted to add ${additional} additional partition(s), but only ${assignments.length} assignment(s) were specified.`;
			return { outcome: failure("INVALID_REPLICA_ASSIGNMENT", message) };
		}
		for (const [at, brokerIds] of assignments.entries()) {
			const outcome = checkAssignment(cluster.image, current + at, brokerIds, replicationFactor);
			if (isFailure(outcome)) return { outcome };
		}
		return {
			outcome: success,
			assignments
		};
	}
	if (additional > 1e4) return { outcome: tooManyRecords };
	return planOnBrokers(cluster, {
		partitionCount: additional,
		replicationFactor,
		existing: topic.partitions.map((partition) => partition.replicas)
	});
}
function createPartitions(cluster, { topics, validateOnly }) {
	const records = [];
	const outcomes = new Map();
	const twice = repeated(topics.map((topic) => topic.name));
	for (const request of topics) {
		const { name } = request;
		const topic = cluster.image.topicsByName.get(name);
		if (twice.has(name)) outcomes.set(name, failure("INVALID_REQUEST", "Duplicate topic name."));
		else if (topic === void 0) {
			const message = `This server does not host the topic '${name}'.`;
			outcomes.set(name, failure("UNKNOWN_TOPIC_OR_PARTITION", message));
		} else {
			const { outcome, assignments = [] } = planMore(cluster, topic, request);
			const isTooMuch = records.length + assignments.length > recordsPerOperationMax;
			outcomes.set(name, isTooMuch ? tooManyRecords : outcome);
			if (isTooMuch) continue;
			for (const [at, replicas] of assignments.entries()) {
				const number = topic.partitions.length + at;
				records.push(newPartitionRecord(cluster.image, topic.id, number, replicas));
			}
		}
	}
	const answers = [...outcomes].map(([name, outcome]) => ({
		...outcome,
		name
	}));
	return {
		records: validateOnly ? [] : records,
		response: { topics: answers }
	};
}
function findTopic({ image }, { name, topicId }) {
	if (name === null === (topicId === null)) return failure("INVALID_REQUEST", "Give either the name or the id of a topic, and not both.");
	if (name !== null) {
		const missing = failure("UNKNOWN_TOPIC_OR_PARTITION", `This server does not host the topic '${name}'.`);
		return image.topicsByName.get(name) ?? missing;
	}
	const missing = failure("UNKNOWN_TOPIC_ID", "This server does not host this topic ID.");
	return image.topicsById.get(topicId ?? "") ?? missing;
}
function deleteTopics(cluster, { topics }) {
	const records = [];
	const disabled = failure("TOPIC_DELETION_DISABLED", "Topic deletion is disabled.");
	const found = topics.map((request) => ({
		request,
		topic: findTopic(cluster, request)
	}));
	const twice = repeated(found.flatMap(({ topic }) => "id" in topic ? [topic.id] : []));
	return {
		records,
		response: { topics: found.map(({ request, topic }) => {
			const name = request.name ?? ("id" in topic ? topic.name : null);
			const topicId = request.topicId ?? ("id" in topic ? topic.id : "AAAAAAAAAAAAAAAAAAAAAA");
			const answer = (outcome) => ({
				...outcome,
				name,
				topicId
			});
			if (!cluster.config.deleteTopicEnable) return answer(disabled);
			if (!("id" in topic)) return answer(topic);
			if (twice.has(topic.id)) return answer(failure("INVALID_REQUEST", "Duplicate topic."));
			if (records.length + removalRecordCount(topic) > 1e4) return answer(tooManyRecords);
			records.push(...removeTopic(cluster, topic));
			return answer(success);
		}) }
	};
}
// packages/controller/src/controller.ts
const userOperations = new Set([
	"createTopics",
	"deleteTopics",
	"createPartitions",
	"alterConfigs",
	"alterPartitionReassignments"
]);
const parkedAnswersMax = 1e4;
const stallPartOfSession = .25;
const firstHeartbeatsMaxMs = 100;
const isSameChange = (a, b) => a.kind === b.kind && a.brokerEpoch === b.brokerEpoch;
const notController = () => new ClusterError("NOT_CONTROLLER", "this node is not the active controller");
const leadershipLost = () => new ClusterError("RPC_UNAVAILABLE", "this node stopped being the controller before it could answer");
var Controller = class {
	#clock;
	#random;
	#log;
	#config;
	#logEvent;
	#gone = new Set();
	#term = null;
	#wake = null;
	#cancelTurn = null;
	constructor(options) {
		this.#clock = options.clock;
		this.#random = options.random;
		this.#log = options.log;
		this.#config = options.config;
		this.#logEvent = options.logEvent;
	}
	get isActive() {
		return this.#term !== null;
	}
	get metrics() {
		const term = this.#term;
		return term === null ? metricsWhenInactive : metricsOf(term.view, term.index, term.waiters.count);
	}
	activate(epoch, image) {
		this.resign();
		const nowMs = this.#clock.monotonicMs();
		const sessions = new BrokerSessions(this.#config.sessionTimeoutMs);
		for (const broker of image.brokers.values()) if (!broker.fenced) sessions.grant(broker.id, broker.epoch, nowMs);
		const term = {
			epoch,
			view: image,
			index: new ClusterIndex(image),
			sessions,
			copies: new ReportedCopies(),
			expired: new Set(),
			hasTakenOver: false,
			takeOverAtMs: nowMs + firstHeartbeatsMaxMs,
			cancelTakeOverTimer: null,
			waiters: new OffsetWaiters((answer, outcome) => {
				if (outcome === "passed") answer.resolve(answer.response);
				else answer.reject(leadershipLost());
			}),
			committedEnd: image.endOffset,
			pendingEnd: image.endOffset,
			nextRebalanceMs: this.#config.autoLeaderRebalanceEnable ? nowMs + this.#config.leaderImbalanceCheckIntervalMs : 1e400,
			unfinishedChanges: []
		};
		this.#term = term;
		this.#logEvent("info", "controller active", { quorumEpoch: epoch });
		this.#write(term, this.#firstRecords(term));
		this.#takeOver(term);
		this.#schedule();
	}
	resign() {
		const term = this.#term;
		this.#term = null;
		this.#wake?.cancel();
		this.#wake = null;
		this.#cancelTurn?.();
		this.#cancelTurn = null;
		if (term === null) return;
		this.#logEvent("info", "controller resigned", { quorumEpoch: term.epoch });
		term.cancelTakeOverTimer?.();
		term.waiters.failAll();
	}
	stop() {
		this.resign();
	}
	committed(image) {
		const term = this.#term;
		if (term === null) return;
		term.committedEnd = Math.max(term.committedEnd, image.endOffset);
		if (image.endOffset >= term.pendingEnd) term.view = image;
		term.waiters.advance(term.committedEnd);
	}
	request(kind, request) {
		const term = this.#term;
		if (term === null) return Promise.reject(notController());
		if (term.waiters.count >= parkedAnswersMax) {
			const error = new ClusterError("RPC_UNAVAILABLE", "too many requests wait for the quorum");
			return Promise.reject(error);
		}
		const decision = this.#decide(term, {
			kind,
			request
		});
		const entryMax = userOperations.has(kind) ? recordsPerOperationMax : 500;
		if (!this.#writePart(term, decision, entryMax)) return Promise.reject(notController());
		const end = decision.waitsFor ?? term.pendingEnd;
		if (end <= term.committedEnd) return Promise.resolve(decision.response);
		return new Promise((resolve, reject) => {
			const parked = {
				response: decision.response,
				resolve,
				reject
			};
			term.waiters.park(end, parked);
		});
	}
	peerGone(nodeId) {
		this.#gone.add(nodeId);
		this.#fence(nodeId, "peerGone");
	}
	peerReachable(nodeId) {
		this.#gone.delete(nodeId);
	}
	#cluster(term) {
		return {
			image: term.view,
			index: term.index,
			config: this.#config,
			random: this.#random,
			nextOffset: this.#log.nextOffset,
			copies: term.copies,
			isGone: (id) => this.#gone.has(id) || term.expired.has(id),
			wasHeard: (id) => term.sessions.wasHeard(id, term.view.brokers.get(id)?.epoch)
		};
	}
	#decide(term, command) {
		const cluster = this.#cluster(term);
		switch (command.kind) {
			case "registerBroker": return this.#register(term, command.request);
			case "heartbeat": return this.#heartbeat(term, command.request);
			case "alterPartition": return alterPartition(cluster, command.request);
			case "reportReplicas": return reportReplicas(cluster, command.request);
			case "replicasDeleted": return replicasDeleted(cluster, command.request);
			case "allocateProducerIds": return allocateProducerIds(cluster, command.request);
			case "createTopics": return createTopics(cluster, command.request);
			case "deleteTopics": return deleteTopics(cluster, command.request);
			case "createPartitions": return createPartitions(cluster, command.request);
			case "alterConfigs": return alterConfigs(cluster, command.request);
			case "electLeaders": return electLeaders(cluster, command.request);
			case "alterPartitionReassignments": return alterPartitionReassignments(cluster, command.request);
			case "unregisterBroker":
				term.sessions.end(command.request.brokerId);
				return unregisterBroker(cluster, command.request);
			case "addRaftVoter": return addRaftVoter(cluster, command.request);
			case "removeRaftVoter": return removeRaftVoter(cluster, command.request);
			case "describeQuorum": return {
				records: [],
				response: this.#config.describeQuorum()
			};
		}
	}
	#register(term, request) {
		const nowMs = this.#clock.monotonicMs();
		const { brokerId } = request;
		const response = checkRegistration(this.#cluster(term), term.sessions, request, nowMs);
		if (response !== null) return {
			records: [],
			response
		};
		const former = term.view.brokers.get(brokerId);
		if (former !== void 0) {
			const ending = endIncarnation(this.#cluster(term), former, request);
			this.#write(term, ending);
		}
		const registered = registerBroker(this.#cluster(term), request);
		const { brokerEpoch } = registered.response;
		this.#renewSession(term, brokerId, brokerEpoch);
		this.#logEvent("info", "broker registered", {
			brokerId,
			brokerEpoch
		});
		return registered;
	}
	#heartbeat(term, request) {
		const { brokerId, brokerEpoch, metadataOffset } = request;
		const before = term.view.brokers.get(brokerId);
		if (before?.epoch === brokerEpoch) {
			const isFirst = !term.sessions.wasHeard(brokerId, brokerEpoch);
			this.#renewSession(term, brokerId, brokerEpoch, metadataOffset);
			if (isFirst && !term.hasTakenOver) this.#takeOver(term);
			else if (isFirst && isBrokerActive(before)) this.#writePart(term, withBroker(this.#cluster(term), brokerId));
		}
		const decision = heartbeat(this.#cluster(term), term.sessions, request);
		const { isFenced, shouldShutDown } = decision.response;
		if (before !== void 0 && before.fenced !== isFenced) {
			const why = shouldShutDown ? "controlledShutdown" : "asked";
			this.#logEvent("info", isFenced ? "broker fenced" : "broker unfenced", {
				brokerId,
				why
			});
		}
		return decision;
	}
	#renewSession(term, brokerId, epoch, metadataOffset) {
		const nowMs = this.#clock.monotonicMs();
		this.#gone.delete(brokerId);
		term.sessions.touch(brokerId, epoch, nowMs, metadataOffset);
		const endsMs = nowMs + this.#config.sessionTimeoutMs;
		if (this.#wake === null || this.#wake.atMs > endsMs) this.#wakeAt(endsMs);
	}
	#fence(brokerId, why) {
		const term = this.#term;
		if (term === null) return;
		term.sessions.end(brokerId);
		const part = fenceBroker(this.#cluster(term), brokerId);
		if (part.records.length === 0) return;
		this.#logEvent("info", "broker fenced", {
			brokerId,
			why
		});
		this.#writePart(term, part);
	}
	#takeOver(term) {
		if (this.#term !== term || term.hasTakenOver) return;
		const { brokers } = term.view;
		const isAwaited = ({ id, epoch, fenced }) => !fenced && !this.#gone.has(id) && !term.sessions.wasHeard(id, epoch);
		if (this.#clock.monotonicMs() < term.takeOverAtMs && [...brokers.values()].some(isAwaited)) {
			term.cancelTakeOverTimer ??= this.#clock.wakeAt(term.takeOverAtMs, () => this.#takeOver(term));
			return;
		}
		term.hasTakenOver = true;
		term.cancelTakeOverTimer?.();
		for (const nodeId of this.#gone) this.#fence(nodeId, "peerGone");
		this.#writePart(term, electLeaderless(this.#cluster(term)));
	}
	#firstRecords(term) {
		const key = "min.insync.replicas";
		if (term.view.configs.get("broker:")?.has(key) === true) return [];
		return [{
			kind: "config",
			resourceType: "broker",
			resourceName: "",
			key,
			value: effectiveBrokerConfig(term.view, this.#config.staticBrokerConfig, null, key) ?? "1"
		}];
	}
	#writePart(term, { records, unfinished }, entryMax) {
		if (!this.#write(term, records, entryMax)) return false;
		const queue = term.unfinishedChanges;
		if (unfinished && !queue.some((other) => isSameChange(other, unfinished))) queue.push(unfinished);
		if (queue.length > 0) this.#cancelTurn ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => this.#writeNextPart());
		return true;
	}
	#writeNextPart() {
		this.#cancelTurn = null;
		const term = this.#term;
		const next = term?.unfinishedChanges.shift();
		if (term === null || next === void 0) return;
		this.#writePart(term, nextPart(this.#cluster(term), next));
	}
	#write(term, records, entryMax = 500) {
		if (this.#term !== term) return false;
		if (records.length === 0) return true;
		const delta = new Delta(term.view);
		for (const record of records) delta.replay(record);
		let endOffset = term.pendingEnd;
		for (let at = 0; at < records.length; at += entryMax) {
			const entry = records.slice(at, at + entryMax);
			const appended = this.#log.append(entry);
			if (appended === null) {
				this.resign();
				return false;
			}
			for (const record of entry) this.#written(term, record, appended.offset);
			endOffset = appended.endOffset;
		}
		term.view = delta.apply(endOffset);
		term.index.update(delta);
		term.pendingEnd = endOffset;
		return true;
	}
	#written(term, record, offset) {
		if (record.kind === "registerBroker") {
			const epoch = record.brokerEpoch;
			assert(epoch === offset, "a broker epoch is the offset of its registration");
		}
		if (record.kind !== "partitionChange") return;
		const { topicId, partition, leader = -1, recovering } = record;
		if (leader !== -1) term.copies.forget(topicId, partition);
		if (recovering !== true) return;
		const phrase = leader === -1 ? "a lost disk had the last whole replica" : "unclean leader elected";
		this.#logEvent("warn", phrase, {
			topicId,
			partition,
			leader
		});
	}
	#wakeAt(atMs) {
		this.#wake?.cancel();
		this.#wake = {
			atMs,
			cancel: this.#clock.wakeAt(atMs, () => this.#onWake(atMs))
		};
	}
	#schedule() {
		const term = this.#term;
		if (term === null) return;
		const atMs = Math.min(term.sessions.nextEndMs, term.nextRebalanceMs);
		this.#wake?.cancel();
		this.#wake = null;
		if (atMs < 1e400) this.#wakeAt(atMs);
	}
	#onWake(dueMs) {
		this.#wake = null;
		const term = this.#term;
		if (term === null) return;
		const nowMs = this.#clock.monotonicMs();
		const lateMs = nowMs - dueMs;
		if (lateMs > this.#config.sessionTimeoutMs * stallPartOfSession) {
			this.#logEvent("warn", "controller stood still", { lateMs });
			term.sessions.restartAll(nowMs);
		}
		for (const brokerId of term.sessions.takeExpired(nowMs)) term.expired.add(brokerId);
		for (const brokerId of term.expired) this.#fence(brokerId, "sessionTimeout");
		term.expired.clear();
		if (nowMs >= term.nextRebalanceMs && this.#term === term) {
			term.nextRebalanceMs = nowMs + this.#config.leaderImbalanceCheckIntervalMs;
			this.#write(term, rebalanceLeaders(this.#cluster(term)));
		}
		this.#schedule();
	}
};
export { Controller };

//# sourceMappingURL=controller.js.map