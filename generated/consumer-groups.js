import { errorCodes } from "./common.js";
import { apis } from "./protocol.js";
import { CliError, UsageError, exitCodes } from "./tool.js";
import { messageOf, printLine } from "./output2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { Refusal, exceptionText } from "./errors.js";
import { flag, many, one, optional } from "./options.js";
import { columns, widthsFor } from "./columns.js";
import { commitOffsets, fetchCommittedOffsets, partitionName } from "./client2.js";
import { consumerGroupsOf, describedGroup, listedGroups, partitionsNamed } from "./groups3.js";
import { logOffsets } from "./log-offsets.js";
import { byPartition, byTopic, partitionOf } from "./partitions.js";
import { atMostOneOf, oneActionOf } from "./exclusive.js";
import { newOffsets, scenarios } from "./new-offsets.js";
import { deleteGroup } from "./groups2.js";
// packages/cli/src/scripts/admin/consumer-groups-describe.ts
async function describeGroups(client, groupIds, options) {
	const groups = await Promise.all([...groupIds].toSorted().map((id) => describedGroup(client, id)));
	const isVerbose = options.has("verbose");
	for (const group of groups) {
		const rows = options.has("members") ? memberTable(group, isVerbose) : options.has("state") ? stateTable(group, isVerbose) : await offsetTable(client, group, isVerbose);
		tellState(group);
		if (rows.length > 0) printLine(`\n${rows.join("\n")}`);
	}
}
function tellState({ groupId, state }) {
	if (state === "Empty") process.stderr.write(`\nConsumer group '${groupId}' has no active members.\n`);
	else if (state !== "Stable") process.stderr.write(`\nWarning: Consumer group '${groupId}' is rebalancing.\n`);
}
const table = (least, rows) => {
	const widths = widthsFor(least, rows);
	return rows.map((row) => columns(widths, row));
};
const without = (rows, ...extra) => rows.map((row) => row.filter((_, at) => !extra.includes(at)));
async function offsetTable(client, group, isVerbose) {
	const committed = await fetchCommittedOffsets(client, group.groupId, null);
	const offsets = new Map(committed.map((each) => [partitionName(each.topic, each.partition), each]));
	const owned = group.members.toSorted((a, b) => b.assignment.length - a.assignment.length).flatMap((member) => member.assignment.map((each) => ({
		...each,
		member
	})));
	const names = new Set(owned.map(({ topic, partition }) => partitionName(topic, partition)));
	const left = committed.filter(({ topic, partition }) => !names.has(partitionName(topic, partition))).toSorted(byPartition);
	const places = [...owned, ...left.map(({ topic, partition }) => ({
		topic,
		partition
	}))];
	if (places.length === 0) return [];
	const ends = await logOffsets(client, places, -1);
	const rows = places.map(({ topic, partition, member }) => {
		const name = partitionName(topic, partition);
		const { offset, leaderEpoch = -1 } = offsets.get(name) ?? {};
		const end = ends.get(name);
		return [
			group.groupId,
			topic,
			partition,
			leaderEpoch < 0 ? "-" : leaderEpoch,
			offset ?? "-",
			end ?? "-",
			offset === void 0 || end === void 0 ? "-" : end - offset,
			member?.memberId ?? "-",
			member?.host ?? "-",
			member?.clientId ?? "-"
		];
	});
	const all = ["GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID".split(" "), ...rows];
	return isVerbose ? table([
		15,
		15,
		10,
		15,
		15,
		15,
		15,
		15,
		15,
		0
	], all) : table([
		15,
		15,
		10,
		15,
		15,
		15,
		15,
		15,
		0
	], without(all, 3));
}
function memberTable({ groupId, members }, isVerbose) {
	const rows = members.map(({ memberId, instanceId, host, clientId, assignment }) => [
		groupId,
		memberId,
		instanceId,
		host,
		clientId,
		assignment.length,
		"-",
		assignmentText(assignment) || "-",
		"-",
		"-"
	]);
	const head = "GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT TARGET-EPOCH TARGET-ASSIGNMENT";
	const widths = [
		15,
		15,
		17,
		15,
		15,
		15,
		15,
		20,
		15,
		20
	];
	const hidden = [...members.some(({ instanceId }) => instanceId !== "") ? [] : [2], ...isVerbose ? [] : [
		6,
		7,
		8,
		9
	]];
	const [shown = []] = without([widths], ...hidden);
	const lines = table(shown.map(Number), without([head.split(" "), ...rows], ...hidden));
	return isVerbose ? lines : lines.map((line) => `${line} `);
}
const assignmentText = (assignment) => [...Map.groupBy(assignment, ({ topic }) => topic)].map(([topic, group]) => `${topic}:${group.map(({ partition }) => partition).join(",")}`).join(";");
function stateTable(group, isVerbose) {
	const { groupId, state, assignor, coordinator, members } = group;
	const place = `${coordinator.address}  (${coordinator.nodeId})`;
	const rows = ["GROUP,COORDINATOR (ID),ASSIGNMENT-STRATEGY,STATE,GROUP-EPOCH,TARGET-ASSIGNMENT-EPOCH,#MEMBERS".split(","), [
		groupId,
		place,
		assignor || "-",
		state,
		"-",
		"-",
		members.length
	]];
	return isVerbose ? table([
		15,
		25,
		20,
		20,
		15,
		25,
		0
	], rows) : table([
		15,
		25,
		20,
		20,
		0
	], without(rows, 4, 5));
}
// packages/cli/src/scripts/admin/consumer-groups-reset.ts
function resetScenario(options) {
	atMostOneOf(options, ["execute", "dry-run"]);
	const scenario = atMostOneOf(options, scenarios);
	if (scenario === void 0) {
		const all = scenarios.map((name) => `[${name}]`).join(", ");
		throw new UsageError(`Option '[reset-offsets]' requires one of the following scenarios: [${all}]`);
	}
	if (scenario !== "from-file" && !options.has("topic") && !options.has("all-topics")) throw new UsageError("One of the reset scopes should be defined: --all-topics, --topic.");
	return scenario;
}
async function resetOffsets(client, groupIds, options) {
	const scenario = resetScenario(options);
	if (!options.has("execute") && !options.has("dry-run")) process.stderr.write("WARN: No action will be performed as the --execute option is missing. Add --dry-run to say that this is meant.\n");
	const planned = [];
	for (const groupId of groupIds) {
		const state = await stateOf(client, groupId);
		if (state !== "Empty" && state !== "Dead") {
			printLine(`\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`);
			continue;
		}
		const offsets = await newOffsets(client, {
			groupId,
			scenario,
			options
		}, async (committed) => options.has("all-topics") ? [...committed.keys()].map(partitionOf) : (await Promise.all(options.all("topic").map((text) => partitionsNamed(client, text)))).flat());
		if (options.has("execute") && offsets.length > 0) await commitOffsets(client, groupId, offsets, {
			memberId: "",
			generationId: -1
		});
		planned.push({
			groupId,
			offsets
		});
	}
	const rows = planned.flatMap(({ groupId, offsets }) => offsets.toSorted(byPartition).map(({ topic, partition, offset }) => [
		groupId,
		topic,
		partition,
		offset
	]));
	if (options.has("export")) {
		const isOneGroup = options.all("group").length === 1;
		printLine(rows.map((row) => `${row.slice(isOneGroup ? 1 : 0).join(",")}\n`).join(""));
		return;
	}
	const widths = widthsFor([
		15,
		15,
		10,
		0
	], [...rows, ...groupIds.map((id) => [
		id,
		"",
		"",
		""
	])]);
	const lines = [[
		"GROUP",
		"TOPIC",
		"PARTITION",
		"NEW-OFFSET"
	], ...rows];
	printLine(`\n${lines.map((row) => columns(widths, row)).join("\n")}`);
}
async function stateOf(client, groupId) {
	try {
		return (await describedGroup(client, groupId)).state;
	} catch (error) {
		if (error instanceof Refusal) return "Dead";
		throw error;
	}
}
// packages/cli/src/scripts/admin/consumer-groups.ts
const actions = [
	"list",
	"describe",
	"delete",
	"reset-offsets",
	"delete-offsets",
	"validate-regex"
];
const actionsOfAll = ["list", "validate-regex"];
const consumerGroups = {
	purpose: "Lists, describes and deletes consumer groups, and sets their offsets.",
	options: {
		...clusterOptions,
		list: flag("List the groups."),
		describe: flag("Show how far a group is in each partition."),
		delete: flag("Delete groups that have no members."),
		"reset-offsets": flag("Set where a group without members goes on."),
		"delete-offsets": flag("Forget the offsets of a topic."),
		"validate-regex": one("Say whether a regular expression is one of RE2, as brokers read it."),
		group: many("The group; may be given several times."),
		"all-groups": flag("Every consumer group."),
		topic: many("A topic, or some of its partitions: orders:0,1."),
		"all-topics": flag("Every topic of which the group has offsets."),
		members: flag("With --describe: its members."),
		offsets: flag("With --describe: its offsets, which is the default."),
		state: optional("With --describe: its state. With --list: their states, or only these."),
		type: optional("With --list: their types, or only these."),
		verbose: flag("With --describe: more columns."),
		"to-earliest": flag("To the first record that is there."),
		"to-latest": flag("Behind the last record."),
		"to-current": flag("Where the group is."),
		"to-offset": one("To this offset."),
		"shift-by": one("So many records on, or back if it is negative."),
		"to-datetime": one("To the first record since YYYY-MM-DDTHH:mm:SS.sss (UTC)."),
		"by-duration": one("To the first record of the last PnDTnHnMnS."),
		"from-file": one("As a file says that --export has written."),
		execute: flag("Do it; without it, only say what would be done."),
		"dry-run": flag("Only say what would be done."),
		export: flag("As lines of topic,partition,offset."),
		timeout: one("How long to wait for the cluster, in milliseconds."),
		"new-consumer": flag("Accepted for the tools of 1.x.")
	},
	run: async (options, context) => {
		const action = checked(options);
		if (action === "validate-regex") return printLine(regexVerdict(options.need(action)));
		try {
			const timeoutMs = options.wholeNumber("timeout");
			await withCluster(options, context, (client) => carryOut(action, client, options), timeoutMs === void 0 ? {} : { waitMs: timeoutMs });
		} catch (error) {
			if (error instanceof UsageError) throw error;
			if (error instanceof CliError && error.exitCode === exitCodes.unreachable) throw error;
			const why = action === "reset-offsets" ? messageOf(error) : exceptionText(error);
			printLine(`\nError: Executing consumer group command failed due to ${why}`);
			if (error instanceof Refusal && error.errorCode === errorCodes.GROUP_ID_NOT_FOUND) process.stderr.write(`Consumer group '${options.one("group")}' does not exist.\n`);
		}
		return 0;
	}
};
function checked(options) {
	const action = oneActionOf(options, actions);
	atMostOneOf(options, ["group", "all-groups"]);
	atMostOneOf(options, [
		"members",
		"offsets",
		"state"
	]);
	if (action === "delete-offsets") {
		options.need("group");
		options.need("topic");
	} else if (!actionsOfAll.includes(action) && !options.has("group") && !options.has("all-groups")) throw new UsageError(`Option [${action}] takes one of these options: [all-groups], [group]`);
	if (action === "reset-offsets") resetScenario(options);
	return action;
}
async function carryOut(action, client, options) {
	if (action === "list") return list(client, options);
	const groupIds = options.has("all-groups") ? consumerGroupsOf(await listedGroups(client)).map(({ groupId }) => groupId) : [...new Set(options.all("group"))];
	switch (action) {
		case "describe": return describeGroups(client, groupIds, options);
		case "delete": return remove(client, groupIds);
		case "reset-offsets": return resetOffsets(client, groupIds, options);
		case "delete-offsets": return removeOffsets(client, groupIds.at(-1) ?? "", options.all("topic"));
	}
}
const beyondRe2 = /\(\?<?[=!]|\\[1-9]/;
function regexVerdict(text) {
	const title = `The regular expression \`${text}\` is`;
	if (beyondRe2.test(text)) return `${title} invalid: invalid or unsupported Perl syntax.`;
	try {
		new RegExp(text);
		return `${title} valid.`;
	} catch (error) {
		return `${title} invalid: ${messageOf(error)}.`;
	}
}
const states = "PreparingRebalance,CompletingRebalance,Stable,Dead,Empty,Assigning,Reconciling";
const types = "Consumer,Classic,Share,Streams";
function filterOf(options, name, known) {
	const text = options.one(name);
	if (text === void 0) return null;
	return text.split(",").map((word) => {
		const found = known.split(",").find((each) => each.toLowerCase() === word.trim().toLowerCase());
		if (found !== void 0) return found;
		throw new UsageError(`Invalid ${name} list '${text}'. Valid ${name}s are: ${known.replaceAll(",", ", ")}`);
	});
}
async function list(client, options) {
	const wantedStates = filterOf(options, "state", states);
	const wantedTypes = filterOf(options, "type", types);
	const groups = consumerGroupsOf(await listedGroups(client)).filter(({ state, type }) => (wantedStates?.includes(state) ?? true) && (wantedTypes?.includes(type) ?? true));
	if (!options.has("state") && !options.has("type")) {
		for (const { groupId } of groups) printLine(groupId);
		return;
	}
	const rows = [{
		groupId: "GROUP",
		type: "TYPE",
		state: "STATE"
	}, ...groups].map(({ groupId, type, state }) => [
		groupId,
		...options.has("type") ? [type] : [],
		...options.has("state") ? [state] : []
	]);
	const width = Math.max(15, ...groups.map(({ groupId }) => groupId.length)) + 10;
	for (const row of rows) printLine(columns([
		width,
		20,
		20
	], row));
}
async function remove(client, groupIds) {
	const outcomes = await Promise.all(groupIds.map(async (groupId) => ({
		groupId,
		errorCode: await deleteGroup(client, groupId)
	})));
	const isDone = ({ errorCode }) => errorCode === errorCodes.NONE;
	const deleted = outcomes.filter(isDone).map(({ groupId }) => groupId);
	const failed = outcomes.filter((outcome) => !isDone(outcome));
	if (failed.length === 0) {
		printLine(`Deletion of requested consumer groups ('${deleted.join("', '")}') was successful.`);
		return;
	}
	printLine("\nError: Deletion of some consumer groups failed:");
	for (const { groupId, errorCode } of failed) printLine(`* Group '${groupId}' could not be deleted due to: ${new Refusal(errorCode).asException}`);
	if (deleted.length > 0) printLine(`\nThese consumer groups were deleted successfully: '${deleted.join("', '")}'`);
}
async function removeOffsets(client, groupId, names) {
	const rows = [];
	const partitions = [];
	for (const name of names) try {
		partitions.push(...await partitionsNamed(client, name));
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		rows.push({
			topic: name,
			partition: -1,
			error: error.asException
		});
	}
	const answer = await (await client.coordinator(groupId)).request(apis.offsetDelete, {
		groupId,
		topics: byTopic(partitions, ({ partition }) => ({ partitionIndex: partition }))
	});
	const outcomes = new Map(answer.topics.flatMap((topic) => topic.partitions.map((each) => [`${topic.name}-${each.partitionIndex}`, each.errorCode])));
	for (const each of partitions) {
		const code = answer.errorCode || (outcomes.get(`${each.topic}-${each.partition}`) ?? 0);
		rows.push({
			...each,
			error: code === errorCodes.NONE ? null : new Refusal(code).asException
		});
	}
	if (answer.errorCode !== errorCodes.NONE) printLine(`\nError: ${new Refusal(answer.errorCode).message}`);
	else if ([...outcomes.values()].some((code) => code !== errorCodes.NONE)) printLine("\nError: Encountered some partition-level error, see the follow-up details.");
	else printLine(`Request succeeded for deleting offsets from group ${groupId}.`);
	const width = Math.max(15, ...rows.map(({ topic }) => topic.length));
	printLine(`\n${columns([
		width,
		10,
		15
	], [
		"TOPIC",
		"PARTITION",
		"STATUS"
	])}`);
	for (const { topic, partition, error } of rows.toSorted(byPartition)) {
		const status = error === null ? "Successful" : `Error: ${error}`;
		printLine(columns([
			width,
			10,
			15
		], [
			topic,
			partition < 0 ? "-" : partition,
			status
		]));
	}
}
export { consumerGroups };

//# sourceMappingURL=consumer-groups.js.map