import { apis } from "./protocol.js";
// packages/cli/src/admin/configs.ts
const resourceTypes = {
	topics: 2,
	brokers: 4
};
const configSources = {
	topic: 1,
	broker: 2,
	allBrokers: 3,
	file: 4,
	default: 5
};
const operations = {
	set: 0,
	delete: 1
};
const topicResource = (resourceName) => ({
	resourceType: resourceTypes.topics,
	resourceName
});
const brokerResource = (resourceName) => ({
	resourceType: resourceTypes.brokers,
	resourceName
});
function ownSourceOf({ resourceType, resourceName }) {
	if (resourceType === resourceTypes.topics) return configSources.topic;
	return resourceName === "" ? configSources.allBrokers : configSources.broker;
}
async function describeConfigs(broker, resources, { keys, includeSynonyms = false } = {}) {
	const { results } = await broker.request(apis.describeConfigs, {
		resources: resources.map((each) => ({
			...each,
			configurationKeys: keys ?? null
		})),
		includeSynonyms,
		includeDocumentation: false
	});
	return results;
}
async function alterConfigs(broker, resources, changes) {
	const configs = changes.map(([name, value]) => ({
		name,
		value,
		configOperation: value === null ? operations.delete : operations.set
	}));
	const request = {
		resources: resources.map((each) => ({
			...each,
			configs
		})),
		validateOnly: false
	};
	return (await broker.request(apis.incrementalAlterConfigs, request)).responses;
}
const toDefault = (key) => [key, null];
export { alterConfigs, brokerResource, configSources, describeConfigs, ownSourceOf, resourceTypes, toDefault, topicResource };

//# sourceMappingURL=configs.js.map