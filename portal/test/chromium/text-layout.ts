// These functions run in the browser, so they use nothing from outside their own bodies.

/** Returns the words, dates, CNPJs and CPFs that a line break divides, and any native date input. */
export const dividedWords = (): string[] => {
  const { body } = window.document;
  const whole =
    /\w{2}\.\w{3}\.\w{3}\/\w{4}-\d{2}|[\d•]{3}\.\d{3}\.\d{3}-[\d•]{2}|\d{2}\/\d{2}\/\d{4}|(?<![^\s(])\p{L}{2,20}(?![^\s.,;:)])/gu;
  const found = [...body.querySelectorAll('input')]
    .filter(({ type }) => /date|time|month|week/.test(type))
    .map(({ id }) => `native date input: ${id}`);

  const texts = window.document.createTreeWalker(body, NodeFilter.SHOW_TEXT);
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    const parent = node.parentElement;
    if (!parent || parent.closest('code, pre, textarea, .hidden, .mantine-InputWrapper-label')) continue;
    for (const { 0: word, index } of (node.textContent ?? '').matchAll(whole)) {
      const range = new Range();
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const lines = new Set(
        [...range.getClientRects()].filter(({ width }) => width > 0).map(({ top }) => top),
      );
      if (lines.size > 1) found.push(`"${word}" is divided in ${parent.outerHTML.slice(0, 80)}`);
    }
  }
  return found;
};

/** Returns the amounts that a line break divides, that a box clips, or that run out of their table cell. */
export const cutAmounts = (): string[] => {
  const isCut = (parent: Element, { left, right }: DOMRect): boolean => {
    for (let box: Element | null = parent; box; box = box.parentElement) {
      const { overflowX } = getComputedStyle(box);
      // What lies outside a box that scrolls can still be read.
      if (/auto|scroll/.test(overflowX)) return false;

      const edges = box.getBoundingClientRect();
      const isBound = overflowX !== 'visible' || box.matches('td, th');
      if (isBound && edges.width > 0 && (left < edges.left - 1 || right > edges.right + 1)) return true;
    }
    return false;
  };

  const found: string[] = [];
  const texts = window.document.createTreeWalker(window.document.body, NodeFilter.SHOW_TEXT);
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    const parent = node.parentElement;
    if (!parent?.checkVisibility() || parent.closest('code, pre, textarea, .hidden')) continue;
    const amounts = /R\$\s[\d.,]*\d(\s(mil|mi|bi)\b)?|\d[\d.]*,\d{2}\b/g;
    for (const { 0: amount, index } of (node.textContent ?? '').matchAll(amounts)) {
      const range = new Range();
      range.setStart(node, index);
      range.setEnd(node, index + amount.length);
      const lines = new Set(
        [...range.getClientRects()].filter(({ width }) => width > 0).map(({ top }) => top),
      );
      if (lines.size > 1 || (lines.size === 1 && isCut(parent, range.getBoundingClientRect())))
        found.push(`"${amount}" is cut off in ${parent.outerHTML.slice(0, 80)}`);
    }
  }
  return found;
};
