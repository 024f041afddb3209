import type { Command } from 'commander'
import { UsageError } from '@trimaran/common/tool'
import { collect, directoryOption, examples, jsonOption, wholeNumber } from './options.ts'

export function addCluster(program: Command): void {
  const cluster = program
    .command('cluster')
    .description('a local cluster: one process per node, on this machine')
  addUp(cluster)
  addAdd(cluster)
  addRemove(cluster)
  addStatus(cluster)
  addSingleNode(cluster)
  addRestart(cluster)
  addDown(cluster)
  addBundle(cluster)
}

function addUp(cluster: Command): void {
  cluster
    .command('up')
    .description('start the nodes and say how to connect; Ctrl-C stops them cleanly')
    .option(
      '-n, --nodes <count>',
      'how many nodes (a cluster that is there keeps its own)',
      wholeNumber('--nodes', 1),
      3,
    )
    .option(
      '-p, --port <port>',
      'node i listens on port + i − 1, for nodes on + 1000, for HTTP on + 2000',
      wholeNumber('--port', 1),
      9092,
    )
    .addOption(directoryOption())
    .option('-d, --detach', 'leave the nodes running and return')
    .option(
      '-o, --override <key=value>',
      'a setting for every node (repeatable); it is kept until it is given anew, and a key alone takes it back to its default',
      collect,
      [],
    )
    .addOption(jsonOption())
    .addHelpText(
      'after',
      examples(
        'trimaran cluster up',
        'trimaran cluster up --nodes 5 --port 19092 --dir /tmp/five --detach',
        'trimaran cluster up --override num.io.threads=4    # kept for the next starts',
        'trimaran cluster up --override num.io.threads      # back to its default',
      ),
    )
    .action(async options => (await import('../commands/cluster.ts')).up(options))
}

function addAdd(cluster: Command): void {
  cluster
    .command('add')
    .description(
      'start a node more; it holds replicas, and votes in the quorum once it is added there',
    )
    .addOption(directoryOption())
    .option('-o, --override <key=value>', 'a setting for this node (repeatable)', collect, [])
    .addOption(jsonOption())
    .addHelpText('after', examples('trimaran cluster add', 'trimaran quorum add --id 4'))
    .action(async options => (await import('../commands/cluster.ts')).add(options))
}

function addRemove(cluster: Command): void {
  cluster
    .command('remove')
    .description(
      'take a node out for good: its partitions go to the others, then its vote, its process and its data',
    )
    .argument('<id>', 'node id', wholeNumber('the node id', 0))
    .option('--fewer-copies', 'where every other node has a copy already, keep one less')
    .addOption(directoryOption())
    .addOption(jsonOption())
    .addHelpText('after', examples('trimaran cluster remove 4'))
    .action(async (id: number, options) =>
      (await import('../commands/cluster-remove.ts')).removeNode(id, options),
    )
}

function addStatus(cluster: Command): void {
  cluster
    .command('status')
    .description('nodes, controller, partitions with leader, ISR, HW and LEO, and what is offline')
    .addOption(directoryOption())
    .option('-w, --watch [seconds]', 'draw it again every second, or every so many')
    .option('--exclude-internal', 'leave out topics such as __consumer_offsets')
    .option('--check', 'exit code 4 unless every partition serves and has all its replicas in sync')
    .addOption(jsonOption())
    .addHelpText(
      'after',
      examples(
        'trimaran cluster status',
        'trimaran cluster status --watch',
        'trimaran cluster status --json | jq .controller',
      ),
    )
    .action(async options => (await import('../commands/cluster-status.ts')).status(options))
}

function addSingleNode(cluster: Command): void {
  const each: readonly (readonly [string, string])[] = [
    ['kill', 'SIGKILL: the node dies without a word'],
    ['pause', 'SIGSTOP: the node hangs with its connections open'],
    ['resume', 'SIGCONT: the paused node goes on'],
    ['stop', 'SIGTERM: controlled shutdown of one node'],
  ]
  for (const [name, description] of each) {
    cluster
      .command(name)
      .description(description)
      .argument('<id>', 'node id', wholeNumber('the node id', 0))
      .addOption(directoryOption())
      .addOption(jsonOption())
      .addHelpText('after', examples(`trimaran cluster ${name} 1`))
      .action(async (id: number, options) =>
        (await import('../commands/cluster-node.ts')).one(name, id, options),
      )
  }
}

function addRestart(cluster: Command): void {
  cluster
    .command('restart')
    .description(
      'start the node again on its data (stops it cleanly first if it runs), and wait until it has every record',
    )
    .argument('[id]', 'node id', wholeNumber('the node id', 0))
    .option('--rolling', 'every node in turn, each once the one before it has every record')
    .option('--no-wait', 'return as soon as the node serves')
    .addOption(directoryOption())
    .addOption(jsonOption())
    .addHelpText(
      'after',
      examples('trimaran cluster restart 1', 'trimaran cluster restart --rolling'),
    )
    .action(async (id: number | undefined, options) => {
      const { one, rollingRestart } = await import('../commands/cluster-node.ts')
      if (options.rolling === true && id === undefined) await rollingRestart(options)
      else if (options.rolling !== true && id !== undefined) await one('restart', id, options)
      else throw new UsageError('Name one node, or all of them with --rolling.')
    })
}

function addDown(cluster: Command): void {
  cluster
    .command('down')
    .description('stop every node cleanly; the data stays')
    .addOption(directoryOption())
    .option('--wipe', 'remove the data as well')
    .addOption(jsonOption())
    .addHelpText(
      'after',
      examples('trimaran cluster down', 'trimaran cluster down --dir /tmp/five --wipe'),
    )
    .action(async options => (await import('../commands/cluster.ts')).down(options))
}

function addBundle(cluster: Command): void {
  cluster
    .command('bundle')
    .description('pack logs, status, metrics and settings of all nodes for a bug report')
    .argument('[file]', 'where to', 'trimaran-bundle.tar.gz')
    .addOption(directoryOption())
    .addOption(jsonOption())
    .action(async (file: string, options) =>
      (await import('../commands/cluster-bundle.ts')).bundle(file, options),
    )
}
