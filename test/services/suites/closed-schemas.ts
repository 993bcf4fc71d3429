import { addedLater, type JsonSchema } from '../../../src/platform/http/open-schemas.ts';

/**
 * A copy of an OpenAPI document that allows only the fields, enum values and variants that it lists. The served document
 * allows more, for later releases, so it would hide both an undocumented field and a removed value.
 */
export const closedDocument = <Document>(document: Document, { fields = true } = {}): Document =>
  JSON.parse(JSON.stringify(document), (_, node: JsonSchema | null) => {
    if (Array.isArray(node?.anyOf))
      return { ...node, anyOf: node.anyOf.filter(({ description }) => description !== addedLater) };
    return fields && node?.type === 'object' && node.properties
      ? { additionalProperties: false, ...node }
      : node;
  });
