import { defineConfig } from 'vite'

// The build must be reproducible: its output is committed, and `make web-check` compares it with a fresh build.
export default defineConfig({
  root: 'src',
  base: './', // relative URLs, so that the page works in any directory of a site
  build: {
    outDir: '../../rpc/web/dist',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0, // the page's CSP forbids inline assets
    modulePreload: { polyfill: false },
    sourcemap: false,
    reportCompressedSize: false,
  },
})
