import { useElementSize, useIntersection, useMergedRef } from '@mantine/hooks';
import { type CSSProperties, useEffect, useRef, useState } from 'react';
import type { PageText } from './pages.ts';
import styles from './paper.module.css';
import type { Span } from './text.ts';
import { loadPdfJs, type Opened } from './use-paper.ts';

/** Width of a drawn page in pixels: sharp at half the width of a dense screen. */
const drawnWidth = 1_600;

type Size = { width: number; height: number };

/** Draws a page on the canvas, and returns its size in points. */
const draw = async (
  opened: Opened,
  number: number,
  canvas: HTMLCanvasElement,
  signal: AbortSignal,
): Promise<Size> => {
  if ('image' in opened) {
    const { width, height } = opened.image;
    Object.assign(canvas, { width, height }).getContext('2d')?.drawImage(opened.image, 0, 0);
    return { width, height };
  }

  const page = await opened.pdf.getPage(number);
  signal.throwIfAborted();
  const { width, height } = page.getViewport({ scale: 1 });
  const viewport = page.getViewport({ scale: Math.min(drawnWidth / width, (3 * drawnWidth) / height) });
  const task = page.render({
    canvas: Object.assign(canvas, { width: viewport.width, height: viewport.height }),
    viewport,
  });
  signal.addEventListener('abort', () => task.cancel());
  await task.promise;
  return { width, height };
};

/** Lays the page's text, invisibly, over its picture. Returns an element for each text item. */
const layText = async (
  opened: Opened,
  number: number,
  container: HTMLElement,
  text: PageText | undefined,
  signal: AbortSignal,
) => {
  if ('image' in opened) return [];

  const [{ TextLayer }, page] = await Promise.all([loadPdfJs(), opened.pdf.getPage(number)]);
  const textContentSource = text?.content ?? (await page.getTextContent());
  signal.throwIfAborted();
  container.replaceChildren();
  const layer = new TextLayer({ textContentSource, container, viewport: page.getViewport({ scale: 1 }) });
  signal.addEventListener('abort', () => layer.cancel());
  await layer.render();
  return layer.textDivs;
};

const rangesOf = ({ starts }: PageText, elements: readonly HTMLElement[], { start, end }: Span): Range[] =>
  elements.flatMap(({ firstChild: node }, index) => {
    const [first = 0, length = 0] = [starts[index], node?.textContent?.length];
    if (!node || first >= end || first + length <= start) return [];

    const range = new Range();
    range.setStart(node, Math.max(0, start - first));
    range.setEnd(node, Math.min(length, end - first));
    return [range];
  });

/** Tints passages with a highlight of paper.module.css. Returns a function that removes the tint. */
const tint = (name: string, ranges: readonly Range[]): (() => void) => {
  if (!('highlights' in CSS)) return () => {};

  const highlight = CSS.highlights.get(name) ?? new Highlight();
  CSS.highlights.set(name, highlight);
  for (const range of ranges) highlight.add(range);
  return () => {
    for (const range of ranges) highlight.delete(range);
  };
};

type Props = {
  opened: Opened;
  number: number;
  name: string;
  text: PageText | undefined;
  marks: readonly Span[];
  target: Span | undefined;
};

const overlaps = (page: Span, span: Span): boolean => span.start < page.end && span.end > page.start;

/** One page. It is drawn only while it is in sight, so that a long document takes little memory. */
export const PaperPage = ({ opened, number, name, text, marks, target }: Props) => {
  const { ref: sightRef, entry } = useIntersection();
  const { ref: sizeRef, width } = useElementSize();
  const ref = useMergedRef(sightRef, sizeRef);
  const canvas = useRef<HTMLCanvasElement>(null);
  const layer = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState<Size>();
  const [elements, setElements] = useState<readonly HTMLElement[]>([]);

  const hasTarget = text !== undefined && target !== undefined && overlaps(text, target);
  const isShown = number === 1 || hasTarget || entry?.isIntersecting === true;

  useEffect(() => {
    if (!isShown || !canvas.current) return;
    const hidden = new AbortController();
    draw(opened, number, canvas.current, hidden.signal).then(setSize, () => undefined);
    return () => hidden.abort();
  }, [opened, number, isShown]);

  useEffect(() => {
    if (!isShown || !size || !layer.current) return setElements([]);
    const outdated = new AbortController();
    layText(opened, number, layer.current, text, outdated.signal).then(setElements, () => undefined);
    return () => outdated.abort();
  }, [opened, number, isShown, size, text]);

  useEffect(() => {
    if (!text) return;
    const own = marks.filter((mark) => overlaps(text, mark));
    return tint(
      'paper-mark',
      own.flatMap((mark) => rangesOf(text, elements, mark)),
    );
  }, [text, elements, marks]);

  useEffect(() => {
    if (!hasTarget) return;
    const ranges = rangesOf(text, elements, target);
    if (target.start >= text.start)
      ranges[0]?.startContainer.parentElement?.scrollIntoView({ block: 'center', inline: 'nearest' });
    return tint('paper-target', ranges);
  }, [hasTarget, text, elements, target]);

  const style = {
    aspectRatio: size ? size.width / size.height : opened.aspect,
    '--total-scale-factor': size ? width / size.width : 1,
  } as CSSProperties;
  return (
    <div ref={ref} className={styles.paperPage} style={style}>
      {isShown && <canvas ref={canvas} role="img" aria-label={`${name}, página ${number}`} />}
      {isShown && <div ref={layer} className={styles.paperText} />}
    </div>
  );
};
