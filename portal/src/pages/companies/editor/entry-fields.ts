import { instrumentKinds, periods } from '../../../../../src/shared/wording/mandates.ts';
import { isoDay, plainDocument, wholeDocument } from '../../../format.ts';
import {
  bundleSeparator,
  type Field,
  type Item,
  noAct,
  optionsOf,
  type Row,
  textIn,
  type Values,
} from './rows.ts';
import { roleFromTitle } from './titles.ts';

/** The fields of instruments, representatives and approvals. */

export const rare = (field: Field): Field => ({ isRare: true, ...field });

export const from: Field = { name: 'from', label: 'Desde', control: 'date' };
export const until: Field = { name: 'until', label: 'Até', control: 'date' };
export const everyAct = [{ value: '*', name: 'Todos os atos' }];
export const role: Field = {
  name: 'role',
  label: 'Cargo',
  control: 'choice',
  options: 'roles',
  other: 'Outro cargo…',
  required: true,
};
export const channels = rare({
  name: 'channels',
  label: 'Só nos canais',
  control: 'several',
  options: 'channels',
});
export const products = rare({
  name: 'products',
  label: 'Só nos produtos',
  control: 'several',
  options: 'products',
  other: 'Outro produto…',
});
export const clause: Field = { name: 'clause', label: 'Número da cláusula', control: 'text' };
export const clauseText: Field = { name: 'text', label: 'Texto da cláusula', control: 'long' };
export const instrument = rare({
  name: 'instrument',
  label: 'Documento em que consta',
  control: 'choice',
  options: 'instruments',
  empty: 'Nenhum',
  isImplied: true,
});
export const ownDocument = rare({ name: 'document', label: 'Documento de apoio', control: 'document' });

const powers = rare({ name: 'powers', label: 'Só para os atos', control: 'several', options: 'powers' });
const revokedAt = rare({ name: 'revokedAt', label: 'Revogação', control: 'instant', whenEmptied: false });

export const isGrant = (values: Values): boolean =>
  ['procuracao', 'substabelecimento'].includes(textIn(values, 'kind'));

/** A field of a power of attorney. Its value stays on screen if the kind changes, so that no limit is lost unseen. */
const ofGrant = (field: Field): Field => ({
  ...field,
  when: (values) => isGrant(values) || Boolean(values[field.name]?.length),
});

const flagOf = (kind: string, field: Omit<Field, 'control'>): Field =>
  rare({ ...field, control: 'flag', sets: true, when: (values) => values.kind === kind });

export const noActOption = {
  value: noAct,
  name: 'Nenhum destes atos: a procuração trata de outros assuntos',
};

export const maxAttorneyMonths: Field = {
  name: 'maxAttorneyMonths',
  label: 'Prazo máximo das procurações, em meses',
  control: 'number',
  when: (values) => !isGrant(values),
};

