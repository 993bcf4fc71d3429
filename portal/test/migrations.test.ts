import { describe, expect, it } from 'vitest';
import type { Migration } from '../../src/client/openapi.ts';
import { claimOf, lossWords } from '../src/pages/migrations/migration-words.ts';

const certificate = { certificateId: 'cert_1', issuedAt: '2026-12-16T04:47:00Z', jws: '' };
const loss: Migration['losses'][number] = {
  finding: 'cut:dbo.Cota.VendidaEm',
  kind: 'cut',
  column: 'dbo.Cota.VendidaEm',
  values: 404,
  acceptedBy: 'Clara Nogueira',
  reason: null,
};
const moved = {
  state: 'proven',
  phase: 'proven',
  rows: 21_614,
  columns: 71,
  identicalColumns: 70,
  losses: [loss],
  certificate,
} as const;

describe('migration status text', () => {
  it('says that all rows were migrated only if the migration has a verification certificate', () => {
    expect(claimOf({ ...moved, losses: [...moved.losses] })).toEqual({
      title: 'Todas as 21.614 linhas chegaram, com 1 perda aceita',
      detail: '70 de 71 colunas são idênticas à origem. A que difere está na lista de perdas.',
    });
    expect(claimOf({ ...moved, losses: [], state: 'copied', certificate: null }).title).toBe(
      '21.614 linhas foram copiadas e ainda não foram conferidas',
    );
  });

  it('says that a migration was rolled back, or that the applications switched back to the source database', () => {
    expect(claimOf({ ...moved, losses: [], state: 'copied', phase: 'returned' }).title).toBe(
      'As aplicações voltaram à origem',
    );
    expect(claimOf({ ...moved, losses: [], state: 'rolled_back' }).title).toBe('A migração foi desfeita');
  });

  it('describes a loss of precision with the number of affected values', () => {
    expect(lossWords(loss)).toEqual({
      name: 'Fração de segundo cortada',
      detail: 'dbo.Cota.VendidaEm guardava 100 ns; o destino guarda 1 µs. 404 valores.',
    });
  });
});
