import { readHistory, verdictLines } from "./chaos-report.js";
import { judge } from "./verdict.js";
import { exitCodes } from "./tool.js";
import { printJson, printLine } from "./output2.js";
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