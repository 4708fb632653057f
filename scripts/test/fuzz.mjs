import '../node-version.mjs';

await import('./fuzz.ts');
