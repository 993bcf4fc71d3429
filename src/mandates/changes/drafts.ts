import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { checkedByRoute } from '../../platform/http/errors.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { readBySchema } from '../../platform/http/violations.ts';
import { jsonPointer } from '../../shared/json-pointer.ts';
import { requireStaff } from '../access.ts';
import { auditReads } from '../audit.ts';
import { checkEntry } from '../model/check.ts';
import { companySchema } from '../model/schema.ts';
import { readOwnOrHeadOffice, readVersionAt } from '../store/records.ts';
import { overviewOf, readKeyNames } from '../view/company.ts';
import { statesOf } from '../view/ends.ts';
import { momentOf, withHoldingsAndDoubts } from '../view/reading.ts';
import { companyViewSchema } from '../view/schema.ts';
import type { ChangeDeps } from './changes.ts';
import { companyExample } from './examples.ts';
import { invalid } from './proposal.ts';
import { mandateTemplates, templateSchema } from './templates.ts';

const operation = operationsOf('mandates');
const noStates = { instruments: [], people: [], rules: [], approvals: [] };

/** Registers the routes that the editor uses while a company record is being drafted. They store nothing. */
export const addDraftRoutes = (app: App, deps: ChangeDeps): void => {
  app.get(
    '/v1/mandates/templates',
    operation('mandates:read', {
      response: {
        200: z
          .object({ items: z.array(templateSchema) })
          .meta({ examples: [{ items: mandateTemplates().slice(0, 1) }] }),
      },
      operationId: 'listMandateTemplates',
      summary: "List the standard clauses for a rule's `template`",
    }),
    async () => ({ items: mandateTemplates() }),
  );
  app.post(
    '/v1/mandates/changes/signing',
    {
      validatorCompiler: checkedByRoute,
      bodyLimit: 1_048_576,
      ...operation(
        'mandates:write',
        {
          body: z.strictObject({ company: companySchema }).meta({ examples: [{ company: companyExample }] }),
          response: {
            200: companyViewSchema
              .pick({ names: true, signing: true, mergedSigning: true, isWhole: true, states: true })
              .meta({
                examples: [{ names: {}, signing: [], mergedSigning: [], isWhole: true, states: noStates }],
              }),
          },
          operationId: 'previewMandateSigning',
          summary: 'Show who could sign today under a company record, without storing it',
        },
        { serialPerClient: true },
      ),
    },
    async (request) => {
      requireStaff(principalOf(request));
      const { data, violations } = readBySchema(z.strictObject({ company: z.unknown() }), request.body);
      if (violations.length > 0) throw invalid(violations);
      const { entry, issues } = checkEntry('companies', (data as { company: unknown }).company);
      if (entry?.kind !== 'companies')
        throw invalid(
          issues.map(({ path, ...detail }) => ({ pointer: jsonPointer(['company', ...path]), ...detail })),
        );
      const draft = { content: entry.content, version: 0 };
      const read = async (cnpj: string) =>
        cnpj === draft.content.cnpj ? draft : readVersionAt(deps.db, cnpj, null);
      const records = await withHoldingsAndDoubts(
        deps.db,
        (await readOwnOrHeadOffice(draft.content.cnpj, read)) ?? draft,
        momentOf(deps.clock(), undefined, 'stored'),
        read,
      );
      const { own, holdings } = records;
      await auditReads(deps, request, [...holdings.keys()]);
      const caller = callerKey(principalOf(request));
      const { signing, mergedSigning, isWhole } = await overviewOf(records, deps.clock(), caller);
      return {
        names: await readKeyNames(deps.db),
        signing,
        mergedSigning,
        isWhole,
        states: statesOf(own.content, deps.clock()),
      };
    },
  );
};
