import { errorCodes, errorInfo } from "./common.js";
import { apis } from "./protocol.js";
import { RetriableError } from "./client2.js";
import { UsageError } from "./tool.js";
import { Refusal, refusalOf, throwIfRefused } from "./errors.js";
import { partitionsOfTopics } from "./partitions.js";
import { assignmentOf } from "./groups2.js";
// packages/cli/src/scripts/admin/groups.ts
async function listedGroups(client) {
	const { brokers } = await client.metadata([]);
	return (await client.retry(() => Promise.all(brokers.map(async ({ nodeId }) => {
		const answer = await (await client.broker(nodeId)).request(apis.listGroups, {});
		checkOutcome(answer);
		return answer.groups;
	})))).flat().map(({ groupId, protocolType, groupState, groupType }) => ({
		groupId,
		protocolType,
		state: groupState || "Unknown",
		type: groupType.replace(/^./, (first) => first.toUpperCase()) || "Unknown"
	})).toSorted((a, b) => a.groupId < b.groupId ? -1 : 1);
}
const consumerGroupsOf = (groups) => groups.filter(({ protocolType }) => protocolType === "consumer" || protocolType === "");
function checkOutcome(outcome) {
	if (outcome.errorCode === errorCodes.NONE) return;
	const refusal = refusalOf(outcome);
	throw errorInfo(outcome.errorCode).retriable ? new RetriableError(refusal.message, true) : refusal;
}
const describedGroup = (client, groupId) => client.retry(async () => {
	const coordinator = await client.coordinator(groupId);
	const { groups } = await coordinator.request(apis.describeGroups, { groups: [groupId] });
	const [group] = groups;
	if (group === void 0 || group.groupState === "Dead") throw new Refusal(errorCodes.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`);
	checkOutcome(group);
	const { protocolType } = group;
	if (protocolType !== "consumer" && protocolType !== "") throw new Error(`GroupId ${groupId} is not a consumer group (${protocolType}).`);
	const address = `${coordinator.host}:${coordinator.port}`;
	const { brokers } = await client.metadata([]);
	const nodeId = brokers.find(({ host, port }) => `${host}:${port}` === address)?.nodeId ?? -1;
	return {
		groupId,
		state: group.groupState,
		assignor: group.protocolData,
		coordinator: {
			nodeId,
			address
		},
		members: group.members.map((member) => ({
			memberId: member.memberId,
			instanceId: member.groupInstanceId ?? "",
			clientId: member.clientId,
			host: member.clientHost,
			assignment: assignmentOf(member.memberAssignment)
		}))
	};
});
async function knownTopic(client, name) {
	const [topic] = (await client.metadata([name])).topics;
	if (topic === void 0) throw new Refusal(errorCodes.UNKNOWN_TOPIC_OR_PARTITION);
	throwIfRefused(topic);
	return topic;
}
async function partitionsNamed(client, text) {
	const [topic = "", partitions] = text.split(":");
	if (partitions !== void 0) return partitions.split(",").map((each) => {
		const partition = /^\s*\d+\s*$/.test(each) ? Number(each) : -1;
		if (partition < 0) throw new UsageError(`Invalid partition '${each}' specified in topic arg '${text}'`);
		return {
			topic,
			partition
		};
	});
	return partitionsOfTopics([await knownTopic(client, topic)]);
}
export { checkOutcome, consumerGroupsOf, describedGroup, knownTopic, listedGroups, partitionsNamed };

//# sourceMappingURL=groups3.js.map