export const instrumentFields: readonly Field[] = [
  {
    name: 'kind',
    label: 'Tipo',
    control: 'choice',
    options: optionsOf({ ...instrumentKinds, outro: 'Outro documento' }),
    required: true,
  },
  { name: 'issued', label: 'Data do documento', control: 'date' },
  { name: 'registry', label: 'Registro', control: 'text', hint: 'Junta comercial ou cartório' },
  { name: 'title', label: 'Título', control: 'text', isRare: (values) => values.kind !== 'outro' },
  rare({ ...from, label: 'Vale desde' }),
  { ...until, label: 'Vale até', isRare: (values) => !isGrant(values) },
  ofGrant({
    name: 'powers',
    label: 'Poderes outorgados',
    control: 'several',
    options: 'powers',
    required: true,
    isWide: true,
    first: [
      noActOption,
      {
        value: ['open_account', 'operate_account'].join(bundleSeparator),
        name: 'Poderes gerais: só abrir e movimentar conta',
      },
    ],
    hint: ({ kind }) =>
      kind === 'substabelecimento'
        ? 'Em branco: os da procuração de que deriva'
        : 'Se os outorgados assinam em conjunto, lance isso como cláusula da procuração',
    read: ({ powers: acts }) => ((acts as string[] | undefined)?.length === 0 ? noAct : acts),
    write: (typed) => {
      const acts = typed as string[];
      if (acts.includes(noAct)) return { powers: [] };
      return acts.includes('*') ? {} : { powers: acts };
    },
  }),
  ofGrant({ name: 'upTo', label: 'Valor máximo', control: 'money', hint: 'Por ato. Em branco: sem limite' }),
  ofGrant({
    name: 'grantedBy',
    label: 'Quem outorgou',
    control: 'several',
    options: 'people',
    other: 'Outro CPF…',
  }),
  flagOf('procuracao', {
    name: 'grantorsConfirmed',
    label: 'Quem outorgou podia outorgar estes atos e valores',
    hint: 'Dispensa a revisão de cada ordem quando o cadastro não o comprova',
  }),
  flagOf('procuracao', { name: 'adJudicia', label: 'Ad judicia, fora do prazo máximo' }),
  {
    ...flagOf('substabelecimento', {
      name: 'withoutReserve',
      label: 'Sem reserva de poderes',
      hint: 'Quem substabelece deixa de assinar',
    }),
    isRare: false,
  },
  rare({
    name: 'formerHolders',
    label: 'Outorgados retirados do cadastro',
    control: 'list',
    rows: {
      one: 'Outorgado retirado',
      fields: [role, rare({ name: 'title', label: 'Título', control: 'text' })],
    },
    hint: 'Continuam contando para “todos” e “a maioria”',
    when: isGrant,
  }),
  rare({
    name: 'capital',
    label: 'Total de quotas após este documento',
    control: 'number',
    hint: 'Informe se o capital foi reduzido',
    when: (values) => !isGrant(values),
  }),
  rare(maxAttorneyMonths),
  {
    name: 'delegatedFrom',
    label: 'Deriva de',
    control: 'choice',
    options: 'instruments',
    empty: 'Nenhum',
    hint: 'Termina junto com esse documento',
    isRare: (values) => values.kind !== 'substabelecimento',
  },
  rare({
    name: 'replaces',
    label: 'Substitui o documento',
    control: 'several',
    options: 'instruments',
    hint: 'Ele termina na véspera do início deste, com tudo o que nele consta',
  }),
  rare({
    name: 'replacesRules',
    label: 'Substitui a regra',
    control: 'several',
    options: 'rules',
    hint: 'Só aparecem as regras que têm identificador',
  }),
  revokedAt,
  rare({ name: 'id', label: 'Identificador', control: 'text', required: true, isImplied: true }),
  { name: 'document', label: 'Arquivo', control: 'document' },
];

/**
 * Clears the e-mail and phone if the CPF or CNPJ changes, so that a different person does not inherit them.
 */
const contactsOf = ({ stored, values }: Row): Values => {
  if (!stored) return {};
  const isSame = plainDocument(textIn(values, 'cpf')) === (stored.cpf ?? stored.cnpj);
  return Object.fromEntries(
    ['email', 'phone'].map((name) => [name, isSame ? String(stored[name] ?? '') : '']),
  );
};

/**
 * Clears `afterTerm` (staying in office after the term ends) if a representative's term of office is
 * shortened, or changed to end today or earlier. Such a change is a dismissal.
 */
const afterTermOf = ({ stored, values }: Row): Values => {
  if (!stored) return {};
  const [day, before] = [textIn(values, 'until'), String(stored.until ?? '')];
  const isDismissal = day !== before && (day <= isoDay(new Date()) || day < before);
  return { afterTerm: isDismissal ? '' : String(stored.afterTerm ?? '') };
};

const limitFields: readonly Field[] = [
  { name: 'upTo', label: 'Valor total', control: 'money', required: true },
  {
    name: 'per',
    label: 'Por',
    control: 'choice',
    options: optionsOf(periods),
    initial: 'month',
    required: true,
  },
  powers,
  channels,
  products,
];

const hasRole = (pattern: RegExp) => (values: Values) => pattern.test(textIn(values, 'role'));
const isAttorney = hasRole(/^(procurador|substabelecid)/i);
const isPartner = hasRole(/^(s[óo]ci|acionista|quotista)/i);

const ifUnderGrant = (hint: string) => (values: Values) =>
  isAttorney(values) && values.instrument ? hint : undefined;

