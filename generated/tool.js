// packages/common/src/tool.ts
const productVersion = "0.1.0";
const exitCodes = {
	done: 0,
	failed: 1,
	usage: 2,
	unreachable: 3,
	partly: 4
};
var CliError = class extends Error {
	name = "CliError";
	exitCode;
	constructor(message, exitCode = exitCodes.failed) {
		super(message);
		this.exitCode = exitCode;
	}
};
var UsageError = class extends CliError {
	constructor(message) {
		super(message, exitCodes.usage);
	}
};
function parseSetting(option, text) {
	const at = text.indexOf("=");
	if (at <= 0) throw new UsageError(`${option} wants key=value, not "${text}".`);
	return [text.slice(0, at), text.slice(at + 1)];
}
const parseOverrides = (settings) => new Map(settings.map((text) => parseSetting("--override", text)));
const count = (amount, singular, plural = `${singular}s`) => `${amount.toLocaleString("en-US")} ${amount === 1 ? singular : plural}`;
export { CliError, UsageError, count, exitCodes, parseOverrides, parseSetting, productVersion };

//# sourceMappingURL=tool.js.map