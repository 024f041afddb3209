import { ProtocolError, Reader, array, boolean, bytes, consumerProtocolAssignment, consumerProtocolSubscription, float64, int16, int32, int64, int8, nullable, since, string, struct, tagged, uint16, uuid } from "./protocol.js";
import { keyed, messageText, valueMessage } from "./keyed-messages.js";
import { groupMessages, transactionMessages } from "./transaction-messages.js";
import { part } from "./record-decoders.js";
// packages/cli/src/dump/messages/metadata-messages.ts
const endPoints = array(struct({
	name: string,
	host: string,
	port: uint16,
	securityProtocol: int16
}));
const features = array(struct({
	name: string,
	minSupportedVersion: int16,
	maxSupportedVersion: int16
}));
const metadataMessages = new Map([
	[0, valueMessage("RegisterBrokerRecord", {
		brokerId: int32,
		isMigratingZkBroker: since("2+", boolean),
		incarnationId: uuid,
		brokerEpoch: int64,
		endPoints,
		features,
		rack: nullable(string),
		fenced: boolean,
		inControlledShutdown: since("1+", boolean),
		logDirs: tagged(0, "3+", array(uuid)),
		cordonedLogDirs: tagged(1, "4+", nullable(array(uuid)))
	}, "0-4")],
	[1, valueMessage("UnregisterBrokerRecord", {
		brokerId: int32,
		brokerEpoch: int64
	})],
	[2, valueMessage("TopicRecord", {
		name: string,
		topicId: uuid
	})],
	[3, valueMessage("PartitionRecord", {
		partitionId: int32,
		topicId: uuid,
		replicas: array(int32),
		isr: array(int32),
		removingReplicas: array(int32),
		addingReplicas: array(int32),
		leader: int32,
		leaderRecoveryState: tagged(0, "0+", int8),
		leaderEpoch: int32,
		partitionEpoch: int32,
		directories: since("1+", array(uuid)),
		eligibleLeaderReplicas: tagged(1, "2+", nullable(array(int32))),
		lastKnownElr: tagged(2, "2+", nullable(array(int32)))
	}, "0-2")],
	[4, valueMessage("ConfigRecord", {
		resourceType: int8,
		resourceName: string,
		name: string,
		value: nullable(string)
	})],
	[5, valueMessage("PartitionChangeRecord", {
		partitionId: int32,
		topicId: uuid,
		isr: tagged(0, "0+", nullable(array(int32))),
		leader: tagged(1, "0+", int32, -2),
		replicas: tagged(2, "0+", nullable(array(int32))),
		removingReplicas: tagged(3, "0+", nullable(array(int32))),
		addingReplicas: tagged(4, "0+", nullable(array(int32))),
		leaderRecoveryState: tagged(5, "0+", int8, -1),
		directories: tagged(8, "1+", nullable(array(uuid))),
		eligibleLeaderReplicas: tagged(6, "2+", nullable(array(int32))),
		lastKnownElr: tagged(7, "2+", nullable(array(int32)))
	}, "0-2")],
	[7, valueMessage("FenceBrokerRecord", {
		id: int32,
		epoch: int64
	})],
	[8, valueMessage("UnfenceBrokerRecord", {
		id: int32,
		epoch: int64
	})],
	[9, valueMessage("RemoveTopicRecord", { topicId: uuid })],
	[10, valueMessage("DelegationTokenRecord", {
		owner: string,
		requester: string,
		renewers: array(string),
		issueTimestamp: int64,
		maxTimestamp: int64,
		expirationTimestamp: int64,
		tokenId: string
	})],
	[11, valueMessage("UserScramCredentialRecord", {
		name: string,
		mechanism: int8,
		salt: bytes,
		storedKey: bytes,
		serverKey: bytes,
		iterations: int32
	})],
	[12, valueMessage("FeatureLevelRecord", {
		name: string,
		featureLevel: int16
	})],
	[14, valueMessage("ClientQuotaRecord", {
		entity: array(struct({
			entityType: string,
			entityName: nullable(string)
		})),
		key: string,
		value: float64,
		remove: boolean
	})],
	[15, valueMessage("ProducerIdsRecord", {
		brokerId: int32,
		brokerEpoch: int64,
		nextProducerId: int64
	})],
	[17, valueMessage("BrokerRegistrationChangeRecord", {
		brokerId: int32,
		brokerEpoch: int64,
		fenced: tagged(0, "0+", int8),
		inControlledShutdown: tagged(1, "1+", int8),
		logDirs: tagged(2, "2+", array(uuid)),
		cordonedLogDirs: tagged(3, "3+", nullable(array(uuid)))
	}, "0-3")],
	[18, valueMessage("AccessControlEntryRecord", {
		id: uuid,
		resourceType: int8,
		resourceName: string,
		patternType: int8,
		principal: string,
		host: string,
		operation: int8,
		permissionType: int8
	})],
	[19, valueMessage("RemoveAccessControlEntryRecord", { id: uuid })],
	[20, valueMessage("NoOpRecord", {})],
	[21, valueMessage("ZkMigrationStateRecord", { zkMigrationState: int8 })],
	[22, valueMessage("RemoveUserScramCredentialRecord", {
		name: string,
		mechanism: int8
	})],
	[23, valueMessage("BeginTransactionRecord", { name: tagged(0, "0+", nullable(string)) })],
	[24, valueMessage("EndTransactionRecord", {})],
	[25, valueMessage("AbortTransactionRecord", { reason: tagged(0, "0+", nullable(string)) })],
	[26, valueMessage("RemoveDelegationTokenRecord", { tokenId: string })],
	[27, valueMessage("RegisterControllerRecord", {
		controllerId: int32,
		incarnationId: uuid,
		zkMigrationReady: boolean,
		endPoints,
		features
	})],
	[28, valueMessage("ClearElrRecord", { topicName: string })]
]);
// packages/cli/src/dump/messages/share-messages.ts
const ofPartition = {
	groupId: string,
	topicId: uuid,
	partition: int32
};
const stateBatches = array(struct({
	firstOffset: int64,
	lastOffset: int64,
	deliveryState: int8,
	deliveryCount: int16
}));
const shareMessages = new Map([keyed(0, "ShareSnapshot", ofPartition, {
	snapshotEpoch: int32,
	stateEpoch: int32,
	leaderEpoch: int32,
	startOffset: int64,
	deliveryCompleteCount: tagged(0, "0+", int32, -1),
	createTimestamp: int64,
	writeTimestamp: int64,
	stateBatches
}), keyed(1, "ShareUpdate", ofPartition, {
	snapshotEpoch: int32,
	leaderEpoch: int32,
	startOffset: int64,
	deliveryCompleteCount: tagged(0, "0+", int32, -1),
	stateBatches
})]);
// packages/cli/src/dump/topic-decoders.ts
const coordinatorDecoder = (messages, finishValue = (_, value) => value) => (cursor, offset) => {
	const { bytes, keyAt, keyLength, valueAt, valueLength } = cursor;
	if (keyLength < 0) throw new ProtocolError(`the record of offset ${offset} has no key`);
	try {
		const reader = new Reader(part(bytes, keyAt, keyLength));
		const type = reader.int16();
		const found = messages.get(type);
		if (found === void 0) return only(`Unknown record type ${type} at offset ${offset}, skipping.`);
		const key = `{"type":"${type}","data":${messageText(found.key, 0, reader)}}`;
		if (valueLength < 0) return {
			key,
			value: "<DELETE>"
		};
		return {
			key,
			value: finishValue(type, versionedText(found.value, part(bytes, valueAt, valueLength)))
		};
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return only(`Error at offset ${offset}, skipping. ${error.message}`);
	}
};
const only = (key) => ({
	key,
	value: null
});
function versionedText(definition, bytes) {
	const reader = new Reader(bytes);
	const version = reader.int16();
	return `{"version":"${version}","data":${messageText(definition, version, reader)}}`;
}
const groupMetadataType = 2;
const memberFields = new Map([["subscription", consumerProtocolSubscription], ["assignment", consumerProtocolAssignment]]);
function unpackMembers(type, value) {
	if (type !== groupMetadataType || !value.includes("\"protocolType\":\"consumer\"")) return value;
	return value.replaceAll(/"(subscription|assignment)":"([^"]*)"/g, (packed, name, base64) => {
		try {
			const reader = new Reader(Buffer.from(base64, "base64"));
			return `"${name}":${messageText(memberFields.get(name), reader.int16(), reader)}`;
		} catch (error) {
			if (!(error instanceof ProtocolError)) throw error;
			return packed;
		}
	});
}
const offsetsDecoder = coordinatorDecoder(groupMessages, unpackMembers);
const transactionLogDecoder = coordinatorDecoder(transactionMessages);
const shareGroupStateDecoder = coordinatorDecoder(shareMessages);
const clusterMetadataDecoder = (cursor, offset) => {
	try {
		return {
			key: null,
			value: metadataText(cursor)
		};
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return {
			key: null,
			value: `Error at ${offset}, skipping. ${error.message}`
		};
	}
};
function metadataText({ bytes, valueAt, valueLength }) {
	const reader = new Reader(part(bytes, valueAt, Math.max(0, valueLength)));
	const frameVersion = reader.uvarint();
	if (frameVersion !== 1) throw new ProtocolError(`there is no frame version ${frameVersion}`);
	const type = reader.uvarint();
	const version = reader.uvarint();
	const definition = metadataMessages.get(type);
	if (definition === void 0) throw new ProtocolError(`there is no metadata record ${type}`);
	return `{"type":"${definition.name.replaceAll(/(?<=.)(?=[A-Z])/g, "_").toUpperCase()}","version":${version},"data":${messageText(definition, version, reader)}}`;
}
export { clusterMetadataDecoder, offsetsDecoder, shareGroupStateDecoder, transactionLogDecoder };

//# sourceMappingURL=topic-decoders.js.map