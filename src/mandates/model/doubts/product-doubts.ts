import { editDistance } from '../../../shared/edit-distance.ts';
import { termOf } from '../instruments.ts';
import { validityOf } from '../members.ts';
import { spanOf } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { type Doubt, type Examined, entryKey, wordingOf } from './doubt.ts';
import { aboutEntry } from './holder-doubts.ts';
import { sentences } from './sentences.ts';

// Products have no list to check them against. A rule or limit for a product applies only if an area spells it the same
// way, so a misspelling on either side switches a restriction off.

/** Short keys, and keys with different numbers, are alike without being misspelt: `cdc` and `ccb`, `giro1` and `giro2`. */
export const isAlike = (one: string, other: string): boolean => {
  const allowedEdits = Math.min(2, Math.floor(Math.min(one.length, other.length) / 4));
  const hasSameDigits = one.replaceAll(/\D/g, '') === other.replaceAll(/\D/g, '');

  return hasSameDigits && editDistance(one.toLowerCase(), other.toLowerCase()) <= allowedEdits;
};

/** Returns each listed product that no area has, with an area's product that it resembles. */
const misspeltIn = (listed: readonly string[], ofAreas: readonly string[]): [string, string][] =>
  listed
    .filter((written) => !ofAreas.includes(written))
    .flatMap((written) =>
      ofAreas
        .filter((meant) => !listed.includes(meant) && isAlike(written, meant))
        .map((meant): [string, string] => [written, meant]),
    );

export const productDoubts = ({ company, compiled, products }: Examined): Doubt[] => {
  const code = 'product_misspelt';
  const { rules = [], people = [] } = company;
  if (products.length === 0) return [];

  const restricts = (position: number): boolean => {
    const { rules: compiledRules, restrictions, origins } = compiled();
    const prohibitions = compiledRules.filter(({ effect }) => effect === 'forbid');
    return [...prohibitions, ...restrictions].some(
      ({ id }) => origins.rules.get(id)?.join() === `rules,${position}`,
    );
  };
  const ofRules = rules.flatMap((rule, position) =>
    misspeltIn(rule.products ?? [], products)
      .filter(() => restricts(position))
      .map(
        ([written, meant]): Doubt => ({
          code,
          path: ['rules', position],
          sentence: sentences[code](written, meant),
          confirmation: confirmationOf([code, written, meant], [wordingOf(rule)]),
          span: spanOf(validityOf(termOf(company, rule))),
          waits: [{ kind: 'product', rule: position, product: meant }],
        }),
      ),
  );

  const ofLimits = people.flatMap((entry) =>
    (entry.limits ?? []).flatMap((limit) =>
      misspeltIn(limit.products ?? [], products).flatMap(([written, meant]) => {
        const confirmation = confirmationOf([code, written, meant], [entryKey(company, entry), limit]);
        const described = { code, sentence: sentences[code](written, meant), confirmation } as const;
        return aboutEntry(company, entry, described, { products: [meant] });
      }),
    ),
  );
  return [...ofRules, ...ofLimits];
};
