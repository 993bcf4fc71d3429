import { PdfDict, type PdfObject } from '@libpdf/core';
import { keysOf, type Revision } from './revision.ts';

// Signing tools leave marks in the catalog and the page tree: a version, private data, tags for a new field.
// Viewers ignore entries that they do not know, so only those that the standard gives an effect are compared.

const words = (text: string): string[] => text.trim().split(/\s+/);

/** The entries that make a dictionary an annotation, a form field, an action or a file. */
const otherRoles = words('Subtype Rect FT T S JS EF');

const effective = new Set([
  // The catalog (ISO 32000-2, table 29), without metadata and logical structure.
  ...words(`Type Pages PageLabels Names Dests ViewerPreferences PageLayout PageMode Outlines Threads OpenAction AA
    URI AcroForm OutputIntents OCProperties Perms Legal Requirements Collection NeedsRendering AF DPartRoot`),
  // Page tree nodes and pages (tables 30 and 31), likewise.
  ...words(`Parent Kids Count Resources MediaBox CropBox BleedBox TrimBox ArtBox BoxColorInfo Contents Rotate Group
    Thumb B Dur Trans Annots PZ SeparationInfo TemplateInstantiated PresSteps UserUnit VP DPart Hid`),
  // What a form field would inherit if it named the dictionary as its parent.
  ...words('V DV RV DA DS DR Q Ff Opt MaxLen AP AS MK F'),
  ...otherRoles,
]);

/** The entries that lead to dictionaries in which any name can have an effect, such as a page's fonts. */
export const resourceKeys = new Set(
  words('Resources Contents Group AP MK DR OC OCProperties ViewerPreferences'),
);

/** Returns the catalog, the nodes of the page tree and the pages, except any that also has another role. */
export const containersOf = ({ catalog, get, list }: Revision): Set<PdfObject | undefined> => {
  const nodes = new Set([get(catalog, 'Pages')]);
  for (const node of nodes) for (const kid of list(node, 'Kids')) nodes.add(kid);

  return new Set(
    [catalog, ...nodes].filter((node) => node instanceof PdfDict && !otherRoles.some((key) => node.has(key))),
  );
};

/** Returns the keys of a container that no viewer draws or runs. */
export const inertKeysOf = (container: PdfDict): string[] =>
  keysOf(container).filter((key) => !effective.has(key));
