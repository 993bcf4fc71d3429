import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { noCompany, requireStaff } from '../access.ts';
import { audit } from '../audit.ts';
import { cnpj } from '../model/fields.ts';
import { type Conversion, conversionSchema, readConversion } from './conversion.ts';

const example: Conversion = {
  basedOn: 1,
  isNeeded: true,
  record: {
    cnpj: '11222333000181',
    name: 'Padaria Aurora Ltda',
    people: [{ cpf: '90000030163', name: 'Helena Prado', role: 'diretor' }],
    rules: [{ id: 'regra-1', power: '*', allow: [{ diretor: 1 }] }],
  },
  differences: [],
  unconverted: [],
  openReadings: [],
};

export const addConversionRoute = (app: App, deps: { db: Pool; clock: () => Date }): void => {
  app.get(
    '/v1/mandates/companies/:cnpj/conversion',
    operationsOf('mandates')(
      'mandates:read',
      {
        params: z.object({ cnpj }),
        response: { 200: conversionSchema.meta({ title: 'MandateConversion', examples: [example] }) },
        operationId: 'getMandateConversion',
        summary: "Get a company's record rewritten with allow and require",
        description: "It stores nothing: propose `record` as an ordinary change. Only for the bank's staff.",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const principal = principalOf(request);
      requireStaff(principal);

      const asked = { now: deps.clock(), caller: callerKey(principal) };
      const conversion = await readConversion(deps.db, request.params.cnpj, asked);
      if (!conversion) throw noCompany();

      await audit(deps, request, 'mandate.read', request.params.cnpj);
      return conversion;
    },
  );
};
