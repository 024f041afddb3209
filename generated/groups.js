import { errorCodes } from "./common.js";
import { apis } from "./protocol.js";
import { fetchCommitted, listOffsets, nameOf, partitionName } from "./client2.js";
import { CliError, count } from "./tool.js";
import { dim, printJson, printLine, table } from "./output2.js";
import { byPartition, partitionOf } from "./partitions.js";
import { requireSuccess, retryUnlessSuccess, withClient } from "./client3.js";
import { assignmentOf, deleteGroup } from "./groups2.js";
import { reportOutcomes } from "./outcomes.js";
// packages/cli/src/commands/group-offsets.ts
async function groupOffsets(client, groupId, assigned = []) {
	const committed = await fetchCommitted(client, groupId, null);
	const places = [...new Set([...committed.keys(), ...assigned])].map(partitionOf);
	const offsets = [];
	for (const [topic, group] of Map.groupBy(places, (each) => each.topic)) {
		const partitions = group.map(({ partition }) => partition);
		const ends = await listOffsets(client, topic, partitions, -1);
		const starts = await listOffsets(client, topic, partitions, -2);
		for (const partition of partitions) {
			const offset = committed.get(partitionName(topic, partition)) ?? null;
			const end = ends.get(partition) ?? -1;
			const lag = offset === null ? null : end - offset;
			const lagMax = lag ?? end - (starts.get(partition) ?? 0);
			offsets.push({
				topic,
				partition,
				offset,
				end,
				lag,
				lagMax
			});
		}
	}
	return offsets.toSorted(byPartition);
}
const lagText = ({ lag, lagMax }) => lag ?? `≤${lagMax}`;
function sumOf(lags) {
	const lagMax = lags.reduce((total, each) => total + Math.max(0, each.lagMax), 0);
	return {
		lag: lags.some(({ lag }) => lag === null) ? null : lagMax,
		lagMax
	};
}
// packages/cli/src/commands/groups.ts
async function list(options) {
	await withClient(options, async (client) => {
		const metadata = await client.metadata([]);
		const groups = [];
		for (const broker of metadata.brokers) {
			const answer = await (await client.broker(broker.nodeId)).request(apis.listGroups, {});
			requireSuccess(answer);
			for (const group of answer.groups) groups.push({
				group: group.groupId,
				protocol: group.protocolType,
				state: group.groupState,
				type: group.groupType,
				coordinator: broker.nodeId
			});
		}
		groups.sort((a, b) => a.group < b.group ? -1 : 1);
		if (options.lag === true) for (const group of groups) Object.assign(group, sumOf(await groupOffsets(client, group.group)));
		const lagTitle = options.lag === true ? ["LAG"] : [];
		if (options.json === true) printJson(groups);
		else printLine(table([
			"GROUP",
			"PROTOCOL",
			"STATE",
			"TYPE",
			"COORDINATOR",
			...lagTitle
		], groups.map((each) => [
			each.group,
			each.protocol || "-",
			each.state,
			each.type,
			each.coordinator,
			...each.lagMax === void 0 ? [] : [lagText({
				lag: null,
				...each,
				lagMax: each.lagMax
			})]
		])));
	});
}
async function describe(groupId, options) {
	await withClient(options, async (client) => {
		const group = await describeGroup(client, groupId);
		const owners = group.protocolType === "consumer" || group.protocolType === "" ? ownersOf(group.members) : new Map();
		const rows = (await groupOffsets(client, groupId, owners.keys())).map((each) => ({
			...each,
			member: owners.get(partitionName(each.topic, each.partition)) ?? null
		}));
		if (options.json === true) {
			printJson({
				group: groupId,
				state: group.groupState,
				protocol: group.protocolData,
				members: group.members.map((member) => ({
					memberId: member.memberId,
					clientId: member.clientId,
					host: member.clientHost
				})),
				offsets: rows
			});
			return;
		}
		const members = new Map(group.members.map((member) => [member.memberId, member]));
		const behind = rows.length === 0 ? "" : `, ${lagText(sumOf(rows))} records behind`;
		printLine(`${groupId}: ${group.groupState || "Empty"}, ${count(group.members.length, "member")}${behind}`);
		printLine(table([
			"TOPIC",
			"PARTITION",
			"OFFSET",
			"END",
			"LAG",
			"MEMBER"
		], rows.map((row) => [
			row.topic,
			row.partition,
			row.offset ?? "-",
			row.end,
			lagText(row),
			memberText(members.get(row.member ?? ""))
		])));
		if (rows.some(({ offset }) => offset === null)) printLine(dim("≤: nothing was committed there yet; every record that is there may wait."));
	});
}
const memberIdLengthMax = 20;
function memberText(member) {
	if (member === void 0) return "-";
	const { memberId, clientHost } = member;
	const end = memberId.slice(-8);
	return `${memberId.length <= memberIdLengthMax ? memberId : `${memberId.slice(0, memberIdLengthMax - end.length - 1)}…${end}`} ${clientHost.replace(/^\//, "")}`.trimEnd();
}
async function describeGroup(client, groupId) {
	return client.retry(async () => {
		const group = (await (await client.coordinator(groupId)).request(apis.describeGroups, { groups: [groupId] })).groups[0];
		if (group === void 0) throw new CliError(`The coordinator does not know the group "${groupId}".`);
		if (group.errorCode === errorCodes.GROUP_ID_NOT_FOUND || group.groupState === "Dead") throw new CliError(`There is no group "${groupId}".`);
		retryUnlessSuccess(group);
		return group;
	});
}
function ownersOf(members) {
	const owners = new Map();
	for (const { memberId, memberAssignment } of members) for (const partition of assignmentOf(memberAssignment)) owners.set(nameOf(partition), memberId);
	return owners;
}
async function remove(names, options) {
	await withClient(options, async (client) => {
		const results = [];
		for (const name of names) results.push({
			name,
			errorCode: await deleteGroup(client, name)
		});
		reportOutcomes(options.json, "Deleted group", results);
	});
}
export { describe, list, remove };

//# sourceMappingURL=groups.js.map