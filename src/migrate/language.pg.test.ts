// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { migrationProjects, targetVersions } from '../../test/services/builders/migration-project.ts';
import type { Assessment } from './assess/assess.ts';

// Expected values follow the reference pages "Nondeterministic conversion of literal date strings" and "datetime".

const script = `ALTER LOGIN sa WITH DEFAULT_LANGUAGE = Brazilian
  CREATE TABLE dbo.Boleto (Vence datetime PRIMARY KEY, Texto varchar(10) NOT NULL,
    Lido AS CONVERT(datetime, Texto), Mes AS DATENAME(month, Vence));
  INSERT INTO dbo.Boleto (Vence, Texto) VALUES ('20260115', '01/02/2026'), ('20260320', '01/02/2026'), ('20260425', '01/02/2026');
  ALTER TABLE dbo.Boleto ENABLE CHANGE_TRACKING
  GO
  CREATE VIEW dbo.vFevereiro AS SELECT Vence FROM dbo.Boleto WHERE Vence >= '01/02/2026'
  GO
  CREATE VIEW dbo.vAbril AS SELECT Vence FROM dbo.Boleto WHERE Vence >= '2026-03-04'
  GO
  CREATE VIEW dbo.vNeutra AS SELECT CONVERT(varchar(10), Vence, 103) AS Dia FROM dbo.Boleto WHERE Vence >= '20260304'`;

const firstRow = 'SELECT lido::date::text, mes FROM p.boleto ORDER BY vence LIMIT 1';
const counts = 'SELECT count(*)::int FROM p.vfevereiro; SELECT count(*)::int FROM p.vabril';

describe.each(targetVersions)(
  "a source whose login's language is Brazilian, into PostgreSQL %i",
  (version) => {
    const withProject = migrationProjects(version);

    it('is assessed, copied, certified and rolled back in that language', () =>
      withProject(script, async ({ lastro, draft, run, validate, cutover, sql, plan, server }) => {
        const { language, findings }: Assessment = JSON.parse((await lastro('assess', '--json')).stdout);
        expect(language).toEqual({ name: 'Português (Brasil)', dateFormat: 'dmy', firstWeekday: 7 });
        expect(findings.map(({ id }) => id).filter((id) => /^(language|evaluation|view):/.test(id))).toEqual(
          ['Boleto.Lido', 'Boleto.Mes', 'vAbril', 'vFevereiro'].map((name) => `language:dbo.${name}`),
        );

        await draft();
        await run();
        expect(await sql(firstRow)).toEqual(['2026-02-01', 'Janeiro']);
        expect(await sql(counts)).toEqual([2, 1]);
        expect((await validate()).source.language).toEqual(language);

        await cutover();
        await sql("UPDATE p.boleto SET texto = '02/02/2026' WHERE vence = '2026-03-20'");
        await lastro('rollback', plan, '--out', join(plan, 'back.sql'));
        const back = (await readFile(join(plan, 'back.sql'), 'utf8')).slice(1);
        await server.run(`SET LANGUAGE Brazilian\nGO\n${back}`);
        await lastro('rollback', plan, '--returned');
      }));

    it('is not read by a plan that records no language, until --source-language names one', () =>
      withProject(script, async ({ draft, review, update, run, validate, sql }) => {
        await draft('--source-language', 'English', '--views-as-tables', 'vFevereiro');
        expect((await run()).stderr).not.toContain('Warning');

        await review(({ source }) => {
          source.language = undefined;
        });
        for (const command of [run, validate, update]) {
          await expect(command()).rejects.toThrow(
            "The login's is Português (Brasil), and these depend on it: dbo.Boleto.Lido",
          );
        }
        expect(await sql(firstRow)).toEqual(['2026-01-02', 'January']);
        expect(await sql(counts)).toEqual([3, 2]);

        await expect(update('--source-language', 'Klingon')).rejects.toThrow('has no language Klingon');
        await update('--source-language', 'brazilian');
        expect((await run()).stderr).not.toContain('Warning');
        expect(await sql(firstRow)).toEqual(['2026-02-01', 'Janeiro']);
        expect(await sql(counts)).toEqual([2, 1]);
        await validate();
      }));
  },
);
