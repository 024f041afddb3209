import { CliError } from "./tool.js";
// packages/cli/src/scripts/data/share-consumer.ts
const shareConsumer = {
	purpose: "Share groups are not supported.",
	takesAnything: true,
	options: {},
	run: async () => {
		throw new CliError("Share groups (KIP-932) are not supported; a consumer group reads the topic.");
	}
};
export { shareConsumer };

//# sourceMappingURL=share-consumer.js.map