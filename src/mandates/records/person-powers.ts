import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import {
  amountWords,
  and,
  conditionWords,
  given,
  grantLimitWords,
  instrumentName,
  type Names,
  named,
  restrictionWords,
  rowActWords,
} from '../../shared/wording/mandates.ts';
import { isStaff } from '../access.ts';
import { audit, auditReads } from '../audit.ts';
import { downloadResponse, sendDownload } from '../download.ts';
import { cpf } from '../model/fields.ts';
import { readRecord } from '../store/records.ts';
import { overviewOf, readKeyNames, statesWithDoubts } from '../view/company.ts';
import { momentOf, readRecordsAt } from '../view/reading.ts';
import { type CompanyView, entryStateSchema } from '../view/schema.ts';
import { cnpjWords } from '../view/words.ts';

/** What one person can sign, in every company that the caller may see. */

type Deps = { db: Pool; clock: () => Date };

const operation = operationsOf('mandates');
const maxCompanies = 200;

const companySchema = z.object({
  cnpj: z.string(),
  name: z.string(),
  isClosed: z.boolean(),
  terms: z.array(
    z.object({
      role: z.string(),
      paper: z.string().nullable(),
      limits: z.array(z.string()),
      state: entryStateSchema,
    }),
  ),
  acts: z.array(z.object({ act: z.string(), amount: z.string(), signers: z.array(z.string()) })),
  isWhole: z.boolean().describe('false: the company has more acts or combinations than could be listed.'),
});

const powersSchema = z
  .object({
    name: z.string(),
    diedOn: z.string().optional().describe("The day of death in the person's record. Not given to a client."),
    companies: z.array(companySchema).describe('The texts are in Portuguese.'),
    isWhole: z.boolean().describe(`false: the person is in more than ${maxCompanies} companies.`),
  })
  .meta({ title: 'PersonPowers', examples: [{ name: 'Ana Prado', companies: [], isWhole: true }] });

type Powers = z.output<typeof powersSchema>;
type CompanyPowers = z.output<typeof companySchema>;

const or = new Intl.ListFormat('pt-BR', { type: 'disjunction' });

/** Says with whom a person signs, given all the combinations of an act. */
const cosignerWords = (name: string, combinations: readonly string[][]): string | undefined => {
  const cosigners = combinations
    .filter((set) => set.includes(name))
    .map((set) => set.toSpliced(set.indexOf(name), 1));
  if (cosigners.length === 0) return undefined;
  if (cosigners.some((others) => others.length === 0)) return 'isoladamente';

  const options = cosigners.map((others) => and.format(others));
  return `com ${cosigners.every((others) => others.length === 1) ? or.format(options) : options.join('; ou com ')}`;
};

const actsOf = (name: string, rows: CompanyView['mergedSigning'], names: Names): CompanyPowers['acts'] => {
  const signed = rows.flatMap((row) => {
    const signers = given([
      cosignerWords(name, row.combinations),
      ...row.subjectTo.map(({ conditions, combinations }) => {
        const words = cosignerWords(name, combinations);
        return words && `${words}, só com ${conditionWords(conditions)}`;
      }),
    ]);
    return signers.length > 0 ? [{ row, signers }] : [];
  });

  // The person's list has no row for an act that they cannot sign, so "all other acts" must exclude it by name.
  const listed = signed.flatMap(({ row }) => row.powers ?? []);
  const barred = [...new Set(rows.flatMap(({ powers }) => powers ?? []))].filter(
    (power) => !listed.includes(power),
  );
  const exception = barred.length > 0 ? `, exceto ${named(barred, names)}` : '';

  return signed.map(({ row, signers }) => ({
    act: rowActWords(row, rows, names) + (row.powers ? '' : exception),
    amount: amountWords(row),
    signers,
  }));
};

const readCompanyPowers = async (
  { db, clock }: Deps,
  { cnpj, document, caller, names }: { cnpj: string; document: string; caller: string; names: Names },
): Promise<CompanyPowers[]> => {
  const moment = momentOf(clock(), undefined, 'stored');
  const records = await readRecordsAt(db, cnpj, moment);
  if (!records) return [];

  const { name, active, people = [], instruments = [] } = records.stored.content;
  const states = statesWithDoubts(records, moment.at).people;
  const terms = people.flatMap((entry, index) => {
    const paper = instruments.find(({ id }) => id === entry.instrument);
    const state = states[index];
    if (entry.cpf !== document || !state) return [];

    const limits = [...grantLimitWords(paper ?? {}, names), ...restrictionWords(entry, names)];
    return [{ role: entry.title ?? entry.role, paper: paper ? instrumentName(paper) : null, limits, state }];
  });

  // Combinations list names, so a namesake's would be taken for this person's.
  const own = new Set(people.filter((entry) => entry.cpf === document).map((entry) => entry.name));
  const hasNamesake = people.some((entry) => entry.cpf !== document && own.has(entry.name));
  const { mergedSigning, isWhole } = await overviewOf(records, moment.at, caller);
  const acts = hasNamesake ? [] : [...own].flatMap((spelling) => actsOf(spelling, mergedSigning, names));
  const isListed = mergedSigning.every(({ total, combinations }) => total <= combinations.length);

  return [
    { cnpj, name, isClosed: active === false, terms, acts, isWhole: isWhole && isListed && !hasNamesake },
  ];
};

