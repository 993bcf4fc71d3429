import type { MandateChange, MandateCompany, MandatePreview } from '../../../../../src/client/openapi.ts';
import { entryKey } from './entry-key.ts';

type Revocation = { form: { tipo: 'saida' | 'revogacao'; item: string }; at: string };

const onlyRevokes = ({ before, after }: MandatePreview['differences'][number], at: string): boolean =>
  before !== null &&
  after !== null &&
  after.revokedAt === at &&
  Object.keys({ ...before, ...after }).every(
    (name) => name === 'revokedAt' || JSON.stringify(before[name]) === JSON.stringify(after[name]),
  );

/** Returns the short form and the instant of a rejected change that only revokes one person or one instrument. */
export const revocationIn = ({
  records,
  correction,
  isCorrection,
}: MandateChange): Revocation | undefined => {
  const differences = records[0]?.differences ?? [];
  const at = String(differences[0]?.after?.revokedAt);
  if (!correction || isCorrection || !differences.every((one) => onlyRevokes(one, at))) return undefined;

  const revoked = (list: string) =>
    differences.flatMap(({ section, after }) => (section === list && after ? [after] : []));
  const [entries, papers] = [revoked('people'), revoked('instruments')];
  if (differences.length === 1 && papers[0])
    return { form: { tipo: 'revogacao', item: String(papers[0].id) }, at };

  const { people = [] } = correction.content as MandateCompany;
  const person = people.find(({ cpf, cnpj }) =>
    entries.every((entry) => entry.cpf === cpf && entry.cnpj === cnpj),
  );
  const own = papers.filter(({ id }) => entries.some(({ instrument }) => instrument === id));
  if (!person || entries.length === 0 || entries.length + own.length < differences.length) return undefined;

  return { form: { tipo: 'saida', item: entryKey(person, people.indexOf(person)) }, at };
};
