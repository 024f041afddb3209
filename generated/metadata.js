import { AssertionError, ClusterError, WeakPairs, assert, bool, errorCodes, int, intLists, ints, list, must, nullable, text, texts, unreachable, word } from "./common.js";
import { ProtocolError, Reader, Writer, api, array, codecsOf, int32, int64, int8, nullable as nullable$1, string, struct, tagged, uint16, uuid } from "./protocol.js";
// packages/metadata/src/controller-requests.ts
const outcome = {
	errorCode: int(1),
	errorMessage: nullable(text(2))
};
const partitionOutcome = {
	...outcome,
	topic: text(3),
	partition: int(4)
};
const resourceTypes = ["topic", "broker"];
const voter = {
	clusterId: nullable(text(1)),
	nodeId: int(2),
	directoryId: text(3)
};
const replicaReport = {
	topicId: text(1),
	partition: int(2),
	leaderEpoch: int(3),
	latestEpoch: int(4),
	logEndOffset: int(5),
	isDamaged: bool(6),
	logStartOffset: int(7)
};
const quorumReplica = {
	nodeId: int(1),
	directoryId: text(2),
	host: text(3),
	port: int(4),
	logEndOffset: int(5),
	lastFetchTimestampMs: int(6),
	lastCaughtUpTimestampMs: int(7)
};
const controllerCalls = {
	registerBroker: {
		number: 2,
		request: {
			brokerId: int(1),
			clusterId: text(2),
			incarnationId: text(3),
			endpoints: list(4, {
				listener: text(1),
				host: text(2),
				port: int(3),
				securityProtocol: word(4, [
					"PLAINTEXT",
					"SSL",
					"SASL_PLAINTEXT",
					"SASL_SSL"
				])
			}),
			nodeHost: text(5),
			nodePort: int(6),
			rack: nullable(text(7)),
			logDirs: texts(8),
			previousBrokerEpoch: int(9)
		},
		response: {
			...outcome,
			brokerEpoch: int(3)
		}
	},
	heartbeat: {
		number: 3,
		request: {
			brokerId: int(1),
			brokerEpoch: int(2),
			metadataOffset: int(3),
			wantFence: bool(4),
			wantShutDown: bool(5)
		},
		response: {
			...outcome,
			isCaughtUp: bool(3),
			isFenced: bool(4),
			shouldShutDown: bool(5)
		}
	},
	alterPartition: {
		number: 4,
		request: {
			brokerId: int(1),
			brokerEpoch: int(2),
			partitions: list(3, {
				topicId: text(1),
				partition: int(2),
				leaderEpoch: int(3),
				partitionEpoch: int(4),
				newIsr: list(5, {
					brokerId: int(1),
					brokerEpoch: int(2)
				}),
				recovering: bool(6)
			})
		},
		response: {
			...outcome,
			partitions: list(3, {
				topicId: text(1),
				partition: int(2),
				errorCode: int(3),
				leader: int(4),
				leaderEpoch: int(5),
				isr: ints(6),
				partitionEpoch: int(7)
			})
		}
	},
	replicasDeleted: {
		number: 5,
		request: {
			brokerId: int(1),
			brokerEpoch: int(2),
			topicIds: texts(3)
		},
		response: outcome
	},
	allocateProducerIds: {
		number: 6,
		request: {
			brokerId: int(1),
			brokerEpoch: int(2)
		},
		response: {
			...outcome,
			firstProducerId: int(3),
			count: int(4)
		}
	},
	createTopics: {
		number: 7,
		request: {
			validateOnly: bool(1),
			topics: list(2, {
				name: text(1),
				partitionCount: int(2),
				replicationFactor: int(3),
				assignments: list(4, {
					partition: int(1),
					brokerIds: ints(2)
				}),
				configs: list(5, {
					name: text(1),
					value: nullable(text(2))
				})
			})
		},
		response: { topics: list(1, {
			...outcome,
			name: text(3),
			topicId: text(4),
			partitionCount: int(5),
			replicationFactor: int(6)
		}) }
	},
	deleteTopics: {
		number: 8,
		request: { topics: list(1, {
			name: nullable(text(1)),
			topicId: nullable(text(2))
		}) },
		response: { topics: list(1, {
			...outcome,
			name: nullable(text(3)),
			topicId: text(4)
		}) },
		doneIf: [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, errorCodes.UNKNOWN_TOPIC_ID]
	},
	createPartitions: {
		number: 9,
		request: {
			validateOnly: bool(1),
			topics: list(2, {
				name: text(1),
				count: int(2),
				assignments: nullable(intLists(3))
			})
		},
		response: { topics: list(1, {
			...outcome,
			name: text(3)
		}) }
	},
	alterConfigs: {
		number: 10,
		request: {
			validateOnly: bool(1),
			resources: list(2, {
				resourceType: word(1, resourceTypes),
				resourceName: text(2),
				changes: list(3, {
					name: text(1),
					operation: word(2, [
						"set",
						"delete",
						"append",
						"subtract"
					]),
					value: nullable(text(3))
				})
			})
		},
		response: { resources: list(1, {
			...outcome,
			resourceType: word(3, resourceTypes),
			resourceName: text(4)
		}) }
	},
	electLeaders: {
		number: 11,
		request: {
			kind: word(1, ["preferred", "unclean"]),
			partitions: nullable(list(2, {
				topic: text(1),
				partition: int(2)
			}))
		},
		response: {
			...outcome,
			partitions: list(3, partitionOutcome)
		}
	},
	unregisterBroker: {
		number: 12,
		request: { brokerId: int(1) },
		response: outcome,
		doneIf: [errorCodes.BROKER_ID_NOT_REGISTERED]
	},
	describeQuorum: {
		number: 13,
		request: {},
		response: {
			...outcome,
			leaderId: int(3),
			leaderEpoch: int(4),
			highWatermark: int(5),
			voters: list(6, quorumReplica),
			observers: list(7, quorumReplica)
		}
	},
	alterPartitionReassignments: {
		number: 15,
		request: {
			allowReplicationFactorChange: bool(1),
			partitions: list(2, {
				topic: text(1),
				partition: int(2),
				replicas: nullable(ints(3))
			})
		},
		response: {
			...outcome,
			partitions: list(3, partitionOutcome)
		}
	},
	addRaftVoter: {
		number: 16,
		request: {
			...voter,
			host: text(4),
			port: int(5),
			waitsForCommit: bool(6)
		},
		response: outcome,
		doneIf: [errorCodes.DUPLICATE_VOTER]
	},
	removeRaftVoter: {
		number: 17,
		request: voter,
		response: outcome,
		doneIf: [errorCodes.VOTER_NOT_FOUND]
	},
	reportReplicas: {
		number: 18,
		request: {
			brokerId: int(1),
			brokerEpoch: int(2),
			partitions: list(3, replicaReport)
		},
		response: outcome
	}
};
// packages/metadata/src/local-changes.ts
function localChangesOf(brokerId, base, view, changes) {
	const leaders = [];
	const followers = [];
	const deletes = [];
	for (const [topicId, partitions] of changes.partitions) {
		const before = base.topicsById.get(topicId);
		const after = view.topicsById.get(topicId);
		if (after === void 0) continue;
		for (const partition of partitions) {
			const old = before?.partitions[partition];
			const image = after.partitions[partition];
			if (image === void 0) continue;
			if (image.replicas.includes(brokerId)) {
				const local = {
					topicId,
					topicName: after.name,
					image
				};
				if (image.leader === brokerId) leaders.push(local);
				else followers.push(local);
			} else if (old?.replicas.includes(brokerId) === true) deletes.push({
				topicId,
				topicName: after.name,
				partition
			});
		}
	}
	for (const [topicId, topic] of changes.removedTopics) for (const { partition, replicas } of topic.partitions) if (replicas.includes(brokerId)) deletes.push({
		topicId,
		topicName: topic.name,
		partition
	});
	const deletions = [];
	for (const key of changes.deletions) {
		const deletion = view.deletions.get(key);
		if (deletion?.brokerId === brokerId && deletion.state === "started") deletions.push(deletion);
	}
	return {
		leaders,
		followers,
		deletes,
		deletions
	};
}
// packages/metadata/src/persistent-map.ts
const bitsPerLevel = 5;
const levelMask = 31;
function hashOf(key) {
	let hash = 0x811c9dc5;
	if (typeof key === "number") hash = Math.imul(hash ^ (key | 0), 16777619) ^ Math.trunc(key / 4294967296);
	else for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 16777619);
	hash = Math.imul(hash ^ hash >>> 16, 0x85ebca6b);
	hash = Math.imul(hash ^ hash >>> 13, 0xc2b2ae35);
	return (hash ^ hash >>> 16) >>> 0;
}
const bitAt = (hash, shift) => 1 << (hash >>> shift & levelMask);
function rank(bitmap, bit) {
	let below = bitmap & bit - 1;
	below -= below >>> 1 & 0x55555555;
	below = (below & 858993459) + (below >>> 2 & 858993459);
	return (below + (below >>> 4) & 0xf0f0f0f) * 16843009 >>> 24;
}
const compareLeaves = (a, b) => a.key < b.key ? -1 : a.key > b.key ? 1 : 0;
function* leavesOf(slot) {
	switch (slot.kind) {
		case "leaf":
			yield slot;
			return;
		case "collision":
			yield* slot.leaves;
			return;
		case "branch": for (const child of slot.slots) yield* leavesOf(child);
	}
}
const emptyBranch = {
	kind: "branch",
	owner: null,
	bitmap: 0,
	slots: []
};
var TrieMap = class {
	root;
	count;
	constructor(root, count) {
		this.root = root;
		this.count = count;
	}
	get size() {
		return this.count;
	}
	#leaf(key) {
		const hash = hashOf(key);
		let slot = this.root;
		for (let shift = 0; slot !== void 0 && slot.kind === "branch"; shift += bitsPerLevel) {
			const bit = bitAt(hash, shift);
			slot = (slot.bitmap & bit) === 0 ? void 0 : slot.slots[rank(slot.bitmap, bit)];
		}
		if (slot === void 0) return void 0;
		if (slot.kind === "leaf") return slot.key === key ? slot : void 0;
		return slot.kind === "collision" ? slot.leaves.find((leaf) => leaf.key === key) : void 0;
	}
	get(key) {
		return this.#leaf(key)?.value;
	}
	has(key) {
		return this.#leaf(key) !== void 0;
	}
	*keys() {
		for (const leaf of leavesOf(this.root)) yield leaf.key;
	}
	*values() {
		for (const leaf of leavesOf(this.root)) yield leaf.value;
	}
	*entries() {
		for (const leaf of leavesOf(this.root)) yield [leaf.key, leaf.value];
	}
	[Symbol.iterator]() {
		return this.entries();
	}
};
var PersistentMap = class PersistentMap extends TrieMap {
	static empty() {
		return new PersistentMap(emptyBranch, 0);
	}
	static from(entries) {
		const editor = PersistentMap.empty().edit();
		for (const [key, value] of entries) editor.set(key, value);
		return editor.freeze();
	}
	edit() {
		return new MapEditor(this, this.root, this.count);
	}
};
var MapEditor = class extends TrieMap {
	#owner = {};
	#frozen;
	#frozenRoot;
	constructor(base, root, count) {
		super(root, count);
		this.#frozen = base;
		this.#frozenRoot = root;
	}
	set(key, value) {
		const leaf = {
			kind: "leaf",
			hash: hashOf(key),
			key,
			value
		};
		this.root = this.#setIn(this.root, 0, leaf);
	}
	delete(key) {
		const before = this.count;
		const left = this.#deleteIn(this.root, 0, hashOf(key), key);
		if (left === void 0) this.root = emptyBranch;
		else if (left.kind === "branch") this.root = left;
		else this.root = this.#branch(bitAt(left.hash, 0), [left]);
		return this.count < before;
	}
	freeze() {
		if (this.root !== this.#frozenRoot) {
			this.#frozenRoot = this.root;
			this.#frozen = new PersistentMap(this.root, this.count);
			this.#owner = {};
		}
		return this.#frozen;
	}
	#branch(bitmap, slots) {
		return {
			kind: "branch",
			owner: this.#owner,
			bitmap,
			slots
		};
	}
	#own(branch) {
		return branch.owner === this.#owner ? branch : this.#branch(branch.bitmap, branch.slots.slice());
	}
	#setIn(branch, shift, leaf) {
		const bit = bitAt(leaf.hash, shift);
		const at = rank(branch.bitmap, bit);
		if ((branch.bitmap & bit) === 0) {
			const own = this.#own(branch);
			own.bitmap |= bit;
			own.slots.splice(at, 0, leaf);
			this.count++;
			return own;
		}
		const old = branch.slots[at];
		const next = old.kind === "branch" ? this.#setIn(old, shift + bitsPerLevel, leaf) : this.#join(old, leaf, shift);
		if (next === old) return branch;
		const own = this.#own(branch);
		own.slots[at] = next;
		return own;
	}
	#join(tip, leaf, shift) {
		if (tip.hash !== leaf.hash) {
			this.count++;
			return this.#split(tip, leaf, shift + bitsPerLevel);
		}
		if (tip.kind === "leaf" && tip.key === leaf.key) return tip.value === leaf.value ? tip : leaf;
		const others = (tip.kind === "leaf" ? [tip] : tip.leaves).filter((other) => other.key !== leaf.key);
		if (tip.kind === "leaf" || others.length === tip.leaves.length) this.count++;
		return {
			kind: "collision",
			hash: leaf.hash,
			leaves: [...others, leaf].toSorted(compareLeaves)
		};
	}
	#split(a, b, shift) {
		const bitA = bitAt(a.hash, shift);
		const bitB = bitAt(b.hash, shift);
		if (bitA === bitB) return this.#branch(bitA, [this.#split(a, b, shift + bitsPerLevel)]);
		return this.#branch(bitA | bitB, bitA >>> 0 < bitB >>> 0 ? [a, b] : [b, a]);
	}
	#deleteIn(branch, shift, hash, key) {
		const bit = bitAt(hash, shift);
		if ((branch.bitmap & bit) === 0) return branch;
		const at = rank(branch.bitmap, bit);
		const old = branch.slots[at];
		const left = old.kind === "branch" ? this.#deleteIn(old, shift + bitsPerLevel, hash, key) : this.#deleteTip(old, key);
		if (left === old) return branch;
		const own = this.#own(branch);
		if (left !== void 0) own.slots[at] = left;
		else {
			own.bitmap &= ~bit;
			own.slots.splice(at, 1);
		}
		if (own.slots.length === 0) return void 0;
		const only = own.slots[0];
		return own.slots.length === 1 && only.kind !== "branch" ? only : own;
	}
	#deleteTip(tip, key) {
		if (tip.kind === "leaf") {
			if (tip.key !== key) return tip;
			this.count--;
			return;
		}
		const leaves = tip.leaves.filter((leaf) => leaf.key !== key);
		if (leaves.length === tip.leaves.length) return tip;
		this.count--;
		return leaves.length === 1 ? leaves[0] : {
			...tip,
			leaves
		};
	}
};
// packages/metadata/src/image.ts
const emptyImage = Object.freeze({
	endOffset: 0,
	brokers: PersistentMap.empty(),
	topicsById: PersistentMap.empty(),
	topicsByName: PersistentMap.empty(),
	configs: PersistentMap.empty(),
	nextProducerId: 0,
	deletions: PersistentMap.empty()
});
const noConfigs = new Map();
const configKey = (resourceType, resourceName) => `${resourceType}:${resourceName}`;
const partitionOf = (image, topicId, partition) => image.topicsById.get(topicId)?.partitions[partition];
const editorOf = (map) => (map instanceof PersistentMap ? map : PersistentMap.from(map)).edit();
// packages/metadata/src/transitions.ts
function isLegal(table, from, to) {
	return table[to].includes(from);
}
function legalPath(table, from, to, end) {
	if (from === to) return [];
	const states = Object.keys(table);
	const pathTo = new Map([[from, []]]);
	const queue = [from];
	for (let at = 0; at < queue.length; at++) {
		const here = queue[at];
		const path = pathTo.get(here);
		for (const next of states) {
			if (pathTo.has(next) || !isLegal(table, here, next)) continue;
			if (next === to) return [...path, next];
			if (next === end) continue;
			pathTo.set(next, [...path, next]);
			queue.push(next);
		}
	}
	return null;
}
function legalPaths(table, end) {
	const states = Object.keys(table);
	const paths = new Map();
	for (const from of states) {
		const pathsFrom = new Map();
		for (const to of states) {
			const path = legalPath(table, from, to, end);
			if (path !== null) pathsFrom.set(to, path);
		}
		paths.set(from, pathsFrom);
	}
	return (from, to) => {
		const path = paths.get(from)?.get(to);
		if (path === void 0) assert(false, `illegal transition from ${from} to ${to}`);
		return path;
	};
}
// packages/metadata/src/replica-states.ts
const replicaTransitions = Object.freeze({
	new: Object.freeze(["nonExistent"]),
	online: Object.freeze([
		"new",
		"online",
		"offline",
		"deletionIneligible"
	]),
	offline: Object.freeze([
		"new",
		"online",
		"offline",
		"deletionIneligible"
	]),
	deletionStarted: Object.freeze(["offline"]),
	deletionSuccessful: Object.freeze(["deletionStarted"]),
	deletionIneligible: Object.freeze(["offline", "deletionStarted"]),
	nonExistent: Object.freeze(["deletionSuccessful"])
});
const replicaPath = legalPaths(replicaTransitions, "nonExistent");
const deletionKey = (topicId, brokerId) => `${topicId}/${brokerId}`;
function replicaStateOfDeletion(deletion) {
	switch (deletion.state) {
		case "started": return "deletionStarted";
		case "ineligible": return "deletionIneligible";
		case "successful": return "deletionSuccessful";
	}
}
const isBrokerActive = (broker) => broker !== void 0 && !broker.fenced && !broker.inControlledShutdown;
function derivedReplicaState(partition, brokerId, broker) {
	if (partition === void 0 || !partition.replicas.includes(brokerId)) return "nonExistent";
	if (partition.isr.length === 0) return "new";
	return isBrokerActive(broker) ? "online" : "offline";
}
function deletionPath(from, to) {
	const path = replicaPath(from, to);
	const unsaid = path.slice(0, -1);
	assert(path.length > 0 && unsaid.every((state) => state === "offline"), `illegal transition from ${from} to ${to}`);
	return path;
}
// packages/metadata/src/shared.ts
var Shared = class {
	#countMax;
	#byContent = new Map();
	constructor(countMax) {
		this.#countMax = countMax;
	}
	get(content, make) {
		let value = this.#byContent.get(content);
		if (value === void 0) {
			if (this.#byContent.size >= this.#countMax) this.#byContent.clear();
			value = make();
			this.#byContent.set(content, value);
		}
		return value;
	}
};
const lists = new Shared(4096);
const overrideMaps = new Shared(1024);
const none = [];
function sharedIds(ids, before = none) {
	if (ids.length === 0) return none;
	return ids === before ? before : lists.get(ids.join(), () => ids.slice());
}
function sharedOverrides(overrides) {
	const entries = [...overrides].sort(([a], [b]) => a < b ? -1 : 1);
	return overrideMaps.get(JSON.stringify(entries), () => new Map(entries));
}
// packages/metadata/src/partition-rules.ts
const eligibleFields = (elr = [], lastKnownElr = []) => ({
	...elr.length === 0 ? {} : { elr },
	...lastKnownElr.length === 0 ? {} : { lastKnownElr }
});
function newPartition(record) {
	return {
		partition: record.partition,
		replicas: sharedIds(record.replicas),
		isr: sharedIds(record.isr),
		addingReplicas: sharedIds(record.addingReplicas),
		removingReplicas: sharedIds(record.removingReplicas),
		leader: record.leader,
		leaderEpoch: record.leaderEpoch,
		partitionEpoch: record.partitionEpoch,
		recovering: record.recovering,
		...eligibleFields(record.elr, record.lastKnownElr)
	};
}
function changedPartition(before, record) {
	return {
		partition: before.partition,
		replicas: sharedIds(record.replicas ?? before.replicas, before.replicas),
		isr: sharedIds(record.isr ?? before.isr, before.isr),
		addingReplicas: sharedIds(record.addingReplicas ?? before.addingReplicas, before.addingReplicas),
		removingReplicas: sharedIds(record.removingReplicas ?? before.removingReplicas, before.removingReplicas),
		leader: record.leader ?? before.leader,
		leaderEpoch: record.leader === void 0 ? before.leaderEpoch : before.leaderEpoch + 1,
		partitionEpoch: before.partitionEpoch + 1,
		recovering: record.recovering ?? before.recovering,
		...eligibleFields(record.elr ?? before.elr, record.lastKnownElr ?? before.lastKnownElr)
	};
}
const isSubset = (part, whole) => part.every((id, at) => whole.includes(id) && part.indexOf(id) === at);
function checkPartition(topicName, partition, view) {
	const { replicas, isr, leader, elr = [], lastKnownElr = [] } = partition;
	const rule = (holds, before, after) => {
		if (!holds) assert(false, `${before}${topicName}-${partition.partition}${after}`);
	};
	const isActive = (id) => isBrokerActive(view.brokers.get(id));
	rule(replicas.length > 0, "", " has replicas");
	rule(isSubset(replicas, replicas), "", " has each replica once");
	rule(isSubset(isr, replicas), "the ISR of ", " is part of its replicas");
	rule(isSubset(elr, replicas), "the ELR of ", " is part of its replicas");
	rule(!elr.some((id) => isr.includes(id)), "the ELR of ", " is disjoint from its ISR");
	rule(isSubset(lastKnownElr, replicas), "the last known ELR of ", " is part of its replicas");
	rule(isSubset(partition.addingReplicas, replicas), "", " adds replicas it has");
	rule(isSubset(partition.removingReplicas, replicas), "", " removes replicas it has");
	rule(partition.removingReplicas.length < replicas.length, "", " keeps a replica");
	if (leader === -1) return;
	rule(isr.includes(leader), "the leader of ", " is in its ISR");
	rule(isr.every(isActive), "the ISR of ", " is unfenced and not shutting down");
}
// packages/metadata/src/partition-states.ts
const partitionTransitions = Object.freeze({
	new: Object.freeze(["nonExistent"]),
	online: Object.freeze([
		"new",
		"online",
		"offline"
	]),
	offline: Object.freeze([
		"new",
		"online",
		"offline"
	]),
	nonExistent: Object.freeze(["offline"])
});
const isLegalPartitionTransition = (from, to) => isLegal(partitionTransitions, from, to);
const partitionPath = legalPaths(partitionTransitions, "nonExistent");
function partitionStateOf(partition) {
	if (partition === void 0) return "nonExistent";
	if (partition.leader !== -1) return "online";
	return partition.isr.length === 0 ? "new" : "offline";
}
// packages/metadata/src/state-change-log.ts
var StateChangeLog = class {
	#tell;
	constructor(listener = null) {
		this.#tell = listener;
	}
	broker(brokerId, before, after) {
		const from = isBrokerActive(before) ? "online" : "offline";
		const to = isBrokerActive(after) ? "online" : "offline";
		if (from !== to) this.#tell?.({
			kind: "replicasOfBroker",
			brokerId,
			from,
			to
		});
	}
	partition(topic, before, after, view) {
		this.#partitionHops(topic, before, after);
		const gone = before?.replicas.filter((id) => !after.replicas.includes(id)) ?? [];
		for (const brokerId of [...after.replicas, ...gone]) {
			const broker = view.brokers.get(brokerId);
			const from = derivedReplicaState(before, brokerId, broker);
			const to = derivedReplicaState(after, brokerId, broker);
			const path = replicaPath(from, to);
			if (path.length === 0 || this.#tell === null) continue;
			const { partition } = after;
			const name = {
				topicId: topic.id,
				topicName: topic.name,
				partition,
				brokerId
			};
			this.#replicaHops(name, from, path);
		}
	}
	topicRemoved(topic, view) {
		for (const partition of topic.partitions) {
			for (const brokerId of partition.replicas) {
				const from = derivedReplicaState(partition, brokerId, view.brokers.get(brokerId));
				const name = {
					topicId: topic.id,
					topicName: topic.name,
					partition: partition.partition,
					brokerId
				};
				this.#replicaHops(name, from, replicaPath(from, "offline"));
			}
			let from = partitionStateOf(partition);
			for (const to of partitionPath(from, "nonExistent")) {
				this.#tellPartition(topic, partition, from, to);
				from = to;
			}
		}
	}
	deletion(deletion, from, to) {
		const path = deletionPath(from, to);
		const { topicId, topicName, brokerId } = deletion;
		for (const partition of deletion.partitions) this.#replicaHops({
			topicId,
			topicName,
			partition,
			brokerId
		}, from, path);
	}
	#partitionHops(topic, before, after) {
		let from = partitionStateOf(before);
		const target = partitionStateOf(after);
		if (from === target && before?.leaderEpoch !== after.leaderEpoch) {
			assert(isLegalPartitionTransition(from, target), `no election in state ${from}`);
			this.#tellPartition(topic, after, from, target);
		}
		for (const to of partitionPath(from, target)) {
			this.#tellPartition(topic, after, from, to);
			from = to;
		}
	}
	#tellPartition(topic, { partition, leader, leaderEpoch, isr }, from, to) {
		if (this.#tell === null) return;
		const { id: topicId, name: topicName } = topic;
		this.#tell({
			kind: "partition",
			topicId,
			topicName,
			partition,
			from,
			to,
			leader,
			leaderEpoch,
			isr
		});
	}
	#replicaHops(name, start, path) {
		let from = start;
		for (const to of path) {
			this.#tell?.({
				kind: "replica",
				...name,
				from,
				to
			});
			from = to;
		}
	}
};
// packages/metadata/src/delta.ts
var LiveView = class {
	endOffset;
	brokers;
	topicsById;
	topicsByName;
	configs;
	nextProducerId;
	deletions;
	constructor(base) {
		this.endOffset = base.endOffset;
		this.brokers = editorOf(base.brokers);
		this.topicsById = editorOf(base.topicsById);
		this.topicsByName = editorOf(base.topicsByName);
		this.configs = editorOf(base.configs);
		this.nextProducerId = base.nextProducerId;
		this.deletions = editorOf(base.deletions);
	}
	freeze(endOffset) {
		return Object.freeze({
			endOffset,
			brokers: this.brokers.freeze(),
			topicsById: this.topicsById.freeze(),
			topicsByName: this.topicsByName.freeze(),
			configs: this.configs.freeze(),
			nextProducerId: this.nextProducerId,
			deletions: this.deletions.freeze()
		});
	}
};
var Delta = class Delta {
	base;
	#live;
	#log;
	#changes = {
		topics: new Set(),
		partitions: new Map(),
		removedTopics: new Map(),
		brokers: new Set(),
		configs: new Set(),
		deletions: new Set()
	};
	#builders = new Map();
	#undecided = new Map();
	#image = null;
	constructor(base, listener) {
		this.base = base;
		this.#live = new LiveView(base);
		this.#log = new StateChangeLog(listener);
	}
	get changedTopics() {
		return this.#changes.topics;
	}
	get changedPartitions() {
		return this.#changes.partitions;
	}
	get removedTopics() {
		return this.#changes.removedTopics;
	}
	get changedBrokers() {
		return this.#changes.brokers;
	}
	get changedConfigs() {
		return this.#changes.configs;
	}
	get changedDeletions() {
		return this.#changes.deletions;
	}
	get view() {
		return this.#image ?? this.#live;
	}
	replay(record) {
		assert(this.#image === null, "a delta takes no record after it was applied");
		switch (record.kind) {
			case "registerBroker": return this.#registerBroker(record);
			case "unregisterBroker": return this.#unregisterBroker(record.brokerId, record.brokerEpoch);
			case "brokerChange": return this.#changeBroker(record);
			case "topic": return this.#createTopic(record.topicId, record.name);
			case "removeTopic": return this.#removeTopic(record.topicId);
			case "partition": return this.#createPartition(record.topicId, newPartition(record));
			case "partitionChange": return this.#changePartition(record);
			case "config": return this.#changeConfig(record);
			case "producerIds":
				assert(record.nextProducerId > this.#live.nextProducerId, "producer ids are given out once");
				this.#live.nextProducerId = record.nextProducerId;
				return;
			case "replicaDeletion": return this.#changeDeletion(record);
			case "noOp": return;
			default: unreachable(record);
		}
	}
	apply(endOffset) {
		assert(endOffset >= this.base.endOffset, "the metadata log does not go back");
		if (this.#image === null) {
			assert(this.#undecided.size === 0, "each replica of a removed topic has a deletion state");
			this.#builders.clear();
			this.#image = this.#live.freeze(endOffset);
		}
		assert(this.#image.endOffset === endOffset, "a delta is applied once");
		return this.#image;
	}
	localChanges(brokerId) {
		return localChangesOf(brokerId, this.base, this.view, this.#changes);
	}
	static of(base, image, changes) {
		const delta = new Delta(base);
		delta.#changes = changes;
		delta.#image = image;
		return delta;
	}
	#registerBroker(record) {
		const { kind: _kind, brokerId, brokerEpoch, ...rest } = record;
		const before = this.#live.brokers.get(brokerId);
		assert(before === void 0 || before.epoch < brokerEpoch, "a broker epoch grows with each registration");
		this.#setBroker({
			id: brokerId,
			epoch: brokerEpoch,
			...rest,
			fenced: true,
			inControlledShutdown: false
		});
	}
	#unregisterBroker(brokerId, brokerEpoch) {
		const before = must(this.#live.brokers.get(brokerId), `broker ${brokerId} is registered`);
		assert(before.epoch === brokerEpoch, "a broker is unregistered in its own epoch");
		this.#live.brokers.delete(brokerId);
		this.#changes.brokers.add(brokerId);
		this.#log.broker(brokerId, before, void 0);
	}
	#changeBroker(record) {
		const before = must(this.#live.brokers.get(record.brokerId), `broker ${record.brokerId} is registered`);
		assert(before.epoch === record.brokerEpoch, "a broker changes in its own epoch");
		this.#setBroker({
			...before,
			fenced: record.fenced ?? before.fenced,
			inControlledShutdown: record.inControlledShutdown ?? before.inControlledShutdown
		});
	}
	#setBroker(broker) {
		const before = this.#live.brokers.get(broker.id);
		this.#live.brokers.set(broker.id, broker);
		this.#changes.brokers.add(broker.id);
		this.#log.broker(broker.id, before, broker);
	}
	#createTopic(topicId, name) {
		assert(!this.#live.topicsById.has(topicId), `topic id ${topicId} is used once`);
		assert(!this.#live.topicsByName.has(name), `topic ${name} exists once`);
		this.#setTopic({
			id: topicId,
			name,
			partitions: []
		});
	}
	#setTopic(topic) {
		this.#builders.set(topic.id, topic);
		this.#live.topicsById.set(topic.id, topic);
		this.#live.topicsByName.set(topic.name, topic);
		this.#changes.topics.add(topic.id);
	}
	#builder(topicId) {
		const own = this.#builders.get(topicId);
		if (own !== void 0) return own;
		const topic = must(this.#live.topicsById.get(topicId), `topic ${topicId} exists`);
		const copy = {
			id: topic.id,
			name: topic.name,
			partitions: topic.partitions.slice()
		};
		this.#setTopic(copy);
		return copy;
	}
	#removeTopic(topicId) {
		const topic = must(this.#live.topicsById.get(topicId), `topic ${topicId} exists`);
		this.#log.topicRemoved(topic, this.#live);
		for (const { partition, replicas } of topic.partitions) for (const brokerId of replicas) {
			const key = deletionKey(topicId, brokerId);
			const known = this.#undecided.get(key);
			if (known === void 0) this.#undecided.set(key, [partition]);
			else known.push(partition);
		}
		const known = this.base.topicsById.get(topicId);
		if (known !== void 0) this.#changes.removedTopics.set(topicId, known);
		this.#builders.delete(topicId);
		this.#changes.topics.delete(topicId);
		this.#changes.partitions.delete(topicId);
		this.#live.topicsById.delete(topicId);
		this.#live.topicsByName.delete(topic.name);
		const overrides = configKey("topic", topic.name);
		if (this.#live.configs.delete(overrides)) this.#changes.configs.add(overrides);
	}
	#createPartition(topicId, partition) {
		const topic = this.#builder(topicId);
		assert(partition.partition === topic.partitions.length, "partitions are numbered without gaps");
		checkPartition(topic.name, partition, this.#live);
		topic.partitions.push(partition);
		addTo(this.#changes.partitions, topicId, partition.partition);
		this.#log.partition(topic, void 0, partition, this.#live);
	}
	#changePartition(record) {
		const topic = this.#builder(record.topicId);
		const before = must(topic.partitions[record.partition], `${topic.name}-${record.partition} exists`);
		const after = changedPartition(before, record);
		checkPartition(topic.name, after, this.#live);
		topic.partitions[record.partition] = after;
		addTo(this.#changes.partitions, topic.id, record.partition);
		this.#log.partition(topic, before, after, this.#live);
	}
	#changeConfig(record) {
		if (record.resourceType === "topic") assert(this.#live.topicsByName.has(record.resourceName), `topic ${record.resourceName} exists`);
		const key = configKey(record.resourceType, record.resourceName);
		const overrides = new Map(this.#live.configs.get(key) ?? noConfigs);
		if (record.value === null) overrides.delete(record.key);
		else overrides.set(record.key, record.value);
		if (overrides.size === 0) this.#live.configs.delete(key);
		else this.#live.configs.set(key, sharedOverrides(overrides));
		this.#changes.configs.add(key);
	}
	#changeDeletion(record) {
		const key = deletionKey(record.topicId, record.brokerId);
		const before = this.#live.deletions.get(key);
		const partitions = before?.partitions ?? this.#undecided.get(key);
		assert(partitions !== void 0, `${key} belongs to a removed topic`);
		const isSame = partitions.length === record.partitions.length && partitions.every((partition, at) => partition === record.partitions[at]);
		assert(isSame, "a deletion keeps its partitions");
		const from = before === void 0 ? "offline" : replicaStateOfDeletion(before);
		const { kind: _kind, state, ...rest } = record;
		if (state === "nonExistent") {
			this.#log.deletion(rest, from, state);
			this.#live.deletions.delete(key);
		} else {
			const deletion = {
				...rest,
				state
			};
			this.#log.deletion(rest, from, replicaStateOfDeletion(deletion));
			this.#live.deletions.set(key, deletion);
		}
		this.#undecided.delete(key);
		this.#changes.deletions.add(key);
	}
};
function addTo(sets, key, value) {
	const set = sets.get(key);
	if (set === void 0) sets.set(key, new Set([value]));
	else set.add(value);
}
// packages/metadata/src/delta-between.ts
function changedKeys(from, to, isSame) {
	const changed = new Set();
	for (const [key, value] of to) {
		const before = from.get(key);
		if (before === void 0 || before !== value && !isSame(before, value)) changed.add(key);
	}
	for (const key of from.keys()) if (!to.has(key)) changed.add(key);
	return changed;
}
function isSameText(a, b) {
	if (a.size !== b.size) return false;
	for (const [key, value] of a) if (b.get(key) !== value) return false;
	return true;
}
function changedPartitions(before, after) {
	const changed = new Set();
	if (before === after) return changed;
	for (const { partition, partitionEpoch } of after.partitions) if (before?.partitions[partition]?.partitionEpoch !== partitionEpoch) changed.add(partition);
	return changed;
}
function deltaBetween(from, to) {
	const topics = new Set();
	const partitions = new Map();
	const removedTopics = new Map();
	for (const [id, topic] of to.topicsById) {
		const before = from.topicsById.get(id);
		const changed = changedPartitions(before, topic);
		if (before !== void 0 && changed.size === 0) continue;
		topics.add(id);
		partitions.set(id, changed);
	}
	for (const [id, topic] of from.topicsById) if (!to.topicsById.has(id)) removedTopics.set(id, topic);
	return Delta.of(from, to, {
		topics,
		partitions,
		removedTopics,
		brokers: changedKeys(from.brokers, to.brokers, (a, b) => a.epoch === b.epoch && a.fenced === b.fenced && a.inControlledShutdown === b.inControlledShutdown),
		configs: changedKeys(from.configs, to.configs, isSameText),
		deletions: changedKeys(from.deletions, to.deletions, (a, b) => a.state === b.state)
	});
}
// packages/metadata/src/record-schemas.ts
const record = (key, name, fields) => api({
	key,
	name,
	versions: "0",
	flexible: "0+",
	request: fields,
	response: {}
});
const brokerIds = array(int32);
const registerBroker = record(0, "RegisterBroker", {
	brokerId: int32,
	brokerEpoch: int64,
	incarnationId: uuid,
	endpoints: array(struct({
		listener: string,
		host: string,
		port: uint16,
		securityProtocol: int8
	})),
	nodeHost: string,
	nodePort: uint16,
	rack: nullable$1(string),
	logDirs: array(uuid)
});
const unregisterBroker = record(1, "UnregisterBroker", {
	brokerId: int32,
	brokerEpoch: int64
});
const brokerChange = record(17, "BrokerChange", {
	brokerId: int32,
	brokerEpoch: int64,
	fenced: int8,
	inControlledShutdown: int8
});
const topic = record(2, "Topic", {
	topicId: uuid,
	name: string
});
const removeTopic = record(9, "RemoveTopic", { topicId: uuid });
const partition = record(3, "Partition", {
	topicId: uuid,
	partition: int32,
	replicas: brokerIds,
	isr: brokerIds,
	addingReplicas: brokerIds,
	removingReplicas: brokerIds,
	leader: int32,
	leaderEpoch: int32,
	partitionEpoch: int32,
	recovering: int8,
	elr: tagged(0, "0+", nullable$1(brokerIds)),
	lastKnownElr: tagged(1, "0+", nullable$1(brokerIds))
});
const partitionChange = record(5, "PartitionChange", {
	topicId: uuid,
	partition: int32,
	leader: tagged(0, "0+", int32, -2),
	isr: tagged(1, "0+", nullable$1(brokerIds)),
	replicas: tagged(2, "0+", nullable$1(brokerIds)),
	addingReplicas: tagged(3, "0+", nullable$1(brokerIds)),
	removingReplicas: tagged(4, "0+", nullable$1(brokerIds)),
	recovering: tagged(5, "0+", int8, -1),
	elr: tagged(6, "0+", nullable$1(brokerIds)),
	lastKnownElr: tagged(7, "0+", nullable$1(brokerIds))
});
const config = record(4, "Config", {
	resourceType: int8,
	resourceName: string,
	key: string,
	value: nullable$1(string)
});
const producerIds = record(15, "ProducerIds", {
	brokerId: int32,
	nextProducerId: int64
});
const replicaDeletion = record(100, "ReplicaDeletion", {
	topicId: uuid,
	topicName: string,
	brokerId: int32,
	partitions: array(int32),
	state: int8
});
const noOp = record(20, "NoOp", {});
// packages/metadata/src/record-codec.ts
const frameVersion = 0;
const recordVersion = 0;
const securityProtocols = [
	"PLAINTEXT",
	"SSL",
	"SASL_PLAINTEXT",
	"SASL_SSL"
];
const deletionStates = [
	"started",
	"ineligible",
	"successful",
	"nonExistent"
];
const topicType = 2;
const brokerType = 4;
const flagToWire = (flag) => flag === null || flag === void 0 ? -1 : flag ? 1 : 0;
const flagFromWire = (flag) => flag < 0 ? null : flag === 1;
const optional = (key, value) => value === null ? {} : { [key]: value };
function codec(schema, toWire, fromWire) {
	const body = codecsOf(schema).request(recordVersion);
	return {
		key: schema.key,
		encode: (writer, record) => body.encode(writer, toWire(record)),
		decode: (reader) => fromWire(body.decode(reader))
	};
}
const codecs = {
	registerBroker: codec(registerBroker, (record) => ({
		...record,
		endpoints: record.endpoints.map((endpoint) => ({
			...endpoint,
			securityProtocol: securityProtocols.indexOf(endpoint.securityProtocol)
		}))
	}), (value) => ({
		kind: "registerBroker",
		...value,
		endpoints: value.endpoints.map((endpoint) => ({
			...endpoint,
			securityProtocol: known(securityProtocols, endpoint.securityProtocol, "security protocol")
		}))
	})),
	unregisterBroker: codec(unregisterBroker, (record) => record, (value) => ({
		kind: "unregisterBroker",
		...value
	})),
	brokerChange: codec(brokerChange, (record) => ({
		...record,
		fenced: flagToWire(record.fenced),
		inControlledShutdown: flagToWire(record.inControlledShutdown)
	}), (value) => ({
		kind: "brokerChange",
		...value,
		fenced: flagFromWire(value.fenced),
		inControlledShutdown: flagFromWire(value.inControlledShutdown)
	})),
	topic: codec(topic, (record) => record, (value) => ({
		kind: "topic",
		...value
	})),
	removeTopic: codec(removeTopic, (record) => record, (value) => ({
		kind: "removeTopic",
		...value
	})),
	partition: codec(partition, (record) => ({
		...record,
		recovering: flagToWire(record.recovering),
		elr: record.elr ?? null,
		lastKnownElr: record.lastKnownElr ?? null
	}), ({ elr, lastKnownElr, ...value }) => ({
		kind: "partition",
		...value,
		recovering: value.recovering === 1,
		...optional("elr", elr),
		...optional("lastKnownElr", lastKnownElr)
	})),
	partitionChange: codec(partitionChange, (record) => ({
		topicId: record.topicId,
		partition: record.partition,
		leader: record.leader ?? -2,
		isr: record.isr ?? null,
		replicas: record.replicas ?? null,
		addingReplicas: record.addingReplicas ?? null,
		removingReplicas: record.removingReplicas ?? null,
		recovering: flagToWire(record.recovering),
		elr: record.elr ?? null,
		lastKnownElr: record.lastKnownElr ?? null
	}), (value) => ({
		kind: "partitionChange",
		topicId: value.topicId,
		partition: value.partition,
		...value.leader === -2 ? {} : { leader: value.leader },
		...optional("isr", value.isr),
		...optional("replicas", value.replicas),
		...optional("addingReplicas", value.addingReplicas),
		...optional("removingReplicas", value.removingReplicas),
		...optional("recovering", flagFromWire(value.recovering)),
		...optional("elr", value.elr),
		...optional("lastKnownElr", value.lastKnownElr)
	})),
	config: codec(config, (record) => ({
		...record,
		resourceType: record.resourceType === "topic" ? topicType : brokerType
	}), (value) => ({
		kind: "config",
		...value,
		resourceType: value.resourceType === topicType ? "topic" : "broker"
	})),
	producerIds: codec(producerIds, (record) => record, (value) => ({
		kind: "producerIds",
		...value
	})),
	replicaDeletion: codec(replicaDeletion, (record) => ({
		...record,
		state: deletionStates.indexOf(record.state)
	}), (value) => ({
		kind: "replicaDeletion",
		...value,
		state: known(deletionStates, value.state, "deletion state")
	})),
	noOp: codec(noOp, () => ({}), () => ({ kind: "noOp" }))
};
const codecByKey = new Map(Object.values(codecs).map((each) => [each.key, each]));
function known(values, at, what) {
	const value = values[at];
	if (value === void 0) throw new ProtocolError(`unknown ${what} ${at}`);
	return value;
}
function encodeRecords(records) {
	const writer = new Writer();
	writer.uvarint(frameVersion);
	writer.uvarint(records.length);
	for (const record of records) {
		const codecOfKind = codecs[record.kind];
		writer.uvarint(codecOfKind.key);
		writer.uvarint(recordVersion);
		codecOfKind.encode(writer, record);
	}
	return writer.finishOne();
}
function decodeRecords(payload) {
	const reader = new Reader(payload, 0, payload.length, payload.length);
	try {
		if (reader.uvarint() !== frameVersion) throw new ProtocolError("unknown version of the frame");
		const count = reader.uvarint();
		if (count > reader.remaining) throw new ProtocolError(`${count} records do not fit`);
		const records = [];
		for (let at = 0; at < count; at++) records.push(decodeRecord(reader));
		if (reader.remaining > 0) throw new ProtocolError(`${reader.remaining} bytes too many`);
		return records;
	} catch (error) {
		if (error instanceof AssertionError) throw error;
		throw new ClusterError("CORRUPT", "a metadata entry cannot be read", { cause: error });
	}
}
function decodeRecord(reader) {
	const key = reader.uvarint();
	const version = reader.uvarint();
	if (version !== recordVersion) throw new ProtocolError(`record ${key} has version ${version}`);
	const found = codecByKey.get(key);
	if (found === void 0) throw new ProtocolError(`unknown record ${key}`);
	return found.decode(reader);
}
// packages/metadata/src/snapshot.ts
const byText = (a, b) => a < b ? -1 : a > b ? 1 : 0;
function* brokerRecords(broker) {
	const { id, epoch, fenced, inControlledShutdown, ...rest } = broker;
	yield {
		kind: "registerBroker",
		brokerId: id,
		brokerEpoch: epoch,
		...rest
	};
	if (fenced && !inControlledShutdown) return;
	yield {
		kind: "brokerChange",
		brokerId: id,
		brokerEpoch: epoch,
		fenced,
		inControlledShutdown
	};
}
function* topicRecords(topic) {
	yield {
		kind: "topic",
		topicId: topic.id,
		name: topic.name
	};
	for (const partition of topic.partitions) yield {
		kind: "partition",
		topicId: topic.id,
		...partition
	};
}
function* configRecords(key, overrides) {
	const colon = key.indexOf(":");
	const resourceType = key.slice(0, colon) === "topic" ? "topic" : "broker";
	const resourceName = key.slice(colon + 1);
	for (const [name, value] of [...overrides].toSorted(([a], [b]) => byText(a, b))) yield {
		kind: "config",
		resourceType,
		resourceName,
		key: name,
		value
	};
}
function* snapshotRecords(image) {
	const brokers = [...image.brokers.values()].toSorted((a, b) => a.id - b.id);
	for (const broker of brokers) yield* brokerRecords(broker);
	const topics = [...image.topicsById.values()].toSorted((a, b) => byText(a.id, b.id));
	for (const topic of topics) yield* topicRecords(topic);
	const configs = [...image.configs].toSorted(([a], [b]) => byText(a, b));
	for (const [key, overrides] of configs) yield* configRecords(key, overrides);
	if (image.nextProducerId > 0) yield {
		kind: "producerIds",
		brokerId: -1,
		nextProducerId: image.nextProducerId
	};
	const deletions = [...image.deletions].toSorted(([a], [b]) => byText(a, b));
	for (const [, deletion] of deletions) yield {
		kind: "replicaDeletion",
		...deletion
	};
}
const encodeSnapshot = (image) => encodeRecords([...snapshotRecords(image)]);
function decodeSnapshot(bytes, endOffset) {
	const delta = new Delta(emptyImage);
	const deletions = [];
	for (const record of decodeRecords(bytes)) if (record.kind === "replicaDeletion") deletions.push(deletionEntry(record));
	else delta.replay(record);
	return Object.freeze({
		...delta.apply(endOffset),
		deletions: PersistentMap.from(deletions)
	});
}
function deletionEntry(record) {
	const { kind: _kind, state, ...rest } = record;
	if (state === "nonExistent") throw new ClusterError("CORRUPT", "a snapshot has a finished deletion");
	return [deletionKey(rest.topicId, rest.brokerId), {
		...rest,
		state
	}];
}
// packages/metadata/src/loader.ts
var MetadataLoader = class {
	#publishers;
	#onTransition;
	#image = emptyImage;
	constructor(options) {
		this.#publishers = options.publishers;
		this.#onTransition = options.onTransition;
	}
	get image() {
		return this.#image;
	}
	committed(entries, endOffset) {
		assert(endOffset >= this.#image.endOffset, "what is committed does not go back");
		const delta = new Delta(this.#image, this.#onTransition);
		let next = this.#image.endOffset;
		for (const { offset, payload } of entries) {
			assert(offset >= next && offset < endOffset, "committed entries come in order, once");
			for (const record of decodeRecords(payload)) delta.replay(record);
			next = offset + 1;
		}
		this.#publish(delta, delta.apply(endOffset));
	}
	snapshotLoaded(state, endOffset) {
		assert(endOffset >= this.#image.endOffset, "a snapshot does not go back");
		const image = decodeSnapshot(state, endOffset);
		this.#publish(deltaBetween(this.#image, image), image);
	}
	#publish(delta, image) {
		this.#image = image;
		for (const publisher of this.#publishers) publisher.onMetadata(delta, image);
	}
};
// packages/metadata/src/configs/config-def.ts
const configTypeIds = {
	boolean: 1,
	string: 2,
	int: 3,
	short: 4,
	long: 5,
	double: 6,
	list: 7,
	class: 8,
	password: 9
};
const dynamicOf = {
	R: "readOnly",
	B: "perBroker",
	C: "clusterWide"
};
function parseTable(text, kind) {
	const table = new Map();
	for (const line of text.split("\n")) {
		if (line.trim() === "") continue;
		const def = parseRow(line, kind);
		if (table.has(def.name)) throw new Error(`config ${def.name} is defined twice`);
		table.set(def.name, def);
	}
	return table;
}
function parseRow(line, kind) {
	const columns = line.split("|").map((column) => column.trim());
	const [name = "", type = "", defaultText = "", fourth = "", validText = "", doc = ""] = columns;
	const dynamic = kind === "topic" ? "clusterWide" : dynamicOf[fourth];
	if (columns.length !== 6 || !Object.hasOwn(configTypeIds, type) || dynamic === void 0) throw new Error(`not a row of the config table: ${line}`);
	return {
		name,
		type,
		defaultValue: defaultText === "null" ? null : defaultText,
		doc,
		validator: validText === "" ? null : parseValidator(validText),
		validText,
		dynamic,
		brokerSynonyms: kind === "topic" ? fourth.split(" ").filter((synonym) => synonym !== "") : [],
		sensitive: type === "password"
	};
}
function parseValidator(text) {
	const range = /^(?:>=(?<min>[-\d.]+)|(?<low>[-\d.]+)\.\.(?<high>[\d.]+))$/.exec(text)?.groups;
	if (range !== void 0) {
		const min = Number(range["min"] ?? range["low"]);
		const max = range["high"] === void 0 ? 1e400 : Number(range["high"]);
		return (value) => {
			if (typeof value !== "number") return null;
			if (value < min) return `Value must be at least ${min}`;
			return value > max ? `Value must be no more than ${max}` : null;
		};
	}
	if (text === "replicas") return throttledReplicasProblem;
	const words = text.slice(1, -1).split(",");
	if (text.startsWith("{")) return (value) => value === null || words.includes(String(value)) ? null : `String must be one of: ${words.join(", ")}`;
	if (!text.startsWith("[")) throw new Error(`not a validator of the config table: ${text}`);
	return (value) => {
		const unknown = Array.isArray(value) ? value.find((word) => !words.includes(word)) : void 0;
		return unknown === void 0 ? null : `Value "${unknown}" must be one of: ${words.join(", ")}`;
	};
}
function throttledReplicasProblem(value) {
	if (!Array.isArray(value) || value.length === 1 && value[0] === "*") return null;
	return value.every((item) => /^\d+:\d+$/.test(item)) ? null : "It must be the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],...";
}
const limits = {
	short: [-32768n, 32767n],
	int: [BigInt(-0x7fffffff) - 1n, BigInt(0x7fffffff)],
	long: [-(2n ** 63n), 2n ** 63n - 1n]
};
const invalid = (def, text, why) => ({
	ok: false,
	error: `Invalid value ${def.sensitive ? "[hidden]" : text} for configuration ${def.name}: ${why}`
});
function parseConfigValue(def, text) {
	if (typeof text !== "string") return invalid(def, String(text), "Expected value to be text");
	const trimmed = text.trim();
	const parsed = parseType(def, trimmed);
	if (!parsed.ok) return parsed;
	const why = def.validator?.(parsed.value) ?? null;
	return why === null ? parsed : invalid(def, trimmed, why);
}
function checkedConfigValue(def, text) {
	const result = parseConfigValue(def, text);
	if (!result.ok) throw new ClusterError("BAD_CONFIG", result.error);
	return result.value;
}
function configText(def, text) {
	if (text === def.defaultValue) return text;
	const trimmed = text.trim();
	const parsed = parseType(def, trimmed);
	if (!parsed.ok) return text;
	switch (def.type) {
		case "boolean": return String(parsed.value);
		case "short":
		case "int":
		case "long": return String(BigInt(trimmed.replace("+", "")));
		case "double": return javaDouble(parsed.value);
		case "list": return parsed.value.join(",");
		case "string":
		case "password":
		case "class": return text;
	}
}
function javaDouble(value) {
	const withPoint = (text) => text.includes(".") ? text : `${text}.0`;
	const size = Math.abs(value);
	if (size === 0 || size >= .001 && size < 1e7) return withPoint(String(value));
	const [mantissa = "", exponent = ""] = value.toExponential().split("e");
	return `${withPoint(mantissa)}E${exponent.replace("+", "")}`;
}
function parseType(def, text) {
	switch (def.type) {
		case "boolean": {
			const word = text.toLowerCase();
			if (word === "true" || word === "false") return {
				ok: true,
				value: word === "true"
			};
			return invalid(def, text, "Expected value to be either true or false");
		}
		case "short":
		case "int":
		case "long": {
			const [min, max] = limits[def.type];
			if (!/^[-+]?\d{1,20}$/.test(text)) return invalid(def, text, `Not a number of type ${def.type.toUpperCase()}`);
			const whole = BigInt(text.replace("+", ""));
			if (whole < min || whole > max) return invalid(def, text, `Not a number of type ${def.type.toUpperCase()}`);
			return {
				ok: true,
				value: Number(whole)
			};
		}
		case "double": {
			const value = Number(text);
			if (text === "" || Number.isNaN(value)) return invalid(def, text, "Not a number of type DOUBLE");
			return {
				ok: true,
				value
			};
		}
		case "list": {
			if (text === "") return {
				ok: true,
				value: []
			};
			const items = text.split(",").map((item) => item.trim());
			if (items.includes("")) return invalid(def, text, "Configuration values must not be empty.");
			return {
				ok: true,
				value: items
			};
		}
		case "string":
		case "password":
		case "class": return {
			ok: true,
			value: text
		};
	}
}
// packages/metadata/src/configs/config-sources.ts
const configSources = {
	UNKNOWN: 0,
	DYNAMIC_TOPIC_CONFIG: 1,
	DYNAMIC_BROKER_CONFIG: 2,
	DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
	STATIC_BROKER_CONFIG: 4,
	DEFAULT_CONFIG: 5,
	DYNAMIC_BROKER_LOGGER_CONFIG: 6,
	CLIENT_METRICS_CONFIG: 7,
	GROUP_CONFIG: 8
};
function brokerConfigLayers(image, staticConfig, brokerId) {
	const own = brokerId === null ? void 0 : image.configs.get(configKey("broker", `${brokerId}`));
	const cluster = image.configs.get(configKey("broker", ""));
	return [
		{
			source: configSources.DYNAMIC_BROKER_CONFIG,
			values: own ?? noConfigs
		},
		{
			source: configSources.DYNAMIC_DEFAULT_BROKER_CONFIG,
			values: cluster ?? noConfigs
		},
		{
			source: configSources.STATIC_BROKER_CONFIG,
			values: staticConfig
		}
	];
}
function synonymsOf(names, layers) {
	const found = [];
	for (const name of names) for (const { source, values } of layers) {
		const value = values.get(name);
		if (value !== void 0) found.push({
			name,
			value,
			source
		});
	}
	return found;
}
// packages/metadata/src/configs/broker-config-table.ts
const coreConfigs = parseTable(`
add.partitions.to.txn.retry.backoff.max.ms | int | 100 | R | >=0 | Longest wait before a partition is verified again for a transaction.
add.partitions.to.txn.retry.backoff.ms | int | 20 | R | >=1 | First wait before a partition is verified again for a transaction.
advertised.listeners | list | null | R |  | Addresses that clients are told; by default those of listeners.
alter.config.policy.class.name | class | null | R |  | Java class that judges config changes; not supported.
alter.log.dirs.replication.quota.window.num | int | 11 | R | >=1 | Samples kept for the quota of moves between log directories.
alter.log.dirs.replication.quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
authorizer.class.name | string |  | R |  | Java class that authorizes requests.
auto.create.topics.enable | boolean | true | R |  | Whether a Metadata request for an unknown topic creates it.
auto.leader.rebalance.enable | boolean | true | R |  | Whether leadership is given back to preferred replicas in the background.
background.threads | int | 10 | C | >=1 | Threads for background work; accepted for compatibility.
broker.heartbeat.interval.ms | int | 2000 | R |  | Time between two heartbeats of a broker to the controller.
broker.id | int | -1 | R |  | The older name of node.id.
broker.rack | string | null | R |  | Failure domain of the broker; replicas are spread over racks.
broker.session.timeout.ms | int | 9000 | R |  | Silence after which the controller fences a broker.
client.quota.callback.class | class | null | R |  | Java class that computes quotas; not supported.
compression.gzip.level | int | -1 | C | -1..9 | Level when the broker compresses with gzip.
compression.lz4.level | int | 9 | C | 1..17 | Level when the broker compresses with lz4.
compression.type | string | producer | C | {uncompressed,zstd,lz4,snappy,gzip,producer} | Codec of stored batches; "producer" keeps what the producer chose.
compression.zstd.level | int | 3 | C | -131072..22 | Level when the broker compresses with zstd.
config.providers | list |  | R |  | Providers that resolve variables in configuration values.
connection.failed.authentication.delay.ms | int | 100 | R | >=0 | How long a connection stays open after failed authentication.
connections.max.idle.ms | long | 600000 | R |  | Idle time after which a connection is closed.
connections.max.reauth.ms | long | 0 | R |  | Longest session of an authenticated connection; 0 is unlimited.
controlled.shutdown.enable | boolean | true | R |  | Whether a stopping broker hands its leaderships over first.
controller.listener.names | list | null | R |  | Listeners that controllers use.
controller.quorum.append.linger.ms | int | 25 | R | >=0 | How long the quorum's leader collects records before it writes them.
controller.quorum.auto.join.enable | boolean | false | R |  | Whether a controller adds itself to the voters.
controller.quorum.bootstrap.servers | list |  | R |  | Addresses where the quorum can be found.
controller.quorum.election.backoff.max.ms | int | 1000 | R | >=0 | Longest wait after a lost election.
controller.quorum.election.timeout.ms | int | 1000 | R | >=0 | How long a candidate waits for votes.
controller.quorum.fetch.max.bytes | int | 1048576 | R | >=1 | Bytes of metadata log in one fetch.
controller.quorum.fetch.snapshot.max.bytes | int | 1048576 | R | >=1 | Bytes of a metadata snapshot in one fetch.
controller.quorum.fetch.timeout.ms | int | 2000 | R | >=0 | Time without an answer of the leader after which a voter stands for election.
controller.quorum.request.timeout.ms | int | 2000 | R | >=0 | Longest wait for one answer within the quorum.
controller.quorum.retry.backoff.ms | int | 20 | R | >=0 | Wait before a request within the quorum is sent again.
controller.quorum.voters | list |  | R |  | The voters, as id@host:port.
controller.quota.window.num | int | 11 | R | >=1 | Samples kept for the quota of topic changes.
controller.quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
controller.socket.timeout.ms | int | 30000 | R |  | Longest wait on a connection to the controller.
cordoned.log.dirs | list |  | R |  | Log directories that get no new replicas.
create.topic.policy.class.name | class | null | R |  | Java class that judges new topics; not supported.
default.replication.factor | int | 1 | R |  | Replicas of a topic that is created without a number.
delete.records.purgatory.purge.interval.requests | int | 1 | R |  | Finished DeleteRecords requests after which the waiting list is cleaned.
delete.topic.enable | boolean | true | R |  | Whether topics can be deleted.
early.start.listeners | string | null | R |  | Listeners that open before authorization is ready.
fetch.max.bytes | int | 57671680 | R | >=1024 | Bytes in the answer of one fetch, unless its first batch is larger.
fetch.purgatory.purge.interval.requests | int | 1000 | R |  | Finished fetches after which the waiting list is cleaned.
follower.fetch.last.tiered.offset.enable | boolean | false | R |  | Whether a new follower starts at the last tiered offset.
initial.broker.registration.timeout.ms | int | 60000 | R |  | How long a starting broker tries to register.
inter.broker.listener.name | string | null | R |  | Listener that brokers use among themselves.
kafka.metrics.polling.interval.secs | int | 10 | R | >=1 | Interval of the Java metrics reporters.
kafka.metrics.reporters | list |  | R |  | Java metrics reporters.
leader.imbalance.check.interval.seconds | long | 300 | R | >=1 | Time between two checks whether preferred replicas lead.
listener.security.protocol.map | string | SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT | R |  | Security protocol of each listener, as NAME:PROTOCOL.
listeners | list | PLAINTEXT://:9092 | R |  | Addresses the broker listens on, as NAME://host:port.
log.cleaner.backoff.ms | long | 15000 | R | >=0 | Rest of the cleaner when nothing needs compaction.
log.cleaner.dedupe.buffer.size | long | 134217728 | C |  | Memory of the cleaner for the keys of one pass, all threads together.
log.cleaner.delete.retention.ms | long | 86400000 | C | >=0 | How long a compacted log keeps tombstones.
log.cleaner.enable | boolean | true | R |  | Whether compaction runs.
log.cleaner.io.buffer.load.factor | double | 0.9 | C |  | How full the cleaner's key table may get.
log.cleaner.io.buffer.size | int | 524288 | C | >=0 | Memory of the cleaner for reading and writing.
log.cleaner.io.max.bytes.per.second | double | 1.7976931348623157E308 | C |  | Bytes that the cleaner reads and writes per second.
log.cleaner.max.compaction.lag.ms | long | 9223372036854775807 | C | >=1 | Longest time a record of a compacted log stays uncompacted.
log.cleaner.min.cleanable.ratio | double | 0.5 | C | 0..1 | Share of not yet compacted bytes from which a log is worth compacting.
log.cleaner.min.compaction.lag.ms | long | 0 | C | >=0 | Shortest time a record stays uncompacted.
log.cleaner.threads | int | 1 | C | >=0 | Logs that are compacted at a time.
log.cleanup.policy | list | delete | C | [delete,compact] | What happens to old segments: delete, compact, or both.
log.dir | list | /tmp/kafka-logs | R |  | Where data is stored, if log.dirs is not set.
log.dir.failure.timeout.ms | long | 30000 | R | >=1 | How long a broker with a failed log directory tries to tell the controller before it stops.
log.dirs | list | null | R |  | Where data is stored.
log.flush.interval.messages | long | 9223372036854775807 | C | >=1 | Records between two fsyncs of a log.
log.flush.interval.ms | long | null | C |  | Longest time a record waits for an fsync.
log.flush.offset.checkpoint.interval.ms | int | 60000 | R | >=0 | Time between two writes of the recovery point.
log.flush.scheduler.interval.ms | long | 9223372036854775807 | R |  | Time between two looks for logs to be fsynced.
log.flush.start.offset.checkpoint.interval.ms | int | 60000 | R | >=0 | Time between two writes of the log start offsets.
log.index.interval.bytes | int | 4096 | C | >=0 | Bytes of log between two entries of the offset index.
log.index.size.max.bytes | int | 10485760 | C | >=4 | Largest offset index.
log.local.retention.bytes | long | -2 | C | >=-2 | Bytes kept on local disk with tiered storage; -2 is log.retention.bytes.
log.local.retention.ms | long | -2 | C | >=-2 | Time kept on local disk with tiered storage; -2 is log.retention.ms.
log.message.timestamp.after.max.ms | long | 3600000 | C | >=0 | How far a record's timestamp may be ahead of the broker's clock.
log.message.timestamp.before.max.ms | long | 9223372036854775807 | C | >=0 | How far a record's timestamp may be behind the broker's clock.
log.message.timestamp.type | string | CreateTime | C | {CreateTime,LogAppendTime} | Whose clock gives timestamps: the producer's or the broker's.
log.preallocate | boolean | false | C |  | Whether a new segment gets its full size on disk at once.
log.retention.bytes | long | -1 | C |  | Bytes per partition from which old segments are deleted; -1 is no limit.
log.retention.check.interval.ms | long | 300000 | R | >=1 | Time between two looks for segments to be deleted.
log.retention.hours | int | 168 | R |  | Age from which segments are deleted; after .ms and .minutes.
log.retention.minutes | int | null | R |  | Age from which segments are deleted; after .ms.
log.retention.ms | long | null | C |  | Age from which segments are deleted; -1 is no limit.
log.roll.hours | int | 168 | R | >=1 | Age at which a segment is closed; after log.roll.ms.
log.roll.jitter.hours | int | 0 | R | >=0 | Random time subtracted from the age; after log.roll.jitter.ms.
log.roll.jitter.ms | long | null | C |  | Random time subtracted from the age at which a segment is closed.
log.roll.ms | long | null | C |  | Age at which a segment is closed.
log.segment.bytes | int | 1073741824 | C | >=1048576 | Size at which a segment is closed.
log.segment.delete.delay.ms | long | 60000 | C | >=0 | Time between marking a file as deleted and removing it.
max.connection.creation.rate | int | 2147483647 | R | >=0 | New connections per second.
max.connections | int | 2147483647 | R | >=0 | Connections of the broker.
max.connections.per.ip | int | 2147483647 | R | >=0 | Connections from one address.
max.connections.per.ip.overrides | string |  | R |  | Exceptions for single addresses, as host:count.
max.incremental.fetch.session.cache.slots | int | 1000 | R | >=0 | Fetch sessions kept at a time.
max.request.partition.size.limit | int | 2000 | R | >=1 | Partitions in one answer of DescribeTopicPartitions.
message.max.bytes | int | 1048588 | C | >=0 | Largest batch, as compressed by the producer.
metadata.log.dir | string | null | R |  | Where the metadata log is; by default the first log directory.
metadata.log.max.record.bytes.between.snapshots | long | 20971520 | R | >=1 | Bytes of metadata log after which a snapshot is made.
metadata.log.max.snapshot.interval.ms | long | 3600000 | R | >=0 | Time after which a snapshot is made if there is anything new.
metadata.log.segment.bytes | int | 1073741824 | R | >=8388608 | Size of a metadata segment.
metadata.log.segment.ms | long | 604800000 | R |  | Age of a metadata segment.
metadata.max.idle.interval.ms | int | 500 | R | >=0 | Idle time after which the controller writes an empty record; 0 is never.
metadata.max.retention.bytes | long | 104857600 | R |  | Bytes of metadata log and snapshots that are kept.
metadata.max.retention.ms | long | 604800000 | R |  | Age of metadata log and snapshots that are kept.
metric.reporters | list | org.apache.kafka.common.metrics.JmxReporter | C |  | Java classes that report metrics.
metrics.num.samples | int | 2 | R | >=1 | Samples kept for a metric.
metrics.recording.level | string | INFO | R | {INFO,DEBUG,TRACE} | How fine metrics are.
metrics.sample.window.ms | long | 30000 | R | >=1 | Length of one sample.
min.insync.replicas | int | 1 | C | >=1 | In-sync replicas that a write with acks=all needs.
node.id | int | null | R | >=0 | Number of the node in the cluster.
num.io.threads | int | 8 | C | >=1 | Request threads; accepted for compatibility.
num.network.threads | int | 3 | C | >=1 | Network threads; accepted for compatibility.
num.partitions | int | 1 | R | >=1 | Partitions of a topic that is created without a number.
num.recovery.threads.per.data.dir | int | 2 | C | >=1 | Logs of a directory that are recovered at a time.
num.replica.alter.log.dirs.threads | int | null | R |  | Threads that move replicas between log directories.
num.replica.fetchers | int | 1 | C |  | Fetchers per leader broker.
offset.metadata.max.bytes | int | 4096 | R |  | Largest text beside a committed offset.
offsets.commit.timeout.ms | int | 5000 | R | >=1 | How long a commit of offsets waits for its replicas.
offsets.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a coordinator loads its offsets.
offsets.retention.check.interval.ms | long | 600000 | R | >=1 | Time between two looks for expired offsets.
offsets.retention.minutes | int | 10080 | R | >=1 | How long offsets outlive their group.
offsets.topic.compression.codec | int | 0 | R |  | Codec of the offsets topic's batches: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.
offsets.topic.num.partitions | int | 50 | R | >=1 | Partitions of the offsets topic.
offsets.topic.replication.factor | short | 3 | R | >=1 | Replicas of the offsets topic.
offsets.topic.segment.bytes | int | 104857600 | R | >=1 | Segment size of the offsets topic.
principal.builder.class | class | org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder | R |  | Java class that names the user of a connection.
process.roles | list | null | R | [broker,controller] | What the node is: broker, controller or both.
producer.id.expiration.ms | int | 86400000 | R | >=1 | Idle time after which a producer's sequence numbers are forgotten.
producer.purgatory.purge.interval.requests | int | 1000 | R |  | Finished produce requests after which the waiting list is cleaned.
queued.max.request.bytes | long | -1 | R |  | Bytes of requests that wait at a time; -1 is no limit.
queued.max.requests | int | 500 | R | >=1 | Requests that wait at a time.
quota.window.num | int | 11 | R | >=1 | Samples kept for client quotas.
quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
replica.fetch.backoff.ms | int | 1000 | R | >=0 | Rest of a fetcher after an error.
replica.fetch.max.bytes | int | 1048576 | R | >=0 | Bytes that a follower fetches per partition, unless the first batch is larger.
replica.fetch.min.bytes | int | 1 | R |  | Bytes that a follower's fetch waits for.
replica.fetch.response.max.bytes | int | 10485760 | R | >=0 | Bytes in the answer to a follower, unless its first batch is larger.
replica.fetch.wait.max.ms | int | 500 | R |  | Longest wait of a follower's fetch.
replica.high.watermark.checkpoint.interval.ms | long | 5000 | R |  | Time between two writes of the high watermarks.
replica.lag.time.max.ms | long | 30000 | R |  | How long a follower may be behind before it leaves the ISR.
replica.selector.class | string | null | R |  | Which replica a consumer is sent to.
replica.socket.receive.buffer.bytes | int | 65536 | R |  | Receive buffer of a fetcher's socket.
replica.socket.timeout.ms | int | 30000 | R |  | Longest wait on a fetcher's socket.
replication.quota.window.num | int | 11 | R | >=1 | Samples kept for replication quotas.
replication.quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
request.timeout.ms | int | 30000 | R |  | Longest wait for an answer.
socket.connection.setup.timeout.max.ms | long | 30000 | R |  | Longest wait for a connection after failures.
socket.connection.setup.timeout.ms | long | 10000 | R |  | First wait for a connection.
socket.listen.backlog.size | int | 50 | R | >=1 | Connections that wait to be accepted.
socket.receive.buffer.bytes | int | 102400 | R |  | Receive buffer of client sockets; -1 is the system's.
socket.request.max.bytes | int | 104857600 | R | >=1 | Largest request.
socket.send.buffer.bytes | int | 102400 | R |  | Send buffer of client sockets; -1 is the system's.
telemetry.max.bytes | int | 1048576 | R | >=1 | Largest push of client metrics.
transaction.abort.timed.out.transaction.cleanup.interval.ms | int | 10000 | R | >=1 | Time between two looks for timed out transactions.
transaction.max.timeout.ms | int | 900000 | R | >=1 | Longest timeout a producer may ask for.
transaction.partition.verification.enable | boolean | true | C |  | Whether a partition checks that it belongs to the transaction written to it.
transaction.remove.expired.transaction.cleanup.interval.ms | int | 3600000 | R | >=1 | Time between two looks for expired transactional ids.
transaction.state.log.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a coordinator loads its transactions.
transaction.state.log.min.isr | int | 2 | R | >=1 | In-sync replicas required by the transaction topic.
transaction.state.log.num.partitions | int | 50 | R | >=1 | Partitions of the transaction topic.
transaction.state.log.replication.factor | short | 3 | R | >=1 | Replicas of the transaction topic.
transaction.state.log.segment.bytes | int | 104857600 | R | >=1 | Segment size of the transaction topic.
transaction.two.phase.commit.enable | boolean | false | R |  | Whether producers may prepare transactions for an outside coordinator.
transactional.id.expiration.ms | int | 604800000 | R | >=1 | Idle time after which a transactional id is forgotten.
unclean.leader.election.enable | boolean | false | C |  | Whether a replica that is not in sync may lead when no other can, losing records.
`, "broker");
// packages/metadata/src/configs/group-config-table.ts
const groupAndRemoteConfigs = parseTable(`
group.consumer.assignment.interval.ms | int | 1000 | C | >=0 | Shortest time between two assignments computed for a group.
group.consumer.assignors | list | uniform,range | R |  | Server-side assignors, the first being the default.
group.consumer.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members.
group.consumer.max.assignment.interval.ms | int | 15000 | R | >=0 | Upper bound of a group's own assignment interval.
group.consumer.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Upper bound of a group's own heartbeat interval.
group.consumer.max.session.timeout.ms | int | 60000 | R | >=1 | Upper bound of a group's own session timeout.
group.consumer.max.size | int | 2147483647 | R | >=1 | Members of a consumer group.
group.consumer.migration.policy | string | bidirectional | R | {bidirectional,upgrade,downgrade,disabled} | In which direction groups change between the classic and the consumer protocol.
group.consumer.min.assignment.interval.ms | int | 0 | R | >=0 | Lower bound of a group's own assignment interval.
group.consumer.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Lower bound of a group's own heartbeat interval.
group.consumer.min.session.timeout.ms | int | 45000 | R | >=1 | Lower bound of a group's own session timeout.
group.consumer.session.timeout.ms | int | 45000 | R | >=1 | Silence after which a member of a consumer group is out.
group.coordinator.append.linger.ms | int | -1 | R | >=-1 | How long the group coordinator collects records before it writes them; -1 adapts to the load.
group.coordinator.background.threads | int | 2 | R | >=1 | Background threads of the coordinator; accepted for compatibility.
group.coordinator.cached.buffer.max.bytes | int | 1048588 | C | >=524288 | Largest write buffer that the coordinator keeps.
group.coordinator.rebalance.protocols | list | classic,consumer,streams | R | [classic,consumer,share,streams] | Group protocols that are served.
group.coordinator.threads | int | 4 | R | >=1 | Threads of the coordinator; accepted for compatibility.
group.initial.rebalance.delay.ms | int | 3000 | R |  | How long the first rebalance of an empty group waits for more members.
group.max.session.timeout.ms | int | 1800000 | R |  | Longest session timeout a classic member may ask for.
group.max.size | int | 2147483647 | R | >=1 | Members of a classic group.
group.min.session.timeout.ms | int | 6000 | R |  | Shortest session timeout a classic member may ask for.
group.share.assignment.interval.ms | int | 1000 | C | >=0 | Shortest time between two assignments computed for a share group.
group.share.assignors | list | simple | R |  | Assignors of share groups.
group.share.delivery.count.limit | int | 5 | R | 2..10 | Delivery attempts of a record in a share group.
group.share.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members of a share group.
group.share.max.assignment.interval.ms | int | 15000 | R | >=0 | Upper bound of a share group's own assignment interval.
group.share.max.delivery.count.limit | int | 10 | R | 2..25 | Upper bound of a share group's own delivery limit.
group.share.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Upper bound of a share group's own heartbeat interval.
group.share.max.partition.max.record.locks | int | 4000 | R | >=100 | Upper bound of a share group's own number of locks.
group.share.max.record.lock.duration.ms | int | 60000 | R | 30000..3600000 | Upper bound of a share group's own lock duration.
group.share.max.session.timeout.ms | int | 60000 | R | >=1 | Upper bound of a share group's own session timeout.
group.share.max.share.sessions | int | 2000 | R | >=1 | Share sessions of a broker.
group.share.max.size | int | 200 | R | 1..1000 | Members of a share group.
group.share.min.assignment.interval.ms | int | 0 | R | >=0 | Lower bound of a share group's own assignment interval.
group.share.min.delivery.count.limit | int | 2 | R | 2..5 | Lower bound of a share group's own delivery limit.
group.share.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Lower bound of a share group's own heartbeat interval.
group.share.min.partition.max.record.locks | int | 100 | R | >=100 | Lower bound of a share group's own number of locks.
group.share.min.record.lock.duration.ms | int | 15000 | R | 1000..30000 | Lower bound of a share group's own lock duration.
group.share.min.session.timeout.ms | int | 45000 | R | >=1 | Lower bound of a share group's own session timeout.
group.share.partition.max.record.locks | int | 2000 | R | >=100 | Records of a partition that a share group locks at a time.
group.share.record.lock.duration.ms | int | 30000 | R | 1000..3600000 | How long a record is locked for one consumer.
group.share.session.timeout.ms | int | 45000 | R | >=1 | Silence after which a member of a share group is out.
group.streams.assignment.interval.ms | int | 1000 | C | >=0 | Shortest time between two assignments computed for a streams group.
group.streams.heartbeat.interval.ms | int | 5000 | R | >=1 | Heartbeat interval given to members of a streams group.
group.streams.initial.rebalance.delay.ms | int | 3000 | R | >=0 | How long the first assignment of an empty streams group waits for more members.
group.streams.max.assignment.interval.ms | int | 15000 | R | >=0 | Upper bound of a streams group's own assignment interval.
group.streams.max.heartbeat.interval.ms | int | 15000 | R | >=1 | Upper bound of a streams group's own heartbeat interval.
group.streams.max.session.timeout.ms | int | 60000 | R | >=1 | Upper bound of a streams group's own session timeout.
group.streams.max.size | int | 2147483647 | R | >=1 | Members of a streams group.
group.streams.max.standby.replicas | int | 2 | R | >=0 | Upper bound of a streams group's own standby copies.
group.streams.min.assignment.interval.ms | int | 0 | R | >=0 | Lower bound of a streams group's own assignment interval.
group.streams.min.heartbeat.interval.ms | int | 5000 | R | >=1 | Lower bound of a streams group's own heartbeat interval.
group.streams.min.session.timeout.ms | int | 45000 | R | >=1 | Lower bound of a streams group's own session timeout.
group.streams.num.standby.replicas | int | 0 | R | >=0 | Standby copies of each stateful task.
group.streams.session.timeout.ms | int | 45000 | R | >=1 | Silence after which a member of a streams group is out.
remote.fetch.max.wait.ms | int | 500 | C | >=1 | Longest wait for data from remote storage.
remote.list.offsets.request.timeout.ms | long | 30000 | C | >=1 | Longest wait for offsets from remote storage.
remote.log.index.file.cache.total.size.bytes | long | 1073741824 | C | >=1 | Disk space for copies of remote indexes.
remote.log.manager.copier.thread.pool.size | int | 10 | C | >=1 | Threads that copy segments to remote storage.
remote.log.manager.copy.max.bytes.per.second | long | 9223372036854775807 | C | >=1 | Bytes copied to remote storage per second.
remote.log.manager.copy.quota.window.num | int | 11 | R | >=1 | Samples kept for that quota.
remote.log.manager.copy.quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
remote.log.manager.expiration.thread.pool.size | int | 10 | C | >=1 | Threads that delete old remote segments.
remote.log.manager.fetch.max.bytes.per.second | long | 9223372036854775807 | C | >=1 | Bytes fetched from remote storage per second.
remote.log.manager.fetch.quota.window.num | int | 11 | R | >=1 | Samples kept for that quota.
remote.log.manager.fetch.quota.window.size.seconds | int | 1 | R | >=1 | Length of one such sample.
remote.log.manager.follower.thread.pool.size | int | 2 | C | >=1 | Threads that follow remote logs.
remote.log.manager.task.interval.ms | long | 30000 | R | >=1 | Time between two looks for segments to be copied.
remote.log.manager.thread.pool.size | int | 2 | R | >=1 | Threads of remote storage in general.
remote.log.metadata.custom.metadata.max.bytes | int | 128 | R | >=0 | Largest metadata of a remote segment.
remote.log.metadata.manager.class.name | string | org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager | R |  | Java class that keeps the metadata of remote segments.
remote.log.metadata.manager.class.path | string | null | R |  | Where that class is.
remote.log.metadata.manager.impl.prefix | string | rlmm.config. | R |  | Prefix of that class's own keys.
remote.log.metadata.manager.listener.name | string | null | R |  | Listener that class connects to.
remote.log.reader.max.pending.tasks | int | 100 | R | >=1 | Reads from remote storage that wait at a time.
remote.log.reader.threads | int | 10 | C | >=1 | Reads from remote storage at a time.
remote.log.storage.manager.class.name | string | null | R |  | Java class that is the remote storage.
remote.log.storage.manager.class.path | string | null | R |  | Where that class is.
remote.log.storage.manager.impl.prefix | string | rsm.config. | R |  | Prefix of that class's own keys.
remote.log.storage.system.enable | boolean | false | R |  | Tiered storage; not supported.
share.coordinator.append.linger.ms | int | -1 | R | >=-1 | How long the share coordinator collects records before it writes them; -1 adapts to the load.
share.coordinator.cached.buffer.max.bytes | int | 1048588 | C | >=524288 | Largest write buffer that the share coordinator keeps.
share.coordinator.load.buffer.size | int | 5242880 | R | >=1 | Bytes read at a time when a share coordinator loads its state.
share.coordinator.snapshot.update.records.per.snapshot | int | 500 | R | >=0 | Updates of a share partition's state between two snapshots of it.
share.coordinator.state.topic.compression.codec | int | 0 | R |  | Codec of the share state topic's batches.
share.coordinator.state.topic.min.isr | short | 2 | R | >=1 | In-sync replicas required by the share state topic.
share.coordinator.state.topic.num.partitions | int | 50 | R | >=1 | Partitions of the share state topic.
share.coordinator.state.topic.replication.factor | short | 3 | R | >=1 | Replicas of the share state topic.
share.coordinator.state.topic.segment.bytes | int | 104857600 | R | >=1 | Segment size of the share state topic.
share.coordinator.threads | int | 1 | R | >=1 | Threads of the share coordinator; accepted for compatibility.
share.coordinator.write.timeout.ms | int | 5000 | R | >=1 | How long the share coordinator's writes wait for their replicas.
share.fetch.purgatory.purge.interval.requests | int | 1000 | R |  | Finished share fetches after which the waiting list is cleaned.
`, "broker");
// packages/metadata/src/configs/security-config-table.ts
const securityConfigs = parseTable(`
delegation.token.expiry.check.interval.ms | long | 3600000 | R | >=1 | Time between two looks for expired delegation tokens.
delegation.token.expiry.time.ms | long | 86400000 | R | >=1 | How long a delegation token is valid before it must be renewed.
delegation.token.max.lifetime.ms | long | 604800000 | R | >=1 | How long a delegation token can be renewed.
delegation.token.secret.key | password | null | R |  | Key that signs delegation tokens; the same on all nodes.
sasl.client.callback.handler.class | class | null | R |  | Java class that answers for a SASL client.
sasl.enabled.mechanisms | list | GSSAPI | B |  | SASL mechanisms that clients may use.
sasl.jaas.config | password | null | B |  | Users and secrets of the listener's SASL mechanism.
sasl.kerberos.kinit.cmd | string | /usr/bin/kinit | B |  | Where kinit is.
sasl.kerberos.min.time.before.relogin | long | 60000 | B |  | Shortest time between two Kerberos logins.
sasl.kerberos.principal.to.local.rules | list | DEFAULT | B |  | How Kerberos principals become user names.
sasl.kerberos.service.name | string | null | B |  | Kerberos name of the brokers.
sasl.kerberos.ticket.renew.jitter | double | 0.05 | B |  | Random share added to the renewal time.
sasl.kerberos.ticket.renew.window.factor | double | 0.8 | B |  | Share of a ticket's life after which it is renewed.
sasl.login.callback.handler.class | class | null | R |  | Java class that answers for a SASL login.
sasl.login.class | class | null | R |  | Java class that logs in.
sasl.login.connect.timeout.ms | int | null | R |  | Longest wait for a connection to the identity provider.
sasl.login.read.timeout.ms | int | null | R |  | Longest wait for an answer of the identity provider.
sasl.login.refresh.buffer.seconds | short | 300 | B | 0..3600 | Life that a credential keeps when it is renewed.
sasl.login.refresh.min.period.seconds | short | 60 | B | 0..900 | Shortest time between two renewals.
sasl.login.refresh.window.factor | double | 0.8 | B | 0.5..1 | Share of a credential's life after which it is renewed.
sasl.login.refresh.window.jitter | double | 0.05 | B | 0..0.25 | Random share added to the renewal time.
sasl.login.retry.backoff.max.ms | long | 10000 | R |  | Longest wait between two tries to log in.
sasl.login.retry.backoff.ms | long | 100 | R |  | First wait between two tries to log in.
sasl.mechanism.controller.protocol | string | GSSAPI | R |  | SASL mechanism of the controllers' listener.
sasl.mechanism.inter.broker.protocol | string | GSSAPI | B |  | SASL mechanism between brokers.
sasl.oauthbearer.assertion.algorithm | string | RS256 | R | {RS256,ES256} | Signature of the client's assertion.
sasl.oauthbearer.assertion.claim.aud | string | null | R |  | Audience of the assertion.
sasl.oauthbearer.assertion.claim.exp.seconds | int | 300 | R | 0..86400 | Life of the assertion.
sasl.oauthbearer.assertion.claim.iss | string | null | R |  | Issuer of the assertion.
sasl.oauthbearer.assertion.claim.jti.include | boolean | false | R |  | Whether the assertion has an id.
sasl.oauthbearer.assertion.claim.nbf.seconds | int | 60 | R | 0..3600 | How far the assertion's validity begins in the past.
sasl.oauthbearer.assertion.claim.sub | string | null | R |  | Subject of the assertion.
sasl.oauthbearer.assertion.file | string | null | R |  | File with a ready assertion.
sasl.oauthbearer.assertion.private.key.file | string | null | R |  | File with the key that signs the assertion.
sasl.oauthbearer.assertion.private.key.passphrase | password | null | R |  | Passphrase of that file.
sasl.oauthbearer.assertion.template.file | string | null | R |  | File with further claims.
sasl.oauthbearer.client.credentials.client.id | string | null | R |  | Id for the client credentials grant.
sasl.oauthbearer.client.credentials.client.secret | password | null | R |  | Secret for the client credentials grant.
sasl.oauthbearer.clock.skew.seconds | int | 30 | R |  | Tolerated difference between clocks.
sasl.oauthbearer.expected.audience | list |  | R |  | Audiences that a token may have.
sasl.oauthbearer.expected.issuer | string | null | R |  | Issuer that a token must have.
sasl.oauthbearer.jwks.endpoint.refresh.ms | long | 3600000 | R |  | Time between two reads of the provider's keys.
sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms | long | 10000 | R |  | Longest wait between two tries to read them.
sasl.oauthbearer.jwks.endpoint.retry.backoff.ms | long | 100 | R |  | First wait between two tries to read them.
sasl.oauthbearer.jwks.endpoint.url | string | null | R |  | Where the provider's keys are.
sasl.oauthbearer.jwt.retriever.class | class | org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever | R |  | Java class that gets tokens.
sasl.oauthbearer.jwt.validator.class | class | org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator | R |  | Java class that checks tokens.
sasl.oauthbearer.scope | string | null | R |  | Scope to ask for.
sasl.oauthbearer.scope.claim.name | string | scope | R |  | Claim that holds the scope.
sasl.oauthbearer.sub.claim.name | string | sub | R |  | Claim that holds the subject.
sasl.oauthbearer.token.endpoint.url | string | null | R |  | Where tokens come from.
sasl.server.callback.handler.class | class | null | R |  | Java class that answers for a SASL server.
sasl.server.max.receive.size | int | 524288 | R |  | Largest message before a client is authenticated.
security.inter.broker.protocol | string | PLAINTEXT | R | {PLAINTEXT,SSL,SASL_PLAINTEXT,SASL_SSL} | Security protocol between brokers.
security.providers | string | null | R |  | Java security providers.
ssl.allow.dn.changes | boolean | false | B |  | Whether a new certificate may have another name.
ssl.allow.san.changes | boolean | false | B |  | Whether a new certificate may have other alternative names.
ssl.cipher.suites | list |  | B |  | Cipher suites; empty is all of the platform's.
ssl.client.auth | string | none | B | {required,requested,none} | Whether clients show a certificate.
ssl.enabled.protocols | list | TLSv1.2,TLSv1.3 | B |  | TLS versions.
ssl.endpoint.identification.algorithm | string | https | B |  | How a server's name is checked; empty is not at all.
ssl.engine.factory.class | class | null | B |  | Java class that makes TLS engines.
ssl.key.password | password | null | B |  | Password of the private key.
ssl.keymanager.algorithm | string | SunX509 | B |  | Algorithm of the Java key manager.
ssl.keystore.certificate.chain | password | null | B |  | Certificate chain, as PEM text.
ssl.keystore.key | password | null | B |  | Private key, as PEM text.
ssl.keystore.location | string | null | B |  | File with certificate and private key.
ssl.keystore.password | password | null | B |  | Password of that file.
ssl.keystore.type | string | JKS | B |  | Format of that file.
ssl.principal.mapping.rules | string | DEFAULT | R |  | How certificate names become user names.
ssl.protocol | string | TLSv1.3 | B |  | TLS version of new connections.
ssl.provider | string | null | B |  | Java security provider for TLS.
ssl.secure.random.implementation | string | null | B |  | Source of randomness.
ssl.trustmanager.algorithm | string | PKIX | B |  | Algorithm of the Java trust manager.
ssl.truststore.certificates | password | null | B |  | Trusted certificates, as PEM text.
ssl.truststore.location | string | null | B |  | File with trusted certificates.
ssl.truststore.password | password | null | B |  | Password of that file.
ssl.truststore.type | string | JKS | B |  | Format of that file.
`, "broker");
// packages/metadata/src/configs/config-tables.ts
const brokerConfigs = new Map([
	...coreConfigs,
	...groupAndRemoteConfigs,
	...securityConfigs
].toSorted(([a], [b]) => a < b ? -1 : 1));
const dynamicOnlyBrokerConfigs = parseTable(`
follower.replication.throttled.rate | long | 9223372036854775807 | B | >=0 | Bytes per second that throttled followers fetch.
leader.replication.throttled.rate | long | 9223372036854775807 | B | >=0 | Bytes per second that throttled leaders send to followers.
replica.alter.log.dirs.io.max.bytes.per.second | long | 9223372036854775807 | B | >=0 | Bytes per second of moves between log directories.
`, "broker");
const rackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
function brokerConfigDef(name) {
	const plain = name.replace(/^listener\.name\.[^.]+\.(?:(?:gssapi|plain|scram-sha-256|scram-sha-512|oauthbearer)\.)?/, "");
	return brokerConfigs.get(plain) ?? dynamicOnlyBrokerConfigs.get(plain);
}
// packages/metadata/src/configs/topic-config-table.ts
const topicConfigs = parseTable(`
cleanup.policy | list | delete | log.cleanup.policy | [delete,compact] | What happens to old segments: delete them by age or size, compact them to the last value of each key, or both.
compression.gzip.level | int | -1 | compression.gzip.level | -1..9 | Level when the broker compresses with gzip; -1 is the codec's own choice.
compression.lz4.level | int | 9 | compression.lz4.level | 1..17 | Level when the broker compresses with lz4.
compression.type | string | producer | compression.type | {uncompressed,zstd,lz4,snappy,gzip,producer} | Codec of stored batches; "producer" keeps what the producer chose.
compression.zstd.level | int | 3 | compression.zstd.level | -131072..22 | Level when the broker compresses with zstd.
delete.retention.ms | long | 86400000 | log.cleaner.delete.retention.ms | >=0 | How long a compacted topic keeps tombstones, so that slow readers see the deletion.
file.delete.delay.ms | long | 60000 | log.segment.delete.delay.ms | >=0 | Time between marking a file as deleted and removing it.
flush.messages | long | 9223372036854775807 | log.flush.interval.messages | >=1 | Records between two fsyncs of the log; 1 makes every acknowledged record survive a power loss.
flush.ms | long | 9223372036854775807 | log.flush.interval.ms log.flush.scheduler.interval.ms | >=0 | Longest time a record waits for an fsync.
follower.replication.throttled.replicas | list |  |  | replicas | Replicas, as partition:broker, whose followers are throttled; * is all.
index.interval.bytes | int | 4096 | log.index.interval.bytes | >=0 | Bytes of log between two entries of the offset index.
leader.replication.throttled.replicas | list |  |  | replicas | Replicas, as partition:broker, whose leaders are throttled; * is all.
local.retention.bytes | long | -2 | log.local.retention.bytes | >=-2 | Bytes kept on local disk with tiered storage; -2 is retention.bytes.
local.retention.ms | long | -2 | log.local.retention.ms | >=-2 | Time kept on local disk with tiered storage; -2 is retention.ms.
max.compaction.lag.ms | long | 9223372036854775807 | log.cleaner.max.compaction.lag.ms | >=1 | Longest time a record of a compacted topic stays uncompacted.
max.message.bytes | int | 1048588 | message.max.bytes | >=0 | Largest batch, as compressed by the producer.
message.timestamp.after.max.ms | long | 3600000 | log.message.timestamp.after.max.ms | >=0 | How far a record's timestamp may be ahead of the broker's clock.
message.timestamp.before.max.ms | long | 9223372036854775807 | log.message.timestamp.before.max.ms | >=0 | How far a record's timestamp may be behind the broker's clock.
message.timestamp.type | string | CreateTime | log.message.timestamp.type | {CreateTime,LogAppendTime} | Whose clock gives timestamps: the producer's or the broker's.
min.cleanable.dirty.ratio | double | 0.5 | log.cleaner.min.cleanable.ratio | 0..1 | Share of not yet compacted bytes from which the log is worth compacting.
min.compaction.lag.ms | long | 0 | log.cleaner.min.compaction.lag.ms | >=0 | Shortest time a record stays uncompacted.
min.insync.replicas | int | 1 | min.insync.replicas | >=1 | In-sync replicas that a write with acks=all needs.
preallocate | boolean | false | log.preallocate |  | Whether a new segment gets its full size on disk at once.
remote.log.copy.disable | boolean | false |  |  | Stops copying segments to remote storage.
remote.log.delete.on.disable | boolean | false |  |  | Deletes remote segments when remote storage is disabled.
remote.storage.enable | boolean | false |  |  | Tiered storage for the topic.
retention.bytes | long | -1 | log.retention.bytes | >=-1 | Bytes per partition from which old segments are deleted; -1 is no limit.
retention.ms | long | 604800000 | log.retention.ms log.retention.minutes log.retention.hours | >=-1 | Age from which segments are deleted; -1 is no limit.
segment.bytes | int | 1073741824 | log.segment.bytes | >=1048576 | Size at which a segment is closed and the next one begun.
segment.index.bytes | int | 10485760 | log.index.size.max.bytes | >=4 | Largest offset index; a full one closes its segment.
segment.jitter.ms | long | 0 | log.roll.jitter.ms log.roll.jitter.hours | >=0 | Random time subtracted from segment.ms, so that partitions do not roll together.
segment.ms | long | 604800000 | log.roll.ms log.roll.hours | >=1 | Age at which a segment is closed even if it is not full.
unclean.leader.election.enable | boolean | false | unclean.leader.election.enable |  | Whether a replica that is not in sync may lead when no other can, losing records.
`, "topic");
// packages/metadata/src/configs/topic-config.ts
const propertyOf = (name) => name.replace(/\.(?<letter>.)/g, (_dot, letter) => letter.toUpperCase());
const notInTopicConfig = new Set([...topicConfigs.keys()].filter((name) => /^(?:remote|local)\./.test(name) || name.endsWith(".throttled.replicas")));
const scaleOf = (synonym) => synonym.endsWith(".hours") ? 36e5 : synonym.endsWith(".minutes") ? 6e4 : 1;
const noLimit = "-1";
function topicDefaultText(def, layers) {
	const [synonym] = synonymsOf(def.brokerSynonyms, layers);
	if (synonym === void 0) return must(def.defaultValue, `${def.name} has a default`);
	const scale = scaleOf(synonym.name);
	const value = Number(synonym.value.trim());
	if (def.name === "retention.ms" && value < 0) return noLimit;
	return scale === 1 ? synonym.value : `${value * scale}`;
}
function resolve(overrides, base, layers) {
	const config = base === null ? {} : { ...base };
	for (const [name, def] of topicConfigs) {
		if (notInTopicConfig.has(name)) continue;
		const override = overrides.get(name);
		if (override !== void 0) config[propertyOf(name)] = checkedConfigValue(def, override);
		else if (base === null) config[propertyOf(name)] = checkedConfigValue(def, topicDefaultText(def, layers));
	}
	return Object.freeze(config);
}
const defaultsOf = new WeakMap();
const overriddenOf = new WeakPairs();
function defaultsFor(image, staticConfig, brokerId) {
	let known = defaultsOf.get(staticConfig);
	if (known === void 0) {
		known = new Map();
		defaultsOf.set(staticConfig, known);
	}
	const last = known.get(brokerId);
	if (last?.configs === image.configs) return last.config;
	const layers = brokerConfigLayers(image, staticConfig, brokerId);
	if (last?.layers.every((layer, at) => layer.values === layers[at]?.values) === true) {
		last.configs = image.configs;
		return last.config;
	}
	const config = resolve(noConfigs, null, layers);
	known.set(brokerId, {
		configs: image.configs,
		layers,
		config
	});
	return config;
}
function effectiveTopicConfig(image, staticConfig, topicName, brokerId = null) {
	const base = defaultsFor(image, staticConfig, brokerId);
	const overrides = image.configs.get(configKey("topic", topicName));
	if (overrides === void 0) return base;
	return overriddenOf.get(base, overrides, () => resolve(overrides, base, []));
}
// packages/metadata/src/configs/describe-configs.ts
function described(name, def, value, synonyms) {
	const isSensitive = def === void 0 || def.sensitive;
	return {
		name,
		value: isSensitive ? null : value,
		source: synonyms[0]?.source ?? configSources.DEFAULT_CONFIG,
		readOnly: def?.dynamic === "readOnly",
		isSensitive,
		synonyms: synonyms.map((synonym) => isSensitive ? {
			...synonym,
			value: null
		} : synonym),
		configType: def === void 0 ? 0 : configTypeIds[def.type],
		documentation: def?.doc ?? ""
	};
}
function withDefaults(names, layers) {
	const set = synonymsOf(names, layers);
	const defaults = names.flatMap((name) => {
		const value = brokerConfigs.get(name)?.defaultValue ?? null;
		return value === null ? [] : [{
			name,
			value,
			source: configSources.DEFAULT_CONFIG
		}];
	});
	const all = [...set, ...defaults];
	return all.some(({ name }) => name === names[0]) ? all : set;
}
function describeTopicConfigs(image, staticConfig, topicName, brokerId) {
	const overrides = image.configs.get(configKey("topic", topicName)) ?? noConfigs;
	const layers = brokerConfigLayers(image, staticConfig, brokerId);
	return [...topicConfigs.values()].map((def) => {
		const { name, brokerSynonyms } = def;
		const override = overrides.get(name);
		const inherited = withDefaults(brokerSynonyms, layers);
		if (override === void 0) return described(name, def, configText(def, topicDefaultText(def, layers)), inherited);
		const value = configText(def, override);
		return described(name, def, value, [{
			name,
			value,
			source: configSources.DYNAMIC_TOPIC_CONFIG
		}, ...inherited]);
	});
}
const brokerSynonymGroups = [
	[
		"log.retention.ms",
		"log.retention.minutes",
		"log.retention.hours"
	],
	["log.roll.ms", "log.roll.hours"],
	["log.roll.jitter.ms", "log.roll.jitter.hours"],
	["log.flush.interval.ms", "log.flush.scheduler.interval.ms"]
];
function describeBrokerKey(name, layers, synonymsFrom) {
	const synonyms = synonymsFrom(brokerSynonymGroups.find(([first]) => first === name) ?? [name], layers);
	const def = brokerConfigDef(name);
	const text = synonyms.find((synonym) => synonym.name === name)?.value ?? null;
	return described(name, def, text === null || def === void 0 ? text : configText(def, text), synonyms);
}
function describeBrokerConfigs(image, staticConfig, brokerId) {
	const layers = brokerConfigLayers(image, staticConfig, brokerId);
	const dynamic = layers.slice(0, 2).flatMap((layer) => [...layer.values.keys()]);
	return [...new Set(brokerId === null ? dynamic : [...brokerConfigs.keys(), ...dynamic])].toSorted().map((name) => brokerId === null ? describeBrokerKey(name, layers.slice(0, 2), synonymsOf) : describeBrokerKey(name, layers, withDefaults));
}
function effectiveBrokerConfig(image, staticConfig, brokerId, name) {
	const [set] = synonymsOf([name], brokerConfigLayers(image, staticConfig, brokerId));
	return set?.value ?? brokerConfigDef(name)?.defaultValue ?? null;
}
// packages/metadata/src/configs/settings.ts
const ownConfigs = parseTable(`
compressed.batches.inspect | boolean | true | R |  | Whether compressed batches are unpacked and checked even if their topic does not need their content.
http.listener | string | null | R |  | The host:port of /healthz, /metrics and /status, which are not served without it.
log.level | string | info | R |  | The least severe level that is logged, or silent.
node.advertised.listener | string | null | R |  | The host:port that other nodes are told; by default it follows from the voters or node.listener.
node.listener | string | null | R |  | The host:port where other nodes connect; by default that of the controller listener.
test.faults | boolean | false | R |  | Lets any process on this machine fail the node through its http.listener. For chaos tests only.
test.peer.addresses | string | null | R |  | Where other nodes are dialled (id@host:port,…), so that a proxy can cut links. Needs test.faults.
test.transaction.first.epoch | int | 0 | R | 0..32766 | The epoch with which a new transactional id begins, so that tests reach the last one soon.
test.transaction.version | int | 2 | R | 0..2 | The finalized level of transaction.version, for tests of older clusters' protocol. All nodes need the same.
`, "broker");
const settingDef = (key) => ownConfigs.get(key) ?? brokerConfigDef(key);
var Settings = class {
	#given;
	constructor(given) {
		this.#given = given;
	}
	text(key) {
		return this.#given.get(key)?.trim() ?? defOf(key).defaultValue;
	}
	number(key) {
		const value = Number(this.#value(key));
		return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value));
	}
	boolean(key) {
		return this.#value(key) === true;
	}
	#value(key) {
		return checkedConfigValue(defOf(key), this.text(key) ?? "");
	}
};
const defOf = (key) => must(settingDef(key), `${key} has a row in a table of configs`);
export { Delta, MapEditor, MetadataLoader, PersistentMap, Settings, brokerConfigDef, brokerConfigLayers, brokerConfigs, checkedConfigValue, configKey, configSources, configText, configTypeIds, controllerCalls, decodeRecords, decodeSnapshot, deletionKey, deletionPath, deltaBetween, derivedReplicaState, describeBrokerConfigs, describeTopicConfigs, effectiveBrokerConfig, effectiveTopicConfig, emptyImage, encodeRecords, encodeSnapshot, isBrokerActive, isLegalPartitionTransition, noConfigs, ownConfigs, parseConfigValue, parseTable, partitionOf, partitionPath, partitionStateOf, partitionTransitions, rackAwareSelector, replicaPath, replicaStateOfDeletion, replicaTransitions, settingDef, synonymsOf, topicConfigs, topicDefaultText };

//# sourceMappingURL=metadata.js.map