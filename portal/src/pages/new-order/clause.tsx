import { Checkbox } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { QuorumRules, QuorumTemplate } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { SelectField, TextField } from '../../parts/field.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useDesk } from '../../session/session.tsx';
import { together } from '../../words/decision.ts';
import {
  type ClauseState,
  choicesOf,
  companiesOf,
  copiedSigningOf,
  type GeneratedRules,
  type NewOrderState,
  numberText,
  representativeOf,
  representativesOf,
  rulesRequest,
} from './form.ts';

/**
 * Loads the clause templates that an order can declare, and the rules that the API generates from the
 * selected ones.
 */
export const useClauses = (state: NewOrderState, isDeclared: boolean) => {
  const { call } = useDesk();
  const listed = useApiQuery('GET /v1/quorum/templates', { when: isDeclared });
  const templates = (listed.data?.items ?? []).filter(({ declarable }) => declarable);
  const requests = companiesOf(state).flatMap((company) => {
    const body = isDeclared ? rulesRequest(state, company, templates) : null;
    return body ? [{ company, body }] : [];
  });
  const made = useQuery<GeneratedRules, ApiProblem>({
    queryKey: ['rules', requests],
    queryFn: async ({ signal }) =>
      Object.fromEntries(
        await Promise.all(
          requests.map(async ({ company, body }) => [
            company,
            await call('POST /v1/quorum/rules', { body, signal }),
          ]),
        ),
      ),
    enabled: requests.length > 0,
  });
  return { templates, made: made.data, failed: [listed, made].find(({ error }) => error) };
};

export type Clauses = ReturnType<typeof useClauses>;

/** Fields to choose each company's signing clause, with a preview of who could sign under it. */
export const ClauseFields = ({
  state,
  clauses: { templates, made, failed },
  change,
}: {
  state: NewOrderState;
  clauses: Clauses;
  change: (part: Partial<NewOrderState>) => void;
}) => (
  <>
    {failed?.error && <ProblemNotice problem={failed.error} retry={failed.refetch} />}
    {companiesOf(state).map((company, index) => {
      const clause = state.clauses[company];
      const template = templates.find(({ id }) => id === clause?.template);
      const set = (changed: ClauseState): void =>
        change({ clauses: { ...state.clauses, [company]: changed } });
      return (
        <div key={company} className="stack">
          <SelectField
            label={`Quem assina por ${document(company)}`}
            pointer={`/signing/${index}/rules`}
            hint="O que o contrato social, o estatuto ou a procuração diz"
            required
            value={clause?.template ?? ''}
            onChange={(id) => set({ template: id, people: {}, numbers: {} })}
            options={templates.map((one) => ({ value: one.id, name: one.clause }))}
            empty={
              copiedSigningOf({ ...state, clauses: {} }, company)
                ? 'A mesma regra da ordem anterior'
                : 'Escolha a cláusula'
            }
          />
          {clause && template && (
            <Parameters state={state} company={company} clause={clause} template={template} set={set} />
          )}
          <div role="status" className="soft">
            {made?.[company] && <Signers rules={made[company]} state={state} />}
            {template && !rulesRequest(state, company, templates) && (
              <p>Preencha o que a cláusula pede para ver quem pode assinar.</p>
            )}
          </div>
        </div>
      );
    })}
  </>
);

const nameOf = (state: NewOrderState, person: string): string => {
  const found = representativeOf(state, person);
  return found?.name.trim() || `Representante ${found ? state.representatives.indexOf(found) + 1 : ''}`;
};

const Parameters = ({
  state,
  company,
  clause,
  template,
  set,
}: {
  state: NewOrderState;
  company: string;
  clause: ClauseState;
  template: QuorumTemplate;
  set: (clause: ClauseState) => void;
}) => (
  <>
    {choicesOf(template).map(({ name, label }) => (
      <Checkbox.Group
        key={name}
        label={label}
        value={(clause.people[name] ?? []).map(String)}
        onChange={(chosen) => set({ ...clause, people: { ...clause.people, [name]: chosen.map(Number) } })}
      >
        <div className="stack choices">
          {representativesOf(state, company).map(({ id }) => (
            <Checkbox key={id} value={String(id)} label={nameOf(state, `r${id}`)} />
          ))}
        </div>
      </Checkbox.Group>
    ))}
    {template.parameters
      .filter(({ kind }) => kind !== 'people')
      .map((parameter) => (
        <TextField
          key={parameter.name}
          label={parameter.label}
          {...(parameter.kind === 'cents' ? { leftSection: 'R$', leftSectionWidth: 38 } : {})}
          inputMode={parameter.kind === 'cents' ? 'decimal' : 'numeric'}
          required
          value={numberText(clause, parameter)}
          onChange={(text) => set({ ...clause, numbers: { ...clause.numbers, [parameter.name]: text } })}
        />
      ))}
  </>
);

const rangeWords = (range: QuorumRules['signers'][number]['range']): string => {
  if (range === null) return 'Sem valor';
  const { minCents, maxCents } = range;
  if (maxCents === null) return minCents === 0 ? 'De qualquer valor' : `Acima de ${money(minCents - 1)}`;
  return minCents === 0
    ? `Até ${money(maxCents - 1)}`
    : `Acima de ${money(minCents - 1)}, até ${money(maxCents - 1)}`;
};

/** Maximum number of signer combinations listed. The rest are only counted. */
const maxNamed = 5;

const Signers = ({ rules, state }: { rules: QuorumRules; state: NewOrderState }) => (
  <ul>
    {rules.signers.map(({ range, total, coalitions }) => {
      const named = coalitions
        .slice(0, maxNamed)
        .map((set) => together(set.map((person) => nameOf(state, person))));
      const more = (total ?? 0) - named.length;
      const who =
        total === null
          ? 'pessoas demais para mostrar as combinações'
          : total === 0
            ? 'ninguém, pois faltam pessoas'
            : `${named.join('; ou ')}${more > 0 ? `; e mais ${more} combinações` : ''}`;
      return (
        <li key={rangeWords(range)}>
          <strong>{rangeWords(range)}:</strong> {who}.
        </li>
      );
    })}
  </ul>
);
