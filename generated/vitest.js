import "./supported.js";
import { beforeAll, expect, test as test$1 } from "vitest";
import { loadMsMax, openLender, waitWithin } from "./lending-tests.js";
// packages/cluster/src/testkit/vitest.ts
const lender = openLender(() => import("./pool.js"));
beforeAll(() => lender.load(), loadMsMax);
const lending = test$1.extend({ lender: [async ({}, use) => {
	await use(lender);
	await lender.close();
}, { scope: "worker" }] });
const testWith = (options) => {
	lender.announce(options);
	return lending.extend({ cluster: async ({ lender, task }, use) => {
		const loan = await lender.lend(options, waitWithin(task.timeout));
		try {
			await use(loan.cluster);
		} finally {
			await loan.end();
		}
	} });
};
const test = testWith({});
export { expect, test, testWith };

//# sourceMappingURL=vitest.js.map