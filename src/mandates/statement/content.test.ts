import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { Company } from '../model/schema.ts';
import { statementOf } from './content.ts';

const at = new Date('2026-06-15T12:00:00Z');
const [ana, bia] = ['Ana', 'Bia'].map((name, n) => ({ cpf: cpfNumber(n), name, role: 'diretor' }));
const holding: Company = { cnpj: cnpjNumber(2), name: 'Holding', people: [bia] };
const anyAct = { powers: null, channels: null, products: null, amount: { from: 0, upTo: null } };
const signed = {
  ...anyAct,
  outcome: 'quorum',
  combinations: [['Ana']],
  total: 1,
  conditional: [],
  needs: [],
  subjectTo: [],
};

const statement = (more: object, { rows = [] as object[], isWhole = true, isErased = false } = {}) => {
  const own = { content: { cnpj: cnpjNumber(1), name: 'Aurora', people: [ana, bia], ...more }, version: 1 };
  const holdings = new Map([[holding.cnpj, { content: holding, version: 1 }]]);
  const { sections, notes } = statementOf({
    cnpj: own.content.cnpj,
    records: { stored: own, own, holdings, isBeforeRecord: false },
    moment: { at, isToday: true, reading: 'known' },
    bank: 'Banco',
    issuedAt: at,
    overview: { mergedSigning: rows.map((row) => ({ ...signed, ...row })) as never, isWhole },
    names: { open_account: 'Abrir conta', 'platforms mobile': 'Aplicativo' },
    versions: [{ cnpj: own.content.cnpj, version: 1, since: at, approver: null, isErased, isLater: false }],
    isClient: false,
  });
  const textOf = (title: string) => sections.find((one) => one.title === title)?.rows.join('\n') ?? '';
  return { notes: notes.join('\n'), table: (title: string) => textOf(title).replaceAll('\u00a0', ' ') };
};

it.each<[object, string]>([
  [{ upTo: '10.00' }, 'Alçada de R$ 10,00'],
  [
    {
      limits: [
        { per: 'day', upTo: '10.00', powers: ['open_account'], channels: ['mobile'], products: ['giro'] },
      ],
    },
    'Até R$ 10,00 por dia para Abrir conta em Aplicativo no produto giro',
  ],
  [{ suspended: true }, 'Poderes suspensos,'],
  [{ suspended: ['open_account'] }, 'Poderes suspensos para Abrir conta'],
  [{ delegatedBy: { cpf: bia.cpf } }, 'Substabelecimento de Bia'],
  [{ weight: 1_500 }, '1.500 quotas'],
  [{ access: false }, 'Sem acesso'],
])(
  'a statement of signing powers describes in Portuguese a representative with the fields %j',
  (more, words) => {
    expect(statement({ people: [{ ...ana, ...more }, bia] }).table('Representantes')).toContain(words);
  },
);

const alternative = (more: object) => ({ signers: [{ roles: { diretor: 2 }, ...more }] });

it.each<[object, string]>([
  [{ for: holding.cnpj }, `Por ${holding.cnpj}`],
  [{ exceptPowers: ['open_account'] }, 'exceto Abrir conta'],
  [{ above: '10.00', upTo: '20.00' }, 'acima de R$ 10,00, até R$ 20,00'],
  [{ signers: [{ sócio: { weight: 'majority' } }] }, 'A maioria das quotas dos sócios'],
  [{ signers: [{ sócio: { weight: 75 } }] }, '75 quotas dos sócios'],
  [alternative({ mandatory: [ana.cpf], mandatoryCounts: true }), 'Ana e 2 diretores, contando quem'],
  [alternative({ counting: 'cumulative' }), 'por mais de um cargo'],
  [alternative({ notTogether: [[ana.cpf, bia.cpf]] }), 'nunca Ana e Bia juntos'],
  [alternative({ excludesRequester: true }), 'exceto quem solicita'],
  [alternative({ needs: ['conselho'] }), 'diretores, com conselho'],
  [{ ...alternative({}), needs: ['conselho'] }, 'sempre com conselho'],
  [{ forbid: true }, 'Proibido,Em vigor'],
  [{ forbid: true, unless: ['conselho'] }, 'Proibido, salvo com conselho'],
  [{ template: 'em-conjunto', with: { quantos: 3 } }, ': 3'],
  [{ template: 'isoladamente-exceto', with: { excecoes: ['open_account'] } }, ': Abrir conta'],
])(
  'a statement of signing powers describes in Portuguese a signing rule with the fields %j',
  (rule, words) => {
    expect(statement({ rules: [{ power: '*', ...rule }] }).table('Regras')).toContain(words);
  },
);

it.each<[object, string]>([
  [{ holds: false }, 'Negada, qualquer valor'],
  [{ upTo: '10.00', contract: 'C1' }, 'Concedida, até R$ 10,00 no total, contrato C1'],
  [{ upTo: '10.00', perOrder: true }, 'Concedida, até R$ 10,00 por ordem'],
  [{ until: '2026-06-14' }, 'Vencido'],
])(
  'a statement of signing powers describes in Portuguese the status and limits of a board approval with the fields %j',
  (more, words) => {
    expect(statement({ approvals: [{ fact: 'conselho', ...more }] }).table('Aprovações')).toContain(words);
  },
);

it.each<[object[], string]>([
  [
    [{ subjectTo: [{ combinations: [['Bia']], conditions: [{ kind: 'fact', text: 'conselho' }] }] }],
    'ou Bia, isoladamente, só com conselho',
  ],
  [[{ total: 3 }], 'mais 2 combinações'],
  [[{ amount: null }], 'Sem valor'],
  [[{ channels: ['mobile'] }, {}], 'nos demais canais'],
  [[{ products: ['giro'] }, {}], 'nos demais produtos'],
])(
  "a statement's table of signers puts approvals, omitted combinations, amounts, channels and products into Portuguese words: %j",
  (rows, words) => {
    expect(statement({}, { rows }).table('Quem assina')).toContain(words);
  },
);

it("a statement omits a term that has not begun, and lists a holding's representatives apart", () => {
  const { table } = statement({ people: [{ ...ana, from: '2026-06-16' }] });
  expect(table('Representantes')).toBe('');
  expect(table('Representantes de Holding')).toContain('Bia');
});

it.each([
  [{ active: false }, {}, 'ninguém assina'],
  [{}, { isWhole: false }, 'está incompleta'],
  [{}, { isErased: true }, 'foram apagados'],
])(
  'a statement of signing powers warns if the company is closed, the analysis is incomplete or data was erased (company %j, options %j)',
  (more, options, words) => {
    expect(statement(more, options).notes).toContain(words);
    expect(statement({}).notes).not.toContain(words);
  },
);
