import type { MandateRecords } from '../../../../src/client/openapi.ts';

/** The kinds of record in a mandates file, except companies, which have their own editor. */
export type RecordKind = Exclude<keyof MandateRecords, 'companies'>;
export type CatalogKind = 'powers' | 'platforms' | 'signatureMethods';

export type FieldSpec = {
  /** The field's name in the mandates file. */
  readonly name: string;
  readonly label: string;
  readonly type:
    | 'text'
    | 'words'
    | 'cpf'
    | 'day'
    | 'amount'
    | 'integer'
    | 'flag'
    | 'choice'
    | 'choices'
    | 'cpfs'
    | 'documents';
  readonly hint?: string;
  readonly required?: boolean;
  /** The labels of a choice field's values, or the catalog that lists them. */
  readonly options?: CatalogKind | Readonly<Record<string, string>>;
  /** Describes the default that applies if the field is left empty. */
  readonly unset?: string;
};

type KindSpec = {
  /** The name of this kind of record in URLs. */
  readonly slug: string;
  readonly plural: string;
  readonly newOne: string;
  /** The field that identifies a record, and cannot be changed. */
  readonly key: string;
  readonly parts: Readonly<Record<string, readonly FieldSpec[]>>;
};

const field = (
  type: FieldSpec['type'],
  name: string,
  label: string,
  more: Partial<FieldSpec> = {},
): FieldSpec => ({ type, name, label, ...more });

const name = field('text', 'name', 'Nome', { required: true });
const keyHint = 'Letras sem acento, números, “_”, “.” ou “-”. Não muda depois.';
const key = field('text', 'key', 'Código', { required: true, hint: keyHint });

const areaParts: KindSpec['parts'] = {
  Identificação: [
    name,
    { ...key, name: 'id', hint: `O mesmo que dá acesso à área no sistema de identidade. ${keyHint}` },
    field('text', 'acronym', 'Sigla', { unset: 'o código' }),
    field('text', 'costCenter', 'Centro de custo'),
    field('text', 'product', 'Código do produto', {
      hint: 'Para regras e alçadas que valem só em um produto.',
    }),
    field('flag', 'active', 'Recebe ordens', { unset: 'sim' }),
  ],
  'O que aceita': [
    field('choices', 'powers', 'Atos', { options: 'powers', unset: 'todos' }),
    field('choices', 'declaredPowers', 'Atos em que a ordem declara quem assina', {
      options: 'powers',
      unset: 'nenhum',
      hint: 'Nestes, o cadastro da empresa não é consultado.',
    }),
    field('choices', 'platforms', 'Plataformas', { options: 'platforms', unset: 'todas' }),
    field('choices', 'signatureMethods', 'Meios de assinatura', {
      options: 'signatureMethods',
      unset: 'todos',
    }),
    field('choices', 'requesters', 'Clientes', {
      options: { company: 'Empresas', person: 'Pessoas físicas' },
      unset: 'todos',
    }),
  ],
  Valores: [
    field('amount', 'minAmount', 'Valor mínimo', { unset: 'sem limite' }),
    field('amount', 'maxAmount', 'Valor máximo', { unset: 'sem limite' }),
    field('flag', 'amountRequired', 'Exige o valor na ordem', { unset: 'não' }),
  ],
  Garantidores: [
    field('integer', 'minGuarantors', 'Mínimo de garantidores', { unset: '0' }),
    field('integer', 'maxGuarantors', 'Máximo de garantidores', { unset: '100' }),
    field('choice', 'guarantorPower', 'Poder exigido da empresa garantidora', {
      options: 'powers',
      unset: 'prestar garantia',
    }),
    field('flag', 'securesOwnDebt', 'Imóvel onerado garante dívida própria', {
      unset: 'um revisor confirma',
    }),
    field('flag', 'requiresCivilRecords', 'Exige dados civis de pessoas físicas', {
      unset: 'sim',
      hint: 'Se não, o que falta no cadastro não vai para revisão, e a decisão diz o que não foi conferido.',
    }),
  ],
  Prazos: [
    field('integer', 'decisionDeadlineDays', 'Dias para decidir', { unset: '3' }),
    field('flag', 'tracksSignatures', 'Acompanha as assinaturas', {
      unset: 'sim',
      hint: 'Se não, as novas ordens terminam na decisão, e não têm prazo.',
    }),
    field('integer', 'signingDeadlineDays', 'Dias para assinar', { unset: 'sem prazo' }),
    field('integer', 'maxSigningDeadlineDays', 'Máximo de dias para assinar', {
      unset: 'o mesmo prazo',
      hint: 'Limita o prazo próprio de uma ordem e as prorrogações.',
    }),
    field('flag', 'awaitPendingChanges', 'Assinatura aguarda alteração pendente', {
      unset: 'não',
      hint: 'A assinatura aguarda também a proposta que só tiraria os poderes depois dela.',
    }),
    field('integer', 'draftRetentionDays', 'Dias de guarda dos rascunhos', { unset: '30' }),
    field('integer', 'evidenceRetentionDays', 'Dias de guarda das evidências', { unset: '3.650' }),
  ],
  Avisos: [
    field('flag', 'notify', 'Avisa quem assina', {
      unset: 'sim',
      hint: 'Só funciona se a instalação envia e-mail.',
    }),
    field('text', 'signingUrl', 'Endereço para assinar', {
      hint: 'Vai no aviso. Pode conter {orderKey} e {contractId}.',
    }),
    field('words', 'signingHosts', 'Domínios aceitos para assinar', { hint: 'Separados por vírgula.' }),
    field('flag', 'callbacks', 'Aceita endereço de retorno', { unset: 'sim' }),
    field('text', 'refusalEmail', 'E-mail para ordens sem quórum'),
  ],
};

