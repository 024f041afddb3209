import { errorCodes, errorInfo } from "./common.js";
import "./protocol.js";
import { messageOf } from "./output2.js";
// packages/cli/src/scripts/errors.ts
const exceptions = {
	[errorCodes.UNKNOWN_SERVER_ERROR]: "UnknownServerException",
	[errorCodes.REQUEST_TIMED_OUT]: "TimeoutException",
	[errorCodes.TOPIC_ALREADY_EXISTS]: "TopicExistsException",
	[errorCodes.INVALID_CONFIG]: "InvalidConfigurationException",
	[errorCodes.NON_EMPTY_GROUP]: "GroupNotEmptyException"
};
const messages = {
	[errorCodes.UNKNOWN_TOPIC_OR_PARTITION]: "This server does not host this topic-partition.",
	[errorCodes.GROUP_ID_NOT_FOUND]: "The group id does not exist.",
	[errorCodes.NON_EMPTY_GROUP]: "The group is not empty.",
	[errorCodes.GROUP_SUBSCRIBED_TO_TOPIC]: "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it."
};
var Refusal = class extends Error {
	name = "Refusal";
	errorCode;
	constructor(errorCode, message) {
		super(message || messages[errorCode] || errorInfo(errorCode).text);
		this.errorCode = errorCode;
	}
	get asException() {
		const name = errorInfo(this.errorCode).name.toLowerCase().replace(/_exception$/, "").replaceAll(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase());
		return `org.apache.kafka.common.errors.${exceptions[this.errorCode] ?? `${name}Exception`}: ${this.message}`;
	}
};
const refusalOf = ({ errorCode, errorMessage }) => new Refusal(errorCode, errorMessage);
function throwIfRefused(outcome) {
	if (outcome.errorCode !== errorCodes.NONE) throw refusalOf(outcome);
}
const exceptionText = (error) => error instanceof Refusal ? error.asException : messageOf(error);
export { Refusal, exceptionText, refusalOf, throwIfRefused };

//# sourceMappingURL=errors.js.map