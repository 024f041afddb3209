import "./supported.js";
import { afterAll, beforeAll, expect, test as test$1 } from "@jest/globals";
import { HostLender, lendingTests } from "./lending-tests.js";
// packages/cluster/src/testkit/jest.ts
const tests = lendingTests({
	test: test$1,
	beforeAll,
	afterAll
}, new HostLender());
const test = tests.test;
const testWith = tests.testWith;
export { expect, test, testWith };

//# sourceMappingURL=jest.js.map