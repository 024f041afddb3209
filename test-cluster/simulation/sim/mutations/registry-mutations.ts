import { at, type Edit, type Mutation, testIn } from './mutation.ts'

const inRegistry = (rule: string, edit: Edit): Mutation => ({
  row: null,
  rule,
  edits: [edit],
  focus: 'registry',
})
const storeTest = testIn('registry/test/store.ci.test.ts')

export const registryMutations = {
  schemaAppendUnconditional: inRegistry(
    'a registry appends a change although another writer came first',
    at('registry/src/store/schema-topic.ts')('...conditionalAppendFields(offset),', ''),
  ),
  schemaDuplicateTrusted: inRegistry(
    "a registry takes another writer's batch for its own",
    at('registry/src/store/schema-store.ts')(
      'this.#pending?.id.equals(header.value)',
      'this.#pending',
    ),
  ),
  highestSchemaIdForgotten: {
    ...inRegistry(
      'the ID of a permanently deleted schema is reused after compaction',
      at('registry/src/core/deletes.ts')('highestIdRecord(state.highestId), ', ''),
    ),
    test: testIn('registry/test/identity.ci.test.ts')(
      'the topic alone preserves the highest deleted ID (E1)',
    ),
  },
  schemaIdFloorIgnored: {
    ...inRegistry(
      'schema IDs are reused after the schemas topic is lost',
      at('controller/src/schema-id-updates.ts')('Math.max(storedFloor, highestId)', 'highestId'),
    ),
    test: storeTest(
      'an ID is not reused although the topic and every copy in memory are gone (E1)',
    ),
  },
  deposedLeaderTrusted: {
    ...inRegistry(
      'a registry reads from a deposed leader, and reports a schema as missing',
      at('registry/src/store/topic-reader.ts')('await this.#topic.confirmLeader(location)', ''),
    ),
    test: storeTest('a node that may have missed a write does not report it as missing (E4)'),
  },
  appendOffsetUnchecked: {
    ...inRegistry(
      'a leader relies on the producer ID alone for a conditional append',
      at('log/src/appending.ts')('!mayAppendAt(incomingHeader, state.logEndOffset)', 'false'),
    ),
    test: testIn('log/test/producers.test.ts')(
      'a conditional batch is appended only at its offset',
    ),
  },
} as const satisfies Record<string, Mutation>
