import type { PDFDocumentProxy } from 'pdfjs-dist';
import { useEffect, useState } from 'react';
import { type Reading, readPages, type Unread } from './pages.ts';
import type { Span } from './text.ts';

/**
 * Opens a paper in the browser, so its text goes to no service. The API sends files only as downloads, and the
 * portal's Content Security Policy allows no frames, workers or WebAssembly. No script in the file runs.
 */

export type PaperSource = {
  /** Identifies the content, such as its hash. */
  readonly key: string;
  readonly name: string;
  /** Where the API serves it. */
  readonly address: string;
  /** The file, if the user has just chosen it. */
  readonly file?: File | undefined;
};

export type Opened = { pdf: PDFDocumentProxy; aspect: number } | { image: ImageBitmap; aspect: number };

export const loadPdfJs = async () => {
  // If its worker module is already imported, PDF.js runs that code on the main thread instead of starting a worker.
  const [pdfJs] = await Promise.all([
    import('pdfjs-dist/legacy/build/pdf.mjs'),
    import('pdfjs-dist/legacy/build/pdf.worker.mjs'),
  ]);
  return pdfJs;
};

const download = async (address: string): Promise<Blob> => {
  const response = await fetch(address, { credentials: 'same-origin', redirect: 'error' });
  if (!response.ok) throw new Error(`expected the document, found status ${response.status}`);
  return response.blob();
};

const open = async ({ file, address }: PaperSource): Promise<Opened> => {
  const content = file ?? (await download(address));
  if ((await content.slice(0, 5).text()) !== '%PDF-') {
    const image = await createImageBitmap(content);
    return { image, aspect: image.width / image.height };
  }

  const { getDocument } = await loadPdfJs();
  const pdf = await getDocument({ data: await content.arrayBuffer(), useWasm: false, verbosity: 0 }).promise;
  const { width, height } = (await pdf.getPage(1)).getViewport({ scale: 1 });
  return { pdf, aspect: width / height };
};

type Progress = { key: string; opened?: Opened | 'failed'; reading?: Reading | Unread };

export type Paper = {
  readonly source: PaperSource | undefined;
  readonly opened: Progress['opened'];
  /** Why the paper has no text, if that is known. */
  readonly unread: Unread['status'] | undefined;
  readonly reading: Reading | undefined;
  /** Whether it is still being opened or read. */
  readonly isLoading: boolean;
  /** The passage that the user asked to see. */
  readonly target: Span | undefined;
  readonly reveal: (span: Span | undefined) => void;
};

export const usePaper = (source: PaperSource | undefined): Paper => {
  const [progress, setProgress] = useState<Progress>();
  const [target, setTarget] = useState<Span>();

  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the content
  useEffect(() => {
    if (!source) return;
    const { key } = source;
    let isCurrent = true;
    const report = (step: Omit<Progress, 'key'>): void => void (isCurrent && setProgress({ key, ...step }));

    const opening = open(source);
    const read = async (opened: Opened): Promise<void> => {
      report({ opened });
      const noText = { status: 'scan' } as const;
      report({ opened, reading: 'pdf' in opened ? await readPages(opened.pdf).catch(() => noText) : noText });
    };
    opening.then(read, () => report({ opened: 'failed' }));

    return () => {
      isCurrent = false;
      setProgress(undefined);
      setTarget(undefined);
      opening.then(
        (opened) => ('pdf' in opened ? opened.pdf.loadingTask.destroy() : opened.image.close()),
        () => undefined,
      );
    };
  }, [source?.key]);

  const { opened, reading } = (progress?.key === source?.key && progress) || {};
  return {
    source,
    opened,
    unread: reading?.status === 'read' ? undefined : reading?.status,
    reading: reading?.status === 'read' ? reading : undefined,
    isLoading: source !== undefined && opened !== 'failed' && !reading,
    target,
    // A copy, so that asking for the same passage again scrolls to it again.
    reveal: (span) => setTarget(span && { start: span.start, end: span.end }),
  };
};
