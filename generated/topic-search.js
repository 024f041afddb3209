import { errorCodes, errorInfo } from "./common.js";
import "./protocol.js";
import { topicPattern } from "./topic-pattern.js";
import { refusalOf } from "./errors.js";
import { logLine } from "./log2.js";
// packages/cli/src/scripts/data/topic-search.ts
const isThere = ({ errorCode, partitions }) => errorCode === errorCodes.NONE && partitions.length > 0;
const tellMissingMs = 2e3;
function namedTopics(client, names) {
	let tellAtMs = performance.now() + tellMissingMs;
	return async () => {
		const { topics } = await client.metadata(names, true);
		for (const topic of topics) {
			const { name, errorCode } = topic;
			if (isThere(topic)) continue;
			if (errorCode !== errorCodes.NONE && !errorInfo(errorCode).retriable) throw refusalOf(topic);
			if (performance.now() < tellAtMs) continue;
			tellAtMs = 1e400;
			logLine("WARN", `{${name}=${errorInfo(errorCode).name}}: waiting until there is such a topic.`);
		}
		return topics.filter(isThere);
	};
}
function matchingTopics(client, expression, withInternal) {
	const pattern = topicPattern(expression);
	return async () => {
		const { topics } = await client.metadata(null);
		return topics.filter((topic) => isThere(topic) && pattern.test(topic.name ?? "") && (withInternal || !topic.isInternal));
	};
}
export { matchingTopics, namedTopics };

//# sourceMappingURL=topic-search.js.map