import { CliError, UsageError, count } from "./tool.js";
import { History, HistoryFormatError, HistoryReader, losses, median, reorderings } from "./verdict.js";
import { closeSync, createReadStream, openSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { bold, dim, green, red, yellow } from "./output2.js";
// packages/chaos/src/history-file.ts
const bufferBytesMax = 65536;
var HistoryFile = class {
	path;
	#file;
	#startedMs = performance.now();
	#waiting = [];
	#waitingBytes = 0;
	#nextOp = 1;
	constructor(path) {
		this.path = path;
		try {
			this.#file = openSync(path, "w");
		} catch (error) {
			throw new UsageError(`The history cannot be written: ${error.message}`);
		}
	}
	get now() {
		return Math.round((performance.now() - this.#startedMs) * 1e3) / 1e3;
	}
	beginSend(send) {
		const op = this.#nextOp++;
		const { process, partition, values, keys, tombstones, acks, atMostOnce: idempotent } = send;
		const time = this.now;
		this.#write({
			f: "send",
			type: "invoke",
			op,
			time,
			process,
			partition,
			values,
			keys,
			tombstones,
			transaction: send.transaction,
			acks,
			idempotent
		});
		return op;
	}
	acknowledged(op, offset) {
		const told = offset < 0 ? {} : { offset };
		this.#write({
			f: "send",
			type: "ok",
			op,
			time: this.now,
			...told
		});
	}
	unknown(op, error) {
		this.#write({
			f: "send",
			type: "info",
			op,
			time: this.now,
			error
		});
	}
	beginTransaction(process, version) {
		const op = this.#nextOp++;
		this.#write({
			f: "txn",
			type: "invoke",
			op,
			time: this.now,
			process,
			version
		});
		return op;
	}
	endTransaction(op, type) {
		this.#write({
			f: "txn",
			type,
			op,
			time: this.now
		});
	}
	stableEnd(end) {
		this.#write({
			f: "stable-end",
			...end
		});
	}
	poll({ process, partition, invokedAt: invoked, stream, records }) {
		const pairs = records.map(({ offset, value }) => [offset, value]);
		this.#write({
			f: "poll",
			invoked,
			time: this.now,
			process,
			partition,
			stream,
			records: pairs
		});
	}
	compacted(partition, retentionMs) {
		this.#write({
			f: "compacted",
			partition,
			...retentionMs === null ? {} : { retentionMs }
		});
	}
	readToEnd(partition, stream) {
		this.#write({
			f: "read-to-end",
			partition,
			stream
		});
	}
	fault(what, node, harms) {
		this.#write({
			f: "fault",
			time: this.now,
			what,
			node,
			harms
		});
		this.flush();
	}
	note(content) {
		this.#write({
			f: "note",
			time: this.now,
			...content
		});
	}
	#write(line) {
		const text = `${JSON.stringify(line)}\n`;
		this.#waiting.push(text);
		this.#waitingBytes += text.length;
		if (this.#waitingBytes >= bufferBytesMax) this.flush();
	}
	flush() {
		const bytes = Buffer.from(this.#waiting.join(""));
		this.#waiting = [];
		this.#waitingBytes = 0;
		for (let at = 0; at < bytes.length;) at += writeSync(this.#file, bytes, at);
	}
	close() {
		this.flush();
		closeSync(this.#file);
	}
};
async function readHistory(path) {
	const history = new History();
	const reader = new HistoryReader(history);
	let number = 0;
	let broken = null;
	try {
		for await (const line of createInterface({ input: createReadStream(path) })) {
			if (broken !== null) throw new UsageError(broken);
			number++;
			try {
				reader.take(line);
			} catch (error) {
				if (!(error instanceof HistoryFormatError)) throw error;
				broken = `${path}:${number}: ${error.message}. docs/history-format.md has the format.`;
				if (line.endsWith("}")) throw new UsageError(broken);
			}
		}
	} catch (error) {
		if (error instanceof CliError) throw error;
		throw new UsageError(`The history cannot be read: ${error.message}`);
	}
	return history;
}
const clock = (ms) => `${(ms / 1e3).toFixed(3)} s`.padStart(11);
// packages/cli/src/commands/chaos-report.ts
const secondsText = (ms) => `${(ms / 1e3).toFixed(ms < 1e4 ? 2 : 1)} s`;
const bad = (amount) => amount === 0 ? "0" : red(String(amount));
function verdictLines(verdict, file, { countLeaderAcks }) {
	const { records, lost, duplicated, reordered } = verdict;
	const unknown = records.unknown === 0 ? "" : dim(` (${records.unknown} more of unknown outcome)`);
	return [
		headline(verdict),
		"",
		`  acknowledged  ${count(records.acknowledged, "record")}${unknown}`,
		`  lost          ${bad(lost)}${uncountedText(records.leaderOnly, countLeaderAcks)}`,
		`  duplicated    ${bad(duplicated)}`,
		`  reordered     ${bad(reordered)}`,
		...transactionLines(verdict),
		...otherLines(verdict),
		...compactionLines(verdict),
		...progressLines(verdict),
		...stalestLines(verdict),
		`  history       ${file}`,
		...verdict.evidence.flatMap(evidenceLines)
	];
}
const uncountedText = (leaderOnly, countLeaderAcks) => leaderOnly === 0 || countLeaderAcks ? "" : yellow(` (${count(leaderOnly, "record")} acknowledged by a leader alone not looked at; --count-acks-1 counts those, too)`);
function headline({ kept, evidence, doubts }) {
	if (kept) return bold(green("Every promise was kept."));
	if (evidence.length > 0) return bold(red("A promise was broken."));
	return bold(yellow(`Nothing can be said: ${doubts.join("; ")}.`));
}
const summed = new Set([
	...losses,
	"duplicate",
	...reorderings
]);
const transactionLabels = new Map([
	["torn-transaction", "torn"],
	["aborted-read", "aborted reads"],
	["hanging-transaction", "left hanging"]
]);
const hasTransactions = ({ transactions }) => Object.values(transactions).some((amount) => amount > 0);
function transactionLines(verdict) {
	if (!hasTransactions(verdict)) return [];
	const { committed, aborted, unknown } = verdict.transactions;
	return [`  transactions  ${count(committed, "commit")}, ${count(aborted, "abort")}, ${count(unknown, "unknown outcome")}`, ...[...transactionLabels].map(([name, label]) => `  ${label.padEnd(13)} ${bad(verdict.anomalies[name] ?? 0)}`)];
}
function otherLines(verdict) {
	const { anomalies, evidence, doubts } = verdict;
	const isShown = (name) => summed.has(name) || hasTransactions(verdict) && transactionLabels.has(name);
	return [...Object.entries(anomalies).filter(([name]) => !isShown(name)).map(([name, amount]) => `  ${name.padEnd(12)}  ${red(String(amount))}`), ...evidence.length > 0 ? doubts.map((doubt) => `  ${yellow(doubt)}`) : []];
}
function compactionLines({ compaction }) {
	const { topics, keys, cleaned } = compaction;
	if (topics === 0) return [];
	const work = cleaned === 0 ? yellow("no segment was cleaned, so that this says nothing about compaction") : `${count(cleaned, "superseded record")} cleaned away`;
	return [`  compacted     ${count(topics, "topic")}, ${count(keys, "key")} checked; ${work}`];
}
function progressLines({ progress }) {
	if (progress.faults === 0) return [];
	const { faults, silenceMedianMs, silenceMaxMs, each } = progress;
	const worst = each.find(({ silenceMs }) => silenceMs === silenceMaxMs);
	const where = worst === void 0 || worst.partition === "" ? "" : dim(` (${worst.partition}, after ${worst.fault.what} node ${worst.fault.node})`);
	return [`  no progress   ${secondsText(silenceMedianMs)} median, ${secondsText(silenceMaxMs)} at most, of one partition in each of ${count(faults, "fault")}${where}`, ...faultLines(each)];
}
function faultLines(costs) {
	const kinds = Map.groupBy(costs, ({ fault }) => fault.what);
	if (kinds.size < 2) return [];
	return [...kinds].map(([what, each]) => {
		const silencesMs = each.map(({ silenceMs }) => silenceMs);
		const most = Math.max(...silencesMs);
		return `    ${what.padEnd(11)} ${secondsText(median(silencesMs))} median, ${secondsText(most)} at most, in ${each.length}`;
	});
}
function stalestLines({ stalest }) {
	if (stalest === null) return [];
	const { lagMs, process, partition } = stalest;
	return [`  stalest read  ${secondsText(lagMs)} behind${dim(` (${process}, ${partition})`)}`];
}
function evidenceLines({ id, what, operations }) {
	return [
		"",
		`${red(id)} ${what}`,
		...operations.map((operation) => `${clock(operation.at)}  ${operation.process}  ${operation.what}`)
	];
}
export { HistoryFile, clock, readHistory, verdictLines };

//# sourceMappingURL=chaos-report.js.map