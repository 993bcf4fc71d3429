import { Button } from '@mantine/core';
import type { PDFDocumentProxy } from 'pdfjs-dist';
import { useEffect, useRef, useState } from 'react';
import { Waiting } from '../../../parts/waiting.tsx';
import { documentAddress } from '../links.tsx';

/**
 * Shows an uploaded file. The API sends files only as downloads, and the portal's Content Security Policy
 * allows no frames, workers or WebAssembly, so pages are drawn on a canvas. No script in the file runs.
 */

/** Width of a drawn page in pixels: sharp at the panel's width on a dense screen. */
const drawnWidth = 1_400;

type Opened = { pdf: PDFDocumentProxy } | { image: ImageBitmap };

const open = async (address: string): Promise<Opened> => {
  const response = await fetch(address, { credentials: 'same-origin', redirect: 'error' });
  if (!response.ok) throw new Error(`expected the document, found status ${response.status}`);
  const file = await response.blob();
  if (file.type !== 'application/pdf') return { image: await createImageBitmap(file) };
  // If its worker module is already imported, PDF.js runs that code on the main thread instead of starting a
  // worker.
  const [{ getDocument }] = await Promise.all([
    import('pdfjs-dist/legacy/build/pdf.mjs'),
    import('pdfjs-dist/legacy/build/pdf.worker.mjs'),
  ]);
  return { pdf: await getDocument({ data: await file.arrayBuffer(), useWasm: false, verbosity: 0 }).promise };
};

const draw = async (
  opened: Opened,
  number: number,
): Promise<CanvasImageSource & { width: number; height: number }> => {
  if ('image' in opened) return opened.image;
  const page = await opened.pdf.getPage(number);
  const { width, height } = page.getViewport({ scale: 1 });
  const viewport = page.getViewport({ scale: Math.min(drawnWidth / width, (3 * drawnWidth) / height) });
  const canvas = Object.assign(window.document.createElement('canvas'), {
    width: viewport.width,
    height: viewport.height,
  });
  await page.render({ canvas, viewport }).promise;
  return canvas;
};

export const DocumentView = ({
  cnpj,
  reference,
  name,
}: {
  cnpj: string;
  reference: string;
  name: string;
}) => {
  const address = documentAddress(cnpj, reference.replace('sha256:', ''));
  const [opened, setOpened] = useState<Opened | 'failed'>();
  const [number, setNumber] = useState(1);
  const [isZoomed, setZoomed] = useState(false);
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const opening = open(address);
    opening.then(setOpened, () => setOpened('failed'));
    return () =>
      void opening.then(
        (one) => ('pdf' in one ? one.pdf.loadingTask.destroy() : one.image.close()),
        () => undefined,
      );
  }, [address]);
  useEffect(() => {
    if (typeof opened !== 'object') return;
    let isCurrent = true;
    draw(opened, number).then(
      (page) => {
        if (!isCurrent || !canvas.current) return;
        Object.assign(canvas.current, { width: page.width, height: page.height });
        canvas.current.getContext('2d')?.drawImage(page, 0, 0);
      },
      () => isCurrent && setOpened('failed'),
    );
    return () => {
      isCurrent = false;
    };
  }, [opened, number]);
  const pages = typeof opened === 'object' && 'pdf' in opened ? opened.pdf.numPages : 1;
  const tool = { variant: 'subtle', size: 'compact-xs' };
  return (
    <div className="document-view">
      <div className="record-head">
        <a href={address} download className="cut">
          {name}
        </a>
        <small>{pages > 1 && `${number} de ${pages}`}</small>
        {pages > 1 && (
          <>
            <Button {...tool} disabled={number === 1} onClick={() => setNumber(number - 1)}>
              Anterior
            </Button>
            <Button {...tool} disabled={number === pages} onClick={() => setNumber(number + 1)}>
              Próxima
            </Button>
          </>
        )}
        <Button {...tool} onClick={() => setZoomed(!isZoomed)}>
          {isZoomed ? 'Reduzir' : 'Ampliar'}
        </Button>
      </div>
      <Waiting for="Abrindo o documento" while={opened === undefined} />
      {opened === 'failed' && (
        <p className="soft">Não foi possível mostrar este arquivo aqui. Baixe-o para ler.</p>
      )}
      {typeof opened === 'object' && (
        <>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reachable */}
          <section className={isZoomed ? 'paper zoomed' : 'paper'} tabIndex={0} aria-label="Documento">
            <canvas ref={canvas} role="img" aria-label={`${name}, página ${number}`} />
          </section>
          <small>Se faltar algo na página, baixe o arquivo pelo nome.</small>
        </>
      )}
    </div>
  );
};
