import { paperIdOf } from '../../papers/attorneys.ts';
import type { Instrument } from '../../schema.ts';
import { type Context, reachOf, restrict, targetsOf } from '../context.ts';
import { grantorQuestion, metClause } from '../grantors.ts';
import { overlaps, type Stated } from '../wording.ts';
import { specialClauseOf } from './special-clauses.ts';

/** Asks a reviewer about an act that a procuração's own rule grants, and the rule of its grantors excepts. */
export const readExceptedActs = (
  context: Context,
  instrument: Instrument,
  granted: readonly Stated[],
): void => {
  const { company, prefix, reading, all } = context;
  const { kind, grantedBy, grantorsConfirmed, issued, from } = instrument;
  if (kind !== 'procuracao' || !grantedBy || grantorsConfirmed || granted.length === 0) return;

  const byLaws = all.filter(({ rule }) => rule.alternatives && !rule.under && !rule.for);
  const dated = { ...instrument, issued: issued ?? from ?? '9000-01-01' };
  const isMet = (clause: Stated): boolean | undefined => metClause(context.officers(), dated, clause);
  const under = `${prefix}${paperIdOf(company, instrument.id)}`;

  for (const general of byLaws.filter((clause) => clause.rule.exceptPowers && isMet(clause)))
    for (const power of new Set(general.rule.exceptPowers)) {
      const reach = reachOf({ ...general.rule, power, exceptPowers: undefined });
      const covering = byLaws.filter(({ rule }) => overlaps(rule, reach));
      // The grantors may have the act by another rule, and a special clause for it judges them itself.
      const isSettled = covering.some(
        (clause) =>
          isMet(clause) !== false ||
          (clause.rule.power === power && specialClauseOf(clause, byLaws, context.rolesOf)),
      );
      const targets = targetsOf(context, general, reach).filter((target) =>
        granted.some(({ rule }) => rule.alternatives && overlaps(rule, target.reach)),
      );
      if (isSettled || targets.length === 0) continue;

      const question = grantorQuestion(instrument, [general.written, reach], 'por quem podia praticá-lo');
      reading.questions.set(`${prefix}${question.id}`, question.text);
      for (const target of targets) {
        const permitting = byLaws.filter(({ rule }) => overlaps(rule, target.reach));
        const isOfGrantors = permitting.some(
          (clause) => (clause !== general || covering.length > 0) && isMet(clause) !== false,
        );
        const ways = [
          ...permitting.flatMap((clause) => context.waysOf(clause)),
          { needs: [`${prefix}${question.id}`] },
        ];
        const id = `${under}/${general.rule.id}/exceto-${power}`;
        if (!isOfGrantors) restrict(context, general, target, { id, kind: 'approval', under, ways });
      }
    }
};
