import { defineConfig } from 'vite';

/** The API that `npm run dev` proxies to, normally a local `lastro up`. */
const api = process.env.LASTRO_API ?? 'http://127.0.0.1:8080';

export default defineConfig(({ command }) => ({
  // The API serves the portal at this path; see src/platform/http/portal.ts.
  base: '/portal/',
  // Force production mode even when a test runs the build; otherwise Vite uses the test's NODE_ENV and
  // bundles React's slow development build. Both options are needed: development JSX calls `jsxDEV`, which
  // production React lacks.
  ...(command === 'build'
    ? {
        define: { 'process.env.NODE_ENV': '"production"' },
        oxc: { jsx: { runtime: 'automatic' as const, development: false } },
      }
    : {}),
  // The CSP forbids inline and `data:` scripts, so every asset must be a separate file.
  build: {
    assetsInlineLimit: 0,
    // One stylesheet, so that a page looks the same whichever pages were opened before it.
    cssCodeSplit: false,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // The PDF viewer's worker is one large chunk, which only the pages that show a document load.
    chunkSizeWarningLimit: 1_300,
    // Silence the warning about the "use client" directive in Mantine's modules. All code here runs in the
    // browser.
    rolldownOptions: { checks: { moduleLevelDirective: false } },
  },
  server: {
    host: '127.0.0.1',
    proxy: {
      '/v1': api,
      '/session': api,
      '/portal/settings.json': api,
    },
  },
}));
