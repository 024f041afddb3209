import "./common.js";
import { UsageError } from "./tool.js";
import { printLine } from "./output2.js";
import { clusterOptions, controllerOption, withCluster } from "./cluster2.js";
import { flag, one } from "./options.js";
import { tabbedTable } from "./columns.js";
import { subcommandOf } from "./subcommand.js";
import { describedQuorum } from "./quorum.js";
// packages/cli/src/scripts/admin/metadata-quorum.ts
const metadataQuorum = {
	purpose: "describe --status · describe --replication · add-controller · remove-controller --controller-id 3",
	options: {
		...clusterOptions,
		...controllerOption,
		status: flag("With describe: a summary."),
		replication: flag("With describe: how far every node is."),
		"human-readable": flag("With --replication: times as “12 ms ago”."),
		"controller-id": {
			...one("The controller that comes or goes."),
			letter: "i"
		},
		"controller-directory-id": {
			...one("The id of its directory."),
			letter: "d"
		},
		"dry-run": flag("Only say what would be done.")
	},
	run: async (options, context) => {
		const command = subcommandOf(options, [
			"describe",
			"add-controller",
			"remove-controller"
		]);
		if (command === "describe") checkDescribe(options);
		await withCluster(options, context, async (client) => {
			if (command !== "describe") {
				const { changeVoters } = await import("./quorum-changes.js");
				return changeVoters(client, command, options);
			}
			const quorum = await describedQuorum(client);
			return options.has("status") ? tellStatus(client, quorum) : tellReplication(quorum, options.has("human-readable"));
		});
	}
};
function checkDescribe(options) {
	const [status, replication] = [options.has("status"), options.has("replication")];
	if (status === replication) throw new UsageError(status ? "Only one of --status or --replication should be specified with describe sub-command" : "One of --status or --replication must be specified with describe sub-command");
	if (status && options.has("human-readable")) throw new UsageError("The option --human-readable is only supported along with --replication");
}
async function tellStatus(client, quorum) {
	const { clusterId } = await client.metadata([]);
	const { leaderId, leaderEpoch, highWatermark, observers } = quorum;
	const voters = leaderFirst(quorum);
	const [last] = voters.toSorted((a, b) => a.logEndOffset - b.logEndOffset);
	const [leader] = voters;
	const rows = {
		ClusterId: clusterId,
		LeaderId: leaderId,
		LeaderEpoch: leaderEpoch,
		HighWatermark: highWatermark,
		MaxFollowerLag: (leader?.logEndOffset ?? 0) - (last?.logEndOffset ?? 0),
		MaxFollowerLagTimeMs: (leader?.lastCaughtUpTimestampMs ?? 0) - (last?.lastCaughtUpTimestampMs ?? 0),
		CurrentVoters: `[${voters.map(memberText).join(", ")}]`,
		CurrentObservers: `[${observers.map(memberText).join(", ")}]`
	};
	for (const [name, value] of Object.entries(rows)) printLine(`${`${name}:`.padEnd(23)} ${value}`);
}
const leaderFirst = ({ leaderId, voters }) => voters.toSorted((a, b) => Number(b.id === leaderId) - Number(a.id === leaderId));
function memberText({ id, directoryId, address }) {
	return `{"id": ${id}${directoryId === "AAAAAAAAAAAAAAAAAAAAAA" ? "" : `, "directoryId": "${directoryId}"`}${address === null ? "" : `, "endpoints": ["CONTROLLER://${address.host}:${address.port}"]`}}`;
}
function tellReplication(quorum, isHuman) {
	const nowMs = Date.now();
	const timeText = (timestampMs) => isHuman && timestampMs >= 0 ? `${Math.max(0, nowMs - timestampMs)} ms ago` : `${timestampMs}`;
	const voters = leaderFirst(quorum);
	const end = voters[0]?.logEndOffset ?? 0;
	const rowOf = (member, status) => [
		String(member.id),
		member.directoryId,
		String(member.logEndOffset),
		String(end - member.logEndOffset),
		timeText(member.lastFetchTimestampMs),
		timeText(member.lastCaughtUpTimestampMs),
		status
	];
	const rows = [
		"NodeId DirectoryId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status".split(" "),
		...voters.map((each) => rowOf(each, each.id === quorum.leaderId ? "Leader" : "Follower")),
		...quorum.observers.map((each) => rowOf(each, "Observer"))
	];
	printLine(tabbedTable(rows));
}
export { metadataQuorum };

//# sourceMappingURL=metadata-quorum.js.map