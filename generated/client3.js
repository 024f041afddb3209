import { errorCodes, errorInfo } from "./common.js";
import { RetriableError, outcomeText, withClient as withClient$1 } from "./client2.js";
import { CliError } from "./tool.js";
import "./protocol.js";
// packages/cli/src/admin/client.ts
const tellSilence = (request) => {
	process.stderr.write(`No answer to ${request} yet. A cluster without a majority of its voters changes nothing; trimaran cluster status, or GET /healthz of a node, says what is wrong.
`);
};
const withClient = (options, work) => withClient$1({
	...options,
	onSilence: tellSilence
}, work);
const adminTimeoutMs = 3e4;
const answerTimeoutMs = 35e3;
function requireSuccess({ errorCode, errorMessage }) {
	if (errorCode !== errorCodes.NONE) throw new CliError(outcomeText(errorCode, errorMessage));
}
function retryUnlessSuccess({ errorCode, errorMessage }) {
	if (errorCode === errorCodes.NONE) return;
	throw new RetriableError(outcomeText(errorCode, errorMessage), errorInfo(errorCode).retriable);
}
export { adminTimeoutMs, answerTimeoutMs, requireSuccess, retryUnlessSuccess, withClient };

//# sourceMappingURL=client3.js.map