const personParts: KindSpec['parts'] = {
  Identificação: [
    name,
    field('cpf', 'cpf', 'CPF', { required: true }),
    field('text', 'email', 'E-mail'),
    field('text', 'phone', 'Telefone'),
    field('day', 'born', 'Nascimento', { hint: 'Sem ele, uma ordem desta pessoa pode ir para revisão.' }),
    field('flag', 'deceased', 'Faleceu', { unset: 'não' }),
    field('day', 'diedOn', 'Data do óbito', { hint: 'Assinaturas posteriores deixam de contar.' }),
  ],
  Casamento: [
    field('choice', 'maritalStatus', 'Estado civil', {
      options: {
        single: 'Solteiro(a)',
        married: 'Casado(a)',
        separated: 'Separado(a)',
        divorced: 'Divorciado(a)',
        widowed: 'Viúvo(a)',
        unmarried: 'Não é casado(a)',
      },
    }),
    field('flag', 'separateProperty', 'Separação de bens', { unset: 'não', hint: 'Por pacto antenupcial.' }),
    field('cpf', 'spouse', 'CPF do cônjuge', { hint: 'Cadastre também o cônjuge, para que possa assinar.' }),
  ],
  Capacidade: [
    field('choice', 'capacity', 'Capacidade civil', {
      options: {
        full: 'Plena',
        assisted: 'Assina com um assistente',
        represented: 'Outra pessoa assina por ela',
      },
      unset: 'plena',
    }),
    field('flag', 'emancipated', 'Emancipação', { unset: 'não' }),
    field('cpfs', 'assistants', 'Assistentes ou representantes legais'),
  ],
  Documentos: [field('documents', 'documents', 'Certidões e outros documentos')],
};

export const recordKinds: Readonly<Record<RecordKind, KindSpec>> = {
  areas: { slug: 'areas', plural: 'Áreas', newOne: 'Nova área', key: 'id', parts: areaParts },
  people: {
    slug: 'pessoas',
    plural: 'Pessoas físicas',
    newOne: 'Nova pessoa',
    key: 'cpf',
    parts: personParts,
  },
  powers: {
    slug: 'atos',
    plural: 'Atos',
    newOne: 'Novo ato',
    key: 'key',
    parts: {
      Identificação: [
        {
          ...name,
          hint: 'O primeiro ato próprio desativa os atos usuais que nenhum cadastro cita. Reative-os na lista de atos.',
        },
        key,
      ],
      Efeitos: [
        field('choice', 'guarantee', 'Garantia de pessoas físicas', {
          options: { fianca: 'Fiança', aval: 'Aval, sem o cônjuge' },
          unset: 'fiança',
        }),
        field('flag', 'hasAmount', 'Sempre tem valor', {
          unset: 'não',
          hint: 'Se sim, uma ordem sem valor não passa por nenhuma alçada.',
        }),
        field('choices', 'alsoIs', 'Também é', {
          options: 'powers',
          unset: 'nenhum outro ato',
          hint: 'As restrições desses atos valem também para este.',
        }),
      ],
    },
  },
  platforms: {
    slug: 'plataformas',
    plural: 'Plataformas',
    newOne: 'Nova plataforma',
    key: 'key',
    parts: {
      Identificação: [name, key],
      Efeitos: [
        field('text', 'kind', 'Tipo', { unset: 'internet', hint: 'Uma palavra, como mobile ou presencial.' }),
        field('flag', 'requiresAccess', 'Exige acesso à conta', {
          unset: 'não',
          hint: 'Se sim, quem não tem acesso não assina por ela.',
        }),
      ],
    },
  },
  signatureMethods: {
    slug: 'meios',
    plural: 'Meios de assinatura',
    newOne: 'Novo meio',
    key: 'key',
    parts: { Identificação: [name, key] },
  },
};

export const kindNames = Object.keys(recordKinds) as RecordKind[];

export const kindOfSlug = (slug: string | undefined): RecordKind | undefined =>
  kindNames.find((kind) => recordKinds[kind].slug === slug);

export const specsOf = (kind: RecordKind): FieldSpec[] => Object.values(recordKinds[kind].parts).flat();
