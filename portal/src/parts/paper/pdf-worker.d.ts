/** PDF.js ships no types for its worker, which is imported only to register itself. */
declare module 'pdfjs-dist/legacy/build/pdf.worker.mjs';
