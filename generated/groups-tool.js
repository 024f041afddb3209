import { UsageError } from "./tool.js";
import { printLine } from "./output2.js";
import { clusterOptions, withCluster } from "./cluster2.js";
import { flag, one } from "./options.js";
import { columns } from "./columns.js";
import { listedGroups } from "./groups3.js";
// packages/cli/src/scripts/admin/groups-tool.ts
const groupsTool = {
	purpose: "Lists the groups of every kind.",
	options: {
		...clusterOptions,
		list: flag("List the groups."),
		"group-type": one("Only those of this type: classic, consumer, share or streams."),
		protocol: one("Only those of this protocol."),
		consumer: flag("Only those of consumers."),
		share: flag("Only share groups."),
		streams: flag("Only groups of Kafka Streams.")
	},
	run: async (options, context) => {
		if (!options.has("list")) throw new UsageError("Command must include exactly one action: --list");
		await withCluster(options, context, async (client) => {
			const groups = (await listedGroups(client)).filter((group) => isWanted(group, options));
			const width = Math.max(20, ...groups.map(({ groupId }) => groupId.length));
			const widths = [
				width,
				width,
				width
			];
			printLine(columns(widths, [
				"GROUP",
				"TYPE",
				"PROTOCOL"
			]));
			for (const { groupId, type, protocolType } of groups) printLine(`${columns(widths, [
				groupId,
				type,
				protocolType
			])} `);
		});
	}
};
function isWanted({ type, protocolType }, options) {
	const wanted = options.one("group-type")?.toLowerCase();
	return (wanted === void 0 || type.toLowerCase() === wanted) && (options.one("protocol") ?? protocolType) === protocolType && (!options.has("consumer") || protocolType === "consumer" || protocolType === "") && (!options.has("share") || type === "Share") && (!options.has("streams") || type === "Streams");
}
export { groupsTool };

//# sourceMappingURL=groups-tool.js.map