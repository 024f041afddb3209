import { CliError, UsageError } from "./tool.js";
import { printLine } from "./output2.js";
import { clientSettings } from "./cluster2.js";
import { adminTimeoutMs } from "./client3.js";
import { addVoter, describedQuorum, removeVoter } from "./quorum.js";
// packages/cli/src/scripts/admin/quorum-changes.ts
async function changeVoters(client, command, options) {
	const isDryRun = options.has("dry-run");
	if (command === "add-controller") return add(client, newVoterId(options), isDryRun);
	const id = options.wholeNumber("controller-id");
	if (id === void 0) throw new UsageError("argument --controller-id/-i is required");
	const { voters } = await describedQuorum(client);
	const directoryId = options.one("controller-directory-id") ?? voters.find((each) => each.id === id)?.directoryId;
	if (directoryId === void 0) throw new CliError(`Controller ${id} is not a voter.`);
	if (!isDryRun) await removeVoter(client, id, directoryId);
	printLine(`${isDryRun ? "DRY RUN of removing" : "Removed"}  KRaft controller ${id} with directory id ${directoryId}`);
}
function newVoterId(options) {
	const file = options.one("command-config");
	const text = options.one("controller-id") ?? clientSettings(file).get("node.id");
	const id = text === void 0 ? NaN : Number(text);
	if (Number.isInteger(id)) return id;
	throw new UsageError("You must supply the configuration file of the controller you are adding when using add-controller: --command-config FILE with its node.id, or --controller-id.");
}
async function add(client, id, isDryRun) {
	const { observers } = await describedQuorum(client);
	const observer = observers.find((each) => each.id === id);
	if (observer?.address === void 0 || observer.address === null) throw new CliError(`Node ${id} does not fetch the metadata log. Start it first; it is added when it has caught up.`);
	if (!isDryRun) await addVoter(client, {
		...observer,
		address: observer.address
	}, adminTimeoutMs);
	const { host, port } = observer.address;
	printLine(`${isDryRun ? "DRY RUN of adding" : "Added"} controller ${id} with directory id ${observer.directoryId} and endpoints: CONTROLLER://${host}:${port}`);
}
export { changeVoters };

//# sourceMappingURL=quorum-changes.js.map