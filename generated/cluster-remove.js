import { errorCodes } from "./common.js";
import { rm } from "node:fs/promises";
import { apis } from "./protocol.js";
import { outcomeText } from "./client2.js";
import { stopNodes } from "./cluster-processes.js";
import { bootstrapServersOf, nodeDirectory, readPid, requireNode, requireState, writeState } from "./cluster-state.js";
import { CliError, count } from "./tool.js";
import { bold, printJson, printLine } from "./output2.js";
import { currentMoves, evacuate } from "./reassign-plan.js";
import { moveAll } from "./reassign2.js";
import { withClient } from "./client3.js";
import { describedQuorum, removeVoter } from "./quorum.js";
// packages/cli/src/commands/cluster-remove.ts
async function removeNode(id, options) {
	const state = requireState(options.dir);
	requireNode(state, id);
	const others = state.nodes.filter((node) => node.id !== id);
	if (others.every((node) => readPid(options.dir, node.id) === null)) throw new CliError(`No other node runs that could take what node ${id} has. The whole cluster goes with: trimaran cluster down --wipe`);
	const say = (text) => {
		if (options.json !== true) printLine(text);
	};
	let moved = 0;
	await withClient({ bootstrapServer: bootstrapServersOf(others) }, async (client) => {
		moved = await moveAway(client, id, options);
		say(`${count(moved, "partition")} moved to the other nodes.`);
		if (await takeVote(client, id)) say("It is removed from the voters.");
		await stopNodes(options.dir, [id]);
		say("It is stopped.");
		await unregister(client, id);
	});
	writeState(options.dir, {
		...state,
		nodes: others
	});
	await rm(nodeDirectory(options.dir, id), {
		recursive: true,
		force: true
	});
	if (options.json === true) printJson({
		removed: id,
		movedPartitions: moved
	});
	else {
		const left = others.map((node) => node.id).join(", ");
		printLine(`${bold(`Node ${id} is gone`)}, with its data; the cluster has ${left}.`);
	}
}
async function moveAway(client, id, options) {
	const { topics, brokers } = await client.metadata(null);
	const others = brokers.map(({ nodeId }) => nodeId).filter((nodeId) => nodeId !== id);
	const moves = evacuate(currentMoves(topics), id, others, options.fewerCopies === true);
	await moveAll(client, moves);
	return moves.length;
}
async function takeVote(client, id) {
	const { voters } = await describedQuorum(client);
	const voter = voters.find((each) => each.id === id);
	if (voter === void 0) return false;
	await removeVoter(client, id, voter.directoryId);
	return true;
}
async function unregister(client, id) {
	const { errorCode, errorMessage } = await client.request(apis.unregisterBroker, { brokerId: id });
	if (errorCode === errorCodes.NONE || errorCode === errorCodes.BROKER_ID_NOT_REGISTERED) return;
	throw new CliError(outcomeText(errorCode, errorMessage));
}
export { removeNode };

//# sourceMappingURL=cluster-remove.js.map