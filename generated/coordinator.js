import { ProtocolError, Writer, codecOf, decodeBatch, decodeConsumerOffsetsKey, decodeConsumerSubscription, decodeGroupMetadataValue, decodeOffsetCommitValue, encodeBatch, encodeGroupMetadataKey, encodeGroupMetadataValue, encodeOffsetCommitKey, encodeOffsetCommitValue, forEachBatch, offsetCommitValue, verifyBatchCrc } from "./protocol.js";
import { Timer, TimerQueue, assert, emptyBytes, equalBytes, errorCodes, must } from "./common.js";
// packages/coordinator/src/partition-for.ts
function javaHashCode(text) {
	let hash = 0;
	for (let at = 0; at < text.length; at++) hash = Math.imul(hash, 31) + text.charCodeAt(at) | 0;
	return hash;
}
function partitionFor(groupId, partitionCount) {
	const hash = javaHashCode(groupId);
	return hash === -0x80000000 ? 0 : Math.abs(hash) % partitionCount;
}
// packages/coordinator/src/config.ts
const newMemberJoinTimeoutMs = 3e5;
const storedStringLengthMax = 10900;
// packages/coordinator/src/group/member.ts
const metadataFor = (member, protocolName) => member.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? emptyBytes;
function offersSame(member, protocols) {
	return member.protocols.length === protocols.length && member.protocols.every((mine, at) => {
		const theirs = protocols[at];
		return theirs !== void 0 && mine.name === theirs.name && equalBytes(mine.metadata, theirs.metadata);
	});
}
const ownProtocols = (request) => request.protocols.map(({ name, metadata }) => ({
	name,
	metadata: metadata.slice()
}));
function memberOf(request, memberId, session) {
	return {
		memberId,
		groupInstanceId: request.groupInstanceId,
		clientId: request.clientId,
		clientHost: request.clientHost,
		sessionTimeoutMs: request.sessionTimeoutMs,
		rebalanceTimeoutMs: rebalanceTimeoutOf(request),
		protocols: ownProtocols(request),
		assignment: emptyBytes,
		parkedJoin: null,
		parkedSync: null,
		isNew: false,
		session
	};
}
function memberFromRecord(record, protocolName, session) {
	return {
		memberId: record.memberId,
		groupInstanceId: record.groupInstanceId,
		clientId: record.clientId,
		clientHost: record.clientHost,
		sessionTimeoutMs: record.sessionTimeoutMs,
		rebalanceTimeoutMs: record.rebalanceTimeoutMs < 0 ? record.sessionTimeoutMs : record.rebalanceTimeoutMs,
		protocols: [{
			name: protocolName ?? "",
			metadata: record.subscription
		}],
		assignment: record.assignment,
		parkedJoin: null,
		parkedSync: null,
		isNew: false,
		session
	};
}
function recordOf(member, protocolName, assignment) {
	return {
		memberId: member.memberId,
		groupInstanceId: member.groupInstanceId,
		clientId: member.clientId,
		clientHost: member.clientHost,
		rebalanceTimeoutMs: member.rebalanceTimeoutMs,
		sessionTimeoutMs: member.sessionTimeoutMs,
		subscription: metadataFor(member, protocolName),
		assignment
	};
}
const rebalanceTimeoutOf = (request) => request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
// packages/coordinator/src/group/describe.ts
function describeGroup(group) {
	const isStable = group.state === "Stable";
	return {
		errorCode: errorCodes.NONE,
		errorMessage: null,
		groupId: group.groupId,
		groupState: group.state,
		protocolType: group.protocolType ?? "",
		protocolData: isStable ? group.protocolName ?? "" : "",
		members: [...group.members()].map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			memberMetadata: isStable ? metadataFor(member, group.protocolName) : emptyBytes,
			memberAssignment: member.assignment
		}))
	};
}
const groupError = (groupId, errorCode, errorMessage = null) => ({
	errorCode,
	errorMessage,
	groupId,
	groupState: errorCode === errorCodes.GROUP_ID_NOT_FOUND ? "Dead" : "",
	protocolType: "",
	protocolData: "",
	members: []
});
const classicType = "classic";
function listed(group) {
	return {
		groupId: group.groupId,
		protocolType: group.protocolType ?? "",
		groupState: group.state,
		groupType: classicType
	};
}
function listFilter(request) {
	const states = new Set(request.statesFilter.map((state) => state.toLowerCase()));
	const types = new Set(request.typesFilter.map((type) => type.toLowerCase()));
	return (group) => (states.size === 0 || states.has(group.state.toLowerCase())) && (types.size === 0 || types.has(classicType));
}
// packages/coordinator/src/group/host.ts
function coordinatorError(appendError) {
	switch (appendError) {
		case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
		case errorCodes.NOT_ENOUGH_REPLICAS:
		case errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
		case errorCodes.REQUEST_TIMED_OUT: return errorCodes.COORDINATOR_NOT_AVAILABLE;
		case errorCodes.NOT_LEADER_OR_FOLLOWER:
		case errorCodes.KAFKA_STORAGE_ERROR: return errorCodes.NOT_COORDINATOR;
		case errorCodes.MESSAGE_TOO_LARGE:
		case errorCodes.RECORD_LIST_TOO_LARGE: return errorCodes.UNKNOWN_SERVER_ERROR;
		default: return appendError;
	}
}
// packages/coordinator/src/group/rebalance.ts
const emptyGroupRetryMs = 1e3;
function maybePrepareRebalance(host, group, reason) {
	if (group.state === "PreparingRebalance") maybeCompleteJoin(host, group);
	else prepareRebalance(host, group, reason);
}
function prepareRebalance(host, group, reason) {
	if (group.state === "CompletingRebalance") failSyncs(host, group, errorCodes.REBALANCE_IN_PROGRESS);
	host.timers.cancel(group.syncTimer);
	group.pendingSync.clear();
	const isInitial = group.state === "Empty";
	group.transitionTo("PreparingRebalance");
	host.logEvent("info", "group rebalance begins", {
		groupId: group.groupId,
		generationId: group.generation,
		members: group.size,
		reason
	});
	if (isInitial && host.config.initialRebalanceDelayMs > 0) {
		const delayMs = host.config.initialRebalanceDelayMs;
		group.initialDelayLeftMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0);
		group.joinedDuringDelay = false;
		host.timers.arm(group.joinTimer, delayMs);
	} else {
		host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
		maybeCompleteJoin(host, group);
	}
}
function maybeCompleteJoin(host, group) {
	if (group.state !== "PreparingRebalance" || group.initialDelayLeftMs !== null) return;
	if (group.everyoneJoined) completeJoin(host, group);
}
function onJoinDeadline(host, group) {
	if (group.state !== "PreparingRebalance") return;
	const leftMs = group.initialDelayLeftMs;
	if (leftMs !== null && leftMs > 0 && group.joinedDuringDelay) {
		const delayMs = Math.min(host.config.initialRebalanceDelayMs, leftMs);
		group.joinedDuringDelay = false;
		group.initialDelayLeftMs = leftMs - delayMs;
		host.timers.arm(group.joinTimer, delayMs);
	} else completeJoin(host, group);
}
function completeJoin(host, group) {
	host.timers.cancel(group.joinTimer);
	group.initialDelayLeftMs = null;
	for (const member of group.members()) if (member.parkedJoin === null && member.groupInstanceId === null) drop(host, group, member, "did not join in time");
	if (group.size === 0) becomeEmpty(host, group);
	else if (electJoinedLeader(group)) beginGeneration(host, group);
	else host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
}
function electJoinedLeader(group) {
	const leader = group.leaderId === null ? void 0 : group.member(group.leaderId);
	if (leader !== void 0 && leader.parkedJoin !== null) return true;
	for (const member of group.members()) {
		if (member.parkedJoin === null) continue;
		group.leaderId = member.memberId;
		return true;
	}
	return false;
}
function becomeEmpty(host, group) {
	const record = generationRecord(host, group, {
		generation: group.generation + 1,
		protocolName: null
	});
	host.write(group, [record], { settled: (errorCode) => {
		if (errorCode !== errorCodes.NONE) {
			host.timers.arm(group.joinTimer, emptyGroupRetryMs);
			return;
		}
		group.transitionTo("Empty");
		group.leaderId = null;
		host.logEvent("info", "group is empty", {
			groupId: group.groupId,
			generationId: group.generation
		});
	} });
}
function beginGeneration(host, group) {
	const record = generationRecord(host, group, {
		generation: group.generation + 1,
		protocolName: group.selectProtocol()
	});
	host.write(group, [record], { settled: (errorCode) => {
		if (errorCode !== errorCodes.NONE) {
			failJoins(host, group, coordinatorError(errorCode));
			host.timers.arm(group.joinTimer, Math.max(group.rebalanceTimeoutMs, emptyGroupRetryMs));
			return;
		}
		group.transitionTo("CompletingRebalance");
		for (const member of group.members()) {
			group.pendingSync.add(member.memberId);
			const join = group.takeParkedJoin(member);
			if (join !== null || member.isNew) armSession(host, member);
			member.isNew = false;
			join?.reply(joinResponse(group, member));
		}
		host.timers.arm(group.syncTimer, group.rebalanceTimeoutMs);
		host.logEvent("info", "group generation begins", {
			groupId: group.groupId,
			generationId: group.generation,
			members: group.size,
			protocol: group.protocolName
		});
	} });
}
function generationRecord(host, group, next) {
	const { generation, protocolName, assignments } = next;
	const members = next.members ?? [...group.members()];
	return {
		kind: "group",
		groupId: group.groupId,
		value: {
			protocolType: group.protocolType ?? "",
			generation,
			protocolName,
			leader: members.length === 0 ? null : next.leader ?? group.leaderId,
			currentStateTimestampMs: host.wallMs(),
			members: members.map((member) => recordOf(member, protocolName, assignments?.get(member.memberId) ?? emptyBytes))
		}
	};
}
function joinResponse(group, member) {
	const isLeader = group.leaderId === member.memberId;
	return {
		errorCode: errorCodes.NONE,
		generationId: group.generation,
		protocolType: group.protocolType,
		protocolName: group.protocolName,
		leader: group.leaderId ?? "",
		skipAssignment: false,
		memberId: member.memberId,
		members: isLeader ? membersForLeader(group) : []
	};
}
const membersForLeader = (group) => [...group.members()].map((member) => ({
	memberId: member.memberId,
	groupInstanceId: member.groupInstanceId,
	metadata: metadataFor(member, group.protocolName)
}));
const joinError = (errorCode, memberId) => ({
	errorCode,
	generationId: -1,
	protocolType: null,
	protocolName: null,
	leader: "",
	skipAssignment: false,
	memberId,
	members: []
});
const syncError = (errorCode) => ({
	errorCode,
	protocolType: null,
	protocolName: null,
	assignment: emptyBytes
});
function armSession(host, member) {
	host.timers.arm(member.session, member.sessionTimeoutMs);
}
function failJoins(host, group, errorCode) {
	for (const member of group.members()) {
		const join = group.takeParkedJoin(member);
		if (join === null) continue;
		if (join.learnsMemberId && member.isNew) drop(host, group, member, "was never told its id");
		else armSession(host, member);
		join.reply(joinError(errorCode, member.memberId));
	}
}
function failSyncs(host, group, errorCode) {
	for (const member of group.members()) {
		const reply = member.parkedSync;
		member.parkedSync = null;
		if (reply === null) continue;
		armSession(host, member);
		reply(syncError(errorCode));
	}
}
function drop(host, group, member, reason) {
	host.timers.cancel(member.session);
	group.takeParkedJoin(member)?.reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, ""));
	member.parkedSync?.(syncError(errorCodes.UNKNOWN_MEMBER_ID));
	member.parkedSync = null;
	group.remove(member.memberId);
	host.logEvent("info", "group member removed", {
		groupId: group.groupId,
		memberId: member.memberId,
		groupInstanceId: member.groupInstanceId,
		reason
	});
}
function removeMember(host, group, member, reason) {
	drop(host, group, member, reason);
	afterRemoval(host, group, reason);
}
function afterRemoval(host, group, reason) {
	switch (group.state) {
		case "Stable":
		case "CompletingRebalance":
			prepareRebalance(host, group, `member ${reason}`);
			break;
		case "PreparingRebalance":
			maybeCompleteJoin(host, group);
			break;
		case "Empty":
		case "Dead": break;
		default: group.state;
	}
}
function onSessionDeadline(host, group, memberId) {
	const member = group.member(memberId);
	if (member === void 0) return;
	if ((member.parkedJoin !== null || member.parkedSync !== null) && !member.isNew) return;
	removeMember(host, group, member, "session expired");
}
function onPendingDeadline(host, group, memberId) {
	if (!group.pendingMembers.delete(memberId)) return;
	maybeCompleteJoin(host, group);
}
function onSyncDeadline(host, group) {
	if (group.state !== "CompletingRebalance" && group.state !== "Stable") return;
	if (group.pendingSync.size === 0) return;
	for (const memberId of group.pendingSync) drop(host, group, group.mustMember(memberId), "did not sync in time");
	prepareRebalance(host, group, "members did not sync in time");
}
// packages/coordinator/src/group/join.ts
function joinRequestError(request, limits) {
	const { sessionTimeoutMs, protocols } = request;
	if (sessionTimeoutMs < limits.minSessionTimeoutMs || sessionTimeoutMs > limits.maxSessionTimeoutMs) return errorCodes.INVALID_SESSION_TIMEOUT;
	let metadataBytes = 0;
	for (const protocol of protocols) metadataBytes += protocol.metadata.length;
	if (protocols.length > 64 || metadataBytes > 1048576) return errorCodes.INVALID_REQUEST;
	return isStorable(request) ? errorCodes.NONE : errorCodes.INVALID_REQUEST;
}
function isStorable(request) {
	const { clientId, clientHost, groupInstanceId, protocolType, protocols } = request;
	const names = [
		clientId,
		clientHost,
		protocolType,
		...protocols.map((protocol) => protocol.name)
	];
	return (groupInstanceId?.length ?? 0) <= 249 && names.every((name) => name.length <= 10900);
}
function join(host, group, request, reply) {
	const { memberId } = request;
	const joining = {
		request,
		reply
	};
	if (!hasRoomFor(host, group, memberId)) {
		reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ""));
		turnAway(host, group, memberId);
	} else if (!group.supports(request.protocolType, request.protocols)) reply(joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, memberId));
	else if (memberId === "") joinNew(host, group, joining);
	else if (request.groupInstanceId === null && takePending(host, group, memberId)) addMember(host, group, joining, memberId);
	else joinExisting(host, group, joining);
}
function turnAway(host, group, memberId) {
	const member = group.member(memberId);
	if (member !== void 0) removeMember(host, group, member, "found the group full");
	else if (takePending(host, group, memberId)) maybeCompleteJoin(host, group);
}
function takePending(host, group, memberId) {
	const timer = group.pendingMembers.get(memberId);
	if (timer === void 0) return false;
	host.timers.cancel(timer);
	return group.pendingMembers.delete(memberId);
}
function hasRoomFor(host, group, memberId) {
	const { maxSize } = host.config;
	switch (group.state) {
		case "Empty":
		case "Dead": return true;
		case "PreparingRebalance": {
			const member = group.member(memberId);
			return member !== void 0 && member.parkedJoin !== null || group.parkedJoins < maxSize;
		}
		case "CompletingRebalance":
		case "Stable": return group.member(memberId) !== void 0 || group.size < maxSize;
		default: return group.state;
	}
}
function joinNew(host, group, joining) {
	const { request, reply } = joining;
	const memberId = newMemberId(host, request);
	if (request.groupInstanceId !== null) {
		const oldMemberId = group.staticMemberId(request.groupInstanceId);
		if (oldMemberId === void 0) addMember(host, group, joining, memberId);
		else rejoinStatic(host, group, joining, {
			oldMemberId,
			memberId
		});
	} else if (request.requireKnownMemberId) {
		if (group.pendingMembers.size >= 1e4) {
			reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ""));
			return;
		}
		const timer = host.timer(group, () => onPendingDeadline(host, group, memberId));
		group.pendingMembers.set(memberId, timer);
		host.timers.arm(timer, request.sessionTimeoutMs);
		reply(joinError(errorCodes.MEMBER_ID_REQUIRED, memberId));
	} else addMember(host, group, joining, memberId);
}
function newMemberId(host, request) {
	const bytes = host.random.bytes(16);
	bytes[6] = (bytes[6] ?? 0) & 15 | 64;
	bytes[8] = (bytes[8] ?? 0) & 63 | 128;
	const hex = [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
	const uuid = [
		hex.slice(0, 8),
		hex.slice(8, 12),
		hex.slice(12, 16),
		hex.slice(16, 20),
		hex.slice(20)
	];
	return `${request.groupInstanceId ?? request.clientId}-${uuid.join("-")}`;
}
function newSession(host, group, memberId) {
	return host.timer(group, () => onSessionDeadline(host, group, memberId));
}
function addMember(host, group, joining, memberId) {
	const { request, reply } = joining;
	const member = memberOf(request, memberId, newSession(host, group, memberId));
	member.isNew = true;
	member.parkedJoin = {
		reply,
		learnsMemberId: request.memberId === ""
	};
	if (group.size === 0) group.protocolType = request.protocolType;
	group.add(member);
	if (group.initialDelayLeftMs !== null) group.joinedDuringDelay = true;
	host.timers.arm(member.session, newMemberJoinTimeoutMs);
	maybePrepareRebalance(host, group, `member ${memberId} joins (client's reason: ${request.reason ?? "not provided"})`);
}
function joinExisting(host, group, joining) {
	const { request, reply } = joining;
	const { memberId } = request;
	const errorCode = group.checkMember(memberId, request.groupInstanceId);
	if (errorCode !== errorCodes.NONE) {
		reply(joinError(errorCode, memberId));
		return;
	}
	const member = group.mustMember(memberId);
	switch (group.state) {
		case "PreparingRebalance":
			parkAgain(group, member, joining);
			maybeCompleteJoin(host, group);
			break;
		case "CompletingRebalance":
			if (offersSame(member, request.protocols)) reply(joinResponse(group, member));
			else {
				parkAgain(group, member, joining);
				prepareRebalance(host, group, `member ${memberId} changes its metadata`);
			}
			break;
		case "Stable":
			if (group.leaderId === memberId || !offersSame(member, request.protocols)) {
				parkAgain(group, member, joining);
				prepareRebalance(host, group, `member ${memberId} joins again`);
			} else reply(joinResponse(group, member));
			break;
		case "Empty":
		case "Dead":
			reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, memberId));
			break;
		default: group.state;
	}
}
function parkAgain(group, member, { request, reply }) {
	group.takeParkedJoin(member)?.reply(joinError(errorCodes.REBALANCE_IN_PROGRESS, member.memberId));
	group.setProtocols(member, ownProtocols(request));
	member.sessionTimeoutMs = request.sessionTimeoutMs;
	member.rebalanceTimeoutMs = rebalanceTimeoutOf(request);
	group.parkJoin(member, {
		reply,
		learnsMemberId: false
	});
}
function rejoinStatic(host, group, joining, { oldMemberId, memberId }) {
	const { request, reply } = joining;
	const successor = memberOf(request, memberId, newSession(host, group, memberId));
	successor.assignment = group.mustMember(oldMemberId).assignment;
	if (group.state === "Stable" && group.selectProtocol({
		memberId: oldMemberId,
		by: successor
	}) === group.protocolName) {
		takeOverAssignment(host, group, joining, {
			oldMemberId,
			successor
		});
		return;
	}
	assert(group.state !== "Empty", "an empty group has no static member");
	fenceAndReplace(host, group, oldMemberId, successor);
	group.parkJoin(successor, {
		reply,
		learnsMemberId: true
	});
	armSession(host, successor);
	maybePrepareRebalance(host, group, `static member ${request.groupInstanceId ?? ""} is replaced`);
}
function takeOverAssignment(host, group, { request, reply }, { oldMemberId, successor }) {
	const oldLeaderId = group.leaderId ?? "";
	const isLeader = oldLeaderId === oldMemberId;
	const members = [...group.members()].map((each) => each.memberId === oldMemberId ? successor : each);
	const record = generationRecord(host, group, {
		generation: group.generation,
		protocolName: group.protocolName,
		assignments: new Map(members.map((each) => [each.memberId, each.assignment])),
		members,
		leader: isLeader ? successor.memberId : oldLeaderId
	});
	host.write(group, [record], {
		stalled: (errorCode) => reply(joinError(errorCode, successor.memberId)),
		settled: (errorCode) => {
			if (errorCode !== errorCodes.NONE) {
				reply(joinError(coordinatorError(errorCode), successor.memberId));
				return;
			}
			fenceAndReplace(host, group, oldMemberId, successor);
			armSession(host, successor);
			const skipAssignment = request.supportsSkippingAssignment && isLeader;
			reply({
				...joinResponse(group, successor),
				leader: request.supportsSkippingAssignment ? group.leaderId ?? "" : oldLeaderId,
				skipAssignment,
				members: skipAssignment ? membersForLeader(group) : []
			});
		}
	});
}
function fenceAndReplace(host, group, oldMemberId, successor) {
	const old = group.mustMember(oldMemberId);
	host.timers.cancel(old.session);
	group.takeParkedJoin(old)?.reply(joinError(errorCodes.FENCED_INSTANCE_ID, oldMemberId));
	old.parkedSync?.(syncError(errorCodes.FENCED_INSTANCE_ID));
	old.parkedSync = null;
	const wasPendingSync = group.pendingSync.has(oldMemberId);
	group.replace(oldMemberId, successor);
	if (wasPendingSync) group.pendingSync.add(successor.memberId);
	host.logEvent("info", "static group member replaced", {
		groupId: group.groupId,
		groupInstanceId: successor.groupInstanceId,
		oldMemberId,
		memberId: successor.memberId
	});
}
// packages/coordinator/src/group/membership.ts
function sync(host, group, request, reply) {
	const errorCode = syncRequestError(group, request);
	if (errorCode !== errorCodes.NONE) {
		reply(syncError(errorCode));
		return;
	}
	const member = group.mustMember(request.memberId);
	switch (group.state) {
		case "Empty":
		case "Dead":
			reply(syncError(errorCodes.UNKNOWN_MEMBER_ID));
			break;
		case "PreparingRebalance":
			reply(syncError(errorCodes.REBALANCE_IN_PROGRESS));
			break;
		case "CompletingRebalance":
			member.parkedSync?.(syncError(errorCodes.REBALANCE_IN_PROGRESS));
			member.parkedSync = reply;
			group.pendingSync.delete(member.memberId);
			if (group.leaderId === member.memberId) storeAssignments(host, group, request);
			break;
		case "Stable":
			group.pendingSync.delete(member.memberId);
			armSession(host, member);
			reply(syncResponse(group, member));
			break;
		default: group.state;
	}
}
function syncRequestError(group, request) {
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	const otherType = request.protocolType !== null && request.protocolType !== group.protocolType;
	const otherName = request.protocolName !== null && request.protocolName !== group.protocolName;
	return otherType || otherName ? errorCodes.INCONSISTENT_GROUP_PROTOCOL : errorCodes.NONE;
}
function storeAssignments(host, group, request) {
	const assignments = new Map();
	for (const { memberId, assignment } of request.assignments) if (group.member(memberId) !== void 0) assignments.set(memberId, assignment.slice());
	const { generation, protocolName } = group;
	const record = generationRecord(host, group, {
		generation,
		protocolName,
		assignments
	});
	host.write(group, [record], { settled: (writeError) => {
		if (writeError !== errorCodes.NONE) {
			failSyncs(host, group, coordinatorError(writeError));
			prepareRebalance(host, group, "assignment could not be stored");
			return;
		}
		group.transitionTo("Stable");
		for (const member of group.members()) {
			member.assignment = assignments.get(member.memberId) ?? emptyBytes;
			const reply = member.parkedSync;
			member.parkedSync = null;
			if (reply === null) continue;
			armSession(host, member);
			reply(syncResponse(group, member));
		}
		host.logEvent("info", "group is stable", {
			groupId: group.groupId,
			generationId: generation
		});
	} });
}
const syncResponse = (group, member) => ({
	errorCode: errorCodes.NONE,
	protocolType: group.protocolType,
	protocolName: group.protocolName,
	assignment: member.assignment
});
function heartbeat(host, group, request) {
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	switch (group.state) {
		case "Empty":
		case "Dead": return errorCodes.UNKNOWN_MEMBER_ID;
		case "PreparingRebalance":
			armSession(host, group.mustMember(request.memberId));
			return errorCodes.REBALANCE_IN_PROGRESS;
		case "CompletingRebalance":
		case "Stable":
			armSession(host, group.mustMember(request.memberId));
			return errorCodes.NONE;
		default: return group.state;
	}
}
function leave(host, group, request, reply) {
	let someoneLeft = false;
	const members = request.members.map(({ memberId, groupInstanceId, reason }) => {
		const leaving = findLeaving(group, memberId, groupInstanceId);
		if (typeof leaving !== "number") {
			drop(host, group, leaving, `left (client's reason: ${reason ?? "not provided"})`);
			someoneLeft = true;
			return {
				memberId,
				groupInstanceId,
				errorCode: errorCodes.NONE
			};
		}
		return {
			memberId,
			groupInstanceId,
			errorCode: takePending(host, group, memberId) ? errorCodes.NONE : leaving
		};
	});
	if (someoneLeft) afterRemoval(host, group, "left");
	else maybeCompleteJoin(host, group);
	host.afterWrite(group, (errorCode) => reply({
		errorCode,
		members: errorCode === errorCodes.NONE ? members : []
	}));
}
function findLeaving(group, memberId, groupInstanceId) {
	if (memberId === "") {
		const current = groupInstanceId === null ? void 0 : group.staticMemberId(groupInstanceId);
		return current === void 0 ? errorCodes.UNKNOWN_MEMBER_ID : group.mustMember(current);
	}
	const errorCode = group.checkMember(memberId, groupInstanceId);
	return errorCode === errorCodes.NONE ? group.mustMember(memberId) : errorCode;
}
// packages/coordinator/src/group/subscription.ts
function subscribedTopics(group) {
	if (group.protocolType !== "consumer" || group.protocolName === null) return null;
	const topics = new Set();
	for (const member of group.members()) try {
		for (const topic of decodeConsumerSubscription(metadataFor(member, group.protocolName)).topics) topics.add(topic);
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return null;
	}
	return topics;
}
// packages/coordinator/src/group/offsets.ts
function admitCommit(host, group, request) {
	const { generationId, memberId, groupInstanceId } = request;
	if (group.isVacant && generationId >= 0) return request.knowsGroupIdNotFound ? errorCodes.GROUP_ID_NOT_FOUND : errorCodes.ILLEGAL_GENERATION;
	if (generationId < 0 && group.state === "Empty") return errorCodes.NONE;
	if (generationId < 0 && memberId === "" && groupInstanceId === null) return errorCodes.UNKNOWN_MEMBER_ID;
	const errorCode = group.checkGeneration(request);
	if (errorCode !== errorCodes.NONE) return errorCode;
	if (group.state === "CompletingRebalance") return errorCodes.REBALANCE_IN_PROGRESS;
	armSession(host, group.mustMember(memberId));
	return errorCodes.NONE;
}
function commitRecords(request, config, nowMs) {
	const records = [];
	const metadataLengthMax = Math.min(config.offsetMetadataMaxBytes, storedStringLengthMax);
	return {
		records,
		topics: request.topics.map(({ name, partitions }) => ({
			name,
			partitions: partitions.map(({ partition, offset, leaderEpoch, metadata }) => {
				if (metadata !== null && metadata.length > metadataLengthMax) return {
					partition,
					errorCode: errorCodes.OFFSET_METADATA_TOO_LARGE
				};
				const topicId = config.topicIdOf(name);
				const value = {
					offset,
					leaderEpoch,
					metadata: metadata ?? "",
					commitTimestampMs: nowMs,
					expireTimestampMs: request.retentionTimeMs < 0 ? -1 : nowMs + request.retentionTimeMs,
					...topicId === void 0 ? {} : { topicId }
				};
				records.push({
					kind: "offset",
					groupId: request.groupId,
					topic: name,
					partition,
					value
				});
				return {
					partition,
					errorCode: errorCodes.NONE
				};
			})
		}))
	};
}
const failedCommit = (request, errorCode) => request.topics.map(({ name, partitions }) => ({
	name,
	partitions: partitions.map(({ partition }) => ({
		partition,
		errorCode
	}))
}));
function commitError(appendError) {
	switch (appendError) {
		case errorCodes.MESSAGE_TOO_LARGE:
		case errorCodes.RECORD_LIST_TOO_LARGE:
		case errorCodes.UNKNOWN_SERVER_ERROR: return errorCodes.INVALID_COMMIT_OFFSET_SIZE;
		default: return appendError;
	}
}
const noOffset = {
	offset: -1,
	leaderEpoch: -1,
	metadata: ""
};
const isForOtherTopic = (offset, topicId) => offset.topicId !== void 0 && topicId !== void 0 && offset.topicId !== topicId;
function fetchOffsets(stored, request, topics) {
	const answer = (topic, partition) => {
		if (request.requireStable && topics.isUnstable(topic, partition)) return {
			partition,
			...noOffset,
			errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT
		};
		const committed = stored.offsets.get(topic)?.get(partition);
		const { offset, leaderEpoch, metadata } = committed === void 0 || isForOtherTopic(committed, topics.idOf(topic)) ? noOffset : committed;
		return {
			partition,
			offset,
			leaderEpoch,
			metadata,
			errorCode: errorCodes.NONE
		};
	};
	if (request.topics === null) return [...stored.offsets].flatMap(([name, partitions]) => {
		const currentId = topics.idOf(name);
		const current = [...partitions].filter(([, offset]) => !isForOtherTopic(offset, currentId));
		if (current.length === 0) return [];
		return [{
			name,
			partitions: current.map(([partition]) => answer(name, partition))
		}];
	});
	return request.topics.map(({ name, partitions }) => ({
		name,
		partitions: partitions.map((partition) => answer(name, partition))
	}));
}
const offsetTombstone = (groupId, topic, partition) => ({
	kind: "offset",
	groupId,
	topic,
	partition,
	value: null
});
function groupTombstones(groupId, stored) {
	const records = [];
	for (const [topic, partitions] of stored.offsets) for (const partition of partitions.keys()) records.push(offsetTombstone(groupId, topic, partition));
	if (stored.metadata !== null) records.push({
		kind: "group",
		groupId,
		value: null
	});
	return records;
}
function topicTombstones(groupId, stored, topic) {
	const records = [];
	for (const [partition, { topicId }] of stored.offsets.get(topic.name) ?? []) if (topicId === void 0 || topicId !== topic.currentId) records.push(offsetTombstone(groupId, topic.name, partition));
	return records;
}
function deleteOffsetsDecision(group, request) {
	const refused = (errorCode) => ({
		errorCode,
		records: [],
		topics: []
	});
	if (group.isVacant || group.state === "Dead") return refused(errorCodes.GROUP_ID_NOT_FOUND);
	const isEmpty = group.state === "Empty";
	if (!isEmpty && group.protocolType !== "consumer") return refused(errorCodes.NON_EMPTY_GROUP);
	const subscribed = isEmpty ? new Set() : subscribedTopics(group);
	const records = [];
	const topics = request.topics.map(({ name, partitions }) => {
		const inUse = subscribed === null || subscribed.has(name);
		return {
			name,
			partitions: partitions.map((partition) => {
				if (inUse) return {
					partition,
					errorCode: errorCodes.GROUP_SUBSCRIBED_TO_TOPIC
				};
				if (group.stored.offsets.get(name)?.has(partition)) records.push(offsetTombstone(group.groupId, name, partition));
				return {
					partition,
					errorCode: errorCodes.NONE
				};
			})
		};
	});
	return {
		errorCode: errorCodes.NONE,
		records,
		topics
	};
}
function expiredRecords(group, clock) {
	const { stored, groupId } = group;
	const isExpired = expiryOf(group, clock);
	const records = [];
	let kept = 0;
	for (const [topic, partitions] of stored.offsets) for (const [partition, offset] of partitions) if (isExpired(topic, offset)) records.push(offsetTombstone(groupId, topic, partition));
	else kept++;
	const isUnused = group.state === "Empty" && group.pendingMembers.size === 0;
	if (kept === 0 && isUnused && stored.metadata !== null) records.push({
		kind: "group",
		groupId,
		value: null
	});
	return records;
}
function expiryOf(group, clock) {
	const { metadata } = group.stored;
	const isDue = (offset, baseMs) => offset.expireTimestampMs >= 0 ? clock.nowMs >= offset.expireTimestampMs : clock.nowMs - baseMs >= clock.retentionMs;
	if (group.state === "Empty") {
		const emptySinceMs = metadata?.currentStateTimestampMs ?? -1;
		return (_topic, offset) => isDue(offset, Math.max(emptySinceMs, offset.commitTimestampMs));
	}
	const subscribed = group.state === "Stable" ? subscribedTopics(group) : null;
	if (subscribed === null) return () => false;
	return (topic, offset) => !subscribed.has(topic) && isDue(offset, offset.commitTimestampMs);
}
// packages/coordinator/src/group/states.ts
const legalPreviousStates = Object.freeze({
	Empty: new Set(["PreparingRebalance"]),
	PreparingRebalance: new Set([
		"Stable",
		"CompletingRebalance",
		"Empty"
	]),
	CompletingRebalance: new Set(["PreparingRebalance"]),
	Stable: new Set(["CompletingRebalance"]),
	Dead: new Set([
		"Empty",
		"PreparingRebalance",
		"CompletingRebalance",
		"Stable",
		"Dead"
	])
});
// packages/coordinator/src/group/group.ts
var ClassicGroup = class {
	groupId;
	#stored;
	#members = new Map();
	#memberIdByInstance = new Map();
	#offers = new Map();
	#parkedJoins = 0;
	#state = "Empty";
	pendingMembers = new Map();
	pendingSync = new Set();
	joinTimer;
	syncTimer;
	protocolType = null;
	leaderId = null;
	initialDelayLeftMs = null;
	joinedDuringDelay = false;
	constructor(groupId, options) {
		this.groupId = groupId;
		this.#stored = options.stored;
		this.joinTimer = options.joinTimer;
		this.syncTimer = options.syncTimer;
	}
	get stored() {
		return this.#stored.get(this.groupId);
	}
	get generation() {
		return this.stored.metadata?.generation ?? 0;
	}
	get protocolName() {
		return this.stored.metadata?.protocolName ?? null;
	}
	get state() {
		return this.#state;
	}
	get size() {
		return this.#members.size;
	}
	get parkedJoins() {
		return this.#parkedJoins;
	}
	get isVacant() {
		return this.size === 0 && this.pendingMembers.size === 0 && !this.#stored.has(this.groupId);
	}
	transitionTo(next) {
		assert(legalPreviousStates[next].has(this.#state), `group ${this.groupId} cannot go from ${this.#state} to ${next}`);
		this.#state = next;
	}
	restore(state) {
		this.#state = state;
	}
	members() {
		return this.#members.values();
	}
	member(memberId) {
		return this.#members.get(memberId);
	}
	mustMember(memberId) {
		return must(this.#members.get(memberId), `no member ${memberId} in group ${this.groupId}`);
	}
	staticMemberId(groupInstanceId) {
		return this.#memberIdByInstance.get(groupInstanceId);
	}
	add(member) {
		assert(!this.#members.has(member.memberId), `member ${member.memberId} joins twice`);
		if (member.groupInstanceId !== null) {
			assert(!this.#memberIdByInstance.has(member.groupInstanceId), `instance ${member.groupInstanceId} joins twice`);
			this.#memberIdByInstance.set(member.groupInstanceId, member.memberId);
		}
		this.leaderId ??= member.memberId;
		this.#members.set(member.memberId, member);
		this.#count(member.protocols, 1);
		if (member.parkedJoin !== null) this.#parkedJoins++;
	}
	remove(memberId) {
		const member = this.mustMember(memberId);
		this.#members.delete(memberId);
		this.pendingSync.delete(memberId);
		if (member.groupInstanceId !== null) this.#memberIdByInstance.delete(member.groupInstanceId);
		this.#count(member.protocols, -1);
		if (member.parkedJoin !== null) this.#parkedJoins--;
		if (this.leaderId === memberId) this.leaderId = this.#members.keys().next().value ?? null;
		return member;
	}
	replace(oldMemberId, successor) {
		const wasLeader = this.leaderId === oldMemberId;
		const old = this.remove(oldMemberId);
		this.add(successor);
		if (wasLeader) this.leaderId = successor.memberId;
		return old;
	}
	setProtocols(member, protocols) {
		this.#count(member.protocols, -1);
		member.protocols = protocols;
		this.#count(protocols, 1);
	}
	parkJoin(member, join) {
		if (member.parkedJoin === null) this.#parkedJoins++;
		member.parkedJoin = join;
	}
	takeParkedJoin(member) {
		const join = member.parkedJoin;
		if (join !== null) this.#parkedJoins--;
		member.parkedJoin = null;
		return join;
	}
	get everyoneJoined() {
		return this.#parkedJoins === this.size && this.pendingMembers.size === 0;
	}
	get rebalanceTimeoutMs() {
		let longest = 0;
		for (const member of this.#members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
		return longest;
	}
	supports(protocolType, protocols) {
		if (protocolType === "" || protocols.length === 0) return false;
		if (this.size === 0) return true;
		return protocolType === this.protocolType && protocols.some((protocol) => this.#offers.get(protocol.name) === this.size);
	}
	selectProtocol(replacing) {
		const members = [...this.#members.values()].map((member) => member.memberId === replacing?.memberId ? replacing.by : member);
		const offers = new Map();
		for (const member of members) for (const { name } of member.protocols) offers.set(name, (offers.get(name) ?? 0) + 1);
		const votes = new Map();
		for (const member of members) {
			const favourite = member.protocols.find(({ name }) => offers.get(name) === members.length)?.name;
			if (favourite !== void 0) votes.set(favourite, (votes.get(favourite) ?? 0) + 1);
		}
		let selected;
		for (const [name, count] of votes) if (selected === void 0 || count > must(votes.get(selected), "a vote")) selected = name;
		return must(selected, `members of group ${this.groupId} have no protocol in common`);
	}
	checkMember(memberId, groupInstanceId) {
		if (groupInstanceId !== null) {
			const current = this.#memberIdByInstance.get(groupInstanceId);
			if (current === void 0) return errorCodes.UNKNOWN_MEMBER_ID;
			if (current !== memberId) return errorCodes.FENCED_INSTANCE_ID;
		}
		return this.#members.has(memberId) ? errorCodes.NONE : errorCodes.UNKNOWN_MEMBER_ID;
	}
	checkGeneration(request) {
		const errorCode = this.checkMember(request.memberId, request.groupInstanceId);
		if (errorCode !== errorCodes.NONE) return errorCode;
		return request.generationId === this.generation ? errorCodes.NONE : errorCodes.ILLEGAL_GENERATION;
	}
	#count(protocols, by) {
		for (const name of new Set(protocols.map((protocol) => protocol.name))) {
			const count = (this.#offers.get(name) ?? 0) + by;
			if (count === 0) this.#offers.delete(name);
			else this.#offers.set(name, count);
		}
	}
};
// packages/coordinator/src/group/records.ts
function encodeGroupRecords(records, timestampMs) {
	return encodeBatch({ records: records.map((record) => ({
		...encodeGroupRecord(record),
		timestampMs
	})) });
}
function encodeGroupRecord(record) {
	switch (record.kind) {
		case "offset": return {
			key: encodeOffsetCommitKey(record.groupId, record.topic, record.partition),
			value: record.value === null ? null : encodeOffset(record.value)
		};
		case "group": return {
			key: encodeGroupMetadataKey(record.groupId),
			value: record.value === null ? null : encodeGroup(record.value)
		};
		default: return record;
	}
}
function encodeOffset(value) {
	const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId } = value;
	const common = {
		offset,
		metadata,
		commitTimestamp: commitTimestampMs
	};
	if (expireTimestampMs >= 0) return encodeAs(1, {
		...common,
		expireTimestamp: expireTimestampMs
	});
	if (topicId === void 0) return encodeOffsetCommitValue({
		...common,
		leaderEpoch
	});
	return encodeAs(4, {
		...common,
		leaderEpoch,
		topicId
	});
}
function encodeAs(version, value) {
	const writer = new Writer();
	writer.int16(version);
	codecOf(offsetCommitValue, version).encode(writer, value);
	return writer.finishOne();
}
function encodeGroup(value) {
	return encodeGroupMetadataValue({
		protocolType: value.protocolType,
		generation: value.generation,
		protocol: value.protocolName,
		leader: value.leader,
		currentStateTimestamp: value.currentStateTimestampMs,
		members: value.members.map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			rebalanceTimeout: member.rebalanceTimeoutMs,
			sessionTimeout: member.sessionTimeoutMs,
			subscription: member.subscription,
			assignment: member.assignment
		}))
	});
}
function decodeGroupRecord(key, value) {
	const decoded = decodeConsumerOffsetsKey(key);
	switch (decoded.kind) {
		case "offsetCommit": {
			const { group: groupId, topic, partition } = decoded;
			return {
				kind: "offset",
				groupId,
				topic,
				partition,
				value: value === null ? null : decodeOffset(value)
			};
		}
		case "groupMetadata": return {
			kind: "group",
			groupId: decoded.group,
			value: value === null ? null : decodeGroup(value)
		};
		case "other": return null;
		default: return decoded;
	}
}
function decodeOffset(bytes) {
	const value = decodeOffsetCommitValue(bytes);
	return {
		offset: value.offset,
		leaderEpoch: value.leaderEpoch,
		metadata: value.metadata,
		commitTimestampMs: value.commitTimestamp,
		expireTimestampMs: value.expireTimestamp,
		...value.topicId === "AAAAAAAAAAAAAAAAAAAAAA" ? {} : { topicId: value.topicId }
	};
}
function decodeGroup(bytes) {
	const value = decodeGroupMetadataValue(bytes);
	const instanceIds = value.members.flatMap((member) => member.groupInstanceId ?? []);
	if (hasRepeats(value.members.map((member) => member.memberId)) || hasRepeats(instanceIds)) throw new ProtocolError("a group has a member twice");
	return {
		protocolType: value.protocolType,
		generation: value.generation,
		protocolName: value.protocol,
		leader: value.leader,
		currentStateTimestampMs: value.currentStateTimestamp,
		members: value.members.map((member) => ({
			memberId: member.memberId,
			groupInstanceId: member.groupInstanceId,
			clientId: member.clientId,
			clientHost: member.clientHost,
			rebalanceTimeoutMs: member.rebalanceTimeout,
			sessionTimeoutMs: member.sessionTimeout,
			subscription: member.subscription.slice(),
			assignment: member.assignment.slice()
		}))
	};
}
const hasRepeats = (names) => new Set(names).size !== names.length;
// packages/coordinator/src/group/restore.ts
function restoreGroup(host, group, metadata) {
	group.protocolType = metadata.protocolType || null;
	for (const record of metadata.members) {
		const { memberId } = record;
		const session = host.timer(group, () => onSessionDeadline(host, group, memberId));
		const member = memberFromRecord(record, metadata.protocolName, session);
		group.add(member);
		armSession(host, member);
	}
	const leader = metadata.leader === null ? void 0 : group.member(metadata.leader);
	if (leader !== void 0) group.leaderId = leader.memberId;
	if (metadata.members.some((member) => member.assignment.length > 0)) {
		group.restore("Stable");
		if (group.size > host.config.maxSize) prepareRebalance(host, group, "group is over its maximal size");
	} else {
		group.restore("PreparingRebalance");
		host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs);
	}
}
// packages/coordinator/src/group/stored-groups.ts
const nothing = Object.freeze({
	metadata: null,
	offsets: new Map()
});
var StoredGroups = class {
	#groups = new Map();
	get size() {
		return this.#groups.size;
	}
	groupIds() {
		return this.#groups.keys();
	}
	has(groupId) {
		return this.#groups.has(groupId);
	}
	get(groupId) {
		return this.#groups.get(groupId) ?? nothing;
	}
	replay(record) {
		if (record.value === null && !this.#groups.has(record.groupId)) return;
		let group = this.#groups.get(record.groupId);
		if (group === void 0) {
			group = {
				metadata: null,
				offsets: new Map()
			};
			this.#groups.set(record.groupId, group);
		}
		switch (record.kind) {
			case "group":
				group.metadata = record.value;
				break;
			case "offset": replayOffset(group, record.topic, record.partition, record.value);
		}
		if (group.metadata === null && group.offsets.size === 0) this.#groups.delete(record.groupId);
	}
};
function replayOffset(group, topic, partition, value) {
	const offsets = group.offsets.get(topic);
	if (value !== null) {
		if (offsets === void 0) group.offsets.set(topic, new Map([[partition, value]]));
		else offsets.set(partition, value);
	} else if (offsets !== void 0) {
		offsets.delete(partition);
		if (offsets.size === 0) group.offsets.delete(topic);
	}
}
// packages/coordinator/src/shard-loader.ts
const firstPauseMs = 2;
const pauseMsMax = 100;
const unpackedBytesMax = 100 << 20;
var ShardLoader = class {
	#options;
	#stored;
	openTransactions = new Map();
	#records = 0;
	#skipped = 0;
	#cancelled = false;
	#endPause = null;
	constructor(options, stored) {
		this.#options = options;
		this.#stored = stored;
	}
	cancel() {
		this.#cancelled = true;
		this.#endPause?.();
	}
	async load() {
		const { log, partition, leaderEpoch, config } = this.#options;
		let next = -1;
		let end = -1;
		let pauseMs = firstPauseMs;
		while (!this.#cancelled) {
			const bounds = log.bounds(partition, leaderEpoch);
			if (bounds !== null) {
				if (end < 0) end = bounds.logEndOffset;
				next = Math.max(next, bounds.logStartOffset);
				if (next >= end) return this.#loaded();
				const batches = next < bounds.highWatermark ? await log.read(partition, next, config.offsetsLoadBufferBytes) : null;
				if (batches !== null && batches.length > 0) {
					try {
						next = this.#replay(batches, next);
					} catch (error) {
						if (!(error instanceof ProtocolError)) throw error;
						return {
							kind: "corrupt",
							offset: next,
							reason: error.message
						};
					}
					pauseMs = firstPauseMs;
					await this.#pause(0);
					continue;
				}
				if (batches !== null && bounds.highWatermark >= end) return this.#loaded();
			}
			await this.#pause(pauseMs);
			pauseMs = Math.min(2 * pauseMs, pauseMsMax);
		}
		return { kind: "cancelled" };
	}
	#loaded() {
		return {
			kind: "loaded",
			records: this.#records,
			skipped: this.#skipped
		};
	}
	#pause(ms) {
		const { clock } = this.#options;
		return new Promise((resolve) => {
			const cancel = clock.wakeAt(clock.monotonicMs() + ms, () => {
				this.#endPause = null;
				resolve();
			});
			this.#endPause = () => {
				cancel();
				resolve();
			};
		});
	}
	#replay(batches, from) {
		if (this.#cancelled) return from;
		let next = from;
		forEachBatch(batches, (header, at) => {
			if (header.lastOffset < from) return;
			if (!verifyBatchCrc(batches, at, header.sizeBytes)) throw new ProtocolError(`batch at offset ${header.baseOffset} has a wrong checksum`);
			next = header.lastOffset + 1;
			const { records } = decodeBatch(batches, at, { maxDecompressedBytes: unpackedBytesMax });
			if (header.isControl) {
				this.#endTransaction(header.producerId, records[0]?.key ?? null);
				return;
			}
			for (const { key, value } of records) {
				const record = key === null ? null : decodeGroupRecord(key, value);
				if (record === null) this.#skipped++;
				else if (header.isTransactional) this.#hold(header.producerId, record);
				else this.#stored.replay(record);
				this.#records++;
			}
		});
		return next;
	}
	#hold(producerId, record) {
		const held = this.openTransactions.get(producerId);
		if (held === void 0) this.openTransactions.set(producerId, [record]);
		else held.push(record);
	}
	#endTransaction(producerId, markerKey) {
		const held = this.openTransactions.get(producerId);
		this.openTransactions.delete(producerId);
		const isCommit = markerKey !== null && markerKey[2] === 0 && markerKey[3] === 1;
		if (held !== void 0 && isCommit) for (const record of held) this.#stored.replay(record);
	}
};
// packages/coordinator/src/shard.ts
const recordsPerBatchMax = 1e3;
const tombstoneRetryMs = 1e3;
var Shard = class {
	partition;
	leaderEpoch;
	config;
	random;
	logEvent;
	timers;
	stored = new StoredGroups();
	#clock;
	#log;
	#onLost;
	#loader;
	#mailboxes = new Map();
	#pending = [];
	#stallTimer;
	#retentionTimer;
	#topicsDeletedDuringLoad = new Set();
	#phase = "loading";
	constructor(options) {
		this.partition = options.partition;
		this.leaderEpoch = options.leaderEpoch;
		this.config = options.config;
		this.random = options.random;
		this.logEvent = options.logEvent;
		this.timers = new TimerQueue(options.clock);
		this.#clock = options.clock;
		this.#log = options.log;
		this.#onLost = options.onLost;
		this.#stallTimer = new Timer(() => this.#onStallDeadline());
		this.#retentionTimer = new Timer(() => this.#onRetentionCheck());
		this.#loader = new ShardLoader(options, this.stored);
	}
	get availability() {
		switch (this.#phase) {
			case "loading": return errorCodes.COORDINATOR_LOAD_IN_PROGRESS;
			case "active": return errorCodes.NONE;
			case "failed":
			case "closed": return errorCodes.NOT_COORDINATOR;
			default: return this.#phase;
		}
	}
	async load() {
		const fields = {
			partition: this.partition,
			leaderEpoch: this.leaderEpoch
		};
		const startedMs = this.#clock.monotonicMs();
		const result = await this.#loader.load();
		if (this.#phase !== "loading") return;
		switch (result.kind) {
			case "cancelled": break;
			case "corrupt":
				this.#phase = "failed";
				this.logEvent("error", "group coordinator cannot load its partition", {
					...fields,
					...result
				});
				break;
			case "loaded": {
				this.#phase = "active";
				const { records, skipped } = result;
				const latencyMs = Math.round(this.#clock.monotonicMs() - startedMs);
				this.logEvent("info", "group coordinator loaded", {
					...fields,
					records,
					skipped,
					latencyMs
				});
				this.#activate();
				break;
			}
		}
	}
	close() {
		if (this.#phase === "closed") return;
		this.#phase = "closed";
		this.#loader.cancel();
		this.timers.stop();
		for (const pending of this.#pending.splice(0)) pending.settle(errorCodes.NOT_COORDINATOR);
		for (const mailbox of this.#mailboxes.values()) {
			answerParked(mailbox.group, errorCodes.NOT_COORDINATOR);
			for (const operation of mailbox.queue.splice(0)) operation.refuse?.(errorCodes.NOT_COORDINATOR);
			mailbox.group.transitionTo("Dead");
		}
		this.#mailboxes.clear();
	}
	enqueue(groupId, operation) {
		if (this.availability !== errorCodes.NONE) {
			operation.refuse?.(this.availability);
			return;
		}
		const mailbox = this.#mailboxOf(groupId);
		if (mailbox.isStalled && operation.refuse !== null) {
			operation.refuse(errorCodes.COORDINATOR_NOT_AVAILABLE);
			return;
		}
		mailbox.queue.push(operation);
		this.#pump(mailbox);
	}
	peek(groupId) {
		return (this.#mailboxes.get(groupId) ?? this.#newMailbox(groupId)).group;
	}
	*groups() {
		for (const { group } of this.#mailboxes.values()) yield group;
		for (const groupId of this.stored.groupIds()) if (!this.#mailboxes.has(groupId)) yield this.#newMailbox(groupId).group;
	}
	isUnstable(groupId, topic, partition) {
		for (const records of this.#loader.openTransactions.values()) for (const record of records) if (record.kind === "offset" && record.groupId === groupId && record.topic === topic && record.partition === partition) return true;
		return false;
	}
	#mailboxOf(groupId) {
		let mailbox = this.#mailboxes.get(groupId);
		if (mailbox === void 0) {
			mailbox = this.#newMailbox(groupId);
			this.#mailboxes.set(groupId, mailbox);
		}
		return mailbox;
	}
	#newMailbox(groupId) {
		const group = new ClassicGroup(groupId, {
			stored: this.stored,
			joinTimer: this.#timer(groupId, () => onJoinDeadline(this, group)),
			syncTimer: this.#timer(groupId, () => onSyncDeadline(this, group))
		});
		group.protocolType = group.stored.metadata?.protocolType || null;
		return {
			group,
			queue: [],
			isWriting: false,
			isStalled: false,
			isPumping: false,
			commitsInFlight: 0
		};
	}
	#pump(mailbox) {
		if (mailbox.isPumping || this.#phase !== "active") return;
		mailbox.isPumping = true;
		for (let head = mailbox.queue[0]; head !== void 0 && !mailbox.isWriting; head = mailbox.queue[0]) {
			if (head.waitsForCommits === true && mailbox.commitsInFlight > 0) break;
			mailbox.queue.shift();
			head.run(mailbox.group);
		}
		mailbox.isPumping = false;
		this.#prune(mailbox);
	}
	#prune(mailbox) {
		const { group } = mailbox;
		if (!mailbox.isWriting && mailbox.commitsInFlight === 0 && mailbox.queue.length === 0 && group.state === "Empty" && group.size === 0 && group.pendingMembers.size === 0) this.#mailboxes.delete(group.groupId);
	}
	wallMs() {
		return this.#clock.wallMs();
	}
	timer(group, expired) {
		return this.#timer(group.groupId, expired);
	}
	#timer(groupId, expired) {
		const timer = new Timer(() => {
			const run = () => {
				if (!timer.isArmed) expired();
			};
			this.enqueue(groupId, {
				run,
				refuse: null
			});
		});
		return timer;
	}
	write(group, records, outcome) {
		const mailbox = this.#mailboxes.get(group.groupId);
		if (mailbox === void 0 || this.#phase === "closed") {
			outcome.settled(errorCodes.NOT_COORDINATOR);
			return;
		}
		assert(!mailbox.isWriting, `group ${group.groupId} writes one thing at a time`);
		mailbox.isWriting = true;
		let batchesLeft = Math.ceil(records.length / recordsPerBatchMax);
		let firstError = errorCodes.NONE;
		const settle = (errorCode) => {
			if (firstError === errorCodes.NONE) firstError = errorCode;
			if (--batchesLeft > 0) return;
			mailbox.isWriting = false;
			mailbox.isStalled = false;
			outcome.settled(firstError);
			this.#pump(mailbox);
		};
		const stall = (errorCode) => {
			mailbox.isStalled = true;
			outcome.stalled?.(errorCode);
			this.#refuseAll(mailbox, errorCode);
		};
		for (let from = 0; from < records.length; from += recordsPerBatchMax) this.#append(records.slice(from, from + recordsPerBatchMax), {
			settle,
			stall
		});
	}
	afterWrite(group, settled) {
		const mailbox = this.#mailboxes.get(group.groupId);
		if (mailbox === void 0 || !mailbox.isWriting) settled(errorCodes.NONE);
		else mailbox.queue.unshift({
			run: () => settled(errorCodes.NONE),
			refuse: settled
		});
	}
	writeOffsets(group, records, settled) {
		if (this.#pending.length >= 1e4) {
			settled(errorCodes.COORDINATOR_NOT_AVAILABLE);
			return;
		}
		const mailbox = this.#mailboxOf(group.groupId);
		mailbox.commitsInFlight++;
		this.#append(records, {
			settle: (errorCode) => {
				mailbox.commitsInFlight--;
				settled(errorCode);
				this.#pump(mailbox);
			},
			stall: settled
		});
	}
	#append(records, handlers) {
		const nowMs = this.#clock.monotonicMs();
		const timeoutMs = this.config.offsetsCommitTimeoutMs;
		const pending = {
			records,
			stallsAtMs: nowMs + timeoutMs,
			isStalled: false,
			outcome: null,
			...handlers
		};
		this.#pending.push(pending);
		if (!this.#stallTimer.isArmed) this.timers.arm(this.#stallTimer, timeoutMs);
		const batch = encodeGroupRecords(records, this.#clock.wallMs());
		this.#log.append(this.partition, this.leaderEpoch, batch).then((outcome) => {
			pending.outcome = outcome;
			this.#settlePending();
		});
	}
	#settlePending() {
		for (let head = this.#pending[0]; head !== void 0 && this.#phase === "active"; head = this.#pending[0]) {
			const { outcome } = head;
			if (outcome === null) return;
			if (outcome.kind === "lost") {
				this.logEvent("warn", "group coordinator lost its partition", { partition: this.partition });
				this.close();
				this.#onLost();
				return;
			}
			this.#pending.shift();
			if (outcome.kind === "committed") {
				for (const record of head.records) this.stored.replay(record);
				head.settle(errorCodes.NONE);
			} else head.settle(outcome.errorCode);
		}
	}
	#onStallDeadline() {
		const nowMs = this.#clock.monotonicMs();
		for (const pending of this.#pending) {
			if (pending.isStalled) continue;
			if (pending.stallsAtMs > nowMs) {
				this.timers.arm(this.#stallTimer, pending.stallsAtMs - nowMs);
				return;
			}
			pending.isStalled = true;
			pending.stall(errorCodes.COORDINATOR_NOT_AVAILABLE);
		}
	}
	#refuseAll(mailbox, errorCode) {
		for (const member of mailbox.group.members()) if (member.parkedJoin !== null || member.parkedSync !== null) armSession(this, member);
		answerParked(mailbox.group, errorCode);
		const kept = [];
		for (const operation of mailbox.queue.splice(0)) if (operation.refuse === null) kept.push(operation);
		else operation.refuse(errorCode);
		for (const operation of kept) mailbox.queue.push(operation);
	}
	#activate() {
		for (const groupId of this.stored.groupIds()) {
			const metadata = this.stored.get(groupId).metadata;
			if (metadata !== null && metadata.members.length > 0) restoreGroup(this, this.#mailboxOf(groupId).group, metadata);
		}
		for (const topic of this.#topicsDeletedDuringLoad) this.topicDeleted(topic);
		this.#topicsDeletedDuringLoad.clear();
		this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs);
	}
	topicDeleted(topic) {
		if (this.#phase === "loading") this.#topicsDeletedDuringLoad.add(topic);
		if (this.#phase !== "active") return;
		for (const groupId of this.stored.groupIds()) if (this.stored.get(groupId).offsets.has(topic)) this.#deleteTopicOffsets(groupId, topic);
	}
	#deleteTopicOffsets(groupId, topic) {
		this.enqueue(groupId, {
			waitsForCommits: true,
			refuse: null,
			run: (group) => {
				const currentId = this.config.topicIdOf(topic);
				const records = topicTombstones(groupId, group.stored, {
					name: topic,
					currentId
				});
				if (records.length === 0) return;
				const settled = (errorCode) => {
					if (errorCode === errorCodes.NONE) return;
					this.timers.arm(new Timer(() => this.#deleteTopicOffsets(groupId, topic)), tombstoneRetryMs);
				};
				this.write(group, records, { settled });
			}
		});
	}
	#onRetentionCheck() {
		this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs);
		const retentionMs = this.config.offsetsRetentionMs;
		for (const groupId of this.stored.groupIds()) this.enqueue(groupId, {
			waitsForCommits: true,
			refuse: null,
			run: (group) => {
				const records = expiredRecords(group, {
					nowMs: this.#clock.wallMs(),
					retentionMs
				});
				if (records.length === 0) return;
				this.logEvent("info", "offsets expired", {
					groupId,
					records: records.length
				});
				this.write(group, records, { settled: () => {} });
			}
		});
	}
};
function answerParked(group, errorCode) {
	for (const member of group.members()) {
		group.takeParkedJoin(member)?.reply(joinError(errorCode, member.memberId));
		member.parkedSync?.(syncError(errorCode));
		member.parkedSync = null;
	}
}
// packages/coordinator/src/group-coordinator.ts
var GroupCoordinator = class {
	#options;
	#shards = new Map();
	#stopped = false;
	constructor(options) {
		this.#options = options;
	}
	partitionFor(groupId) {
		return partitionFor(groupId, this.#options.config.offsetsPartitionCount());
	}
	elected(partition, leaderEpoch) {
		if (this.#stopped) return;
		const current = this.#shards.get(partition);
		if (current !== void 0 && current.leaderEpoch >= leaderEpoch) return;
		current?.close();
		this.#start(partition, leaderEpoch);
	}
	resigned(partition) {
		const shard = this.#shards.get(partition);
		this.#shards.delete(partition);
		shard?.close();
	}
	stop() {
		this.#stopped = true;
		for (const partition of this.#shards.keys()) this.resigned(partition);
	}
	#start(partition, leaderEpoch) {
		const shard = new Shard({
			...this.#options,
			partition,
			leaderEpoch,
			onLost: () => {
				if (this.#shards.get(partition) === shard && !this.#stopped) this.#start(partition, leaderEpoch);
			}
		});
		this.#shards.set(partition, shard);
		shard.load();
	}
	#shardOf(groupId) {
		return this.#shards.get(this.partitionFor(groupId));
	}
	#availabilityOf(shard) {
		return shard?.availability ?? errorCodes.NOT_COORDINATOR;
	}
	#inGroup(groupId, refused, operate, waitsForCommits = false) {
		return new Promise((resolve) => {
			const shard = this.#shardOf(groupId);
			if (shard === void 0) {
				resolve(refused(errorCodes.NOT_COORDINATOR));
				return;
			}
			shard.enqueue(groupId, {
				waitsForCommits,
				run: (group) => operate(shard, group, resolve),
				refuse: (errorCode) => resolve(refused(errorCode))
			});
		});
	}
	joinGroup(request) {
		const { groupId, memberId } = request;
		const errorCode = groupIdError(groupId) || joinRequestError(request, this.#options.config);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(joinError(errorCode, memberId));
		return this.#inGroup(groupId, (code) => joinError(code, memberId), (shard, group, reply) => {
			if (memberId !== "" && group.isVacant) reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, memberId));
			else join(shard, group, request, reply);
		});
	}
	syncGroup(request) {
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(syncError(errorCode));
		return this.#inGroup(request.groupId, syncError, (shard, group, reply) => sync(shard, group, request, reply));
	}
	heartbeat(request) {
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve({ errorCode });
		const refused = (code) => ({ errorCode: code === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ? errorCodes.NONE : code });
		return this.#inGroup(request.groupId, refused, (shard, group, reply) => {
			reply({ errorCode: heartbeat(shard, group, request) });
		});
	}
	leaveGroup(request) {
		const refused = (errorCode) => ({
			errorCode,
			members: []
		});
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(refused(errorCode));
		return this.#inGroup(request.groupId, refused, (shard, group, reply) => leave(shard, group, request, reply));
	}
	commitOffsets(request) {
		const { config, clock } = this.#options;
		const refused = (errorCode) => ({ topics: failedCommit(request, errorCode) });
		if (isTooLong(request.groupId)) return Promise.resolve(refused(errorCodes.INVALID_GROUP_ID));
		return this.#inGroup(request.groupId, refused, (shard, group, reply) => {
			const errorCode = admitCommit(shard, group, request);
			if (errorCode !== errorCodes.NONE) {
				reply(refused(errorCode));
				return;
			}
			const { records, topics } = commitRecords(request, config, clock.wallMs());
			if (records.length === 0) {
				reply({ topics });
				return;
			}
			shard.writeOffsets(group, records, (code) => reply(code === errorCodes.NONE ? { topics } : refused(commitError(coordinatorError(code)))));
		});
	}
	fetchOffsets(request) {
		const shard = this.#shardOf(request.groupId);
		const errorCode = this.#availabilityOf(shard);
		if (shard === void 0 || errorCode !== errorCodes.NONE) return {
			errorCode,
			topics: []
		};
		const isUnstable = (topic, partition) => shard.isUnstable(request.groupId, topic, partition);
		const idOf = this.#options.config.topicIdOf;
		return {
			errorCode,
			topics: fetchOffsets(shard.stored.get(request.groupId), request, {
				idOf,
				isUnstable
			})
		};
	}
	describeGroup(groupId) {
		const shard = this.#shardOf(groupId);
		const errorCode = this.#availabilityOf(shard);
		if (shard === void 0 || errorCode !== errorCodes.NONE) return groupError(groupId, errorCode);
		const group = shard.peek(groupId);
		if (!group.isVacant) return describeGroup(group);
		return groupError(groupId, errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`);
	}
	topicsOf(groupId) {
		const shard = this.#shardOf(groupId);
		if (shard?.availability !== errorCodes.NONE) return new Set();
		const group = shard.peek(groupId);
		return new Set([...group.stored.offsets.keys(), ...subscribedTopics(group) ?? []]);
	}
	listGroups(request) {
		const passes = listFilter(request);
		const groups = [];
		for (const shard of this.#shards.values()) {
			const errorCode = shard.availability;
			if (errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) return {
				errorCode,
				groups: []
			};
			if (errorCode !== errorCodes.NONE) continue;
			for (const group of shard.groups()) if (!group.isVacant && passes(group)) groups.push(listed(group));
		}
		return {
			errorCode: errorCodes.NONE,
			groups
		};
	}
	deleteGroup(groupId) {
		if (isTooLong(groupId)) return Promise.resolve({ errorCode: errorCodes.INVALID_GROUP_ID });
		const refused = (errorCode) => ({ errorCode });
		const operate = (shard, group, reply) => {
			if (group.isVacant) reply({ errorCode: errorCodes.GROUP_ID_NOT_FOUND });
			else if (group.state !== "Empty") reply({ errorCode: errorCodes.NON_EMPTY_GROUP });
			else {
				for (const memberId of group.pendingMembers.keys()) takePending(shard, group, memberId);
				const records = groupTombstones(groupId, group.stored);
				if (records.length === 0) reply({ errorCode: errorCodes.NONE });
				else {
					const settled = (errorCode) => reply({ errorCode: coordinatorError(errorCode) });
					shard.write(group, records, {
						settled,
						stalled: settled
					});
				}
			}
		};
		return this.#inGroup(groupId, refused, operate, true);
	}
	deleteOffsets(request) {
		const refused = (errorCode) => ({
			errorCode,
			topics: []
		});
		const errorCode = groupIdError(request.groupId);
		if (errorCode !== errorCodes.NONE) return Promise.resolve(refused(errorCode));
		const operate = (shard, group, reply) => {
			const decision = deleteOffsetsDecision(group, request);
			if (decision.errorCode !== errorCodes.NONE || decision.records.length === 0) {
				reply({
					errorCode: decision.errorCode,
					topics: decision.topics
				});
				return;
			}
			const settled = (code) => reply(code === errorCodes.NONE ? {
				errorCode: code,
				topics: decision.topics
			} : refused(coordinatorError(code)));
			shard.write(group, decision.records, {
				settled,
				stalled: settled
			});
		};
		return this.#inGroup(request.groupId, refused, operate, true);
	}
	topicDeleted(topic) {
		for (const shard of this.#shards.values()) shard.topicDeleted(topic);
	}
	*committed() {
		for (const shard of this.#shards.values()) {
			if (shard.availability !== errorCodes.NONE) continue;
			for (const { groupId, size, stored } of shard.groups()) yield {
				groupId,
				memberCount: size,
				offsets: stored.offsets
			};
		}
	}
	status() {
		const groupsByState = {
			Empty: 0,
			PreparingRebalance: 0,
			CompletingRebalance: 0,
			Stable: 0,
			Dead: 0
		};
		let loadingPartitions = 0;
		for (const shard of this.#shards.values()) {
			if (shard.availability === errorCodes.COORDINATOR_LOAD_IN_PROGRESS) loadingPartitions++;
			if (shard.availability !== errorCodes.NONE) continue;
			for (const group of shard.groups()) groupsByState[group.state]++;
		}
		return {
			groupsByState,
			loadingPartitions,
			partitions: this.#shards.size
		};
	}
};
function groupIdError(groupId) {
	return groupId === "" || isTooLong(groupId) ? errorCodes.INVALID_GROUP_ID : errorCodes.NONE;
}
const isTooLong = (groupId) => groupId.length > storedStringLengthMax;
export { GroupCoordinator, partitionFor };

//# sourceMappingURL=coordinator.js.map