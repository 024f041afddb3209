import { errorCodes } from "./common.js";
import { apis, consumerProtocolAssignment, decodeVersioned } from "./protocol.js";
import { byPartition } from "./partitions.js";
// packages/cli/src/admin/groups.ts
function assignmentOf(encoded) {
	if (encoded.length === 0) return [];
	return decodeVersioned(consumerProtocolAssignment, encoded).assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({
		topic,
		partition
	}))).toSorted(byPartition);
}
async function deleteGroup(client, groupId) {
	const { results } = await (await client.coordinator(groupId)).request(apis.deleteGroups, { groupsNames: [groupId] });
	return results[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR;
}
export { assignmentOf, deleteGroup };

//# sourceMappingURL=groups2.js.map