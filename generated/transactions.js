import { nameOf } from "./client2.js";
import { CliError, UsageError, exitCodes } from "./tool.js";
import { withClient } from "./client3.js";
import { describeTransaction, fenceProducer, hangs, listTransactions, openStates, openTransactions, writeAbortMarker } from "./partition-producers.js";
import { ago, dim, printJson, printLine, red, table } from "./output2.js";
// packages/cli/src/commands/transactions.ts
function list(options) {
	const isOfPartitions = options.hanging === true || options.topic !== void 0;
	return withClient(options, (client) => (isOfPartitions ? listInPartitions : listIds)(client, options));
}
async function listIds(client, { open, json }) {
	const { transactions, isComplete } = await listTransactions(client, { stateFilters: open === true ? openStates : [] });
	const rows = transactions.map((each) => [
		each.transactionalId,
		each.state,
		each.producerId,
		each.coordinator
	]);
	if (json === true) printJson(transactions);
	else printLine(table([
		"ID",
		"STATE",
		"PRODUCER",
		"COORDINATOR"
	], rows));
	if (isComplete) return;
	process.stderr.write("A transaction coordinator is missing or moving, so this list may lack its ids.\n");
	process.exitCode = exitCodes.partly;
}
async function listInPartitions(client, { topic, hanging, json }) {
	const open = await openTransactions(client, { topic });
	const shown = hanging === true ? open.filter(hangs) : open;
	if (json === true) return printJson(shown);
	if (shown.length === 0) return printLine(`No transaction ${hanging === true ? "hangs" : "is open"}.`);
	const rows = shown.map((each) => [
		each.topic,
		each.partition,
		each.startOffset ?? "-",
		each.producerId,
		each.producerEpoch,
		ago(each.lastTimestampMs, Date.now()),
		each.transactionalId ?? red("none: it hangs")
	]);
	printLine(table([
		"TOPIC",
		"PARTITION",
		"START",
		"PRODUCER",
		"EPOCH",
		"LAST WRITE",
		"ID"
	], rows));
	const first = shown.find(hangs);
	if (first === void 0) return;
	const command = `trimaran transactions abort --topic ${first.topic} --partition ${first.partition}`;
	printLine(dim(`A hanging transaction holds read_committed consumers back until it is aborted: ${command}`));
}
async function describe(id, options) {
	checkId(id);
	const found = await withClient(options, (client) => describeTransaction(client, id));
	if (options.json === true) return printJson(found);
	printLine(`${id}: ${found.state}`);
	printLine(`  producer     ${found.producerId}, epoch ${found.producerEpoch}`);
	printLine(`  coordinator  ${found.coordinator}`);
	printLine(`  timeout      ${found.timeoutMs / 1e3} s`);
	if (!openStates.includes(found.state)) return;
	printLine(`  began        ${ago(found.startedMs ?? -1, Date.now())}`);
	printLine(`  partitions   ${found.partitions.map(nameOf).join(", ")}`);
}
function checkId(id) {
	if (id === "") throw new UsageError("A transactional id is never empty.");
}
function abort(id, options) {
	const { topic, partition, startOffset } = options;
	if (id !== void 0 && (topic ?? partition ?? startOffset) === void 0) return withClient(options, (client) => abortById(client, id, options));
	if (id === void 0 && topic !== void 0 && partition !== void 0) return withClient(options, (client) => abortHanging(client, {
		topic,
		partition
	}, options));
	throw new UsageError("Give either a transactional id, or --topic and --partition of a hanging transaction.");
}
async function abortById(client, id, { json }) {
	checkId(id);
	const found = await describeTransaction(client, id);
	if (found.state === "PrepareCommit") throw new CliError(`The transaction of ${id} is committed, and only its markers are still due. It cannot be aborted.`);
	const fenced = found.state === "Ongoing";
	if (fenced) await fenceProducer(client, found);
	if (json === true) printJson({
		transactionalId: id,
		formerState: found.state,
		fenced
	});
	else if (fenced) printLine(`Fenced the producer of ${id}, and aborted what it had not committed.`);
	else printLine(`${id} has nothing to abort: its state is ${found.state}.`);
}
async function abortHanging(client, place, { startOffset, json }) {
	const name = nameOf(place);
	const open = (await openTransactions(client, place)).filter((each) => startOffset === void 0 || each.startOffset === startOffset);
	const [first] = open;
	if (first === void 0) {
		const where = startOffset === void 0 ? "" : ` that begins at offset ${startOffset}`;
		throw new CliError(`${name} has no open transaction${where}.`);
	}
	const hanging = open.filter(hangs);
	if (hanging.length === 0) throw new CliError(`The transaction at offset ${first.startOffset} of ${name} does not hang, and an abort in one partition would tear it apart. To abort all of it: trimaran transactions abort ${first.transactionalId}`);
	for (const each of hanging) {
		await writeAbortMarker(client, each);
		if (json !== true) printLine(`Aborted the transaction of producer ${each.producerId} at offset ${each.startOffset} of ${name}.`);
	}
	if (json === true) printJson(hanging);
}
export { abort, describe, list };

//# sourceMappingURL=transactions.js.map