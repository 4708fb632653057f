// Every program here imports this first, so that an old Node.js gives a clear message and not a stack trace.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 6)) {
  console.error(`Whitewater needs Node.js 26.6 or newer; this is ${process.versions.node}.`);
  process.exit(1);
}
