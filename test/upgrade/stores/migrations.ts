import assert from 'node:assert/strict';
import { type Lastro, put, readFile, words } from '../driver.ts';
import type { Store } from './store.ts';

const tables = `CREATE TABLE dbo.Grupo (
  Id int NOT NULL CONSTRAINT PK_Grupo PRIMARY KEY,
  Nome nvarchar(40) NOT NULL,
  Credito decimal(14, 2) NOT NULL,
  Inicio date NULL
)
GO
INSERT INTO dbo.Grupo (Id, Nome, Credito, Inicio) VALUES (1, N'Veículos', 30000.50, '2024-02-29'), (2, N'Imóveis', 250000.00, NULL)
GO
`;

const laterRow =
  "INSERT INTO dbo.Grupo (Id, Nome, Credito, Inicio) VALUES (3, N'Motos', 9000.00, '2026-01-05')\nGO\n";

/** A stand-in answers only its own release's catalogue queries, so each release starts one. */
const serveScript = async ({ site, serve }: Lastro, script: string): Promise<AsyncDisposable> => {
  put(site, 'inputs/grupos.sql', script);
  const stop = await serve(words(`sandbox sqlserver inputs/grupos.sql --port ${site.ports.sqlserver}`));

  return { [Symbol.asyncDispose]: async () => void (await stop()) };
};

/** A migration from SQL Server into Lastro's own database, and its certificate. */
export const migrations: Store<string> = {
  since: '0.2.0',

  prepare: ({ env, ports }) => {
    env.MIGRATE_SOURCE = `sqlserver://sa:sandbox@127.0.0.1:${ports.sqlserver}/sandbox_sqlserver?encrypt=false`;
  },

  fill: async (old) => {
    await using _ = await serveScript(old, tables);
    await old.text(...words('migrate plan --into inputs/plan --name grupos'));
    await old.text(...words('migrate run inputs/plan'));
    await old.text(...words('migrate validate inputs/plan --out signed/migration.jws'));

    const [, payload] = String(readFile(old.site, 'signed/migration.jws')).split('.');
    return JSON.parse(String(Buffer.from(payload, 'base64url'))).certificateId;
  },

  read: async ({ text }, certificateId) => {
    assert.match(await text(...words('migrate status grupos --json')), new RegExp(certificateId));
  },

  write: async (current) => {
    await using _ = await serveScript(current, tables + laterRow);

    // The upgrade step: someone accepts that Nome stops ignoring case.
    const plan = JSON.parse(String(readFile(current.site, 'inputs/plan/plan.json')));
    plan.accepted.push({ finding: 'case:*', by: 'Clara', reason: 'Names are compared with lower().' });
    put(current.site, 'inputs/plan/plan.json', JSON.stringify(plan));

    await current.text(...words('migrate run inputs/plan'));

    assert.match(await current.text(...words('migrate validate inputs/plan')), /\b3 rows of 1 table/);
  },
};
