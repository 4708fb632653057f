import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findPictureUrl, linkPreview } from '../../scripts/build/link-preview.ts';

async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-preview-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

async function buildPage(siteUrl: string | undefined): Promise<string> {
  const root = await createFolder();
  await writeFile(join(root, 'index.html'), '<html><head></head></html>');
  await build({ root, configFile: false, logLevel: 'error', plugins: [linkPreview(siteUrl)] });
  return readFile(join(root, 'dist/index.html'), 'utf8');
}

describe('The preview picture of shared links', () => {
  it.each([
    ['https://example.org', 'https://example.org/preview.png'],
    ['https://example.org/raft', 'https://example.org/raft/preview.png'],
    ['https://example.org/raft/', 'https://example.org/raft/preview.png'],
    ['http://example.org:8080/raft/index.html', 'http://example.org:8080/raft/preview.png'],
  ])('of %s is at %s', (siteUrl, url) => {
    expect(findPictureUrl(siteUrl)).toEqual({ url });
  });

  it.each([
    'example.org',
    '/raft/',
    'ftp://example.org',
    'https://',
    'https://a:b@example.org',
    'https://example.org/#/learn',
  ])('has no address below "%s"', (siteUrl) => {
    expect(findPictureUrl(siteUrl)).toHaveProperty('error');
  });

  it('is named in the tags of Open Graph and Twitter', async () => {
    const html = await buildPage('https://example.org/raft');
    expect(html).toContain('<meta property="og:image" content="https://example.org/raft/preview.png">');
    expect(html).toContain('<meta name="twitter:image" content="https://example.org/raft/preview.png">');
  });

  it.each([undefined, ''])('is not named if SITE_URL is %j', async (siteUrl) => {
    expect(await buildPage(siteUrl)).not.toContain('image');
  });

  it('ends the build with one sentence if SITE_URL is no address', async () => {
    const args = ['node_modules/vite/bin/vite.js', 'build', '--outDir', await createFolder()];
    const env = { ...process.env, SITE_URL: 'example.org' };
    expect(spawnSync(process.execPath, args, { env, encoding: 'utf8' })).toMatchObject({
      status: 1,
      stderr: 'SITE_URL must be the address of the site, such as https://example.org/raft/, but is "example.org".\n',
    });
  });
});
