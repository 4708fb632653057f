import type { Plugin } from 'vite';

export const PICTURE = { file: 'preview.png', width: 1200, height: 630 };

/**
 * Finds the absolute address of the preview picture, which chat tools and social networks need.
 *
 * @param siteUrl the value of SITE_URL
 */
export function findPictureUrl(siteUrl: string | undefined = ''): { url: string | undefined } | { error: string } {
  if (siteUrl === '') return { url: undefined };
  if (!/^https?:\/\/[^\s/?#@][^\s?#@]*$/i.test(siteUrl) || !URL.canParse(siteUrl)) {
    return {
      error: `SITE_URL must be the address of the site, such as https://example.org/raft/, but is "${siteUrl}".`,
    };
  }
  return { url: new URL(PICTURE.file, siteUrl.replace(/\/*(?:\/index\.html)?$/, '/')).href };
}

/**
 * Adds the tags for the picture to the page. There is no `og:url`, because sites would then link to it instead of the shared run.
 *
 * @param siteUrl the value of SITE_URL
 */
export function linkPreview(siteUrl: string | undefined): Plugin {
  const found = findPictureUrl(siteUrl);
  return {
    name: 'link-preview',
    apply: 'build',
    config() {
      if (!('error' in found)) return;
      // Vite would print an exception with its stack.
      console.error(found.error);
      process.exit(1);
    },
    transformIndexHtml: () =>
      listTags('url' in found ? found.url : undefined).map((attrs) => ({ tag: 'meta', attrs, injectTo: 'head' })),
  };
}

function listTags(pictureUrl: string | undefined): Record<string, string>[] {
  if (pictureUrl === undefined) return [{ name: 'twitter:card', content: 'summary' }];
  return [
    { property: 'og:image', content: pictureUrl },
    { property: 'og:image:width', content: String(PICTURE.width) },
    { property: 'og:image:height', content: String(PICTURE.height) },
    { property: 'og:image:alt', content: 'The nodes of a Raft cluster in Whitewater' },
    { name: 'twitter:card', content: 'summary_large_image' },
    { name: 'twitter:image', content: pictureUrl },
  ];
}
