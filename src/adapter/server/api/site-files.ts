import { extname } from 'node:path';

const contentTypes: Readonly<Record<string, string>> = {
  '.css': 'text/css',
  '.gif': 'image/gif',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.webp': 'image/webp',
  '.woff2': 'font/woff2',
};

/** No part of the path starts with a dot, so it cannot leave the folder. */
const FILE_PATH = /^(?:\/[\w-][\w.-]{0,99}){1,8}$/;

/** The path in the built site that a request names. Undefined if no file of the site can have it. */
export function fileOf(url: string): string | undefined {
  const [asked = ''] = url.split('?');
  const path = asked === '/manual' ? '/manual/index.html' : asked.replace(/\/$/, '/index.html');
  return FILE_PATH.test(path) ? path : undefined;
}

export function contentTypeOf(path: string): string {
  return contentTypes[extname(path)] ?? 'text/plain; charset=utf-8';
}

/** Fonts and pictures of pixels are compressed already. */
export function isCompressible(path: string): boolean {
  return !/\.(?:gif|png|webp|woff2)$/.test(path);
}
