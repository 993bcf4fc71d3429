/** Markup that is safe to insert as it is. Everything else is escaped. */
export class Html {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

export type Content = Html | string | number | null | undefined | false | readonly Content[];

const render = (content: Content): string => {
  if (content instanceof Html) return content.text;
  if (Array.isArray(content)) return content.map(render).join('');
  if (content === null || content === undefined || content === false) return '';
  return String(content).replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
};

/** A tagged template that escapes its values for HTML. */
export const html = (parts: TemplateStringsArray, ...values: Content[]): Html =>
  new Html(parts.map((part, at) => part + render(values[at])).join(''));

/** A table whose first `textColumns` columns are text, and whose others are numbers. */
export const table = (
  header: readonly string[],
  rows: readonly (readonly Content[])[],
  textColumns = 1,
): Html => {
  const align = (at: number): string => (at < textColumns ? 'text' : 'number');
  return html`<div class="scroll" tabindex="0"><table><thead><tr>${header.map((name, at) => html`<th class="${align(at)}">${name}</th>`)}</tr></thead><tbody>${rows.map(
    (row) => html`<tr>${row.map((cell, at) => html`<td class="${align(at)}">${cell}</td>`)}</tr>`,
  )}</tbody></table></div>`;
};
