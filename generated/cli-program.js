import { CliError, exitCodes } from "./client2.js";
import "./output.js";
import { bootstrapServersOf, defaultDirectory, readPid, readState } from "./cluster-processes.js";
import { Option } from "./commander.js";
import { createRequire } from "node:module";
// packages/cli/src/program/options.ts
const kafkaDefault = "localhost:9092";
const clusterVariable = "TRIMARAN_CLUSTER_DIR";
function bootstrapOf(directory = defaultDirectory) {
	try {
		const nodes = readState(directory)?.nodes ?? [];
		return nodes.some(({ id }) => readPid(directory, id) !== null) ? bootstrapServersOf(nodes) : kafkaDefault;
	} catch {
		return kafkaDefault;
	}
}
const wholeNumber = (name, min) => (text) => {
	const value = text.trim() === "" ? NaN : Number(text);
	if (!Number.isInteger(value) || min !== void 0 && value < min) {
		const atLeast = min === void 0 ? "" : ` of at least ${min}`;
		throw new CliError(`${name} must be a whole number${atLeast}, not "${text}".`, exitCodes.usage);
	}
	return value;
};
const collect = (value, previous) => [...previous, value];
const bootstrapOption = () => new Option("-b, --bootstrap-server <host:port,…>", "brokers to ask first; the local cluster unless said otherwise").env("TRIMARAN_BOOTSTRAP_SERVER").default(bootstrapOf(process.env[clusterVariable] ?? ".trimaran/cluster"));
const jsonOption = () => new Option("--json", "print one JSON document");
const directoryOption = () => new Option("--dir <directory>", "where the cluster lives").env(clusterVariable).default(defaultDirectory);
const examples = (...lines) => `\nExamples:\n${lines.map((line) => `  $ ${line}`).join("\n")}\n`;
// packages/cli/src/program/admin.ts
function addAdmin(program) {
	const configs = program.command("configs").description("settings of topics and brokers");
	configs.command("describe").argument("<topic|broker>").argument("<name>", "topic name or broker id").option("--all", "defaults too, not only what was set").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran configs describe topic orders", "trimaran configs describe broker 1 --all")).action(async (kind, name, options) => (await import("./configs.js")).describe(kind, name, options));
	configs.command("alter").argument("<topic|broker>").argument("<name>", "topic name, broker id, or \"default\" for all brokers").option("--set <key=value>", "set a value (repeatable)", collect, []).option("--delete <key>", "back to the default (repeatable)", collect, []).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran configs alter topic orders --set retention.ms=86400000 --delete max.message.bytes")).action(async (kind, name, options) => (await import("./configs.js")).alter(kind, name, options));
	addQuorum(program);
	program.command("elect").description("elect leaders: preferred ones again, or any replica where none of the ISR is alive (may lose records)").addOption(new Option("--type <type>").choices(["preferred", "unclean"]).default("preferred")).option("--topic <topic>", "all its partitions; every topic without it").option("--partition <number>", "one partition of --topic", wholeNumber("--partition", 0)).option("--yes", "do not ask at a terminal before records may be lost").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran elect", "trimaran elect --type unclean --topic orders --partition 3")).action(async (options) => (await import("./elect.js")).elect(options));
}
function addQuorum(program) {
	const quorum = program.command("quorum").description("the metadata quorum: who leads, who votes, and who shall");
	quorum.command("status").description("leader, epoch, high watermark, voters and observers with their lag").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran quorum status", "trimaran quorum status --json")).action(async (options) => (await import("./quorum.js")).status(options));
	quorum.command("add").description("make a node that runs and has caught up a voter").requiredOption("--id <number>", "node id", wholeNumber("--id", 0)).option("--directory-id <uuid>", "of the node's metadata log; the one it runs with, without it").option("--controller <host:port>", "where the other voters reach it; by default what it told them").option("--timeout <ms>", "how long to wait for it to catch up, and for the change", wholeNumber("--timeout", 1), 3e4).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran start -c node-4.properties   # with controller.quorum.bootstrap.servers=host1:9093,host2:9093", "trimaran quorum add --id 4")).action(async (options) => (await import("./quorum-voters.js")).add(options));
	quorum.command("remove").description("take a voter out for good, alive or not; it goes on as an observer until it is added again").requiredOption("--id <number>", "node id", wholeNumber("--id", 0)).option("--directory-id <uuid>", "as quorum status shows it; the one written down, without it").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran quorum remove --id 3", "trimaran quorum remove --id 3 --json")).action(async (options) => (await import("./quorum-voters.js")).remove(options));
}
// packages/cli/src/program/chaos.ts
function addChaos(program) {
	const chaos = program.command("chaos").description("torture a cluster, and tell whether it kept its promises");
	addRun(chaos);
	addCheck(chaos);
}
function scenarioList() {
	const isSource = import.meta.filename.endsWith(".ts");
	const { scenarios } = createRequire(import.meta.url)(isSource ? "../chaos/scenarios/index.ts" : "./chaos.js");
	return scenarios.map(({ name, words }) => `  ${name.padEnd(21)} ${words}`).join("\n");
}
const verdictCodes = "Exit code: 0 every promise was kept, 1 one was broken or nothing can be said";
const runExamples = [
	"trimaran chaos run --scenario leader-kill",
	"trimaran chaos run --scenario mix --duration 600 --seed 7",
	"trimaran chaos run --scenario rolling-restart --dir .trimaran/cluster",
	"trimaran chaos run --scenario partition -b localhost:9092 --hooks deploy/chaos-hooks.sh",
	"trimaran chaos run --scenario leader-kill -b localhost:9092 --kill-command 'docker kill broker-{}' --heal-command 'docker start broker-{}'",
	"trimaran chaos run --scenario stranded-leader --acks 1 --duration 10   # this one must lose",
	"trimaran chaos run --scenario unclean-election --duration 10           # this one too",
	"trimaran chaos run --scenario blackout --override log.flush.interval.messages=9223372036854775807   # and this"
];
function addRun(chaos) {
	const run = chaos.command("run").description("load a cluster, strike it again and again, then tell what was lost").requiredOption("-s, --scenario <name>", "one of the list below, or a file of your own").option("--duration <seconds>", "how long it is struck", wholeNumber("--duration", 1), 60).option("--rate <records/s>", "of all producers together, by a schedule", wholeNumber("--rate", 1), 1e3).option("--seed <number>", "whom it strikes, when and for how long (default: drawn)", wholeNumber("--seed", 0)).addOption(new Option("--acks <acks>", "with 1 records may be lost, and the verdict says which").choices(["all", "1"]).default("all")).option("--partitions <count>", "of the topic whose leaders are struck", wholeNumber("--partitions", 1), 6).option("--producers <count>", "each writes to every partition", wholeNumber("--producers", 1), 2).option("--consumers <count>", "each reads along", wholeNumber("--consumers", 0), 1);
	addClusterOptions(run);
	run.option("--history <file>", "where the history goes (default: chaos-<scenario>-<seed>.jsonl)").addOption(jsonOption()).addHelpText("after", () => `\nScenarios:\n${scenarioList()}\n${examples(...runExamples)}\n${verdictCodes}, 2 wrong usage.\n`).action(async (options) => (await import("./chaos-run.js")).runVerb(options));
}
function addClusterOptions(run) {
	run.option("--nodes <count>", "of the temporary cluster", wholeNumber("--nodes", 1), 3).option("-p, --port <port>", "of the temporary cluster, counted as `cluster up` does", wholeNumber("--port", 1), 29092).option("--override <key=value>", "a setting of its nodes; may be given several times", collect, []).option("--dir <directory>", "strike this cluster of `cluster up` instead").option("-b, --bootstrap-server <host:port,…>", "strike this Kafka cluster instead, by commands of yours").option("--hooks <file>", "a program of yours: \"can\" prints the faults it knows, \"<fault> <node>\" and \"<remedy> <node>\" do it (see deploy/chaos-hooks.sh)").option("--kill-command <command>", "instead of --hooks: takes a node away; {} is its id (leader-kill, controller-kill, all-kill)").option("--heal-command <command>", "brings it back");
}
function addCheck(chaos) {
	chaos.command("check").description("judge a history of what clients did and were told (JSON Lines)").argument("<file>", "as `chaos run` writes it, or any other client").option("--count-acks-1", "records that only a leader acknowledged (acks=1) count as lost, too; nobody promises those, so they are left out without it, and `chaos run --acks 1` counts them").addOption(jsonOption()).addHelpText("after", `${examples("trimaran chaos check history.jsonl", "trimaran chaos check chaos-stranded-leader-7.jsonl --count-acks-1", "trimaran chaos check history.jsonl --json | jq .lost")}\n${verdictCodes}, 2 it is no history.\n`).action(async (file, options) => (await import("./chaos-check.js")).check(file, options));
}
// packages/cli/src/program/cluster.ts
function addCluster(program) {
	const cluster = program.command("cluster").description("a local cluster: one process per node, on this machine");
	addUp(cluster);
	addAdd(cluster);
	addRemove(cluster);
	addStatus(cluster);
	addSingleNode(cluster);
	addRestart(cluster);
	addDown(cluster);
	addBundle(cluster);
}
function addUp(cluster) {
	cluster.command("up").description("start the nodes and say how to connect; Ctrl-C stops them cleanly").option("-n, --nodes <count>", "how many nodes (a cluster that is there keeps its own)", wholeNumber("--nodes", 1), 3).option("-p, --port <port>", "node i listens on port + i − 1, for nodes on + 1000, for HTTP on + 2000", wholeNumber("--port", 1), 9092).addOption(directoryOption()).option("-d, --detach", "leave the nodes running and return").option("-o, --override <key=value>", "a setting for every node (repeatable); it is kept until it is given anew, and a key alone takes it back to its default", collect, []).addOption(jsonOption()).addHelpText("after", examples("trimaran cluster up", "trimaran cluster up --nodes 5 --port 19092 --dir /tmp/five --detach", "trimaran cluster up --override num.io.threads=4    # kept for the next starts", "trimaran cluster up --override num.io.threads      # back to its default")).action(async (options) => (await import("./cluster.js")).up(options));
}
function addAdd(cluster) {
	cluster.command("add").description("start a node more; it holds replicas, and votes in the quorum once it is added there").addOption(directoryOption()).option("-o, --override <key=value>", "a setting for this node (repeatable)", collect, []).addOption(jsonOption()).addHelpText("after", examples("trimaran cluster add", "trimaran quorum add --id 4")).action(async (options) => (await import("./cluster.js")).add(options));
}
function addRemove(cluster) {
	cluster.command("remove").description("take a node out for good: its partitions go to the others, then its vote, its process and its data").argument("<id>", "node id", wholeNumber("the node id", 0)).option("--fewer-copies", "where every other node has a copy already, keep one less").addOption(directoryOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran cluster remove 4")).action(async (id, options) => (await import("./cluster-remove.js")).removeNode(id, options));
}
function addStatus(cluster) {
	cluster.command("status").description("nodes, controller, partitions with leader, ISR, HW and LEO, and what is offline").addOption(directoryOption()).option("-w, --watch [seconds]", "draw it again every second, or every so many").option("--exclude-internal", "leave out topics such as __consumer_offsets").option("--check", "exit code 4 unless every partition serves and has all its replicas in sync").addOption(jsonOption()).addHelpText("after", examples("trimaran cluster status", "trimaran cluster status --watch", "trimaran cluster status --json | jq .controller")).action(async (options) => (await import("./cluster-status.js")).status(options));
}
function addSingleNode(cluster) {
	for (const [name, description] of [
		["kill", "SIGKILL: the node dies without a word"],
		["pause", "SIGSTOP: the node hangs with its connections open"],
		["resume", "SIGCONT: the paused node goes on"],
		["stop", "SIGTERM: controlled shutdown of one node"]
	]) cluster.command(name).description(description).argument("<id>", "node id", wholeNumber("the node id", 0)).addOption(directoryOption()).addOption(jsonOption()).addHelpText("after", examples(`trimaran cluster ${name} 1`)).action(async (id, options) => (await import("./cluster-node.js")).one(name, id, options));
}
function addRestart(cluster) {
	cluster.command("restart").description("start the node again on its data (stops it cleanly first if it runs), and wait until it has every record").argument("[id]", "node id", wholeNumber("the node id", 0)).option("--rolling", "every node in turn, each once the one before it has every record").option("--no-wait", "return as soon as the node serves").addOption(directoryOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran cluster restart 1", "trimaran cluster restart --rolling")).action(async (id, options) => {
		const { one, rollingRestart } = await import("./cluster-node.js");
		if (options.rolling === true && id === void 0) await rollingRestart(options);
		else if (options.rolling !== true && id !== void 0) await one("restart", id, options);
		else throw new CliError("Name one node, or all of them with --rolling.", exitCodes.usage);
	});
}
function addDown(cluster) {
	cluster.command("down").description("stop every node cleanly; the data stays").addOption(directoryOption()).option("--wipe", "remove the data as well").addOption(jsonOption()).addHelpText("after", examples("trimaran cluster down", "trimaran cluster down --dir /tmp/five --wipe")).action(async (options) => (await import("./cluster.js")).down(options));
}
function addBundle(cluster) {
	cluster.command("bundle").description("pack logs, status, metrics and settings of all nodes for a bug report").argument("[file]", "where to", "trimaran-bundle.tar.gz").addOption(directoryOption()).addOption(jsonOption()).action(async (file, options) => (await import("./cluster-bundle.js")).bundle(file, options));
}
// packages/cli/src/program/data.ts
function addProduce(program) {
	program.command("produce").description("one record per line of standard input").argument("<topic>").option("-k, --key-separator <text>", "what stands between key and value").option("-p, --partition <number>", "all to this partition", wholeNumber("--partition", 0)).addOption(new Option("--acks <acks>", "who must have it before it counts").choices([
		"0",
		"1",
		"all"
	]).default("all")).addOption(new Option("--compression <codec>").choices([
		"none",
		"gzip",
		"snappy",
		"lz4",
		"zstd"
	]).default("none")).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("echo hello | trimaran produce orders", "trimaran produce orders --key-separator : < pairs.txt")).action(async (topic, options) => (await import("./produce.js")).produce(topic, options));
}
function addConsume(program) {
	program.command("consume").description("print records as they come, until Ctrl-C or --max-messages").argument("<topic...>").option("--from-beginning", "start at the oldest record (with a group: only where it has committed nothing)").option("-g, --group <id>", "as a member of a consumer group, committing what was printed").option("-p, --partition <number>", "one partition alone", wholeNumber("--partition", 0)).option("--offset <number>", "start there (with --partition)", wholeNumber("--offset", 0)).option("-n, --max-messages <count>", "stop after so many", wholeNumber("--max-messages", 1)).option("-e, --exit-at-end", "stop at the end of every partition").option("--timeout-ms <ms>", "stop when nothing came for so long", wholeNumber("--timeout-ms", 1)).option("-f, --format <format>", "value, key-value, json, or text with %t %p %o %T %k %v \\n \\t", "value").addOption(new Option("--isolation <level>").choices(["read_uncommitted", "read_committed"]).default("read_uncommitted")).addOption(bootstrapOption()).addHelpText("after", examples("trimaran consume orders --from-beginning", "trimaran consume orders --group billing", "trimaran consume orders --partition 2 --offset 1000 -n 10 --format '%p %o %v\\n'")).action(async (names, options) => (await import("./consume.js")).consume(names, options));
}
// packages/cli/src/program/dump-log.ts
function addDumpLog(program) {
	program.command("dump-log").description("what is in a node's files, and what in them is damaged; the node may run").argument("<path...>", "a segment or a file beside it, a partition, or a data directory").option("--print-data", "records with keys, values and headers").option("--deep", "records with their sizes").option("--skip-record-metadata", "records without offsets and timestamps").option("--from-offset <offset>", "begin there", wholeNumber("--from-offset", 0)).option("--max-batches <count>", "stop after so many", wholeNumber("--max-batches", 1)).option("--verify-index-only", "compare the indexes with their logs, and print what differs").option("--index-sanity-check", "the short check of indexes that brokers make at their start").option("--metadata", "the log of the metadata quorum in a node's data directory").option("--json", "print one JSON object a line").addHelpText("after", examples("trimaran dump-log data/orders-0", "trimaran dump-log data/orders-0/00000000000000000000.log --print-data --from-offset 1000", "trimaran dump-log data", "trimaran dump-log data --metadata --json")).action(async (paths, options) => (await import("./dump2.js")).dumpLog(paths, options));
}
// packages/cli/src/program/groups.ts
function addGroups(program) {
	const groups = program.command("groups").description("consumer groups: members, offsets, lag");
	groups.command("list").option("--lag", "also how many records each group is behind").addOption(bootstrapOption()).addOption(jsonOption()).action(async (options) => (await import("./groups.js")).list(options));
	groups.command("describe").argument("<group>").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran groups describe billing")).action(async (group, options) => (await import("./groups.js")).describe(group, options));
	groups.command("reset").description("set the committed offsets of a group that has no members").argument("<group>").option("--topic <topic>", "the topic whose offsets are set").option("--all-topics", "every topic of which the group has committed offsets").addOption(new Option("--to <position>", "earliest, latest, an offset, or a time as in 2026-12-01T10:00").default("earliest")).addOption(new Option("--by <records>", "so many records on, or back if it is negative").argParser(wholeNumber("--by"))).option("--execute", "do it; without it only what would happen is shown").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran groups reset billing --topic orders --to earliest --execute", "trimaran groups reset billing --all-topics --to 2026-12-01T10:00", "trimaran groups reset billing --topic orders --by -100")).action(async (group, options) => (await import("./groups-reset.js")).reset(group, options));
	groups.command("delete").argument("<group...>").addOption(bootstrapOption()).addOption(jsonOption()).action(async (names, options) => (await import("./groups.js")).remove(names, options));
}
// packages/cli/src/program/perf.ts
function addPerf(program) {
	const perf = program.command("perf").description("load a cluster (this one or any Kafka cluster) and measure it");
	addPerfProduce(perf);
	addPerfConsume(perf);
	addPerfEndToEnd(perf);
}
const profileOption = () => new Option("--profile <directory>", "leave CPU profiles of the nodes there (clusters of `trimaran cluster up`)");
const workersOption = () => new Option("--workers <count>", "threads that carry the load").argParser(wholeNumber("--workers", 1)).default(1);
const propertyOption = () => new Option("--producer-property <key=value>", "acks, batch.size, linger.ms, compression.type, enable.idempotence, … (repeatable)").argParser(collect).default([]);
function addPerfProduce(perf) {
	perf.command("produce").description("produce records and tell rate and latency, as kafka-producer-perf-test does").argument("<topic>").option("-n, --num-records <count>", "stop after so many", wholeNumber("--num-records", 1)).option("-t, --throughput <records/s>", "by a schedule, latency counting from when a record was due; -1: as fast as it goes", Number, -1).option("-s, --record-size <bytes>", "random letters (default: 1024)", wholeNumber("--record-size", 1)).option("--payload-file <file>", "a value per line, taken in turn").addOption(propertyOption()).option("--producers <count>", "each with its own connections and producer id", wholeNumber("--producers", 1), 1).addOption(workersOption()).option("--duration <seconds>", "stop after so long", wholeNumber("--duration", 1)).option("--warm-up <seconds>", "not counted in the closing line", wholeNumber("--warm-up", 0), 0).addOption(profileOption()).addOption(directoryOption()).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran perf produce orders --num-records 1000000 --record-size 1024", "trimaran perf produce orders --duration 30 --throughput 1000 --producer-property linger.ms=5", "trimaran perf produce orders --duration 10 --producer-property compression.type=lz4 --profile /tmp/profiles")).action(async (topic, options) => (await import("./perf3.js")).perfProduce(topic, options));
}
function addPerfConsume(perf) {
	perf.command("consume").description("read records and tell the rate, as kafka-consumer-perf-test does").argument("<topic...>").option("-n, --messages <count>", "stop after so many", wholeNumber("--messages", 1)).option("-g, --group <id>", "as a group; alone and by assignment without it").option("--members <count>", "of the group", wholeNumber("--members", 1), 1).addOption(workersOption()).option("--duration <seconds>", "stop after so long", wholeNumber("--duration", 1)).option("--from-beginning", "start at the oldest record; without --messages and --duration, to the end of every partition").addOption(profileOption()).addOption(directoryOption()).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran perf consume orders --from-beginning", "trimaran perf consume orders --group billing --members 3 --messages 1000000 --from-beginning")).action(async (topics, options) => (await import("./perf3.js")).perfConsume(topics, options));
}
function addPerfEndToEnd(perf) {
	perf.command("e2e").description("produce by a schedule, read it back, and tell both latencies").argument("<topic>").option("-t, --throughput <records/s>", "how many are due each second", wholeNumber("--throughput", 1), 100).option("-n, --num-records <count>", "stop after so many (default: 10 seconds of them)", wholeNumber("--num-records", 1)).option("-s, --record-size <bytes>", "size of the values", wholeNumber("--record-size", 16), 100).addOption(propertyOption()).option("--duration <seconds>", "stop after so long", wholeNumber("--duration", 1)).option("--warm-up <seconds>", "not counted", wholeNumber("--warm-up", 0), 0).addOption(profileOption()).addOption(directoryOption()).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran perf e2e orders", "trimaran perf e2e orders --throughput 10000 --num-records 100000 --record-size 1024 --warm-up 5")).action(async (topic, options) => (await import("./perf3.js")).perfEndToEnd(topic, options));
}
// packages/cli/src/program/reassign.ts
function addReassign(program) {
	program.command("reassign").description("move partitions to other brokers; files are those of kafka-reassign-partitions. Waits until they are there").argument("[topic...]").option("--partition <number>", "one partition of the topic", wholeNumber("--partition", 0)).option("--replicas <ids>", "where it is to be, as in 2,3,1: the first one is to lead").option("-f, --file <file>", "many at once: {\"version\":1,\"partitions\":[{topic,partition,replicas}]}").option("--execute", "move them (this is what it does unless told otherwise)").option("--no-wait", "begin and return").option("--disallow-replication-factor-change", "refuse what has more or fewer replicas than now").option("--verify", "tell how far --file, or the partition, is; exit code 4 until all are there").option("--list", "tell everything that is on the move").option("--cancel", "back to where it was: --file, topics, a partition, or all that moves").option("--generate", "print a file that spreads the topics evenly over --brokers; move nothing").option("--brokers <ids>", "for --generate: brokers to use, as in 1,2,3").option("--replication-factor <number>", "for --generate: other than now", wholeNumber("--replication-factor", 1)).addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran reassign orders --partition 0 --replicas 2,3,1", "trimaran reassign orders --partition 0 --verify --replicas 2,3,1", "trimaran reassign --generate orders payments --brokers 2,3,4 > plan.json", "trimaran reassign --file plan.json --no-wait", "trimaran reassign --verify --file plan.json", "trimaran reassign --list", "trimaran reassign --cancel orders")).action(async (topics, options) => (await import("./reassign2.js")).reassign(topics, options));
}
// packages/cli/src/program/scripts.ts
function addScripts(program) {
	program.command("scripts").description("write Kafka's scripts (kafka-topics.sh and the others) into a directory").argument("<directory>").addHelpText("after", examples("trimaran scripts kafka/bin", "PATH=$PATH:$PWD/kafka/bin")).action(async (directory) => (await import("./write.js")).writeScripts(directory));
	program.command("script").description("run one of Kafka's scripts with Kafka's options").argument("<name>").argument("[arguments...]").addHelpText("after", examples("trimaran script kafka-topics.sh --list"));
}
// packages/cli/src/program/start.ts
function addStart(program) {
	program.command("start").description("run one node in this process, from a server.properties file and the environment").option("-c, --config <file>", "server.properties; without it a single combined node").option("-o, --override <key=value>", "a setting that wins over the file (repeatable)", collect, []).addHelpText("after", examples("trimaran start", "trimaran start --config config/server.properties", "KAFKA_NODE_ID=2 trimaran start -o log.dirs=/var/lib/trimaran")).action(async (options) => (await import("./start.js")).start(options));
}
// packages/cli/src/program/topics.ts
function addTopics(program) {
	const topics = program.command("topics").description("create, list, describe, change and delete topics");
	addCreate(topics);
	addQueries(topics);
	addChanges(topics);
}
function addCreate(topics) {
	topics.command("create").argument("<name...>").option("--partitions <count>", "how many partitions (the cluster's default without it)", wholeNumber("--partitions", 1)).option("--replication-factor <count>", "copies of each partition (the cluster's default without it)", wholeNumber("--replication-factor", 1)).option("--replica-assignment <1:2,2:3>", "brokers of each partition, in order, the preferred leader first").option("--config <key=value>", "a setting of the topic (repeatable)", collect, []).option("--if-not-exists", "no error when it is there").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran topics create orders --partitions 6 --replication-factor 3", "trimaran topics create log --config retention.ms=3600000")).action(async (names, options) => (await import("./topics2.js")).create(names, options));
}
function addQueries(topics) {
	topics.command("list").option("--exclude-internal", "leave out topics such as __consumer_offsets").option("--size", "with the room that they take, and how full the disks are").addOption(bootstrapOption()).addOption(jsonOption()).action(async (options) => (await import("./topics2.js")).list(options));
	topics.command("describe").argument("[name...]").option("--unavailable-partitions", "only partitions without a leader").option("--under-replicated-partitions", "only partitions with a replica out of the ISR").addOption(bootstrapOption()).addOption(jsonOption()).addHelpText("after", examples("trimaran topics describe orders", "trimaran topics describe --under-replicated-partitions")).action(async (names, options, command) => {
		const typedBootstrapServer = command.getOptionValueSource("bootstrapServer") === "cli" ? options.bootstrapServer : null;
		await (await import("./topics2.js")).describe(names, {
			...options,
			typedBootstrapServer
		});
	});
}
function addChanges(topics) {
	topics.command("alter").argument("<name>").requiredOption("--partitions <count>", "the new total; it can only grow", wholeNumber("--partitions", 1)).addOption(bootstrapOption()).addOption(jsonOption()).action(async (name, options) => (await import("./topics2.js")).alter(name, options));
	topics.command("delete").argument("<name...>").option("--if-exists", "no error when it is not there").addOption(bootstrapOption()).addOption(jsonOption()).action(async (names, options) => (await import("./topics2.js")).remove(names, options));
}
export { addAdmin, addChaos, addCluster, addConsume, addDumpLog, addGroups, addPerf, addProduce, addReassign, addScripts, addStart, addTopics, bootstrapOf };

//# sourceMappingURL=cli-program.js.map