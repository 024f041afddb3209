import { textTable } from "./common.js";
import { CliError } from "./tool.js";
// packages/cli/src/output.ts
const printLine = (text = "") => {
	process.stdout.write(`${text}\n`);
};
const writeOut = (text) => new Promise((settle) => {
	process.stdout.write(text, (error) => settle(error === null || error === void 0));
});
const printJson = (value) => printLine(JSON.stringify(value, null, 2));
const useColour = process.stdout.isTTY === true && process.env["NO_COLOR"] === void 0;
const paint = (code) => (text) => useColour ? `\u001b[${code}m${text}\u001b[0m` : text;
const bold = paint(1);
const dim = paint(2);
const red = paint(31);
const green = paint(32);
const yellow = paint(33);
const table = (head, rows) => textTable(head, rows, { paintTitle: bold }).join("\n");
function ago(timestampMs, nowMs) {
	if (timestampMs < 0) return "-";
	const ms = Math.max(0, nowMs - timestampMs);
	if (ms < 1e3) return `${ms} ms ago`;
	if (ms < 12e4) return `${Math.round(ms / 1e3)} s ago`;
	return ms < 72e5 ? `${Math.round(ms / 6e4)} min ago` : `${Math.round(ms / 36e5)} h ago`;
}
function messageOf(error) {
	if (!(error instanceof Error)) return String(error);
	const { problem } = error;
	const advice = problem === void 0 ? null : adviceFor(problem);
	return advice === null ? error.message : `${error.message} ${advice}`;
}
function adviceFor(problem) {
	switch (problem.kind) {
		case "unreachable": return "Is the cluster up, and is --bootstrap-server right?";
		case "notABroker": return "Ask a broker, with --bootstrap-server.";
		case "noTopic": return `Create it with: trimaran topics create ${problem.topic}`;
		case "offsetOutOfRange": return "Use --from-beginning or another --offset.";
		case "refused":
		case "badOption": return null;
	}
}
function printStack(error) {
	if (process.env["TRIMARAN_DEBUG"] === void 0 || error instanceof CliError) return;
	if (error instanceof Error) process.stderr.write(`${error.stack}\n`);
}
export { ago, bold, dim, green, messageOf, printJson, printLine, printStack, red, table, writeOut, yellow };

//# sourceMappingURL=output2.js.map