/** @throws Problem `not-found` if no record that the caller may see names the person */
const readPowers = async (deps: Deps, request: FastifyRequest, document: string): Promise<Powers> => {
  const principal = principalOf(request);
  const { rows } = await deps.db.query<{ kind: string; key: string; name: string }>(
    `SELECT tipo AS kind, chave AS key, nome AS name FROM pessoas_mandato
     WHERE documento = $1 AND ($2::text[] IS NULL OR (tipo = 'companies' AND chave = ANY ($2)))
     ORDER BY tipo DESC, chave LIMIT ${maxCompanies + 2}`,
    [document, isStaff(principal) ? null : [...principal.clients]],
  );
  if (!rows[0]) throw new Problem('not-found', 'No record names this person.');

  const cnpjs = rows.filter(({ kind }) => kind === 'companies').map(({ key }) => key);
  const shown = cnpjs.slice(0, maxCompanies);
  const names = await readKeyNames(deps.db);
  const companies: CompanyPowers[] = [];
  for (const cnpj of shown)
    companies.push(
      ...(await readCompanyPowers(deps, { cnpj, document, caller: callerKey(principal), names })),
    );

  const own = isStaff(principal) ? await readRecord(deps.db, 'people', document) : null;
  await auditReads(deps, request, ['people', ...shown]);
  return {
    name: rows[0].name,
    diedOn: own?.content.diedOn,
    companies,
    isWhole: shown.length === cnpjs.length,
  };
};

const stateWords = {
  not_started: 'Ainda não começou',
  in_force: 'Em vigor',
  extended: 'Prorrogado',
  unconfirmed: 'A confirmar',
  expired: 'Vencido',
  revoked: 'Revogado',
};

const titles = [
  'Pessoa',
  'CNPJ',
  'Empresa',
  'Tipo',
  'O quê',
  'Limite',
  'Fundamento ou forma',
  'Desde',
  'Até',
  'Situação',
];

async function* exportedRows({ name, companies, isWhole }: Powers): AsyncGenerator<(string | null)[]> {
  const row = (...cells: (string | null)[]) => titles.map((_, index) => [name, ...cells][index] ?? null);
  if (!isWhole) yield row(null, null, 'Aviso', `Lista incompleta: só as primeiras ${maxCompanies} empresas.`);

  for (const company of companies) {
    const where = [cnpjWords(company.cnpj), company.name];
    if (company.isClosed) yield row(...where, 'Aviso', 'Cadastro encerrado: ninguém assina.');
    if (!company.isWhole)
      yield row(...where, 'Aviso', 'A lista de atos é parcial. Veja a página da empresa.');

    for (const { role, paper, limits, state } of company.terms) {
      const dates = [state.from, state.until].map((day) => day && dayWords(day));
      const standing = given([state.isDeceased ? 'Encerrado' : stateWords[state.state], state.doubt]).join(
        '. ',
      );
      yield row(...where, 'Mandato', role, limits.join('; '), paper, ...dates, standing);
    }
    for (const { act, amount, signers } of company.acts)
      yield row(...where, 'Assina hoje', act, amount, signers.join('; ou '));
  }
}

export const addPersonPowerRoutes = (app: App, deps: Deps): void => {
  const examples = [{ cpf: '52998224725' }];
  app.post(
    '/v1/mandates/people/powers',
    operation(
      'mandates:read',
      {
        body: z.strictObject({ cpf }).meta({ examples }),
        response: { 200: powersSchema },
        problems: ['not-found'],
        operationId: 'getPersonPowers',
        summary: "List a person's companies, terms, limits and the acts that they can sign today",
        description: "It is a POST to keep CPFs out of access logs. A client's token gets its own companies.",
      },
      { serialPerClient: true },
    ),
    async (request) => readPowers(deps, request, request.body.cpf),
  );

  app.post(
    '/v1/mandates/people/powers/export',
    operation(
      'mandates:read',
      {
        body: z.strictObject({ cpf, format: z.enum(['xlsx', 'csv']).default('xlsx') }).meta({ examples }),
        response: { 200: downloadResponse('xlsx', 'csv') },
        problems: ['not-found'],
        operationId: 'exportPersonPowers',
        summary: "Export a person's powers as a spreadsheet",
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const { cpf: document, format } = request.body;
      const powers = await readPowers(deps, request, document);
      await audit(deps, request, 'mandate.export', 'people', { format });

      // Imported lazily, because it loads DuckDB.
      const { textTableFile } = await import('../../platform/io/writers/text-table.ts');
      return sendDownload(
        reply,
        'poderes',
        format,
        await textTableFile(format, titles, exportedRows(powers)),
      );
    },
  );
};
