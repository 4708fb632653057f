// Every entry point imports this first, so that an old Node.js gives a clear message and not a stack trace. An entry point is JavaScript,
// and loads TypeScript only with `import()`, because Node.js reads all static imports before it runs the first.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 26 || (major === 26 && minor < 6)) {
  console.error(`Whitewater needs Node.js 26.6 or newer; this is ${process.versions.node}.`);
  process.exit(1);
}
if (process.features.typescript === false) {
  console.error(
    'Whitewater needs a Node.js that runs TypeScript; this one is built without that, or has it turned off.',
  );
  process.exit(1);
}
