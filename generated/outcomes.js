import { errorCodes } from "./common.js";
import { exitCodes } from "./tool.js";
import "./protocol.js";
import { outcomeText } from "./client2.js";
import { printJson, printLine, red } from "./output2.js";
// packages/cli/src/commands/outcomes.ts
function reportOutcomes(json, done, items, tolerated = null) {
	const outcomes = items.map(({ name, errorCode, errorMessage }) => {
		const ok = errorCode === errorCodes.NONE || errorCode === tolerated;
		return {
			name: name ?? "",
			ok,
			error: ok ? null : outcomeText(errorCode, errorMessage)
		};
	});
	if (json === true) printJson(outcomes);
	else for (const { name, ok, error } of outcomes) if (ok) printLine(`${done} ${name}.`);
	else process.stderr.write(`${red("error:")} ${name}: ${error}\n`);
	const failed = outcomes.filter(({ ok }) => !ok).length;
	if (failed > 0) process.exitCode = failed === items.length ? exitCodes.failed : exitCodes.partly;
}
export { reportOutcomes };

//# sourceMappingURL=outcomes.js.map