import { type Node, sourceText, treeOf } from '../dialect.ts';

// Views, functions, procedures and triggers, whose definition is the whole rest of their batch.

/** A list of permissions, which have names such as CREATE VIEW. */
const permissions = / (grant|deny|revoke) .*? (to|from)(?= )/g;

/** Whether a definition runs on into a statement that cannot be part of it, because the script lacks a GO. */
export const lacksSeparator = (text: string): boolean => {
  const [, kind] = /^(?:create\s+or\s+alter|create|alter)\s+(view|function|proc|trigger)/i.exec(text) ?? [];
  if (kind === undefined) return false;

  const words = treeOf(text).flatMap((node) => (node.kind === 'word' ? node.text.toLowerCase() : []));
  const body = words.slice(3).join(' ').replaceAll(permissions, '');
  const mayCreateTables = /proc|trigger/i.test(kind);
  return (
    mayCreateTables ? / (create|alter) (view|function|proc|procedure|trigger) / : / (create|alter|drop) /
  ).test(body);
};

/** A name without its brackets or quotes, in lower case. */
export const plainName = (name: string): string => name.replace(/^[["]|[\]"]$/g, '').toLowerCase();

const localText = (nodes: readonly Node[], databases: readonly string[]): string => {
  const texts = nodes.map((node) =>
    node.kind === 'group' ? `(${localText(node.nodes, databases)})` : sourceText(node),
  );

  for (const [at, text] of texts.entries()) {
    if (!databases.includes(plainName(text)) || texts[at - 1] === '.') continue;

    if (texts[at + 1] === '..') texts.splice(at, 2, 'dbo', '.');
    else if (texts[at + 1] === '.' && texts[at + 3] === '.') texts.splice(at, 2, '', '');
  }
  return texts.join('');
};

/** Removes these databases from three-part names, because the stand-in serves a script under a name of its own. */
export const withLocalNames = (text: string, databases: readonly string[]): string =>
  localText(treeOf(text), databases);
