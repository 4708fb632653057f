// Every program here imports this first, so that an old Node.js gives a clear message and not a stack trace.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  console.error(`Whitewater needs Node.js 20.19 or newer; this is ${process.versions.node}.`);
  process.exit(1);
}
