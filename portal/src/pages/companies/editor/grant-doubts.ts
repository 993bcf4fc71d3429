import type { CompanyMandate } from '../../../../../src/client/openapi.ts';
import { type Field, textIn, textsIn, type Values } from './rows.ts';

/** The questions about a power of attorney that the by-laws may not allow: its term, and who granted it. */

const reservations = {
  termAnswer: 'A procuração não tem prazo, e o contrato social ou o estatuto pode exigir um.',
  grantorsAnswer:
    'A procuração pode ter sido outorgada por menos pessoas do que o contrato social ou o estatuto exige.',
};

/** The fewest people who may grant a power of attorney today; 0 if the rules do not say. */
export const grantorsNeededIn = ({ signing }: Pick<CompanyMandate, 'signing'>): number => {
  const own = signing.filter(({ power }) => power === 'grant_power_of_attorney');
  const rows = own.length > 0 ? own : signing.filter(({ power }) => power === null);
  const sizes = rows.flatMap(({ amount, combinations }) =>
    amount ? [] : combinations.map((set) => set.length),
  );
  return sizes.length > 0 ? Math.min(...sizes) : 0;
};

const question = (name: keyof typeof reservations, label: string, confirmation: string): Field => ({
  name,
  label,
  control: 'choice',
  required: true,
  isWide: true,
  options: [
    { value: 'valid', name: confirmation },
    { value: 'review', name: 'Não, ou não sei: os outorgados só assinam se um revisor confirmar' },
  ],
  write: () => ({}),
});

export const termQuestion: Field = {
  ...question('termAnswer', 'O contrato social ou o estatuto admite procuração sem prazo?', 'Sim, conferi'),
  hint: 'Muitos exigem um prazo, em geral de até um ano.',
  when: ({ isOpenEnded }) => Boolean(isOpenEnded),
};

export const grantorsQuestion = (needed: number): Field => ({
  ...question(
    'grantorsAnswer',
    `Procurações desta empresa levam ${needed} assinaturas, e você informou menos. Esta vale assim?`,
    'Sim, conferi: quem a assinou podia outorgá-la naquela data',
  ),
  hint: 'Se mais pessoas a assinaram, informe todas em “Quem outorgou”.',
  when: (values) =>
    needed > 1 &&
    !textIn(values, 'delegatedFrom') &&
    // An empty form does not ask yet.
    (values.issued !== '' || textsIn(values, 'grantedBy').some(Boolean)) &&
    new Set(textsIn(values, 'grantedBy').filter(Boolean)).size < needed,
});

/** Returns the reservations that the answers put on the holders. */
export const doubtsIn = (values: Values, needed: number): string[] =>
  [termQuestion, grantorsQuestion(needed)]
    .filter(({ name, when }) => when?.(values) && textIn(values, name) === 'review')
    .map(({ name }) => reservations[name as keyof typeof reservations]);

/** Whether a reservation came from these questions, so that a renewal does not inherit it. */
export const isDoubt = (text: string): boolean => Object.values(reservations).includes(text);
