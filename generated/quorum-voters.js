import { setTimeout } from "node:timers/promises";
import { parseBootstrap } from "./client2.js";
import { CliError, count } from "./tool.js";
import { bold, dim, printJson, printLine } from "./output2.js";
import { withClient } from "./client3.js";
import { addVoter, describedQuorum, removeVoter } from "./quorum.js";
// packages/cli/src/commands/quorum-voters.ts
const pollEveryMs = 100;
const silentMsMax = 5e3;
async function add(options) {
	await withClient(options, async (client) => {
		const { quorum, observer } = await observerToAdd(client, options);
		const [place] = options.controller === void 0 ? [observer.address] : parseBootstrap(options.controller);
		if (place === void 0 || place === null) throw new CliError(`The quorum does not know where node ${options.id} is; say it with --controller host:port (the node's controller listener).`);
		await addVoter(client, {
			...observer,
			address: place
		}, options.timeout);
		const voters = [...quorum.voters.map(({ id }) => id), options.id].toSorted((a, b) => a - b);
		tell(options, observer.directoryId, voters, `Node ${options.id} is a voter now`);
	});
}
async function observerToAdd(client, { id, directoryId, timeout }) {
	const deadlineMs = performance.now() + timeout;
	for (;;) {
		const quorum = await describedQuorum(client);
		const isMeant = (each) => each.id === id && (directoryId === void 0 || each.directoryId === directoryId);
		const voter = quorum.voters.find((each) => each.id === id);
		if (voter !== void 0) throw new CliError(`Node ${id} is a voter already (directory ${voter.directoryId}). Another directory of it can be added once this one is removed.`);
		const observer = quorum.observers.find(isMeant);
		const silentMs = observer === void 0 ? 0 : silenceOf(observer, quorum);
		if (silentMs > silentMsMax) throw new CliError(`Node ${id} is down: the quorum last heard of it ${Math.round(silentMs / 1e3)} s ago. Start it first.`);
		if (observer !== void 0 && observer.logEndOffset >= quorum.highWatermark) return {
			quorum,
			observer
		};
		if (performance.now() > deadlineMs) throw new CliError(whyNot(quorum, id, directoryId));
		await setTimeout(pollEveryMs);
	}
}
function silenceOf(member, { voters }) {
	const nowMs = Math.max(...voters.map((each) => each.lastFetchTimestampMs));
	return member.lastFetchTimestampMs < 0 ? 0 : nowMs - member.lastFetchTimestampMs;
}
function whyNot(quorum, id, directoryId) {
	const observer = quorum.observers.find((each) => each.id === id);
	if (observer === void 0) return `Node ${id} does not fetch the metadata log. Start it with the role controller and controller.quorum.bootstrap.servers, and look into its log if it runs.`;
	if (directoryId !== void 0 && observer.directoryId !== directoryId) return `Node ${id} runs with directory ${observer.directoryId}, not ${directoryId}.`;
	return `Node ${id} has not caught up with the metadata log: it is at ${observer.logEndOffset}, the high watermark at ${quorum.highWatermark}.`;
}
async function remove(options) {
	await withClient(options, async (client) => {
		const quorum = await describedQuorum(client);
		const voter = quorum.voters.find(({ id }) => id === options.id);
		const directoryId = options.directoryId ?? voter?.directoryId;
		if (directoryId === void 0) {
			const ids = quorum.voters.map(({ id }) => id).join(", ");
			throw new CliError(`Node ${options.id} is not a voter; the voters are ${ids}.`);
		}
		await removeVoter(client, options.id, directoryId);
		tell(options, directoryId, quorum.voters.map(({ id }) => id).filter((id) => id !== options.id), `Node ${options.id} is no voter any more`);
	});
}
function tell({ id, json }, directoryId, voters, what) {
	if (json === true) printJson({
		id,
		directoryId,
		voters
	});
	else {
		printLine(`${bold(what)}; the voters are ${voters.join(", ")}.`);
		printLine(dim(toleranceText(voters.length)));
	}
}
function toleranceText(voterCount) {
	const losses = Math.floor((voterCount - 1) / 2);
	const bears = `${count(voterCount, "voter")} ${voterCount === 1 ? "bears" : "bear"} the loss of ${losses === 0 ? "none" : losses}`;
	return voterCount % 2 === 0 ? `${bears}; ${voterCount + 1} would bear ${losses + 1}.` : `${bears}.`;
}
export { add, remove };

//# sourceMappingURL=quorum-voters.js.map