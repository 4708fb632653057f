import { posix } from 'node:path';
import type { LabModule } from './find-lab.ts';
import deadlock from './go/deadlock/deadlock.go?raw';
import labgob from './go/labgob/labgob.go?raw';
import labrpc from './go/labrpc/labrpc.go?raw';
import raftapi from './go/raftapi/raftapi.go?raw';
import spares from './go/spares/spares.go?raw';
import persister from './go/tester1/persister.go?raw';
import tester from './go/tester1/tester.go?raw';
import bridge from './go/whitewater/bridge/bridge.go?raw';
import decode from './go/whitewater/bridge/decode.go?raw';
import disk from './go/whitewater/bridge/disk.go?raw';
import flaws from './go/whitewater/bridge/flaws.go?raw';
import json from './go/whitewater/bridge/json.go?raw';
import loops from './go/whitewater/bridge/loops.go?raw';
import places from './go/whitewater/bridge/places.go?raw';
import rpc from './go/whitewater/bridge/rpc.go?raw';
import hold from './go/whitewater/service/hold.go?raw';
import methods from './go/whitewater/service/methods.go?raw';
import picture from './go/whitewater/service/picture.go?raw';
import service from './go/whitewater/service/service.go?raw';
import snapshots from './go/whitewater/service/snapshots.go?raw';
import watch from './go/whitewater/service/watch.go?raw';

/** Our Go packages by their roles, each with its files. They import each other from the module `lab`. */
type Packages = ReadonlyMap<string, Readonly<Record<string, string>>>;

/** They replace the person's packages. */
export const standIns: Packages = new Map(
  Object.entries({
    'go-deadlock': { deadlock },
    labgob: { labgob },
    labrpc: { labrpc },
    tester1: { tester },
    'whitewater/bridge': { bridge, decode, disk, flaws, json, loops, places, rpc },
    'whitewater/service': { hold, methods, picture, service, snapshots, watch },
  }),
);

/** They are used only if the person has no such package. */
export const fallbacks: Packages = new Map([['raftapi', { raftapi }]]);

export const sparePersister: string = persister;
export const spareNames: string = spares;

/** `testing.Verbose` panics unless the flags are read, as `go test` does. `literals` are arguments of `Make`, by their places. */
export function mainFor(
  { name, raft, make }: LabModule,
  importsTesting: boolean,
  literals: ReadonlyMap<number, string>,
): string {
  const values = [...literals].map(([place, literal]) => `${place}: ${literal}`).join(', ');
  return `package main
import raft "${posix.join(name, raft)}"
import "${name}/whitewater/service"
${importsTesting ? 'import ("flag"; "testing")\nfunc init() { testing.Init(); flag.Parse() }' : ''}
func main() { service.Run("${make}", raft.${make}, []interface{}{${values}}) }
`;
}
