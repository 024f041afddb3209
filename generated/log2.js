// packages/cli/src/scripts/data/log.ts
function timeText() {
	const now = new Date();
	return new Date(now.getTime() - now.getTimezoneOffset() * 6e4).toISOString().slice(0, -1).replace("T", " ").replace(".", ",");
}
function logLine(level, text) {
	process.stderr.write(`[${timeText()}] ${level} ${text}\n`);
}
export { logLine, timeText };

//# sourceMappingURL=log2.js.map