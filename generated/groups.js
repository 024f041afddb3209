import { apis, consumerProtocolAssignment, decodeVersioned, errorCodes, errorInfo } from "./protocol.js";
import { CliError, RetriableError, count, dim, fetchCommitted, listOffsets, outcomeText, partitionName, printJson, printLine, table, withClient } from "./client2.js";
import "./output.js";
import { reportOutcomes } from "./topics.js";
// packages/cli/src/commands/group-offsets.ts
async function groupOffsets(client, groupId, assigned = []) {
	const committed = await fetchCommitted(client, groupId, null);
	const places = [...new Set([...committed.keys(), ...assigned])].map((name) => {
		const at = name.lastIndexOf("-");
		return {
			topic: name.slice(0, at),
			partition: Number(name.slice(at + 1))
		};
	});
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
	return offsets.toSorted((a, b) => (a.topic < b.topic ? -1 : Number(a.topic > b.topic)) || a.partition - b.partition);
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
			if (answer.errorCode !== errorCodes.NONE) throw new CliError(outcomeText(answer.errorCode));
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
		if (group.errorCode !== errorCodes.NONE) throw new RetriableError(outcomeText(group.errorCode, group.errorMessage), errorInfo(group.errorCode).retriable);
		return group;
	});
}
function ownersOf(members) {
	const owners = new Map();
	for (const member of members) {
		if (member.memberAssignment.length === 0) continue;
		for (const { topic, partitions } of decodeVersioned(consumerProtocolAssignment, member.memberAssignment).assignedPartitions) for (const partition of partitions) owners.set(partitionName(topic, partition), member.memberId);
	}
	return owners;
}
async function remove(names, options) {
	await withClient(options, async (client) => {
		const results = [];
		for (const name of names) {
			const errorCode = (await (await client.coordinator(name)).request(apis.deleteGroups, { groupsNames: [name] })).results[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR;
			results.push({
				name,
				errorCode,
				errorMessage: null
			});
		}
		reportOutcomes(options.json, "Deleted group", results);
	});
}
export { describe, list, remove };

//# sourceMappingURL=groups.js.map