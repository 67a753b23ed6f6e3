import { defineConfig } from 'vite'

// The same sources give the same bytes: the built files are committed, and a check compares.
export default defineConfig({
  root: 'src',
  base: './', // any folder of a site may hold the page
  build: {
    outDir: '../../rpc/web/dist',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0, // the page's policy allows nothing inline
    modulePreload: { polyfill: false },
    sourcemap: false,
    reportCompressedSize: false,
  },
})
