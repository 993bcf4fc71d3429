// @module-tag slow
// @module-tag extended
import { cp } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import {
  filesIn,
  type Outcome,
  ownFiles,
  planEdits,
  sourceScript,
} from '../../../test/fixtures/migration-plan-edits.ts';
import {
  type MigrationProject,
  migrationProjects,
} from '../../../test/services/builders/migration-project.ts';
import { ExpectedError } from '../../platform/errors.ts';

/** The objects of the migration's schemas, with their definitions, privileges and rows. */
const dumpSql = `
  WITH n AS (SELECT oid, nspname, nspacl FROM pg_namespace WHERE nspname IN ('p', 'p2', 'novo', 'hist')),
    c AS (SELECT c.oid, relkind, relacl, relowner FROM pg_class c JOIN n ON n.oid = relnamespace)
  SELECT concat_ws(' ', nspname, coalesce(nspacl::text ~ '[{,]=', false)) FROM n
  UNION ALL SELECT concat_ws(' ', oid::regclass, relkind, coalesce(relacl, acldefault('r', relowner)),
      nullif(btrim(split_part(obj_description(oid, 'pg_class'), '[lastro', 1)), ''), pg_get_viewdef(oid), pg_get_indexdef(oid),
      CASE relkind WHEN 'r' THEN query_to_xml(format('SELECT t::text FROM %s t ORDER BY 1', oid::regclass), false, true, '') END)
    FROM c
  UNION ALL SELECT concat_ws(' ', attrelid::regclass, attname, format_type(atttypid, atttypmod), attnotnull, attidentity,
      attcollation::regcollation, pg_get_expr(adbin, adrelid))
    FROM pg_attribute JOIN c ON c.oid = attrelid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE attnum > 0 AND NOT attisdropped
  UNION ALL SELECT concat_ws(' ', conrelid::regclass, conname, pg_get_constraintdef(k.oid)) FROM pg_constraint k JOIN c ON c.oid = conrelid
  UNION ALL SELECT concat_ws(' ', proname, prosrc) FROM pg_proc JOIN n ON n.oid = pronamespace
  UNION ALL SELECT concat_ws(' ', seqrelid::regclass, seqincrement) FROM pg_sequence JOIN c ON c.oid = seqrelid
  ORDER BY 1`;

/** What every certificate of this plan says. */
const usual =
  /^(The source was not frozen|Defaults, checks|Transformed tables are not compared|transform\/ has no check)/;

/** Runs and validates the plan, and returns the lines that an `Outcome` matches. A crash fails the test. */
const remarksOf = async ({ lastro, plan }: MigrationProject, isUpdated: boolean): Promise<string> => {
  const lines: string[] = [];

  try {
    if (isUpdated) {
      lines.push((await lastro('plan', '--update', plan)).stderr);
    }
    lines.push((await lastro('run', plan)).stderr);

    const { stdout, stderr } = await lastro('validate', plan, '--json');
    const notProven: string[] = JSON.parse(stdout).certificate.notProven;
    lines.push(stderr, ...notProven.filter((line) => !usual.test(line)).map((line) => `Not proven: ${line}`));
  } catch (error) {
    if (!(error instanceof ExpectedError)) {
      throw error;
    }
    lines.push(`Refused: ${error.message}`);
  }
  return lines.join('\n').trim();
};

describe('an edit of a plan that has run', () => {
  const withProject = migrationProjects(18);

  const expectOutcome = async (project: MigrationProject, outcome: Outcome, isUpdated: boolean) => {
    const remarks = await remarksOf(project, isUpdated);
    if (outcome !== 'equal') {
      expect(remarks).toMatch(outcome);
      return;
    }

    expect(remarks).toBe('');
    await withProject(sourceScript, async (fresh) => {
      await cp(project.plan, fresh.plan, { recursive: true, dereference: true });
      // Each stand-in has another name, and a plan that records none fits any.
      await fresh.review(({ source }) => {
        source.database = '';
      });
      await fresh.run();
      expect(await project.sql(dumpSql)).toEqual(await fresh.sql(dumpSql));
    });
  };

  for (const [name, edit, outcome, updated] of planEdits) {
    // The first edit of each outcome runs in CI, and the others are its variations.
    const [first] = planEdits.find((each) => String(each[2]) === String(outcome)) ?? [];

    it(name, name === first ? {} : { tags: ['long'] }, () =>
      withProject(sourceScript, async (project) => {
        await project.draft('--exclude', 'dbo.Lixo');
        await project.review(({ accepted }) => {
          accepted.unshift({ finding: 'cut:dbo.Cliente.Criado', by: 'Clara', reason: 'not read' });
        });
        for (const [path, sql] of Object.entries(ownFiles)) {
          await project.write(path, sql);
        }
        await project.run();

        edit(filesIn(project.plan));
        await expectOutcome(project, outcome, false);
        if (updated !== undefined) {
          await expectOutcome(project, updated, true);
        }
      }),
    );
  }
});
