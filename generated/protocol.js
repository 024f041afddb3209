import { assert, concatBytes, emptyBytes, errorCodes, passOn, zeroUuid } from "./common.js";
import { createRequire } from "node:module";
import { crc32c as crc32c$1 } from "@node-rs/crc32";
import zlib from "node:zlib";
// packages/protocol/src/schema.ts
const scalar = (wire, fallback) => ({
	wire,
	facts: { fallback }
});
const boolean = scalar("boolean", false);
const int8 = scalar("int8", 0);
const int16 = scalar("int16", 0);
const uint16 = scalar("uint16", 0);
const int32 = scalar("int32", 0);
const int64 = scalar("int64", 0);
const saturatedInt64 = scalar("saturatedInt64", 0);
const float64 = scalar("float64", 0);
const uuid = {
	wire: "uuid",
	facts: { fallback: zeroUuid }
};
const string = scalar("string", "");
const bytes = scalar("bytes", emptyBytes);
const records = {
	wire: "records",
	facts: {
		nullable: "0+",
		fallback: null
	}
};
const array = (of) => ({
	wire: { array: of },
	facts: {}
});
const struct = (fields) => ({
	wire: { struct: fields },
	facts: {}
});
const nullable = (field, versions = "0+") => ({
	wire: field.wire,
	facts: {
		...field.facts,
		nullable: versions,
		fallback: null
	}
});
const withFallback = (field, fallback) => ({
	wire: field.wire,
	facts: {
		...field.facts,
		fallback
	}
});
const since = (versions, field, fallback) => ({
	wire: field.wire,
	facts: {
		...field.facts,
		since: versions,
		...fallback === void 0 ? {} : { fallback }
	}
});
const tagged = (tag, versions, field, fallback) => ({
	wire: field.wire,
	facts: {
		...field.facts,
		since: versions,
		tag,
		...fallback === void 0 ? {} : { fallback }
	}
});
const api = (definition) => definition;
const parsedRanges = new Map();
function versionRange(spec) {
	let range = parsedRanges.get(spec);
	if (range === void 0) {
		range = parseRange(spec);
		parsedRanges.set(spec, range);
	}
	return range;
}
function parseRange(spec) {
	if (spec.endsWith("+")) return {
		min: Number(spec.slice(0, -1)),
		max: 1e400
	};
	const [min, max] = spec.split("-");
	return {
		min: Number(min),
		max: Number(max ?? min)
	};
}
function inVersions(spec, version) {
	if (spec === "none") return false;
	const { min, max } = versionRange(spec);
	return version >= min && version <= max;
}
const isFlexible = (definition, version) => inVersions(definition.flexible, version);
const supports = (definition, version) => inVersions(definition.versions, version);
const message = (definition) => definition;
// packages/protocol/src/apis/00-produce.ts
const produce = api({
	key: 0,
	name: "Produce",
	versions: "3-13",
	flexible: "9+",
	request: {
		transactionalId: nullable(string),
		acks: int16,
		timeoutMs: int32,
		topicData: array(struct({
			name: since("0-12", string),
			topicId: since("13+", uuid),
			partitionData: array(struct({
				index: int32,
				records
			}))
		}))
	},
	response: {
		responses: array(struct({
			name: since("0-12", string),
			topicId: since("13+", uuid),
			partitionResponses: array(struct({
				index: int32,
				errorCode: int16,
				baseOffset: int64,
				logAppendTimeMs: int64,
				logStartOffset: since("5+", int64, -1),
				recordErrors: since("8+", array(struct({
					batchIndex: int32,
					batchIndexErrorMessage: nullable(string)
				}))),
				errorMessage: since("8+", nullable(string)),
				currentLeader: tagged(0, "10+", struct({
					leaderId: withFallback(int32, -1),
					leaderEpoch: withFallback(int32, -1)
				}))
			}))
		})),
		throttleTimeMs: int32,
		nodeEndpoints: tagged(0, "10+", array(struct({
			nodeId: int32,
			host: string,
			port: int32,
			rack: nullable(string)
		})))
	}
});
// packages/protocol/src/apis/01-fetch.ts
const fetch = api({
	key: 1,
	name: "Fetch",
	versions: "4-18",
	flexible: "12+",
	request: {
		clusterId: tagged(0, "12+", nullable(string)),
		replicaId: since("0-14", int32, -1),
		replicaState: tagged(1, "15+", struct({
			replicaId: withFallback(int32, -1),
			replicaEpoch: withFallback(int64, -1)
		})),
		maxWaitMs: int32,
		minBytes: int32,
		maxBytes: int32,
		isolationLevel: int8,
		sessionId: since("7+", int32),
		sessionEpoch: since("7+", int32, -1),
		topics: array(struct({
			topic: since("0-12", string),
			topicId: since("13+", uuid),
			partitions: array(struct({
				partition: int32,
				currentLeaderEpoch: since("9+", int32, -1),
				fetchOffset: int64,
				lastFetchedEpoch: since("12+", int32, -1),
				logStartOffset: since("5+", int64, -1),
				partitionMaxBytes: int32,
				replicaDirectoryId: tagged(0, "17+", uuid),
				highWatermark: tagged(1, "18+", saturatedInt64, Number.MAX_SAFE_INTEGER)
			}))
		})),
		forgottenTopicsData: since("7+", array(struct({
			topic: since("7-12", string),
			topicId: since("13+", uuid),
			partitions: array(int32)
		}))),
		rackId: since("11+", string)
	},
	response: {
		throttleTimeMs: int32,
		errorCode: since("7+", int16),
		sessionId: since("7+", int32),
		responses: array(struct({
			topic: since("0-12", string),
			topicId: since("13+", uuid),
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16,
				highWatermark: int64,
				lastStableOffset: int64,
				logStartOffset: since("5+", int64, -1),
				divergingEpoch: tagged(0, "12+", struct({
					epoch: withFallback(int32, -1),
					endOffset: withFallback(int64, -1)
				})),
				currentLeader: tagged(1, "12+", struct({
					leaderId: withFallback(int32, -1),
					leaderEpoch: withFallback(int32, -1)
				})),
				snapshotId: tagged(2, "12+", struct({
					endOffset: withFallback(int64, -1),
					epoch: withFallback(int32, -1)
				})),
				abortedTransactions: nullable(array(struct({
					producerId: int64,
					firstOffset: int64
				}))),
				preferredReadReplica: since("11+", int32, -1),
				records
			}))
		})),
		nodeEndpoints: tagged(0, "16+", array(struct({
			nodeId: int32,
			host: string,
			port: int32,
			rack: nullable(string)
		})))
	}
});
// packages/protocol/src/apis/02-list-offsets.ts
const listOffsets = api({
	key: 2,
	name: "ListOffsets",
	versions: "1-11",
	flexible: "6+",
	request: {
		replicaId: int32,
		isolationLevel: since("2+", int8),
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				currentLeaderEpoch: since("4+", int32, -1),
				timestamp: saturatedInt64
			}))
		})),
		timeoutMs: since("10+", int32)
	},
	response: {
		throttleTimeMs: since("2+", int32),
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16,
				timestamp: int64,
				offset: int64,
				leaderEpoch: since("4+", int32, -1)
			}))
		}))
	}
});
// packages/protocol/src/apis/03-metadata.ts
const metadata = api({
	key: 3,
	name: "Metadata",
	versions: "0-13",
	flexible: "9+",
	request: {
		topics: nullable(array(struct({
			topicId: since("10+", uuid),
			name: nullable(string, "10+")
		})), "1+"),
		allowAutoTopicCreation: since("4+", boolean, true),
		includeClusterAuthorizedOperations: since("8-10", boolean),
		includeTopicAuthorizedOperations: since("8+", boolean)
	},
	response: {
		throttleTimeMs: since("3+", int32),
		brokers: array(struct({
			nodeId: int32,
			host: string,
			port: int32,
			rack: since("1+", nullable(string))
		})),
		clusterId: since("2+", nullable(string)),
		controllerId: since("1+", int32, -1),
		topics: array(struct({
			errorCode: int16,
			name: nullable(string, "12+"),
			topicId: since("10+", uuid),
			isInternal: since("1+", boolean),
			partitions: array(struct({
				errorCode: int16,
				partitionIndex: int32,
				leaderId: int32,
				leaderEpoch: since("7+", int32, -1),
				replicaNodes: array(int32),
				isrNodes: array(int32),
				offlineReplicas: since("5+", array(int32))
			})),
			topicAuthorizedOperations: since("8+", int32, -0x80000000)
		})),
		clusterAuthorizedOperations: since("8-10", int32, -0x80000000),
		errorCode: since("13+", int16)
	}
});
// packages/protocol/src/apis/08-offset-commit.ts
const offsetCommit = api({
	key: 8,
	name: "OffsetCommit",
	versions: "2-10",
	flexible: "8+",
	request: {
		groupId: string,
		generationIdOrMemberEpoch: int32,
		memberId: string,
		groupInstanceId: since("7+", nullable(string)),
		retentionTimeMs: since("2-4", int64, -1),
		topics: array(struct({
			name: since("0-9", string),
			topicId: since("10+", uuid),
			partitions: array(struct({
				partitionIndex: int32,
				committedOffset: int64,
				committedLeaderEpoch: since("6+", int32, -1),
				committedMetadata: nullable(string)
			}))
		}))
	},
	response: {
		throttleTimeMs: since("3+", int32),
		topics: array(struct({
			name: since("0-9", string),
			topicId: since("10+", uuid),
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16
			}))
		}))
	}
});
// packages/protocol/src/apis/09-offset-fetch.ts
const offsetFetch = api({
	key: 9,
	name: "OffsetFetch",
	versions: "1-10",
	flexible: "6+",
	request: {
		groupId: since("0-7", string),
		topics: since("0-7", nullable(array(struct({
			name: string,
			partitionIndexes: array(int32)
		})), "2-7")),
		groups: since("8+", array(struct({
			groupId: string,
			memberId: since("9+", nullable(string)),
			memberEpoch: since("9+", int32, -1),
			topics: nullable(array(struct({
				name: since("8-9", string),
				topicId: since("10+", uuid),
				partitionIndexes: array(int32)
			})))
		}))),
		requireStable: since("7+", boolean)
	},
	response: {
		throttleTimeMs: since("3+", int32),
		topics: since("0-7", array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				committedOffset: int64,
				committedLeaderEpoch: since("5-7", int32, -1),
				metadata: nullable(string),
				errorCode: int16
			}))
		}))),
		errorCode: since("2-7", int16),
		groups: since("8+", array(struct({
			groupId: string,
			topics: array(struct({
				name: since("8-9", string),
				topicId: since("10+", uuid),
				partitions: array(struct({
					partitionIndex: int32,
					committedOffset: int64,
					committedLeaderEpoch: int32,
					metadata: nullable(string),
					errorCode: int16
				}))
			})),
			errorCode: int16
		})))
	}
});
// packages/protocol/src/apis/10-find-coordinator.ts
const findCoordinator = api({
	key: 10,
	name: "FindCoordinator",
	versions: "0-6",
	flexible: "3+",
	request: {
		key: since("0-3", string),
		keyType: since("1+", int8),
		coordinatorKeys: since("4+", array(string))
	},
	response: {
		throttleTimeMs: since("1+", int32),
		errorCode: since("0-3", int16),
		errorMessage: since("1-3", nullable(string)),
		nodeId: since("0-3", int32),
		host: since("0-3", string),
		port: since("0-3", int32),
		coordinators: since("4+", array(struct({
			key: string,
			nodeId: int32,
			host: string,
			port: int32,
			errorCode: int16,
			errorMessage: nullable(string)
		})))
	}
});
// packages/protocol/src/apis/11-join-group.ts
const joinGroup = api({
	key: 11,
	name: "JoinGroup",
	versions: "0-9",
	flexible: "6+",
	request: {
		groupId: string,
		sessionTimeoutMs: int32,
		rebalanceTimeoutMs: since("1+", int32, -1),
		memberId: string,
		groupInstanceId: since("5+", nullable(string)),
		protocolType: string,
		protocols: array(struct({
			name: string,
			metadata: bytes
		})),
		reason: since("8+", nullable(string))
	},
	response: {
		throttleTimeMs: since("2+", int32),
		errorCode: int16,
		generationId: int32,
		protocolType: since("7+", nullable(string)),
		protocolName: nullable(string, "7+"),
		leader: string,
		skipAssignment: since("9+", boolean),
		memberId: string,
		members: array(struct({
			memberId: string,
			groupInstanceId: since("5+", nullable(string)),
			metadata: bytes
		}))
	}
});
// packages/protocol/src/apis/12-heartbeat.ts
const heartbeat = api({
	key: 12,
	name: "Heartbeat",
	versions: "0-4",
	flexible: "4+",
	request: {
		groupId: string,
		generationId: int32,
		memberId: string,
		groupInstanceId: since("3+", nullable(string))
	},
	response: {
		throttleTimeMs: since("1+", int32),
		errorCode: int16
	}
});
// packages/protocol/src/apis/13-leave-group.ts
const leaveGroup = api({
	key: 13,
	name: "LeaveGroup",
	versions: "0-5",
	flexible: "4+",
	request: {
		groupId: string,
		memberId: since("0-2", string),
		members: since("3+", array(struct({
			memberId: string,
			groupInstanceId: nullable(string),
			reason: since("5+", nullable(string))
		})))
	},
	response: {
		throttleTimeMs: since("1+", int32),
		errorCode: int16,
		members: since("3+", array(struct({
			memberId: string,
			groupInstanceId: nullable(string),
			errorCode: int16
		})))
	}
});
// packages/protocol/src/apis/14-sync-group.ts
const syncGroup = api({
	key: 14,
	name: "SyncGroup",
	versions: "0-5",
	flexible: "4+",
	request: {
		groupId: string,
		generationId: int32,
		memberId: string,
		groupInstanceId: since("3+", nullable(string)),
		protocolType: since("5+", nullable(string)),
		protocolName: since("5+", nullable(string)),
		assignments: array(struct({
			memberId: string,
			assignment: bytes
		}))
	},
	response: {
		throttleTimeMs: since("1+", int32),
		errorCode: int16,
		protocolType: since("5+", nullable(string)),
		protocolName: since("5+", nullable(string)),
		assignment: bytes
	}
});
// packages/protocol/src/apis/15-describe-groups.ts
const describeGroups = api({
	key: 15,
	name: "DescribeGroups",
	versions: "0-6",
	flexible: "5+",
	request: {
		groups: array(string),
		includeAuthorizedOperations: since("3+", boolean)
	},
	response: {
		throttleTimeMs: since("1+", int32),
		groups: array(struct({
			errorCode: int16,
			errorMessage: since("6+", nullable(string)),
			groupId: string,
			groupState: string,
			protocolType: string,
			protocolData: string,
			members: array(struct({
				memberId: string,
				groupInstanceId: since("4+", nullable(string)),
				clientId: string,
				clientHost: string,
				memberMetadata: bytes,
				memberAssignment: bytes
			})),
			authorizedOperations: since("3+", int32, -0x80000000)
		}))
	}
});
// packages/protocol/src/apis/16-list-groups.ts
const listGroups = api({
	key: 16,
	name: "ListGroups",
	versions: "0-5",
	flexible: "3+",
	request: {
		statesFilter: since("4+", array(string)),
		typesFilter: since("5+", array(string))
	},
	response: {
		throttleTimeMs: since("1+", int32),
		errorCode: int16,
		groups: array(struct({
			groupId: string,
			protocolType: string,
			groupState: since("4+", string),
			groupType: since("5+", string)
		}))
	}
});
// packages/protocol/src/apis/17-sasl-handshake.ts
const saslHandshake = api({
	key: 17,
	name: "SaslHandshake",
	versions: "0-1",
	flexible: "none",
	request: { mechanism: string },
	response: {
		errorCode: int16,
		mechanisms: array(string)
	}
});
// packages/protocol/src/apis/18-api-versions.ts
const apiVersions = api({
	key: 18,
	name: "ApiVersions",
	versions: "0-4",
	flexible: "3+",
	request: {
		clientSoftwareName: since("3+", string),
		clientSoftwareVersion: since("3+", string)
	},
	response: {
		errorCode: int16,
		apiKeys: array(struct({
			apiKey: int16,
			minVersion: int16,
			maxVersion: int16
		})),
		throttleTimeMs: since("1+", int32),
		supportedFeatures: tagged(0, "3+", array(struct({
			name: string,
			minVersion: int16,
			maxVersion: int16
		}))),
		finalizedFeaturesEpoch: tagged(1, "3+", int64, -1),
		finalizedFeatures: tagged(2, "3+", array(struct({
			name: string,
			maxVersionLevel: int16,
			minVersionLevel: int16
		}))),
		zkMigrationReady: tagged(3, "3+", boolean)
	}
});
// packages/protocol/src/apis/19-create-topics.ts
const createTopics = api({
	key: 19,
	name: "CreateTopics",
	versions: "2-7",
	flexible: "5+",
	request: {
		topics: array(struct({
			name: string,
			numPartitions: int32,
			replicationFactor: int16,
			assignments: array(struct({
				partitionIndex: int32,
				brokerIds: array(int32)
			})),
			configs: array(struct({
				name: string,
				value: nullable(string)
			}))
		})),
		timeoutMs: int32,
		validateOnly: boolean
	},
	response: {
		throttleTimeMs: int32,
		topics: array(struct({
			name: string,
			topicId: since("7+", uuid),
			errorCode: int16,
			errorMessage: nullable(string),
			topicConfigErrorCode: tagged(0, "5+", int16),
			numPartitions: since("5+", int32, -1),
			replicationFactor: since("5+", int16, -1),
			configs: since("5+", nullable(array(struct({
				name: string,
				value: nullable(string),
				readOnly: boolean,
				configSource: int8,
				isSensitive: boolean
			}))))
		}))
	}
});
// packages/protocol/src/apis/20-delete-topics.ts
const deleteTopics = api({
	key: 20,
	name: "DeleteTopics",
	versions: "1-6",
	flexible: "4+",
	request: {
		topics: since("6+", array(struct({
			name: nullable(string),
			topicId: uuid
		}))),
		topicNames: since("0-5", array(string)),
		timeoutMs: int32
	},
	response: {
		throttleTimeMs: int32,
		responses: array(struct({
			name: nullable(string, "6+"),
			topicId: since("6+", uuid),
			errorCode: int16,
			errorMessage: since("5+", nullable(string))
		}))
	}
});
// packages/protocol/src/apis/21-delete-records.ts
const deleteRecords = api({
	key: 21,
	name: "DeleteRecords",
	versions: "0-2",
	flexible: "2+",
	request: {
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				offset: int64
			}))
		})),
		timeoutMs: int32
	},
	response: {
		throttleTimeMs: int32,
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				lowWatermark: int64,
				errorCode: int16
			}))
		}))
	}
});
// packages/protocol/src/apis/22-init-producer-id.ts
const initProducerId = api({
	key: 22,
	name: "InitProducerId",
	versions: "0-6",
	flexible: "2+",
	request: {
		transactionalId: nullable(string),
		transactionTimeoutMs: int32,
		producerId: since("3+", int64, -1),
		producerEpoch: since("3+", int16, -1),
		enable2Pc: since("6+", boolean),
		keepPreparedTxn: since("6+", boolean)
	},
	response: {
		throttleTimeMs: int32,
		errorCode: int16,
		producerId: int64,
		producerEpoch: int16,
		ongoingTxnProducerId: since("6+", int64, -1),
		ongoingTxnProducerEpoch: since("6+", int16, -1)
	}
});
// packages/protocol/src/apis/23-offset-for-leader-epoch.ts
const offsetForLeaderEpoch = api({
	key: 23,
	name: "OffsetForLeaderEpoch",
	versions: "2-4",
	flexible: "4+",
	request: {
		replicaId: since("3+", int32, -2),
		topics: array(struct({
			topic: string,
			partitions: array(struct({
				partition: int32,
				currentLeaderEpoch: int32,
				leaderEpoch: int32
			}))
		}))
	},
	response: {
		throttleTimeMs: int32,
		topics: array(struct({
			topic: string,
			partitions: array(struct({
				errorCode: int16,
				partition: int32,
				leaderEpoch: int32,
				endOffset: int64
			}))
		}))
	}
});
// packages/protocol/src/apis/24-add-partitions-to-txn.ts
const topics = array(struct({
	name: string,
	partitions: array(int32)
}));
const topicResults = array(struct({
	name: string,
	resultsByPartition: array(struct({
		partitionIndex: int32,
		partitionErrorCode: int16
	}))
}));
const addPartitionsToTxn = api({
	key: 24,
	name: "AddPartitionsToTxn",
	versions: "0-5",
	flexible: "3+",
	request: {
		transactions: since("4+", array(struct({
			transactionalId: string,
			producerId: int64,
			producerEpoch: int16,
			verifyOnly: boolean,
			topics
		}))),
		v3AndBelowTransactionalId: since("0-3", string),
		v3AndBelowProducerId: since("0-3", int64),
		v3AndBelowProducerEpoch: since("0-3", int16),
		v3AndBelowTopics: since("0-3", topics)
	},
	response: {
		throttleTimeMs: int32,
		errorCode: since("4+", int16),
		resultsByTransaction: since("4+", array(struct({
			transactionalId: string,
			topicResults
		}))),
		resultsByTopicV3AndBelow: since("0-3", topicResults)
	}
});
// packages/protocol/src/apis/25-add-offsets-to-txn.ts
const addOffsetsToTxn = api({
	key: 25,
	name: "AddOffsetsToTxn",
	versions: "0-4",
	flexible: "3+",
	request: {
		transactionalId: string,
		producerId: int64,
		producerEpoch: int16,
		groupId: string
	},
	response: {
		throttleTimeMs: int32,
		errorCode: int16
	}
});
// packages/protocol/src/apis/26-end-txn.ts
const endTxn = api({
	key: 26,
	name: "EndTxn",
	versions: "0-5",
	flexible: "3+",
	request: {
		transactionalId: string,
		producerId: int64,
		producerEpoch: int16,
		committed: boolean
	},
	response: {
		throttleTimeMs: int32,
		errorCode: int16,
		producerId: since("5+", int64, -1),
		producerEpoch: since("5+", int16, -1)
	}
});
// packages/protocol/src/apis/27-write-txn-markers.ts
const writeTxnMarkers = api({
	key: 27,
	name: "WriteTxnMarkers",
	versions: "1-2",
	flexible: "1+",
	request: { markers: array(struct({
		producerId: int64,
		producerEpoch: int16,
		transactionResult: boolean,
		topics: array(struct({
			name: string,
			partitionIndexes: array(int32)
		})),
		coordinatorEpoch: int32,
		transactionVersion: since("2+", int8)
	})) },
	response: { markers: array(struct({
		producerId: int64,
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16
			}))
		}))
	})) }
});
// packages/protocol/src/apis/28-txn-offset-commit.ts
const txnOffsetCommit = api({
	key: 28,
	name: "TxnOffsetCommit",
	versions: "0-5",
	flexible: "3+",
	request: {
		transactionalId: string,
		groupId: string,
		producerId: int64,
		producerEpoch: int16,
		generationId: since("3+", int32, -1),
		memberId: since("3+", string),
		groupInstanceId: since("3+", nullable(string)),
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				committedOffset: int64,
				committedLeaderEpoch: since("2+", int32, -1),
				committedMetadata: nullable(string)
			}))
		}))
	},
	response: {
		throttleTimeMs: int32,
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16
			}))
		}))
	}
});
// packages/protocol/src/apis/29-describe-acls.ts
const describeAcls = api({
	key: 29,
	name: "DescribeAcls",
	versions: "1-3",
	flexible: "2+",
	request: {
		resourceTypeFilter: int8,
		resourceNameFilter: nullable(string),
		patternTypeFilter: int8,
		principalFilter: nullable(string),
		hostFilter: nullable(string),
		operation: int8,
		permissionType: int8
	},
	response: {
		throttleTimeMs: int32,
		errorCode: int16,
		errorMessage: nullable(string),
		resources: array(struct({
			resourceType: int8,
			resourceName: string,
			patternType: int8,
			acls: array(struct({
				principal: string,
				host: string,
				operation: int8,
				permissionType: int8
			}))
		}))
	}
});
// packages/protocol/src/apis/32-describe-configs.ts
const describeConfigs = api({
	key: 32,
	name: "DescribeConfigs",
	versions: "1-4",
	flexible: "4+",
	request: {
		resources: array(struct({
			resourceType: int8,
			resourceName: string,
			configurationKeys: nullable(array(string))
		})),
		includeSynonyms: boolean,
		includeDocumentation: since("3+", boolean)
	},
	response: {
		throttleTimeMs: int32,
		results: array(struct({
			errorCode: int16,
			errorMessage: nullable(string),
			resourceType: int8,
			resourceName: string,
			configs: array(struct({
				name: string,
				value: nullable(string),
				readOnly: boolean,
				configSource: int8,
				isSensitive: boolean,
				synonyms: array(struct({
					name: string,
					value: nullable(string),
					source: int8
				})),
				configType: since("3+", int8),
				documentation: since("3+", nullable(string))
			}))
		}))
	}
});
// packages/protocol/src/apis/33-alter-configs.ts
const alterConfigs = api({
	key: 33,
	name: "AlterConfigs",
	versions: "0-2",
	flexible: "2+",
	request: {
		resources: array(struct({
			resourceType: int8,
			resourceName: string,
			configs: array(struct({
				name: string,
				value: nullable(string)
			}))
		})),
		validateOnly: boolean
	},
	response: {
		throttleTimeMs: int32,
		responses: array(struct({
			errorCode: int16,
			errorMessage: nullable(string),
			resourceType: int8,
			resourceName: string
		}))
	}
});
// packages/protocol/src/apis/35-describe-log-dirs.ts
const describeLogDirs = api({
	key: 35,
	name: "DescribeLogDirs",
	versions: "1-5",
	flexible: "2+",
	request: { topics: nullable(array(struct({
		topic: string,
		partitions: array(int32)
	}))) },
	response: {
		throttleTimeMs: int32,
		errorCode: since("3+", int16),
		results: array(struct({
			errorCode: int16,
			logDir: string,
			topics: array(struct({
				name: string,
				partitions: array(struct({
					partitionIndex: int32,
					partitionSize: int64,
					offsetLag: int64,
					isFutureKey: boolean
				}))
			})),
			totalBytes: since("4+", int64, -1),
			usableBytes: since("4+", int64, -1),
			isCordoned: since("5+", boolean)
		}))
	}
});
// packages/protocol/src/apis/37-create-partitions.ts
const createPartitions = api({
	key: 37,
	name: "CreatePartitions",
	versions: "0-3",
	flexible: "2+",
	request: {
		topics: array(struct({
			name: string,
			count: int32,
			assignments: nullable(array(struct({ brokerIds: array(int32) })))
		})),
		timeoutMs: int32,
		validateOnly: boolean
	},
	response: {
		throttleTimeMs: int32,
		results: array(struct({
			name: string,
			errorCode: int16,
			errorMessage: nullable(string)
		}))
	}
});
// packages/protocol/src/apis/42-delete-groups.ts
const deleteGroups = api({
	key: 42,
	name: "DeleteGroups",
	versions: "0-2",
	flexible: "2+",
	request: { groupsNames: array(string) },
	response: {
		throttleTimeMs: int32,
		results: array(struct({
			groupId: string,
			errorCode: int16
		}))
	}
});
// packages/protocol/src/apis/43-elect-leaders.ts
const electLeaders = api({
	key: 43,
	name: "ElectLeaders",
	versions: "0-2",
	flexible: "2+",
	request: {
		electionType: since("1+", int8),
		topicPartitions: nullable(array(struct({
			topic: string,
			partitions: array(int32)
		}))),
		timeoutMs: int32
	},
	response: {
		throttleTimeMs: int32,
		errorCode: since("1+", int16),
		replicaElectionResults: array(struct({
			topic: string,
			partitionResult: array(struct({
				partitionId: int32,
				errorCode: int16,
				errorMessage: nullable(string)
			}))
		}))
	}
});
// packages/protocol/src/apis/44-incremental-alter-configs.ts
const incrementalAlterConfigs = api({
	key: 44,
	name: "IncrementalAlterConfigs",
	versions: "0-1",
	flexible: "1+",
	request: {
		resources: array(struct({
			resourceType: int8,
			resourceName: string,
			configs: array(struct({
				name: string,
				configOperation: int8,
				value: nullable(string)
			}))
		})),
		validateOnly: boolean
	},
	response: {
		throttleTimeMs: int32,
		responses: array(struct({
			errorCode: int16,
			errorMessage: nullable(string),
			resourceType: int8,
			resourceName: string
		}))
	}
});
// packages/protocol/src/apis/45-alter-partition-reassignments.ts
const alterPartitionReassignments = api({
	key: 45,
	name: "AlterPartitionReassignments",
	versions: "0-1",
	flexible: "0+",
	request: {
		timeoutMs: int32,
		allowReplicationFactorChange: since("1+", boolean, true),
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				replicas: nullable(array(int32))
			}))
		}))
	},
	response: {
		throttleTimeMs: int32,
		allowReplicationFactorChange: since("1+", boolean, true),
		errorCode: int16,
		errorMessage: nullable(string),
		responses: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16,
				errorMessage: nullable(string)
			}))
		}))
	}
});
// packages/protocol/src/apis/46-list-partition-reassignments.ts
const listPartitionReassignments = api({
	key: 46,
	name: "ListPartitionReassignments",
	versions: "0",
	flexible: "0+",
	request: {
		timeoutMs: int32,
		topics: nullable(array(struct({
			name: string,
			partitionIndexes: array(int32)
		})))
	},
	response: {
		throttleTimeMs: int32,
		errorCode: int16,
		errorMessage: nullable(string),
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				replicas: array(int32),
				addingReplicas: array(int32),
				removingReplicas: array(int32)
			}))
		}))
	}
});
// packages/protocol/src/apis/47-offset-delete.ts
const offsetDelete = api({
	key: 47,
	name: "OffsetDelete",
	versions: "0",
	flexible: "none",
	request: {
		groupId: string,
		topics: array(struct({
			name: string,
			partitions: array(struct({ partitionIndex: int32 }))
		}))
	},
	response: {
		errorCode: int16,
		throttleTimeMs: int32,
		topics: array(struct({
			name: string,
			partitions: array(struct({
				partitionIndex: int32,
				errorCode: int16
			}))
		}))
	}
});
// packages/protocol/src/apis/55-describe-quorum.ts
const replicaState = struct({
	replicaId: int32,
	replicaDirectoryId: since("2+", uuid),
	logEndOffset: int64,
	lastFetchTimestamp: since("1+", int64, -1),
	lastCaughtUpTimestamp: since("1+", int64, -1)
});
// packages/protocol/src/apis/index.ts
const apis = {
	produce,
	fetch,
	listOffsets,
	metadata,
	offsetCommit,
	offsetFetch,
	findCoordinator,
	joinGroup,
	heartbeat,
	leaveGroup,
	syncGroup,
	describeGroups,
	listGroups,
	saslHandshake,
	apiVersions,
	createTopics,
	deleteTopics,
	deleteRecords,
	initProducerId,
	offsetForLeaderEpoch,
	addPartitionsToTxn,
	addOffsetsToTxn,
	endTxn,
	writeTxnMarkers,
	txnOffsetCommit,
	describeAcls,
	describeConfigs,
	alterConfigs,
	describeLogDirs,
	createPartitions,
	deleteGroups,
	electLeaders,
	incrementalAlterConfigs,
	alterPartitionReassignments,
	listPartitionReassignments,
	offsetDelete,
	describeQuorum: api({
		key: 55,
		name: "DescribeQuorum",
		versions: "0-2",
		flexible: "0+",
		request: { topics: array(struct({
			topicName: string,
			partitions: array(struct({ partitionIndex: int32 }))
		})) },
		response: {
			errorCode: int16,
			errorMessage: since("2+", nullable(string)),
			topics: array(struct({
				topicName: string,
				partitions: array(struct({
					partitionIndex: int32,
					errorCode: int16,
					errorMessage: since("2+", nullable(string)),
					leaderId: int32,
					leaderEpoch: int32,
					highWatermark: int64,
					currentVoters: array(replicaState),
					observers: array(replicaState)
				}))
			})),
			nodes: since("2+", array(struct({
				nodeId: int32,
				listeners: array(struct({
					name: string,
					host: string,
					port: uint16
				}))
			})))
		}
	}),
	describeCluster: api({
		key: 60,
		name: "DescribeCluster",
		versions: "0-2",
		flexible: "0+",
		request: {
			includeClusterAuthorizedOperations: boolean,
			endpointType: since("1+", int8, 1),
			includeFencedBrokers: since("2+", boolean)
		},
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			errorMessage: nullable(string),
			endpointType: since("1+", int8, 1),
			clusterId: string,
			controllerId: int32,
			brokers: array(struct({
				brokerId: int32,
				host: string,
				port: int32,
				rack: nullable(string),
				isFenced: since("2+", boolean)
			})),
			clusterAuthorizedOperations: int32
		}
	}),
	describeProducers: api({
		key: 61,
		name: "DescribeProducers",
		versions: "0",
		flexible: "0+",
		request: { topics: array(struct({
			name: string,
			partitionIndexes: array(int32)
		})) },
		response: {
			throttleTimeMs: int32,
			topics: array(struct({
				name: string,
				partitions: array(struct({
					partitionIndex: int32,
					errorCode: int16,
					errorMessage: nullable(string),
					activeProducers: array(struct({
						producerId: int64,
						producerEpoch: int32,
						lastSequence: int32,
						lastTimestamp: int64,
						coordinatorEpoch: int32,
						currentTxnStartOffset: int64
					}))
				}))
			}))
		}
	}),
	unregisterBroker: api({
		key: 64,
		name: "UnregisterBroker",
		versions: "0",
		flexible: "0+",
		request: { brokerId: int32 },
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			errorMessage: nullable(string)
		}
	}),
	describeTransactions: api({
		key: 65,
		name: "DescribeTransactions",
		versions: "0",
		flexible: "0+",
		request: { transactionalIds: array(string) },
		response: {
			throttleTimeMs: int32,
			transactionStates: array(struct({
				errorCode: int16,
				transactionalId: string,
				transactionState: string,
				transactionTimeoutMs: int32,
				transactionStartTimeMs: int64,
				producerId: int64,
				producerEpoch: int16,
				topics: array(struct({
					topic: string,
					partitions: array(int32)
				}))
			}))
		}
	}),
	listTransactions: api({
		key: 66,
		name: "ListTransactions",
		versions: "0-2",
		flexible: "0+",
		request: {
			stateFilters: array(string),
			producerIdFilters: array(saturatedInt64),
			durationFilter: since("1+", saturatedInt64, -1),
			transactionalIdPattern: since("2+", nullable(string))
		},
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			unknownStateFilters: array(string),
			transactionStates: array(struct({
				transactionalId: string,
				producerId: int64,
				transactionState: string
			}))
		}
	}),
	listConfigResources: api({
		key: 74,
		name: "ListConfigResources",
		versions: "0-1",
		flexible: "0+",
		request: { resourceTypes: since("1+", array(int8)) },
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			configResources: array(struct({
				resourceName: string,
				resourceType: since("1+", int8, 16)
			}))
		}
	}),
	describeTopicPartitions: api({
		key: 75,
		name: "DescribeTopicPartitions",
		versions: "0",
		flexible: "0+",
		request: {
			topics: array(struct({ name: string })),
			responsePartitionLimit: int32,
			cursor: nullable(struct({
				topicName: string,
				partitionIndex: int32
			}))
		},
		response: {
			throttleTimeMs: int32,
			topics: array(struct({
				errorCode: int16,
				name: nullable(string),
				topicId: uuid,
				isInternal: boolean,
				partitions: array(struct({
					errorCode: int16,
					partitionIndex: int32,
					leaderId: int32,
					leaderEpoch: int32,
					replicaNodes: array(int32),
					isrNodes: array(int32),
					eligibleLeaderReplicas: nullable(array(int32)),
					lastKnownElr: nullable(array(int32)),
					offlineReplicas: array(int32)
				})),
				topicAuthorizedOperations: int32
			})),
			nextCursor: nullable(struct({
				topicName: string,
				partitionIndex: int32
			}))
		}
	}),
	addRaftVoter: api({
		key: 80,
		name: "AddRaftVoter",
		versions: "0-1",
		flexible: "0+",
		request: {
			clusterId: nullable(string),
			timeoutMs: int32,
			voterId: int32,
			voterDirectoryId: uuid,
			listeners: array(struct({
				name: string,
				host: string,
				port: uint16
			})),
			ackWhenCommitted: since("1+", boolean, true)
		},
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			errorMessage: nullable(string)
		}
	}),
	removeRaftVoter: api({
		key: 81,
		name: "RemoveRaftVoter",
		versions: "0",
		flexible: "0+",
		request: {
			clusterId: nullable(string),
			voterId: int32,
			voterDirectoryId: uuid
		},
		response: {
			throttleTimeMs: int32,
			errorCode: int16,
			errorMessage: nullable(string)
		}
	})
};
const byKey = new Map(Object.values(apis).map((definition) => [definition.key, definition]));
const apiByKey = (key) => byKey.get(key);
// packages/protocol/src/big-endian.ts
const int16At = (bytes, at) => (bytes[at] << 8 | bytes[at + 1]) << 16 >> 16;
const int32At = (bytes, at) => bytes[at] << 24 | bytes[at + 1] << 16 | bytes[at + 2] << 8 | bytes[at + 3];
const uint32At = (bytes, at) => int32At(bytes, at) >>> 0;
const int64At = (bytes, at) => int32At(bytes, at) * 4294967296 + uint32At(bytes, at + 4);
function setInt16(bytes, at, value) {
	bytes[at] = value >> 8;
	bytes[at + 1] = value;
}
function setInt32(bytes, at, value) {
	bytes[at] = value >> 24;
	bytes[at + 1] = value >> 16;
	bytes[at + 2] = value >> 8;
	bytes[at + 3] = value;
}
function setInt64(bytes, at, value) {
	const high = Math.floor(value / 4294967296);
	setInt32(bytes, at, high);
	setInt32(bytes, at + 4, value - high * 4294967296);
}
// packages/protocol/src/writer.ts
const firstChunkBytesDefault = 512;
const chunkBytesMax = 65536;
const passThroughBytesMin = 1024;
const int16Max = 32767;
const varlongMax = 2 ** 52 - 1;
var Writer = class {
	#chunks = [];
	#chunksBytes = 0;
	#buffer;
	#start = 0;
	#at = 0;
	constructor(firstChunkBytes = firstChunkBytesDefault) {
		this.#buffer = Buffer.allocUnsafe(firstChunkBytes);
	}
	get sizeBytes() {
		return this.#chunksBytes + this.#at - this.#start;
	}
	boolean(value) {
		this.int8(value ? 1 : 0);
	}
	int8(value) {
		const at = this.#take(1);
		this.#buffer[at] = value;
	}
	int16(value) {
		const at = this.#take(2);
		setInt16(this.#buffer, at, value);
	}
	uint16(value) {
		this.int16(value);
	}
	int32(value) {
		const at = this.#take(4);
		setInt32(this.#buffer, at, value);
	}
	uint32(value) {
		this.int32(value);
	}
	int64(value) {
		const at = this.#take(8);
		setInt64(this.#buffer, at, value);
	}
	saturatedInt64(value) {
		if (Math.abs(value) < Number.MAX_SAFE_INTEGER) return this.int64(value);
		this.int32(value > 0 ? 0x7fffffff : -0x80000000);
		this.int32(value > 0 ? -1 : 0);
	}
	float64(value) {
		const at = this.#take(8);
		this.#buffer.writeDoubleBE(value, at);
	}
	uvarint(value) {
		let at = this.#take(5);
		const b = this.#buffer;
		let rest = value >>> 0;
		while (rest >= 128) {
			b[at++] = rest & 127 | 128;
			rest >>>= 7;
		}
		b[at++] = rest;
		this.#at = at;
	}
	varint(value) {
		this.uvarint(value << 1 ^ value >> 31);
	}
	varlong(value) {
		assert(Math.abs(value) <= varlongMax, `varlong of ${value}`);
		let rest = value >= 0 ? value * 2 : -value * 2 - 1;
		while (rest >= 128) {
			this.int8(rest % 128 | 128);
			rest = Math.floor(rest / 128);
		}
		this.int8(rest);
	}
	uuid(value) {
		const at = this.#take(16);
		const written = value.length === 22 ? this.#buffer.write(value, at, 16, "base64url") : 0;
		assert(written === 16, `a uuid is 22 characters of base64url, not "${value}"`);
	}
	string(value) {
		const size = textBytes(value);
		assert(size <= int16Max, `a string of ${size} bytes is too long for this version of the message`);
		this.int16(size);
		this.#text(value, size);
	}
	nullableString(value) {
		if (value === null) this.int16(-1);
		else this.string(value);
	}
	compactString(value) {
		const size = textBytes(value);
		this.uvarint(size + 1);
		this.#text(value, size);
	}
	compactNullableString(value) {
		if (value === null) this.uvarint(0);
		else this.compactString(value);
	}
	bytes(value) {
		this.int32(value.length);
		this.raw(value);
	}
	nullableBytes(value) {
		if (value === null) this.int32(-1);
		else this.bytes(value);
	}
	compactBytes(value) {
		this.uvarint(value.length + 1);
		this.raw(value);
	}
	compactNullableBytes(value) {
		if (value === null) this.uvarint(0);
		else this.compactBytes(value);
	}
	arrayLength(count) {
		this.int32(count);
	}
	compactArrayLength(count) {
		this.uvarint(count + 1);
	}
	raw(value) {
		if (value.length >= passThroughBytesMin) {
			this.#flush();
			this.#chunks.push(value);
			this.#chunksBytes += value.length;
		} else {
			const at = this.#take(value.length);
			this.#buffer.set(value, at);
		}
	}
	taggedField(tag, content) {
		this.uvarint(tag);
		this.uvarint(content.sizeBytes);
		for (const chunk of content.finish()) this.raw(chunk);
	}
	finish() {
		this.#flush();
		return this.#chunks;
	}
	finishFrame() {
		this.#flush();
		setInt32(this.#chunks[0], 0, this.#chunksBytes - 4);
		return this.#chunks;
	}
	finishOne() {
		const whole = new Uint8Array(this.sizeBytes);
		let at = 0;
		for (const chunk of this.finish()) {
			whole.set(chunk, at);
			at += chunk.length;
		}
		return whole;
	}
	#text(value, sizeBytes) {
		if (sizeBytes === 0) return;
		const at = this.#take(sizeBytes);
		if (sizeBytes === value.length) this.#buffer.write(value, at, sizeBytes, "latin1");
		else this.#buffer.write(value, at, sizeBytes, "utf8");
	}
	#flush() {
		if (this.#at === this.#start) return;
		this.#chunks.push(this.#buffer.subarray(this.#start, this.#at));
		this.#chunksBytes += this.#at - this.#start;
		this.#start = this.#at;
	}
	#take(count) {
		let at = this.#at;
		if (at + count > this.#buffer.length) {
			this.#flush();
			const size = Math.max(count, Math.min(this.#buffer.length * 2, chunkBytesMax));
			this.#buffer = Buffer.allocUnsafe(size);
			this.#start = 0;
			at = 0;
		}
		this.#at = at + count;
		return at;
	}
};
function textBytes(value) {
	return Buffer.byteLength(value, "utf8");
}
// packages/protocol/src/compile.ts
const NAME = /^[a-z][A-Za-z0-9]*$/;
const fixedBytes = {
	boolean: 1,
	int8: 1,
	int16: 2,
	uint16: 2,
	int32: 4,
	uint32: 4,
	int64: 8,
	saturatedInt64: 8,
	float64: 8,
	uuid: 16,
	string: 2,
	bytes: 4,
	records: 4
};
const variableLength = new Set([
	"string",
	"bytes",
	"records"
]);
const onWire = (context, field) => field.facts.since === void 0 || inVersions(field.facts.since, context.version);
const mayBeNull = (context, field) => field.facts.nullable !== void 0 && inVersions(field.facts.nullable, context.version);
function untaggedFields(context, fields) {
	return Object.entries(fields).filter(([, field]) => field.facts.tag === void 0 && onWire(context, field));
}
function taggedFields(context, fields) {
	return Object.entries(fields).filter(([, field]) => field.facts.tag !== void 0 && onWire(context, field)).toSorted(([, a], [, b]) => a.facts.tag - b.facts.tag);
}
function scalarMethod(context, field, wire) {
	if (!variableLength.has(wire)) return wire;
	const joined = `${[context.flexible ? "Compact" : "", mayBeNull(context, field) ? "Nullable" : ""].join("")}${wire === "string" ? "String" : "Bytes"}`;
	return joined.charAt(0).toLowerCase() + joined.slice(1);
}
function lengthMethod(context, nullable) {
	if (context.flexible) return nullable ? "compactNullableArrayLength" : "compactArrayLength";
	return nullable ? "nullableArrayLength" : "arrayLength";
}
function leastBytes(context, field) {
	const { wire } = field;
	if (typeof wire === "string") return context.flexible && variableLength.has(wire) ? 1 : fixedBytes[wire];
	if ("array" in wire) return context.flexible ? 1 : 4;
	if (mayBeNull(context, field)) return 1;
	let sum = context.flexible ? 1 : 0;
	for (const [, member] of untaggedFields(context, wire.struct)) sum += leastBytes(context, member);
	return sum;
}
function fallbackSource(field) {
	const { wire, facts } = field;
	if (facts.fallback === null) return "null";
	if (wire === "bytes") return "emptyBytes";
	if (typeof wire === "string") return JSON.stringify(facts.fallback);
	if ("array" in wire) return "[]";
	return `{ ${Object.entries(wire.struct).map(([name, member]) => `${name}: ${fallbackSource(member)}`).join(", ")} }`;
}
function decodeValue(context, field) {
	const { wire } = field;
	const id = context.names++;
	const nullable = mayBeNull(context, field);
	if (typeof wire === "string") context.lines.push(`const v${id} = r.${scalarMethod(context, field, wire)}()`);
	else if ("array" in wire) {
		const least = Math.max(1, leastBytes(context, wire.array));
		context.lines.push(`const n${id} = r.${lengthMethod(context, nullable)}(${least})`, `const v${id} = ${nullable ? `n${id} < 0 ? null : []` : "[]"}`, `for (let i${id} = 0; i${id} < n${id}; i${id}++) {`);
		const element = decodeValue(context, wire.array);
		context.lines.push(`v${id}.push(${element})`, "}");
	} else if (nullable) {
		context.lines.push(`let v${id} = null`, "if (r.int8() >= 0) {");
		const value = decodeStruct(context, wire.struct);
		context.lines.push(`v${id} = ${value}`, "}");
	} else {
		const value = decodeStruct(context, wire.struct);
		context.lines.push(`const v${id} = ${value}`);
	}
	return `v${id}`;
}
function decodeStruct(context, fields) {
	const values = new Map();
	for (const [name, field] of untaggedFields(context, fields)) values.set(name, decodeValue(context, field));
	if (context.flexible) decodeTagged(context, taggedFields(context, fields), values);
	return `{ ${Object.entries(fields).map(([name, field]) => {
		assert(NAME.test(name), `field name ${name}`);
		return `${name}: ${values.get(name) ?? fallbackSource(field)}`;
	}).join(", ")} }`;
}
function decodeTagged(context, fields, values) {
	const { lines } = context;
	if (fields.length === 0) {
		lines.push("r.skipTags()");
		return;
	}
	const id = context.names++;
	for (const [name, field] of fields) {
		values.set(name, `t${id}_${name}`);
		lines.push(`let t${id}_${name} = ${fallbackSource(field)}`);
	}
	lines.push(`for (let c${id} = r.uvarint(); c${id} > 0; c${id}--) {`, "switch (r.uvarint()) {");
	for (const [name, field] of fields) {
		lines.push(`case ${field.facts.tag}: {`, `const e${id} = r.openTag()`);
		lines.push(`t${id}_${name} = ${decodeValue(context, field)}`);
		lines.push(`r.closeTag(e${id})`, "break", "}");
	}
	lines.push("default:", "r.closeTag(r.openTag())", "}", "}");
}
function encodeValue(context, field, value, w) {
	const { wire, facts } = field;
	const { lines } = context;
	const nullable = mayBeNull(context, field);
	const id = context.names++;
	const known = facts.nullable !== void 0 && !nullable;
	if (typeof wire === "string") {
		const empty = wire === "string" ? "''" : "emptyBytes";
		lines.push(`${w}.${scalarMethod(context, field, wire)}(${known ? `${value} ?? ${empty}` : value})`);
	} else if ("array" in wire) {
		const method = lengthMethod(context, false);
		lines.push(`const a${id} = ${known ? `${value} ?? []` : value}`);
		if (nullable) lines.push(`if (a${id} === null) ${w}.${method}(-1)`, "else {");
		lines.push(`${w}.${method}(a${id}.length)`);
		lines.push(`for (let i${id} = 0; i${id} < a${id}.length; i${id}++) {`, `const x${id} = a${id}[i${id}]`);
		encodeValue(context, wire.array, `x${id}`, w);
		lines.push("}");
		if (nullable) lines.push("}");
	} else {
		const plain = known ? `${value} ?? ${fallbackSource({
			wire,
			facts: {}
		})}` : value;
		lines.push(`const x${id} = ${plain}`);
		if (nullable) lines.push(`if (x${id} === null) ${w}.int8(-1)`, "else {", `${w}.int8(1)`);
		encodeStruct(context, wire.struct, `x${id}`, w);
		if (nullable) lines.push("}");
	}
}
function encodeStruct(context, fields, value, w) {
	for (const [name, field] of untaggedFields(context, fields)) {
		assert(NAME.test(name), `field name ${name}`);
		const member = `${value}.${name}`;
		if (field.facts.since === void 0) encodeValue(context, field, member, w);
		else encodeValue(context, field, orFallback(context, field, member), w);
	}
	if (context.flexible) encodeTagged(context, taggedFields(context, fields), value, w);
}
function orFallback(context, field, member) {
	const id = context.names++;
	context.lines.push(`const o${id} = ${member} === undefined ? ${fallbackSource(field)} : ${member}`);
	return `o${id}`;
}
function encodeTagged(context, fields, value, w) {
	const { lines } = context;
	const present = [];
	for (const [name, field] of fields) {
		const member = orFallback(context, field, `${value}.${name}`);
		const flag = `p${context.names++}`;
		lines.push(`const ${flag} = ${differsSource(field, member)} ? 1 : 0`);
		present.push({
			field,
			member,
			flag
		});
	}
	lines.push(`${w}.uvarint(${present.length === 0 ? "0" : present.map((p) => p.flag).join(" + ")})`);
	for (const { field, member, flag } of present) {
		const inner = `w${context.names++}`;
		lines.push(`if (${flag}) {`, `const ${inner} = new Writer()`);
		encodeValue(context, field, member, inner);
		lines.push(`${w}.taggedField(${field.facts.tag}, ${inner})`, "}");
	}
}
function differsSource(field, value) {
	const { wire, facts } = field;
	if (facts.fallback === null) return `${value} !== null`;
	const orNull = facts.nullable === void 0 ? "" : `${value} === null || `;
	if (wire === "bytes" || typeof wire !== "string" && "array" in wire) return `(${orNull}${value}.length !== 0)`;
	if (typeof wire === "string") return `${value} !== ${fallbackSource(field)}`;
	return `(${orNull}${Object.entries(wire.struct).map(([name, member]) => {
		const part = `${value}.${name}`;
		return `(${member.facts.since === void 0 ? "" : `${part} !== undefined && `}${differsSource(member, part)})`;
	}).join(" || ")})`;
}
function codecSource(fields, version, flexible) {
	const decoding = {
		version,
		flexible,
		lines: [],
		names: 0
	};
	const value = decodeStruct(decoding, fields);
	const encoding = {
		version,
		flexible,
		lines: [],
		names: 0
	};
	encodeStruct(encoding, fields, "m", "w");
	return {
		decode: [...decoding.lines, `return ${value}`].join("\n"),
		encode: encoding.lines.join("\n")
	};
}
function compile(name, fields, version, flexible) {
	const source = codecSource(fields, version, flexible);
	const text = `'use strict'
return {
decode(r) {
${source.decode}
},
encode(w, m) {
${source.encode}
}
}
//# sourceURL=kafka/${name}.v${version}.js`;
	return new Function("Writer", "emptyBytes", text)(Writer, emptyBytes);
}
function lazily(definition) {
	const compiled = [];
	return (version) => {
		let codec = compiled[version];
		if (codec === void 0) {
			assert(inVersions(definition.versions, version), `there is no version ${version} of ${definition.name}`);
			const flexible = inVersions(definition.flexible, version);
			codec = compile(definition.name, definition.fields, version, flexible);
			compiled[version] = codec;
		}
		return codec;
	};
}
const known = new WeakMap();
function codecsOf(definition) {
	let codecs = known.get(definition);
	if (codecs === void 0) {
		const { name, versions, flexible, request, response } = definition;
		codecs = {
			request: lazily({
				name: `${name}.request`,
				versions,
				flexible,
				fields: request
			}),
			response: lazily({
				name: `${name}.response`,
				versions,
				flexible,
				fields: response
			})
		};
		known.set(definition, codecs);
	}
	return codecs;
}
function codecOf(definition, version) {
	let codecs = known.get(definition);
	if (codecs === void 0) {
		codecs = lazily(definition);
		known.set(definition, codecs);
	}
	return codecs(version);
}
// packages/protocol/src/errors.ts
var ProtocolError = class extends Error {
	name = "ProtocolError";
};
var OutputTooLargeError = class extends ProtocolError {
	constructor(maxBytes) {
		super(`the decompressed records are more than ${maxBytes} bytes`);
	}
};
// packages/protocol/src/framing.ts
const sizeBytes = 4;
const responseBytesMax = 268435456;
var FramingError = class extends Error {
	name = "FramingError";
	frameBytes;
	constructor(message, frameBytes) {
		super(message);
		this.frameBytes = frameBytes;
	}
};
var FrameReader = class {
	#frameBytesMax;
	#chunks = [];
	#bufferedBytes = 0;
	#frameBytes = -1;
	constructor(frameBytesMax = responseBytesMax) {
		this.#frameBytesMax = frameBytesMax;
	}
	get bufferedBytes() {
		return this.#bufferedBytes;
	}
	add(chunk) {
		this.#chunks.push(chunk);
		this.#bufferedBytes += chunk.length;
	}
	next() {
		if (this.#frameBytes < 0) {
			if (this.#bufferedBytes < sizeBytes) return null;
			const head = this.#take(sizeBytes);
			const size = head.readInt32BE(0);
			if (size <= 0 || size > this.#frameBytesMax) throw new FramingError(this.#describe(head, size), size);
			this.#frameBytes = size;
		}
		if (this.#bufferedBytes < this.#frameBytes) return null;
		const frame = this.#take(this.#frameBytes);
		this.#frameBytes = -1;
		return frame;
	}
	#take(count) {
		this.#bufferedBytes -= count;
		const first = this.#chunks[0];
		if (first.length > count) {
			this.#chunks[0] = first.subarray(count);
			return first.subarray(0, count);
		}
		if (first.length === count) {
			this.#chunks.shift();
			return first;
		}
		const parts = [];
		let missing = count;
		let used = 0;
		while (missing > 0) {
			const chunk = this.#chunks[used];
			if (chunk.length > missing) {
				parts.push(chunk.subarray(0, missing));
				this.#chunks[used] = chunk.subarray(missing);
				missing = 0;
			} else {
				parts.push(chunk);
				missing -= chunk.length;
				used++;
			}
		}
		const whole = this.#chunks.splice(0, used);
		const frame = Buffer.concat(parts, count);
		for (const chunk of whole) release(chunk);
		return passOn(frame);
	}
	#describe(head, size) {
		if (head[0] === 22 && head[1] === 3) return "a TLS handshake on a plaintext listener";
		if (httpMethods.has(head.toString("latin1"))) return "an HTTP request on a Kafka listener";
		if (size <= 0) return `a request of ${size} bytes`;
		return `a request of ${size} bytes; socket.request.max.bytes is ${this.#frameBytesMax}`;
	}
};
function release(chunk) {
	const { buffer } = chunk;
	if (buffer instanceof ArrayBuffer && chunk.length === buffer.byteLength) buffer.transfer(0);
}
const httpMethods = new Set([
	"GET ",
	"POST",
	"PUT ",
	"HEAD",
	"OPTI",
	"DELE",
	"PATC",
	"CONN",
	"PRI "
]);
// packages/protocol/src/reader.ts
const REQUEST_ELEMENTS_MAX = 131072;
const responseElementsMax = 67108864;
const int64HighMin = -(2 ** 21);
const int64HighMax = 2 ** 21;
const safeMax = Number.MAX_SAFE_INTEGER;
var Reader = class {
	position;
	#end;
	#elementsLeft;
	#buffer;
	constructor(bytes, offset = 0, end = bytes.length, elementsMax = REQUEST_ELEMENTS_MAX) {
		this.#buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
		this.position = offset;
		this.#end = Math.min(end, bytes.length);
		this.#elementsLeft = elementsMax;
	}
	get remaining() {
		return this.#end - this.position;
	}
	boolean() {
		return this.int8() !== 0;
	}
	int8() {
		const at = this.#take(1);
		return this.#buffer[at] << 24 >> 24;
	}
	int16() {
		const at = this.#take(2);
		const b = this.#buffer;
		return (b[at] << 8 | b[at + 1]) << 16 >> 16;
	}
	uint16() {
		return this.int16() & 65535;
	}
	int32() {
		const at = this.#take(4);
		const b = this.#buffer;
		return b[at] << 24 | b[at + 1] << 16 | b[at + 2] << 8 | b[at + 3];
	}
	uint32() {
		return this.int32() >>> 0;
	}
	int64() {
		const at = this.#take(8);
		const b = this.#buffer;
		const high = b[at] << 24 | b[at + 1] << 16 | b[at + 2] << 8 | b[at + 3];
		const low = (b[at + 4] << 24 | b[at + 5] << 16 | b[at + 6] << 8 | b[at + 7]) >>> 0;
		const value = high * 4294967296 + low;
		if (high >= int64HighMax || high < int64HighMin || value < -safeMax) throw new ProtocolError(`int64 ${high}·2^32 + ${low} is out of the range of ±2^53`);
		return value;
	}
	saturatedInt64() {
		const value = this.int32() * 4294967296 + this.uint32();
		return Math.max(-safeMax, Math.min(safeMax, value));
	}
	float64() {
		return this.#buffer.readDoubleBE(this.#take(8));
	}
	uvarint() {
		const b = this.#buffer;
		const first = b[this.#take(1)];
		if (first < 128) return first;
		let value = first & 127;
		for (let shift = 7; shift <= 28; shift += 7) {
			const byte = b[this.#take(1)];
			value |= (byte & 127) << shift;
			if (byte < 128) return value >>> 0;
		}
		throw new ProtocolError("varint is longer than five bytes");
	}
	varint() {
		const raw = this.uvarint();
		return raw >>> 1 ^ -(raw & 1);
	}
	varlong() {
		let raw = 0;
		let scale = 1;
		for (let byteCount = 1; byteCount <= 10; byteCount++) {
			const byte = this.#buffer[this.#take(1)];
			raw += (byte & 127) * scale;
			scale *= 128;
			if (byte >= 128) continue;
			if (raw > safeMax) throw new ProtocolError("varlong is out of the range of ±2^52");
			return raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2;
		}
		throw new ProtocolError("varlong is longer than ten bytes");
	}
	uuid() {
		const at = this.#take(16);
		const b = this.#buffer;
		for (let index = at; index < at + 16; index++) if (b[index] !== 0) return b.toString("base64url", at, at + 16);
		return zeroUuid;
	}
	string() {
		return this.#text(this.#notNull(this.int16()));
	}
	nullableString() {
		const length = this.int16();
		return length < 0 ? null : this.#text(length);
	}
	compactString() {
		return this.#text(this.#notNull(this.uvarint() - 1));
	}
	compactNullableString() {
		const length = this.uvarint() - 1;
		return length < 0 ? null : this.#text(length);
	}
	bytes() {
		return this.view(this.#notNull(this.int32()));
	}
	nullableBytes() {
		const length = this.int32();
		return length < 0 ? null : this.view(length);
	}
	compactBytes() {
		return this.view(this.#notNull(this.uvarint() - 1));
	}
	compactNullableBytes() {
		const length = this.uvarint() - 1;
		return length < 0 ? null : this.view(length);
	}
	view(lengthBytes) {
		const at = this.#take(lengthBytes);
		return new Uint8Array(this.#buffer.buffer, this.#buffer.byteOffset + at, lengthBytes);
	}
	arrayLength(elementBytesMin) {
		return this.#elements(this.#notNull(this.int32()), elementBytesMin);
	}
	nullableArrayLength(elementBytesMin) {
		const count = this.int32();
		return count < 0 ? -1 : this.#elements(count, elementBytesMin);
	}
	compactArrayLength(elementBytesMin) {
		return this.#elements(this.#notNull(this.uvarint() - 1), elementBytesMin);
	}
	compactNullableArrayLength(elementBytesMin) {
		const count = this.uvarint() - 1;
		return count < 0 ? -1 : this.#elements(count, elementBytesMin);
	}
	skipTags() {
		for (let count = this.uvarint(); count > 0; count--) {
			this.uvarint();
			this.#take(this.uvarint());
		}
	}
	openTag() {
		const outerEnd = this.#end;
		const size = this.uvarint();
		if (size > this.remaining) this.#cutOff(size);
		this.#end = this.position + size;
		return outerEnd;
	}
	closeTag(outerEnd) {
		this.position = this.#end;
		this.#end = outerEnd;
	}
	#text(lengthBytes) {
		const at = this.#take(lengthBytes);
		return lengthBytes === 0 ? "" : this.#buffer.toString("utf8", at, at + lengthBytes);
	}
	#notNull(length) {
		if (length < 0) throw new ProtocolError("null where the protocol allows none");
		return length;
	}
	#elements(count, elementBytesMin) {
		if (count * elementBytesMin > this.remaining) throw new ProtocolError(`an array of ${count} elements, but only ${this.remaining} bytes remain`);
		this.#elementsLeft -= count;
		if (this.#elementsLeft < 0) throw new ProtocolError("the message holds too many array elements");
		return count;
	}
	#take(count) {
		const at = this.position;
		if (count > this.#end - at) this.#cutOff(count);
		this.position = at + count;
		return at;
	}
	#cutOff(count) {
		throw new ProtocolError(`${count} bytes wanted, but only ${this.remaining} remain`);
	}
};
// packages/protocol/src/headers.ts
const hasResponseTags = (definition, version) => definition.key !== apis.apiVersions.key && isFlexible(definition, version);
function decodeRequestHeader(reader) {
	const apiKey = reader.int16();
	const apiVersion = reader.int16();
	const correlationId = reader.int32();
	const definition = apiByKey(apiKey);
	if (definition === void 0) throw new ProtocolError(`api key ${apiKey} is not known`);
	const clientId = reader.nullableString();
	if (isFlexible(definition, apiVersion)) reader.skipTags();
	return {
		apiKey,
		apiVersion,
		correlationId,
		clientId
	};
}
function encodeRequest(definition, version, header, body) {
	const writer = new Writer();
	writer.int32(0);
	writer.int16(definition.key);
	writer.int16(version);
	writer.int32(header.correlationId);
	writer.nullableString(header.clientId);
	if (isFlexible(definition, version)) writer.uvarint(0);
	codecsOf(definition).request(version).encode(writer, body);
	return writer.finishFrame();
}
function encodeResponse(definition, version, correlationId, body) {
	const writer = new Writer();
	writer.int32(0);
	writer.int32(correlationId);
	if (hasResponseTags(definition, version)) writer.uvarint(0);
	codecsOf(definition).response(version).encode(writer, body);
	return writer.finishFrame();
}
const responseReader = (frame) => new Reader(frame, 0, frame.length, responseElementsMax);
function decodeResponse(definition, version, reader) {
	const correlationId = reader.int32();
	if (hasResponseTags(definition, version)) reader.skipTags();
	return {
		correlationId,
		body: codecsOf(definition).response(version).decode(reader)
	};
}
// packages/protocol/src/internal/versioned.ts
function encodeVersioned(definition, version, value) {
	const writer = new Writer();
	writer.int16(version);
	codecOf(definition, version).encode(writer, value);
	return writer.finishOne();
}
function decodeVersioned(definition, encoded) {
	const reader = new Reader(encoded);
	const version = reader.int16();
	if (!inVersions(definition.versions, version)) throw new ProtocolError(`there is no version ${version} of ${definition.name}`);
	return codecOf(definition, version).decode(reader);
}
// packages/protocol/src/internal/consumer-offsets.ts
const offsetCommitKeyVersion = 1;
const groupMetadataKeyVersion = 2;
const offsetCommitValueVersion = 3;
const groupMetadataValueVersion = 3;
const offsetCommitKey = message({
	name: "OffsetCommitKey",
	versions: "0-1",
	flexible: "none",
	fields: {
		group: string,
		topic: string,
		partition: int32
	}
});
const groupMetadataKey = message({
	name: "GroupMetadataKey",
	versions: "2",
	flexible: "none",
	fields: { group: string }
});
const offsetCommitValue = message({
	name: "OffsetCommitValue",
	versions: "0-4",
	flexible: "4+",
	fields: {
		offset: int64,
		leaderEpoch: since("3+", int32, -1),
		metadata: string,
		commitTimestamp: int64,
		expireTimestamp: since("1", int64, -1),
		topicId: tagged(0, "4+", uuid)
	}
});
const groupMetadataValue = message({
	name: "GroupMetadataValue",
	versions: "0-4",
	flexible: "4+",
	fields: {
		protocolType: string,
		generation: int32,
		protocol: nullable(string),
		leader: nullable(string),
		currentStateTimestamp: since("2+", int64, -1),
		members: array(struct({
			memberId: string,
			groupInstanceId: since("3+", nullable(string)),
			clientId: string,
			clientHost: string,
			rebalanceTimeout: since("1+", int32, -1),
			sessionTimeout: int32,
			subscription: bytes,
			assignment: bytes
		}))
	}
});
function decodeConsumerOffsetsKey(key) {
	const reader = new Reader(key);
	const version = reader.int16();
	if (inVersions(offsetCommitKey.versions, version)) return {
		kind: "offsetCommit",
		...codecOf(offsetCommitKey, version).decode(reader)
	};
	if (inVersions(groupMetadataKey.versions, version)) return {
		kind: "groupMetadata",
		...codecOf(groupMetadataKey, version).decode(reader)
	};
	return {
		kind: "other",
		version
	};
}
const encodeOffsetCommitKey = (group, topic, partition) => encodeVersioned(offsetCommitKey, offsetCommitKeyVersion, {
	group,
	topic,
	partition
});
const encodeGroupMetadataKey = (group) => encodeVersioned(groupMetadataKey, groupMetadataKeyVersion, { group });
const encodeOffsetCommitValue = (value) => encodeVersioned(offsetCommitValue, offsetCommitValueVersion, value);
const encodeGroupMetadataValue = (value) => encodeVersioned(groupMetadataValue, groupMetadataValueVersion, value);
const decodeOffsetCommitValue = (value) => decodeVersioned(offsetCommitValue, value);
const decodeGroupMetadataValue = (value) => decodeVersioned(groupMetadataValue, value);
// packages/protocol/src/internal/consumer-protocol.ts
const knownVersionMax = 3;
const consumerProtocolSubscription = message({
	name: "ConsumerProtocolSubscription",
	versions: "0-3",
	flexible: "none",
	fields: {
		topics: array(string),
		userData: nullable(bytes),
		ownedPartitions: since("1+", array(struct({
			topic: string,
			partitions: array(int32)
		}))),
		generationId: since("2+", int32, -1),
		rackId: since("3+", nullable(string))
	}
});
const consumerProtocolAssignment = message({
	name: "ConsumerProtocolAssignment",
	versions: "0-3",
	flexible: "none",
	fields: {
		assignedPartitions: array(struct({
			topic: string,
			partitions: array(int32)
		})),
		userData: nullable(bytes)
	}
});
function decodeConsumerSubscription(encoded) {
	try {
		return decodeForward(consumerProtocolSubscription, encoded);
	} catch (error) {
		if (!(error instanceof ProtocolError)) throw error;
		return decodeForward(consumerProtocolSubscription, encoded, 0);
	}
}
function decodeForward(definition, encoded, lastVersion = knownVersionMax) {
	const reader = new Reader(encoded);
	const version = reader.int16();
	if (version < 0) throw new ProtocolError(`there is no version ${version} of ${definition.name}`);
	return codecOf(definition, Math.min(version, lastVersion)).decode(reader);
}
// packages/protocol/src/internal/transaction-state.ts
const keyVersion = 0;
const valueVersion = 1;
const transactionLogKey = message({
	name: "TransactionLogKey",
	versions: "0",
	flexible: "none",
	fields: { transactionalId: string }
});
const transactionLogValue = message({
	name: "TransactionLogValue",
	versions: "0-1",
	flexible: "1+",
	fields: {
		producerId: int64,
		previousProducerId: tagged(0, "1+", int64, -1),
		nextProducerId: tagged(1, "1+", int64, -1),
		producerEpoch: int16,
		nextProducerEpoch: tagged(3, "1+", int16, -1),
		lastProducerEpoch: tagged(4, "1+", int16, -1),
		transactionTimeoutMs: int32,
		transactionStatus: int8,
		transactionPartitions: nullable(array(struct({
			topic: string,
			partitionIds: array(int32)
		}))),
		transactionLastUpdateTimestampMs: int64,
		transactionStartTimestampMs: int64,
		clientTransactionVersion: tagged(2, "1+", int16)
	}
});
const encodeTransactionLogKey = (transactionalId) => encodeVersioned(transactionLogKey, keyVersion, { transactionalId });
const encodeTransactionLogValue = (value) => encodeVersioned(transactionLogValue, valueVersion, value);
const decodeTransactionLogKey = (key) => new Reader(key).int16() === keyVersion ? decodeVersioned(transactionLogKey, key).transactionalId : null;
const decodeTransactionLogValue = (value) => decodeVersioned(transactionLogValue, value);
// packages/protocol/src/records/crc32c.ts
const nativeBytesMin = 200;
const polynomial = 0x82f63b78;
const tables = buildTables();
function buildTables() {
	const built = new Int32Array(2048);
	for (let byte = 0; byte < 256; byte++) {
		let crc = byte;
		for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? crc >>> 1 ^ polynomial : crc >>> 1;
		built[byte] = crc;
	}
	for (let at = 256; at < built.length; at++) {
		const previous = built[at - 256];
		built[at] = previous >>> 8 ^ built[previous & 255];
	}
	return built;
}
function crc32c(bytes, start = 0, end = bytes.length) {
	if (end - start >= nativeBytesMin) return crc32c$1(bytes.subarray(start, end)) >>> 0;
	return crc32cByTable(bytes, start, end);
}
function crc32cByTable(bytes, start, end) {
	let crc = -1;
	let at = start;
	for (const eights = end - 7; at < eights; at += 8) {
		const low = crc ^ (bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24);
		crc = tables[1792 + (low & 255)] ^ tables[1536 + (low >>> 8 & 255)] ^ tables[1280 + (low >>> 16 & 255)] ^ tables[1024 + (low >>> 24)] ^ tables[768 + bytes[at + 4]] ^ tables[512 + bytes[at + 5]] ^ tables[256 + bytes[at + 6]] ^ tables[bytes[at + 7]];
	}
	for (; at < end; at++) crc = crc >>> 8 ^ tables[(crc ^ bytes[at]) & 255];
	return ~crc >>> 0;
}
const leaderEpochAt = 12;
const crcAt = 17;
const maxTimestampAt$1 = 35;
const compressions = [
	"none",
	"gzip",
	"snappy",
	"lz4",
	"zstd"
];
const sequenceCount = 2 ** 31;
const batchBaseOffset = (bytes, at) => int64At(bytes, at);
const batchSizeBytes = (bytes, at) => int32At(bytes, at + 8) + 12;
const isTransactionalBatch = (bytes, at) => (int16At(bytes, at + 21) & 16) !== 0;
function sequenceAfter(sequence, delta) {
	return (sequence + delta) % sequenceCount;
}
function readBatchHeader(bytes, at) {
	if (at < 0 || at + 61 > bytes.length) throw new ProtocolError(`${bytes.length - at} bytes are too few for the header of a record batch`);
	const batchLength = int32At(bytes, at + 8);
	if (batchLength < 49) throw new ProtocolError(`a record batch cannot be ${batchLength} bytes long`);
	const magic = bytes[at + 16];
	if (magic !== 2) throw new ProtocolError(`record batch of format ${magic}`);
	const attributes = int16At(bytes, at + 21);
	const baseOffset = int64At(bytes, at);
	const lastOffsetDelta = int32At(bytes, at + 23);
	const baseSequence = int32At(bytes, at + 53);
	return {
		baseOffset,
		batchLength,
		sizeBytes: batchLength + 12,
		partitionLeaderEpoch: int32At(bytes, at + leaderEpochAt),
		magic,
		crc: uint32At(bytes, at + crcAt),
		attributes,
		compression: compressions[attributes & 7] ?? "unknown",
		timestampType: attributes & 8 ? "logAppendTime" : "createTime",
		isTransactional: (attributes & 16) !== 0,
		isControl: (attributes & 32) !== 0,
		hasDeleteHorizon: (attributes & 64) !== 0,
		lastOffsetDelta,
		lastOffset: baseOffset + lastOffsetDelta,
		baseTimestampMs: int64At(bytes, at + 27),
		maxTimestampMs: int64At(bytes, at + maxTimestampAt$1),
		producerId: int64At(bytes, at + 43),
		producerEpoch: int16At(bytes, at + 51),
		baseSequence,
		lastSequence: baseSequence < 0 ? -1 : sequenceAfter(baseSequence, lastOffsetDelta),
		recordCount: int32At(bytes, at + 57)
	};
}
function forEachBatch(bytes, visit) {
	let at = 0;
	while (at + 61 <= bytes.length) {
		const header = readBatchHeader(bytes, at);
		if (at + header.sizeBytes > bytes.length) break;
		visit(header, at);
		at += header.sizeBytes;
	}
	return at;
}
const batchCrc = (bytes, at, sizeBytes) => crc32c(bytes, at + 21, at + sizeBytes);
function verifyBatchCrc(bytes, at, sizeBytes) {
	if (sizeBytes < 61 || at + sizeBytes > bytes.length) return false;
	return uint32At(bytes, at + crcAt) === batchCrc(bytes, at, sizeBytes);
}
function stampBatch(bytes, at, baseOffset, leaderEpoch) {
	setInt64(bytes, at, baseOffset);
	setInt32(bytes, at + leaderEpochAt, leaderEpoch);
}
function stampAppendTime(bytes, at, timestampMs) {
	setInt16(bytes, at + 21, int16At(bytes, at + 21) | 8);
	setInt64(bytes, at + maxTimestampAt$1, timestampMs);
	renewCrc(bytes, at, batchSizeBytes(bytes, at));
}
function renewCrc(bytes, at, sizeBytes) {
	setInt32(bytes, at + crcAt, batchCrc(bytes, at, sizeBytes));
}
const flagIndependentBlocks = 32;
const frameVersion = 1;
const blockSizeCodeMin = 4;
const prime1 = 0x9e3779b1;
const prime2 = 0x85ebca77;
const prime3 = 0xc2b2ae3d;
const prime4 = 668265263;
const prime5 = 374761393;
const uint32Le = (bytes, at) => (bytes[at] | bytes[at + 1] << 8 | bytes[at + 2] << 16 | bytes[at + 3] << 24) >>> 0;
function lz4HeaderFault(frame) {
	if (frame.length < 7 || uint32Le(frame, 0) !== 407708164) return "no frame";
	const flags = frame[4];
	const blockSize = frame[5];
	if (flags >>> 6 !== frameVersion) return `version ${flags >>> 6} of the frame is not supported`;
	if ((flags & flagIndependentBlocks) === 0) return "the blocks depend on each other, which Java clients do not read";
	if ((flags & 3) !== 0) return "dictionaries are not supported";
	if ((blockSize & 143) !== 0 || blockSize >>> 4 < blockSizeCodeMin) return "the largest size of a block is not one of the four that there are";
	const checksumAt = flags & 8 ? 14 : 6;
	if (frame.length <= checksumAt) return "the frame is cut off";
	const checksum = shortXxHash32(frame, 4, checksumAt) >>> 8 & 255;
	return frame[checksumAt] === checksum ? null : "the checksum of the frame header is wrong";
}
const rotated = (value, bits) => value << bits | value >>> 32 - bits;
function shortXxHash32(bytes, start, end) {
	let hash = prime5 + (end - start);
	let at = start;
	for (; at + 4 <= end; at += 4) hash = Math.imul(rotated(hash + Math.imul(uint32Le(bytes, at), prime3), 17), prime4);
	for (; at < end; at++) hash = Math.imul(rotated(hash + Math.imul(bytes[at], prime5), 11), prime1);
	hash = Math.imul(hash ^ hash >>> 15, prime2);
	hash = Math.imul(hash ^ hash >>> 13, prime3);
	return (hash ^ hash >>> 16) >>> 0;
}
// packages/protocol/src/records/lz4.ts
const flagBlockChecksum = 16;
const blockBytesMax = 4194304;
const firstGuessRatio = 4;
const shortCopyBytes = 32;
const matchBytesMin = 4;
const scratchBytesMax = 1048576;
let scratch = new Uint8Array(0);
var Output = class {
	bytes;
	size = 0;
	#maxBytes;
	#isTransient;
	constructor(firstBytes, maxBytes, isTransient) {
		this.#maxBytes = maxBytes;
		this.#isTransient = isTransient;
		this.bytes = isTransient && scratch.length > 0 ? scratch.subarray(0, maxBytes) : new Uint8Array(Math.min(firstBytes, maxBytes));
	}
	reserve(size, count) {
		const needed = size + count;
		if (needed <= this.bytes.length) return this.bytes;
		if (needed > this.#maxBytes) throw new OutputTooLargeError(this.#maxBytes);
		const grown = new Uint8Array(Math.min(this.#maxBytes, Math.max(needed, this.bytes.length * 2)));
		grown.set(this.bytes.subarray(0, size));
		this.bytes = grown;
		return grown;
	}
	content() {
		const { length } = this.bytes;
		if (this.#isTransient && length > scratch.length && length <= scratchBytesMax) scratch = this.bytes;
		return this.bytes.subarray(0, this.size);
	}
};
function decompressLz4Frame(frame, maxBytes, isTransient = false) {
	if (frame.length < 7 || uint32Le(frame, 0) !== 407708164) throw new ProtocolError("lz4: no frame");
	const flags = frame[4];
	if (flags >>> 6 !== 1) throw new ProtocolError("lz4: unknown version of the frame");
	if (flags & 1) throw new ProtocolError("lz4: dictionaries are not supported");
	const blockTrailerBytes = flags & flagBlockChecksum ? 4 : 0;
	let at = flags & 8 ? 15 : 7;
	const output = new Output(frame.length * firstGuessRatio, maxBytes, isTransient);
	for (;;) {
		if (at + 4 > frame.length) throw new ProtocolError("lz4: the frame is cut off");
		const sizeField = uint32Le(frame, at);
		at += 4;
		if (sizeField === 0) return output.content();
		const stored = sizeField >= 0x80000000;
		const size = stored ? sizeField - 0x80000000 : sizeField;
		if (size > blockBytesMax || at + size > frame.length) throw new ProtocolError("lz4: the block is cut off");
		if (stored) copyStored(frame, at, size, output);
		else decompressBlock(frame, at, at + size, output);
		at += size + blockTrailerBytes;
	}
}
function copyStored(frame, at, size, output) {
	output.reserve(output.size, size).set(frame.subarray(at, at + size), output.size);
	output.size += size;
}
function decompressBlock(bytes, start, end, output) {
	let into = output.bytes;
	let to = output.size;
	let at = start;
	while (at < end) {
		const token = bytes[at++];
		let literalCount = token >>> 4;
		if (literalCount === 15) for (let more = 255; more === 255;) {
			if (at >= end) throw new ProtocolError("lz4: the length is cut off");
			more = bytes[at++];
			literalCount += more;
		}
		if (at + literalCount > end) throw new ProtocolError("lz4: the literals are cut off");
		if (to + literalCount > into.length) into = output.reserve(to, literalCount);
		if (literalCount <= shortCopyBytes) for (const stop = at + literalCount; at < stop;) into[to++] = bytes[at++];
		else {
			into.set(bytes.subarray(at, at + literalCount), to);
			to += literalCount;
			at += literalCount;
		}
		if (at === end) break;
		if (at + 2 > end) throw new ProtocolError("lz4: the match is cut off");
		const distance = bytes[at] | bytes[at + 1] << 8;
		at += 2;
		let matchCount = (token & 15) + matchBytesMin;
		if (matchCount === 19) for (let more = 255; more === 255;) {
			if (at >= end) throw new ProtocolError("lz4: the length is cut off");
			more = bytes[at++];
			matchCount += more;
		}
		if (distance === 0 || distance > to) throw new ProtocolError("lz4: match before the start");
		if (to + matchCount > into.length) into = output.reserve(to, matchCount);
		let from = to - distance;
		if (distance >= matchCount && matchCount > shortCopyBytes) {
			into.copyWithin(to, from, from + matchCount);
			to += matchCount;
		} else for (const stop = to + matchCount; to < stop;) into[to++] = into[from++];
	}
	output.size = to;
}
// packages/protocol/src/records/compression.ts
const zstdWindowLogMax = 27;
const xerialMagic = Uint8Array.of(130, 83, 78, 65, 80, 80, 89, 0);
const xerialHeaderBytes = 16;
const xerialBlockBytes = 32768;
const snappyBlockBytesMin = 1;
const load = createRequire(import.meta.url);
let snappyModule;
let lz4Module;
const snappy = () => snappyModule ??= load("snappy");
const lz4 = () => lz4Module ??= load("lz4-napi");
function compress(codec, content, level) {
	switch (codec) {
		case "none": return content;
		case "gzip": return asBytes(zlib.gzipSync(content, level === void 0 ? {} : { level }));
		case "snappy": return compressSnappy(content);
		case "lz4": return asBytes(lz4().compressFrameSync(asBuffer(content)));
		case "zstd": return asBytes(zlib.zstdCompressSync(content, level === void 0 ? {} : { params: { [zlib.constants.ZSTD_c_compressionLevel]: level } }));
	}
}
function decompress(codec, packed, maxBytes, isTransient = false) {
	switch (codec) {
		case "none":
			if (packed.length > maxBytes) throw new OutputTooLargeError(maxBytes);
			return packed;
		case "gzip": return byZlib(codec, maxBytes, (maxOutputLength) => zlib.gunzipSync(packed, { maxOutputLength }));
		case "snappy": return decompressSnappy(packed, maxBytes);
		case "lz4": return decompressLz4Frame(packed, maxBytes, isTransient);
		case "zstd": return decompressZstd(packed, maxBytes);
	}
}
function byZlib(codec, maxBytes, run) {
	let content;
	try {
		content = run(Math.max(1, maxBytes));
	} catch (cause) {
		if (cause.code !== "ERR_BUFFER_TOO_LARGE") throw new ProtocolError(`${codec}: the data cannot be read`, { cause });
		throw new OutputTooLargeError(maxBytes);
	}
	if (content.length > maxBytes) throw new OutputTooLargeError(maxBytes);
	return asBytes(content);
}
function decompressZstd(packed, maxBytes) {
	const params = { [zlib.constants.ZSTD_d_windowLogMax]: zstdWindowLogMax };
	const frames = [];
	let readBytes = 0;
	let left = maxBytes;
	do {
		const rest = packed.subarray(readBytes);
		const frame = byZlib("zstd", left, (maxOutputLength) => {
			const options = {
				maxOutputLength,
				params,
				info: true
			};
			const result = zlib.zstdDecompressSync(rest, options);
			if (result.engine.bytesWritten === 0) throw new Error("nothing was read");
			readBytes += result.engine.bytesWritten;
			return result.buffer;
		});
		left -= frame.length;
		frames.push(frame);
	} while (readBytes < packed.length);
	return frames.length === 1 ? frames[0] : concatBytes(frames);
}
function compressSnappy(content) {
	const header = new Uint8Array(xerialHeaderBytes);
	header.set(xerialMagic);
	setInt32(header, 8, 1);
	setInt32(header, 12, 1);
	const parts = [header];
	for (let at = 0; at < content.length; at += xerialBlockBytes) {
		const block = snappy().compressSync(content.subarray(at, at + xerialBlockBytes));
		const size = new Uint8Array(4);
		setInt32(size, 0, block.length);
		parts.push(size, block);
	}
	return concatBytes(parts);
}
function decompressSnappy(packed, maxBytes) {
	if (!isXerial(packed)) return decompressSnappyBlock(packed, maxBytes);
	const parts = [];
	let left = maxBytes;
	let at = xerialHeaderBytes;
	while (at < packed.length) {
		if (at + 4 > packed.length) throw new ProtocolError("snappy: the block is cut off");
		const size = int32At(packed, at);
		at += 4;
		if (size < snappyBlockBytesMin || at + size > packed.length) throw new ProtocolError("snappy: the block is cut off");
		const part = decompressSnappyBlock(packed.subarray(at, at + size), left);
		left -= part.length;
		at += size;
		parts.push(part);
	}
	return concatBytes(parts);
}
const isXerial = (packed) => packed.length >= xerialHeaderBytes && xerialMagic.every((byte, at) => packed[at] === byte);
function decompressSnappyBlock(block, maxBytes) {
	let size = 0;
	let at = 0;
	for (let shift = 0;; shift += 7) {
		if (at >= block.length || shift > 28) throw new ProtocolError("snappy: the size is cut off");
		const byte = block[at++];
		size += (byte & 127) * 2 ** shift;
		if (byte < 128) break;
	}
	if (size > maxBytes) throw new OutputTooLargeError(maxBytes);
	try {
		return asBytes(snappy().uncompressSync(asBuffer(block), { asBuffer: true }));
	} catch (cause) {
		throw new ProtocolError("snappy: the data cannot be read", { cause });
	}
}
const asBuffer = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
const asBytes = (buffer) => new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
// packages/protocol/src/records/record.ts
var RecordCursor = class {
	bytes;
	timestampDelta = 0;
	offsetDelta = 0;
	keyAt = 0;
	keyLength = 0;
	valueAt = 0;
	valueLength = 0;
	headerCount = 0;
	headersAt = 0;
	#at;
	#end;
	constructor(bytes, start = 0, end = bytes.length) {
		this.bytes = bytes;
		this.#at = start;
		this.#end = end;
	}
	get remaining() {
		return this.#end - this.#at;
	}
	next() {
		const length = this.#varint();
		const end = this.#at + length;
		if (length < 0 || end > this.#end) throw new ProtocolError(`a record of ${length} bytes does not fit into its batch`);
		this.#at++;
		this.timestampDelta = this.#varlong();
		this.offsetDelta = this.#varint();
		this.keyLength = this.#varint();
		this.keyAt = this.#at;
		this.#skip(this.keyLength, end);
		this.valueLength = this.#varint();
		this.valueAt = this.#at;
		this.#skip(this.valueLength, end);
		this.headerCount = this.#varint();
		this.headersAt = this.#at;
		if (this.headerCount < 0 || this.headerCount * 2 > end - this.#at) throw new ProtocolError(`a record cannot have ${this.headerCount} headers`);
		for (let header = 0; header < this.headerCount; header++) {
			const keyLength = this.#varint();
			if (keyLength < 0) throw new ProtocolError("a record header has no key");
			this.#skip(keyLength, end);
			this.#skip(this.#varint(), end);
		}
		if (this.#at !== end) throw new ProtocolError(`the parts of a record are not of its length, ${length}`);
	}
	forEachHeader(visit) {
		const after = this.#at;
		this.#at = this.headersAt;
		for (let header = 0; header < this.headerCount; header++) {
			const keyLength = this.#varint();
			const keyAt = this.#at;
			this.#at += keyLength;
			const valueLength = this.#varint();
			const valueAt = this.#at;
			this.#at += Math.max(valueLength, 0);
			visit(keyAt, keyLength, valueAt, valueLength);
		}
		this.#at = after;
	}
	#skip(length, end) {
		if (length < -1 || length > end - this.#at) throw new ProtocolError("a part of a record does not fit into it");
		if (length > 0) this.#at += length;
	}
	#varint() {
		const first = this.#at < this.#end ? this.bytes[this.#at] : this.#cutOff();
		if (first < 128) {
			this.#at++;
			return first >>> 1 ^ -(first & 1);
		}
		let raw = 0;
		for (let shift = 0; shift <= 28; shift += 7) {
			if (this.#at >= this.#end) this.#cutOff();
			const byte = this.bytes[this.#at++];
			raw |= (byte & 127) << shift;
			if (byte < 128) return raw >>> 1 ^ -(raw & 1);
		}
		throw new ProtocolError("varint is longer than five bytes");
	}
	#varlong() {
		let raw = 0;
		let scale = 1;
		for (let byteCount = 1; byteCount <= 10; byteCount++) {
			if (this.#at >= this.#end) this.#cutOff();
			const byte = this.bytes[this.#at++];
			raw += (byte & 127) * scale;
			if (byte < 128) return (this.bytes[this.#at - byteCount] & 1) === 0 ? raw / 2 : -(raw + 1) / 2;
			scale *= 128;
		}
		throw new ProtocolError("varlong is longer than ten bytes");
	}
	#cutOff() {
		throw new ProtocolError("a record is cut off");
	}
};
const varintBytes = (value) => uvarintBytes((value << 1 ^ value >> 31) >>> 0);
function uvarintBytes(raw) {
	if (raw < 128) return 1;
	if (raw < 16384) return 2;
	if (raw < 2097152) return 3;
	return raw < 268435456 ? 4 : 5;
}
function varlongBytes(value) {
	let count = 1;
	for (let raw = value >= 0 ? value * 2 : -value * 2 - 1; raw >= 128; raw = Math.floor(raw / 128)) count++;
	return count;
}
// packages/protocol/src/records/batch-codec.ts
const DECOMPRESSED_BYTES_MAX = 67108864;
function encodeBatch(batch) {
	const { records, deleteHorizonMs } = batch;
	const baseTimestampMs = deleteHorizonMs ?? records[0]?.timestampMs ?? batch.maxTimestampMs ?? -1;
	const codec = batch.compression ?? "none";
	const sizes = records.map((record, index) => recordBytes(record, index, baseTimestampMs));
	const bodyBytes = sizes.reduce((sum, size) => sum + varintBytes(size) + size, 0);
	const headBytes = codec === "none" ? 61 : 0;
	let bytes = Buffer.allocUnsafeSlow(headBytes + bodyBytes);
	let at = headBytes;
	records.forEach((record, index) => {
		at = writeVarint(bytes, at, sizes[index]);
		at = writeRecord(bytes, at, record, index, baseTimestampMs);
	});
	if (codec !== "none") {
		const packed = compress(codec, bytes, batch.compressionLevel);
		bytes = Buffer.allocUnsafeSlow(61 + packed.length);
		bytes.set(packed, 61);
	}
	writeHeader(bytes, batch, baseTimestampMs);
	return new Uint8Array(bytes.buffer);
}
function writeHeader(bytes, batch, baseTimestampMs) {
	const { records } = batch;
	const last = records.at(-1);
	setInt64(bytes, 0, batch.baseOffset ?? 0);
	setInt32(bytes, 8, bytes.length - 12);
	setInt32(bytes, 12, batch.partitionLeaderEpoch ?? -1);
	bytes[16] = 2;
	setInt16(bytes, 21, compressions.indexOf(batch.compression ?? "none") | (batch.timestampType === "logAppendTime" ? 8 : 0) | (batch.isTransactional ? 16 : 0) | (batch.isControl ? 32 : 0) | (batch.deleteHorizonMs === void 0 ? 0 : 64));
	setInt32(bytes, 23, batch.lastOffsetDelta ?? last?.offsetDelta ?? Math.max(0, records.length - 1));
	setInt64(bytes, 27, baseTimestampMs);
	setInt64(bytes, 35, batch.maxTimestampMs ?? records.reduce((max, record) => Math.max(max, record.timestampMs), -1));
	setInt64(bytes, 43, batch.producerId ?? -1);
	setInt16(bytes, 51, batch.producerEpoch ?? -1);
	setInt32(bytes, 53, batch.baseSequence ?? -1);
	setInt32(bytes, 57, records.length);
	renewCrc(bytes, 0, bytes.length);
}
function recordBytes(record, index, baseTimestampMs) {
	const headers = record.headers ?? [];
	let size = 1 + varlongBytes(record.timestampMs - baseTimestampMs) + varintBytes(record.offsetDelta ?? index) + partBytes(record.key) + partBytes(record.value) + varintBytes(headers.length);
	for (const header of headers) {
		const keyBytes = Buffer.byteLength(header.key);
		size += varintBytes(keyBytes) + keyBytes + partBytes(header.value);
	}
	return size;
}
const partBytes = (part) => part === null || part === void 0 ? 1 : varintBytes(part.length) + part.length;
function writeRecord(bytes, start, record, index, baseTimestampMs) {
	bytes[start] = 0;
	let at = writeVarlong(bytes, start + 1, record.timestampMs - baseTimestampMs);
	at = writeVarint(bytes, at, record.offsetDelta ?? index);
	at = writePart(bytes, at, record.key);
	at = writePart(bytes, at, record.value);
	const headers = record.headers ?? [];
	at = writeVarint(bytes, at, headers.length);
	for (const header of headers) {
		at = writeVarint(bytes, at, Buffer.byteLength(header.key));
		at += bytes.write(header.key, at);
		at = writePart(bytes, at, header.value);
	}
	return at;
}
function writePart(bytes, start, part) {
	if (part === null || part === void 0) return writeVarint(bytes, start, -1);
	const at = writeVarint(bytes, start, part.length);
	bytes.set(part, at);
	return at + part.length;
}
function writeVarint(bytes, start, value) {
	let at = start;
	let raw = (value << 1 ^ value >> 31) >>> 0;
	for (; raw >= 128; raw >>>= 7) bytes[at++] = raw | 128;
	bytes[at++] = raw;
	return at;
}
function writeVarlong(bytes, start, value) {
	let at = start;
	let raw = value >= 0 ? value * 2 : -value * 2 - 1;
	for (; raw >= 128; raw = Math.floor(raw / 128)) bytes[at++] = raw % 128 | 128;
	bytes[at++] = raw;
	return at;
}
function decodeBatch(bytes, at = 0, options = {}) {
	const header = readBatchHeader(bytes, at);
	const cursor = recordCursor(bytes, at, header, options.maxDecompressedBytes ?? 67108864);
	const records = [];
	for (let left = header.recordCount; left > 0; left--) {
		cursor.next();
		records.push({
			offset: header.baseOffset + cursor.offsetDelta,
			timestampMs: header.timestampType === "logAppendTime" ? header.maxTimestampMs : header.baseTimestampMs + cursor.timestampDelta,
			key: part(cursor.bytes, cursor.keyAt, cursor.keyLength),
			value: part(cursor.bytes, cursor.valueAt, cursor.valueLength),
			headers: cursor.headerCount === 0 ? noHeaders : headersOf(cursor)
		});
	}
	if (cursor.remaining > 0) throw new ProtocolError(`${cursor.remaining} bytes follow the last record of a batch`);
	return {
		header,
		records
	};
}
function recordCursor(bytes, at, header, maxDecompressedBytes, isTransient = false) {
	const start = at + 61;
	const end = at + header.sizeBytes;
	if (end > bytes.length) throw new ProtocolError("the record batch is cut off");
	switch (header.compression) {
		case "none": return new RecordCursor(bytes, start, end);
		case "unknown": throw new ProtocolError("the compression of the record batch is not known");
		case "gzip":
		case "snappy":
		case "lz4":
		case "zstd": return new RecordCursor(decompress(header.compression, bytes.subarray(start, end), maxDecompressedBytes, isTransient));
	}
}
const noHeaders = [];
function headersOf(cursor) {
	const headers = [];
	const { bytes } = cursor;
	cursor.forEachHeader((keyAt, keyLength, valueAt, valueLength) => {
		const key = Buffer.from(bytes.buffer, bytes.byteOffset + keyAt, keyLength).toString("utf8");
		headers.push({
			key,
			value: part(bytes, valueAt, valueLength)
		});
	});
	return headers;
}
const part = (bytes, at, length) => length < 0 ? null : new Uint8Array(bytes.buffer, bytes.byteOffset + at, length);
// packages/protocol/src/records/marker.ts
const abortType = 0;
const commitType = 1;
const keyBytes = 4;
const valueBytes = 6;
const markerBytesMax = 1024;
function encodeMarkerBatch(marker, nowMs) {
	const key = new Uint8Array(keyBytes);
	setInt16(key, 2, marker.isCommit ? commitType : abortType);
	const value = new Uint8Array(valueBytes);
	setInt32(value, 2, marker.coordinatorEpoch);
	return encodeBatch({
		records: [{
			timestampMs: nowMs,
			key,
			value
		}],
		producerId: marker.producerId,
		producerEpoch: marker.producerEpoch,
		isTransactional: true,
		isControl: true
	});
}
function decodeMarkerBatch(bytes, at = 0) {
	const { header, records } = decodeBatch(bytes, at, { maxDecompressedBytes: markerBytesMax });
	const { key, value } = records[0] ?? {};
	if (!key || key.length < keyBytes || !value || value.length < valueBytes) return null;
	const type = int16At(key, 2);
	if (type !== abortType && type !== commitType) return null;
	return {
		producerId: header.producerId,
		producerEpoch: header.producerEpoch,
		coordinatorEpoch: int32At(value, 2),
		isCommit: type === commitType
	};
}
// packages/protocol/src/records/validate.ts
const zstdApiVersionMin = 7;
const decompressedRatioMax = 32;
const recordErrorsMax = 100;
const maxTimestampAt = 35;
const recordBytesMin = 7;
const noTimestampMax = -1;
const refuse = (errorCode, errorMessage) => ({
	ok: false,
	errorCode,
	errorMessage
});
const invalid = (why) => refuse(errorCodes.INVALID_RECORD, why);
const corrupt = (why) => refuse(errorCodes.CORRUPT_MESSAGE, why);
function validateProduceBatch(records, rules) {
	const frame = checkFrame(records);
	if (frame !== void 0) return frame;
	const bytes = records;
	const header = readBatchHeader(bytes, 0);
	return checkHeader(bytes, header, rules) ?? checkRecords(bytes, header, rules);
}
function checkFrame(records) {
	if (records === null || records.length === 0) return invalid("A produce request must carry exactly one record batch per partition; there is none.");
	if (records.length <= 16) return invalid("The record batch is cut off.");
	const magic = records[16];
	if (magic < 2) return invalid(`Record format ${magic} is not supported; it must be 2.`);
	if (magic > 2) return corrupt(`There is no record format ${magic}.`);
	const sizeBytes = batchSizeBytes(records, 0);
	if (sizeBytes === records.length && sizeBytes >= 61) return void 0;
	if (sizeBytes > records.length) return invalid(`The record batch says it is ${sizeBytes} bytes long, but ${records.length} bytes came.`);
	if (isBatch(records, sizeBytes)) return invalid("A produce request must carry exactly one record batch per partition; there is more.");
	return corrupt(`The record batch says it is ${sizeBytes} bytes long, which it is not.`);
}
function isBatch(records, at) {
	if (at < 61 || records.length - at < 61) return false;
	const sizeBytes = batchSizeBytes(records, at);
	return sizeBytes >= 61 && at + sizeBytes <= records.length;
}
function checkHeader(bytes, header, rules) {
	if (header.compression === "zstd" && rules.apiVersion < zstdApiVersionMin) return refuse(errorCodes.UNSUPPORTED_COMPRESSION_TYPE, `zstd needs Produce version ${zstdApiVersionMin} or later.`);
	if (header.baseOffset !== 0) return invalid(`The base offset must be 0, not ${header.baseOffset}.`);
	if (header.sizeBytes > rules.maxMessageBytes) return refuse(errorCodes.MESSAGE_TOO_LARGE, `The record batch is ${header.sizeBytes} bytes long; the topic allows ${rules.maxMessageBytes}.`);
	if (!verifyBatchCrc(bytes, 0, header.sizeBytes)) return corrupt("The checksum of the record batch is wrong.");
	if (header.compression === "unknown") return refuse(errorCodes.UNSUPPORTED_COMPRESSION_TYPE, "The compression of the record batch is not known.");
	if (header.isControl) return invalid("Clients may not write control records.");
	if (header.recordCount < 1) return invalid(`A record batch cannot hold ${header.recordCount} records.`);
	if (header.lastOffsetDelta !== header.recordCount - 1) return invalid(`${header.recordCount} records do not end at the offset delta ${header.lastOffsetDelta}.`);
	if (header.producerId >= 0 && header.baseSequence < 0) return invalid(`A batch with a producer id cannot have the sequence number ${header.baseSequence}.`);
	if (header.timestampType === "logAppendTime") return refuse(errorCodes.INVALID_TIMESTAMP, "Producers may not set the timestamp type to LogAppendTime.");
}
function checkRecords(bytes, header, rules) {
	if (header.compression === "lz4") {
		const fault = lz4HeaderFault(bytes.subarray(61, header.sizeBytes));
		if (fault !== null) return invalid(`lz4: ${fault}`);
	}
	const unpackedBytesMax = Math.min(rules.maxMessageBytes * decompressedRatioMax, rules.unpacking?.leftBytes ?? 1e400);
	if (header.compression !== "none" && rules.inspectCompressed === false && !rules.compactedTopic && isPlausible(header, unpackedBytesMax)) return checkTimestampOfHeader(header, rules) ?? {
		ok: true,
		header
	};
	try {
		const cursor = recordCursor(bytes, 0, header, unpackedBytesMax, true);
		if (rules.unpacking !== void 0 && header.compression !== "none") rules.unpacking.leftBytes -= cursor.remaining;
		return walk(bytes, header, cursor, rules);
	} catch (error) {
		if (error instanceof OutputTooLargeError) return refuse(errorCodes.MESSAGE_TOO_LARGE, error.message);
		if (error instanceof ProtocolError) return invalid(error.message);
		throw error;
	}
}
const isPlausible = (header, unpackedBytesMax) => header.maxTimestampMs >= header.baseTimestampMs && header.recordCount * recordBytesMin <= unpackedBytesMax;
function timestampRange(rules) {
	if (rules.timestampType === "logAppendTime") return {
		earliestMs: -1e400,
		latestMs: 1e400
	};
	return {
		earliestMs: rules.nowMs - rules.timestampBeforeMaxMs,
		latestMs: rules.nowMs + rules.timestampAfterMaxMs
	};
}
const isOutside = (timestampMs, { earliestMs, latestMs }) => timestampMs > latestMs || timestampMs < earliestMs && timestampMs > noTimestampMax;
const outsideText = (timestampMs, { earliestMs, latestMs }) => `The timestamp ${timestampMs} is not between ${earliestMs} and ${latestMs}.`;
function checkTimestampOfHeader(header, rules) {
	const range = timestampRange(rules);
	for (const timestampMs of [header.maxTimestampMs, header.baseTimestampMs]) {
		if (!isOutside(timestampMs, range)) continue;
		return refuse(errorCodes.INVALID_TIMESTAMP, outsideText(timestampMs, range));
	}
}
function walk(bytes, header, cursor, rules) {
	const range = timestampRange(rules);
	const { compactedTopic } = rules;
	const { baseTimestampMs, recordCount } = header;
	let maxTimestampMs = noTimestampMax;
	const recordErrors = [];
	let errorCode = errorCodes.INVALID_RECORD;
	for (let index = 0; index < recordCount; index++) {
		cursor.next();
		if (cursor.offsetDelta !== index) return invalid(`Record ${index} has the offset delta ${cursor.offsetDelta}.`);
		const timestampMs = baseTimestampMs + cursor.timestampDelta;
		if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs;
		const keyless = compactedTopic && cursor.keyLength < 0;
		const outside = isOutside(timestampMs, range);
		if (!keyless && !outside) continue;
		if (outside) errorCode = errorCodes.INVALID_TIMESTAMP;
		if (recordErrors.length === recordErrorsMax) continue;
		recordErrors.push({
			batchIndex: index,
			batchIndexErrorMessage: keyless ? "A record in a compacted topic must have a key." : outsideText(timestampMs, range)
		});
	}
	if (cursor.remaining > 0) return invalid(`${cursor.remaining} bytes follow the last record.`);
	const [first] = recordErrors;
	if (first !== void 0) {
		const errorMessage = `${first.batchIndexErrorMessage} (record ${first.batchIndex})`;
		return {
			ok: false,
			errorCode,
			errorMessage,
			recordErrors
		};
	}
	if (maxTimestampMs === header.maxTimestampMs) return {
		ok: true,
		header
	};
	setInt64(bytes, maxTimestampAt, maxTimestampMs);
	renewCrc(bytes, 0, header.sizeBytes);
	return {
		ok: true,
		header: readBatchHeader(bytes, 0)
	};
}
export { DECOMPRESSED_BYTES_MAX, FrameReader, FramingError, ProtocolError, Reader, Writer, api, apiByKey, apis, array, batchBaseOffset, batchCrc, batchSizeBytes, boolean, bytes, codecOf, codecsOf, compressions, consumerProtocolAssignment, consumerProtocolSubscription, crc32c, decodeBatch, decodeConsumerOffsetsKey, decodeConsumerSubscription, decodeGroupMetadataValue, decodeMarkerBatch, decodeOffsetCommitValue, decodeRequestHeader, decodeResponse, decodeTransactionLogKey, decodeTransactionLogValue, decodeVersioned, encodeBatch, encodeGroupMetadataKey, encodeGroupMetadataValue, encodeMarkerBatch, encodeOffsetCommitKey, encodeOffsetCommitValue, encodeRequest, encodeResponse, encodeTransactionLogKey, encodeTransactionLogValue, encodeVersioned, float64, forEachBatch, groupMetadataValue, inVersions, int16, int16At, int32, int32At, int64, int64At, int8, isTransactionalBatch, nullable, offsetCommitValue, readBatchHeader, recordCursor, responseBytesMax, responseReader, sequenceAfter, setInt16, setInt32, setInt64, since, stampAppendTime, stampBatch, string, struct, supports, tagged, transactionLogKey, transactionLogValue, uint16, uint32At, uuid, validateProduceBatch, verifyBatchCrc, versionRange };

//# sourceMappingURL=protocol.js.map