import { apis } from "./protocol.js";
import { softwareOf } from "./client2.js";
import { CliError } from "./tool.js";
import { printLine } from "./output2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { parseOptions } from "./options.js";
import { columns } from "./columns.js";
import { listedGroups } from "./groups3.js";
// packages/cli/src/scripts/admin/not-supported.ts
const absent = ({ purpose, lists, apiKey, why }) => ({
	purpose,
	takesAnything: true,
	options: clusterOptions,
	run: async (_, context) => {
		const { args } = context;
		if (!args.some((arg) => lists.includes(arg))) throw new CliError(args.includes("--help") ? `${purpose} ${why}` : why);
		await withCluster(placeIn(args), context, async (client) => {
			const { apiKeys } = await client.request(apis.apiVersions, softwareOf(context.name));
			if (apiKeys.some((each) => each.apiKey === apiKey)) throw new CliError(`This cluster is not Trimaran's; only Kafka's own ${context.name}.sh can list them.`);
		});
	}
});
function placeIn(args) {
	const names = Object.keys(clusterOptions).map((name) => `--${name}`);
	const known = args.flatMap((arg, at) => {
		if (names.some((name) => arg.startsWith(`${name}=`))) return [arg];
		const value = args[at + 1];
		return names.includes(arg) && value !== void 0 ? [arg, value] : [];
	});
	return parseOptions(clusterOptions, known);
}
const acls = absent({
	purpose: "Shows and changes access rules.",
	lists: ["--list"],
	apiKey: 30,
	why: "ACLs are not supported: every client that reaches a broker may do everything. Restrict access to its port."
});
const delegationTokens = absent({
	purpose: "Makes and shows delegation tokens.",
	lists: ["--describe"],
	apiKey: 41,
	why: "Delegation tokens are not supported: clients connect without one."
});
const clientMetrics = absent({
	purpose: "Shows and changes which metrics clients send.",
	lists: ["--list", "--describe"],
	apiKey: 71,
	why: "Metrics of clients are not collected. Those of the nodes are at /metrics of each."
});
const groupsOf = (type, why) => ({
	purpose: `Lists ${type.toLowerCase()} groups.`,
	takesAnything: true,
	options: clusterOptions,
	run: async (_, context) => {
		const { args } = context;
		if (!args.includes("--list")) throw new CliError(why);
		await withCluster(placeIn(args), context, async (client) => {
			const groups = (await listedGroups(client)).filter((group) => group.type === type);
			const hasState = args.includes("--state");
			const width = Math.max(15, ...groups.map(({ groupId }) => groupId.length)) + 10;
			if (hasState) printLine(columns([width, 20], ["GROUP", "STATE"]));
			for (const { groupId, state } of groups) printLine(hasState ? columns([width, 20], [groupId, state]) : groupId);
		});
	}
});
const shareGroups = groupsOf("Share", "Share groups are not supported. Consumer groups are: kafka-consumer-groups.sh.");
const streamsGroups = groupsOf("Streams", "Streams groups are not supported. Applications of Kafka Streams run as consumer groups: kafka-consumer-groups.sh.");
export { acls, clientMetrics, delegationTokens, shareGroups, streamsGroups };

//# sourceMappingURL=not-supported.js.map