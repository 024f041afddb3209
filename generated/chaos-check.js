import { exitCodes, printJson, printLine } from "./client2.js";
import { readHistory, verdictLines } from "./report.js";
import { judge } from "./verdict.js";
import "./output.js";
// packages/cli/src/commands/chaos-check.ts
async function check(file, options) {
	const history = await readHistory(file);
	const how = { countLeaderAcks: options.countAcks1 === true };
	const verdict = judge(history, how);
	if (options.json === true) printJson({
		...verdict,
		history: file
	});
	else for (const line of verdictLines(verdict, file, how)) printLine(line);
	if (!verdict.kept) process.exitCode = exitCodes.failed;
}
export { check };

//# sourceMappingURL=chaos-check.js.map