export const personFields: readonly Field[] = [
  { name: 'name', label: 'Nome', control: 'text', required: true },
  {
    name: 'cpf',
    label: 'CPF ou CNPJ',
    control: 'text',
    required: true,
    read: ({ cnpj, cpf = cnpj }) => cpf && wholeDocument(String(cpf)),
    write: (typed) => {
      const number = plainDocument(String(typed));
      return number.length === 14 ? { cnpj: number } : { cpf: number };
    },
    follow: contactsOf,
  },
  {
    name: 'title',
    label: 'Título no documento',
    control: 'text',
    hint: ({ title, role: held }) =>
      title ? `Nas regras, conta também como ${held}` : 'Como Diretor-Presidente',
    isRare: isAttorney,
    follow: roleFromTitle,
  },
  role,
  { name: 'email', label: 'E-mail', control: 'email' },
  rare({ name: 'phone', label: 'Telefone', control: 'text' }),
  from,
  { ...until, hint: ifUnderGrant('Só se sair antes do fim da procuração'), follow: afterTermOf },
  {
    name: 'afterTerm',
    label: 'Depois dessa data',
    control: 'choice',
    required: true,
    empty: 'Deixa o cargo',
    options: optionsOf({ stays: 'Segue no cargo', unconfirmed: 'Um revisor confirma' }),
    when: (values) => values.until !== '',
  },
  {
    name: 'afterTermUntil',
    label: 'No máximo até',
    control: 'date',
    when: (values) => values.until !== '' && values.afterTerm !== '',
  },
  {
    name: 'upTo',
    label: 'Alçada por ato',
    control: 'money',
    hint: ifUnderGrant('Só se for menor que a da procuração'),
    isRare: (values) => !isAttorney(values),
  },
  { name: 'weight', label: 'Quotas ou ações', control: 'number', isRare: (values) => !isPartner(values) },
  {
    name: 'onlyConsents',
    label: 'Quando uma cláusula exige os sócios, esta empresa',
    control: 'choice',
    required: true,
    isWide: true,
    options: optionsOf({ true: 'Apenas anui', false: 'Precisa poder praticar o mesmo ato' }),
    hint: 'Se apenas anui, assina quem a representa em geral, mesmo que ela própria não possa prestar garantias ou tomar empréstimos',
    when: (values) =>
      plainDocument(textIn(values, 'cpf')).length === 14 && (isPartner(values) || Boolean(values.weight)),
    write: (chosen) => ({ onlyConsents: chosen === 'true' }),
  },
  rare({
    name: 'delegatedBy/cpf',
    label: 'Substabelecido por',
    control: 'choice',
    options: 'individuals',
    empty: 'Ninguém',
    hint: 'Nunca excede os poderes dessa pessoa',
  }),
  rare({
    ...role,
    name: 'delegatedBy/role',
    label: 'Cargo de quem substabelece',
    required: false,
    when: (values) => values['delegatedBy/cpf'] !== '',
  }),
  rare({
    name: 'suspended',
    label: 'Poderes suspensos',
    control: 'several',
    options: 'powers',
    first: everyAct,
    whenEmptied: false,
    read: ({ suspended }) => (suspended === true ? '*' : suspended || undefined),
    write: (acts) => ({ suspended: (acts as string[]).includes('*') || acts }),
  }),
  rare({ name: 'access', label: 'Sem acesso aos canais que o exigem', control: 'flag', sets: false }),
  revokedAt,
  rare(clause),
  instrument,
  {
    name: 'limits',
    label: 'Limite por período',
    control: 'list',
    rows: { one: 'Limite', add: 'Limite por período', fields: limitFields },
    isRare: (values) => !isAttorney(values),
  },
  rare({
    name: 'reservations',
    label: 'Ressalva',
    control: 'list',
    isRare: (values) => !isAttorney(values),
    rows: {
      one: 'Ressalva',
      add: 'Ressalva, como “só para a conta 123”',
      fields: [
        {
          name: 'text',
          label: 'Texto da ressalva',
          control: 'long',
          required: true,
          hint: 'Um revisor a lê em cada ordem que dependa desta pessoa',
        },
      ],
    },
    read: ({ reservations }) => (reservations as string[] | undefined)?.map((text) => ({ text })),
    write: (rows) => ({ reservations: (rows as Item[]).map(({ text = '' }) => text) }),
  }),
  rare(clauseText),
  ownDocument,
];

export const fact: Field = {
  name: 'fact',
  label: 'Condição',
  control: 'choice',
  options: 'facts',
  other: 'Outra condição…',
  required: true,
};

export const approvalFields: readonly Field[] = [
  fact,
  {
    name: 'holds',
    label: 'Decisão',
    control: 'choice',
    required: true,
    empty: 'Aprovada',
    options: optionsOf({ refused: 'Negada' }),
    read: ({ holds }) => (holds === false ? 'refused' : undefined),
    write: () => ({ holds: false }),
  },
  { name: 'upTo', label: 'Teto', control: 'money' },
  {
    name: 'perOrder',
    label: 'O teto vale para',
    control: 'choice',
    required: true,
    empty: 'A soma das ordens',
    options: optionsOf({ each: 'Cada ordem' }),
    read: ({ perOrder }) => (perOrder ? 'each' : undefined),
    write: () => ({ perOrder: true }),
  },
  rare({ ...from, label: 'Válida desde' }),
  { ...until, label: 'Válida até' },
  { name: 'contract', label: 'Só para o contrato', control: 'text' },
  powers,
  rare(clause),
  instrument,
  rare({ ...clauseText, label: 'Texto da deliberação' }),
  ownDocument,
];
