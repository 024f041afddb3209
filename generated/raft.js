import { ClusterError, assert, backoffMs, concatBytes, must, ownBytes, unreachable } from "./common.js";
// packages/raft/src/limits.ts
const defaultLimits = {
	fetchResponseBytesMax: 1048576,
	snapshotChunkBytesMax: 524288,
	replicasMax: 4096,
	committedBytesPerTurn: 65536
};
const snapshotBytesMax = 0x40000000;
const checkQuorumFactor = 1.5;
const coldStartMs = {
	min: 30,
	max: 120
};
const staggerMs = {
	min: 0,
	max: 30
};
const lostRoundBackoffMs = {
	min: 20,
	max: 80
};
const deferenceMs = {
	min: 50,
	max: 100
};
const askLeaderMs = {
	min: 50,
	max: 100
};
// packages/raft/src/majority.ts
const majorityOf = (count) => Math.floor(count / 2) + 1;
function majorityReached(values) {
	return [...values].sort((a, b) => b - a)[majorityOf(values.length) - 1] ?? Number.NEGATIVE_INFINITY;
}
function describe(voters) {
	const ends = voters.map((voter) => voter.endOffset);
	const top = Math.max(0, ...ends);
	const scale = Math.max(1, Math.ceil(top / 40));
	const lines = voters.map((voter) => `${String(voter.nodeId).padStart(4)} ${"#".repeat(Math.ceil(voter.endOffset / scale))}> ${voter.endOffset}`);
	const reached = majorityReached(ends);
	return [...lines, `majority ${Number.isFinite(reached) ? reached : "none"}`].join("\n");
}
// packages/raft/src/roles.ts
const newProgress = (nodeId, directoryId, nowMs) => ({
	nodeId,
	directoryId,
	endOffset: 0,
	lastFetchMs: nowMs,
	lastCaughtUpMs: 0,
	leaderEndOffsetAtLastFetch: 1e400,
	lastProgressMs: 0,
	downloadingSinceMs: null,
	hasFetched: false
});
// packages/raft/src/voters.ts
var VoterHistory = class {
	#base;
	#changes = [];
	constructor(base) {
		this.#base = base;
	}
	get current() {
		return this.currentSet.voters;
	}
	get currentSet() {
		return this.#changes.at(-1)?.set ?? this.#base;
	}
	get formerSet() {
		return this.#changes.at(-2)?.set ?? this.#base;
	}
	get lastChangeOffset() {
		return this.#changes.at(-1)?.offset ?? -1;
	}
	asOf(endOffset) {
		return this.#changes.findLast((change) => change.offset < endOffset)?.set ?? this.#base;
	}
	append(offset, set) {
		this.#changes.push({
			offset,
			set
		});
	}
	truncate(offset) {
		while ((this.#changes.at(-1)?.offset ?? -1) >= offset) this.#changes.pop();
	}
	dropPrefix(endOffset) {
		this.#base = this.asOf(endOffset);
		this.#changes = this.#changes.filter((change) => change.offset >= endOffset);
	}
	restart(base) {
		this.#base = base;
		this.#changes = [];
	}
	has(nodeId, directoryId) {
		return this.#names(this.current, nodeId, directoryId);
	}
	had(nodeId, directoryId) {
		return this.#names(this.formerSet.voters, nodeId, directoryId);
	}
	#names(voters, nodeId, directoryId) {
		const voter = voters.find((each) => each.nodeId === nodeId);
		if (voter === void 0) return false;
		return voter.directoryId === null || directoryId === null || voter.directoryId === directoryId;
	}
};
const noVoters = Object.freeze({
	voters: [],
	lost: []
});
function encodeVoters({ voters, lost }) {
	return encodeJson({
		voters: inOrder(voters),
		...lost.length > 0 && { lost: inOrder(lost) }
	});
}
const inOrder = (voters) => [...voters].sort((a, b) => a.nodeId - b.nodeId).map(({ nodeId, directoryId, host, port }) => ({
	nodeId,
	directoryId,
	host,
	port
}));
function decodeVoters(bytes) {
	const decoded = decodeJson(bytes);
	const { voters, lost = [] } = isObject(decoded) ? decoded : {};
	if (!isVoters(voters) || !isVoters(lost)) throw new ClusterError("CORRUPT", "a voter set of the metadata log cannot be read");
	return {
		voters,
		lost
	};
}
const isVoters = (value) => Array.isArray(value) && value.every(isVoter);
const encodeLeaderChange = (leaderId) => encodeJson({ leaderId });
const isObject = (value) => typeof value === "object" && value !== null;
const isVoter = (value) => isObject(value) && Number.isSafeInteger(value["nodeId"]) && (value["directoryId"] === null || typeof value["directoryId"] === "string") && typeof value["host"] === "string" && Number.isSafeInteger(value["port"]);
function encodeJson(value) {
	let ascii = "";
	for (const unit of JSON.stringify(value).split("")) {
		const code = unit.charCodeAt(0);
		ascii += code < 128 ? unit : `\\u${code.toString(16).padStart(4, "0")}`;
	}
	return Uint8Array.from(ascii, (unit) => unit.charCodeAt(0));
}
function decodeJson(bytes) {
	let text = "";
	for (const byte of bytes) text += String.fromCharCode(byte);
	try {
		return JSON.parse(text);
	} catch (cause) {
		throw new ClusterError("CORRUPT", "a control entry of the metadata log is not JSON", { cause });
	}
}
// packages/raft/src/transitions.ts
function becomeUnattached(q, standsInMs = q.electionTimeoutMs()) {
	const stands = q.mayStand && !q.leaving;
	q.become({
		kind: "unattached",
		standsAtMs: stands ? q.nowMs + standsInMs : 1e400,
		asksAtMs: q.mayStand ? 1e400 : q.nowMs,
		asked: 0
	});
}
function becomeFollower(q, leaderId) {
	assert(leaderId !== q.nodeId, "a node never follows itself");
	assert(q.leaderOfEpoch === null || q.leaderOfEpoch === leaderId, "one leader per epoch");
	q.leaderOfEpoch = leaderId;
	const { fetchTimeoutMs } = q.config;
	const patienceMs = fetchTimeoutMs + q.random.between(0, Math.floor(fetchTimeoutMs / 8));
	const linkIsBroken = q.unreachable.has(leaderId);
	const timesOutInMs = linkIsBroken ? q.backoffMs() : patienceMs;
	if (linkIsBroken) q.losses++;
	q.become({
		kind: "follower",
		leaderId,
		hasFetched: false,
		patienceMs,
		timesOutAtMs: q.nowMs + timesOutInMs,
		fetchesAtMs: q.nowMs,
		fetchId: 0,
		download: null
	});
}
function becomeProspective(q) {
	if (!q.mayStand || q.leaving) {
		becomeUnattached(q);
		return;
	}
	q.become({
		kind: "prospective",
		leaderId: q.leaderId,
		granted: new Set([q.nodeId]),
		refused: new Set(),
		roundEndsAtMs: q.nowMs + q.electionTimeoutMs()
	});
	for (const peer of q.peers) askForVote(q, peer);
	if (q.majority === 1 && q.isVoter) becomeCandidate(q);
}
function becomeCandidate(q) {
	q.setEpoch(q.epoch + 1);
	q.voteFor(q.nodeId);
	q.become({
		kind: "candidate",
		granted: new Set(),
		refused: new Set(),
		roundEndsAtMs: q.nowMs + q.electionTimeoutMs()
	});
	for (const peer of q.peers) askForVote(q, peer);
}
function askForVote(q, peer) {
	const preVote = q.role.kind === "prospective";
	const message = {
		kind: "voteRequest",
		epoch: q.epoch,
		preVote,
		candidateDirectoryId: q.config.directoryId,
		lastEpoch: q.log.lastEpoch,
		endOffset: q.log.endOffset
	};
	if (preVote) q.send(peer, message);
	else q.sendWhenDurable(peer, message);
}
function becomeLeader(q) {
	q.markLed();
	q.losses = 0;
	const epochStartOffset = q.log.endOffset;
	const others = q.voters.current.filter((voter) => voter.nodeId !== q.nodeId);
	const replicas = new Map(others.map(({ nodeId, directoryId }) => [nodeId, newProgress(nodeId, directoryId, q.nowMs)]));
	q.become({
		kind: "leader",
		epoch: q.epoch,
		epochStartOffset,
		announced: false,
		replicas,
		parked: new Map(),
		checksQuorumAtMs: q.nowMs + checkQuorumFactor * q.config.fetchTimeoutMs,
		remindsVotersAtMs: q.nowMs + q.config.fetchTimeoutMs / 2
	});
	q.append({
		epoch: q.epoch,
		kind: "leaderChange",
		payload: encodeLeaderChange(q.nodeId)
	});
	for (const peer of q.peers) q.send(peer, {
		kind: "beginQuorumEpoch",
		epoch: q.epoch
	});
}
function becomeResigned(q) {
	const { role } = q;
	assert(role.kind === "leader", "only a leader resigns");
	const endOf = (nodeId) => role.replicas.get(nodeId)?.endOffset ?? 0;
	const preferredSuccessors = [...q.peers].sort((a, b) => endOf(b) - endOf(a));
	for (const peer of q.peers) q.send(peer, {
		kind: "endQuorumEpoch",
		epoch: q.epoch,
		preferredSuccessors
	});
	q.become({
		kind: "resigned",
		standsAtMs: q.leaving ? 1e400 : q.nowMs + q.electionTimeoutMs()
	});
}
function standAsSuccessor(q, preferredSuccessors) {
	const at = preferredSuccessors.indexOf(q.nodeId);
	if (at === 0 && q.isVoter && !q.leaving) {
		becomeCandidate(q);
		return;
	}
	becomeUnattached(q, (at < 0 ? preferredSuccessors.length : at) * 50 + q.random.between(0, 50));
}
// packages/raft/src/election.ts
function onVoteRequest(q, from, request) {
	const upToDate = isUpToDate(q, request);
	const granted = request.epoch === q.epoch && hasRightDisk(q, from, request) && upToDate && (request.preVote ? mayPreVote(q, from) : mayVote(q, from));
	if (granted && !request.preVote) {
		q.voteFor(from);
		becomeUnattached(q);
	} else if (granted) deferOwnRound(q);
	else if (!upToDate) standSoon(q);
	const response = {
		kind: "voteResponse",
		epoch: q.epoch,
		preVote: request.preVote,
		granted,
		leaderId: granted || request.preVote && !hearsLeader(q, from) ? null : q.vouchedLeaderId,
		voterDirectoryId: q.config.directoryId
	};
	if (!granted || request.preVote) q.send(from, response);
	else q.sendWhenDurable(from, response);
}
function onVoteResponse(q, from, response) {
	const { role } = q;
	if (role.kind !== "prospective" && role.kind !== "candidate") return;
	if (response.epoch !== q.epoch || response.preVote !== (role.kind === "prospective")) return;
	if (response.granted && q.voters.has(from, response.voterDirectoryId)) {
		role.granted.add(from);
		countVotes(q);
		return;
	}
	role.refused.add(from);
	const waitMs = canStillWin(q, role) ? 100 + q.backoffMs() : q.backoffMs();
	role.roundEndsAtMs = Math.min(role.roundEndsAtMs, q.nowMs + waitMs);
}
function countVotes(q) {
	const { role } = q;
	if (role.kind !== "prospective" && role.kind !== "candidate") return;
	if (role.kind === "candidate" && q.epochIsDurable) role.granted.add(q.nodeId);
	if (q.voters.current.filter((voter) => role.granted.has(voter.nodeId)).length < q.majority) return;
	if (role.kind === "prospective") becomeCandidate(q);
	else becomeLeader(q);
}
function onEndQuorumEpoch(q, from, message) {
	const { role } = q;
	if (role.kind === "leader" || role.kind === "candidate" || role.kind === "resigned") return;
	if (q.leaderOfEpoch !== null && q.leaderOfEpoch !== from) return;
	q.leaderOfEpoch = from;
	standAsSuccessor(q, message.preferredSuccessors);
}
function onPeerGone(q, nodeId) {
	q.unreachable.add(nodeId);
	q.linked.delete(nodeId);
	const { role } = q;
	if (role.kind === "follower" && role.leaderId === nodeId) {
		if (!q.mayStand) becomeUnattached(q);
		else {
			const soonMs = q.nowMs + q.random.between(staggerMs.min, staggerMs.max);
			role.timesOutAtMs = Math.min(role.timesOutAtMs, soonMs);
		}
	} else if (role.kind === "prospective" || role.kind === "candidate") {
		if (!canStillWin(q, role)) role.roundEndsAtMs = Math.min(role.roundEndsAtMs, q.nowMs + q.backoffMs());
	}
}
function onPeerReachable(q, nodeId) {
	q.unreachable.delete(nodeId);
	q.linked.add(nodeId);
	const { role } = q;
	const isPeer = q.peers.includes(nodeId);
	switch (role.kind) {
		case "prospective":
		case "candidate":
			if (isPeer && !role.granted.has(nodeId)) askForVote(q, nodeId);
			break;
		case "leader":
			if (isPeer) q.send(nodeId, {
				kind: "beginQuorumEpoch",
				epoch: q.epoch
			});
			break;
		case "follower":
			if (role.leaderId === nodeId) role.fetchesAtMs = q.nowMs;
			break;
		case "unattached": if (role.asksAtMs !== 1e400) role.asksAtMs = q.nowMs;
	}
}
function onElectionTime(q) {
	const { role } = q;
	switch (role.kind) {
		case "unattached":
		case "resigned":
			if (q.nowMs >= role.standsAtMs) becomeProspective(q);
			break;
		case "prospective":
		case "candidate":
			if (q.nowMs < role.roundEndsAtMs) break;
			q.losses++;
			becomeProspective(q);
			break;
		case "follower":
			if (q.nowMs < role.timesOutAtMs) break;
			becomeProspective(q);
	}
}
function isUpToDate(q, { lastEpoch, endOffset }) {
	if (lastEpoch !== q.log.lastEpoch) return lastEpoch > q.log.lastEpoch;
	return endOffset >= q.log.endOffset;
}
function hasRightDisk(q, from, { candidateDirectoryId }) {
	return !q.voters.current.some((voter) => voter.nodeId === from) || q.voters.has(from, candidateDirectoryId);
}
function mayVote(q, from) {
	return (q.role.kind === "unattached" || q.role.kind === "prospective") && q.leaderOfEpoch === null && (q.votedFor === null || q.votedFor === from);
}
function mayPreVote(q, from) {
	return q.role.kind !== "candidate" && !hearsLeader(q, from);
}
function hearsLeader(q, from) {
	const { role } = q;
	if (role.kind === "leader") return true;
	if (role.kind !== "follower" || role.leaderId === from) return false;
	return role.hasFetched && !q.unreachable.has(role.leaderId) && q.nowMs < role.timesOutAtMs;
}
function deferOwnRound(q) {
	const untilMs = q.nowMs + q.random.between(deferenceMs.min, deferenceMs.max);
	const { role } = q;
	if (role.kind === "unattached") role.standsAtMs = Math.max(role.standsAtMs, untilMs);
	else if (role.kind === "follower") role.timesOutAtMs = Math.max(role.timesOutAtMs, untilMs);
}
function standSoon(q) {
	if (!q.mayStand || hearsLeader(q, null)) return;
	const atMs = q.nowMs + q.random.between(lostRoundBackoffMs.min, lostRoundBackoffMs.max);
	const { role } = q;
	if (role.kind === "unattached" && role.standsAtMs !== 1e400) role.standsAtMs = Math.min(role.standsAtMs, atMs);
	else if (role.kind === "follower" && q.unreachable.has(role.leaderId)) role.timesOutAtMs = Math.min(role.timesOutAtMs, atMs);
}
function canStillWin(q, role) {
	return q.voters.current.filter(({ nodeId }) => nodeId === q.nodeId || role.granted.has(nodeId) || !role.refused.has(nodeId) && !q.unreachable.has(nodeId)).length >= q.majority;
}
// packages/raft/src/membership.ts
function refusalOf(q, change) {
	const { role } = q;
	if (role.kind !== "leader" || !role.announced) return "notLeading";
	if (!mayChange(q, role)) return "changePending";
	return change.kind === "add" ? objectionToAdding(q, role, change.voter) : objectionToRemoving(q, role, change);
}
function votersAfter(q, change) {
	const { voters, lost } = q.voters.currentSet;
	const nodeId = change.kind === "add" ? change.voter.nodeId : change.nodeId;
	const others = voters.filter((voter) => voter.nodeId !== nodeId);
	return {
		voters: change.kind === "add" ? [...others, change.voter] : others,
		lost: lost.filter((voter) => voter.nodeId !== nodeId)
	};
}
function changeVotersIfDue(q, role) {
	if (!mayChange(q, role)) return false;
	const set = withDirectories(q, role) ?? withoutLost(q, role) ?? withReturned(q, role);
	if (set === null) return false;
	appendVoters(q, role, set);
	return true;
}
function appendVoters(q, role, set) {
	q.append({
		epoch: q.epoch,
		kind: "voters",
		payload: encodeVoters(set)
	});
	role.checksQuorumAtMs = q.nowMs;
}
function mayChange(q, role) {
	return role.announced && q.voters.lastChangeOffset < q.highWatermark;
}
function objectionToAdding(q, role, voter) {
	if (q.voters.current.some(({ nodeId }) => nodeId === voter.nodeId)) return "duplicate";
	const replica = role.replicas.get(voter.nodeId);
	if (replica === void 0 || replica.directoryId !== voter.directoryId) return "notFetching";
	if (!isHeard(q, replica)) return "notFetching";
	return q.nowMs - replica.lastCaughtUpMs < q.config.fetchTimeoutMs ? null : "lagging";
}
function objectionToRemoving(q, role, { nodeId, directoryId }) {
	const { voters, lost } = q.voters.currentSet;
	const voter = voters.find((each) => each.nodeId === nodeId);
	if (voter === void 0) return lost.some((each) => each.nodeId === nodeId) ? null : "notFound";
	if (voter.directoryId !== directoryId) return "notFound";
	const others = voters.filter((each) => each !== voter);
	if (others.length === 0) return "lastVoter";
	return others.filter((each) => {
		if (each.nodeId === q.nodeId) return true;
		const replica = role.replicas.get(each.nodeId);
		if (replica === void 0 || !q.voters.has(each.nodeId, replica.directoryId)) return false;
		return isHeard(q, replica);
	}).length >= majorityOf(others.length) ? null : "noMajority";
}
function withDirectories(q, role) {
	const { voters: before, lost } = q.voters.currentSet;
	const voters = before.map((voter) => {
		if (voter.directoryId !== null) return voter;
		const directoryId = voter.nodeId === q.nodeId ? q.config.directoryId : role.replicas.get(voter.nodeId)?.directoryId ?? null;
		return directoryId === null ? voter : {
			...voter,
			directoryId
		};
	});
	return voters.some((voter, at) => voter !== before[at]) ? {
		voters,
		lost
	} : null;
}
function withoutLost(q, role) {
	const { voters, lost } = q.voters.currentSet;
	const gone = voters.find(({ nodeId }) => {
		const replica = role.replicas.get(nodeId);
		return replica?.directoryId != null && !q.voters.has(nodeId, replica.directoryId) && isCaughtUp(q, replica);
	});
	if (gone === void 0) return null;
	return {
		voters: voters.filter((voter) => voter !== gone),
		lost: [...lost, gone]
	};
}
function withReturned(q, role) {
	const { voters, lost } = q.voters.currentSet;
	for (const { nodeId, host, port } of lost) {
		if (voters.some((voter) => voter.nodeId === nodeId)) continue;
		const replica = role.replicas.get(nodeId);
		if (replica === void 0 || replica.directoryId === null || !isCaughtUp(q, replica)) continue;
		return {
			voters: [...voters, {
				nodeId,
				directoryId: replica.directoryId,
				host,
				port
			}],
			lost: lost.filter((voter) => voter.nodeId !== nodeId)
		};
	}
	return null;
}
const isCaughtUp = (q, replica) => replica.endOffset >= q.highWatermark && isHeard(q, replica);
const isHeard = (q, { hasFetched, lastFetchMs }) => hasFetched && q.nowMs - lastFetchMs < q.config.fetchTimeoutMs;
// packages/raft/src/replication.ts
const parkedFetchMs = (config) => Math.min(500, config.fetchTimeoutMs / 4);
function propose(q, payloads) {
	const { role } = q;
	if (role.kind !== "leader" || !role.announced) return;
	for (const payload of payloads) q.append({
		epoch: q.epoch,
		kind: "data",
		payload
	});
	wakeVoters(q, role);
}
function onFetchRequest(q, from, request) {
	const { role } = q;
	if (role.kind !== "leader" || request.epoch !== q.epoch) {
		q.send(from, q.notLeader(request.fetchId));
		return;
	}
	const replica = noteContact(q, role, from, request.replicaDirectoryId);
	const { fetchId, fetchOffset } = request;
	if (role.parked.get(from)?.fetchId === fetchId) role.parked.delete(from);
	else answerParked(q, role, from);
	const divergence = divergenceAtEntryZero(q, from, request) ?? q.log.divergenceOf(fetchOffset, request.lastFetchedEpoch);
	if (divergence !== null) {
		respond(q, from, {
			fetchId,
			fetchOffset,
			outcome: "diverging",
			hint: divergence
		});
		return;
	}
	if (needsSnapshot(q, request)) {
		respond(q, from, {
			fetchId,
			fetchOffset,
			outcome: "snapshot",
			hint: q.snapshot?.id ?? null
		});
		return;
	}
	noteProgress(q, replica, fetchOffset);
	advanceHighWatermark(q);
	if (q.role !== role) {
		q.send(from, q.notLeader(fetchId));
		return;
	}
	if (changeVotersIfDue(q, role)) wakeVoters(q, role);
	if (fetchOffset < visibleEndFor(q, from, replica) || request.highWatermark < q.highWatermark) respondEntries(q, from, fetchId, fetchOffset);
	else {
		const deadlineMs = q.nowMs + parkedFetchMs(q.config);
		role.parked.set(from, {
			fetchId,
			fetchOffset,
			deadlineMs
		});
	}
}
function noteContact(q, role, from, directoryId) {
	let replica = role.replicas.get(from);
	if (replica === void 0 || directoryId !== null && replica.directoryId !== directoryId) {
		if (replica === void 0) makeRoomForObserver(q, role);
		const endOffset = replica?.directoryId === null ? replica.endOffset : 0;
		replica = newProgress(from, directoryId, q.nowMs);
		replica.endOffset = endOffset;
		role.replicas.set(from, replica);
	}
	replica.hasFetched = true;
	replica.lastFetchMs = q.nowMs;
	return replica;
}
function advanceHighWatermark(q) {
	const { role } = q;
	if (role.kind !== "leader") return;
	const reached = majorityReached(q.voters.current.map(({ nodeId }) => nodeId === q.nodeId ? q.durableEndOffset : voterProgress(q, role, nodeId)?.endOffset ?? 0));
	if (reached <= role.epochStartOffset) return;
	if (reached <= q.highWatermark) return;
	q.setHighWatermark(reached);
	if (!role.announced) {
		role.announced = true;
		q.out.notice({
			kind: "leading",
			epoch: q.epoch
		});
	}
	for (const nodeId of role.parked.keys()) answerParked(q, role, nodeId);
	if (!q.isVoter && q.voters.lastChangeOffset < q.highWatermark) becomeResigned(q);
}
function changeVoters(q, change) {
	const { role } = q;
	if (role.kind !== "leader" || refusalOf(q, change) !== null) return;
	appendVoters(q, role, votersAfter(q, change));
	wakeVoters(q, role);
}
function onLeaderTime(q) {
	const { role } = q;
	if (role.kind !== "leader") return;
	for (const [nodeId, parked] of role.parked) {
		if (parked.deadlineMs > q.nowMs) break;
		answerParked(q, role, nodeId);
	}
	if (q.nowMs >= role.remindsVotersAtMs) remindVoters(q, role);
	if (q.nowMs >= role.checksQuorumAtMs) checkQuorum(q, role);
}
function visibleEndFor(q, nodeId, replica) {
	return q.voters.has(nodeId, replica?.directoryId ?? null) ? q.log.endOffset : q.highWatermark;
}
function voterProgress(q, role, nodeId) {
	const replica = role.replicas.get(nodeId);
	return replica && q.voters.has(nodeId, replica.directoryId) ? replica : void 0;
}
function noteProgress(q, replica, fetchOffset) {
	replica.downloadingSinceMs = null;
	replica.endOffset = Math.max(replica.endOffset, fetchOffset);
	const visibleEnd = visibleEndFor(q, replica.nodeId, replica);
	if (fetchOffset >= visibleEnd) replica.lastCaughtUpMs = q.nowMs;
	else if (fetchOffset >= replica.leaderEndOffsetAtLastFetch) replica.lastCaughtUpMs = Math.max(replica.lastCaughtUpMs, replica.lastProgressMs);
	replica.leaderEndOffsetAtLastFetch = visibleEnd;
	replica.lastProgressMs = q.nowMs;
}
function divergenceAtEntryZero(q, from, request) {
	const { fetchOffset, lastFetchedEpoch, highWatermark, replicaDirectoryId } = request;
	if (fetchOffset !== 1 || lastFetchedEpoch !== 0 || highWatermark > 0) return null;
	return q.voters.has(from, replicaDirectoryId) ? null : {
		epoch: 0,
		endOffset: 0
	};
}
function needsSnapshot(q, { fetchOffset, lastFetchedEpoch }) {
	return fetchOffset < q.log.startOffset || q.snapshot !== null && q.log.endOffsetForEpoch(lastFetchedEpoch) === null;
}
function wakeVoters(q, role) {
	for (const nodeId of q.peers) answerParked(q, role, nodeId);
}
function answerParked(q, role, nodeId) {
	const parked = role.parked.get(nodeId);
	if (parked === void 0) return;
	role.parked.delete(nodeId);
	respondEntries(q, nodeId, parked.fetchId, parked.fetchOffset);
}
function respondEntries(q, to, fetchId, fetchOffset) {
	respond(q, to, {
		fetchId,
		fetchOffset,
		outcome: "entries",
		hint: null
	});
}
function respond(q, to, answer) {
	const { fetchId, fetchOffset, outcome, hint } = answer;
	const end = visibleEndFor(q, to, q.role.kind === "leader" ? q.role.replicas.get(to) : void 0);
	const entries = outcome === "entries" && fetchOffset < end && fetchOffset >= q.log.startOffset ? q.log.read(fetchOffset, end, q.limits.fetchResponseBytesMax) : [];
	q.send(to, {
		kind: "fetchResponse",
		fetchId,
		epoch: q.epoch,
		leaderId: q.nodeId,
		leaderAddress: null,
		outcome,
		highWatermark: q.highWatermark,
		logStartOffset: q.log.startOffset,
		baseOffset: fetchOffset,
		entries,
		hint
	});
}
function remindVoters(q, role) {
	const silentMs = q.config.fetchTimeoutMs / 2;
	role.remindsVotersAtMs = q.nowMs + silentMs;
	for (const peer of q.peers) {
		const replica = role.replicas.get(peer);
		if (replica?.hasFetched && q.nowMs - replica.lastFetchMs < silentMs) continue;
		q.send(peer, {
			kind: "beginQuorumEpoch",
			epoch: q.epoch
		});
	}
}
function checkQuorum(q, role) {
	const patienceMs = checkQuorumFactor * q.config.fetchTimeoutMs;
	role.checksQuorumAtMs = majorityReached(q.voters.current.map(({ nodeId }) => nodeId === q.nodeId ? q.nowMs : voterProgress(q, role, nodeId)?.lastFetchMs ?? 0)) + patienceMs;
	if (role.checksQuorumAtMs <= q.nowMs) {
		becomeResigned(q);
		return;
	}
	for (const replica of role.replicas.values()) {
		if (q.nowMs - replica.lastFetchMs < 3e5) continue;
		if (!q.voters.has(replica.nodeId, null)) role.replicas.delete(replica.nodeId);
	}
}
function makeRoomForObserver(q, role) {
	if (role.replicas.size < q.limits.replicasMax) return;
	let oldest = null;
	for (const replica of role.replicas.values()) {
		if (q.voters.has(replica.nodeId, null)) continue;
		if (oldest === null || replica.lastFetchMs < oldest.lastFetchMs) oldest = replica;
	}
	if (oldest === null) return;
	role.replicas.delete(oldest.nodeId);
	role.parked.delete(oldest.nodeId);
}
// packages/raft/src/following.ts
function onFetchResponse(q, from, response) {
	const { role } = q;
	if (role.kind !== "follower" || from !== role.leaderId || response.epoch !== q.epoch) return;
	if (response.fetchId !== role.fetchId) return;
	if (response.outcome === "notLeader") {
		if (q.mayStand) becomeProspective(q);
		else becomeUnattached(q);
		return;
	}
	noteLeaderAlive(q, role);
	switch (response.outcome) {
		case "entries":
			appendEntries(q, role, response);
			break;
		case "diverging":
			truncateDiverging(q, role, response.hint);
			break;
		case "snapshot": if (response.hint !== null && response.hint.endOffset > q.highWatermark) role.download = {
			id: response.hint,
			chunks: [],
			position: 0
		};
		else retryLater(q, role);
	}
}
function noteLeaderAlive(q, role) {
	q.losses = 0;
	role.hasFetched = true;
	role.timesOutAtMs = q.nowMs + role.patienceMs;
	role.fetchesAtMs = q.nowMs;
}
function fetchIfDue(q) {
	const { role } = q;
	if (role.kind === "unattached") {
		if (q.nowMs >= role.asksAtMs) askWhoLeads(q);
		return;
	}
	if (role.kind !== "follower" || q.nowMs < role.fetchesAtMs) return;
	role.fetchId = q.nextFetchId();
	role.fetchesAtMs = q.nowMs + fetchRetryMs(q);
	if (role.download === null) {
		q.sendWhenDurable(role.leaderId, fetchRequest(q, role.fetchId, q.highWatermark));
		return;
	}
	q.send(role.leaderId, {
		kind: "fetchSnapshotRequest",
		fetchId: role.fetchId,
		epoch: q.epoch,
		snapshotId: role.download.id,
		position: role.download.position
	});
}
const fetchRetryMs = (q) => Math.min(2 * parkedFetchMs(q.config), q.config.fetchTimeoutMs / 2);
function appendEntries(q, role, response) {
	const { baseOffset, entries } = response;
	if (baseOffset !== q.log.endOffset || !epochsFit(q, entries)) {
		retryLater(q, role);
		return;
	}
	for (const entry of entries) q.append(entry);
	const highWatermark = Math.min(response.highWatermark, q.log.endOffset);
	if (highWatermark > q.highWatermark) q.setHighWatermark(highWatermark);
}
function epochsFit(q, entries) {
	let epoch = q.log.lastEpoch;
	for (const entry of entries) {
		if (entry.epoch < epoch || entry.epoch > q.epoch) return false;
		epoch = entry.epoch;
	}
	return true;
}
function truncateDiverging(q, role, hint) {
	const target = hint === null ? q.log.endOffset : q.log.sharedEnd(hint);
	if (target >= q.log.endOffset) retryLater(q, role);
	else q.truncate(target);
}
function retryLater(q, role) {
	role.fetchesAtMs = q.nowMs + q.random.between(lostRoundBackoffMs.min, lostRoundBackoffMs.max);
}
function askWhoLeads(q) {
	const { role } = q;
	if (role.kind !== "unattached") return;
	const { bootstrapNodeIds, bootstrapVoters } = q.config;
	const known = new Set([
		...q.peers,
		...bootstrapNodeIds,
		...bootstrapVoters.map((voter) => voter.nodeId)
	]);
	known.delete(q.nodeId);
	if (known.size === 0) for (const nodeId of q.linked) known.add(nodeId);
	const to = [...known][role.asked % Math.max(1, known.size)];
	const once = q.random.between(askLeaderMs.min, askLeaderMs.max);
	const rounds = Math.floor(role.asked / Math.max(1, known.size));
	role.asksAtMs = q.nowMs + backoffMs(once, rounds, q.config.electionBackoffMaxMs);
	role.asked++;
	if (to !== void 0) q.sendWhenDurable(to, fetchRequest(q, q.nextFetchId(), -1));
}
function fetchRequest(q, fetchId, highWatermark) {
	return {
		kind: "fetchRequest",
		fetchId,
		epoch: q.epoch,
		replicaDirectoryId: q.config.directoryId,
		fetchOffset: q.log.endOffset,
		lastFetchedEpoch: q.log.lastEpoch,
		highWatermark
	};
}
// packages/raft/src/effects.ts
var Outbox = class {
	#send = [];
	#sendAfterWrite = [];
	#notices = [];
	#vote;
	#truncateTo;
	#append;
	#snapshot;
	send(to, message) {
		this.#send.push({
			to,
			message
		});
	}
	sendAfterWrite(to, message) {
		this.#sendAfterWrite.push({
			to,
			message
		});
	}
	notice(notice) {
		this.#notices.push(notice);
	}
	persistVote(vote) {
		this.#vote = vote;
	}
	append(offset, entry) {
		this.#append ??= {
			baseOffset: offset,
			entries: []
		};
		this.#append.entries.push(entry);
	}
	truncate(offset) {
		assert(this.#append === void 0, "a step truncates before it appends");
		this.#truncateTo = Math.min(this.#truncateTo ?? offset, offset);
	}
	saveSnapshot(snapshot) {
		this.#snapshot = snapshot;
	}
	take(writeId) {
		const content = {
			...this.#vote && { vote: this.#vote },
			...this.#truncateTo !== void 0 && { truncateTo: this.#truncateTo },
			...this.#append && { append: this.#append },
			...this.#snapshot && { snapshot: this.#snapshot }
		};
		const dirty = this.#vote !== void 0 || this.#truncateTo !== void 0 || this.#append !== void 0 || this.#snapshot !== void 0;
		const effects = {
			send: this.#send,
			write: dirty ? {
				id: writeId,
				content
			} : null,
			sendAfterWrite: this.#sendAfterWrite,
			notices: this.#notices
		};
		this.#send = [];
		this.#sendAfterWrite = [];
		this.#notices = [];
		this.#vote = this.#truncateTo = this.#append = this.#snapshot = void 0;
		return effects;
	}
};
// packages/raft/src/log-view.ts
var LogView = class {
	#startOffset;
	#startEpoch;
	#entries;
	#epochStarts = [];
	constructor(snapshot, entries) {
		this.#startOffset = snapshot?.endOffset ?? 0;
		this.#startEpoch = snapshot?.epoch ?? 0;
		this.#entries = [];
		for (const entry of entries) this.append(entry);
	}
	get startOffset() {
		return this.#startOffset;
	}
	get endOffset() {
		return this.#startOffset + this.#entries.length;
	}
	get lastEpoch() {
		return this.#epochStarts.at(-1)?.epoch ?? this.#startEpoch;
	}
	append(entry) {
		assert(entry.epoch >= this.lastEpoch, "epochs never decrease along the log");
		if (this.#epochStarts.at(-1)?.epoch !== entry.epoch) this.#epochStarts.push({
			epoch: entry.epoch,
			startOffset: this.endOffset
		});
		const payload = ownBytes(entry.payload);
		this.#entries.push(payload === entry.payload ? entry : {
			...entry,
			payload
		});
	}
	truncate(offset) {
		assert(offset >= this.#startOffset, "what a snapshot holds is never truncated");
		this.#entries.length = Math.min(this.#entries.length, offset - this.#startOffset);
		while ((this.#epochStarts.at(-1)?.startOffset ?? -1) >= offset) this.#epochStarts.pop();
	}
	dropPrefix(snapshot) {
		assert(snapshot.endOffset <= this.endOffset, "a snapshot ends within the log it was made from");
		this.#entries.splice(0, snapshot.endOffset - this.#startOffset);
		this.#startOffset = snapshot.endOffset;
		this.#startEpoch = snapshot.epoch;
		const starts = this.#epochStarts;
		while (starts.length > 1 && (starts[1]?.startOffset ?? 0) <= snapshot.endOffset) starts.shift();
		const first = starts[0];
		if (first === void 0) return;
		if (this.#entries.length === 0) starts.shift();
		else if (first.startOffset < snapshot.endOffset) starts[0] = {
			epoch: first.epoch,
			startOffset: snapshot.endOffset
		};
	}
	restartAfter(snapshot) {
		this.#entries = [];
		this.#epochStarts = [];
		this.#startOffset = snapshot.endOffset;
		this.#startEpoch = snapshot.epoch;
	}
	entryAt(offset) {
		return must(this.#entries[offset - this.#startOffset], "the offset lies in the log");
	}
	epochBefore(endOffset) {
		return endOffset === this.#startOffset ? this.#startEpoch : this.entryAt(endOffset - 1).epoch;
	}
	endOffsetForEpoch(epoch) {
		let endOffset = this.endOffset;
		for (let at = this.#epochStarts.length - 1; at >= 0; at--) {
			const start = this.#epochStarts[at];
			if (start.epoch <= epoch) return {
				epoch: start.epoch,
				endOffset
			};
			endOffset = start.startOffset;
		}
		return this.#startEpoch <= epoch ? {
			epoch: this.#startEpoch,
			endOffset
		} : null;
	}
	divergenceOf(fetchOffset, lastFetchedEpoch) {
		if (fetchOffset < this.#startOffset) return null;
		const end = this.endOffsetForEpoch(lastFetchedEpoch);
		if (end === null) return null;
		return end.epoch !== lastFetchedEpoch || end.endOffset < fetchOffset ? end : null;
	}
	sharedEnd(divergence) {
		const own = this.endOffsetForEpoch(divergence.epoch);
		if (own === null) return this.#startOffset;
		return Math.min(own.endOffset, divergence.endOffset);
	}
	slice(from, to) {
		return this.#entries.slice(from - this.#startOffset, to - this.#startOffset);
	}
	read(from, to, bytesMax) {
		let end = from;
		let bytes = 0;
		while (end < to) {
			bytes += this.entryAt(end).payload.length + 32;
			if (bytes > bytesMax && end > from) break;
			end++;
		}
		return this.slice(from, end);
	}
};
// packages/raft/src/quorum.ts
var Quorum = class {
	config;
	random;
	limits;
	out = new Outbox();
	log;
	voters;
	unreachable = new Set();
	linked = new Set();
	nowMs = 0;
	role = {
		kind: "unattached",
		standsAtMs: 1e400,
		asksAtMs: 1e400,
		asked: 0
	};
	epoch;
	votedFor;
	led;
	leaderOfEpoch = null;
	snapshot;
	highWatermark;
	durableEndOffset;
	losses = 0;
	leaving = false;
	#durableEpoch;
	#nextWriteId = 1;
	#outstanding = [];
	#nextFetchId = 1;
	#announced;
	constructor(options) {
		const { config, durable, random, limits } = options;
		this.config = config;
		this.random = random;
		this.limits = limits;
		this.epoch = durable.vote.epoch;
		this.votedFor = durable.vote.votedFor;
		this.led = durable.vote.led;
		this.snapshot = durable.snapshot;
		const snapshotEnd = durable.snapshot?.id.endOffset ?? 0;
		assert(durable.logStartOffset === snapshotEnd, "the log starts where the snapshot ends");
		this.log = new LogView(durable.snapshot?.id ?? null, durable.entries);
		this.voters = new VoterHistory(durable.snapshot === null ? noVoters : decodeVoters(durable.snapshot.voters));
		durable.entries.forEach((entry, at) => this.#noteVoters(snapshotEnd + at, entry));
		this.highWatermark = snapshotEnd;
		this.durableEndOffset = this.log.endOffset;
		this.#durableEpoch = this.epoch;
		this.#announced = {
			epoch: this.epoch,
			leaderId: null
		};
	}
	get nodeId() {
		return this.config.nodeId;
	}
	get isVoter() {
		return this.voters.has(this.config.nodeId, this.config.directoryId);
	}
	get mayStand() {
		if (this.isVoter) return true;
		const { nodeId, directoryId } = this.config;
		return this.voters.lastChangeOffset >= this.highWatermark && this.voters.had(nodeId, directoryId);
	}
	get peers() {
		return this.voters.current.map((voter) => voter.nodeId).filter((id) => id !== this.nodeId);
	}
	get majority() {
		return majorityOf(this.voters.current.length);
	}
	get leaderId() {
		switch (this.role.kind) {
			case "leader": return this.nodeId;
			case "follower":
			case "prospective": return this.role.leaderId;
			case "unattached":
			case "candidate":
			case "resigned": return null;
		}
	}
	get vouchedLeaderId() {
		if (this.role.kind === "prospective") return null;
		const { leaderId } = this;
		return leaderId !== null && this.unreachable.has(leaderId) ? null : leaderId;
	}
	send(to, message) {
		if (message.epoch <= this.#durableEpoch) this.out.send(to, message);
		else this.out.sendAfterWrite(to, message);
	}
	sendWhenDurable(to, message) {
		this.out.sendAfterWrite(to, message);
	}
	setEpoch(epoch) {
		assert(epoch > this.epoch, "an epoch never decreases");
		this.epoch = epoch;
		this.votedFor = null;
		this.led = false;
		this.leaderOfEpoch = null;
		this.#persistVote();
	}
	voteFor(nodeId) {
		assert(this.votedFor === null || this.votedFor === nodeId, "one vote per epoch");
		if (this.votedFor === nodeId) return;
		this.votedFor = nodeId;
		this.#persistVote();
	}
	markLed() {
		assert(this.votedFor === this.nodeId, "a leader has voted for itself");
		assert(!this.led, "a node never leads an epoch twice");
		this.led = true;
		this.leaderOfEpoch = this.nodeId;
		this.#persistVote();
	}
	become(role) {
		const before = this.role;
		this.role = role;
		if (before.kind !== "leader" || role.kind === "leader") return;
		for (const [nodeId, parked] of before.parked) this.send(nodeId, this.notLeader(parked.fetchId));
		if (before.announced) this.out.notice({
			kind: "resigned",
			epoch: before.epoch
		});
	}
	notLeader(fetchId) {
		return {
			kind: "fetchResponse",
			fetchId,
			epoch: this.epoch,
			leaderId: this.vouchedLeaderId,
			leaderAddress: this.#addressOf(this.vouchedLeaderId),
			outcome: "notLeader",
			highWatermark: this.highWatermark,
			logStartOffset: this.log.startOffset,
			baseOffset: this.log.endOffset,
			entries: [],
			hint: null
		};
	}
	append(entry) {
		const offset = this.log.endOffset;
		this.log.append(entry);
		this.out.append(offset, entry);
		this.#noteVoters(offset, entry);
	}
	truncate(offset) {
		assert(this.role.kind !== "leader", "a leader never truncates its log");
		assert(offset >= this.highWatermark, "nothing below the high watermark is truncated");
		this.log.truncate(offset);
		this.voters.truncate(offset);
		this.out.truncate(offset);
		this.#limitDurable(offset);
	}
	saveSnapshot(state, endOffset) {
		const id = {
			endOffset,
			epoch: this.log.epochBefore(endOffset)
		};
		const voters = encodeVoters(this.voters.asOf(endOffset));
		this.snapshot = {
			id,
			voters,
			state
		};
		this.log.dropPrefix(this.snapshot.id);
		this.voters.dropPrefix(this.snapshot.id.endOffset);
		this.out.saveSnapshot(this.snapshot);
	}
	installSnapshot(snapshot) {
		const { id } = snapshot;
		assert(this.role.kind !== "leader", "a leader never replaces its log");
		assert(id.endOffset > this.highWatermark, "a snapshot never takes back what was applied");
		const voters = decodeVoters(snapshot.voters);
		this.snapshot = snapshot;
		this.log.restartAfter(id);
		this.voters.restart(voters);
		this.out.truncate(id.endOffset);
		this.out.saveSnapshot(snapshot);
		this.#limitDurable(0);
		this.highWatermark = id.endOffset;
		this.out.notice({
			kind: "snapshotLoaded",
			snapshot
		});
	}
	setHighWatermark(offset) {
		assert(offset >= this.highWatermark, "the high watermark never goes back");
		assert(offset <= this.log.endOffset, "the high watermark lies in the log");
		if (offset === this.highWatermark) return;
		const entries = [];
		this.log.slice(this.highWatermark, offset).forEach(({ kind, epoch, payload }, at) => {
			if (kind === "data") entries.push({
				offset: this.highWatermark + at,
				epoch,
				payload
			});
		});
		this.highWatermark = offset;
		this.out.notice({
			kind: "committed",
			entries,
			endOffset: offset
		});
	}
	nextFetchId() {
		return this.#nextFetchId++;
	}
	backoffMs() {
		const once = this.random.between(lostRoundBackoffMs.min, lostRoundBackoffMs.max);
		return backoffMs(once, this.losses, this.config.electionBackoffMaxMs);
	}
	electionTimeoutMs() {
		const { electionTimeoutMs } = this.config;
		return electionTimeoutMs + this.random.between(0, electionTimeoutMs);
	}
	notePersisted(writeId) {
		while (this.#outstanding[0] !== void 0 && this.#outstanding[0].id <= writeId) {
			const { epoch, endOffset } = this.#outstanding[0];
			this.#durableEpoch = Math.max(this.#durableEpoch, epoch);
			this.durableEndOffset = endOffset;
			this.#outstanding.shift();
		}
	}
	get epochIsDurable() {
		return this.#durableEpoch >= this.epoch;
	}
	takeEffects() {
		const { epoch, leaderId } = this;
		if (this.#announced.epoch !== epoch || this.#announced.leaderId !== leaderId) {
			this.#announced = {
				epoch,
				leaderId
			};
			this.out.notice({
				kind: "leaderChanged",
				epoch,
				leaderId
			});
		}
		const effects = this.out.take(this.#nextWriteId);
		if (effects.write !== null) this.#outstanding.push({
			id: this.#nextWriteId++,
			epoch,
			endOffset: this.log.endOffset
		});
		return effects;
	}
	#addressOf(nodeId) {
		const voter = this.voters.current.find((each) => each.nodeId === nodeId);
		return voter === void 0 ? null : {
			host: voter.host,
			port: voter.port
		};
	}
	#persistVote() {
		this.out.persistVote({
			epoch: this.epoch,
			votedFor: this.votedFor,
			led: this.led
		});
	}
	#noteVoters(offset, entry) {
		if (entry.kind === "voters") this.voters.append(offset, decodeVoters(entry.payload));
	}
	#limitDurable(offset) {
		this.durableEndOffset = Math.min(this.durableEndOffset, offset);
		for (const write of this.#outstanding) write.endOffset = Math.min(write.endOffset, offset);
	}
};
// packages/raft/src/snapshot.ts
function saveSnapshot(q, state, endOffset) {
	if (endOffset > q.highWatermark || endOffset <= q.log.startOffset) return;
	assert(state.length <= snapshotBytesMax / 2, "a snapshot is small enough to be fetched");
	if (!isBeingFetched(q)) q.saveSnapshot(state, endOffset);
}
function isBeingFetched(q) {
	if (q.role.kind !== "leader") return false;
	for (const { downloadingSinceMs, lastFetchMs } of q.role.replicas.values()) {
		if (downloadingSinceMs === null || q.nowMs - lastFetchMs > q.config.fetchTimeoutMs) continue;
		if (q.nowMs - downloadingSinceMs < 12e4) return true;
	}
	return false;
}
function onFetchSnapshotRequest(q, from, request) {
	const { role, snapshot } = q;
	const { fetchId, snapshotId, position } = request;
	const leads = role.kind === "leader" && request.epoch === q.epoch;
	const found = leads && snapshot !== null && sameId(snapshot.id, snapshotId);
	if (leads) {
		const replica = noteContact(q, role, from, null);
		if (found) replica.downloadingSinceMs ??= q.nowMs;
	}
	q.send(from, {
		kind: "fetchSnapshotResponse",
		fetchId,
		epoch: q.epoch,
		leaderId: q.vouchedLeaderId,
		found,
		snapshotId,
		position,
		sizeBytes: found ? transferBytes(snapshot) : 0,
		chunk: found ? chunkAt(snapshot, position, q.limits.snapshotChunkBytesMax) : new Uint8Array(0)
	});
}
function onFetchSnapshotResponse(q, from, response) {
	const { role } = q;
	if (role.kind !== "follower" || from !== role.leaderId || response.epoch !== q.epoch) return;
	const { download } = role;
	if (download === null || response.fetchId !== role.fetchId) return;
	noteLeaderAlive(q, role);
	const { chunk, position, sizeBytes } = response;
	if (!(response.found && sameId(response.snapshotId, download.id) && position === download.position && sizeBytes <= 0x40000000 && position + chunk.length <= sizeBytes && (chunk.length > 0 || position === sizeBytes))) {
		role.download = null;
		return;
	}
	download.chunks.push(chunk);
	download.position += chunk.length;
	if (download.position < sizeBytes) return;
	role.download = null;
	const snapshot = assemble(download.id, concatBytes(download.chunks));
	if (snapshot !== null && download.id.endOffset > q.highWatermark) q.installSnapshot(snapshot);
}
const sameId = (a, b) => a.endOffset === b.endOffset && a.epoch === b.epoch;
const lengthBytes = 4;
const transferBytes = ({ voters, state }) => lengthBytes + voters.length + state.length;
function chunkAt(snapshot, position, bytesMax) {
	const { voters, state } = snapshot;
	const headBytes = lengthBytes + voters.length;
	const end = Math.min(position + bytesMax, transferBytes(snapshot));
	const stateChunk = state.subarray(Math.max(0, position - headBytes), Math.max(0, end - headBytes));
	if (position >= headBytes) return stateChunk;
	const head = new Uint8Array(headBytes);
	new DataView(head.buffer).setUint32(0, voters.length);
	head.set(voters, lengthBytes);
	return concatBytes([head.subarray(position, Math.min(end, headBytes)), stateChunk]);
}
function assemble(id, bytes) {
	if (bytes.length < lengthBytes) return null;
	const votersBytes = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
	if (votersBytes > bytes.length - lengthBytes) return null;
	return {
		id,
		voters: bytes.subarray(lengthBytes, lengthBytes + votersBytes),
		state: bytes.subarray(lengthBytes + votersBytes)
	};
}
// packages/raft/src/raft.ts
var Raft = class {
	#q;
	constructor(options) {
		const { limits = defaultLimits } = options;
		this.#q = new Quorum({
			...options,
			limits
		});
	}
	get leads() {
		const { role } = this.#q;
		return role.kind === "leader" && role.announced;
	}
	refusalOf(change, nowMs) {
		this.#q.nowMs = nowMs;
		return refusalOf(this.#q, change);
	}
	get state() {
		return this.#q;
	}
	step(input, nowMs) {
		const q = this.#q;
		q.nowMs = nowMs;
		this.#take(input);
		onElectionTime(q);
		onLeaderTime(q);
		fetchIfDue(q);
		return q.takeEffects();
	}
	get deadlineMs() {
		const { role } = this.#q;
		switch (role.kind) {
			case "unattached": return Math.min(role.standsAtMs, role.asksAtMs);
			case "follower": return Math.min(role.timesOutAtMs, role.fetchesAtMs);
			case "prospective":
			case "candidate": return role.roundEndsAtMs;
			case "leader": {
				const soonest = Math.min(role.checksQuorumAtMs, role.remindsVotersAtMs);
				for (const parked of role.parked.values()) return Math.min(soonest, parked.deadlineMs);
				return soonest;
			}
			case "resigned": return role.standsAtMs;
		}
	}
	describe() {
		const q = this.#q;
		const leader = q.leaderId === null ? "-" : String(q.leaderId);
		const vote = q.votedFor === null ? "-" : String(q.votedFor);
		return `${q.role.kind === "leader" ? "*" : " "}${q.nodeId} ${q.role.kind} epoch=${q.epoch} leader=${leader} vote=${vote} log=[${q.log.startOffset},${q.log.endOffset}) durable=${q.durableEndOffset} hw=${q.highWatermark}`;
	}
	#take(input) {
		const q = this.#q;
		switch (input.kind) {
			case "start":
				start(q);
				break;
			case "message":
				onMessage(q, input.from, input.message);
				break;
			case "propose":
				propose(q, input.payloads);
				break;
			case "changeVoters":
				changeVoters(q, input.change);
				break;
			case "persisted":
				q.notePersisted(input.writeId);
				countVotes(q);
				advanceHighWatermark(q);
				break;
			case "peerGone":
				onPeerGone(q, input.nodeId);
				break;
			case "peerReachable":
				onPeerReachable(q, input.nodeId);
				break;
			case "saveSnapshot":
				saveSnapshot(q, input.state, input.endOffset);
				break;
			case "resign":
				q.leaving = true;
				if (q.role.kind === "leader") becomeResigned(q);
				else if (q.role.kind !== "follower") becomeUnattached(q);
				break;
			case "deadline": break;
			default: unreachable(input);
		}
	}
};
function start(q) {
	const { bootstrapVoters, nodeId } = q.config;
	if (q.snapshot !== null) q.out.notice({
		kind: "snapshotLoaded",
		snapshot: q.snapshot
	});
	if (q.log.endOffset === 0 && bootstrapVoters.some((voter) => voter.nodeId === nodeId)) {
		const voters = bootstrapVoters.map((voter) => ({
			directoryId: null,
			...voter
		}));
		q.append({
			epoch: 0,
			kind: "voters",
			payload: encodeVoters({
				voters,
				lost: []
			})
		});
	}
	becomeUnattached(q, q.random.between(coldStartMs.min, coldStartMs.max));
}
function onMessage(q, from, message) {
	q.unreachable.delete(from);
	adoptEpoch(q, from, message);
	switch (message.kind) {
		case "voteRequest":
			onVoteRequest(q, from, message);
			break;
		case "voteResponse":
			onVoteResponse(q, from, message);
			break;
		case "beginQuorumEpoch":
			if (message.epoch < q.epoch) q.send(from, q.notLeader(0));
			break;
		case "endQuorumEpoch":
			if (message.epoch < q.epoch) q.send(from, q.notLeader(0));
			else onEndQuorumEpoch(q, from, message);
			break;
		case "fetchRequest":
			onFetchRequest(q, from, message);
			break;
		case "fetchResponse":
			onFetchResponse(q, from, message);
			break;
		case "fetchSnapshotRequest":
			onFetchSnapshotRequest(q, from, message);
			break;
		case "fetchSnapshotResponse":
			onFetchSnapshotResponse(q, from, message);
			break;
		default: unreachable(message);
	}
}
function adoptEpoch(q, from, message) {
	const leaderId = leaderNamedBy(from, message);
	const known = leaderId === q.nodeId ? null : leaderId;
	if (message.epoch > q.epoch) {
		q.setEpoch(message.epoch);
		if (known === null) becomeUnattached(q);
		else becomeFollower(q, known);
	} else if (message.epoch === q.epoch && known !== null && lacksLeader(q)) becomeFollower(q, known);
}
function leaderNamedBy(from, message) {
	switch (message.kind) {
		case "beginQuorumEpoch": return from;
		case "voteResponse":
		case "fetchResponse":
		case "fetchSnapshotResponse": return message.leaderId;
		case "voteRequest":
		case "endQuorumEpoch":
		case "fetchRequest":
		case "fetchSnapshotRequest": return null;
	}
}
function lacksLeader({ role }) {
	return role.kind === "unattached" || role.kind === "prospective" || role.kind === "candidate";
}
// packages/raft/src/driver.ts
var RaftDriver = class {
	#raft;
	#options;
	#notices = [];
	#notifying = false;
	#cancelNextTurn = null;
	#bytesLeft;
	#writes = [];
	#armedMs = 1e400;
	#disarm = () => {};
	#stopped = false;
	#resigning = [];
	#lastRole = "";
	#lastVoters = null;
	constructor(options) {
		this.#options = options;
		this.#raft = new Raft(options);
		this.#bytesLeft = this.#bytesPerTurn;
	}
	get #bytesPerTurn() {
		return (this.#options.limits ?? defaultLimits).committedBytesPerTurn;
	}
	start() {
		this.#feed({ kind: "start" });
	}
	receive(from, message) {
		this.#feed({
			kind: "message",
			from,
			message
		});
	}
	peerGone(nodeId) {
		this.#feed({
			kind: "peerGone",
			nodeId
		});
	}
	peerReachable(nodeId) {
		this.#feed({
			kind: "peerReachable",
			nodeId
		});
	}
	propose(payloads) {
		if (this.#stopped) return null;
		const { epoch, log } = this.#raft.state;
		const baseOffset = log.endOffset;
		if (!this.#raft.leads) return null;
		this.#feed({
			kind: "propose",
			payloads
		});
		return {
			epoch,
			baseOffset,
			endOffset: baseOffset + payloads.length
		};
	}
	changeVoters(change) {
		if (this.#stopped) return "notLeading";
		const refusal = this.#raft.refusalOf(change, this.#options.clock.monotonicMs());
		if (refusal !== null) return refusal;
		const { epoch, log } = this.#raft.state;
		const baseOffset = log.endOffset;
		this.#feed({
			kind: "changeVoters",
			change
		});
		if (log.endOffset === baseOffset) return "lagging";
		return {
			epoch,
			baseOffset,
			endOffset: baseOffset + 1
		};
	}
	saveSnapshot(state, endOffset) {
		this.#feed({
			kind: "saveSnapshot",
			state,
			endOffset
		});
	}
	resign() {
		const { clock, config } = this.#options;
		const hadToHandOver = this.#raft.state.role.kind === "leader" && this.#raft.state.peers.length > 0;
		this.#feed({ kind: "resign" });
		if (!hadToHandOver || this.#stopped) return Promise.resolve();
		return new Promise((resolve) => {
			const cancel = clock.wakeAt(clock.monotonicMs() + config.electionTimeoutMs, resolve);
			this.#resigning.push(() => {
				cancel();
				resolve();
			});
		});
	}
	stop() {
		this.#stopped = true;
		this.#disarm();
		this.#cancelNextTurn?.();
		this.#settleResigning();
	}
	get status() {
		const q = this.#raft.state;
		return {
			epoch: q.epoch,
			leaderId: q.leaderId,
			role: q.role.kind,
			highWatermark: q.highWatermark,
			logEndOffset: q.log.endOffset,
			logStartOffset: q.log.startOffset,
			snapshot: q.snapshot?.id ?? null,
			voters: q.voters.current,
			replicas: this.#replicas()
		};
	}
	get core() {
		return this.#raft;
	}
	describe() {
		const voters = this.#replicas().filter((replica) => replica.isVoter);
		const line = this.#raft.describe();
		return voters.length === 0 ? line : `${line}\n${describe(voters)}`;
	}
	#feed(input) {
		if (this.#stopped) return;
		const { clock, network, store } = this.#options;
		const effects = this.#raft.step(input, clock.monotonicMs());
		this.#reportChanges();
		this.#notices.push(...effects.notices);
		for (const { to, message } of effects.send) network.send(to, message);
		const { write, sendAfterWrite } = effects;
		if (write !== null) {
			this.#writes.push({
				id: write.id,
				send: [...sendAfterWrite]
			});
			store.write(write.content, () => this.#persisted(write.id));
		} else if (this.#writes.length > 0) this.#writes.at(-1)?.send.push(...sendAfterWrite);
		else for (const { to, message } of sendAfterWrite) network.send(to, message);
		this.#notify();
		this.#arm();
	}
	#persisted(writeId) {
		if (this.#stopped) return;
		while (this.#writes[0] !== void 0 && this.#writes[0].id <= writeId) {
			const { send } = this.#writes.shift();
			for (const { to, message } of send) this.#options.network.send(to, message);
		}
		this.#feed({
			kind: "persisted",
			writeId
		});
	}
	#notify() {
		if (this.#notifying || this.#cancelNextTurn !== null) return;
		this.#notifying = true;
		try {
			for (let next = this.#notices.shift(); next !== void 0; next = this.#notices.shift()) {
				if (this.#stopped) return;
				this.#tell(next.kind === "committed" ? this.#partForThisTurn(next) : next);
				if (this.#bytesLeft > 0) continue;
				this.#notifyInNextTurn();
				return;
			}
		} finally {
			this.#notifying = false;
		}
	}
	#partForThisTurn(notice) {
		const { entries, endOffset } = notice;
		let count = 0;
		while (count < entries.length && this.#bytesLeft > 0) this.#bytesLeft -= 32 + (entries[count++]?.payload.length ?? 0);
		const next = entries[count];
		if (next === void 0) return notice;
		this.#notices.unshift({
			kind: "committed",
			entries: entries.slice(count),
			endOffset
		});
		return {
			kind: "committed",
			entries: entries.slice(0, count),
			endOffset: next.offset
		};
	}
	#notifyInNextTurn() {
		const { clock } = this.#options;
		this.#cancelNextTurn = clock.wakeAt(clock.monotonicMs(), () => {
			this.#cancelNextTurn = null;
			this.#bytesLeft = this.#bytesPerTurn;
			this.#notify();
		});
	}
	#tell(notice) {
		const { listener } = this.#options;
		switch (notice.kind) {
			case "committed":
				listener.committed(notice.entries, notice.endOffset);
				break;
			case "snapshotLoaded":
				listener.snapshotLoaded(notice.snapshot);
				break;
			case "leading":
				listener.leading(notice.epoch);
				break;
			case "resigned":
				listener.resigned(notice.epoch);
				break;
			case "leaderChanged":
				listener.leaderChanged(notice.epoch, notice.leaderId);
				if (notice.leaderId !== null) this.#settleResigning();
		}
	}
	#settleResigning() {
		for (const settle of this.#resigning.splice(0)) settle();
	}
	#arm() {
		const { deadlineMs } = this.#raft;
		if (this.#stopped || deadlineMs === this.#armedMs) return;
		this.#disarm();
		this.#armedMs = deadlineMs;
		this.#disarm = deadlineMs === 1e400 ? () => {} : this.#options.clock.wakeAt(deadlineMs, () => {
			this.#armedMs = 1e400;
			this.#feed({ kind: "deadline" });
		});
	}
	#reportChanges() {
		const { epoch, leaderId, role, nodeId, voters } = this.#raft.state;
		if (voters.current !== this.#lastVoters) {
			const before = this.#lastVoters;
			this.#lastVoters = voters.current;
			this.#options.listener.votersChanged?.(voters.current);
			if (before !== null && before.length > 0) {
				const now = voters.current.map((each) => `${each.nodeId}:${each.directoryId ?? "unknown"}`);
				this.#options.logEvent?.("info", "quorum voters changed", {
					nodeId,
					epoch,
					voters: now
				});
			}
		}
		const seen = `${role.kind} ${epoch} ${leaderId}`;
		if (seen === this.#lastRole) return;
		this.#lastRole = seen;
		const fields = {
			nodeId,
			role: role.kind,
			epoch,
			leaderId
		};
		this.#options.logEvent?.("info", "quorum role changed", fields);
	}
	#replicas() {
		const q = this.#raft.state;
		if (q.role.kind !== "leader") return [];
		const nowMs = this.#options.clock.monotonicMs();
		return [{
			nodeId: q.nodeId,
			directoryId: q.config.directoryId,
			isVoter: q.isVoter,
			endOffset: q.log.endOffset,
			hasFetched: true,
			lastFetchMs: nowMs,
			lastCaughtUpMs: nowMs
		}, ...[...q.role.replicas.values()].map((replica) => ({
			nodeId: replica.nodeId,
			directoryId: replica.directoryId,
			isVoter: q.voters.has(replica.nodeId, replica.directoryId),
			endOffset: replica.endOffset,
			hasFetched: replica.hasFetched,
			lastFetchMs: replica.lastFetchMs,
			lastCaughtUpMs: replica.lastCaughtUpMs
		}))];
	}
};
export { RaftDriver };

//# sourceMappingURL=raft.js.map