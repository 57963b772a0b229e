import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';
import { mockServer } from './dev/mock.ts';

/** Writes each text file a second time as Brotli, so that the server only sends bytes. */
function precompressed(): Plugin {
  return {
    name: 'precompressed',
    apply: 'build',
    // Not earlier: until they are written, chunks hold marks that other plugins replace.
    writeBundle({ dir }, bundle) {
      for (const name of Object.keys(bundle).filter(n => /\.(js|css|html|svg)$/.test(n))) {
        const text = readFileSync(join(dir!, name));
        const params = { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_SIZE_HINT]: text.length };
        writeFileSync(join(dir!, `${name}.br`), brotliCompressSync(text, { params }));
      }
    },
  };
}

export default defineConfig({
  plugins: [mockServer(), precompressed()],
  // The server puts the console's path before the addresses in the page. All other files find each other relatively.
  experimental: { renderBuiltUrl: (name, { hostType }) => (hostType === 'html' ? `/${name}` : { relative: true }) },
  build: {
    outDir: '../wwwroot',
    emptyOutDir: true,
    // Inlined files would be data: addresses, which the page's content security policy refuses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // Libraries mark their modules with "use client", which concerns only pages that a server renders.
    rolldownOptions: { checks: { moduleLevelDirective: false } },
  },
  test: { environment: 'node', include: ['src/**/*.test.{ts,tsx}'] },
});
