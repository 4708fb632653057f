import '../node-version.mjs';

await import('./picture.ts');
