import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { rulesInPlay } from '../../quorum/quorum.ts';
import type { OrderView } from './schema.ts';

type Doubt = OrderView['parties'][number]['doubts'][number];

/**
 * Lists what a reviewer must resolve, in the format that `checkResolutions` accepts: free-text restrictions
 * on people (reservations), and the unreviewed free-text rules that apply to the party's act.
 */
export const doubtsOf = (input: QuorumInput, output: QuorumOutput): Doubt[] => {
  if (output.verdict !== 'undetermined') return [];
  const { people, groups } = input;
  const reservations = output.people.flatMap(({ id, reasons }) =>
    reasons.flatMap((reason): Doubt[] => {
      if (reason.code !== 'other') return [];
      const found = people.find((person) => person.id === id)?.reservations?.[reason.reservation];
      const text = found?.kind === 'other' ? (found.text ?? null) : null;
      return [{ kind: 'reservation', person: id, reservation: reason.reservation, text }];
    }),
  );
  const unread = rulesInPlay(input).filter(({ coverage }) => coverage === 'unknown');
  return [
    ...reservations,
    ...unread.map(
      ({ id, version, effect = 'permit' }): Doubt => ({
        kind: 'rule',
        rule: id,
        version,
        effect,
        groups: groups.map((group) => group.id),
      }),
    ),
  ];
};
