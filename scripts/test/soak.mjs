import '../node-version.mjs';

await import('./soak.ts');
