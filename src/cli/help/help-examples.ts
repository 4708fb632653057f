type Example = readonly [purpose: string, ...lines: string[]];

/** The examples at the end of each help, by command. A test parses each of them. */
const examples: Readonly<Record<string, readonly Example[]>> = {
  whitewater: [
    ['Open the playground in your browser', 'whitewater play'],
    ['Start a cluster that other machines and phones can join', 'whitewater host'],
    ['Examine your own Raft', 'whitewater test raft.ts'],
    ['Show the options and examples of a command', 'whitewater help cluster'],
  ],
  'whitewater play': [['Open the playground on another port', 'whitewater play --port 5174']],
  'whitewater host': [['Start three nodes here, and print the invitation', 'whitewater host --nodes 3']],
  'whitewater leave': [['Leave the cluster that this machine has joined', 'whitewater leave']],
  'whitewater join': [
    ['Join with the link that whitewater host printed', 'whitewater join "http://192.168.1.20:4101/#join=SECRET"'],
  ],
  'whitewater cluster': [
    ['Start three nodes that keep their data', 'whitewater cluster --nodes 3 --data my-data'],
    ['Start etcd, and break it in the playground', 'whitewater cluster --engine etcd'],
  ],
  'whitewater init': [
    ['Configure a node on each of three machines', 'whitewater init 10.0.0.1 10.0.0.2 10.0.0.3'],
    ['Configure three local nodes whose links you can cut', 'whitewater init 127.0.0.1 127.0.0.1 127.0.0.1 --faults'],
  ],
  'whitewater serve': [
    ['Write cluster.yml once, and copy it to each machine', 'whitewater init 10.0.0.1 10.0.0.2 10.0.0.3'],
    ['Run this on each machine', 'whitewater serve'],
  ],
  'whitewater put': [['Set greeting to hello', 'whitewater put greeting hello']],
  'whitewater get': [
    ['Read the latest value', 'whitewater get greeting'],
    ['Read the copy of one node, even without a leader', 'whitewater get greeting --via stale --url 127.0.0.1:4102'],
  ],
  'whitewater keys': [['List the keys that start with user/', 'whitewater keys user/']],
  'whitewater del': [['Delete greeting', 'whitewater del greeting']],
  'whitewater append': [['Change "hello" to "hello, world"', 'whitewater append greeting ", world"']],
  'whitewater cas': [
    ['Create count, unless it exists', 'whitewater cas count none 1'],
    ['Set it to 2 only if it is still 1', 'whitewater cas count 1 2'],
  ],
  'whitewater shell': [['Kill the leader from a script', 'echo "kill leader" | whitewater shell']],
  'whitewater status': [['Show the nodes of the cluster in cluster.yml', 'whitewater status --config cluster.yml']],
  'whitewater member': [
    ['Swap n3 for a new node', 'whitewater member add n4', 'whitewater member remove n3'],
    ['Show the options of a subcommand', 'whitewater member add --help'],
  ],
  'whitewater member list': [['Show the role and address of each member', 'whitewater member list']],
  'whitewater member add': [
    ['Add a voter', 'whitewater member add n4'],
    ['Add a node that receives the log but does not vote', 'whitewater member add n5 --learner'],
  ],
  'whitewater member replace': [['Re-admit n3 after it started with an empty folder', 'whitewater member replace n3']],
  'whitewater member remove': [['Remove n3 from the cluster', 'whitewater member remove n3']],
  'whitewater member promote': [['Give the learner n5 a vote', 'whitewater member promote n5']],
  'whitewater member demote': [['Keep n5 as a member without a vote', 'whitewater member demote n5']],
  'whitewater transfer': [['Make n2 the leader', 'whitewater transfer n2']],
  'whitewater snapshot': [['Compact the log of the node on port 4102', 'whitewater snapshot --url 127.0.0.1:4102']],
  'whitewater watch': [['Print recent events, and then new ones', 'whitewater watch --recent']],
  'whitewater attach': [
    ['Watch the etcd on this machine, with its log', 'whitewater attach --etcd http://127.0.0.1:2379 --journal etcd'],
  ],
  'whitewater dump': [
    ['Write the files to the folder my-dump', 'whitewater dump my-dump'],
    ['Read the folder of a stopped node', 'whitewater dump --data data/n1'],
  ],
  'whitewater backup': [['Save all keys to store.backup', 'whitewater backup store.backup']],
  'whitewater restore': [['Create a data folder from a backup', 'whitewater restore store.backup --into new-data']],
  'whitewater recover': [
    ['Compare the remaining folders', 'whitewater recover my-data'],
    ['Create a new cluster from the best one', 'whitewater recover my-data --into new-data'],
  ],
  'whitewater export-keys': [['Save the transactions to a file', 'whitewater export-keys > keys.ndjson']],
  'whitewater test': [
    ['Examine a class in TypeScript or JavaScript', 'whitewater test raft.ts'],
    ['Examine an unchanged solution of the Go lab of MIT 6.5840', 'whitewater test 6.5840/src'],
    ['Examine any program that speaks the protocol as JSON lines', 'whitewater test -- python3 raft.py'],
    ["Examine an unchanged node for Maelstrom's lin-kv, in real time", 'whitewater test --maelstrom -- ./node'],
    ['Run one stage', 'whitewater test raft.ts --only crashes'],
    ['Run again after each change, with pictures in the browser', 'whitewater test raft.ts --watch'],
  ],
  'whitewater open': [
    ['Explain several logs', 'whitewater open logs/*.log'],
    ['On a Linux server, explain the last lines of its log', 'journalctl -u etcd -n 200 | whitewater open -'],
    ['Write a report with pseudonyms from a folder of logs', 'whitewater open logs --redact --html report.html'],
  ],
  'whitewater check': [
    ['Check the trace of your own Raft', 'whitewater check trace.ndjson'],
    ['Check a Jepsen history whose keys start at 0', 'whitewater check history.edn --initial 0'],
    ['Mark the links that students have handed in', 'whitewater check task.yaml links.csv'],
  ],
  'whitewater export': [['Write a report of a saved run', 'whitewater export run.json -o report.html']],
  'whitewater analyze': [
    ['Ask about the logs of five nodes', 'echo "1 2 4 | 1 2 | 1 2 | 1 | 1 3" | whitewater analyze -'],
  ],
  'whitewater lab': [
    ['Compare your election timeout with others', 'whitewater lab timeouts --timeout 200-400 --latency 10'],
    ['Find the best region for the leader', 'whitewater lab regions --regions London,Madrid,Tokyo'],
  ],
  'whitewater maelstrom': [['Run a node that keeps its data on disk', 'whitewater maelstrom --data my-data']],
  'whitewater completion': [['Complete commands in the current bash', 'source <(whitewater completion bash)']],
};

/** The examples of a command, such as `whitewater member add`, in a form that can be pasted into a shell. */
export function formatExamples(command: string): string {
  const blocks = (examples[command] ?? []).map(([purpose, ...lines]) => [`  # ${purpose}`, ...lines].join('\n  '));
  return `\n${blocks.length === 1 ? 'Example' : 'Examples'}:\n${blocks.join('\n\n')}`;
}
