import { expect, it } from 'vitest';
import type { MandatePreview } from '../../src/client/openapi.ts';
import { signerLines } from '../src/pages/companies/words/acts.ts';
import { sortFindings } from '../src/pages/companies/words/findings.ts';
import { effectNotes, headlineOf, titleOf } from '../src/pages/companies/words/headline.ts';

const names = { loan: 'Contratar crédito', aval: 'Prestar aval' };

it('warns once of an ended term, with its act, day and remedy, and keeps remarks apart', () => {
  const about = { severity: 'warning' as const, message: '', powers: ['loan'], day: '2025-12-31' };
  const findings = [
    { ...about, code: 'empty_group', field: 'rules[0].signers[0]' },
    { ...about, code: 'term_ended', field: 'rules[0]' },
    { ...about, code: 'unread_rule', field: 'rules[1]' },
  ];

  expect(sortFindings({ findings, names })).toEqual({
    doubts: [],
    warnings: [
      expect.stringMatching(/^Contratar crédito · depois de 31\/12\/2025: O mandato terminou.*Lance a ata/),
    ],
    remarks: [expect.stringContaining('Um revisor')],
  });
});

it("names the edited settings that an area's open orders do not follow", () => {
  const finding = { severity: 'warning' as const, code: 'open_orders_unchanged', field: '', message: '' };
  const findings = [{ ...finding, parameters: ['product', 'maxAmount'], openOrders: 2 }];

  expect(sortFindings({ findings, names: {} }).warnings).toEqual([
    expect.stringMatching(/^A mudança de “Produto” e “Valor máximo” não alcança 2 ordens em aberto/),
  ]);
});

it('joins the acts that gain the same signers, with the general rule first', () => {
  const row = {
    channel: null,
    product: null,
    amount: { from: 0, upTo: null },
    from: null,
    ifApproved: false,
    gained: [['Ana']],
    lost: [],
  };
  const acts = [
    { ...row, power: 'aval', ifApproved: true },
    { ...row, power: 'loan' },
    { ...row, power: null },
  ];

  expect(signerLines({ acts, namedPowers: ['aval', 'loan'] }, 'gained', names)).toMatchObject([
    { acts: ['Todos os atos, exceto Prestar aval: qualquer valor'], condition: '' },
    { acts: ['Prestar aval: qualquer valor'], condition: 'com a aprovação exigida' },
  ]);
});

it('says that programs must change when a record is converted', () => {
  const notesOn = (before: MandatePreview['differences'][number]['before']) =>
    effectNotes({
      differences: [{ section: 'rules', before, after: { allow: [] } }],
      losesCosigner: [],
      acts: [],
      represents: [],
    });

  expect(notesOn({ signers: [] })).toEqual([expect.stringContaining('arquivos e programas')]);
  expect(notesOn(null)).toEqual([]);
});

it.each([
  ['needs_review', 'Um revisor dirá quem assina'],
  ['nobody', 'Ninguém ganha'],
])('headlines a new company whose acts have the outcome %s', (outcome, title) => {
  const unchanged = { gains: [], loses: [], losesCosigner: [], departures: [], acts: [], isWhole: true };
  const preview = { ...unchanged, comparedWith: 'nothing', signing: [{ outcome }] };

  expect(titleOf(preview as unknown as MandatePreview)).toContain(title);
});

it('says who signs only after a review', () => {
  const row = {
    power: null,
    channel: null,
    product: null,
    amount: null,
    from: null,
    ifApproved: false,
    lost: [],
  };
  const acts = [
    { ...row, gained: [['Ana']] },
    { ...row, ifReviewed: true, gained: [['Ana', 'Rui']] },
  ];

  expect(headlineOf({ acts, gains: ['Ana', 'Rui'], loses: [], losesCosigner: [], departures: [] })).toBe(
    'Ana ganha poder de assinar; Rui ganha poder de assinar só com revisão',
  );
});

it('names once a director who loses a power now and gains a new term', () => {
  const acts = [
    { from: null, gained: [['Rui']], lost: [['Ana']] },
    { from: '2027-01-21', gained: [['Ana', 'Rui']], lost: [] },
  ] as MandatePreview['acts'];
  const effects = { acts, gains: ['Ana', 'Rui'], loses: ['Ana'], losesCosigner: [], departures: [] };
  const officeChanges = [{ name: 'Ana', before: ['Presidente'], after: 'Diretora Técnica' }];

  expect(headlineOf({ ...effects, officeChanges })).toBe(
    'Rui ganha poder de assinar; Ana passa a assinar como Diretora Técnica',
  );
  expect(headlineOf(effects)).toBe(
    'Rui ganha poder de assinar; Ana ganha poder de assinar em alguns casos a partir de 21/01/2027 e perde em outros',
  );
});
