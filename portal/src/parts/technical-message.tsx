/** Reduces each absolute path to its file's name. The server's folders mean nothing to a reader of the portal. */
export const withoutFolders = (text: string): string =>
  text.replaceAll(/(?<=^|[\s"'(`])(?:file:\/\/)?\/(?:[^\s/"'`]+\/)+(?=[^\s/]+\.\w+)/g, '');

/** A message that Lastro wrote in English for an operator. It stays folded under the sentence that a page says itself. */
export const TechnicalMessage = ({ text, isOpen = false }: { text: string; isOpen?: boolean }) => (
  <details className="technical" open={isOpen}>
    <summary>Mensagem técnica</summary>
    <pre lang="en">{withoutFolders(text)}</pre>
  </details>
);
