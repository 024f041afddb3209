import "./supported.js";
import { after, before, test as test$1 } from "node:test";
import { openLender, runWith } from "./lending-tests.js";
// packages/cluster/src/testkit/node-test.ts
const defaultTestMs = 3e4;
const lender = openLender(() => import("./pool.js"));
before(() => lender.load());
after(() => lender.close());
const testWith = (options) => {
	lender.announce(options);
	return (name, ...rest) => {
		const [testOptions, body] = rest.length === 1 ? [{}, rest[0]] : rest;
		const testMs = Math.min(testOptions.timeout ?? defaultTestMs, defaultTestMs);
		return test$1(name, testOptions, (context) => runWith({
			lender,
			options,
			testMs
		}, ({ cluster }) => body({
			cluster,
			context
		})));
	};
};
const test = testWith({});
export { test, testWith };

//# sourceMappingURL=node-test.js.map