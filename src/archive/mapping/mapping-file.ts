import { nearest } from '../../shared/edit-distance.ts';
import type { Notice } from '../../shared/notice.ts';
import { requiredKeys } from './as-order.ts';
import { type TableMapping, usesItemKeys } from './mapping.ts';
import { unknownRelatedItemNotice } from './notices.ts';

const isRequired = (name: string): boolean => requiredKeys.some((key) => key === name);

/** Before version 3, a name that starts with `@` can only be an attribute. */
export const mappingWarnings = (mapping: TableMapping): Notice[] => {
  const { attributes, relatedItems = {} } = mapping;
  const kinds = Object.keys(relatedItems).map((name) => `@${name}`);
  const optional = Object.entries(attributes).filter(([key]) => !isRequired(key));

  return (usesItemKeys(mapping) ? optional : []).flatMap(([key, places]) =>
    [places ?? []].flat().flatMap((place) => {
      const [kind = ''] = place.split('.');
      if (!kind.startsWith('@') || kinds.includes(kind)) {
        return [];
      }

      const meant = nearest(kind, kinds);
      return unknownRelatedItemNotice({ key, kind, meant });
    }),
  );
};
