import { apis } from "./protocol.js";
import { UsageError } from "./tool.js";
import { printLine } from "./output2.js";
import { clusterOptions, controllerOption, withCluster } from "./cluster2.js";
import { flag, hosts, one } from "./options.js";
import { columns, widthsFor } from "./columns.js";
import { subcommandOf } from "./subcommand.js";
import { throwIfRefused } from "./errors.js";
// packages/cli/src/scripts/admin/cluster-tool.ts
const clusterTool = {
	purpose: "cluster-id · list-endpoints · unregister --id 3",
	options: {
		...clusterOptions,
		...controllerOption,
		"bootstrap-server": {
			...hosts("The brokers to connect to."),
			letter: "b"
		},
		"command-config": {
			...one("A properties file for the client."),
			alias: "config",
			letter: "c"
		},
		id: {
			...one("The broker that unregister forgets."),
			letter: "i"
		},
		"include-fenced-brokers": flag("With list-endpoints: those that are down, too.")
	},
	run: async (options, context) => {
		const command = subcommandOf(options, [
			"cluster-id",
			"unregister",
			"list-endpoints"
		]);
		if (command === "unregister") options.need("id");
		await withCluster(options, context, async (client) => {
			if (command === "cluster-id") return printLine(`Cluster ID: ${(await client.metadata([])).clusterId}`);
			return command === "unregister" ? unregister(client, options) : list(client, options);
		});
	}
};
async function unregister(client, options) {
	const brokerId = options.wholeNumber("id") ?? -1;
	if (brokerId < 0) throw new UsageError("--id is the id of a broker.");
	const outcome = await client.request(apis.unregisterBroker, { brokerId });
	throwIfRefused(outcome);
	printLine(`Broker ${brokerId} is no longer registered.`);
}
async function list(client, options) {
	const isOfControllers = (await client.anyBroker()).versionOf(apis.metadata) === null;
	const { brokers } = await client.request(apis.describeCluster, {
		includeClusterAuthorizedOperations: false,
		endpointType: isOfControllers ? 2 : 1,
		includeFencedBrokers: options.has("include-fenced-brokers")
	});
	const rows = brokers.toSorted((a, b) => a.brokerId - b.brokerId).map(({ brokerId, host, port, rack, isFenced }) => [
		brokerId,
		host,
		port,
		rack ?? "null",
		...isOfControllers ? ["controller"] : [isFenced ? "fenced" : "unfenced", "broker"]
	]);
	const state = isOfControllers ? [] : ["STATE"];
	const all = [[
		"ID",
		"HOST",
		"PORT",
		"RACK",
		...state,
		"ENDPOINT_TYPE"
	], ...rows];
	const widths = widthsFor([
		10,
		4,
		10,
		10,
		...state.map(() => 10),
		15
	], all);
	for (const row of all) printLine(columns(widths, row));
}
export { clusterTool };

//# sourceMappingURL=cluster-tool.js.map